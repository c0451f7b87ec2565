"""Kernels for walks by rounds.

A round takes one action or fault, and then delivers the messages that follow from it until none has an effect. Some
rounds cut off a few processes from a random step on. What a round leaves in flight stays there until a later one
releases it. A coordinator that waits for many replies then costs one choice, and not one for each reply (compare
Dragoi et al., Testing Consensus Implementations Using Communication Closure, 2020).

Only the states between rounds have features, those of `novelty`, so the archive holds no subsets of replies.

A fork needs two rival chains of successful rounds within the bound. Rival chains have no rarer features than a single
chain has, so gradual walks, whose steps `turns` selects, get a stage for each degree of disagreement. Within a stage,
each round number that a saved walk has used doubles its cost, so those with rounds to spare go on more often.
"""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, kernel, popcount
from .....codegen.interfaces.packed_steps import (
    ACTOR_AT,
    LUCK_AT,
    MOVE_AT,
    MOVE_NUMBER,
    MOVE_TITLE,
    NAME_AT,
    SEND,
    SENDER_AT,
    attempt,
    contact,
    disagreement,
    highest_counter,
    note_sleepers,
    ready,
)
from ...base.cells import ACTIONS, LENGTH, SCRATCH, STATES, TAGS, WORDS
from ..cells import (
    ALL_LATE,
    ASLEEP,
    CUT_FROM,
    GRADUAL,
    HAS_MEMBERS,
    HELD_AT,
    HITS,
    IDLE_ROUND,
    IDLE_STEPS,
    INITIATOR,
    KEEPS_MESSAGES,
    LATE,
    LATE_SHARE,
    LONGEST_ROUND,
    LOSSY_SHARE,
    MARK_CELLS,
    MARKS_AT,
    MAX_SPENT,
    MUTED,
    OPEN_MOVES,
    PATIENCE,
    ROUND,
    ROUND_STEPS,
    STAGES_USED,
    TABLE_SIZE,
    TURN,
    UNSAVED,
    WEIGHED_FOR,
)
from .chance import draw
from .members import name_move
from .moves import draw_weights, move_at
from .novelty import count_values, update_digests
from .steering import keep_walk


@kernel
def begin_round(worker: Words, archive: Words) -> Word:
    """Choose whom the next round cuts off and from which step, and whether it releases older messages."""
    archive[ROUND] += 1
    archive[ROUND_STEPS] = 0
    archive[TURN] = 0
    archive[UNSAVED] = -1
    archive[LATE] = 0 if draw(worker, LATE_SHARE) else 1 + draw(worker, ALL_LATE)
    archive[ASLEEP] = 0 if draw(worker, LOSSY_SHARE) else draw(worker, 1 << 62)
    if draw(worker, 2):
        archive[ASLEEP] &= draw(worker, 1 << 62)
    archive[MUTED] = archive[ASLEEP] if draw(worker, 2) else 0
    archive[CUT_FROM] = draw(worker, 1 + draw(worker, 1 + archive[LONGEST_ROUND]))
    return draw_weights(worker, archive)


@kernel
def end_round(worker: Words, archive: Words, path: Words) -> Word:
    """Count the features of the round's last state, and begin the next round.

    A state with a new feature is saved one round later, so that the archive has few in which the bounds have run out.
    """
    steps = archive[ROUND_STEPS]
    length = worker[LENGTH]
    new = -1
    if steps:
        before = length - steps
        if archive[UNSAVED] >= 0:
            stage = stage_at(worker, archive, path, before)
            keep_walk(archive, path, before, stage, archive[UNSAVED], 1 << count_spent(archive, path, before))
        table = HITS + stage_at(worker, archive, path, length) * archive[TABLE_SIZE]
        changed = update_digests(archive, at(path, (before - 1) * WORDS), at(path, (length - 1) * WORDS))
        # A round in which more processes take part is longer, but no worse. So the length does not count.
        new = count_values(archive, table, changed, 1 + count_spent(archive, path, length))
        archive[IDLE_STEPS] = archive[IDLE_STEPS] + IDLE_ROUND if new < 0 else 0
    else:
        archive[IDLE_STEPS] += PATIENCE + (archive[LATE] != 0)
    if steps > archive[LONGEST_ROUND]:
        archive[LONGEST_ROUND] = steps
    begin_round(worker, archive)
    archive[UNSAVED] = new
    if steps == 0:  # Only a late message can lead on.
        archive[LATE] = ALL_LATE
    return 0


@kernel
def hold_enabled(worker: Words, archive: Words, here: Words) -> Word:
    """Keep out of a round the actions of single members that are enabled when it begins. They do not follow from it."""
    m = at(worker, SCRATCH)
    note_sleepers(m, 0)
    for position in range(ACTIONS + archive[OPEN_MOVES]):
        move = move_at(worker, position)
        if (move >> ACTOR_AT) & 63 and (move >> SENDER_AT) & 63 == 0:
            number = position if position < ACTIONS else move >> MOVE_AT & MOVE_NUMBER
            entries = attempt(here, m, at(worker, STATES), at(worker, TAGS), 0, number + (1 << LUCK_AT))
            if entries < 0:
                ready(here, m)
            if entries:
                archive[archive[HELD_AT] + name_move(move)] = archive[ROUND]
    return note_sleepers(m, archive[ASLEEP])


@kernel
def note_move(archive: Words, move: Word) -> Word:
    """Record a move of the round. A send happens once in it, as does a delivery on a network that keeps the message.

    The round might otherwise never end.
    """
    name = move >> NAME_AT
    if HAS_MEMBERS and archive[ROUND_STEPS] == 0:
        archive[INITIATOR] = (move >> ACTOR_AT) & 63
    if HAS_MEMBERS and ((move >> SENDER_AT) & 63 == 0 or contact(move & MOVE_TITLE) == SEND):
        name = name_move(move)
        archive[WEIGHED_FOR] = -1
    if archive[KEEPS_MESSAGES]:
        archive[archive[HELD_AT] + name] = archive[ROUND]
    return 0


@kernel
def stage_at(worker: Words, archive: Words, path: Words, length: Word) -> Word:
    """Return the stage of the current walk when it had this length. It overwrites the state in scratch memory."""
    stage = popcount(archive[archive[MARKS_AT] + MARK_CELLS * (length - 1) + 2])
    if archive[GRADUAL]:
        stage += disagreement(at(path, (length - 1) * WORDS), at(worker, SCRATCH))
    return stage if stage < archive[STAGES_USED] else archive[STAGES_USED] - 1


@kernel
def count_spent(archive: Words, path: Words, length: Word) -> Word:
    """Return the amount by which a gradual walk had raised the highest counter at this length, or 0 for other walks."""
    if archive[GRADUAL] == 0:
        return 0
    spent = highest_counter(at(path, (length - 1) * WORDS)) - highest_counter(path)
    if spent < 0:
        return 0
    return spent if spent < MAX_SPENT else MAX_SPENT
