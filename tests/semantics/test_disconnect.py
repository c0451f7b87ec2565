"""The semantics of `Process.disconnect`."""

from __future__ import annotations

from typing import Annotated, Any

import pytest

from quorate.checker.semantics import Kind, Outcome, State, Step, StepFailed, System
from quorate.models.language import (
    Cluster,
    Crash,
    Fifo,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    message,
    receive,
    require,
    restart,
)


@message
class Note:
    """A numbered message."""

    number: Annotated[int, Range(0, 3)]


class Node(Process):
    """Combines sends and disconnects in various orders."""

    on: bool = durable(True)

    @action
    def tell(self, to: Ref[Node], number: Annotated[int, Range(0, 3)]) -> None:
        self.send(to, Note(number))

    @action
    def renew(self, peer: Ref[Node]) -> None:
        self.send(peer, Note(3))
        self.disconnect(peer)
        require(self.on)

    @action
    def hang_up(self) -> None:
        for peer in self.peers:
            self.disconnect(peer)

    @action
    def fail(self) -> None:
        nobody: Any = None
        self.disconnect(nobody)

    @restart
    def recover(self) -> None:
        self.hang_up()
        self.broadcast(Note(0))

    @receive
    def on_note(self, m: Note, sender: Ref[Node]) -> None:
        self.disconnect(sender)


class Nodes(Protocol):
    nodes: Cluster[Node] = cluster(3)
    network = Fifo()
    faults = (Crash(),)


ME, YOU, THIRD = (Ref[Node]("nodes", i) for i in range(3))


@pytest.fixture
def system() -> System:
    return System(Nodes())


def take(system: System, state: State, step: Step) -> State:
    tried = system.take(state, step)
    assert isinstance(tried, Outcome)
    return tried.state


def state_with_messages(system: System) -> State:
    """Return a state with two messages each way between ME and YOU, and one from ME to THIRD."""
    ((_, tried),) = system.initial()
    assert isinstance(tried, Outcome)
    state = tried.state
    for sender, to, number in ((ME, YOU, 1), (ME, YOU, 2), (YOU, ME, 1), (YOU, ME, 2), (ME, THIRD, 1)):
        state = take(system, state, Step(Kind.ACTION, "tell", sender, (to, number)))
    return state


def in_flight(system: System, state: State) -> list[tuple[int, int, int]]:
    found = system.network_semantics.contents(state.network)
    return [(e.source.index, e.target.index, e.message.number) for e in found]


def test_message_sent_in_the_same_step_survives_a_disconnect(system: System) -> None:
    state = take(system, state_with_messages(system), Step(Kind.ACTION, "renew", ME, (YOU,)))
    assert in_flight(system, state) == [(0, 1, 3), (0, 2, 1)]


def test_a_loop_breaks_all_connections_of_a_process(system: System) -> None:
    assert in_flight(system, take(system, state_with_messages(system), Step(Kind.ACTION, "hang_up", ME))) == []
    assert in_flight(system, take(system, state_with_messages(system), Step(Kind.ACTION, "hang_up", THIRD))) == [
        (0, 1, 1),
        (0, 1, 2),
        (1, 0, 1),
        (1, 0, 2),
    ]


def test_handler_can_disconnect_from_the_sender(system: System) -> None:
    state = state_with_messages(system)
    receipt = next(s for s, _ in system.attempts(state) if s.kind is Kind.RECEIVE and s.process == YOU)
    assert in_flight(system, take(system, state, receipt)) == [(0, 2, 1)]


def test_a_restart_breaks_connections(system: System) -> None:
    state = take(system, state_with_messages(system), Step(Kind.CRASH, "crash", ME))
    assert in_flight(system, state) == [(0, 1, 0), (0, 2, 0)]


def test_disconnecting_from_none_fails(system: System) -> None:
    with pytest.raises(StepFailed, match=r"TypeError.*None"):
        system.take(state_with_messages(system), Step(Kind.ACTION, "fail", ME))
