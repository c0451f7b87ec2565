"""Kernels that steer random walks towards rare events.

A step's kind is its title together with the fields that it changes, so the vote that makes a leader differs from other
votes. A feature says that one kind occurred for the n-th time after another had occurred m times, as in "a second
leader after one change of membership". In phased walks it also says whether both occurred in one process, as when a
leader is deposed and leads again. A walk that shows a new feature is saved up to that step. Most later walks continue a
saved one whose feature has stayed rare (compare Ecoffet et al., First Return, Then Explore, 2021).

Design rules tend to break one after another on the way to a broken guarantee. Each number of broken guides is therefore
a stage with features of its own, and the highest stage gets half of the walks. In phased walks, so is the first step
that shortens a sequence, since what a process remembers about the lost items may now be wrong.

Walks that seek values have the features of `novelty` instead. A lease does its harm after the others have gone on to a
later round, so each timer that still runs then has a stage too.

The archive belongs to a family of consecutive walks, which one thread runs in order.
"""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, cells, copy, kernel, lshr, popcount, prefetch, udiv, urem
from .....codegen.interfaces.packed_steps import stale_timer
from ...base.cells import LENGTH, WORDS
from ...base.kernels import mix
from ..cells import (
    ATTEMPTS,
    CONTENDERS,
    DIGEST_COUNT,
    DIGESTS,
    ENTRY_LENGTHS,
    FEATURE_STRIDE,
    FEATURES,
    FRESH_SHARE,
    GOAL_CELLS,
    GOAL_COST,
    GOAL_COUNTS,
    GOAL_FEATURE,
    GOAL_NODE,
    GOALS_AT,
    GOALS_PER_STEP,
    HELD_AT,
    HITS,
    HITS_AT,
    IDLE_STEPS,
    IDLE_WALKS,
    KIND_COUNTS,
    KIND_LIST,
    KINDS,
    KINDS_BY_ACTOR,
    KINDS_LISTED,
    LONGEST_ROUND,
    MARK_ACTOR_AT,
    MARK_CELLS,
    MARKS_AT,
    MAX_KINDS_LISTED,
    MAX_REPEATS,
    NODE_BROKEN,
    NODE_COUNT,
    NODE_HEAD,
    NODE_LENGTH,
    NODE_LIMIT,
    NODE_MARK,
    NODE_PARENT,
    NODES_AT,
    PHASED,
    ROUND_CONTENDERS,
    ROUND_STEPS,
    SAME_PROCESS,
    SEEKS_VALUES,
    STAGES,
    STAGES_USED,
    TABLE_SIZE,
    TOP_STAGE,
    VALUE_CONTENDERS,
    WINDOW,
)
from .chance import draw
from .novelty import count_feature, count_values, update_digests


@kernel
def clear_archive(archive: Words) -> Word:
    """Start a family."""
    if archive[NODE_COUNT]:
        for feature in range(archive[TABLE_SIZE] * archive[STAGES_USED]):
            archive[HITS + feature] = 0
    for cell in range(ATTEMPTS, DIGESTS):
        archive[cell] = 0
    archive[NODE_COUNT] = 0
    archive[TOP_STAGE] = 0
    archive[LONGEST_ROUND] = 0
    archive[IDLE_WALKS] = 0
    for stage in range(STAGES):
        archive[GOAL_COUNTS + stage] = 0
    return 0


@kernel
def count_kind(archive: Words, mark: Word) -> Word:
    """Count a step of the current walk. Return whether its kind still yields features."""
    kind = mark & (KINDS - 1)
    if archive[PHASED] and mark >> MARK_ACTOR_AT:
        archive[KINDS_BY_ACTOR + (mark >> MARK_ACTOR_AT)] |= 1 << urem(kind, 61)
    count = archive[KIND_COUNTS + kind]
    if count == 0 and archive[KINDS_LISTED] < MAX_KINDS_LISTED:
        archive[KIND_LIST + archive[KINDS_LISTED]] = kind
        archive[KINDS_LISTED] += 1
    if count == MAX_REPEATS:
        return 0
    archive[KIND_COUNTS + kind] = count + 1
    return 1


