"""The search for a fair cycle that violates a temporal formula."""

from __future__ import annotations

from array import array
from collections.abc import Iterator, Mapping
from itertools import accumulate, pairwise
from typing import NamedTuple

from .....models.language.temporal import Operator
from ....core import SelfCheckFailed
from ....core.labelled_graph import GOAL, OUTSIDE, PREMISE, PRUNED, Edges
from ....semantics.temporal import Condition
from ..base.linker import Kernel
from ..base.memory import Region, RegionAllocator
from .extended_graph import ExtendedGraph
from .kernels import components as kernels
from .kernels.components import ALLOWED, ANY_ACCEPTING, GIVEN_NODE, STRONG, TALLY_CELLS, WAS_PENDING, WAS_PRUNED
from .state_graph import NativeGraph

# Sets of nodes, as truth tables over their marks.
EVERY = sum(1 << mark for mark in range(OUTSIDE))
NOT_GOAL = sum(1 << mark for mark in range(OUTSIDE) if not mark & GOAL)
WITH_PREMISE = sum(1 << mark for mark in range(OUTSIDE) if mark & PREMISE)

_PURPOSE = "components"


class Pattern(NamedTuple):
    """The behaviours to search for, as the sets of nodes that the kernels' control array describes."""

    allowed: int
    accepting: int
    trigger: int
    entry: int

    @classmethod
    def violating(cls, operator: Operator, has_premise: bool, is_pending: bool) -> Pattern:
        """Return the behaviours that violate a formula. `is_pending` says whether they start with its obligation."""
        if has_premise:
            trigger = WITH_PREMISE
        elif operator is Operator.EVENTUALLY:
            trigger = 0
        else:
            trigger = EVERY
        allowed = EVERY if operator is Operator.EVENTUALLY_ALWAYS else NOT_GOAL
        return cls(allowed, NOT_GOAL, trigger, EVERY if is_pending else trigger)


class LassoPath(NamedTuple):
    """The nodes of a lasso, the labels of the edges between them, and the position to which the last node returns."""

    nodes: list[int]
    labels: list[int]
    loop: int


