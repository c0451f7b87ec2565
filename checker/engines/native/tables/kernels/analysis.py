"""Kernels that give each node of the local state graphs a depth and a partition of its messages into classes."""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, copy, kernel, load, lshr, mul
from ..cells import (
    ACTIONS,
    ALL_EDGES,
    BELOW,
    CLASSES,
    CLASSES_TAG,
    COLUMN,
    COLUMNS,
    COMPONENT,
    CURRENT,
    CUT_RESULT,
    DEMANDED,
    DEPTH,
    EDGE,
    EDGES,
    EFFECT_CUTS,
    EFFECT_NODE,
    EFFECTS,
    FIRST_NODE,
    HAS_PARTITIONS,
    HEIGHT,
    IGNORED,
    INBOX,
    KIND,
    KINDS,
    LABELS,
    LOCAL,
    LOW,
    MARK,
    MARKS,
    MAX_COLUMNS,
    MAX_DEPTH,
    MAX_DROP,
    NEXT_CUT,
    NEXT_NODE,
    NODE_COUNT,
    NOTE,
    ORDER,
    OTHER,
    OWN_MOVES,
    PARENT,
    PAYLOAD,
    PROCESS,
    PROCESSES,
    PROGRESS,
    PROJECTION_MASK,
    SEGMENT,
    SOURCE,
    STAMP,
    STEP_EDGES,
    STOP,
    SYMMETRIES,
    TOO_LARGE,
    TWIN,
    VISIT,
)
from .images import rename_letter
from .interning import SPREAD, allocate, clear, halt, intern, is_heard


@kernel
def analyse_graphs(a: Words, s: Words, w: Words) -> Word:
    """Set DEPTH and CLASSES of the local state of every node."""
    node = s[FIRST_NODE]
    while node != 0 and load(a, STOP) == 0:
        list_edges(a, s, node)
        node = s[node + NEXT_NODE]
        if load(s, STOP):
            halt(a, TOO_LARGE)
    if load(a, STOP) == 0:
        find_components(s, STEP_EDGES)
        assign_depths(a, s)
        find_components(s, ALL_EDGES)
    order = at(s, s[ORDER])
    first = 0
    while first < s[NODE_COUNT] and load(a, STOP) == 0:
        end = first + 1
        while end < s[NODE_COUNT] and s[order[end] + COMPONENT] == s[order[first] + COMPONENT]:
            end += 1
        classify(a, s, w, at(order, first), end - first)
        first = end
    return 0


@kernel
def join_segments(s: Words, node: Word) -> Word:
    """Copy the effects of all moves of a node to EFFECTS."""
    end = s[node + PROGRESS]
    segment = s[node + SEGMENT]
    while segment != 0:
        copy(at(s, s[EFFECTS] + s[segment + 1]), at(s, segment + 2), end - s[segment + 1])
        end = s[segment + 1]
        segment = s[segment]
    return 0


@kernel
def list_edges(a: Words, s: Words, node: Word) -> Word:
    """List a node's distinct successors. Those that only a crash leads to come last."""
    effects = at(s, s[EFFECTS])
    process = s[node + PROCESS]
    count = add_edge(s, node, s[node + TWIN], 0)
    join_segments(s, node)
    for crashes in range(2):
        s[node + STEP_EDGES] = count
        for column in range(a[process + OWN_MOVES] if crashes else s[node + PROGRESS]):
            is_crash = a[process + ACTIONS] <= column and column < a[process + OWN_MOVES]
            if effects[column] > IGNORED and is_crash == crashes:
                count = add_edge(s, node, s[effects[column] + EFFECT_NODE], count)
    count += add_cut_edges(s, node, count)
    s[node + ALL_EDGES] = count
    s[node + EDGES] = allocate(s, s, count)
    copy(at(s, s[node + EDGES]), at(s, s[OTHER]), count)
    return 0


@kernel
def add_edge(s: Words, node: Word, target: Word, count: Word) -> Word:
    """Append a successor, unless it is 0 or OTHER has it. Return the new length."""
    if target == 0 or s[target + MARK] == node:
        return count
    s[target + MARK] = node
    s[s[OTHER] + count] = target
    return count + 1


@kernel
def add_cut_edges(s: Words, node: Word, count: Word) -> Word:
    """Append the nodes that the moves in EFFECTS lead to when a crash cuts them short. Return how many."""
    end = count
    for cell in range(s[EFFECTS], s[EFFECTS] + s[node + PROGRESS]):
        cut = s[s[cell] + EFFECT_CUTS] if s[cell] > IGNORED else 0
        while cut != 0:
            end = add_edge(s, node, s[s[cut + CUT_RESULT] + EFFECT_NODE], end)
            cut = s[cut + NEXT_CUT]
    return end - count


@kernel
def find_components(s: Words, edges: Word) -> Word:
    """Find the strongly connected components with Tarjan's algorithm, over as many edges as the cell `edges` says.

    ORDER then has the members of each component together, after all components that they can reach.
    """
    root = s[FIRST_NODE]
    while root != 0:
        clear(at(s, root + VISIT), BELOW + 1 - VISIT)
        root = s[root + NEXT_NODE]
    visits = 0
    finished = 0
    top = 0
    root = s[FIRST_NODE]
    while root != 0:
        node = root if s[root + VISIT] == 0 else 0
        while node != 0:
            if s[node + VISIT] == 0:
                visits += 1
                s[node + VISIT] = visits
                s[node + LOW] = visits
                s[node + BELOW] = top
                top = node
            if s[node + EDGE] < s[node + edges]:
                target = s[s[node + EDGES] + s[node + EDGE]]
                if s[target + VISIT] == 0:  # The edge is read again on return.
                    s[target + PARENT] = node
                    node = target
                    continue
                if s[target + COMPONENT] == 0 and s[target + LOW] < s[node + LOW]:
                    s[node + LOW] = s[target + LOW]
                s[node + EDGE] += 1
                continue
            while s[node + LOW] == s[node + VISIT] and s[node + COMPONENT] == 0:
                s[top + COMPONENT] = node
                s[s[ORDER] + finished] = top
                finished += 1
                top = s[top + BELOW]
            node = s[node + PARENT]
        root = s[root + NEXT_NODE]
    return 0


