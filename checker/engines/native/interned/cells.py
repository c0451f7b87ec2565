"""Memory layout of the tables. Upper-case names become kernel constants.

All threads share one region `t`: a header, directories that map ids to records, and an arena of records and
effects. Nothing in it is freed or moved, and an entry is complete before it is published, so readers take no lock.
The names in the last two sections are placeholders that `linking` sets for each model.
"""

from __future__ import annotations

# Header of the shared region. It starts with the addresses of the kernels in `interned_steps.EXPORTS`.
ISOLATED_STEP = 0
FINISH_STEP = 1
PERMUTE_STATE = 2
PACKED_STEP = 3
PACKED_VERDICT = 4
PACKED_OUTSIDE = 5
PACKED_WITNESS = 6
UNPACK = 7
ROOM = 8
"""The most messages in a bag or channel. OVERFULL is the tag of a step that sends one more."""
OVERFULL = 9
COPIES = 10
"""The most copies of a message in a bag."""
ARENA_END = 11
EXHAUSTED = 12
"""A mask of what has run out. Once it is nonzero, results are meaningless. Id 0 then leads to a spare record."""
OUT_OF_IDS = 1
OUT_OF_LANES = 2
DIFFERS = 13
"""Nonzero if the tables and the packed `step` disagreed."""
ARENA_USED = 16
EFFECT_COUNT = 17
LOCAL_COUNT = 18
REST_COUNT = 19
VIEW_COUNT = 20
MESSAGE_COUNTS = 24
"""Two counters for each channel: the messages that properties do not read, and those that they do."""
PLAIN_EFFECTS = MESSAGE_COUNTS + 128
"""For each event, an effect that changes no process. That of event 0 is the loss of messages."""
HEADER = PLAIN_EFFECTS + 256

# Cells of a record: an interned local state, rest, view or message.
NEXT = 0
"""The next record in the same hash bucket."""
PART = 1
"""The number of the part of a state that the key is from."""
ID = 2
ACTIONS = 3
"""Of a local state: the first effect of its enabled actions, NO_EFFECT, or 0 until that is known."""
SIGNATURE = 4
"""Of a local state: a hash that is equal for all its images under symmetry."""
EVENTS = 3
"""Of a rest: the mask of the events that are enabled. DOWN has the crashed processes, BLOCKED the blocked channels."""
DOWN = 4
BLOCKED = 5
KEY = 6
"""The bits of the part, or a message's code."""
DELIVERY_BUCKETS = 64
"""Number of lists of delivery effects in the record of a local state."""

# Cells of an effect: the result of a move of one process.
LINK = 0
"""The next effect in its list and, from bit HIGH, the message that it is the delivery of."""
HEAD = 1
"""The tag, then the process from bit HIGH, the number of messages sent from bit SENT_AT, and flags."""
TARGET = 2
"""The new local state and, from bit HIGH + VIEW_AT, its view for steps, or 0 if that is unchanged."""
VIEW_AT = 6
"""The bits below are left for an event."""
CLOSED = 3
"""Mask of the channels that are emptied, by rank."""
SENT = 4
HIGH = 32
LOW = (1 << HIGH) - 1
SENT_AT = 40
KEEPS = 1 << 48
AUDITED = 1 << 49
"""One flag for each kind of tag: the effect has been compared with the packed `step` when it had that outcome."""
IS_INTERRUPTIBLE = 1 << 53
"""The cell after the messages has a list of the effects of interrupted variants. They have their event at CRASH_AT."""
CRASH_AT = 54
NO_EFFECT = 1

# A move is an effect's address, then the first lane that it empties, their number, and its event.
LANE_AT = 32
DROPPED_AT = 42
EVENT_AT = 52
LANE_NUMBER = 1023

# Cells at the start of a thread's scratch memory.
TABLES = 0
"""The address of the shared region."""
WANTS_AUDIT = 1
"""Nonzero if the current state's steps have used an effect, or taken a branch, for the first time."""
SCRATCH_HEAD = 8

SPREAD = 0x9E3779B97F4A7C15 - 2**64

# Model-dependent sizes.
PROCESSES = 1
"""Number of processes. It is also the number of the part and of the id that hold the rest."""
MESSAGE_PART = 1
"""The part number of messages. The views for steps, for states and for networks lie between PROCESSES and it."""
LANE_BITS = 16
"""Width of an id in a state. A word has LANES of them."""
LANES = 4
LANE_MASK = 1
ONES = 1
"""A word with 1 in every lane. TOPS has the top bit of every lane."""
TOPS = 1
MAX_ID = 1
INDEX_BITS = 1
"""A message's id is the rank of its channel, then an index of this width whose lowest bit says if it is observed."""
ID_WORDS = 1
NET_WORDS = 1
"""The words of a state that hold the messages: by descending rank, in the order of delivery, and then zeros."""
STATE_WORDS = 1
PACKED_WORDS = 1
PACKED_CELLS = 1
VIEW_CELLS = 1
SHARED_AT = 1
"""The rest has SHARED_CELLS cells from here, and FAULT_CELLS cells from FAULTS_AT."""
SHARED_CELLS = 1
FAULTS_AT = 1
FAULT_CELLS = 1
KEY_WORDS = 1
CHANNELS = 1
"""The number of channels, and the rank of the first. The last has rank 1."""
IS_FIFO = 0
QUEUES = 1
SLOTS = 1
PAYLOAD_BITS = 1
KINDS = 1
OBSERVES = 0
NETWORK_READS_REST = 0
NETWORK_WITNESSES = 0
LOSES = 0
EVENT_COUNT = 1
"""An interrupted step that also leaves a duplicate has this added to its event."""
VARIANTS = 0
SIDE_COUNT = 1
PERMUTATIONS = 1
ORDER_CELLS = 1
CACHE_BITS = 1
"""Logarithm of the number of entries in each of a thread's three caches."""
BUCKET_BITS = 1

