"""Recognise assignments whose result does not depend on the order of loop iterations."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from ... import ir
from .entries import Change, Path, describe_path, list_changes, split_access
from .keys import Contents, KeyAnalysis
from .updates import COMMUTATIVE, HasEffects, extreme_arguments, is_same, read_target, shape, split_start, strip

Key = tuple[type, str]
"""An assignment target: its kind (field or local) and its name."""

_NO_NAMES: frozenset[str] = frozenset()


@dataclass(frozen=True)
class LoopState:
    """State that is carried between the iterations of a loop.

    Attributes:
        keys: Targets that outlive an iteration.
        plain: Targets that are only ever set to one constant.
        keyed: Targets in which each iteration updates only its own entries, with what is known about those.
        unique: What the locals hold of the loop's item.
        selves: Aliases of `self`.
        has_effects: Tests whether an expression has side effects.
        mixed: Other targets that are updated with several operators or from several starts, which need not commute.
    """

    keys: frozenset[Key]
    plain: frozenset[Key]
    keyed: Mapping[Key, tuple[Contents, ...]]
    unique: KeyAnalysis
    selves: frozenset[str]
    has_effects: Callable[[ir.Expr], bool]
    mixed: frozenset[Key] = frozenset()

    def for_callee(self, unique: KeyAnalysis) -> LoopState:
        """Return the state as seen from a helper, which has its own locals."""
        return replace(
            self, keys=frozenset(k for k in self.keys if k[0] is ir.ToField), unique=unique, selves=_NO_NAMES
        )


class LoopWrite(NamedTuple):
    """An assignment to loop-carried state, with what the locals around it hold of the loop's item."""

    target: ir.Target
    value: ir.Expr
    unique: KeyAnalysis


def target_key(target: ir.Target) -> Key:
    """Return the kind and name of a target."""
    if isinstance(target, ir.ToField) and target.process is not None:
        return _process_key(target.name)
    return type(target), target.name


def _process_key(name: str) -> Key:
    """Return the key of a field that is assigned from outside. `processes` checks that it is always of one process."""
    return ir.ToField, f"process.{name}"


def _key(node: ir.Node) -> Key | None:
    match node:
        case ir.ReadField(owner=ir.Self(), name=name):
            return ir.ToField, name
        case ir.ReadField(owner=ir.Expr(type=ir.ProcessT()), name=name):
            return _process_key(name)
        case ir.Local(name=name):
            return ir.ToLocal, name
        case ir.Widen(value=value) | ir.Unwrap(value=value):
            return _key(value)
    return None


def reads_loop_state(node: ir.Node, carried: LoopState) -> bool:
    """Return whether a node reads state that other iterations may have changed."""
    match node:
        case ir.Self():
            # Code that receives `self` may read any field.
            return any(kind is ir.ToField for kind, _ in carried.keys)
        case ir.ReadField(owner=ir.Local(name=owner), name=name) if owner in carried.selves:
            return (ir.ToField, name) in carried.keys or _key(node) in carried.keys
        case ir.Contains() | ir.MapItem() | ir.RecordItem():
            root, path = split_access(node)
            if _is_own_entry(_key(root), path, carried):
                return any(reads_loop_state(index, carried) for index in (*_list_keys(path), *value_children(root)))
    return _key(node) in carried.keys or any(reads_loop_state(child, carried) for child in value_children(node))


def _is_own_entry(key: Key | None, path: Path, carried: LoopState) -> bool:
    """Return whether no other iteration changes an entry, nor anything inside or around it."""
    if key is None or key not in carried.keyed:
        return False
    entry = describe_path(path, carried.unique)
    return all(carried.unique.are_apart(entry, changed) for changed in carried.keyed[key])


def value_children(node: ir.Node) -> Iterator[ir.Node]:
    """Yield the children of a node, except a `self` that is only the receiver of an access."""
    owner = getattr(node, "owner", None)
    return (child for child in ir.children(node) if not (child is owner and isinstance(child, ir.Self)))


