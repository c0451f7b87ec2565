"""Find the user's functions and classes that a later import has replaced.

    from my_rules import log_matching
    from quorate.invariants import *  # has a log_matching too

Python takes the second without a word, and the check would then pass without the user's property. The same can happen
in `my_rules` itself, so the search follows imports. A constant is left alone, since files of settings override those.
"""

from __future__ import annotations

import ast
import sys
from collections.abc import Callable, Collection, Iterable, Iterator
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
    """A statement that binds a name, with the imported value. That of any other statement is gone once replaced."""

    node: ast.stmt
    value: object = None


def find_replacements(
    modules: Iterable[ModuleType], sources: SourceIndex, is_called: Callable[[FunctionType], bool]
) -> Iterator[Replacement]:
    """Yield the replaced definitions of these modules, and of the user's modules that they import."""
    pending = list(dict.fromkeys(modules))
    trees: dict[ModuleType, ast.Module] = {}
    for module in pending:
        if _file_of(module).endswith(".py"):
            trees[module] = sources.tree(_file_of(module))
            for imported in _list_imported(module, trees[module]):
                if imported not in pending and _is_users(imported):
                    pending.append(imported)
    nodes = (node for tree in trees.values() for node in ast.walk(tree))
    names = {node.id for node in nodes if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Load)}
    called_early = {name for tree in trees.values() for name in _list_called_on_import(tree)}
    for module, tree in trees.items():
        yield from _ModuleImports(module, is_called, names, called_early).list_replacements(tree.body, {})


def _list_called_on_import(node: ast.AST) -> Iterator[str]:
    """Yield the names that code calls outside the bodies of functions, as in `QUORUM = majority(5)` or a decorator."""
    parts = list(ast.iter_child_nodes(node))
    called = list(getattr(node, "decorator_list", ()))
    match node:
        case ast.FunctionDef() | ast.AsyncFunctionDef():
            parts = [node.args, *node.decorator_list]
        case ast.If(test=ast.Compare(left=ast.Name(id="__name__"), ops=[ast.Eq()])):
            parts = list(node.orelse)
        case ast.Call(func=function):
            called.append(function)
    yield from (ast.unparse(function).rpartition(".")[2] for function in called)
    for part in parts:
        yield from _list_called_on_import(part)


def _list_imported(module: ModuleType, tree: ast.Module) -> Iterator[ModuleType]:
    pending = list(tree.body)
    for node in pending:
        found: list[object] = []
        if isinstance(node, ast.Import):
            found = [sys.modules.get(alias.name) for alias in node.names]
        elif isinstance(node, ast.ImportFrom):
            found = [_source_of(module, node), *_values_of(module, node).values()]
        yield from (value for value in found if isinstance(value, ModuleType))
        pending += (inner for branch in _list_branches(node) for inner in branch)


