"""Give `every(...)` its keys on CPython, where it is not the whole value of a field.

    self.poll = Poll(True, every(False))    # `Poll.votes` is a `Map[Node, bool]`

Only the front end knows the expected type. It records one for each such expression, which `loops` then wraps in `fill`.
"""

from __future__ import annotations

import ast
import copy
from collections.abc import Collection
from typing import Any, NamedTuple

from .errors import Place
from .values import MapDefault, find_running_model


class Filling(NamedTuple):
    """An expression whose value is or has an `every(...)`, with an annotation that says what the keys are."""

    place: Place
    hint: Any


def fill(position: tuple[str, int, int, int], value: object) -> object:
    """Return the value of the expression at a position, in which each `every(...)` has become a map or dict."""
    model = find_running_model()
    if model is None:  # a helper also computes the default of a field
        return value
    domain = model._filled_domain(Place(*position))
    if domain is None:  # another model shares the function
        return value
    filled = domain.complete(value)
    if isinstance(value, MapDefault):
        for key in filled:
            filled[key] = copy.deepcopy(filled[key])
    return filled


def is_at(node: ast.AST, place: Place) -> bool:
    """Return whether a node is a call or the read of a name at a place of its file."""
    if not isinstance(node, ast.Call | ast.Name | ast.Attribute):
        return False
    end = (node.end_col_offset or 0) + 1 if node.end_lineno == node.lineno else 0
    return (node.lineno, node.col_offset + 1, end) == (place.line, place.column, place.end)


class FillingWrapper(ast.NodeTransformer):
    """The edit that passes the expressions at these places to `fill`."""

    def __init__(self, places: Collection[Place]) -> None:
        self._places = places

    def visit(self, node: ast.AST) -> ast.AST:
        self.generic_visit(node)
        place = next((place for place in self._places if is_at(node, place)), None)
        if place is None or isinstance(getattr(node, "ctx", None), ast.Store):
            return node
        position = place.file, place.line, place.column, place.end
        call = ast.parse(f"__import__({__name__!r}, fromlist=['']).fill({position!r})", mode="eval").body
        assert isinstance(call, ast.Call)
        assert isinstance(node, ast.expr)
        for part in ast.walk(call):
            ast.copy_location(part, node)
        call.args.append(node)
        return call
