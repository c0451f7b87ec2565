"""A step that is encoded without any bound has the outcome that the reference engine gives it in sampled states.

The solver is asked alone, since the searches around a proof would hide a fault of the encoding.
"""

from collections import Counter
from dataclasses import replace
from random import Random

import pytest

from quorate.checker import ir
from quorate.checker.engines.symbolic.code import collections, frame, leaving, statements
from quorate.checker.engines.symbolic.context import EncodingContext
from quorate.checker.engines.symbolic.crosschecks import pinning
from quorate.checker.engines.symbolic.crosschecks.matching import StateMatcher
from quorate.checker.engines.symbolic.crosschecks.pinning import PinnedState
from quorate.checker.engines.symbolic.formulas.algebra import equal
from quorate.checker.engines.symbolic.formulas.lifting import lift
from quorate.checker.engines.symbolic.formulas.logic import conj, disj, neg
from quorate.checker.engines.symbolic.solving.induction import Induction
from quorate.checker.engines.symbolic.solving.queries import Sat
from quorate.checker.frontend import compile_model
from quorate.checker.semantics import Outcome, StepFailed, System
from quorate.models.language import ModelError

from ....codegen.lower.harness import load
from ....tiers import thin
from .generator import ONLY_STEPS, generate, with_step

OUTPUTS = ("flag", "out", "copy")
SIZES = [{"nodes": 2}, {"nodes": 3}, {"nodes": 4}]


def sample_states(model, random, count):
    """Yield states at several sizes. The bounds are so high that they prune no step."""
    for _ in range(count):
        system = System(model(top=16, length=16, **random.choice(SIZES)))
        ((_, tried),) = system.attempts(None)
        for name in ["fill"] * random.randint(0, 7) + ["change"] * 3:
            steps = [after for step, after in system.attempts(tried.state) if is_small(step, name)]
            tried = random.choice(steps)
        yield system, tried.state


def is_small(step, name):
    return step.name == name and max(step.arguments) <= 2


def fields_of(system, state):
    return dict(zip((field.name for field in system.shape.fields), state.shared, strict=True))


def encode(model):
    """Return the induction and its step. Raises: `ModelError` if the frontend or the encoding refuses it."""
    protocol = model()
    free = frozenset({"top", "length", "nodes"})
    induction = Induction(EncodingContext(compile_model(protocol), dict(protocol.parameters), free, failures=True), ())
    move = next(move for move in induction.kinds if move.title == "step")
    return induction, move.take(induction.hypothesis().states[0], "")


def describe_outcome(induction, taken, system, state):
    """Return the formula for what the reference engine does, or None if a bound prunes the step."""
    outcome = next((tried for step, tried in system.attempts(state) if step.name == "step"), None)
    if isinstance(outcome, StepFailed):
        return taken.failed
    if not isinstance(outcome, Outcome):
        return conj(neg(taken.enabled), neg(taken.failed)) if outcome is None else None
    context = induction.context
    values = fields_of(system, outcome.state)
    outputs = [field for field in context.program.shared if field.name in OUTPUTS]
    same = (equal(taken.state.shared[f.name], lift(context, f.type, values[f.name])) for f in outputs)
    return conj(taken.enabled, *same)


def judge(source, folder, states=4):
    """Count the comparisons in which the outcome is the only one, those that allow another, and the rest."""
    model = load(folder, source).Model
    try:
        induction, taken = encode(model)
    except ModelError:
        return Counter(refused=1)
    if taken.weakened:
        return Counter(refused=1)
    counts = Counter(encoded=1)
    start = induction.hypothesis()
    # `any` and `all` count the errors of items that Python skips. A failure blocks a proof, so that is sound.
    has_quantifier = "any(" in source or "all(" in source
    for system, state in sample_states(model, Random(source), states):
        expected = describe_outcome(induction, taken, system, state)
        if expected is None:
            continue
        matcher = StateMatcher(induction.context, system, known={})
        pinned = PinnedState(matcher, [*map(matcher.grounded, start.facts), *matcher.state(start.states[0], state)])
        answer = pinned.admits([*taken.facts, disj(expected, has_quantifier and taken.failed)])
        assert answer is not Sat.UNSAT, f"the encoding lacks the outcome in {state}\n{source}"
        other = pinned.admits([*taken.facts, neg(expected)])
        if Sat.UNKNOWN in (answer, other):
            counts["undecided"] += 1
        else:
            counts["exact" if other is Sat.UNSAT else "open"] += 1
    return counts


@thin("0")
@pytest.mark.parametrize("start", range(0, 600, 30))
def test_a_generated_step_has_the_outcome_of_the_reference_engine(tmp_path, start):
    counts = sum((judge(generate(seed), tmp_path) for seed in range(start, start + 30)), Counter())
    assert counts["encoded"] >= 15
    assert counts["exact"] >= 10 * (counts["open"] + counts["undecided"])


