"""Released forms of bundled code that has since been generalised, so that checkpoints keep their digests."""

from __future__ import annotations

from importlib import import_module

from ...frontend import compile_model
from ...ir import Program

_RELEASED = {
    "quorate.models.zab.election": "quorate.models.zab._released_rules",
}
"""The module with the released code for each bundled one, by name, since the checker depends on no protocol."""


def as_released(program: Program) -> Program:
    """Return the program with the released code wherever that means the same for this model."""
    earlier = [_RELEASED[base.__module__] for base in program.cls.__mro__ if base.__module__ in _RELEASED]
    if not earlier:
        return program
    released_equivalent = import_module(earlier[0]).released_equivalent
    released = released_equivalent(program.cls)
    return program if released is None else compile_model(released)
