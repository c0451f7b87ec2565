"""The global rules that a local move must obey: delivery, `heard` guards, fault limits, durability and properties."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import cached_property
from typing import Any

from ..checker.semantics import Outcome, System
from ..checker.semantics.shape import Shape
from ..checker.semantics.state import Locals
from ..models.language import Crash, ModelError, Ref, RestoredDisk
from .budget import OverBudget
from .execution import ProcessExecutor
from .formatting import format_call, format_message
from .global_state import GlobalState, Mismatch
from .limits import SearchLimitError
from .messages import MessageIndex, Packet
from .monitor import PropertyMonitor
from .network import LogNetwork, NetworkState, literal_limit
from .steps import LocalMove, Timestamp
from .tracking import TrackingView

Successors = Iterator[GlobalState | Mismatch]


class LogSystem:
    """Applies local moves to global states. Properties are checked while `monitor` is set.

    `order_matters` becomes true once a move could discard messages or has a condition on the whole state, both of which
    depend on how processes interleave.
    """

    def __init__(
        self,
        shape: Shape,
        network: LogNetwork,
        monitor: PropertyMonitor | None,
        messages: MessageIndex,
        executors: Mapping[Ref[Any], ProcessExecutor],
    ) -> None:
        self._messages = messages
        self._executors = executors
        self.network = network
        self.monitor = monitor
        self.order_matters = False
        self.index = {who: number for number, who in enumerate(shape.refs)}
        self._shape = shape
        self._crash_limits: dict[Crash, float] = {}
        for fault in type(shape.protocol).faults:
            if isinstance(fault, Crash):
                self._crash_limits[fault] = self._crash_limits.get(fault, 0) + literal_limit(fault.times, shape)

    def initial_states(self) -> list[GlobalState]:
        """Return the model's first initial state for each way to start its processes. Raises `ModelError` if none."""
        shape = self._shape
        if not shape.initials:
            defaults = tuple(shape.shapes[who.cluster].initial for who in shape.refs)
            return [GlobalState(defaults, shape.initial, NetworkState({}))]
        states: dict[tuple[Locals, ...], GlobalState] = {}
        for step, tried in System(shape.protocol).attempts(None):
            if step.faulty == self._messages.faulty and isinstance(tried, Outcome):
                processes = tried.state.processes
                states.setdefault(processes, GlobalState(processes, tried.state.shared, NetworkState({})))
        if not states:
            raise ModelError("failed-model", "the model has no initial state", instead="fix its @initial methods")
        return list(states.values())

    def start(self, base: GlobalState, overrides: Mapping[Ref[Any], Locals]) -> GlobalState | Mismatch:
        """Replace the fields of some processes, and check the resulting start state."""
        processes = tuple(overrides.get(who, base.processes[number]) for who, number in self.index.items())
        state = GlobalState(processes, base.shared, base.network, base.crashes, down=base.down)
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
        down = state.down
        if fault is not None:
            limit, is_restore = self._crash_limits[fault], isinstance(fault, RestoredDisk) and not move.call.backs_up
            if limit < float("inf") and not is_restore:
                crashes += (fault,)
            if fault.stays_down:
                down |= {move.who}
            if crashes.count(fault) > limit:
                yield Mismatch("fault", f"the model limits the fault {fault.title} to {limit} per run")
                return
            if fault.condition and not move.call.backs_up and not self._allows(fault.condition, state, move.who):
                yield Mismatch("fault", f"the condition {fault.condition} of the fault {fault.title} is false")
                return
        if not self.is_heard(state, move):
            call = format_call(move.call.method, move.call.arguments)
            yield Mismatch("step", f"{move.who!r} {call} has not heard enough in any execution that matches the log")
            return
        if packet is not None and packet.source in self._messages.faulty:
            packet = None
        networks = [state.network] if packet is None else list(self.network.deliver(state.network, packet))
        if packet is not None and not networks:
            yield self._undeliverable(state, packet)
        number = self.index[move.who]
        processes = (*state.processes[:number], move.fields, *state.processes[number + 1 :])
        for network in networks:
            after = GlobalState(processes, state.shared, self.network.send(network, move), crashes, state, move, down)
            if move.disconnected or (after.network.discarded and self.network.consumes):
                self.order_matters = True
            yield (self.monitor.check(state, after) if self.monitor and not move.is_idle else None) or after

    def is_heard(self, state: GlobalState, move: LocalMove) -> bool:
        """Return whether the messages sent in a state satisfy the `heard` guards of a move."""
        return not move.hears or self._executors[move.who].is_enabled(move.call, state.network.was_sent)

    @cached_property
    def _view(self) -> TrackingView:
        return TrackingView(self._shape, self.network, self._messages)

    def _allows(self, condition: str, state: GlobalState, who: Ref[Any]) -> bool:
        """Evaluate the condition of a fault. Raises `SearchLimitError` if the log does not determine it."""
        view, self.order_matters = self._view, True
        view.reset()
        view.show(state)
        with suppress(OverBudget):
            is_allowed = bool(getattr(view.protocol, condition)(view.processes[self.index[who]]))
            is_whole = self.monitor is not None and not self.monitor.partial_history and not view.saw_part_of_network
            if is_whole or not view.has_read_history:
                return is_allowed
        raise SearchLimitError(
            f"the fault condition {condition} depends on protocol fields or messages that the log does not determine",
            "log the run from its start, and use --every-state",
        )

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
        A crash that interrupts a move takes its place, with the effects of the part that ran.
        """
        moves = [crash]
        while state.move is not None and state.previous is not None:
            move, state = state.move, state.previous
            if move.time == lost_from:
                moves = [*moves[1:], _interrupt(move, crash)] if crash.call.interrupts else moves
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
            elif isinstance(result, Mismatch) and result.code == "step":
                yield Mismatch(
                    "lost-write", f"{crash.who!r} lost unsaved steps in a crash, without which {result.message}"
                )
            else:
                yield result


def _interrupt(move: LocalMove, crash: LocalMove) -> LocalMove:
    """Return the one step of the model in which a crash cuts a move short."""
    point = crash.call.interrupts
    assert point is not None
    call = move.call._replace(fault=crash.call.fault, interrupts=point, restart=crash.call.arguments)
    sent, disconnected = (*point.sent, *crash.sent), (*point.disconnected, *crash.disconnected)
    return LocalMove(move.who, move.time, call, crash.fields, sent, disconnected, move.hears)
