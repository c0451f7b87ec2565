"""The kinds of searches and walks that a schedule asks for."""

from __future__ import annotations

from enum import Enum, StrEnum, auto


class Purpose(StrEnum):
    """The reason for a run. The value is its label in `check -v`, and has no other meaning."""

    INITIAL = "initial bounds"
    EXTENDED = "overtime"
    """The declared bounds again, with the extended budget."""
    LEAN_BOUNDS = "lean bounds"
    NETWORK_COMPARISON = "comparison of networks"
    NEAREST = "nearest bounds"
    LEADER_CHANGE = "change of leader"
    """A result prefers this search even if it had to lower another bound."""
    TOGETHER = "bounds together"
    ALONE = "one bound at a time"
    NEXT_SIZES = "next sizes"
    ROUNDS_AND_ITEMS = "rounds and items"
    FIVE_VOTERS = "five voters"
    SIZES_BETWEEN = "sizes between"
    HIGHER_BOUNDS = "higher bounds"

    WIDER_BOUNDS = "wider bounds"
    HIGH_BOUNDS = "high bounds"
    NEW_VALUES = "new values"
    LONG_WALKS = "long walks"
    BY_ROUNDS = "by rounds"
    GRADUAL_ROUNDS = "gradual rounds"
    HANDOVER = "handover"
    HARM = "harm of a broken rule"
    CHANGED_CODE = "changed code"
    LOWEST_BOUNDS = "lowest bounds"
    RANDOM_BOUNDS = "random bounds"
    ON_CLUSTER = "cluster"


class SearchKind(Enum):
    """The place of a search in its check."""

    INITIAL = auto()
    """It has the declared bounds."""
    SHORT_TURN = auto()
    """It has the declared bounds on the own network, before an unbounded attempt. Only a violation counts."""
    EXTENDED = auto()
    """It repeats an initial search that ran out of work, with the extended budget."""
    KNOWN = auto()
    """It stands for a finished search of the declared bounds that came before this check."""
    AFTER_UNBOUNDED_ATTEMPTS = auto()
    """It has the declared bounds on the protocol's own network, after the unbounded attempts have decided them."""
    NEAREST = auto()
    """It has the declared bounds, with one of them a step higher."""
    LEADING = auto()
    """It has other bounds, and the result may report it as the main search."""
    SIDE = auto()
    """It has other bounds, and only adds to the coverage."""
    DOUBLED = auto()
    """It only adds to the coverage of one range, far above the other searches."""
    LONG = auto()
    """It has lean bounds, and so much work that machine code for just these bounds pays."""


class SearchNetwork(Enum):
    """The network of a search."""

    OWN = auto()
    """The one that the protocol declares."""
    UNBOUNDED = auto()
    UNBOUNDED_ATTEMPT = auto()
    """The unbounded one, for a protocol whose own network may be cheaper or necessary, such as a `Fifo`.

    The own network then gets searches too. They keep their allowances, whatever the attempt has cost.
    """


class WalkKind(Enum):
    """The place of some walks in their check."""

    USUAL = auto()
    AFTER_BROKEN_RULE = auto()
    """They start where a design rule was broken."""
    SPARE = auto()
    """They only use a worker that would wait for the initial search, and count only if they find a violation.

    Their bounds must be covered by that search, so that its verdict is the same with or without them.
    """
    PACED = auto()
    """They keep pace with a search that has the extended budget."""
    ON_CLUSTER = auto()


class WalkEngine(Enum):
    """The engine that takes some walks."""

    EITHER = auto()
    NATIVE = auto()
    """They end without a result if it has no code for their bounds."""
    REFERENCE = auto()
    """They try the bounds that native walks had to lower."""


class BudgetAccount(Enum):
    """The budget that is charged for a run."""

    CHECK = auto()
    CHECK_IF_FINISHED = auto()
    """An unfinished run is free, and so leaves its allowance to the search on the protocol's own network."""
    UNBOUNDED_ATTEMPTS = auto()
    NONE = auto()
    """The run has a limit of its own, and the later runs get no less because of it."""


class FallbackCause(Enum):
    """The reason that a search on the unbounded network has to be repeated on a lower level."""

    NOT_APPLICABLE = auto()
    """The model or a spurious counterexample rules this level out. More work would not help."""
    TOO_MANY_STATES = auto()
    SLOW_ANALYSIS = auto()
    """The analysis of the processes used up the allowance before the search began."""
    LARGE_TABLES = auto()
    """Most states have a local state of their own, so the tables of local transitions only cost memory."""
