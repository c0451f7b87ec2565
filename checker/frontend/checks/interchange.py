"""Decide whether code treats the items of a tuple alike, by comparing normal forms.

The order that `combinations` gives those items then does not count. That is recognised in `any`, `all`, `sum`, `min`,
`max`, a set comprehension, and a loop that changes nothing outside itself.
"""

from __future__ import annotations

import itertools
from collections import Counter
from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from ... import ir
from ..expressions.evaluation import may_fail, with_callees
from ..iteration_order.loops import assigned_locals, pattern_names

_MIRRORED = {ir.OrderOp.GREATER: ir.OrderOp.LESS, ir.OrderOp.GREATER_EQUAL: ir.OrderOp.LESS_EQUAL}
_COMMUTATIVE = (ir.ArithmeticOp.ADD, ir.ArithmeticOp.MULTIPLY, *(set(ir.SetOp) - {ir.SetOp.DIFFERENCE}))
_SELF = "self$"


def is_symmetric(functions: Mapping[str, ir.Function], target: ir.Pattern, size: int, uses: Sequence[ir.Node]) -> bool:
    """Return True only if `uses` has the same value, or fails alike, for any order of the items in `target`."""
    names = list(pattern_names(target))
    if len(set(names)) < len(names) or not assigned_locals(ir.walk(*uses)).isdisjoint(names):
        return False
    same = list(range(size))
    forms = set()
    for order in (same, [*same[1::-1], *same[2:]], [*same[1:], 0]):  # a swap and a rotation generate every order
        form = _NormalForm(functions, dict(_bind(target, _Tuple(tuple(order)))))
        forms.add(form.in_scope(uses))
    return len(forms) == 1


class _Tuple(NamedTuple):
    """The normal form of the whole tuple."""

    items: tuple[Hashable, ...]


def _bind(target: ir.Pattern, value: Hashable) -> Iterator[tuple[str, Hashable]]:
    if target.name:
        yield target.name, value
    for index, item in enumerate(target.items):
        yield from _bind(item, value.items[index] if isinstance(value, _Tuple) else (ir.TupleItem, value, index))


def _multiset(items: Iterable[Hashable]) -> Hashable:
    return frozenset(Counter(items).items())


