"""The part of shrinking that edits a counterexample and replays it. Its work is counted, and its choices are seeded."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from random import Random

from ....models.language import ModelError
from ....traces import Trace
from ....traces.replaying.partial_replay import PartialReplayer, plan_steps, rename_steps
from ....traces.replaying.violations import ExpectedViolation
from ...core import Parameters
from ...core.property_price import PropertyPrice
from ...runtime.meter import charge, check_allowance
from ...semantics import State, Step, System
from .edits import (
    FEW_VALUES,
    Plan,
    edit_at_random,
    list_pair_deletions,
    list_renamings,
    list_weaker_faults,
    move_to_cause,
)

MAX_WORK = 40_000
"""The replayed steps after which no more edits are tried. They take a few seconds."""

SECONDS_PER_STEP = 100e-6
"""The nominal price of a replayed step."""

RUNS_PER_STEP = 4
"""The calls of model code that cost as much as a step. Listing the enabled actions of a process may take hundreds."""

PATIENCE = 8
MAX_PATIENCE = 6_000
"""The replayed steps without a gain that end the random edits: a multiple of the squared length, and a limit."""

MAX_GROWTH = 2
"""The steps by which random edits may lengthen the best trace."""

EDITS_PER_DELETION = 6
"""The random edits between two attempts to delete each step."""


class _MeteredViolation(ExpectedViolation):
    """A test that charges for a costly property. If it `keeps_end`, only the last state of the trace is stuck."""

    def __init__(self, system: System, trace: Trace, *, keeps_end: bool) -> None:
        super().__init__(system, trace.kind, trace.violated, trace.recovery)
        self._price = PropertyPrice()
        self._end = trace.moments[-1].state if keeps_end else None

    def occurs(self, before: State | None, step: Step, after: State) -> bool:
        if self._recovery is None:
            with self._price:
                return super().occurs(before, step, after)
        if self._end is not None:
            return self._recovery.identify(after) == self._recovery.identify(self._end)
        return super().occurs(before, step, after)


class LocalSearch:
    """Edits of the `best` counterexample, which keep its first `fixed` steps after the initial one.

    The parameters in `lowest` are lowered as far as their values there. Those in `capacities` come last, since a tight
    network needs steps that only make room. It calls `poll` before each replay, and its methods raise what that does.

    It replays `effort` times the usual steps. If it `keeps_end`, a stuck state stays, and needs no new search.
    """

    def __init__(
        self,
        found: Trace,
        lowest: Parameters,
        capacities: Iterable[str],
        without: tuple[str, ...],
        fixed: int | None,
        poll: Callable[[], None],
        effort: int = 1,
        *,
        keeps_end: bool = False,
    ) -> None:
        self._original = found
        self.best = found
        self._lowest = lowest
        self._capacities = tuple(capacities)
        self._without = without
        self._fixed = fixed
        self._first = (fixed or 0) + 1
        self._poll = poll
        self._max_work = effort * MAX_WORK
        self._keeps_end = keeps_end
        self._replayers: dict[str, PartialReplayer] = {}
        self._other_work = 0
        self._charged = 0

    def run(self) -> None:
        """Delete steps, lower parameters and weaken faults, with random edits in between."""
        self._reduce()
        if not self.best.system.nodes:  # each new step would run real code
            reduced = self.best
            self._wander()
            if self.best is not reduced:
                self._reduce()
            if self.best.length < self._original.length:
                self._group_by_cause()
        self.lower(self._capacities)

    def weaken_faults(self) -> None:
        """Make processes correct and interrupted steps whole, wherever the violation remains."""
        while self._adopt_first(list_weaker_faults(plan_steps(self.best))):
            pass

    def lower(self, names: Iterable[str]) -> None:
        """Lower each of these parameters as far as the same steps show the violation, perhaps with other names."""
        for name in names:
            if name not in self._lowest:
                continue
            floor = self._lowest[name]
            value = self.best.system.protocol.parameters[name]
            while value - floor > FEW_VALUES:
                middle = (floor + value) // 2
                replayer = self._find_replayer({name: middle})
                if replayer and self._adopt_lower(name, replayer):
                    value = middle
                else:
                    floor = middle
            for lower in reversed(range(floor, value)):
                replayer = self._find_replayer({name: lower})
                if replayer and not self._adopt_lower(name, replayer):
                    break

    def _adopt_lower(self, name: str, replayer: PartialReplayer) -> bool:
        old = self.best.system
        plan = plan_steps(self.best)
        plans = (rename_steps(old, plan, renaming) for renaming in list_renamings(old, replayer.system, name))
        return any(self._adopt(self._replay(renamed, replayer, is_loose=True)) for renamed in plans)

    def is_valid(self, found: Trace) -> bool:
        """Return whether a trace can replace the best one: it has real times, keeps the prefix and extends it.

        A new violation in the start state only shows that the lowered parameters are invalid.
        """
        if found.length < self._first and found.length != self._original.length:
            return False
        prefix = range(0 if self._fixed is None else self._first)
        if any(found.moments[number].step != self._original.moments[number].step for number in prefix):
            return False
        if found.system.shape.timing:
            self._other_work += found.length
        # A walk may have several detours that no real times fit, and they go one at a time.
        return self.best.is_impossible or not found.is_impossible

    @property
    def _work(self) -> int:
        return self._other_work + sum(replayer.work for replayer in self._replayers.values())

    def _find_replayer(self, changes: Parameters) -> PartialReplayer | None:
        """Return the replayer for the best trace's parameters with some changes, or None if those are invalid."""
        current = self.best.system
        try:
            protocol = current.protocol.with_parameters(**changes) if changes else current.protocol
            key = repr(protocol.parameters)
            if key not in self._replayers:
                system = System(protocol, self._without)
                if system.nodes and current.nodes:
                    system.nodes.share_replies(current.nodes)
                expected = _MeteredViolation(system, self.best, keeps_end=self._keeps_end)
                self._replayers[key] = PartialReplayer(system, self.best, expected)
        except ModelError:
            return None
        return self._replayers[key]

    def _replay(self, plan: Plan, replayer: PartialReplayer | None = None, *, is_loose: bool = False) -> Trace | None:
        work = self._work
        charge(SECONDS_PER_STEP * (work - self._charged))
        self._charged = work
        check_allowance()
        self._poll()
        if replayer is None:
            if work > self._max_work:
                return None
            replayer = self._replayers.get(repr(self.best.system.protocol.parameters)) or self._find_replayer({})
            assert replayer is not None
        found = replayer.run(self.best, plan, is_loose=is_loose)
        return found if found and self.is_valid(found) else None

    def _adopt(self, found: Trace | None) -> bool:
        if found is not None:
            self.best = found
        return found is not None

    def _adopt_first(self, plans: Iterable[Plan], *, is_loose: bool = False) -> bool:
        return any(self._adopt(self._replay(plan, is_loose=is_loose)) for plan in plans)

    def _reduce(self) -> None:
        """Delete steps, lower parameters and weaken faults until nothing changes."""
        before = None
        while before is not self.best:
            before = self.best
            for is_loose in (False, True):
                for width in _list_widths(self.best.length - self._first + 1):
                    self.best = self._delete_blocks(self.best, width, is_loose=is_loose)
            self.lower(name for name in self._lowest if name not in self._capacities)
            self.weaken_faults()
            if before is self.best and not self.best.system.nodes:
                self._adopt_first(list_pair_deletions(plan_steps(self.best), self._first), is_loose=True)

    def _delete_blocks(self, trace: Trace, width: int, *, is_loose: bool) -> Trace:
        """Delete blocks of steps from the end backwards, along with the steps that depend on them."""
        plan = plan_steps(trace)
        start = trace.length - width + 1
        while start >= self._first:
            if shorter := self._replay([*plan[:start], *plan[start + width :]], is_loose=is_loose):
                trace = shorter
                plan = plan_steps(shorter)
                if trace.length < self.best.length:  # an interrupt must not lose it
                    self.best = trace
            start = min(start, trace.length + 1) - width
        return trace

    def _wander(self) -> None:
        """Make random edits that keep the violation, after which other steps may have become needless."""
        random = Random(0)  # a trace must shrink alike on every machine
        current = self.best
        edits = 0
        work_at_last_gain = self._work
        while self._first < self.best.length:
            length = self.best.length
            patience = min(MAX_PATIENCE, PATIENCE * (length - self._first + 1) ** 2)
            if self._work > min(self._max_work, work_at_last_gain + patience):
                return
            runs = current.system.moves.runs
            plan = edit_at_random(current, self._first, random)
            self._other_work += 1 + (current.system.moves.runs - runs) // RUNS_PER_STEP
            edited = plan and self._replay(plan, is_loose=True)
            if not edited or edited.length > length + MAX_GROWTH:
                continue
            current = edited
            edits += 1
            if current.length < length:
                self.best = current
            if current.length < length or edits % EDITS_PER_DELETION == 0:
                current = self._delete_blocks(current, 1, is_loose=True)
            if self.best.length < length:
                work_at_last_gain = self._work

    def _group_by_cause(self) -> None:
        """Move each delivery next to its cause, so that the trace tells one thing at a time."""
        number = self._first
        while number < self.best.length:
            if plan := move_to_cause(plan_steps(self.best), number, self._first):
                self._adopt(self._replay(plan))
            number += 1


def _list_widths(length: int) -> Iterator[int]:
    while (length := length // 2) > 1:
        yield length
    yield 1
