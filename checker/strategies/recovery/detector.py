"""The test of start states, and its budget, for one phase of the recovery check."""

from __future__ import annotations

from dataclasses import dataclass

from ....models.semantics import PropertyFailed, State
from ....models.semantics.recovery import RecoveryChecker, Undecided
from ...core import LimitExceeded, Stop, StopReason
from ...runtime.deadline import Deadline
from .undecided import describe_state

SHORT_RUN = 20
"""The divisor of the minimum work for a time budget that is too short for it."""

MAX_UNDECIDED = 3
"""Start states that may use up their budget before a phase gives up."""


@dataclass(frozen=True)
class Effort:
    """The `minimum` number of steps of a phase or, if the user gave a budget, its deadline."""

    minimum: int
    deadline: Deadline | None

    def is_spent(self, work: int) -> bool:
        """Return whether the phase may end after this many steps."""
        if self.deadline is None:
            return work >= self.minimum
        return work >= self.minimum // SHORT_RUN and self.deadline.is_over


class StuckDetector:
    """A test of states that remembers the undecided ones, and an error in the goal."""

    def __init__(self) -> None:
        self.undecided: set[tuple[object, ...]] = set()
        self.example = ""
        """The first undecided state, as text."""
        self.failure: PropertyFailed | None = None

    @property
    def has_given_up(self) -> bool:
        """Whether too many states are undecided."""
        return len(self.undecided) >= MAX_UNDECIDED

    def is_stuck(self, checker: RecoveryChecker, state: State) -> bool:
        """Return whether a state is stuck, or the goal raises an error in it. Raises: `LimitExceeded` to give up."""
        try:
            return checker.find_stuck(state) is not None
        except PropertyFailed as failed:
            self.failure = failed
            return True
        except Undecided as undecided:
            self.example = self.example or describe_state(checker.system, state, undecided.down)
            self.undecided.add(state.processes)
        if self.has_given_up:
            raise LimitExceeded(Stop("too many states are undecided", StopReason.STATES))
        return False