class CycleSearch:
    """Queries on a complete graph. They run in `program`, or as Python if the reference engine built the graph."""

    def __init__(self, graph: Edges, memory: RegionAllocator, program: Mapping[str, Kernel] | None) -> None:
        self._graph, self._memory, self._program = graph, memory, program
        rows: dict[Condition, int] = {}
        self._rows_of = [
            [rows.setdefault(fairness, TALLY_CELLS * len(rows)) for fairness in graph.specification.conditions(step)]
            for _, step in sorted(graph.steps.items())
        ]
        starts = accumulate(map(len, self._rows_of), initial=len(self._rows_of) + 1)
        flags = (kernels.OPTIONAL * step.is_optional for _, step in sorted(graph.steps.items()))
        entries = (row + flag for own, flag in zip(self._rows_of, flags, strict=True) for row in own)
        self._conditions = self._allocate([*starts, *entries])
        self._tallies = memory.take(TALLY_CELLS * len(rows) + 1, _PURPOSE)
        for condition, row in rows.items():
            self._tallies.cells[row + STRONG] = condition.declaration.strong
        self._control = memory.take(kernels.CONTROL_CELLS, _PURPOSE)
        self._control.write(kernels.NODES, [len(graph), graph.initial])
        self._component = memory.take(len(graph), _PURPOSE)
        self._seen = memory.take(2 * len(graph), _PURPOSE)
        self._work = memory.take(kernels.WORK_CELLS * len(graph), _PURPOSE)
        self._any_fair: Region | None = None
        self._cancellation: BaseException | None = None

    def _allocate(self, values: list[int]) -> Region:
        region = self._memory.take(len(values), _PURPOSE)
        region.cells[:] = memoryview(array("q", values))
        return region

    def cancel(self, why: BaseException) -> None:
        """Make the current query, which may run in another thread, raise `why`."""
        self._cancellation = why
        self._control.cells[kernels.CANCELLED] = 1

    def close(self) -> None:
        """Free the memory of the queries."""
        regions = self._conditions, self._tallies, self._control, self._component, self._seen, self._work
        for region in filter(None, (*regions, self._any_fair)):
            self._memory.free(region, _PURPOSE)

    def _call(self, kernel: Kernel, *arguments: Region | int) -> int:
        graph = self._graph
        if self._program is not None and isinstance(graph, NativeGraph | ExtendedGraph):
            result = self._program[kernel.__name__](self._control, *graph.regions.values(), *arguments)
        else:
            arrays = (argument.cells if isinstance(argument, Region) else argument for argument in arguments)
            result = kernel(self._control.cells, graph.offsets, graph.edges, graph.marks, *arrays)
        if self._cancellation is not None:
            raise self._cancellation
        return result

    def _find_components(self, pattern: Pattern, component: Region) -> int:
        self._control.write(ALLOWED, list(pattern))
        return self._call(kernels.find_components, self._conditions, self._tallies, component, self._seen, self._work)

    def _find_prefix(self, pattern: Pattern, component: Region) -> int:
        self._control.write(ALLOWED, list(pattern))
        return self._call(kernels.find_prefix, component, self._seen, self._work)

    def find_lasso(self, pattern: Pattern) -> LassoPath | None:
        """Return a fair behaviour that matches the pattern, with a shortest path to its component, or None."""
        if not self._find_components(pattern, self._component):
            return None
        item = self._find_prefix(pattern, self._component)
        if item < 0:
            return None
        prefix = [predecessor >> 1 for predecessor in self._predecessors(item)]
        edges = [*self._edges_along(prefix), *self._find_cycle(prefix[-1])]
        return LassoPath([prefix[0], *(to for _, to in edges)], [label for label, _ in edges], len(prefix) - 1)

    def fair_nodes(self) -> list[int]:
        """Return the nodes of the fair components that the last `find_lasso` found."""
        return [node for node in range(len(self._graph)) if self._component.cells[node] > 0]

    def pending_nodes(self, pattern: Pattern) -> list[int]:
        """Return the nodes that a behaviour reaches with its obligation pending. This discards the fair components."""
        self._component.cells[:] = memoryview(array("q", [0]) * len(self._graph))
        self._find_prefix(pattern, self._component)
        return [node for node in range(len(self._graph)) if self._seen.cells[2 * node + 1]]

    def is_pruned_while_pending(self, pattern: Pattern) -> bool:
        """Return whether a behaviour leaves the bounds with its obligation pending. `find_lasso` must have failed."""
        self._find_prefix(pattern, self._component)
        return bool(self._control.cells[WAS_PRUNED])

    def has_fair_behaviour(self, pattern: Pattern) -> bool:
        """Return whether a fair behaviour within the bounds raises the pattern's obligation.

        An obligation that is met in the same state counts only if no other exists.
        """
        if self._any_fair is None:
            self._any_fair = self._memory.take(len(self._graph), _PURPOSE)
            self._find_components(Pattern(EVERY, EVERY, 0, 0), self._any_fair)
        for open_in in (pattern.allowed, EVERY):
            raising = Pattern(EVERY, EVERY, pattern.trigger & open_in, pattern.entry & open_in)
            prefix = self._find_prefix(raising, self._any_fair)
            if self._control.cells[WAS_PENDING]:
                break
        return prefix >= 0

    def _predecessors(self, item: int) -> list[int]:
        path = []
        while item >= 0:
            path.append(item)
            item = self._seen.cells[item] - 2
        return path[::-1]

    def _edges_along(self, path: list[int]) -> Iterator[tuple[int, int]]:
        return (next(edge for edge in self._graph.edges_of(one) if edge[1] == two) for one, two in pairwise(path))

    def _find_cycle(self, start: int) -> list[tuple[int, int]]:
        """Return the edges of a fair, accepting cycle. It makes a detour only for a condition that is still unmet."""
        edges = self._find_path(start, ANY_ACCEPTING)
        while True:
            end = edges[-1][1] if edges else start
            cycle = [*edges, *self._find_path(end, GIVEN_NODE, start)]
            row = self._unmet_condition(start, cycle)
            if row is None:
                return cycle
            edges += self._find_path(end, row)

    def _find_path(self, source: int, goal: int, given: int = 0) -> list[tuple[int, int]]:
        """Return the edges to the nearest node that meets a goal, followed by the edge that takes a condition."""
        arrays = self._conditions, self._tallies, self._component, self._seen, self._work
        node, component = self._call(kernels.find_path, *arrays, source, goal, given), self._component.cells
        if node < 0:
            raise SelfCheckFailed("a fair component has no fair cycle")
        inside = [(label, to) for label, to in self._graph.edges_of(node) if to != PRUNED]
        taking = [
            (label, to) for label, to in inside if goal in self._rows_of[label] and component[to] == component[node]
        ]
        return [*self._edges_along(self._predecessors(node)), *taking[:1]]

    def _unmet_condition(self, start: int, cycle: list[tuple[int, int]]) -> int | None:
        taken = {row for label, _ in cycle for row in self._rows_of[label]}
        nodes = dict.fromkeys([start, *(to for _, to in cycle)])
        enabled = list(map(self._enabled_rows, nodes))
        waiting = sorted(set().union(*enabled) - taken)
        return next(
            (row for row in waiting if self._tallies.cells[row + STRONG] or all(row in s for s in enabled)), None
        )

    def _enabled_rows(self, node: int) -> set[int]:
        labels = (label for label, _ in self._graph.edges_of(node) if not self._graph.steps[label].is_optional)
        return {row for label in labels for row in self._rows_of[label]}
