"""Refuse a name that fits both a bundled model and a module of the user."""

import importlib
import os
import sys
from collections.abc import Collection
from pathlib import Path

from ...models.language import ModelError
from ...models.language.origins import is_bundled_file
from . import bundled
from .importing import importable_from


def require_unambiguous(name: str, candidates: Collection[str] = ()) -> None:
    """Raise `ModelError` if a bundled name may mean the user's own file, and that is no candidate change.

    Neither side can take precedence: a pass for the bundled `paxos` says nothing about the user's `paxos.py`. The
    file is not imported to see what it defines, since it may be a program.
    """
    where, colon, class_name = name.partition(":")
    module = bundled.names().get(bundled.canonical(where))
    if module is None:
        return
    # A bare name never imports a module, so it can only be a file name without its suffix.
    files = _find_module_files(where) if class_name else [Path(f"{where}.py")]
    changes = {os.path.realpath(candidate.partition(":")[0]) for candidate in candidates}
    for file in filter(os.path.isfile, files):
        if os.path.realpath(file) in changes or is_bundled_file(os.path.realpath(file)):
            continue
        own = os.path.relpath(file) if file.is_relative_to(Path.cwd()) else file
        qualified = f"{module}:{class_name or _default_class_name(module)}"
        raise ModelError(
            "ambiguous-model",
            f"{name} can mean your {own} or a bundled model",
            instead=f"write {own}{colon}{class_name} for yours, or {qualified} for the bundled one",
        )


def _find_module_files(name: str) -> list[Path]:
    """Return the files from which Python may import a module. Unlike `find_spec`, this runs no parent package."""
    top, *rest = name.split(".")
    with importable_from(Path.cwd()):
        specs = [spec for finder in sys.meta_path if (spec := finder.find_spec(top, None))]
    if not rest:
        return [Path(spec.origin) for spec in specs if spec.origin]
    stems = [Path(folder, *rest) for spec in specs for folder in spec.submodule_search_locations or ()]
    return [file for stem in stems for file in (stem / "__init__.py", stem.with_suffix(".py"))]


def _default_class_name(module: str) -> str:
    protocol = bundled.default_protocol(importlib.import_module(module))
    return protocol.__name__ if protocol else "CLASS"
