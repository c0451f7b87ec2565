"""The generated functions of one specification, and the values that they refer to.

A function that is derived from the user's keeps the globals and the source positions of the original, so its errors
are at the user's line. It sees the generated names through its closure, which leaves those globals as they are.
"""

from __future__ import annotations

import ast
import copy
import hashlib
from collections.abc import Mapping
from types import CellType, FunctionType
from typing import Any

from ..errors import GENERATED_FROM, JOINER, SPECIFICATION_FILE, ModelError, Place, place_of
from ..hints import type_hints
from ..parsing import register_source
from ..rewriting import compile_detached, detach
from ..sources import find_def, read_tree, rewritten_definition


class GeneratedScope:
    """A namespace for generated code, which counts as a part of `module`. Its errors are shown at `origin`."""

    def __init__(self, module: str, origin: Place | None = None) -> None:
        self._origin = origin
        self._globals = {"__name__": module}
        self._cells: dict[str, CellType] = {}

    def name_of(self, value: object) -> str:
        """Return the name under which generated code sees a value."""
        for name, cell in self._cells.items():
            if cell.cell_contents is value:
                return name
        stem = getattr(value, "__name__", "")
        name = f"{stem if stem.isidentifier() else 'constant'}{JOINER}{len(self._cells)}"
        self._cells[name] = CellType(value)
        return name

    def names(self, **others: object) -> dict[str, object]:
        """Return all generated names and some others, to evaluate an expression with."""
        return {name: cell.cell_contents for name, cell in self._cells.items()} | others

    def define(self, text: str, origin: Place | None = None, /, **hints: Any) -> FunctionType:
        """Compile the text of one function. `hints` are its annotations, with `returns` for the result."""
        file = f"{SPECIFICATION_FILE}{hashlib.sha256(text.encode()).hexdigest()[:12]}>"
        if shown := origin or self._origin:
            GENERATED_FROM[file] = shown
        tree = ast.parse(text, file)
        register_source(file, f"{text}\n", tree)
        (definition,) = tree.body
        assert isinstance(definition, ast.FunctionDef)
        hints["return"] = hints.pop("returns")
        return self._compile(definition, hints, file, self._globals, self._cells)

    def derive(self, original: FunctionType, definition: ast.FunctionDef, hints: dict[str, Any]) -> FunctionType:
        """Compile an edited copy of a function's definition."""
        cells = {**_closure_of(original), **self._cells}
        function = self._compile(definition, hints, original.__code__.co_filename, original.__globals__, cells)
        function.__defaults__, function.__kwdefaults__ = original.__defaults__, original.__kwdefaults__
        return function

    def _compile(
        self,
        definition: ast.FunctionDef,
        hints: dict[str, Any],
        file: str,
        module_names: dict[str, Any],
        cells: Mapping[str, CellType],
    ) -> FunctionType:
        mentioned = {node.id for node in ast.walk(definition) if isinstance(node, ast.Name)}
        code = compile_detached(definition, file, sorted(mentioned.intersection(cells)))
        function = FunctionType(code, module_names, closure=tuple(cells[name] for name in code.co_freevars))
        function.__annotations__, function.__qualname__ = hints, definition.name
        detach(function, definition)
        return function


def _closure_of(function: FunctionType) -> dict[str, CellType]:
    return dict(zip(function.__code__.co_freevars, function.__closure__ or (), strict=True))


def visible_names(function: FunctionType) -> dict[str, Any]:
    """Return the globals of a function, and those variables of its closure that have a value."""
    names = dict(function.__globals__)
    for name, cell in _closure_of(function).items():
        if cell != CellType():
            names[name] = cell.cell_contents
    return names


def read_definition(function: FunctionType) -> ast.FunctionDef:
    """Return a copy of a function's syntax tree, without decorators. Raises: `ModelError` if it has no source."""
    definition = rewritten_definition(function) or _find_definition(function)
    definition = copy.deepcopy(definition)
    definition.decorator_list = []
    return definition


def _find_definition(function: FunctionType) -> ast.FunctionDef:
    code = function.__code__
    try:
        definition = find_def(code, read_tree(code.co_filename))
    except OSError:
        definition = None
    if definition is None:
        what = f"the source of {function.__qualname__} cannot be found"
        raise ModelError("no-source", what, instead="write it with def, in a file, and reload that after each change")
    return definition


def evaluate_hints(owner: Any) -> dict[str, Any]:
    """Return the annotations of a class or function. Raises: `ModelError` if one has an undefined name."""
    try:
        return type_hints(owner, include_extras=True)
    except NameError as error:
        what = f"an annotation of {owner.__qualname__} names {error.name}, which is not defined yet"
        advice = "define or import it above the class that uses this specification"
        raise ModelError("unknown-name", what, place=place_of(owner), instead=advice) from error


def locate(file: str, node: ast.stmt | ast.expr) -> Place:
    """Return the location of a node, limited to its first line."""
    end = (node.end_col_offset or 0) + 1 if node.end_lineno == node.lineno else 0
    return Place(file, node.lineno, node.col_offset + 1, end)


def statements_at(text: str, source: ast.stmt | ast.expr) -> list[ast.stmt]:
    """Parse statements, and locate them at the start of a node, where they overlap none of its parts."""
    module = ast.parse(text)
    for node in ast.walk(module):
        if isinstance(node, ast.stmt | ast.expr):
            node.lineno = node.end_lineno = source.lineno
            node.col_offset, node.end_col_offset = source.col_offset, source.col_offset + 1
    return module.body


def expression_at(text: str, source: ast.expr) -> ast.expr:
    """Parse an expression, and give it the location of the one that it replaces."""
    (statement,) = statements_at(text, source)
    assert isinstance(statement, ast.Expr)
    return ast.copy_location(statement.value, source)


def at[N: ast.AST](node: N, source: ast.AST) -> N:
    """Give a node, and those of its parts that have none, the location of another."""
    return ast.fix_missing_locations(ast.copy_location(node, source))
