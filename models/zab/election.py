"""ZooKeeper's fast leader election (class FastLeaderElection of ZooKeeper 3.6).

Each server broadcasts a vote for itself and adopts any better vote, comparing epoch, zxid and server ID in that order.
It leaves the election when a quorum shares its vote and no better one arrives in time. A server that joins late learns
the leader from its followers.

Servers start with any epoch and zxid within the bounds. The receiver and election threads are merged: a step starts a
round, ends the wait or handles one notification. Connections are reliable.
"""

from __future__ import annotations

from enum import Enum
from typing import Annotated

from ..language import (
    Cluster,
    Fifo,
    Figures,
    Invariants,
    Map,
    Network,
    Process,
    Protocol,
    Range,
    Ref,
    Size,
    Sizes,
    StepInvariants,
    action,
    cluster,
    design_rule,
    durable,
    every,
    explanation,
    ghost,
    history,
    invariant,
    message,
    rank,
    receive,
    record,
    require,
    search_bound,
    step_invariant,
    vacuous_unless,
    volatile,
)

Round = Annotated[int, Range(0, "timeouts + 1")]
"""An election round (logicalclock). It is 0 until the server starts."""

Epoch = Annotated[int, Range(0, "epochs")]
"""The last epoch whose history the server accepted (peerEpoch)."""

Zxid = Annotated[int, Range(0, "transactions")]
"""The last transaction on a server's disk."""


class State(Enum):
    """A server's election state (ServerState)."""

    LOOKING, FOLLOWING, LEADING = range(3)


@record
class Vote:
    """A proposed leader, with its epoch and last zxid."""

    leader: Ref[Server]
    epoch: Epoch
    zxid: Zxid


@record
class Claim:
    """A peer's last reported vote, and whether the peer is leading."""

    vote: Vote
    leads: bool


@message
class Notification:
    """The sender's state, round and vote."""

    state: State
    round: Round
    vote: Vote


