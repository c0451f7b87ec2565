"""Make the loops of a model's functions mean on CPython what they mean in the other engines.

A `while` loop has a limit on its iterations, which keeps every step finite. A marked iteration tries every order.
An `every(...)`, which is a loop over keys there, gets those keys.
"""

from __future__ import annotations

import ast
import copy
from collections.abc import Iterable, Mapping
from types import FunctionType
from typing import NoReturn
from weakref import WeakKeyDictionary

from . import orders
from .errors import ModelError, Place
from .filling import Filling, FillingWrapper
from .rewriting import rewrite
from .sources import REWRITTEN

MAX_ITERATIONS = 100

_prepared: WeakKeyDictionary[FunctionType, tuple[dict[Place, int], frozenset[Place]]] = WeakKeyDictionary()
"""The recompiled functions, each with the levels of the marked iterations and the fillings in its file."""


def prepare_loops(
    function: FunctionType, reorderings: Iterable[orders.Reordering], fillings: Iterable[Filling] = ()
) -> None:
    """Recompile a function with those changes. The front end still sees the source."""
    function = getattr(function, "__func__", function)  # the front end knows a class method as a bound one
    earlier_levels, filled = _prepared.get(function, ({}, frozenset()))  # another model may share the function
    levels = dict(earlier_levels)
    filled |= {filling.place for filling in fillings if filling.place.file == function.__code__.co_filename}
    for reordering in reorderings:
        if reordering.place.file == function.__code__.co_filename:
            levels[reordering.place] = max(reordering.level, levels.get(reordering.place, 0))
    if _prepared.get(function) == (levels, filled):
        return
    _prepared[function] = levels, filled
    written: list[ast.FunctionDef] = []

    def edit(definition: ast.FunctionDef) -> bool:
        written.append(copy.deepcopy(definition))
        definition.body = copy.deepcopy(definition.body)  # it may be that of an earlier `written`
        edit_loops(function, definition)
        return True

    rewrite(function, edit)
    if written:
        vars(function)[REWRITTEN] = written[0]


def edit_loops(function: FunctionType, definition: ast.FunctionDef) -> None:
    """Make the changes that `prepare_loops` has made to a function in a copy of its definition."""
    levels, filled = _prepared.get(function, ({}, frozenset()))
    iterables = {orders.find_iterable(definition, place): level for place, level in levels.items()}
    FillingWrapper(filled).visit(definition)
    _Reordering(iterables).visit(definition)
    _Counting(function.__code__.co_filename).visit(definition)


def forget_loops(function: FunctionType) -> None:
    """Let `prepare_loops` recompile a function again, since it has been rewritten."""
    _prepared.pop(function, None)


class _Reordering(ast.NodeTransformer):
    def __init__(self, levels: Mapping[ast.expr | None, int]) -> None:
        self._levels = levels

    def visit(self, node: ast.AST) -> ast.AST:
        self.generic_visit(node)
        if not isinstance(node, ast.expr) or node not in self._levels:
            return node
        reorder = ast.parse(f"__import__({orders.__name__!r}, fromlist=['']).reorder", mode="eval").body
        call = ast.Call(reorder, [ast.Constant(self._levels[node])], [])
        for part in ast.walk(call):
            ast.copy_location(part, node)
        call.args.append(node)
        return call


class _Counting(ast.NodeTransformer):
    def __init__(self, file: str) -> None:
        self._file = file

    def visit(self, node: ast.AST) -> ast.AST | list[ast.stmt]:
        self.generic_visit(node)
        if not isinstance(node, ast.While):
            return node
        count = f"_iterations_{node.lineno}"
        stop = (
            f"__import__({__name__!r}, fromlist=['']).stop_loop({self._file!r}, {node.lineno}, {node.col_offset + 1})"
        )
        added = ast.parse(f"{count} = 0\nif ({count} := {count} + 1) > {MAX_ITERATIONS}: {stop}")
        for part in ast.walk(added):
            ast.copy_location(part, node.test)
        node.body.insert(0, added.body[1])
        return [added.body[0], node]


def stop_loop(file: str, line: int, column: int) -> NoReturn:
    """Raise the error for a loop that exceeds the limit."""
    raise ModelError(
        "unbounded-loop",
        f"this loop does not end within {MAX_ITERATIONS} iterations",
        place=Place(file, line, column),
        because="a step is atomic, so nothing else can change the loop's condition",
        instead="make progress in every iteration, or wait with require(...) in an @action",
    )
