"""Kernels that draw a random walk's next move.

Moves are drawn by weight until one is enabled. An action reads only its own process, so a disabled one keeps the weight
zero until that process changes. The moves of one process form a section, and the open moves follow in blocks. A draw
passes over whole sections and blocks by their totals. The actions of members may read any field, so they are all tried
again in each state.
"""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, copy, ctz, kernel, lshr, urem
from .....codegen.interfaces.packed_steps import (
    ACTOR_AT,
    DELIVERY,
    MEETING,
    MOVE_AT,
    MOVE_TITLE,
    NAME_AT,
    SENDER_AT,
    TITLE_BITS,
    contact,
    fixed_move,
    note_sleepers,
    open_moves,
)
from ...base.cells import (
    ACTIONS,
    FULL_TOTALS,
    FULL_WEIGHTS,
    MOVES,
    SCRATCH,
    SECTION_STARTS,
    SECTIONS,
    STALE,
    TITLE_WEIGHTS,
    TITLES,
    TOTALS,
    WEIGHTS,
)
from ..cells import (
    ALL_LATE,
    ASLEEP,
    BLOCK_BITS,
    CHAINED,
    CUT_FROM,
    DELIVERY_SHIFT,
    FAVOURED_AT,
    FOLLOWED,
    GRADUAL,
    HAS_MEMBERS,
    HELD_AT,
    IS_STEADY,
    LATE,
    LEAD,
    LEAD_STEPS,
    MUTED,
    OMITTED,
    OPEN_MOVES,
    PHASED,
    PROMPTNESS,
    ROUND,
    ROUND_STEPS,
    SEEKS_VALUES,
    SKIPPED,
    TURN,
    WEIGHED_FOR,
)
from .chance import draw
from .members import hurry_rare_titles, may_follow, name_move


@kernel
def draw_weights(worker: Words, archive: Words) -> Word:
    """Give each title a weight from 1 to 128 for one walk or phase. A favoured title gets the higher of two.

    Under a uniform choice, numerous steps crowd out the rare ones that a bug may need. Those are unknown, so the
    weights vary per walk (Holzmann, Joshi and Groce, Swarm Verification Techniques, 2011).
    """
    spread = 5 if HAS_MEMBERS and archive[IS_STEADY] else 8
    for title in range(TITLES):
        weight = 1 << draw(worker, spread)
        other = 1 << draw(worker, spread) if archive[archive[FAVOURED_AT] + title] else 0
        worker[TITLE_WEIGHTS + title] = weight if weight > other else other
    if HAS_MEMBERS and archive[PHASED] and archive[GRADUAL] == 0 and draw(worker, 4):
        hurry_rare_titles(worker, archive)
    if HAS_MEMBERS and archive[PHASED]:
        archive[SKIPPED] = draw(worker, 1 << 62) & draw(worker, 1 << 62)
    if archive[PHASED] and archive[HELD_AT] == 0:
        draw_phase(worker, archive)
    return weigh_actions(worker, archive)


@kernel
def weigh_actions(worker: Words, archive: Words) -> Word:
    """Compute the weights of the actions from those of their titles."""
    sections = 0
    for move in range(ACTIONS):
        while sections <= fixed_move(move) >> MOVE_AT:
            worker[SECTION_STARTS + sections] = move
            worker[FULL_TOTALS + sections] = 0
            sections += 1
        worker[FULL_WEIGHTS + move] = weigh_move(worker, archive, fixed_move(move))
        worker[FULL_TOTALS + sections - 1] += worker[FULL_WEIGHTS + move]
    worker[SECTION_STARTS + sections] = ACTIONS
    worker[SECTIONS] = sections
    worker[STALE] = -1
    archive[WEIGHED_FOR] = round_stage(archive)
    return 0


@kernel
def round_stage(archive: Words) -> Word:
    """Return 0 unless a round is taking the steps that follow from its first, and then 1, or 2 after its cut."""
    if archive[ROUND_STEPS] == 0 or archive[TURN]:
        return 0
    return 1 if archive[ROUND_STEPS] <= archive[CUT_FROM] else 2


@kernel
def draw_phase(worker: Words, archive: Words) -> Word:
    """Choose the processes that sleep, the actions to omit, and which messages arrive promptly or are held back.

    A leader is deposed while it sleeps, and its messages are late when it wakes. With equal weights, a large cluster
    would hardly ever finish an election.
    """
    archive[ASLEEP] = draw(worker, 1 << 62) & ~1 if draw(worker, 8) else 0
    archive[OMITTED] = draw(worker, 1 << 62)
    if archive[SEEKS_VALUES] and draw(worker, 4):  # A wrong value does its harm once a quorum has gone on with it.
        archive[ASLEEP] &= draw(worker, 1 << 62)
        archive[OMITTED] &= draw(worker, 1 << 62)
    if HAS_MEMBERS and archive[IS_STEADY]:
        archive[OMITTED] &= ~archive[CHAINED]
        archive[SKIPPED] = 0
    archive[MUTED] = archive[ASLEEP] if draw(worker, 2) else 0
    archive[DELIVERY_SHIFT] = PROMPTNESS if draw(worker, 4) else 0
    return 0


