"""Layout of the region that steers walks by views. Upper-case names become kernel constants."""

from __future__ import annotations

VIEWS = 16
FIRST_FIELDS = 2
"""A view begins with this many fields, or with one more."""
VALUES_PER_TURN = 4
SPARE_TURNS = 4
"""A view gains a field after one turn for this many of its values, and this many more turns."""
READ_SHARE = 3
"""One field of a view in this many is drawn from those that a property reads."""
FIRST_EPOCH = 4096
"""The steps after which the views are drawn again, since it is then known which fields rarely change."""
EPOCH = 400_000
"""The steps of the second set of views. Each later set has twice as many, unless its archive is full before."""
FRUITLESS_WALKS = 1024
"""The walks in a row without a new or shorter run after which all end. The views have grown wide by then."""
FRESH_SHARE = 64
"""One walk in this many begins in an initial state."""
CONTENDERS = 8
"""The values of a view from which the rarest is continued."""
PATIENCE = 12
"""The steps after which a walk ends. Each new or shorter run halves those that it has used."""
REPLACED_SHARE = 4
"""One run in this many replaces a saved one of the same length."""
OMITTED_SHARE = 10
"""A walk omits one action in this many, which it then takes only if no other is enabled."""
OMITTED_PERCENT = 60
"""It also omits this part of the actions that are always enabled, and of others in proportion to how often they are.

Restarts and losses would otherwise break up most exchanges of messages.
"""
CERTAIN_BITS = 16
"""Chances and priorities are fractions with this many bits."""
NO_PRIORITY = -(1 << 40)
NEW_VALUE_PRIORITY = 1 << 24
"""The priority added to a step that reaches a new value, or a known one sooner. Omitted actions still rank last."""
FINDING_PRIORITY = 1 << 41

MAX_VALUES = 1 << 15
VALUE_SLOTS = 1 << 16
"""The values that a view can keep, and the size of its hash table."""
NAME_SLOTS = 1 << 13
MAX_FIELDS = 62
"""Further fields share their number with an earlier one."""
MAX_ACTORS = 64

# A row describes one cell of a field of one actor. It begins with a place: a word, a shift and a mask.
ROW_SALT = 3
ROW_OWNER = 4
ROW_KIND = 5
ROW_TARGET = 6
"""The actor that the row names: for a cell of 0, for its lowest bit, or as the key of a map."""
ROW_GUARD = 7
"""The place of a cell that is 0 if this one is absent. Its mask is 0 if there is none."""
ROW_CELLS = 10
PLACE_CELLS = 3

# The kinds of row.
PLAIN = 0
NAMES_ONE = 1
NAMES_SET = 2
KEYED = 3
COARSE = 4
"""It only shows whether its cell is at the lower end of its range."""

# A store has messages. It begins with the place of their count or, if they are a bit set, of their bits.
STORE_SLOTS = 3
"""The position of the places of its slots, or 0 for a bit set."""
STORE_CODES = 4
"""For a bit set, the position of the words of each message."""
STORE_WIDTH = 5
STORE_TAG_SHIFT = 6
STORE_TAG_MASK = 7
STORE_ROUTES = 8
"""The position of a route for each tag."""
STORE_CELLS = 9

# A route has the field for a class of messages, its two ends, and for each word the mask of the other bits.
ROUTE_FIELD = 0
ROUTE_ENDS = 1
ROUTE_MASKS = 11
END_INVERTED = 3
"""An end is a place within the message, the bits that are stored inverted there, and the actor for the number 0."""
END_FIRST = 4
END_CELLS = 5
MAX_MESSAGE_WORDS = 64

# A saved run has the link before its last step, that step, the number of values that refer to it, and its last state.
NODE_LINK = 0
NODE_ENTRY = 1
NODE_USERS = 2
NODE_HEAD = 3
LINK_AT = 24
"""A link is the index of a step among those of its state and, from this bit, the link before it, counted from 1."""

# A value of a view.
VALUE_KEY = 0
VALUE_NODE = 1
VALUE_LENGTH = 2
"""The steps of its run."""
VALUE_HITS = 3
VALUE_CELLS = 4

# A view.
VIEW_FIELDS = 0
"""Mask of its fields."""
VIEW_COUNT = 1
VIEW_TURNS = 2
"""The turns since it last gained a field."""
VIEW_SLOTS = 3
"""For each slot of the hash table, the position of a value within the view, or 0."""
VIEW_VALUES = VIEW_SLOTS + VALUE_SLOTS
VIEW_CELLS = VIEW_VALUES + MAX_VALUES * VALUE_CELLS

# An enabled step, by the hash of its name.
NAME_HASH = 0
NAME_STAMP = 1
NAME_PRIORITY = 2
NAME_CELLS = 3

# Cells that the driver sets. These are machine addresses.
STEP_CODE = 0
VERDICT_CODE = 1
TABLES = 2
LINKS = 3
NODES = 4
HERE = 5
NAMES = 6
"""For each entry, its name or 0. PRIORITIES has its priority."""
PRIORITIES = 7
BIASES = 8
"""For each title, this walk's offset to its priorities. ALIKE has the number of its entries in this state."""
ALIKE = 9
ENABLED_COUNTS = 10
"""For each title, the states in which it was enabled."""
MODEL_SCRATCH = 11
SUCCESSORS = 12
SUCCESSOR_TAGS = 13
TITLE_COUNTS = 14

# These are sizes.
STATE_WORDS = 15
TITLE_COUNT = 16
FIELD_COUNT = 17
ACTOR_COUNT = 18
STORE_COUNT = 19
MAX_LINKS = 20
NODE_CELLS = 21
"""An epoch ends at this many links or cells of nodes. Both regions have room for the entries of one more state."""

SKIPS_ERRORS = 22
"""Whether a step that raises counts as disabled."""

# These are positions in the TABLES.
ROW_STARTS = 23
"""For each field and one more, the position of its first row."""
CHANGE_STARTS = 24
"""For each word and one more, the position of its first pair of some bits and the mask of the fields that they have."""
MAIL_BITS = 25
"""For each word, the bits that belong to a store."""
STORES = 26

# These are masks of fields.
MAIL_FIELDS = 27
READ_FIELDS = 28

# Cells that the kernels set.
PRUNING = 29
"""Mask of the bounds that have pruned a step."""
LINK = 30
LINK_COUNT = 31
NODES_USED = 32
FREE_NODE = 33
"""The position of an unused node, plus 1, or 0. Its NODE_LINK has the next."""
EPOCH_END = 34
EPOCH_STEPS = 35
MAIL_SALT = 36
IDLE_STEPS = 37
IDLE_WALKS = 38
AGE = 39
DRIFT = 40
"""The priority added to a newly enabled step for each step that the walk has taken. It favours recent steps."""
STAMP = 41
STALE_FIELDS = 42
"""Mask of the fields whose DIGESTS may be those of a successor."""
CHANGES = 43
"""For each field, the steps that have changed it."""
SUMS = CHANGES + MAX_FIELDS
"""For each field, a hash of its DIGESTS in the current state."""
DIGESTS = SUMS + MAX_FIELDS
"""For each field and actor, a hash of what the actor has there, or is named for."""
ENABLED = DIGESTS + MAX_FIELDS * MAX_ACTORS
FIRST_VIEW = ENABLED + NAME_SLOTS * NAME_CELLS
ARCHIVE_CELLS = FIRST_VIEW + VIEWS * VIEW_CELLS
