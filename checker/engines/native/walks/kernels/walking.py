"""Random walk kernels.

A family of walks depends only on the seed and its first index, so any thread can run it.
"""

from __future__ import annotations

from .....codegen.dialect.intrinsics import (
    Word,
    Words,
    at,
    copy,
    ctz,
    fetch_add,
    kernel,
    load,
    lshr,
    meter_reading,
    prefetch,
    urem,
)
from .....codegen.interfaces.packed_steps import (
    BRANCHES_AT,
    CUT,
    ERROR,
    FAILURE,
    KIND,
    LUCK_AT,
    MOVE_AT,
    MOVE_NUMBER,
    MOVE_TITLE,
    NUMBER,
    NUMBER_AT,
    SAME,
    SHORTENED,
    STATE,
    STATES_AT,
    STEP_ERROR,
    STEPS_AT,
    TITLE_BITS,
    UNSURE,
    WITHIN,
    attempt,
    changed_fields,
    changed_sections,
    drops_message,
    highest_counter,
    ready,
    rewrites,
    state_verdict,
    step,
)
from ...base.cells import (
    ACTIONS,
    ARRIVED,
    ASK,
    BAD_STATE,
    BAD_STEP,
    COUNTS,
    DISTINCT,
    DONE,
    ENDED_LENGTH,
    ENTRIES,
    ENTRY,
    FAILED,
    FRESH,
    GAVE_UP,
    HAS_MOVES,
    LAST,
    LAST_READING,
    LENGTH,
    LIMIT,
    LONGEST,
    LOWEST,
    MASK,
    MAX_ATTEMPTS,
    MAX_ENTRIES,
    MOVES,
    OCCUPIED,
    PENDING,
    RANDOM,
    SCRATCH,
    SEED,
    STALE,
    STARTS,
    STATE_LIMIT,
    STATES,
    STEPS,
    STOP,
    STOPPED,
    TABLE_FULL,
    TAGS,
    TITLE_WEIGHTS,
    UNCOUNTED,
    VERDICT,
    WALK,
    WALK_BATCH,
    WORDS,
)
from ...base.kernels import differ, insert, mix, quick_fingerprint, reserve
from ..cells import (
    ATTEMPTS,
    CEILING,
    FAMILY_SIZE,
    FRUITLESS_WALKS,
    GRADUAL,
    HAS_MEMBERS,
    HELD_AT,
    IDLE_STEPS,
    IDLE_WALKS,
    IS_PACED,
    IS_TOO_HIGH,
    KINDS,
    MARK_ACTOR_AT,
    MAX_PRUNED,
    PATIENCE,
    PHASE_STEPS,
    PHASED,
    PRUNING,
    RETRIES,
    ROUND_STEPS,
    SEEKS_VALUES,
    SHUFFLES,
    SKIPS_ERRORS,
    STATE_GUIDES,
    STATE_GUIDES_BROKEN,
    STEP_GUIDES,
    STEP_GUIDES_BROKEN,
)
from . import members
from .chance import draw
from .members import draw_manner, note_success, patience
from .moves import (
    draw_move,
    draw_phase,
    draw_weights,
    find_in_lead,
    is_in_round,
    move_at,
    offer_actions,
    offer_moves,
    round_stage,
    weigh_actions,
    weigh_move,
    withdraw_move,
)
from .novelty import count_feature, count_values, update_digests
from .rounds import begin_round, count_spent, end_round, hold_enabled, note_move, stage_at
from .steering import (
    clear_archive,
    count_features,
    count_kind,
    draw_stage,
    keep_walk,
    rarest_goal,
    record_step,
    resume_walk,
    save_walk,
)
from .turns import begin_gradual_round, draw_luck, draw_process, follow_turn, is_imitating, pass_turn


@kernel
def walk(shared: Words, worker: Words, starts: Words, path: Words, archive: Words, table: Words) -> Word:
    """Run walks until the work item is done, has a finding or needs the driver. Return a status code."""
    code = DONE
    while code == DONE and worker[WALK] < worker[LAST] and worker[WALK] < load(shared, LOWEST):
        if load(shared, STOP):
            code = STOPPED
        elif meter_reading() > shared[LAST_READING]:
            code = LIMIT
        elif reserve(shared, WALK_BATCH) == 0:
            code = TABLE_FULL
        else:
            code = walk_batch(worker, starts, path, archive, table, shared[MASK])
            fetch_add(shared, OCCUPIED, worker[FRESH] - WALK_BATCH)
    return code


