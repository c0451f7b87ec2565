"""The bundled properties see members that keep something other than whole entries in `log`, or say that they do not."""

from __future__ import annotations

from typing import Annotated, Any

import pytest

from quorate.checker import Verdict, check
from quorate.invariants import election_restriction
from quorate.models import raft, zab
from quorate.models.language import (
    AtMost,
    Cluster,
    Map,
    Process,
    Ref,
    StepInvariants,
    action,
    cluster,
    durable,
    every,
    require,
    volatile,
)
from quorate.models.paxos import multi_paxos
from quorate.models.paxos.multi_paxos import MultiPaxos, Replica
from quorate.models.paxos.paxos import Ballot
from quorate.models.raft.disk import DiskRaft, DiskServer
from quorate.models.raft.witness import Terms, WitnessRaft


def search(protocol, *properties):
    return check(protocol, properties=properties or None, exactly=True, engine="reference")


def vacuous(result):
    return {name for name, verdict in result.properties.items() if verdict is Verdict.INCONCLUSIVE}


class Voter(raft.Server):
    @property
    def peers(self) -> frozenset[Ref[Any]]:
        return self.members(raft.Server) - {self.id}

    def is_quorum(self, members: frozenset[Ref[Any]]) -> bool:
        return 2 * len(members) > len(self.members(raft.Server))


class Unseen(Voter):
    """A witness that does not tell the properties of its terms."""

    marks: Terms = durable(())

    def timeout(self) -> None:
        require(False)

    def last_index(self) -> raft.Index:
        return len(self.marks)

    def term_at(self, index: raft.Index) -> raft.Term:
        return self.marks[index - 1] if index > 0 else 0

    def replace_after(self, index: raft.Index, entries: raft.Log) -> None:
        self.marks = self.marks[:index] + tuple(entry.term for entry in entries)


class Witness(Unseen):
    def logged_terms(self) -> Terms:
        return self.marks

    def stored_terms(self) -> Terms:
        return self.marks


class WithUnseen(raft.Raft):
    servers: Cluster[Voter] = cluster(2)
    witnesses: Cluster[Unseen] = cluster(1)


def test_a_member_that_never_shows_an_entry_makes_the_properties_of_logs_vacuous():
    names = {
        "election_restriction",
        "log_matching",
        "log_terms",
        "committed_prefix_agreement",
        "committed_log_append_only",
    }
    result = search(WithUnseen(terms=1), *names)
    assert result.verdict is Verdict.INCONCLUSIVE
    assert vacuous(result) == names


def test_a_member_that_acknowledges_what_it_does_not_show_is_a_violation():
    assert search(WithUnseen(terms=1)).violation.name == "confirmed_is_held"


def test_a_witness_in_a_second_cluster_exercises_and_keeps_every_property():
    result = search(WithUnseen.with_process(Witness)(terms=1))
    assert result.verdict is Verdict.HOLDS
    assert not vacuous(result)


class NeverWrites(Witness):
    def stored_terms(self) -> Terms:
        return ()


class KeepsTheNextTerm(Witness):
    def replace_after(self, index: raft.Index, entries: raft.Log) -> None:
        self.marks = self.marks[:index] + tuple(entry.term + 1 for entry in entries)


class CommitsTheNextTerm(KeepsTheNextTerm):
    def follow_commit(self, m: raft.AppendEntries) -> None:
        self.commit = len(self.marks)


class DropsTermsOnCommit(Witness):
    def accept(self, m: raft.AppendEntries) -> None:
        if self.commit > 0:
            self.marks = ()
        else:
            super().accept(m)


@pytest.mark.parametrize(
    ("witness", "name"),
    [
        (NeverWrites, "confirmed_is_held"),
        (NeverWrites, "committed_is_durable"),
        (KeepsTheNextTerm, "log_terms"),
        (KeepsTheNextTerm, "match_sound"),
        (KeepsTheNextTerm, "quorum_log"),
        (KeepsTheNextTerm, "committed_by_own_entry"),
        (CommitsTheNextTerm, "committed_prefix_agreement"),
        (DropsTermsOnCommit, "committed_log_append_only"),
    ],
)
def test_a_property_finds_a_bug_in_the_terms_of_a_witness(witness, name):
    assert search(WithUnseen.with_process(witness)(servers=1, witnesses=1), name).violation.name == name


