"""Kernels that draw the views, save the shortest run to each of their values, and choose one to continue."""

from __future__ import annotations

from .....codegen.dialect.intrinsics import (
    Word,
    Words,
    at,
    copy,
    ctz,
    kernel,
    lshr,
    mul,
    pointer,
    udiv,
    wrap,
    zero_fill,
)
from ...base.cells import ARRIVED, ENTRY, FIRST, LENGTH
from ...base.kernels import mix
from ...walks.kernels.chance import draw
from ..cells import (
    ACTOR_COUNT,
    CHANGES,
    CONTENDERS,
    DIGESTS,
    EPOCH,
    EPOCH_END,
    EPOCH_STEPS,
    FIELD_COUNT,
    FIRST_EPOCH,
    FIRST_FIELDS,
    FIRST_VIEW,
    FREE_NODE,
    IDLE_WALKS,
    LINK,
    LINK_COUNT,
    MAIL_SALT,
    MAX_ACTORS,
    MAX_VALUES,
    NODE_ENTRY,
    NODE_HEAD,
    NODE_LINK,
    NODE_USERS,
    NODES,
    NODES_USED,
    READ_FIELDS,
    READ_SHARE,
    REPLACED_SHARE,
    SPARE_TURNS,
    STATE_WORDS,
    VALUE_CELLS,
    VALUE_HITS,
    VALUE_KEY,
    VALUE_LENGTH,
    VALUE_NODE,
    VALUE_SLOTS,
    VALUES_PER_TURN,
    VIEW_CELLS,
    VIEW_COUNT,
    VIEW_FIELDS,
    VIEW_SLOTS,
    VIEW_TURNS,
    VIEW_VALUES,
    VIEWS,
)


@kernel
def begin_epoch(worker: Words, archive: Words) -> Word:
    """Forget all saved runs, and draw new views."""
    if archive[EPOCH_STEPS] == 0:
        archive[EPOCH_STEPS] = FIRST_EPOCH
    elif archive[EPOCH_STEPS] == FIRST_EPOCH:
        archive[EPOCH_STEPS] = EPOCH
    elif worker[ARRIVED] >= archive[EPOCH_END]:
        archive[EPOCH_STEPS] *= 2
    archive[EPOCH_END] = worker[ARRIVED] + archive[EPOCH_STEPS]
    archive[LINK_COUNT] = 0
    archive[NODES_USED] = 0
    archive[FREE_NODE] = 0
    archive[IDLE_WALKS] = 0
    archive[MAIL_SALT] = draw(worker, 1 << 62)
    for number in range(VIEWS):
        view = at(archive, FIRST_VIEW + number * VIEW_CELLS)
        if view[VIEW_COUNT]:
            zero_fill(view, VIEW_SLOTS, VALUE_SLOTS)
        view[VIEW_COUNT] = 0
        view[VIEW_FIELDS] = 0
        for _ in range(FIRST_FIELDS + draw(worker, 2)):
            widen_view(worker, archive, view)
    return 0


@kernel
def take_turn(worker: Words, archive: Words) -> Word:
    """Return the position of the view that the next walk is for.

    A view with few values soon has them all, and its walks would only repeat each other. It then gains a field, so that
    its size follows the work that it gets. Its earlier values stay as places to start from.
    """
    position = FIRST_VIEW + draw(worker, VIEWS) * VIEW_CELLS
    view = at(archive, position)
    view[VIEW_TURNS] += 1
    if (view[VIEW_TURNS] - SPARE_TURNS) * VALUES_PER_TURN > view[VIEW_COUNT]:
        widen_view(worker, archive, view)
    return position


@kernel
def widen_view(worker: Words, archive: Words, view: Words) -> Word:
    """Add a field to a view, if one is left."""
    wanted = ~view[VIEW_FIELDS]
    if archive[READ_FIELDS] & wanted and draw(worker, READ_SHARE) == 0:
        wanted &= archive[READ_FIELDS]
    view[VIEW_FIELDS] |= draw_field(worker, archive, wanted)
    view[VIEW_TURNS] = 0
    return 0


@kernel
def draw_field(worker: Words, archive: Words, wanted: Word) -> Word:
    """Return the bit of one of the `wanted` fields, or 0. One that rarely changes marks progress, and is preferred."""
    steps = worker[ARRIVED] + 1
    chosen = 0
    total = 0
    for field in range(archive[FIELD_COUNT]):
        if lshr(wanted, field) & 1:
            weight = udiv(1000 * steps, 10 * archive[CHANGES + field] + steps)
            total += weight
            if draw(worker, total) < weight:
                chosen = 1 << field
    return chosen


@kernel
def hash_view(archive: Words, fields: Word) -> Word:
    """Return a hash of the DIGESTS of some fields that keeps which belong to one actor, but not to which."""
    key = 0
    for actor in range(archive[ACTOR_COUNT]):
        own = 0
        left = fields
        while left != 0:
            own = wrap(mul(own, FIRST) + archive[DIGESTS + ctz(left) * MAX_ACTORS + actor])
            left &= left - 1
        key = wrap(key + mix(own))
    return key


