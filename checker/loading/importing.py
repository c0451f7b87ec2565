"""Import user modules and report import failures as model errors."""

from __future__ import annotations

import glob
import importlib
import importlib.util
import os
import re
import sys
from collections.abc import Iterable, Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager, nullcontext, redirect_stdout, suppress
from contextvars import ContextVar
from pathlib import Path
from types import ModuleType

from ... import models
from ...models import language
from ...models.language import ModelError, Place
from ...models.language.bytecode import SourceOnlyLoader, source_imports
from ...models.language.proofs import ProofRegistry, scoped_proofs
from ..core.source_files import is_user_module, locate_exception
from .namesakes import hiding_namesakes
from .suggestions import did_you_mean

_FILE_MODULE_PREFIX = "quorate_file_"
"""The module name prefix for files imported by path."""

_ROOT = Path(models.__file__ or "").resolve().parents[1]

_scope_modules = ContextVar[Mapping[str, ModuleType] | None]("scope_modules", default=None)
"""The modules of the active `ModuleScope`, if there is one."""

_earlier_modules = ContextVar("earlier_modules", default=sys.modules)
"""The modules that were there before the current load began."""

_module_folder = ContextVar[Path | None]("module_folder", default=None)
"""The folder of the innermost `modules_relative_to`, if there is one."""


def get_module_folder() -> Path:
    """Return the folder in which the name `MODULE:Class` is looked up first."""
    return _module_folder.get() or Path.cwd()


@contextmanager
def modules_relative_to(folder: Path) -> Iterator[None]:
    """Import from `folder` instead of the working directory within this block."""
    token = _module_folder.set(folder)
    try:
        with importable_from(folder), _hiding_namesakes([folder]):
            yield
    finally:
        _module_folder.reset(token)


def import_module(name: str) -> ModuleType:
    """Import a module with the module folder on the path. Raise `ModelError` on failure."""
    with importable_from(get_module_folder()), _convert_import_errors(name):
        return importlib.import_module(name)


def can_import(name: str) -> bool:
    """Return whether the module's top-level package can be found from the module folder."""
    top = name.partition(".")[0]
    with importable_from(get_module_folder()), suppress(ValueError):  # a module without a spec, such as __main__
        return top.isidentifier() and importlib.util.find_spec(top) is not None
    return False


@contextmanager
def shared_imports(folders: Iterable[Path] = ()) -> Iterator[None]:
    """Import each file of `folders` only once within this block, and let later files import it by its stem.

    A `ModuleScope` extends that to all its blocks, since its other modules may hold the classes of the first import.
    """
    before = dict(sys.modules)
    token = _earlier_modules.set(before)
    try:
        with _hiding_namesakes(folders):
            yield
    finally:
        _earlier_modules.reset(token)
        if _scope_modules.get() is None:
            _remove_aliases(before)


def _hiding_namesakes(folders: Iterable[Path]) -> AbstractContextManager[None]:
    # Without a scope, nothing would put back the modules of an earlier load, whose classes may still be pickled.
    scoped = _scope_modules.get()
    return nullcontext() if scoped is None else hiding_namesakes(folders, keep=scoped)


def _remove_aliases(before: Mapping[str, ModuleType]) -> None:
    for name in [name for name, module in sys.modules.items() if module is not before.get(name)]:
        if _is_alias(name, sys.modules[name]):
            del sys.modules[name]
            sys.modules.update({name: before[name]} if name in before else {})


def _is_alias(name: str, module: ModuleType) -> bool:
    """Return whether a name is the stem of a file that was imported by its path."""
    return _FILE_MODULE_PREFIX not in name and _FILE_MODULE_PREFIX in getattr(module, "__name__", "")


