"""Kernels that find fair strongly connected components and paths in a labelled state graph.

They do not depend on the model, and use no pointer arithmetic, so they also run as plain Python on arrays.

A set of nodes is a truth table over marks: it contains `node` if `table >> marks[node] & 1`. The fairness conditions of
a label are `conditions[conditions[label]:conditions[label + 1]]`, and each is the offset of a row in `tallies`, plus
`OPTIONAL` if the step meets the condition when it is taken, but does not enable it.
"""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, kernel
from .....core.labelled_graph import LABEL_AT, OUTSIDE, PRUNED

# Cells of the control array. The caller sets those up to `ENTRY`.
CANCELLED = 0
NODES = 1
INITIAL = 2
ALLOWED = 3
"""The set of nodes in which a counterexample stays once its obligation is pending."""
ACCEPTING = 4
"""The set of nodes of which a cycle must contain one."""
TRIGGER = 5
"""The set of nodes that raise the obligation."""
ENTRY = 6
"""The set of nodes that raise the obligation if they are initial."""
FAIR = 7
"""The number of fair components found."""
REFINE = 8
"""Whether some nodes need another round of decomposition."""
WAS_PENDING = 9
"""Whether the search for a prefix met a pending obligation."""
WAS_PRUNED = 10
"""Whether a bound pruned a step while the obligation was pending."""
CONTROL_CELLS = 11

# Cells of a condition's row.
STRONG = 0
ENABLED = 1
"""The number of nodes of the current component in which the condition is enabled."""
TAKEN = 2
LAST_NODE = 3
NEXT_ROW = 4
"""The rows in use form a linked list, which ends with -1."""
TALLY_CELLS = 5

OPTIONAL = 1 << 48

UNDECIDED = -1
"""The component of a node that may yet be on a fair cycle. It becomes 0, or the number of its fair component."""

FINISHED = 1 << 62
FRAME = 3

WORK_CELLS = 1 + FRAME
"""Cells of `work` per node. `seen` needs two."""

# Goals of `find_path` other than a condition.
ANY_ACCEPTING = -1
GIVEN_NODE = -2


@kernel
def find_components(
    control: Words,
    offsets: Words,
    edges: Words,
    marks: Words,
    conditions: Words,
    tallies: Words,
    component: Words,
    seen: Words,
    work: Words,
) -> Word:
    """Number the components of the allowed nodes that have a fair, accepting cycle. Return their count.

    This is the algorithm of Emerson and Lei ("Modalities for Model Checking", 1987) over Tarjan's. `seen` holds the
    depth-first numbers. `work` holds the stack of nodes, then a frame for each node on the current path.
    """
    size = control[NODES]
    for node in range(size):
        component[node] = UNDECIDED if control[ALLOWED] >> marks[node] & 1 else 0
    control[FAIR] = 0
    control[REFINE] = 1
    while control[REFINE]:
        control[REFINE] = 0
        for node in range(size):
            seen[node] = 0 if component[node] == UNDECIDED else FINISHED
        for root in range(size):
            if seen[root] == 0:
                decompose(control, offsets, edges, marks, conditions, tallies, component, seen, work, root)
            if control[CANCELLED]:
                return 0
    return control[FAIR]


@kernel
def decompose(
    control: Words,
    offsets: Words,
    edges: Words,
    marks: Words,
    conditions: Words,
    tallies: Words,
    component: Words,
    seen: Words,
    work: Words,
    root: Word,
) -> Word:
    """Run Tarjan's algorithm from one node. A node's depth-first number is its position in the stack, plus one."""
    frame = control[NODES]
    node = root
    edge = offsets[node]
    work[0] = node
    height = 1
    low = 1
    seen[node] = 1
    while height > 0 and control[CANCELLED] == 0:
        if edge < offsets[node + 1]:
            target = edges[edge] & PRUNED
            edge += 1
            number = FINISHED if target == PRUNED else seen[target]
            if number == 0:
                work[frame] = node
                work[frame + 1] = edge
                work[frame + 2] = low
                frame += FRAME
                node = target
                edge = offsets[node]
                work[height] = node
                height += 1
                low = height
                seen[node] = height
            elif number < low:
                low = number
        else:
            if low == seen[node]:
                settle(control, offsets, edges, marks, conditions, tallies, component, seen, work, low - 1, height)
                height = low - 1
            if height > 0:
                frame -= FRAME
                node = work[frame]
                edge = work[frame + 1]
                if work[frame + 2] < low:
                    low = work[frame + 2]
    return 0


