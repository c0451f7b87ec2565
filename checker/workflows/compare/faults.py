"""Search for a sequence of faults that only the base allows.

Whether a fault has budget and may strike a process does not depend on the protocol's state. This search is therefore
small and complete, however the protocol has changed.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterator
from typing import Any, NamedTuple, assert_never

from ....models.language import Crash, Ref
from ...definitions.parts import Renames, rename
from ...semantics import Kind
from ...semantics.faults import ByzantineSemantics, CrashSemantics, PartitionSemantics
from ...semantics.instance import Instance

FaultStates = tuple[Any, ...]
"""The state of each fault of one kind."""


class _Event(NamedTuple):
    """A step of a fault, or the choice of a Byzantine process."""

    name: str
    processes: frozenset[str]
    stays_down: bool = False
    is_promised: bool = True

    def __str__(self) -> str:
        text = f"{self.name} of {' and '.join(sorted(self.processes))}" if self.processes else self.name
        if self.name == Crash.title:
            text += ", which stays down" if self.stays_down else ", which restarts"
        return text if self.is_promised or self.name == Kind.BACKUP.value else f"{text} (not promised)"


class _Faults:
    """The faults of one kind in one version, as an automaton."""

    def __init__(self, instance: Instance, title: str, renames: Renames) -> None:
        pairs = zip(instance.faults, instance.fault_semantics, strict=True)
        self._faults = [(fault, semantics) for fault, semantics in pairs if fault.title == title]
        self._renames = renames
        self.initial: FaultStates = tuple(semantics.fresh() for _, semantics in self._faults)

    def name_of(self, ref: Ref[Any]) -> str:
        """Return the candidate's name for a process."""
        return f"{rename(self._renames, 'parameter', ref.cluster)}[{ref.index}]"

    def steps(self, states: FaultStates) -> Iterator[tuple[_Event, FaultStates]]:
        """Yield each event with the states after it."""
        for number, kept in enumerate(states):
            for event, after in self._steps_of(number, kept, states):
                yield event, (*states[:number], after, *states[number + 1 :])

    def _steps_of(self, number: int, kept: Any, states: FaultStates) -> Iterator[tuple[_Event, Any]]:
        fault, semantics = self._faults[number]
        if isinstance(semantics, ByzantineSemantics):
            for placement in semantics.placements() if not kept[1] else ():
                if placement[1]:
                    yield _Event("Byzantine behaviour", frozenset(map(self.name_of, placement[1]))), placement
            return
        if not isinstance(semantics, CrashSemantics | PartitionSemantics):
            assert_never(semantics)  # the events below cover only what a fault does in steps
        for step, effect in semantics.steps(kept):
            if step.kind is Kind.PARTITION:  # it may split any processes, so one split stands for all
                yield _Event(step.name, frozenset()), effect.kept
                return
            processes = [step.process] if step.process else []
            pairs = zip(self._faults, states, strict=True)
            if not any(other.down(own, process) for (_, other), own in pairs for process in processes):
                stays_down = isinstance(fault, Crash) and fault.stays_down
                yield (
                    _Event(step.name, frozenset(map(self.name_of, processes)), stays_down, fault.promised),
                    effect.kept,
                )


def list_lost_faults(old: Instance, new: Instance, renames: Renames) -> dict[object, str]:
    """Describe, for each kind of fault, a shortest sequence that only the base allows."""
    lost: dict[object, str] = {}
    for title in dict.fromkeys(fault.title for fault in old.faults):
        base = _Faults(old, title, renames)
        # The faults of a cluster that is gone are no loss of their own.
        gone = frozenset(map(base.name_of, old.refs)) - {repr(ref) for ref in new.refs}
        if events := _find_lost_sequence(base, _Faults(new, title, {}), gone):
            lost[title] = f"only the base allows the fault {', then '.join(map(str, events))}"
    return lost


def _find_lost_sequence(base: _Faults, candidate: _Faults, gone: frozenset[str]) -> tuple[_Event, ...]:
    """Search the product with the sets of the candidate's states, since several faults may allow the same event."""
    start = base.initial, frozenset([candidate.initial])
    paths: dict[tuple[FaultStates, frozenset[FaultStates]], tuple[_Event, ...]] = {start: ()}
    queue = deque([start])
    while queue:
        states = queue.popleft()
        offered = {step for own in states[1] for step in candidate.steps(own)}
        for event, after in base.steps(states[0]):
            if event.processes & gone:
                continue
            matching = frozenset(own for other, own in offered if other in (event, event._replace(is_promised=True)))
            if not matching:
                return (*paths[states], event)
            if (after, matching) not in paths:
                paths[after, matching] = (*paths[states], event)
                queue.append((after, matching))
    return ()
