"""Evidence that an input matters. An adapter that ignores one would otherwise pass without testing it.

An effect is a message or a changed field. A change of `hidden` alone counts once a later input gives other fields or
messages because of it.
"""

from __future__ import annotations

from collections import defaultdict, deque
from typing import NamedTuple

from .activity import Activity, Input
from .node_table import BATCH, PANICKED, NodeTable, Question

MAX_QUESTIONS = 2000
"""The requests that may be spent on telling the states before and after the same input apart."""

Pair = tuple[int, int]


class Effect(NamedTuple):
    """The effect of one input on a node.

    If the input changed only the state key, `hidden` has the numbers of the node's states before and after it.
    """

    input: Input
    hidden: Pair | None = None


class Effects:
    """The effects of the moves that a search has taken.

    A change of `hidden` alone may be bookkeeping, such as an emptied outbox. It counts once some later inputs give
    other fields or messages.
    """

    def __init__(self, nodes: NodeTable, activity: Activity) -> None:
        self._nodes = nodes
        self._activity = activity
        self._pending: defaultdict[Input, deque[Pair]] = defaultdict(deque)
        self._known: set[tuple[Input, Pair]] = set()
        self._asked: defaultdict[Input, int] = defaultdict(int)

    def describe(self, given: Input, before: int, after: int, *, sends: bool) -> Effect | None:
        """Return the effect of an input, or None if it has none or adds no evidence."""
        if given in self._activity.effective:
            return None
        old, new = self._nodes.states[before], self._nodes.states[after]
        if sends or old.report != new.report:
            self._activity.attempted.add(given)
            return Effect(given)
        return Effect(given, (before, after)) if old.hidden != new.hidden else None

    def note(self, effect: Effect) -> None:
        """Record that the search has taken a move."""
        if effect.hidden is None:
            self._activity.effective.add(effect.input)
        else:
            self._add(effect.input, effect.hidden)

    def settle(self) -> None:
        """Look for the consequences of the inputs that have changed only `hidden`. Raises: as `NodeTable.fetch`."""
        for given, pending in self._pending.items():
            while pending and given not in self._activity.effective:
                if self._differ(given, pending.popleft()):
                    self._activity.effective.add(given)

    def _add(self, given: Input, pair: Pair) -> None:
        if (given, pair) not in self._known:
            self._known.add((given, pair))
            self._pending[given].append(pair)

    def _differ(self, given: Input, pair: Pair) -> bool:
        """Return whether one input tells two states apart. Queue the pairs that the others lead to."""
        nodes = self._nodes
        first, second = (nodes.answers[state] for state in pair)
        lines = list(first | second)
        missing = [Question(state, line) for state in pair for line in lines if line not in nodes.answers[state]]
        if self._asked[given] < MAX_QUESTIONS:
            self._asked[given] += len(missing)
            for at in range(0, len(missing), BATCH):
                nodes.fetch(missing[at : at + BATCH])
        for line in lines:
            if line not in first or line not in second:
                continue
            one, other = first[line], second[line]
            if PANICKED in (one.state, other.state):
                if one.state != other.state:
                    return True
            elif one.sent != other.sent or nodes.states[one.state].report != nodes.states[other.state].report:
                return True
            elif one.state != other.state:
                self._add(given, (one.state, other.state))
        return False
