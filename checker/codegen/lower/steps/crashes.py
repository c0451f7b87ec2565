"""The effects of crashes and backups on a process's fields."""

from __future__ import annotations

from .....models.language import Crash
from ...layout.faults import CrashLayout
from ..kernel.cells import Cell, add, load
from ..kernel.context import Context
from ..kernel.writer import Writer
from .emitter import argument_rows


def emit_crash(w: Writer, context: Context, cluster: str, fault: CrashLayout, record: Cell) -> frozenset[int]:
    """Emit the changes that precede the restart to the record at an address. Return their offsets.

    A fault that restores a backup needs `has_backup`.
    """
    shape = context.system.shape.shapes[cluster]
    disk, values = shape.disk, dict[int, Cell]()
    used_up = {*disk.copies.values(), disk.has_backup} if fault.restores else set()
    for field, initial, lost in zip(shape.fields, shape.initial, shape.lost(fault.loses_disk), strict=True):
        offset, rep = context.layout.field(cluster, field.name)
        if fault.restores and field.name in disk.copies:  # The copy follows the field, so it is reset later.
            values |= _copied(context, cluster, disk.copies[field.name], field.name, record)
        elif lost or field.name in used_up:
            values |= enumerate(rep.flatten(initial), offset)
        elif fault.loses_disk and field.name == disk.lost_writes:
            values[offset] = 1
    return _store(w, record, values)


def emit_backup(w: Writer, context: Context, cluster: str, record: Cell) -> frozenset[int]:
    """Emit a backup of the record at an address, and return the offsets that change."""
    values: dict[int, Cell] = {_flag(context, cluster): 1}
    for name, copy in context.system.shape.shapes[cluster].disk.copies.items():
        values |= _copied(context, cluster, name, copy, record)
    return _store(w, record, values)


def has_backup(context: Context, cluster: str, record: Cell) -> Cell:
    """Build a test that the record at an address holds a backup."""
    return load("m", add(record, _flag(context, cluster)))


def restart_rows(context: Context, cluster: str, fault: CrashLayout) -> list[list[int]]:
    """Return the cells of each choice of arguments for the restart after a fault."""
    shape = context.system.shape.shapes[cluster]
    if fault.stays_down:
        return [[]]
    return argument_rows(context, shape.restart_parameters, shape.restart_choices)


def declaration(context: Context, fault: CrashLayout) -> tuple[int, Crash]:
    """Return the index and the declaration of a fault."""
    index = context.layout.faults.index(fault)
    declared = context.system.faults[index]
    assert isinstance(declared, Crash)
    return index, declared


def _flag(context: Context, cluster: str) -> int:
    return context.layout.field(cluster, context.system.shape.shapes[cluster].disk.has_backup or "")[0]


def _copied(context: Context, cluster: str, source: str, target: str, record: Cell) -> dict[int, Cell]:
    (first, rep), (offset, _) = context.layout.field(cluster, source), context.layout.field(cluster, target)
    return {offset + n: load("m", add(record, first + n)) for n in range(rep.cells)}


def _store(w: Writer, record: Cell, values: dict[int, Cell]) -> frozenset[int]:
    for offset, cell in values.items():
        w.emit(f"m[{add(record, offset)}] = {cell}")
    return frozenset(values)
