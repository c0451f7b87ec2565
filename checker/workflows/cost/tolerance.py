"""Crash tolerance: the number of crashes that a protocol survives, for any members at any time."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import reduce
from math import comb
from typing import Any, NamedTuple

from ....models.language import Ref
from ....traces import Trace
from ...semantics import State, System
from .lockstep import RunPrefix
from .recovery import RecoveryOutcome, RecoverySearch
from .stages import Stage

DEFAULT_TRIALS = 3000
"""Approximate number of combinations of state and crashed members to try."""


def choose_state_budget(members: int) -> int:
    """Return the number of states in which every half of the members can be crashed within `DEFAULT_TRIALS`."""
    return DEFAULT_TRIALS // comb(members, members // 2)


@dataclass(frozen=True)
class BlockedRun:
    """A run that reaches no decision once the `crashed` processes stop after step `since`.

    With `is_certain`, a decision is proved unreachable within the trace's bounds while they stay down.
    """

    trace: Trace
    since: int
    crashed: tuple[Ref[Any], ...]
    is_certain: bool


@dataclass(frozen=True)
class Tolerance:
    """Result of crash injection.

    Attributes:
        crashes: Number of crashes survived in every state tried; None if a state blocks without any.
        states: Number of states tried, all reachable without faults within `bounds`.
        is_exhaustive: Whether every such state was tried.
        blocked: A run that blocks with one more crash.
    """

    crashes: int | None
    states: int
    is_exhaustive: bool
    bounds: Mapping[str, int]
    blocked: BlockedRun | None

    def __str__(self) -> str:
        doubt = "?" if self.blocked and not self.blocked.is_certain else ""
        return f"{'stuck' if self.crashes is None else self.crashes}{doubt}"


class CrashTrial(NamedTuple):
    """A crash point, the crashed processes, and the outcome."""

    point: RunPrefix
    crashed: tuple[Ref[Any], ...]
    fate: RecoveryOutcome


class Adversary:
    """Injector of permanent crashes into `members`. `taken` names the steps seen in earlier decisions."""

    def __init__(self, first: Stage, members: Sequence[Ref[Any]], taken: Collection[str]) -> None:
        shapes = first.system.shape.shapes.items()
        actions = (f"{cluster}.{action.name}" for cluster, shape in shapes for action in shape.actions)
        self._usual = System(first.system.protocol, without=(name for name in actions if name not in taken))
        self._first = first
        self._members = members
        self._survivors: dict[frozenset[Ref[Any]], RecoverySearch] = {}

    def find_minimal_block(self, points: Sequence[RunPrefix]) -> CrashTrial | None:
        """Return a trial with the fewest crashes after which no decision is found, or None."""
        size = len(self._members)
        block = next(filter(None, (self._find_block(points[0], count) for count in range(size + 1))), None)
        for point in points[1:]:
            while fewer := self._find_block(point, len(block.crashed) - 1 if block else size):
                block = fewer
        return block

    def apply_crashes(self, point: RunPrefix, crashed: Sequence[Ref[Any]]) -> RunPrefix:
        """Extend a run by the crash steps of `crashed`, where the protocol has them."""
        return reduce(Stage.crash, crashed, replace(self._first, start=point)).start

    def _find_block(self, point: RunPrefix, count: int) -> CrashTrial | None:
        choices = self._first.symmetry.list_subsets(point.state, self._members, count) if count >= 0 else ()
        tried = (CrashTrial(point, crashed, self._classify(point, crashed)) for crashed in choices)
        return next((trial for trial in tried if trial.fate is not RecoveryOutcome.DECIDES), None)

    def _classify(self, point: RunPrefix, crashed: Sequence[Ref[Any]]) -> RecoveryOutcome:
        down = frozenset(crashed)
        if down not in self._survivors:
            self._survivors[down] = RecoverySearch(replace(self._first, down=down), self._usual)
        return self._survivors[down].classify(self._get_surviving_state(point, crashed))

    def _get_surviving_state(self, point: RunPrefix, crashed: Sequence[Ref[Any]]) -> State:
        system = self._first.system
        if not self._first.has_faults:
            return self.apply_crashes(point, crashed).state
        if not system.shape.assumptions:  # Only an assumption can read a crashed process's fields.
            return point.state
        # A crash step includes the restart, whose messages must not help the survivors.
        return self.apply_crashes(point, crashed).state._replace(network=point.state.network)