@kernel
def assign_depths(a: Words, s: Words) -> Word:
    """Give each local state the length of the longest path of components to it, so that only a crash lowers it."""
    for i in range(s[NODE_COUNT]):
        node = s[s[ORDER] + s[NODE_COUNT] - 1 - i]
        depth = s[s[node + COMPONENT] + HEIGHT]
        a[s[node + LOCAL] + DEPTH] = depth
        a[MAX_DEPTH] = depth if depth > a[MAX_DEPTH] else a[MAX_DEPTH]
        for edge in range(s[node + EDGES], s[node + EDGES] + s[node + STEP_EDGES]):
            target = s[s[edge] + COMPONENT]
            if target != s[node + COMPONENT] and s[target + HEIGHT] <= depth:
                s[target + HEIGHT] = depth + 1
    for i in range(s[NODE_COUNT]):
        node = s[s[ORDER] + i]
        for edge in range(s[node + EDGES] + s[node + STEP_EDGES], s[node + EDGES] + s[node + ALL_EDGES]):
            drop = a[s[node + LOCAL] + DEPTH] - a[s[s[edge] + LOCAL] + DEPTH]
            a[MAX_DROP] = drop if drop > a[MAX_DROP] else a[MAX_DROP]
    return 0


@kernel
def class_entry(a: Words, classes: Word, column: Word) -> Word:
    """Return twice the first column of a message's class, plus one if the message is live."""
    return lshr(a[classes + PAYLOAD + (column >> 2)], (column & 3) << 4) & 0xFFFF


@kernel
def classify(a: Words, s: Words, w: Words, members: Words, count: Word) -> Word:
    """Partition the messages of a component, whose successors already have their partitions.

    A class has messages of one handler that have equal effects in every local state that is still reachable. A message
    that guards can ask for is alone in its class.
    """
    process = s[members[0] + PROCESS]
    columns = a[process + COLUMNS]
    current = at(s, s[CURRENT])
    other = at(s, s[OTHER])
    for m in range(columns):
        letter = a[a[process + INBOX] + m]
        # A partition of the network blocks messages by their sender.
        current[m] = a[letter + KIND] + a[KINDS] * a[letter + SOURCE] * a[HAS_PARTITIONS] << 1
        if is_heard(a, letter):
            current[m] = a[KINDS] * a[PROCESSES] + m << 1
    for i in range(count):
        node = members[i]
        join_segments(s, node)
        for m in range(columns):
            effect = s[s[EFFECTS] + a[process + OWN_MOVES] + m]
            is_demanded = lshr(s[s[node + DEMANDED] + (m >> 6)], m & 63) & 1 if s[node + DEMANDED] else 0
            other[m] = effect << 1 | (effect > IGNORED) | is_demanded
        refine(s, columns)
        for edge in range(s[node + EDGES], s[node + EDGES] + s[node + ALL_EDGES]):
            classes = a[s[s[edge] + LOCAL] + CLASSES]
            if classes != 0 and a[classes + NOTE] != s[members[0] + LOCAL]:
                a[classes + NOTE] = s[members[0] + LOCAL]
                for m in range(columns):
                    other[m] = class_entry(a, classes, m)
                refine(s, columns)
    if a[process + PROJECTION_MASK]:
        make_symmetric(a, s, w, process)
    clear(other, columns + 3 >> 2)
    for m in range(columns):
        other[m >> 2] |= current[m] << ((m & 3) << 4)
    classes = intern(a, w, CLASSES_TAG, other, columns + 3 >> 2, 1)
    for i in range(count):
        a[s[members[i] + LOCAL] + CLASSES] = classes
    return 0


@kernel
def make_symmetric(a: Words, s: Words, w: Words, process: Word) -> Word:
    """Refine CURRENT until no permutation changes it, since a local state and its images have the same projection."""
    columns = a[process + COLUMNS]
    current = at(s, s[CURRENT])
    other = at(s, s[OTHER])
    before = -1
    measure = 0
    while measure != before:
        before = measure
        for i in range(a[a[SYMMETRIES]]):
            for m in range(columns):
                image = rename_letter(a, w, a[a[process + INBOX] + m], a[a[SYMMETRIES] + 1 + i])
                other[m] = current[a[image + COLUMN] - 1]
            refine(s, columns)
        measure = 0  # It grows with each class that is split and each message that becomes live.
        for m in range(columns):
            measure += current[m]
    return 0


@kernel
def refine(s: Words, columns: Word) -> Word:
    """Split the classes of CURRENT by the labels in OTHER. A message is live if it is in either."""
    current = at(s, s[CURRENT])
    other = at(s, s[OTHER])
    labels = at(s, s[LABELS])
    marks = at(s, s[MARKS])
    s[STAMP] += MAX_COLUMNS
    stamp = s[STAMP]
    for m in range(columns):
        label = current[m] << 36 | other[m]
        labels[m] = label
        i = lshr(mul(label, SPREAD), 51)
        while marks[i] >= stamp and labels[marks[i] - stamp] != label:
            i = i + 1 & 2 * MAX_COLUMNS - 1
        if marks[i] < stamp:
            marks[i] = stamp + m
        current[m] = marks[i] - stamp << 1 | (current[m] | other[m]) & 1
    return 0
