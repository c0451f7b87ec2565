"""Cache keys of machine code."""

from __future__ import annotations

import hashlib
import platform
import sys
from functools import cache as once
from importlib import import_module

from ...runtime.cache import Cache, default_folder, source_digest
from . import backend

__all__ = ["Cache", "default_folder", "engine_key", "key_of"]

KERNEL_SOURCES = "checker/codegen", "checker/engines/native", "checker/engines/distributed"
"""The folders that have kernels, or generate them."""


def key_of(*parts: str | bytes) -> str:
    """Hash `parts` together with the processor, the llvmlite version and the source of the kernel compiler."""
    digest = hashlib.blake2b(_environment_digest(), digest_size=20)
    for part in parts:
        data = part.encode() if isinstance(part, str) else part
        digest.update(len(data).to_bytes(8, "little") + data)
    return digest.hexdigest()


def engine_key(*parts: str | bytes) -> str:
    """As `key_of`, for what also depends on the code generator and the searches, such as generated kernel source."""
    return key_of(*map(source_digest, KERNEL_SOURCES), *parts)


@once
def _environment_digest() -> bytes:
    try:
        target = [*backend.host_processor(), _version()]
    except ImportError, OSError:  # nothing can be compiled or loaded, and the attempt will say so
        target = []
    known = "\n".join([platform.machine(), sys.platform, *target])
    return hashlib.blake2b(known.encode() + source_digest("checker/codegen/dialect")).digest()


def _version() -> str:
    return f"{import_module('llvmlite').__version__} {backend.llvm().llvm_version_info}"
