"""The memory layout that the kernels and their Python driver share.

All tables and states are in one arena, and an address is an index into it. Names that end in `_AT` are header cells
that hold the offset of an array in a worker's region, unless they say otherwise.
"""

from __future__ import annotations

from ....codegen.interfaces import table_steps

# Cells of an allocator. A worker has them, and so has the arena of the per-process analysis.
FREE = 0
FREE_END = 1
CHUNK = 2048
"""The number of cells that a worker takes from the arena at once."""

# The header of an arena. Cells that change often have a cache line of their own.
USED = 8
INTERN_LOCK = 16
INTERN_COUNT = 17
STOP = 24
"""Zero, or the reason that kernels must return."""
PAUSE = 25
"""Nonzero once a thread has done its share of a round."""
CAPACITY = 26
INTERN_TABLE = 27
"""A table word: the address of the slots, shifted by SIZE_BITS, and the logarithm of their number."""
SIZE_BITS = 6

# Reasons to stop.
CANCELLED = 1
FULL = 2
TOO_LARGE = 3
UNFORESEEN = 4
"""A local state, message or rank contradicts the per-process analysis."""
UNPREDICTED = 5
"""A guard makes a query that the per-process analysis did not predict, so messages that it needs may be gone."""
MISPREDICTED = 6
"""The local state SURPRISE, or one of its moves, differs from what the sample of its process predicts."""
SECOND_COPY = 7
"""A step sends the letter COPIED, which is SINGLE and still in flight."""

# Header cells that describe the model.
PROCESSES, PROCESS_TABLE, SHARED_CELLS, SHARED_BASE, FAULTS, FAULT_TABLE, HAS_PARTITIONS = range(32, 39)
KINDS, PAYLOAD_BITS = 39, 40
"""The number of message classes, and the width of the fields in an envelope code."""
CODE_WORDS, CODE_AT = 126, 127
"""The number of words in a code of the model, and room for one. `kernels.codes` has the form of those in the tables."""
GROUP, GROUP_TABLE, GROUP_CELLS, GENERATORS, IMAGE_SLOTS = range(41, 46)
"""The number of permutations, their rows and the width of one, a list of swaps, and the size of a cache of images."""
AFTER, OUTBOX, SENT, PROBES, PROBES_END, NETWORK = range(46, 52)
"""Addresses in the model's scratch memory."""
LOCAL_MOVE, SHARED_MOVE, AFTER_STEP, IN_STATE, RENAME_LOCAL, RENAME_SHARED, RENAME_CODE, SORT_SHARED = range(52, 60)
"""The addresses of the model's functions."""
ASK = 60
"""The address of the driver's callback."""
YIELD = 70
"""The address of `sched_yield`."""
FIRST_PROBE = 69
"""The address in scratch memory of the first mask of branches. The masks end at PROBES_END."""
SHARED_MOVES, SHARED_MOVE_TABLE, HAS_EXACT_ORBITS = range(61, 64)
NOTES, MAY_CRASH = 110, 111
"""The address in scratch memory of the cells of `table_steps`, and that of the model's test of a fault's condition."""
HEARS, KIND_TABLE, SYMMETRIES = range(112, 115)
"""Whether a step uses `heard`, how each message class is heard, and a list of swaps that generate all permutations."""
HEARD, OVERHEARD = 1, 2
"""A message of a class is heard by its receiver, or by everyone."""

# Header cells that the per-process analysis fills.
FIRST_LETTER, LAST_LETTER, ROUTED_LETTER, MAX_DEPTH, MAX_DROP = range(64, 69)
"""The list of messages, the highest depth of a local state, and the most that a crash lowers it."""
LAST_QUERY = 115
"""The list of the predicted queries."""

