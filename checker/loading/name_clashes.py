"""Refuse a name that fits two models."""

import importlib
import os
import sys
from pathlib import Path

from ...models.language import ModelError
from ...models.language.origins import is_bundled_file
from . import bundled
from .importing import importable_from
from .namesakes import find_module_file


def require_unambiguous(name: str, folder: Path) -> None:
    """Raise `ModelError` if a bundled name that the user wrote in `folder` may mean their own file.

    Neither side can take precedence: a pass for the bundled `paxos` says nothing about the user's `paxos.py`. The
    file is not imported to see what it defines, since it may be a program.
    """
    where, colon, class_name = name.partition(":")
    module = bundled.names().get(bundled.canonical(where))
    if module is None or "." in class_name:  # REVISION:FILE names no module
        return
    files = [file for file in folder.glob("*.py") if bundled.canonical(file.stem) == bundled.canonical(where)]
    if class_name:  # a bare name never imports a module, so it can only be a file name without its suffix
        files += [*find_module_files(where, folder), *find_module_files(bundled.canonical(where), folder)]
    for file in files:
        if os.path.isfile(file) and not is_bundled_file(os.path.realpath(file)):
            own = file.relative_to(folder) if file.is_relative_to(folder) else file
            advice = f"write {own}{colon}{class_name} for yours, or {_qualify(module, class_name)} for the bundled one"
            raise ModelError("ambiguous-model", f"{name} can mean your {own} or a bundled model", instead=advice)


def require_same_module(name: str, folder: Path) -> None:
    """Raise `ModelError` if `MODULE:Class` means a file in `folder`, and another one in the working directory.

    The commands that a check prints run in the working directory, so they would report on the other model.
    """
    module, _, class_name = name.partition(":")
    if class_name and all(map(str.isidentifier, module.split("."))):
        own, other = find_module_file(module, folder), find_module_file(module, Path.cwd())
        if own and other and own != other:
            what = f"{name} means {os.path.relpath(own)}, but {os.path.relpath(other)} in the working directory"
            raise ModelError("ambiguous-model", what, instead="name the file, or run from the configuration's folder")


def find_module_files(name: str, folder: Path) -> list[Path]:
    """Return the files from which Python may import a module. Unlike `find_spec`, this runs no parent package."""
    top, *rest = name.split(".")
    with importable_from(folder):
        specs = [spec for finder in sys.meta_path if (spec := finder.find_spec(top, None))]
    if not rest:
        return [Path(spec.origin) for spec in specs if spec.origin]
    stems = [Path(package, *rest) for spec in specs for package in spec.submodule_search_locations or ()]
    return [file for stem in stems for file in (stem / "__init__.py", stem.with_suffix(".py"))]


def _qualify(name: str, class_name: str) -> str:
    """Return the full name of a class in a bundled module, or else that of the module's usual protocol."""
    module = importlib.import_module(name)
    cls = getattr(module, class_name, None) or bundled.default_protocol(module)
    return f"{name}:{cls.__name__ if isinstance(cls, type) else 'CLASS'}"