@kernel
def walk_batch(worker: Words, starts: Words, path: Words, archive: Words, table: Words, mask: Word) -> Word:
    """Take up to WALK_BATCH steps, starting new walks as needed."""
    worker[FRESH] = 0
    code = DONE
    left = WALK_BATCH
    while code == DONE and left > 0 and worker[WALK] < worker[LAST]:
        left -= 1
        if worker[LENGTH] > worker[STEPS] or (archive[PHASED] and archive[IDLE_STEPS] > PATIENCE * patience(archive)):
            archive[IDLE_STEPS] = 0
            end_walk(worker)
        elif worker[DISTINCT] >= worker[STATE_LIMIT]:
            code = LIMIT
        elif worker[LENGTH] == 0:
            code = start_walk(worker, starts, path, archive, table, mask)
        else:
            code = advance_walk(worker, path, archive, table, mask)
    count_state(worker, table, mask)
    return code


@kernel
def end_walk(worker: Words) -> Word:
    """Advance to the next walk."""
    worker[WALK] += 1
    worker[ENDED_LENGTH] = worker[LENGTH]
    worker[LENGTH] = 0
    return 0


@kernel
def start_walk(worker: Words, starts: Words, path: Words, archive: Words, table: Words, mask: Word) -> Word:
    """Draw the walk's action weights, and a saved walk or an initial state to start from."""
    worker[RANDOM] = mix(worker[SEED] ^ mix(worker[WALK] + 1))
    if worker[STARTS] == 0:
        end_walk(worker)
        return DONE
    if urem(worker[WALK], archive[FAMILY_SIZE]) == 0:
        clear_archive(archive)
    archive[IDLE_WALKS] += 1
    if archive[SEEKS_VALUES] and archive[IDLE_WALKS] > FRUITLESS_WALKS:
        end_walk(worker)
        return DONE
    if HAS_MEMBERS and archive[PHASED] and archive[HELD_AT] == 0:
        draw_manner(worker, archive)
    if archive[HELD_AT]:
        begin_round(worker, archive)
    else:
        draw_weights(worker, archive)
    if HAS_MOVES and resume_walk(worker, archive, path):
        return DONE
    worker[ENTRY] = draw(worker, worker[STARTS])
    s = at(starts, worker[ENTRY] * WORDS)
    return arrive(worker, s, path, table, mask, without_guides(state_verdict(s, at(worker, SCRATCH)), archive))


@kernel
def advance_walk(worker: Words, path: Words, archive: Words, table: Words, mask: Word) -> Word:
    """Take one step, or end the walk if none makes progress."""
    here = at(path, (worker[LENGTH] - 1) * WORDS)
    if archive[GRADUAL] and archive[ROUND_STEPS] == 0 and worker[PENDING] == 0:
        begin_gradual_round(worker, archive, here)
    if worker[PENDING] or HAS_MOVES == 0 or try_moves(worker, archive, here) == 0:
        if worker[PENDING] == 0:
            worker[ENTRIES] = step(here, at(worker, SCRATCH), at(worker, STATES), at(worker, TAGS))
        if worker[ENTRIES] < 0:
            return ASK
        worker[PENDING] = 0
        choose(worker, archive, here)
    if worker[ENTRY] < 0:
        if archive[GRADUAL] and pass_turn(worker, archive):
            return DONE
        if archive[HELD_AT]:
            end_round(worker, archive, path)
        elif archive[PHASED]:
            archive[IDLE_STEPS] += (patience(archive) + 1) >> 1
            draw_weights(worker, archive)
        else:
            end_walk(worker)
        return DONE
    tag = worker[TAGS + worker[ENTRY]]
    verdict = WITHIN if tag & SAME else worker[VERDICT]
    code = take(worker, here, path, table, mask, tag & ~archive[STEP_GUIDES], without_guides(verdict, archive))
    if HAS_MOVES and code == DONE:
        after = at(here, WORDS)
        sections = changed_sections(here, after)
        worker[STALE] |= sections
        archive[STATE_GUIDES_BROKEN] |= verdict & archive[STATE_GUIDES]
        archive[STEP_GUIDES_BROKEN] |= tag & archive[STEP_GUIDES]
        step_kind = ((tag >> NUMBER_AT) & NUMBER) + (((tag >> BRANCHES_AT) & 15) << STEPS_AT)
        rewritten = rewrites(here, after) if archive[PHASED] else 0
        kind = mix(mix(changed_fields(here, after)) + step_kind + (rewritten << 50)) & (KINDS - 1)
        broken = (verdict & archive[STATE_GUIDES]) | (tag & archive[STEP_GUIDES]) | (rewritten & SHORTENED)
        record_step(worker, archive, path, kind | (ctz(sections) if sections else 0) << MARK_ACTOR_AT, broken)
        if archive[GRADUAL]:
            follow_turn(worker, archive, here, after, (tag >> NUMBER_AT) & NUMBER)
        if archive[PHASED] and archive[HELD_AT] == 0 and draw(worker, PHASE_STEPS << archive[IS_PACED]) == 0:
            draw_weights(worker, archive)
    return code


