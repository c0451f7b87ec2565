"""Conversion of the end of a witness to a `Trace` that can be drawn and replayed."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from contextlib import suppress
from typing import Any

from ..checker.semantics import (
    Cut,
    Envelope,
    Interruption,
    Kind,
    Outcome,
    OutOfDomainError,
    State,
    Step,
    StepFailed,
    System,
)
from ..checker.semantics.domains import NamedDomain
from ..checker.semantics.network import NetworkFull
from ..models.language import Bag, Crash, ModelError, Protocol, Ref
from ..models.language.arithmetic import names_in
from ..models.language.faults import byzantine_parameters
from ..traces import ASSUMED, Moment, Trace
from ..traces.stored.steps import get_restart_parameters, get_step_parameters
from .global_state import GlobalState
from .messages import Packet
from .steps import LocalMove
from .validator import LogValidator

MAX_LENGTH = 40

MAX_ELEMENTS = 2000
"""Maximum total size of the processes' collections, which a trace repeats in every state."""

MAX_BOUND = 4096
"""Largest parameter that is still raised to fit a trace. `System` enumerates action arguments up to the bounds."""


class _BoundExceeded(Exception):
    """The trace needs a larger value of the parameter `bound`."""

    def __init__(self, bound: str) -> None:
        super().__init__(bound)
        self.bound = bound


class _NotReplayable(Exception):
    """The move at `index` cannot be replayed from the assumed first state."""

    def __init__(self, index: int) -> None:
        super().__init__(index)
        self.index = index


def build_trace(validator: LogValidator) -> Trace | None:
    """Return the last moves before a rejection, under bounds that fit them; None if no such trace can be built.

    The trace starts in an assumed state whose network holds the earlier messages that these moves receive or hear.
    """
    state = (validator.mismatch.state if validator.mismatch else None) or validator.search.state
    if sum(len(v) for fields in state.processes for v in fields if isinstance(v, tuple | frozenset)) > MAX_ELEMENTS:
        return None
    suffix: list[tuple[GlobalState, LocalMove]] = []
    while state.previous and state.move and len(suffix) < MAX_LENGTH:
        suffix[:0] = [] if state.move.is_idle else [(state.previous, state.move)]
        state = state.previous
    with suppress(ModelError, OutOfDomainError):  # The model may not allow parameters that fit the log.
        protocol = _with_fault_budget(validator.shape.protocol, len(suffix))
        while suffix:
            try:
                system = System(protocol)
                moves = [move for _, move in suffix]
                first = _assumed_state(system, suffix[0][0], moves, _heard_earlier(validator, suffix), validator.faulty)
                return Trace(system, tuple(_replay(system, first, moves)))
            except _BoundExceeded as error:
                value = protocol.parameters.get(error.bound)
                if value is None or not 0 <= value <= MAX_BOUND or error.bound in byzantine_parameters(type(protocol)):
                    break
                protocol = protocol.with_parameters(**{error.bound: 2 * value + 1})
            except _NotReplayable as error:
                suffix = suffix[error.index + 1 :]
    return None


def _with_fault_budget(protocol: Protocol, count: int) -> Protocol:
    """Set the parameters that bound crashes and duplicates to `count`."""
    network = type(protocol).network
    bounds = [fault.times for fault in type(protocol).faults if isinstance(fault, Crash)]
    if isinstance(network, Bag):
        bounds.append(network.duplicates)
    names = {name for bound in bounds for name in names_in(bound)}.difference(type(protocol)._clusters)
    return protocol.with_parameters(**dict.fromkeys(names - byzantine_parameters(type(protocol)), count))


def _check_bounds(declared: Sequence[NamedDomain], values: Sequence[Any]) -> None:
    for field, value in zip(declared, values, strict=True):
        if (bound := field.domain.check(value)) is not None:
            raise _BoundExceeded(bound)


def _check_messages(system: System, packets: Iterable[Packet]) -> None:
    for packet in packets:
        _check_bounds([NamedDomain("", system.shape.resolver.record(type(packet.message)))], [packet.message])