class Server(Process):
    """A server that takes part in elections."""

    # Persistent state.
    epoch: Epoch = durable(0)
    zxid: Zxid = durable(0)
    # Volatile state.
    state: State = volatile(State.LOOKING)
    round: Round = volatile(0)
    vote: Vote | None = volatile(None)
    """The current vote, or None before the server starts."""
    received: Map[Ref[Server], Claim | None] = volatile(every(None))
    """The votes of this round, including the server's own (recvset)."""
    outside: Map[Ref[Server], Claim | None] = volatile(every(None))
    """The votes of servers that are following or leading (outofelection)."""

    @action
    def start(self, epoch: Epoch, zxid: Zxid) -> None:
        """Start with an arbitrary epoch and zxid, and begin an election."""
        require(self.vote is None)
        self.epoch = epoch
        self.zxid = zxid
        self.look()

    @action
    def time_out(self) -> None:
        """Time out as a leader or follower and return to election."""
        require(self.state is not State.LOOKING)
        self.look()

    def look(self) -> None:
        """Start a new round by voting for this server."""
        self.state = State.LOOKING
        self.round += 1
        self.forget()
        self.adopt(self.own())

    def own(self) -> Vote:
        """Return a vote for this server."""
        return Vote(self.id, self.epoch, self.zxid)

    def current(self) -> Vote:
        """Return the current vote, which defaults to this server."""
        return self.vote if self.vote is not None else self.own()

    def adopt(self, vote: Vote) -> None:
        """Adopt a vote and broadcast it."""
        self.vote = vote
        self.received |= {self.id: Claim(vote, False)}
        self.broadcast(Notification(State.LOOKING, self.round, vote))

    @receive
    def on_notification(self, m: Notification, sender: Ref[Server]) -> None:
        """Process a vote while LOOKING. Otherwise, reply to senders that are LOOKING."""
        require(self.vote is not None)
        if self.state is State.LOOKING:
            if m.state is State.LOOKING:
                self.consider(m, sender)
            else:
                self.consult(m, sender)
        elif m.state is State.LOOKING:
            self.answer(sender)

    def answer(self, sender: Ref[Server]) -> None:
        """Reply with this server's state, round and vote."""
        self.send(sender, Notification(self.state, self.round, self.current()))

    def consider(self, m: Notification, sender: Ref[Server]) -> None:
        """Handle a LOOKING peer: join its later round, adopt its better vote, or reply if it is behind."""
        if m.round < self.round:
            self.answer(sender)
        else:
            if m.round > self.round:
                self.join_round(m)
            elif self.beats(m.vote, self.current()):
                self.adopt(m.vote)
            self.received |= {sender: Claim(m.vote, False)}

    def join_round(self, m: Notification) -> None:
        """Join a later round, voting for the better of the proposed leader and this server."""
        self.round = m.round
        self.received = Map({server: None for server in self.members(Server)})
        self.adopt(m.vote if self.beats(m.vote, self.own()) else self.own())

    def beats(self, one: Vote, other: Vote) -> bool:
        """Return whether `one` is the better vote, by epoch, zxid and server ID (totalOrderPredicate)."""
        return (one.epoch, one.zxid, rank(one.leader)) > (other.epoch, other.zxid, rank(other.leader))

    @action
    def decide(self) -> None:
        """End the wait for a better vote (finalizeWait) and leave the election if a quorum agrees."""
        require(self.state is State.LOOKING and self.has_quorum(self.received, self.current()))
        self.leave(self.current())

    def has_quorum(self, claims: Map[Ref[Server], Claim | None], vote: Vote) -> bool:
        """Return whether a quorum has reported this vote."""
        return self.is_quorum(frozenset(server for server in self.members(Server) if self.votes(claims[server], vote)))

    def votes(self, claim: Claim | None, vote: Vote) -> bool:
        """Return whether this is a claim with this vote."""
        return claim is not None and claim.vote == vote

    def leave(self, vote: Vote) -> None:
        """Leave the election, to lead or to follow."""
        self.vote = vote
        self.state = State.LEADING if vote.leader == self.id else State.FOLLOWING
        self.forget()

    def forget(self) -> None:
        """Discard the received votes."""
        self.received = Map({server: None for server in self.members(Server)})
        self.outside = Map({server: None for server in self.members(Server)})

    def consult(self, m: Notification, sender: Ref[Server]) -> None:
        """Accept a leader backed by a quorum of this round, or by a quorum that has left the election."""
        claim = Claim(m.vote, m.state is State.LEADING)
        if m.round == self.round:
            self.received |= {sender: claim}
        self.outside |= {sender: claim}
        if m.round == self.round and self.is_settled(self.received, m):
            self.leave(m.vote)
        elif self.is_settled(self.outside, m):
            self.round = m.round
            self.leave(m.vote)

    def is_settled(self, claims: Map[Ref[Server], Claim | None], m: Notification) -> bool:
        """Return whether a quorum shares the vote and the proposed leader is leading."""
        return self.has_quorum(claims, m.vote) and self.leads(claims, m)

    def leads(self, claims: Map[Ref[Server], Claim | None], m: Notification) -> bool:
        """Return whether the proposed leader reports LEADING, or is this server in this round (checkLeader)."""
        claim = claims[m.vote.leader]
        return m.round == self.round if m.vote.leader == self.id else claim is not None and claim.leads


def is_looking(server: Server) -> bool:
    """Return whether a server looks for a leader."""
    return server.state is State.LOOKING


def _somebody_left(p: Election) -> bool:
    return any(server.state is not State.LOOKING for server in p.servers)


def _somebody_adopted(p: Election) -> bool:
    return any(server.vote is not None and server.vote.leader != server.id for server in p.servers)


def _binding_leaders(p: Election) -> frozenset[tuple[int, Ref[Server]]]:
    """Return the recorded leaders of the rounds that cannot have been held again."""
    # Round n takes n - 1 timeouts, and a follower needs one more to look for another leader. An exemption from n would
    # therefore excuse every second leader. No server looks in round 1 a second time.
    return frozenset((epoch, leader) for epoch, leader in p.leaders_ever() if epoch == 1 or p.lost_patience <= epoch)


