"""Whose code a class, function, frame or file is: the user's, a part of quorate, or Python's."""

from __future__ import annotations

import os
from enum import Flag, auto
from functools import cache
from pathlib import Path
from types import FrameType, FunctionType

PACKAGE_ROOT = Path(__file__).resolve().parents[2]
"""The root directory of the quorate package."""


class Origin(Flag):
    """The owner of some code. The last three members are groups, to be tested with `in`."""

    USER = auto()
    """The user's own files and the packages that they have installed. Any doubt means this."""
    STANDARD_LIBRARY = auto()
    CHECKER = auto()
    LANGUAGE = auto()
    """The modelling language and its semantics."""
    PROTOCOL = auto()
    MUTANT = auto()
    INVARIANT = auto()
    """The shared properties, and the base classes that record a history for them."""

    MODELS = LANGUAGE | PROTOCOL | MUTANT
    """The package `quorate.models`, and the semantics that run it."""
    BUNDLED = MODELS | INVARIANT
    """All of quorate that a model can inherit or call."""
    MODEL_CODE = USER | PROTOCOL | MUTANT | INVARIANT
    """The code that is checked, as opposed to the code that runs it."""


_PACKAGE = __name__.partition(".")[0]
_ROOTS = (PACKAGE_ROOT, Path(__file__).parents[2])  # they differ if the installation is a symbolic link
_STANDARD_LIBRARY = Path(os.__file__).parent

_FOLDERS = {
    ("models", "language"): Origin.LANGUAGE,
    ("checker", "semantics"): Origin.LANGUAGE,
    ("models", "mutants"): Origin.MUTANT,
    ("models",): Origin.PROTOCOL,
    ("invariants",): Origin.INVARIANT,
    ("checker",): Origin.CHECKER,
    ("logs",): Origin.CHECKER,
    ("testing",): Origin.CHECKER,
    ("traces",): Origin.CHECKER,
}
"""The first entry that matches counts. The tests and benchmarks have no entry, so their models count as a user's."""


def origin_of(code: object) -> Origin:
    """Return the origin of a running frame, or of a class, function or other object that names its module."""
    if isinstance(code, FrameType):
        if _is_standard_file(code.f_code.co_filename):
            return Origin.STANDARD_LIBRARY
        return origin_of_module(str(code.f_globals.get("__name__")))
    declared = origin_of_module(str(getattr(code, "__module__", None)))
    # `functools.wraps` gives a user's wrapper the `__module__` of a bundled function, but not its globals.
    if isinstance(code, FunctionType) and origin_of_module(str(code.__globals__.get("__name__"))) is Origin.USER:
        return Origin.USER
    return declared


def is_bundled(code: object) -> bool:
    """Return whether a class, function or frame is a part of quorate that a model can inherit or call."""
    return origin_of(code) in Origin.BUNDLED


def is_bundled_file(file: str) -> bool:
    """Return whether a source file has such code."""
    return origin_of_file(file) in Origin.BUNDLED


@cache
def origin_of_module(name: str) -> Origin:
    """Return the origin of a module of quorate. Any other name may be that of a user's file, even `queue`."""
    package, *path = name.split(".")
    if package != _PACKAGE:
        return Origin.USER
    return _origin_in_package(tuple(path))


@cache
def origin_of_file(file: str) -> Origin:
    """Return the origin of a source file."""
    path = Path(file)
    for root in _ROOTS:
        if path.is_relative_to(root):
            return _origin_in_package(path.relative_to(root).parts)
    if _is_standard_file(file):
        return Origin.STANDARD_LIBRARY
    return Origin.USER


def _origin_in_package(path: tuple[str, ...]) -> Origin:
    for folder, origin in _FOLDERS.items():
        if path[: len(folder)] == folder:
            return origin
    return Origin.USER


@cache
def _is_standard_file(file: str) -> bool:
    if file.startswith("<frozen "):
        return True
    return Path(file).is_relative_to(_STANDARD_LIBRARY) and "site-packages" not in file