@kernel
def settle(
    control: Words,
    offsets: Words,
    edges: Words,
    marks: Words,
    conditions: Words,
    tallies: Words,
    component: Words,
    seen: Words,
    work: Words,
    first: Word,
    end: Word,
) -> Word:
    """Accept or reject the component `work[first:end]`, or remove the nodes that enable a starved strong condition.

    Every state can stutter, so a single node is a cycle too.
    """
    rows = -1
    is_viable = 0
    for i in range(first, end):
        node = work[i]
        is_viable |= control[ACCEPTING] >> marks[node] & 1
        for edge in range(offsets[node], offsets[node + 1]):
            target = edges[edge] & PRUNED
            label = edges[edge] >> LABEL_AT
            for k in range(conditions[label], conditions[label + 1]):
                row = conditions[k] & (OPTIONAL - 1)
                was_used = tallies[row + ENABLED] | tallies[row + TAKEN]
                if conditions[k] == row and (tallies[row + ENABLED] == 0 or tallies[row + LAST_NODE] != node):
                    tallies[row + ENABLED] += 1
                    tallies[row + LAST_NODE] = node
                if tallies[row + TAKEN] == 0 and target != PRUNED and seen[target] != FINISHED:
                    tallies[row + TAKEN] = 1
                if was_used == 0 and tallies[row + ENABLED] | tallies[row + TAKEN]:
                    tallies[row + NEXT_ROW] = rows
                    rows = row
    is_starving = 0
    row = rows
    while row >= 0:
        if tallies[row + TAKEN] == 0:
            is_starving |= tallies[row + STRONG]
            if tallies[row + ENABLED] == end - first:
                is_viable = 0
        row = tallies[row + NEXT_ROW]
    control[FAIR] += is_viable & ~is_starving
    control[REFINE] |= is_viable & is_starving
    for i in range(first, end):
        node = work[i]
        seen[node] = FINISHED
        if not is_viable or (is_starving and starves(offsets, edges, conditions, tallies, node)):
            component[node] = 0
        elif not is_starving:
            component[node] = control[FAIR]
    while rows >= 0:
        tallies[rows + ENABLED] = 0
        tallies[rows + TAKEN] = 0
        rows = tallies[rows + NEXT_ROW]
    return 0


@kernel
def starves(offsets: Words, edges: Words, conditions: Words, tallies: Words, node: Word) -> Word:
    """Return whether a node enables a strong condition that its component never takes."""
    for edge in range(offsets[node], offsets[node + 1]):
        label = edges[edge] >> LABEL_AT
        for k in range(conditions[label], conditions[label + 1]):
            row = conditions[k]
            if row < OPTIONAL and tallies[row + STRONG] and tallies[row + TAKEN] == 0:
                return 1
    return 0


@kernel
def find_prefix(
    control: Words, offsets: Words, edges: Words, marks: Words, component: Words, seen: Words, work: Words
) -> Word:
    """Search breadth-first for a node of a fair component that is reached with the obligation pending.

    An item is twice a node, plus one if the obligation is pending. `seen` maps it to its predecessor plus two, or to 1
    if it is initial. Return the item found, or -1.
    """
    for item in range(2 * control[NODES]):
        seen[item] = 0
    control[WAS_PENDING] = 0
    control[WAS_PRUNED] = 0
    for node in range(control[INITIAL]):
        item = 2 * node + ((control[ENTRY] & control[ALLOWED]) >> marks[node] & 1)
        seen[item] = 1
        work[node] = item
    head = 0
    tail = control[INITIAL]
    while head < tail and control[CANCELLED] == 0:
        item = work[head]
        head += 1
        node = item >> 1
        is_pending = item & 1
        control[WAS_PENDING] |= is_pending
        if is_pending and component[node] > 0:
            return item
        stays_pending = control[ALLOWED] if is_pending else control[ALLOWED] & control[TRIGGER]
        for edge in range(offsets[node], offsets[node + 1]):
            target = edges[edge] & PRUNED
            if target == PRUNED or marks[target] & OUTSIDE:
                control[WAS_PRUNED] |= is_pending
            else:
                successor = 2 * target + (stays_pending >> marks[target] & 1)
                if seen[successor] == 0:
                    seen[successor] = item + 2
                    work[tail] = successor
                    tail += 1
    return -1


@kernel
def find_path(
    control: Words,
    offsets: Words,
    edges: Words,
    marks: Words,
    conditions: Words,
    tallies: Words,
    component: Words,
    seen: Words,
    work: Words,
    source: Word,
    goal: Word,
    given: Word,
) -> Word:
    """Search breadth-first within the component of `source`, and return the first node that meets the goal, or -1.

    The goal is `ANY_ACCEPTING`, `GIVEN_NODE` or a condition. A node meets a condition if it can take it within the
    component, or if the condition is weak and disabled there. `seen` is filled as in `find_prefix`.
    """
    for node in range(control[NODES]):
        seen[node] = 0
    seen[source] = 1
    work[0] = source
    head = 0
    tail = 1
    while head < tail and control[CANCELLED] == 0:
        node = work[head]
        head += 1
        if (goal == GIVEN_NODE and node == given) or (goal == ANY_ACCEPTING and control[ACCEPTING] >> marks[node] & 1):
            return node
        is_enabled = 0
        for edge in range(offsets[node], offsets[node + 1]):
            target = edges[edge] & PRUNED
            label = edges[edge] >> LABEL_AT
            is_inside = target != PRUNED and component[target] == component[source]
            for k in range(conditions[label], conditions[label + 1]):
                if is_inside and conditions[k] & (OPTIONAL - 1) == goal:
                    return node
                if conditions[k] == goal:
                    is_enabled = 1
            if is_inside and seen[target] == 0:
                seen[target] = node + 2
                work[tail] = target
                tail += 1
        if goal >= 0 and not is_enabled and not tallies[goal + STRONG]:
            return node
    return -1


KERNELS = (find_components, decompose, settle, starves, find_prefix, find_path)
EXPORTS = (find_components, find_prefix, find_path)
