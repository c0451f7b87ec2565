"""The labelled state graph, built from the model's Python code."""

from __future__ import annotations

from array import array
from collections.abc import Callable

from ...core import Findings, Statistics
from ...core.labelled_graph import LABEL_AT, OUTSIDE, LabelledGraph
from ...semantics import State, Step
from ...semantics.temporal import Atom, TemporalSpecification


class ReferenceGraph(LabelledGraph):
    """A state graph that keeps each state as a Python value."""

    offsets: array[int]
    edges: array[int]
    marks: array[int]

    def __init__(
        self, specification: TemporalSpecification, statistics: Statistics, findings: Findings, poll: Callable[[], None]
    ) -> None:
        super().__init__(specification, statistics, findings, poll)
        self.offsets, self.edges, self.marks = array("q", [0]), array("q"), array("q")
        self._parents = array("q")
        self._states: list[State] = []
        self._nodes: dict[State, int] = {}
        self._labels: dict[Step, int] = {}

    def __len__(self) -> int:
        return len(self._states)

    def state(self, node: int) -> State:
        return self._states[node]

    def parent(self, node: int) -> int:
        return self._parents[node]

    def mark(self, atom: Atom, nodes: range, bit: int, value: bool = True) -> int:
        count = 0
        for node in nodes:
            if self.marks[node] & OUTSIDE:
                continue
            self._poll()
            is_marked = self._evaluate(atom, node) == value
            self.marks[node] = self.marks[node] & ~bit | bit * is_marked
            count += is_marked
        return count

    def _add_node(self, state: State, parent: int) -> int:
        node = self._nodes.setdefault(state, len(self))
        if node == len(self):
            self._states.append(state)
            self._parents.append(parent)
            self.marks.append(0)
        return node

    def _expand(self, nodes: range) -> int:
        if not self.marks[nodes.start] & OUTSIDE:
            for step, target in self._successors(nodes.start):
                label = self._labels.setdefault(step, len(self._labels))
                self.steps[label] = step
                self.edges.append(label << LABEL_AT | target)
        self.offsets.append(len(self.edges))
        return nodes.start + 1
