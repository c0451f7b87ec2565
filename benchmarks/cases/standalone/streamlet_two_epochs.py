"""Streamlet with a weakened rule: a block is final if its child follows it at once, whatever the epoch of its parent.

The published rule needs three adjacent notarized blocks of consecutive epochs.
"""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Byzantine,
    Cluster,
    MessageSet,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    derived,
    durable,
    heard,
    invariant,
    is_faulty,
    message,
    rank,
    receive,
    require,
)

Epoch = Annotated[int, Range(1, "epochs")]
LastEpoch = Annotated[int, Range(0, "epochs")]
Chain = frozenset[Epoch]  # the epochs of its blocks, without genesis


def last_epoch(chain: Chain) -> int:
    return max(chain, default=0)


def without_last(chain: Chain) -> Chain:
    return chain - {last_epoch(chain)}


def is_prefix(shorter: Chain, chain: Chain) -> bool:
    return {epoch for epoch in chain if epoch <= last_epoch(shorter)} == shorter


@message
class Proposal:
    chain: Chain


@message(signed=True)
class Vote:
    chain: Chain


class Node(Process):
    epoch: Epoch = durable(1)
    proposed: LastEpoch = durable(0)
    voted: LastEpoch = durable(0)
    longest: Chain = durable(frozenset())
    final: Chain = durable(frozenset())

    def is_leader(self, node: Ref[Node]) -> bool:
        return rank(node) == self.epoch % len(self.members(Node))

    def is_notarized(self, chain: Chain) -> bool:
        return not chain or 3 * len(heard(self, Vote(chain))) > 2 * len(self.members(Node))

    def finalizes(self, chain: Chain) -> bool:
        return len(chain) >= 3 and last_epoch(chain) - 1 in chain

    @action
    def next_epoch(self) -> None:
        self.epoch += 1

    @action
    def notarize(self, chain: Chain) -> None:
        require(len(chain) > len(self.longest) and self.is_notarized(chain))
        self.longest = chain
        if self.finalizes(chain):
            self.final = without_last(chain)

    @action
    def propose(self) -> None:
        require(self.is_leader(self.id) and self.proposed < self.epoch and last_epoch(self.longest) < self.epoch)
        self.proposed = self.epoch
        self.broadcast(Proposal(self.longest | {self.epoch}), to=Node)

    @receive
    def on_proposal(self, m: Proposal, sender: Ref[Node]) -> None:
        require(self.is_leader(sender) and last_epoch(m.chain) == self.epoch and self.voted < self.epoch)
        require(len(m.chain) > len(self.longest) and self.is_notarized(without_last(m.chain)))
        self.voted = self.epoch
        self.longest = without_last(m.chain)
        self.broadcast(Vote(m.chain), to=Node)


class Streamlet(Protocol):
    nodes: Cluster[Node] = cluster(4)
    f: int = derived("(nodes - 1) // 3")
    epochs: int = 4
    network = MessageSet()
    faults = (Byzantine(at_most="f", of=Node),)

    @invariant
    def consistency(self) -> bool:
        """Of the final chains of two correct nodes, one is a prefix of the other."""
        correct = [node for node in self.nodes if not is_faulty(node)]
        return all(is_prefix(a.final, b.final) or is_prefix(b.final, a.final) for a in correct for b in correct)