@kernel
def weigh_move(worker: Words, archive: Words, move: Word) -> Word:
    """Return the weight of a move in the current phase."""
    weight = worker[TITLE_WEIGHTS + (move & MOVE_TITLE)]
    if archive[TURN]:  # Older messages count too, since its last step may have enabled one.
        if (move >> ACTOR_AT) & 63 != archive[TURN]:
            return 0
        number = find_in_lead(archive, move & MOVE_TITLE)
        return weight if number < 0 else 1 << (12 + 3 * (archive[LEAD_STEPS] - number))
    if archive[HELD_AT]:
        return weight if is_in_round(archive, move) else 0
    if archive[PHASED]:
        sender = (move >> SENDER_AT) & 63
        blocked = lshr(archive[ASLEEP], (move >> ACTOR_AT) & 63)
        kind = contact(move & MOVE_TITLE) if HAS_MEMBERS and sender else DELIVERY
        if kind == MEETING:
            blocked |= lshr(archive[ASLEEP], sender) | lshr(archive[SKIPPED], urem(move & MOVE_TITLE, TITLE_BITS))
        elif sender and kind == DELIVERY:
            blocked |= lshr(archive[MUTED], sender)
            weight <<= archive[DELIVERY_SHIFT]
        else:
            blocked |= lshr(archive[OMITTED], urem(move & MOVE_TITLE, TITLE_BITS))
        return 0 if blocked & 1 else weight  # a branch would be mispredicted
    return weight


@kernel
def find_in_lead(archive: Words, title: Word) -> Word:
    """Return the number of the next step with this title that the current turn is to imitate, or -1."""
    for number in range(archive[FOLLOWED], archive[LEAD_STEPS]):
        if archive[LEAD + number] & MOVE_TITLE == title:
            return number
    return -1


@kernel
def is_in_round(archive: Words, move: Word) -> Word:
    """Return whether the round may take a move now. Before its first step, hold back the messages in flight."""
    name = move >> NAME_AT
    if archive[ROUND_STEPS] == 0:
        if archive[LATE] != ALL_LATE:
            archive[archive[HELD_AT] + name] = archive[ROUND]
        return name == 0 or archive[LATE] != 0
    if HAS_MEMBERS and name == 0 and (move >> ACTOR_AT) & 63 and may_follow(archive, move):
        name = name_move(move)
    if name == 0 or archive[archive[HELD_AT] + name] == archive[ROUND]:
        return 0
    silent = archive[MUTED]
    if HAS_MEMBERS and contact(move & MOVE_TITLE) == MEETING:
        silent = archive[ASLEEP]
    cut = lshr(archive[ASLEEP], (move >> ACTOR_AT) & 63) | lshr(silent, (move >> SENDER_AT) & 63)
    return archive[ROUND_STEPS] <= archive[CUT_FROM] or cut & 1 == 0


@kernel
def offer_moves(worker: Words, archive: Words) -> Word:
    """Weigh the moves of the state in scratch memory, and return the total."""
    if HAS_MEMBERS:
        note_sleepers(at(worker, SCRATCH), archive[ASLEEP])
    total = offer_actions(worker, archive)
    blocks = TOTALS + worker[SECTIONS]
    archive[OPEN_MOVES] = open_moves(at(worker, SCRATCH), at(worker, MOVES))
    for i in range(archive[OPEN_MOVES]):
        weight = weigh_move(worker, archive, worker[MOVES + i])
        worker[WEIGHTS + ACTIONS + i] = weight
        block = blocks + (i >> BLOCK_BITS)
        worker[block] = weight + (worker[block] if i & (1 << BLOCK_BITS) - 1 else 0)
        total += weight
    return total


@kernel
def offer_actions(worker: Words, archive: Words) -> Word:
    """Restore the weights of the fixed moves that may be enabled again, and return the total of all fixed moves."""
    if HAS_MEMBERS and archive[WEIGHED_FOR] != round_stage(archive):
        weigh_actions(worker, archive)
    sections = worker[SECTIONS]
    stale = (worker[STALE] | 1) & ~(-1 << sections)
    worker[STALE] = 0
    if HAS_MEMBERS:
        stale = 0
        copy(at(worker, WEIGHTS), at(worker, FULL_WEIGHTS), ACTIONS)
        copy(at(worker, TOTALS), at(worker, FULL_TOTALS), sections)
    elif round_stage(archive):  # only deliveries
        stale = 0
        for section in range(sections):
            worker[TOTALS + section] = 0
    while stale != 0:
        section = ctz(stale)
        first = worker[SECTION_STARTS + section]
        copy(
            at(worker, WEIGHTS + first), at(worker, FULL_WEIGHTS + first), worker[SECTION_STARTS + section + 1] - first
        )
        worker[TOTALS + section] = worker[FULL_TOTALS + section]
        stale &= stale - 1
    total = 0
    for section in range(sections):
        total += worker[TOTALS + section]
    return total


@kernel
def draw_move(worker: Words, total: Word) -> Word:
    """Return the position of a move drawn by weight."""
    left = draw(worker, total)
    section = 0
    while left >= worker[TOTALS + section]:
        left -= worker[TOTALS + section]
        section += 1
    block = section - worker[SECTIONS]
    position = worker[SECTION_STARTS + section] if block < 0 else ACTIONS + (block << BLOCK_BITS)
    while left >= worker[WEIGHTS + position]:
        left -= worker[WEIGHTS + position]
        position += 1
    return position


@kernel
def move_at(worker: Words, position: Word) -> Word:
    """Return the fixed or open move at a position."""
    return fixed_move(position) if position < ACTIONS else worker[MOVES + position - ACTIONS]


@kernel
def withdraw_move(worker: Words, position: Word, is_disabled: Word) -> Word:
    """Exclude a move from this state's draw, and for longer if it `is_disabled`. Return its weight."""
    if position < ACTIONS:
        section = fixed_move(position) >> MOVE_AT
        if not is_disabled:  # a full network or a constraint may have pruned it
            worker[STALE] |= 1 << section
    else:
        section = worker[SECTIONS] + (position - ACTIONS >> BLOCK_BITS)
    weight = worker[WEIGHTS + position]
    worker[WEIGHTS + position] = 0
    worker[TOTALS + section] -= weight
    return weight
