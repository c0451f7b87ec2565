"""Name the bound that kept an enabled step from being taken."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import replace
from itertools import islice
from random import Random

from ....models.language.diagnostics import Code, select_warnings
from ...core import ANY, SearchResult
from ...core.results.vacuity import describe_idle
from ...semantics import Cut, Outcome, State, Step, System
from ..problem import CompiledProblem
from .walks import REVIEW_STEPS, WalkAllowance

MAX_ATTEMPTS = 4_000
"""The number of steps to try in search of the pruned ones."""

WALK_STEPS = 40


def explain_pruned_steps(result: SearchResult, compiled: CompiledProblem) -> SearchResult:
    """Return the result with a bound in the warning for each step that was enabled, but never taken.

    A search counts pruned steps only by bound, so seeded walks find out which steps they were.
    """
    idle = {warning.subject: warning for warning in select_warnings(result.warnings, Code.UNTAKEN_STEP)}
    values = {name: value for name, value in result.parameters.items() if value is not ANY}
    bounds = {name for name, times in result.cut.items() if times and name in values}
    if not idle or not bounds:
        return result
    given = compiled.problem.system
    system = System(type(given.protocol)(**{**given.protocol.parameters, **values}), given.without)
    explained = {
        idle[step]: describe_idle(step, f"was never taken: it was enabled, but exceeds {bound}={values[bound]}")
        for step, bound in _find_pruned(system, idle, bounds).items()
    }
    return replace(result, warnings=tuple(explained.get(warning, warning) for warning in result.warnings))


def _find_pruned(system: System, steps: Collection[str], bounds: Collection[str]) -> dict[str, str]:
    found: dict[str, str] = {}
    for _, step, tried in islice(attempts_on_walks(system), MAX_ATTEMPTS):
        if isinstance(tried, Cut) and step.title in steps and tried.bound in bounds:
            found.setdefault(step.title, tried.bound)
            if len(found) == len(steps):
                break
    return found


def attempts_on_walks(system: System) -> Iterator[tuple[State | None, Step, object]]:
    """Yield each state of some walks with every step from it and its outcome. The walks favour no kind of step."""
    random, allowance = Random(0), WalkAllowance(4 * REVIEW_STEPS)
    while not allowance.is_used_up:
        state: State | None = None
        for _ in range(WALK_STEPS):
            successors: dict[str, list[State]] = {}
            for step, tried in system.attempts(state):
                yield state, step, tried
                if isinstance(tried, Outcome) and tried.state != state and system.within(tried.state):
                    successors.setdefault(step.title, []).append(tried.state)
            allowance.spend(len(system.protocol_steps_in(state.shared)) if state else 0, state)
            if not successors:
                break
            state = random.choice(random.choice(list(successors.values())))
        if state is None:
            return
