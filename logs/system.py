"""The global rules that a local move must obey: delivery, crash limits, durability and properties."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ..models.language import Crash, ModelError, Ref
from ..models.semantics import Outcome, System
from ..models.semantics.shape import Shape
from ..models.semantics.state import Locals
from .formatting import format_message
from .global_state import GlobalState, Mismatch
from .messages import Packet
from .monitor import PropertyMonitor
from .network import LogNetwork, NetworkState, literal_limit
from .steps import LocalMove, Timestamp

Successors = Iterator[GlobalState | Mismatch]


class LogSystem:
    """Applies local moves to global states. Properties are checked while `monitor` is set.

    `order_matters` becomes true once a move could discard messages, which depends on how processes interleave.
    """

    def __init__(self, shape: Shape, network: LogNetwork, monitor: PropertyMonitor | None) -> None:
        self.network = network
        self.monitor = monitor
        self.order_matters = False
        self.index = {who: number for number, who in enumerate(shape.refs)}
        self._shape = shape
        self._crash_limits: dict[Crash, float] = {}
        for fault in type(shape.protocol).faults:
            if isinstance(fault, Crash):
                self._crash_limits[fault] = self._crash_limits.get(fault, 0) + literal_limit(fault.times, shape)

    def initial_state(self) -> GlobalState:
        """Return the model's first initial state. Raises `ModelError` if there is none."""
        shape = self._shape
        shared = shape.initial
        if shape.initials:
            outcome = next(
                (each for _, each in System(shape.protocol).attempts(None) if isinstance(each, Outcome)), None
            )
            if outcome is None:
                raise ModelError("failed-model", "the model has no initial state", instead="fix its @initial methods")
            shared = outcome.state.shared
        return GlobalState(tuple(shape.shapes[who.cluster].initial for who in shape.refs), shared, NetworkState({}))

    def start(self, base: GlobalState, overrides: Mapping[Ref[Any], Locals]) -> GlobalState | Mismatch:
        """Replace the fields of some processes, and check the resulting start state."""
        processes = tuple(overrides.get(who, base.processes[number]) for who, number in self.index.items())
        state = GlobalState(processes, base.shared, base.network, base.crashes)
        if self.monitor is None:
            return state
        changed = processes != base.processes
        self.monitor.partial_history |= changed
        return self.monitor.check(base if changed else None, state) or state

    def run(self, state: GlobalState, moves: Sequence[LocalMove], replaying: bool = False) -> Successors:
        """Yield the states that a sequence of moves can lead to, and a mismatch for each branch that fails."""
        stack = [(state, 0)]
        while stack:
            state, done = stack.pop()
            if done == len(moves):
                yield state
                continue
            move = moves[done]
            # A replayed execution no longer contains the moves that its crashes lost.
            lost_from = None if replaying else move.call.lost_from
            results = self._apply(state, move) if lost_from is None else self._roll_back(state, move, lost_from)
            for result in reversed(list(results)):
                if isinstance(result, Mismatch):
                    yield result
                else:
                    stack.append((result, done + 1))

    def successors(self, state: GlobalState, moves: Sequence[LocalMove]) -> Iterable[GlobalState | Mismatch]:
        """Return what `run` yields, with less overhead for the usual single move."""
        return self._apply(state, moves[0]) if len(moves) == 1 and not moves[0].call.fault else self.run(state, moves)

    def _apply(self, state: GlobalState, move: LocalMove) -> Successors:
        packet, fault, crashes = move.call.packet, move.call.fault, state.crashes
        if fault is not None and (limit := self._crash_limits[fault]) < float("inf"):
            crashes += (fault,)
            if crashes.count(fault) > limit:
                yield Mismatch("fault", f"the model limits the fault {fault.title} to {limit} per run")
                return
        networks = [state.network] if packet is None else list(self.network.deliver(state.network, packet))
        if packet is not None and not networks:
            yield self._undeliverable(state, packet)
        number = self.index[move.who]
        processes = (*state.processes[:number], move.fields, *state.processes[number + 1 :])
        for network in networks:
            after = GlobalState(processes, state.shared, self.network.send(network, move), crashes, state, move)
            if move.disconnected or (after.network.discarded and self.network.consumes):
                self.order_matters = True
            yield (self.monitor.check(state, after) if self.monitor else None) or after

    def _undeliverable(self, state: GlobalState, packet: Packet) -> Mismatch:
        network = type(self._shape.protocol).network
        if not state.network.was_sent(packet):
            reason = "was not sent in any execution that matches the other lines"
        elif packet in self.network.in_flight(state.network, type(packet.message)):
            reason = f"overtakes an earlier message, which {network} forbids"
        else:
            reason = f"is no longer in flight in {network}"
        is_unsure = self.network.forgotten and state.network.was_sent(packet)
        doubt = "the message may be one of the undelivered ones that a live run has dropped" if is_unsure else ""
        text = f"{format_message(packet.message)} from {packet.source!r} {reason}"
        return Mismatch("delivery", text, packet=packet, doubt=doubt)

    def _roll_back(self, state: GlobalState, crash: LocalMove, lost_from: Timestamp) -> Successors:
        """Replay the execution without the moves that a crash loses.

        Durable fields survive every crash of the model. A lost write is therefore valid only if the execution is also
        possible without it: in particular, no other process may have received a message that the lost moves sent.
        """
        moves = [crash]
        while state.move is not None and state.previous is not None:
            move, state = state.move, state.previous
            if move.time == lost_from:
                break
            if move.who is not crash.who:
                moves.append(move)
        else:
            doubt = "the lost steps are too far back to be undone"
            yield Mismatch("lost-write", f"{crash.who!r} loses unsaved steps in a crash", doubt=doubt)
            return
        for result in self.run(state, moves[::-1], replaying=True):
            if isinstance(result, Mismatch) and result.packet is not None:
                received = f"{result.packet.target!r} received {format_message(result.packet.message)}"
                text = f"{crash.who!r} lost unsaved steps in a crash, but {received}, which depends on them"
                yield Mismatch("lost-write", text, doubt=result.doubt)
            else:
                yield result
