"""The choice of a run that shows why a stuck state does not recover."""

from __future__ import annotations

import heapq
from collections import defaultdict
from typing import NamedTuple

from ..steps import Step
from .search import RecoverySearch
from .system import Move, Point

MAX_WORK = 6_000
"""The `work` after which the best run so far is taken."""

DEAD_END_STEPS = 12
"""The further steps that are worth showing to reach a state in which nothing changes any more."""


class Stall(NamedTuple):
    """The `moves` of a synchronous run, the state at which it `ends`, and how many fields the goal `reads` there."""

    moves: tuple[Move, ...]
    ends: Point
    reads: int


def find_stall(search: RecoverySearch, start: Point, work: int = MAX_WORK) -> Stall:
    """Return the run that gets furthest towards the goal. In an experiment, that may be one that reaches it.

    That is the one after which the goal reads most fields before it is false, then the one with most kinds of step,
    and then the one with most votes. A needless choice, such as a view with a server that is down, leaves later steps
    of the protocol out. If the goal is not reached, `system.pruned` has the bounds that stopped a step.
    """
    system, last_work = search.system, search.work + work
    moves, first = search.deliver_all(start)
    runs = {first: tuple(moves)}
    effective = {first: _keep_effective(start, moves)}
    ranks = {first: _rank(search, first, effective[first])}
    frontier = [(ranks[first], 0, first)]
    dead_ends: set[Point] = set()
    pruned: set[str] = set()
    if system.is_goal(first[0]):
        return Stall(runs[first], first, -ranks[first][0])
    while frontier and search.work < last_work:
        *_, point = heapq.heappop(frontier)
        dead_ends.add(point)
        pruned |= system.pruned
        system.pruned.clear()
        for move in system.actions(point[0]):
            deliveries, after = search.deliver_all(system.apply(*point, move))
            if after[0][:-1] != point[0][:-1] or system.decode(after[0]).shared != system.decode(point[0]).shared:
                dead_ends.discard(point)
            if after not in runs:
                runs[after] = (*runs[point], move, *deliveries)
                effective[after] = (*effective[point], *_keep_effective(point, [move, *deliveries]))
                ranks[after] = _rank(search, after, effective[after])
                if system.is_goal(after[0]):
                    return Stall(runs[after], after, -ranks[after][0])
                heapq.heappush(frontier, (ranks[after], len(runs), after))
        if system.pruned:  # it ends only because of a bound
            dead_ends.discard(point)
    system.pruned |= pruned
    best = min(runs, key=lambda point: (ranks[point], len(effective[point]) - DEAD_END_STEPS * (point in dead_ends)))
    return Stall(runs[best], best, -ranks[best][0])


def _keep_effective(before: Point, moves: list[Move]) -> tuple[Step, ...]:
    """Return the steps of the moves that change a local state or send a message."""
    node, steps = list(before[0]), []
    for move in moves:
        if move.sent or move.local != node[move.number]:
            steps.append(move.step)
        node[move.number] = move.local
    return tuple(steps)


def _rank(search: RecoverySearch, point: Point, steps: tuple[Step, ...]) -> tuple[int, int, int]:
    """Return a key that is lower for a run that gets further."""
    system, node = search.system, point[0]
    reads = -1
    if not system.lacks_probe(node):
        system.watched_predicates.take_reads()
        system.watched_predicates.is_reached(system.decode(node), system.down(node))
        reads = len(system.watched_predicates.take_reads())
    return -reads, -len({step.title for step in steps}), -_count_votes(search, point, steps)


def _count_votes(search: RecoverySearch, point: Point, steps: tuple[Step, ...]) -> int:
    """Return the most senders from which a process can hear one message, or has taken messages of one class."""
    senders = defaultdict[object, set[object]](set)
    for step in steps:
        if step.envelope is not None:
            senders[step.process, step.name].add(step.envelope.source)
    inboxes = (hearing.inbox for hearing in search.system.hearings(point[0]) if hearing.inbox)
    heard = (voters for inbox in inboxes for messages in inbox.by_class.values() for voters in messages.values())
    return max(map(len, (*senders.values(), *heard)), default=0)
