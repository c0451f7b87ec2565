"""The state graph on which temporal properties are checked, and the breadth-first search that builds it."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Sequence
from typing import Protocol

from ...traces import Moment
from ..runtime.stop import LimitExceeded, Stop
from ..semantics import Cut, Outcome, PropertyFailed, State, Step, StepFailed
from ..semantics.temporal import Atom, TemporalSpecification
from .counterexamples.finding import Finding, Findings, failed_step
from .failures import SelfCheckFailed
from .limits import Limits
from .results.growing_network import unbounded_network
from .results.vacuity import no_initial_state
from .statistics import Statistics

LABEL_AT = 32
"""Bit offset of an edge's label. The bits below hold its target."""

PRUNED = (1 << LABEL_AT) - 1
"""The target of a step that is enabled but leaves the bounds, and the mask that selects a target."""

# Bits of a node's mark.
GOAL = 1
PREMISE = 2
OUTSIDE = 4
"""The state violates a constraint, so it has no edges and belongs to no behaviour."""


class Cells(Protocol):
    """An array of 64-bit integers."""

    def __getitem__(self, index: int, /) -> int: ...
    def __setitem__(self, index: int, value: int, /) -> None: ...


class PredicateFailed(Exception):
    """A predicate raised an exception in the state `node`."""

    def __init__(self, node: int, failure: PropertyFailed) -> None:
        super().__init__(str(failure))
        self.node = node
        self.failure = failure


class Edges(ABC):
    """The part of a state graph that the cycle search reads.

    The first nodes are the `initial` ones. The edges of node `n` are `edges[offsets[n]:offsets[n + 1]]`, and their
    labels index `steps`.
    """

    specification: TemporalSpecification
    steps: dict[int, Step]
    initial: int
    offsets: Cells
    edges: Cells
    marks: Cells

    @abstractmethod
    def __len__(self) -> int:
        """Return the number of nodes."""

    def edges_of(self, node: int) -> list[tuple[int, int]]:
        """Return the label and target of each edge of a node."""
        edges = (self.edges[number] for number in range(self.offsets[node], self.offsets[node + 1]))
        return [(edge >> LABEL_AT, edge & PRUNED) for edge in edges]


class LabelledGraph(Edges):
    """The reachable states and the steps that change them, without any reduction.

    Nodes are numbered in breadth-first order. `poll` raises an exception to cancel the work.
    """

    def __init__(
        self, specification: TemporalSpecification, statistics: Statistics, findings: Findings, poll: Callable[[], None]
    ) -> None:
        self.specification = specification
        self.system = specification.system
        self.statistics = statistics
        self.steps = {}
        self.initial = 0
        self._findings = findings
        self._poll = poll

    @abstractmethod
    def state(self, node: int) -> State:
        """Return the state of a node."""

    @abstractmethod
    def parent(self, node: int) -> int:
        """Return the predecessor of a node on a shortest path, or -1 for an initial one."""

    @abstractmethod
    def mark(self, atom: Atom, nodes: range, bit: int, value: bool = True) -> int:
        """Set `bit` exactly on the nodes where the predicate has `value`, and count them. Skip `OUTSIDE` nodes.

        Raises: `PredicateFailed`.
        """

    @abstractmethod
    def _add_node(self, state: State, parent: int) -> int:
        """Return the node of a state, which is added if it is new."""

    @abstractmethod
    def _expand(self, nodes: range) -> int:
        """Add the edges of one or more of the first nodes, and return the next node to expand."""

    def build(self, limits: Limits) -> None:
        """Explore the state space. Raises: `LimitExceeded`, `StopSearch`, `PredicateFailed`, `ModelError`."""
        self._successors(-1)
        self.initial = len(self)
        level, statistics = range(self.initial), self.statistics
        while count := self._apply_constraints(level):
            if statistics.depth == limits.depth:
                raise LimitExceeded(Stop.at_depth(limits.depth))
            statistics.distinct += count
            statistics.start_level(count, statistics.distinct)
            if statistics.depth.bit_count() == 1 and not self.marks[level.start] & OUTSIDE:
                statistics.unbounded = statistics.unbounded or unbounded_network(self.system, self.state(level.start))
            while level:
                statistics.frontier = len(level)
                self._poll()
                limits.check(statistics)
                level = range(self._expand(level), level.stop)
            level = range(level.stop, len(self))
        while level:
            level = range(self._expand(level), level.stop)
        if not statistics.depth and not self._findings.found:
            raise no_initial_state(self.system)

    def label_expiries(self) -> None:
        """Give the expiries of different timers in one field different labels, once the graph is built."""
        expiries = {label for label, step in self.steps.items() if step.title in self.specification.expiries}
        labels: dict[Step, int] = {}
        for node in range(len(self)):
            self._poll()
            state = None
            for at, (label, target) in enumerate(self.edges_of(node), self.offsets[node]):
                if label in expiries:
                    state = state or self.state(node)
                    step = self.specification.with_timer(state, self.steps[label])
                    self.steps[labels.setdefault(step, len(self.steps))] = step
                    self.edges[at] = labels[step] << LABEL_AT | target

    def _apply_constraints(self, level: range) -> int:
        """Mark the states that a constraint excludes, and count the others."""
        count = len(level)
        for name in self.system.shape.constraints:
            if excluded := self.mark(Atom(name), level, OUTSIDE, value=False):
                self.statistics.cut[name] += excluded
                count -= excluded
        return count

    def _successors(self, node: int) -> list[tuple[Step, int]]:
        """Expand a node, or -1 for the initial states, on the reference engine. Return its steps and their targets."""
        before = None if node < 0 else self.state(node)
        successors = []
        for step, tried in self.specification.attempts(before):
            if isinstance(tried, Outcome):
                self.statistics.generated += 1
                if before:  # an initial step is no action
                    self.statistics.actions[step.title] += 1
                if tried.state != before:
                    successors.append((step, self._add_node(tried.state, node)))
                continue
            if isinstance(tried, Cut):
                self.statistics.cut[tried.bound] += 1
            else:
                self._report(tried, node, before)
            successors.append((step, PRUNED))
        return successors

    def _report(self, failed: StepFailed, node: int, before: State | None) -> None:
        finding: Finding = failed_step(failed, before)
        self._findings.report(finding, lambda: map(self.state, self.path_to(node)))

    def _evaluate(self, atom: Atom, node: int) -> bool:
        """Evaluate a predicate on the reference engine."""
        try:
            return self.specification.holds(atom, self.state(node))
        except PropertyFailed as failure:
            raise PredicateFailed(node, failure) from failure

    def path_to(self, node: int) -> list[int]:
        """Return the nodes of a shortest path from an initial state."""
        path = []
        while node >= 0:
            path.append(node)
            node = self.parent(node)
        return path[::-1]

    def moments(self, path: Sequence[int], labels: Iterable[int] = ()) -> tuple[Moment, ...]:
        """Return the steps along a path. Where several lead to the next node, prefer the one in `labels`.

        Raises: `SelfCheckFailed` if the reference engine has no such step.
        """
        moments: list[Moment] = []
        preferred = iter([None, *(self.steps[label]._replace(is_optional=False) for label in labels)])
        for node in path:
            state, wanted = self.state(node), next(preferred, None)
            attempts = self.system.attempts(moments[-1].state if moments else None)
            steps = [Moment.of(s, o) for s, o in attempts if isinstance(o, Outcome) and o.state == state]
            if not steps:
                raise SelfCheckFailed(f"no step leads to the next state of the counterexample, {state}")
            moments.append(next((candidate for candidate in steps if candidate.step == wanted), steps[0]))
        return tuple(moments)
