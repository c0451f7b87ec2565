"""Kernels that take the steps of a walk by their priorities."""

from __future__ import annotations

from .....codegen.dialect.intrinsics import (
    Word,
    Words,
    at,
    copy,
    ctz,
    invoke,
    kernel,
    load,
    lshr,
    meter_reading,
    pointer,
    udiv,
    wrap,
    zero_fill,
)
from .....codegen.interfaces.packed_steps import (
    CUT,
    ERROR,
    FAILURE,
    KIND,
    NUMBER,
    NUMBER_AT,
    SAME,
    STATE,
    STEP_ERROR,
    STEPS_AT,
    UNSURE,
    WITHIN,
)
from ...base.cells import (
    ARRIVED,
    ASK,
    BAD_STATE,
    BAD_STEP,
    DONE,
    ENTRIES,
    ENTRY,
    FAILED,
    GAVE_UP,
    LAST,
    LAST_READING,
    LENGTH,
    LIMIT,
    LONGEST,
    PENDING,
    STARTS,
    STEPS,
    STOP,
    STOPPED,
    VERDICT,
    WALK,
)
from ...base.kernels import mix
from ...walks.kernels.chance import draw
from ...walks.kernels.walking import is_violating
from ..cells import (
    AGE,
    ALIKE,
    BIASES,
    CERTAIN_BITS,
    CHANGES,
    DRIFT,
    ENABLED,
    ENABLED_COUNTS,
    EPOCH_END,
    FIELD_COUNT,
    FINDING_PRIORITY,
    FRESH_SHARE,
    FRUITLESS_WALKS,
    HERE,
    IDLE_STEPS,
    IDLE_WALKS,
    LINK,
    LINK_AT,
    LINK_COUNT,
    LINKS,
    MAX_LINKS,
    MODEL_SCRATCH,
    NAME_CELLS,
    NAME_HASH,
    NAME_PRIORITY,
    NAME_SLOTS,
    NAME_STAMP,
    NAMES,
    NEW_VALUE_PRIORITY,
    NO_PRIORITY,
    NODE_CELLS,
    NODE_ENTRY,
    NODE_HEAD,
    NODE_LINK,
    NODES,
    NODES_USED,
    OMITTED_PERCENT,
    OMITTED_SHARE,
    PATIENCE,
    PRIORITIES,
    PRUNING,
    SKIPS_ERRORS,
    STAMP,
    STATE_WORDS,
    STEP_CODE,
    SUCCESSOR_TAGS,
    SUCCESSORS,
    TITLE_COUNT,
    TITLE_COUNTS,
    VALUE_LENGTH,
    VALUE_NODE,
    VERDICT_CODE,
    VIEW_COUNT,
)
from .archive import begin_epoch, choose_value, is_wanted, save_run, take_turn
from .digests import find_changed, find_touched, hash_mail, name_step, update_digests


@kernel
def walk_by_views(shared: Words, worker: Words, starts: Words, archive: Words) -> Word:
    """Take walks until the last one, a finding, or the need for the driver. Return a status code."""
    code = DONE
    while code == DONE and worker[WALK] < worker[LAST]:
        if load(shared, STOP):
            code = STOPPED
        elif meter_reading() > shared[LAST_READING]:
            code = LIMIT
        elif worker[LENGTH] == 0:
            code = begin_walk(worker, starts, archive)
        elif archive[IDLE_STEPS] >= PATIENCE or worker[LENGTH] > worker[STEPS] or is_full(archive):
            worker[WALK] += 1
            worker[LENGTH] = 0
        else:
            code = advance(worker, archive)
    return code


@kernel
def is_full(archive: Words) -> Word:
    """Return whether the epoch has no room for further steps."""
    return archive[LINK_COUNT] >= archive[MAX_LINKS] or archive[NODES_USED] >= archive[NODE_CELLS]


@kernel
def begin_walk(worker: Words, starts: Words, archive: Words) -> Word:
    """Draw the manner of a walk, and a saved run or an initial state to begin with."""
    words = archive[STATE_WORDS]
    archive[IDLE_WALKS] += 1
    if archive[IDLE_WALKS] > FRUITLESS_WALKS:
        worker[LAST] = worker[WALK]
        return DONE
    if worker[ARRIVED] >= archive[EPOCH_END] or is_full(archive):
        begin_epoch(worker, archive)
    draw_manner(worker, archive)
    here = pointer(archive[HERE])
    view = at(archive, take_turn(worker, archive))
    if view[VIEW_COUNT] and draw(worker, FRESH_SHARE):
        value = at(view, choose_value(worker, view))
        node = at(pointer(archive[NODES]), value[VALUE_NODE])
        copy(here, at(node, NODE_HEAD), words)
        archive[LINK] = node[NODE_LINK]
        worker[ENTRY] = node[NODE_ENTRY]
        worker[LENGTH] = value[VALUE_LENGTH]
    else:
        worker[ENTRY] = draw(worker, worker[STARTS])
        copy(here, at(starts, worker[ENTRY] * words), words)
        worker[VERDICT] = invoke(archive[VERDICT_CODE], here, pointer(archive[MODEL_SCRATCH]))
        if is_violating(0, worker[VERDICT]):
            return GAVE_UP if worker[VERDICT] & UNSURE else BAD_STATE
        archive[LINK] = 0
        worker[ARRIVED] += 1
    extend_run(worker, archive)
    fields = (1 << archive[FIELD_COUNT]) - 1
    update_digests(archive, here, fields)
    find_changed(archive, fields, 1)
    return DONE


