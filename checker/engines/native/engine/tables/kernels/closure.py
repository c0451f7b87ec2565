"""Kernels that explore each process in isolation, offering it every message that any process can send."""

from __future__ import annotations

from ....contract import LOCAL_DISABLED, LOCAL_DISABLED_LATE, LOCAL_DONE, LOCAL_UNSURE
from ....dialect.intrinsics import Word, Words, at, copy, invoke, kernel, load, udiv, urem
from ..cells import (
    AFTER,
    CHECK_MOVE,
    COLUMN,
    COLUMNS,
    CURSOR,
    DECIDE,
    FIRST_LETTER,
    FIRST_NODE,
    FIRST_PROBE,
    GENERATORS,
    IGNORED,
    INBOX,
    IS_LISTED,
    KIND,
    KINDS,
    LAST_LETTER,
    LAST_NODE,
    LOCAL,
    LOCAL_MOVE,
    LOCAL_SCRATCH_AT,
    MAX_COLUMNS,
    MAX_NODES,
    MOVE_TAG,
    MOVES,
    NEXT_LETTER,
    NEXT_NODE,
    NODE,
    NODE_CELLS,
    NODE_COUNT,
    NODES,
    NOTE,
    OUTBOX,
    OWN_MOVES,
    OWN_TABLE,
    PAYLOAD,
    PAYLOAD_BITS,
    PROBES,
    PROBES_END,
    PROCESS,
    PROCESSES,
    PROGRESS,
    ROUTED_LETTER,
    SEGMENT,
    SENDING_AT,
    SENT,
    SIZE_AT,
    SOURCE,
    STOP,
    SWAP,
    TAG,
    TARGET,
    TOO_LARGE,
)
from .images import rename_letter
from .interning import allocate, ask, differ, halt, intern, intern_letter, intern_local, process_at, process_of


@kernel
def run_locally(a: Words, w: Words, local: Word, move: Word, code: Word) -> Word:
    """Run a move, or for -1 deliver `code`, and return the status. The effects are left in local scratch memory."""
    m = at(w, a[LOCAL_SCRATCH_AT])
    copy(at(m, a[AFTER]), at(a, local + PAYLOAD), a[local + TAG] >> SIZE_AT)
    m[a[OUTBOX]] = 0
    m[a[SENT]] = 0
    status = invoke(a[LOCAL_MOVE], m, process_of(a, local), move, code)
    if status == LOCAL_UNSURE:
        status = ask(a, w, DECIDE, local, move, code)
    return LOCAL_DISABLED if status == LOCAL_DISABLED_LATE else status


@kernel
def took_new_branch(a: Words, m: Words, status: Word, is_checked: Word) -> Word:
    """Return whether the last step in `m` completed on a branch that is new. If `is_checked`, it no longer is."""
    if m[a[PROBES]] == 0:
        return 0
    m[a[PROBES]] = 0
    mask = a[FIRST_PROBE]
    while mask < a[PROBES_END]:
        if is_checked and status == LOCAL_DONE:
            m[mask] |= m[mask + 1]
        m[mask + 1] = 0
        mask += 2
    return status == LOCAL_DONE


@kernel
def explore_locally(a: Words, s: Words, w: Words, moves: Word) -> Word:
    """Try the untried moves of the nodes from CURSOR on, until MOVES reaches `moves`."""
    while s[CURSOR] != 0 and s[MOVES] < moves and load(a, STOP) == 0:
        extend_node(a, s, w, s[CURSOR])
        s[CURSOR] = s[s[CURSOR] + NEXT_NODE]
    return 0


@kernel
def start_locally(a: Words, s: Words, w: Words, p: Word) -> Word:
    """Add the initial local state of a process, which is in local scratch memory."""
    return node_of(a, s, intern_local(a, w, p, at(w, a[LOCAL_SCRATCH_AT] + a[AFTER])))


@kernel
def node_of(a: Words, s: Words, local: Word) -> Word:
    """Return the node of a local state, adding it to the list if it is new."""
    if a[local + NODE] == 0:
        node = allocate(s, s, NODE_CELLS)
        process = process_at(a, process_of(a, local))
        a[local + NODE] = node
        s[node + LOCAL] = local
        s[node + PROCESS] = process
        s[s[LAST_NODE] + NEXT_NODE if s[LAST_NODE] else FIRST_NODE] = node
        s[LAST_NODE] = node
        s[NODE_COUNT] += 1
        a[process + NODES] += 1
        if a[process + NODES] > a[process + MAX_NODES]:
            halt(a, TOO_LARGE)
    return a[local + NODE]


