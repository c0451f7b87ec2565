"""Kernels that test quorum guards on a message set.

What a move does never depends on `heard`. Whether it is enabled is looked up in a decision tree, which branches on the
senders that answer each query and grows on demand. Every thread builds the same branch, so a race costs only time.
"""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, cas, copy, ctz, kernel, load, lshr
from .....codegen.interfaces.packed_steps import LOCAL_DISABLED, LOCAL_UNSURE
from .....codegen.interfaces.table_steps import ANSWERS, ASKED, FORGERS, MATCHED, MAX_QUERIES
from ..cells import (
    CLASSES,
    DECIDE_GUARD,
    DOWN,
    ESSENTIAL_AT,
    GUARD,
    GUARD_CELLS,
    GUARD_CODE,
    GUARD_LOCAL,
    GUARD_MOVE,
    IMPLIED,
    INBOX,
    INBOX_WORDS,
    IS_KEPT,
    IS_ORDERED,
    KEEPS_HEARD,
    LISTED_AT,
    MATTERS,
    MAX_COLUMNS,
    MOVE_SHIFT,
    NOTE,
    OVERFLOWED,
    PASSED,
    PAYLOAD,
    PROCESSES,
    RECEIVER_SHIFT,
    ROOT,
    SEEN_BIT,
    SEEN_WORDS,
    SET_WORDS,
    SHUT,
    SIZE_AT,
    SOURCE,
    STOP,
    TAG,
    TALLY_TAG,
    UNPREDICTED,
)
from .analysis import class_entry
from .demands import column_words, intern_query, run_to_query
from .interning import allocate, ask, clear, halt, intern, is_heard, process_at, process_of
from .local_moves import is_listed, notes_at


@kernel
def new_guard(a: Words, w: Words, local: Word, move: Word, code: Word) -> Word:
    """Return a guard with an empty tree."""
    guard = allocate(a, w, GUARD_CELLS)
    a[guard + GUARD_LOCAL] = local
    a[guard + GUARD_MOVE] = move
    a[guard + GUARD_CODE] = code
    return guard


@kernel
def senders_of(a: Words, tally: Word, inbox: Words, faulty: Word) -> Word:
    """Return the mask of the processes that answer a query."""
    senders = a[tally + PAYLOAD] & faulty
    cell = tally + PAYLOAD + 1
    end = tally + PAYLOAD + (a[tally + TAG] >> SIZE_AT)
    while cell < end:
        senders |= a[cell + 2] if inbox[a[cell]] & a[cell + 1] else 0
        cell += 3
    return senders


@kernel
def branch_of(a: Words, w: Words, node: Word, senders: Word) -> Word:
    """Return the cell of a tree's node for an answer. Each four further processes add a level of 16 branches."""
    cell = node + 1 + (senders & 15)
    for level in range(1, a[PROCESSES] + 3 >> 2):
        if load(a, cell) == 0:
            cas(a, cell, 0, allocate(a, w, 16))
        cell = load(a, cell) + (lshr(senders, 4 * level & 63) & 15)
    return cell


@kernel
def passes_guard(a: Words, w: Words, entry: Word, inbox: Words, faulty: Word) -> Word:
    """Return whether the messages in an inbox, and those that the faulty can forge, enable the move of an entry."""
    guard = a[lshr(entry, MOVE_SHIFT) + GUARD]
    node = load(a, guard + ROOT)
    while node > OVERFLOWED:
        node = load(a, branch_of(a, w, node, senders_of(a, a[node], inbox, faulty)))
    return node == PASSED if node != 0 and node != OVERFLOWED else grow_guard(a, w, guard, inbox, faulty)


@kernel
def grow_guard(a: Words, w: Words, guard: Word, inbox: Words, faulty: Word) -> Word:
    """Follow a guard's tree, adding the missing branches. Return whether the guard passes."""
    cell = guard + ROOT
    depth = 0
    while load(a, STOP) == 0:
        if load(a, cell) == 0:
            cas(a, cell, 0, new_branch(a, w, guard, depth))
        node = load(a, cell)
        if node == OVERFLOWED:
            copy(at(w, a[LISTED_AT]), inbox, a[INBOX_WORDS])
            return ask(a, w, DECIDE_GUARD, guard, faulty, 0) == PASSED
        if node < OVERFLOWED:
            return node == PASSED
        senders = senders_of(a, a[node], inbox, faulty)
        w[notes_at(a) + ANSWERS + depth] = senders
        cell = branch_of(a, w, node, senders)
        depth += 1
    return 0


