"""Assignments that come to the same in whatever order the rounds of a loop are done."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from .. import ir

Key = tuple[type, str]
"""A target: a field or a local, and its name."""

Slot = tuple[int, ...]
"""A part of a tuple or a record, by the positions that lead there; the whole value if there are none."""

_NONE: frozenset[str] = frozenset()
_SYMMETRIC = (ir.SetOp.UNION, ir.SetOp.INTERSECTION, ir.SetOp.SYMMETRIC)
_COMMUTES = (ir.ArithmeticOp.ADD, ir.ArithmeticOp.MULTIPLY)


@dataclass(frozen=True)
class Rounds:
    """What the rounds of a loop share.

    `keys` are the targets that outlive a round, `plain` those of them that are only ever set to one constant, `keyed`
    the maps and sets of which each round changes its own items only, with where these are its own, `mixed` the other
    targets that are changed in more than one way (to add 1 and to double commute with themselves, not with each other),
    `unique` the locals that differ from round to round, and `selves` other names of `self`. `acts` says of an
    expression whether it does more than give a value.
    """

    keys: frozenset[Key]
    plain: frozenset[Key]
    keyed: Mapping[Key, Slot]
    unique: frozenset[str]
    selves: frozenset[str]
    acts: Callable[[ir.Expr], bool]
    mixed: frozenset[Key] = frozenset()

    def inside(self, unique: frozenset[str]) -> Rounds:
        """The same as a helper sees it, which has locals of its own."""
        return replace(self, keys=frozenset(k for k in self.keys if k[0] is ir.ToField), unique=unique, selves=_NONE)


class Write(NamedTuple):
    """An assignment to what outlives a round, where the locals in `unique` differ from round to round."""

    target: ir.Target
    value: ir.Expr
    unique: frozenset[str]


def key_of(target: ir.Target) -> Key:
    """What tells targets apart."""
    return type(target), target.name


def _key(node: ir.Node) -> Key | None:
    match node:
        case ir.ReadField(owner=ir.Self(), name=name):
            return ir.ToField, name
        case ir.Local(name=name):
            return ir.ToLocal, name
        case ir.Widen(value=value) | ir.Unwrap(value=value):
            return _key(value)
    return None


def is_own(index: ir.Node, unique: frozenset[str]) -> bool:
    """Whether no other round has this value: what the loop runs through, or its identity."""
    match index:
        case ir.Local(name=name) | ir.Identity(owner=ir.Local(name=name)):
            return name in unique
        case ir.Widen(value=value):
            return is_own(value, unique)
    return False


def own_slot(index: ir.Node, unique: frozenset[str]) -> Slot | None:
    """Where a value has something that no other round has; `(a, b)` may still be the `(b, a)` of another one."""
    if is_own(index, unique):
        return ()
    items = index.items if isinstance(index, ir.MakeTuple | ir.MakeRecord) else ()
    return next(((n, *slot) for n, item in enumerate(items) if (slot := own_slot(item, unique)) is not None), None)


def reads(node: ir.Node, rounds: Rounds) -> bool:
    """Whether a node reads what other rounds may have changed."""
    match node:
        case ir.Self():
            # whoever it is handed to may read any field
            return any(kind is ir.ToField for kind, _ in rounds.keys)
        case ir.ReadField(owner=ir.Local(name=owner), name=name) if owner in rounds.selves:
            return (ir.ToField, name) in rounds.keys
        case ir.Contains(item=index, collection=value) | ir.MapItem(value=value, key=index):
            if (_key(value), own_slot(index, rounds.unique)) in rounds.keyed.items():
                return reads(index, rounds)
    return _key(node) in rounds.keys or any(reads(child, rounds) for child in values_in(node))


def values_in(node: ir.Node) -> Iterator[ir.Node]:
    """What stands in a node, but for `self` where it is only asked for something."""
    owner = getattr(node, "owner", None)
    return (child for child in ir.children(node) if not (child is owner and isinstance(child, ir.Self)))


def rounds_of(
    writes: Sequence[Write], unique: frozenset[str], selves: frozenset[str], acts: Callable[[ir.Expr], bool]
) -> Rounds:
    """What rounds share that do these assignments."""
    by_key: dict[Key, list[Write]] = {}
    for write in writes:
        by_key.setdefault(key_of(write.target), []).append(write)
    plain = frozenset(key for key, found in by_key.items() if _one_constant([w.value for w in found]))
    keyed = {key: slot for key, found in by_key.items() if (slot := _one_slot(found)) is not None}
    rounds = Rounds(frozenset(by_key), plain, keyed, unique, selves, acts)
    mixed = frozenset(key for key in by_key.keys() - keyed.keys() if len(_ways(by_key[key], rounds)) > 1)
    return replace(rounds, mixed=mixed)


def _ways(writes: Sequence[Write], rounds: Rounds) -> set[object]:
    """The ways in which a target is changed."""
    # a helper's local may have the name of one of the loop; who does read one of those is refused for that
    return {way for w in writes for way in _ways_of(w.value, rounds.inside(w.unique) if _is_field(w) else rounds)}


def _is_field(write: Write) -> bool:
    return isinstance(write.target, ir.ToField)


def _ways_of(value: ir.Expr, rounds: Rounds) -> Iterator[object]:
    match value:
        case ir.Widen(value=inner):
            yield from _ways_of(inner, rounds)
        case ir.MapUpdate(entries=ir.MakeMap(keys=keys, values=values)):
            for index, item in zip(keys, values, strict=True):
                slot = None if reads(item, rounds) else own_slot(index, rounds.unique)
                yield from (("within", way) for way in _ways_of(item, rounds)) if slot is None else [slot]
        case ir.Arithmetic(op=ir.ArithmeticOp.SUBTRACT):
            yield ir.ArithmeticOp.ADD
        case ir.SetOperation(op=op) | ir.Arithmetic(op=op) | ir.Logic(op=op) | ir.ExtremeOf(extreme=op):
            yield op
        case _:
            yield type(value)


def _one_constant(values: Sequence[ir.Expr]) -> bool:
    constants = [(type(v.value), v.value) for v in values if isinstance(v, ir.Literal)]
    return len(constants) == len(values) and len(set(constants)) == 1


def _one_slot(writes: Sequence[Write]) -> Slot | None:
    """Where all items that these change are the round's own, if they are."""
    slots = {slot for write in writes for slot in _own_slots(write)}
    return slots.pop() if len(slots) == 1 else None