def build_loop_state(
    writes: Sequence[LoopWrite], unique: KeyAnalysis, selves: frozenset[str], has_effects: Callable[[ir.Expr], bool]
) -> LoopState:
    """Classify the targets that a loop assigns."""
    by_key: dict[Key, list[LoopWrite]] = {}
    for write in writes:
        by_key.setdefault(target_key(write.target), []).append(write)
    plain = frozenset(key for key, group in by_key.items() if _is_one_constant([w.value for w in group]))
    keyed = {key: entries for key, group in by_key.items() if (entries := _find_own_entries(group, has_effects))}
    carried = LoopState(frozenset(by_key), plain, keyed, unique, selves, has_effects)
    mixed = frozenset(
        key
        for key in by_key.keys() - keyed.keys()
        if len(_update_operators(by_key[key], carried)) > 1 or len(set(map(_find_starts, by_key[key]))) > 1
    )
    return replace(carried, mixed=mixed)


def _update_operators(writes: Sequence[LoopWrite], carried: LoopState) -> set[object]:
    # A helper's local may share a name with one of the loop. Reads of the loop's local are rejected separately.
    return {
        operator
        for w in writes
        for operator in _find_operators(w.value, carried.for_callee(w.unique) if _is_field(w) else carried)
    }


def _find_starts(write: LoopWrite) -> frozenset[tuple[int, object]]:
    """Return the values that a write assumes for its target or an entry if that is missing, by depth of nesting."""
    starts = set()
    for node in ir.walk(write.value):
        if not isinstance(node, ir.Conditional):
            continue
        cell, start = split_start(node)
        depth = 0
        while isinstance(cell, ir.MapItem):
            cell, depth = split_start(cell.value)[0], depth + 1
        if start is not None and _key(cell) == target_key(write.target):
            starts.add((depth, shape(start)))
    return frozenset(starts)


def _is_field(write: LoopWrite) -> bool:
    return isinstance(write.target, ir.ToField)


def _find_operators(value: ir.Expr, carried: LoopState) -> Iterator[object]:
    match value:
        case ir.Widen(value=inner):
            yield from _find_operators(inner, carried)
        case ir.MapUpdate(entries=ir.MakeMap(keys=keys, values=values)):
            for index, item in zip(keys, values, strict=True):
                slot = None if reads_loop_state(item, carried) else carried.unique.locate_item(index)
                yield from (
                    (("within", operator) for operator in _find_operators(item, carried)) if slot is None else [slot]
                )
        case ir.Arithmetic(op=ir.ArithmeticOp.SUBTRACT):
            yield ir.ArithmeticOp.ADD
        case ir.SetOperation(op=op) | ir.Arithmetic(op=op) | ir.Logic(op=op) | ir.ExtremeOf(extreme=op):
            yield op
        case ir.Literal():
            yield shape(value)
        case _:
            yield type(value)


def _is_one_constant(values: Sequence[ir.Expr]) -> bool:
    constants = [(type(v.value), v.value) for v in values if isinstance(v, ir.Literal)]
    return len(constants) == len(values) and len(set(constants)) == 1


def _list_changes(target: ir.Target, value: ir.Expr, has_effects: HasEffects) -> Iterator[Change]:
    return list_changes(read_target(target), value, has_effects)


def _find_own_entries(writes: Sequence[LoopWrite], has_effects: HasEffects) -> tuple[Contents, ...] | None:
    """Return the entries that these assignments change, or None if two iterations may change the same one."""
    entries = tuple(
        describe_path(change.path, write.unique)
        for write in writes
        for change in _list_changes(write.target, write.value, has_effects)
    )
    if all(writes[0].unique.are_apart(one, other) for one in entries for other in entries):
        return entries
    return None


