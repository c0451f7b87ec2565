"""The request that every entry point builds: the command line, `quorate.toml`, pytest and Python."""

from __future__ import annotations

from dataclasses import dataclass, replace
from enum import Enum, auto
from pathlib import Path

from ...traces import Source
from ..core import Limits, WalkOptions
from ..loading.model import ModelSpec
from ..strategies.exhaustive import Engine


class BoundsMode(Enum):
    """Whether a search stays within the protocol's parameters or raises them."""

    FIXED = auto()
    AUTOMATIC = auto()


class NetworkMode(Enum):
    """Treatment of the bounds on in-flight messages. `BOTH` searches without them first, then within them."""

    BOUNDED = auto()
    UNBOUNDED = auto()
    BOTH = auto()


@dataclass(frozen=True, kw_only=True)
class CheckRequest:
    """A user's options, with nothing decided yet. The default request is plain `quorate check MODEL`."""

    # Properties and behaviours to check
    properties: tuple[str, ...] | None = None
    waive: tuple[str, ...] = ()
    waive_rules: bool = False
    """Whether every design rule is waived. `list_phases` adds their names to `waive`."""
    never: str | None = None
    without: tuple[str, ...] = ()
    begin: Source | None = None
    deadlock: bool = False
    recovery: bool = False
    no_recovery: bool = False
    keep_going: bool = False
    expected: str = ""
    """A known violation, which must not hide others."""

    # Bounds
    explicit: frozenset[str] = frozenset()
    """The parameters that the user set."""
    preset: bool = False
    """Whether a named size or a mutant sets all parameters."""
    exactly: bool = False
    seconds: float | None = None
    seed: int = 0
    symmetry: bool = False
    walks: WalkOptions | None = None
    """Set to simulate instead of exploring."""

    # Limits
    max_depth: int | None = None
    max_states: int | None = None
    state_limit: int | None = None
    """A limit on each search that, unlike `max_states`, affects neither the bounds nor the network."""
    time_limit: float | None = None
    memory_limit: int | None = None
    since: float | None = None
    """The `time.monotonic` from which time counts; by default the start of the check."""

    # Resources
    engine: Engine = "auto"
    threads: int | None = None
    no_cache: bool = False
    hash_seed: int = 0
    checkpoint: str | Path | None = None
    resume: bool = False
    disk: str | Path | None = None
    cluster: str | None = None
    shards: int | None = None

    # Choices that the signatures of the Python functions make; None leaves them to the planner
    bounds: BoundsMode | None = None
    network: NetworkMode | None = None
    is_brief: bool = False
    """Whether only the verdict matters, so that no trace is shrunk and no search is repeated for a warning."""
    is_auxiliary: bool = False
    """Whether it serves a proof or another check, and so looks neither for vacuity nor beyond the model's types."""

    def for_model(self, model: ModelSpec) -> CheckRequest:
        """Return this request with the bounds and start state that a model specification names."""
        named = replace(self, explicit=frozenset(model.parameters), preset=model.names_all_bounds, begin=model.begin)
        is_restricted = self.no_recovery or self.walks or self.properties or self.never
        return replace(named, recovery=True) if model.is_stuck_mutant and not is_restricted else named

    def with_limits(self, limits: Limits | None) -> CheckRequest:
        """Return this request with `limits` in place of its own."""
        limits = limits or Limits()
        return replace(
            self,
            max_depth=limits.depth,
            max_states=limits.states,
            time_limit=limits.seconds,
            memory_limit=limits.memory,
            since=limits.since,
        )
