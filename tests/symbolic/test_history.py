"""`sent` on networks that forget a message once it is delivered."""

from __future__ import annotations

from random import Random
from typing import Annotated

import pytest

from quorate.checker import bmc, prove
from quorate.checker.core import SelfCheckFailed
from quorate.checker.engines.symbolic.context import EncodingContext
from quorate.checker.engines.symbolic.networks.history import History
from quorate.models.language import (
    Bag,
    Cluster,
    Crash,
    Fifo,
    MessageSet,
    ModelError,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    heard,
    invariant,
    lemma,
    message,
    receive,
    require,
    sync,
)
from quorate.traces import Replay, replay, write

from ..tiers import thin
from .successors import EnginePair

Count = Annotated[int, Range(0, "most")]


@message
class Report:
    count: Count


class Node(Process):
    count: Count = durable(0)
    heard: Count = durable(0)

    @action
    def tick(self) -> None:
        self.count += 1
        self.broadcast(Report(self.count))

    @receive
    def on_report(self, m: Report) -> None:
        self.heard = m.count


class Gossip(Protocol):
    nodes: Cluster[Node] = cluster(2)
    most: int = 1
    room: int = 2
    network = Bag(capacity="room")

    @invariant
    def heard_was_sent(self) -> bool:
        sent = self.sent(Report)
        return all(n.heard == 0 or any(m.to == n.id and m.message.count == n.heard for m in sent) for n in self.nodes)

    @invariant
    def nothing_arrives(self) -> bool:
        return all(m in self.under_way(Report) for m in self.sent(Report))

    @invariant
    def reports_are_low(self) -> bool:
        return all(m.message.count < 3 for m in self.sent(Report))

    @lemma
    def reports_are_true(self) -> bool:
        return all(m.message.count <= self.nodes[m.sender].count for m in self.sent(Report))


class Hasty(Node):
    @action
    def tick(self) -> None:
        self.count += 1
        self.broadcast(Report(self.count))
        sync(self)


class Rude(Node):
    @action
    def hang_up(self, peer: Ref[Node]) -> None:
        self.send(peer, Report(0))
        self.disconnect(peer)
        self.send(peer, Report(self.count))


class Crashing(Gossip):
    nodes: Cluster[Hasty] = cluster(2)
    network = Bag(copies=1)
    faults = (Crash(),)


class Disconnecting(Gossip):
    nodes: Cluster[Rude] = cluster(2)
    network = Fifo(capacity="room")


NETWORKS = [Bag(copies=1), Bag(capacity="room", duplicates=1, loses=True), Fifo(capacity="room", loses=True)]
MODELS = [Gossip.with_network(each) for each in NETWORKS]
PLAIN = {"jobs": 1, "infer": False}


@pytest.mark.parametrize("model", [*MODELS, Crashing, Disconnecting])
def test_steps_record_what_the_reference_engine_records(model):
    pair = EnginePair(model(most=2))
    states = pair.sample(Random(0), 20, 6)
    assert any(state.sent for state in states)
    pair.agree(states)


@thin(sample=1)
@pytest.mark.parametrize("model", MODELS)
@pytest.mark.parametrize("unbounded", [(), ("most", "room")])
def test_a_delivered_message_stays_in_the_history(model, unbounded):
    assert prove(model(), ["heard_was_sent"], unbounded=unbounded, **PLAIN)
    wrong = prove(model(), ["nothing_arrives"], unbounded=unbounded, **PLAIN)
    assert wrong.violation.length == bmc(model(), 2, properties=["nothing_arrives"]).violation.length == 2
    trace = wrong.failure.trace
    assert replay(write(trace), trace.system).outcome is Replay.REPRODUCED


def test_a_cluster_of_any_size_has_a_history():
    assert prove(MODELS[0](), ["heard_was_sent"], (), any=["nodes"], **PLAIN)
    assert prove(MODELS[0](), ["nothing_arrives"], (), any=["nodes"], **PLAIN).failures


def test_an_interrupted_step_records_its_messages():
    found = prove(Crashing(), ["reports_are_true"], **PLAIN)
    assert [each.obligation.action for each in found.failures] == ["nodes.tick (interrupted)"]


def test_the_checks_at_raised_bounds_catch_a_history_that_forgets(monkeypatch):
    enqueue = History.enqueue

    def forget_if_unbounded(history, routed, facts):
        return enqueue(history, () if history.context.free else routed, facts)

    monkeypatch.setattr(History, "enqueue", forget_if_unbounded)
    assert prove(MODELS[0](), ["reports_are_low"], unbounded=["most"], **PLAIN).violation
    with pytest.raises(SelfCheckFailed):
        prove(MODELS[0](), ["reports_are_true"], unbounded=["most"], **PLAIN)


def test_a_history_with_too_many_messages_is_refused_at_its_line(monkeypatch):
    monkeypatch.setattr(EncodingContext, "has_more_values_than", lambda self, type_, most: str(type_) == "Report")
    with pytest.raises(ModelError) as raised:
        prove(MODELS[2](), ["reports_are_low"], (), **PLAIN)
    assert raised.value.code == "no-symbolic-meaning"
    assert "self.sent(Report)" in raised.value.place.source()


class Witness(Process):
    count: Count = durable(0)
    knows: bool = durable(False)

    @action
    def announce(self) -> None:
        self.count = 1
        sync(self)
        self.broadcast(Report(1), to=Witness)

    @action
    def learn(self) -> None:
        require(len(heard(self, Report(1))) > 0)
        self.knows = True


class Announcements(Protocol):
    nodes: Cluster[Witness] = cluster(2)
    most: int = 1
    crashes: int = 0
    network = MessageSet()
    faults = (Crash(times="crashes"),)

    @invariant
    def all_are_told(self) -> bool:
        told = {m.to for m in self.sent(Report)}
        return all(not a.knows or b.id in told for a in self.nodes for b in self.nodes)


def test_induction_allows_for_a_broadcast_that_a_crash_cut_short():
    found = prove(Announcements(), ["all_are_told"], **PLAIN)
    assert "nodes.learn" in [each.obligation.action for each in found.failures]
    assert (found.violation.length, found.warnings) == (2, ())
