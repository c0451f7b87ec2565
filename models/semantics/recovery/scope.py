"""The inputs of a recovery check besides the model and the goal."""

from __future__ import annotations

from typing import NamedTuple


class RecoveryBounds(NamedTuple):
    """The parameters that can hinder recovery, as an analysis of the model's IR finds them."""

    silent: frozenset[str]
    """The bounds that can disable or change a step without pruning it, as in a guard or the range of an argument."""
    constants: frozenset[str]
    """The integer parameters that can do the same, but are never raised because they may be protocol constants."""
    symbols: frozenset[str]
    """The numbers of symbols."""
    behind: frozenset[tuple[str, str]]
    """Pairs of the name under which a pruned step is counted and another bound that contributes to pruning it."""


class RecoveryScope(NamedTuple):
    """The conditions under which a state counts as stuck. A stuck trace keeps them, so that it can be replayed."""

    without: tuple[str, ...] = ()
    """The titles of the steps that recovery may not take."""
    bounds: RecoveryBounds | None = None
    """None if the model was not analysed. Only declared and pruning bounds are then raised, and nothing is certain."""


UNRESTRICTED = RecoveryScope()
