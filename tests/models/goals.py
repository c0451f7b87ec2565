"""Reachability goals for the tests and protocol diagrams. Each is an invariant that fails when the goal is reached."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, NamedTuple, TypeVar

from quorate.checker import check
from quorate.models.byzantine.hotstuff import HotStuff
from quorate.models.byzantine.pbft import PBFT
from quorate.models.byzantine.tendermint import Tendermint
from quorate.models.epaxos import EPaxos
from quorate.models.kafka import Kafka
from quorate.models.language import Protocol, rank, require
from quorate.models.lease_lock import LeaseLock
from quorate.models.paxos import Paxos
from quorate.models.paxos._state_machine import Command
from quorate.models.paxos.fast_paxos import FastPaxos
from quorate.models.paxos.flexible_paxos import FlexiblePaxos
from quorate.models.paxos.multi_paxos import MultiPaxos
from quorate.models.paxos.multi_paxos_trimming import MultiPaxosTrimming
from quorate.models.raft import Raft, Role
from quorate.models.raft.check_quorum import CheckQuorumRaft
from quorate.models.raft.clients import ClientsRaft
from quorate.models.raft.compaction import RaftCompaction
from quorate.models.raft.disk import DiskRaft
from quorate.models.raft.etcd import EtcdRaft
from quorate.models.raft.fsync import FsyncRaft
from quorate.models.raft.joint import JointRaft
from quorate.models.raft.learners import LearnersRaft
from quorate.models.raft.lease import LeaseRaft
from quorate.models.raft.membership import MembershipRaft, MembershipServer
from quorate.models.raft.pre_vote import PreVoteRaft
from quorate.models.raft.reads import ReadIndexRaft
from quorate.models.raft.sessions import SessionRaft
from quorate.models.raft.snapshots import SnapshotRaft
from quorate.models.raft.state_machine import MachineRaft
from quorate.models.raft.steady import SteadyRaft
from quorate.models.raft.steady_transfer import SteadyTransferRaft
from quorate.models.raft.timed_lease import TimedLeaseRaft
from quorate.models.raft.transfer import TransferRaft, TransferServer
from quorate.models.raft.witness import WitnessRaft
from quorate.models.registers.abd import ABD
from quorate.models.registers.chain import Chain
from quorate.models.two_phase_commit import Local, TwoPhaseCommit
from quorate.models.viewstamped._messages import PrepareOk
from quorate.models.viewstamped.viewstamped import ViewstampedReplication
from quorate.models.viewstamped.viewstamped_stable_view import ViewstampedStableView
from quorate.models.viewstamped.viewstamped_transfer import ViewstampedTransfer
from quorate.models.zab import AckEpoch, Peer, Phase, Zab, ZabCoarse
from quorate.models.zab.election import Election, State
from quorate.models.zab.sync import Mode, ZabSync

P = TypeVar("P", bound=Protocol)


class Goal(NamedTuple):
    """A protocol with the negated goal as its invariant, and the length of the shortest run to the goal."""

    protocol: Protocol
    length: int


GOALS: dict[str, Goal] = {}


def goal[P: Protocol](original: type[P], length: int, /, **parameters: Any) -> Callable[[Callable[..., bool]], type[P]]:
    """Register a state or step predicate as a negated goal.

    The decorator returns the protocol class, so tests can instantiate it with other parameters.
    """

    def register(not_yet: Callable[..., bool]) -> type[P]:
        of_steps = not_yet.__code__.co_argcount == 2
        settings = {
            "invariants": () if of_steps else (not_yet,),
            "step_invariants": (not_yet,) if of_steps else (),
            # Point source lookup at the original class.
            "__module__": original.__module__,
            "__qualname__": original.__qualname__,
        }
        protocol: type[P] = type(original.__name__, (original,), settings)
        GOALS[not_yet.__name__.replace("_", "-")] = Goal(protocol(**parameters), length)
        return protocol

    return register


def steps_to(protocol: Protocol) -> int | None:
    """Return the length of the shortest run to the goal, or None if it is unreachable."""
    result = check(protocol, symmetry=True, exactly=True)
    return result.violation.length if result.violation else None


@goal(TwoPhaseCommit, 7, managers=2)
def two_phase_commit(p: TwoPhaseCommit) -> bool:
    """Goal: all resource managers have committed."""
    return not all(local is Local.COMMITTED for local in p.local.values())


@goal(Paxos, 9, ballots=1, values=1)
def paxos_decides(p: Paxos) -> bool:
    """Goal: a learner has decided."""
    return len(p.learned()) == 0


@goal(Paxos, 12)
def paxos_recovers(p: Paxos) -> bool:
    """Goal: a second ballot has votes for the value of the first, though its client wanted another one."""
    votes = p.votes()
    twice = any(one.value == two.value and one.ballot != two.ballot for one in votes for two in votes)
    return len(p.asked) < 2 or not twice


@goal(FlexiblePaxos, 11, acceptors=4, quorum_two=2, ballots=1, values=1)
def flexible_paxos_decides(p: FlexiblePaxos) -> bool:
    """Goal: a learner has decided."""
    return len(p.learned()) == 0


@goal(FastPaxos, 18, acceptors=3, clients=1, ballots=1, values=1)
def fast_paxos_decides(p: FastPaxos) -> bool:
    """Goal: a learner decides a value that a client sent directly to the acceptors."""
    return len(p.learned()) == 0 or len(p.asked) > 0


@goal(MultiPaxos, 8, messages=8)
def multi_paxos_everybody(p: MultiPaxos) -> bool:
    """Goal: every replica has executed a command."""
    return any(len(replica.applied()) == 0 for replica in p.replicas)


@goal(MultiPaxos, 13, slots=2, messages=12)
def multi_paxos_hole(p: MultiPaxos) -> bool:
    """Goal: a replica has executed a no-op and, after it, a command."""
    return all(not (len(log) == 2 and log[0] == Command(None) and log[1] != Command(None)) for log in p.applied_logs())


@goal(MultiPaxos, 11, messages=8)
def multi_paxos_handover(p: MultiPaxos) -> bool:
    """Goal: a second leader decides the first leader's command again."""
    chosen = frozenset(vote.ballot for vote in p.cast if p.is_chosen(vote))
    return len(chosen) < 2 or any(len(p.replicas[leader].applied()) == 0 for _, leader in p.led)


