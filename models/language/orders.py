"""Run code with each item of a set, dict or cluster first, so that no order of the items can hide a failure.

The front end marks the iterations that may stop before an item that fails, and has shown that nothing else depends on
their order. The other engines evaluate every item of such an iteration.
"""

from __future__ import annotations

import ast
import threading
from collections.abc import Callable, Iterable, Iterator, Mapping
from itertools import product
from typing import NamedTuple

from .errors import Place

_COMBINING = ("combinations", "combinations_with_replacement", "permutations", "product")
"""The functions that iterate over one argument several times. Their tuples are reordered in its place."""


class Reordering(NamedTuple):
    """The iterable of a marked iteration. Its `level` is higher than that of each marked iteration inside it."""

    place: Place
    level: int


class _Orders(threading.local):
    def __init__(self) -> None:
        self.sizes: dict[int, int] = {}
        """The most items that an iteration of each level has had, if that is more than one."""
        self.firsts: Mapping[int, int] = {}
        """The position of the item that comes first at each level."""


ORDERS = _Orders()


def reorder[T](level: int, iterable: Iterable[T]) -> Iterator[T]:
    """Return the items of a marked iteration in the order that is being tried."""
    items = list(iterable)
    if len(items) < 2:
        return iter(items)
    ORDERS.sizes[level] = max(len(items), ORDERS.sizes.get(level, 0))
    first = ORDERS.firsts.get(level, 0) % len(items)
    return iter(items[first:] + items[:first])


def in_every_order[T](run: Callable[..., T], *arguments: object) -> T:
    """Call a function once for each order of its marked iterations. Each call must start from the same state."""
    sizes = ORDERS.sizes
    sizes.clear()
    result = run(*arguments)
    if not sizes:
        return result
    tried: set[frozenset[tuple[int, int]]] = {frozenset()}
    try:
        while untried := [
            candidate for candidate in _list_orders(sizes) if candidate not in tried
        ]:  # an order may reach new loops
            for order in untried:
                tried.add(order)
                ORDERS.firsts = dict(order)
                result = run(*arguments)
    finally:
        sizes.clear()
        ORDERS.firsts = {}
    return result


def _list_orders(sizes: Mapping[int, int]) -> Iterator[frozenset[tuple[int, int]]]:
    for firsts in product(*map(range, sizes.values())):
        yield frozenset((level, first) for level, first in zip(sizes, firsts, strict=True) if first)


def find_iterable(definition: ast.FunctionDef, place: Place) -> ast.expr | None:
    """Return the innermost expression around a place that a loop, a comprehension or a call iterates over."""
    found = None
    for node in ast.walk(ast.Module(definition.body, [])):  # from the outside in
        for candidate in _list_operands(node):
            if _contains(candidate, place):
                found = node if _is_combining(node) else candidate
    return found if isinstance(found, ast.expr) else None


def _list_operands(node: ast.AST) -> list[ast.expr]:
    if isinstance(node, ast.For | ast.comprehension):
        return [node.iter]
    if isinstance(node, ast.Call):
        return node.args
    return []


def _is_combining(node: ast.AST) -> bool:
    return isinstance(node, ast.Call) and ast.unparse(node.func).rpartition(".")[2] in _COMBINING


def _contains(node: ast.expr, place: Place) -> bool:
    start, end = (node.lineno, node.col_offset + 1), (node.end_lineno or 0, (node.end_col_offset or 0) + 1)
    if not place.end:  # the place goes on in later lines
        return start <= (place.line, place.column) and end[0] > place.line
    return start <= (place.line, place.column) and (place.line, place.end) <= end
