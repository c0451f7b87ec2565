"""Access to LLVM in this process. llvmlite is imported on first use."""

from __future__ import annotations

import re
from typing import Any

from . import backend
from .backend import Optimise
from .errors import missing_llvm_error


def binding() -> Any:
    """Return the LLVM binding. Raises: `ModelError` if it is not installed."""
    try:
        return backend.llvm()
    except (ImportError, OSError) as error:
        raise missing_llvm_error(error) from error


def mangle(text: str) -> str:
    """Spell non-ASCII characters with `$`, which LLVM allows in names and Python does not, so names stay distinct."""
    if text.isascii():
        return text
    return re.sub(r"[^\x00-\x7f]", lambda found: f"${ord(found[0]):x}$", text)


def compile_ir(module: str, optimise: Optimise) -> bytes:
    """Compile LLVM IR to a relocatable object file for the host."""
    binding()
    return backend.compile_ir(module, optimise)