def _some_leader_binds(p: Election) -> bool:
    return len(_binding_leaders(p)) > 0


@vacuous_unless(_some_leader_binds, required=True)
@explanation("{one} and {other} have both led epoch {epoch}")
def single_leader_per_epoch_ever(p: Election) -> bool:
    """Round 1 has at most one leader ever, and a later round n has at most one until there are more than n timeouts.

    As in ZooKeeper, `consult` takes the sender's round even if it is earlier, so servers can hold a round again.
    """
    return all(
        one == other
        for epoch, one in _binding_leaders(p)
        for another_epoch, other in p.leaders_ever()
        if epoch == another_epoch
    )


class Election(Protocol):
    """Fast leader election with at most `timeouts` timeouts in total.

    Servers start with any epoch up to `epochs` and any zxid up to `transactions`.
    """

    servers: Cluster[Server] = cluster(2)
    timeouts: int = search_bound(1)
    epochs: int = search_bound(1)
    transactions: int = search_bound(0)

    network: Network = Fifo()
    invariants: Invariants = (single_leader_per_epoch_ever,)
    step_invariants: StepInvariants = ()
    sizes: Sizes = (
        Size("small", {"servers": 3, "transactions": 1, "timeouts": 0}, Figures(444_077, 1_636_701, 19)),
        Size("medium", {"servers": 3, "epochs": 0}, Figures(3_232_081, 14_547_547, 38)),
        Size("large", {"servers": 3}, Figures(25_856_155, 116_379_751, 38)),
    )

    lost_patience: Annotated[int, Range(0, "timeouts")] = ghost(0)
    led: frozenset[tuple[Round, Ref[Server]]] = ghost(frozenset())

    @history
    def remember(self, before: Election) -> None:
        """Count timeouts and record each leader that a quorum follows."""
        pairs = zip(before.servers, self.servers, strict=True)
        self.lost_patience += sum(1 for old, new in pairs if is_looking(new) and not is_looking(old))
        self.led |= frozenset(
            (leader.round, leader.id)
            for leader in self.servers
            if leader.state is State.LEADING
            and leader.is_quorum(frozenset(server.id for server in self.servers if self.is_behind(server, leader)))
        )

    def is_behind(self, server: Server, leader: Server) -> bool:
        """Return whether a server follows this leader in its round, or is that leader."""
        return (
            server.state is not State.LOOKING
            and server.round == leader.round
            and server.vote is not None
            and server.vote.leader == leader.id
        )

    def leaders_ever(self) -> frozenset[tuple[Round, Ref[Server]]]:
        """Return every (round, leader) pair so far in which a quorum followed the leader."""
        return self.led

    @invariant
    @vacuous_unless(_somebody_left)
    @explanation(
        "{server} settled on {server.vote}, although every quorum has a server with a more recent history or no vote"
    )
    def elected_is_most_recent(self) -> bool:
        """An elected leader's epoch and zxid are at least as recent as those of a quorum."""
        return all(
            server.is_quorum(
                frozenset(
                    other.id
                    for other in self.servers
                    if other.vote is not None and (other.epoch, other.zxid) <= (server.vote.epoch, server.vote.zxid)
                )
            )
            for server in self.servers
            if server.state is not State.LOOKING and server.vote is not None
        )

    @design_rule
    @step_invariant
    @vacuous_unless(_somebody_adopted)
    @explanation("within round {new.round}, {new} switched from {old.vote} to {new.vote}")
    def votes_improve(self, after: Election) -> bool:
        """Within a round, a server never switches its vote to a server with an older history."""
        return all(
            (new.vote.epoch, new.vote.zxid) >= (old.vote.epoch, old.vote.zxid)
            for old, new in zip(self.servers, after.servers, strict=True)
            if old.state is State.LOOKING and new.state is State.LOOKING and old.round == new.round
            if old.vote is not None and new.vote is not None
        )