# Header cells of a search.
INBOX_WORDS, SET_WORDS, SEEN_WORDS = range(72, 75)
"""A message set is one inbox per process. While it is worked on, the set of observed messages follows it."""
IS_APART, IS_ORDERED, RETIRES = range(75, 78)
"""Whether observed messages are kept in a union, the search is breadth-first, and finished ranks are freed."""
RANK, RANK_SHIFT, CRASH_RANKS, RING, SHARDS, BUCKETS = range(78, 84)
OBSERVED, OBSERVED_COUNT, TITLES, HAS_CONSTRAINTS = range(84, 88)
UNSEEN, KNOWN, KNOWN_STEPS, STATE_LIMIT = range(88, 92)
"""Masks of the witnesses to look for, and of the invariants and step invariants that have been reported."""
KEY_AT, MOVED_AT, IMAGE_AT, LEAST_AT, LOADED_AT, COUNTERS_AT, SCRATCH_AT, LOCAL_SCRATCH_AT = range(93, 101)
TODO_AT, TRIED_AT, NEXT_AT, STACK_AT, GATHERED_AT, WAITING_AT, RENAMED_AT, SENDING_AT = range(101, 109)
PATTERNS_AT, PATTERN_SLOTS = 109, 256
"""A cache of the lists of permutations that sort each pattern of signatures."""
KEEPS_HEARD = 116
"""Whether the search does without the predicted queries, and so keeps exactly the heard messages that were sent."""
OWN_AT, LISTED_AT, ESSENTIAL_AT, COVERED_AT = range(117, 121)
CUT_TITLES = 121
"""The address of, for each title, that of the interrupted step or -1."""
SURPRISE, COPIED = 122, 123
REPORTS_PARTS = 124
"""Whether the driver is told of each control state that has a local or shared state for the first time."""
IS_LISTING = 125
"""Whether the sweep lists its control states, and gives each message set an item that tells how it was reached."""
HEADER = 128

# A row of PROCESS_TABLE. Interchangeable processes share the analysis of their representative.
FIELD_CELLS, BASE, SWAP, ORBIT_FIRST, ORBIT_SIZE, VIEW_MASK, OWN_MASK = range(7)
IMPLIED = 7
"""Zero, or for each column the address of a count and the columns of the messages that add nothing to it in a guard."""
ACTIONS, OWN_MOVES, OWN_TABLE = range(8, 11)
"""The number of moves that use no budget, that number with the others added, and a row for each."""
COLUMNS, INBOX = 11, 12
"""The number of messages to the process, and the array of their letters."""
NODES, MAX_NODES, IS_ANALYSED = range(13, 16)
PROJECTION_MASK = 16
"""Zero, or for a process whose local states are only sampled, the address of a mask for each cell of its fields."""
PROCESS_CELLS = 17
MAX_COLUMNS = table_steps.MAX_COLUMNS

# A row of OWN_TABLE. The fault of an action is -1. One that MAY_IDLE can pass a quorum guard and then do nothing.
OWN_NUMBER, OWN_TITLE, OWN_FAULT, MAY_IDLE = range(4)
OWN_CELLS = 4

# A row of FAULT_TABLE. The budget is a cell of the shared state, and the set of affected processes follows it.
# The row of a `RestoredDisk` describes its backup. A second series of rows has the restores, which need no budget.
BUDGET, TIMES, COST, STAYS_DOWN, IS_PARTITION, IS_BYZANTINE = range(6)
NEEDED, STEP_KIND, INTERRUPTS, CONDITION = range(6, 10)
"""The budget that a step needs, its kind for `after_step`, whether it can strike at a sync point, and the number of
the fault if that has a condition, or else -1."""
FAULT_CELLS = 10

# A row of GROUP_TABLE has a frame, each process's target, each position's source, and the model's own form.
FRAME = 0
"""The address of, per inbox and then for the observed set, the image of each bit; 0 where no bit moves."""
TARGETS = 1

# An interned value. Its cells never change. What is known about it lies before it.
HASH, TAG, PAYLOAD = range(3)
SIZE_AT = 24
"""The bit offset of the number of cells in a tag."""
SHARED_TAG, LETTER_TAG, MOVE_TAG, VIEW_TAG, PATTERN_TAG, CLASSES_TAG = range(6)
QUERY_TAG, TALLY_TAG, CUT_TAG, DEMAND_TAG, VISIT_TAG, PROJECTION_TAG, SUCCESSION_TAG = range(6, 13)
PAYLOAD_TAG, LOCAL_TAG = 13, 14
"""A local state has LOCAL_TAG plus the number of its process."""

