"""Raft as implemented by etcd (go.etcd.io/raft/v3, version 3.7.0).

`quorate follow` validates traces against this model if the library is built with the tag `with_tla`. The model includes
these observable differences from figure 2 of the paper. Names in backquotes refer to `raft.go`.

- A candidate's own vote and a leader's own entries count once on disk, signalled by a message to itself (`send`).
- The commit index is durable (`HardState`).
- A server that knows the term's leader grants no new vote (`Step`).
- Heartbeats (`bcastHeartbeat`) and snapshots (`maybeSendSnapshot`) are separate message types.
- Flow control and probing are abstracted: a leader may send any part of its log at any time.
- A configuration takes effect when it is applied (`_etcd_members.py`).
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Annotated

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
    is_down,
    receive,
    require,
    search_bound,
    volatile,
)
from ..language.protocol import ProcessesOf
from ._configurations import ConfiguredRaft
from ._etcd_members import AppliesChanges
from ._etcd_messages import Append, Heartbeat, Snapshot
from ._messages import AppendEntries, AppendReply, Entry, Index, RequestVote, Term, Value, Vote
from .raft import Raft, Server


class EtcdServer(AppliesChanges):
    """A server of etcd/raft."""

    commit: Index = durable(0)
    has_leader: bool = volatile(False)

    def campaign(self) -> None:
        """Request votes. The candidate's own vote arrives as a message once it is on disk (`campaign`)."""
        require(self.id in self.audience())
        self.follow()
        self.stand()
        self.votes = frozenset()
        self.send(self.id, Vote(self.term, True))
        for server in self.audience() - {self.id}:
            self.send(server, RequestVote(self.term, self.last_index(), self.last_term()))

    def grants(self, m: RequestVote, candidate: Ref[Server]) -> bool:
        """Return whether to grant the vote. No new vote is granted once the term's leader is known."""
        return super().grants(m, candidate) and (self.voted_for == candidate or not self.has_leader)

    def lead(self) -> None:
        """Become leader (`becomeLeader`)."""
        super().lead()
        self.next_index = Map({server: 1 for server in self.members(Server)})
        self.match_index |= {self.id: self.last_index()}

    def recognise_leader(self) -> None:
        """Record that the current term has a leader."""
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
        """Become a follower in this term or a later one, for an unmodelled reason.

        This covers a lost election, a failed quorum check (`MsgCheckQuorum`), and a newer term in a message with no
        other effect, such as a rejected pre-vote.
        """
        require(term >= self.term)
        self.observe(term)
        self.follow()

    def client_request(self, value: Value) -> None:
        """Append a command. A self-addressed reply signals that it is on disk (`appendEntry`)."""
        require(self.leads())
        self.log += (Entry(self.term, value),)
        self.send(self.id, AppendReply(self.term, True, self.last_index()))

    def replicate(  # type: ignore[override]  # the checker tries the arguments of an override
        self, to: Ref[Server], previous: Index, count: Annotated[int, Range(0, "batch")]
    ) -> None:
        """Send `count` entries after index `previous` (`maybeSendAppend`)."""
        require(self.leads() and to != self.id and previous + count <= self.last_index())
        entries = self.entries_after(previous)[:count]
        configurations = self.carried(previous + 1, previous + count)
        self.send(to, Append(self.term, previous, self.term_at(previous), entries, self.commit, configurations))

    def heartbeat(self, to: Ref[Server], commit: Index) -> None:  # type: ignore[override]  # etcd's own signature
        """Send a heartbeat whose commit index is at most the follower's match index (`sendHeartbeat`)."""
        require(self.leads() and to != self.id and commit <= min(self.match_index[to], self.commit))
        self.send(to, Heartbeat(self.term, commit))

    @action
    @in_phase("notify")
    def send_snapshot(self, to: Ref[Server], index: Index) -> None:
        """Send a snapshot at a committed index (`maybeSendSnapshot`)."""
        require(self.leads() and to != self.id and 0 < index <= self.commit)
        self.send(to, Snapshot(self.term, self.log[:index], self.carried(1, index)))

    def on_append_reply(self, m: AppendReply, sender: Ref[Server]) -> None:
        """Update the match index of the sender, which may be the leader. `replicate` covers retries."""
        self.observe(m.term)
        if self.heeds(m.term) and m.success:
            self.match_index |= {sender: max(self.match_index[sender], m.match)}
            if sender in self.audience():
                self.advance_commit()

    def holders(self, index: Index) -> frozenset[Ref[Server]]:
        """Return the servers known to have the entry on disk, which may exclude the leader."""
        return frozenset(server for server in self.members(Server) if self.match_index[server] >= index)

    def on_append_entries(self, m: Append, sender: Ref[Server]) -> None:  # type: ignore[override]  # its own message
        """Append matching entries, or reply with the commit index if they start below it (`handleAppendEntries`)."""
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
        """Advance the commit index (`handleHeartbeat`). The reply has no modelled effect and is omitted."""
        self.hear(m.term, sender)
        if m.term == self.term:
            assert m.commit <= self.last_index(), "the leader has committed what this server lacks"
            self.commit = max(self.commit, m.commit)

    @receive
    def on_snapshot(self, m: Snapshot, sender: Ref[Server]) -> None:
        """Commit up to the snapshot, replacing the log if it lacks the snapshot's last entry (`restore`)."""
        self.hear(m.term, sender)
        if m.term == self.term:
            if len(m.state) > self.commit:
                if self.lacks(m):
                    self.log = m.state
                    self.configurations = m.configurations
                self.commit = len(m.state)
            self.send(sender, AppendReply(self.term, True, self.commit))

    def lacks(self, m: Snapshot) -> bool:
        """Return whether the log does not have the last entry that a snapshot covers."""
        return not self.has(len(m.state), m.state[-1])

    def hear(self, term: Term, leader: Ref[Server]) -> None:
        """Follow the sender, or reply with the current term if the sender's is stale (`Step`)."""
        self.observe(term)
        if term == self.term:
            self.recognise_leader()
        else:
            self.send(leader, AppendReply(self.term, True, 0))


class EtcdRaft(Raft):
    """Raft as implemented by etcd. A log has at most `changes` configurations."""

    servers: Cluster[EtcdServer] = cluster(3)
    if TYPE_CHECKING:
        all_servers: ProcessesOf[EtcdServer]
    messages: int = 3
    changes: int = search_bound(0)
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
    # The two quorum properties assume fixed membership, and the model does not track next indices.
    invariants: Invariants = tuple(
        invariant
        for invariant in Raft.invariants
        if invariant not in (quorum_log, committed_is_durable, next_after_match)
    )
    step_invariants: StepInvariants = ConfiguredRaft.step_invariants
    lemmas: Invariants = ConfiguredRaft.lemmas

    def has_live_quorum(self) -> bool:
        """Also require a live majority of each configuration that has yet to be applied."""
        up = frozenset(server.id for server in self.all_servers if not is_down(server))
        pending = (configuration.voters for server in self.all_servers for configuration in server.configurations)
        return super().has_live_quorum() and all(2 * len(voters & up) > len(voters) for voters in pending)

    def has_recovered_under(self, leader: Server) -> bool:
        """Also require that the leader has applied its last configuration, and that this is not joint."""
        server = self.all_servers[leader.id]
        is_settled = server.may_change() and server.in_force().voters == server.in_force().outgoing
        return is_settled and super().has_recovered_under(leader)
