"""Both engines check lemmas only on request, and let them read messages in flight."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker import ModelFailed, Result, Verdict
from quorate.checker.semantics import Outcome, System
from quorate.models.language import (
    Bag,
    Cluster,
    Fifo,
    Map,
    MessageSet,
    ModelError,
    Network,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    every,
    invariant,
    lemma,
    message,
    receive,
    require,
)
from quorate.traces import Replay, replay, verify, write

from ..zoo.agreement import check

Number = Annotated[int, Range(0, 2)]


@message
class Count:
    number: Number


@message
class Done:
    """Never sent."""


class Node(Process):
    """Sends each number to its peer, and resends 1 every time."""

    number: Number = durable(0)
    heard: Map[Ref[Node], Number] = durable(every(0))

    @action
    def tell(self, twice: bool) -> None:
        require(self.number < 2)
        self.number += 1
        for peer in self.peers:
            self.send(peer, Count(self.number))
            self.send(peer, Count(1))
        if twice:
            self.broadcast(Count(self.number))

    @receive
    def on_count(self, m: Count, sender: Ref[Node]) -> None:
        self.heard |= {sender: max(self.heard[sender], m.number)}

    @receive
    def on_done(self, m: Done) -> None:
        pass


def heard_late(p: Telling) -> bool:
    """No received number is still in flight."""
    return all(s.message.number > p.nodes[s.to].heard[s.sender] for s in p.under_way(Count))


class Telling(Protocol):
    """A property that holds, and lemmas that do not."""

    nodes: Cluster[Node] = cluster(2)
    network: Network = Bag(capacity=6)
    lemmas = (heard_late,)

    @invariant
    def told(self) -> bool:
        """Every received number was sent."""
        return all(n.heard[o.id] <= o.number for n in self.nodes for o in self.nodes)

    @lemma
    def few(self) -> bool:
        """Fewer than three distinct counts, and no `Done`, are in flight."""
        return len(self.under_way(Count)) < 3 and not self.under_way(Done)

    @lemma
    def raises(self) -> bool:
        """Divides by zero."""
        return all(2 // (2 - n.number) > 0 for n in self.nodes)


class InQueues(Telling):
    network: Network = Fifo(capacity=4)


class Posted(Telling):
    network: Network = MessageSet()


NETWORKS = [Telling, InQueues, Posted]


@pytest.mark.parametrize("model", NETWORKS)
def test_lemma_is_checked_only_on_request(model: type[Protocol]) -> None:
    result = check(model())
    assert (result.verdict, dict(result.properties)) == (Verdict.HOLDS, {"told": Verdict.HOLDS})
    named = check(model(), properties=["few", "heard_late"], go_on=True)
    assert dict(named.properties) == {"few": Verdict.VIOLATED, "heard_late": Verdict.VIOLATED}


def _violated(model: type[Protocol], name: str) -> Result:
    found = check(model(), properties=[name])
    assert dict(found.properties) == {name: Verdict.VIOLATED}
    return found


@pytest.mark.parametrize("model", NETWORKS)
def test_equal_messages_count_once(model: type[Protocol]) -> None:
    found = _violated(model, "few").violation
    assert found is not None
    assert found.length == 3  # one step sends up to three copies of a message


@pytest.mark.parametrize("model", NETWORKS)
def test_a_violated_lemma_replays(model: type[Protocol]) -> None:
    found = _violated(model, "heard_late").violation
    assert found is not None
    assert found.length == 2
    verify(found.trace)
    assert found.trace.why
    assert replay(write(found.trace), System(model())).outcome is Replay.REPRODUCED


def test_lemma_error_replays() -> None:
    with pytest.raises(ModelFailed) as failed:
        check(Telling(), properties=["raises"])
    trace = failed.value.trace
    verify(trace)
    assert replay(write(trace), System(Telling())).outcome is Replay.REPRODUCED


def test_misspelt_lemma_gets_suggestion() -> None:
    with pytest.raises(ModelError) as error:
        check(Telling(), properties=["heard_lat"])
    assert "heard_late" in error.value.instead


@pytest.mark.parametrize("model", NETWORKS)
def test_reading_messages_in_flight_needs_no_history(model: type[Protocol]) -> None:
    system = System(model())
    assert not system.keeps_sent
    (_, first), *_ = system.initial()
    assert isinstance(first, Outcome)
    states = [o.state for _, o in system.successors(first.state) if isinstance(o, Outcome)]
    assert [state.sent for state in states] == [frozenset()] * len(states)
    assert all(system.filled_view(state).protocol.under_way(Count) for state in states)


class Queued(Protocol):
    """Each lemma fails once some number of distinct messages waits at some depth of the queues."""

    nodes: Cluster[Node] = cluster(2)
    network: Network = Fifo(loses=True, capacity=3)

    @lemma
    def nothing_waits(self) -> bool:
        return len(self.under_way(Count, skip=1)) == 0

    @lemma
    def no_one_waits(self) -> bool:
        return all(m.message.number != 1 for m in self.under_way(Count, skip=1))

    @lemma
    def few_wait(self) -> bool:
        return len(self.under_way(Count, skip=1)) < 4

    @lemma
    def none_is_third(self) -> bool:
        return len(self.under_way(Count, skip=2)) == 0

    @lemma
    def none_is_fourth(self) -> bool:
        return len(self.under_way(Count, skip=3) | self.under_way(Count, skip=9)) == 0

    @lemma
    def skipping_none_changes_nothing(self) -> bool:
        return self.under_way(Count, skip=0) == self.under_way(Count)


def test_skip_leaves_out_the_front_of_each_queue() -> None:
    names = [name for name in vars(Queued) if callable(vars(Queued)[name])]
    result = check(Queued(), properties=names, go_on=True)
    lengths = {violation.name: violation.trace.length for violation in result.violations}
    assert lengths == {"nothing_waits": 1, "no_one_waits": 1, "none_is_third": 1, "few_wait": 6}
