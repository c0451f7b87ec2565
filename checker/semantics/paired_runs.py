"""The same runs of a model at two sets of bounds, side by side."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Hashable, Iterator
from itertools import islice, starmap
from random import Random
from typing import Any

from ...models.language import Map
from ...models.language.records import record_fields
from .shape import ProcessShape, Shape
from .state import Envelope, State
from .steps import Outcome, Step
from .system import System
from .traversal import BreadthFirst

SEARCH_STEPS = 6_000
"""The steps that the systems take together in breadth-first order."""

WALKS, WALK_STEPS = 6, 50
"""The walks that follow if those do not reach all states."""

Pair = tuple[State, State]

Field = tuple[str | type, str]
"""A cluster, which is empty for the protocol, or a class of messages; and the name of one of its fields."""


class PairedRuns:
    """The pairs of states that two systems reach by the same steps, and the differences within them.

    The shortest run to a state counts. A longer one may go on counting where `low` has stopped, and so use up the
    higher bounds too. It counts only if it gives other values to the new keys of a map that is `filled`.
    """

    def __init__(self, low: System, high: System, filled: frozenset[str]) -> None:
        self._low, self._high, self._filled = low, high, filled
        self._owners = ["", *(ref.cluster for ref in low.refs)]
        self.steps = 0
        self.is_complete = True
        self.by_state: dict[State, dict[Hashable, State]] = defaultdict(dict)
        self.by_fields: dict[Hashable, dict[Hashable, State]] = defaultdict(dict)
        """The states at the higher bounds, by the other state or its fields, and then by their fills."""
        self.values: dict[Field, dict[Any, dict[Hashable, Any]]] = defaultdict(lambda: defaultdict(dict))
        """The same for the values of each field."""
        self.messages: dict[Envelope, dict[Envelope, None]] = defaultdict(dict)

    def explore(self) -> None:
        """Take the sample."""
        starts = self._list_starts()
        for pair in BreadthFirst(starts, self._successors, lambda pair: (pair[0], self._list_fills(pair))):
            self._note(pair)
            if self.steps > SEARCH_STEPS:
                self.is_complete = False
                self._walk(starts)
                return

    def list_pairs(self, field: Field) -> list[tuple[Any, Any]]:
        """Return the values that a field has had on both sides."""
        return [(low, high) for low, highs in self.values[field].items() for high in highs.values()]

    def _list_starts(self) -> list[Pair]:
        higher = dict(islice(self._high.attempts(None), SEARCH_STEPS))
        starts = []
        for step, low in islice(self._low.attempts(None), SEARCH_STEPS + 1):
            self.steps += 1
            high = higher.get(step)
            if isinstance(low, Outcome) and isinstance(high, Outcome):
                starts.append((low.state, high.state))
                self._note(starts[-1])
        return starts

    def _walk(self, starts: list[Pair]) -> None:
        random = Random(0)
        for _ in range(WALKS if starts else 0):
            pair = random.choice(starts)
            for _ in range(WALK_STEPS):
                by_title = defaultdict(list)
                for step, low in self._list_steps(pair[0]):
                    by_title[step.title].append((step, low))
                if not by_title:
                    break
                step, low = random.choice(random.choice(list(by_title.values())))
                pair = next(self._follow(pair[1], step, low), pair)
                self._note(pair)

    def _list_steps(self, state: State) -> Iterator[tuple[Step, Outcome]]:
        for step, tried in self._low.attempts(state):
            self.steps += 1
            if isinstance(tried, Outcome):
                yield step, tried

    def _successors(self, pair: Pair) -> Iterator[Pair]:
        for step, low in self._list_steps(pair[0]):
            yield from self._follow(pair[1], step, low)

    def _follow(self, before: State, step: Step, low: Outcome) -> Iterator[Pair]:
        """Take a step at the higher bounds, where its message may have another content."""
        for same in self._translate(step):
            for high in self._high.results_of(before, same):
                if isinstance(high, Outcome):
                    for ours, theirs in zip(low.sent, high.sent, strict=False):
                        self._note_message(ours, theirs)
                    yield low.state, high.state

    def _translate(self, step: Step) -> Iterator[Step]:
        if step.envelope is None:
            yield step
            return
        for envelope in list(self.messages.get(step.envelope) or [step.envelope]):
            arguments = (envelope.message, *step.arguments[1:]) if step.arguments else ()
            yield step._replace(envelope=envelope, arguments=arguments)

    def _list_values(self, pair: Pair) -> Iterator[tuple[Field, Any, Any]]:
        """Yield each field with its values on both sides."""
        low, high = ((state.shared, *state.processes) for state in pair)
        for cluster, ours, theirs in zip(self._owners, low, high, strict=True):
            for field, own, other in zip(shape_of(self._low, cluster).fields, ours, theirs, strict=True):
                yield (cluster, field.name), own, other

    def _fill_of(self, field: Field, low: Any, high: Any) -> Hashable:
        if field[1] in self._filled and isinstance(low, Map) and isinstance(high, Map):
            return frozenset(item for item in high.items() if item[0] not in low)
        return None

    def _list_fills(self, pair: Pair) -> Hashable:
        return tuple(starmap(self._fill_of, self._list_values(pair))) if self._filled else ()

    def _note(self, pair: Pair) -> None:
        (low, high), fills = pair, self._list_fills(pair)
        self.by_state[low].setdefault(fills, high)
        if fills not in self.by_fields[low.shared, low.processes]:
            self.by_fields[low.shared, low.processes][fills] = high
            for field, ours, theirs in self._list_values(pair):
                self._note_value(field, ours, theirs)

    def _note_message(self, ours: Envelope, theirs: Envelope) -> None:
        kind = type(ours.message)
        if theirs not in self.messages[ours] and type(theirs.message) is kind:
            self.messages[ours][theirs] = None
            for name in record_fields(kind):
                self._note_value((kind, name), getattr(ours.message, name), getattr(theirs.message, name))

    def _note_value(self, field: Field, ours: Any, theirs: Any) -> None:
        self.values[field][ours].setdefault(self._fill_of(field, ours, theirs), theirs)


def shape_of(system: System, cluster: str) -> Shape | ProcessShape:
    """Return the shape of a cluster, or of the protocol if its name is empty."""
    return system.shape.shapes[cluster] if cluster else system.shape