@kernel
def record_step(worker: Words, archive: Words, path: Words, mark: Word, broken: Word) -> Word:
    """Count the features of the walk's last step, and save the walk if one is new or came sooner than before.

    `broken` is the mask of the guides that the step breaks.
    """
    length = worker[LENGTH]
    marks = archive[MARKS_AT] + MARK_CELLS * (length - 1)
    earlier = archive[marks + 2 - MARK_CELLS]
    archive[marks] = mark
    archive[marks + 1] = 0
    archive[marks + 2] = earlier | broken
    if archive[HELD_AT]:  # `end_round` counts the features
        archive[ROUND_STEPS] += 1
        return 0
    archive[IDLE_STEPS] += 1
    own_kinds = archive[KINDS_BY_ACTOR + (mark >> MARK_ACTOR_AT)]
    if count_kind(archive, mark) or broken & ~earlier or archive[PHASED]:
        stage = popcount(earlier | broken)
        if archive[SEEKS_VALUES]:
            stage += stale_timer(at(path, (length - 1) * WORDS))
        if stage >= archive[STAGES_USED]:
            stage = archive[STAGES_USED] - 1
        saved = archive[GOAL_COUNTS + stage]
        if saved == 0 or length < archive[ENTRY_LENGTHS + stage]:
            archive[ENTRY_LENGTHS + stage] = length
        table = HITS + stage * archive[TABLE_SIZE]
        if archive[SEEKS_VALUES]:
            before = at(path, (length - 2) * WORDS)
            new = count_values(archive, table, update_digests(archive, before, at(before, WORDS)), length)
        elif archive[PHASED] and length > archive[ENTRY_LENGTHS + stage] + WINDOW + udiv(saved, GOALS_PER_STEP):
            return 0  # Ever longer walks would fill the archive with states that have no rounds left.
        else:
            new = count_features(archive, table, mark & (KINDS - 1), own_kinds, length)
        keep_walk(archive, path, length, stage, new, length)
    return 0


@kernel
def keep_walk(archive: Words, path: Words, length: Word, stage: Word, new: Word, cost: Word) -> Word:
    """Save the walk in a stage, unless the address of its `new` feature is -1 or the archive is full."""
    if new >= 0:
        archive[IDLE_WALKS] = 0
    if new >= 0 and archive[NODE_COUNT] + length <= archive[NODE_LIMIT]:
        goal = archive[GOALS_AT] + GOAL_CELLS * (stage * archive[NODE_LIMIT] + archive[GOAL_COUNTS + stage])
        archive[goal + GOAL_NODE] = save_walk(archive, path, length)
        archive[goal + GOAL_FEATURE] = new
        archive[goal + GOAL_COST] = cost
        archive[GOAL_COUNTS + stage] += 1
        archive[IDLE_STEPS] = 0
        if stage > archive[TOP_STAGE]:
            archive[TOP_STAGE] = stage
    return 0


@kernel
def count_features(archive: Words, table: Word, kind: Word, own_kinds: Word, length: Word) -> Word:
    """Count the features of a step in a stage's table. Return the address of one that is new or sooner, or -1."""
    own = (kind * MAX_REPEATS + archive[KIND_COUNTS + kind]) * FEATURE_STRIDE
    new = -1
    for i in range(archive[KINDS_LISTED]):
        other = archive[KIND_LIST + i]
        number = own + other * MAX_REPEATS + archive[KIND_COUNTS + other]
        if own_kinds:
            number += SAME_PROCESS * (lshr(own_kinds, urem(other, 61)) & 1)
        new = count_feature(archive, table + (number & (FEATURES - 1)), length, new)
    if own_kinds:
        new = count_feature(archive, table + (mix(mix(own_kinds) + kind) & (FEATURES - 1)), length, new)
    return new


