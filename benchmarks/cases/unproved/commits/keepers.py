"""Writers in a cluster of their own take over a log from a quorum of keepers, and then extend it."""

from __future__ import annotations

from typing import Annotated, Literal

from quorate.models.language import (
    AtMost,
    Bag,
    Cluster,
    Crash,
    Map,
    Process,
    Protocol,
    Range,
    Ref,
    Symbol,
    action,
    cluster,
    durable,
    every,
    invariant,
    message,
    receive,
    require,
    volatile,
)

Ballot = Annotated[int, Range(0, "ballots")]
Length = Annotated[int, Range(0, "records")]


class Value(Symbol, size="values"):
    pass


Log = Annotated[tuple[Value, ...], AtMost("records")]


@message
class Fence:
    ballot: Ballot


@message
class Fenced:
    ballot: Ballot
    accepted: Ballot
    log: Log


@message
class Store:
    ballot: Ballot
    log: Log
    commit: Length


@message
class Stored:
    ballot: Ballot
    length: Length


class Writer(Process):
    ballot: Ballot = durable(0)
    phase: Literal["idle", "fencing", "writing"] = volatile("idle")
    fenced: set[Ref[Keeper]] = volatile(set())
    adopted: Ballot = volatile(0)
    log: Log = volatile(())
    stored: Map[Ref[Keeper], Length] = volatile(every(0))
    commit: Length = volatile(0)

    @action
    def take_over(self) -> None:
        self.ballot += 1
        self.phase = "fencing"
        self.fenced = set()
        self.adopted = 0
        self.log = ()
        self.stored = Map({keeper: 0 for keeper in self.members(Keeper)})
        self.commit = 0
        for keeper in self.members(Keeper):
            self.send(keeper, Fence(self.ballot))

    @receive
    def on_fenced(self, m: Fenced, sender: Ref[Keeper]) -> None:
        if self.phase == "fencing" and m.ballot == self.ballot:
            self.fenced.add(sender)
            if (m.accepted, len(m.log)) > (self.adopted, len(self.log)):
                self.adopted = m.accepted
                self.log = m.log
            if self.is_quorum(self.fenced):
                self.phase = "writing"

    @action
    def write(self, value: Value) -> None:
        require(self.phase == "writing")
        self.log += (value,)
        for keeper in self.members(Keeper):
            self.send(keeper, Store(self.ballot, self.log, self.commit))

    @receive
    def on_stored(self, m: Stored, sender: Ref[Keeper]) -> None:
        if self.phase == "writing" and m.ballot == self.ballot:
            self.stored[sender] = max(self.stored[sender], m.length)
            if self.is_quorum({keeper for keeper in self.members(Keeper) if self.stored[keeper] >= m.length}):
                self.commit = max(self.commit, m.length)


class Keeper(Process):
    promised: Ballot = durable(0)
    accepted: Ballot = durable(0)
    log: Log = durable(())
    commit: Length = durable(0)

    @receive
    def on_fence(self, m: Fence, sender: Ref[Writer]) -> None:
        if m.ballot > self.promised:
            self.promised = m.ballot
            self.send(sender, Fenced(m.ballot, self.accepted, self.log))

    @receive
    def on_store(self, m: Store, sender: Ref[Writer]) -> None:
        if m.ballot >= self.promised and (m.ballot, len(m.log)) > (self.accepted, len(self.log)):
            self.promised = m.ballot
            self.accepted = m.ballot
            self.log = m.log
            self.commit = max(self.commit, m.commit)
            self.send(sender, Stored(m.ballot, len(m.log)))


class Keepers(Protocol):
    writers: Cluster[Writer] = cluster(2)
    keepers: Cluster[Keeper] = cluster(3)
    ballots: int = 2
    records: int = 2
    values: int = 2
    crashes: int = 0
    network = Bag(copies=1)
    faults = (Crash(times="crashes"),)

    @invariant
    def committed_prefixes_agree(self) -> bool:
        """Each replica has the entries that it has committed, and no two have committed different ones."""
        return all(keeper.commit <= len(keeper.log) for keeper in self.keepers) and all(
            one.log[i] == other.log[i]
            for one in self.keepers
            for other in self.keepers
            for i in range(min(one.commit, other.commit))
        )
