"""Kernels that hash each field of a state for each actor, and name a step by what it changes."""

from __future__ import annotations

from .....codegen.dialect.intrinsics import (
    Word,
    Words,
    at,
    cells,
    ctz,
    kernel,
    lshr,
    mul,
    pointer,
    popcount,
    wrap,
    zero_fill,
)
from ...base.cells import FIRST
from ...base.kernels import mix
from ..cells import (
    ACTOR_COUNT,
    CHANGE_STARTS,
    COARSE,
    DIGESTS,
    END_CELLS,
    END_FIRST,
    END_INVERTED,
    KEYED,
    MAIL_BITS,
    MAIL_FIELDS,
    MAIL_SALT,
    MAX_ACTORS,
    MAX_MESSAGE_WORDS,
    NAMES_ONE,
    NAMES_SET,
    PLACE_CELLS,
    ROUTE_ENDS,
    ROUTE_FIELD,
    ROUTE_MASKS,
    ROW_CELLS,
    ROW_GUARD,
    ROW_KIND,
    ROW_OWNER,
    ROW_SALT,
    ROW_STARTS,
    ROW_TARGET,
    STALE_FIELDS,
    STATE_WORDS,
    STORE_CELLS,
    STORE_CODES,
    STORE_COUNT,
    STORE_ROUTES,
    STORE_SLOTS,
    STORE_TAG_MASK,
    STORE_TAG_SHIFT,
    STORE_WIDTH,
    STORES,
    SUMS,
    TABLES,
)


@kernel
def find_touched(archive: Words, before: Words, after: Words) -> Word:
    """Return the mask of the fields whose bits differ between two states."""
    tables = pointer(archive[TABLES])
    starts = at(tables, archive[CHANGE_STARTS])
    touched = 0
    for word in range(archive[STATE_WORDS]):
        difference = before[word] ^ after[word]
        if difference != 0:
            pair = starts[word]
            while pair < starts[word + 1]:
                if difference & tables[pair]:
                    touched |= tables[pair + 1]
                pair += 2
    return touched


@kernel
def update_digests(archive: Words, s: Words, touched: Word) -> Word:
    """Compute the DIGESTS of a state that differs from the current one in the `touched` fields."""
    tables = pointer(archive[TABLES])
    starts = at(tables, archive[ROW_STARTS])
    left = touched | archive[STALE_FIELDS]
    archive[STALE_FIELDS] = touched
    has_mail = left & archive[MAIL_FIELDS]
    if has_mail:
        left |= archive[MAIL_FIELDS]
    while left != 0:
        field = ctz(left)
        left &= left - 1
        digests = at(archive, DIGESTS + field * MAX_ACTORS)
        zero_fill(digests, 0, archive[ACTOR_COUNT])
        position = starts[field]
        while position < starts[field + 1]:
            row = at(tables, position)
            position += ROW_CELLS
            if row[ROW_GUARD + 2] == 0 or lshr(s[row[ROW_GUARD]], row[ROW_GUARD + 1]) & row[ROW_GUARD + 2]:
                add_cell(digests, row, lshr(s[row[0]], row[1]) & row[2])
    if has_mail:
        for number in range(archive[STORE_COUNT]):
            add_store(archive, s, at(tables, archive[STORES] + number * STORE_CELLS))
    return 0


@kernel
def find_changed(archive: Words, touched: Word, is_taken: Word) -> Word:
    """Return the `touched` fields whose DIGESTS differ from the current state's. If it `is_taken`, they become that."""
    changed = 0
    while touched != 0:
        field = ctz(touched)
        touched &= touched - 1
        total = 0
        for actor in range(archive[ACTOR_COUNT]):
            total = wrap(mul(total, FIRST) + archive[DIGESTS + field * MAX_ACTORS + actor])
        if total != archive[SUMS + field]:
            changed |= 1 << field
            if is_taken:
                archive[SUMS + field] = total
    if is_taken:
        archive[STALE_FIELDS] = 0
    return changed