def _own_slots(write: Write) -> list[Slot | None]:
    match write.value:
        case ir.MapUpdate(value=old, entries=ir.MakeMap(keys=items)):
            pass
        case ir.SetOperation(op=op, left=old, right=ir.MakeSet(items=items)) if op is not ir.SetOp.INTERSECTION:
            pass
        case _:
            return [None]
    return [own_slot(item, write.unique) for item in items] if _key(old) == key_of(write.target) else [None]


def accumulates(target: ir.Target, value: ir.Expr, rounds: Rounds) -> bool:
    """Whether `target = value` adds to the target something that does not depend on what was added before."""
    return _adds(value, lambda node: _key(node) == key_of(target), rounds)


def _adds(value: ir.Expr, is_old: Callable[[ir.Expr], bool], rounds: Rounds) -> bool:
    """Whether a value is the old one and something new under an operator that does not care for the order."""
    match value:
        case ir.Widen(value=inner):
            return _adds(inner, is_old, rounds)
        case ir.MapUpdate(value=old, entries=ir.MakeMap(keys=keys, values=values)):
            return is_old(old) and all(_own_entry(k, v, is_old, rounds) for k, v in zip(keys, values, strict=True))
        case ir.SetOperation(op=op, left=left, right=right):
            sides = [(left, right)] + ([(right, left)] if op in _SYMMETRIC else [])
        case ir.Arithmetic(op=op, left=left, right=right) if op in (*_COMMUTES, ir.ArithmeticOp.SUBTRACT):
            sides = [(left, right)] + ([(right, left)] if op in _COMMUTES else [])
        case ir.Logic() | ir.ExtremeOf():
            items = value.items if isinstance(value, ir.Logic) else _compared(value)
            new = [item for item in items if not is_old(item)]
            # `and` and `or` go no further than needed
            skipped = isinstance(value, ir.Logic) and any(map(rounds.acts, new))
            return len(new) == len(items) - 1 and not skipped and not any(reads(item, rounds) for item in new)
        case _:
            return False
    return any((is_old(old) or _goes_on(value, old, is_old, rounds)) and not reads(new, rounds) for old, new in sides)


