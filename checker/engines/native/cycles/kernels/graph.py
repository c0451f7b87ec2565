"""Kernels that build a labelled state graph. They are linked with a model's `step` and `predicate`.

Nodes and labels are interned: a table of rows, with a hash index. A row starts with its key and ends with the node that
first produced it. A slot of the index holds part of the hash above the row's number plus one, or zero.
"""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, kernel, lshr, mul, prefetch
from .....codegen.interfaces.packed_steps import (
    CUT,
    FAILURE,
    HASH_ONE,
    HASH_START,
    HASH_TWO,
    KIND,
    NUMBER,
    NUMBER_AT,
    SAME,
    STATE,
    step,
)
from .....core.labelled_graph import LABEL_AT, OUTSIDE, PRUNED

# Placeholders for the constants that depend on the model.
STATE_WORDS = 0
MAX_STEPS = 0
LABELS = 0
"""Offset of the labels' keys in the array of tags."""
TITLES = 0
"""The number of step titles. In the array of counts, the bounds follow them."""

LABEL_WORDS = 2

# Cells of a table's header, which its index follows.
ROWS = 0
CAPACITY = 1
"""The number of rows that fit, a power of two. The index has twice as many slots."""
INDEX = 2

# Cells of the control array.
NEXT_NODE = 0
EDGE_CAPACITY = 1
MARKED = 2
EXAMPLES = 3
"""Two cells: a node in which the predicate was false, and one in which it was true."""
CONTROL_CELLS = 5

# Results of `expand_nodes`.
EXPANDED = 0
NEEDS_MEMORY = 1
NEEDS_REFERENCE = 2


def predicate(s: Words, m: Words, atom: Word) -> Word:
    """Evaluate a state predicate: 0 or 1, or more to defer to the reference engine. `lower` generates it."""
    raise NotImplementedError


@kernel
def hash_key(key: Words, width: Word) -> Word:
    """Hash `width` words."""
    h = HASH_START
    for i in range(width):
        h = mul(h ^ key[i], HASH_ONE)
        h = mul(h ^ lshr(h, 32), HASH_TWO)
        h = h ^ lshr(h, 29)
    return h


@kernel
def intern_hashed(table: Words, rows: Words, width: Word, key: Words, h: Word, origin: Word) -> Word:
    """Return the number of the row with this key, adding one if needed. The table must have a free row."""
    mask = 2 * table[CAPACITY] - 1
    i = h & mask
    while table[INDEX + i] != 0:
        if lshr(table[INDEX + i] ^ h, LABEL_AT) == 0:
            row = (table[INDEX + i] & PRUNED) - 1
            difference = 0
            for j in range(width):
                difference |= rows[row * (width + 1) + j] ^ key[j]
            if difference == 0:
                return row
        i = (i + 1) & mask
    row = table[ROWS]
    table[ROWS] = row + 1
    table[INDEX + i] = h & ~PRUNED | row + 1
    for j in range(width):
        rows[row * (width + 1) + j] = key[j]
    rows[row * (width + 1) + width] = origin
    return row


@kernel
def intern_key(table: Words, rows: Words, width: Word, key: Words, origin: Word) -> Word:
    """Hash and intern a key."""
    return intern_hashed(table, rows, width, key, hash_key(key, width), origin)


@kernel
def rebuild_index(table: Words, rows: Words, width: Word) -> Word:
    """Fill an empty index from the rows."""
    mask = 2 * table[CAPACITY] - 1
    for row in range(table[ROWS]):
        h = hash_key(at(rows, row * (width + 1)), width)
        i = h & mask
        while table[INDEX + i] != 0:
            i = (i + 1) & mask
        table[INDEX + i] = h & ~PRUNED | row + 1
    return 0


@kernel
def expand_nodes(
    control: Words,
    end: Word,
    m: Words,
    out: Words,
    tags: Words,
    hashes: Words,
    counts: Words,
    nodes: Words,
    states: Words,
    labels: Words,
    keys: Words,
    offsets: Words,
    edges: Words,
    marks: Words,
) -> Word:
    """Add the edges of the nodes from `control[NEXT_NODE]` to `end`, or stop at one that needs the caller."""
    for node in range(control[NEXT_NODE], end):
        control[NEXT_NODE] = node
        edge = offsets[node]
        if nodes[ROWS] + MAX_STEPS > nodes[CAPACITY] or labels[ROWS] + MAX_STEPS > labels[CAPACITY]:
            return NEEDS_MEMORY
        if edge + MAX_STEPS > control[EDGE_CAPACITY]:
            return NEEDS_MEMORY
        count = 0 if marks[node] & OUTSIDE else step(at(states, node * (STATE_WORDS + 1)), m, out, tags)
        if count < 0:
            return NEEDS_REFERENCE
        for i in range(count):
            if tags[i] & KIND == FAILURE:
                return NEEDS_REFERENCE
            if tags[i] & (KIND | SAME) == STATE:
                hashes[i] = hash_key(at(out, i * STATE_WORDS), STATE_WORDS)
                prefetch(nodes, INDEX + (hashes[i] & 2 * nodes[CAPACITY] - 1))
        for i in range(count):
            is_pruned = tags[i] & KIND == CUT
            counts[(tags[i] >> NUMBER_AT & NUMBER) + (TITLES if is_pruned else 0)] += 1
            if tags[i] & SAME == 0:
                target = PRUNED
                if not is_pruned:
                    target = intern_hashed(nodes, states, STATE_WORDS, at(out, i * STATE_WORDS), hashes[i], node)
                label = intern_key(labels, keys, LABEL_WORDS, at(tags, LABELS + LABEL_WORDS * i), node)
                edges[edge] = label << LABEL_AT | target
                edge += 1
        offsets[node + 1] = edge
    control[NEXT_NODE] = end
    return EXPANDED


@kernel
def mark_nodes(
    control: Words, m: Words, states: Words, marks: Words, first: Word, end: Word, atom: Word, bit: Word, value: Word
) -> Word:
    """Set `bit` where a predicate has `value`, and add to `control[MARKED]`. Return the first node left undecided."""
    for node in range(first, end):
        if marks[node] & OUTSIDE == 0:
            result = predicate(at(states, node * (STATE_WORDS + 1)), m, atom)
            if result > 1:
                return node
            control[EXAMPLES + result] = node
            marks[node] &= ~bit
            if result == value:
                marks[node] |= bit
                control[MARKED] += 1
    return end


KERNELS = (hash_key, intern_hashed, intern_key, rebuild_index, expand_nodes, mark_nodes)
EXPORTS = (intern_key, rebuild_index, expand_nodes, mark_nodes)