# What is known about a local state.
ROW, IMAGES, DEPTH, SIGNATURE, VIEW, CLASSES, NODE = range(-1, -8, -1)
HAS_GUARDED_REPLIES, PROJECTION, IS_LOCAL_REPORTED = -8, -9, -10
LOCAL_EXTRA = 10
# What is known about a shared state: the protocol's fields and the faults. IMAGES and DEPTH are as above.
IS_READY, DOWN, OPEN, FAULTY = -1, -4, -5, -6
"""DOWN includes the FAULTY. OPEN is the address of the set of messages that no fault blocks, or 0 for all of them."""
IS_SHARED_REPORTED = -7
SHARED_EXTRA = 7
MAX_IMAGE_SLOTS, SHARED_IMAGE_SLOTS = 128, 16
PERMUTATION_BITS = 14
# What is known about a letter, which is an interned envelope code. COLUMN and SEEN_BIT are one more than the number.
# The complement of a code is an *echo*: the target can hear the signed message, which was addressed to another process.
TARGET, SOURCE, KIND, COLUMN, NEXT_LETTER, IS_LISTED, TITLE, SEEN_BIT, IS_KEPT = range(-1, -10, -1)
IS_CONSUMED, IS_SINGLE = -10, -11
LETTER_EXTRA = 11
NOTE = -1
"""The only such cell of other values."""

# The NOTE of a projection is its first local state in the sample. TWINS counts the others.
TWINS = -2
PROJECTION_EXTRA = 2
MAX_TWINS = 256

# A query is interned as the first process of an orbit and a set of its columns. It has a NOTE if it is predicted.
EARLIER_QUERY = -3
QUERY_EXTRA = 3
# A tally is a query of one process: those who could forge an answer, then each word, mask and sender of real ones.
# A guard is a decision tree, with the move that it belongs to. It MATTERS if that move has an effect.
ROOT, GUARD_LOCAL, GUARD_MOVE, GUARD_CODE, MATTERS = range(5)
GUARD_CELLS = 5
# A branch of that tree is 0 until it is needed. It is then a leaf, or the address of a tally and 16 branches.
SHUT, PASSED, OVERFLOWED = range(1, 4)

# A way to cut a move short, which is interned: the next one, an entry or effect, the sync point, and the crash's row.
NEXT_CUT, CUT_RESULT, CUT_POINT, CUT_CRASH = range(PAYLOAD, PAYLOAD + 4)

# A move, which is interned. Each letter sent is its receiver, its SEEN_BIT, the flag SINGLE and its column in one cell.
# The first REALLY_SENT letters are followed by their echoes, and by the messages that they imply.
# A move that ACTS and removes the message that it receives TAKES one more than its column.
STATUS, RESULT, FAULT, GUARD, CUTS, TAKES, REALLY_SENT, LETTERS = range(PAYLOAD, PAYLOAD + 8)
RECEIVER_SHIFT, SEEN_SHIFT, SINGLE = 40, 16, 1 << 15

# A row has the number of enabled own moves, an entry per column, and an entry and a number per own move.
# An entry is 0 until it is needed. It then has flags, the message's class, a counter and a move.
GUARDED, LIVE, REPLIES, COUNTS, ACTS, FRESH = 1, 2, 4, 8, 16, 32
"""A move that COUNTS changes no control state. A FRESH one may take a branch that has not been cross-checked."""
CLASS_SHIFT, COUNTER_SHIFT, MOVE_SHIFT = 6, 18, 28
DEAD = 1 << CLASS_SHIFT
"""The entry of a dead message, which has no flags."""
MAX_COUNTERS = 1 << MOVE_SHIFT - COUNTER_SHIFT

# A bucket holds the control states of one rank and shard, and a queue of those with work.
LOCK, SLOTS, COUNT, HEAD, TAIL, QUEUE_LENGTH = range(6)
BUCKET_CELLS = 8
ADDRESS_BITS = 40
"""A slot has an address and, above it, bits of the hash."""

