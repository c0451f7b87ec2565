"""Raft as etcd does it (go.etcd.io/raft/v3, version 3.7.0).

Where etcd's library does something else than figure 2 of the paper, in a way that others notice, this model does what
the library does; the names in backquotes are those of its functions, in `raft.go`. `quorate follow` holds the logs
against this model that the library writes when it is built with the tag `with_tla`.

- A candidate's own vote and a leader's own entries count once they are on disk: a message to itself says so (`send`).
- The commit index is on disk (`HardState`).
- A server that knows a leader gives no first vote in that term (`Step`).
- Heartbeats are messages of their own (`bcastHeartbeat`), and so are snapshots (`maybeSendSnapshot`).
- Which entries are sent to whom is the leader's business, and so is how far back it begins again after a refusal; here
  it may send any part of its log at any time.
- A configuration counts once it is applied (`_etcd_members.py`).
"""

from __future__ import annotations

from typing import Annotated

from ...invariants.logs import committed_is_durable, next_after_match, quorum_log
from ..language import (
    Cluster,
    Figures,
    Invariants,
    Map,
    Range,
    Ref,
    Size,
    Sizes,
    StepInvariants,
    action,
    cluster,
    durable,
    failure,
    in_phase,
    receive,
    require,
    volatile,
)
from ._configurations import ConfiguredRaft
from ._etcd_members import AppliesChanges
from ._etcd_messages import Append, Heartbeat, Snapshot
from ._messages import AppendEntries, AppendReply, Entry, Index, RequestVote, Term, Value, Vote
from .raft import Raft, Server


