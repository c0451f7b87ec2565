"""Proofs about quorum receive, Byzantine processes, sync points and disk faults.

A false claim is put to the solver alone, because the search around a proof would hide a missing obligation.
"""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker import prove
from quorate.checker.core import SelfCheckFailed
from quorate.checker.core.results.proof import Answer, Obligation
from quorate.checker.engines.symbolic.code.properties import needed_histories
from quorate.checker.engines.symbolic.context import EncodingContext
from quorate.checker.engines.symbolic.solving.bmc import Unroller
from quorate.checker.engines.symbolic.solving.induction import Induction
from quorate.checker.engines.symbolic.solving.obligations import ObligationSolver
from quorate.checker.engines.symbolic.system.moves import TransitionRelation
from quorate.checker.frontend import compile_model
from quorate.models.language import (
    AtMost,
    Byzantine,
    Cluster,
    Crash,
    LostDisk,
    MessageSet,
    ModelError,
    Process,
    Protocol,
    Range,
    Ref,
    RestoredDisk,
    Symbol,
    action,
    cluster,
    design_rule,
    durable,
    ghost,
    heard,
    history,
    invariant,
    is_faulty,
    lemma,
    message,
    rank,
    receive,
    require,
    restart,
    step_invariant,
    sync,
)

UNHURRIED = {"time_limit": 600, "infer": False, "jobs": 1}

Term = Annotated[int, Range(0, "terms")]


def unproved(protocol, *free):
    """Return the titles of the steps that the solver does not show to preserve every property."""
    program = compile_model(protocol)
    context = EncodingContext(program, dict(protocol.parameters), frozenset(free))
    on_steps = program.step_invariants
    tasks = ObligationSolver(protocol, Induction(context, (*program.lemmas, *program.invariants), on_steps), None, 0)

    def holds(claim, title):
        decision = tasks.decide(Obligation("consecution", claim.name, title), claim, claim in on_steps, quick=True)
        return decision.answer is Answer.PROVED

    return {title for claim in program.properties for title in tasks.titles(claim) if not holds(claim, title)}


# Quorums of which some members lie


class Value(Symbol, size="values"):
    pass


@message
class Echo:
    value: Value


class Peer(Process):
    echoed: Value | None = durable(None)
    delivered: Value | None = durable(None)

    def suffices(self, members: frozenset[Ref[Peer]]) -> bool:
        return len(members) >= 3

    @action
    def echo(self, value: Value) -> None:
        require(self.echoed is None)
        self.echoed = value
        self.broadcast(Echo(value), to=Peer)

    @action
    def deliver(self, value: Value) -> None:
        require(self.suffices(heard(self, Echo(value))))
        self.delivered = value


class Echoes(Protocol):
    peers: Cluster[Peer] = cluster(4)
    f: int = 1
    values: int = 2
    network = MessageSet()
    faults = (Byzantine(at_most="f"),)

    @lemma
    def echoes_are_recorded(self) -> bool:
        return all(self.peers[m.sender].echoed == m.message.value for m in self.sent(Echo, correct_only=True))

    @lemma
    def deliveries_have_quorums(self) -> bool:
        return all(
            p.suffices(frozenset(q.id for q in self.peers if is_faulty(q) or q.echoed == p.delivered))
            for p in self.peers
            if p.delivered is not None
        )

    @invariant
    def consistent(self) -> bool:
        return all(p.delivered is None or q.delivered in (None, p.delivered) for p in self.peers for q in self.peers)


class MajorityPeer(Peer):
    def suffices(self, members: frozenset[Ref[Peer]]) -> bool:
        return self.is_quorum(members)


class MajorityEchoes(Echoes):
    peers: Cluster[MajorityPeer] = cluster(3)


class HonestEchoes(MajorityEchoes):
    faults = (Crash(),)


def test_a_proof_keeps_the_number_of_byzantine_processes():
    found = prove(Echoes(), **UNHURRIED)
    assert (found.answer, found.unbounded, found.disabled) == (Answer.PROVED, ("values",), ())


@pytest.mark.parametrize("protocol", [Echoes(f=2), MajorityEchoes()], ids=["too-many", "majority"])
def test_quorums_that_share_only_a_liar_are_not_enough(protocol):
    assert unproved(protocol, "values") == {"peers.deliver"}