def changes_own_entries(target: ir.Target, value: ir.Expr, carried: LoopState) -> bool:
    """Return whether `target = value` changes only entries of its iteration, and depends on no other iteration."""
    if target_key(target) not in carried.keyed:
        return False
    for change in _list_changes(target, value, carried.has_effects):
        inputs = [*_list_keys(change.path), *change.inputs]
        if any(reads_loop_state(node, carried) for node in inputs):
            return False
    return True


def _list_keys(path: Path) -> list[ir.Expr]:
    return [step for step in path if isinstance(step, ir.Expr)]


def accumulates(target: ir.Target, value: ir.Expr, carried: LoopState) -> bool:
    """Return whether `target = value` accumulates a contribution that is independent of earlier ones."""
    return _is_accumulation(value, lambda node: _key(_read_cell(node, carried)) == target_key(target), carried)


def _read_cell(value: ir.Expr, carried: LoopState) -> ir.Expr:
    """Return the `cell` of `cell if present else start`, provided that all iterations have the same start."""
    cell, start = split_start(value)
    if start is None:
        return cell
    varies = any(isinstance(node, ir.Local) for node in ir.walk(start)) or reads_loop_state(start, carried)
    return value if varies or carried.has_effects(start) else cell


def _is_accumulation(value: ir.Expr, is_old: Callable[[ir.Expr], bool], carried: LoopState) -> bool:
    """Return whether a value combines the old value with a new operand in an order-independent way."""
    match value:
        case ir.Widen(value=inner):
            return _is_accumulation(inner, is_old, carried)
        case ir.MapUpdate(value=old, entries=ir.MakeMap(keys=keys, values=values)):
            return is_old(old) and all(
                _is_independent_entry(k, v, is_old, carried) for k, v in zip(keys, values, strict=True)
            )
        case ir.SetOperation(op=op, left=left, right=right):
            sides = [(left, right)] + ([(right, left)] if op in COMMUTATIVE else [])
        case ir.Arithmetic(op=op, left=left, right=right) if op in (*COMMUTATIVE, ir.ArithmeticOp.SUBTRACT):
            sides = [(left, right)] + ([(right, left)] if op in COMMUTATIVE else [])
        case ir.Logic() | ir.ExtremeOf():
            items = value.items if isinstance(value, ir.Logic) else extreme_arguments(value)
            new = [item for item in items if not is_old(item)]
            # `and` and `or` short-circuit, which can skip a side effect.
            skipped = isinstance(value, ir.Logic) and any(map(carried.has_effects, new))
            return (
                len(new) == len(items) - 1 and not skipped and not any(reads_loop_state(item, carried) for item in new)
            )
        case _:
            return is_old(value)
    return any(
        (is_old(old) or _continues_accumulation(value, old, is_old, carried)) and not reads_loop_state(new, carried)
        for old, new in sides
    )


def _continues_accumulation(
    whole: ir.Expr, part: ir.Expr, is_old: Callable[[ir.Expr], bool], carried: LoopState
) -> bool:
    """Return whether `part` accumulates with the same operator as `whole`, as in `n + a + b`."""
    return set(_find_operators(part, carried)) == set(_find_operators(whole, carried)) and _is_accumulation(
        part, is_old, carried
    )


def _is_independent_entry(
    index: ir.Expr, value: ir.Expr, is_map: Callable[[ir.Expr], bool], carried: LoopState
) -> bool:
    """Return whether a map entry is set by one iteration only, is set to a constant, or is accumulated into."""

    def is_item(node: ir.Expr) -> bool:
        cell = _read_cell(node, carried)
        return isinstance(cell, ir.MapItem) and is_map(cell.value) and is_same(cell.key, index)

    if reads_loop_state(index, carried):
        return False
    is_own = carried.unique.locate_item(index) is not None and not reads_loop_state(value, carried)
    return is_own or isinstance(strip(value), ir.Literal) or _is_accumulation(value, is_item, carried)