@thin("0")
@pytest.mark.parametrize("start", range(0, 120, 10))
def test_only_has_the_outcome_of_the_reference_engine(tmp_path, monkeypatch, start):
    monkeypatch.setattr(pinning, "RLIMIT", 4 * pinning.RLIMIT)  # nested filters are undecided with less
    counts = sum((judge(generate(seed, ONLY_STEPS), tmp_path) for seed in range(start, start + 10)), Counter())
    assert counts["encoded"] >= 4
    assert counts["exact"] >= 10 * (counts["open"] + counts["undecided"])


def ignore_bound_variables(patch):
    skolem = frame.SymbolicFrame.skolem
    patch.setattr(frame.SymbolicFrame, "skolem", lambda f, *more: skolem(replace(f, variables=()), *more))


def ignore_open_frames(patch):
    skolem = frame.SymbolicFrame.skolem
    patch.setattr(frame.SymbolicFrame, "skolem", lambda f, *more: skolem(replace(f, is_open=False), *more))


def count_values(patch):
    count = collections.count_items

    def by_value(context, generate):
        return count(context, lambda: [replace(element, key=element.item) for element in generate()])

    patch.setattr(collections, "count_items", by_value)


def overlook_continue(patch):
    may_jump = leaving._may_jump
    patch.setattr(leaving, "_may_jump", lambda body, kind: kind is not ir.Continue and may_jump(body, kind))


def overlook_assignments(patch):
    patch.setattr(statements, "_is_same", lambda before, after: True)


TRAPS = {
    ignore_bound_variables: "self.copy = [len([y for y in self.log if y < x]) for x in self.log]",
    ignore_open_frames: "kept = {x for x in self.seen if next((y for y in self.other if y >= x), 0) == x}\n"
    "self.flag = kept == self.seen",
    count_values: "self.flag = len([min(x, 0) for x in self.seen]) <= 1",
    overlook_continue: "for x in self.log:\n    if x < 2:\n        continue\n    self.out = x\n    break",
    overlook_assignments: "for x in self.log:\n    self.out = max(self.out, 1)\n    if x > 5:\n        break",
}


@thin("overlook_*")
@pytest.mark.parametrize("plant", TRAPS, ids=lambda plant: plant.__name__)
def test_the_fuzzer_notices_a_planted_fault(tmp_path, monkeypatch, plant):
    source = with_step(TRAPS[plant])
    # Which queries exceed the solver's limit depends on the terms that earlier tests have made.
    assert not judge(source, tmp_path, states=12)["open"]
    plant(monkeypatch)
    with pytest.raises(AssertionError, match="lacks the outcome"):
        judge(source, tmp_path, states=12)


REFUSED = [
    "self.copy = [node.level for node in self.nodes]",
    "self.copy = [y for x in self.log for y in self.other]",
    "self.out = [node.level for node in self.nodes][0]",
    "self.flag = [node.level for node in self.nodes] == self.log",
    "self.flag = self.log < [node.level for node in self.nodes]",
    "self.flag = len([self.n, *(x for x in self.seen)]) <= 1",
    "self.flag = sum(x > y for x in self.log for y in self.log) == 1",
    "self.flag = sum(node.level for node in self.nodes) <= 1",
    "self.flag = sum(node.is_on for node in self.nodes) > self.n",
    "self.flag = sum(x > 0 for x in self.log) > len(self.nodes) // 2",
    "self.marks = Map({k: len([x for x in self.log if x == k]) for k in self.marks})",
    "for x in self.log:\n    require(x > 0)\n    if x > 1:\n        break",
]


@pytest.mark.parametrize("body", REFUSED)
def test_a_step_without_an_exact_encoding_is_refused(tmp_path, body):
    with pytest.raises(ModelError) as raised:
        encode(load(tmp_path, with_step(body)).Model)
    assert raised.value.code == "no-symbolic-meaning"


COMPREHENSIONS = [
    "self.copy = [x + 1 for x in SOURCE if x > 0]",
    "self.flag = any(x > 0 for x in [y for y in set(SOURCE)])",
    "self.flag = sum(x > 0 for x in SOURCE) == 2",
    "self.seen = {x for x in set(SOURCE) if x > 0}",
    "self.seen = {x + 1 for x in SOURCE}",
    "self.marks = Map({k: x for k, x in (self.marks if SOURCE else self.marks).items()})",
]


@pytest.mark.parametrize("body", COMPREHENSIONS)
def test_the_source_of_a_comprehension_is_evaluated_once(tmp_path, monkeypatch, body):
    model = load(tmp_path, with_step(body.replace("SOURCE", "self.other[1:]"))).Model
    value = frame.SymbolicFrame.value
    evaluated = []

    def record(f, expr):
        evaluated.append(expr)
        return value(f, expr)

    induction, _ = encode(model)
    monkeypatch.setattr(frame.SymbolicFrame, "value", record)
    next(move for move in induction.kinds if move.title == "step").take(induction.hypothesis().states[0], "again")
    assert sum(isinstance(expr, ir.Slice) for expr in evaluated) == 1
