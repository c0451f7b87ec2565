"""A cache of bytecode in the scratch folder, since the program's own `__pycache__` cannot be changed.

Without one, each of thousands of nodes would compile the modules that it imports. `sys.pycache_prefix` would hide the
bytecode of the installed libraries too.
"""

from __future__ import annotations

from contextlib import suppress
from importlib.machinery import SourceFileLoader
from typing import Any


def divert_bytecode(folder: str) -> None:
    """Write new bytecode below a folder, and look for it there first."""
    real_get = SourceFileLoader.get_data
    real_set = SourceFileLoader.set_data

    def get_data(loader: SourceFileLoader, path: str) -> bytes:
        if str(path).endswith(".pyc"):
            with suppress(OSError):
                return real_get(loader, f"{folder}/{path}")
        return real_get(loader, path)

    def set_data(loader: SourceFileLoader, path: str, data: bytes, **options: Any) -> None:
        real_set(loader, f"{folder}/{path}", data, **options)

    for function in (get_data, set_data):
        setattr(SourceFileLoader, function.__name__, function)