def test_majorities_of_any_size_are_not_assumed_to_share_a_correct_member():
    with pytest.raises(ModelError) as raised:
        prove(MajorityEchoes(), any=["peers"], **UNHURRIED)
    assert raised.value.code == "no-symbolic-meaning"


def test_heard_majorities_of_any_size_intersect():
    found = prove(HonestEchoes(), any=["peers"], **UNHURRIED)
    assert (found.answer, found.weakened) == (Answer.PROVED, ())
    assert "Crash(times=1)" in found.limits


def test_bounded_model_checking_chooses_the_faulty_process():
    protocol = MajorityEchoes()
    *shorter, witness = Unroller(protocol, compile_model(protocol), frozenset({"consistent"})).search(4)
    assert shorter == [None] * 4
    assert len(witness.states[0].faults[0][1]) == 1


# A forged message that no correct process ever sends


@message
class Order:
    term: Term


class General(Process):
    pass


class Spy(Process):
    pass


class Soldier(Process):
    term: Term = durable(0)

    @receive
    def obey(self, m: Order, sender: Ref[General]) -> None:
        self.term = m.term


class Army(Protocol):
    soldiers: Cluster[Soldier] = cluster(1)
    generals: Cluster[General] = cluster(1)
    spies: Cluster[Spy] = cluster(1)
    terms: int = 1
    network = MessageSet()
    faults = (Byzantine(of=General),)

    @invariant
    def stays_low(self) -> bool:
        return all(each.term < 5 for each in self.soldiers)


class Infiltrated(Army):
    faults = (Byzantine(of=Spy),)


def test_a_forged_delivery_has_an_obligation():
    assert unproved(Army()) == set()
    assert unproved(Army(), "terms") == {"soldiers.obey"}
    assert unproved(Infiltrated(), "terms") == set()


def test_a_missing_forgery_does_not_give_a_proof(monkeypatch):
    monkeypatch.setattr(TransitionRelation, "_forgers", lambda *arguments: [])
    with pytest.raises(SelfCheckFailed):
        prove(Army(), **UNHURRIED)


# Promises that must be on the disk


@message
class Promise:
    term: Term


class Store(Process):
    promised: Term = durable(0)

    @action
    def promise(self, term: Term) -> None:
        require(term > self.promised)
        self.promised = term
        sync(self)
        self.send(self.id, Promise(term))

    @receive
    def on_promise(self, m: Promise) -> None:
        pass


class Promises(Protocol):
    stores: Cluster[Store] = cluster(1)
    terms: int = 2
    crashes: int = 1
    network = MessageSet()
    faults = (Crash("crashes"),)

    @invariant
    def promises_are_kept(self) -> bool:
        return all(m.message.term <= self.stores[m.sender].promised for m in self.sent(Promise))


class HastyStore(Store):
    @action
    def promise(self, term: Term) -> None:
        require(term > self.promised)
        self.promised = term
        self.send(self.id, Promise(term))
        sync(self)


class Hasty(Promises):
    stores: Cluster[HastyStore] = cluster(1)


class LateStore(Store):
    """Only the sync point at the end of the step follows the last write."""

    @action
    def promise(self, term: Term) -> None:
        require(term > self.promised)
        for _ in range(2):
            sync(self)
        self.promised = term
        self.send(self.id, Promise(term))


class Late(Promises):
    stores: Cluster[LateStore] = cluster(1)


class TornStore(Store):
    @restart
    def recover(self, kept: Term) -> None:
        require(kept <= self.promised)
        self.promised = kept


class Torn(Promises):
    stores: Cluster[TornStore] = cluster(1)


class Wiped(Promises):
    faults = (LostDisk("crashes"),)


class WipedWhileSilent(Promises):
    spoke: bool = ghost(False)
    faults = (LostDisk("crashes", when="is_silent"),)

    @history
    def listen(self, before: Promises) -> None:
        self.spoke = len(self.sent(Promise)) > 0

    def is_silent(self, store: Store) -> bool:
        return not self.spoke and all(m.sender != store.id for m in self.sent(Promise))


class Restored(Promises):
    faults = (RestoredDisk("crashes"),)


class SecondWiped(Promises):
    """Only the condition tells the stores apart, so the first cannot represent both."""

    stores: Cluster[Store] = cluster(2)
    faults = (LostDisk("crashes", when="is_second"),)

    def is_second(self, store: Store) -> bool:
        return rank(store.id) == 1


