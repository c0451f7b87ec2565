"""Both engines deliver, store and permute messages that contain sets in the same way."""

from __future__ import annotations

import random
from typing import Annotated

import pytest

from quorate.checker import Limits, simulate
from quorate.checker.semantics import Envelope, Outcome
from quorate.models.language import (
    AtMost,
    Bag,
    Cluster,
    Fifo,
    MessageSet,
    Network,
    Process,
    Protocol,
    Range,
    Ref,
    Symbol,
    action,
    cluster,
    durable,
    invariant,
    message,
    receive,
    record,
    require,
)

from ..codegen.lower.symmetric import Canon
from ..tiers import thin
from ..zoo.agreement import check, comparable_fields
from ..zoo.networks import Poll

NETWORKS: dict[str, Network] = {
    "set": MessageSet(),
    "bag": Bag(capacity=2, duplicates=1),
    "merging bag": Bag(copies=1, capacity=2),
    "lossy queues": Fifo(capacity=1, loses=True),
}

Step = Annotated[int, Range(0, 2)]


class Value(Symbol, size="values"):
    """A symmetric value."""


@message
class Known:
    """The processes known to the sender."""

    who: frozenset[Ref[Node]]


class Node(Process):
    """A process that gossips a set of process references."""

    known: frozenset[Ref[Node]] = durable(frozenset())
    told: Step = durable(0)

    @action
    def tell(self, other: Ref[Node]) -> None:
        require(self.told < 1 and other != self.id)
        self.told += 1
        self.broadcast(Known(self.known | {self.id, other}))

    @receive
    def on_known(self, m: Known, sender: Ref[Node]) -> None:
        require(sender in m.who and not m.who <= self.known)
        self.known |= m.who - {self.id}


class Gossip(Protocol):
    """Three nodes."""

    nodes: Cluster[Node] = cluster(3)
    network = Bag()

    @invariant
    def not_everybody_knows(self) -> bool:
        return any(len(p.known) < 2 for p in self.nodes)


@message
class Offer:
    """A set of symbols and an optional set of symbols."""

    has: frozenset[Value]
    wants: frozenset[Value] | None


class Trader(Process):
    """A process that offers values and collects those it lacks."""

    has: frozenset[Value] = durable(frozenset())
    offered: bool = durable(False)

    @action
    def offer(self, value: Value, picky: bool) -> None:
        require(not self.offered)
        self.offered = True
        self.broadcast(Offer(self.has | {value}, self.has if picky else None))

    @receive
    def on_offer(self, m: Offer) -> None:
        """Collect the values that the sender does not want."""
        require(not m.has <= self.has)
        self.has |= m.has if m.wants is None else m.has - m.wants


class Market(Protocol):
    """Two traders."""

    traders: Cluster[Trader] = cluster(2)
    network = Bag()
    values: int = 3

    @invariant
    def nobody_has_two(self) -> bool:
        return all(len(p.has) < 2 for p in self.traders)


@record
class Entry:
    """An entry of a log, which may be a configuration."""

    term: Annotated[int, Range(1, "terms")]
    config: frozenset[Ref[Server]] | None


Log = Annotated[tuple[Entry, ...], AtMost("entries")]


@message
class Append:
    """The whole log of the sender."""

    log: Log


class Server(Process):
    """A server that replicates its log to the members of its configuration."""

    log: Log = durable(())

    def config(self) -> frozenset[Ref[Server]]:
        """Return the latest configuration in the log."""
        configs = tuple(e.config for e in self.log if e.config is not None)
        return configs[-1] if configs else self.members(Server)

    @action
    def append(self, config: frozenset[Ref[Server]] | None) -> None:
        require(config is None or (self.id in config and len(config) > 1))
        self.log += (Entry(len(self.log) + 1, config),)

    @action
    def replicate(self, to: Ref[Server]) -> None:
        require(to != self.id and to in self.config() and len(self.log) == 1)
        self.send(to, Append(self.log))

    @receive
    def on_append(self, m: Append, sender: Ref[Server]) -> None:
        """Adopt a longer log."""
        require(len(m.log) > len(self.log))
        require(all(sender in e.config for e in m.log if e.config is not None))
        self.log = m.log


