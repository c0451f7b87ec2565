"""Keep a module that is already imported from standing in for a model's file of the same name.

Python takes a module from `sys.modules` before it searches the import path. So once a test or another model has
imported `v1/limits.py`, the line `import limits` in `v2/model.py` would get that one.
"""

import os
import sys
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from types import ModuleType

from ..core.source_files import is_user_module


@contextmanager
def hiding_namesakes(folders: Iterable[Path], keep: Mapping[str, ModuleType]) -> Iterator[None]:
    """Hide the user's modules, except `keep`, for whose names one of `folders` has another file.

    After the block, each is put back unless its name has been imported again.
    """
    others = {name: module for name, module in sys.modules.copy().items() if module is not keep.get(name)}
    # A package goes as a whole, since `from package import module` reads an attribute of it.
    packages = {_get_package(name) for folder in set(folders) for name in _find_namesakes(folder, others)}
    hidden = {name: sys.modules.pop(name) for name in others if _get_package(name) in packages}
    try:
        yield
    finally:
        for name, module in hidden.items():
            sys.modules.setdefault(name, module)


def _find_namesakes(folder: Path, modules: Mapping[str, ModuleType]) -> Iterator[str]:
    stems = {entry.stem for entry in folder.glob("*")}
    for name, module in modules.items():
        if _get_package(name) in stems and is_user_module(module):
            stem = folder.joinpath(*name.split("."))
            files = {file.resolve() for file in (stem / "__init__.py", stem.with_suffix(".py")) if os.path.isfile(file)}
            if files and Path(getattr(module, "__file__", None) or stem).resolve() not in files:
                yield name


def _get_package(name: str) -> str:
    return name.partition(".")[0]
