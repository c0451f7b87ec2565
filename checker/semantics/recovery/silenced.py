"""The messages that a process would send, were it not for a bound.

A primary numbers its heartbeats, and at the last number its action is pruned. If it then counted as silent, the
standby's timer would fire, and the bound would end a stall that the real system stays in.
"""

from __future__ import annotations

from contextlib import suppress
from functools import cached_property

from ....models.language import Protocol
from ....models.language.recovery import RecoveryGoal
from ..inbox import Inbox
from ..raised_states import NotExtendable, RaisedStates, StoredBounds
from ..state import Locals, pad_maps
from ..system import System
from .steps import RecoverySteps


class SilencedSenders:
    """The actions of `system` without their bounds. Those that a guard or an argument has are higher in `wider`."""

    def __init__(self, system: System, goal: RecoveryGoal, wider: Protocol | None, stored: StoredBounds | None) -> None:
        self._system, self._goal, self._protocol, self._stored = system, goal, wider, stored
        self.has_silent_bounds = wider is not None

    @cached_property
    def _wider(self) -> System:
        return self._system if self._protocol is None else System(self._protocol, self._system.without)

    @cached_property
    def _steps(self) -> RecoverySteps:
        return RecoverySteps(self._wider, self._goal)

    @cached_property
    def _states(self) -> RaisedStates:
        return RaisedStates(self._system, self._wider, self._stored)

    def find_receivers(self, number: int, fields: Locals, inbox: Inbox | None, *, takes_requests: bool) -> set[int]:
        """Return the processes to which some action of a process would send."""
        cluster = self._system.refs[number].cluster
        variants = [tuple(map(pad_maps, fields, self._wider.shape.shapes[cluster].initial, strict=False))]
        with suppress(NotExtendable):
            variants = self._states.extend(cluster, fields)
        receivers: set[int] = set()
        for variant in variants:
            for action in self._steps.possible(number, variant):
                if takes_requests or not action.is_probe:
                    targets = self._wider.moves.list_receivers(action.step, number, variant, inbox)
                    receivers.update(map(self._system.number, targets))
        return receivers