# Model-dependent offsets.
IMAGES = KEY
"""In a record: the id of its image under each permutation, or 0 until that is known."""
CRASHES = KEY
"""In the record of a local state: an effect for each event that is a crash. DELIVERIES follows."""
DELIVERIES = KEY
UNPACKED = KEY
"""In the record of a rest or of a view for steps: its cells."""
BUCKETS = HEADER
"""In the shared region: the hash table of all records."""
LOCALS = HEADER
"""The directory of local states: the record and, from bit HIGH, the view for steps."""
STATE_VIEWS = HEADER
"""For each local state, the view for states and, from bit HIGH, that for networks."""
VIEWS = HEADER
"""The directories of the records of views, rests and messages."""
RESTS = HEADER
MESSAGES = HEADER
MOVES = SCRATCH_HEAD
"""In scratch memory: the moves of the current state."""
BEFORE = SCRATCH_HEAD
"""Packed states to hand to the model's code."""
AFTER = SCRATCH_HEAD
IMAGE = SCRATCH_HEAD
ORDERS = SCRATCH_HEAD
SENT_IDS = SCRATCH_HEAD
CELLS = SCRATCH_HEAD
LOADED = SCRATCH_HEAD
"""The views that are in STEP_SCRATCH and STEP_STATES after a step. LOADED_BEFORE has the ids of the state before it."""
LOADED_BEFORE = SCRATCH_HEAD
STEP_STATES = SCRATCH_HEAD
STEP_SCRATCH = SCRATCH_HEAD
MODEL_SCRATCH = SCRATCH_HEAD
"""Scratch memory of the model's code. The packed `step` has its own, so that its probes see only whole steps."""
AUDIT_SCRATCH = SCRATCH_HEAD
AUDIT_TAGS = SCRATCH_HEAD
AUDIT_STATES = SCRATCH_HEAD
STEP_CACHE = SCRATCH_HEAD
"""Entries of the ids with views for local states, then a word with the new view and event above the resulting tag."""
STATE_CACHE = SCRATCH_HEAD
"""Entries of a result and the ids with views for local states. In NETWORK_CACHE the observed messages follow.

Bit 0 of a result says that the predicates of this cache hold. The other bits are witnesses known to be false.
"""
NETWORK_CACHE = SCRATCH_HEAD

# Constant tables. A place is the position of a cell in a packed state: word << 12 | shift << 6 | width.
PART_WORD: tuple[int, ...] = ()
"""KEY_WORDS word numbers for each part. PART_MASK has their masks."""
PART_MASK: tuple[int, ...] = ()
VIEW_CELL: tuple[int, ...] = ()
"""VIEW_CELLS cell numbers for the view for steps of each process. A short list is padded with a message's cell."""
ACTION_COUNT: tuple[int, ...] = ()
QUEUE_LENGTH: tuple[int, ...] = ()
QUEUE_SLOT: tuple[int, ...] = ()
RANK: tuple[int, ...] = ()
"""The rank of the channel for each sender and receiver. SENDER and RECEIVER invert it."""
SENDER: tuple[int, ...] = ()
RECEIVER: tuple[int, ...] = ()
IS_OBSERVED: tuple[int, ...] = ()
EVENT_KIND: tuple[int, ...] = ()
EVENT_BUDGET: tuple[int, ...] = ()
EVENT_AFFECTED: tuple[int, ...] = ()
EVENT_VALUE: tuple[int, ...] = ()
EVENT_PROCESS: tuple[int, ...] = ()
EVENT_MOVE: tuple[int, ...] = ()
VARIANT_EVENT: tuple[int, ...] = ()
"""VARIANTS events for each process."""
VARIANT_POINT: tuple[int, ...] = ()
SIDES: tuple[int, ...] = ()
NEW_NUMBER: tuple[int, ...] = ()
"""For each permutation, the new number of each process. ORDER has the arguments of `permute_state`."""
ORDER: tuple[int, ...] = ()
IS_SORTED: tuple[int, ...] = ()
"""Whether a process has any WEIGHT."""
WEIGHT: tuple[int, ...] = ()
"""For each pair of processes, what the first adds to the pattern of a state if its signature is the larger."""
FIRST_SORTING: tuple[int, ...] = ()
"""For each pattern, the start of the permutations in SORTING that sort the signatures. They end with -1."""
SORTING: tuple[int, ...] = ()
