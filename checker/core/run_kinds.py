"""The kinds of searches and walks that a schedule asks for."""

from __future__ import annotations

from enum import Enum, auto


class SearchKind(Enum):
    """The place of a search in its check."""

    INITIAL = auto()
    """It has the declared bounds."""
    OVERTIME = auto()
    """It repeats an initial search that ran out of work."""
    AFTER_TRIALS = auto()
    """It has the declared bounds on the protocol's own network, after the trials have decided them."""
    NEAREST = auto()
    """It has the declared bounds, with one of them a step higher."""
    LEADING = auto()
    """It has other bounds, and the result may report it as the main search."""
    SIDE = auto()
    """It has other bounds, and only adds to the coverage."""


class SearchNetwork(Enum):
    """The network of a search."""

    OWN = auto()
    """The one that the protocol declares."""
    UNBOUNDED = auto()
    TRIAL = auto()
    """The unbounded one, where the protocol's own may be cheaper, and so keeps its allowance whatever this costs."""


class WalkKind(Enum):
    """The place of some walks in their check."""

    USUAL = auto()
    AFTER_BROKEN_RULE = auto()
    """They start where a design rule was broken."""
    SPARE = auto()
    """They only use a worker that would wait for the initial search, and count only if they find a violation.

    Their bounds must be covered by that search, so that its verdict is the same with or without them.
    """
    BESIDE_OVERTIME = auto()
    """They keep pace with a search in overtime."""
    ON_CLUSTER = auto()


class WalkEngine(Enum):
    """The engine that takes some walks."""

    EITHER = auto()
    NATIVE = auto()
    """They end without a result if it has no code for their bounds."""
    REFERENCE = auto()
    """They try the bounds that native walks had to lower."""


class Payer(Enum):
    """The budget from which the cost of a run is taken."""

    CHECK = auto()
    CHECK_IF_FINISHED = auto()
    """Otherwise the run leaves its allowance to the search on the protocol's own network."""
    TRIALS = auto()
    NOBODY = auto()
