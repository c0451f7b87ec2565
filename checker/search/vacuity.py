"""Whether a run has checked anything: nothing holds of a model that goes nowhere, or gives no property a say."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress

from ...models.language import ModelError
from ...models.semantics import Cut, Outcome, State, System
from .options import Problem
from .statistics import Statistics

MOST = 8
"""By how much a bound is raised at most, to find a value that lets a step be taken."""


def going_nowhere(system: System, depth: int) -> str:
    """Why no step leads on from the initial states, after a run that came so deep; empty if one does."""
    if depth > 1:
        return ""
    hurdles = _hurdles(system)
    if hurdles is None:
        return ""
    if system.first is not None:
        # where no bound is in the way, a run may well be over
        return f"no step leads on from there within {_all_named(system, hurdles)}" if hurdles else ""
    if not hurdles:
        return "no step leads on from the initial states: is a guard never met, or does a method lack its mark?"
    advice = next((f"; try -p {name}={value}" for name in hurdles for value in _enough(system, name)), "")
    return f"no step leads on from the initial states within {_all_named(system, hurdles)}{advice}"


def no_initial_state(system: System) -> ModelError:
    """What is wrong with a model without initial states."""
    broken = _all_named(system, list(dict.fromkeys(system.ruled_out(None))))
    return ModelError(
        "no-initial-state",
        f"{type(system.protocol).__name__} has no initial state" + (f" within {broken}" if broken else ""),
        because="what is said of every state would be said of none",
        instead="look at the guards of the @initial methods, their bounds, and the @constraint and @assume methods",
    )


def saying_nothing(problem: Problem, statistics: Statistics) -> str:
    """Why no property had anything to say although every state was seen; empty if one had."""
    if not problem.judge.properties or len(problem.judge.vacuous()) < len(problem.judge.properties):
        return ""
    known = problem.system.protocol.parameters
    larger = " or ".join(f"-p {name}={known[name] + 1}" for name, _ in statistics.cut.most_common() if name in known)
    return "no state gave any property anything to say" + (f"; try {larger}" if larger else "")


def _hurdles(system: System) -> list[str] | None:
    """The bounds, constraints and assumptions in the way of steps from initial states; None if a step leads on."""
    found: dict[str, None] = {}
    for state in filter(system.within, _ends(system, None)):
        for _, tried in system.attempts(state):
            if isinstance(tried, Cut):
                found[tried.bound] = None
            elif isinstance(tried, Outcome) and tried.state != state:
                left_out = system.left_out(tried.state)
                if left_out is None:
                    return None
                found[left_out] = None
        found |= dict.fromkeys(system.ruled_out(state))
    return list(found)


def _ends(system: System, state: State | None) -> Iterator[State]:
    return (tried.state for _, tried in system.attempts(state) if isinstance(tried, Outcome))


def _all_named(system: System, hurdles: list[str]) -> str:
    return " and ".join(_named(system, hurdle) for hurdle in hurdles)


def _named(system: System, hurdle: str) -> str:
    if hurdle in system.shape.constraints:
        return f"the constraint {hurdle}"
    if hurdle in system.shape.assumptions:
        return f"the assumption {hurdle}"
    known = system.protocol.parameters
    return f"{hurdle}={known[hurdle]}" if hurdle in known else f"the {hurdle} of the network"


def _enough(system: System, bound: str) -> Iterator[int]:
    """The least value of a bound that lets a step lead on, if it is a parameter and there is one nearby."""
    known = system.protocol.parameters
    for value in range(known[bound] + 1, known[bound] + MOST + 1) if bound in known else ():
        with suppress(ModelError):  # the parameter may have a range of its own
            if _hurdles(System(system.protocol.with_parameters(**{bound: value}), system.without)) is None:
                yield value
                return
