"""A failover manager promotes a replica when the primary fails, and rejoins the old primary when it is back.

It tries each rejoin only once, and finds earlier attempts in its history. An outcome from an earlier failure of the
same server counts too, so a server that fails as the primary for a second time never rejoins.

Source: https://github.com/signal18/replication-manager/issues/1817
"""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    AtMost,
    Bag,
    Cluster,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    failure,
    invariant,
    message,
    present,
    receive,
    record,
    recovery_goal,
    require,
    retransmission,
)

Epoch = Annotated[int, Range(0, "failovers + 1")]


@record
class Failover:
    epoch: Epoch
    failed: Ref[Server]
    rejoined: bool


@message
class Follow:
    epoch: Epoch
    primary: Ref[Server]


@message
class Status:
    epoch: Epoch


class Server(Process):
    epoch: Epoch = durable(0)
    primary: Ref[Server] | None = durable(None)

    @receive
    def on_follow(self, m: Follow) -> None:
        if m.epoch > self.epoch:
            self.epoch, self.primary = m.epoch, m.primary

    @retransmission
    def report(self) -> None:
        self.broadcast(Status(self.epoch), to=Manager)


class Manager(Process):
    epoch: Epoch = durable(0)
    primary: Ref[Server] | None = durable(None)
    current: set[Ref[Server]] = durable(set())  # those that have reported this epoch
    detached: set[Ref[Server]] = durable(set())
    history: Annotated[list[Failover], AtMost("failovers")] = durable([])

    @action
    def bootstrap(self, primary: Ref[Server]) -> None:
        require(self.primary is None)
        self.epoch, self.primary = 1, primary

    @action
    @failure
    def fail_over(self, successor: Ref[Server]) -> None:
        failed = present(self.primary)
        require(successor != failed and successor in self.current)
        self.epoch += 1
        self.primary, self.current = successor, set()
        self.detached.add(failed)
        self.history.append(Failover(self.epoch, failed, False))

    @receive
    def on_status(self, m: Status, sender: Ref[Server]) -> None:
        if m.epoch == self.epoch and self.primary is not None:
            self.current.add(sender)
        elif sender not in self.detached:
            self.send(sender, Follow(self.epoch, present(self.primary)))

    @action
    def rejoin(self, server: Ref[Server]) -> None:
        require(server in self.detached and not self.has_attempted(server))
        self.detached.discard(server)
        self.history = [Failover(f.epoch, f.failed, f.rejoined or f.failed == server) for f in self.history]

    def has_attempted(self, server: Ref[Server]) -> bool:
        return any(f.failed == server and f.rejoined for f in self.history)


class Replication(Protocol):
    managers: Cluster[Manager] = cluster(1)
    servers: Cluster[Server] = cluster(3)
    failovers: int = 1
    network = Bag(copies=1)

    @invariant
    def one_primary_per_epoch(self) -> bool:
        """Servers in the same epoch follow the same primary."""
        return all(a.epoch != b.epoch or a.primary == b.primary for a in self.servers for b in self.servers)

    @recovery_goal()
    def all_replicate(self) -> bool:
        """Every server follows the current primary."""
        return all(s.epoch == m.epoch and m.primary is not None for s in self.servers for m in self.managers)
