"""The cache key of the model that a program was translated from, for caches of what is derived from the program."""

from __future__ import annotations

from ..semantics.lineage import before_network_change
from .program import Program

MAX_PROGRAMS = 64

_keys: dict[int, tuple[Program, str]] = {}
"""The latest programs and their keys, by the identity of their functions."""


def record_key(program: Program, key: str) -> None:
    """Record the key of a program that the front end returns."""
    _keys.pop(id(program.functions), None)
    _keys[id(program.functions)] = program, key
    for oldest in list(_keys)[:-MAX_PROGRAMS]:
        _keys.pop(oldest, None)


def model_key(program: Program) -> str | None:
    """Return text that changes with the program, with all that its class can reach, and with the checker's source.

    Return None if there is no such text: the model has no fingerprint, or more than its network was replaced.
    """
    if (known := _keys.get(id(program.functions))) is None:
        return None
    original, key = known
    changed = {name for name, value in vars(program).items() if value is not vars(original)[name]}
    if not changed:
        return key
    has_same_code = before_network_change(program.cls) is before_network_change(original.cls)
    if has_same_code and changed <= {"cls", "network"} and program.network is program.cls.network:
        return f"{key} {program.network!r}"
    return None
