"""The inputs of a recovery check besides the model and the goal."""

from __future__ import annotations

from typing import NamedTuple

from ..raised_states import StoredBounds


class RecoveryBounds(NamedTuple):
    """The parameters that can hinder recovery, as an analysis of the model's IR finds them."""

    silent: frozenset[str]
    """The integer parameters that can disable or change a step without pruning it, as in a guard or an argument."""
    counters: frozenset[str]
    """Those that bound a counter or a log. Raising another, such as the size of a batch or a pool, could hide a bug."""
    symbols: frozenset[str]
    """The numbers of symbols."""
    behind: frozenset[tuple[str, str]]
    """Pairs of a cluster or derived bound under which pruned steps are counted, and a bound to raise for it."""
    thresholds: frozenset[str] = frozenset()
    """The numbers of Byzantine processes and the quorums that follow from them, which are never raised."""
    on_senders: frozenset[str] = frozenset()
    """The silent bounds that can stop a process from sending without pruning its action."""
    stored: StoredBounds | None = None
    limits: frozenset[str] = frozenset()
    """The limits of the design, and the parameters that they are derived from."""
    enforced: frozenset[str] = frozenset()
    """The parameters that may be such limits, so that a pass has to say if it raises them."""
    yielding: frozenset[str] = frozenset()
    """The bounds that do nothing but prune, and so may rise if a `@fits` method ties them to another."""


class RecoveryScope(NamedTuple):
    """The conditions under which a state counts as stuck. A stuck trace keeps them, so that it can be replayed."""

    without: tuple[str, ...] = ()
    """The titles of the steps that recovery may not take."""
    bounds: RecoveryBounds | None = None
    """None if the model was not analysed. Only declared and pruning bounds are then raised, and nothing is certain."""


UNRESTRICTED = RecoveryScope()
