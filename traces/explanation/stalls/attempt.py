"""The attempt to recover as the moments of a trace."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ....checker.semantics import Envelope, System
from ....checker.semantics.network import NetworkSemantics, build_network_semantics
from ....checker.semantics.recovery.stall import Stall
from ....checker.semantics.recovery.system import Point, RecoverySystem
from ....models.language import Bag, Fifo
from ...moments import ASSUMED, Attempt, Moment


def build_attempt(recovery: RecoverySystem, start: Point, stall: Stall) -> Attempt:
    """Return the run of a stall, with the messages in flight in each state."""
    system = System(recovery.system.protocol, recovery.system.without)  # without the caches of the search
    network, node = _build_unlimited_network(system), start[0]
    held = network.send(network.empty(), _list_first_messages(recovery, start))
    moments = [Moment(ASSUMED, (), recovery.decode(node)._replace(network=held))]
    for move in stall.moves:
        step = move.step
        if step.envelope in network.deliverable(held):
            held = network.received(held, step.envelope)
        if step.process and move.disconnected:
            held = network.disconnected(held, step.process, [system.refs[number] for number in move.disconnected])
        sent = tuple(recovery.messages.value[message].envelope for message in move.sent)
        held = network.send(held, sent)
        node, _ = recovery.apply(node, (), move)
        moments.append(Moment(step, sent, recovery.decode(node)._replace(network=held)))
    return Attempt(system, tuple(moments))


def _build_unlimited_network(system: System) -> NetworkSemantics:
    """Return the protocol's network without its capacity, which does not apply to recovery."""
    network = type(system.protocol).network
    if isinstance(network, Bag | Fifo):
        network = replace(network, capacity=None)
    return build_network_semantics(network, system.key, system.shape.resolver.count)


def _list_first_messages(recovery: RecoverySystem, start: Point) -> Sequence[Envelope]:
    node, queue = start
    heard = recovery.heard_sets.messages(recovery.locals.value[node[-1]].heard)
    return [pending.envelope for pending in (*heard, *(recovery.messages.value[message] for message in queue))]
