"""Faults that affect only the unbounded encoding are stopped by the search at raised bounds, or by its samples."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker import ModelFailed, ProofOutcome, SelfCheckFailed, ir, prove
from quorate.checker.engines.symbolic.code.frame import SymbolicFrame
from quorate.checker.engines.symbolic.code.properties import EncodedProperty
from quorate.checker.engines.symbolic.crosschecks import pinning
from quorate.checker.engines.symbolic.crosschecks import unbounded as unbounded_check
from quorate.checker.engines.symbolic.formulas import quorums
from quorate.checker.engines.symbolic.solving import induction
from quorate.checker.engines.symbolic.system.moves import TransitionRelation
from quorate.models.language import (
    Bag,
    Cluster,
    Crash,
    Fifo,
    MessageSet,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    ghost,
    history,
    invariant,
    lemma,
    message,
    proof_of,
    receive,
    require,
    shared,
    step_invariant,
    volatile,
)
from quorate.traces import verify

Read = Annotated[int, Range(0, "reads")]
Write = Annotated[int, Range(0, "writes")]


class Tickets(Protocol):
    writes: int = 1
    issued: Write = shared(0)
    served: Write = shared(0)

    @action
    def issue(self) -> None:
        self.issued += 1

    @action
    def serve(self) -> None:
        require(self.served < self.issued)
        self.served += 1

    @invariant
    def safe(self) -> bool:
        return self.served <= self.issued


def threshold(at):
    class Skips(Tickets):
        @action
        def slip(self) -> None:
            require(self.issued == at)
            self.issued = 0

    return Skips


class Overtakes(Protocol):
    """Unsafe only if there can be more reads than writes, which raising both bounds never allows."""

    reads: int = 1
    writes: int = 1
    done: Read = shared(0)
    broken: bool = shared(False)

    @action
    def read(self) -> None:
        self.done += 1

    @action
    def slip(self) -> None:
        require(self.done > self.writes)
        self.broken = True

    @invariant
    def safe(self) -> bool:
        return not self.broken


class Voter(Process):
    voted: bool = durable(False)

    @action
    def vote(self) -> None:
        self.voted = True


class Crowd(Protocol):
    voters: Cluster[Voter] = cluster(1)
    broken: bool = shared(False)

    @action
    def slip(self) -> None:
        require(any(a.voted and b.voted and a.id != b.id for a in self.voters for b in self.voters))
        self.broken = True

    @invariant
    def safe(self) -> bool:
        return not self.broken


class Raises(Tickets):
    @action
    def slip(self) -> None:
        require(self.issued == 2)
        self.served = (0, 0)[self.issued]


class Deep(Tickets):
    """A branch that no short search reaches."""

    clock: Annotated[int, Range(0, 99)] = shared(0)

    @action
    def jump(self) -> None:
        if self.clock == 98:
            self.clock = 77


def proof(protocol, **options):
    return prove(protocol, jobs=1, **{"infer": False, **options})


def drop_step(monkeypatch, title):
    every = TransitionRelation.all

    def without(self, representative=False):
        return (move for move in every(self, representative) if not (self.context.free and move.title == title))

    monkeypatch.setattr(TransitionRelation, "all", without)


def change_literal(monkeypatch, value):
    translate = SymbolicFrame.value

    def wrongly(self, expr):
        hit = self.context.free and isinstance(expr, ir.Literal) and expr.value == value
        return translate(self, ir.Literal(expr.place, expr.type, value + 1) if hit else expr)

    monkeypatch.setattr(SymbolicFrame, "value", wrongly)


def change_properties(monkeypatch, change):
    encode = induction.encode_property

    def wrongly(property_, *states):
        return change(encode(property_, *states)) if states[0].context.free else encode(property_, *states)

    for module in (induction, unbounded_check):
        monkeypatch.setattr(module, "encode_property", wrongly)


VIOLATIONS = {
    "by-one": (threshold(2), {}, {"writes": 2}),
    "by-eight": (threshold(9), {}, {"writes": 9}),
    "named": (threshold(3), {"invariants": ["safe"], "unbounded": ["writes"]}, {"writes": 3}),
    "k-induction": (threshold(3), {"k": 2}, {"writes": 3}),
    "one-bound": (Overtakes, {"unbounded": ["reads", "writes"]}, {"reads": 2}),
    "any-size": (Crowd, {"any": ["voters"]}, {"voters": 2}),
}


@pytest.mark.parametrize("case", VIOLATIONS)
def test_violation_above_the_bounds_overrules_the_solver(case, monkeypatch):
    model, options, needed = VIOLATIONS[case]
    drop_step(monkeypatch, "slip")
    found = proof(model(), **options)
    assert found.outcome is ProofOutcome.VIOLATED
    assert not found.failures
    assert needed.items() <= found.violation.trace.system.protocol.parameters.items()
    verify(found.violation.trace)


def test_search_after_a_failed_induction_also_raises_one_bound():
    found = proof(Overtakes(), unbounded=["reads", "writes"])
    assert found.failures
    assert found.violation.takes == {"reads": 2}


def test_failing_step_above_the_bounds_overrules_the_solver(monkeypatch):
    drop_step(monkeypatch, "slip")
    with pytest.raises(ModelFailed):
        proof(Raises())


FAULTS = {
    "step": lambda patch: drop_step(patch, "serve"),
    "deep-branch": lambda patch: change_literal(patch, 77),
    "axiom": lambda patch: patch.setattr(quorums, "axioms", lambda context: [not context.free]),
    "hypothesis": lambda patch: change_properties(patch, lambda found: EncodedProperty(found.holds, [False])),
    "property": lambda patch: change_properties(patch, lambda found: EncodedProperty(True)),
}


@pytest.mark.parametrize("fault", FAULTS)
def test_fault_without_a_violation_fails_the_self_check(fault, monkeypatch):
    FAULTS[fault](monkeypatch)
    with pytest.raises(SelfCheckFailed):
        proof(Deep() if fault == "deep-branch" else Tickets())


def test_undecided_comparisons_are_counted(monkeypatch):
    monkeypatch.setattr(pinning, "RLIMIT", 1)
    checks = proof(Tickets()).unbounded_check
    assert checks.undecided > 0
    assert checks.transitions == 0


def test_bounded_proof_needs_no_such_check():
    found = proof(Tickets(writes=2))
    assert (found.outcome, found.unbounded_check) == (ProofOutcome.PROVED, None)


@message
class Note:
    number: Write


class Peer(Process):
    count: Write = durable(0)
    heard: frozenset[tuple[Ref[Peer], Write]] = volatile(frozenset())

    @action
    def tell(self) -> None:
        self.count += 1
        self.broadcast(Note(self.count))

    @receive
    def on_note(self, m: Note, sender: Ref[Peer]) -> None:
        self.heard |= {(sender, m.number)}


class Gossip(Protocol):
    writes: int = 1
    crashes: int = 0
    peers: Cluster[Peer] = cluster(2)
    network = MessageSet()
    faults = (Crash(times="crashes"),)

    @invariant
    def safe(self) -> bool:
        return all(number <= self.peers[sender].count for peer in self.peers for sender, number in peer.heard)

    @lemma
    def notes_are_old(self) -> bool:
        return all(m.message.number <= self.peers[m.sender].count for m in self.under_way(Note))

    @step_invariant
    def counts_grow(self, after: Gossip) -> bool:
        return all(peer.count <= after.peers[peer.id].count for peer in self.peers)


class OverQueues(Gossip):
    network = Fifo(loses=True)


class OverBag(Gossip):
    network = Bag(copies=2, duplicates=1, loses=True)


class Audited(Tickets):
    pass


@proof_of("safe")
class Audit(Audited):
    seen: Write = ghost(0)

    @history
    def watch(self, before: Audited) -> None:
        self.seen = self.served

    @lemma
    def seen_is_served(self) -> bool:
        return self.seen == self.served


CORRECT = {
    "plain": (Tickets, {}),
    "ghosts": (Audited, {}),
    "fifo": (OverQueues, {}),
    "bag": (OverBag, {"k": 2}),
    "any-size": (Gossip, {"any": ["peers"]}),
}


@pytest.mark.parametrize("case", CORRECT)
def test_correct_encoding_admits_every_sample(case):
    model, options = CORRECT[case]
    found = proof(model(), **options)
    checks = found.unbounded_check
    assert (found.outcome, checks.undecided) == (ProofOutcome.PROVED, 0)
    assert min(checks.instances, checks.searched_states, checks.states, checks.transitions) >= 2
