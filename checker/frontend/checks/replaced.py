"""Find the user's functions and classes that a later import has replaced.

    from my_rules import log_matching
    from quorate.invariants import *  # has a log_matching too

Python takes the second without a word, and the check would then pass without the user's property. The same can happen
in `my_rules` itself, so the search follows imports. A constant is left alone, since files of settings override those.
"""

from __future__ import annotations

import ast
import sys
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from importlib.util import resolve_name
from pathlib import Path
from types import FunctionType, ModuleType
from typing import NamedTuple

from ....models.language.origins import Origin, is_bundled, origin_of_file
from ... import ir
from ..declarations.source import SourceIndex


class Replacement(NamedTuple):
    """A name that is bound at `place`, and bound to something else by the import on `line`."""

    name: str
    place: ir.Place
    line: int


class _Binding(NamedTuple):
    """A statement that binds a name, with the imported value. That of a `def` or `class` is gone once replaced."""

    node: ast.stmt
    value: object = None


def find_replacements(
    modules: Iterable[ModuleType], sources: SourceIndex, is_called: Callable[[FunctionType], bool]
) -> Iterator[Replacement]:
    """Yield the replaced definitions of these modules, and of the user's modules that they import."""
    pending = list(dict.fromkeys(modules))
    for module in pending:
        file = _file_of(module)
        if not file.endswith(".py"):
            continue
        imports = _ModuleImports(module, sources.tree(file), is_called)
        yield from imports.list_replacements()
        for imported in imports.list_modules():
            if imported not in pending and _is_users(imported):
                pending.append(imported)


@dataclass(frozen=True)
class _ModuleImports:
    """The imports of a module that has run. `is_called` says whether the model calls a function."""

    module: ModuleType
    tree: ast.Module
    is_called: Callable[[FunctionType], bool]

    def list_modules(self) -> Iterator[ModuleType]:
        for node in _list_statements(self.tree.body):
            found: list[object] = []
            if isinstance(node, ast.Import):
                found = [sys.modules.get(alias.name) for alias in node.names]
            elif isinstance(node, ast.ImportFrom):
                found = [self._source_of(node), *self._values_of(node).values()]
            yield from (value for value in found if isinstance(value, ModuleType))

    def list_replacements(self) -> Iterator[Replacement]:
        own: dict[str, _Binding] = {}
        for node in _list_statements(self.tree.body):
            if isinstance(node, ast.FunctionDef | ast.ClassDef):
                own[node.name] = _Binding(node)
            elif isinstance(node, ast.ImportFrom):
                for name, value in self._values_of(node).items():
                    earlier = own.pop(name, None)
                    if earlier is not None and earlier.value is not value and self._is_lost(name, earlier, node):
                        yield Replacement(name, ir.Place(_file_of(self.module), earlier.node.lineno), node.lineno)
                    if isinstance(value, FunctionType | type) and _is_users(sys.modules.get(value.__module__)):
                        own[name] = _Binding(node, value)

    def _is_lost(self, name: str, earlier: _Binding, later: ast.ImportFrom) -> bool:
        values = vars(self.module)
        final = values.get(name)
        if getattr(final, "__module__", None) == self.module.__name__:
            return False
        if earlier.value is None:
            return True
        is_extended = isinstance(final, type) and earlier.value in final.__mro__
        if is_extended or any(value is earlier.value for value in values.values()):
            return False
        if not _is_star(earlier.node):
            return True
        # The name only came along with others, so it counts only if it is used, and nobody has chosen between the two.
        if not _is_star(later):
            return False
        if isinstance(final, FunctionType):
            return self.is_called(final)
        return any(isinstance(node, ast.Name) and node.id == name for node in ast.walk(self.tree))

    def _source_of(self, node: ast.ImportFrom) -> ModuleType | None:
        if node.level and not self.module.__package__:  # it has failed, in a `try`
            return None
        return sys.modules.get(resolve_name("." * node.level + (node.module or ""), self.module.__package__))

    def _values_of(self, node: ast.ImportFrom) -> dict[str, object]:
        """Return the names that an import binds, with their values."""
        source = self._source_of(node)
        if source is None:
            return {}
        values = vars(source)
        if _is_star(node):
            public = values.get("__all__", [name for name in values if not name.startswith("_")])
            return {name: values[name] for name in public if name in values}
        return {alias.asname or alias.name: values[alias.name] for alias in node.names if alias.name in values}


def _list_statements(body: Iterable[ast.stmt]) -> Iterator[ast.stmt]:
    """Yield the statements that a module always starts. The branches of an `if` or `except` are alternatives."""
    for node in body:
        if isinstance(node, ast.Try | ast.With):
            yield from _list_statements(node.body)
        else:
            yield node


def _is_star(node: ast.stmt) -> bool:
    return isinstance(node, ast.ImportFrom) and node.names[0].name == "*"


def _file_of(module: ModuleType) -> str:
    return vars(module).get("__file__") or ""


def _is_users(module: ModuleType | None) -> bool:
    """Return whether a module is in the user's project, or is an installed one that uses quorate."""
    if module is None or not _file_of(module) or origin_of_file(_file_of(module)) is not Origin.USER:
        return False
    if {"site-packages", "dist-packages"}.isdisjoint(Path(_file_of(module)).parts):
        return True
    return any(isinstance(value, FunctionType | type) and is_bundled(value) for value in vars(module).values())
