"""A feed keeps a transaction unresolved for as long as it may commit, so no checkpoint passes it.

No lemma can read the whole order of a queue. So two messages say here what was sent before them, and their receivers
wait for that. On a `Fifo` it has always arrived, but the proof does not show so.
"""

from __future__ import annotations

from quorate.models.language import (
    Cluster,
    action,
    cluster,
    lemma,
    message,
    proof_of,
    receive,
    require,
)

from ...standalone.early_checkpoint import Aborted, Append, Checkpoint, Closed, Entry, Index, Push, Sink, Time
from ...standalone.early_checkpoint_fixed import Fixed, FixedReplica


@message
class AppendAt:
    entry: Entry
    index: Index


@message
class CheckpointAfter:
    time: Time
    rows: frozenset[Time]


class NumberingReplica(FixedReplica):
    def rows(self) -> frozenset[Time]:
        return frozenset(entry.transaction for entry in self.log[: self.applied] if entry.kind == "commit")

    def propose(self, entry: Entry) -> None:
        self.broadcast(AppendAt(entry, len(self.log)))
        self.log.append(entry)
        self.apply()

    @receive
    def on_append_at(self, m: AppendAt) -> None:
        require(m.index == len(self.log))
        self.log.append(m.entry)

    @action
    def emit_checkpoint(self) -> None:
        resolved = min([self.closed, *(time - 1 for time in self.unresolved)])
        require(self.has_feed and resolved > self.checkpoint)
        self.checkpoint = resolved
        self.broadcast(CheckpointAfter(resolved, self.rows()), to=Sink)


class WaitingSink(Sink):
    @receive
    def on_checkpoint_after(self, m: CheckpointAfter) -> None:
        require(m.rows <= self.rows)
        self.checkpoint = m.time


class Model(Fixed):
    replicas: Cluster[NumberingReplica] = cluster(2)
    sinks: Cluster[WaitingSink] = cluster(1)


def may_commit(holder: NumberingReplica, transaction: int, since: int) -> bool:
    """Return whether the transaction is undecided, or commits at or after this index."""
    return holder.records.get(transaction, "aborted") != "aborted" or any(
        holder.log[i] == Entry("commit", transaction) for i in range(since, len(holder.log))
    )


def has_begun(holder: NumberingReplica, time: int, index: int) -> bool:
    """Return whether no intent at or below this time can come at or after this index."""
    return time <= holder.clock and all(
        holder.log[i].transaction > time for i in range(index, len(holder.log)) if holder.log[i].kind == "intent"
    )


def is_watched(holder: NumberingReplica, replica: NumberingReplica, transaction: int) -> bool:
    """Return whether the replica holds the transaction unresolved, or has yet to apply its intent."""
    return transaction in replica.unresolved or any(
        holder.log[i] == Entry("intent", transaction) for i in range(replica.applied, len(holder.log))
    )


def is_complete(holder: NumberingReplica, time: int, rows: frozenset[Time]) -> bool:
    """Return whether these are all rows that will ever commit at or below this time."""
    return (
        time <= holder.clock
        and all(status == "aborted" for transaction, status in holder.records.items() if transaction <= time)
        and all(e.transaction in rows for e in holder.log if e.kind == "commit" and e.transaction <= time)
    )


@proof_of("checkpoints_are_complete")
class Proof(Model):
    def holders(self) -> list[NumberingReplica]:
        return [replica for replica in self.replicas if replica.leaseholder == replica.id]

    @lemma
    def one_leaseholder(self) -> bool:
        return all(
            a.leaseholder is not None and a.leaseholder == b.leaseholder and (a.leaseholder == a.id or not a.records)
            for a in self.replicas
            for b in self.replicas
        )

    @lemma
    def logs_are_prefixes(self) -> bool:
        return all(
            r.applied <= len(r.log) <= len(h.log) == h.applied and all(r.log[i] == h.log[i] for i in range(len(r.log)))
            for h in self.holders()
            for r in self.replicas
        )

    @lemma
    def appends_are_in_the_log(self) -> bool:
        return all(
            m.message.index < len(h.log) and h.log[m.message.index] == m.message.entry
            for h in self.holders()
            for m in self.under_way(AppendAt)
        )

    @lemma
    def nothing_else_is_sent(self) -> bool:
        return not self.under_way(Append) and not self.under_way(Checkpoint)

    @lemma
    def transactions_are_below_the_clock(self) -> bool:
        return all(
            all(0 < time <= h.clock for time in h.records)
            and all(entry.transaction <= h.clock for entry in h.log)
            and all(time <= h.clock for r in self.replicas for time in r.unresolved)
            and all(m.message.transaction <= h.clock and m.to == h.id for m in self.under_way(Push))
            for h in self.holders()
        )

    @lemma
    def nothing_follows_a_resolution(self) -> bool:
        return all(
            h.log[i].transaction not in h.records
            and all(h.log[j].transaction != h.log[i].transaction for j in range(i + 1, len(h.log)))
            for h in self.holders()
            for i in range(len(h.log))
            if h.log[i].kind != "intent"
        )

    @lemma
    def closed_times_have_begun(self) -> bool:
        return all(
            all(has_begun(h, r.closed, r.applied) for r in self.replicas)
            and all(has_begun(h, m.message.time, m.message.index) for m in self.under_way(Closed))
            for h in self.holders()
        )

    @lemma
    def intents_are_positive(self) -> bool:
        return all(entry.transaction > 0 for h in self.holders() for entry in h.log)

    @lemma
    def aborts_are_final(self) -> bool:
        return all(
            m.message.transaction <= h.clock and not may_commit(h, m.message.transaction, m.message.index)
            for h in self.holders()
            for m in self.under_way(Aborted)
        )

    @lemma
    def open_transactions_are_watched(self) -> bool:
        return all(
            all(is_watched(h, r, time) for time, status in h.records.items() if status != "aborted")
            and all(
                is_watched(h, r, h.log[i].transaction)
                for i in range(r.applied, len(h.log))
                if h.log[i].kind == "commit"
            )
            for h in self.holders()
            for r in self.replicas
        )

    @lemma
    def checkpoints_are_final(self) -> bool:
        return all(
            all(is_complete(h, sink.checkpoint, frozenset(sink.rows)) for sink in self.sinks)
            and all(is_complete(h, m.message.time, m.message.rows) for m in self.under_way(CheckpointAfter))
            for h in self.holders()
        )
