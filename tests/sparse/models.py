"""Small protocols whose sets and dicts range over far more values than a state could have bits for."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    AtMost,
    Bag,
    Cluster,
    Fairness,
    Map,
    Process,
    Protocol,
    Range,
    Ref,
    Symbol,
    WeakFairness,
    action,
    always_eventually,
    cluster,
    durable,
    every,
    invariant,
    message,
    parameter,
    receive,
    record,
    recovery_goal,
    require,
    shared,
)

Item = Annotated[int, Range(0, 999_999)]
Log = Annotated[tuple[Item, ...], AtMost(8)]
"""A log has 160 bits, so a message with one is wider than a word."""


class Server(Symbol, size="servers"):
    pass


@record
class Offer:
    source: Server
    dest: Server
    log: Log


@record
class Taken:
    dest: Server
    offer: Offer


class Mailbox(Protocol):
    """Servers pass on ever longer logs through a bag. A delivered message stays in it, with no copies."""

    servers: int = 2
    length: int = 2
    limit: int = 8

    mail: dict[Offer | Taken, Annotated[int, Range(0, 1)]] = shared({})
    log: Map[Server, Log] = shared(every(()))

    def take(self, m: Offer | Taken) -> None:
        require(self.mail.get(m, 0) > 0)
        self.mail[m] -= 1

    @action
    def offer(self, i: Server, j: Server) -> None:
        require(i != j and len(self.log[i]) < self.length)
        m = Offer(i, j, (*self.log[i], 999_999 - len(self.log[i])))
        require(m not in self.mail)
        self.mail[m] = 1

    @action
    def on_offer(self, m: Offer) -> None:
        self.take(m)
        if len(m.log) > len(self.log[m.dest]):
            self.log[m.dest] = m.log
        self.mail[Taken(m.source, m)] = 1

    @action
    def on_taken(self, m: Taken) -> None:
        self.take(m)

    @invariant
    def few_messages(self) -> bool:
        return len(self.mail) <= self.limit


class Pile(Protocol):
    """A set that gets all `size` members only if they come in order, which random walks seldom manage."""

    size: int = 20
    limit: int = 100

    items: set[Item] = shared(set())
    is_closed: bool = shared(False)

    @action
    def add(self) -> None:
        require(not self.is_closed and len(self.items) < self.size)
        self.items.add(1000 * len(self.items))

    @action
    def close(self, how: Annotated[int, Range(0, 7)]) -> None:
        self.is_closed = True

    @invariant
    def is_low(self) -> bool:
        return len(self.items) <= self.limit


@message
class Written:
    item: Item


@record
class Note:
    log: Log


class Clerk(Process):
    inbox: frozenset[Note] = durable(frozenset())
    filed: dict[Log, Ref[Clerk]] = durable({})
    written: Annotated[int, Range(0, "notes")] = durable(0)

    notes: int = parameter("notes")
    jams: bool = parameter("jams")

    @action
    def write(self) -> None:
        require(self.written < self.notes)
        self.written += 1
        self.broadcast(Written(500_000 + self.written))

    @receive
    def on_written(self, m: Written) -> None:
        if (7, m.item) not in self.filed:
            self.inbox |= {Note((7, m.item))}

    @action
    def file(self, m: Note) -> None:
        require(m in self.inbox and not (self.jams and len(self.filed) == 1))
        self.inbox -= {m}
        self.filed[m.log] = self.id


class Office(Protocol):
    """Processes with sparse fields. If they `jam`, each files only one note."""

    clerks: Cluster[Clerk] = cluster(2)
    notes: int = 2
    jams: bool = False
    limit: int = 9
    network = Bag(copies=1)
    fairness: Fairness = (WeakFairness("clerks.file"),)

    @invariant
    def few_files(self) -> bool:
        return all(len(clerk.filed) <= self.limit for clerk in self.clerks)

    @recovery_goal()
    def empties_inboxes(self) -> bool:
        return all(not clerk.inbox for clerk in self.clerks)

    @always_eventually
    def files_everything(self) -> bool:
        return all(not clerk.inbox for clerk in self.clerks)


class OrderlyClerk(Clerk):
    @action
    def file(self) -> None:
        require(len(self.inbox) > 0)
        first = min(note.log for note in self.inbox)
        self.inbox -= {Note(first)}
        self.filed[first] = self.id


class OrderlyOffice(Office):
    """The same without an argument."""

    clerks: Cluster[OrderlyClerk] = cluster(2)
