"""The uses of the network that allow or prevent the reduction."""

from __future__ import annotations

import pytest

from quorate.checker.reduction.network_reads import NetworkReads, find_network_reads
from quorate.models.language import (
    Cluster,
    MessageSet,
    Network,
    Process,
    Protocol,
    Ref,
    action,
    cluster,
    constraint,
    durable,
    ghost,
    history,
    invariant,
    message,
    receive,
    require,
    step_invariant,
    vacuous_unless,
)
from quorate.models.raft import AppendReply, Raft, Vote

from ..programs import compile_once


@message
class Call:
    pass


@message
class Answer:
    pass


class Phone(Process):
    known: frozenset[Ref[Phone]] = durable(frozenset())

    @action
    def call(self) -> None:
        self.broadcast(Call())

    @receive
    def on_call(self, m: Call, sender: Ref[Phone]) -> None:
        self.known |= {sender}
        self.send(sender, Answer())

    @receive
    def on_answer(self, m: Answer, sender: Ref[Phone]) -> None:
        self.known |= {sender}

    def is_alone(self) -> bool:
        return len(self.known) == 0


class Phones(Protocol):
    phones: Cluster[Phone] = cluster(3)
    network: Network = MessageSet()


def _somebody_called(p: Asked) -> bool:
    return len(p.callers()) > 0


def _nobody_called(p: Asked) -> bool:
    return not p.callers()


class Asked(Phones):
    """More messages can only falsify the `falls_*` properties, but may make the `rises_*` ones true."""

    def callers(self) -> frozenset[Ref[Phone]]:
        calls = self.under_way(Call)
        return frozenset(m.sender for m in calls)

    def lonely(self) -> frozenset[Ref[Phone]]:
        return frozenset(phone.id for phone in self.phones if phone.id not in self.callers())

    def are_fewer(self, some: frozenset[Ref[Phone]], others: frozenset[Ref[Phone]]) -> bool:
        return len(some) < len(others)

    @invariant
    def falls_by_all(self) -> bool:
        return all(m.to in self.phones[m.sender].known for m in self.under_way(Call))

    @invariant
    def falls_by_nobody(self) -> bool:
        return not any(m.sender == m.to for m in self.sent(Call))

    @invariant
    def falls_by_quorum(self) -> bool:
        return all(phone.is_quorum(self.lonely()) for phone in self.phones)

    @invariant
    def falls_by_argument(self) -> bool:
        return self.are_fewer(self.callers(), phone_ids(self))

    @invariant
    @vacuous_unless(_somebody_called)
    def falls_by_emptiness(self) -> bool:
        return self.callers().isdisjoint(phone_ids(self)) or len(self.callers() - phone_ids(self)) == 0

    @invariant
    def rises_by_any(self) -> bool:
        return any(m.sender == m.to for m in self.sent(Call))

    @invariant
    def rises_by_test(self) -> bool:
        return False if not self.callers() else len(self.phones) > 0

    @invariant
    def rises_by_number(self) -> bool:
        return len(self.lonely()) in range(1)

    @invariant
    def rises_by_item(self) -> bool:
        return 0 in frozenset(len(self.lonely()) for phone in self.phones)

    @invariant
    def rises_by_argument(self) -> bool:
        return self.are_fewer(self.lonely(), phone_ids(self))

    @invariant
    def rises_by_condition(self) -> bool:
        return all(phone.known for phone in self.phones if phone.id in self.lonely())

    @invariant
    def rises_by_loop(self) -> bool:
        found = False
        for phone in self.phones:
            if phone.id in self.callers():
                found = True
        return found

    @invariant
    def rises_and_falls(self) -> bool:
        return len(self.callers()) == 1

    @invariant
    def rises_by_choice(self) -> bool:
        return all(
            self.phones[one.id if self.callers() else other.id].is_alone()
            for one in self.phones
            for other in self.phones
        )

    @invariant
    def rises_by_voter(self) -> bool:
        return all(
            self.phones[one.id if self.callers() else other.id].is_quorum(one.known)
            for one in self.phones
            for other in self.phones
        )

    @invariant
    @vacuous_unless(_nobody_called)
    def vacuous_by_more(self) -> bool:
        return True

    @step_invariant
    def compares(self, before: Asked) -> bool:
        return before.callers() <= self.callers()


def phone_ids(p: Phones) -> frozenset[Ref[Phone]]:
    return frozenset(phone.id for phone in p.phones)


ASKED = compile_once(Asked)
NAMES = [prop.name for prop in ASKED.properties]


@pytest.mark.parametrize("name", [name for name in NAMES if name.startswith("falls")])
def test_antitone_property_allows_the_reduction(name: str) -> None:
    assert find_network_reads(ASKED, [name])[:2] == (frozenset({Call}), "")


@pytest.mark.parametrize("name", [name for name in NAMES if name.startswith("rises")])
def test_property_that_more_messages_can_satisfy_prevents_the_reduction(name: str) -> None:
    assert find_network_reads(ASKED, [name]).why_not.split()[0] == name


def test_step_invariant_that_reads_the_network_prevents_the_reduction() -> None:
    assert "step invariant compares" in find_network_reads(ASKED, ["compares"]).why_not


def test_witness_that_more_messages_can_falsify_prevents_the_reduction() -> None:
    found = find_network_reads(ASKED, ["vacuous_by_more"])
    assert {"vacuous_by_more", "vacuous"} <= set(found.why_not.split())
    assert found.classes == {Call}


def test_unchecked_properties_are_ignored() -> None:
    assert find_network_reads(ASKED, []) == NetworkReads(frozenset(), "")


class Remembering(Phones):
    """Reads the network in a history method."""

    called: bool = ghost(False)

    @history
    def remember(self, before: Remembering) -> None:
        self.called = len(self.under_way(Call)) > 0


class Bounded(Phones):
    """Reads the network in a constraint."""

    @constraint
    def one_call(self) -> bool:
        return len(self.under_way(Call)) < 2


class Central(Phones):
    """Reads the network in a guard."""

    over: bool = durable(False)

    @action
    def end(self) -> None:
        require(len(self.sent(Answer)) > 0)
        self.over = True


@pytest.mark.parametrize(
    ("model", "who"),
    [
        (Remembering, "history variable remember"),
        (Bounded, "constraint one_call"),
        (Central, "step end"),
    ],
)
def test_transition_relation_that_reads_the_network_prevents_the_reduction(model: type[Protocol], who: str) -> None:
    assert who in find_network_reads(compile_once(model), []).why_not


def test_message_classes_observed_by_raft_properties() -> None:
    program = compile_once(Raft)
    assert find_network_reads(program, ["confirmed_is_held", "log_matching"]).classes == {AppendReply}
    assert find_network_reads(program, ["votes_bind"]).classes == {Vote}
