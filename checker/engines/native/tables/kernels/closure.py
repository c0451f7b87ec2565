"""Kernels that explore each process in isolation, offering it every message that any process can send."""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, copy, kernel, load, udiv, urem
from .....codegen.interfaces.packed_steps import LOCAL_DISABLED, LOCAL_DONE
from .....codegen.interfaces.table_steps import ASKED, POINT, POINTS
from ..cells import (
    ACTIONS,
    AFTER,
    CHECK_MOVE,
    COLUMN,
    COLUMNS,
    CURSOR,
    CUT_CRASH,
    CUT_POINT,
    CUT_RESULT,
    CUT_TAG,
    EFFECT_CODES,
    EFFECT_CUTS,
    EFFECT_GUARD,
    EFFECT_LOCAL,
    EFFECT_NODE,
    EFFECT_STATUS,
    FIRST_LETTER,
    FIRST_NODE,
    GENERATORS,
    HAS_GUARDED_REPLIES,
    IGNORED,
    IGNORED_IF_HEARD,
    IMAGE_SLOTS,
    INBOX,
    INTERRUPTS,
    IS_LISTED,
    KIND,
    KINDS,
    LAST_LETTER,
    LAST_NODE,
    LISTED_AT,
    LOCAL,
    LOCAL_SCRATCH_AT,
    MAX_COLUMNS,
    MAX_NODES,
    MOVE_TAG,
    MOVES,
    NEXT_CUT,
    NEXT_LETTER,
    NEXT_NODE,
    NODE,
    NODE_CELLS,
    NODE_COUNT,
    NODES,
    NOTE,
    OWN_CELLS,
    OWN_FAULT,
    OWN_MOVES,
    OWN_NUMBER,
    OWN_TABLE,
    PAYLOAD,
    PAYLOAD_BITS,
    PROCESS,
    PROCESSES,
    PROGRESS,
    ROUTED_LETTER,
    SEGMENT,
    SENDING_AT,
    SENT,
    SOURCE,
    STOP,
    SWAP,
    TARGET,
    TOO_LARGE,
    TWIN,
    TWINS,
)
from .images import image_of, rename_letter
from .interning import (
    allocate,
    ask,
    fault_at,
    halt,
    intern,
    intern_letter,
    intern_local,
    plain_code,
    process_at,
    process_of,
)
from .local_moves import (
    add_echoes,
    changes_fields,
    count_cuts,
    notes_at,
    nth_cut,
    run_cut,
    run_locally,
    took_new_branch,
)
from .projections import is_novel, is_sampled, projection_of


@kernel
def explore_locally(a: Words, s: Words, w: Words, moves: Word) -> Word:
    """Try the untried moves of the nodes from CURSOR on, until MOVES reaches `moves`."""
    while s[CURSOR] != 0 and s[MOVES] < moves and load(a, STOP) == 0:
        extend_node(a, s, w, s[CURSOR])
        s[CURSOR] = s[s[CURSOR] + NEXT_NODE]
    return 0


@kernel
def start_locally(a: Words, s: Words, w: Words, p: Word) -> Word:
    """Add the local state of a process that is in local scratch memory, or its image for the representative."""
    local = intern_local(a, w, p, at(w, a[LOCAL_SCRATCH_AT] + a[AFTER]))
    local = image_of(a, w, local, a[process_at(a, p) + SWAP], a[IMAGE_SLOTS])
    return sample(a, s, w, local, 1) if is_sampled(a, local) else node_of(a, s, local)


@kernel
def sample(a: Words, s: Words, w: Words, local: Word, is_wanted: Word) -> Word:
    """Return the node that stands for a local state. It has its own if it `is_wanted` or shows something new.

    The nodes of a projection form a ring, and so one component, whose members all get the same classes and depth.
    """
    if a[local + NODE] == 0:
        projection = projection_of(a, w, local)
        is_wanted |= is_novel(a, s, local, projection)
        if a[projection + NOTE] == 0:
            a[projection + NOTE] = local
            return node_of(a, s, local)
        first = a[a[projection + NOTE] + NODE]
        if is_wanted:
            node = node_of(a, s, local)
            s[node + TWIN] = s[first + TWIN] if s[first + TWIN] else first
            s[first + TWIN] = node
            a[projection + TWINS] += 1
        else:
            a[local + NODE] = first
    return a[local + NODE]


