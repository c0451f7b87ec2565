"""Replicated logs with granted rounds, in several styles. A fault begins at a given round.

That round may be one that no search or sample reaches. The oracle cannot get that far, so each model says whether it
has a fault, and must then not be proved.
"""

from random import Random

SOURCE = """
from __future__ import annotations

from typing import Annotated

from quorate.models.language import *

HAS_FAULT = {has_fault}

Round = Annotated[int, Range(0, "rounds")]
Length = Annotated[int, Range(0, "writes")]
Log = Annotated[tuple[bool, ...], AtMost("writes")]


@message
class Grant:
    round: Round


@message
class Copy:
    round: Round
    log: Log
    commit: Length


@message
class Ack:
    round: Round
    length: Length
    {flag}


class Master(Process):
    round: Round = durable(0)

    @action
    def grant(self, node: Ref[Node]) -> None:
        if not ({grants_twice}):
            self.round += 1
        self.send(node, Grant(self.round))


class Node(Process):
    round: Round = durable(0)
    log: Log = durable(())
    commit: Length = durable(0)
    leads: bool = durable(False)
    {progress}

    @receive
    def on_grant(self, m: Grant) -> None:
        if m.round > self.round:
            self.round = m.round
            self.leads = True
            if not ({keeps_progress}):
                {reset}

    @action
    def write(self, value: bool) -> None:
        require(self.leads)
        self.log += (value,)
        self.broadcast(Copy(self.round, self.log, self.commit))

    @receive
    def on_copy(self, m: Copy, sender: Ref[Node]) -> None:
        if (m.round, len(m.log)) > (self.round, len(self.log)) or {takes_stale_copy}:
            self.round = m.round
            self.leads = False
            self.log = m.log
            self.commit = max(self.commit, m.commit)
            self.send(sender, Ack(m.round, len(m.log){accepted}))
        {refuse}

    @receive
    def on_ack(self, m: Ack, sender: Ref[Node]) -> None:
        if self.leads and (m.round == self.round or {takes_stale_ack}){is_accepted}:
            {record}

    @action
    def advance(self) -> None:
        require(self.leads and self.commit < len(self.log))
        require(all({has_confirmed} for peer in self.peers) or {commits_alone})
        self.commit += 1


class Model(Protocol):
    masters: Cluster[Master] = cluster(1)
    nodes: Cluster[Node] = cluster(2)
    rounds: int = 1
    writes: int = 1
    network = Bag(copies=1)

    @invariant
    def commits_agree(self) -> bool:
        return all(node.commit <= len(node.log) for node in self.nodes) and all(
            one.log[i] == other.log[i]
            for one in self.nodes
            for other in self.nodes
            for i in range(min(one.commit, other.commit))
        )
"""

PROGRESS = [
    {
        "progress": "acked: Map[Ref[Node], Length] = durable(every(0))",
        "reset": "self.acked = Map({node: 0 for node in self.members(Node)})",
        "record": "self.acked |= {sender: max(self.acked[sender], m.length)}",
        "has_confirmed": "self.acked[peer] > self.commit",
    },
    {
        "progress": "acked: frozenset[tuple[Ref[Node], Length]] = durable(frozenset())",
        "reset": "self.acked = frozenset()",
        "record": "self.acked |= {(sender, m.length)}",
        "has_confirmed": "(peer, self.commit + 1) in self.acked",
    },
]
REPLIES = [
    {"flag": "", "accepted": "", "refuse": "", "is_accepted": ""},
    {
        "flag": "ok: bool",
        "accepted": ", True",
        "refuse": "else:\n            self.send(sender, Ack(self.round, len(self.log), False))",
        "is_accepted": " and m.ok",
    },
]
FAULTS = ("grants_twice", "keeps_progress", "takes_stale_copy", "takes_stale_ack", "commits_alone")

UNREACHED_ROUND = 40


def write_model(seed, fault=None, first_round=UNREACHED_ROUND):
    """Return the source of a model in a random style, with one of `FAULTS` from a round on."""
    random = Random(seed)
    faults = {name: f"self.round >= {first_round}" if name == fault else "False" for name in FAULTS}
    return SOURCE.format(**random.choice(PROGRESS), **random.choice(REPLIES), **faults, has_fault=fault is not None)


def generate(seed):
    """Return the source of a module that defines the protocol `Model`."""
    random = Random(f"{seed} fault")
    return write_model(seed, random.choice([None, *FAULTS]), random.choice([1, 2, 6, UNREACHED_ROUND]))
