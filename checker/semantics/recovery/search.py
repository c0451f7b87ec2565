"""Searches for a path to a recovery goal."""

from __future__ import annotations

from collections import OrderedDict
from collections.abc import Callable, Iterable, Iterator
from enum import Enum, auto
from random import Random

from ..traversal import BreadthFirst
from .predicates import Down
from .separate import rules_out_separately
from .system import Move, Node, Point, RecoverySystem

MAX_DELIVERIES = 100
"""Deliveries after one action. A request and its rejection may alternate forever."""

DIVES = 3
DIVE_STEPS = 150

SMALL_BUDGET, LARGE_BUDGET = 1_500, 20_000
"""The states in one complete search."""


class Effort(Enum):
    """The means of a complete search. Each is tried only if the one before has left a state undecided."""

    SMALL = auto()
    SEPARATE = auto()
    """The local states of each process on its own, which can only show that a state is stuck."""
    LARGE = auto()


class Undecided(Exception):
    """A search used up its state budget before it found the goal or ruled it out, while `down` stayed down."""

    def __init__(self, down: Down = ()) -> None:
        super().__init__(down)
        self.down = down


class RecoverySearch:
    """Searches in one recovery system, which share the states known to recover.

    `closure` is the size of the last complete search that found no goal.
    """

    def __init__(self, system: RecoverySystem) -> None:
        self.system = system
        self.closure = 0
        self._steps = 0
        self._recovering: set[Point] = set()

    @property
    def work(self) -> int:
        """The time spent in Python, in steps of recovery. Three calls of model code take about as long as one."""
        moves = self.system.system.moves
        return self._steps + moves.runs // 3 + moves.lookups // 16

    def _count_step(self) -> None:
        self._steps += 1

    def finds_goal_quickly(self, start: Point) -> bool:
        """Try a few synchronous executions, which suffices for almost all states that can recover."""
        self._count_step()
        if start not in self._recovering:
            first = self._drain(start)
            if any(self._dive(first, Random(attempt) if attempt else None) for attempt in range(DIVES)):
                self._recovering.add(start)
        return start in self._recovering

    def can_recover(self, start: Point, effort: Effort) -> bool:
        """Decide whether any interleaving reaches the goal. Raises: `Undecided`.

        After a negative answer, `system.pruned` has the bounds that limited the search.
        """
        self.system.pruned.clear()
        if effort is not Effort.SEPARATE:
            return self._search_completely(start, effort)
        self.closure = rules_out_separately(self.system, start, self._count_step)
        if not self.closure:
            raise Undecided
        return False

    def _search_completely(self, start: Point, effort: Effort) -> bool:
        budget = SMALL_BUDGET if effort is Effort.SMALL else LARGE_BUDGET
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

    def _is_done(self, point: Point) -> bool:
        return point in self._recovering or self.system.is_goal(point[0])

    def _dive(self, start: Point, random: Random | None) -> bool:
        """Search depth-first. Without `random`, timers fire last and all dives agree, so their paths merge early."""
        seen = {start}
        stack = [(start, self._synchronous(start, random))]
        while stack and len(seen) < DIVE_STEPS:
            point, successors = stack[-1]
            if self._is_done(point):
                self._recovering.update(reached for reached, _ in stack)
                return True
            after = next((successor for successor in successors if successor not in seen), None)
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
            yield self._drain(self.system.apply(*point, move))

    def _drain(self, point: Point) -> Point:
        return self.deliver_all(point)[1]

    def deliver_all(self, point: Point) -> tuple[list[Move], Point]:
        """Deliver the messages in flight and their replies. Return those deliveries and the resulting state."""
        self._count_step()
        moves: list[Move] = []
        while point[1] and len(moves) < MAX_DELIVERIES:
            delivery = next(self.system.deliveries(*point), None)
            if delivery is None:
                break
            move, point = delivery
            moves.append(move)
        return moves, (point[0], self.system.normalise(point[1]) if self.system.keeps_messages else ())

    def _interleaved(self, point: Point) -> Iterator[Point]:
        acted = (self.system.apply(*point, move) for move in self.system.actions(point[0]))
        delivered = (after for _, after in self.system.deliveries(*point, repeats=True))
        for node, queue in (*delivered, *acted):
            self._count_step()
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
        moves = [*self.system.actions(node, with_fewer_senders=True), *self._receipts(node, messages)]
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
        for move in moves:
            if move.local != node[move.number]:
                self._count_step()
                yield self.system.apply(node, (), move)[0], messages.union(move.sent)

    def _receipts(self, node: Node, messages: Iterable[int]) -> Iterator[Move]:
        return filter(None, (self.system.receipt(node, message) for message in messages))
