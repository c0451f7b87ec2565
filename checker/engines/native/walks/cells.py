"""Layout of the archive that steers a family of random walks. Upper-case names become kernel constants."""

from __future__ import annotations

FAMILY = 4096
"""Number of walks that share an archive."""
KINDS = 256
MAX_KINDS_LISTED = 32
MAX_REPEATS = 3
"""Number of steps of one kind after which further ones are not told apart."""
FEATURES, VALUE_FEATURES = 2**16, 2**18
"""Size of a stage's table of features, and the same for walks that seek values."""
FEATURE_STRIDE = 40503
"""Multiplier that spreads the features of different kinds over the table."""
SAME_PROCESS = 21011
"""Offset of a feature whose two kinds of step occurred in one process."""
FRESH_SHARE = 8
"""One walk in this many begins in an initial state."""
CONTENDERS, VALUE_CONTENDERS, ROUND_CONTENDERS = 4, 64, 8
"""Number of saved walks from which the rarest is continued."""
STAGES = 6
"""A walk's stage is the number of guides that it has broken, up to one less than this. In a phased walk, shortening a
sequence counts as one. Walks that seek values add a stale timer or, by gradual rounds, the disagreement."""
WINDOW = 36
GOALS_PER_STEP = 256
"""A phased walk is saved only within WINDOW steps of its stage's shortest, plus a step for this many saved walks."""
PHASE_STEPS = 10
"""Mean number of steps after which a phased walk draws new weights."""
PATIENCE = 16
"""Number of steps without a new feature after which a phased walk ends."""
STEADY_SHARE = 4
"""In a model without processes, one phased walk in this many may omit any action. The others are steady walks, which
omit only faults, requests and time. `kernels/members.py` gives the reason."""
STEADY_PATIENCE_BITS = 3
"""Base 2 logarithm of the factor on the PATIENCE of a steady walk, since each of those steps does less."""
SPONTANEOUS_RARITY = 3
"""The attempts for each success below which an action of one member counts as always enabled."""
PACED_REPEATS = 4
"""The mean number of times that a phase of a paced walk takes any other action."""
FRUITLESS_WALKS = 2048
"""Number of walks in a row without a new feature after which a family that seeks values ends."""
LOSSY_SHARE, LATE_SHARE = 2, 8
"""One round in this many cuts off some processes, and one in this many releases older messages."""
ALL_LATE = 2
IDLE_ROUND = 4
"""Number of steps of PATIENCE that a round without a new feature uses up."""
GRADUAL_FAMILY = 1024
"""The same as FAMILY for gradual rounds. An archive leads to a fork early or hardly at all, so restarts pay."""
COMPLETE_SHARE = 4
"""One gradual round in this many leaves out no process."""
NO_CEILING = 2**62
RETRIES = 4
"""Mean number of times that a move with many alternatives is attempted while its steps exceed the CEILING."""
MAX_TURN_STEPS = 12
"""Number of steps without a visible one after which a turn is taken back."""
MAX_SPENT = 30
"""Number of rounds above which saved walks are not told apart by the rounds that they have used."""
MAX_PRUNED = 16
"""Number of moves that a bound may prune in one state before a round gives up."""
BLOCK_BITS = 4
"""Base 2 logarithm of the number of open moves that share a total."""
PROMPTNESS = 5
"""Base 2 logarithm of the factor on the weight of a delivery, in a phase that delivers promptly."""

SHUFFLES = 0
"""Placeholder for whether the model's `attempt` takes a random number."""
HAS_MEMBERS = 0
"""Placeholder for whether members of a group act, so that a move may have a peer without being a delivery."""

# A saved state is preceded by these cells. The mark is the kind of its step and, from bit MARK_ACTOR_AT, the process.
NODE_PARENT = 0
NODE_MARK = 1
NODE_LENGTH = 2
NODE_BROKEN = 3
NODE_HEAD = 4
MARK_ACTOR_AT = 8
MARK_CELLS = 3
"""Each state of the current walk has a mark, the address of its node or 0, and the mask of the guides broken so far."""

# A goal is a saved walk. Its cost, which is mostly its length, lets walks compare goals without reading a node.
GOAL_NODE = 0
GOAL_FEATURE = 1
GOAL_COST = 2
GOAL_CELLS = 3

