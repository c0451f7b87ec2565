"""The result of a search: verdict, coverage, statistics and counterexamples."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import Enum
from typing import TYPE_CHECKING, Any, NamedTuple, Self

from ....models.language.diagnostics import Diagnostic, FailingRun, as_diagnostics, list_open_runs
from ....traces import Trace
from ....traces.display.model_values import format_keyword_call
from ...runtime.stop import StopReason
from ..counterexamples.finding import FindingKind
from ..start_state import StartState
from ..statistics import Level, ShardUsage
from .coverage import BranchSamples, Coverage, NetworkLevel
from .recovery import RecoveryResult
from .temporal import TemporalCoverage
from .workload import Workload

if TYPE_CHECKING:
    from ...plots.states import StateGraph

GraphFactory = Callable[[int, Sequence[str]], "StateGraph"]
"""Builder of a state graph, given a state limit and the properties to evaluate."""


class Verdict(str, Enum):  # noqa: UP042 (StrEnum would change what str() returns)
    """Outcome of a check. Each member equals its string value."""

    HOLDS = "holds"
    VIOLATED = "violated"
    INCONCLUSIVE = "inconclusive"


def describe_state_space(constraints: Sequence[str], any_messages: bool = False, consumed: Sequence[str] = ()) -> str:
    """Describe the bounded state space, including the constraints that pruned it."""
    bounds = "the bounds with any number of messages" if any_messages else "the bounds"
    if consumed:
        bounds += ", each delivered at most once"
    return " and ".join((f"the whole state space within {bounds}", *(f"the constraint {name}" for name in constraints)))


def describe_start(beginning: StartState | None) -> str:
    """Return a suffix such as `, starting from step 7 of lost.json`, or an empty string."""
    return f", starting from {beginning}" if beginning else ""


def describe_disabled(without: Sequence[str]) -> str:
    """Return a suffix such as `, without servers.heartbeat`, or an empty string."""
    return f", without {' and '.join(without)}" if without else ""


def describe_assumptions(assumptions: Sequence[str]) -> str:
    """Return a suffix such as `, assuming leases_end_first`, or an empty string."""
    return f", assuming {' and '.join(assumptions)}" if assumptions else ""


@dataclass(frozen=True)
class Usage:
    """The resources that a search used."""

    threads: int = 1
    memory: Mapping[str, int] = field(default_factory=dict)
    """Peak bytes allocated outside Python, by purpose."""
    collisions: float = 0.0
    """The probability that two distinct states had the same fingerprint."""
    shards: tuple[ShardUsage, ...] = ()
    """Usage per shard, for a search with checkpoints, disk storage or a cluster."""
    recovered: int = 0
    """The number of recoveries from a lost shard."""
    resumed: int = 0
    """The depth at which the search resumed, or 0."""
    checkpoint: int = 0
    """The depth of the last checkpoint, or 0."""


@dataclass(frozen=True)
class Violation:
    """A violated property and its counterexample."""

    name: str
    kind: FindingKind
    found: Trace | None
    """The counterexample, or None if the search stopped before reconstructing it."""
    shortest: bool = True
    """Whether no shorter counterexample exists at the same parameters."""
    follow_up: tuple[str, ...] = field(default=(), compare=False)
    """Arguments of `quorate check MODEL` that reproduce it, if they differ from those of the result."""
    requires: tuple[str, ...] = field(default=(), compare=False, kw_only=True)
    """The raised parameters whose next lower value, with the others unchanged, was searched in full without it."""

    @property
    def trace(self) -> Trace:
        """The counterexample. Raises: `ValueError` if `found` is None."""
        if self.found is None:
            raise ValueError(f"the search stopped before the counterexample to {self.name} was reconstructed")
        return self.found

    @property
    def length(self) -> int:
        """The number of steps after the initial state. Raises: `ValueError` if `found` is None."""
        return self.trace.length

    @property
    def takes(self) -> Mapping[str, Any]:
        """The counterexample's non-default parameters. Raises: `ValueError` if `found` is None."""
        protocol = self.trace.system.protocol
        defaults = type(protocol)().parameters
        return {name: value for name, value in protocol.parameters.items() if value != defaults[name]}


