"""Detect vacuous checks: a model without transitions, or one in which every property is vacuous."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import suppress

from ....models.language import Crash, ModelError, Place
from ....models.language.diagnostics import Code, Diagnostic
from ....models.language.faults import byzantine_parameters
from ...semantics import Cut, Outcome, State, System
from ...semantics.steps import INTERRUPTED
from ..options import Problem
from ..statistics import Statistics

MAX_INCREASE = 8
"""The largest increase of a bound that is tried when suggesting a value that enables a step."""

ALL_VACUOUS = "every property is vacuous"


def idle_steps(counts: Mapping[str, int]) -> list[str]:
    """Return the steps and faults that were never taken. An interrupted step counts as a crash."""
    has_crashed = any(times and title.endswith(INTERRUPTED) for title, times in counts.items())
    return [title for title, times in counts.items() if not times and not (has_crashed and title == Crash.title)]


def describe_idle(step: str, finding: str = "was never taken") -> Diagnostic:
    """Return the warning for a step that no reachable state enables."""
    return Diagnostic(f"{step} {finding}", Code.UNTAKEN_STEP, step)


def describe_vacuous(
    name: str, finding: str = "is vacuous: no reachable state exercises it", place: Place | None = None
) -> Diagnostic:
    """Return the warning for a property whose witness no reachable state satisfies."""
    return Diagnostic(f"{name} {finding}", Code.VACUOUS_PROPERTY, name, place)


def explain_no_transitions(system: System, depth: int) -> str:
    """Explain why no transition leaves the initial states; return an empty string if one does."""
    if depth > 1:
        return ""
    blockers = _blockers(system)
    if blockers is None:
        return ""
    if system.first is not None:
        if not blockers:  # An execution may legitimately end at a start state.
            return ""
        return f"no transition leaves the start state within {_describe_all(system, blockers)}"
    if not blockers:
        return "no transition leaves the initial states; look for a guard that is never true, or a missing @action"
    advice = next((f"; try -p {name}={value}" for name in blockers for value in _sufficient_value(system, name)), "")
    return f"no transition leaves the initial states within {_describe_all(system, blockers)}{advice}"


def no_initial_state(system: System) -> ModelError:
    """Return the error for a model without initial states."""
    broken = _describe_all(system, list(dict.fromkeys(system.ruled_out(None))))
    return ModelError(
        "no-initial-state",
        f"{type(system.protocol).__name__} has no initial state" + (f" within {broken}" if broken else ""),
        because="every property would hold vacuously",
        instead="look at the guards of the @initial methods, their bounds, and the @constraint and @assume methods",
    )


def explain_vacuity(problem: Problem, statistics: Statistics) -> str:
    """Return an explanation if every property is vacuous after an exhaustive search, else an empty string."""
    if not problem.evaluator.properties or len(problem.evaluator.vacuous()) < len(problem.evaluator.properties):
        return ""
    known = _raisable(problem.system)
    larger = " or ".join(f"-p {name}={known[name] + 1}" for name, _ in statistics.cut.most_common() if name in known)
    if larger:
        return f"{ALL_VACUOUS}; try {larger}"
    return ALL_VACUOUS


def _raisable(system: System) -> dict[str, int]:
    """Return the parameters of which advice may suggest a higher value."""
    kept = byzantine_parameters(type(system.protocol))
    return {name: value for name, value in system.protocol.parameters.items() if name not in kept}


def _blockers(system: System) -> list[str] | None:
    """Return the bounds, constraints and assumptions that block the first step, or None if a step is possible."""
    blockers: dict[str, None] = {}
    for state in filter(system.within, _successors(system, None)):
        for _, tried in system.attempts(state):
            if isinstance(tried, Cut):
                blockers[tried.bound] = None
            elif isinstance(tried, Outcome) and tried.state != state:
                left_out = system.left_out(tried.state)
                if left_out is None:
                    return None
                blockers[left_out] = None
        blockers |= dict.fromkeys(system.ruled_out(state))
    return list(blockers)


def _successors(system: System, state: State | None) -> Iterator[State]:
    return (tried.state for _, tried in system.attempts(state) if isinstance(tried, Outcome))


def _describe_all(system: System, blockers: list[str]) -> str:
    return " and ".join(_describe(system, blocker) for blocker in blockers)


def _describe(system: System, blocker: str) -> str:
    if blocker in system.shape.constraints:
        return f"the constraint {blocker}"
    if blocker in system.shape.assumptions:
        return f"the assumption {blocker}"
    known = system.protocol.parameters
    return f"{blocker}={known[blocker]}" if blocker in known else f"the {blocker} of the network"


def _sufficient_value(system: System, bound: str) -> Iterator[int]:
    """Yield the smallest nearby value of a parameter that enables a first step, if there is one."""
    known = _raisable(system)
    if bound not in known:
        return
    for value in range(known[bound] + 1, known[bound] + MAX_INCREASE + 1):
        with suppress(ModelError):  # the parameter may have a range of its own
            if _blockers(System(system.protocol.with_parameters(**{bound: value}), system.without)) is None:
                yield value
                return
