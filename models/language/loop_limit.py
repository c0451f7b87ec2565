"""The limit on the iterations of a `while` loop, which keeps every step finite on CPython as in the other engines."""

from __future__ import annotations

import ast
import copy
from types import FunctionType
from typing import NoReturn
from weakref import WeakSet

from .aliases import rewrite
from .errors import ModelError, Place
from .parsing import parse_python

MAX_ITERATIONS = 100

_limited: WeakSet[FunctionType] = WeakSet()


def limit_loops(function: FunctionType) -> None:
    """Recompile a function so that its `while` loops count their iterations. The front end still sees the source."""
    if function in _limited:
        return
    _limited.add(function)
    written: list[ast.FunctionDef] = []

    def edit(definition: ast.FunctionDef) -> bool:
        if any(isinstance(node, ast.While) for node in ast.walk(definition)):
            written.append(copy.deepcopy(definition))
            _Counting(function.__code__.co_filename).visit(definition)
        return bool(written)

    rewrite(function, edit)
    if written:
        vars(function)["__quorate_definition__"] = written[0]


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
        added = parse_python(f"{count} = 0\nif ({count} := {count} + 1) > {MAX_ITERATIONS}: {stop}")
        for each in ast.walk(added):
            ast.copy_location(each, node.test)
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
