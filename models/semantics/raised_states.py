"""The states that the runs to a state reach if some bounds are higher.

    self.is_sealed = every(True)    # with more slots, the new ones are sealed too
    self.left = self.requests       # with more requests, more are left

Most models store no bound, and only their maps gain keys, with the default. For the others, both systems take the same
steps side by side. If that does not reach all states, each field is extended as it was in the sample.

A state that no run has can hide a stuck cluster, so every doubt raises `NotExtendable`.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Hashable, Iterator
from functools import cached_property
from itertools import islice, product, starmap
from random import Random
from typing import Any, NamedTuple

from ..language import Map
from .shape import ProcessShape, Shape
from .state import Envelope, Locals, State, pad_maps
from .steps import Outcome, Step
from .system import System
from .traversal import BreadthFirst

SEARCH_STEPS = 6_000
"""The steps that the systems take together in breadth-first order."""

WALKS, WALK_STEPS = 6, 50
"""The walks that follow if those do not reach all states."""

MAX_GUESSES = 16
"""The most states that may stand for one that the sample lacks."""

Pair = tuple[State, State]

Field = tuple[str, str]
"""A cluster, which is empty for the protocol, and the name of one of its fields."""


class StoredBounds(NamedTuple):
    """The result of an analysis of a model's steps and defaults."""

    parameters: frozenset[str]
    """The parameters on which a value in a state may depend."""
    filled: frozenset[str]
    """The maps that a step may fill with another value than their default."""


class NotExtendable(Exception):
    """The sample does not show which state the runs to a state reach at higher bounds."""


class _Extension(NamedTuple):
    """The change that turns a value into the one at higher bounds: an `operator` and its operand."""

    operator: str = "pad"
    operand: Any = None

    @classmethod
    def between(cls, low: Any, high: Any, default: Any) -> _Extension:
        if pad_maps(low, default) == high:
            return cls()
        if isinstance(low, Map) and isinstance(high, Map) and low.items() <= high.items():
            return cls("fill", Map({key: value for key, value in high.items() if key not in low}))
        if type(low) is type(high) is int:
            return cls("add", high - low)
        if type(low) is type(high) is frozenset and low <= high:
            return cls("unite", high - low)
        if type(low) is type(high) is tuple and high[: len(low)] == low:
            return cls("add", high[len(low) :])
        return cls("replace", (low, high))

    def apply(self, low: Any, default: Any) -> Any:
        """Return the extended value, or the padded one if the change does not apply to it."""
        if self.operator == "fill" and isinstance(low, Map):
            return Map({**low, **self.operand})
        if self.operator in ("add", "unite") and type(low) is type(self.operand):
            return low + self.operand if self.operator == "add" else low | self.operand
        if self.operator == "replace" and low == self.operand[0]:
            return self.operand[1]
        return pad_maps(low, default)


class _Sample:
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
        self.differences: dict[tuple[Field, Any, Any], None] = {}
        self.messages: dict[Envelope, dict[Envelope, None]] = defaultdict(dict)

    def explore(self) -> None:
        starts = self._list_starts()
        for pair in BreadthFirst(starts, self._successors, lambda pair: (pair[0], self._list_fills(pair))):
            self._note(pair)
            if self.steps > SEARCH_STEPS:
                self.is_complete = False
                self._walk(starts)
                return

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
                        self.messages[ours][theirs] = None
                    yield low.state, high.state

    def _translate(self, step: Step) -> Iterator[Step]:
        if step.envelope is None:
            yield step
            return
        for envelope in list(self.messages.get(step.envelope, [step.envelope])):
            arguments = (envelope.message, *step.arguments[1:]) if step.arguments else ()
            yield step._replace(envelope=envelope, arguments=arguments)

    def _list_values(self, pair: Pair) -> Iterator[tuple[Field, Any, Any]]:
        """Yield each field with its values on both sides."""
        low, high = ((state.shared, *state.processes) for state in pair)
        for cluster, ours, theirs in zip(self._owners, low, high, strict=True):
            for field, own, other in zip(_shape_of(self._low, cluster).fields, ours, theirs, strict=True):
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
                self.values[field][ours].setdefault(self._fill_of(field, ours, theirs), theirs)
                if ours != theirs:
                    self.differences[field, ours, theirs] = None


