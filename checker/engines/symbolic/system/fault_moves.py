"""The moves of faults: crashes, lost and restored disks, and partitions."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, assert_never

from .....models.language import Byzantine, Crash, LostDisk, Partition, Ref, RestoredDisk
from .....models.language.disks import DiskFields, disk_fields
from .....models.language.fields import StorageClass
from ....semantics import Kind
from ..code.frame import Effects
from ..code.statements import run
from ..context import EncodingContext
from ..formulas import values as v
from ..formulas.fresh import VariableFactory
from ..formulas.logic import conj, disj, neg
from . import faults
from .states import default
from .symbolic_state import Fields, SymbolicState
from .transitions import Move, StepEncoder, Transition


@dataclass(frozen=True)
class CrashMoves:
    """The moves in which the crash or disk fault with index `number` strikes the process `ref`."""

    steps: StepEncoder
    number: int
    fault: Crash
    ref: Ref[Any]

    @property
    def _context(self) -> EncodingContext:
        return self.steps.context

    @property
    def _class(self) -> type[Any]:
        return self._context.class_of(self.ref).type.classes[0]

    @property
    def _disk(self) -> DiskFields:
        return disk_fields(self._context.program.cls, self._class, self._context.program.asks_lost_writes)

    @property
    def _is_disk_fault(self) -> bool:
        return isinstance(self.fault, LostDisk | RestoredDisk)

    @property
    def restart(self) -> str | None:
        """The method that runs after the crash, if any."""
        return None if self.fault.stays_down else self._context.class_of(self.ref).restart

    def all(self) -> Iterator[Move]:
        """Yield the moves between steps."""
        about, is_restore = (self.number, self.ref), isinstance(self.fault, RestoredDisk)
        if is_restore:
            yield Move(Kind.BACKUP.value, self._backup, about)
        take = self._restore if is_restore else self._crash
        yield Move(self.fault.title, take, about, is_crash=True, is_disk_fault=self._is_disk_fault)

    def spend(self, state: SymbolicState, effects: Effects) -> SymbolicState:
        """Require that the fault can occur, and return the state with its budget and down processes updated."""
        effects.enabled = conj(effects.enabled, faults.can_crash(state.faults, self.number, self.ref))
        kept = state.faults[self.number]
        assert isinstance(kept, faults.SymbolicCrashes)
        return _replace_fault(state, self.number, faults.apply_crash(kept, self.ref, self.fault.stays_down))

    def complete(
        self, before: SymbolicState, state: SymbolicState, effects: Effects, source: VariableFactory
    ) -> Transition:
        """Complete a step in which the process has crashed, if the fault's condition holds in the state before it."""
        if (condition := self._context.program.fault_condition(self.number, self._class)) is not None:
            own = Effects(defined=effects.defined, weakened=effects.weakened, omitted=effects.omitted)
            allowed = run(before, condition, before, [self.steps.process(before, self.ref)], own)
            is_asked = disj(effects.enabled, effects.failed)
            effects.failed = disj(conj(effects.failed, allowed), conj(is_asked, own.failed))
            effects.enabled = conj(effects.enabled, allowed)
        return self.steps.complete_sending(before, state, self.ref, effects, source)

    def _crash(self, before: SymbolicState, prefix: str) -> Transition:
        effects = Effects()
        return self._resume(before, self._change(self.spend(before, effects), self._losses()), effects, prefix)

    def _backup(self, before: SymbolicState, prefix: str) -> Transition:
        disk, fields = self._disk, before.processes[self.ref]
        assert disk.has_backup is not None
        effects = Effects(enabled=neg(fields[disk.has_backup]))
        copies = {copy: fields[name] for name, copy in disk.copies.items()}
        state = self._change(self.spend(before, effects), {**copies, disk.has_backup: True})
        return self.steps.complete(before, state, effects, VariableFactory(self._context))

    def _restore(self, before: SymbolicState, prefix: str) -> Transition:
        disk, fields, losses = self._disk, before.processes[self.ref], self._losses()
        assert disk.has_backup is not None
        effects = Effects(enabled=conj(fields[disk.has_backup], faults.takes_steps(before.faults, self.ref)))
        restored = {name: fields[copy] for name, copy in disk.copies.items()}
        emptied = {copy: losses[name] for name, copy in disk.copies.items()}
        state = self._change(before, {**losses, **restored, **emptied, disk.has_backup: False})
        return self._resume(before, state, effects, prefix)

    def _losses(self) -> Fields:
        """Return the fields that a crash resets: volatile ones, and durable ones too if the disk is affected."""
        kinds = [StorageClass.VOLATILE]
        if self._is_disk_fault:
            kinds.append(StorageClass.DURABLE)
        declared = self._context.class_of(self.ref).fields
        lost = {field.name: default(self._context, field) for field in declared if field.keeping in kinds}
        if self._is_disk_fault and self._disk.lost_writes:
            return {**lost, self._disk.lost_writes: True}
        return lost

    def _change(self, state: SymbolicState, fields: Fields) -> SymbolicState:
        return replace(state, processes={**state.processes, self.ref: {**state.processes[self.ref], **fields}})

    def _resume(self, before: SymbolicState, state: SymbolicState, effects: Effects, prefix: str) -> Transition:
        source = VariableFactory(self._context)
        if self.restart is not None:
            arguments = self.steps.arguments(self.restart, source, prefix)
            state = self.steps.run_method(state, self.ref, self.restart, arguments, effects)
        return self.complete(before, state, effects, source)


