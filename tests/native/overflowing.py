"""Models whose steps take a value out of its domain and are then pruned or disabled."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Annotated

from quorate.models.language import (
    AtMost,
    Bag,
    Cluster,
    Crash,
    Fifo,
    Map,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    assume,
    cluster,
    durable,
    eventually,
    every,
    invariant,
    message,
    receive,
    require,
    search_bound,
    shared,
    volatile,
)

Term = Annotated[int, Range(0, "terms")]
Log = Annotated[tuple[Term, ...], AtMost("entries")]


class Counting(Protocol):
    terms: int = search_bound(2)
    entries: int = 1
    term: Term = shared(0)

    @invariant
    def is_small(self) -> bool:  # pragma: no cover
        return self.term <= self.terms


class SetMember(Counting):
    seen: set[tuple[bool, Term]] = shared(set())

    @action
    def advance(self, flag: bool) -> None:
        self.term += 1
        self.seen.add((flag, self.term))


class MemberAlone(Counting):
    """Only the set exceeds a bound, and it is read before the step ends."""

    seen: frozenset[Term] = shared(frozenset())

    @action
    def add(self, term: Term) -> None:
        self.seen |= {term + 1}
        require(len(self.seen) <= 2)
        self.term = len(self.seen) % 2


class MemberFarOut(Counting):
    seen: set[Term] = shared(set())

    @action
    def leap(self, term: Term) -> None:
        self.seen.add(term * 3)


class MemberBelow(Counting):
    seen: set[Term] = shared(set())

    @action
    def retreat(self, term: Term) -> None:
        self.seen.add(term - 1)
        require(min(self.seen) >= 0)


class MemberRemovedAgain(Counting):
    seen: set[Term] = shared(set())

    @action
    def borrow(self, term: Term) -> None:
        self.seen.add(term + 1)
        self.term = len(self.seen) % 2
        self.seen.discard(self.terms + 1)


class TwoBoundsInOneSet(Counting):
    """The first name in sorted order is counted, whichever member exceeds it."""

    seen: set[tuple[Term, Annotated[int, Range(0, "entries")]]] = shared(set())

    @action
    def add(self, term: Term, both: bool) -> None:
        require(len(self.seen) < 2)
        self.seen |= {(term + 1, 0), (0, term if both else 0)}


class SequenceInSet(Counting):
    logs: set[Log] = shared({()})

    @action
    def extend(self, log: Log) -> None:
        require(log in self.logs)
        self.logs.add((*log, self.term))


class DictKey(Counting):
    votes: dict[Term, bool] = shared({})

    @action
    def vote(self, term: Term) -> None:
        self.votes[term + 1] = True
        self.term = len(self.votes) % 2

    @action
    def forget(self, term: Term) -> None:
        self.votes[term + 1] = False
        del self.votes[term + 1]


class MapKey(Counting):
    """The key would be a model error, but an earlier field prunes the step."""

    votes: Map[Term, frozenset[bool]] = shared(every(frozenset()))

    @action
    def advance(self, flag: bool) -> None:
        self.term += 1
        require(self.term not in self.votes or flag)
        self.votes[self.term] = frozenset()
        self.votes[self.term] |= {flag}
        require(self.term in self.votes and len(self.votes[self.term]) == 1)


class Length(Counting):
    log: Log = shared(())

    @action
    def append_three(self) -> None:
        self.log = (*self.log, 0, 1, 2)

    @action
    def append(self) -> None:
        self.log += (1,)


class LengthOfLocal(Counting):
    log: Log = shared(())

    @action
    def append(self, times: Term) -> None:
        log = self.log
        for term in range(times):
            log = (*log, term)
        self.log = log


class FilteredDict(Counting):
    votes: Map[bool, Term] = shared(every(0))

    @action
    def vote(self, flag: bool) -> None:
        self.votes[flag] += 1

    @action
    def count(self) -> None:
        cast = {flag: term for flag, term in self.votes.items() if term > 0}
        self.term = sum(cast.values()) - len(cast) + (cast[True] - 1 if True in cast else 0)


@dataclass(frozen=True)
class Entry:
    term: Term
    author: Ref[Peer]


@message
class Offer:
    terms: frozenset[Term]
    log: Log


class Peer(Process):
    entries: set[Entry] = durable(set())
    heard: dict[tuple[Ref[Peer], Term], Ref[Peer]] = volatile({})

    @action
    def offer(self, term: Term, is_long: bool) -> None:
        require(not self.entries)
        self.entries.add(Entry(term, self.id))
        self.broadcast(Offer(frozenset({term + 1}), (0, 0, 0) if is_long else ()))

    @receive
    def on_offer(self, m: Offer, sender: Ref[Peer]) -> None:
        self.heard[sender, max(m.terms) + len(self.entries)] = sender


class MessageField(Protocol):
    peers: Cluster[Peer] = cluster(2)
    terms: int = 2
    entries: int = 1
    messages: int = 2
    crashes: int = 1
    network = Bag(capacity="messages")
    faults = (Crash("crashes"),)

    @invariant
    def others_are_heard(self) -> bool:
        return all(sender != peer.id for peer in self.peers for sender in peer.heard.values())


OVERFLOWING = (*Counting.__subclasses__(), MessageField)


class TooFarOut(Counting):
    seen: set[Term] = shared(set())

    @action
    def leap(self, term: Term) -> None:
        self.seen.add(term * 100)  # far out


class Overflowing64Bits(Counting):
    @action
    def square(self, term: Term) -> None:
        large = term * 1_099_511_627_776
        self.term = large * large % 3  # too large


class MissingKey(Counting):
    votes: Map[Term, bool] = shared(every(False))

    @action
    def vote(self, term: Term) -> None:
        self.votes[term + 1] = True


class Talker(Process):
    @action
    def flood(self) -> None:
        for _ in range(20):
            self.broadcast(Offer(frozenset(), ()))

    @receive
    def on_offer(self, m: Offer) -> None:
        pass


class TooManyMessages(Counting):
    """The network declares no capacity, and an assumption discards the step that overflows its slots."""

    talkers: Cluster[Talker] = cluster(2)
    network = Fifo()

    @assume
    def is_silent(self) -> bool:
        return not self.under_way(Offer)

    @action
    def advance(self) -> None:
        self.term += 1


class Live(SetMember):
    @eventually
    def advances(self) -> bool:
        return self.term > 0
