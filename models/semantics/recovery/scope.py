"""The inputs of a recovery check besides the model and the goal."""

from __future__ import annotations

from typing import NamedTuple


class RecoveryScope(NamedTuple):
    """The conditions under which a state counts as stuck. A stuck trace keeps them, so that it can be replayed."""

    without: tuple[str, ...] = ()
    """The titles of the steps that recovery may not take."""


UNRESTRICTED = RecoveryScope()
