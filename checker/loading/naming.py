"""Command-line names for protocol classes."""

from __future__ import annotations

import os
import sys

from ...models.language import Process, Protocol
from ...models.language.protocol import source_class, substituted_processes
from . import bundled
from .model import WITH


def name_of(model: type[Protocol]) -> str:
    """Return a name that `load` resolves to this protocol, provided that its classes are defined at module level."""
    return WITH.join([_name(source_class(model)), *map(_name, substituted_processes(model))])


def _name(cls: type[Protocol | Process]) -> str:
    short = [name for name, module in bundled.names().items() if module == cls.__module__]
    file = getattr(sys.modules.get(cls.__module__), "__file__", None)
    if short:
        where = min(short, key=len)
    elif file:
        where = os.path.relpath(file)
    else:
        where = cls.__module__
    return f"{where}:{cls.__qualname__}"