def fault_moves(steps: StepEncoder, actors: Sequence[Ref[Any]]) -> Iterator[Move]:
    """Yield the moves of every fault that has a budget. Crashes strike only the `actors`."""
    context = steps.context
    for number, fault in enumerate(context.program.faults):
        if isinstance(fault, Partition):
            if context.bound(fault.times) != 0:
                yield Move("partition", partial(_partition, steps, number), (number,))
                yield Move("heal", partial(_heal, steps, number), (number,))
        elif isinstance(fault, Crash):
            for ref in actors:
                for crashes in crashes_of(steps, ref):
                    if crashes.number == number:
                        yield from crashes.all()
        elif not isinstance(fault, Byzantine):
            assert_never(fault)


def crashes_of(steps: StepEncoder, ref: Ref[Any]) -> Iterator[CrashMoves]:
    """Yield the crash and disk faults that have a budget and apply to a process."""
    context = steps.context
    for number, fault in enumerate(context.program.faults):
        if isinstance(fault, Crash) and context.bound(fault.times) != 0 and ref in context.members(fault.of):
            yield CrashMoves(steps, number, fault, ref)


def _partition(steps: StepEncoder, number: int, before: SymbolicState, prefix: str) -> Transition:
    kept, source = before.faults[number], VariableFactory(steps.context)
    assert isinstance(kept, faults.SymbolicPartitions)
    side = source.one_of(list(faults.bipartitions(steps.context.refs)), f"{prefix}partition")
    possible = conj(faults.has_budget(kept.left), kept.side.where(lambda side: not side))
    state = _replace_fault(before, number, faults.SymbolicPartitions(faults.spend_budget(kept.left), side))
    return steps.complete(before, state, Effects(enabled=possible), source)


def _heal(steps: StepEncoder, number: int, before: SymbolicState, prefix: str) -> Transition:
    kept = before.faults[number]
    assert isinstance(kept, faults.SymbolicPartitions)
    state = _replace_fault(before, number, faults.SymbolicPartitions(kept.left, v.constant(frozenset())))
    return steps.complete(before, state, Effects(enabled=kept.side.where(bool)), VariableFactory(steps.context))


def _replace_fault(state: SymbolicState, number: int, kept: faults.FaultState) -> SymbolicState:
    return replace(state, faults=(*state.faults[:number], kept, *state.faults[number + 1 :]))
