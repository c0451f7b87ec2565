"""Lemmas for agreement in Zab, for any epochs, histories, timeouts and crashes.

Every history is compared with one reference, the history of each epoch's leader. A transaction is *committable* in an
epoch while a quorum has stored it in that epoch or still can. No transaction ever becomes committable again, and every
later epoch begins with the committable ones.
"""

from __future__ import annotations

from ...invariants import leader_completeness, state_machine_safety
from ...invariants.members import entries_of, length_of
from ...invariants.primary_order import prefix_consistency
from ..language import Map, Ref, every, follows_from, ghost, history, lemma, only, proof_of, uses
from ._messages import Ack, AckEpoch, AckLeader, Commit, CommitLeader, Epoch, Index, Log, NewLeader, Propose, Txn, Zxid
from ._proof_connections import SingleLeaderProof
from ._server import Phase, Server
from .zab import Zab

_COMMITS = (
    "epoch_logs_had_a_leader",
    "histories_follow_their_epoch",
    "epochs_inherit_decisions",
    "commits_were_decided",
    "recorded_commits_were_decided",
)
"""The lemmas that place every commit in the histories of all later epochs."""


@proof_of("prefix_consistency", "state_machine_safety", "leader_completeness")
class AgreementProof(SingleLeaderProof):
    """Zab with the lemmas for prefix consistency, agreement and leader completeness."""

    begun: frozenset[Epoch] = ghost(frozenset())
    """The epochs that have had a leader."""
    epoch_log: Map[Epoch, Log] = ghost(every(()))
    """The history of each epoch's leader, when it last led."""
    inherited: Map[Epoch, Index] = ghost(every(0))
    """The length of each epoch's initial history."""
    stored_in: Map[Ref[Server], Map[Epoch, Index]] = ghost(every(every(0)))
    """The length of each server's history when an epoch was last its current one."""
    decided: Map[Epoch, Index] = ghost(every(0))
    """The commit index of each epoch's leader in the broadcast phase."""

    @history
    def record_histories(self, before: Zab) -> None:
        """Record the history of a server that has changed it or its epoch."""
        changed = only(
            (
                new.id
                for old, new in zip(before.all_servers, self.all_servers, strict=True)
                if new.current_epoch != old.current_epoch or length_of(new) != length_of(old)
            ),
            default=None,
        )
        if changed is not None:
            old, new = before.all_servers[changed], self.all_servers[changed]
            self.stored_in |= {new.id: self.stored_in[new.id] | {new.current_epoch: length_of(new)}}
            if new.leads():
                self.epoch_log |= {new.current_epoch: entries_of(new)}
                if not old.leads():
                    self.begun |= {new.current_epoch}
                    self.inherited |= {new.current_epoch: length_of(new)}

    @history
    def record_decisions(self, before: Zab) -> None:
        """Record the commit index of a leader in the broadcast phase."""
        pairs = zip(before.all_servers, self.all_servers, strict=True)
        changed = only(
            (new.id for old, new in pairs if new.commit != old.commit or new.phase != old.phase), default=None
        )
        if changed is not None:
            s = self.all_servers[changed]
            if s.leads() and s.phase is Phase.BROADCAST:
                self.decided |= {s.current_epoch: s.commit}

    @lemma
    def leaders_stay_in_their_epoch(self) -> bool:
        """A server that has led an epoch has that current epoch or a later one."""
        return all(0 < epoch <= self.all_servers[leader].current_epoch for epoch, leader in self.led)

    @lemma
    def beginnings_are_recorded(self) -> bool:
        """The two history variables agree on the epochs that have had a leader."""
        return self.begun == frozenset(epoch for epoch, _ in self.led)

    @lemma
    @follows_from("promises_are_stored", "leaders_had_a_quorum", "beginnings_are_recorded")
    def beginnings_close_earlier_epochs(self) -> bool:
        """A quorum has promised every epoch that has begun, or a later one."""
        return all(
            self.is_replica_quorum(frozenset(s.id for s in self.all_servers if s.accepted_epoch >= epoch))
            for epoch in self.begun
        )

    @lemma
    def epoch_logs_had_a_leader(self) -> bool:
        """Only an epoch that had a leader has a history, which includes its initial one and what was committed."""
        return all(
            self.inherited[epoch] <= len(log)
            and self.decided[epoch] <= len(log)
            and (len(log) == 0 or epoch in self.begun)
            for epoch, log in self.epoch_log.items()
        )

    @lemma
    def zxids_count_transactions(self) -> bool:
        """An epoch's initial history is from earlier epochs, and its own transactions are numbered from 1."""
        return all(
            txn.zxid.epoch < epoch
            if i < self.inherited[epoch]
            else txn.zxid.epoch == epoch and txn.zxid.counter == i - self.inherited[epoch] + 1
            for epoch, log in self.epoch_log.items()
            for i, txn in enumerate(log)
        )

    @lemma
    def histories_follow_their_epoch(self) -> bool:
        """A server's history is a prefix of its current epoch's that includes the initial history."""
        return all(self.is_history_of(s.current_epoch, entries_of(s)) for s in self.all_servers)

    @lemma
    def leaders_hold_the_epoch_log(self) -> bool:
        """A leader has all of its epoch's history, and adds to it and commits it only in the broadcast phase."""
        return all(
            length_of(s) == len(self.epoch_log[s.current_epoch])
            and (
                self.inherited[s.current_epoch] <= s.commit == self.decided[s.current_epoch]
                if s.phase is Phase.BROADCAST
                else length_of(s) == self.inherited[s.current_epoch] and self.decided[s.current_epoch] == 0
            )
            for s in self.all_servers
            if s.leads()
        )

    @lemma
    def stored_transactions_exist(self) -> bool:
        """A server has stored only transactions of epochs that it has reached, and the last record is its history."""
        return all(
            self.stored_in[s.id][s.current_epoch] == length_of(s)
            and all(
                length <= len(self.epoch_log[epoch]) and (length == 0 or epoch <= s.current_epoch)
                for epoch, length in self.stored_in[s.id].items()
            )
            for s in self.all_servers
        )

    @lemma
    def ack_epoch_reports_the_history(self) -> bool:
        """AckEpoch carries its sender's history, which is from an earlier epoch if the promise is new."""
        return all(
            m.message.held.epoch == s.current_epoch
            and len(m.message.held.log) == length_of(s)
            and self.is_history_of(m.message.held.epoch, m.message.held.log)
            and (not m.message.promises or s.current_epoch < s.accepted_epoch)
            for m in self.under_way(AckEpoch)
            for s in self.all_servers
            if s.id == m.sender
        )

    @lemma
    def latest_is_a_history(self) -> bool:
        """In discovery, a leader keeps a real history from before its new epoch, and none older than its own."""
        return all(
            self.is_history_of(s.latest.epoch, s.latest.log)
            and (s.latest.epoch, len(s.latest.log)) >= (s.current_epoch, length_of(s))
            and (s.latest.epoch < s.accepted_epoch if self.has_proposed(s) else s.latest.epoch == s.current_epoch)
            for s in self.all_servers
            if s.leader == s.id and s.phase is Phase.DISCOVERY
        )

    @lemma
    def latest_covers_the_promises(self) -> bool:
        """No follower that a leader has counted in discovery stored a more recent history before the new epoch."""
        return all(
            (epoch, length) <= (s.latest.epoch, len(s.latest.log))
            for s in self.all_servers
            if s.phase is Phase.DISCOVERY
            for follower in s.joined
            for epoch, length in self.stored_in[follower].items()
            if epoch < s.accepted_epoch and length > 0
        )

    @lemma
    def followers_join_the_epoch(self) -> bool:
        """A connected follower has promised its leader's epoch, and is in it unless NewLeader is on its way."""
        return all(
            follower.accepted_epoch == s.accepted_epoch
            and (
                not s.leads()
                or follower.current_epoch == s.current_epoch
                or (
                    follower.id not in s.synced
                    and any(m.sender == s.id and m.to == follower.id for m in self.under_way(NewLeader))
                )
            )
            for s in self.all_servers
            for follower in self.all_servers
            if follower.id in s.joined and follower.leader == s.id
        )

    @lemma
    def new_leader_carries_the_history(self) -> bool:
        """NewLeader carries a history of its sender's epoch that is no shorter than what the receiver stored in it."""
        return all(
            m.message.epoch == self.all_servers[m.sender].current_epoch
            and self.is_history_of(m.message.epoch, m.message.log)
            and self.stored_in[m.to][m.message.epoch] <= len(m.message.log)
            for m in self.under_way(NewLeader)
            if self.all_servers[m.to].leader == m.sender
        )

    @lemma
    def proposals_copy_the_epoch_log(self) -> bool:
        """Propose carries the transaction that its zxid has in the history of the sender's epoch."""
        return all(
            self.is_proposal_of(self.all_servers[m.sender].current_epoch, m.message.txn)
            for m in self.under_way(Propose)
            if self.all_servers[m.to].leader == m.sender
        )

    @lemma
    def acks_confirm_stored_transactions(self) -> bool:
        """AckLeader and Ack come from followers in the leader's epoch, and name transactions that those have."""
        return all(self.confirms(m.sender, m.to, m.message.zxid) for m in self.under_way(AckLeader)) and all(
            self.confirms(m.sender, m.to, m.message.zxid) for m in self.under_way(Ack)
        )

    @lemma
    def counted_acks_were_stored(self) -> bool:
        """A synchronised follower stored the initial history and what the leader counts. It counts nothing else."""
        return all(
            max(s.acked[follower.id], self.inherited[s.current_epoch]) <= self.stored_in[follower.id][s.current_epoch]
            if follower.id in s.synced
            else s.acked[follower.id] == 0
            for s in self.all_servers
            for follower in self.all_servers
        )

    @lemma
    def announced_commits_were_decided(self) -> bool:
        """CommitLeader and Commit name transactions that their sender has committed."""
        return all(self.announces(m.sender, m.to, m.message.zxid) for m in self.under_way(CommitLeader)) and all(
            self.announces(m.sender, m.to, m.message.zxid) for m in self.under_way(Commit)
        )

    @lemma
    @uses(
        "roles_are_consistent",
        "epochs_are_ordered",
        "ack_epoch_is_a_promise",
        "promises_are_stored",
        "one_promise_per_epoch",
        "counted_promises_were_made",
        "leaders_had_a_quorum",
        "leaders_stay_in_their_epoch",
        "beginnings_are_recorded",
        "epoch_logs_had_a_leader",
        "zxids_count_transactions",
        "stored_transactions_exist",
        "ack_epoch_reports_the_history",
        "latest_is_a_history",
        "latest_covers_the_promises",
        "beginnings_close_earlier_epochs",
        "leaders_hold_the_epoch_log",
        "histories_follow_their_epoch",
    )
    def epochs_inherit_committable_transactions(self) -> bool:
        """Every epoch began with all the transactions that are committable in earlier epochs."""
        return all(
            self.inherits(later, i, txn)
            for later in self.begun
            for epoch, log in self.epoch_log.items()
            if epoch < later
            for i, txn in enumerate(log)
            if self.is_committable(epoch, i)
        )

    @lemma
    def decisions_were_replicated(self) -> bool:
        """A quorum stored the transactions that an epoch's leader committed, in that epoch."""
        return all(
            self.is_replica_quorum(frozenset(s.id for s in self.all_servers if self.stored_in[s.id][epoch] >= index))
            for epoch, index in self.decided.items()
            if index > 0
        )

    @lemma
    @follows_from("epoch_logs_had_a_leader", "epochs_inherit_committable_transactions", "decisions_were_replicated")
    def epochs_inherit_decisions(self) -> bool:
        """Every epoch began with all the transactions that the leaders of earlier epochs commit."""
        return all(
            index <= len(self.epoch_log[epoch])
            and self.inherits(later, index - 1, self.epoch_log[epoch][index - 1])
            and all(self.inherits(later, i, self.epoch_log[epoch][i]) for i in range(index))
            for later in self.begun
            for epoch, index in self.decided.items()
            if epoch < later and index > 0
        )

    @lemma
    @follows_from("epochs_inherit_decisions")
    def commits_were_decided(self) -> bool:
        """A server's commit index was reached by the leader of its current epoch or of an earlier one."""
        return all(
            s.commit <= length_of(s) and self.was_decided(s.current_epoch, s.commit)
            for s in self.all_servers
            if s.commit > 0
        )

    @lemma
    @follows_from("histories_follow_their_epoch", "commits_were_decided")
    def recorded_commits_were_decided(self) -> bool:
        """Each recorded commit is in the recorded epoch's history, at an index that was committed by then."""
        return all(
            0 < c.index <= len(self.epoch_log[c.term])
            and self.epoch_log[c.term][c.index - 1] == c.entry
            and self.was_decided(c.term, c.index)
            for c in self.committed
        )

    @lemma
    @follows_from(*_COMMITS)
    def commits_agree_with_the_record(self) -> bool:
        """Every server has delivered the recorded transactions."""
        return state_machine_safety(self)

    @lemma
    @follows_from(*_COMMITS)
    def deliveries_agree(self) -> bool:
        """Of any two servers' delivered transactions, one sequence is a prefix of the other."""
        return prefix_consistency(self)

    @lemma
    @follows_from(*_COMMITS, "leaders_are_recorded", "beginnings_are_recorded")
    def leaders_have_recorded_commits(self) -> bool:
        """Every leader has the transactions that were committed in earlier epochs."""
        return leader_completeness(self)

    def is_history_of(self, epoch: Epoch, log: Log) -> bool:
        """Return whether a log is a prefix of a begun epoch's history that includes the initial history."""
        whole = self.epoch_log[epoch]
        return (
            (epoch == 0 or epoch in self.begun)
            and self.inherited[epoch] <= len(log) <= len(whole)
            and all(txn == whole[i] for i, txn in enumerate(log))
        )

    def is_proposal_of(self, epoch: Epoch, txn: Txn) -> bool:
        """Return whether an epoch's leader has broadcast a transaction."""
        log, index = self.epoch_log[epoch], self.inherited[epoch] + txn.zxid.counter
        return txn.zxid.epoch == epoch and txn.zxid.counter > 0 and index <= len(log) and log[index - 1] == txn

    def is_within(self, epoch: Epoch, length: Index, zxid: Zxid) -> bool:
        """Return whether a zxid is no later than the first `length` transactions of an epoch's history."""
        return zxid.epoch < epoch or (zxid.epoch == epoch and self.inherited[epoch] + zxid.counter <= length)

    def confirms(self, follower: Ref[Server], leader: Ref[Server], zxid: Zxid) -> bool:
        """Return whether a follower is in its leader's epoch, with a history that reaches a zxid."""
        s, epoch = self.all_servers[follower], self.all_servers[leader].current_epoch
        return s.current_epoch == epoch and self.is_within(epoch, length_of(s), zxid)

    def announces(self, leader: Ref[Server], follower: Ref[Server], zxid: Zxid) -> bool:
        """Return whether a leader has committed a zxid, or the follower ignores it."""
        s = self.all_servers[leader]
        return self.all_servers[follower].leader != leader or self.is_within(s.current_epoch, s.commit, zxid)

    def inherits(self, epoch: Epoch, position: int, txn: Txn) -> bool:
        """Return whether an epoch's initial history has a transaction at a position, counting from 0."""
        log = self.epoch_log[epoch]
        return 0 <= position < self.inherited[epoch] and position < len(log) and log[position] == txn

    def was_decided(self, epoch: Epoch, index: Index) -> bool:
        """Return whether the leader of an epoch, or of an earlier one, committed up to an index."""
        return any(earlier <= epoch and index <= reached for earlier, reached in self.decided.items())

    def is_committable(self, epoch: Epoch, position: int) -> bool:
        """Return whether a quorum has stored an epoch's history up to a position, or still can in that epoch."""
        return self.is_replica_quorum(
            frozenset(
                s.id for s in self.all_servers if s.accepted_epoch <= epoch or position < self.stored_in[s.id][epoch]
            )
        )

    def is_replica_quorum(self, members: frozenset[Ref[Server]]) -> bool:
        """Return whether some server accepts these servers as a quorum."""
        return any(s.is_quorum(members) for s in self.all_servers)