@goal(MultiPaxosTrimming, 12, messages=8)
def multi_paxos_catches_up(p: MultiPaxosTrimming) -> bool:
    """Goal: a replica becomes leader after installing another replica's snapshot."""
    return all(
        not (replica.leads() and len(replica.snapshot) > 0 and replica.decided[1] is None) for replica in p.replicas
    )


@goal(Raft, 12, terms=1, messages=2)
def raft_commit(p: Raft) -> bool:
    """Goal: every server has committed an entry."""
    return any(server.commit == 0 for server in p.servers)


@goal(Raft, 10, servers=2, terms=1, entries=2, requests=2, batch=2)
def raft_commit_batch(p: Raft) -> bool:
    """Goal: a follower has got two entries at once and committed both."""
    return all(server.commit < 2 or server.leads() for server in p.servers)


@goal(Raft, 14, entries=2, requests=2, messages=3)
def raft_commit_in_last_term(p: Raft) -> bool:
    """Goal: the leader of the last term commits an entry of an earlier one with one of its own."""
    return all(
        server.commit < 2 or server.term < p.terms or server.log[0].term == server.term
        for server in p.servers
        if server.leads()
    )


@goal(PreVoteRaft, 3, servers=3, messages=3)
def raft_pre_vote_begins_term(p: PreVoteRaft) -> bool:
    """Goal: a server has started a term."""
    return all(server.term == 0 for server in p.servers)


@goal(PreVoteRaft, 5, servers=3, terms=1, messages=3)
def raft_pre_vote_elects(p: PreVoteRaft) -> bool:
    """Goal: a server was elected after a pre-vote."""
    return not any(server.leads() for server in p.servers)


