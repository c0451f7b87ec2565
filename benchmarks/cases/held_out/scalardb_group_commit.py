"""ScalarDB's group commit, in which lazy recovery aborts a transaction under another key than its group commits under.

Both conditional inserts succeed, so the transaction is committed and rolled back.
https://github.com/scalar-labs/scalardb/pull/2135

Model-written simplifications: there is one group, transactions do not conflict, and a shard runs the readers' recovery.
"""

from __future__ import annotations

from typing import Any, Literal

from quorate.models.language import (
    Bag,
    Cluster,
    Crash,
    Process,
    Protocol,
    Ref,
    action,
    cluster,
    durable,
    ghost,
    invariant,
    message,
    receive,
    require,
    volatile,
)


@message
class Prepare:
    """A transaction's write of a prepared record."""


@message
class Prepared:
    """A shard's confirmation of that write."""


@message
class Ready:
    """A transaction's request to be committed."""


@message
class InsertGroup:
    """A conditional insert under the group's ID, which commits its members."""

    members: frozenset[Ref[Transaction]]


@message
class InsertSingle:
    """A conditional insert under a transaction's own ID."""

    transaction: Ref[Transaction]
    commits: bool


@message
class Lookup:
    """A read of a transaction's state."""

    transaction: Ref[Transaction]


@message
class State:
    """Whether a transaction has committed, or None if the table has no row for it."""

    transaction: Ref[Transaction]
    committed: bool | None


class Table(Process):
    """The coordinator table."""

    group: frozenset[Ref[Transaction]] | None = durable(None)
    singles: dict[Ref[Transaction], bool] = durable({})

    @receive
    def on_insert_group(self, m: InsertGroup) -> None:
        if self.group is None:
            self.group = m.members
        for member in m.members:
            self.send(member, State(member, member in self.group))

    @receive
    def on_insert_single(self, m: InsertSingle, sender: Ref[Any]) -> None:
        if m.transaction not in self.singles:
            self.singles[m.transaction] = m.commits
        self.send(m.transaction if m.commits else sender, State(m.transaction, self.singles[m.transaction]))

    @receive
    def on_lookup(self, m: Lookup, sender: Ref[Shard]) -> None:
        in_group = self.group is not None and m.transaction in self.group
        self.send(sender, State(m.transaction, self.singles.get(m.transaction, True if in_group else None)))


class Committer(Process):
    """The process that commits the punctual transactions together, and each delayed one alone."""

    ready: frozenset[Ref[Transaction]] = durable(frozenset())
    is_closed: bool = durable(False)

    @receive
    def on_ready(self, m: Ready, sender: Ref[Transaction]) -> None:
        if not self.is_closed:
            self.ready |= {sender}
        elif sender not in self.ready:
            self.broadcast(InsertSingle(sender, True), to=Table)

    @action
    def close(self) -> None:
        require(not self.is_closed and len(self.ready) > 0)
        self.is_closed = True
        self.broadcast(InsertGroup(self.ready), to=Table)


class Transaction(Process):
    """A transaction that writes one record on each shard."""

    has_begun: bool = durable(False)
    prepared: set[Ref[Shard]] = volatile(set())
    told_client: bool | None = ghost(None)

    @action
    def begin(self) -> None:
        require(not self.has_begun)
        self.has_begun = True
        self.broadcast(Prepare(), to=Shard)

    @receive
    def on_prepared(self, m: Prepared, sender: Ref[Shard]) -> None:
        self.prepared.add(sender)
        if self.prepared == self.members(Shard):
            self.broadcast(Ready(), to=Committer)

    @receive
    def on_state(self, m: State) -> None:
        self.told_client = m.committed
        self.broadcast(m, to=Shard)


class Shard(Process):
    """A store of records."""

    records: dict[Ref[Transaction], Literal["prepared", "committed", "rolled_back"]] = durable({})

    @receive
    def on_prepare(self, m: Prepare, sender: Ref[Transaction]) -> None:
        if sender not in self.records:
            self.records[sender] = "prepared"
            self.send(sender, Prepared())

    @action
    def recover(self, transaction: Ref[Transaction]) -> None:
        """Start to resolve a record that a reader has found prepared for too long."""
        require(self.records.get(transaction) == "prepared")
        self.broadcast(Lookup(transaction), to=Table)

    @receive
    def on_state(self, m: State) -> None:
        if self.records.get(m.transaction) != "prepared":
            return
        if m.committed is None:
            self.abort(m.transaction)
        else:
            self.records[m.transaction] = "committed" if m.committed else "rolled_back"

    def abort(self, transaction: Ref[Transaction]) -> None:
        self.broadcast(InsertSingle(transaction, False), to=Table)


class ScalarDb(Protocol):
    """The transactions of one group, and their storage."""

    tables: Cluster[Table] = cluster(1)
    committers: Cluster[Committer] = cluster(1)
    transactions: Cluster[Transaction] = cluster(2)
    shards: Cluster[Shard] = cluster(2)
    crashes: int = 1
    messages: int = 4
    network = Bag(copies=1, capacity="messages")
    faults = (Crash(times="crashes", of=Transaction),)

    @invariant
    def atomicity(self) -> bool:
        """No transaction has both a committed and a rolled-back record."""
        return not any(
            a.records.get(transaction.id) == "committed" and b.records.get(transaction.id) == "rolled_back"
            for transaction in self.transactions
            for a in self.shards
            for b in self.shards
        )

    @invariant
    def outcome_is_kept(self) -> bool:
        """No record contradicts the outcome that the client was told."""
        return all(
            shard.records.get(transaction.id) != ("rolled_back" if transaction.told_client else "committed")
            for transaction in self.transactions
            for shard in self.shards
            if transaction.told_client is not None
        )
