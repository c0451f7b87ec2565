"""Lemmas about Zab's connections and epochs, which show that an epoch has one leader.

A follower does not notice at once that its leader has left, nor the reverse. So the lemmas about a leader's messages
cover only those that are *deliverable*: their receiver still follows the sender.
"""

from __future__ import annotations

from ...invariants.elections import single_leader_per_epoch_ever
from ..language import Ref, follows_from, ghost, history, lemma, proof_of
from ._messages import (
    Ack,
    AckEpoch,
    AckLeader,
    CEpoch,
    Closed,
    Commit,
    CommitLeader,
    Elected,
    Epoch,
    NewEpoch,
    NewLeader,
    Propose,
)
from ._server import Phase, Server
from .zab import Zab


@proof_of("single_leader_per_epoch", "single_leader_per_epoch_ever")
class SingleLeaderProof(Zab):
    """Zab with the lemmas for one leader per epoch."""

    promised_to: frozenset[tuple[Epoch, Ref[Server], Ref[Server]]] = ghost(frozenset())
    """Every first promise of an epoch, as (epoch, server, its leader)."""

    @history
    def record_promises(self, before: Zab) -> None:
        """Record the promise of a server that has accepted a new epoch."""
        for old, new in zip(before.all_servers, self.all_servers, strict=True):
            if new.accepted_epoch != old.accepted_epoch and new.leader is not None:
                self.promised_to |= {(new.accepted_epoch, new.id, new.leader)}

    @lemma
    def roles_are_consistent(self) -> bool:
        """Only leaders have followers, and both pass through the phases in order."""
        return all(
            (s.phase is Phase.ELECTION) == (s.leader is None)
            and s.synced <= s.joined <= s.learners <= s.peers
            and (s.leader == s.id or len(s.learners) == 0)
            and (self.has_proposed(s) or (len(s.joined) == 0 and not s.leads()))
            and (s.leads() or len(s.synced) == 0)
            for s in self.all_servers
        )

    @lemma
    def epochs_are_ordered(self) -> bool:
        """A server's current epoch is at most its promise, and a leader's reaches it when discovery ends."""
        return all(
            s.current_epoch <= s.accepted_epoch
            and (not self.has_proposed(s) or (s.current_epoch == s.accepted_epoch) == s.leads())
            for s in self.all_servers
        )

    @lemma
    def resets_end_a_connection(self) -> bool:
        """The sender of Closed or Elected neither follows nor leads the receiver, and only leaders send Elected."""
        return all(self.has_left(m.sender, m.to) for m in self.under_way(Closed)) and all(
            self.has_left(m.sender, m.to) and self.leads_another(m.sender, m.to) for m in self.under_way(Elected)
        )

    @lemma
    def orders_come_from_leaders(self) -> bool:
        """A leader's messages go to other servers, and none outlasts its leadership."""
        return (
            all(self.leads_another(m.sender, m.to) for m in self.under_way(NewEpoch))
            and all(self.leads_another(m.sender, m.to) for m in self.under_way(NewLeader))
            and all(self.leads_another(m.sender, m.to) for m in self.under_way(CommitLeader))
            and all(self.leads_another(m.sender, m.to) for m in self.under_way(Propose))
            and all(self.leads_another(m.sender, m.to) for m in self.under_way(Commit))
        )

    @lemma
    def c_epoch_opens_a_connection(self) -> bool:
        """CEpoch goes from a follower to its leader, which has neither counted nor reset that connection."""
        return all(
            self.follows(m.sender, m.to)
            and self.all_servers[m.to].leader == m.to
            and m.sender not in self.all_servers[m.to].learners
            and not any(reset.sender == m.to and reset.to == m.sender for reset in self.under_way(Closed))
            and not any(reset.sender == m.to and reset.to == m.sender for reset in self.under_way(Elected))
            for m in self.under_way(CEpoch)
        )

    @lemma
    def new_epoch_is_current(self) -> bool:
        """NewEpoch carries the epoch that its sender proposes, to a follower that has not answered."""
        return all(
            self.awaits_promise(m.sender, m.to)
            and m.message.epoch == self.all_servers[m.sender].accepted_epoch
            and not any(ack.sender == m.to and ack.to == m.sender for ack in self.under_way(AckEpoch))
            for m in self.under_way(NewEpoch)
            if self.all_servers[m.to].leader == m.sender
        )

    @lemma
    def ack_epoch_is_a_promise(self) -> bool:
        """AckEpoch comes from a follower that has accepted the leader's epoch, and says so if it was the first time."""
        return all(
            self.follows(m.sender, m.to)
            and self.awaits_promise(m.to, m.sender)
            and self.all_servers[m.sender].accepted_epoch == self.all_servers[m.to].accepted_epoch
            and (not m.message.promises or self.has_promised(m.sender, self.all_servers[m.to]))
            for m in self.under_way(AckEpoch)
        )

    @lemma
    def orders_go_to_joined_followers(self) -> bool:
        """NewLeader and Propose go to followers that have joined, and commits to those that are synchronised."""
        return (
            all(
                self.all_servers[m.sender].leads() and m.to in self.all_servers[m.sender].joined
                for m in self.under_way(NewLeader)
                if self.all_servers[m.to].leader == m.sender
            )
            and all(
                self.all_servers[m.sender].phase is Phase.BROADCAST and m.to in self.all_servers[m.sender].joined
                for m in self.under_way(Propose)
                if self.all_servers[m.to].leader == m.sender
            )
            and all(self.may_hear_commits(m.to, m.sender) for m in self.under_way(CommitLeader))
            and all(self.may_hear_commits(m.to, m.sender) for m in self.under_way(Commit))
        )

    @lemma
    def acks_come_from_joined_followers(self) -> bool:
        """AckLeader and Ack come from followers that have joined a leader past discovery."""
        return all(self.has_joined(m.sender, m.to) for m in self.under_way(AckLeader)) and all(
            self.has_joined(m.sender, m.to) and self.all_servers[m.to].phase is Phase.BROADCAST
            for m in self.under_way(Ack)
        )

    @lemma
    def handshakes_are_first_in_line(self) -> bool:
        """No message of the handshake waits behind another message, so each is received once and before proposals."""
        return (
            len(self.under_way(CEpoch, skip=1)) == 0
            and len(self.under_way(AckEpoch, skip=1)) == 0
            and all(self.all_servers[m.to].leader != m.sender for m in self.under_way(NewEpoch, skip=1))
            and all(self.all_servers[m.to].leader != m.sender for m in self.under_way(NewLeader, skip=1))
        )

    @lemma
    def promises_are_stored(self) -> bool:
        """A server's accepted epoch is at least every epoch that it has promised."""
        return all(epoch <= self.all_servers[voter].accepted_epoch for epoch, voter, _ in self.promised_to)

    @lemma
    def one_promise_per_epoch(self) -> bool:
        """A server promises an epoch to at most one leader."""
        return all(
            (epoch, voter, other.id) not in self.promised_to
            for epoch, voter, leader in self.promised_to
            for other in self.all_servers
            if other.id != leader
        )

    @lemma
    def counted_promises_were_made(self) -> bool:
        """In discovery, the leader and every follower that it has counted have promised its epoch."""
        return all(
            self.has_promised(voter, s)
            for s in self.all_servers
            if self.has_proposed(s) and s.phase is Phase.DISCOVERY
            for voter in s.joined | {s.id}
        )

    @lemma
    def leaders_are_recorded(self) -> bool:
        """Every current leader is in the history variable."""
        return all((s.current_epoch, s.id) in self.led for s in self.all_servers if s.leads())

    @lemma
    def leaders_had_a_quorum(self) -> bool:
        """A quorum promised the epoch of every past or present leader to it."""
        return all(
            s.is_quorum(
                frozenset(voter.id for voter in self.all_servers if (epoch, voter.id, s.id) in self.promised_to)
            )
            for epoch, leader in self.led
            for s in self.all_servers
            if s.id == leader
        )

    @lemma
    @follows_from("one_promise_per_epoch", "leaders_had_a_quorum")
    def epochs_have_one_leader(self) -> bool:
        """No epoch has ever had two leaders."""
        return single_leader_per_epoch_ever(self)

    def has_proposed(self, s: Server) -> bool:
        """Return whether a server is a leader that has chosen its new epoch."""
        return s.leader == s.id and len(s.learners) > 0 and s.is_enough(s.learners)

    def has_promised(self, voter: Ref[Server], leader: Server) -> bool:
        """Return whether a server has promised a leader the epoch that the leader now proposes."""
        return (leader.accepted_epoch, voter, leader.id) in self.promised_to

    def follows(self, follower: Ref[Server], leader: Ref[Server]) -> bool:
        """Return whether a server regards another one as its leader."""
        return follower != leader and self.all_servers[follower].leader == leader

    def leads_another(self, leader: Ref[Server], peer: Ref[Server]) -> bool:
        """Return whether a server is a prospective or established leader, and is not the peer."""
        return leader != peer and self.all_servers[leader].leader == leader

    def has_left(self, server: Ref[Server], peer: Ref[Server]) -> bool:
        """Return whether a server keeps no connection to another one."""
        return (
            server != peer and self.all_servers[server].leader != peer and peer not in self.all_servers[server].learners
        )

    def awaits_promise(self, leader: Ref[Server], follower: Ref[Server]) -> bool:
        """Return whether a leader has proposed its epoch to a follower, and has received no answer."""
        s = self.all_servers[leader]
        return self.has_proposed(s) and follower in s.learners and follower not in s.joined

    def has_joined(self, follower: Ref[Server], leader: Ref[Server]) -> bool:
        """Return whether a follower is connected to a leader past discovery, which has its AckEpoch."""
        return (
            self.follows(follower, leader)
            and self.all_servers[leader].leads()
            and follower in self.all_servers[leader].joined
        )

    def may_hear_commits(self, follower: Ref[Server], leader: Ref[Server]) -> bool:
        """Return whether a server ignores a leader, or is synchronised with it in the broadcast phase."""
        s = self.all_servers[leader]
        return self.all_servers[follower].leader != leader or (s.phase is Phase.BROADCAST and follower in s.synced)
