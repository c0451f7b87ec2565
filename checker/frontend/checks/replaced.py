"""Find the user's functions and classes that a later import has replaced.

    from my_rules import log_matching
    from quorate.invariants import *  # has a log_matching too

Python takes the second without a word, and the check would then pass without the user's property. The same can happen
in `my_rules` itself, so the search follows imports into every module that uses quorate.
"""

from __future__ import annotations

import ast
import sys
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from importlib.util import resolve_name
from types import FunctionType, ModuleType

from ....models.language.origins import Origin, is_bundled, origin_of, origin_of_module
from ... import ir
from ..declarations.source import SourceIndex


@dataclass(frozen=True)
class Replacement:
    """A name that is bound at `place`, and bound to something else by the import on `line`."""

    name: str
    place: ir.Place
    line: int


def find_replacements(modules: Iterable[ModuleType], sources: SourceIndex) -> Iterator[Replacement]:
    """Yield the replaced definitions of these modules, and of the user's modules that they import."""
    pending = list(dict.fromkeys(modules))
    for module in pending:
        file = getattr(module, "__file__", None) or ""
        if not file.endswith(".py"):
            continue
        tree = sources.tree(file)
        yield from _replacements_in(module, file, tree)
        for node in tree.body:
            for imported in _imported_modules(module, node):
                if imported not in pending and _uses_quorate(imported):
                    pending.append(imported)


def _replacements_in(module: ModuleType, file: str, tree: ast.Module) -> Iterator[Replacement]:
    own: dict[str, tuple[ast.stmt, str]] = {}  # for each name, its statement and the module that defines its value
    for node in tree.body:
        if isinstance(node, ast.FunctionDef | ast.ClassDef):
            own[node.name] = node, module.__name__
        elif isinstance(node, ast.ImportFrom):
            for name, value in _imported_values(module, node).items():
                if name in own:
                    earlier, home = own.pop(name)
                    is_lost = home not in (_home_of(value), _home_of(vars(module).get(name)))
                    if is_lost and not _is_deliberate(name, earlier, node, tree):
                        yield Replacement(name, ir.Place(file, earlier.lineno), node.lineno)
                if _is_model_code(value):
                    own[name] = node, _home_of(value)


def _home_of(value: object) -> str:
    return str(getattr(value, "__module__", None))


def _is_deliberate(name: str, earlier: ast.stmt, later: ast.ImportFrom, tree: ast.Module) -> bool:
    """Return whether the name only came along with `import *`, and is then imported by name or never used."""
    if not _is_star(earlier):
        return False
    is_used = any(isinstance(node, ast.Name) and node.id == name for node in ast.walk(tree))
    return not _is_star(later) or not is_used


def _is_star(node: ast.stmt) -> bool:
    return isinstance(node, ast.ImportFrom) and node.names[0].name == "*"


def _is_model_code(value: object) -> bool:
    """Return whether this is a function or class of the user's, and not of quorate or the standard library."""
    if not isinstance(value, FunctionType | type) or origin_of(value) is not Origin.USER:
        return False
    return _home_of(value).partition(".")[0] not in sys.stdlib_module_names


def _uses_quorate(module: ModuleType) -> bool:
    if origin_of_module(module.__name__) is not Origin.USER:
        return False
    return any(isinstance(value, FunctionType | type) and is_bundled(value) for value in vars(module).values())


def _source_of(module: ModuleType, node: ast.ImportFrom) -> ModuleType | None:
    return sys.modules.get(resolve_name("." * node.level + (node.module or ""), module.__package__))


def _imported_values(module: ModuleType, node: ast.ImportFrom) -> dict[str, object]:
    """Return the names that an import binds, with their values."""
    source = _source_of(module, node)
    if source is None:
        return {}
    values = vars(source)
    if _is_star(node):
        public = values.get("__all__", [name for name in values if not name.startswith("_")])
        return {name: values[name] for name in public if name in values}
    return {alias.asname or alias.name: values[alias.name] for alias in node.names if alias.name in values}


def _imported_modules(module: ModuleType, node: ast.stmt) -> list[ModuleType]:
    found: list[object] = []
    if isinstance(node, ast.Import):
        found = [sys.modules.get(alias.name) for alias in node.names]
    elif isinstance(node, ast.ImportFrom):
        found = [_source_of(module, node), *_imported_values(module, node).values()]
    return [value for value in found if isinstance(value, ModuleType)]