class Replicas(Protocol):
    """Three servers."""

    servers: Cluster[Server] = cluster(3)
    network = Bag()
    terms: int = 1
    entries: int = 1

    @invariant
    def some_are_behind(self) -> bool:
        """Not all servers have a log with a configuration in it."""
        return any(all(e.config is None for e in p.log) for p in self.servers)


@message
class Report:
    """A set of process pairs, sent from one cluster to another."""

    met: frozenset[tuple[Ref[Guest], Ref[Guest]]]


class Guest(Process):
    """A process that reports up to two meetings."""

    reports: Step = durable(0)

    @action
    def report(self, one: Ref[Guest], other: Ref[Guest]) -> None:
        require(self.reports < 2)
        self.reports += 1
        self.broadcast(Report(frozenset(((one, other), (other, one)))), to=Host)


class Host(Process):
    met: frozenset[tuple[Ref[Guest], Ref[Guest]]] = durable(frozenset())

    @receive
    def on_report(self, m: Report) -> None:
        self.met |= m.met


class Party(Protocol):
    """Two guests and a host."""

    guests: Cluster[Guest] = cluster(2)
    host: Cluster[Host] = cluster(1)
    network = Bag()

    @invariant
    def not_everybody_met(self) -> bool:
        return all(len(p.met) < 3 for p in self.host)


MODELS: dict[str, type[Protocol]] = {
    "identities": Gossip,
    "symbols": Market,
    "records": Poll,
    "optional in a log": Replicas,
    "pairs": Party,
}


def with_network(model: str, network: str) -> Protocol:
    """Instantiate a model with the given network."""
    cls = MODELS[model]
    made: type[Protocol] = type(cls.__name__, (cls,), {"network": NETWORKS[network], "__module__": cls.__module__})
    return made()


every_model = pytest.mark.parametrize("model", MODELS)
every_network = pytest.mark.parametrize("network", NETWORKS)


@thin("identities-*-plain", sample=2)
@pytest.mark.parametrize("symmetry", [False, True], ids=["plain", "symmetric"])
@every_network
@every_model
def test_both_engines_explore_the_same_states(model: str, network: str, symmetry: bool) -> None:
    result = check(with_network(model, network), threads=[1, 3], symmetry=symmetry, go_on=True, limits=Limits(depth=5))
    assert result.distinct_states > 5


@thin(sample=2)
@every_network
@every_model
def test_messages_are_delivered_in_the_same_order(model: str, network: str) -> None:
    for states in (10, 31, 100):
        check(with_network(model, network), threads=[1], limits=Limits(states=states))


@thin(sample=1)
@every_network
@every_model
def test_walks_are_the_same_on_any_number_of_threads(model: str, network: str) -> None:
    results = [
        simulate(with_network(model, network), walks=50, steps=12, seed=5, threads=n, cached=False) for n in (1, 3)
    ]
    assert [result.engine for result in results] == ["native"] * 2
    assert comparable_fields(results[0]) == comparable_fields(results[1])


@every_model
def test_envelope_indices_and_codes_follow_delivery_order(model: str) -> None:
    canon = Canon(with_network(model, "set"))
    envelopes = canon.layout.envelopes
    everything = [envelopes.at(place) for place in range(envelopes.universe or 0)]
    assert len(everything) > 5
    assert everything == sorted(everything, key=canon.system.key) == sorted(everything, key=envelopes.pack)


@every_network
@every_model
def test_both_engines_permute_messages_identically(model: str, network: str) -> None:
    canon, rng = Canon(with_network(model, network), slots=8), random.Random(model)
    state = next(tried.state for _, tried in canon.system.attempts(None) if isinstance(tried, Outcome))
    for _ in range(60):
        sent = [_any_envelope(canon, rng) for _ in range(rng.randint(1, 2))]
        held = canon.system.network_semantics.send(
            state.network, list({(e.source, e.target): e for e in sent}.values())
        )
        now = state._replace(network=held)
        image = canon.image(now, canon.some_renaming(rng))
        assert canon.found(now) == canon.expected(now) == canon.found(image) == canon.expected(image)


def _any_envelope(canon: Canon, rng: random.Random) -> Envelope:
    envelopes = canon.layout.envelopes
    return envelopes.at(rng.randrange(envelopes.universe or 0))
