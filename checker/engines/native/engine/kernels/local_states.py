"""Kernels that explore the local states of one process, given the messages that it may receive.

They are linked with `local_move` only, so their names must differ from those of generated kernels.
"""

from __future__ import annotations

from ...contract import LOCAL_DISABLED, LOCAL_DISABLED_LATE, LOCAL_DONE, LOCAL_UNSURE, local_move
from ...dialect.intrinsics import Word, Words, at, copy, kernel, lshr, mul

LOCAL_FIELDS = LOCAL_OUTBOX = LOCAL_SENT = 0
"""Placeholders for the model's addresses in scratch memory: the process's fields, its outbox, and the codes sent."""

MAX_STATES = 2**16
MAX_INCOMING = 2**12
"""Maximum number of messages to one process, and from it."""
MAX_EDGES = 2**23
LIVE_WORDS = MAX_INCOMING // 64
SPREAD = 0x9E3779B97F4A7C15 - 2**64

# Results of `explore_locally`.
CLOSED = 0
PAUSED = 1
TOO_LARGE = 2
UNDECIDED = 3

# Cells of a process's graph.
PROCESS = 0
FIELD_CELLS = 1
MOVE_COUNT = 2
STATE_COUNT = 3
INCOMING_COUNT = 4
SENT_COUNT = 5
EDGE_COUNT = 6
BUDGET = 7
"""Number of moves after which the kernel pauses."""
CURRENT = 8
"""The state at which the kernel stopped and continues."""
ANSWER = 9
"""One more than the status of the undecided move, if the driver has put its effects in scratch memory."""
INCOMING = 10
"""The codes of the messages to the process. SENT_CODES has those that it has sent, and SENT_TABLE each plus one."""
SENT_CODES = INCOMING + MAX_INCOMING
SENT_TABLE = SENT_CODES + MAX_INCOMING
STATE_TABLE = SENT_TABLE + 2 * MAX_INCOMING
"""Hash table of state numbers plus one."""
PROGRESS = STATE_TABLE + 2 * MAX_STATES
"""Per state, the number of moves tried. Actions and crashes come before deliveries."""
LAST_SOURCE = PROGRESS + MAX_STATES
"""Per state, the source of its latest edge plus one."""
LIVE = LAST_SOURCE + MAX_STATES
"""For each word of the mask of the messages that a state reacts to, that word of all states."""
EDGES = LIVE + MAX_STATES * LIVE_WORDS
FIELDS = EDGES + MAX_EDGES
"""The cells of each state."""


@kernel
def explore_locally(graph: Words, m: Words) -> Word:
    """Try every untried move in the states from CURRENT on, including the new ones. Return a result code."""
    while graph[CURRENT] < graph[STATE_COUNT]:
        state = graph[CURRENT]
        while graph[PROGRESS + state] < graph[MOVE_COUNT] + graph[INCOMING_COUNT]:
            result = try_locally(graph, m, state, graph[PROGRESS + state])
            if result != CLOSED:
                return result
            graph[PROGRESS + state] += 1
            graph[BUDGET] -= 1
        graph[CURRENT] = state + 1
        if graph[BUDGET] <= 0:
            return PAUSED
    graph[CURRENT] = 0
    return CLOSED


@kernel
def try_locally(graph: Words, m: Words, state: Word, move: Word) -> Word:
    """Run one move and record its effects."""
    size = graph[FIELD_CELLS]
    before = at(graph, FIELDS + state * size)
    after = at(m, LOCAL_FIELDS)
    message = move - graph[MOVE_COUNT]
    status = graph[ANSWER] - 1
    graph[ANSWER] = 0
    if status < 0:
        copy(after, before, size)
        m[LOCAL_OUTBOX] = 0
        m[LOCAL_SENT] = 0
        code = graph[INCOMING + message] if message >= 0 else 0
        status = local_move(m, graph[PROCESS], move if message < 0 else -1, code)
    if status == LOCAL_UNSURE:
        return UNDECIDED
    if (status == LOCAL_DISABLED) | (status == LOCAL_DISABLED_LATE):
        return CLOSED
    moved = fields_differ(before, after, size)
    if message >= 0 and (status != LOCAL_DONE or moved or m[LOCAL_SENT]):
        graph[LIVE + (message >> 6) * MAX_STATES + state] |= 1 << (message & 63)
    if status != LOCAL_DONE:
        return CLOSED
    for i in range(m[LOCAL_SENT]):
        if graph[SENT_COUNT] == MAX_INCOMING:
            return TOO_LARGE
        note_sent(graph, m[LOCAL_SENT + 1 + i])
    if moved:
        if graph[STATE_COUNT] == MAX_STATES or graph[EDGE_COUNT] == MAX_EDGES:
            return TOO_LARGE
        target = intern_locally(graph, after)
        if graph[LAST_SOURCE + target] != state + 1:
            graph[LAST_SOURCE + target] = state + 1
            graph[EDGES + graph[EDGE_COUNT]] = state << 32 | target
            graph[EDGE_COUNT] += 1
    return CLOSED


@kernel
def fields_differ(one: Words, other: Words, size: Word) -> Word:
    """Return whether two local states differ."""
    i = 0
    while i < size and one[i] == other[i]:
        i += 1
    return i < size


@kernel
def note_sent(graph: Words, code: Word) -> Word:
    """Add a code to the sent ones."""
    slot = lshr(mul(code, SPREAD), 40) & (2 * MAX_INCOMING - 1)
    while graph[SENT_TABLE + slot] != code + 1:
        if graph[SENT_TABLE + slot] == 0:
            graph[SENT_TABLE + slot] = code + 1
            graph[SENT_CODES + graph[SENT_COUNT]] = code
            graph[SENT_COUNT] += 1
        else:
            slot = (slot + 1) & (2 * MAX_INCOMING - 1)
    return 0


@kernel
def intern_locally(graph: Words, fields: Words) -> Word:
    """Return the number of a local state, adding it if it is new."""
    size = graph[FIELD_CELLS]
    h = 0
    for i in range(size):
        h = mul(h ^ lshr(h, 29) ^ fields[i], SPREAD)
    slot = lshr(h, 40) & (2 * MAX_STATES - 1)
    while graph[STATE_TABLE + slot] != 0:
        state = graph[STATE_TABLE + slot] - 1
        if fields_differ(at(graph, FIELDS + state * size), fields, size) == 0:
            return state
        slot = (slot + 1) & (2 * MAX_STATES - 1)
    state = graph[STATE_COUNT]
    copy(at(graph, FIELDS + state * size), fields, size)
    graph[STATE_COUNT] = state + 1
    graph[STATE_TABLE + slot] = state + 1
    return state


@kernel
def spread_live(graph: Words, word: Word) -> Word:
    """Add to one word of each state's mask the messages that a state reachable from it reacts to."""
    live = at(graph, LIVE + word * MAX_STATES)
    grown = 1
    while grown:
        grown = 0
        for i in range(graph[EDGE_COUNT]):
            edge = graph[EDGES + graph[EDGE_COUNT] - 1 - i]
            new = live[edge & 0xFFFFFFFF] & ~live[edge >> 32]
            live[edge >> 32] |= new
            grown |= new
    return 0
