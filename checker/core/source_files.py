"""Distinguish model source files from library files, and locate exceptions in a model."""

from __future__ import annotations

import traceback
from pathlib import Path
from types import ModuleType

from ...models.language import Place
from ...models.language.origins import PACKAGE_ROOT, Origin, origin_of_file


def is_model_file(file: str) -> bool:
    """Return whether a file is model code, as opposed to part of the checker or the standard library."""
    return not file.startswith("<") and origin_of_file(file) in Origin.MODEL_CODE


def is_user_module(module: ModuleType) -> bool:
    """Return whether a module is the user's own: neither installed nor part of quorate."""
    where = getattr(module, "__file__", None) or next(iter(getattr(module, "__path__", ())), "<nowhere>")
    is_installed = "site-packages" in where or "dist-packages" in where
    return is_model_file(where) and not is_installed and not Path(where).is_relative_to(PACKAGE_ROOT)


def raising_line(failure: BaseException | None) -> Place | None:
    """Return the line of `locate_exception`, without reading the source, so that a search can ask for every failure."""
    if failure is None:
        return None
    for frame, line in reversed(list(traceback.walk_tb(failure.__traceback__))):
        if is_model_file(frame.f_code.co_filename):
            return Place(frame.f_code.co_filename, line)
    return None


def locate_exception(failure: BaseException | None) -> Place | None:
    """Return the innermost model source location in an exception's traceback."""
    if failure is None:
        return None
    frames = traceback.extract_tb(failure.__traceback__)
    model_frames = [frame for frame in frames if is_model_file(frame.filename)]
    if not model_frames:
        return None
    last = model_frames[-1]
    end = (last.end_colno or 0) + 1 if last.end_lineno == last.lineno else 0
    return Place(last.filename, last.lineno or 1, (last.colno or 0) + 1, end)