class Arbiter(Process):
    """It votes, but lacks the rest of the interface of `election_restriction`."""

    def epoch(self) -> int:
        return 0

    def vote(self) -> Ref[raft.Server] | None:
        return None


class WithArbiter(raft.Raft):
    arbiters: Cluster[Arbiter] = cluster(1)
    step_invariants: StepInvariants = (election_restriction,)


def test_a_voter_that_the_property_skips_makes_it_vacuous():
    assert vacuous(search(WithArbiter(servers=2, terms=1), "election_restriction")) == {"election_restriction"}


class RaftWithoutDisks(raft.Raft):
    def stored_by(self, process: Ref[raft.Server]) -> raft.Log:
        return ()


class ZabWithoutDisks(zab.Zab):
    def stored_by(self, process: Ref[zab.Server]) -> zab.Log:
        return ()


class WitnessWithoutDisks(WitnessRaft):
    def stored_by(self, process: Ref[raft.Server]) -> raft.Log:
        return ()


def test_the_commands_of_raft_with_a_witness_must_be_on_the_reported_disks():
    assert search(WitnessWithoutDisks(servers=2, terms=1), "committed_commands_survive").verdict is Verdict.VIOLATED


class UnwrittenZabServer(zab.Server):
    def stored(self) -> zab.Log:
        return ()


@pytest.mark.parametrize("model", [RaftWithoutDisks, ZabWithoutDisks, zab.Zab.with_process(UnwrittenZabServer)])
def test_durability_reads_the_disk_that_the_model_reports(model):
    assert search(model(servers=2), "committed_is_durable").violation.name == "committed_is_durable"


class ZabWitness(zab.Server):
    """It reports only the epochs of its transactions."""

    def logged_terms(self) -> Annotated[tuple[zab.Epoch, ...], AtMost("transactions")]:
        return tuple(txn.zxid.epoch for txn in self.log)

    def stored(self) -> zab.Log:
        return self.log if self.leads() else ()

    def stored_terms(self) -> Annotated[tuple[zab.Epoch, ...], AtMost("transactions")]:
        return self.logged_terms()


def test_zab_counts_a_member_that_stores_only_epochs():
    result = search(zab.Zab.with_process(ZabWitness)(servers=2), "committed_is_durable", "confirmed_is_held")
    assert result.verdict is Verdict.HOLDS
    assert not vacuous(result)


class ZabVoter(zab.Server):
    @property
    def peers(self) -> frozenset[Ref[Any]]:
        return self.members(zab.Server) - {self.id}

    def is_quorum(self, members: frozenset[Ref[Any]]) -> bool:
        return len(members) == len(self.members(zab.Server))


class EpochsOnly(ZabVoter, ZabWitness):
    def lead(self) -> None:
        require(False)

    def logged_entries(self) -> zab.Log:
        return ()


class ZabWithWitness(zab.Zab):
    servers: Cluster[ZabVoter] = cluster(1)
    witnesses: Cluster[EpochsOnly] = cluster(1)


class CommitsAlone(EpochsOnly):
    def on_propose(self, m: zab.Propose, sender: Ref[zab.Server]) -> None:
        super().on_propose(m, sender)
        self.commit = len(self.log)


class ZabWithHastyWitness(ZabWithWitness):
    witnesses: Cluster[CommitsAlone] = cluster(1)


def test_a_zab_witness_may_inherit_a_history_but_not_commit_alone():
    properties = "committed_is_durable", "epoch_begun_with_history"
    assert search(ZabWithWitness(epochs=2, timeouts=1), *properties).verdict is Verdict.HOLDS
    assert search(ZabWithHastyWitness(), *properties).violation.name == "committed_is_durable"


class SpecialTerms(raft.Server):
    """A helper of the protocol that only has the name of a method that the properties read."""

    def logged_terms(self) -> Terms:
        return tuple(entry.term for entry in self.log[:1])

    @action
    def retract(self) -> None:
        require(self.leads() and len(self.logged_terms()) < len(self.log) and self.commit == 0)
        self.log = self.log[:1]


def test_one_of_the_two_methods_for_terms_does_not_hide_the_log():
    protocol = raft.Raft.with_process(SpecialTerms)(servers=2, terms=1, entries=2, requests=2, messages=1)
    assert search(protocol, "leader_append_only").verdict is Verdict.VIOLATED


