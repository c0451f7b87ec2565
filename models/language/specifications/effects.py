"""Find the fields that a method of a specification may assign or change in place.

    seats = self.waiting[room]      # another name for a part of `waiting`
    seats.append(guest)             # so this changes that field

Counting a field that is not changed only costs a copy. The alias analysis of the front end rejects a change that is
missed, since it reaches the caller's state, and a second name that would not see the change of a copy.
"""

from __future__ import annotations

import ast
from collections.abc import Iterator, Mapping
from itertools import product
from typing import NamedTuple

_MUTATORS = frozenset(
    {"add", "append", "clear", "discard", "extend", "insert", "pop", "popitem", "remove", "reverse", "setdefault"}
    | {"sort", "update", "difference_update", "intersection_update", "symmetric_difference_update"}
)
_ITEM_METHODS = ("get", "setdefault")
_VIEW_METHODS = ("values", "items")
_ITERATORS = ("enumerate", "reversed", "zip")

ANY_DEPTH = 100
"""The `mutable_depth` of a value whose type is not known."""


class Effects(NamedTuple):
    """The fields that a function assigns, those that it changes in place, and whether it has a guard."""

    assigned: frozenset[str] = frozenset()
    changed: frozenset[str] = frozenset()
    has_guard: bool = False

    @property
    def written(self) -> frozenset[str]:
        """The fields that may have another value afterwards."""
        return self.assigned | self.changed

    @property
    def is_pure(self) -> bool:
        """Whether the function only computes a value."""
        return not (self.written or self.has_guard)

    def join(self, other: Effects) -> Effects:
        """Return the effects of both."""
        return Effects(self.assigned | other.assigned, self.changed | other.changed, self.has_guard or other.has_guard)


class Aliases:
    """The variables of a function that may share a list, set or dict with one of the `roots`.

    `roots` has the `mutable_depth` of each variable of interest.
    """

    def __init__(self, definition: ast.FunctionDef, roots: Mapping[str, int]) -> None:
        self._definition, self._roots = definition, roots
        self._depths = {name: {name: depth} for name, depth in roots.items()}
        """For each variable and root, how many more accesses may still give a mutable part of that root."""
        bindings = list(self._list_bindings())
        for _ in bindings:  # a loop may bind them in any order
            for target, value, accesses in bindings:
                self._bind(target, value, accesses)

    def _list_bindings(self) -> Iterator[tuple[ast.expr, ast.expr, int]]:
        for node in ast.walk(self._definition):
            match node:
                case ast.Assign(targets=[ast.Tuple(elts=targets)], value=ast.Tuple(elts=values)):
                    yield from ((target, value, 0) for target, value in zip(targets, values, strict=False))
                case ast.Assign(targets=targets, value=value):
                    yield from ((target, value, 0) for target in targets)
                case ast.AnnAssign(target=target, value=ast.expr() as value) | ast.NamedExpr(target, value):
                    yield target, value, 0
                case ast.For(target=target, iter=iterable):
                    yield target, iterable, 1
                case ast.Match(subject=subject, cases=cases):
                    for case in cases:
                        if isinstance(case.pattern, ast.MatchAs) and case.pattern.name:
                            yield ast.Name(case.pattern.name), subject, 0

    def _bind(self, target: ast.expr, value: ast.expr, accesses: int) -> None:
        variables = target.elts if isinstance(target, ast.Tuple | ast.List) else [target]
        for variable in variables:
            if isinstance(variable, ast.Tuple | ast.List):
                self._bind(variable, value, accesses)
            if not isinstance(variable, ast.Name):
                continue
            for root, depth in self._follow(value, accesses):
                known = self._depths.setdefault(variable.id, {})
                known[root] = max(depth, known.get(root, 0))

    def _follow(self, node: ast.expr, accesses: int) -> Iterator[tuple[str, int]]:
        """Yield the roots of which a value may be a mutable part, after some more accesses of items or attributes."""
        match node:
            case ast.Name(id=name):
                for root, depth in self._depths.get(name, {}).copy().items():
                    if depth >= accesses:
                        yield root, depth - accesses
            case ast.Attribute(value=owner) | ast.Subscript(value=owner):
                yield from self._follow(owner, accesses + 1)
            case ast.Call(func=ast.Attribute(value=owner, attr=method)) if method in _ITEM_METHODS:
                yield from self._follow(owner, accesses + 1)
            case ast.Call(func=ast.Attribute(value=owner, attr=method)) if method in _VIEW_METHODS and accesses:
                yield from self._follow(owner, accesses)
            case ast.Call(func=ast.Name(id=name), args=operands) if name in _ITERATORS and accesses:
                for operand in operands:
                    yield from self._follow(operand, accesses)
            case ast.NamedExpr(value=value):
                yield from self._follow(value, accesses)
            case ast.IfExp(body=first, orelse=second):
                yield from self._follow(first, accesses)
                yield from self._follow(second, accesses)
            case ast.BoolOp(values=operands):
                for operand in operands:
                    yield from self._follow(operand, accesses)

    def roots_of(self, node: ast.expr) -> set[str]:
        """Return the roots of which an expression may be a mutable part."""
        return {root for root, _ in self._follow(node, 0)}

    def list_changes(self) -> Iterator[tuple[str, ast.expr]]:
        """Yield each root that the function itself changes in place, with the expression that is changed."""
        for node in ast.walk(self._definition):
            match node:
                case ast.Subscript(value=changed, ctx=ast.Store() | ast.Del()) | ast.AugAssign(target=changed):
                    pass
                case ast.Call(func=ast.Attribute(value=changed, attr=method)) if method in _MUTATORS:
                    pass
                case _:
                    continue
            yield from ((root, changed) for root in sorted(self.roots_of(changed)))

    def list_stores(self) -> Iterator[tuple[str, str, ast.expr]]:
        """Yield each root, another root of which it gets a mutable part, and the expression for that part."""
        for node in ast.walk(self._definition):
            match node:
                case ast.Assign(targets=[ast.Tuple(elts=targets)], value=ast.Tuple(elts=values)):
                    stores = list(zip(targets, values, strict=False))
                case ast.Assign(targets=targets, value=value):
                    stores = [(target, value) for target in targets]
                case ast.Call(func=ast.Attribute(value=owner, attr="append" | "insert" | "setdefault"), args=values):
                    stores = [(ast.Subscript(owner, value), value) for value in values]
                case _:
                    continue
            for target, value in stores:
                holders = self.roots_of(target.value) if isinstance(target, ast.Subscript) else set()
                if isinstance(target, ast.Name) and target.id in self._roots:
                    holders = {target.id}
                for holder, part in product(sorted(holders), _list_items(value)):
                    yield from ((holder, source, part) for source in sorted(self.roots_of(part) - {holder}))


def _list_items(node: ast.expr) -> Iterator[ast.expr]:
    """Yield an expression, or the items of a display."""
    if isinstance(node, ast.List | ast.Tuple | ast.Dict):
        for item in node.values if isinstance(node, ast.Dict) else node.elts:
            yield from _list_items(item)
    else:
        yield node


def changes_arguments(definition: ast.FunctionDef) -> bool:
    """Return whether a function may change one of its arguments in place."""
    parameters = [node.arg for node in ast.walk(definition.args) if isinstance(node, ast.arg)]
    return any(Aliases(definition, dict.fromkeys(parameters, ANY_DEPTH)).list_changes())
