"""The encodings without bounds miss no step of the reference engine.

Boolean probes describe a state. For each transition between two descriptions, the solver must not refute that a step
of that kind leads from an arbitrary state with the first to one with the second.
"""

from __future__ import annotations

from random import Random

import pytest
from hypothesis import Phase, given
from hypothesis import strategies as st

from quorate.checker.engines.symbolic.code.properties import encode_property
from quorate.checker.engines.symbolic.context import EncodingContext
from quorate.checker.engines.symbolic.formulas.logic import iff
from quorate.checker.engines.symbolic.solving.induction import Induction
from quorate.checker.engines.symbolic.solving.queries import Sat, SolverBudget, solve
from quorate.checker.frontend import compile_model
from quorate.checker.semantics import Outcome, PropertyEvaluator, System

from ..examples import examples
from ..support.expression_models import load
from ..tiers import thin

SOURCE = """
from __future__ import annotations

from typing import Annotated

from quorate.models.language import *

Term = Annotated[int, Range(0, "terms")]
Log = Annotated[tuple[Term, ...], AtMost("entries")]


@message
class Copy:
    log: Log


@message
class Mark:
    term: Term


class Node(Process):
    term: Term = durable(0)
    log: Log = durable(())
    heard: frozenset[Ref[Node]] = volatile(frozenset())
    last: Map[Ref[Node], Term] = volatile(every(0))

    @action
    def grow(self) -> None:
        self.log += (self.term,)
        self.term += 1

    @action
    def share(self, to: Ref[Node]) -> None:
        RESET
        self.send(to, Copy(self.log[-2:]))

    @action
    def stream(self) -> None:
        for term in self.log[1:]:
            for peer in self.peers:
                self.send(peer, Mark(term))
        self.broadcast(Mark(0))

    @receive
    def on_copy(self, m: Copy) -> None:
        self.log = self.log[: min((i for i in range(len(m.log)) if m.log[i] > 0), default=0)] + m.log[1:]

    @receive
    def on_mark(self, m: Mark, sender: Ref[Node]) -> None:
        self.heard |= {sender}
        self.last |= {sender: m.term}


class Probed(Protocol):
    nodes: Cluster[Node] = cluster(2)
    terms: int = 3
    entries: int = 3
    crashes: int = 1
    duplicates: int = 1
    network = NETWORK
    faults = (Crash(times="crashes"),)
    total: Annotated[int, Range(0, "2 * entries")] = ghost(0)

    @history
    def count(self, before: Probed) -> None:
        self.total = sum(len(node.log) for node in self.nodes)
"""
PROBES = [
    "self.total > 0",
    "any(len(n.log) > 1 and n.log[-1] > n.log[0] for n in self.nodes)",
    "all(x == y for n in self.nodes for o in self.nodes for x, y in zip(n.log, o.log))",
    "any(n.is_quorum(n.heard | {n.id}) for n in self.nodes)",
    "any(n.last[o.id] > 0 for n in self.nodes for o in self.nodes)",
    "len(self.under_way(Copy)) > 0",
    "any(len(m.message.log) == 2 for m in self.under_way(Copy))",
    "any(m.sender == m.to for m in self.under_way(Copy))",
    "any(m.message.log == self.nodes[m.sender].log for m in self.under_way(Copy))",
    "any(m.message.term == 0 for m in self.under_way(Mark))",
    "any(m.message.term > 0 for m in self.under_way(Mark))",
]
ORDER_PROBES = [
    "len(self.under_way(Copy, skip=1)) > 0",
    "any(m.message.term == 0 for m in self.under_way(Mark, skip=1))",
    "len(self.under_way(Mark, skip=2)) > 0",
]
BOUNDS = frozenset({"terms", "entries", "crashes", "duplicates"})
CASES = {
    "fifo": ("Fifo(loses=True)", BOUNDS),
    "bag": ('Bag(duplicates="duplicates", loses=True)', BOUNDS),
    "set": ("MessageSet()", BOUNDS),
    "any-size": ("Bag(copies=1)", BOUNDS | {"nodes"}),
}