# Cells that the driver sets.
NODE_LIMIT = 0
GOALS_AT = 1
"""Per stage, NODE_LIMIT goals."""
NODES_AT = 2
MARKS_AT = 3
FAVOURED_AT = 4
"""A flag for each title."""
FAMILY_SIZE = 5
STAGES_USED = 6
STATE_GUIDES = 7
"""The bits of a verdict that are no violation. STEP_GUIDES has those of a tag."""
STEP_GUIDES = 8
SKIPS_ERRORS = 9
PHASED = 10
SEEKS_VALUES = 11
TABLE_SIZE = 12

# Cells that the kernels set.
STATE_GUIDES_BROKEN = 13
STEP_GUIDES_BROKEN = 14
ASLEEP = 15
"""Mask of the processes that take no step in this phase."""
MUTED = 16
"""Mask of the processes whose messages are held back in this phase."""
DELIVERY_SHIFT = 17
IDLE_STEPS = 18
NODE_COUNT = 19
TOP_STAGE = 20
KINDS_LISTED = 21
OMITTED = 22
"""Mask of the titles of the actions and faults that this phase does not take."""
IDLE_WALKS = 23
DIGEST_COUNT = 24
"""The number of DIGESTS, or 0 if they are not yet those of the current walk."""
ROUND = 25
ROUND_STEPS = 26
LONGEST_ROUND = 27
CUT_FROM = 28
"""The number of steps after which the round delivers nothing to the ASLEEP or from the MUTED."""
LATE = 29
"""0 if the round holds back all older messages, 1 if one of them may begin it, or ALL_LATE if it holds back none."""
UNSAVED = 30
"""The address of a new feature of the state in which the round began, or -1."""
HELD_AT = 31
"""Set by the driver, and 0 unless walks go by rounds. Per hash of a message, the last ROUND that held it back."""
GRADUAL = 32
"""Set by the driver if rounds are gradual. The cells from MOST_LEFT_OUT to LEAD are used only then."""
KEEPS_MESSAGES = 33
"""Set by the driver if a message stays in the network after its delivery."""
MOST_LEFT_OUT = 34
"""Set by the driver. The number of processes that a round may leave out."""
CEILING = 35
"""The highest value that a counter may reach in this round."""
IS_TOO_HIGH = 36
"""Whether the last step that was attempted exceeded the CEILING."""
TURN = 37
"""The process that takes the next step because its turn has had no visible step yet, NOBODY if it may not, or 0."""
NOBODY = 63
TURN_STEPS = 38
WAITING = 39
"""Mask of the processes that are still to have a turn in this round."""
LUCK = 40
"""The random number of the last move that was attempted."""
LEAD_STEPS = 41
"""The number of steps in LEAD if the other processes imitate them, or else 0."""
FOLLOWED = 42
"""The number of those steps that the current turn has taken or passed."""
PRUNING = 43
"""Mask of the bounds that have pruned a step."""
NO_BOUND = 63
"""The bit of that mask for a step that a walk skips for another reason. It is no cell."""
INITIATOR = 44
"""The actor of the round's first step."""
SKIPPED = 45
"""Mask of the titles of the sends and meetings that this phase or round does not take."""
WEIGHED_FOR = 46
"""The `round_stage` for which the fixed moves have their weights, or -1 if those are out of date."""
IS_STEADY = 47
"""Whether the current walk is a steady one. It may also be one that IS_PACED."""
OPEN_MOVES = 48
"""The number of open moves in the current state."""
CHAINED = 49
"""Set by the driver. Mask of the titles that a steady walk never omits."""
IS_PACED = 50
LEAD = 51
"""For each step of the round's first turn, its title and, from bit ACTOR_AT, its random number."""
ATTEMPTS = LEAD + MAX_TURN_STEPS
"""Per title, the number of attempts in this family of walks. SUCCESSES has the number that changed the state.

Only the walks of a model without processes count them, to give rarely enabled actions more weight.
"""
SUCCESSES = ATTEMPTS + 64
DIGESTS = SUCCESSES + 64
GOAL_COUNTS = DIGESTS + 64
ENTRY_LENGTHS = GOAL_COUNTS + STAGES
"""Per stage, the length of the shortest walk that reached it."""
KIND_LIST = ENTRY_LENGTHS + STAGES
"""The kinds of step in the current walk. KIND_COUNTS has their counts, by kind."""
KIND_COUNTS = KIND_LIST + MAX_KINDS_LISTED
KINDS_BY_ACTOR = KIND_COUNTS + KINDS
"""Per process, a Bloom filter of the kinds of step that it took in the current walk."""
HITS = KINDS_BY_ACTOR + 64
"""Per stage and feature, the length of the shortest walk that showed it and, from bit HITS_AT, a counter."""
HITS_AT = 24
SHORTEST = (1 << HITS_AT) - 1