@kernel
def draw_manner(worker: Words, archive: Words) -> Word:
    """Draw how much a walk favours each action, and the steps that are newly enabled."""
    archive[IDLE_STEPS] = 0
    archive[AGE] = 0
    archive[STAMP] += 2
    # The drift is 0, 1, 4 or 9 thirty-seconds of the range of a priority.
    level = draw(worker, 4)
    archive[DRIFT] = (level * level * (1 << CERTAIN_BITS)) >> 5
    biases = pointer(archive[BIASES])
    enabled = pointer(archive[ENABLED_COUNTS])
    for title in range(archive[TITLE_COUNT]):
        percent = udiv(OMITTED_PERCENT * enabled[title], worker[ARRIVED] + 1)
        if draw(worker, OMITTED_SHARE) and draw(worker, 100) >= percent:
            biases[title] = draw(worker, 1 << (CERTAIN_BITS - 1))
        else:
            biases[title] = NO_PRIORITY >> 1
    return 0


@kernel
def extend_run(worker: Words, archive: Words) -> Word:
    """Append the ENTRY to the current run."""
    links = pointer(archive[LINKS])
    links[archive[LINK_COUNT]] = archive[LINK] << LINK_AT | worker[ENTRY]
    archive[LINK_COUNT] += 1
    archive[LINK] = archive[LINK_COUNT]
    worker[LENGTH] += 1
    if worker[LENGTH] > worker[LONGEST]:
        worker[LONGEST] = worker[LENGTH]
    return 0


@kernel
def advance(worker: Words, archive: Words) -> Word:
    """Take the step with the highest priority that stays within the constraints, or else end the walk."""
    here = pointer(archive[HERE])
    m = pointer(archive[MODEL_SCRATCH])
    successors = pointer(archive[SUCCESSORS])
    if worker[PENDING] == 0:
        worker[ENTRIES] = invoke(archive[STEP_CODE], here, m, successors, pointer(archive[SUCCESSOR_TAGS]))
        if worker[ENTRIES] < 0:
            return ASK
    worker[PENDING] = 0
    code = name_entries(worker, archive)
    if code != DONE:
        return code
    draw_priorities(worker, archive)
    while withdraw_highest(worker, archive):
        after = at(successors, worker[ENTRY] * archive[STATE_WORDS])
        worker[VERDICT] = judge_successor(archive, after)
        if is_violating(0, worker[VERDICT]):
            return GAVE_UP if worker[VERDICT] & UNSURE else BAD_STATE
        if worker[VERDICT] & WITHIN:
            return take_step(worker, archive, after)
    archive[IDLE_STEPS] = PATIENCE
    return DONE


@kernel
def judge_successor(archive: Words, after: Words) -> Word:
    """Return the verdict of a state. One with an error that is skipped counts as outside the constraints."""
    verdict = invoke(archive[VERDICT_CODE], after, pointer(archive[MODEL_SCRATCH]))
    return 0 if archive[SKIPS_ERRORS] and verdict & ERROR else verdict


@kernel
def name_entries(worker: Words, archive: Words) -> Word:
    """Name the steps that change the state. Return a status code, with the ENTRY of a step that is a finding."""
    here = pointer(archive[HERE])
    tags = pointer(archive[SUCCESSOR_TAGS])
    names = pointer(archive[NAMES])
    alike = pointer(archive[ALIKE])
    enabled = pointer(archive[ENABLED_COUNTS])
    zero_fill(alike, 0, archive[TITLE_COUNT])
    mail = hash_mail(archive, here)
    for entry in range(worker[ENTRIES]):
        tag = tags[entry]
        title = (tag >> NUMBER_AT) & NUMBER
        names[entry] = 0
        worker[ENTRY] = entry
        if archive[SKIPS_ERRORS] and (tag & KIND == FAILURE or tag & STEP_ERROR):
            continue
        if tag & KIND == FAILURE:
            return FAILED
        if tag & KIND != STATE:
            archive[PRUNING] |= (tag & CUT) << (title & 63)
            continue
        after = at(pointer(archive[SUCCESSORS]), entry * archive[STATE_WORDS])
        if lshr(tag, STEPS_AT) or tag & STEP_ERROR:
            worker[VERDICT] = WITHIN
            if tag & SAME == 0:
                worker[VERDICT] = judge_successor(archive, after)
            if is_violating(tag, worker[VERDICT]):
                return GAVE_UP if worker[VERDICT] & UNSURE else BAD_STEP
        elif tag & SAME == 0:
            name = name_step(archive, here, mail, after)
            if name:
                names[entry] = mix(wrap(name + title)) | 1
                enabled[title] += alike[title] == 0
                alike[title] += 1
    return DONE


