"""Zab, with a set of messages that only grows. Messages name their epoch, which takes the place of connections.

A leader's step takes a quorum as a parameter, and reads the messages of its members.
"""

from __future__ import annotations

from enum import Enum
from typing import Annotated

from quorate.models.language import (
    AtMost,
    Map,
    Protocol,
    Range,
    Symbol,
    action,
    every,
    invariant,
    present,
    record,
    require,
    shared,
)


class Server(Symbol, size="servers"):
    pass


class Value(Symbol, size="values"):
    pass


class Phase(Enum):
    ELECTION, DISCOVERY, PROMISED, SYNCHRONIZED, BROADCAST = range(5)


Epoch = Annotated[int, Range(0, "epochs")]
Index = Annotated[int, Range(0, "transactions")]


@record
class Txn:
    epoch: Epoch
    value: Value


Log = Annotated[tuple[Txn, ...], AtMost("transactions")]


@record
class CEpoch:
    source: Server
    dest: Server
    accepted: Epoch


@record
class NewEpoch:
    source: Server
    epoch: Epoch


@record
class AckEpoch:
    source: Server
    dest: Server
    epoch: Epoch
    current: Epoch
    log: Log


@record
class NewLeader:
    source: Server
    epoch: Epoch
    log: Log


@record
class Propose:
    source: Server
    epoch: Epoch
    index: Index
    txn: Txn


@record
class Ack:
    """The acknowledgement of NewLeader or Propose, with the length of the follower's log."""

    source: Server
    epoch: Epoch
    length: Index


