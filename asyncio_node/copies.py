"""One package in place of every copy of it, since only the one that is loaded first guards the process.

The adapter may import `quorate.asyncio_node`, `vendor.asyncio_node`, or the copy of an older release.
"""

from __future__ import annotations

import sys
from importlib import import_module
from importlib.abc import Loader, MetaPathFinder
from importlib.machinery import ModuleSpec
from types import ModuleType

NAME = "asyncio_node"


class AnyCopy(MetaPathFinder, Loader):
    """The importer that gives this package for each one of its name."""

    def find_spec(self, fullname: str, path: object = None, target: object = None) -> ModuleSpec | None:
        """Claim a copy within another package, and its modules."""
        return ModuleSpec(fullname, self) if NAME in fullname.split(".")[1:] else None

    def exec_module(self, module: ModuleType) -> None:
        """Replace the empty module by the one of this package."""
        parts = module.__name__.split(".")
        sys.modules[module.__name__] = import_module(".".join(parts[parts.index(NAME, 1) :]))