@goal(CheckQuorumRaft, 4, servers=3, messages=3)
def raft_leader_steps_down(p: CheckQuorumRaft) -> bool:
    """Goal: a leader steps down after a failed quorum check."""
    return all(
        server.leads() or (server.term, server.id) not in p.led
        for server in p.servers
        if server.role is not Role.CANDIDATE
    )


@goal(SteadyRaft, 12, servers=3, terms=2, messages=4)
def raft_steady_elects_twice(p: SteadyRaft) -> bool:
    """Goal: a second leader is elected after the first loses contact."""
    return all(term < 2 for term, _ in p.led)


class FirstTermServer(TransferServer):
    """A server whose election timer fires only for the first term."""

    def timeout(self) -> None:
        require(self.term == 0)
        super().timeout()


@goal(TransferRaft.with_process(FirstTermServer), 8, servers=3, messages=3)
def raft_transfer_succeeds(p: TransferRaft) -> bool:
    """Goal: a leader has handed over to its successor."""
    return all(not (other.leads() and leader.successor == other.id) for leader in p.servers for other in p.servers)


@goal(SteadyTransferRaft, 10, servers=3, terms=2, messages=4)
def raft_steady_transfer_succeeds(p: SteadyTransferRaft) -> bool:
    """Goal: a successor leads that was elected by a server that still heard the old leader."""
    return all(not (other.leads() and leader.successor == other.id) for leader in p.servers for other in p.servers)


@goal(DiskRaft, 10, servers=3, terms=1, messages=3)
def raft_commits_without_leader(p: DiskRaft) -> bool:
    """Goal: a leader has committed an entry that is on the disks of the others only."""
    return all(server.commit <= server.flushed for server in p.servers if server.leads())


# Three steps elect a leader, four commit an entry, two remove and add the other server, and six catch it up.
@goal(MembershipRaft, 15, servers=2, messages=1)
def raft_returns(p: MembershipRaft) -> bool:
    """Goal: a server that was removed is a member again, and knows it."""
    return all(len(server.configurations) < 2 or not server.is_settled() for server in p.servers)


def appointed(server: MembershipServer, term: int) -> bool:
    """Return whether a leader of this term appended the latest configuration in a server's log."""
    return any(server.log[each.index - 1].term == term for each in server.configurations[-1:])


@goal(MembershipRaft, 12, servers=2, terms=2, changes=1)
def raft_removes_itself(p: MembershipRaft) -> bool:
    """Goal: a leader has removed itself, and one of a later term has committed that."""
    return not any(
        server.term > term and earlier not in server.latest_members() and appointed(server, term)
        for server in p.servers
        if server.leads() and server.is_settled()
        for term, earlier in p.led
    )


@goal(JointRaft, 8, servers=3, entries=2, requests=2)
def raft_switches(p: JointRaft) -> bool:
    """Goal: C-new is committed."""
    return all(len(server.configurations) == 0 or server.is_joint() or not server.is_settled() for server in p.servers)


@goal(JointRaft, 11, servers=3, entries=2, requests=2)
def raft_switches_to_others(p: JointRaft) -> bool:
    """Goal: C-new is committed, and the leader is not in it."""
    return all(
        len(server.configurations) == 0
        or server.is_joint()
        or not server.is_settled()
        or server.id in server.latest_members()
        for server in p.servers
    )


@goal(LearnersRaft, 12, servers=2)
def raft_grows(p: LearnersRaft) -> bool:
    """Goal: the cluster, founded by one server, has two members, and both know it."""
    return any(len(server.configurations) == 0 or not server.is_settled() for server in p.servers)


@goal(LearnersRaft, 12, servers=2, terms=2)
def raft_newcomer_leads(p: LearnersRaft) -> bool:
    """Goal: a server outside the initial configuration becomes leader."""
    return all(len(server.initial_members()) > 0 for server in p.servers if server.leads())


@goal(EtcdRaft, 11, servers=2, terms=1)
def raft_etcd_commits(p: EtcdRaft) -> bool:
    """Goal: both servers have committed an entry."""
    return any(server.commit == 0 for server in p.servers)


@goal(EtcdRaft, 10, servers=2, terms=1, changes=1)
def raft_etcd_removes(p: EtcdRaft) -> bool:
    """Goal: a leader has applied the removal of the only other server."""
    return all(len(server.audience()) > 1 for server in p.servers if server.leads())


