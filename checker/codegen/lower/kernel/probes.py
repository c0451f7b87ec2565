"""Coverage probes: generated code saves the first state in which each kind of step takes each branch.

The engine replays these samples on the reference engine. A kernel collects its branches in local bit masks, and they
count only if the step yields a state, since a step that is disabled or pruned has no effect to compare.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from .... import ir
from ...interfaces.packed_steps import SAMPLE_HEAD
from ..status import DONE
from .cells import Cell, select
from .writer import Writer

MASK = "branches"
"""Prefix of the local variables that hold the masks."""

_BITS = 62


class Probes:
    """The probes of a model, and their cells in scratch memory.

    `fresh` is non-zero if the current step took a new branch. `spot` is one more than the bit of the message that is
    being received on an unbounded network, else zero. Each mask has two cells: the branches seen, and those pending.
    `path` receives a hash of the branches that a step takes at the `watched` conditions, which are given by identity.
    """

    def __init__(self, first: int) -> None:
        self.fresh, self.spot, self.path, self._masks = range(first, first + 4)
        self.watched: set[int] = set()
        self._watched_bits: dict[int, int] = {}
        self._sizes: list[int] = []
        self._open: dict[str, int] = {}
        self._bits: dict[tuple[str, int], tuple[int, int]] = {}
        self._tests: set[int] = set()
        self._bodies: set[int] = set()

    def register(self, node: ir.Node) -> None:
        """Note the branches of a statement or expression that is about to be written."""
        if isinstance(node, ir.If | ir.Conditional):
            self._tests.add(id(node.test))
        elif isinstance(node, ir.For) and node.body:
            self._bodies.add(id(node.body[0]))

    def emit(self, writer: Writer, step: str, node: ir.Node, taken: Cell = 1) -> Cell:
        """Write a probe if `node` is a branch condition or starts a loop body; return the condition."""
        if not step or not (id(node) in self._tests or id(node) in self._bodies):
            return taken
        if (step, id(node)) not in self._bits:
            if step not in self._open or self._sizes[self._open[step]] == _BITS:
                self._open[step] = len(self._sizes)
                self._sizes.append(0)
            self._bits[step, id(node)] = self._open[step], self._sizes[self._open[step]]
            self._sizes[self._open[step]] += 2
        mask, bit = self._bits[step, id(node)]
        if id(node) in self.watched:
            self._watched_bits[mask] = self._watched_bits.get(mask, 0) | 3 << bit
        taken = writer.let(taken)
        writer.set(f"{MASK}{mask}", select(taken, 1 << bit, 2 << bit), "|")
        return taken

    def declarations(self, step: str) -> list[str]:
        """Return the lines that start a kernel."""
        return [f"    {MASK}{mask} = 0" for mask in self._masks_of(step)]

    def publish(self, writer: Writer, step: str) -> None:
        """Write the code that hands a kernel's masks over to `sample`."""
        for mask in self._masks_of(step):
            seen = self._masks + 2 * mask
            writer.emit(f"m[{seen + 1}] = {MASK}{mask}")
            writer.emit(f"m[{self.fresh}] |= {MASK}{mask} & ~m[{seen}]")
            if bits := self._watched_bits.get(mask):
                writer.emit(f"m[{self.path}] += urem({MASK}{mask} & {bits}, 65521)")

    def _masks_of(self, step: str) -> list[int]:
        return sorted({mask for (owner, _), (mask, _) in self._bits.items() if owner == step})

    # The members below are valid only after all steps are lowered.

    @property
    def samples(self) -> int:
        """The first cell of the samples, which are laid out as `packed_steps.SAMPLES` describes."""
        return self._masks + 2 * len(self._sizes)

    def row(self, number: int, words: int) -> int:
        """Return the first cell of a row after those of the branches. Each title has two: taken, and not taken."""
        return self.samples + 1 + (sum(self._sizes) + number) * (SAMPLE_HEAD + words)

    def settle(self, writer: Writer, is_done: str) -> None:
        """Write the code that counts the pending branches as seen if a step completed, for a caller without samples."""
        for mask in range(len(self._sizes)):
            seen = self._masks + 2 * mask
            writer.emit(f"m[{seen}] |= m[{seen + 1}] if {is_done} else 0")
            writer.emit(f"m[{seen + 1}] = 0")

    def trigger(self, words: int) -> Sequence[str]:
        """Return the lines that sample a step with the status `st` if it covers something new."""
        return (
            f"    row = {self.row(0, words)} + (2 * title + (st != {DONE})) * {SAMPLE_HEAD + words}",
            f"    if m[{self.fresh}] != 0 or m[row] == 0:",
            "        sample(s, m, st, title, row)",
        )

    def kernels(self, words: int) -> Iterator[str]:
        """Yield the kernel `sample` and its helpers."""
        yield f"""\
def save_sample(s: Words, m: Words, title: Word, row: Word) -> Word:
    if m[row] == 0:
        m[row] = title + 1
        m[row + 1] = m[{self.spot}]
        copy(at(m, row + {SAMPLE_HEAD}), s, {words})
        m[{self.samples}] = 1
    return 0


def sample_mask(s: Words, m: Words, st: Word, title: Word, seen: Word, bits: Word, row: Word) -> Word:
    new = m[seen + 1] & ~m[seen] & bits if st == {DONE} else 0
    m[seen + 1] = 0
    m[seen] |= new
    while new != 0:
        save_sample(s, m, title, row + ctz(new) * {SAMPLE_HEAD + words})
        new &= new - 1
    return 0


def sample(s: Words, m: Words, st: Word, title: Word, row: Word) -> Word:
    m[{self.fresh}] = 0"""
        row = self.samples + 1
        for mask, size in enumerate(self._sizes):
            yield f"    sample_mask(s, m, st, title, {self._masks + 2 * mask}, {(1 << size) - 1}, {row})"
            row += size * (SAMPLE_HEAD + words)
        yield from ("    return save_sample(s, m, title, row)", "", "")
