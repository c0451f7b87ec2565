"""Small protocols with Byzantine processes, sync points, restart arguments and backups, and traces of them."""

from typing import Annotated

from quorate.checker.semantics import Interruption, Kind, Step, System
from quorate.models.language import (
    Bag,
    Byzantine,
    Cluster,
    Crash,
    MessageSet,
    Process,
    Protocol,
    Range,
    Ref,
    RestoredDisk,
    action,
    cluster,
    durable,
    heard,
    invariant,
    is_faulty,
    message,
    rank,
    receive,
    require,
    restart,
    sync,
    volatile,
)
from quorate.traces import Moment, Trace, explained, verify

Bit = Annotated[int, Range(0, 1)]
A, B, C = (Ref("nodes", index) for index in range(3))


@message
class Offer:
    value: Bit


@message
class Echo:
    value: Bit


class Echoer(Process):
    echoed: Bit | None = durable(None)
    decided: Bit | None = durable(None)

    def quorum(self) -> int:
        return 2

    @action
    def offer(self, value: Bit) -> None:
        self.broadcast(Offer(value))

    @receive
    def on_offer(self, m: Offer) -> None:
        require(self.echoed is None)
        self.echoed = m.value
        self.broadcast(Echo(m.value), to=Echoer)

    @action
    def decide(self, value: Bit) -> None:
        require(self.decided is None)
        require(len(heard(self, Echo(value))) >= self.quorum())
        self.decided = value


class Echoes(Protocol):
    """Two of three is no quorum against a Byzantine process."""

    nodes: Cluster[Echoer] = cluster(3)
    f: int = 1
    network = MessageSet()
    faults = (Byzantine(at_most="f", of=Echoer),)

    @invariant
    def agreement(self) -> bool:
        return len({node.decided for node in self.nodes if not is_faulty(node) and node.decided is not None}) <= 1


@message
class Ask:
    pass


@message
class Grant:
    pass


class Voter(Process):
    """It replies before its vote is on disk."""

    voted_for: Ref[Voter] | None = durable(None)
    wins: bool = durable(False)
    is_busy: bool = volatile(False)

    @action
    def ask(self) -> None:
        require(self.id != self.arbiter())
        self.send(self.arbiter(), Ask())

    def arbiter(self) -> Ref[Voter]:
        return min(self.members(Voter), key=rank)

    @receive
    def on_ask(self, m: Ask, sender: Ref[Voter]) -> None:
        require(self.voted_for is None)
        self.vote(sender)

    def vote(self, sender: Ref[Voter]) -> None:
        self.voted_for, self.is_busy = sender, True
        self.send(sender, Grant())
        sync(self)  # too late

    @receive
    def on_grant(self, m: Grant) -> None:
        self.wins = True


class Votes(Protocol):
    nodes: Cluster[Voter] = cluster(3)
    crashes: int = 1
    network = Bag(copies=1)
    faults = (Crash(times="crashes"),)

    @invariant
    def one_winner(self) -> bool:
        return sum(node.wins for node in self.nodes) <= 1


class CarefulVoter(Voter):
    def vote(self, sender: Ref[Voter]) -> None:
        self.voted_for, self.is_busy = sender, True
        sync(self)
        self.send(sender, Grant())


class AtomicVoter(Voter):
    def vote(self, sender: Ref[Voter]) -> None:
        self.voted_for, self.is_busy = sender, True
        self.send(sender, Grant())


AtomicVotes = Votes.with_process(AtomicVoter)


class RestoredVotes(Votes.with_process(CarefulVoter)):
    faults = (RestoredDisk(times="crashes", when="is_cold"),)

    def is_cold(self, node: Voter) -> bool:
        return True


Size = Annotated[int, Range(0, 2)]


class Writer(Process):
    size: Size = durable(0)
    committed: Size = durable(0)

    @action
    def append(self) -> None:
        require(self.size < 2)
        self.size += 1
        sync(self)
        self.committed = self.size

    @restart
    def recover(self, kept: Size) -> None:
        require(self.size - 1 <= kept <= self.size)
        self.size = kept


class Torn(Protocol):
    nodes: Cluster[Writer] = cluster(1)
    faults = (Crash(times=1),)

    @invariant
    def committed_is_stored(self) -> bool:
        return all(node.committed <= node.size for node in self.nodes)


def run(protocol, *wanted, faulty=(), violated=""):
    """Return the trace that takes, for each dict in `wanted`, the first step with those attributes."""
    system = System(protocol)
    step, outcome = next(each for each in system.initial() if each[0].faulty == set(faulty))
    moments = [Moment.of(step, outcome)]
    for attributes in wanted:
        fits = (each for each in system.successors(outcome.state) if _has(each[0], {"crash": None} | attributes))
        step, outcome = next(fits)
        moments.append(Moment.of(step, outcome))
    trace = Trace(system, tuple(moments), "invariant" if violated else "run", violated)
    verify(trace)
    return explained(trace)


def _has(step: Step, attributes) -> bool:
    known = step._asdict() | {"source": step.envelope and step.envelope.source}
    return all(known[name] == value for name, value in attributes.items())


def equivocation(protocol=None, faulty=(A,)):
    """Return the trace in which nodes[0] makes the other two decide differently."""
    offers = [{"process": node, "arguments": (Offer(value),), "source": A} for node, value in ((B, 0), (C, 1))]
    decisions = [{"name": "decide", "process": node, "arguments": (value,)} for node, value in ((B, 0), (C, 1))]
    return run(protocol or Echoes(), *offers, *decisions, faulty=faulty, violated="agreement")


def two_votes(*first_vote, protocol=None):
    """Return the trace in which nodes[0] votes for nodes[1] in the given steps, and then for nodes[2]."""
    first_vote = first_vote or [{"name": "on_ask", "crash": Interruption(1, 0)}]
    steps = [{"name": "ask", "process": B}, *first_vote, {"name": "on_grant"}]
    steps += [{"name": "ask", "process": C}, {"name": "on_ask"}, {"name": "on_grant"}]
    return run(protocol or Votes(), *steps, violated="one_winner")


def restored_vote():
    steps = {"kind": Kind.BACKUP, "process": A}, {"name": "on_ask"}, {"name": "restored_disk"}
    return two_votes(*steps, protocol=RestoredVotes())


def torn_tail():
    return run(Torn(), {"name": "append"}, {"name": "crash", "arguments": (0,)}, violated="committed_is_stored")
