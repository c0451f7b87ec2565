"""Kernels that select the steps of a gradual round.

Most such rounds raise the highest counter by one at most, so that a walk wastes little of its bounds. They leave out no
more processes than a quorum can spare.

A step is *visible* if it changes the network, a fault or a field that a guarantee reads. Any other step may as well
wait, so its process goes on until it takes a visible one. These steps are a *turn*, which is taken back if it cannot
end in that way. A process thus learns nothing before it has a use for it, and the archive holds no local steps.

A round begins with a turn of any process. The others then get one each, in which they can catch up and answer. In every
other family of walks they imitate the first turn, so that they agree even if they vote by an action with arguments.
"""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, ctz, kernel, popcount, udiv
from .....codegen.interfaces.packed_steps import (
    ACTOR_AT,
    MOVE_TITLE,
    changed_sections,
    correct_actors,
    highest_counter,
    is_visible,
)
from ...base.cells import LENGTH, WALK
from ..cells import (
    ASLEEP,
    CEILING,
    COMPLETE_SHARE,
    CUT_FROM,
    FOLLOWED,
    GRADUAL_FAMILY,
    IDLE_ROUND,
    IDLE_STEPS,
    IS_TOO_HIGH,
    LATE,
    LEAD,
    LEAD_STEPS,
    LUCK,
    MAX_TURN_STEPS,
    MOST_LEFT_OUT,
    MUTED,
    NO_CEILING,
    NOBODY,
    ROUND_STEPS,
    TURN,
    TURN_STEPS,
    WAITING,
)
from .chance import draw
from .moves import draw_weights, find_in_lead, move_at, weigh_actions


@kernel
def begin_gradual_round(worker: Words, archive: Words, here: Words) -> Word:
    """Set the ceiling, and choose the processes that the round leaves out and those that get a turn."""
    # Some counters must jump. A round for late messages is rare, but always follows one that had no step.
    archive[CEILING] = NO_CEILING if archive[LATE] else highest_counter(here) + 1
    correct = correct_actors(here)
    awake = correct
    if draw(worker, COMPLETE_SHARE):
        for _ in range(1 + draw(worker, archive[MOST_LEFT_OUT])):
            awake &= ~(1 << draw_process(worker, awake))
    archive[ASLEEP] = correct & ~awake
    archive[MUTED] = 0
    archive[CUT_FROM] = 0
    archive[WAITING] = awake if is_imitating(worker) or draw(worker, 2) else 0
    archive[TURN_STEPS] = 0
    archive[LEAD_STEPS] = 0
    return 0


@kernel
def is_imitating(worker: Words) -> Word:
    """Return whether the processes imitate the first turn of each round in the current family of walks."""
    return udiv(worker[WALK], GRADUAL_FAMILY) & 1


@kernel
def draw_process(worker: Words, processes: Word) -> Word:
    """Return a random member of a mask, or 0 if it is empty."""
    if processes == 0:
        return 0
    left = processes
    for _ in range(draw(worker, popcount(processes))):
        left &= left - 1
    return ctz(left)


@kernel
def draw_luck(worker: Words, archive: Words, position: Word) -> Word:
    """Return the random number that orders the alternatives of a move: that of the step it imitates, or a new one."""
    archive[LUCK] = 1 + draw(worker, 1 << 36)
    if archive[TURN] and archive[IS_TOO_HIGH] == 0:
        number = find_in_lead(archive, move_at(worker, position) & MOVE_TITLE)
        if number >= 0:
            archive[LUCK] = archive[LEAD + number] >> ACTOR_AT
    return archive[LUCK]


@kernel
def follow_turn(worker: Words, archive: Words, before: Words, after: Words, title: Word) -> Word:
    """Record a step of a turn. End the turn if the step is visible, or else leave the next step to the same process."""
    if archive[TURN] == 0 and archive[ROUND_STEPS] > 1:  # a delivery between two turns
        return 0
    archive[TURN_STEPS] += 1
    is_first_turn = archive[TURN_STEPS] == archive[ROUND_STEPS]
    if is_first_turn:
        archive[LEAD + archive[TURN_STEPS] - 1] = archive[LUCK] << ACTOR_AT | title
    number = find_in_lead(archive, title)
    if number >= 0:
        archive[FOLLOWED] = number + 1
    sections = changed_sections(before, after)
    if sections and is_visible(before, after) == 0:
        archive[TURN] = ctz(sections) if archive[TURN_STEPS] < MAX_TURN_STEPS else NOBODY
        return weigh_actions(worker, archive)
    if is_first_turn and is_imitating(worker):
        archive[LEAD_STEPS] = archive[TURN_STEPS]
    archive[WAITING] &= ~sections
    archive[TURN] = 0
    archive[TURN_STEPS] = 0
    return 0


@kernel
def pass_turn(worker: Words, archive: Words) -> Word:
    """Go on when no move is left: take back an unfinished turn, and begin another. Return 0 if the round is over."""
    unfinished = archive[TURN_STEPS]
    worker[LENGTH] -= unfinished
    archive[ROUND_STEPS] -= unfinished
    archive[TURN] = 0
    archive[TURN_STEPS] = 0
    if archive[ROUND_STEPS] == 0 and unfinished:  # The round begins again.
        archive[IDLE_STEPS] += IDLE_ROUND
        draw_weights(worker, archive)
        return 1
    if archive[ROUND_STEPS] == 0 or archive[WAITING] == 0:
        return 0
    archive[TURN] = draw_process(worker, archive[WAITING])
    archive[WAITING] &= ~(1 << archive[TURN])
    archive[FOLLOWED] = 0
    weigh_actions(worker, archive)
    return 1
