"""Kernels for the message sets of a shard: bit sets of `MESSAGE_WORDS` words.

Each control state stores an antichain of them. Readers and writers lock it, so that no update is lost.
"""

from __future__ import annotations

from ....codegen.dialect.intrinsics import Word, Words, at, cas, copy, kernel, load
from ....codegen.interfaces.packed_steps import rename_message_set
from ...native.base.cells import ANTICHAIN, FREE, LOCKED, MESSAGE_WORDS, MESSAGES_AT, SET


@kernel
def has_more(messages: Words, others: Words) -> Word:
    """Return nonzero unless `messages` is a subset of `others`."""
    found = 0
    for i in range(MESSAGE_WORDS):
        found = found | (messages[i] & ~others[i])
    return found


@kernel
def lock(arena: Words, ctrl: Word) -> Word:
    """Lock a control state's antichain and return its head."""
    first = load(arena, ctrl + ANTICHAIN)
    while first == LOCKED or cas(arena, ctrl + ANTICHAIN, first, LOCKED) != first:
        first = load(arena, ctrl + ANTICHAIN)
    return first


@kernel
def replace_subsets(worker: Words, arena: Words, first: Word, messages: Words) -> Word:
    """Replace all subsets of `messages` in a list with `messages`. Return the new head."""
    free = 0
    previous = 0
    node = first
    while node != 0:
        following = arena[node]
        if has_more(at(arena, node + 1), messages):
            previous = node
        else:
            free = node
            if previous == 0:
                first = following
            else:
                arena[previous] = following
        node = following
    if free == 0:
        free = allocate(worker, SET)
    arena[free] = first
    copy(at(arena, free + 1), messages, MESSAGE_WORDS)
    return free


@kernel
def allocate(worker: Words, size: Word) -> Word:
    """Allocate `size` zeroed cells, which must be available, and return their address."""
    address = worker[FREE]
    worker[FREE] = address + size
    return address


@kernel
def permute_messages(messages: Words, renamed: Words, r: Word) -> Word:
    """Apply permutation `r` to a message set."""
    if r:
        rename_message_set(messages, renamed, r)
    else:
        copy(renamed, messages, MESSAGE_WORDS)
    return 0


@kernel
def has_same_ctrl(s: Words, words: Words) -> Word:
    """Return whether two states are equal apart from messages."""
    difference = 0
    for i in range(MESSAGES_AT):
        difference = difference | (s[i] ^ words[i])
    return difference == 0


@kernel
def rehash_ctrl(old: Words, first: Word, last: Word, table: Words, mask: Word) -> Word:
    """Rehash a range of slots into a new table."""
    for i in range(first, last):
        if old[2 * i] != 0:
            j = old[2 * i] & mask
            while cas(table, 2 * j, 0, old[2 * i]) != 0:
                j = (j + 1) & mask
            table[2 * j + 1] = old[2 * i + 1]
    return 0
