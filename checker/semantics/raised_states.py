"""The states that the runs to a state reach if some bounds are higher.

    self.is_sealed = every(True)    # with more slots, the new ones are sealed too
    self.left = self.requests       # with more requests, more are left

Most models store no bound, and only their maps gain keys, with the default. For the others, both systems take the same
steps side by side. If that does not reach all states, each field is extended as it was in the sample.

A state that no run has can hide a stuck cluster, so every doubt raises `NotExtendable`.
"""

from __future__ import annotations

from functools import cached_property
from itertools import islice, product
from typing import Any, NamedTuple

from ...models.language import Map
from ...models.language.records import record_fields
from .network import NetworkFull
from .paired_runs import Field, PairedRuns, shape_of
from .state import Locals, State, pad_maps
from .system import System

MAX_GUESSES = 16
"""The most states that may stand for one that the sample lacks."""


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
    def _sample(self) -> PairedRuns:
        sample = PairedRuns(self._low, self._high, self._filled)
        if self._needs_sample:
            sample.explore()
        return sample

    @cached_property
    def _unpadded(self) -> set[Field]:
        """The fields for which new keys with the default do not explain all pairs."""
        unpadded = set()
        for field in self._sample.values:
            if any(pad_maps(low, self._defaults.get(field)) != high for low, high in self._sample.list_pairs(field)):
                unpadded.add(field)
        return unpadded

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
            pairs = self._sample.list_pairs(field)
            found = (_Extension.between(low, high, self._defaults.get(field)) for low, high in pairs)
            extensions[field] = list(dict.fromkeys(found))
        return extensions

    @cached_property
    def _changes_messages(self) -> bool:
        return any(isinstance(owner, type) for owner, _ in self._unpadded)

    @cached_property
    def _changes_fields(self) -> bool:
        return any(isinstance(owner, str) for owner, _ in self._unpadded | self._unknown)

    def only_pads(self, *, with_messages: bool) -> bool:
        """Return whether every state stays as it is, apart from new keys of its maps, which have the default."""
        return not (self._changes_fields or (with_messages and self._changes_messages))

    def translate(self, state: State, *, with_messages: bool) -> tuple[list[State], bool]:
        """Return the states at the higher bounds, and whether a run has each of them. If not, a run has one of them.

        Their messages are right only `with_messages`. Raises: `NotExtendable`.
        """
        if self.only_pads(with_messages=with_messages):
            return [self.pad(state)], True
        networks = [state.network]
        if with_messages and self._changes_messages:
            if reached := self._sample.by_state.get(state):
                return list(reached.values()), True
            networks = self._extend_network(state)
        if reached := self._sample.by_fields.get((state.shared, state.processes)):
            owners = [(high.shared, *high.processes) for high in reached.values()]
        else:
            clusters = ["", *(ref.cluster for ref in self._low.refs)]
            owners = _combine(list(map(self.extend, clusters, (state.shared, *state.processes), strict=False)))
        states = []
        for fields, network in _combine([owners, networks]):
            states.append(state._replace(shared=fields[0], processes=fields[1:], network=network))
        return states, len(networks) == 1 and (bool(reached) or len(owners) == 1)

    def _extend_network(self, state: State) -> list[Any]:
        semantics, choices = self._high.network_semantics, []
        for envelope in self._low.network_semantics.contents(state.network):
            kind = type(envelope.message)
            values = [self._extend_value((kind, name), getattr(envelope.message, name)) for name in record_fields(kind)]
            messages = dict.fromkeys(kind(*fields) for fields in _combine(values))
            domain = self._high.shape.resolver.record(kind)
            choices.append([envelope._replace(message=message) for message in messages if domain.contains(message)])
        try:
            return [semantics.send(semantics.empty(), envelopes) for envelopes in _combine(choices)]
        except NetworkFull:  # the state is one of a network with more room
            raise NotExtendable from None

    def pad(self, state: State) -> State:
        """Give the maps of a state their new keys, with the default."""
        if not self._resized:
            return state
        shape = self._high.shape
        defaults = (shape.shapes[ref.cluster].initial for ref in shape.refs)
        processes = tuple(
            tuple(map(pad_maps, *pair, strict=False)) for pair in zip(state.processes, defaults, strict=True)
        )
        return state._replace(
            shared=tuple(map(pad_maps, state.shared, shape.initial, strict=False)), processes=processes
        )

    def extend(self, cluster: str, fields: Locals) -> list[Locals]:
        """Return the possible fields of a process, or of the protocol if `cluster` is empty.

        Raises: `NotExtendable`.
        """
        choices = []
        for declared, low in zip(shape_of(self._high, cluster).fields, fields, strict=True):
            values = self._extend_value((cluster, declared.name), low)
            choices.append([value for value in dict.fromkeys(values) if declared.domain.contains(value)])
        return _combine(choices)

    def _extend_value(self, field: Field, low: Any) -> list[Any]:
        if field in self._unknown:
            raise NotExtendable
        if field not in self._unpadded:
            return [pad_maps(low, self._defaults.get(field))]
        if low in self._sample.values[field]:
            return list(self._sample.values[field][low].values())
        return [extension.apply(low, self._defaults.get(field)) for extension in self._extensions[field]]


def _list_defaults(system: System) -> dict[Field, Any]:
    defaults: dict[Field, Any] = {}
    for cluster in ("", *system.shape.shapes):
        shape = shape_of(system, cluster)
        for field, default in zip(shape.fields, shape.initial, strict=True):
            defaults[cluster, field.name] = default
    return defaults


def _combine(choices: list[list[Any]]) -> list[tuple[Any, ...]]:
    combinations = list(islice(product(*choices), MAX_GUESSES + 1))
    if not 0 < len(combinations) <= MAX_GUESSES:
        raise NotExtendable
    return combinations
