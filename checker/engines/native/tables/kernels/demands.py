"""Kernels that predict the queries of each local state's guards.

A guard may skip a query, depending on earlier answers, and there are too many answers to try. So the prediction tries
only everyone and nobody, and the search verifies it before it relies on an answer.
"""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, copy, ctz, kernel, load
from .....codegen.interfaces.packed_steps import LOCAL_DISABLED
from .....codegen.interfaces.table_steps import ANSWERS, ASKED, CANDIDATES, MATCHED, MAX_QUERIES, WANTED
from ..cells import (
    COLUMN,
    COLUMNS,
    DEMAND_TAG,
    DEMANDED,
    EARLIER_QUERY,
    EFFECT_GUARD,
    EFFECTS,
    FIRST_NODE,
    IGNORED,
    IGNORED_IF_HEARD,
    IMAGE_SLOTS,
    IMAGES,
    INBOX,
    LAST_DEMAND,
    LAST_QUERY,
    LISTED_AT,
    LOCAL,
    LOCAL_SCRATCH_AT,
    MAY_IDLE,
    NEXT_NODE,
    NODE,
    NOTE,
    ORBIT_FIRST,
    OWN_CELLS,
    OWN_MOVES,
    OWN_TABLE,
    PAYLOAD,
    PROCESS,
    PROGRESS,
    QUERY_EXTRA,
    QUERY_TAG,
    SENDING_AT,
    STOP,
    SYMMETRIES,
    TARGETS,
    TOO_LARGE,
    VISIT_STAMP,
    VISIT_TAG,
)
from .analysis import join_segments
from .closure import code_at, move_at
from .codes import widen_codes
from .images import image_of, permutation_at, rename_letter
from .interning import allocate, clear, halt, intern, plain_code, process_at, process_of
from .local_moves import notes_at, run_model, took_new_branch


@kernel
def column_words(a: Words, process: Word) -> Word:
    """Return the number of words in a set of a process's columns."""
    return a[process + COLUMNS] + 63 >> 6


@kernel
def run_to_query(a: Words, w: Words, local: Word, move: Word, code: Word, depth: Word) -> Word:
    """Run a move with `depth` given answers, and have it describe the next query. Return the status."""
    process = process_at(a, process_of(a, local))
    notes = at(w, notes_at(a))
    notes[CANDIDATES] = a[process + COLUMNS]
    for m in range(a[process + COLUMNS]):
        notes[CANDIDATES + 1 + m] = plain_code(a, a[a[process + INBOX] + m])
    widen_codes(a, at(notes, CANDIDATES + 1), notes[CANDIDATES])
    clear(at(notes, MATCHED), column_words(a, process))
    notes[WANTED] = depth + 1
    status = run_model(a, w, local, move, code)
    notes[WANTED] = 0
    took_new_branch(a, at(w, a[LOCAL_SCRATCH_AT]), LOCAL_DISABLED, 0)
    return status


@kernel
def intern_query(a: Words, w: Words, process: Word) -> Word:
    """Intern the query whose columns are in the note MATCHED."""
    query = at(w, a[LISTED_AT])
    query[0] = a[process + ORBIT_FIRST]
    copy(at(query, 1), at(w, notes_at(a) + MATCHED), column_words(a, process))
    return intern(a, w, QUERY_TAG, query, 1 + column_words(a, process), QUERY_EXTRA)


@kernel
def predict_queries(a: Words, s: Words, w: Words) -> Word:
    """Set DEMANDED of every node, and list the queries."""
    node = s[FIRST_NODE]
    while node != 0 and load(a, STOP) == 0:
        process = s[node + PROCESS]
        join_segments(s, node)
        for position in range(s[node + PROGRESS]):
            effect = s[s[EFFECTS] + position]
            if effect == IGNORED_IF_HEARD and position < a[process + OWN_MOVES]:
                a[a[process + OWN_TABLE] + OWN_CELLS * position + MAY_IDLE] = 1
            if effect == IGNORED_IF_HEARD or (effect > IGNORED and s[effect + EFFECT_GUARD]):
                probe_guard(a, s, w, node, position, effect > IGNORED)
                close_demands(a, s, w)
            if load(s, STOP):
                return halt(a, TOO_LARGE)
        node = s[node + NEXT_NODE]
    return 0


