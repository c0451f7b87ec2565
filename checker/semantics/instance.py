"""The processes, network and faults of a protocol instance, and the questions that a state can answer about them."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cached_property
from typing import Any

from ...models.language import Crash, MessageSet, ModelError, Protocol, Ref, RestoredDisk
from ...models.language.external import RESET, is_external
from ...models.language.faults import stateful_faults
from ...models.language.forwarding import FORWARDED
from .envelopes import EnvelopeIndex
from .facts import facts_of
from .faults import ByzantineSemantics, build_fault_semantics, validate_faults
from .inbox import NOBODY, Inbox, Senders, audible
from .network import build_network_semantics
from .shape import Shape
from .state import Envelope, State
from .steps import DUPLICATE, INTERRUPTED, Kind
from .views import View


class Instance:
    """The part of a `System` that takes no steps. Raises: `ModelError` for an invalid model or invalid bounds."""

    def __init__(self, protocol: Protocol) -> None:
        self.protocol = protocol
        self.shape = Shape(protocol)
        for action in (*self.shape.actions, *(a for process in self.shape.shapes.values() for a in process.actions)):
            action.require_enumerable()
        self.refs = self.shape.refs
        self._number = {ref: i for i, ref in enumerate(self.refs)}
        self._envelopes = EnvelopeIndex(self.shape)
        self.key = self._envelopes.key
        count = self.shape.resolver.count
        resets = {RESET} if is_external(protocol) else None
        self.network_semantics = build_network_semantics(type(protocol).network, self.key, count, resets)
        validate_faults(type(protocol), self.shape.members)
        if (self.shape.hears or self.shape.syncs) and not is_external(protocol):
            facts_of(type(protocol)).check(protocol.parameters)
        self.faults = stateful_faults(type(protocol))
        self.fault_semantics = tuple(
            build_fault_semantics(f, self.shape.members, count, self.shape.restart_choices) for f in self.faults
        )
        self._byzantine = [
            i for i, semantics in enumerate(self.fault_semantics) if isinstance(semantics, ByzantineSemantics)
        ]
        self._inboxes: tuple[State | None, dict[Ref[Any], Inbox]] = None, {}

    @cached_property
    def keeps_sent(self) -> bool:
        """Whether states record the message history. On a `MessageSet`, the network is that history."""
        model = type(self.protocol)
        return (
            not isinstance(model.network, MessageSet) and not is_external(self.protocol) and facts_of(model).calls_sent
        )

    def number(self, ref: Ref[Any]) -> int:
        """Return the index of a process in `State.processes`."""
        return self._number[ref]

    def is_down(self, state: State, ref: Ref[Any]) -> bool:
        """Return whether a process has crashed and stays down."""
        for number, fault in enumerate(self.fault_semantics):  # noqa: SIM110 - a generator takes twice as long
            if fault.down(state.faults[number], ref):
                return True
        return False

    def faulty(self, state: State) -> Senders:
        """Return the Byzantine processes."""
        if not self._byzantine:
            return NOBODY
        return NOBODY.union(*[state.faults[i][1] for i in self._byzantine])

    def takes_steps(self, state: State, ref: Ref[Any]) -> bool:
        """Return whether a process is neither down nor Byzantine."""
        return not self.is_down(state, ref) and ref not in self.faulty(state)

    def is_forged(self, state: State, envelope: Envelope) -> bool:
        """Return whether a message comes from a Byzantine process, and is therefore not stored."""
        return envelope.source in self.faulty(state)

    def _is_blocked(self, state: State, envelope: Envelope) -> bool:
        if self._byzantine and envelope.target in self.faulty(state):
            return True
        for number, fault in enumerate(self.fault_semantics):
            kept = state.faults[number]
            if fault.down(kept, envelope.target) or fault.blocks(kept, envelope):
                return True
        return False

    def deliverable(self, state: State) -> Sequence[Envelope]:
        """Return the stored messages that can be received next, without those that their receiver can only hear."""
        held, shapes = self.network_semantics.deliverable(state.network), self.shape.shapes
        if not self.shape.hears:
            return held
        return [e for e in held if type(e.message) in shapes[e.target.cluster].handlers]

    def stays(self, envelope: Envelope) -> bool:
        """Return whether a message stays in flight after delivery, because of the network or `keeps=True`."""
        if isinstance(type(self.protocol).network, MessageSet):
            return not self.network_semantics.is_consumed(envelope)
        return self.shape.shapes[envelope.target.cluster].handlers[type(envelope.message)].keeps

    def inbox(self, state: State, ref: Ref[Any]) -> Inbox | None:
        """Return what a process can hear, or None if the model does not call `heard`."""
        if not self.shape.hears:
            return None
        if self._inboxes[0] is not state:
            self._inboxes = state, {}
        known = self._inboxes[1]
        if ref not in known:
            known[ref] = Inbox(audible(self.network_semantics.contents(state.network), ref), self.faulty(state))
        return known[ref]

    def sent(self, state: State) -> frozenset[Envelope]:
        """Return every envelope sent so far. Raise `ModelError` if states do not record them."""
        if isinstance(type(self.protocol).network, MessageSet):
            return self.under_way(state)
        if not self.keeps_sent:
            raise _no_history_error(type(self.protocol))
        return state.sent

    def under_way(self, state: State) -> frozenset[Envelope]:
        """Return the distinct envelopes in flight."""
        return frozenset(self.network_semantics.contents(state.network))

    def new_view(self) -> View:
        """Return an empty view that can load any state of this system."""
        return View(self.shape, self.sent, self.under_way, self.is_down, self.faulty, self.inbox)

    def filled_view(self, state: State) -> View:
        """Return a new view of `state`."""
        view = self.new_view()
        view.load(state)
        return view

    def step_names(self) -> tuple[str, ...]:
        """Return the titles of all actions and handlers."""
        names, timing = [m.name for m in self.shape.actions], self.shape.timing
        if timing and timing.failure:
            names.remove(timing.failure)  # It is a fault.
        for cluster, shape in self.shape.shapes.items():
            names += [f"{cluster}.{name}" for name in shape.step_names()]
        return tuple(names)

    def titles(self) -> tuple[str, ...]:
        """Return every possible `Step.title`, including duplicates, losses and faults."""
        network = type(self.protocol).network
        names = *self.step_names(), *(f"{cluster}.{FORWARDED}" for cluster, _ in self.shape.facts.forwarded)
        copies = (
            [f"{name}{DUPLICATE}" for name in names]
            if self.network_semantics.kept(self.network_semantics.empty())
            else []
        )
        lost = ["lose"] if getattr(network, "loses", False) else []
        faults = [fault.title for i, fault in enumerate(self.faults) if i not in self._byzantine]
        if "partition" in faults:
            faults.append("heal")
        if RestoredDisk.title in faults:
            faults.append(Kind.BACKUP.value)
        if self.shape.timing and self.shape.timing.failure:
            faults.append(self.shape.timing.failure)
        syncing = tuple(f"{cluster}." for cluster in self.shape.facts.syncing if Crash.title in faults)
        interrupted = [f"{name}{INTERRUPTED}" for name in (*names, *copies) if name.startswith(syncing)]
        return tuple(dict.fromkeys([*names, *copies, *interrupted, *lost, *faults]))


def _no_history_error(model: type[Protocol]) -> ModelError:
    what = f"sent(...) is not available: the states of {model.__name__} do not record the messages sent"
    if compile_error := facts_of(model).error:
        because = f"the model does not compile: {compile_error}"
        return ModelError("no-history", what, because=because, instead="fix the errors that quorate check reports")
    because = "they do so only if a step, property or history method of the model calls sent(...)"
    return ModelError("no-history", what, because=because, instead="call it in a property, or use under_way(...)")
