"""Locate the classes and functions of a model in its source files."""

from __future__ import annotations

import ast
import sys
from collections.abc import Mapping
from functools import lru_cache
from inspect import CO_ASYNC_GENERATOR, CO_COROUTINE
from pathlib import Path
from types import FunctionType

from ....models.language import ModelError, Place
from ....models.language.parsing import nested_too_deeply, synthetic_tree
from ....models.language.proofs import source_of_members
from ....models.language.sources import MAX_CACHED_FILES, find_def, is_compiled_from, read_tree, rewritten_definition
from ..errors import make_error

MAX_CACHED_FUNCTIONS = 2048

Definition = ast.FunctionDef | ast.ClassDef


class SourceIndex:
    """An index of a model's source files, each parsed once."""

    def __init__(self) -> None:
        self._trees: dict[str, ast.Module] = {}
        self.definitions: dict[FunctionType, ast.FunctionDef] = {}
        """The functions that have been looked up so far."""

    def tree(self, file: str) -> ast.Module:
        """Return the syntax tree of a file. Raise `ModelError` if it cannot be read."""
        if generated := synthetic_tree(file):
            return generated  # a later model may register another tree under this name
        if file not in self._trees:
            try:
                self._trees[file] = read_tree(file)
            except RecursionError as error:
                raise nested_too_deeply(file) from error
            except (OSError, SyntaxError, ValueError) as error:
                raise ModelError("no-source", f"the source of the model cannot be read: {error}") from error
        return self._trees[file]

    def function(self, function: FunctionType) -> ast.FunctionDef:
        """Return a function's definition. Raise `ModelError` if it has no source, as after `exec`."""
        if (rewritten := rewritten_definition(function)) is not None:
            return self.definitions.setdefault(function, rewritten)
        code = function.__code__
        definition = find_def(code, self.tree(code.co_filename))
        if definition is None and code.co_flags & (CO_COROUTINE | CO_ASYNC_GENERATOR):
            details = {"reason": "a step is atomic", "advice": "use def, and continue in another action or handler"}
            place = Place(code.co_filename, code.co_firstlineno)
            raise make_error("outside-subset", place, construct="an async method", **details)
        if definition is None and code.co_name == "<lambda>":
            details = {"reason": "witnesses and helpers are compiled from their def", "advice": "write it with def"}
            place = Place(code.co_filename, code.co_firstlineno)
            raise make_error("outside-subset", place, construct="a lambda in this place", **details)
        if definition is None:
            raise _no_source(function.__qualname__)
        if not self._is_current(function):  # a patch release may compile differently, yet accept the old bytecode
            stale = Path(code.co_filename).with_name("__pycache__")
            raise _no_source(function.__qualname__, f"; after an upgrade of Python, delete {stale}")
        return self.definitions.setdefault(function, definition)

    def _is_current(self, function: FunctionType) -> bool:
        """Return whether the loaded function matches the current contents of its file."""
        file = function.__code__.co_filename
        try:
            return is_compiled_from(function, self.tree(file))
        except RecursionError as error:
            raise nested_too_deeply(file) from error

    def file(self, cls: type) -> str:
        """Return the file that defines a class."""
        file = getattr(sys.modules.get(cls.__module__), "__file__", None)
        if file is None:
            raise _no_source(cls.__qualname__)
        return str(file)

    def cls(self, cls: type) -> ast.ClassDef:
        """Return the definition of a class."""
        definition = _index_classes(self.tree(self.file(cls))).get(cls.__qualname__)
        if definition is None:
            raise _no_source(cls.__qualname__)
        return definition

    def class_place(self, cls: type) -> Place:
        """Return the location of the name in a class definition."""
        return name_place(self.file(cls), self.cls(cls))

    def attribute(self, cls: type, name: str) -> Place:
        """Return the location of a class attribute, or of the class if its body does not define it."""
        cls = source_of_members(cls)
        file = self.file(cls)
        for node in self.cls(cls).body:
            targets = node.targets if isinstance(node, ast.Assign) else [getattr(node, "target", None)]
            if any(isinstance(t, ast.Name) and t.id == name for t in targets):
                return place_of(file, node)
            if isinstance(node, ast.FunctionDef) and node.name == name:
                return name_place(file, node)
        return self.class_place(cls)


@lru_cache(MAX_CACHED_FILES)
def _index_classes(tree: ast.Module) -> Mapping[str, ast.ClassDef]:
    """Index a file's classes by qualified name."""
    return dict(_classes_in(tree, ""))


@lru_cache(MAX_CACHED_FUNCTIONS)
def nodes_of(definition: ast.FunctionDef) -> tuple[ast.AST, ...]:
    """Return all nodes of a function's definition."""
    return tuple(ast.walk(definition))


def _classes_in(node: ast.AST, prefix: str) -> list[tuple[str, ast.ClassDef]]:
    classes: list[tuple[str, ast.ClassDef]] = []
    for child in ast.iter_child_nodes(node):
        if isinstance(child, ast.ClassDef):
            classes += [(prefix + child.name, child), *_classes_in(child, f"{prefix}{child.name}.")]
        elif isinstance(child, ast.FunctionDef):
            classes += _classes_in(child, f"{prefix}{child.name}.<locals>.")
        elif isinstance(child, ast.If | ast.Try | ast.With):
            classes += _classes_in(child, prefix)
    return classes


def _no_source(name: str, more_advice: str = "") -> ModelError:
    return ModelError(
        "no-source",
        f"the source of {name} cannot be found",
        because="a model is compiled from its source file, which must not have changed since it was imported",
        instead=f"save the model in a file, and reload it after each change{more_advice}",
    )


def place_of(file: str, node: ast.stmt | ast.expr | ast.arg | ast.alias | ast.keyword) -> Place:
    """Return the location of a node, limited to its first line."""
    one_line = node.end_lineno == node.lineno
    return Place(file, node.lineno, node.col_offset + 1, (node.end_col_offset or 0) + 1 if one_line else 0)


def name_place(file: str, node: Definition) -> Place:
    """Return the location of the name in a definition."""
    column = node.col_offset + len("def " if isinstance(node, ast.FunctionDef) else "class ") + 1
    return Place(file, node.lineno, column, column + len(node.name))
