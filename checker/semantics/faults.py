"""The state and transitions of each kind of fault."""

from __future__ import annotations

import inspect
import itertools
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator, Sequence
from typing import Any, NamedTuple, assert_never

from ...models.language import Byzantine, Crash, LostDisk, ModelError, Partition, Process, Protocol, Ref, RestoredDisk
from ...models.language.domains import Bound
from ...models.language.errors import place_of_attribute
from ...models.language.faults import Fault
from ...models.language.hints import signature_of
from .state import Envelope
from .steps import Kind, Step


class FaultEffect(NamedTuple):
    """The effect of a fault step: the new fault state (`kept`), and the details of the crash if there is one.

    With `backs_up`, the process `crashed` only has its durable fields copied. `condition` names the protocol method
    that must allow the step.
    """

    kept: Any
    crashed: Ref[Any] | None = None
    restarts: bool = False
    loses_disk: bool = False
    restores: bool = False
    backs_up: bool = False
    condition: str | None = None


RestartChoices = Callable[[Ref[Any]], Sequence[tuple[Any, ...]]]
"""A function that returns every choice of arguments for the restart method of a process."""


class FaultSemantics(ABC):
    """The semantics of a fault. `kept` is always the fault's component of the state."""

    @abstractmethod
    def fresh(self) -> Any:
        """Return the initial fault state."""

    @abstractmethod
    def steps(self, kept: Any) -> Iterator[tuple[Step, FaultEffect]]:
        """Yield the fault's steps in a fixed order. The caller filters out processes that are down."""

    def down(self, kept: Any, process: Ref[Any]) -> bool:
        """Return whether the process is down."""
        return False

    def interruption(self, kept: Any, process: Ref[Any]) -> FaultEffect | None:
        """Return the effect of interrupting a step of the process at a sync point, or None if the fault cannot."""
        return None

    def blocks(self, kept: Any, envelope: Envelope) -> bool:
        """Return whether the fault currently blocks delivery of the message."""
        return False

    @abstractmethod
    def renamed(self, kept: Any, rename: Callable[[Ref[Any]], Ref[Any]]) -> Any:
        """Apply a permutation to the fault state."""


class CrashSemantics(FaultSemantics):
    """The semantics of `Crash` and `LostDisk`. The state is the remaining budget and the processes that are down."""

    def __init__(self, fault: Crash, times: int, targets: Sequence[Ref[Any]], restarts: RestartChoices) -> None:
        self._restarts = restarts
        self._condition = fault.condition
        self._times = times
        self._targets = targets
        self._stays_down = fault.stays_down
        self._loses_disk = isinstance(fault, LostDisk)
        self._title = fault.title

    def fresh(self) -> Any:
        return (self._times, frozenset())

    def steps(self, kept: Any) -> Iterator[tuple[Step, FaultEffect]]:
        if not kept[0]:
            return
        for process in self._targets:
            change = self._effect(kept, process)
            choices = self._restarts(process) if change.restarts else [()]
            for arguments in choices:
                yield Step(Kind.CRASH, self._title, process, arguments), change

    def _effect(self, kept: Any, process: Ref[Any]) -> FaultEffect:
        left, down = kept
        after = left - 1, down | {process} if self._stays_down else down
        return FaultEffect(after, process, not self._stays_down, self._loses_disk, condition=self._condition)

    def interruption(self, kept: Any, process: Ref[Any]) -> FaultEffect | None:
        is_possible = kept[0] and self._title == Crash.title and process in self._targets
        return self._effect(kept, process) if is_possible else None

    def down(self, kept: Any, process: Ref[Any]) -> bool:
        return process in kept[1]

    def renamed(self, kept: Any, rename: Callable[[Ref[Any]], Ref[Any]]) -> Any:
        return (kept[0], frozenset(map(rename, kept[1])))


class RestoreSemantics(CrashSemantics):
    """The semantics of `RestoredDisk`. A backup spends the budget, and is kept in the fields of its process."""

    def steps(self, kept: Any) -> Iterator[tuple[Step, FaultEffect]]:
        left, down = kept
        if left:
            for process in self._targets:
                yield (
                    Step(Kind.BACKUP, Kind.BACKUP.value, process),
                    FaultEffect((left - 1, down), process, backs_up=True),
                )
        if not self._times:
            return
        for process in self._targets:
            change = FaultEffect(kept, process, restarts=True, restores=True, condition=self._condition)
            for arguments in self._restarts(process):
                yield Step(Kind.CRASH, self._title, process, arguments), change


