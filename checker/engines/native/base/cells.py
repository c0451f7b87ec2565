"""Memory layout and status codes shared by the kernels and their Python driver.

Each worker thread has a private region, and all share a few cells. Upper-case names become kernel constants. Those in
the last two sections are placeholders that `linker` sets for each model.
"""

from __future__ import annotations

# Shared cells, spaced to avoid false sharing.
STOP = 0
"""Nonzero to make kernels return at the next batch."""
MASK = 1
"""Number of table slots minus one."""
LOAD = 2
"""Maximum number of occupied slots."""
LOWEST = 3
"""Index of the first random walk with a finding. Later walks are irrelevant."""
ARENA_SIZE = 4
"""Usable cells in the arena, which stores the control states of an unbounded network."""
LAST_READING = 5
"""The reading of the meter after which random walks end."""
OCCUPIED = 16
"""Number of slots occupied or reserved for a batch."""
ARENA_USED = 24
"""Allocated cells in the arena."""
SHARED = 32

# Status codes that kernels return.
DONE = 0
STOPPED = 1
BLOCK_FULL = 2
TABLE_FULL = 3
ASK = 4
"""The reference engine must expand the next parent."""
GAVE_UP = 5
LIMIT = 6
"""The state limit was reached."""
FAILED = 8
"""A step failed. This and all higher codes are events, which the reference engine must confirm."""
BAD_STEP = 9
BAD_STATE = 10
DEADLOCK = 11

# Header cells of a worker's region.
POSITION = 0
"""Next state to expand in the work item, which ends before END."""
END = 1
BASE = 2
"""Discovery index of the first state in the work item's block."""
PENDING = 3
"""Nonzero while a batch, of size PARENTS and ENTRIES, awaits processing."""
PARENTS = 4
ENTRIES = 5
PARENT = 6
"""Index of the current parent in the batch. ENTRY is that of the current entry."""
ENTRY = 7
COUNTED = 8
"""Nonzero if the entry has been counted and its step invariants checked."""
FRESH = 9
"""Number of new states in the batch."""
FILLED = 10
"""Number of states in the output block, out of CAPACITY."""
CAPACITY = 11
TRAIL = 12
"""Offset in this region of the gaps that `trail` describes, or 0 if they are not recorded."""
DISTINCT = 13
STATE_LIMIT = 14
VERDICT = 15
UNSEEN = 16
"""Mask of the witnesses not yet satisfied."""
KNOWN = 17
"""Mask of the invariants already reported. KNOWN_STEPS is the same for step invariants."""
KNOWN_STEPS = 18
DEADLOCKS = 19
"""Nonzero to report deadlocks."""
WALK = 20
"""Current random walk in the work item, which ends before LAST."""
LAST = 21
LENGTH = 22
"""Number of states in the walk, at most STEPS + 1."""
STEPS = 23
LONGEST = 24
ARRIVED = 25
"""Number of states visited by walks, including repeats."""
SEED = 26
RANDOM = 27
STARTS = 28
"""Number of initial states."""
STALE = 29
"""Mask of the sections in which a disabled move may have become enabled."""
UNCOUNTED = 30
"""Fingerprint of a walk's last state while its slot in the table is being fetched, or 0."""
ENDED_LENGTH = 31
"""The LENGTH of the last walk that has ended."""
FREE = 32
"""Next free cell in the worker's arena chunk, which ends before FREE_END."""
FREE_END = 33
TRAIL_BYTES = 34
"""Number of bytes at TRAIL. Walks have another use for this cell and the next."""
LAST_ORIGIN = 35
SUSPECT_KIND = 39
"""In a shard: BAD_STATE for a violation in the SUSPECT state, BAD_STEP for one in its steps."""
KEEP_GOING = 40
"""Nonzero to continue after a violation. The reference engine must then separate failed assertions from errors."""
SECTIONS = 41
"""Number of sections of actions."""
IS_PLAIN = 47
"""Nonzero if no step of the batch is an event, and its states cannot reach STATE_LIMIT."""
HEAD = 48

# A control state in a shard: a state without its messages, on an unbounded network.
ANTICHAIN = 0
"""Head of the linked list of message sets, or LOCKED. A node is a next pointer followed by the set."""
LOCKED = -1

# Cells of a candidate: a state that is new to a shard's table, but may be on disk.
KEY = 0
"""Fingerprint of the control state."""
NOVELTY = 1
"""OLD, NEW_MESSAGES for a known control state, or NEW_CTRL."""
CANDIDATE = 2
"""Start of the packed state."""
OLD = 0
NEW_MESSAGES = 1
NEW_CTRL = 2

# Tuning constants.
BATCH = 16
"""Number of parents expanded together, to overlap their cache misses."""
LINE_SLOTS = 8
"""Slots of the fingerprint table in a cache line."""
PREFETCH = 32
"""Prefetch distance in a shard, in states."""
SETS = 16
"""Number of message sets that a shard's thread allocates at once."""
RECENT = 2**16
"""Slots in each shard thread's cache of recently sent fingerprints."""
WALK_BATCH = 64
"""Number of walk steps between polls of the shared cells."""
MAX_ATTEMPTS = 32
"""Number of moves that a walk attempts before it computes all steps of a state."""
FIRST = 0x9E3779B97F4A7C15 - 2**64
ONE = 0xBF58476D1CE4E5B9 - 2**64
TWO = 0x94D049BB133111EB - 2**64

# Model-dependent sizes.
WORDS = 1
"""Words per state. The MESSAGE_WORDS words from MESSAGES_AT hold the message set."""
MESSAGES_AT = 1
MESSAGE_WORDS = 1
MAX_ENTRIES = 1
"""Maximum number of entries per state."""
HEARS = 0
"""Whether quorum guards keep an unbounded network from delivering its messages one at a time."""
OBSERVES = 0
"""Whether properties read messages."""
SET = 1
"""Cells per message set node."""
HAS_MOVES = 0
"""Whether the model's code can attempt single moves. ACTIONS counts the fixed ones."""
ACTIONS = 0
TITLES = 1

# Model-dependent offsets of the arrays in a worker's region.
COUNTS = HEAD
"""Counter per step title."""
CUTS = HEAD
"""Counter of pruned steps per bound."""
SEEN = HEAD
"""One state per witness."""
SUSPECT = HEAD
"""A state with an unconfirmed violation."""
SCRATCH = HEAD
"""Scratch memory for the model's code. SCRATCH_2 is for calls made while it is in use."""
SCRATCH_2 = HEAD
TITLE_WEIGHTS = HEAD
"""The current walk's weight per title. FULL_WEIGHTS has it per action, and FULL_TOTALS per section."""
FULL_WEIGHTS = HEAD
FULL_TOTALS = HEAD
WEIGHTS = HEAD
"""Weight per action and open move, or 0 if it is withdrawn. TOTALS sums each section, then each block of open moves."""
TOTALS = HEAD
SECTION_STARTS = HEAD
MOVES = HEAD
"""The open moves of the current state."""
ENDS = HEAD
"""A zero, then the end index of each parent's entries."""
TAGS = HEAD
"""Tag per entry."""
FINGERPRINTS = HEAD
"""Fingerprint per entry, or 0 if it cannot be new."""
HASHED = HEAD
"""The numbers of the entries that have a fingerprint, and then -1."""
STATES = HEAD
"""State per entry."""
