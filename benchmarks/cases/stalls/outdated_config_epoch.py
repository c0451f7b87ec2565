"""Bug: a primary raises its config epoch and dies before its replicas hear of it, so every vote for them is refused.

https://github.com/valkey-io/valkey/issues/2169
"""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Bag,
    Cluster,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    invariant,
    is_down,
    message,
    operator_action,
    receive,
    recovery_goal,
    require,
    retransmission,
    timer,
    volatile,
)

Epoch = Annotated[int, Range(0, "epochs")]


@message
class Claim:
    """The slots of the shard are served in this config epoch."""

    config_epoch: Epoch


@message
class AuthRequest:
    epoch: Epoch
    config_epoch: Epoch


@message
class AuthAck:
    epoch: Epoch


class Primary(Process):
    """The first primary of the shard."""

    config_epoch: Epoch = durable(0)

    @action
    @operator_action
    def bump_epoch(self) -> None:
        self.config_epoch += 1
        self.announce()

    @retransmission
    def announce(self) -> None:
        self.broadcast(Claim(self.config_epoch), to=Voter)
        self.broadcast(Claim(self.config_epoch), to=Replica)


class Voter(Process):
    """The primary of another shard."""

    voted_in: Epoch = durable(0)
    slot_epoch: Epoch = durable(0)

    @receive
    def on_claim(self, m: Claim) -> None:
        self.slot_epoch = max(self.slot_epoch, m.config_epoch)

    @receive
    def on_auth_request(self, m: AuthRequest, sender: Ref[Replica]) -> None:
        if m.config_epoch < self.slot_epoch:
            self.refuse(sender)
        elif m.epoch > self.voted_in:
            self.voted_in = m.epoch
            self.send(sender, AuthAck(m.epoch))

    def refuse(self, replica: Ref[Replica]) -> None:
        pass


class Replica(Process):
    epoch: Epoch = durable(0)
    config_epoch: Epoch = durable(0)
    serving: bool = durable(False)
    votes: set[Ref[Voter]] = volatile(set())

    @receive
    def on_claim(self, m: Claim) -> None:
        if m.config_epoch > self.config_epoch:
            self.config_epoch = m.config_epoch
            self.epoch = max(self.epoch, m.config_epoch)
            self.serving = False
            self.votes = set()

    @action
    @timer
    def start_failover(self) -> None:
        require(not self.serving)
        self.epoch += 1
        self.votes = set()
        self.broadcast(AuthRequest(self.epoch, self.config_epoch), to=Voter)

    @receive
    def on_auth_ack(self, m: AuthAck, sender: Ref[Voter]) -> None:
        if not self.serving and m.epoch == self.epoch:
            self.votes.add(sender)
            if 2 * len(self.votes) > len(self.members(Voter)) + 1:  # the failed primary counts too
                self.serving = True
                self.config_epoch = self.epoch
                self.announce()

    @retransmission
    def announce(self) -> None:
        require(self.serving)
        self.broadcast(Claim(self.config_epoch), to=Voter)
        self.broadcast(Claim(self.config_epoch))


class Shard(Protocol):
    primaries: Cluster[Primary] = cluster(1)
    replicas: Cluster[Replica] = cluster(2)
    voters: Cluster[Voter] = cluster(2)
    epochs: int = 2
    network = Bag(copies=1)

    @invariant
    def one_successor_per_epoch(self) -> bool:
        """No two replicas serve the slots in the same config epoch."""
        return all(
            a.id == b.id or a.config_epoch != b.config_epoch
            for a in self.replicas
            for b in self.replicas
            if a.serving and b.serving
        )

    def voters_are_up(self) -> bool:
        return not any(is_down(voter) for voter in self.voters)

    @recovery_goal(when=voters_are_up, down=1)
    def slots_are_served(self) -> bool:
        """A node that is up serves the slots."""
        return any(not is_down(p) for p in self.primaries) or any(r.serving and not is_down(r) for r in self.replicas)
