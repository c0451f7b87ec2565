"""Determine the files that a check depends on, when its source shows that there are no other inputs."""

from __future__ import annotations

import ast
import re
import sys
from collections.abc import Iterator
from importlib.machinery import all_suffixes
from itertools import product
from pathlib import Path

from ....models.language import ModelError
from ....models.language.external import is_external
from ...loading.importing import find_import_folder, list_import_path
from ...loading.model import is_bundled
from .entry import ConfiguredCheck
from .stops import FILE_NAME

_PURE_MODULES = re.compile(
    r"(__future__|abc|collections|dataclasses|enum|functools|itertools|math|operator|typing"
    r"|quorate\.models|quorate\.invariants)(\.|$)"
)
"""Modules that give a model no access to files, the environment or the import system."""

_IMPURE_NAMES = {"open", "input", "eval", "exec", "__import__", "__builtins__", "__loader__", "__spec__", "__path__"}


def known_inputs(entry: ConfiguredCheck) -> set[Path] | None:
    """Return the source files and saved traces of a check, and the links that lead to them.

    Return None if its verdict may depend on anything else: installed packages, data files, environment variables or
    dynamic imports. So does an external node, whose program may be rebuilt from any file.
    """
    try:
        if is_external(entry.protocol()):
            return None
        paths = entry.sources()
        trees = [ast.parse(file.read_bytes()) for file in entry.imported.files]
    except ModelError, OSError, SyntaxError, ValueError:
        return None  # Running the check reports the error.
    names = [
        re.sub(r":\w+$", "", name) for name in (entry.asked.model, *entry.asked.candidates) if not is_bundled(name)
    ]
    sources = {path.resolve() for path in paths}
    with entry.imported.activate():
        is_local = all(Path(name).resolve() in sources or _is_known(name, sources) for name in names)
        is_pure = all(_is_pure(node, sources) for tree in trees for node in ast.walk(tree))
    if not (is_local and is_pure and all(path.exists() for path in paths)):
        return None
    return sources.union(*map(_list_links, (*paths, *map(Path, names))))


def _list_links(path: Path) -> Iterator[Path]:
    """Yield each symbolic link that the system follows to reach a path."""
    for part in (path, *path.parents):
        if part.is_symlink() and part.exists():  # a loop of links does not exist
            yield part.parent.resolve() / part.name
            yield from _list_links(part.parent / part.readlink())


def possible_inputs(entry: ConfiguredCheck) -> set[Path]:
    """Return the files that a loaded check may read if they exist. Without one, an import can fall to another file."""
    models = (entry.asked.model, *entry.asked.candidates)
    folders = {entry.folder, *map(find_import_folder, models), *list_import_path()}
    stems = {"__init__"}  # it decides the folder from which a model imports
    for name in entry.imported.names:
        stem = name.replace(".", "/")
        stems |= {stem, f"{stem}/__init__"}
    modules = [folder / f"{stem}{suffix}" for folder, stem, suffix in product(folders, stems, all_suffixes())]
    return {file.resolve() for file in (*modules, entry.traces / FILE_NAME)}


def _is_pure(node: ast.AST, sources: set[Path]) -> bool:
    match node:
        case ast.Name(id=name):
            return name not in _IMPURE_NAMES
        case ast.Import(names=aliases):
            return all(_is_known(alias.name, sources) for alias in aliases)
        case ast.ImportFrom(level=0, module=str(module), names=aliases):
            return _is_known(module, sources) or all(_is_known(f"{module}.{alias.name}", sources) for alias in aliases)
        case ast.FunctionDef() | ast.AsyncFunctionDef() | ast.Try() | ast.TryStar() | ast.With():
            # Such an import may not have run yet, or may have failed, so its file may be missing from the sources.
            return not any(isinstance(inner, ast.ImportFrom) for inner in ast.walk(node))
    return True


def _is_known(module: str, sources: set[Path]) -> bool:
    if _PURE_MODULES.match(module):
        return True
    file = getattr(sys.modules.get(module), "__file__", None)
    return file is not None and Path(file).resolve() in sources
