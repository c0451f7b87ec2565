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
from itertools import islice, product
from random import Random
from typing import Any, NamedTuple

from ..language import Map
from .domains import NamedDomain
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
    """The pairs of states that two systems reach by the same steps, and the differences within them."""

    def __init__(self, low: System, high: System) -> None:
        self._low, self._high = low, high
        self.steps = 0
        self.is_complete = True
        self.pairs: dict[Hashable, dict[State, None]] = defaultdict(dict)
        """The states at the higher bounds, by the fields of the other state."""
        self.locals: dict[tuple[str, Locals, Locals], None] = {}
        """The cluster, which is empty for the protocol, with the fields on both sides."""
        self.messages: dict[Envelope, dict[Envelope, None]] = defaultdict(dict)
        self.of_state: dict[State, dict[State, None]] = defaultdict(dict)

    def explore(self) -> None:
        starts = self._list_starts()
        for pair in BreadthFirst(starts, self._successors):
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

    def _note(self, pair: Pair) -> None:
        low, high = pair
        self.pairs[low.shared, low.processes][high] = None
        self.of_state[low][high] = None
        self.locals["", low.shared, high.shared] = None
        for ref, ours, theirs in zip(self._low.refs, low.processes, high.processes, strict=True):
            self.locals[ref.cluster, ours, theirs] = None


class RaisedStates:
    """The translation of the states of `low` into those of `high`. Without `stored`, any bound may be stored."""

    def __init__(self, low: System, high: System, stored: StoredBounds | None) -> None:
        self._low, self._high = low, high
        given = low.protocol.parameters
        raised = {name for name, value in high.protocol.parameters.items() if value != given[name]}
        self._needs_sample = bool(raised if stored is None else raised & stored.parameters)
        self._filled = stored.filled if stored else frozenset()

    @cached_property
    def _sample(self) -> _Sample:
        sample = _Sample(self._low, self._high)
        if self._needs_sample:
            sample.explore()
        return sample

    def _describe(self, cluster: str, system: System) -> Iterator[tuple[NamedDomain, Any]]:
        """Yield the fields of a cluster or of the protocol, each with its default."""
        shape = system.shape.shapes[cluster] if cluster else system.shape
        return zip(shape.fields, shape.initial, strict=True)

    @cached_property
    def _extensions(self) -> dict[tuple[str, str], dict[_Extension, None]]:
        """The extensions of each field that padding alone does not explain. It has none if they are unknown."""
        found: dict[tuple[str, str], dict[_Extension, None]] = defaultdict(dict)
        for cluster, ours, theirs in self._sample.locals:
            for (field, default), low, high in zip(self._describe(cluster, self._high), ours, theirs, strict=True):
                found[cluster, field.name][_Extension.between(low, high, default)] = None
        extensions = {key: seen for key, seen in found.items() if list(seen) != [_Extension()]}
        if not self._sample.is_complete:  # the step that fills a map may lie beyond the sample
            for cluster, name in found:
                if name in self._filled and self._gains_keys(cluster, name):
                    extensions.setdefault((cluster, name), {})
        return extensions

    def _gains_keys(self, cluster: str, name: str) -> bool:
        pairs = zip(self._describe(cluster, self._low), self._describe(cluster, self._high), strict=True)
        return any(field.name == name and low != high for (field, low), (_, high) in pairs)

    @cached_property
    def _changes_messages(self) -> bool:
        return any(list(theirs) != [ours] for ours, theirs in self._sample.messages.items())

    @cached_property
    def _has_same_defaults(self) -> bool:
        low, high = self._low.shape, self._high.shape
        return low.initial == high.initial and all(
            shape.initial == high.shapes[cluster].initial for cluster, shape in low.shapes.items()
        )

    @property
    def only_pads(self) -> bool:
        """Whether every state stays as it is, apart from new keys of its maps, which have the default."""
        return not self._extensions and not self._changes_messages

    def translate(self, state: State, *, with_messages: bool) -> tuple[list[State], bool]:
        """Return the states at the higher bounds, and whether a run has each of them. If not, a run has one of them.

        Their messages are right only `with_messages`. Raises: `NotExtendable`.
        """
        if self.only_pads:
            return [self.pad(state)], True
        if with_messages and self._changes_messages:
            return self._look_up(state), True
        if reached := self._sample.pairs.get((state.shared, state.processes)):
            fields = dict.fromkeys((high.shared, high.processes) for high in reached)
            return [state._replace(shared=shared, processes=processes) for shared, processes in fields], True
        clusters = ["", *(ref.cluster for ref in self._low.refs)]
        guesses = _combine(list(map(self.extend, clusters, (state.shared, *state.processes))))
        return [state._replace(shared=fields[0], processes=fields[1:]) for fields in guesses], len(guesses) == 1

    def pad(self, state: State) -> State:
        """Give the maps of a state their new keys, with the default."""
        if self._has_same_defaults:
            return state
        shape = self._high.shape
        defaults = (shape.shapes[ref.cluster].initial for ref in shape.refs)
        processes = tuple(tuple(map(pad_maps, *pair)) for pair in zip(state.processes, defaults, strict=True))
        return state._replace(shared=tuple(map(pad_maps, state.shared, shape.initial)), processes=processes)

    def _look_up(self, state: State) -> list[State]:
        if state not in self._sample.of_state:
            raise NotExtendable
        return list(self._sample.of_state[state])

    def extend(self, cluster: str, fields: Locals) -> list[Locals]:
        """Return the possible fields of a process, or of the protocol if `cluster` is empty.

        Raises: `NotExtendable`.
        """
        choices = []
        for (field, default), low in zip(self._describe(cluster, self._high), fields, strict=True):
            if (cluster, field.name) not in self._extensions:
                choices.append([pad_maps(low, default)])
                continue
            values = dict.fromkeys(extension.apply(low, default) for extension in self._extensions[cluster, field.name])
            choices.append([value for value in values if field.domain.contains(value)])
        return _combine(choices)


def _combine(choices: list[list[Any]]) -> list[tuple[Any, ...]]:
    combinations = list(islice(product(*choices), MAX_GUESSES + 1))
    if not 0 < len(combinations) <= MAX_GUESSES:
        raise NotExtendable
    return combinations
