"""Released forms of bundled code that has since been generalised, so that checkpoints keep their digests."""

from __future__ import annotations

from importlib import import_module

from ..frontend import compile_model
from ..ir import Program


def as_released(program: Program) -> Program:
    """Return the program with the released code wherever that means the same for this model."""
    if not any(base.__module__ == "quorate.models.zab.zab" for base in program.cls.__mro__):
        return program
    # by name, because the checker does not depend on any bundled protocol
    released_equivalent = import_module("quorate.models.zab._deprecated").released_equivalent
    servers = tuple(cls for each in program.clusters for cls in each.process.classes)
    released = released_equivalent(program.cls, servers)
    return program if released is None else compile_model(released)
