"""Lowering of assignments and pattern bindings."""

from __future__ import annotations

from dataclasses import dataclass

from .... import ir
from ....ir.variables import variable_key
from ...layout.reps import MapRep, Rep
from ...layout.slots import SlotRep, has_slots
from ..kernel.cells import add, load
from ..kernel.frame import InlineFrame, MutableLocal, Variable
from ..kernel.values import Flat, LazyEntries, ProcessPointer, StatePointer, Value, widen
from ..operations.access import allocate_variable, at_memory, is_large, make_temporary, store_value
from ..operations.coerce import get_item, materialise
from ..operations.entries import MapVariable, SparseVariable, entries_variable, make_entries
from ..operations.snapshot import snapshot, snapshot_cell
from ..operations.types import local_rep, unsized_type_error
from .field_updates import is_checked_by_entry, locate_field, unchecked_flag, update_in_place


def lower_assign(f: InlineFrame, s: ir.Assign) -> None:
    """Lower an assignment, evaluating all values before storing any."""
    if len(s.targets) == 1 and update_in_place(f, s.targets[0], s.values[0]):
        return
    values = [f.value(value) for value in s.values]
    if len(values) > 1:
        values = [snapshot(f, value) for value in values]
    for target, value in zip(s.targets, values, strict=True):
        assign_target(f, target, value)


def assign_target(f: InlineFrame, target: ir.Target, value: Value) -> None:
    """Assign a value to a local or field."""
    if isinstance(target, ir.ToField):
        _assign_field(f, target, value)
    elif target.name in f.reassigned:
        _assign_variable(f, target, value)
    else:
        reps = f.context.reps
        if isinstance(value, LazyEntries) and reps.of_type(value.type) is None and reps.of_type(target.type):
            value = make_entries(f, target.type, value.put)  # an annotation may bound the sequences in the map
        f.locals[target.name] = snapshot(f, value)


def bind(f: InlineFrame, pattern: ir.Pattern, value: Value) -> None:
    """Bind a value to a pattern, destructuring it if needed."""
    if pattern.name in f.reassigned:
        _assign_variable(f, ir.ToLocal(pattern.place, pattern.type, pattern.name), value)
    elif pattern.name:
        f.locals[pattern.name] = value
        f.variables.pop(pattern.name, None)
    for number, part in enumerate(pattern.items):
        bind(f, part, get_item(f, value, number))


@dataclass
class _LocalInMemory:
    """A reassigned local with many slots, which kernels reach by its address."""

    place: Flat

    def read(self) -> Value:
        return self.place

    def store(self, f: InlineFrame, value: Value) -> None:
        store_value(f, materialise(f, snapshot(f, materialise(f, value, self.place.rep))), self.place)


def _assign_variable(f: InlineFrame, target: ir.ToLocal, value: Value) -> None:
    key = variable_key(target.name, target.type)
    if key not in f.variables:
        f.variables[key] = _new_variable(f, target, value)
    variable = f.variables[target.name] = f.variables[key]
    if isinstance(variable, MapVariable | SparseVariable | _LocalInMemory):
        variable.store(f, value)
        return
    assert isinstance(variable, MutableLocal)
    cells = materialise(f, value, variable.rep).cells
    # Read before writing: the new value may be a permutation of the old cells.
    changed = [(name, snapshot_cell(f, cell)) for name, cell in zip(variable.names, cells, strict=True) if cell != name]
    for name, cell in changed:
        f.writer.set(name, cell)


def _new_variable(f: InlineFrame, target: ir.ToLocal, value: Value) -> Variable:
    # A dict display or comprehension has the type of a total map, but may lack keys.
    if isinstance(value, LazyEntries) and type(target.type) is ir.MapT:
        return entries_variable(f, target.type)
    rep = _variable_rep(f, target, value)
    if has_slots(rep) and is_large(rep):
        return _LocalInMemory(allocate_variable(f, rep))
    names = tuple(f.writer.fresh("x") for _ in range(rep.cells))
    f.kernel.mutable.update(names)
    return MutableLocal(rep, names)


def _variable_rep(f: InlineFrame, target: ir.ToLocal, value: Value) -> Rep:
    """Choose the representation of a reassigned local."""
    if isinstance(value, Flat) and isinstance(value.rep, ProcessPointer | StatePointer):
        return value.rep
    result = local_rep(f.context, target.type)
    if result is None:
        raise unsized_type_error(f.context, target.type, f"the local {target.name}", target.place)
    return result


def _assign_field(f: InlineFrame, target: ir.ToField, value: Value) -> None:
    base, offset, rep = locate_field(f, target.name)
    temp = materialise(f, value, widen(rep))
    f.kernel.written.add(target.name)
    f.kernel.touched = True
    if isinstance(rep, SlotRep):
        f.writer.set(unchecked_flag(f, target.name), 1)
    elif isinstance(rep, MapRep) and is_checked_by_entry(rep):
        f.writer.set(unchecked_flag(f, target.name), (1 << rep.count) - 1)
    if is_large(rep):
        f.kernel.cells |= set(range(offset, offset + rep.cells))
        # The value's cells may alias the field.
        store_value(f, temp if temp.at else make_temporary(f, rep, temp), at_memory(rep, "m", add(base, offset)))
        return
    cells = temp.cells
    positions = [load("m", add(base, offset + number)) for number in range(rep.cells)]
    changed = [(position, cell) for position, cell in zip(positions, cells, strict=True) if position != cell]
    f.kernel.cells |= {offset + n for n, pair in enumerate(zip(positions, cells, strict=True)) if pair[0] != pair[1]}
    if len(changed) > 1:
        changed = [(position, f.writer.let(cell)) for position, cell in changed]
    for position, cell in changed:
        f.writer.emit(f"{position} = {cell}")