def test_a_condition_can_break_the_symmetry():
    assert unproved(SecondWiped(), "terms") == {"lost_disk"}


BROKEN_BY = {
    Promises: set(),
    Hasty: {"stores.promise (interrupted)"},
    Late: {"stores.promise (interrupted)"},
    Torn: {"crash", "stores.promise (interrupted)"},
    Wiped: {"lost_disk"},
    WipedWhileSilent: set(),
    Restored: {"restored_disk"},
}


@pytest.mark.parametrize("model", BROKEN_BY)
@pytest.mark.parametrize("free", ["", "terms crashes", "terms crashes stores"], ids=["bounded", "unbounded", "any"])
def test_each_fault_has_an_obligation(model, free):
    assert unproved(model(), *free.split()) == BROKEN_BY[model]


def test_the_history_that_a_condition_reads_is_kept():
    program = compile_model(WipedWhileSilent())
    assert needed_histories(program, program.invariants) == program.histories


def test_a_proof_covers_any_number_of_interruptions():
    found = prove(Promises(), **UNHURRIED)
    assert (found.answer, set(found.unbounded)) == (Answer.PROVED, {"terms", "crashes"})
    assert "stores.promise (interrupted)" in {each.obligation.action for each in found.outcomes}


def test_a_counterexample_to_induction_shows_the_interruption():
    found = prove(Hasty(), **UNHURRIED)
    assert found.violation is not None
    assert found.failure.trace.moments[-1].step.crash.sync == 1


class Log(Process):
    entries: Annotated[list[Term], AtMost("terms")] = durable([])

    @action
    def append(self) -> None:
        self.entries.append(0)


class Logs(Protocol):
    logs: Cluster[Log] = cluster(1)
    terms: int = 2
    network = MessageSet()
    faults = (RestoredDisk(),)

    @invariant
    def entries_are_zero(self) -> bool:
        return all(entry == 0 for log in self.logs for entry in log.entries)


class LogsWithLemma(Logs):
    @lemma
    def backups_are_zero(self) -> bool:
        return all(entry == 0 for log in self.logs if log.has_backup for entry in log.backup_entries)


def test_a_lemma_can_describe_a_backup():
    assert unproved(Logs(), "terms") == {"restored_disk"}
    assert unproved(LogsWithLemma(), "terms") == set()


class Growing(Protocol):
    stores: Cluster[Store] = cluster(1)
    terms: int = 2
    network = MessageSet()
    faults = (LostDisk(), RestoredDisk())

    @step_invariant
    @design_rule
    def promises_grow(self, after: Growing) -> bool:
        return all(old.promised <= new.promised for old, new in zip(self.stores, after.stores, strict=True))


class GrowingAsGuarantee(Protocol):
    stores: Cluster[Store] = cluster(1)
    terms: int = 2
    network = MessageSet()
    faults = (LostDisk(), RestoredDisk())

    @step_invariant
    def promises_grow(self, after: GrowingAsGuarantee) -> bool:
        return all(old.promised <= new.promised for old, new in zip(self.stores, after.stores, strict=True))


class KeptAsRule(Wiped):
    @invariant
    @design_rule
    def promises_are_kept(self) -> bool:
        return super().promises_are_kept()


def test_a_disk_fault_is_exempt_only_from_rules_about_steps():
    assert unproved(Growing(), "terms") == set()
    assert unproved(GrowingAsGuarantee(), "terms") == {"lost_disk", "restored_disk"}
    assert unproved(KeptAsRule(), "terms") == {"lost_disk"}


# Inference


@message
class Grant:
    term: Term


class Granter(Process):
    granted: Term = durable(0)
    used: Term = durable(0)

    @action
    def grant(self) -> None:
        self.granted += 1
        sync(self)
        self.send(self.id, Grant(self.granted))

    @action
    def use(self, term: Term) -> None:
        require(self.id in heard(self, Grant(term)))
        self.used = term


class Grants(Protocol):
    granters: Cluster[Granter] = cluster(2)
    terms: int = 2
    network = MessageSet()
    faults = (Byzantine(), Crash())

    @invariant
    def uses_are_granted(self) -> bool:
        return all(each.used <= each.granted for each in self.granters)


@pytest.mark.slow
def test_inference_speaks_of_the_messages_of_correct_processes():
    found = prove(Grants(), **{**UNHURRIED, "infer": True})
    assert found.answer is Answer.PROVED
    assert "correct_only=True" in found.inferred