# A control state has these cells, its key, its union of observed messages, and the first node of its antichain.
# A key is a local state per process and the shared state. A node is a link, with the flag EXPANDED, and a set.
# In a listing, the address of the set's item follows.
FLAGS, QUEUE_NEXT, KEY = range(3)
QUEUED, OPENED, OUTSIDE, FLAG_BITS = 1, 2, 4, 3
"""Only an ordered search or a listing notes that a state is OUTSIDE the constraints.

Above these flags is the address of a node with the messages whose steps have been counted.

In a model that uses `heard`, that node links to a copy of each set that has been expanded.
"""
EXPANDED = 1

# A successor waits with these cells, its key and its messages, so that the cache misses of several overlap.
WAITING_BUCKET, WAITING_HASH, WAITING_PARENT, WAITING_KEY = range(4)
MAX_WAITING = 32
MAX_TODO = 16
"""The number of message sets of a control state that are expanded together."""

# An item of the breadth-first search.
NEXT_ITEM, PARENT_ITEM, CONTROL, MESSAGES = range(4)
PATH_LENGTH = MESSAGES
"""An item of a listing has this in place of messages. Only the first item of each control state is in the list."""

# A step that was gathered: its entry, the mask of the sets that enable it, how often to count it, and its column.
ENTRY, ENABLED, NEW, ORIGIN = range(4)
GATHERED_CELLS = 4

# Cells of a worker.
NUMBER, DISTINCT, WAITING, TODO, STACK, SHARD, FREE_CONTROLS, FREE_NODES = range(2, 10)
NOW_OPEN, NOW_DOWN, PERMUTATION, STEP_STATUS = range(10, 14)
COUNTDOWN, IS_SAMPLING, IS_NEW_BRANCH = range(14, 17)
ITEM, ITEMS_LEFT, LAST_ITEM, ITEMS_FOUND = range(17, 21)
EARLIER, CUT = 21, 22
"""The sets with which the control state was expanded before, and the way in which the current step is cut short."""
SOURCE_ITEM = 23
FREE_TABLES = 24
"""A free list of slot arrays for each size."""
TODO_ITEMS = 72
"""In a listing, the item of each set that is expanded. SOURCE_ITEM is the one whose successor is offered."""
WORKER_HEAD = TODO_ITEMS + MAX_TODO

# Cells of the arena of the per-process analysis, after the allocator's.
FIRST_NODE, LAST_NODE, NODE_COUNT, CURSOR, MOVES, STAMP, EFFECTS, CURRENT, OTHER, LABELS, MARKS, ORDER = range(32, 44)
LAST_DEMAND, VISIT_STAMP = 44, 45
NOVELTY, NOVELTY_BITS = 46, 24
"""The address of a hashed set of the values that the samples have, and the width of its index."""
# A node of a local state graph. A segment has the previous one, its first column, and an effect per column.
NEXT_NODE, LOCAL, PROCESS, PROGRESS, SEGMENT, EDGES, STEP_EDGES, ALL_EDGES, MARK = range(9)
VISIT, LOW, COMPONENT, EDGE, PARENT, BELOW, HEIGHT = range(9, 16)
DEMANDED = 16
"""Zero, or the address of the set of columns that the guards of the node's moves read."""
TWIN = 17
"""Zero, or the next node in the ring of those with the same projection."""
NODE_CELLS = 18
IGNORED_IF_HEARD, IGNORED = 1, 2
"""The effect of a move that runs and does nothing. A disabled one has 0, and any other is interned."""
# An interned effect, which ends with the codes sent. One with a quorum guard has its move's position, plus one.
EFFECT_LOCAL, EFFECT_NODE, EFFECT_STATUS, EFFECT_GUARD, EFFECT_CUTS, EFFECT_CODES = range(PAYLOAD, PAYLOAD + 6)

# Events for the driver's callback.
DECIDE, CHECK_MOVE, CHECK_STEP, CHECK_STATE, BAD_STATE, BAD_STEP, WITNESS, STUTTERS, UNDECIDED, DECIDE_GUARD = range(10)
FAILED_MOVE, NEW_PART = 10, 11
