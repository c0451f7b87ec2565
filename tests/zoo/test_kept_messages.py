"""Handlers declared with `keeps=True`."""

from __future__ import annotations

from quorate.checker import check
from quorate.checker.core.results.growing_network import unbounded_network
from quorate.checker.reduction.abstraction import concretise_trace
from quorate.checker.semantics import Kind, System
from quorate.models.language import Bag, Cluster, Network, cluster, receive
from quorate.models.language.decorators import keeps_message
from quorate.traces.explanation.message_flow import track_messages

from ..language.errors import mentions
from ..logs.generation import random_walk
from .networks import InSet, LeftThere, Rereader, Word


def test_kept_message_is_redelivered_without_duplicates() -> None:
    (found,) = check(InSet(), properties=["at_most_twice"], engine="reference", exactly=True).violations
    trace = concretise_trace(found.trace, LeftThere.with_network(Bag(copies=1))())
    assert trace is not None
    assert [moment.step.kind for moment in trace.moments[2:]] == [Kind.RECEIVE] * 3
    assert [flight.received for flight in track_messages(trace)] == [[2, 3, 4]]


def test_override_inherits_keeps_unless_redecorated() -> None:
    class Unmarked(Rereader):
        def on_word(self, m: Word) -> None: ...

    class Marked(Rereader):
        @receive
        def on_word(self, m: Word) -> None: ...

    assert keeps_message(Unmarked, "on_word")
    assert not keeps_message(Marked, "on_word")


class Parrot(Rereader):
    def on_word(self, m: Word) -> None:
        self.send(self.id, m)


class Echoing(InSet):
    listeners: Cluster[Parrot] = cluster(1)
    network: Network = Bag()


def test_replies_to_a_kept_message_fill_an_unbounded_bag() -> None:
    system = System(Echoing())
    ((_, spoken),) = random_walk(system, 1, seed=0)
    assert mentions(unbounded_network(system, spoken.state), "listeners.on_word", "Word")