@goal(RaftCompaction, 10, servers=3, terms=1, messages=2, crashes=0)
def raft_snapshot(p: RaftCompaction) -> bool:
    """Goal: two servers have a snapshot."""
    return sum(server.snapshot > 0 for server in p.servers) < 2


@goal(RaftCompaction, 21, servers=3, terms=1, entries=2, requests=2, messages=2, crashes=0)
def raft_entry_behind_snapshot(p: RaftCompaction) -> bool:
    """Goal: every server has a snapshot and has committed an entry after it."""
    return not all(server.snapshot == 1 and server.commit == 2 for server in p.servers)


@goal(RaftCompaction, 9, servers=3, terms=1, messages=2, crashes=1)
def raft_restart_from_snapshot(p: RaftCompaction) -> bool:
    """Goal: a leader with a snapshot has crashed, which is the only way to step down within a term."""
    return all(server.leads() or server.snapshot == 0 or (server.term, server.id) not in p.led for server in p.servers)


@goal(SnapshotRaft, 14)
def raft_configuration_from_snapshot(p: SnapshotRaft) -> bool:
    """Goal: a server that was removed and added again learns of its removal from a snapshot."""
    return not all(server.configurations and server.snapshot == 2 and server.commit == 2 for server in p.servers)


@goal(MachineRaft, 11, servers=3, terms=1, crashes=0)
def raft_machine_from_snapshot(p: MachineRaft) -> bool:
    """Goal: a follower has installed the leader's state machine."""
    return sum(len(server.saved) > 0 for server in p.servers) < 2


@goal(FsyncRaft, 8, terms=1, messages=3)
def raft_commits_after_crash(p: FsyncRaft) -> bool:
    """Goal: an entry is committed although a candidate has crashed."""
    return not (p.committed and any(server.voted_for == server.id and not server.stands() for server in p.servers))


@goal(WitnessRaft, 7, terms=1, messages=3)
def raft_witness_commits(p: WitnessRaft) -> bool:
    """Goal: an entry is committed although only the leader has its command."""
    return not (p.committed and sum(len(server.log) for server in p.servers) == 1)


@goal(Kafka, 12, epochs=1, crashes=0)
def kafka_acknowledges(p: Kafka) -> bool:
    """Goal: a record is acknowledged after a follower has fetched it."""
    return not p.has_acknowledged()


@goal(LeaseLock, 5, crashes=0)
def lease_lock_is_held(p: LeaseLock) -> bool:
    """Goal: a majority grants the lock in time."""
    return not p.is_held()


@goal(TimedLeaseRaft, 11, terms=1)
def raft_timed_lease_read(p: TimedLeaseRaft) -> bool:
    """Goal: a read is answered under a lease with a duration."""
    return all(len(server.answered) == 0 for server in p.servers)


@goal(ReadIndexRaft, 10, servers=3, terms=1, messages=3)
def raft_read_index(p: ReadIndexRaft) -> bool:
    """Goal: a read is answered."""
    return all(len(server.answered) == 0 for server in p.servers)


@goal(ReadIndexRaft, 19, servers=3, terms=1, entries=2, requests=2, messages=3, reads=2)
def raft_two_reads(p: ReadIndexRaft) -> bool:
    """Goal: two reads are answered that saw different states."""
    return all(len(frozenset(read.index for read in server.answered)) < 2 for server in p.servers)


@goal(LeaseRaft, 11, servers=3, terms=1, messages=2)
def raft_lease_read(p: LeaseRaft) -> bool:
    """Goal: a read is answered under a lease."""
    return all(len(server.answered) == 0 for server in p.servers)


@goal(LeaseRaft, 16, servers=3, terms=2, messages=2)
def raft_next_lease_read(p: LeaseRaft) -> bool:
    """Goal: the second leader serves a lease read while the first still considers itself leader."""
    answers = any(server.term == 2 and len(server.answered) > 0 for server in p.servers)
    return not (answers and any(server.leads() and server.term == 1 for server in p.servers))


