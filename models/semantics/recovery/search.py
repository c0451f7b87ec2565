"""Searches for a path to a recovery goal."""

from __future__ import annotations

from collections import OrderedDict
from collections.abc import Callable, Iterable, Iterator
from random import Random

from ..traversal import BreadthFirst
from .predicates import Down
from .system import Move, Node, Queue, RecoverySystem

Point = tuple[Node, Queue]
"""A state during recovery."""

MAX_DELIVERIES = 100
"""Deliveries after one action. A request and its rejection may alternate forever."""

DIVES = 3
DIVE_STEPS = 150


class Undecided(Exception):
    """A search used up its state budget before it found the goal or ruled it out, while `down` stayed down."""

    def __init__(self, down: Down = ()) -> None:
        super().__init__(down)
        self.down = down


class RecoverySearch:
    """Searches in one recovery system, which share the states known to recover.

    `work` counts the steps taken. `closure` is the size of the last complete search that found no goal.
    """

    def __init__(self, system: RecoverySystem) -> None:
        self.system = system
        self.work = 0
        self.closure = 0
        self._recovering: set[Point] = set()

    def finds_goal_quickly(self, start: Point) -> bool:
        """Try a few synchronous executions, which suffices for almost all states that can recover."""
        self.work += 1
        if start not in self._recovering:
            first = self._drain(start)
            if any(self._dive(first, Random(attempt) if attempt else None) for attempt in range(DIVES)):
                self._recovering.add(start)
        return start in self._recovering

    def can_recover(self, start: Point, budget: int) -> bool:
        """Decide whether any interleaving reaches the goal, visiting up to `budget` states. Raises: `Undecided`.

        After a negative answer, `system.pruned` has the bounds that limited the search.
        """
        self.system.pruned.clear()
        try:
            if not self.system.is_ordered and not self._may_recover(start, budget):
                return False
        except Undecided:
            pass  # the other searches may still find the goal
        try:
            if self._search(self._drain(start), self._synchronous, budget):
                self._recovering.add(start)
                return True
        except Undecided:
            pass
        return self._search(start, self._interleaved, budget)

    def later_points(self, start: Point) -> Iterator[Point]:
        """Yield the states that synchronous steps reach, nearest first."""
        yield from BreadthFirst([self._drain(start)], self._synchronous)

    def dead_end(self, start: Point) -> Point:
        """Return the state at which a synchronous execution stops making progress."""
        point = self._drain(start)
        seen = {point}
        while len(seen) < DIVE_STEPS and (new := [each for each in self._synchronous(point) if each not in seen]):
            seen.add(point := new[0])
        return point

    def _is_done(self, point: Point) -> bool:
        return point in self._recovering or self.system.is_goal(point[0])

    def _dive(self, start: Point, random: Random | None) -> bool:
        """Search depth-first. Without `random`, timers fire last and all dives agree, so their paths merge early."""
        seen = {start}
        stack = [(start, self._synchronous(start, random))]
        while stack and len(seen) < DIVE_STEPS:
            point, successors = stack[-1]
            if self._is_done(point):
                self._recovering.update(each for each, _ in stack)
                return True
            after = next((each for each in successors if each not in seen), None)
            if after is None:
                stack.pop()
            else:
                seen.add(after)
                stack.append((after, self._synchronous(after, random)))
        return False

    def _synchronous(self, point: Point, random: Random | None = None) -> Iterator[Point]:
        """Yield the result of each action after all its messages and their replies were delivered."""
        moves: Iterable[Move] = self.system.actions(point[0])
        if random is not None:
            moves = sorted(moves, key=lambda _: random.random())
        for move in moves:
            self.work += 1
            yield self._drain(self.system.apply(*point, move))

    def _drain(self, point: Point) -> Point:
        for _ in range(MAX_DELIVERIES):
            after = next(self.system.deliveries(*point), None) if point[1] else None
            if after is None:
                break
            point = after
        return point[0], self.system.normalise(point[1]) if self.system.keeps_messages else ()

    def _interleaved(self, point: Point) -> Iterator[Point]:
        acted = (self.system.apply(*point, move) for move in self.system.actions(point[0]))
        for node, queue in (*self.system.deliveries(*point, repeats=True), *acted):
            self.work += 1
            yield node, self.system.normalise(queue)

    def _search(self, start: Point, successors: Callable[[Point], Iterable[Point]], budget: int) -> bool:
        """Search breadth-first for the goal, or for a state that is known to recover."""
        search = BreadthFirst([start], successors)
        for point in search:
            if self._is_done(point):
                self._recovering.update(search.path_to(point))
                return True
            if search.discovered > budget:
                raise Undecided
        self.closure = search.discovered
        return False

    def _may_recover(self, start: Point, budget: int) -> bool:
        """Search an over-approximation: messages are never consumed, and paths that meet in a node pool theirs."""
        known = {start[0]: frozenset(start[1])}
        todo = OrderedDict.fromkeys(known)
        while todo:
            node, _ = todo.popitem(last=False)
            if self._is_done((node, ())):
                return True
            if len(known) > budget:
                raise Undecided
            for after, messages in self._monotonic(node, known[node]):
                if after not in known or not messages <= known[after]:
                    known[after] = messages | known.get(after, frozenset())
                    todo[after] = None
        self.closure = len(known)
        return False

    def _monotonic(self, node: Node, messages: frozenset[int]) -> Iterator[tuple[Node, frozenset[int]]]:
        """Yield the successors when messages stay, after taking all steps that only send."""
        moves = [*self.system.actions(node), *self._receipts(node, messages)]
        informed = node
        for move in moves:  # grows while it is read
            if move.local == node[move.number] and move.sent:
                informed = self.system.apply(informed, (), move)[0]
                new = frozenset(move.sent) - messages
                messages |= new
                moves += self._receipts(node, new)
        if informed != node:  # more can be heard there, so it has all steps of this node
            yield informed, messages
            return
        for move in dict.fromkeys(moves):
            if move.local != node[move.number]:
                self.work += 1
                yield self.system.apply(node, (), move)[0], messages.union(move.sent)

    def _receipts(self, node: Node, messages: Iterable[int]) -> Iterator[Move]:
        return filter(None, (self.system.receipt(node, message) for message in messages))