@kernel
def node_of(a: Words, s: Words, local: Word) -> Word:
    """Return the node of a local state, adding it to the list if it is new."""
    if a[local + NODE] == 0:
        node = allocate(s, s, NODE_CELLS)
        process = process_at(a, process_of(a, local))
        a[local + NODE] = node
        s[node + LOCAL] = local
        s[node + PROCESS] = process
        s[s[LAST_NODE] + NEXT_NODE if s[LAST_NODE] else FIRST_NODE] = node
        s[LAST_NODE] = node
        s[NODE_COUNT] += 1
        a[process + NODES] += 1
        if a[process + NODES] > a[process + MAX_NODES]:
            halt(a, TOO_LARGE)
    return a[local + NODE]


@kernel
def extend_node(a: Words, s: Words, w: Words, node: Word) -> Word:
    """Record the effects of a node's untried moves in a new segment. Own moves come before deliveries."""
    process = s[node + PROCESS]
    local = s[node + LOCAL]
    notes = at(w, notes_at(a))
    first = s[node + PROGRESS]
    end = a[process + OWN_MOVES] + a[process + COLUMNS]
    if first < end:
        segment = allocate(s, s, 2 + end - first)
        s[segment] = s[node + SEGMENT]
        s[segment + 1] = first
        s[node + SEGMENT] = segment
        s[node + PROGRESS] = end
        s[MOVES] += end - first
        for column in range(first, end):
            move = move_at(a, process, column)
            code = code_at(a, process, column)
            status = run_locally(a, w, local, move, code)
            if took_new_branch(a, at(w, a[LOCAL_SCRATCH_AT]), status, 1):
                ask(a, w, CHECK_MOVE, local, move, code)
            if load(s, STOP):
                halt(a, TOO_LARGE)
            if load(a, STOP):
                return 0
            if status != LOCAL_DISABLED:
                guard = column + 1 if notes[ASKED] else 0
                cuts = cut_effects(a, s, w, node, move, code) if notes[POINTS] else 0
                if cuts or status != LOCAL_DONE or w[a[LOCAL_SCRATCH_AT] + a[SENT]] or changes_fields(a, w, local):
                    effect = effect_of(a, s, w, node, status, guard, cuts)
                else:
                    effect = IGNORED_IF_HEARD if guard else IGNORED
                s[segment + 2 + column - first] = effect
    return 0


@kernel
def move_at(a: Words, process: Word, position: Word) -> Word:
    """Return the number of the move at a position among a node's effects, or -1 for a delivery."""
    return a[a[process + OWN_TABLE] + OWN_CELLS * position + OWN_NUMBER] if position < a[process + OWN_MOVES] else -1


@kernel
def code_at(a: Words, process: Word, position: Word) -> Word:
    """Return the code of the message at a position among a node's effects, or 0 for an own move."""
    column = position - a[process + OWN_MOVES]
    return a[a[a[process + INBOX] + column] + PAYLOAD] if column >= 0 else 0


@kernel
def cut_effects(a: Words, s: Words, w: Words, node: Word, move: Word, code: Word) -> Word:
    """List the effects of cutting the last move short, and run it again."""
    process = s[node + PROCESS]
    local = s[node + LOCAL]
    notes = at(w, notes_at(a))
    points = notes[POINTS]
    cut = at(w, a[LISTED_AT])
    cuts = 0
    for i in range(a[process + ACTIONS], a[process + OWN_MOVES]):
        crash = a[process + OWN_TABLE] + OWN_CELLS * i
        for number in range(count_cuts(points) if a[fault_at(a, a[crash + OWN_FAULT]) + INTERRUPTS] else 0):
            status = run_cut(a, w, local, move, code, nth_cut(points, number), crash)
            if took_new_branch(a, at(w, a[LOCAL_SCRATCH_AT]), status, status != LOCAL_DISABLED):
                ask(a, w, CHECK_MOVE, local, move, code)
            if load(s, STOP):
                halt(a, TOO_LARGE)
            if status != LOCAL_DISABLED and load(a, STOP) == 0:
                cut[CUT_RESULT - PAYLOAD] = effect_of(a, s, w, node, status, 0, 0)
                cut[NEXT_CUT - PAYLOAD] = cuts
                # Messages with equal effects are equivalent, wherever they are cut, but the search cannot verify that.
                cut[CUT_POINT - PAYLOAD] = notes[POINT] if is_sampled(a, local) else 0
                cut[CUT_CRASH - PAYLOAD] = crash
                cuts = intern(s, s, CUT_TAG, cut, CUT_CRASH + 1 - PAYLOAD, 0)
            s[MOVES] += 1
    notes[POINT] = 0
    run_locally(a, w, local, move, code)
    return cuts


