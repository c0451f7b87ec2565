"""The memory of the recovery kernels. Upper-case names become kernel constants.

There are two pools of interned keys. `c` begins with the control cells, and has what stays true: records, contents of
messages, effects of steps and answers of predicates. The pool at `c[SEEN]` has points and sets of messages, and is
emptied when it is full. An entry is known by the offset of its key.
"""

from __future__ import annotations

# The header of a pool. A slot of its index has a hash above an entry, or is zero.
USED, END, ENTRIES, INDEX, INDEX_MASK, WORK = range(6)
FIRST_ENTRY = 4096
"""Lower numbers are control cells, and so can stand for statuses."""
MARGIN = 2**20
"""The cells after END, which suffice until a kernel notices that the pool is full."""

# The cells before a key.
LENGTH, MARK, DATA, LINK = -1, -2, -3, -4
ENTRY_HEAD = 4

# The low bits of the first cell of a key in `c`.
RECORD, CONTENT, EFFECT, RECEIPT, LIST, QUESTION, BRANCH, IMAGE = range(8)
TAG_BITS = 3
"""Above them, a record has its owner, and a content its class. The last owner is the protocol."""

# Control cells that describe the model.
SEEN, SCRATCH, STEP, CALLBACK = range(6, 10)
"""Addresses."""
PROCESSES, KINDS, QUEUE = range(10, 13)
AFTER, NOTES, STRIDE = range(13, 16)
"""As in `RecoveryCode`."""
HEARS, IS_ORDERED, KEEPS_MESSAGES, NEEDS_PROBE, HAS_PRECONDITION, HAS_TIMER_RULE, FORWARDS = range(16, 23)
COPIES = 23
"""The most copies of a message in flight, or 0 for any number."""
OWNERS, HANDLERS, CLASSES, CHECKED = range(24, 28)
"""Tables. The last has a flag for each method whose effect has been compared with the reference engine."""

# Control cells with the offsets of buffers.
KEY, EFFECT_KEY, CANDIDATE_KEY, READS, START, HEARD_SET, FRAMES, LOG = range(28, 36)
FIRST_POINT, HERE, NEXT, IMAGE_POINT, BEST_POINT = range(36, 41)

# Control cells that change.
STOPPED = 41
"""Not zero if the current call has no answer. Nothing may be cached then."""
DOWN, FAULTY = 42, 43
"""Masks of processes."""
STAMP, LOG_LENGTH, ANSWERED, HAS_IDLE_REQUEST = range(44, 48)
IS_REPLAYED = 48
"""Whether a dive has to reach the goal itself, and is passed to the reference engine."""
MODE, FIRST, LAST, DISCOVERED, IS_FOUND, GROUP, WORK_LIMIT = range(49, 56)
"""The state of a complete search. GROUP is a list of permutations, each a list of the new number of every process."""
APPLICABLE = 56
"""A digest of the choices that met the precondition in the last start state, or 0 if none did."""
LOSSES = 57
"""Zero, or a random number that selects the messages which the next `deliver_all` holds back."""
HAS_SILENT_BOUNDS, SPARES_GHOSTS = 58, 59
"""These describe the model, as `SilencedSenders.has_silent_bounds` and `LocalTransitions.spares_ghosts` do."""
PRUNED = 64
"""A flag for each status with which a step was left out."""

# The reasons in STOPPED.
IS_FULL, NEEDS_REFERENCE, IS_ABORTED = 1, 2, 3

# A row of OWNERS. GHOSTS has a flag for each cell, and BLANK is the initial record. KEPT flags the cells that
# a process keeps while it is down, and is 0 if there are none.
BASE, MOVES, MOVE_COUNT, BLANK, GHOSTS, KEPT = range(6)
OWNER_CELLS = 6

# A move is an action with its arguments. POSITION is its index in `Moves.listed`.
METHOD, ROLES, ARGUMENTS, POSITION = range(4)
MOVE_CELLS = 4
TIMER, PROBE, RETRANSMISSION = 1, 2, 4

# HANDLERS has a cell for each process and class: one of these, or else twice the method, plus STAYS.
ONLY_HEARD, LEFT_OUT = -1, -2
STAYS = 1

# A row of CLASSES.
CLASS_SIZE, IS_SIGNED = range(2)
CLASS_CELLS = 2

# An effect. CHANGES says whether a field changes that is no ghost. Its messages follow.
NEW_RECORD, CHANGES, RECEIVERS, PEERS, MESSAGES = range(1, 6)
ASKS = 0
"""Stands for an effect that depends on more than the record."""

# A message is one word: its sender, receiver and content, and `RELAYS`.
CHANNEL_AT, SOURCE_AT, PROCESS_MASK = 48, 54, 63
CONTENT_MASK = (1 << 47) - 1

# A point has its size, its heard set, a local state for each owner, and from `c[QUEUE]` the messages in flight.
SIZE, HEARD_ENTRY, LOCALS = range(3)
MAX_POINT = 1024

# A local state is a record above a status. These are the members of `Status`, in its order.
FRESH, RELAYED, PROBED, SERVED, IS_DOWN, IS_FAULTY = range(6)
STATUS_BITS, STATUS = 3, 7

# START describes a start state: these cells, its records, and lists of its messages.
START_FAULTY, START_CHOICES, START_PACKETS, START_RECORDS = range(4)

# A frame is a point with a position among its actions. FIRST_TIMER is the owner whose timers it tries first, and
# NEXT_TIMER is that of the successor that it has found.
POINT, TURN, CANDIDATE, TIMERS, LUCK, LOGGED, FIRST_TIMER, NEXT_TIMER = range(8)
FRAME_CELLS = 8
MAY_FIRE, IS_RESET = 1, 2

DIVES, DIVE_POINTS, MAX_DELIVERIES = 4, 200, 100
FIRST_LOSSY_DIVE = 3

RECOVERS = -1
"""The MARK of a point from which the goal is known to be reachable. Any other is the STAMP of the last visit."""

# Questions for the goal's predicates. That for the timer rule of process `n` is `RESETS_TIMER + n`.
IS_REACHED, APPLIES, FORWARDED, RESETS_TIMER = range(4)

# A read of a field: its owner plus one, its offset in the record, and its size.
READ_OWNER_AT, READ_OFFSET_AT, READ_MASK = 40, 20, (1 << 20) - 1

# Requests to Python.
EVALUATE, CHECK_STEP, CHECK_DIVE, RENAME, LIST_SILENCED, REPEAT_STEP, POLL = range(7)

# The modes of a complete search.
POOLED, SYNCHRONOUS, INTERLEAVED = range(3)

# Its results.
FOUND, NOT_FOUND, CLOSED = range(3)
