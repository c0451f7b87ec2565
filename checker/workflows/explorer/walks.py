"""Walks: runs encoded as step indices, such as `0.3.12`, so that they fit in a URL."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import lru_cache
from itertools import islice

from ....models.language import ModelError
from ....traces import Moment, Trace
from ...semantics import Cut, Kind, Outcome, State, Step, StepFailed, System, Tried
from ...semantics.traversal import BreadthFirst

StepIndices = tuple[int, ...]
"""The index of the initial state, then of each step in the fixed order of `System.attempts`."""

Attempt = tuple[Step, Tried | StepFailed]

MAX_LISTED_STEPS = 1000
"""Limit per state, since set-valued arguments can give too many steps to list."""

MAX_SEARCH_STATES = 5000
"""Limit for the search for the next message delivery."""


def parse_walk(text: str) -> StepIndices:
    """Parse dotted step indices. Raises: `ModelError`."""
    if not re.fullmatch(r"(\d{1,9}(\.\d{1,9})*)?", text, re.ASCII):
        raise ModelError(
            "no-such-walk", f"invalid walk {text}", instead="use step numbers separated by dots, such as 0.3.12"
        )
    return tuple(map(int, text.split("."))) if text else ()


def format_walk(numbers: StepIndices) -> str:
    """Format step indices with dots."""
    return ".".join(map(str, numbers))


class WalkNavigator:
    """Conversion between walks and traces, with a cache of the steps of recent states."""

    def __init__(self, system: System) -> None:
        self.system = system
        self.attempts = lru_cache(maxsize=MAX_SEARCH_STATES)(self._attempts)

    def _attempts(self, state: State | None) -> tuple[Attempt, ...]:
        """List a state's steps, including pruned and failing ones."""
        return tuple(islice(self.system.attempts(state), MAX_LISTED_STEPS))

    def lists_all(self, state: State) -> bool:
        """Return whether `attempts` is complete for a state."""
        return len(self.attempts(state)) < MAX_LISTED_STEPS

    def ensure_started(self, numbers: StepIndices) -> StepIndices:
        """Return the walk or, if it is empty, the walk to the first initial state."""
        return numbers or (
            next((n for n, (_, tried) in enumerate(self.attempts(None)) if not isinstance(tried, Cut)), 0),
        )

    def run(self, numbers: StepIndices) -> Trace:
        """Execute a walk, whose last step may fail. Raises: `ModelError` for an invalid step."""
        moments: list[Moment] = []
        for position, number in enumerate(numbers):
            if moments and moments[-1].state is None:
                raise _make_walk_error(position, "the step before it fails")
            attempts = self.attempts(moments[-1].state if moments else None)
            if number >= len(attempts):
                raise _make_walk_error(position, f"there are {len(attempts)} steps, so index {number} is out of range")
            moments.append(_make_moment(position, *attempts[number]))
        return Trace(self.system, tuple(moments))

    def numbers(self, trace: Trace) -> StepIndices:
        """Convert a trace of this system to a walk. Raises: `ModelError` if a step is unavailable."""
        numbers: list[int] = []
        before: State | None = None
        for position, moment in enumerate(trace.moments):
            steps = (number for number, attempt in enumerate(self.attempts(before)) if _matches(moment, *attempt))
            number = next(steps, None)
            if number is None:
                raise _make_walk_error(
                    position, "it does not begin in an initial state" if not position else "it is not enabled"
                )
            numbers.append(number)
            before = moment.state
        return tuple(numbers)

    def find_delivery(self, state: State) -> StepIndices | None:
        """Return the shortest walk from `state` that ends in a delivery, or None within the search limit."""
        search = BreadthFirst([(state, StepIndices())], self._extend, key=lambda reached: reached[0])
        for before, path in search:
            if search.discovered >= MAX_SEARCH_STATES:
                break
            for number, (step, tried) in enumerate(self.attempts(before)):
                if step.kind is Kind.RECEIVE and isinstance(tried, Outcome):
                    return (*path, number)
        return None

    def _extend(self, reached: tuple[State, StepIndices]) -> Iterator[tuple[State, StepIndices]]:
        state, path = reached
        for number, (_, tried) in enumerate(self.attempts(state)):
            if isinstance(tried, Outcome):
                yield tried.state, (*path, number)


def _make_moment(position: int, step: Step, tried: Tried | StepFailed) -> Moment:
    match tried:
        case StepFailed():
            return Moment(step, (), None)
        case Cut(bound):
            raise _make_walk_error(position, f"it is pruned by the bound {bound}")
    return Moment.of(step, tried)


def _matches(moment: Moment, step: Step, tried: Tried | StepFailed) -> bool:
    after = tried.state if isinstance(tried, Outcome) else None
    return moment.step == step and moment.state == after and not isinstance(tried, Cut)


def _make_walk_error(position: int, why: str) -> ModelError:
    what = f"step {position} of the walk cannot be taken" if position else "the walk cannot begin"
    return ModelError(
        "no-such-walk", what, because=why, instead="restart the walk, or check that the model has not changed"
    )