@dataclass(frozen=True)
class Doubt:
    """A reason that a result is no pass. `stop` is set if it is that a search did not finish."""

    reason: str
    stop: StopReason = StopReason.COMPLETED
    is_partial: bool = False
    """Whether the properties that hold are not in doubt, since the others are already marked."""
    is_vacuity: bool = False
    """Whether the search exercised nothing, which does not matter if it is only a part of a check."""
    trace: Trace | None = None
    lacks_progress: bool = False
    """Whether the model never does something that a pass requires, as opposed to a search that fell short."""
    has_failure: bool = False
    """Whether some run fails, although there may be no `trace` of it."""


class Standing(NamedTuple):
    """The members of a result that its open runs have replaced. They return if the user accepts those runs."""

    verdict: Verdict
    reason: str
    properties: Mapping[str, Verdict]
    unconfirmed: Trace | None


@dataclass(frozen=True)
class SearchResult:
    """The findings of a search, or of several together. It knows nothing of requests, commands or reports."""

    model: str
    """The name of the model."""
    parameters: Mapping[str, Any]
    """The parameters checked. With automatic bounds: the highest explored exhaustively, or those of the violation."""
    engine: str
    """`native`, `reference` or `symbolic`."""
    verdict: Verdict
    """*Holds* only if the bounded state space was explored exhaustively and the check was not vacuous."""
    reason: str
    """A one-line explanation of the verdict."""
    distinct_states: int
    """Distinct visited states that satisfy every constraint."""
    generated_states: int
    """Initial states and successors computed, including duplicates."""
    depth: int
    """States on the longest shortest path, including the initial state."""
    cut: Mapping[str, int]
    """The number of transitions pruned by each bound, and of states pruned by each constraint."""
    elapsed_seconds: float
    """Wall-clock time."""
    properties: Mapping[str, Verdict]
    """The verdict of each property: inconclusive if it is vacuous, or if the search stopped early."""
    violations: tuple[Violation, ...]
    """All violations found, at most one per property."""
    actions: Mapping[str, int]
    """The number of times each action, handler and fault was taken."""
    warnings: tuple[Diagnostic, ...] = ()
    """Caveats, such as an action that was never taken. Each has a `code`. Only one with a `run` prevents a pass."""
    symmetry: tuple[str, ...] = ()
    """The clusters and symbol classes to which symmetry reduction was applied."""
    constraints: tuple[str, ...] = ()
    """The constraints that pruned states."""
    assumptions: tuple[str, ...] = ()
    """The model's assumptions. Executions that violate one are not checked."""
    beginning: StartState | None = None
    """The start state, if given. Only states reachable from it are checked; counterexamples include its prefix."""
    without: tuple[str, ...] = ()
    """The steps that were disabled."""
    interrupted: bool = False
    """Whether a signal stopped the search."""
    exhaustive: bool = False
    """Whether the whole bounded state space was explored."""
    any_messages: bool = False
    """Whether the network was unbounded, with any order and loss. State counts then ignore messages."""
    consumed: tuple[str, ...] = field(default=(), kw_only=True)
    """The message classes that this network delivered at most once. It repeated all others any number of times."""
    must_not_repeat: tuple[str, ...] = field(default=(), kw_only=True)
    """Those of them whose repeats led to a counterexample that the protocol's own network does not allow."""
    has_queues: bool = field(default=False, kw_only=True, repr=False)
    """Internal: whether the protocol's own network is a `Fifo`."""
    bounded: str = ""
    """The reason for using a bounded network although an unbounded one was requested."""
    usage: Usage = field(default_factory=Usage)
    """Threads, memory, shards and the fingerprint collision probability."""
    coverage: Coverage | None = None
    """The bounds explored and sampled, if they were chosen automatically."""
    levels: tuple[Level, ...] = ()
    """Statistics for each breadth-first level."""
    draw: GraphFactory | None = field(default=None, compare=False)
    """The builder that `state_graph` calls."""
    stop_reason: StopReason = StopReason.COMPLETED
    """The event that ended the search; `reason` describes it for users."""
    recovery: tuple[RecoveryResult, ...] = ()
    """The coverage and outcome of each recovery goal that was checked."""
    design_rules: tuple[str, ...] = ()
    """The checked properties that are design rules. The others are guarantees."""
    temporal: TemporalCoverage | None = None
    """The fairness and bounds under which temporal properties were checked, if any were."""
    reached: frozenset[object] = field(default=frozenset(), compare=False, repr=False)
    """Internal: the watched branches that a single search took, and the unchecked design rules that it broke."""
    pruned: frozenset[str] = field(default=frozenset(), compare=False, repr=False, kw_only=True)
    """Internal: the bounds that pruned a step in any of the searches or walks."""
    samples: tuple[BranchSamples, ...] = field(default=(), compare=False, repr=False, kw_only=True)
    """Internal: the evidence for the lines that a single search ran."""
    faults: tuple[str, ...] = field(default=(), compare=False)
    """Descriptions of the covered Byzantine faults, sync points, backups and fault conditions."""
    unconfirmed: Trace | None = field(default=None, compare=False, repr=False)
    """A failing run that was neither confirmed nor ruled out, such as one that may rest on an undeclared limit."""
    standing: Standing | None = field(default=None, compare=False, repr=False, kw_only=True)
    """Internal: the verdict without the open runs, if they have replaced it."""
    doubts: tuple[Doubt, ...] = field(default=(), compare=False, repr=False)
    """Internal: the reasons that the verdict is not *holds*, apart from violations."""
    unexercised: tuple[str, ...] = field(default=(), compare=False, repr=False)
    """Internal: the properties whose witness no visited state satisfied."""
    workload: Workload | None = field(default=None, compare=False, kw_only=True)
    """The operations, elections and faults of the straight walks, in a check of real code."""

    def __post_init__(self) -> None:
        object.__setattr__(self, "warnings", as_diagnostics(self.warnings))

    def __bool__(self) -> bool:
        """Return whether the check has finished with *holds*, so that `assert check(model)` fails otherwise."""
        return self.verdict is Verdict.HOLDS and not self.interrupted

    def __repr__(self) -> str:
        return f"<{self._headline}>"

    @property
    def _headline(self) -> str:
        return f"{format_keyword_call(self.model, self.parameters.items())} {self.verdict.value}: {self.reason}"

    @property
    def network_level(self) -> NetworkLevel:
        """The network that was searched: `repeating` or `at-most-once`, which are unbounded, or the `declared` one."""
        if not self.any_messages:
            return "declared"
        return "at-most-once" if self.consumed else "repeating"

    @property
    def violation(self) -> Violation | None:
        """The first violation, if any. Ties between shortest counterexamples are broken by step order."""
        return self.violations[0] if self.violations else None

    @property
    def open_runs(self) -> list[FailingRun]:
        """The failing runs that may rest on something undeclared, and that make the result inconclusive."""
        return list_open_runs(self.warnings) if self.standing else []

    @property
    def has_unrefuted_run(self) -> bool:
        """Whether a run fails that is no violation, but is not ruled out either. An accepted one does not count."""
        return bool(self.open_runs or self.unconfirmed) or any(doubt.has_failure for doubt in self.doubts)

    @property
    def covered(self) -> str:
        """A description of the explored part of the state space."""
        searched = self.standing or self
        if not self.exhaustive:
            return f"part of the state space: {searched.reason}"
        if searched.verdict is Verdict.INCONCLUSIVE:
            return searched.reason
        seen = describe_state_space(self.constraints, self.any_messages, self.consumed)
        scope = describe_start(self.beginning) + describe_disabled(self.without)
        return seen + scope + describe_assumptions(self.assumptions)

    def with_violations(self, others: Sequence[Violation]) -> Self:
        """Return this violated result with the further violations that another search found."""
        added = {v.name: v for v in others if all(v.name != known.name for known in self.violations)}
        properties = {**self.properties, **dict.fromkeys(added, Verdict.VIOLATED)}
        return replace(self, violations=(*self.violations, *added.values()), properties=properties)


def collect_pruned(results: Iterable[SearchResult | None]) -> frozenset[str]:
    """Return the bounds that pruned a step in any of some results."""
    return frozenset(name for result in results if result is not None for name in result.pruned)
