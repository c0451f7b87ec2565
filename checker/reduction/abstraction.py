"""Abstract a protocol's network to an unbounded one, and concretise the counterexamples found there."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from itertools import pairwise

from ...models.language import Bag, Fifo, MessageSet, Protocol
from ...models.language.arithmetic import evaluate_bound
from ...models.language.decorators import MethodRole, methods_with_role
from ...models.language.domains import Bound
from ...models.language.faults import byzantine_parameters
from ...models.language.protocol import as_instance_of, try_parameters
from ...traces import Moment, Trace
from ...traces.replaying.network_usage import needed_capacity
from ...traces.replaying.partial_replay import PartialReplayer
from ...traces.replaying.verify import retake
from ..core import SelfCheckFailed, verify_and_explain
from ..core.reduction.send_only import ends_in_violation
from ..semantics import Envelope, Kind, Outcome, State, Step, StepFailed, System
from ..semantics.network import NetworkSemantics, StandIn, build_network_semantics
from .queues import follow_on_queues
from .resends import REPLAYABLE_KINDS, insert_resends


def abstract_network(protocol: Protocol, consumed: frozenset[str] = frozenset()) -> Protocol | None:
    """Return the protocol on a `MessageSet`, which over-approximates its own network.

    A delivery removes a message of the `consumed` classes, which must be among the `consumable_classes`. Return None if
    a history method or step invariant could observe the loss steps that the abstraction removes.
    """
    cls, network = type(protocol), type(protocol).network
    if isinstance(network, MessageSet):
        return protocol
    if network.loses and _observes_steps(cls):
        return None
    if isinstance(network, Bag) and not consumed:
        return cls.with_network(MessageSet())(**protocol.parameters)
    merges = isinstance(network, Bag) and network.copies == 1
    return cls.with_network(StandIn(consumed, merges))(**protocol.parameters)


def _observes_steps(cls: type[Protocol]) -> bool:
    return bool(
        cls.step_invariants
        or methods_with_role(cls, MethodRole.STEP_INVARIANT)
        or methods_with_role(cls, MethodRole.HISTORY)
    )


def concretise_trace(trace: Trace, protocol: Protocol) -> Trace | None:
    """Convert an abstract trace to a trace of `protocol`, with the smallest message bounds that allow it.

    Parameters that bound messages are raised as needed and never lowered. Return None if a bound is too low and cannot
    be raised (another trace to the violation may still fit), or if the violation depends on a received message staying
    in flight.

    Raises: `SelfCheckFailed` if the steps are not enabled in `protocol`.
    """
    network = type(protocol).network
    if not isinstance(network, Bag):
        if not isinstance(network, MessageSet):
            return None
        if trace.system.protocol.parameters == protocol.parameters:
            return trace
        return verify_and_explain(_replay_steps(trace, System(protocol), (moment.step for moment in trace.moments)))
    system = System(protocol)
    steps, needs = _bag_steps_and_bounds(trace, system, network)
    short = {bound: least for bound, least in needs if system.shape.resolver.count(bound)[0] < least}
    if not short:
        taken = _replay_steps(trace, system, steps)
        # A property that reads the network may be violated only because a received message stayed in it.
        return verify_and_explain(taken) if ends_in_violation(taken) else None
    wider = _raise_bounds(protocol, short)
    return None if wider is None else concretise_trace(trace, wider)


def fit_trace(trace: Trace, protocol: Protocol) -> Trace | None:
    """Concretise a trace, if need be with a higher literal capacity, and with resends or nothing for its duplicates.

    Return None if the violation needs more duplicates or another order than the network allows. Raises: as
    `concretise_trace`.
    """
    fitted, network = _fit_without_resends(trace, protocol), type(protocol).network
    if fitted is not None or isinstance(network, MessageSet):
        return fitted
    bag = network if isinstance(network, Bag) else Bag()
    resent = insert_resends(trace, partial(_list_duplicates, System(protocol), bag))
    return None if resent is trace else _fit_without_resends(resent, protocol)


def _list_duplicates(system: System, network: Bag, trace: Trace) -> list[int]:
    steps, _ = _bag_steps_and_bounds(trace, system, network)
    return [number for number, step in enumerate(steps) if step.kind is Kind.DUPLICATE]


def _fit_without_resends(trace: Trace, protocol: Protocol) -> Trace | None:
    if (exact := concretise_trace(trace, protocol)) is not None:
        return exact
    network = type(protocol).network
    if isinstance(network, Fifo):
        return _fit_to_queues(trace, protocol, network)
    if not isinstance(network, Bag):
        return None
    roomy = with_capacity(protocol, count_in_flight(trace, protocol))
    if (exact := concretise_trace(trace, roomy)) is not None or trace.kind not in REPLAYABLE_KINDS:
        return exact
    loose = concretise_trace(trace, _on_network(protocol, replace(network, capacity=None, duplicates=trace.length)))
    own = System(_on_network(protocol, replace(network, capacity=None)), trace.system.without)
    if loose:
        for variant in _shorter_variants(loose):
            steps = [moment.step for moment in variant.moments]
            once = (step._replace(kind=Kind.RECEIVE) if step.kind is Kind.DUPLICATE else step for step in steps)
            if found := PartialReplayer(own, variant).take(variant, once):
                system = System(with_capacity(protocol, needed_capacity(found)), trace.system.without)
                fitted = PartialReplayer(system, found).follow(found)
                return fitted and verify_and_explain(fitted)
    return None


def _fit_to_queues(trace: Trace, protocol: Protocol, network: Fifo) -> Trace | None:
    unlimited = protocol if network.capacity is None else _on_network(protocol, replace(network, capacity=None))
    found = follow_on_queues(trace, System(unlimited, trace.system.without))
    if found is None:
        return None
    return verify_and_explain(replace(found, system=System(with_capacity(protocol, needed_capacity(found)))))


def without_consumption(trace: Trace, protocol: Protocol) -> Trace:
    """Take the steps of an abstract trace on the first level of the unbounded network, which a trace file can name."""
    if not isinstance(type(trace.system.protocol).network, StandIn):
        return trace
    repeating = abstract_network(protocol)
    assert repeating is not None
    return verify_and_explain(_replay_steps(trace, System(repeating), (moment.step for moment in trace.moments)))


def _shorter_variants(trace: Trace) -> Iterator[Trace]:
    """Yield a counterexample, and then again after each step that can be deleted from it."""
    yield trace
    replayer, before = PartialReplayer(trace.system, trace), None
    while before is not trace:
        before = trace
        for number in range(trace.length, 0, -1):
            if number <= trace.length and (shorter := replayer.follow(trace, [number])):
                yield (trace := shorter)


def count_in_flight(trace: Trace, protocol: Protocol) -> int:
    """Return the most messages that an abstract trace has in flight on a `Bag` with a capacity, or else 0."""
    network = type(protocol).network
    if not isinstance(network, Bag) or network.capacity is None:
        return 0
    system = System(protocol)
    unbounded = replace(network, duplicates=trace.length, capacity=None)
    bag = build_network_semantics(unbounded, system.key, system.shape.resolver.count)
    return max(held for _, held in _replay_in_bag(trace, system, bag))


def with_capacity(protocol: Protocol, least: int) -> Protocol:
    """Return the protocol with room for that many messages: by raising its parameter, or else on another network."""
    network = type(protocol).network
    if isinstance(network, MessageSet) or network.capacity is None:
        return protocol
    if evaluate_bound(str(network.capacity), protocol.parameters) >= least:
        return protocol
    return _raise_bounds(protocol, {network.capacity: least}) or _on_network(protocol, replace(network, capacity=least))


def _on_network(protocol: Protocol, network: Bag | Fifo) -> Protocol:
    return as_instance_of(type(protocol).with_network(network), protocol)


def _bag_steps_and_bounds(
    trace: Trace, system: System, network: Bag
) -> tuple[Sequence[Step], Iterable[tuple[Bound, int]]]:
    """Return the equivalent steps on a `Bag`, and the minimum value that they need for each bound."""
    unbounded = replace(network, duplicates=trace.length, capacity=None)
    bag = build_network_semantics(unbounded, system.key, system.shape.resolver.count)
    steps, in_flight = zip(*_replay_in_bag(trace, system, bag), strict=True)
    duplicates = sum(step.kind is Kind.DUPLICATE for step in steps)
    capacity = [] if network.capacity is None else [(network.capacity, max(in_flight))]
    return steps, [(network.duplicates, duplicates), *capacity]


def _replay_in_bag(trace: Trace, system: System, bag: NetworkSemantics) -> Iterator[tuple[Step, int]]:
    """Yield each step with the number of messages in flight after it.

    A message is duplicated only when its last copy is received and needed again. This minimises both the duplicates and
    the messages in flight.
    """
    held, faulty = bag.empty(), trace.moments[0].step.faulty
    for number, (step, sent) in enumerate((moment.step, moment.sent) for moment in trace.moments):
        if step.envelope is not None and step.envelope.source not in faulty and not system.stays(step.envelope):
            keeps = _keeps_copy(trace.moments[number:], Counter(bag.contents(held)))
            held = bag.kept(held) if keeps else bag.received(held, step.envelope)
            step = step._replace(kind=Kind.DUPLICATE if keeps else Kind.RECEIVE)
        held = bag.send(held, sent)
        yield step, len(list(bag.contents(held)))


def _keeps_copy(moments: Sequence[Moment], in_flight: Mapping[Envelope, int]) -> bool:
    """Return whether the first step consumes the last copy of a message that is received again before a resend."""
    envelope = moments[0].step.envelope
    if envelope is None or in_flight[envelope] > 1:
        return False
    for before, moment in pairwise(moments):
        if envelope in before.sent:
            return False
        if moment.step.envelope == envelope:
            return True
    return False


def _raise_bounds(protocol: Protocol, short: Mapping[Bound, int]) -> Protocol | None:
    """Return the protocol with raised bounds, or None if they are not parameters or the values are invalid."""
    raisable = protocol._defaults.keys() - byzantine_parameters(type(protocol))
    raised = {bound: least for bound, least in short.items() if isinstance(bound, str) and bound in raisable}
    return try_parameters(protocol, raised) if raised else None


def _replay_steps(trace: Trace, system: System, steps: Iterable[Step]) -> Trace:
    """Replay `steps` on `system`, following the states of `trace`. Raise `SelfCheckFailed` if one is disabled."""
    moments: list[Moment] = []
    pairs = zip(system.fault_semantics, trace.system.fault_semantics, strict=True)
    added = [ours.fresh()[0] - theirs.fresh()[0] for ours, theirs in pairs]  # The fault budgets may differ.
    for step, moment in zip(steps, trace.moments, strict=True):
        found = moment.state
        if found is not None:
            found = found._replace(
                faults=tuple((n + more, of) for (n, of), more in zip(found.faults, added, strict=True))
            )
        moments.append(_replay_step(system, moments[-1].state if moments else None, step, found))
    return replace(trace, system=system, moments=tuple(moments), why=())


def _replay_step(system: System, before: State | None, step: Step, found: State | None) -> Moment:
    def is_found(state: State) -> bool:
        return found is not None and state._replace(network=found.network, sent=found.sent) == found

    try:
        tried = retake(system, before, step, is_found)
    except StepFailed:
        return Moment(step, (), None)
    if not isinstance(tried, Outcome):
        raise SelfCheckFailed(f"{step.name} is enabled on the unbounded network but not in the concretised trace")
    return Moment.of(step, tried)
