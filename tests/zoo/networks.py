"""One protocol on every kind of network, and messages that hold collections."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    AtMost,
    Bag,
    Cluster,
    Fifo,
    MessageSet,
    Network,
    Process,
    Protocol,
    Range,
    Ref,
    Symbol,
    action,
    cluster,
    durable,
    ghost,
    history,
    invariant,
    message,
    receive,
    record,
    require,
)

from .registry import expect_summary

Few = Annotated[int, Range(0, "top")]


@message
class Word:
    number: Few


class Speaker(Process):
    """Sends 1 and then 2, each once or twice."""

    said: Few = durable(0)

    @action
    def speak(self, twice: bool) -> None:
        require(self.said < 2)
        self.said += 1
        self.broadcast(Word(self.said), to=Listener)
        if twice:
            self.broadcast(Word(self.said), to=Listener)


class Listener(Process):
    heard: Annotated[tuple[Few, ...], AtMost("most")] = durable(())

    @receive
    def on_word(self, m: Word) -> None:
        self.heard += (m.number,)


@expect_summary(
    "20 states, 28 steps, most cuts 17, one_at_a_time after 2, in_order after 4, at_most_twice after 4, "
    "nothing_is_lost by induction"
)
class InSet(Protocol):
    """Messages stay in the network and can be received repeatedly."""

    speakers: Cluster[Speaker] = cluster(1)
    listeners: Cluster[Listener] = cluster(1)
    most: int = 3
    top: int = 2
    network: Network = MessageSet()

    @invariant
    def in_order(self) -> bool:
        return all(tuple(sorted(p.heard)) == p.heard for p in self.listeners)

    @invariant
    def at_most_twice(self) -> bool:
        return all(p.heard.count(1) < 3 for p in self.listeners)

    @invariant
    def nothing_is_lost(self) -> bool:
        said = sum(p.said for p in self.speakers)
        return bool(self.under_way(Word)) or all(len(p.heard) >= said for p in self.listeners)

    @invariant
    def one_at_a_time(self) -> bool:
        return len(self.under_way(Word)) < 2


@expect_summary(
    "42 states, 48 steps, most cuts 6, one_at_a_time after 2, in_order after 4, deadlock after 4, "
    "no symbolic result: ...Bag(duplicates=0, loses=False, copies=None, capacity=None)..."
)
class InBag(InSet):
    """An unbounded bag."""

    network: Network = Bag()


@expect_summary("8 states, 12 steps, one_at_a_time after 2, in_order after 4, deadlock after 4")
class Merged(InSet):
    """Equal messages are merged."""

    network: Network = Bag(copies=1)


@expect_summary(
    "111 states, 144 steps, most cuts 46, one_at_a_time after 2, in_order after 4, at_most_twice after 4, "
    "deadlock after 4"
)
class HeardAgain(InSet):
    """One duplicate delivery, and at most two copies of a message."""

    network: Network = Bag(copies=2, duplicates=1)


class Rereader(Listener):
    @receive(keeps=True)
    def on_word(self, m: Word) -> None:
        super().on_word(m)


@expect_summary(
    "20 states, 28 steps, most cuts 17, one_at_a_time after 2, in_order after 4, at_most_twice after 4, "
    "nothing_is_lost by induction"
)
class LeftThere(InSet):
    """With `keeps=True`, a bag has the state counts of a `MessageSet` and uses no duplicate."""

    listeners: Cluster[Rereader] = cluster(1)
    network: Network = Bag(copies=1, duplicates=1)


@expect_summary(
    "10 states, 13 steps, capacity cuts 2, nothing_is_lost after 2, deadlock after 4, one_at_a_time by induction"
)
class Lossy(InSet):
    network: Network = Bag(copies=1, capacity=1, loses=True)


@expect_summary("20 states, 25 steps, capacity cuts 1, most cuts 1, one_at_a_time after 2, deadlock after 4")
class InQueue(InSet):
    network: Network = Fifo(capacity=3)


@expect_summary(
    "20 states, 25 steps, capacity cuts 1, most cuts 1, one_at_a_time after 2, nothing_is_third after 2, "
    "deadlock after 4..."
)
class Behind(InQueue):
    """Properties about the messages that wait behind others."""

    @invariant
    def nothing_is_third(self) -> bool:
        return not self.under_way(Word, skip=2)

    @invariant
    def waiting_is_under_way(self) -> bool:
        return self.under_way(Word, skip=1) <= self.under_way(Word)


@expect_summary(
    "28 states, 48 steps, capacity cuts 4, most cuts 1, one_at_a_time after 2, nothing_is_lost after 2, "
    "deadlock after 3"
)
class Breaking(InSet):
    """Losing a message also loses the rest of its queue."""

    network: Network = Fifo(capacity=2, loses=True)


class Value(Symbol, size="values"):
    """Interchangeable."""


@record
class Vote:
    voter: Ref[Voter]
    value: Value


@message
class Ballots:
    """Holds a set of records and an optional set of identities."""

    votes: frozenset[Vote]
    others: frozenset[Ref[Voter]] | None


@message
class Thanks:
    """Holds a possibly empty sequence of tuples."""

    row: Annotated[tuple[tuple[Ref[Voter], Value | None], ...], AtMost(1)]


class Voter(Process):
    """Votes once and forwards the votes it has seen."""

    voted: bool = durable(False)
    seen: frozenset[Vote] = durable(frozenset())
    thanked: Ref[Voter] | None = durable(None)

    @action
    def vote(self, value: Value, quietly: bool) -> None:
        require(not self.voted)
        self.voted = True
        self.broadcast(Ballots(self.seen | {Vote(self.id, value)}, None if quietly else self.peers))

    @receive
    def on_ballots(self, m: Ballots, sender: Ref[Voter]) -> None:
        require(any(v.voter == sender for v in m.votes))
        self.seen |= m.votes
        if m.others is not None and self.id in m.others:
            self.send(sender, Thanks(((sender, None),) if len(m.votes) > 1 else ()))

    @receive
    def on_thanks(self, m: Thanks, sender: Ref[Voter]) -> None:
        self.thanked = sender if not m.row else m.row[0][0]


@expect_summary(
    "241 states (66 by symmetry), 333 steps, nobody_is_thanked after 3, no_agreement after 4, deadlock after 4"
)
class Poll(Protocol):
    voters: Cluster[Voter] = cluster(2)
    values: int = 2
    network: Network = Bag(copies=1, capacity=2)

    @invariant
    def no_agreement(self) -> bool:
        return all(len({v.value for v in p.seen}) == len(p.seen) for p in self.voters)

    @invariant
    def nobody_is_thanked(self) -> bool:
        return all(p.thanked is None for p in self.voters)


@expect_summary(
    "153 states (42 by symmetry), 173 steps, capacity cuts 32, nobody_is_thanked after 3, no_agreement after 4, "
    "deadlock after 4"
)
class PollInQueue(Poll):
    network: Network = Fifo(capacity=1)


@expect_summary(
    "6 states, 10 steps, most cuts 2, one_at_a_time after 2, one_word after 2, in_order by induction, "
    "at_most_twice by induction"
)
class Remembered(InSet):
    """The message history is part of the state."""

    network: Network = Bag(copies=1)
    most: int = 1
    turns: Annotated[int, Range(0, 9)] = ghost(0)

    @history
    def count(self, before: Remembered) -> None:
        self.turns = len(self.sent(Word))

    @invariant
    def one_word(self) -> bool:
        return self.turns < 2