class Correct(Protocol):
    servers: int = 3
    epochs: int = 1
    transactions: int = 1
    values: int = 1
    crashes: int = 0
    timeouts: int = 0

    msgs: frozenset[CEpoch | NewEpoch | AckEpoch | NewLeader | Propose | Ack] = shared(frozenset())
    accepted: Map[Server, Epoch] = shared(every(0))
    current: Map[Server, Epoch] = shared(every(0))
    log: Map[Server, Log] = shared(every(()))
    phase: Map[Server, Phase] = shared(every(Phase.ELECTION))
    leader: Map[Server, Server | None] = shared(every(None))

    requested: Annotated[int, Range(0, "transactions")] = shared(0)
    crashed: Annotated[int, Range(0, "crashes")] = shared(0)
    timed_out: Annotated[int, Range(0, "timeouts")] = shared(0)
    proposed: frozenset[Log] = shared(frozenset())
    committed: frozenset[Log] = shared(frozenset())

    def is_quorum(self, q: frozenset[Server]) -> bool:
        return 2 * len(q) > self.servers

    def leads(self, i: Server, phase: Phase) -> bool:
        return self.leader[i] == i and self.phase[i] is phase

    def follows(self, i: Server, j: Server, phase: Phase) -> bool:
        return i != j and self.leader[i] == j and self.phase[i] is phase

    # Election and failures

    def look(self, i: Server) -> None:
        require(self.phase[i] is not Phase.ELECTION)
        self.phase[i] = Phase.ELECTION
        self.leader[i] = None

    @action
    def choose(self, i: Server, j: Server) -> None:
        """The oracle tells `i` to follow the prospective leader `j`, or to become one."""
        require(self.phase[i] is Phase.ELECTION and (i == j or self.leader[j] == j))
        self.phase[i] = Phase.DISCOVERY
        self.leader[i] = j
        if i != j:
            self.msgs |= {CEpoch(i, j, self.accepted[i])}

    @action
    def time_out(self, i: Server) -> None:
        self.timed_out += 1
        self.look(i)

    @action
    def restart(self, i: Server) -> None:
        self.crashed += 1
        self.look(i)

    @action
    def lose_leader(self, i: Server) -> None:
        j = present(self.leader[i])
        require(self.leader[j] != j)
        self.look(i)

    @action
    def lose_quorum(self, i: Server) -> None:
        require(self.leader[i] == i and self.phase[i] is not Phase.DISCOVERY)
        require(not self.is_quorum(frozenset(j for j in self.domain(Server) if self.leader[j] == i)))
        self.look(i)

    # Discovery

    @action
    def propose_epoch(self, i: Server, q: frozenset[Server]) -> None:
        require(self.leads(i, Phase.DISCOVERY) and i in q and self.is_quorum(q))
        heard = frozenset(m for m in self.msgs if isinstance(m, CEpoch) and m.dest == i and m.source in q)
        require(frozenset(m.source for m in heard) == q - {i})
        self.accepted[i] = max(self.accepted[i], max((m.accepted for m in heard), default=0)) + 1
        self.phase[i] = Phase.PROMISED
        self.msgs |= {NewEpoch(i, self.accepted[i]), AckEpoch(i, i, self.accepted[i], self.current[i], self.log[i])}

    @action
    def on_new_epoch(self, i: Server, m: NewEpoch) -> None:
        require(m in self.msgs and self.follows(i, m.source, Phase.DISCOVERY) and m.epoch > self.accepted[i])
        self.accepted[i] = m.epoch
        self.phase[i] = Phase.PROMISED
        self.msgs |= {AckEpoch(i, m.source, m.epoch, self.current[i], self.log[i])}

    def recency(self, m: AckEpoch) -> tuple[int, int, int]:
        return (m.current, m.log[-1].epoch if m.log else 0, len(m.log))

    @action
    def begin_epoch(self, i: Server, q: frozenset[Server], best: AckEpoch) -> None:
        require(best in self.msgs)
        require(self.leads(i, Phase.PROMISED) and i in q and self.is_quorum(q))
        epoch = self.accepted[i]
        heard = frozenset(
            m for m in self.msgs if isinstance(m, AckEpoch) and m.dest == i and m.epoch == epoch and m.source in q
        )
        require(len(heard) == len(q) and best in heard and all(self.recency(m) <= self.recency(best) for m in heard))
        self.current[i] = epoch
        self.log[i] = best.log
        self.phase[i] = Phase.SYNCHRONIZED
        self.msgs |= {NewLeader(i, epoch, best.log)}

    # Synchronisation and broadcast

    @action
    def on_new_leader(self, i: Server, m: NewLeader) -> None:
        require(m in self.msgs and self.follows(i, m.source, Phase.PROMISED) and m.epoch == self.accepted[i])
        self.current[i] = m.epoch
        self.log[i] = m.log
        self.phase[i] = Phase.SYNCHRONIZED
        self.msgs |= {Ack(i, m.epoch, len(m.log))}

    @action
    def commit(self, i: Server, q: frozenset[Server], length: Index) -> None:
        """The first commit of a leader establishes its epoch."""
        require(self.leads(i, Phase.SYNCHRONIZED) or self.leads(i, Phase.BROADCAST))
        require(i in q and self.is_quorum(q) and length <= len(self.log[i]))
        require(all(Ack(j, self.current[i], length) in self.msgs for j in q - {i}))
        self.phase[i] = Phase.BROADCAST
        self.committed |= {self.log[i][:length]}

    @action
    def request(self, i: Server, v: Value) -> None:
        require(self.leads(i, Phase.BROADCAST))
        txn = Txn(self.current[i], v)
        self.requested += 1
        self.log[i] += (txn,)
        self.proposed |= {self.log[i]}
        self.msgs |= {Propose(i, self.current[i], len(self.log[i]), txn)}

    @action
    def on_propose(self, i: Server, m: Propose) -> None:
        require(m in self.msgs and self.follows(i, m.source, Phase.SYNCHRONIZED))
        require(m.epoch == self.current[i] and m.index == len(self.log[i]) + 1)
        self.log[i] += (m.txn,)
        self.msgs |= {Ack(i, m.epoch, m.index)}

    # Properties

    @invariant
    def prefix_consistency(self) -> bool:
        return all(b[: len(a)] == a for a in self.committed for b in self.committed if len(a) <= len(b))

    @invariant
    def primary_integrity(self) -> bool:
        """A primary that broadcasts has every transaction of an earlier epoch that is ever committed."""
        return all(
            n < len(sent) and sent[n] == txn
            for sent in self.proposed
            for log in self.committed
            for n, txn in enumerate(log)
            if txn.epoch < sent[-1].epoch
        )


class Bug(Correct):
    """Histories are compared by their last transaction first, so a longer one beats one of a later current epoch."""

    def recency(self, m: AckEpoch) -> tuple[int, int, int]:
        return (m.log[-1].epoch if m.log else 0, len(m.log), m.current)