@kernel
def add_cell(digests: Words, row: Words, cell: Word) -> Word:
    """Add a cell to the digest of its owner, and of each actor that it names. No digest has an actor's number."""
    owner = row[ROW_OWNER]
    named = 0
    if row[ROW_KIND] == NAMES_ONE:
        named = 1 << (cell & 63)
        cell = 1
    elif row[ROW_KIND] == NAMES_SET:
        named = cell
        cell = popcount(cell)
    elif row[ROW_KIND] == KEYED:
        named = 1
    elif row[ROW_KIND] == COARSE:
        cell = cell != 0
    if cell == 0:
        return 0
    digest = mix(wrap(cell + row[ROW_SALT]))
    digests[owner] = wrap(digests[owner] + digest)
    while named != 0:
        actor = (row[ROW_TARGET] + ctz(named)) & (MAX_ACTORS - 1)
        named &= named - 1
        digests[actor] = wrap(digests[actor] + lshr(digest, 1 if actor == owner else 2))
    return 0


@kernel
def add_store(archive: Words, s: Words, store: Words) -> Word:
    """Add the messages of a store to the digests of their classes."""
    tables = pointer(archive[TABLES])
    width = store[STORE_WIDTH]
    contents = lshr(s[store[0]], store[1]) & store[2]
    if store[STORE_SLOTS] == 0:
        while contents != 0:
            add_message(archive, store, at(tables, store[STORE_CODES] + ctz(contents) * width))
            contents &= contents - 1
        return 0
    message = cells(MAX_MESSAGE_WORDS)
    place = at(tables, store[STORE_SLOTS])
    for _ in range(contents):
        for word in range(width):
            message[word] = lshr(s[place[0]], place[1]) & place[2]
            place = at(place, PLACE_CELLS)
        add_message(archive, store, message)
    return 0


@kernel
def add_message(archive: Words, store: Words, message: Words) -> Word:
    """Let a message stand for its class at both its ends, unless one with a higher hash does.

    The sets of all messages would be far too many for a view. The MAIL_SALT chooses other ones in each epoch.
    """
    width = store[STORE_WIDTH]
    tag = lshr(message[0], store[STORE_TAG_SHIFT]) & store[STORE_TAG_MASK]
    route = at(pointer(archive[TABLES]), store[STORE_ROUTES] + tag * (ROUTE_MASKS + width))
    digest = archive[MAIL_SALT]
    for word in range(width):
        digest = mix(digest ^ (message[word] & route[ROUTE_MASKS + word]))
    digest = lshr(digest, 33)
    for side in range(2):
        end = at(route, ROUTE_ENDS + side * END_CELLS)
        actor = end[END_FIRST] + (lshr(message[end[0]] ^ end[END_INVERTED], end[1]) & end[2])
        position = DIGESTS + route[ROUTE_FIELD] * MAX_ACTORS + (actor & (MAX_ACTORS - 1))
        shown = lshr(archive[position], 32 * side) & 0xFFFFFFFF
        if digest > shown:
            archive[position] = wrap(archive[position] + ((digest - shown) << 32 * side))
    return 0


@kernel
def hash_mail(archive: Words, s: Words) -> Word:
    """Return the sum of a hash of each message, which does not depend on its slot."""
    tables = pointer(archive[TABLES])
    total = 0
    for number in range(archive[STORE_COUNT]):
        store = at(tables, archive[STORES] + number * STORE_CELLS)
        if store[STORE_SLOTS]:
            place = at(tables, store[STORE_SLOTS])
            for _ in range((lshr(s[store[0]], store[1]) & store[2]) * store[STORE_WIDTH]):
                word = mul((lshr(s[place[0]], place[1]) & place[2]) ^ (number + 1) << 56, FIRST)
                total = wrap(total + (word ^ lshr(word, 31)))
                place = at(place, PLACE_CELLS)
    return total


@kernel
def name_step(archive: Words, before: Words, mail: Word, after: Words) -> Word:
    """Return a hash of what a step changes, or 0 if nothing. `mail` is the `hash_mail` of the state before it.

    A step keeps its name while unrelated ones pass, although these move its message to another slot.
    """
    mail_bits = at(pointer(archive[TABLES]), archive[MAIL_BITS])
    name = 0
    moves_mail = 0
    for word in range(archive[STATE_WORDS]):
        difference = before[word] ^ after[word]
        if difference != 0:
            moves_mail |= difference & mail_bits[word]
            if difference & ~mail_bits[word]:
                name = mix(wrap(name + word + 1) ^ mul(difference & ~mail_bits[word], FIRST))
    if moves_mail:
        name = wrap(name + hash_mail(archive, after) - mail) | 1
    return name


KERNELS = find_touched, update_digests, find_changed, add_cell, add_store, add_message, hash_mail, name_step
