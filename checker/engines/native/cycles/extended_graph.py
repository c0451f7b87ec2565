"""A copy of a state graph with further nodes and edges, on which the cycle search runs like on the original."""

from __future__ import annotations

from array import array
from collections.abc import Mapping, Sequence

from ....core.labelled_graph import LABEL_AT, Edges
from ....semantics import Step
from ..base.memory import RegionAllocator

_PURPOSE = "graph"


class ExtendedGraph(Edges):
    """The graph `base`, followed by nodes with the given `marks`. `edges` replaces the edges of any nodes."""

    def __init__(
        self,
        base: Edges,
        marks: Sequence[int],
        edges: Mapping[int, Sequence[tuple[Step, int]]],
        memory: RegionAllocator,
    ) -> None:
        self.specification, self.initial, self._memory = base.specification, base.initial, memory
        self.steps, self._size = dict(base.steps), len(base) + len(marks)
        labels = {step: label for label, step in self.steps.items()}
        offsets, packed = array("q", [0]), array("q")
        for node in range(self._size):
            for step, target in edges.get(node, ()):
                self.steps[labels.setdefault(step, len(self.steps))] = step
                packed.append(labels[step] << LABEL_AT | target)
            if node < len(base) and node not in edges:
                packed.extend(base.edges[number] for number in range(base.offsets[node], base.offsets[node + 1]))
            offsets.append(len(packed))
        all_marks = array("q", [*(base.marks[node] for node in range(len(base))), *marks])
        self.regions = {}
        for name, cells in {"offsets": offsets, "edges": packed, "marks": all_marks}.items():
            self.regions[name] = memory.take(len(cells) + 1, _PURPOSE)
            self.regions[name].cells[:-1] = memoryview(cells)
        self.offsets, self.edges, self.marks = (region.cells for region in self.regions.values())

    def __len__(self) -> int:
        return self._size

    def close(self) -> None:
        """Free the copy."""
        for region in self.regions.values():
            self._memory.free(region, _PURPOSE)
