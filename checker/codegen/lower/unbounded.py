"""Kernels for searching with an unbounded network.

- `listed(code...)` maps an envelope code to its index.
- `spare(s)` removes dead messages, which can no longer have an effect.
- `still(s, m)` tests whether a stuttering step can be ignored.
- `receive(s, m, out, tags, spot)` delivers one message. A model with quorum guards has none, since they need all.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ...core import Reduction
from ..dialect.intrinsics import lshr, mul, wrap
from ..layout.pack import Packing
from ..layout.reps import CELL_BITS
from .kernel.cells import call
from .kernel.context import Context
from .operations.codes import load_code
from .operations.messages import code_table
from .status import DONE
from .steps.actions import StepKernel

CELL_MASK = (1 << CELL_BITS) - 1
"""Mask of the message bits in a cell."""

HASH_MULTIPLIER = 0x9E3779B97F4A7C15 - 2**64
"""Odd multiplier for Fibonacci hashing, which uses the product's high bits (Knuth, TAOCP 3, section 6.4)."""


def unbounded_kernels(
    context: Context,
    packing: Packing,
    reduction: Reduction,
    history: StepKernel | None,
    step_invariants: bool,
    factor: int,
) -> Iterator[str]:
    """Yield all kernels. `factor` is the multiplier for the fingerprint of a process's fields."""
    yield from _listed(context)
    yield from _dead_message_kernels(context, packing, reduction, factor)
    yield from _stutter_kernel(context, history, step_invariants)
    if not context.system.shape.hears:
        yield from _receive(context)
    cells = range(context.layout.network.cells)
    yield "def observed(i: Word) -> Word:"
    yield f"    return {context.table([reduction.observed >> cell * CELL_BITS & CELL_MASK for cell in cells])}[i]"
    yield from ("", "")


class _StaticHashTable:
    """Constant open-addressing hash table from keys of some `words` to ints. Missing keys map to -1."""

    def __init__(self, pairs: Sequence[tuple[Sequence[int], int]], words: int = 1) -> None:
        bits = max(1, (4 * len(pairs)).bit_length())
        self.shift, self.mask = 64 - bits, (1 << bits) - 1
        self.keys: list[Sequence[int]] = [(0,) * words] * (1 << bits)
        self.values = [-1] * (1 << bits)
        for key, value in pairs:
            digest = 0
            for word in key:
                digest = mul(digest ^ lshr(digest, 32) ^ word, HASH_MULTIPLIER)
            slot = lshr(digest, self.shift)
            while self.values[slot] != -1:
                slot = slot + 1 & self.mask
            self.keys[slot], self.values[slot] = key, value

    def text(self, context: Context, name: str) -> Iterator[str]:
        """Generate the lookup kernel `name`, which takes the words of a key."""
        columns = {f"k{n}": context.table(column) for n, column in enumerate(zip(*self.keys, strict=True))}
        values, differs = context.table(self.values), " or ".join(f"{keys}[i] != {k}" for k, keys in columns.items())
        yield f"def {name}({', '.join(f'{k}: Word' for k in columns)}) -> Word:"
        yield "    digest = 0"
        for k in columns:
            yield f"    digest = mul(digest ^ lshr(digest, 32) ^ {k}, {HASH_MULTIPLIER})"
        yield f"    i = lshr(digest, {self.shift})"
        yield f"    while {values}[i] != -1 and ({differs}):"
        yield f"        i = (i + 1) & {self.mask}"
        yield f"    return {values}[i]"
        yield from ("", "")


def _listed(context: Context) -> Iterator[str]:
    envelopes = context.layout.envelopes
    pairs = [(envelopes.pack(one), position) for position, one in enumerate(envelopes.listed or ())]
    yield from _StaticHashTable(pairs, envelopes.words).text(context, "listed")


def _dead_message_kernels(context: Context, packing: Packing, reduction: Reduction, factor: int) -> Iterator[str]:
    """Generate `spare(s)` and, per process, a lookup from its local state to its dead-message mask."""
    body: list[str] = []
    for number, dead in enumerate(reduction.dead):
        masks = sorted(set(dead.values()) - {0})
        if masks:
            rows = {mask: row for row, mask in enumerate(masks)}
            keys = [
                ([process_lookup_key(packing.record(number, fields), factor)], rows[mask])
                for fields, mask in dead.items()
                if mask
            ]
            yield from _StaticHashTable(keys).text(context, f"row{number}")
            body += _remove_dead(context, packing, number, masks, factor)
    yield "def spare(s: Words) -> Word:"
    yield from (f"    {line}" for line in body)
    yield from ("    return 0", "", "")


def _remove_dead(context: Context, packing: Packing, number: int, masks: Sequence[int], factor: int) -> Iterator[str]:
    """Generate code that removes from `s` the messages that are dead for one process."""
    first, *others = packing.record_text(number, "s")
    yield f"k = {first}"
    for word in others:
        yield f"k = mul(k, {factor})"
        yield f"k = mul(k ^ lshr(k, 32), {factor})"
        yield f"k = (k ^ lshr(k, 29)) ^ {word}"
    cells = context.layout.network.cells
    concerned = [cell for cell in range(cells) if any(mask >> cell * CELL_BITS & CELL_MASK for mask in masks)]
    alive = context.table([CELL_MASK & ~(mask >> cell * CELL_BITS) for mask in masks for cell in concerned])
    yield f"r = row{number}(k)"
    yield "if r >= 0:"
    for n, cell in enumerate(concerned):
        yield f"    s[{packing.messages_at + cell}] &= {alive}[r * {len(concerned)} + {n}]"


def process_lookup_key(words: Sequence[int], factor: int = HASH_MULTIPLIER) -> int:
    """Compute a process's lookup key as the kernel does: its only word, or a fingerprint of several.

    As in state fingerprints, each word is multiplied twice so that the next cannot easily cancel a difference.
    """
    key = wrap(words[0])
    for word in words[1:]:
        key = mul(key, factor)
        key = mul(key ^ lshr(key, 32), factor)
        key = (key ^ lshr(key, 29)) ^ wrap(word)
    return key


def _stutter_kernel(context: Context, history: StepKernel | None, step_invariants: bool) -> Iterator[str]:
    """Generate `still`, which tests that stuttering preserves the ghost fields and all step invariants."""
    after = context.after
    yield "def still(s: Words, m: Words) -> Word:"
    yield "    ready(s, m)"
    if history is not None:
        yield f"    if {history.name}(m) != {DONE}:"
        yield "        return 0"
        for cell in sorted(context.layout.shared + cell for cell in history.cells):
            yield f"    if m[{cell}] != m[{cell + after}]:"
            yield "        return 0"
    yield f"    return {'on_step(s, s, m, 0) == 0' if step_invariants else 1}"
    yield from ("", "")


def _receive(context: Context) -> Iterator[str]:
    """Generate `receive`, which delivers any listed message."""
    yield "def receive(s: Words, m: Words, out: Words, tags: Words, spot: Word) -> Word:"
    yield f"    m[{context.probes.spot}] = spot + 1"
    yield "    position = spot - (spot >> 6)"
    code = load_code(context, 0, "position", code_table(context))
    yield f"    return {call('deliver', 's', 'm', 'out', 'tags', 0, *code, 'spot')}"
    yield from ("", "")
