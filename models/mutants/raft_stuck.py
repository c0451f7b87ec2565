"""Changes to Raft that lose no data, but can leave the cluster stuck."""

from __future__ import annotations

from ..language import Ref, require, volatile
from ..raft import AppendEntries, AppendReply, Raft, Role, Server, Value
from ..raft.check_quorum import CheckQuorumRaft, CheckQuorumServer
from ..raft.compaction import CompactingServer, RaftCompaction
from ..raft.joint import JointRaft, JointServer
from ..raft.membership import MembershipRaft, MembershipServer
from ..raft.pre_vote import PreVote, PreVoteRaft, PreVoteServer
from ..raft.transfer import TransferRaft, TransferServer
from .mutant import mutant, source


@source("https://github.com/Hoverbear/old-raft-rs/issues/97")
@mutant("raft-undoes-backoff", Raft, "commits_again", 6, servers=2, entries=2, requests=2, crashes=1)
class UndoesBackoff(Server):
    """A leader resends after a rejection and assumes success, so its next index never falls by more than one."""

    def retry(self, m: AppendReply, sender: Ref[Server]) -> None:
        super().retry(m, sender)
        end = self.last_index() + 1
        self.send_entries(sender, end - self.next_index[sender])
        self.next_index |= {sender: end}


@source("https://github.com/etcd-io/etcd/issues/12136")
@mutant("raft-stays-joint", JointRaft, "commits_again", 10, terms=2, entries=2, requests=2)
class StaysJoint(JointServer):
    """Only the leader that sees the joint configuration commit leaves it."""

    saw_commit: bool = volatile(False)

    def advance_commit(self) -> None:
        was_settled = self.is_settled()
        super().advance_commit()
        self.saw_commit = self.saw_commit or (self.is_joint() and self.is_settled() and not was_settled)

    def complete(self, value: Value) -> None:
        require(self.saw_commit)
        self.saw_commit = False
        super().complete(value)

    def follow(self) -> None:
        super().follow()
        self.saw_commit = False


@source("https://github.com/etcd-io/etcd/issues/8501")
@mutant("raft-drops-stale-pre-vote", PreVoteRaft, "commits_again", 13, terms=3, crashes=1)
class DropsStalePreVote(PreVoteServer):
    """A pre-vote request for an old term gets no reply, so the server with the best log never learns the term."""

    def on_pre_vote(self, m: PreVote, sender: Ref[Server]) -> None:
        if m.term >= self.term:
            super().on_pre_vote(m, sender)


@source("https://github.com/databendlabs/openraft/pull/2098")
@mutant("raft-leaves-before-commit", MembershipRaft, "commits_again", 9, terms=2, entries=2, requests=2)
class LeavesBeforeCommit(MembershipServer):
    """A server stops campaigning once its log removes it, although the others may still need it to lead."""

    def timeout(self) -> None:
        require(self.is_member())
        super().timeout()


@source("https://github.com/etcd-io/etcd/issues/10225")
@mutant("raft-waits-for-lost-snapshot", RaftCompaction, "commits_again", 9, servers=3, terms=1, crashes=0)
class WaitsForLostSnapshot(CompactingServer):
    """A leader sends a follower only heartbeats until it acknowledges a snapshot, which may have been lost."""

    awaited: frozenset[Ref[Server]] = volatile(frozenset())

    def send_snapshot(self, to: Ref[Server]) -> None:
        require(to not in self.awaited)
        self.awaited |= {to}
        super().send_snapshot(to)

    def send_entries(self, to: Ref[Server], count: int) -> None:
        if to not in self.awaited:
            super().send_entries(to, count)
        else:
            require(count == 0)
            self.send(to, AppendEntries(self.term, 0, 0, (), 0))

    def acknowledge(self, m: AppendReply, sender: Ref[Server]) -> None:
        super().acknowledge(m, sender)
        if m.match > 0:
            self.awaited -= {sender}

    def follow(self) -> None:
        super().follow()
        self.awaited = frozenset()


@source("https://github.com/hashicorp/raft/issues/696")
@mutant("raft-keeps-transfer-flag", TransferRaft, "commits_again", 7, terms=3)
class KeepsTransferFlag(TransferServer):
    """A leader that is deposed before its successor has caught up rejects all requests when it leads again."""

    busy: bool = volatile(False)

    def begin_transfer(self, to: Ref[Server]) -> None:
        require(not self.busy)
        self.busy = True
        super().begin_transfer(to)

    def client_request(self, value: Value) -> None:
        require(not self.busy)
        super().client_request(value)

    def abort_transfer(self) -> None:
        super().abort_transfer()
        self.busy = False

    def follow(self) -> None:
        self.busy = self.busy and (self.successor is None or not self.is_ready(self.successor))
        super().follow()


@source("KUDU-1469, as described in https://github.com/yugabyte/yugabyte-db/issues/8879")
@mutant("raft-skips-duplicate-batch", Raft, "commits_again", 6, servers=2)
class SkipsDuplicateBatch(Server):
    """A follower that already has a whole batch does not acknowledge it, so after a lost reply it gets no other."""

    def on_append_entries(self, m: AppendEntries, sender: Ref[Server]) -> None:
        is_held = all(self.has(m.previous + offset + 1, entry) for offset, entry in enumerate(m.entries))
        if m.term == self.term and len(m.entries) > 0 and self.agrees(m) and is_held:
            self.recognise_leader()
            self.follow_commit(m)
            self.send(sender, AppendReply(self.term, True, m.previous))
        else:
            super().on_append_entries(m, sender)


@source("https://github.com/rabbitmq/ra/pull/442")
@mutant("raft-candidate-ignores-pre-vote", PreVoteRaft, "commits_again", 9)
class CandidateIgnoresPreVote(PreVoteServer):
    """A candidate campaigns for ever and ignores pre-vote requests, even from a server with a better log."""

    def timeout(self) -> None:
        if self.role is Role.CANDIDATE:
            self.campaign()
        else:
            super().timeout()

    def on_pre_vote(self, m: PreVote, sender: Ref[Server]) -> None:
        if self.role is not Role.CANDIDATE or m.term > self.term + 1:
            super().on_pre_vote(m, sender)


@source("https://github.com/butaneprotocol/oracles/pull/32")
@mutant("raft-hears-stale-leader", CheckQuorumRaft, "commits_again", 4, terms=2)
class HearsStaleLeader(CheckQuorumServer):
    """A heartbeat of an old term resets the election timer and gets no reply, so its sender never steps down."""

    def on_append_entries(self, m: AppendEntries, sender: Ref[Server]) -> None:
        if m.term >= self.term:
            super().on_append_entries(m, sender)
        elif not self.leads():
            self.hears_leader = True


@source("Ongaro and Ousterhout, 2014, section 5.3: the leader retries until all followers store all entries")
@mutant("raft-sends-entries-once", Raft, "catches_up_when_idle", 8, terms=1)
class SendsEntriesOnce(Server):
    """A leader does not repeat the end of its log, so a follower that missed it waits for the next request."""

    unsent: frozenset[Ref[Server]] = volatile(frozenset())

    def client_request(self, value: Value) -> None:
        super().client_request(value)
        self.unsent = self.peers

    def send_entries(self, to: Ref[Server], count: int) -> None:
        require(count == 0 or to in self.unsent)
        if count > 0 and self.next_index[to] + count > self.last_index():
            self.unsent -= {to}
        super().send_entries(to, count)
