"""A BookKeeper ledger with changes of ensemble, and its recovery. An entry goes to two bookies and needs both.

The reader also holds the metadata, so it sees the writer's changes at once.

Source: https://github.com/apache/bookkeeper/issues/2615
"""

from __future__ import annotations

from typing import Annotated, Literal

from quorate.models.language import (
    AtMost,
    Cluster,
    MessageSet,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    from_client,
    heard,
    initial,
    invariant,
    is_down,
    message,
    receive,
    record,
    recovery_goal,
    require,
    timer,
)

Entry = Annotated[int, Range(0, "entries")]
Position = Annotated[int, Range(1, "entries + 1")]


@record
class Fragment:
    first: Position
    bookies: frozenset[Ref[Bookie]]


Fragments = Annotated[tuple[Fragment, ...], AtMost("fragments")]


@message
class Add:
    entry: Entry
    is_recovery: bool


@message
class Added:
    entry: Entry


@message
class Fence:
    pass


@message
class Fenced:
    confirmed: Entry


@message
class Read:
    entry: Position


@message
class Found:
    entry: Position
    exists: bool


@message
class Change:
    fragments: Fragments


@message
class Changed:
    fragments: Fragments


class Bookie(Process):
    stored: set[Entry] = durable(set())
    is_fenced: bool = durable(False)

    @receive
    def on_add(self, m: Add, sender: Ref[Writer | Reader]) -> None:
        if m.is_recovery or not self.is_fenced:
            self.stored.add(m.entry)
            self.send(sender, Added(m.entry))

    @receive
    def on_fence(self, m: Fence, sender: Ref[Reader]) -> None:
        self.is_fenced = True
        self.send(sender, Fenced(max(self.stored, default=1) - 1))  # an entry confirms the one before it

    @receive
    def on_read(self, m: Read, sender: Ref[Reader]) -> None:
        self.is_fenced = True
        self.send(sender, Found(m.entry, m.entry in self.stored))


class Writer(Process):
    fragments: Fragments = durable(())
    confirmed: Entry = durable(0)
    is_changing: bool = durable(False)

    @action
    @from_client
    def add(self) -> None:
        for bookie in self.fragments[-1].bookies:
            self.send(bookie, Add(self.confirmed + 1, False))

    @action
    def confirm(self) -> None:
        require(not self.is_changing and self.fragments[-1].bookies <= heard(self, Added(self.confirmed + 1)))
        self.confirmed += 1

    @action
    @timer
    def replace_bookie(self, old: Ref[Bookie], new: Ref[Bookie]) -> None:
        bookies = self.fragments[-1].bookies
        require(not self.is_changing and old in bookies and new not in bookies)
        self.is_changing = True
        self.broadcast(Change((*self.fragments, Fragment(self.confirmed + 1, bookies - {old} | {new}))), to=Reader)

    @receive
    def on_changed(self, m: Changed) -> None:
        if len(m.fragments) > len(self.fragments):
            self.fragments, self.is_changing = m.fragments, False


class Reader(Process):
    fragments: Fragments = durable(())
    phase: Literal["open", "fencing", "reading", "writing", "closed"] = durable("open")
    entry: Position = durable(1)
    targets: frozenset[Ref[Bookie]] = durable(frozenset())

    @receive
    def on_change(self, m: Change, sender: Ref[Writer]) -> None:
        if self.phase == "open" and len(m.fragments) > len(self.fragments):
            self.fragments = m.fragments
            self.send(sender, Changed(m.fragments))

    @action
    @timer
    def recover(self) -> None:
        """Start a recovery, or start again after a failed one."""
        require(self.phase != "closed")
        self.phase, self.entry, self.targets = "fencing", 1, self.fragments[-1].bookies
        for bookie in self.targets:
            self.send(bookie, Fence())

    @receive
    def on_fenced(self, m: Fenced) -> None:
        require(self.phase == "fencing")
        self.read(m.confirmed + 1)

    def read(self, entry: int) -> None:
        self.phase, self.entry = "reading", entry
        for bookie in [f for f in self.fragments if f.first <= entry][-1].bookies:
            self.send(bookie, Read(entry))

    @receive
    def on_found(self, m: Found) -> None:
        require(self.phase == "reading" and m.entry == self.entry)
        self.phase = "writing" if m.exists else "closed"
        if m.exists:
            for bookie in self.targets:
                self.send(bookie, Add(m.entry, True))

    @action
    def confirm(self) -> None:
        require(self.phase == "writing" and self.targets <= heard(self, Added(self.entry)))
        self.read(self.entry + 1)

    @action
    @timer
    def replace_bookie(self, old: Ref[Bookie], new: Ref[Bookie]) -> None:
        require(self.phase == "writing" and old in self.targets and new not in self.targets)
        require(self.entry >= self.fragments[-1].first)  # the metadata keeps its fragments in order
        self.targets = self.targets - {old} | {new}
        self.send(new, Add(self.entry, True))


class Ledger(Protocol):
    bookies: Cluster[Bookie] = cluster(3)
    writers: Cluster[Writer] = cluster(1)
    readers: Cluster[Reader] = cluster(1)
    entries: int = 2
    fragments: int = 2
    network = MessageSet()

    @initial
    def start(self, ensemble: frozenset[Ref[Bookie]]) -> None:
        require(len(ensemble) == 2)
        for writer in self.writers:
            writer.fragments = (Fragment(1, ensemble),)
        for reader in self.readers:
            reader.fragments = (Fragment(1, ensemble),)

    @invariant
    def nothing_lost(self) -> bool:
        """A closed ledger has every confirmed entry."""
        return all(w.confirmed < r.entry for w in self.writers for r in self.readers if r.phase == "closed")

    def has_reader(self) -> bool:
        return not any(is_down(reader) for reader in self.readers)

    @recovery_goal(when=has_reader, down=1)
    def closes(self) -> bool:
        """The reader can close the ledger."""
        return all(reader.phase == "closed" for reader in self.readers)
