"""Cached check results for the named sizes of the bundled protocols."""

from __future__ import annotations

from quorate.checker import Result, check
from quorate.checker.semantics.retransmissions import declared_retransmissions
from quorate.models.language import Protocol

_EXPLORED: dict[tuple[type[Protocol], str, bool], Result] = {}


def check_size(model: type[Protocol], size: str, *, symmetry: bool) -> Result:
    """Check a protocol at a named size and without its retransmissions, at most once per test process."""
    key = model, size, symmetry
    if key not in _EXPLORED:
        _EXPLORED[key] = check(
            model.sized(size), symmetry=symmetry, without=declared_retransmissions(model), exactly=True
        )
    return _EXPLORED[key]