class EtcdServer(AppliesChanges):
    """A server of etcd/raft."""

    commit: Index = durable(0)
    has_leader: bool = volatile(False)

    # -- elections -----------------------------------------------------------------------------------------------------

    def campaign(self) -> None:
        """Ask the voters; the own vote comes as a message, once it is on disk (`campaign`)."""
        require(self.id in self.audience())
        self.follow()
        self.stand()
        self.votes = frozenset()
        self.send(self.id, Vote(self.term, True))
        for server in self.audience() - {self.id}:
            self.send(server, RequestVote(self.term, self.last_index(), self.last_term()))

    def grants(self, m: RequestVote, candidate: Ref[Server]) -> bool:
        """Whether a candidate gets the vote: not if a leader of this term is known, unless it has the vote already."""
        return super().grants(m, candidate) and (self.voted_for == candidate or not self.has_leader)

    def lead(self) -> None:
        """Become leader (`becomeLeader`)."""
        super().lead()
        self.next_index = Map({server: 1 for server in self.members(Server)})
        self.match_index |= {self.id: self.last_index()}

    def recognise_leader(self) -> None:
        """Note that somebody leads in this term."""
        super().recognise_leader()
        self.has_leader = True

    def follow(self) -> None:
        """Become a follower that knows no leader yet (`becomeFollower`)."""
        super().follow()
        self.has_leader = False

    @action
    @failure
    @in_phase("initialise")
    def step_down(self, term: Term) -> None:
        """Follow in this term or a later one, for a reason that is not in the model.

        A quorum has refused its votes, or does not answer its leader (`MsgCheckQuorum`); or a message without any other
        effect has a newer term, as the refusal of a pre-vote.
        """
        require(term >= self.term)
        self.observe(term)
        self.follow()

    # -- the leader's side of replication ------------------------------------------------------------------------------

    def client_request(self, value: Value) -> None:
        """Append to the own log; that it is on disk comes as a message (`appendEntry`)."""
        require(self.leads())
        self.log += (Entry(self.term, value),)
        self.send(self.id, AppendReply(self.term, True, self.last_index()))

    def replicate(  # type: ignore[override]  # the checker tries the arguments of an override
        self, to: Ref[Server], previous: Index, count: Annotated[int, Range(0, "batch")]
    ) -> None:
        """Send a server some entries of the log, or none after a position of it (`maybeSendAppend`)."""
        require(self.leads() and to != self.id and previous + count <= self.last_index())
        entries = self.entries_after(previous)[:count]
        configurations = self.carried(previous + 1, previous + count)
        self.send(to, Append(self.term, previous, self.term_at(previous), entries, self.commit, configurations))

    def heartbeat(self, to: Ref[Server], commit: Index) -> None:  # type: ignore[override]
        """Tell a server who leads, and no more to be committed than it is known to have (`sendHeartbeat`)."""
        require(self.leads() and to != self.id and commit <= min(self.match_index[to], self.commit))
        self.send(to, Heartbeat(self.term, commit))

    @action
    @in_phase("notify")
    def send_snapshot(self, to: Ref[Server], index: Index) -> None:
        """Send a server the state of the state machine at a committed index (`maybeSendSnapshot`)."""
        require(self.leads() and to != self.id and 0 < index <= self.commit)
        self.send(to, Snapshot(self.term, self.log[:index], self.carried(1, index)))

    def on_append_reply(self, m: AppendReply, sender: Ref[Server]) -> None:
        """Note how far a log agrees, the own one among them; what is sent after a refusal is up to `replicate`."""
        self.observe(m.term)
        if self.heeds(m.term) and m.success:
            self.match_index |= {sender: max(self.match_index[sender], m.match)}
            if sender in self.audience():
                self.advance_commit()

    def holders(self, index: Index) -> frozenset[Ref[Server]]:
        """The servers that are known to have this entry on disk, the leader only if it is on its own."""
        return frozenset(server for server in self.members(Server) if self.match_index[server] >= index)

    # -- the follower's side -------------------------------------------------------------------------------------------

    def on_append_entries(self, m: Append, sender: Ref[Server]) -> None:  # type: ignore[override]
        """Append entries where the logs agree; what is committed here agrees anyway (`handleAppendEntries`)."""
        self.hear(m.term, sender)
        if m.term == self.term:
            append = AppendEntries(m.term, m.previous, m.previous_term, m.entries, m.commit)
            if m.previous < self.commit:
                self.send(sender, AppendReply(self.term, True, self.commit))
            elif self.agrees(append):
                self.accept(append)
                self.adopt(m.configurations)
                self.confirm(append, sender)
            else:
                self.send(sender, AppendReply(self.term, False, m.previous))

    @receive
    def on_heartbeat(self, m: Heartbeat, sender: Ref[Server]) -> None:
        """Commit what the leader says is committed; the answer changes nothing there (`handleHeartbeat`)."""
        self.hear(m.term, sender)
        if m.term == self.term:
            assert m.commit <= self.last_index(), "the leader has committed what this server lacks"
            self.commit = max(self.commit, m.commit)

    @receive
    def on_snapshot(self, m: Snapshot, sender: Ref[Server]) -> None:
        """Commit what a snapshot covers, and take it in the place of a log that lacks its last entry (`restore`)."""
        self.hear(m.term, sender)
        if m.term == self.term:
            if len(m.state) > self.commit:
                if self.lacks(m):
                    self.log = m.state
                    self.configurations = m.configurations
                self.commit = len(m.state)
            self.send(sender, AppendReply(self.term, True, self.commit))

    def lacks(self, m: Snapshot) -> bool:
        """Whether the log does not have the last entry that a snapshot covers."""
        return not self.has(len(m.state), m.state[-1])

    def hear(self, term: Term, leader: Ref[Server]) -> None:
        """Follow the leader of a term; one whose term is over is told so (`Step`)."""
        self.observe(term)
        if term == self.term:
            self.recognise_leader()
        else:
            self.send(leader, AppendReply(self.term, True, 0))


class EtcdRaft(Raft):
    """Raft whose servers do what those of etcd do; a log has at most `changes` configurations."""

    servers: Cluster[EtcdServer] = cluster(3)
    messages: int = 3
    changes: int = 0
    sizes: Sizes = (
        Size(
            "small",
            {"servers": 2},
            Figures(99_489, 595_617, 26),
            symmetric=Figures(49_753, 297_849, 26),
        ),
        Size(
            "medium",
            {"servers": 2, "entries": 2, "requests": 2, "messages": 2, "changes": 1},
            symmetric=Figures(718_979, 4_004_659, 30),
        ),
    )
    # what is committed is on a quorum of the configuration that committed it, and who gets what is not kept
    invariants: Invariants = tuple(
        each for each in Raft.invariants if each not in (quorum_log, committed_is_durable, next_after_match)
    )
    step_invariants: StepInvariants = ConfiguredRaft.step_invariants
    lemmas: Invariants = ConfiguredRaft.lemmas