class RaisedStates:
    """The translation of the states of `low` into those of `high`. Without `stored`, any bound may be stored."""

    def __init__(self, low: System, high: System, stored: StoredBounds | None) -> None:
        self._low, self._high = low, high
        given = low.protocol.parameters
        raised = {name for name, value in high.protocol.parameters.items() if value != given[name]}
        self._needs_sample = bool(raised if stored is None else raised & stored.parameters)
        self._filled = stored.filled if stored else frozenset()
        self._defaults = _list_defaults(high)
        self._resized = {field for field, default in _list_defaults(low).items() if default != self._defaults[field]}

    @cached_property
    def _sample(self) -> _Sample:
        sample = _Sample(self._low, self._high, self._filled)
        if self._needs_sample:
            sample.explore()
        return sample

    @cached_property
    def _unpadded(self) -> set[Field]:
        """The fields for which new keys with the default do not explain all pairs."""
        differences = self._sample.differences
        return {field for field, low, high in differences if pad_maps(low, self._defaults[field]) != high}

    @cached_property
    def _unknown(self) -> set[Field]:
        """The maps that a step beyond the sample may fill."""
        if self._sample.is_complete:
            return set()
        return {field for field in self._resized - self._unpadded if field[1] in self._filled}

    @cached_property
    def _extensions(self) -> dict[Field, list[_Extension]]:
        extensions = {}
        for field in self._unpadded:
            pairs = ((low, high) for low, highs in self._sample.values[field].items() for high in highs.values())
            found = (_Extension.between(low, high, self._defaults[field]) for low, high in pairs)
            extensions[field] = list(dict.fromkeys(found))
        return extensions

    @cached_property
    def _changes_messages(self) -> bool:
        return any(list(theirs) != [ours] for ours, theirs in self._sample.messages.items())

    @property
    def only_pads(self) -> bool:
        """Whether every state stays as it is, apart from new keys of its maps, which have the default."""
        return not (self._unpadded or self._unknown or self._changes_messages)

    def translate(self, state: State, *, with_messages: bool) -> tuple[list[State], bool]:
        """Return the states at the higher bounds, and whether a run has each of them. If not, a run has one of them.

        Their messages are right only `with_messages`. Raises: `NotExtendable`.
        """
        if self.only_pads:
            return [self.pad(state)], True
        if with_messages and self._changes_messages:
            return self._look_up(state), True
        if reached := self._sample.by_fields.get((state.shared, state.processes)):
            return [state._replace(shared=high.shared, processes=high.processes) for high in reached.values()], True
        clusters = ["", *(ref.cluster for ref in self._low.refs)]
        guesses = _combine(list(map(self.extend, clusters, (state.shared, *state.processes))))
        return [state._replace(shared=fields[0], processes=fields[1:]) for fields in guesses], len(guesses) == 1

    def pad(self, state: State) -> State:
        """Give the maps of a state their new keys, with the default."""
        if not self._resized:
            return state
        shape = self._high.shape
        defaults = (shape.shapes[ref.cluster].initial for ref in shape.refs)
        processes = tuple(tuple(map(pad_maps, *pair)) for pair in zip(state.processes, defaults, strict=True))
        return state._replace(shared=tuple(map(pad_maps, state.shared, shape.initial)), processes=processes)

    def _look_up(self, state: State) -> list[State]:
        if state not in self._sample.by_state:
            raise NotExtendable
        return list(self._sample.by_state[state].values())

    def extend(self, cluster: str, fields: Locals) -> list[Locals]:
        """Return the possible fields of a process, or of the protocol if `cluster` is empty.

        Raises: `NotExtendable`.
        """
        choices = []
        for declared, low in zip(_shape_of(self._high, cluster).fields, fields, strict=True):
            values = self._extend_value((cluster, declared.name), low)
            choices.append([value for value in dict.fromkeys(values) if declared.domain.contains(value)])
        return _combine(choices)

    def _extend_value(self, field: Field, low: Any) -> list[Any]:
        if field in self._unknown:
            raise NotExtendable
        if field not in self._unpadded:
            return [pad_maps(low, self._defaults[field])]
        if low in self._sample.values[field]:
            return list(self._sample.values[field][low].values())
        return [extension.apply(low, self._defaults[field]) for extension in self._extensions[field]]


def _shape_of(system: System, cluster: str) -> Shape | ProcessShape:
    return system.shape.shapes[cluster] if cluster else system.shape


def _list_defaults(system: System) -> dict[Field, Any]:
    defaults = {}
    for cluster in ("", *system.shape.shapes):
        shape = _shape_of(system, cluster)
        for field, default in zip(shape.fields, shape.initial, strict=True):
            defaults[cluster, field.name] = default
    return defaults


def _combine(choices: list[list[Any]]) -> list[tuple[Any, ...]]:
    combinations = list(islice(product(*choices), MAX_GUESSES + 1))
    if not 0 < len(combinations) <= MAX_GUESSES:
        raise NotExtendable
    return combinations
