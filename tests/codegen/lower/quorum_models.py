"""Small models with `heard`, Byzantine processes and disk faults, for comparing the engines."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    AtMost,
    Bag,
    Byzantine,
    Cluster,
    Crash,
    Faults,
    Fifo,
    LostDisk,
    MessageSet,
    Network,
    Partition,
    Process,
    Protocol,
    Range,
    Ref,
    RestoredDisk,
    Symbol,
    action,
    between_crashes,
    cluster,
    design_rule,
    durable,
    heard,
    invariant,
    is_faulty,
    message,
    receive,
    require,
    restart,
    step_invariant,
    sync,
    volatile,
)

Round = Annotated[int, Range(0, "rounds - 1")]
AnyRound = Annotated[int, Range(-1, "rounds")]


class Value(Symbol, size="values"):
    """A proposed value."""


@message
class Ballot:
    round: Round
    value: Value | None


@message(signed=True)
class Seal:
    round: Round


@message
class Offer:
    round: Round
    value: Value


class Voter(Process):
    round: Round = durable(0)
    voted: bool = durable(False)
    decision: Value | None = durable(None)

    def cast(self, m: Ballot) -> None:
        self.broadcast(m, to=Voter)

    def seal(self) -> None:
        self.broadcast(Seal(self.round))

    @action
    def offer(self, value: Value) -> None:
        require(not self.voted)
        self.broadcast(Offer(self.round, value))

    @receive
    def on_offer(self, m: Offer, sender: Ref[Voter]) -> None:
        require(m.round == self.round and not self.voted)
        require(m.round == 0 or sender in heard(self, Seal(m.round - 1)))
        self.voted = True
        self.cast(Ballot(m.round, m.value))

    @action
    def advance(self) -> None:
        require(len(heard(self, Ballot, where=lambda m: m.round == self.round)) >= 2)
        self.seal()
        self.round, self.voted = self.round + 1, False

    @action
    def decide(self, round: AnyRound, value: Value) -> None:
        require(self.decision is None and len(heard(self, Ballot(round, value))) >= 2)
        self.decision = value


class Voting(Protocol):
    """Every message is a broadcast. Two votes of three are too few against a liar."""

    voters: Cluster[Voter] = cluster(3)
    rounds: int = 2
    values: int = 2
    f: int = 1

    network: Network = MessageSet()
    faults: Faults = (Byzantine(at_most="f"),)

    @invariant
    def agreement(self) -> bool:
        return len({v.decision for v in self.voters if not is_faulty(v)} - {None}) <= 1

    @invariant
    def only_voters_vote(self) -> bool:
        return all(self.voters[each.to].round >= 0 for each in self.sent(Ballot, correct_only=True))


class Whisperer(Voter):
    """A voter that tells only some processes, so that no copies share a bit."""

    def cast(self, m: Ballot) -> None:
        self.send(self.id, m)
        self.broadcast(m)

    def seal(self) -> None:
        self.send(self.id, Seal(self.round))


class Whispering(Voting):
    voters: Cluster[Whisperer] = cluster(3)
    faults: Faults = (Byzantine(at_most="f"), Partition(), Crash(stays_down=True))


@message
class Report:
    log: Annotated[tuple[Round, ...], AtMost("rounds")]
    seen: frozenset[Round]
    about: Ref[Reporter]


class Reporter(Process):
    log: Annotated[tuple[Round, ...], AtMost("rounds")] = durable(())

    @action
    def report(self, round: Round) -> None:
        self.log = (*self.log, round)
        self.broadcast(Report(self.log, frozenset(self.log), self.id), to=Judge)


class Judge(Process):
    ruling: Annotated[int, Range(0, 3)] = durable(0)

    @action
    def exact(self, round: Round, length: Annotated[int, Range(0, 3)], about: Ref[Reporter]) -> None:
        require(about in heard(self, Report((round,) * length, frozenset({round}), about)))
        self.ruling = 1

    @action
    def some(self, least: Annotated[int, Range(0, 3)], round: Round) -> None:
        senders = heard(self, Report, where=lambda m: len(m.log) >= least and round in m.seen)
        require(sum(1 for _ in senders) >= 2)
        self.ruling = 2

    @action
    def anything(self) -> None:
        require(all(each in heard(self, Report) for each in self.members(Reporter)))
        self.ruling = 3


class Reporting(Protocol):
    """Messages with sequences, sets and identities. With three rounds they need slots."""

    judges: Cluster[Judge] = cluster(1)
    reporters: Cluster[Reporter] = cluster(2)
    rounds: int = 2

    network: Network = MessageSet()
    faults: Faults = (Byzantine(at_most=1, of=Reporter),)


@message
class Write:
    round: Round


@message
class Rumour:
    """No correct process sends it."""

    rounds: frozenset[Round]


class Replica(Process):
    round: Round = durable(0)
    log: Annotated[tuple[Round, ...], AtMost(2)] = durable(())
    busy: bool = volatile(False)

    @action
    def write(self, round: Round) -> None:
        require(not self.busy)
        self.busy = True
        self.broadcast(Write(round))
        sync(self)

    @receive
    def on_write(self, m: Write, sender: Ref[Replica]) -> None:
        if m.round >= self.round and len(self.log) < 2:
            self.round = m.round + len(self.log)
            sync(self)
            self.log = (*self.log, m.round)
            self.send(sender, Write(0))

    @receive
    def on_rumour(self, m: Rumour) -> None:
        require(len(m.rounds) == 1)
        for round in sorted(m.rounds):
            self.round = round
            sync(self)

    @restart
    def recover(self, kept: Round) -> None:
        require(kept <= len(self.log))
        self.log = self.log[: len(self.log) - kept]


class Storage(Protocol):
    replicas: Cluster[Replica] = cluster(2)
    rounds: int = 2
    crashes: int = 1

    network: Network = Bag(capacity=2, duplicates=1)
    faults: Faults = (Crash(times="crashes"), Crash(stays_down=True))

    def is_spare(self, replica: Replica) -> bool:
        return any(other.round >= replica.round for other in self.replicas if other.id != replica.id)

    @step_invariant
    @design_rule
    def rounds_rise(self, after: Storage) -> bool:
        return all(after.replicas[each.id].round >= each.round for each in self.replicas)

    @step_invariant
    @between_crashes
    def logs_grow(self, after: Storage) -> bool:
        return all(len(after.replicas[each.id].log) >= len(each.log) for each in self.replicas)


class LyingBag(Storage):
    faults: Faults = (Byzantine(), Crash(times="crashes"), Partition())


class LyingQueues(LyingBag):
    network: Network = Fifo(capacity=1, loses=True)


class LyingSet(LyingBag):
    network: Network = MessageSet()


class Operated(Storage):
    faults: Faults = (RestoredDisk(when="is_spare"), LostDisk(when="is_spare"), Crash(when="is_spare"))


class Straight(Replica):
    """It has no sync point in a loop, and keeps a message after reading it."""

    @receive(keeps=True)
    def on_rumour(self, m: Rumour) -> None:
        self.log = ()
        sync(self)
        self.round = len(m.rounds)

    @action
    def gossip(self) -> None:
        require(self.round == 1)
        self.broadcast(Rumour(frozenset()))


class Hasty(Straight):
    """It fails after a sync point, so its step has no variant that ends."""

    @receive
    def on_rumour(self, m: Rumour) -> None:
        self.log = ()
        sync(self)
        assert self.round == 0


class StraightBag(Storage):
    replicas: Cluster[Straight] = cluster(2)


class StraightQueues(StraightBag):
    replicas: Cluster[Hasty] = cluster(2)
    network: Network = Fifo(capacity=1, loses=True)
    faults: Faults = (LostDisk(), Crash(times="crashes"))


class Wiped(Storage):
    faults: Faults = (LostDisk(),)
