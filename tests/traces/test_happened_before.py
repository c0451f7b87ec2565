"""A path in the causal graph means what vector clocks say, which are computed here from the models' own records."""

from __future__ import annotations

import json
from collections import Counter, defaultdict
from typing import Annotated

import networkx as nx
import pytest

from quorate.checker.semantics import Kind
from quorate.models.language import (
    Bag,
    Cluster,
    Crash,
    Fifo,
    MessageSet,
    Partition,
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
    shared,
    volatile,
)
from quorate.traces.export.viewer_data import build_viewer_data

from .toys import walk

Bit = Annotated[int, Range(0, 1)]


@message
class Note:
    bit: Bit  # so few values that many messages are equal


class Peer(Process):
    kept: Bit = durable(0)
    seen: Bit = volatile(0)

    @action
    def tell(self, to: Ref[Peer]) -> None:
        require(to != self.id)
        self.send(to, Note(self.kept))

    @receive
    def on_note(self, m: Note, sender: Ref[Peer]) -> None:
        self.seen = 1 - self.seen
        self.kept = 1 - m.bit
        if m.bit:
            self.send(sender, Note(0))


class Caller(Peer):
    @action
    def redial(self, to: Ref[Peer]) -> None:
        require(to != self.id and self.seen == 1)
        self.disconnect(to)
        if self.kept:
            self.send(to, Note(0))


class Gossip(Protocol):
    peers: Cluster[Peer] = cluster(3)
    network = Bag(duplicates=3, loses=True, copies=2)
    faults = (Crash(times=2), Partition(times=2))
    noted: Bit = shared(0)

    @action
    def inspect(self, peer: Ref[Peer]) -> None:
        self.noted = self.peers[peer].seen


class Kept(Gossip):
    network = MessageSet()


class Connected(Gossip):
    peers: Cluster[Caller] = cluster(3)
    network = Fifo(loses=True)


def seen_by(trace, number, peer):
    return trace.steps[number]["state"]["processes"][repr(peer)]["seen"]


def compute_clocks(trace):
    """Return the owner and the clock of each step, with a network of this test's own whose messages carry clocks."""
    network = type(trace.system.protocol).network
    most = {Bag: 2, MessageSet: 1, Fifo: float("inf")}[type(network)]
    latest, written, channels, stamps = defaultdict(Counter), defaultdict(Counter), defaultdict(list), {}
    for number, moment in enumerate(trace.moments[1:], 1):
        step = moment.step
        owner = step.process or {Kind.ACTION: "protocol", Kind.LOSE: number}.get(step.kind, "partitions")
        clock = latest[owner] + Counter([owner])
        if step.envelope:
            channel = channels[step.envelope[:2]]
            equal = [at for at, (envelope, _) in enumerate(channel) if envelope == step.envelope]
        if step.kind in (Kind.RECEIVE, Kind.DUPLICATE):
            clock |= channel[equal[0]][1]
            if step.kind is Kind.RECEIVE and not isinstance(network, MessageSet):
                del channel[equal[0]]
        elif step.kind is Kind.LOSE and isinstance(network, Bag):
            del channel[equal[-1]]
        elif step.kind is Kind.LOSE:
            left = trace.system.network_semantics.contents(moment.state.network)
            del channel[sum(envelope[:2] == step.envelope[:2] for envelope in left) :]
        elif step.name == "redial":
            channels[owner, step.arguments[0]].clear()
            channels[step.arguments[0], owner].clear()
        elif step.name == "inspect":
            clock |= written[step.arguments[0]]
        for envelope in moment.sent:
            if sum(other == envelope for other, _ in channels[envelope[:2]]) < most:
                channels[envelope[:2]].append((envelope, clock))
        if step.process and seen_by(trace, number, owner) != seen_by(trace, number - 1, owner):
            written[owner] = clock
        latest[owner] = clock
        stamps[number] = owner, clock
    return stamps


@pytest.mark.parametrize(
    ("protocol", "needed"),
    [
        (Gossip, {"lose", "duplicate", "crash", "heal", "read"}),
        (Kept, {"crash", "read"}),
        (Connected, {"lose", "crash", "read", "dropped"}),
    ],
)
def test_the_causal_past_is_that_of_vector_clocks(protocol, needed):
    met = set()
    for seed in range(60):
        trace = walk(protocol(), seed, 40)
        graph, stamps = trace.causality(), compute_clocks(trace)
        for number, (_, clock) in stamps.items():
            past = {other for other, (owner, theirs) in stamps.items() if theirs[owner] <= clock[owner]} - {number}
            assert nx.ancestors(graph, number) == past, (seed, number)
        met |= {kind for _, kind in graph.nodes(data="kind")} | {kind for *_, kind in graph.edges(data="kind")}
        losses = (lost for _, text in graph.nodes(data="lost_json", default="[]") for lost in json.loads(text))
        met |= {"dropped" for lost in losses if graph.nodes[lost["step"]]["action"] == "redial"}
    assert met >= needed


def test_the_page_has_the_same_causes():
    trace = walk(Connected(), 1, 40)
    graph = trace.causality()
    causes = [step["causes"] for step in build_viewer_data(trace)["steps"][1:]]
    assert causes == [sorted(graph.predecessors(number)) for number in range(1, 41)]