@kernel
def new_branch(a: Words, w: Words, guard: Word, depth: Word) -> Word:
    """Return the branch of a guard after `depth` answers, or 0 if the search must stop."""
    local = a[guard + GUARD_LOCAL]
    status = run_to_query(a, w, local, a[guard + GUARD_MOVE], a[guard + GUARD_CODE], depth)
    if status == LOCAL_DISABLED:  # Everyone has answered the remaining queries, and that is not enough.
        return SHUT
    has_query = depth < w[notes_at(a) + ASKED]
    if not has_query and status != LOCAL_UNSURE:
        return PASSED
    if not has_query or depth == MAX_QUERIES:
        return OVERFLOWED if a[KEEPS_HEARD] else halt(a, UNPREDICTED)
    if not a[KEEPS_HEARD] and not is_predicted(a, w, local, a[guard + MATTERS]):
        return halt(a, UNPREDICTED)
    node = allocate(a, w, 17)
    a[node] = intern_tally(a, w, process_at(a, process_of(a, local)))
    return node


@kernel
def is_predicted(a: Words, w: Words, local: Word, matters: Word) -> Word:
    """Return whether neither implied nor, if the guard `matters`, dead messages change the answer to the last query."""
    process = process_at(a, process_of(a, local))
    if a[process + IMPLIED] and a[intern_query(a, w, process) + NOTE] == 0:
        return 0
    for word in range(column_words(a, process) if matters else 0):
        left = w[notes_at(a) + MATCHED + word]
        while left != 0:
            if not is_live(a, local, word << 6 | ctz(left)):
                return 0
            left &= left - 1
    return 1


@kernel
def is_live(a: Words, local: Word, column: Word) -> Word:
    """Return whether a message can have an effect in a local state or a later one."""
    return class_entry(a, a[local + CLASSES], column) & 1 if a[local + CLASSES] else 1


@kernel
def intern_tally(a: Words, w: Words, process: Word) -> Word:
    """Intern the tally of the last query."""
    notes = at(w, notes_at(a))
    tally = at(w, a[LISTED_AT])
    tally[0] = notes[FORGERS]
    size = 1
    for word in range(column_words(a, process)):
        first = size
        left = notes[MATCHED + word]
        while left != 0:
            sender = 1 << (a[a[a[process + INBOX] + (word << 6 | ctz(left))] + SOURCE] & 63)
            cell = first
            while cell < size and tally[cell + 2] != sender:
                cell += 3
            if cell == size:
                tally[cell] = word
                tally[cell + 1] = 0
                tally[cell + 2] = sender
                size += 3
            tally[cell + 1] |= 1 << ctz(left)
            left &= left - 1
    return intern(a, w, TALLY_TAG, tally, size, 0)


@kernel
def implied_by(a: Words, process: Word, column: Word) -> Word:
    """Return the address of the list of the columns that a column implies, or 0."""
    return a[a[process + IMPLIED] + column] if a[process + IMPLIED] and not a[KEEPS_HEARD] else 0


@kernel
def add_implied(a: Words, letters: Words, count: Word) -> Word:
    """Append the messages that the letters of a move imply, unless a property reads them. Return how many."""
    end = count
    for i in range(0 if a[IS_ORDERED] else count):
        p = letters[i] >> RECEIVER_SHIFT
        implied = implied_by(a, process_at(a, p), letters[i] & MAX_COLUMNS - 1)
        for cell in range(implied + 1, implied + 1 + a[implied] if implied else 0):
            letter = p << RECEIVER_SHIFT | a[cell]
            if a[a[a[process_at(a, p) + INBOX] + a[cell]] + SEEN_BIT] == 0 and not is_listed(letters, end, letter):
                letters[end] = letter
                end += 1
    return end - count


@kernel
def keep_essential(a: Words, w: Words, key: Words, messages: Words) -> Word:
    """Write to ESSENTIAL_AT what decides whether a set of the breadth-first search is subsumed. Return 1.

    The set itself has exactly the heard messages that were sent, because a trace is rebuilt from it.
    """
    words = a[INBOX_WORDS]
    clear(at(w, a[ESSENTIAL_AT]), a[SET_WORDS] + a[SEEN_WORDS])
    for p in range(a[PROCESSES]):
        process = process_at(a, p)
        is_up = lshr(a[key[a[PROCESSES]] + DOWN], p & 63) & 1 == 0
        inbox = at(w, a[ESSENTIAL_AT] + p * words)
        for word in range(words):
            left = messages[p * words + word]
            while left != 0:
                column = word << 6 | ctz(left)
                letter = a[a[process + INBOX] + column]
                is_needed = a[KEEPS_HEARD] or a[letter + IS_KEPT] or not is_heard(a, letter)
                if a[letter + SEEN_BIT] or (is_up and (is_needed or is_live(a, key[p], column))):
                    inbox[word] |= 1 << ctz(left)
                implied = implied_by(a, process, column) if is_up else 0
                for cell in range(implied + 1, implied + 1 + a[implied] if implied else 0):
                    if is_live(a, key[p], a[cell]) and a[a[a[process + INBOX] + a[cell]] + SEEN_BIT] == 0:
                        inbox[a[cell] >> 6] |= 1 << (a[cell] & 63)
                left &= left - 1
    return 1