@kernel
def draw_priorities(worker: Words, archive: Words) -> Word:
    """Give each named step its priority: the one that it had in the last state, or else a new one."""
    tags = pointer(archive[SUCCESSOR_TAGS])
    names = pointer(archive[NAMES])
    priorities = pointer(archive[PRIORITIES])
    alike = pointer(archive[ALIKE])
    biases = pointer(archive[BIASES])
    archive[STAMP] += 1
    for entry in range(worker[ENTRIES]):
        priorities[entry] = NO_PRIORITY
        if names[entry]:
            known = at(archive, locate_name(names[entry]))
            bonus = 0
            if known[NAME_HASH] != names[entry] or known[NAME_STAMP] < archive[STAMP] - 1:
                title = (tags[entry] >> NUMBER_AT) & NUMBER
                known[NAME_HASH] = names[entry]
                known[NAME_PRIORITY] = draw_luck(worker, alike[title]) + biases[title] + archive[DRIFT] * archive[AGE]
                worker[ENTRY] = entry
                bonus = look_ahead(worker, archive)
            known[NAME_STAMP] = archive[STAMP]
            priorities[entry] = known[NAME_PRIORITY] + bonus
    return 0


@kernel
def locate_name(name: Word) -> Word:
    """Return the position of the cells for the step with this name."""
    return ENABLED + (lshr(name, 1) & (NAME_SLOTS - 1)) * NAME_CELLS


@kernel
def look_ahead(worker: Words, archive: Words) -> Word:
    """Save the run with the newly enabled ENTRY if a view has use for it, and return what that adds to its priority.

    The successor has been computed anyway, which costs more than to look at it.
    """
    after = at(pointer(archive[SUCCESSORS]), worker[ENTRY] * archive[STATE_WORDS])
    touched = find_touched(archive, pointer(archive[HERE]), after)
    update_digests(archive, after, touched)
    changed = find_changed(archive, touched, 0)
    if is_wanted(worker, archive, changed) == 0:
        return 0
    verdict = judge_successor(archive, after)
    if is_violating(0, verdict):
        return FINDING_PRIORITY
    if verdict & WITHIN == 0:
        return 0
    save_run(worker, archive, after, changed)
    return NEW_VALUE_PRIORITY


@kernel
def draw_luck(worker: Words, rivals: Word) -> Word:
    """Return a uniform fraction to the power of `rivals`.

    The highest of so many is uniform again, so an action gains nothing from having many arguments.
    """
    base = draw(worker, 1 << CERTAIN_BITS)
    luck = 1 << CERTAIN_BITS
    while rivals != 0:
        if rivals & 1:
            luck = (luck * base) >> CERTAIN_BITS
        base = (base * base) >> CERTAIN_BITS
        rivals >>= 1
    return luck


@kernel
def withdraw_highest(worker: Words, archive: Words) -> Word:
    """Make the step with the highest priority the ENTRY, and clear that priority. Return 0 if no step has one."""
    priorities = pointer(archive[PRIORITIES])
    highest = NO_PRIORITY
    for entry in range(worker[ENTRIES]):
        if priorities[entry] > highest:
            highest = priorities[entry]
            worker[ENTRY] = entry
    if highest == NO_PRIORITY:
        return 0
    priorities[worker[ENTRY]] = NO_PRIORITY
    return 1


@kernel
def take_step(worker: Words, archive: Words, after: Words) -> Word:
    """Go to the successor of the ENTRY, and save the run if a view has use for it."""
    here = pointer(archive[HERE])
    names = pointer(archive[NAMES])
    tags = pointer(archive[SUCCESSOR_TAGS])
    counts = pointer(archive[TITLE_COUNTS])
    counts[(tags[worker[ENTRY]] >> NUMBER_AT) & NUMBER] += 1
    # If the same step is enabled again, it draws again.
    archive[locate_name(names[worker[ENTRY]]) + NAME_HASH] = 0
    touched = find_touched(archive, here, after)
    update_digests(archive, after, touched)
    changed = find_changed(archive, touched, 1)
    if save_run(worker, archive, after, changed):
        archive[IDLE_STEPS] >>= 1
    copy(here, after, archive[STATE_WORDS])
    extend_run(worker, archive)
    worker[ARRIVED] += 1
    archive[AGE] += 1
    archive[IDLE_STEPS] += 1
    while changed != 0:
        archive[CHANGES + ctz(changed)] += 1
        changed &= changed - 1
    return DONE


KERNELS = (
    *(walk_by_views, is_full, begin_walk, draw_manner, extend_run, advance, judge_successor, name_entries),
    *(draw_priorities, locate_name, look_ahead, draw_luck, withdraw_highest, take_step),
)