class ModuleScope:
    """The modules imported for one model, isolated so that two directories can each have a `messages.py`."""

    def __init__(self) -> None:
        self._modules: dict[str, ModuleType] = {}
        self._proofs: ProofRegistry = {}

    @property
    def names(self) -> list[str]:
        """The names that imports have looked up on the import path."""
        return [name for name, module in self._modules.items() if _FILE_MODULE_PREFIX not in module.__name__]

    @property
    def files(self) -> list[Path]:
        """The source files that the model depends on."""
        return [Path(file) for module in self._modules.values() if (file := getattr(module, "__file__", None))]

    @property
    def import_folders(self) -> set[Path]:
        """The folders of the import path from which these modules were imported by name."""
        folders = set()
        for name, module in self._modules.items():
            if "." not in name and _FILE_MODULE_PREFIX not in module.__name__:
                paths = getattr(module, "__path__", None) or [module.__file__ or ""]
                folders |= {Path(path).parent.resolve() for path in paths}
        return folders

    @contextmanager
    def activate(self) -> Iterator[None]:
        """Install these modules and their proof classes for the block, and capture the user modules that it imports."""
        before = dict(sys.modules)
        sys.modules.update(self._modules)
        with scoped_proofs(self._proofs, self._modules):
            token = _scope_modules.set(self._modules)
            try:
                yield
            finally:
                _scope_modules.reset(token)
                imported = {name: module for name, module in sys.modules.items() if module is not before.get(name)}
                self._modules |= {name: module for name, module in imported.items() if is_user_module(module)}
                for name in self._modules:
                    sys.modules.pop(name, None)
                sys.modules.update({name: before[name] for name in self._modules if name in before})

    def install(self) -> None:
        """Install these modules in `sys.modules` permanently, skipping names that are already in use."""
        for name, module in self._modules.items():
            if not _is_alias(name, module):
                sys.modules.setdefault(name, module)


def import_file(path: Path) -> ModuleType:
    """Import a file, with its sibling modules importable while it loads.

    A file in a package gets its regular module name; any other gets a unique generated name.

    Raises: `ModelError` if the file is missing or fails to import.
    """
    _require_source(path)
    base, package = _package(path.resolve())
    stem = path.resolve().stem
    with importable_from(base), _convert_import_errors(str(path)):
        if not package or "." in stem:
            return _import_standalone(path, stem, package)
        return _import_from_package(path, package if stem == "__init__" else f"{package}.{stem}")


def import_with_siblings(path: Path, known: Iterable[str]) -> ModuleType:
    """Import a file that may itself import the `known` modules by their file stems."""
    with shared_imports():
        for name in known:
            if name.startswith(_FILE_MODULE_PREFIX):
                module = sys.modules[name]
                sys.modules.setdefault(Path(module.__file__ or "").stem, module)
        return import_file(path)


def find_import_folder(name: str) -> Path:
    """Return the folder that is on the import path while `FILE[:Class]` or `MODULE:Class` is loaded."""
    where = re.sub(r":\w+$", "", name)
    if where.endswith(".py") or "/" in where:
        return _package(Path(where).resolve())[0]
    return get_module_folder()


def _require_source(path: Path) -> None:
    if os.path.isdir(path):  # unlike Path's methods, these accept a name that is too long or inaccessible
        raise ModelError("unknown-model", f"{path} is a folder", instead="name a file in it")
    if not os.path.exists(path):
        advice = did_you_mean(path.name, sorted(glob.glob("*.py", root_dir=path.parent)))
        raise ModelError("unknown-model", f"there is no file {path}", instead=advice)
    if path.suffix != ".py":
        raise ModelError("unknown-model", f"{path} is not a Python file", instead="name a file that ends in .py")


def _package(path: Path) -> tuple[Path, str]:
    """Return the directory to import from and the name of the file's package, which is empty if it has none."""
    parts: list[str] = []
    folder = path.parent
    while (folder / "__init__.py").exists() and (folder == _ROOT or (folder.name and "." not in folder.name)):
        parts.insert(0, "quorate" if folder == _ROOT else folder.name)
        folder = folder.parent
    return folder, ".".join(parts)


def _import_from_package(path: Path, name: str) -> ModuleType:
    module = importlib.import_module(name)
    if Path(module.__file__ or "").resolve() != path.resolve():
        raise ImportError(f"{name} is {module.__file__}, another module of the same name")
    return module


