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


def is_out_of_memory(error: ModelError) -> bool:
    """Return whether LLVM has failed for lack of memory, so that another machine would have compiled the code."""
    cause = error.__cause__
    while cause is not None:
        # The dynamic loader gives no error number, and llvmlite wraps its message.
        if isinstance(cause, MemoryError) or (isinstance(cause, OSError) and "failed to map segment" in str(cause)):
            return True
        cause = cause.__cause__ or cause.__context__
    return False


def missing_llvm_error(why: object) -> ModelError:
    """Build the error for a missing LLVM."""
    return ModelError(
        "no-llvm",
        "the native engine needs LLVM",
        because=f"llvmlite cannot be imported ({why})",
        instead="install llvmlite, or check with --engine reference",
    )
