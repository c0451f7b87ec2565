"""Kernel compilation errors."""

from __future__ import annotations

from ....models.language import ModelError


class IllegalKernel(Exception):
    """A kernel cannot be compiled. This is always an internal error, never a model error.

    `line` is the 1-based source line, or 0 if none applies. `why` is the message without the location.
    """

    def __init__(self, why: str, line: int = 0, function: str = "") -> None:
        where = " ".join(part for part in (function, f"line {line}" if line else "") if part)
        super().__init__(f"{where}: {why}" if where else why)
        self.why = why
        self.line = line
        self.function = function


def missing_llvm_error(why: object) -> ModelError:
    """Build the error for a missing LLVM."""
    return ModelError(
        "no-llvm",
        "the native engine needs LLVM",
        because=f"llvmlite cannot be imported ({why})",
        instead="install llvmlite, or check with --engine reference",
    )
