"""Assignments that come to the same in whatever order the rounds of a loop are done."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from .. import ir

Key = tuple[type, str]
"""A target: a field or a local, and its name."""

_NONE: frozenset[str] = frozenset()
_SYMMETRIC = (ir.SetOp.UNION, ir.SetOp.INTERSECTION, ir.SetOp.SYMMETRIC)
_COMMUTES = (ir.ArithmeticOp.ADD, ir.ArithmeticOp.MULTIPLY)


@dataclass(frozen=True)
class Rounds:
    """What the rounds of a loop share.

    `keys` are the targets that outlive a round, `plain` those of them that are only ever set to one constant, `keyed`
    the maps and sets of which each round changes its own item only, `mixed` the targets that are changed in more than
    one way (to add 1 and to double commute with themselves, not with each other), `unique` the locals that differ from
    round to round, and `selves` other names of `self`. `acts` says of an expression whether it does more than give a
    value.
    """

    keys: frozenset[Key]
    plain: frozenset[Key]
    keyed: frozenset[Key]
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


def reads(node: ir.Node, rounds: Rounds) -> bool:
    """Whether a node reads what other rounds may have changed."""
    match node:
        case ir.Self():
            # whoever it is handed to may read any field
            return any(kind is ir.ToField for kind, _ in rounds.keys)
        case ir.ReadField(owner=ir.Local(name=owner), name=name) if owner in rounds.selves:
            return (ir.ToField, name) in rounds.keys
        case ir.Contains(item=index, collection=value) | ir.MapItem(value=value, key=index):
            if _key(value) in rounds.keyed and is_own(index, rounds.unique):
                return False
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
    keyed = frozenset(key for key, found in by_key.items() if all(_changes_own_item(key, w) for w in found))
    rounds = Rounds(frozenset(by_key), plain, keyed, unique, selves, acts)
    return replace(rounds, mixed=frozenset(key for key, found in by_key.items() if len(_ways(found, rounds)) > 1))


def _ways(writes: Sequence[Write], rounds: Rounds) -> set[object]:
    """The ways in which a target is changed."""
    return {way for w in writes for way in _ways_of(w.value, replace(rounds, unique=w.unique))}


def _ways_of(value: ir.Expr, rounds: Rounds) -> Iterator[object]:
    match value:
        case ir.Widen(value=inner):
            yield from _ways_of(inner, rounds)
        case ir.MapUpdate(entries=ir.MakeMap(keys=keys, values=values)):
            for index, item in zip(keys, values, strict=True):
                own = is_own(index, rounds.unique) and not reads(item, rounds)
                yield from ["own"] if own else _ways_of(item, rounds)
        case ir.Arithmetic(op=ir.ArithmeticOp.SUBTRACT):
            yield ir.ArithmeticOp.ADD
        case ir.SetOperation(op=op) | ir.Arithmetic(op=op) | ir.Logic(op=op) | ir.ExtremeOf(extreme=op):
            yield op
        case _:
            yield type(value)


def _one_constant(values: Sequence[ir.Expr]) -> bool:
    constants = [(type(v.value), v.value) for v in values if isinstance(v, ir.Literal)]
    return len(constants) == len(values) and len(set(constants)) == 1


def _changes_own_item(key: Key, write: Write) -> bool:
    match write.value:
        case ir.MapUpdate(value=old, entries=ir.MakeMap(keys=items)):
            pass
        case ir.SetOperation(op=op, left=old, right=ir.MakeSet(items=items)) if op is not ir.SetOp.INTERSECTION:
            pass
        case _:
            return False
    return _key(old) == key and all(is_own(item, write.unique) for item in items)


def accumulates(target: ir.Target, value: ir.Expr, rounds: Rounds) -> bool:
    """Whether `target = value` adds to the target something that does not depend on what was added before."""
    key = key_of(target)
    match value:
        case ir.Widen(value=inner):
            return accumulates(target, inner, rounds)
        case ir.MapUpdate(value=old, entries=ir.MakeMap(keys=keys, values=values)):
            return _key(old) == key and all(_own_entry(k, v, key, rounds) for k, v in zip(keys, values, strict=True))
    return _adds(value, lambda node: _key(node) == key, rounds)


def _adds(value: ir.Expr, is_old: Callable[[ir.Expr], bool], rounds: Rounds) -> bool:
    """Whether a value is the old one and something new under an operator that does not care for the order."""
    match value:
        case ir.SetOperation(op=op, left=left, right=right):
            sides = [(left, right)] + ([(right, left)] if op in _SYMMETRIC else [])
        case ir.Arithmetic(op=op, left=left, right=right) if op in (*_COMMUTES, ir.ArithmeticOp.SUBTRACT):
            sides = [(left, right)] + ([(right, left)] if op in _COMMUTES else [])
        case (
            ir.Logic(items=items)
            | ir.ExtremeOf(
                body=ir.Local(), generators=[ir.Generator(iterable=ir.MakeSeq(items=items), conditions=[])], key=None
            )
        ):
            new = [item for item in items if not is_old(item)]
            # `and` and `or` go no further than needed
            skipped = isinstance(value, ir.Logic) and any(map(rounds.acts, new))
            return len(new) == len(items) - 1 and not skipped and not any(reads(item, rounds) for item in new)
        case _:
            return False
    return any(is_old(old) and not reads(new, rounds) for old, new in sides)


def _own_entry(index: ir.Expr, value: ir.Expr, key: Key, rounds: Rounds) -> bool:
    """Whether no other round sets this item, or each only adds to it."""

    def is_item(node: ir.Expr) -> bool:
        return isinstance(node, ir.MapItem) and _key(node.value) == key and _same(node.key, index)

    if reads(index, rounds):
        return False
    return (is_own(index, rounds.unique) and not reads(value, rounds)) or _adds(value, is_item, rounds)


def _same(one: ir.Node, other: ir.Node) -> bool:
    """Whether two expressions are the same but for their places."""
    return type(one) is type(other) and all(
        _same(a, b) if isinstance(a, ir.Node) and isinstance(b, ir.Node) else a == b
        for a, b in zip(_values(one), _values(other), strict=True)
    )


def _values(node: ir.Node) -> list[object]:
    return [value for name, value in vars(node).items() if name not in ("place", "type")]