def _import_standalone(path: Path, stem: str, package: str) -> ModuleType:
    known = sys.modules.get(stem)
    if known is not None and getattr(known, "__file__", None) == str(path.resolve()):
        return known
    if package:
        importlib.import_module(package)  # pickle finds the file's classes through it
    # A dot in a module name would separate packages.
    name = _unique_name(f"{package and package + '.'}{_FILE_MODULE_PREFIX}{stem.replace('.', '_')}")
    spec = importlib.util.spec_from_file_location(name, path, loader=SourceOnlyLoader(name, str(path.absolute())))
    if spec is None or spec.loader is None:
        raise ImportError(f"{path} cannot be imported")
    module = sys.modules[name] = importlib.util.module_from_spec(spec)
    try:
        spec.loader.exec_module(module)
    except BaseException:
        del sys.modules[name]
        raise
    if known is None or (_is_left_over(stem, known) and _is_elsewhere(known, path)):
        sys.modules[stem] = module
    return module


def _is_left_over(name: str, module: ModuleType) -> bool:
    """Return whether a module is a plain import of the user's that the load of another model has left."""
    if module is (_scope_modules.get() or {}).get(name):
        return False
    return module is _earlier_modules.get().get(name) and module.__name__ == name and is_user_module(module)


def _is_elsewhere(module: ModuleType, path: Path) -> bool:
    """Return whether a module is a single file that the current import path no longer provides."""
    folder = Path(getattr(module, "__file__", None) or path).resolve().parent
    return not hasattr(module, "__path__") and all(entry.resolve() != folder for entry in list_import_path())


def list_import_path() -> list[Path]:
    """Return the folders of `sys.path`. Imports ignore an entry that is no string."""
    return [Path(entry) for entry in sys.path if isinstance(entry, str)]


def _unique_name(name: str) -> str:
    number = 1
    candidate = name
    while candidate in sys.modules:
        number += 1
        candidate = f"{name}_{number}"
    return candidate


@contextmanager
def importable_from(folder: Path) -> Iterator[None]:
    """Put `folder` on `sys.path` within this block."""
    sys.path.insert(0, str(folder))
    try:
        yield
    finally:
        with suppress(ValueError):  # the module may have changed the path itself
            sys.path.remove(str(folder))


@contextmanager
def _convert_import_errors(what: str) -> Iterator[None]:
    try:
        with source_imports(), redirect_stdout(sys.stderr):  # a model's own output is not part of the result
            yield
    except ModelError as model_error:
        model_error.place = model_error.place or locate_exception(model_error)
        raise
    except SyntaxError as error:
        raise ModelError("syntax", error.msg, place=_syntax_error_location(error)) from error
    except (Exception, SystemExit) as error:
        raise _import_error(what, error) from error


def _syntax_error_location(error: SyntaxError) -> Place | None:
    if not error.filename or not error.lineno:
        return None
    one_line = error.end_lineno in (None, error.lineno)
    end = error.end_offset or 0
    return Place(error.filename, error.lineno, max(1, error.offset or 1), max(0, end) if one_line else 0)


def _import_error(what: str, error: BaseException) -> ModelError:
    message = f"{type(error).__name__}" + (f": {error}" if str(error) else "")
    advice = _advice(str(error))
    return ModelError(
        "failed-import", f"importing {what} raised {message}", place=locate_exception(error), instead=advice
    )


def _advice(message: str) -> str:
    missing = re.match(r"cannot import name '(\w+)' from '([\w.]+)'", message)
    if missing:
        return did_you_mean(missing[1], [name for name in dir(sys.modules.get(missing[2])) if not name.startswith("_")])
    undefined = re.match(r"name '(\w+)' is not defined", message)
    meant = _closest_construct(undefined[1]) if undefined else ""
    if undefined and meant:
        is_it = meant == undefined[1]
        return f"import it: from {language.__name__} import {meant}" if is_it else f"did you mean {meant}?"
    return next((advice for sign, advice in _ADVICE.items() if sign in message), "")


def _closest_construct(name: str) -> str:
    """Return the language construct closest to `name`, or an empty string."""
    import difflib

    return next(iter(difflib.get_close_matches(name, language.__all__, n=1, cutoff=0.8)), "")


_ADVICE = {
    "is not defined": "define it above; only an annotation can refer to a later name",
    "relative import": "write absolute imports, such as: from quorate.models.language import Protocol",
    "missing 1 required positional argument: 'method'": "write @action, @receive and the others without parentheses",
}
