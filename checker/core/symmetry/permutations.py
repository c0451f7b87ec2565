"""Apply permutations to states, and order the resulting images."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ....models.language import Fifo, Ref
from ...semantics import Envelope, State, System
from ...semantics.domains import Renaming
from ...semantics.state import Locals


class StatePermutation:
    """A permutation of states. Images of state components are memoised, because components recur."""

    def __init__(self, system: System, permutation: Renaming) -> None:
        self._system = system
        self._permutation = permutation
        # Position i receives the process whose identity is mapped to the i-th identity.
        inverse = {new: old for old, new in permutation.items()}
        self._sources = [system.number(inverse.get(ref, ref)) for ref in system.refs]
        self._shared_cache: tuple[dict[Any, Any], ...] = tuple({} for _ in system.shape.fields)
        self._field_cache: dict[tuple[str, Locals], Locals] = {}
        self._envelope_cache: dict[Envelope, Envelope] = {}

    def of(self, state: State) -> State:
        """Return the permuted state."""
        faults = zip(self._system.fault_semantics, state.faults, strict=True)
        return State(
            tuple([self._shared(number, value) for number, value in enumerate(state.shared)]),
            tuple([self.process(i, state.processes[s]) for i, s in enumerate(self._sources)]),
            self._system.network_semantics.renamed(state.network, self.envelope),
            tuple([b.renamed(fault_state, self._ref) for b, fault_state in faults]),
            frozenset(map(self.envelope, state.sent)),
        )

    def _shared(self, number: int, value: Any) -> Any:
        """Permute a shared field. The cache is per field, because whole shared states do not recur."""
        cached = self._shared_cache[number]
        if value not in cached:
            cached[value] = self._system.shape.fields[number].domain.rename(value, self._permutation)
        return cached[value]

    def process(self, number: int, values: Locals) -> Locals:
        """Permute the fields of the process that moves to position `number`."""
        cluster = self._system.refs[number].cluster
        cached = self._field_cache.get((cluster, values))
        if cached is None:
            fields = self._system.shape.shapes[cluster].fields
            new = tuple([f.domain.rename(v, self._permutation) for f, v in zip(fields, values, strict=True)])
            cached = self._field_cache[cluster, values] = self._system.same(cluster, new)
        return cached

    def _ref(self, one: Ref[Any]) -> Ref[Any]:
        renamed: Ref[Any] = self._permutation.get(one, one)
        return renamed

    def envelope(self, one: Envelope) -> Envelope:
        """Permute a message, its sender and its receiver."""
        cached = self._envelope_cache.get(one)
        if cached is None:
            record = self._system.shape.resolver.record(type(one.message))
            message = record.rename(one.message, self._permutation)
            cached = self._envelope_cache[one] = Envelope(self._ref(one.source), self._ref(one.target), message)
        return cached


class ImageOrder:
    """Lexicographic order on states: process fields, shared fields, network, faults, then message history."""

    def __init__(self, system: System) -> None:
        self._system = system
        self._classes = {m.cls: (i, m) for i, m in enumerate(system.shape.messages)}
        self._in_queues = isinstance(type(system.protocol).network, Fifo)
        self._field_cache: dict[tuple[str, Locals], Any] = {}
        self._shared_cache: tuple[dict[Any, Any], ...] = tuple({} for _ in system.shape.fields)
        self._envelope_cache: dict[Envelope, Any] = {}

    def least(self, images: Sequence[State]) -> State:
        """Return the smallest image."""
        # Fields usually decide the order, and their keys are usually cached.
        keyed = [(self._fields(image), image) for image in images]
        least = min(key for key, _ in keyed)
        tied = [image for key, image in keyed if key == least]
        return tied[0] if len(tied) == 1 else min(tied, key=self._rest)

    def _fields(self, state: State) -> Any:
        processes = zip(self._system.refs, state.processes, strict=True)
        return [
            *[self._process(ref.cluster, fields) for ref, fields in processes],
            *[self._shared(number, value) for number, value in enumerate(state.shared)],
        ]

    def _rest(self, state: State) -> Any:
        network = list(map(self._envelope, self._system.network_semantics.contents(state.network)))
        if not self._in_queues:
            network.sort()
        return network, self._flat(state.faults), sorted(map(self._envelope, state.sent))

    def _shared(self, number: int, value: Any) -> Any:
        cached = self._shared_cache[number]
        if value not in cached:
            cached[value] = self._system.shape.fields[number].domain.code(value)
        return cached[value]

    def _process(self, cluster: str, values: Locals) -> Any:
        cached = self._field_cache.get((cluster, values))
        if cached is None:
            fields = self._system.shape.shapes[cluster].fields
            cached = [f.domain.code(v) for f, v in zip(fields, values, strict=True)]
            self._field_cache[cluster, values] = cached
        return cached

    def _envelope(self, one: Envelope) -> Any:
        cached = self._envelope_cache.get(one)
        if cached is None:
            kind, message = self._classes[type(one.message)]
            ends = (self._system.number(one.source), self._system.number(one.target))
            cached = self._envelope_cache[one] = (*ends, kind, message.code(one.message))
        return cached

    def _flat(self, value: Any) -> Any:
        """Convert fault state (budgets, sets of identities, partitions) to nested lists of integers."""
        if isinstance(value, Ref):
            return self._system.number(value)
        if isinstance(value, tuple):
            return [self._flat(v) for v in value]
        return sorted(self._flat(v) for v in value) if isinstance(value, frozenset) else value