@dataclass(frozen=True)
class _ModuleImports:
    """A module that has run.

    `is_called` says whether the model calls a function. Its files read the `names`, and call those in `called_early`
    while they are imported.
    """

    module: ModuleType
    is_called: Callable[[FunctionType], bool]
    names: Collection[str]
    called_early: Collection[str]

    def list_replacements(self, body: Iterable[ast.stmt], own: dict[str, _Binding]) -> Iterator[Replacement]:
        """Yield those of some statements. `own` has the user's bindings before them, and receives those after them."""
        for node in body:
            match node:
                case ast.FunctionDef(name=name) | ast.ClassDef(name=name):
                    own[name] = _Binding(node)
                case ast.Assign(targets=[ast.Name(id=name)]) | ast.AnnAssign(target=ast.Name(id=name)):
                    if isinstance(node.value, ast.Attribute | ast.Name | ast.Call | ast.Lambda):
                        own[name] = _Binding(node)
                case ast.ImportFrom():
                    yield from self._bind_imports(node, own)
                case _:
                    before = dict(own)
                    for branch in _list_branches(node):
                        after = dict(before)
                        yield from self.list_replacements(branch, after)
                        own |= {name: binding for name, binding in after.items() if binding is not before.get(name)}

    def _bind_imports(self, node: ast.ImportFrom, own: dict[str, _Binding]) -> Iterator[Replacement]:
        for name, value in _values_of(self.module, node).items():
            earlier = own.pop(name, None)
            if earlier is not None and earlier.value is not value and self._is_lost(name, earlier, node):
                yield Replacement(name, ir.Place(_file_of(self.module), earlier.node.lineno), node.lineno)
            if isinstance(value, FunctionType | type) and _is_users(sys.modules.get(value.__module__)):
                own[name] = _Binding(node, value)

    def _is_lost(self, name: str, earlier: _Binding, later: ast.ImportFrom) -> bool:
        final = vars(self.module).get(name)
        if final is earlier.value or getattr(final, "__module__", None) == self.module.__name__:
            return False
        if self._is_kept(name, earlier) or (isinstance(final, type) and earlier.value in final.__mro__):
            return False
        is_used = self._is_used(name, final)
        if isinstance(earlier.node, ast.Assign | ast.AnnAssign):
            return is_used and isinstance(final, FunctionType | type) and not self._is_same(earlier.node, final)
        if _is_star(earlier.node):
            # The name only came along with others, so it counts only if nobody has chosen between the two.
            return is_used and _is_star(later)
        # A library may define a fallback, and then try to import a faster version.
        return is_used or _is_star(later) or earlier.value is not None

    def _is_used(self, name: str, value: object) -> bool:
        if isinstance(value, FunctionType):
            return self.is_called(value) or name in self.called_early
        return name in self.names

    def _is_kept(self, name: str, earlier: _Binding) -> bool:
        """Return whether the module has the earlier definition under another name, and the model may still use it."""
        for alias, value in vars(self.module).items():
            if isinstance(value, FunctionType | type):
                is_own = value.__module__ == self.module.__name__ and value.__qualname__ == name
                is_earlier = is_own if earlier.value is None else value is earlier.value
                if is_earlier and self._is_used(alias, value):
                    return True
        return False

    def _is_same(self, assignment: ast.Assign | ast.AnnAssign, final: object) -> bool:
        """Return whether an assignment such as `safe = rules.safe` has bound the value that the name still has."""
        assert assignment.value is not None
        first, *attributes = ast.unparse(assignment.value).split(".")
        value = vars(self.module).get(first)
        for attribute in attributes:
            value = getattr(value, attribute, None)
        return value is final


def _source_of(module: ModuleType, node: ast.ImportFrom) -> ModuleType | None:
    if node.level and not module.__package__:  # it has failed, in a `try`
        return None
    return sys.modules.get(resolve_name("." * node.level + (node.module or ""), module.__package__))


def _values_of(module: ModuleType, node: ast.ImportFrom) -> dict[str, object]:
    """Return the names that an import binds, with their values."""
    source = _source_of(module, node)
    if source is None:
        return {}
    values = vars(source)
    if _is_star(node):
        public = values.get("__all__", [name for name in values if not name.startswith("_")])
        return {name: values[name] for name in public if name in values}
    return {alias.asname or alias.name: values[alias.name] for alias in node.names if alias.name in values}


def _list_branches(node: ast.stmt) -> list[list[ast.stmt]]:
    """Return the alternatives within a statement of a module."""
    match node:
        case ast.If(test=ast.Name(id="TYPE_CHECKING") | ast.Attribute(attr="TYPE_CHECKING")):
            return [node.orelse]
        case ast.If():
            return [node.body, node.orelse]
        case ast.Try():
            ways = [*node.body, *node.orelse], *(handler.body for handler in node.handlers)
            return [[*way, *node.finalbody] for way in ways]
        case ast.With():
            return [node.body]
    return []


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