@kernel
def effect_of(a: Words, s: Words, w: Words, node: Word, status: Word, guard: Word, cuts: Word) -> Word:
    """Intern the effect of the last move."""
    m = at(w, a[LOCAL_SCRATCH_AT])
    effect = at(w, a[SENDING_AT])
    codes = at(effect, EFFECT_CODES - PAYLOAD)
    local = s[node + LOCAL]
    sent = m[a[SENT]] if status == LOCAL_DONE else 0
    # Only the effects of one node are compared, so all that stay where they are can share a value.
    effect[EFFECT_LOCAL - PAYLOAD] = 0
    effect[EFFECT_NODE - PAYLOAD] = 0
    if status == LOCAL_DONE and changes_fields(a, w, local):
        result = intern_local(a, w, process_of(a, local), at(m, a[AFTER]))
        effect[EFFECT_LOCAL - PAYLOAD] = result
        effect[EFFECT_NODE - PAYLOAD] = sample(a, s, w, result, 0) if is_sampled(a, local) else node_of(a, s, result)
    elif guard and sent:
        a[local + HAS_GUARDED_REPLIES] = 1
    effect[EFFECT_STATUS - PAYLOAD] = status
    effect[EFFECT_GUARD - PAYLOAD] = guard
    effect[EFFECT_CUTS - PAYLOAD] = cuts
    copy(codes, at(m, a[SENT] + 1), sent)
    sent += add_echoes(a, codes, sent)
    value = intern(s, s, MOVE_TAG, effect, EFFECT_CODES - PAYLOAD + sent, 1)
    if s[value + NOTE] == 0:
        s[value + NOTE] = 1
        for i in range(sent):
            add_letter(a, w, codes[i])
    return value


@kernel
def add_letter(a: Words, w: Words, code: Word) -> Word:
    """Note that a message can be sent or forged."""
    list_letter(a, intern_letter(a, w, code))
    return route_letters(a, w)


@kernel
def list_letter(a: Words, letter: Word) -> Word:
    """Add a letter to the list of those that can be sent."""
    if a[letter + IS_LISTED] == 0:
        head = plain_code(a, letter) >> a[PAYLOAD_BITS]
        a[letter + IS_LISTED] = 1
        a[letter + KIND] = urem(head, a[KINDS])
        a[letter + TARGET] = urem(udiv(head, a[KINDS]), a[PROCESSES])
        a[letter + SOURCE] = udiv(udiv(head, a[KINDS]), a[PROCESSES])
        a[a[LAST_LETTER] + NEXT_LETTER if a[LAST_LETTER] else FIRST_LETTER] = letter
        a[LAST_LETTER] = letter
    return letter


@kernel
def route_letters(a: Words, w: Words) -> Word:
    """List the images of the new letters, which interchangeable processes can send, and give each a column.

    A letter has the column of the image that goes to its receiver's representative.
    """
    while a[ROUTED_LETTER] != a[LAST_LETTER] and load(a, STOP) == 0:
        letter = a[a[ROUTED_LETTER] + NEXT_LETTER] if a[ROUTED_LETTER] else a[FIRST_LETTER]
        a[ROUTED_LETTER] = letter
        for i in range(a[a[GENERATORS]]):
            list_letter(a, rename_letter(a, w, letter, a[a[GENERATORS] + 1 + i]))
        image = list_letter(a, rename_letter(a, w, letter, a[process_at(a, a[letter + TARGET]) + SWAP]))
        process = process_at(a, a[image + TARGET])
        if a[image + COLUMN] == 0:
            if a[process + COLUMNS] == MAX_COLUMNS:
                return halt(a, TOO_LARGE)
            a[a[process + INBOX] + a[process + COLUMNS]] = image
            a[process + COLUMNS] += 1
            a[image + COLUMN] = a[process + COLUMNS]
        a[letter + COLUMN] = a[image + COLUMN]
    return 0
