"""Keep a module that is already imported from standing in for a model's file of the same name.

Python takes a module from `sys.modules` before it searches the import path. So once a test has imported
`v1/limits.py`, the line `import limits` in `v2/model.py` would get that one.
"""

import ast
import os
import re
import sys
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from types import ModuleType

from ...models.language import ModelError, Place
from ...models.language.origins import Origin, origin_of, origin_of_file
from ..core.source_files import is_user_module

_NEVER_HIDDEN = ("__main__", "quorate")


@contextmanager
def hiding_namesakes(folders: Iterable[Path], keep: Mapping[str, ModuleType]) -> Iterator[None]:
    """Import the user's modules afresh, except `keep`, if one of `folders` has another file for an imported name.

    After the block, each hidden module is put back unless its name has been imported again.
    """
    others = {
        name: module
        for name, module in sys.modules.copy().items()
        if module is not keep.get(name) and _get_package(name) not in _NEVER_HIDDEN
    }
    packages = {_get_package(name) for folder in set(folders) for name in _find_namesakes(folder, others)}
    # Any module of the user may hold values of a namesake, so all go. Without a namesake they stay, since some
    # cannot be imported twice.
    hidden = {
        name: sys.modules.pop(name)
        for name, module in others.items()
        if packages and (_get_package(name) in packages or is_user_module(module))
    }
    try:
        yield
    finally:
        for name, module in hidden.items():
            sys.modules.setdefault(name, module)


def require_own_imports(folder: Path, model_classes: Collection[type]) -> None:
    """Raise `ModelError` if a file in `folder` has imported a module of the model in place of one beside it.

    A folder that defines one of `model_classes` too has another version of the model, and its files are meant to work
    with either.
    """
    modules = sys.modules.copy()
    namesakes = _find_namesakes(folder, modules)
    if not namesakes:
        return
    loaded = {Path(file).resolve() for module in modules.values() if (file := getattr(module, "__file__", None))}
    unread = {name: file for name, file in namesakes.items() if file not in loaded}
    if any(_defines(file, cls) for file in unread.values() for cls in model_classes):
        return
    taken = {name: Path(modules[name].__file__ or "") for name in unread}
    if all(file.read_bytes() == taken[name].read_bytes() for name, file in unread.items()):
        return  # all must be equal, since one may import another
    own_files = sorted(file for file in loaded if file.suffix == ".py" and _is_imported_from(file, folder))
    for name, place in (found for file in own_files for found in _list_imports(file)):
        if name in unread:
            what = f"{name} can mean {os.path.relpath(unread[name])} or {os.path.relpath(taken[name])}"
            because = "Python has one module for each name, and the second was imported first"
            raise ModelError("ambiguous-module", what, place=place, because=because, instead="rename one of them")


def find_module_file(name: str, folder: Path) -> Path | None:
    """Return the source file that `folder` has for a module name, or None."""
    stem = folder.joinpath(*name.split("."))
    files = (stem / "__init__.py", stem.with_suffix(".py"))
    return next((file.resolve() for file in files if os.path.isfile(file)), None)


def _find_namesakes(folder: Path, modules: Mapping[str, ModuleType]) -> dict[str, Path]:
    """Return the file in `folder` for each name that was imported from another file."""
    stems = {entry.stem for entry in folder.glob("*")} - {"conftest"}  # pytest has one in each folder
    namesakes = {}
    for name, module in modules.items():
        imported = getattr(module, "__file__", None) if _get_package(name) in stems else None
        if imported and origin_of_file(imported) is Origin.USER:
            own = find_module_file(name, folder)
            if own and own != Path(imported).resolve():
                namesakes[name] = own
    return namesakes


def _defines(file: Path, cls: type) -> bool:
    """Return whether a file has a class of the same name as a class of the user. The file need not be valid Python."""
    pattern = rf"^class {re.escape(cls.__name__)}\b"
    return origin_of(cls) is Origin.USER and bool(re.search(pattern.encode(), file.read_bytes(), re.MULTILINE))


def _is_imported_from(file: Path, folder: Path) -> bool:
    """Return whether a file lies in `folder` or in a package there."""
    return next((parent for parent in file.parents if not (parent / "__init__.py").exists()), None) == folder


def _list_imports(file: Path) -> Iterator[tuple[str, Place]]:
    """Yield each name that an absolute import in a file may take for a module."""
    for node in ast.walk(ast.parse(file.read_bytes())):
        match node:
            case ast.Import(names=aliases):
                names = [alias.name for alias in aliases]
            case ast.ImportFrom(level=0, module=str(module), names=aliases):
                names = [module, *(f"{module}.{alias.name}" for alias in aliases)]
            case _:
                continue
        yield from ((name, Place(str(file), node.lineno)) for name in names)


def _get_package(name: str) -> str:
    return name.partition(".")[0]