def _compared(extreme: ir.ExtremeOf) -> tuple[ir.Expr, ...]:
    """The `a` and `b` of `max(a, b)`; none if it is the greatest of anything but just these."""
    match extreme.body, extreme.generators, extreme.key:
        case ir.Local(name=name), [ir.Generator(target=each, iterable=ir.MakeSeq(items=items), conditions=[])], None:
            return items if name == each.name else ()
    return ()


def _goes_on(whole: ir.Expr, part: ir.Expr, is_old: Callable[[ir.Expr], bool], rounds: Rounds) -> bool:
    """Whether a part adds to the old value in the same way as the whole does to the part: `n + a + b`."""
    return set(_ways_of(part, rounds)) == set(_ways_of(whole, rounds)) and _adds(part, is_old, rounds)


def _own_entry(index: ir.Expr, value: ir.Expr, is_map: Callable[[ir.Expr], bool], rounds: Rounds) -> bool:
    """Whether no other round sets this item, or each only adds to it."""

    def is_item(node: ir.Expr) -> bool:
        return isinstance(node, ir.MapItem) and is_map(node.value) and _same(node.key, index)

    if reads(index, rounds):
        return False
    return (own_slot(index, rounds.unique) is not None and not reads(value, rounds)) or _adds(value, is_item, rounds)


# -- the greatest so far ----------------------------------------------------------------------------------------------


def with_extremes(body: Sequence[ir.Stmt], acts: Callable[[ir.Expr], bool]) -> tuple[ir.Stmt, ...]:
    """The same statements, with `best = max(best, new)` for each `if new > best: best = new`."""
    return tuple(_with_extremes(stmt, acts) for stmt in body)


def _with_extremes(stmt: ir.Stmt, acts: Callable[[ir.Expr], bool]) -> ir.Stmt:
    match stmt:
        case ir.If(test=test, then=[ir.Assign(targets=[target], values=[new]) as assign], other=[]):
            *others, last = test.items if isinstance(test, ir.Logic) and test.op is ir.LogicOp.AND else (test,)
            if (best := _extreme(last, target, new)) and not acts(new):
                asked = ir.Logic(test.place, test.type, ir.LogicOp.AND, tuple(others))
                return stmt.replaced(test=asked, then=(assign.replaced(values=(best,)),))
        case ir.If(then=then, other=other):
            return stmt.replaced(then=with_extremes(then, acts), other=with_extremes(other, acts))
        case ir.For(body=body):
            return stmt.replaced(body=with_extremes(body, acts))
    return stmt


def _extreme(test: ir.Expr, target: ir.Target, new: ir.Expr) -> ir.Expr | None:
    """The greater or the less of a target and a new value, if the test compares just these; of sets neither may be."""
    if not isinstance(test, ir.Order) or isinstance(new.type, ir.SetT):
        return None
    rises = test.op in (ir.OrderOp.LESS, ir.OrderOp.LESS_EQUAL)
    less, more = (test.left, test.right) if rises else (test.right, test.left)
    for extreme, old, other in ((ir.Extreme.GREATEST, less, more), (ir.Extreme.LEAST, more, less)):
        if _key(old) == key_of(target) and _same(other, new):
            item, both = ir.Local(new.place, new.type, "item$"), ir.MakeSeq(new.place, ir.SeqT(new.type), (old, new))
            each = ir.Generator(new.place, ir.Pattern(new.place, new.type, item.name), both, ())
            return ir.ExtremeOf(new.place, new.type, extreme, item, (each,), None)
    return None


def _same(one: object, other: object) -> bool:
    """Whether two expressions are the same but for their places."""
    if isinstance(one, ir.Node) and isinstance(other, ir.Node):
        return type(one) is type(other) and all(map(_same, _values(one), _values(other)))
    if isinstance(one, tuple) and isinstance(other, tuple):
        return len(one) == len(other) and all(map(_same, one, other))
    return one == other


def _values(node: ir.Node) -> list[object]:
    return [value for name, value in vars(node).items() if name not in ("place", "type")]
