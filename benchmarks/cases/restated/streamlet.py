"""Streamlet. The nodes are numbers, each has one record, and the set of messages only grows.

A faulty node has its own actions: it votes for any proposed chain, and extends any notarized one in its epochs.
"""

from __future__ import annotations

from dataclasses import replace
from typing import Annotated

from quorate.models.language import Map, Protocol, Range, action, every, initial, invariant, record, require, shared

Node = Annotated[int, Range(0, "nodes - 1")]
Epoch = Annotated[int, Range(1, "epochs")]
LastEpoch = Annotated[int, Range(0, "epochs")]
Chain = frozenset[Epoch]  # the epochs of its blocks, without genesis


def last_epoch(chain: Chain) -> int:
    return max(chain, default=0)


def without_last(chain: Chain) -> Chain:
    return chain - {last_epoch(chain)}


def is_prefix(shorter: Chain, chain: Chain) -> bool:
    return frozenset(epoch for epoch in chain if epoch <= last_epoch(shorter)) == shorter


@record
class Proposal:
    source: Node
    chain: Chain


@record
class Vote:
    source: Node
    chain: Chain


@record
class State:
    epoch: Epoch
    proposed: LastEpoch
    voted: LastEpoch
    longest: Chain
    final: Chain


class Streamlet(Protocol):
    nodes: int = 4
    epochs: int = 4

    state: Map[Node, State] = shared(every(State(1, 0, 0, frozenset(), frozenset())))
    msgs: frozenset[Proposal | Vote] = shared(frozenset())
    faulty: frozenset[Node] = shared(frozenset())
    notarized: frozenset[Chain] = shared(frozenset({frozenset()}))

    @initial
    def init(self, faulty: frozenset[Node]) -> None:
        require(3 * len(faulty) < self.nodes)
        self.faulty = faulty

    def cast(self, n: Node, chain: Chain) -> None:
        self.msgs |= {Vote(n, chain)}
        if 3 * sum(Vote(voter, chain) in self.msgs for voter in self.domain(Node)) > 2 * self.nodes:
            self.notarized |= {chain}

    def final_after(self, n: Node, chain: Chain) -> Chain:
        """The middle one of three adjacent blocks of consecutive epochs is final."""
        epoch = last_epoch(chain)
        return without_last(chain) if epoch - 1 in chain and epoch - 2 in chain else self.state[n].final

    @action
    def next_epoch(self, n: Node) -> None:
        require(n not in self.faulty)
        self.state[n] = replace(self.state[n], epoch=self.state[n].epoch + 1)

    @action
    def notarize(self, n: Node, chain: Chain) -> None:
        require(chain in self.notarized)
        require(n not in self.faulty and len(chain) > len(self.state[n].longest))
        self.state[n] = replace(self.state[n], longest=chain, final=self.final_after(n, chain))

    @action
    def propose(self, n: Node) -> None:
        me = self.state[n]
        require(n not in self.faulty and n == me.epoch % self.nodes)
        require(me.proposed < me.epoch and last_epoch(me.longest) < me.epoch)
        self.state[n] = replace(me, proposed=me.epoch)
        self.msgs |= {Proposal(n, me.longest | {me.epoch})}

    @action
    def vote(self, n: Node, m: Proposal) -> None:
        require(m in self.msgs)
        me = self.state[n]
        require(n not in self.faulty and last_epoch(m.chain) == me.epoch and me.voted < me.epoch)
        require(len(m.chain) > len(me.longest) and without_last(m.chain) in self.notarized)
        self.state[n] = replace(me, voted=me.epoch, longest=without_last(m.chain))
        self.cast(n, m.chain)

    @action
    def faulty_propose(self, n: Node, parent: Chain, epoch: Epoch) -> None:
        require(parent in self.notarized)
        require(n in self.faulty and n == epoch % self.nodes and last_epoch(parent) < epoch)
        self.msgs |= {Proposal(n, parent | {epoch})}

    @action
    def faulty_vote(self, n: Node, m: Proposal) -> None:
        require(m in self.msgs and n in self.faulty)
        self.cast(n, m.chain)

    @invariant
    def consistency(self) -> bool:
        return all(
            is_prefix(a.final, b.final) or is_prefix(b.final, a.final)
            for a in self.state.values()
            for b in self.state.values()
        )


class TwoEpochs(Streamlet):
    """A block is final if its child follows it at once, whatever the epoch of its parent."""

    def final_after(self, n: Node, chain: Chain) -> Chain:
        return without_last(chain) if len(chain) >= 3 and last_epoch(chain) - 1 in chain else self.state[n].final


class ByDepth(Streamlet):
    """A block is final once two notarized blocks follow it, whatever their epochs."""

    def final_after(self, n: Node, chain: Chain) -> Chain:
        return without_last(without_last(chain))
