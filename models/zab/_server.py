"""A Zab server: algorithms 1 to 3 of the paper, with one handler per message type.

A connection is a pair of FIFO queues. Closing it, or crashing, empties both and sends `Closed`, which models a TCP
reset. The peer is unaware until that arrives. Messages never cross from an old connection to a new one, because a
server follows a leader only on an invitation sent after the old connection closed.
"""

from __future__ import annotations

from enum import Enum

from ..language import (
    Map,
    Process,
    Ref,
    action,
    durable,
    every,
    failure,
    from_client,
    ghost,
    in_phase,
    knows_decision,
    receive,
    require,
    restart,
    timer,
    volatile,
)
from ._complaints import Complaint
from ._messages import (
    Ack,
    AckEpoch,
    AckLeader,
    CEpoch,
    Closed,
    Commit,
    CommitLeader,
    Counter,
    Elected,
    Epoch,
    Index,
    Log,
    NewEpoch,
    NewLeader,
    Propose,
    Record,
    Txn,
    Value,
    Zxid,
)


class Phase(Enum):
    """The phases of a server (section 4); in ELECTION it looks for a leader."""

    ELECTION, DISCOVERY, SYNCHRONIZATION, BROADCAST = range(4)


class Server(Process):
    """A Zab server, which is looking, following or leading."""

    # Persistent state, written before any message that depends on it is sent.
    accepted_epoch: Epoch = durable(0)
    """The last epoch promised, f.p in the paper."""
    current_epoch: Epoch = durable(0)
    """The last epoch whose initial history was accepted, f.a in the paper."""
    log: Log = durable(())
    # Volatile state.
    commit: Index = volatile(0)
    phase: Phase = volatile(Phase.ELECTION)
    leader: Ref[Server] | None = volatile(None)
    """The server's leader, which may be itself."""
    # Leader state.
    learners: frozenset[Ref[Server]] = volatile(frozenset())
    """The connected followers that have sent CEPOCH."""
    highest: Epoch = volatile(0)
    """The highest epoch received in CEPOCH, kept until a quorum has replied."""
    latest: Record = volatile(Record(0, ()))
    """The most recent history so far, kept until a quorum has sent ACK-E."""
    joined: frozenset[Ref[Server]] = volatile(frozenset())
    """The followers that have sent ACK-E. They receive all proposals."""
    synced: frozenset[Ref[Server]] = volatile(frozenset())
    """The followers that have sent ACK-LD. They receive all commits."""
    acked: Map[Ref[Server], Index] = volatile(every(0))
    """The highest index that each follower has acknowledged."""

    timed_out: bool = ghost(False)
    """Whether a timeout caused the current election."""
    complaint: Complaint | None = ghost(None)
    """The last ordering error detected, if any."""

    @action
    @in_phase("initialise")
    def lead(self) -> None:
        """Become a prospective leader. The leader oracle may pick any server (section 4, phase 0)."""
        require(self.phase is Phase.ELECTION)
        self.timed_out = False
        self.leader = self.id
        self.phase = Phase.DISCOVERY
        self.latest = Record(self.current_epoch, self.log)
        for peer in self.peers:
            self.invite(peer)

    def invite(self, peer: Ref[Server]) -> None:
        """Offer a new connection."""
        self.disconnect(peer)
        self.send(peer, Elected())

    @receive
    def on_elected(self, m: Elected, sender: Ref[Server]) -> None:
        """Drop any old connection, follow the sender and send CEPOCH (f.1.1)."""
        if self.leader == sender:
            self.leave()
        elif sender in self.learners:
            self.lose(sender)
        else:
            require(self.phase is Phase.ELECTION)
            self.timed_out = False
            self.leader = sender
            self.phase = Phase.DISCOVERY
            self.disconnect(sender)
            self.send(sender, CEpoch(self.accepted_epoch))

    @action
    @failure
    @in_phase("initialise")
    @timer
    def time_out(self) -> None:
        """Time out as a leader or follower and return to election."""
        require(self.phase is not Phase.ELECTION)
        self.timed_out = True
        self.leave()

    @receive
    @in_phase("initialise")
    def on_closed(self, m: Closed, sender: Ref[Server]) -> None:
        """Handle a connection reset. A leader invites the peer again."""
        require(self.leader in (sender, self.id))
        if self.leader == sender:
            self.look()
        else:
            self.lose(sender)
            if self.leader == self.id:
                self.invite(sender)

    def lose(self, follower: Ref[Server]) -> None:
        """Drop a follower, and step down if that loses the quorum."""
        was_enough = self.is_enough(self.learners)
        self.drop(follower)
        if was_enough and not self.is_enough(self.learners):
            self.leave()

    @restart
    def recover(self) -> None:
        """Reset all connections after a restart."""
        self.close(self.peers)

    def leave(self) -> None:
        """Close the server's connections and return to election."""
        leads = self.leader == self.id
        self.close(frozenset(peer for peer in self.peers if leads or peer == self.leader))
        self.look()

    def close(self, peers: frozenset[Ref[Server]]) -> None:
        """Close connections."""
        for peer in peers:
            self.disconnect(peer)
            self.send(peer, Closed())

    def look(self) -> None:
        """Enter the election phase and discard the leader state."""
        self.phase = Phase.ELECTION
        self.leader = None
        self.learners = frozenset()
        self.highest = 0
        self.latest = Record(0, ())
        self.joined = frozenset()
        self.synced = frozenset()
        self.acked = Map({server: 0 for server in self.members(Server)})

    def drop(self, follower: Ref[Server]) -> None:
        """Forget a follower."""
        self.learners -= {follower}
        self.joined -= {follower}
        self.synced -= {follower}
        self.acked |= {follower: 0}

    def is_enough(self, followers: frozenset[Ref[Server]]) -> bool:
        """Return whether the followers and the leader form a quorum."""
        return self.is_quorum(followers | {self.id})

    @receive
    def on_c_epoch(self, m: CEpoch, sender: Ref[Server]) -> None:
        """Propose a new epoch after CEPOCH from a quorum (l.1.1). A late follower receives it immediately."""
        if self.is_enough(self.learners):
            self.learners |= {sender}
            self.send(sender, NewEpoch(self.accepted_epoch))
        else:
            self.learners |= {sender}
            self.highest = max(self.highest, m.epoch)
            if self.is_enough(self.learners):
                self.propose_epoch()

    def propose_epoch(self) -> None:
        """Choose an epoch that is newer than all that were promised, and promise it."""
        self.accepted_epoch = max(self.highest, self.accepted_epoch) + 1
        self.highest = 0
        for follower in self.learners:
            self.send(follower, NewEpoch(self.accepted_epoch))

    @receive
    def on_new_epoch(self, m: NewEpoch, sender: Ref[Server]) -> None:
        """Promise the epoch and reply with the history (f.1.2), or disconnect if the epoch is stale."""
        require(self.leader == sender)
        if self.is_over(m.epoch):
            self.leave()
        else:
            promises = self.is_new(m.epoch)
            self.promise(m.epoch)
            self.phase = Phase.SYNCHRONIZATION
            self.send(sender, AckEpoch(promises, Record(self.current_epoch, self.log)))

    def promise(self, epoch: Epoch) -> None:
        """Promise not to follow a leader of an earlier epoch."""
        self.accepted_epoch = epoch

    def is_over(self, epoch: Epoch) -> bool:
        """Return whether the epoch is older than the last one promised."""
        return epoch < self.accepted_epoch

    def is_new(self, epoch: Epoch) -> bool:
        """Return whether an epoch is newer than all that this server has promised."""
        return epoch > self.accepted_epoch

    @receive
    def on_ack_epoch(self, m: AckEpoch, sender: Ref[Server]) -> None:
        """Select the most recent history of a quorum (l.1.2). A late follower receives the current history.

        A repeated promise does not count towards the quorum, so it is handled only after discovery.
        """
        require(m.promises or self.phase is not Phase.DISCOVERY)
        self.joined |= {sender}
        if self.phase is Phase.DISCOVERY:
            if self.is_more_recent(m.held):
                self.latest = m.held
            if self.is_enough(self.joined):
                self.begin_epoch()
        else:
            self.send(sender, NewLeader(self.current_epoch, self.log))

    def is_more_recent(self, held: Record) -> bool:
        """Return whether a history is the most recent so far."""
        return self.recency(held) > self.recency(self.latest)

    def recency(self, held: Record) -> tuple[Epoch, Epoch, Counter]:
        """Return the key for comparing histories: the current epoch, then the last zxid."""
        last = self.last_zxid(held.log)
        return held.epoch, last.epoch, last.counter

    def begin_epoch(self) -> None:
        """Adopt the most recent history and send NEWLEADER (l.2.1)."""
        self.current_epoch = self.accepted_epoch
        self.log = self.latest.log
        self.latest = Record(0, ())
        self.phase = Phase.SYNCHRONIZATION
        for follower in self.joined:
            self.send(follower, NewLeader(self.current_epoch, self.log))

    @receive
    def on_new_leader(self, m: NewLeader, sender: Ref[Server]) -> None:
        """Accept the leader's epoch and history, and acknowledge them (f.2.1)."""
        require(self.leader == sender)
        if not self.is_promised(m.epoch):
            self.leave()
        else:
            self.accept_history(m)
            self.send(sender, AckLeader(self.last_zxid(self.log)))

    def is_promised(self, epoch: Epoch) -> bool:
        """Return whether the epoch is the last one promised."""
        return epoch == self.accepted_epoch

    def accept_history(self, m: NewLeader) -> None:
        """Write the epoch and history to disk atomically."""
        self.current_epoch = m.epoch
        self.log = m.log

    @receive
    def on_ack_leader(self, m: AckLeader, sender: Ref[Server]) -> None:
        """Establish the epoch after ACK-LD from a quorum (l.2.2). A late follower receives COMMIT-LD immediately."""
        self.acked |= {sender: self.index_of(m.zxid)}
        if self.phase is Phase.BROADCAST:
            self.advance_commit()
            self.send(sender, CommitLeader(self.committed_by(m)))
        self.synced |= {sender}
        if self.phase is Phase.SYNCHRONIZATION and self.is_enough(self.synced):
            self.establish()

    def establish(self) -> None:
        """Commit the initial history."""
        self.phase = Phase.BROADCAST
        self.commit = len(self.log)
        for follower in self.synced:
            self.send(follower, CommitLeader(self.last_zxid(self.log)))

    def committed_by(self, m: AckLeader) -> Zxid:
        """Return the zxid to send in COMMIT-LD: the leader's last committed one."""
        return self.last_zxid(self.log[: self.commit])

    @receive
    def on_commit_leader(self, m: CommitLeader, sender: Ref[Server]) -> None:
        """Deliver the transactions that the leader has committed (f.2.2)."""
        require(self.leader == sender)
        self.phase = Phase.BROADCAST
        if self.knows(m.zxid):
            self.commit = self.index_of(m.zxid)
        else:
            self.complaint = Complaint.COMMIT_OUT_OF_ORDER

    @action
    @from_client
    @in_phase("vote")
    def request(self, value: Value) -> None:
        """Broadcast a client's request as the next transaction (l.3.1)."""
        require(self.leader == self.id and self.phase is Phase.BROADCAST)
        txn = Txn(Zxid(self.current_epoch, self.next_counter()), value)
        self.log += (txn,)
        for follower in self.hearers():
            self.send(follower, Propose(txn))

    def next_counter(self) -> Counter:
        """Return the number of the next transaction of this epoch."""
        last = self.last_zxid(self.log)
        return last.counter + 1 if last.epoch == self.current_epoch else 1

    def hearers(self) -> frozenset[Ref[Server]]:
        """Return the recipients of proposals, including followers that have not yet acknowledged NEWLEADER."""
        return self.joined

    @receive
    def on_propose(self, m: Propose, sender: Ref[Server]) -> None:
        """Append a transaction, and acknowledge it (f.3.1)."""
        require(self.leader == sender)
        if self.is_next(m.txn):
            self.log += (m.txn,)
            self.send(sender, Ack(m.txn.zxid))
        else:
            self.complaint = Complaint.PROPOSAL_OUT_OF_ORDER

    def is_next(self, txn: Txn) -> bool:
        """Return whether a transaction directly follows the last one in the history."""
        last = self.last_zxid(self.log)
        zxid = txn.zxid
        return zxid == Zxid(last.epoch, last.counter + 1) or (zxid.epoch > last.epoch and zxid.counter == 1)

    @receive
    @in_phase("decide")
    def on_ack(self, m: Ack, sender: Ref[Server]) -> None:
        """Record an acknowledgement and try to commit (l.3.2)."""
        index = self.index_of(m.zxid)
        if sender in self.synced and index == self.acked[sender] + 1:
            self.acked |= {sender: index}
            self.advance_commit()
        else:
            self.complaint = Complaint.ACK_OUT_OF_ORDER

    def advance_commit(self) -> None:
        """Commit, in order, every transaction that a quorum has."""
        before = self.commit
        ahead = range(self.commit + 1, len(self.log) + 1)
        self.commit = max((index for index in ahead if self.is_held(index)), default=self.commit)
        for txn in self.log[before : self.commit]:
            for follower in self.synced:
                self.send(follower, Commit(txn.zxid))

    def is_held(self, index: Index) -> bool:
        """Return whether a quorum has acknowledged the history up to `index`."""
        return self.is_enough(frozenset(follower for follower in self.peers if self.acked[follower] >= index))

    @receive
    @in_phase("notify")
    def on_commit(self, m: Commit, sender: Ref[Server]) -> None:
        """Deliver the next transaction (f.3.2)."""
        require(self.leader == sender)
        if self.index_of(m.zxid) == self.commit + 1:
            self.commit += 1
        else:
            self.complaint = Complaint.COMMIT_OUT_OF_ORDER

    def last_zxid(self, log: Log) -> Zxid:
        """Return the zxid of the last transaction, or (0, 0) for an empty history."""
        return log[len(log) - 1].zxid if log else Zxid(0, 0)

    def index_of(self, zxid: Zxid) -> Index:
        """Return the index of a transaction in the server's history, or 0 if it is absent."""
        return max((index for index, txn in enumerate(self.log, 1) if txn.zxid == zxid), default=0)

    def knows(self, zxid: Zxid) -> bool:
        """Return whether the history reaches up to this transaction."""
        return zxid == Zxid(0, 0) or self.index_of(zxid) > 0

    @knows_decision
    def has_delivered(self) -> bool:
        """Return whether this process has delivered a transaction."""
        return self.commit > 0

    def leads(self) -> bool:
        """Return whether this server is a leader that has completed discovery."""
        return self.leader == self.id and self.phase not in (Phase.ELECTION, Phase.DISCOVERY)

    def epoch(self) -> Epoch:
        """Return the current epoch (f.a)."""
        return self.current_epoch

    def stored(self) -> Log:
        """Return the transactions that are on disk with their commands."""
        return self.log