@dataclass(frozen=True)
class _NormalForm:
    """A function from nodes to values that are equal only if the nodes behave alike.

    `known` has the forms of some variables. The others belong to the function named `owner`.
    """

    functions: Mapping[str, ir.Function]
    known: Mapping[str, Hashable]
    owner: str = ""

    def of(self, node: object) -> Hashable:
        """Return the form of a node, or of one of its attributes."""
        match node:
            case ir.Local(name=name):
                return self.known.get(name, (self.owner, name))
            case ir.Self():
                return self.known.get(_SELF, _SELF)
            case ir.Literal():
                return node.type, node.value
            case ir.TupleItem() if isinstance(whole := self.of(node.value), _Tuple):
                return whole.items[node.index]
            case ir.Logic():
                return node.op, *self._runs(_operands(node))
            case ir.Order() if node.op in _MIRRORED:
                return self.of(node.replaced(op=_MIRRORED[node.op], left=node.right, right=node.left))
            case ir.Equal(left=left, right=right):
                return ir.Equal, _multiset(map(self.of, (left, right)))
            case ir.Arithmetic() | ir.SetOperation() if node.op in _COMMUTATIVE:
                return node.op, _multiset(map(self.of, _operands(node)))
            case ir.Absolute(value=ir.Arithmetic(op=ir.ArithmeticOp.SUBTRACT, left=left, right=right)):
                return ir.Absolute, _multiset(map(self.of, (left, right)))
            case ir.MakeSet() | ir.ToSet() | ir.Sorted():
                return type(node).__name__, self._unordered(node if isinstance(node, ir.MakeSet) else node.value)
            case ir.Contains():
                return ir.Contains, self.of(node.item), self._unordered(node.collection)
            case ir.Quantified() | ir.Sum() | ir.SetOf() | ir.ExtremeOf(key=None):
                # `any` and `all` stop early, so the order decides whether an item that fails is reached.
                is_free = not isinstance(node, ir.Quantified) or not self._may_fail(node)
                rest = node.replaced(generators=(), body=None)
                return self._fields(rest), self.in_scope((*node.generators, node.body), is_free)
            case ir.Call() if (inlined := self._inlined(node)) is not None:
                return inlined
            case ir.Node():
                return self._fields(node)
            case tuple():
                return tuple(map(self.of, node))
        return node

    def in_scope(self, nodes: Sequence[ir.Node], is_free: bool = False) -> Hashable:
        """Return the form of nodes among which a clause binds variables for the later ones.

        `is_free` means that the order of a clause's items does not matter.
        """
        match nodes:
            case [ir.Generator(target=target, iterable=ir.Zip() as source, conditions=tests), *rest] if len(
                names := {pattern.name for pattern in target.items} - {""}
            ) == len(source.items) and assigned_locals(ir.walk(*tests, *rest)).isdisjoint(names):
                # Naming each variable after its sequence makes the order of the sequences irrelevant.
                forms, clause = list(map(self.of, source.items)), (self.owner, frozenset(names))
                known = {pattern.name: (clause, form) for pattern, form in zip(target.items, forms, strict=True)}
                inner = replace(self, known={**self.known, **known})
                return ir.Zip, source.strict, _multiset(forms), inner.of(tests), inner.in_scope(rest, is_free)
            case [ir.Generator(target=target, iterable=source, conditions=tests), *rest]:
                items = self._unordered(source) if is_free else self.of(source)
                return self.of(target), items, self.of(tests), self.in_scope(rest, is_free)
            case [first, *rest]:
                return self.of(first), self.in_scope(rest, is_free)
        return ()

    def _fields(self, node: ir.Node) -> Hashable:
        return type(node), *(self.of(getattr(node, name)) for name in node.__match_args__ if name != "place")

    def _unordered(self, collection: ir.Expr) -> Hashable:
        while isinstance(collection, ir.Widen):
            collection = collection.value
        if isinstance(collection, ir.MakeSeq | ir.MakeSet | ir.MakeTuple):
            return _multiset(map(self.of, collection.items))
        form = self.of(collection)
        return _multiset(form.items) if isinstance(form, _Tuple) else form

    def _may_fail(self, *nodes: ir.Node) -> bool:
        return may_fail(with_callees(self.functions, *nodes))

    def _runs(self, operands: Iterable[ir.Expr]) -> Iterator[Hashable]:
        """Yield the forms of operands that short-circuit. Only neighbours that cannot fail may change places."""
        for can_fail, run in itertools.groupby(operands, self._may_fail):
            forms = tuple(map(self.of, run))
            yield forms if can_fail else _multiset(forms)

    def _inlined(self, call: ir.Call) -> Hashable | None:
        """Return the form of a call of a helper that only returns an expression."""
        function = self.functions[call.functions[0]]
        match function.body:
            case [ir.Return(value=ir.Expr() as value)] if len(call.functions) == 1:
                known = {
                    parameter.name: self.of(a) for parameter, a in zip(function.parameters, call.arguments, strict=True)
                }
                if not self._may_fail(*ir.children(call)) and assigned_locals(ir.walk(value)).isdisjoint(known):
                    return _NormalForm(self.functions, known | {_SELF: self.of(call.owner)}, function.name).of(value)
        return None


def _operands(node: ir.Logic | ir.Arithmetic | ir.SetOperation) -> Iterator[ir.Expr]:
    """Yield the operands of a chain of one associative operator."""
    operands = node.items if isinstance(node, ir.Logic) else (node.left, node.right)
    for operand in operands:
        if isinstance(operand, ir.Logic | ir.Arithmetic | ir.SetOperation) and operand.op is node.op:
            yield from _operands(operand)
        else:
            yield operand