def _replay(system: System, state: State, moves: Sequence[LocalMove]) -> list[Moment]:
    moments = [Moment(ASSUMED, (), state)]
    for index, move in enumerate(moves):
        step = _to_step(system, move, moves[index + 1 :])
        _check_bounds(get_step_parameters(system, step), step.arguments if step.envelope is None else ())
        _check_bounds(get_restart_parameters(system, move.who, not move.call.restart), move.call.restart)
        if move.call.packet is not None:
            _check_messages(system, [move.call.packet])
        try:
            outcome = system.take(state, step)
        except StepFailed as error:
            raise _NotReplayable(index) from error
        if isinstance(outcome, Cut):
            raise _BoundExceeded(outcome.bound)
        if outcome is None or outcome.state.processes[system.number(move.who)] != move.fields:
            raise _NotReplayable(index)
        state = outcome.state
        moments.append(Moment(step, outcome.sent, state))
    return moments


def _heard_earlier(validator: LogValidator, suffix: Sequence[tuple[GlobalState, LocalMove]]) -> list[Packet]:
    """Return the packets that the moves hear and that were sent before the first of them."""
    heard, first = list[Packet](), suffix[0][0].network
    for before, move in suffix:
        if not move.hears:
            continue

        def is_sent(packet: Packet, before: GlobalState = before) -> bool:
            if first.was_sent(packet):
                heard.append(packet)
            return before.network.was_sent(packet)

        validator.processes[move.who].executor.is_enabled(move.call, is_sent)
    return heard


def _assumed_state(
    system: System, start: GlobalState, moves: Sequence[LocalMove], heard: list[Packet], faulty: frozenset[Ref[Any]]
) -> State:
    starts = (outcome for step, outcome in system.attempts(None) if step.faulty == faulty)
    initial = next((outcome.state for outcome in starts if isinstance(outcome, Outcome)), None)
    if initial is None:
        raise _NotReplayable(len(moves))
    for who, fields in zip(system.refs, start.processes, strict=True):
        _check_bounds(system.shape.shapes[who.cluster].fields, fields)
    earlier = [packet for packet in dict.fromkeys([*_sent_earlier(moves), *heard]) if packet.source not in faulty]
    _check_messages(system, earlier)
    try:
        network = system.network_semantics.send(
            initial.network, [Envelope(p.source, p.target, p.message) for p in earlier]
        )
    except NetworkFull as error:
        raise _BoundExceeded(error.bound) from error
    return initial._replace(processes=start.processes, network=network)


def _sent_earlier(moves: Sequence[LocalMove]) -> list[Packet]:
    sent: set[Packet] = set()
    earlier: dict[Packet, None] = {}
    for move in moves:
        if move.call.packet is not None and move.call.packet not in sent:
            earlier[move.call.packet] = None
        sent.update(move.sent)
    return list(earlier)


def _to_step(system: System, move: LocalMove, later: Sequence[LocalMove]) -> Step:
    call = move.call
    if call.fault is None:
        return _to_whole_step(system, move, later)
    if call.interrupts is None:
        return move.to_fault_step()
    fault = system.faults.index(call.fault)
    crash = Interruption(call.interrupts.sync, fault, call.restart, call.interrupts.unsent)
    return _to_whole_step(system, move, later)._replace(crash=crash)


def _to_whole_step(system: System, move: LocalMove, later: Sequence[LocalMove]) -> Step:
    call, packet = move.call, move.call.packet
    if packet is None:
        return Step(Kind.ACTION, call.method, move.who, call.arguments)
    # A message that is received again before it is resent must stay in the network.
    envelope = Envelope(packet.source, packet.target, packet.message)
    next_use = next((other for other in later if other.call.packet is packet or packet in other.sent), None)
    repeated = next_use is not None and next_use.call.packet is packet and not system.stays(envelope)
    duplicates = repeated and isinstance(type(system.protocol).network, Bag) and packet not in move.sent
    return Step(Kind.DUPLICATE if duplicates else Kind.RECEIVE, call.method, move.who, call.arguments, envelope)
