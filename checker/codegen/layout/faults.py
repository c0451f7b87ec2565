"""Layout of fault state: remaining budgets, crashed and Byzantine processes, and partitions."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Any, assert_never

from ....models.language import Byzantine, Crash, LostDisk, Partition, Ref, RestoredDisk
from ....models.language.errors import place_of_attribute
from ....models.language.faults import Fault
from ...semantics import System
from .bitsets import iter_set_bits
from .errors import NoLayout
from .reps import CELL_BITS, CellRange


@dataclass(frozen=True)
class _FaultCells:
    """Two cells per fault: the remaining budget and a bit set of processes."""

    base: int
    times: int
    refs: tuple[Ref[Any], ...]

    @property
    def cells(self) -> int:
        return 2

    @property
    def left(self) -> int:
        """Address of the remaining budget."""
        return self.base

    @property
    def affected(self) -> int:
        """Address of the bit set."""
        return self.base + 1

    @property
    def tracks_processes(self) -> bool:
        """Whether the bit set can have members."""
        return True

    def _bits(self, some: Any) -> int:
        return sum(1 << number for number, ref in enumerate(self.refs) if ref in some)

    def _refs(self, bits: int) -> frozenset[Ref[Any]]:
        return frozenset(self.refs[number] for number in iter_set_bits([bits]))

    def cell_ranges(self) -> list[CellRange]:
        """Return the range of each cell."""
        return [(0, self.times), (0, (1 << len(self.refs)) - 1 if self.tracks_processes else 0)]

    def flatten(self, state: Any) -> list[int]:
        """Convert the fault's state to cells."""
        return [state[0], self._bits(state[1])]

    def unflatten(self, cells: Sequence[int]) -> Any:
        """Rebuild the fault's state from cells."""
        return cells[0], self._refs(cells[1])


@dataclass(frozen=True)
class CrashLayout(_FaultCells):
    """Layout of a `Crash` or a disk fault. One that `restores` a backup also `loses_disk`."""

    stays_down: bool
    loses_disk: bool
    restores: bool = False

    @property
    def down(self) -> int:
        """Address of the bit set of permanently crashed processes."""
        return self.affected

    @property
    def tracks_processes(self) -> bool:
        return self.stays_down


@dataclass(frozen=True)
class ByzantineLayout(_FaultCells):
    """Layout of a `Byzantine` fault, which has no budget."""

    at_most: int

    @property
    def faulty(self) -> int:
        """Address of the bit set of Byzantine processes."""
        return self.affected

    @property
    def tracks_processes(self) -> bool:
        return self.at_most > 0


@dataclass(frozen=True)
class PartitionLayout(_FaultCells):
    """Layout of a `Partition` fault."""

    @property
    def side(self) -> int:
        """Address of the bit set of processes on process 0's side. The set is empty without a partition."""
        return self.affected

    def flatten(self, state: Any) -> list[int]:
        first = [self._bits(side) for side in state[1] if self.refs[0] in side]
        return [state[0], first[0] if first else 0]

    def unflatten(self, cells: Sequence[int]) -> Any:
        side = self._refs(cells[1])
        return cells[0], frozenset((side, frozenset(self.refs) - side)) if side else frozenset()


FaultLayout = CrashLayout | ByzantineLayout | PartitionLayout


def stopping_faults(faults: Iterable[FaultLayout]) -> list[CrashLayout]:
    """Return the faults that can leave a process down."""
    stopping = []
    for fault in faults:
        if isinstance(fault, CrashLayout):
            if fault.stays_down:
                stopping.append(fault)
        elif not isinstance(fault, ByzantineLayout | PartitionLayout):
            assert_never(fault)
    return stopping


def blocking_faults(faults: Iterable[FaultLayout]) -> list[PartitionLayout]:
    """Return the faults that can keep a message from a receiver that is up."""
    blocking = []
    for fault in faults:
        if isinstance(fault, PartitionLayout):
            blocking.append(fault)
        elif not isinstance(fault, CrashLayout | ByzantineLayout):
            assert_never(fault)
    return blocking


def fault_layouts(system: System, base: int) -> tuple[FaultLayout, ...]:
    """Return the layout of each fault in declaration order, or raise `NoLayout`."""
    faults = system.faults
    return tuple(_layout(system, fault, base + 2 * number) for number, fault in enumerate(faults))


def _layout(system: System, fault: Fault, base: int) -> FaultLayout:
    count = system.shape.resolver.count
    match fault:
        case Crash(times=times, stays_down=stays_down):
            refs = _check_process_count(system) if stays_down else system.refs
            restores = isinstance(fault, RestoredDisk)
            return CrashLayout(
                base, count(times)[0], refs, stays_down, restores or isinstance(fault, LostDisk), restores
            )
        case Partition(times=times):
            return PartitionLayout(base, count(times)[0], _check_process_count(system))
        case Byzantine(at_most=at_most):
            return ByzantineLayout(base, 0, _check_process_count(system), count(at_most)[0])
        case _:
            assert_never(fault)


def _check_process_count(system: System) -> tuple[Ref[Any], ...]:
    if len(system.refs) > CELL_BITS:
        raise NoLayout(
            f"{len(system.refs)} processes are too many for partitions, permanent crashes or Byzantine faults",
            f"the native engine tracks the affected processes in a set of {CELL_BITS} bits",
            place_of_attribute(type(system.protocol), "faults"),
        )
    return system.refs
