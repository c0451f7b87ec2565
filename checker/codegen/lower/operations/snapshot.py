"""Snapshots that protect values from later assignments in the same step."""

from __future__ import annotations

from ..kernel.cells import Cell, Term, Unchanging, variables_read
from ..kernel.frame import InlineFrame
from ..kernel.values import Aggregate, Flat, LazyEntries, LazySequence, LazySet, UniformMap, Value
from .access import is_large, is_one_record, make_temporary
from .coerce import materialise


def snapshot(f: InlineFrame, value: Value) -> Value:
    """Evaluate a value now, so that later assignments do not change it and uses do not recompute it."""
    match value:
        case Flat(rep=rep) if is_large(rep) and (value.at or not is_one_record(rep, value.cells)):
            return value if _is_immutable(f, value) else make_temporary(f, rep, value)
        case Flat(rep=rep, at=at):
            kept = at if at and not f.kernel.writes and _is_fixed(f, at[1]) else None
            return Flat(rep, tuple(snapshot_cell(f, cell) for cell in value.cells), kept)
        case Aggregate(items=items, names=names):
            return Aggregate(tuple(snapshot(f, item) for item in items), names)
        case UniformMap(value=one):
            return UniformMap(snapshot(f, one))
        case LazyEntries(compute=compute):
            return compute()
        case LazySequence(fixed=False) | LazySet() if f.kernel.writes or f.reassigned:
            return snapshot(f, materialise(f, value))
    return value


def snapshot_cell(f: InlineFrame, cell: Cell) -> Cell:
    """Evaluate a cell now rather than at its point of use."""
    if isinstance(cell, str) and cell in f.kernel.mutable:
        return f.writer.copy_to_temp(cell)
    if isinstance(cell, Unchanging):
        return cell
    if _is_state_load(cell) and not f.kernel.writes and _is_fixed(f, cell):
        return cell
    return f.writer.let(cell)


def _is_immutable(f: InlineFrame, value: Flat) -> bool:
    """Return whether a value is in memory that will not be overwritten."""
    if not value.at or (f.kernel.writes and value.at[0] == "m"):
        return False
    return _is_fixed(f, *value.at)


def _is_fixed(f: InlineFrame, *cells: Cell) -> bool:
    """Return whether the cells read no reassigned variable."""
    return f.kernel.mutable.isdisjoint(variables_read(*cells))


def _is_state_load(cell: Cell) -> bool:
    return isinstance(cell, Term) and cell.kind == "load" and cell.parts[0] == "m"