@kernel
def probe_guard(a: Words, s: Words, w: Words, node: Word, position: Word, matters: Word) -> Word:
    """Search a move's decision tree depth first. Go on below a query only the first time that it has its depth."""
    process = s[node + PROCESS]
    notes = at(w, notes_at(a))
    move = move_at(a, process, position)
    code = code_at(a, process, position)
    visit = at(w, a[SENDING_AT])
    s[VISIT_STAMP] += 1
    depth = 0
    while depth >= 0 and load(a, STOP) == 0 and load(s, STOP) == 0:
        status = run_to_query(a, w, s[node + LOCAL], move, code, depth)
        if status != LOCAL_DISABLED and depth < notes[ASKED] and depth < MAX_QUERIES:
            query = intern_query(a, w, process)
            add_demand(a, s, w, node if matters else 0, query)
            visit[0] = query
            visit[1] = depth
            seen = intern(s, s, VISIT_TAG, visit, 2, 1)
            if s[seen + NOTE] != s[VISIT_STAMP]:
                s[seen + NOTE] = s[VISIT_STAMP]
                notes[ANSWERS + depth] = -1
                depth += 1
                continue
        while depth > 0 and notes[ANSWERS + depth - 1] == 0:
            depth -= 1
        if depth == 0:
            break
        notes[ANSWERS + depth - 1] = 0
    return 0


@kernel
def add_demand(a: Words, s: Words, w: Words, node: Word, query: Word) -> Word:
    """Predict a query, and unless `node` is 0, note that it needs those columns. Stack a new pair at LAST_DEMAND."""
    pair = at(w, a[LISTED_AT])
    pair[0] = node
    pair[1] = query
    demand = intern(s, s, DEMAND_TAG, pair, 2, 1)
    if s[demand + NOTE] != 0:
        return 0
    s[demand + NOTE] = s[LAST_DEMAND] + 1
    s[LAST_DEMAND] = demand
    if a[query + NOTE] == 0:
        a[query + NOTE] = 1
        a[query + EARLIER_QUERY] = a[LAST_QUERY]
        a[LAST_QUERY] = query
    if node != 0:
        words = column_words(a, s[node + PROCESS])
        if s[node + DEMANDED] == 0:
            s[node + DEMANDED] = allocate(s, s, words)
        for i in range(words):
            s[s[node + DEMANDED] + i] |= a[query + PAYLOAD + 1 + i]
    return 0


@kernel
def close_demands(a: Words, s: Words, w: Words) -> Word:
    """Add the images of the stacked demands. The prediction depends on the order of a loop, but must be symmetric."""
    while s[LAST_DEMAND] != 0 and load(a, STOP) == 0 and load(s, STOP) == 0:
        demand = s[LAST_DEMAND]
        s[LAST_DEMAND] = s[demand + NOTE] - 1
        node = s[demand + PAYLOAD]
        query = s[demand + PAYLOAD + 1]
        p = a[query + PAYLOAD]
        for i in range(a[a[SYMMETRIES]]):
            r = a[a[SYMMETRIES] + 1 + i]
            if a[permutation_at(a, r) + TARGETS + p] == p:
                image = a[image_of(a, w, s[node + LOCAL], r, a[IMAGE_SLOTS]) + NODE] if node else 0
                add_demand(a, s, w, image, query_image(a, w, query, i))
    return 0


@kernel
def query_image(a: Words, w: Words, query: Word, i: Word) -> Word:
    """Return the image of a query under one of SYMMETRIES that fixes its process."""
    if a[query + IMAGES] == 0:
        a[query + IMAGES] = allocate(a, w, a[a[SYMMETRIES]])
    if a[a[query + IMAGES] + i] == 0:
        process = process_at(a, a[query + PAYLOAD])
        matched = at(w, notes_at(a) + MATCHED)
        clear(matched, column_words(a, process))
        for word in range(column_words(a, process)):
            left = a[query + PAYLOAD + 1 + word]
            while left != 0:
                letter = rename_letter(a, w, a[a[process + INBOX] + (word << 6 | ctz(left))], a[a[SYMMETRIES] + 1 + i])
                if a[letter + COLUMN]:
                    matched[a[letter + COLUMN] - 1 >> 6] |= 1 << (a[letter + COLUMN] - 1 & 63)
                left &= left - 1
        a[a[query + IMAGES] + i] = intern_query(a, w, process)
    return a[a[query + IMAGES] + i]
