"""A process with too many local states is sampled, and the search verifies what the sample predicts."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker import check
from quorate.checker.core import NotReducible
from quorate.checker.engines.native.tables import analysis
from quorate.checker.loading.model import load
from quorate.checker.strategies import unbounded_network
from quorate.models.language import (
    AtMost,
    Cluster,
    MessageSet,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    invariant,
    message,
    receive,
    require,
)

from ..support.reductions import reduction_of
from .sampling import poor_samples
from .tables import tables

Digit = Annotated[int, Range(0, 9)]


def search(protocol, **options):
    return check(protocol, **{"engine": "native", "any_messages": True, "exactly": True, "go_on": True, **options})


def summary(result):
    return result.any_messages, result.distinct_states, result.properties


@message
class Ask:
    pass


@message
class Tell:
    digit: Digit


class Source(Process):
    digit: Digit = durable(0)

    @action
    def choose(self, digit: Digit) -> None:
        require(self.digit == 0)
        self.digit = digit

    @receive
    def on_ask(self, m: Ask, sender: Ref[Collector]) -> None:
        if self.digit:
            self.send(sender, Tell(self.digit))


class Collector(Process):
    """In isolation it can collect any digits, although the source only ever tells one."""

    digits: Annotated[tuple[Digit, ...], AtMost(6)] = durable(())

    @action
    def ask(self) -> None:
        self.broadcast(Ask(), to=Source)

    @receive
    def on_tell(self, m: Tell) -> None:
        if len(self.digits) < 6:
            self.digits += (m.digit,)


class Collecting(Protocol):
    sources: Cluster[Source] = cluster(1)
    collectors: Cluster[Collector] = cluster(1)
    network = MessageSet()

    @invariant
    def is_uniform(self) -> bool:
        return all(digit == each.digits[0] for each in self.collectors for digit in each.digits)

    @invariant
    def is_low(self) -> bool:
        return all(sum(each.digits) != 42 for each in self.collectors)


def test_a_process_with_half_a_million_states_in_isolation_keeps_the_unbounded_network():
    assert summary(search(Collecting())) == (True, 1 + 9 * 7, {"is_uniform": "holds", "is_low": "violated"})


def test_a_lost_reduction_names_the_limit_the_field_and_a_remedy(monkeypatch):
    monkeypatch.setattr(analysis, "MAX_STATES", 12)
    result = search(Collecting())
    assert (result.any_messages, result.properties["is_low"]) == (False, "violated")
    assert "more than 12 (give Collector.digits fewer values" in result.fallbacks[0].reason


@pytest.mark.parametrize("seed", range(4))
def test_poor_samples_give_the_states_and_verdicts_of_the_reference_engine(seed, tmp_path):
    protocol = tables(seed).protocol(tmp_path)
    expected = summary(search(protocol, engine="reference"))
    for values in (1, 2):
        with poor_samples(values) as used:
            assert summary(search(protocol)) == expected
        assert used


def test_wrong_predictions_restart_the_search_and_at_last_bound_the_network(monkeypatch):
    protocol = load("paxos").model(ballots=2, values=1, acceptors=2)
    expected = summary(search(protocol))
    with poor_samples(16) as used:
        assert summary(search(protocol)) == expected
        assert used[-1].seeds
        monkeypatch.setattr(unbounded_network, "MAX_SAMPLES", 0)
        assert "too many local states" in search(protocol).fallbacks[0].reason


def test_all_samples_of_a_search_share_one_budget(monkeypatch):
    protocol = load("paxos").model(ballots=2, values=1, acceptors=2)
    with poor_samples(16) as used:
        assert search(protocol).any_messages
        monkeypatch.setattr(analysis, "MAX_SAMPLE_MOVES", min(each.spent for each in used if each.spent))
        assert "even in a sample" in search(protocol).fallbacks[0].reason


@message
class Shout:
    is_loud: bool
    number: Annotated[int, Range(0, 5000)]


class Shouter(Process):
    @action
    def shout(self, number: Annotated[int, Range(0, 70)], more: Annotated[int, Range(0, 59)]) -> None:
        self.send(self.id, Shout(True, 60 * number + more))

    @receive
    def on_shout(self, m: Shout) -> None:
        assert m.is_loud


class Shouting(Protocol):
    shouters: Cluster[Shouter] = cluster(1)
    network = MessageSet()


def test_too_many_messages_name_the_field_of_the_message():
    with pytest.raises(NotReducible, match=r"4,096 different messages \(give Shout.number fewer"):
        reduction_of(Shouting(), natively=True)