@kernel
def save_walk(archive: Words, path: Words, length: Word) -> Word:
    """Add the walk's unsaved states to the tree of nodes, and return the address of the last."""
    parent = 0
    for i in range(length):
        marks = archive[MARKS_AT] + MARK_CELLS * i
        if archive[marks + 1] == 0:
            node = archive[NODES_AT] + archive[NODE_COUNT] * (NODE_HEAD + WORDS)
            archive[NODE_COUNT] += 1
            archive[node + NODE_PARENT] = parent
            archive[node + NODE_MARK] = archive[marks]
            archive[node + NODE_LENGTH] = i + 1
            archive[node + NODE_BROKEN] = archive[marks + 2]
            copy(at(archive, node + NODE_HEAD), at(path, i * WORDS), WORDS)
            archive[marks + 1] = node
        parent = archive[marks + 1]
    return parent


@kernel
def resume_walk(worker: Words, archive: Words, path: Words) -> Word:
    """Begin a walk with a saved one, and return 1, or return 0 if it is to begin in an initial state."""
    for cell in range(KIND_COUNTS, HITS):
        archive[cell] = 0
    archive[KINDS_LISTED] = 0
    archive[DIGEST_COUNT] = 0
    archive[IDLE_STEPS] = 0
    archive[archive[MARKS_AT] + 1] = 0
    if archive[NODE_COUNT] == 0 or draw(worker, FRESH_SHARE) == 0:
        return 0
    node = rarest_goal(worker, archive, draw_stage(worker, archive))
    worker[LENGTH] = archive[node + NODE_LENGTH]
    while node != 0:
        i = archive[node + NODE_LENGTH] - 1
        copy(at(path, i * WORDS), at(archive, node + NODE_HEAD), WORDS)
        marks = archive[MARKS_AT] + MARK_CELLS * i
        archive[marks + 1] = node
        archive[marks + 2] = archive[node + NODE_BROKEN]
        if i != 0:
            count_kind(archive, archive[node + NODE_MARK])
        node = archive[node + NODE_PARENT]
    return 1


@kernel
def draw_stage(worker: Words, archive: Words) -> Word:
    """Return a stage that has a saved walk. The lower ones keep a share, since the highest may be a dead end."""
    stage = archive[TOP_STAGE]
    if stage and draw(worker, 2):
        stage = draw(worker, stage)
        while archive[GOAL_COUNTS + stage] == 0:
            stage += 1
    return stage


@kernel
def rarest_goal(worker: Words, archive: Words, stage: Word) -> Word:
    """Return the node of a saved walk, preferring one that is cheap and whose feature has few hits."""
    first = archive[GOALS_AT] + GOAL_CELLS * stage * archive[NODE_LIMIT]
    count = CONTENDERS
    if archive[HELD_AT]:
        count = ROUND_CONTENDERS
    elif archive[SEEKS_VALUES]:
        count = VALUE_CONTENDERS
    # Each loop fetches what the next one reads, so that the cache misses overlap.
    drawn = cells(VALUE_CONTENDERS)
    for i in range(count):
        drawn[i] = first + GOAL_CELLS * draw(worker, archive[GOAL_COUNTS + stage])
        prefetch(archive, drawn[i] + GOAL_FEATURE)
    for i in range(count):
        prefetch(archive, archive[drawn[i] + GOAL_FEATURE])
    best = 0
    least = -1
    for i in range(count):
        goal = drawn[i]
        cost = (archive[archive[goal + GOAL_FEATURE]] >> HITS_AT) * archive[goal + GOAL_COST]
        if least < 0 or cost < least:
            best = goal
            least = cost
    archive[archive[best + GOAL_FEATURE]] += 1 << HITS_AT
    return archive[best + GOAL_NODE]