@kernel
def without_guides(verdict: Word, archive: Words) -> Word:
    """Return a verdict in which broken guides do not count."""
    return verdict if verdict & UNSURE else verdict & ~archive[STATE_GUIDES]


@kernel
def try_moves(worker: Words, archive: Words, here: Words) -> Word:
    """Attempt random moves until `choose` finds an entry. Return 0 if all entries are needed instead.

    They are needed when few moves are enabled, and to locate a violation among the reference engine's steps.
    """
    m = at(worker, SCRATCH)
    ready(here, m)
    total = offer_moves(worker, archive)
    if HAS_MEMBERS and archive[HELD_AT] and archive[ROUND_STEPS] == 0 and archive[GRADUAL] == 0:
        hold_enabled(worker, archive, here)
    worker[ENTRY] = -1
    pruned = 0
    # Computing all entries would wake the processes that sleep, and favour the moves that stand for many steps.
    for _ in range(ACTIONS + MAX_ENTRIES if archive[PHASED] or SHUFFLES else MAX_ATTEMPTS):
        if total == 0 or (archive[HELD_AT] and pruned == MAX_PRUNED):
            return 1
        position = draw_move(worker, total)
        move = position if position < ACTIONS else worker[MOVES + position - ACTIONS] >> MOVE_AT & MOVE_NUMBER
        if SHUFFLES:
            move += draw_luck(worker, archive, position) << LUCK_AT
        if HAS_MEMBERS:
            archive[ATTEMPTS + urem(move_at(worker, position) & MOVE_TITLE, TITLE_BITS)] += 1
        archive[IS_TOO_HIGH] = 0
        worker[ENTRIES] = attempt(here, m, at(worker, STATES), at(worker, TAGS), 0, move)
        if worker[ENTRIES] != 0:
            worker[VERDICT] = -1
            if worker[ENTRIES] < 0 or choose(worker, archive, here):
                return 0
            if worker[ENTRY] >= 0:
                if HAS_MEMBERS:
                    note_success(worker, archive, move_at(worker, position))
                if archive[HELD_AT]:
                    note_move(archive, move_at(worker, position))
                return 1
            pruned += worker[TAGS] & KIND == CUT
            if worker[VERDICT] != -1:  # `state_verdict` has overwritten the state
                ready(here, m)
            if SHUFFLES and archive[IS_TOO_HIGH] and draw(worker, RETRIES):
                continue
        total -= withdraw_move(worker, position, worker[ENTRIES] == 0)
    return 0


@kernel
def choose(worker: Words, archive: Words, here: Words) -> Word:
    """Select the first violating entry and return 1. Otherwise select one by weight, or -1 if none makes progress."""
    worker[ENTRY] = -1
    verdict = worker[VERDICT]
    total = 0
    for j in range(worker[ENTRIES]):
        weight = weigh(worker, archive, here, j)
        if weight < 0:
            worker[ENTRY] = j
            return 1
        total += weight
        if weight and (total == weight or draw(worker, total) < weight):
            worker[ENTRY] = j
            verdict = worker[VERDICT]
    if worker[ENTRY] >= 0:
        worker[VERDICT] = verdict
    return 0