def probed_protocol(folder, network):
    is_fifo = network.startswith("Fifo")
    probes = PROBES + ORDER_PROBES * is_fifo
    text = SOURCE.replace("NETWORK", network).replace("RESET", "if self.term == 1: self.disconnect(to)" * is_fifo)
    text += "".join(
        f"\n    @lemma\n    def probe{i}(self) -> bool:\n        return {p}\n" for i, p in enumerate(probes)
    )
    return load(folder, text).Probed()


def described_transitions(protocol, names, rng):
    """Return the title and the false probes before and after each step of a random walk."""
    system = System(protocol)
    evaluator, found, state = PropertyEvaluator(system, names), {}, None
    for _ in range(16):
        steps = [(step, tried.state) for step, tried in system.attempts(state) if isinstance(tried, Outcome)]
        title = rng.choice(sorted({step.title for step, _ in steps}))
        after = rng.choice([after for step, after in steps if step.title == title])
        if state is not None:
            false = (frozenset(each.name for each in evaluator.broken(each_state)) for each_state in (state, after))
            found[(title.removesuffix(" (duplicate)"), *false)] = None
        state = after
    return list(found)


def describes(lemmas, state, false):
    encoded = {lemma.name: encode_property(lemma, state) for lemma in lemmas}
    return [f for name, each in encoded.items() for f in (iff(each.holds, name not in false), *each.facts)]


@thin(sample=2)
@pytest.mark.parametrize("case", CASES)
@given(seed=st.integers(0, 1000))
@examples(7, phases=[Phase.generate])
def test_no_reference_transition_is_refuted(case, seed, tmp_path_factory):
    network, free = CASES[case]
    protocol = probed_protocol(tmp_path_factory.mktemp("probed"), network)
    program = compile_model(protocol)
    # Naming the probes keeps the history method, which they read.
    induction = Induction(EncodingContext(program, dict(protocol.parameters), free), (), program.lemmas)
    start = induction.hypothesis()

    def answers(title, before, after):
        first = [*start.facts, *describes(program.lemmas, start.states[0], before)]
        for move in induction.kinds:
            if move.title == title and (taken := induction.encode_move(move)):
                formulas = [*first, taken.enabled, *taken.facts, *describes(program.lemmas, taken.state, after)]
                yield solve([formulas], SolverBudget(last=1)).sat

    transitions = described_transitions(protocol, [each.name for each in program.lemmas], Random(seed))
    for transition in transitions:
        assert any(answer is not Sat.UNSAT for answer in answers(*transition)), transition
    # The encoding is also precise enough to refute a step that the reference engine lacks.
    false = transitions[0][1]
    assert set(answers("nodes.grow", false, false ^ {"probe5"})) == {Sat.UNSAT}


TRAPS = """
from __future__ import annotations

from typing import Annotated

from quorate.models.language import *

Number = Annotated[int, Range(1, "top")]


@record
class Piece:
    length: Number


class Traps(Protocol):
    top: int = 2
    pieces: Annotated[tuple[Piece, ...], AtMost("top")] = shared(())
    numbers: frozenset[Number] = shared(frozenset())
    count: Annotated[int, Range(0, "top")] = ghost(0)

    @action
    def add(self, one: Number, other: Number) -> None:
        self.numbers |= {one, other}

    @history
    def recount(self, before: Traps) -> None:
        self.count = sum(1 for _ in self.numbers)

    @invariant
    def never_one(self) -> bool:
        return self.count != 1

    @invariant
    def has_first_piece(self) -> bool:
        return self.pieces[0].length > 0
"""


def test_range_checks_and_sums_are_not_simplified_too_far(tmp_path):
    """A field's bound is not that of a sequence's length, and equal items of a set count once."""
    protocol = load(tmp_path, TRAPS).Traps()
    program = compile_model(protocol)
    induction = Induction(
        EncodingContext(program, dict(protocol.parameters), frozenset({"top"})), (), program.invariants
    )
    never_one, has_first_piece = program.invariants
    (add,) = map(induction.encode_move, induction.kinds)
    for query in (induction.consecution(add, never_one), induction.implication(has_first_piece)):
        assert solve([query.formulas], SolverBudget(last=3)).sat is Sat.SAT
