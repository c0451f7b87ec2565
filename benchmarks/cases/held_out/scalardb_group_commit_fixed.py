"""The fix: lazy recovery first inserts an empty row under the group's ID, which conflicts with the group's commit."""

from __future__ import annotations

from quorate.models.language import Cluster, Ref, cluster, message, receive

from .scalardb_group_commit import ScalarDb, Shard, State, Table, Transaction


@message
class InsertEmptyGroup:
    """A conditional insert under the group's ID, on behalf of one transaction."""

    transaction: Ref[Transaction]


@message
class NotInGroup:
    """The reply that the group's row exists and lacks the transaction."""

    transaction: Ref[Transaction]


class FixedTable(Table):
    """A table that also takes the empty row."""

    @receive
    def on_insert_empty_group(self, m: InsertEmptyGroup, sender: Ref[Shard]) -> None:
        if self.group is None:
            self.group = frozenset()
        if m.transaction in self.group:
            self.send(sender, State(m.transaction, True))
        else:
            self.send(sender, NotInGroup(m.transaction))


class FixedShard(Shard):
    """A shard that aborts in two steps."""

    def abort(self, transaction: Ref[Transaction]) -> None:
        self.broadcast(InsertEmptyGroup(transaction), to=Table)

    @receive
    def on_not_in_group(self, m: NotInGroup) -> None:
        super().abort(m.transaction)


class Fixed(ScalarDb):
    """The protocol with the fix."""

    tables: Cluster[FixedTable] = cluster(1)
    shards: Cluster[FixedShard] = cluster(2)
