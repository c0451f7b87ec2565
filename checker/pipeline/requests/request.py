"""The request that every entry point builds: the command line, `quorate.toml`, pytest and Python."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from enum import Enum, auto
from pathlib import Path
from typing import Annotated, get_args, get_origin, get_type_hints

from ....traces import Source
from ...core import Limits, WalkOptions
from ...loading.model import ModelSpec
from ...strategies.exhaustive import Engine
from .options import (
    Choice,
    Duration,
    FirstSearch,
    Folder,
    Integer,
    Memory,
    Option,
    Stronger,
    Switch,
    Text,
    Texts,
    Topic,
)


class BoundsMode(Enum):
    """Whether a search stays within the protocol's parameters or raises them."""

    FIXED = auto()
    AUTOMATIC = auto()


class NetworkMode(Enum):
    """Treatment of the bounds on in-flight messages. `BOTH` searches without them first, then within them."""

    BOUNDED = auto()
    UNBOUNDED = auto()
    BOTH = auto()


class Origin(Enum):
    """The entry point at which a user wrote a request. Advice uses the same syntax."""

    COMMAND_LINE = auto()
    CONFIGURATION = auto()
    PYTHON = auto()


@dataclass(frozen=True, kw_only=True)
class CheckRequest:
    """A user's options, with nothing decided yet. The default request is plain `quorate check MODEL`."""

    # The options, in the order in which a printed command has them
    exactly: Annotated[
        bool,
        Option(
            "--exactly",
            Switch(),
            Topic.BOUNDS,
            "Search only the bounds that you set and the defaults of the others, also on messages.",
            stronger=Stronger.IF_FALSE,
        ),
    ] = False
    any_messages: Annotated[
        bool,
        Option(
            "--any-messages",
            Switch(),
            Topic.BOUNDS,
            "Use the unbounded network where possible, also with --exactly or --size.",
            stronger=Stronger.IF_TRUE,
        ),
    ] = False
    symmetry: Annotated[
        bool,
        Option(
            "--symmetry",
            Switch(),
            Topic.SEARCH,
            "Apply symmetry reduction to interchangeable processes and symbols.",
            stronger=Stronger.ALWAYS,
        ),
    ] = False
    deadlock: Annotated[
        bool, Option("--deadlock", Switch(), Topic.PROPERTIES, "Report deadlocks.", stronger=Stronger.IF_TRUE)
    ] = False
    recovery: Annotated[
        bool,
        Option(
            "--recovery",
            Switch(),
            Topic.PROPERTIES,
            "Check the recovery goals, also with --exactly or --property.",
            stronger=Stronger.IF_TRUE,
        ),
    ] = False
    no_recovery: Annotated[
        bool,
        Option(
            "--no-recovery",
            Switch(),
            Topic.PROPERTIES,
            "Skip the recovery goals.",
            stronger=Stronger.IF_FALSE,
        ),
    ] = False
    seconds: Annotated[
        float | None,
        Option(
            "--time",
            Duration(),
            Topic.BOUNDS,
            "Go on at ever higher bounds until this time is over: 90 (s), 5m, 2h.",
        ),
    ] = None
    properties: Annotated[
        tuple[str, ...] | None,
        Option(
            "--property",
            Texts("NAME"),
            Topic.PROPERTIES,
            "Check only this property; may be repeated. Default: all except lemmas.",
            plural_key="properties",
        ),
    ] = None
    waive: Annotated[
        tuple[str, ...],
        Option(
            "--waive",
            Texts("NAME"),
            Topic.PROPERTIES,
            "Skip a design rule, never a guarantee. Repeatable.",
            stronger=Stronger.IF_FEWER,
        ),
    ] = ()
    waive_rules: Annotated[
        bool, Option("--waive-rules", Switch(), Topic.PROPERTIES, "Skip every design rule.", stronger=Stronger.IF_FALSE)
    ] = False
    """`list_phases` adds their names to `waive`."""
    never: Annotated[
        str | None,
        Option(
            "--never",
            Text("EXPRESSION"),
            Topic.PROPERTIES,
            "Search for a state in which a model expression is true: "
            "'any(s.role is Role.LEADER for s in self.servers)'. Other properties are checked only with --property.",
        ),
    ] = None
    without: Annotated[
        tuple[str, ...],
        Option(
            "--without",
            Texts("STEP"),
            Topic.MODEL,
            "Disable an action, handler or fault, named as in the report's list of actions; may be repeated.",
            stronger=Stronger.IF_FEWER,
        ),
    ] = ()
    keep_going: Annotated[
        bool,
        Option(
            "--all",
            Switch(),
            Topic.PROPERTIES,
            "Continue after a violation and report one per property.",
            stronger=Stronger.ALWAYS,
        ),
    ] = False
    seed: Annotated[int, Option("--seed", Integer(), Topic.SEARCH, "Random seed for automatic bounds and walks.")] = 0
    max_depth: Annotated[
        int | None,
        Option(
            "--max-depth",
            Integer(1),
            Topic.LIMITS,
            "Stop the search at the given bounds at paths of N states, inconclusively if there are longer ones.",
            stronger=Stronger.IF_HIGHER,
            first_search=FirstSearch.OWN_NETWORK,
        ),
    ] = None
    max_states: Annotated[
        int | None,
        Option(
            "--max-states",
            Integer(1),
            Topic.LIMITS,
            "Stop the search at the given bounds after N distinct states.",
            stronger=Stronger.IF_HIGHER,
            first_search=FirstSearch.OWN_NETWORK,
        ),
    ] = None
    state_limit: Annotated[
        int | None,
        Option(
            "--state-limit",
            Integer(1),
            Topic.LIMITS,
            "Stop each search after N distinct states.",
            stronger=Stronger.IF_HIGHER,
        ),
    ] = None
    time_limit: Annotated[
        float | None,
        Option(
            "--time-limit",
            Duration(),
            Topic.LIMITS,
            "Stop after this time: 90 (s), 5m, 2h.",
            stronger=Stronger.IF_HIGHER,
        ),
    ] = None
    memory_limit: Annotated[
        int | None,
        Option(
            "--memory-limit", Memory(), Topic.LIMITS, "Stop at this memory use: 500M, 2G.", stronger=Stronger.IF_HIGHER
        ),
    ] = None
    engine: Annotated[
        Engine,
        Option(
            "--engine",
            Choice(get_args(Engine)),
            Topic.SEARCH,
            "Search the given bounds with native, which compiles the model, or reference, which runs it in Python.",
            stronger=Stronger.ALWAYS,
            first_search=FirstSearch.OWN_NETWORK,
        ),
    ] = "auto"
    threads: Annotated[
        int | None,
        Option(
            "--threads", Integer(1, 1024), Topic.SEARCH, "Native threads. Default: all cores.", stronger=Stronger.ALWAYS
        ),
    ] = None
    no_cache: Annotated[
        bool,
        Option(
            "--no-cache",
            Switch(),
            Topic.SEARCH,
            "Disable the on-disk cache of compiled models.",
            stronger=Stronger.ALWAYS,
        ),
    ] = False
    hash_seed: Annotated[
        int,
        Option(
            "--hash-seed",
            Integer(0, 2**63 - 1),
            Topic.SEARCH,
            "Seed of the state fingerprints. A second run with another seed has independent collisions.",
            stronger=Stronger.ALWAYS,
        ),
    ] = 0
    checkpoint: Annotated[
        str | Path | None,
        Option(
            "--checkpoint",
            Folder(),
            Topic.SCALE,
            "Save a checkpoint in FOLDER after each search level.",
            stronger=Stronger.ALWAYS,
            first_search=FirstSearch.ANY_NETWORK,
        ),
    ] = None
    resume: Annotated[
        bool, Option("--resume", Switch(), Topic.SCALE, "Resume from the last --checkpoint.", stronger=Stronger.ALWAYS)
    ] = False
    disk: Annotated[
        str | Path | None,
        Option(
            "--disk",
            Folder(),
            Topic.SCALE,
            "Spill states to FOLDER when memory or --memory-limit runs out.",
            stronger=Stronger.ALWAYS,
            first_search=FirstSearch.ANY_NETWORK,
        ),
    ] = None
    cluster: Annotated[
        str | None,
        Option(
            "--cluster",
            Text("ADDRESS"),
            Topic.SCALE,
            "Run on a Ray cluster: HOST:PORT, ray://HOST:PORT, auto (already running here) or local (start one).",
        ),
    ] = None
    shards: Annotated[
        int | None,
        Option(
            "--shards",
            Integer(1, 1024),
            Topic.SCALE,
            "Partition the state space across N cluster processes. Default: one per machine.",
            stronger=Stronger.ALWAYS,
            first_search=FirstSearch.ANY_NETWORK,
        ),
    ] = None

    # What the model's name, the command and the clock add
    begin: Source | None = None
    expected: str = ""
    """A known violation, which must not hide others."""
    explicit: frozenset[str] = frozenset()
    """The parameters that the user set."""
    preset: bool = False
    """Whether a named size or a mutant sets parameters."""
    walks: WalkOptions | None = None
    """Set to simulate instead of exploring."""
    since: float | None = None
    """The `time.monotonic` from which time counts; by default the start of the check."""
    origin: Origin = field(default=Origin.COMMAND_LINE, compare=False)

    # Choices that the signatures of the Python functions make; None leaves them to the planner
    bounds: BoundsMode | None = None
    network: NetworkMode | None = None
    pinned: frozenset[str] = frozenset()
    """The parameters that automatic bounds leave as they are."""
    is_first: bool = False
    """Whether it is the check at the given bounds, after whose pass the default check goes on."""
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


def _list_options() -> dict[str, Option]:
    hints = get_type_hints(CheckRequest, include_extras=True)
    return {name: get_args(hint)[1] for name, hint in hints.items() if get_origin(hint) is Annotated}


OPTIONS: Mapping[str, Option] = _list_options()
"""The option that each field of a request declares."""