@kernel
def extend_node(a: Words, s: Words, w: Words, node: Word) -> Word:
    """Record the effects of a node's untried moves in a new segment. Own moves come before deliveries."""
    process = s[node + PROCESS]
    local = s[node + LOCAL]
    own = a[process + OWN_MOVES]
    first = s[node + PROGRESS]
    end = own + a[process + COLUMNS]
    if first < end:
        segment = allocate(s, s, 2 + end - first)
        s[segment] = s[node + SEGMENT]
        s[segment + 1] = first
        s[node + SEGMENT] = segment
        s[node + PROGRESS] = end
        s[MOVES] += end - first
        for column in range(first, end):
            move = a[a[process + OWN_TABLE] + 3 * column] if column < own else -1
            code = 0 if column < own else a[a[a[process + INBOX] + column - own] + PAYLOAD]
            status = run_locally(a, w, local, move, code)
            if took_new_branch(a, at(w, a[LOCAL_SCRATCH_AT]), status, 1):
                ask(a, w, CHECK_MOVE, local, move, code)
            if load(s, STOP):
                halt(a, TOO_LARGE)
            if load(a, STOP):
                return 0
            if status != LOCAL_DISABLED:
                s[segment + 2 + column - first] = effect_of(a, s, w, node, status)
    return 0


@kernel
def effect_of(a: Words, s: Words, w: Words, node: Word, status: Word) -> Word:
    """Intern the effect of the last move: the resulting node, the status and the codes sent."""
    m = at(w, a[LOCAL_SCRATCH_AT])
    effect = at(w, a[SENDING_AT])
    local = s[node + LOCAL]
    sent = m[a[SENT]] if status == LOCAL_DONE else 0
    effect[0] = node
    if status == LOCAL_DONE and differ(at(m, a[AFTER]), at(a, local + PAYLOAD), a[local + TAG] >> SIZE_AT):
        effect[0] = node_of(a, s, intern_local(a, w, process_of(a, local), at(m, a[AFTER])))
    elif status == LOCAL_DONE and sent == 0:
        return IGNORED
    # Only the effects of one node are compared, so all that stay where they are can share a value.
    effect[0] = 0 if effect[0] == node else effect[0]
    effect[1] = status
    copy(at(effect, 2), at(m, a[SENT] + 1), sent)
    value = intern(s, s, MOVE_TAG, effect, 2 + sent, 1)
    if s[value + NOTE] == 0:
        s[value + NOTE] = 1
        for i in range(sent):
            list_letter(a, intern_letter(a, w, effect[2 + i]))
        route_letters(a, w)
    return value


@kernel
def list_letter(a: Words, letter: Word) -> Word:
    """Add a letter to the list of those that can be sent."""
    if a[letter + IS_LISTED] == 0:
        head = a[letter + PAYLOAD] >> a[PAYLOAD_BITS]
        a[letter + IS_LISTED] = 1
        a[letter + KIND] = urem(head, a[KINDS])
        a[letter + TARGET] = urem(udiv(head, a[KINDS]), a[PROCESSES])
        a[letter + SOURCE] = udiv(udiv(head, a[KINDS]), a[PROCESSES])
        a[a[LAST_LETTER] + NEXT_LETTER if a[LAST_LETTER] else FIRST_LETTER] = letter
        a[LAST_LETTER] = letter
    return letter


@kernel
def route_letters(a: Words, w: Words) -> Word:
    """List the images of the new letters, which interchangeable processes can send, and give each a column.

    A letter has the column of the image that goes to its receiver's representative.
    """
    while a[ROUTED_LETTER] != a[LAST_LETTER] and load(a, STOP) == 0:
        letter = a[a[ROUTED_LETTER] + NEXT_LETTER] if a[ROUTED_LETTER] else a[FIRST_LETTER]
        a[ROUTED_LETTER] = letter
        for i in range(a[a[GENERATORS]]):
            list_letter(a, rename_letter(a, w, letter, a[a[GENERATORS] + 1 + i]))
        image = list_letter(a, rename_letter(a, w, letter, a[process_at(a, a[letter + TARGET]) + SWAP]))
        process = process_at(a, a[image + TARGET])
        if a[image + COLUMN] == 0:
            if a[process + COLUMNS] == MAX_COLUMNS:
                return halt(a, TOO_LARGE)
            a[a[process + INBOX] + a[process + COLUMNS]] = image
            a[process + COLUMNS] += 1
            a[image + COLUMN] = a[process + COLUMNS]
        a[letter + COLUMN] = a[image + COLUMN]
    return 0