class PaxosVoter(Replica):
    @property
    def peers(self) -> frozenset[Ref[Any]]:
        return self.members(Replica) - {self.id}

    def is_quorum(self, members: frozenset[Ref[Any]]) -> bool:
        return 2 * len(members) > len(self.members(Replica))


class UnseenAcceptor(PaxosVoter):
    ballots: Map[multi_paxos.Slot, Ballot | None] = durable(every(None))

    def owns(self, ballot: Ballot) -> bool:
        return False

    def on_accept(self, m: multi_paxos.Accept, sender: Ref[Replica]) -> None:
        require(m.ballot == self.ballot)
        self.ballots |= {m.slot: m.ballot}
        self.send(sender, multi_paxos.Accepted(m.ballot, m.slot))


class PaxosWitness(UnseenAcceptor):
    def logged_terms(self) -> Map[multi_paxos.Slot, Ballot | None]:
        return self.ballots

    def stored_terms(self) -> Map[multi_paxos.Slot, Ballot | None]:
        return self.ballots


class PaxosWithUnseen(MultiPaxos):
    replicas: Cluster[PaxosVoter] = cluster(1)
    witnesses: Cluster[UnseenAcceptor] = cluster(1)
    leaders: int = 1


def test_multi_paxos_does_not_pass_an_acceptor_that_shows_no_votes():
    assert search(PaxosWithUnseen()).violation.name == "acknowledged_votes_cast"
    assert vacuous(search(PaxosWithUnseen(), "slot_votes_kept")) == {"slot_votes_kept"}


@pytest.mark.parametrize("engine", ["reference", "native"])
def test_multi_paxos_counts_an_acceptor_that_keeps_only_ballots(engine):
    result = check(PaxosWithUnseen.with_process(PaxosWitness)(), exactly=True, engine=engine)
    assert result.verdict is Verdict.HOLDS
    assert not vacuous(result)


class WritesLate(PaxosVoter):
    unwritten: Map[multi_paxos.Slot, multi_paxos.Vote | None] = volatile(every(None))

    def ask_votes(self, slot: multi_paxos.Slot, command: multi_paxos.Command) -> None:
        self.unwritten |= {slot: multi_paxos.Vote(self.ballot, command)}
        self.broadcast(multi_paxos.Accept(self.ballot, slot, command))

    @action
    def write(self, slot: multi_paxos.Slot) -> None:
        require(self.unwritten[slot] is not None)
        self.votes |= {slot: self.unwritten[slot]}
        self.count_vote(slot, self.id)

    def logged_entries(self) -> Map[multi_paxos.Slot, multi_paxos.Vote | None]:
        return self.unwritten


class PaxosWithLateLeader(MultiPaxos):
    replicas: Cluster[WritesLate] = cluster(1)
    witnesses: Cluster[PaxosWitness] = cluster(1)


def test_the_vote_of_a_witness_counts_before_its_leader_has_written_the_command():
    assert search(PaxosWithLateLeader(leaders=1, ballots=1), "acknowledged_votes_cast").verdict is Verdict.HOLDS


class CountsItsMemory(DiskServer):
    def holders(self, index: raft.Index) -> frozenset[Ref[raft.Server]]:
        return super().holders(index) | {self.id}


class OverstatesItsDisks(DiskRaft):
    servers: Cluster[CountsItsMemory] = cluster(2)
    terms: int = 1

    def stored_by(self, process: Ref[raft.Server]) -> raft.Log:
        return self.servers[process].log


def test_a_crash_exposes_a_disk_that_the_model_overstates():
    assert search(OverstatesItsDisks(), "committed_is_durable").verdict is Verdict.VIOLATED


class CountsAnybody(ZabVoter):
    def is_quorum(self, members: frozenset[Ref[Any]]) -> bool:
        return len(members) >= 2


class Observer(CountsAnybody):
    def lead(self) -> None:
        require(False)


class ZabWithCountedObserver(zab.Zab):
    servers: Cluster[CountsAnybody] = cluster(3)
    listeners: Cluster[Observer] = cluster(1)
    epochs: int = 1


def test_a_quorum_that_counts_an_observer_elects_two_leaders():
    result = check(ZabWithCountedObserver(), properties=["single_leader_per_epoch"], exactly=True, symmetry=True)
    assert result.verdict is Verdict.VIOLATED
