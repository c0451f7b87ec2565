"""Present a state as the protocol and process objects that model methods run on."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from functools import partial
from typing import Any

from ...models.language import Cluster, Process, Protocol, Ref
from ...models.language.forwarding import forwarding_guards
from ...models.language.hints import expand_aliases
from ...models.language.process import ProcessContext, Where
from ...models.language.quorums import countable_clusters
from .domains import IdentityDomain, NamedDomain, require_enumerable
from .filled_domains import FilledDomains
from .inbox import Inbox
from .lazy_copies import LazyCopies
from .mutable import Converter, freezing, thawing
from .network import FifoSemantics
from .shape import Shape
from .state import Envelope, Locals, State
from .timers.runtime import add_timers


class _LazyEnvelopes:
    """The envelopes that a query returns at the time of each iteration."""

    def __init__(self, query: Callable[[], frozenset[Envelope]]) -> None:
        self._query = query

    def __iter__(self) -> Iterator[Envelope]:
        return iter(self._query())


class View:
    """A protocol object and its process objects, loaded with one state at a time.

    The objects are reused for the next state, so keep only the values read from them.
    """

    def __init__(
        self,
        shape: Shape,
        sent: Callable[[State], frozenset[Envelope]],
        under_way: Callable[[State], frozenset[Envelope]],
        is_down: Callable[[State, Ref[Any]], bool] | None = None,
        faulty: Callable[[State], frozenset[Ref[Any]]] | None = None,
        inbox: Callable[[State, Ref[Any]], Inbox | None] | None = None,
    ) -> None:
        self._is_down = is_down
        self._faulty = faulty
        self._inbox = inbox
        self._shape = shape
        self._sent = sent
        self._under_way = under_way
        self._converter = shape.converters[""]
        self._converters = [shape.converters[ref.cluster] for ref in shape.refs]
        self._shown: State | None = None
        self._domains: dict[object, tuple[Any, ...]] = {}
        self._names = tuple(f.name for f in shape.fields)
        self._countable = countable_clusters(shape.classes)
        self._filled_domain = FilledDomains(shape).find
        self.processes = [self._process(i) for i in range(len(shape.refs))]
        self._process_names = [tuple(f.name for f in shape.shapes[r.cluster].fields) for r in shape.refs]
        self._lent: State | None = None
        self._loaded: list[Locals | None] = [None] * len(shape.refs)
        self._processes_loaded: tuple[Locals, ...] | None = None
        self.protocol = self._protocol()
        self._copies = LazyCopies(self.protocol, shape.fields, self._converter)
        self.timers = add_timers(shape.timing, self.protocol, self.processes) if shape.timing else []

    def _thawed(self, envelopes: frozenset[Envelope]) -> frozenset[Envelope]:
        converter = self._shape.message_converter
        if not converter.is_needed:
            return envelopes
        return frozenset(envelope._replace(message=converter.thaw_hashable(envelope.message)) for envelope in envelopes)

    def _process(self, number: int) -> Process:
        ref = self._shape.refs[number]
        process = object.__new__(self._shape.classes[ref.cluster])
        cluster = frozenset(r for r in self._shape.refs if r.cluster == ref.cluster)
        process._seat = ProcessContext(ref, cluster, self._shape.members, self._shape.protocol.parameters)
        process._seat.countable = self._countable
        process._seat.is_down = partial(self._is_shown_down, ref)
        process._seat.is_faulty = partial(self._is_shown_faulty, ref)
        disk = self._shape.shapes[ref.cluster].disk
        process._seat.lost_writes, process._seat.can_lose_writes = disk.lost_writes, disk.can_lose_writes
        process._seat.forward = self._forward
        vars(process)["_fill_map"] = partial(_fill_map, self._shape.shapes[ref.cluster].fields)
        vars(process)["_filled_domain"] = self._filled_domain
        if self._inbox:
            process._seat.hear = partial(self._hear_shown, ref)
        return process

    def _forward(self, process: Process, m: object, author: Ref[Any]) -> None:
        for guard in forwarding_guards(type(process)):
            guard(process, m, author)
        handler = self._shape.shapes[process.id.cluster].handlers[type(m)]
        arguments = (m, author) if handler.wants_sender else (m,)
        getattr(process, handler.name)(*arguments)

    def _is_shown_faulty(self, ref: Ref[Any]) -> bool:
        return self._shown is not None and self._faulty is not None and ref in self._faulty(self._shown)

    def _hear_shown(self, ref: Ref[Any], kind: type, message: Any, where: Where | None) -> frozenset[Ref[Any]]:
        inbox = self._inbox(self._shown, ref) if self._inbox and self._shown else None
        return (inbox or Inbox()).hear(self._shape)(kind, message, where)

    def _is_shown_down(self, ref: Ref[Any]) -> bool:
        return self._shown is not None and self._is_down is not None and self._is_down(self._shown, ref)

    def _protocol(self) -> Protocol:
        protocol = object.__new__(type(self._shape.protocol))
        vars(protocol).update(vars(self._shape.protocol))
        for name in self._shape.classes:
            ours = [p for p, r in zip(self.processes, self._shape.refs, strict=True) if r.cluster == name]
            setattr(protocol, name, Cluster(ours))
        protocol._domain = self._domain
        vars(protocol)["_sent"] = _LazyEnvelopes(self._history)
        protocol._held = self._held
        vars(protocol)["_fill_map"] = partial(_fill_map, self._shape.fields)
        vars(protocol)["_filled_domain"] = self._filled_domain
        return protocol

    def _history(self) -> frozenset[Envelope]:
        """Compute the messages sent on demand, since that fails if states do not record them."""
        return frozenset() if self._shown is None else self._thawed(self._sent(self._shown))

    def _held(self, skip: int) -> frozenset[Envelope]:
        """Compute the messages in flight on demand, since few properties read them."""
        if self._shown is None:
            return frozenset()
        state = self._shown._replace(network=FifoSemantics.behind(self._shown.network, skip)) if skip else self._shown
        return self._thawed(self._under_way(state))

    def _domain(self, of: Any) -> tuple[Any, ...]:
        known = self._domains.get(of)
        if known is None:
            hint = expand_aliases(of)
            process = isinstance(hint, type) and issubclass(hint, Process)
            domain = IdentityDomain(self._shape.members(hint)) if process else self._shape.resolver.domain(hint)
            known = tuple(require_enumerable(domain, f"the items of self.domain(...) (each {domain})").values())
            self._domains[of] = known
        return known

    def load(self, state: State) -> Protocol:
        """Load a state and return the protocol object."""
        self.load_shared(state)
        self._load_processes(state)
        return self.protocol

    def _load_processes(self, state: State) -> None:
        if state.processes is self._processes_loaded:
            return
        self._processes_loaded = None
        loaded = self._loaded
        for number, fields in enumerate(state.processes):
            # Neighbouring states share the fields of most processes.
            if loaded[number] is not fields:
                self._fill(number, fields)
                if self.timers:
                    self._show_timers(number)
        self._processes_loaded = state.processes

    def _show_timers(self, number: int) -> None:
        for timer in self.timers[number]:
            if timer.read(timer.field.name) is not None:
                timer.write(timer)

    def lend_protocol(self, state: State) -> Protocol:
        """Return the protocol object for a step that may modify it, reloading the state only if necessary."""
        if self._converter.is_needed:
            self._load_processes(state)
            self._copies.lend(state.shared)
            self._shown = self._lent = state
        elif self._lent is not state or self.shared() != state.shared:
            self.load(state)
            self._lent = state
        return self.protocol

    def lend_all(self, state: State) -> Protocol:
        """Load a state and return the protocol object, for a step that may modify the processes too."""
        self.load_shared(state)
        for number, fields in enumerate(state.processes):
            self.lend(number, fields)
        return self.protocol

    def load_shared(self, state: State) -> Protocol:
        """Load only the protocol's own fields."""
        self._lent = None
        if self._names:
            _assign(self.protocol, self._names, self._converter, state.shared)
        self._shown = state
        return self.protocol

    def _fill(self, number: int, fields: Locals) -> None:
        _assign(self.processes[number], self._process_names[number], self._converters[number], fields)
        self._loaded[number] = fields

    def lend(self, number: int, fields: Locals) -> Process:
        """Load and return one process object for a step that may modify it."""
        self._fill(number, fields)
        self._lent = self._processes_loaded = self._loaded[number] = None
        return self.processes[number]

    def shared(self) -> Locals:
        """Return the current values of the protocol's fields."""
        if self._lent is not None and self._converter.is_needed:
            return self._copies.collect()
        return _read(self.protocol, self._names, self._converter)

    def locals(self, number: int) -> Locals:
        """Return the current values of a process's fields."""
        return _read(self.processes[number], self._process_names[number], self._converters[number])


def _fill_map(fields: Sequence[NamedDomain], name: str, default: object) -> object:
    """Return the value of `every(...)` for a field. Each key gets its own copy of a list, set or dict."""
    domain = next(field.domain for field in fields if field.name == name)
    return thawing(domain, maps=True)(freezing(domain)(domain.complete(default)))


def _assign(owner: object, names: tuple[str, ...], converter: Converter, fields: Locals) -> None:
    assert len(fields) == len(names)
    if converter.is_needed:
        fields = converter.thaw(fields)
    owner.__dict__.update(zip(names, fields))  # noqa: B905 - the keyword would make this a third slower


def _read(owner: object, names: tuple[str, ...], converter: Converter) -> Locals:
    fields = tuple(map(owner.__dict__.__getitem__, names))
    return converter.freeze(fields) if converter.is_needed else fields
