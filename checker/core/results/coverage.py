"""Coverage of a search with automatic bounds."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from enum import Enum
from typing import Any, Final, Literal, NamedTuple, get_args

from ....models.language import Protocol
from ....traces.display.model_values import format_bounds
from ...semantics import State

Parameters = Mapping[str, Any]
"""A value for each parameter of a protocol, and the size of each cluster."""


NetworkLevel = Literal["repeating", "at-most-once", "declared"]
"""The networks that a search can use. Each has all executions of the next."""


def includes(level: NetworkLevel, other: NetworkLevel) -> bool:
    """Return whether a level of the network has all executions of another."""
    levels = get_args(NetworkLevel)
    return levels.index(level) <= levels.index(other)


class Unbounded(Enum):
    """The value of a message bound when the network is unbounded."""

    any = "any"


ANY: Final = Unbounded.any


@dataclass(frozen=True)
class PartialSearch:
    """A search other than the main one."""

    changed: Parameters
    """The parameters that differ from `Coverage.seen`."""
    distinct_states: int
    depth: int
    network_level: NetworkLevel = "declared"


@dataclass(frozen=True)
class RunSummary:
    """One search or batch of walks of a check, and how it ended."""

    kind: str
    """`search` or `walks`."""
    purpose: str
    parameters: Parameters
    required: bool
    """Whether a pass needs it."""
    outcome: str
    network_level: NetworkLevel = "declared"


class BranchSamples(NamedTuple):
    """The states from which machine code first took each branch of a protocol, with the title of the step."""

    protocol: Protocol
    steps: tuple[tuple[State, str], ...]


class SearchCost(NamedTuple):
    """The nominal seconds and the distinct states of a finished search."""

    seconds: float
    states: int


@dataclass(frozen=True)
class Coverage:
    """The bounds that were explored exhaustively, partially, and by random walks."""

    given: Parameters
    """The initial bounds."""
    seen: Parameters | None
    """The highest exhaustively explored bounds, or None if no search completed."""
    begun: tuple[PartialSearch, ...]
    """Partial searches, which guarantee nothing about unvisited states."""
    walked: int
    """The number of random-walk steps."""
    widest: Parameters
    """The highest bounds that random walks used."""
    next: Parameters
    """The next value of each bound whose increase would add states."""
    untried: tuple[str, ...]
    """The bounds in `next` that were never raised."""
    fixed: tuple[str, ...]
    """Parameters that are not raised because the model's code reads them."""
    on_cluster: int = 0
    """The number of random-walk steps taken on a cluster."""
    cluster_sizes: Mapping[str, tuple[int, ...]] = field(default_factory=dict)
    """The numbers of processes that a check simulated, for each cluster whose size can change."""
    minimum_met: bool = False
    """Whether the initial bounds were explored and the other required searches finished."""
    also_explored: tuple[PartialSearch, ...] = ()
    """Exhaustive searches that `seen` does not cover, such as those of another cluster size."""
    simulated_only: Parameters | None = None
    """The bounds that allow a change of leader, if they have too many states to explore exhaustively."""
    unraised: tuple[str, ...] = ()
    """The parameters that could add states, but are `fixed` or have a next value that the model does not support."""
    unlimited: tuple[str, ...] = ()
    """The crash counts that are `ANY` in `seen`."""
    reached: Mapping[object, Parameters] = field(default_factory=dict, compare=False, repr=False)
    """Internal: the bounds of the first run that took each step, or had an item in `Result.reached`."""
    samples: tuple[BranchSamples, ...] = field(default=(), compare=False, repr=False, kw_only=True)
    """Internal: those of all runs."""
    up_to: tuple[str, ...] = ()
    """The parameters of which a search also covers every lower value. Others are covered only at their own."""
    runs: tuple[RunSummary, ...] = field(default=(), compare=False, repr=False)
    """Every search and batch of walks, in the order of the schedule."""
    literals: tuple[str, ...] = ()
    """The bounds that could add states, but are literals in the model, such as `Crash(times=1)`."""
    left_out: tuple[str, ...] = ()
    """The usual work of a default check that a limit, a fallback or a fixed parameter removed."""
    passes_with: Parameters | None = None
    """If the initial bounds are too large, the highest lower ones at which the properties hold."""
    walked_beyond: int = 0
    """The steps of those walks whose bounds no exhaustive search covers."""
    reasons: Mapping[str, str] = field(default_factory=dict)
    """The reason for which each parameter or cluster that is not raised keeps its value."""
    network_level: NetworkLevel = field(default="declared", kw_only=True)
    """The network of the search that has covered `seen`."""
    any_operations: PartialSearch | None = field(default=None, kw_only=True)
    """The search that covers `linearizable` for any number of operations, with all its other parameters."""
    roles: Mapping[str, tuple[str, ...]] = field(default_factory=dict, compare=False, repr=False, kw_only=True)
    """Internal: the parameters that were recognised as the voters, the rounds and so on, by the name of each role."""
    on_messages: tuple[str, ...] = field(default=(), compare=False, repr=False)
    """Internal: the parameters that only bound messages."""
    passed: tuple[tuple[Parameters, NetworkLevel], ...] = field(default=(), compare=False, repr=False, kw_only=True)
    """Internal: the bounds and the network of each exhaustive search that found no violation."""
    sparse: Mapping[str, tuple[int, ...]] = field(default_factory=dict, compare=False, repr=False, kw_only=True)
    """Internal: the values that ran, of each parameter with a gap below `widest` that no higher value covers."""
    is_found_by_walks: bool = field(default=False, compare=False, repr=False)
    """Internal: whether random walks found a violation."""
    has_extended_budget: bool = field(default=False, compare=False, repr=False, kw_only=True)
    """Internal: whether the search at the declared bounds went on beyond the usual budget."""
    initial_cost: SearchCost | None = field(default=None, compare=False, repr=False, kw_only=True)
    """Internal: that of the search at the declared bounds, if it has finished on a network that repeats messages."""
    spent_seconds: float = field(default=0.0, compare=False, repr=False, kw_only=True)
    """Internal: the nominal seconds of the budget that the required runs have used."""

    def format_widest(self, names: Iterable[str] | None = None) -> str:
        """Format the highest bounds of the walks, to follow "up to". With a gap below it, a bound lists its values."""
        if names is None:
            names = self.widest
        shown = []
        for name in names:
            if name in self.sparse:
                shown.append(f"{name}={','.join(map(str, self.sparse[name]))}")
            else:
                shown.append(format_bounds({name: self.widest[name]}))
        return " ".join(shown)

    @property
    def complete(self) -> bool:
        """Whether the search was exhaustive and higher bounds would add no states."""
        return self.is_final and not self.unraised and not self.literals

    @property
    def is_final(self) -> bool:
        """Whether the search was exhaustive and no bound is left to raise, so that more time would not help."""
        return self.seen is not None and not self.next