@kernel
def weigh(worker: Words, archive: Words, here: Words, j: Word) -> Word:
    """Return an entry's weight: 0 if it makes no progress, negative for a violation or error. Set the verdict."""
    tag = worker[TAGS + j] & ~archive[STEP_GUIDES]
    if archive[SKIPS_ERRORS] and (tag & KIND == FAILURE or tag & STEP_ERROR):
        return 0
    if tag & KIND != STATE:
        archive[PRUNING] |= (tag & CUT) << ((tag >> NUMBER_AT) & 63)
        return -1 if tag & KIND == FAILURE else 0
    if tag & SAME:
        return -1 if is_violating(tag, WITHIN) else 0
    s = at(worker, STATES + j * WORDS)
    # A message that has no effect now stays in flight, because a late reply does its harm once it has one again.
    if archive[PHASED] and drops_message(here, s) and changed_sections(here, s) == 0:
        return 0
    if archive[GRADUAL] and highest_counter(s) > archive[CEILING]:
        archive[IS_TOO_HIGH] = 1
        return 0
    verdict = state_verdict(s, at(worker, SCRATCH))
    worker[VERDICT] = verdict
    if archive[SKIPS_ERRORS] and verdict & ERROR:
        return 0
    if is_violating(tag, without_guides(verdict, archive)):
        return -1
    # Entries from the reference engine never carry the SAME flag.
    return worker[TITLE_WEIGHTS + ((tag >> NUMBER_AT) & NUMBER)] if verdict & WITHIN and differ(s, here) else 0


@kernel
def is_violating(tag: Word, verdict: Word) -> Word:
    """Return nonzero if a step or its successor has a violation, an error or an undecided property."""
    if verdict & WITHIN and (lshr(verdict, STATES_AT) or lshr(tag, STEPS_AT) or tag & STEP_ERROR):
        return 1
    return verdict & (ERROR | UNSURE)


@kernel
def take(worker: Words, here: Words, path: Words, table: Words, mask: Word, tag: Word, verdict: Word) -> Word:
    """Take the chosen step, which has this tag and verdict."""
    if tag & KIND == FAILURE:
        return FAILED
    s = at(worker, STATES + worker[ENTRY] * WORDS)
    if tag & SAME:
        copy(s, here, WORDS)
    if verdict & WITHIN:
        worker[COUNTS + ((tag >> NUMBER_AT) & NUMBER)] += 1
    code = arrive(worker, s, path, table, mask, verdict)
    if code != GAVE_UP and (lshr(tag, STEPS_AT) or tag & STEP_ERROR):
        return BAD_STEP
    return code


@kernel
def arrive(worker: Words, s: Words, path: Words, table: Words, mask: Word, verdict: Word) -> Word:
    """Extend the path and convert the state's verdict to a status code."""
    worker[VERDICT] = verdict
    if verdict & UNSURE:
        return GAVE_UP
    if verdict & WITHIN:
        extend(worker, s, path, table, mask)
    return BAD_STATE if (verdict & ERROR) or lshr(verdict, STATES_AT) else DONE


@kernel
def extend(worker: Words, s: Words, path: Words, table: Words, mask: Word) -> Word:
    """Append a state to the path. It is counted a step later, which hides the cache miss."""
    copy(at(path, worker[LENGTH] * WORDS), s, WORDS)
    worker[LENGTH] += 1
    worker[ARRIVED] += 1
    if worker[LENGTH] > worker[LONGEST]:
        worker[LONGEST] = worker[LENGTH]
    count_state(worker, table, mask)
    worker[UNCOUNTED] = quick_fingerprint(s)
    prefetch(table, worker[UNCOUNTED] & mask)
    if worker[DISTINCT] + 1 >= worker[STATE_LIMIT]:
        count_state(worker, table, mask)
    return 0


@kernel
def count_state(worker: Words, table: Words, mask: Word) -> Word:
    """Count the UNCOUNTED state if it is new."""
    if worker[UNCOUNTED]:
        new = insert(table, mask, worker[UNCOUNTED])
        worker[FRESH] += new
        worker[DISTINCT] += new
        worker[UNCOUNTED] = 0
    return 0


KERNELS = (
    *(walk, walk_batch, end_walk, start_walk, advance_walk, try_moves, choose, weigh, is_violating, take, arrive),
    *(extend, count_state, without_guides),
    *(begin_gradual_round, draw_luck, draw_process, follow_turn, is_imitating, pass_turn, weigh_actions, find_in_lead),
    *(draw, draw_weights, draw_phase, weigh_move, offer_moves, offer_actions, draw_move, move_at, withdraw_move),
    *(begin_round, end_round, hold_enabled, note_move, is_in_round, round_stage, stage_at, count_spent),
    *(clear_archive, count_kind, record_step, count_features, count_feature, count_values, update_digests),
    *(keep_walk, save_walk, resume_walk, draw_stage, rarest_goal),
    *members.KERNELS,
)
"""The kernels that only random walks need."""
