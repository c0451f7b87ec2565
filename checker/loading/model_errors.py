"""Distinguish exceptions raised by model code from internal errors."""

from __future__ import annotations

import annotationlib
import codecs
import sys
import traceback
import typing
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path

from ...models.language import ModelError
from ...models.language.origins import PACKAGE_ROOT
from ..core.failures import SelfCheckFailed
from ..core.source_files import is_model_file, locate_exception


def as_model_error(error: Exception) -> ModelError | None:
    """Convert an exception from the model's code or annotations to a `ModelError`. Return None for any other."""
    if isinstance(error, UnicodeEncodeError) and _is_legacy_file_encoding(error.encoding):
        what = f"the locale's encoding, {error.encoding}, cannot spell the name {error.object!a}"
        return ModelError("unwritable", what, instead="set PYTHONUTF8=1, or use a UTF-8 locale")
    # Python evaluates annotations and type aliases on demand, so a malformed one fails inside `typing`.
    frames = [frame for frame in traceback.extract_tb(error.__traceback__) if frame.filename != typing.__file__]
    innermost = frames[-1].filename if frames else ""
    message = f"the model raised {type(error).__name__}: {error}"
    # `typing` evaluates annotations at module level in "<string>". Dataclass methods share only that file name.
    is_quoted = any((frame.filename, frame.name) == ("<string>", "<module>") for frame in frames)
    if is_quoted or innermost == annotationlib.__file__:
        return ModelError("failed-model", message, because="an annotation of the model cannot be evaluated")
    trusted = Path(innermost).is_relative_to(PACKAGE_ROOT) or "site-packages" in innermost
    return (
        ModelError("failed-model", message, place=locate_exception(error))
        if is_model_file(innermost) and not trusted
        else None
    )


def _is_legacy_file_encoding(encoding: str) -> bool:
    return codecs.lookup(encoding).name == sys.getfilesystemencoding() != "utf-8"


@contextmanager
def convert_model_errors() -> Iterator[None]:
    """Re-raise exceptions from model code as `ModelError`, and let internal errors propagate."""
    try:
        yield
    except ModelError, MemoryError, SelfCheckFailed:
        raise
    except Exception as error:
        model_error = as_model_error(error)
        if model_error is None:
            raise
        raise model_error from error


def relativize_error(model_error: ModelError) -> ModelError:
    """Make the error's file path relative if it is under the working directory, and return the error."""
    if model_error.place is not None:
        model_error.place = replace(model_error.place, file=relative_to_cwd(model_error.place.file))
    return model_error


def relative_to_cwd(file: str) -> str:
    """Return the path relative to the working directory, or unchanged if it is outside."""
    return str(Path(file).relative_to(Path.cwd())) if Path(file).is_relative_to(Path.cwd()) else file