@goal(ClientsRaft, 10, terms=1)
def raft_clients_read(p: ClientsRaft) -> bool:
    """Goal: a client reads a non-empty list."""
    return all(len(operation.seen) == 0 for operation in p.past)


@goal(SessionRaft, 13, servers=3, messages=2)
def raft_retry(p: SessionRaft) -> bool:
    """Goal: a state machine was given two entries and has executed one request."""
    return all(len(server.executed) == server.applied for server in p.servers)


@goal(SessionRaft, 18, servers=3, terms=2, messages=2)
def raft_retry_at_another_leader(p: SessionRaft) -> bool:
    """Goal: a state machine has skipped a request that another leader had put into the log in an earlier term."""
    return all(
        len(server.executed) == server.applied or server.log[0].term == server.log[1].term for server in p.servers
    )


@goal(ViewstampedReplication, 7, messages=8, crashes=0)
def viewstamped_commits(p: ViewstampedReplication) -> bool:
    """Goal: every replica has committed an operation."""
    return any(replica.commit == 0 for replica in p.replicas)


@goal(ViewstampedReplication, 10, operations=2, messages=12, crashes=0)
def viewstamped_next_view(p: ViewstampedReplication) -> bool:
    """Goal: the primary of the second view has committed an operation that it took over, and one of its own."""
    return len(frozenset(committed.term for committed in p.committed)) < 2


@goal(ViewstampedReplication, 8, messages=8)
def viewstamped_recovered(p: ViewstampedReplication) -> bool:
    """Goal: a crashed replica recovers a committed operation."""
    return all(not (replica.nonce > 0 and replica.is_normal() and replica.commit > 0) for replica in p.replicas)


@goal(ViewstampedStableView, 14, messages=10, crashes=2)
def viewstamped_recovered_twice(p: ViewstampedStableView) -> bool:
    """Goal: two replicas have recovered, one of them in a view that began after a crash."""
    back = frozenset(r.view for r in p.replicas if r.nonce > 0 and r.is_normal())
    crashed = frozenset(r.id for r in p.replicas if r.nonce > 0 and r.is_normal())
    return len(crashed) < 2 or 1 not in back


@goal(ViewstampedTransfer, 8, operations=2, messages=12, crashes=0)
def viewstamped_catches_up(p: ViewstampedTransfer) -> bool:
    """Goal: a replica has caught up with a view whose beginning it has missed."""
    return all(
        any(sent.sender == replica.id and sent.message.view == replica.view for sent in p.sent(PrepareOk))
        for replica in p.replicas
        if replica.is_normal() and not replica.leads() and replica.view == 1 and len(replica.log) > replica.commit
    )


@goal(Zab, 12)
def zab_delivery(p: Zab) -> bool:
    """Goal: a follower has delivered a transaction."""
    return not any(server.commit > 0 and not server.leads() for server in p.servers)


@goal(Zab, 18)
def zab_delivery_to_all(p: Zab) -> bool:
    """Goal: every server has delivered a transaction."""
    return any(server.commit == 0 for server in p.servers)


@goal(Zab, 28, epochs=2, transactions=2, crashes=1)
def zab_two_primaries(p: Zab) -> bool:
    """Goal: every server has delivered the transactions of two primaries."""
    primaries = frozenset(sent.primary for sent in p.broadcast)
    return len(primaries) < 2 or any(server.commit < 2 for server in p.servers)


@goal(Zab, 19, crashes=1)
def zab_follower_returns(p: Zab) -> bool:
    """Goal: a server serves again in an epoch that it had promised before."""
    back = frozenset(sent.sender for sent in p.sent(AckEpoch) if not sent.message.promises)
    return not any(server.id in back and server.phase is Phase.BROADCAST and server.commit > 0 for server in p.servers)


@goal(ZabCoarse, 17, epochs=2, transactions=2, crashes=1)
def zab_coarse_two_epochs(p: ZabCoarse) -> bool:
    """Goal: every server has delivered the transactions of two epochs."""
    epochs = frozenset(sent.txn.zxid.epoch for sent in p.broadcast)
    return len(epochs) < 2 or any(len(log) < 2 for log in p.committed_logs())


