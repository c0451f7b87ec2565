"""Bracha's reliable broadcast, written as a user would from the manual: the model, its verdicts and two bugs."""

from __future__ import annotations

import pytest

from quorate.checker import Verdict, check, check_for
from quorate.models.language import (
    Byzantine,
    Cluster,
    MessageSet,
    Process,
    Protocol,
    Ref,
    Symbol,
    action,
    cluster,
    derived,
    durable,
    heard,
    invariant,
    is_faulty,
    message,
    parameter,
    rank,
    receive,
    recovery_goal,
    require,
)


class Value(Symbol, size="values"):
    """A payload."""


@message
class Initial:
    value: Value


@message
class Echo:
    value: Value


@message
class Ready:
    value: Value


class Node(Process):
    f: int = parameter("f")

    proposed: Value | None = durable(None)
    echoed: bool = durable(False)
    ready: bool = durable(False)
    delivered: Value | None = durable(None)

    @action
    def propose(self, value: Value) -> None:
        require(rank(self.id) == 0 and self.proposed is None)
        self.proposed = value
        self.broadcast(Initial(value), to=Node)

    @receive
    def on_initial(self, m: Initial, sender: Ref[Node]) -> None:
        require(rank(sender) == 0 and not self.echoed)
        self.echoed = True
        self.broadcast(Echo(m.value), to=Node)

    def has_echo_quorum(self, value: Value) -> bool:
        n = len(self.members(Node))
        return len(heard(self, Echo(value))) > (n + self.f) // 2

    def may_amplify(self, value: Value) -> bool:
        return len(heard(self, Ready(value))) >= self.f + 1

    @action
    def send_ready(self, value: Value) -> None:
        require(not self.ready)
        require(self.has_echo_quorum(value) or self.may_amplify(value))
        self.ready = True
        self.broadcast(Ready(value), to=Node)

    @action
    def deliver(self, value: Value) -> None:
        require(self.delivered is None)
        require(len(heard(self, Ready(value))) >= 2 * self.f + 1)
        self.delivered = value


class Bracha(Protocol):
    nodes: Cluster[Node] = cluster(4)
    f: int = derived("(nodes - 1) // 3")
    values: int = 2
    network = MessageSet()
    faults = (Byzantine(at_most="f", of=Node),)

    def correct(self) -> list[Node]:
        return [node for node in self.nodes if not is_faulty(node)]

    @invariant
    def consistency(self) -> bool:
        """No two correct nodes deliver different values."""
        return len({node.delivered for node in self.correct()} - {None}) <= 1

    @invariant
    def integrity(self) -> bool:
        """If the sender is correct, a correct node delivers only its value."""
        sender = next(node for node in self.nodes if rank(node.id) == 0)
        return is_faulty(sender) or all(node.delivered in (None, sender.proposed) for node in self.correct())

    def someone_delivered(self) -> bool:
        return any(node.delivered is not None for node in self.correct())

    @recovery_goal(when=someone_delivered, reliable=True)
    def totality(self) -> bool:
        """If a correct node delivers, all correct nodes can."""
        return all(node.delivered is not None for node in self.correct())


class AmplifiesEarly(Node):
    def may_amplify(self, value: Value) -> bool:
        return len(heard(self, Ready(value))) >= self.f


class NeverAmplifies(Node):
    def may_amplify(self, value: Value) -> bool:
        return False


EARLY, NEVER = Bracha.with_process(AmplifiesEarly), Bracha.with_process(NeverAmplifies)


def test_it_is_safe_and_total():
    result = check(Bracha(values=1), recovery=True, exactly=True)
    assert (result.verdict, [each.goal for each in result.recovery]) == (Verdict.HOLDS, ["totality"])
    assert check(Bracha(), exactly=True).distinct_states == 2341


@pytest.mark.usefixtures("given_bounds")
def test_the_default_check_finds_that_one_forged_vote_is_amplified():
    violation = check_for(EARLY()).violation
    assert (violation.name, violation.length, len(violation.trace.faulty)) == ("integrity", 3, 1)
    assert {type(each.message) for step in violation.trace.evidence for each in step.forged} == {Ready}


def test_without_amplification_a_faulty_sender_leaves_a_node_behind():
    violation = check(NEVER(values=1), recovery=True, exactly=True).violation
    assert (violation.name, violation.kind, violation.trace.faulty) == ("totality", "stuck", ("nodes[0]",))