@kernel
def find_slot(view: Words, key: Word) -> Word:
    """Return the position of the slot that has a value, or else of the empty one where it belongs."""
    slot = key & (VALUE_SLOTS - 1)
    while view[VIEW_SLOTS + slot] and view[view[VIEW_SLOTS + slot] + VALUE_KEY] != key:
        slot = (slot + 1) & (VALUE_SLOTS - 1)
    return VIEW_SLOTS + slot


@kernel
def is_wanted(worker: Words, archive: Words, changed: Word) -> Word:
    """Return whether a step that has `changed` some fields gives a view a new value, or a shorter run to one."""
    for number in range(VIEWS):
        view = at(archive, FIRST_VIEW + number * VIEW_CELLS)
        if view[VIEW_FIELDS] & changed:
            position = view[find_slot(view, hash_view(archive, view[VIEW_FIELDS]))]
            if position == 0:
                if view[VIEW_COUNT] < MAX_VALUES:
                    return 1
            elif worker[LENGTH] < view[position + VALUE_LENGTH]:
                return 1
    return 0


@kernel
def save_run(worker: Words, archive: Words, after: Words, changed: Word) -> Word:
    """Offer the walk with its ENTRY to the views of the `changed` fields. Return whether it is new or shorter there."""
    nodes = pointer(archive[NODES])
    node = -1
    is_better = 0
    for number in range(VIEWS):
        view = at(archive, FIRST_VIEW + number * VIEW_CELLS)
        if view[VIEW_FIELDS] & changed == 0:
            continue
        key = hash_view(archive, view[VIEW_FIELDS])
        slot = find_slot(view, key)
        if view[slot] == 0:
            if view[VIEW_COUNT] == MAX_VALUES:
                continue
            view[slot] = add_value(view, key)
        value = at(view, view[slot])
        value[VALUE_HITS] += 1
        if worker[LENGTH] < value[VALUE_LENGTH]:
            value[VALUE_LENGTH] = worker[LENGTH]
            archive[IDLE_WALKS] = 0
            is_better = 1
        elif worker[LENGTH] > value[VALUE_LENGTH] or draw(worker, REPLACED_SHARE):
            continue
        if value[VALUE_NODE] >= 0:
            release_node(archive, value[VALUE_NODE])
        if node < 0:
            node = add_node(worker, archive, after)
        value[VALUE_NODE] = node
        nodes[node + NODE_USERS] += 1
    return is_better


@kernel
def add_value(view: Words, key: Word) -> Word:
    """Add a value that has no run yet, and return its position."""
    position = VIEW_VALUES + view[VIEW_COUNT] * VALUE_CELLS
    view[VIEW_COUNT] += 1
    view[position + VALUE_KEY] = key
    view[position + VALUE_NODE] = -1
    view[position + VALUE_LENGTH] = 1 << 62
    view[position + VALUE_HITS] = 0
    return position


@kernel
def add_node(worker: Words, archive: Words, after: Words) -> Word:
    """Store the walk with its ENTRY and the state `after` that, and return the position of this node."""
    nodes = pointer(archive[NODES])
    node = archive[FREE_NODE] - 1
    if node >= 0:
        archive[FREE_NODE] = nodes[node + NODE_LINK]
    else:
        node = archive[NODES_USED]
        archive[NODES_USED] += NODE_HEAD + archive[STATE_WORDS]
    nodes[node + NODE_LINK] = archive[LINK]
    nodes[node + NODE_ENTRY] = worker[ENTRY]
    nodes[node + NODE_USERS] = 0
    copy(at(nodes, node + NODE_HEAD), after, archive[STATE_WORDS])
    return node


@kernel
def release_node(archive: Words, node: Word) -> Word:
    """Note that a value no longer refers to a node, which is reused once none does."""
    nodes = pointer(archive[NODES])
    nodes[node + NODE_USERS] -= 1
    if nodes[node + NODE_USERS] == 0:
        nodes[node + NODE_LINK] = archive[FREE_NODE]
        archive[FREE_NODE] = node + 1
    return 0


@kernel
def choose_value(worker: Words, view: Words) -> Word:
    """Return the position of a value that few walks have met, and whose run is short. The view must have one."""
    chosen = 0
    least = 0
    for _ in range(CONTENDERS):
        position = VIEW_VALUES + draw(worker, view[VIEW_COUNT]) * VALUE_CELLS
        cost = (1 + view[position + VALUE_HITS]) * (4 + view[position + VALUE_LENGTH])
        if chosen == 0 or cost < least:
            chosen = position
            least = cost
    view[chosen + VALUE_HITS] += 1
    return chosen


KERNELS = (
    *(begin_epoch, take_turn, widen_view, draw_field, hash_view, find_slot, is_wanted),
    *(save_run, add_value, add_node, release_node, choose_value),
)
