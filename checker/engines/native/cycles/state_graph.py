"""The labelled state graph, built in machine code."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence

from ....codegen.interfaces.packed_steps import SAMPLE_HEAD, SAMPLES, ModelCode
from ....core import Findings, LimitExceeded, Limits, SelfCheckFailed, Statistics, Stop
from ....core.labelled_graph import LABEL_AT, OUTSIDE, PRUNED, LabelledGraph
from ....semantics import Kind, Outcome, State, Step
from ....semantics.temporal import Atom, TemporalSpecification
from ..base.linker import Kernel
from ..base.memory import Region, RegionAllocator
from .kernels import graph as kernels
from .kernels.graph import CAPACITY, EDGE_CAPACITY, EXAMPLES, INDEX, LABEL_WORDS, MARKED, NEXT_NODE, ROWS

NODES_PER_CALL = 2**13
"""Kernels return after this many nodes, so that the search can be cancelled."""

MIN_ROWS = 2**10
_PURPOSE = "graph"


def _grow(memory: RegionAllocator, region: Region, size: int) -> Region:
    """Replace a region by a larger copy."""
    larger = memory.take(size, _PURPOSE)
    larger.cells[: region.size] = region.cells
    memory.free(region, _PURPOSE)
    return larger


class _InternTable:
    """Rows of `width` words and an origin, numbered in order of insertion."""

    def __init__(self, memory: RegionAllocator, program: Mapping[str, Kernel], width: int) -> None:
        self._memory, self._program, self._width = memory, program, width
        self._key = memory.take(width + 1, _PURPOSE)
        self.rows = memory.take(MIN_ROWS * (width + 1), _PURPOSE)
        self.table = memory.take(INDEX + 2 * MIN_ROWS, _PURPOSE)
        self.table.cells[CAPACITY] = MIN_ROWS

    def __len__(self) -> int:
        return self.table.cells[ROWS]

    @property
    def capacity(self) -> int:
        return self.table.cells[CAPACITY]

    def reserve(self, more: int) -> None:
        """Make room for more rows. Raises: `LimitExceeded`."""
        count = len(self)
        while count + more > self.capacity:
            capacity = 2 * self.capacity
            if capacity > PRUNED:
                raise LimitExceeded(Stop.at_states(count))
            self.rows = _grow(self._memory, self.rows, capacity * (self._width + 1))
            old, self.table = self.table, self._memory.take(INDEX + 2 * capacity, _PURPOSE)
            self._memory.free(old, _PURPOSE)
            self.table.write(ROWS, [count, capacity])
            self._program["rebuild_index"](self.table, self.rows, self._width)

    def intern(self, key: list[int], origin: int) -> int:
        self.reserve(1)
        self._key.write(0, key)
        return self._program["intern_key"](self.table, self.rows, self._width, self._key, origin)

    def key(self, row: int) -> list[int]:
        return self.rows.read(row * (self._width + 1), self._width)

    def origin(self, row: int) -> int:
        return self.rows.cells[row * (self._width + 1) + self._width]


class NativeGraph(LabelledGraph):
    """A state graph of packed states. It stores them whole, so no fingerprints can collide.

    The reference engine names each label at its first use, and takes over wherever the machine code fails or overflows.
    `program` maps the names of kernels to functions, and may be updated at any time.
    """

    def __init__(
        self,
        specification: TemporalSpecification,
        statistics: Statistics,
        findings: Findings,
        poll: Callable[[], None],
        *,
        memory: RegionAllocator,
        code: ModelCode,
        program: Mapping[str, Kernel],
        atoms: Sequence[Atom],
        on_fallback: Callable[[Sequence[int]], None] = lambda scratch: None,
    ) -> None:
        super().__init__(specification, statistics, findings, poll)
        self._memory, self._code, self._program = memory, code, program
        self._on_fallback = on_fallback
        self._atoms = {atom: number for number, atom in enumerate(atoms)}
        self._nodes = _InternTable(memory, program, code.words)
        self._labels = _InternTable(memory, program, LABEL_WORDS)
        self._reference_steps: dict[Step, int] = {}
        entries = code.out + 1
        sizes = kernels.CONTROL_CELLS, code.scratch + 1, entries * code.words + 1, entries * (1 + LABEL_WORDS), entries
        self._control, self._scratch, *self._buffers = (memory.take(size, _PURPOSE) for size in sizes)
        self._counts = memory.take(len(code.titles) + len(code.bounds) + 1, _PURPOSE)
        self.regions = {name: memory.take(1, _PURPOSE) for name in ("offsets", "edges", "marks")}
        self._reserve(0, 0)

    def __len__(self) -> int:
        return len(self._nodes)

    def state(self, node: int) -> State:
        return self._code.decode(self._nodes.key(node))

    def parent(self, node: int) -> int:
        return self._nodes.origin(node)

    def build(self, limits: Limits) -> None:
        super().build(limits)
        cells, words = self._scratch.cells, self._code.words
        for row in range(self._code.constants[SAMPLES] + 1, self._code.scratch, SAMPLE_HEAD + words):
            if cells[row]:
                self._cross_check(self._nodes.intern(self._scratch.read(row + SAMPLE_HEAD, words), -1))

    def _reserve(self, steps: int, edges: int) -> None:
        """Make room for a node with this many steps, after the given number of edges."""
        self._nodes.reserve(steps)
        self._labels.reserve(steps)
        rows = self._nodes.capacity
        for name, size in {"offsets": rows + 1, "marks": rows, "edges": 1 << (edges + steps).bit_length()}.items():
            if self.regions[name].size < size:
                self.regions[name] = _grow(self._memory, self.regions[name], size)
        self.offsets, self.edges, self.marks = (region.cells for region in self.regions.values())
        self._control.cells[EDGE_CAPACITY] = self.regions["edges"].size

    def _add_node(self, state: State, parent: int) -> int:
        if len(self) == self._nodes.capacity:
            self._reserve(1, 0)
        return self._nodes.intern(self._code.encode(state), parent)

    def _expand(self, nodes: range) -> int:
        control, known = self._control, len(self._labels)
        control.cells[NEXT_NODE], end = nodes.start, min(nodes.stop, nodes.start + NODES_PER_CALL)
        tables = self._nodes.table, self._nodes.rows, self._labels.table, self._labels.rows
        arrays = self._scratch, *self._buffers, self._counts, *tables, *self.regions.values()
        status = self._program["expand_nodes"](control, end, *arrays)
        node = control.cells[NEXT_NODE]
        self._collect_counts()
        for origin in dict.fromkeys(map(self._labels.origin, range(known, len(self._labels)))):
            self._poll()
            self._cross_check(origin)
        if status == kernels.NEEDS_REFERENCE:
            self._expand_by_reference(node)
            self._on_fallback(self._scratch.cells)
            return node + 1
        if status == kernels.NEEDS_MEMORY:
            self._reserve(self._code.out, self.offsets[node])
        elif nodes.start.bit_length() < node.bit_length():
            self._cross_check(node - 1)
        return node

    def _collect_counts(self) -> None:
        titles, counts = self._code.titles, self._counts.read(0, self._counts.size)
        self._counts.write(0, [0] * len(counts))
        self.statistics.generated += sum(counts[: len(titles)])
        self.statistics.actions.update({name: n for name, n in zip(titles, counts, strict=False) if n})
        pruned = zip(self._code.bounds, counts[len(titles) :], strict=False)
        self.statistics.cut.update({name: n for name, n in pruned if n})

    def _expand_by_reference(self, node: int) -> None:
        successors, first = self._successors(node), self.offsets[node]
        self._reserve(len(successors), first)
        for edge, (step, target) in enumerate(successors, first):
            # The machine code's call sites are not negative.
            label = self._labels.intern([-1, self._reference_steps.setdefault(step, len(self._reference_steps))], node)
            self.steps[label] = step
            self.edges[edge] = label << LABEL_AT | target
        self.offsets[node + 1] = first + len(successors)

    def _cross_check(self, node: int) -> None:
        """Compare a node's edges with the reference engine, and name its new labels. Raises: `SelfCheckFailed`."""
        if self.marks[node] & OUTSIDE:
            return
        before, edges = self.state(node), self.edges_of(node)
        steps = self.specification.attempts(before)
        attempts = ((step, tried.state if isinstance(tried, Outcome) else None) for step, tried in steps)
        wanted = [(step, after) for step, after in attempts if after != before]
        for (label, _), (step, _) in zip(edges, wanted, strict=False):
            self.steps.setdefault(label, step)
        native = [(self.steps.get(label), None if to == PRUNED else self.state(to)) for label, to in edges]
        if [*map(_comparable, native)] != [*map(_comparable, wanted)]:
            raise SelfCheckFailed(f"the machine code and the reference engine disagree on the steps from {before}")

    def mark(self, atom: Atom, nodes: range, bit: int, value: bool = True) -> int:
        control, node = self._control, nodes.start
        control.write(MARKED, [0, -1, -1])
        while node < nodes.stop:
            self._poll()
            end, arrays = min(nodes.stop, node + NODES_PER_CALL), (self._nodes.rows, self.regions["marks"])
            node = self._program["mark_nodes"](
                control, self._scratch, *arrays, node, end, self._atoms[atom], bit, value
            )
            if node < end:
                is_marked = self._evaluate(atom, node) == value
                self.marks[node] = self.marks[node] & ~bit | bit * is_marked
                control.cells[MARKED] += is_marked
                self._on_fallback(self._scratch.cells)
                node += 1
        for result, example in enumerate(control.read(EXAMPLES, 2)):
            if example >= 0 and self._evaluate(atom, example) != result:
                state = self.state(example)
                raise SelfCheckFailed(f"the machine code and the reference engine disagree on {atom.method} in {state}")
        return control.cells[MARKED]


def _comparable(edge: tuple[Step | None, State | None]) -> object:
    """Drop the message of a loss, which a label does not identify because no fairness applies to it."""
    step, after = edge
    return (step.kind if step and step.kind is Kind.LOSE else step), after
