"""Kernels that adapt the styles of walk to a model in which members act in place of processes.

One handler of a process is often a chain of actions there: `request_vote`, `on_vote` and `become_leader`. Meanwhile a
`timeout` is always enabled, and with equal chances hardly any election would finish. Three things keep chains together:

- A title that is rarely enabled gets more weight, as a delivery does.
- A *steady* walk omits only faults, requests and time from a phase, and goes on for longer without a new feature. A
  *paced* one also has longer phases, in which each always enabled action comes once. Either kind finds bugs that the
  other misses.
- A round also takes the sends and meetings of the member that began it, and each action that it has enabled.
"""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, kernel, lshr, udiv, urem
from .....codegen.interfaces.packed_steps import (
    ACTOR_AT,
    DELIVERY,
    MOVE_AT,
    MOVE_TITLE,
    NAME_BITS,
    SEND,
    SENDER_AT,
    TITLE_BITS,
    contact,
)
from ...base.cells import TITLE_WEIGHTS, TITLES
from ...base.kernels import mix
from ..cells import (
    ATTEMPTS,
    GRADUAL,
    HAS_MEMBERS,
    INITIATOR,
    IS_PACED,
    IS_STEADY,
    OMITTED,
    PACED_REPEATS,
    PROMPTNESS,
    SKIPPED,
    SPONTANEOUS_RARITY,
    STEADY_PATIENCE_BITS,
    STEADY_SHARE,
    SUCCESSES,
    WEIGHED_FOR,
)
from .chance import draw


@kernel
def draw_manner(worker: Words, archive: Words) -> Word:
    """Choose whether a phased walk is steady, and whether it is paced."""
    archive[IS_STEADY] = draw(worker, STEADY_SHARE) != 0
    archive[IS_PACED] = archive[IS_STEADY] and draw(worker, 2)
    return 0


@kernel
def patience(archive: Words) -> Word:
    """Return the factor on the PATIENCE of the current walk."""
    return 1 << STEADY_PATIENCE_BITS if HAS_MEMBERS and archive[IS_STEADY] else 1


@kernel
def rarity(archive: Words, title: Word) -> Word:
    """Return the attempts that it takes to find a move with this title enabled."""
    cell = urem(title, TITLE_BITS)
    return udiv(archive[ATTEMPTS + cell] + 1, archive[SUCCESSES + cell] + 1)


@kernel
def hurry_rare_titles(worker: Words, archive: Words) -> Word:
    """Multiply the weight of each title by its rarity, up to the factor of a prompt delivery."""
    for title in range(TITLES):
        factor = rarity(archive, title)
        worker[TITLE_WEIGHTS + title] *= factor if factor < 1 << PROMPTNESS else 1 << PROMPTNESS
    return 0


@kernel
def note_success(worker: Words, archive: Words, move: Word) -> Word:
    """Count a move that made progress. A paced walk may omit its title from the rest of the phase."""
    cell = urem(move & MOVE_TITLE, TITLE_BITS)
    archive[SUCCESSES + cell] += 1
    if archive[IS_PACED]:
        is_spontaneous = (move >> SENDER_AT) & 63 == 0 and rarity(archive, cell) < SPONTANEOUS_RARITY
        if is_spontaneous or draw(worker, PACED_REPEATS) == 0:
            archive[OMITTED] |= 1 << cell
            archive[WEIGHED_FOR] = -1
    return 0


@kernel
def may_follow(archive: Words, move: Word) -> Word:
    """Return whether a move that names no message may follow in a round, unless the round holds it back."""
    actor = (move >> ACTOR_AT) & 63
    peer = (move >> SENDER_AT) & 63
    kind = contact(move & MOVE_TITLE)
    is_skipped = lshr(archive[SKIPPED], urem(move & MOVE_TITLE, TITLE_BITS)) & 1
    if peer == 0:  # A gradual round gives each member a turn for these.
        return is_skipped == 0 and archive[GRADUAL] == 0
    if peer == actor or (kind != DELIVERY and is_skipped):
        return 0
    return actor == archive[INITIATOR] or (peer == archive[INITIATOR] and kind != SEND)


@kernel
def name_move(move: Word) -> Word:
    """Return a hash of the title and actors of a move, which takes the place of the hash of a message."""
    return lshr(mix(move & (1 << MOVE_AT) - 1), 64 - NAME_BITS) or 1


KERNELS = draw_manner, patience, rarity, hurry_rare_titles, note_success, may_follow, name_move