class ByzantineSemantics(FaultSemantics):
    """The semantics of `Byzantine`. The state has the shape of a crash's: no budget, and the faulty processes."""

    def __init__(self, at_most: int, targets: Sequence[Ref[Any]]) -> None:
        self.at_most = at_most
        self.targets = targets

    def fresh(self) -> Any:
        return (0, frozenset())

    def placements(self) -> Iterator[Any]:
        """Yield the initial fault states, with the smallest faulty sets first."""
        for size in range(min(self.at_most, len(self.targets)) + 1):
            yield from ((0, frozenset(chosen)) for chosen in itertools.combinations(self.targets, size))

    def steps(self, kept: Any) -> Iterator[tuple[Step, FaultEffect]]:
        yield from ()

    def renamed(self, kept: Any, rename: Callable[[Ref[Any]], Ref[Any]]) -> Any:
        return (0, frozenset(map(rename, kept[1])))


class PartitionSemantics(FaultSemantics):
    """The semantics of `Partition`. The state is the remaining budget and the two current groups, if any."""

    def __init__(self, times: int, processes: Sequence[Ref[Any]]) -> None:
        self._times = times
        self._processes = tuple(processes)

    def fresh(self) -> Any:
        return (self._times, frozenset())

    def steps(self, kept: Any) -> Iterator[tuple[Step, FaultEffect]]:
        left, sides = kept
        if sides:
            yield Step(Kind.HEAL, "heal"), FaultEffect((left, frozenset()))
        elif left:
            for side in self._splits():
                both = frozenset((side, frozenset(self._processes) - side))
                yield Step(Kind.PARTITION, "partition", None, (side,)), FaultEffect((left - 1, both))

    def _splits(self) -> Iterator[frozenset[Ref[Any]]]:
        # Identify a split by the group of the first process, to avoid generating it twice.
        first, *others = self._processes
        for size in range(len(others)):
            for rest in itertools.combinations(others, size):
                yield frozenset((first, *rest))

    def blocks(self, kept: Any, envelope: Envelope) -> bool:
        return any((envelope.source in side) != (envelope.target in side) for side in kept[1])

    def renamed(self, kept: Any, rename: Callable[[Ref[Any]], Ref[Any]]) -> Any:
        return (kept[0], frozenset(frozenset(map(rename, side)) for side in kept[1]))


AnyFaultSemantics = CrashSemantics | ByzantineSemantics | PartitionSemantics


def initial_fault_states(semantics: AnyFaultSemantics) -> Iterator[Any]:
    """Yield the components that a fault can have in an initial state."""
    match semantics:
        case ByzantineSemantics():
            yield from semantics.placements()
        case CrashSemantics() | PartitionSemantics():
            yield semantics.fresh()
        case _:
            assert_never(semantics)


def build_fault_semantics(
    fault: Fault,
    members: Callable[[type[Process]], tuple[Ref[Any], ...]],
    count: Callable[[Bound], tuple[int, str | None]],
    restarts: RestartChoices = lambda _: [()],
) -> AnyFaultSemantics:
    """Build a fault's semantics, evaluating bounds with `count`. Raise `ModelError` if it applies to no process."""
    match fault:
        case Crash(times, of):
            semantics = RestoreSemantics if isinstance(fault, RestoredDisk) else CrashSemantics
            return semantics(fault, count(times)[0], _require_targets(fault, members(of)), restarts)
        case Byzantine(at_most, of):
            return ByzantineSemantics(count(at_most)[0], _require_targets(fault, members(of)))
        case Partition(times):
            return PartitionSemantics(count(times)[0], _require_targets(fault, members(Process)))


def _require_targets(fault: Fault, targets: tuple[Ref[Any], ...]) -> tuple[Ref[Any], ...]:
    if not targets:
        raise ModelError(
            "fault-of-nobody",
            f"{fault} applies to no process",
            because="the protocol has no cluster of that class, so the fault would never occur",
            instead="name the class of a cluster, or one that it derives from",
        )
    return targets


def validate_faults(model: type[Protocol], members: Callable[[type[Process]], tuple[Ref[Any], ...]]) -> None:
    """Raise `ModelError` for a condition that is no method, or for faults that would share their state."""
    for fault in model.faults:
        if not isinstance(fault, Crash) or not fault.condition:
            continue
        versions = [vars(base).get(str(fault.condition)) for base in model.__mro__]
        method = next(filter(None, versions), None)
        is_method = inspect.isfunction(method) and len(signature_of(method).parameters) == 2
        if not is_method or not (isinstance(fault.when, str) or fault.when in versions):
            raise ModelError(
                "fault-condition",
                f"{type(fault).__name__}(when=...) names {fault.condition}, which is not a method of {model.__name__} "
                "that takes a process",
                place=place_of_attribute(model, "faults"),
                instead=f'write def may_fail(self, process: {fault.of.__name__}) -> bool, and when="may_fail"',
            )
    for kind in (Byzantine, RestoredDisk):
        targets = [ref for fault in model.faults if isinstance(fault, kind) for ref in members(fault.of)]
        if len(set(targets)) < len(targets):
            raise ModelError(
                "overlapping-faults",
                f"two {kind.__name__} faults of {model.__name__} apply to the same process",
                place=place_of_attribute(model, "faults"),
                instead="declare one, or give each its own process class with of=...",
            )