def applies_sync(before: ZabSync, after: ZabSync, mode: Mode) -> bool:
    """Return whether a follower applies a synchronisation message of this mode in the step."""
    return any(
        m.mode is mode and len(m.log) > 0 and len(after.sync[j]) == 0 and after.connected[j]
        for j in before.domain(Peer)
        for m in before.sync[j]
    )


@goal(ZabSync, 10, epochs=2, transactions=2, timeouts=1)
def zab_sync_diff(p: ZabSync, after: ZabSync) -> bool:
    """Goal: a follower synchronises by DIFF."""
    return not applies_sync(p, after, Mode.DIFF)


@goal(ZabSync, 6, epochs=1)
def zab_sync_snap(p: ZabSync, after: ZabSync) -> bool:
    """Goal: a follower synchronises by SNAP."""
    return not applies_sync(p, after, Mode.SNAP)


@goal(ZabSync, 17, epochs=2, transactions=3, timeouts=1)
def zab_sync_trunc(p: ZabSync, after: ZabSync) -> bool:
    """Goal: a follower synchronises by TRUNC and receives replacement transactions."""
    return not applies_sync(p, after, Mode.TRUNC)


@goal(ZabSync, 10, epochs=2, timeouts=1)
def zab_sync_serves(p: ZabSync) -> bool:
    """Goal: a follower of the second epoch has delivered what was broadcast in the first."""
    return all(p.current_epoch[j] < 2 or not p.connected[j] or p.commit[j] == 0 for j in p.domain(Peer))


@goal(Election, 10, servers=3, timeouts=0)
def election_settles(p: Election) -> bool:
    """Goal: the server with the lowest ID wins because it has the latest epoch."""
    return any(server.state is State.LOOKING for server in p.servers) or all(
        rank(server.id) > 0 for server in p.servers if server.state is State.LEADING
    )


@goal(Election, 12, servers=3, epochs=0, timeouts=0)
def election_two_claims(p: Election) -> bool:
    """Goal: two servers are LEADING in one round, one of them without followers."""
    return all(
        one.id == other.id
        for one in p.servers
        if one.state is State.LEADING
        for other in p.servers
        if other.state is State.LEADING and other.round == one.round
    )


@goal(Election, 17, servers=3, epochs=0)
def election_joins(p: Election) -> bool:
    """Goal: a server learns of a leader of an earlier round from those that follow it."""
    return p.lost_patience == 0 or any(server.state is State.LOOKING or server.round > 1 for server in p.servers)


@goal(ABD, 22)
def abd_read(p: ABD) -> bool:
    """Goal: a write has ended and then a read has returned its value."""
    return not any(
        read.begun > write.ended
        for write in p.past
        if write.writes and write.ended is not None
        for read in p.past
        if not read.writes and read.ended is not None
    )


@goal(Chain, 7, operations=2, failures=0)
def chain_read(p: Chain) -> bool:
    """Goal: a read returns a value."""
    return not any(not read.writes and read.ended is not None and read.value is not None for read in p.past)


@goal(Chain, 9)
def chain_repair(p: Chain) -> bool:
    """Goal: a write ends though the middle of the chain has failed."""
    return not any(
        middle.id in head.removed and rank(middle.id) == 1
        for write in p.past
        if write.writes and write.ended is not None
        for head in p.servers
        if rank(head.id) == 0 and not head.halted
        for middle in p.servers
    )


@goal(Tendermint, 7, f=0, rounds=1)
def tendermint_decides(p: Tendermint) -> bool:
    """Goal: a validator decides."""
    return not p.has_decision()


@goal(PBFT, 7, f=0, views=1)
def pbft_executes(p: PBFT) -> bool:
    """Goal: a replica executes a request."""
    return not p.has_decision()


@goal(HotStuff, 10, f=0, views=1)
def hotstuff_decides(p: HotStuff) -> bool:
    """Goal: a replica decides."""
    return not p.has_decision()


@goal(EPaxos, 6, recoveries=0)
def epaxos_commits(p: EPaxos) -> bool:
    """Goal: two commands are committed."""
    return not p.has_two_commands()
