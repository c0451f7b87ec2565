"""A step that is encoded without any bound has the outcome that the reference engine gives it in sampled states.

The solver is asked alone, since the searches around a proof would hide a fault of the encoding.
"""

from collections import Counter
from random import Random

import pytest

from quorate.checker.engines.symbolic.context import EncodingContext
from quorate.checker.engines.symbolic.crosschecks.matching import StateMatcher
from quorate.checker.engines.symbolic.crosschecks.pinning import PinnedState
from quorate.checker.engines.symbolic.formulas.algebra import equal
from quorate.checker.engines.symbolic.formulas.lifting import lift
from quorate.checker.engines.symbolic.formulas.logic import conj, disj, neg
from quorate.checker.engines.symbolic.solving.induction import Induction
from quorate.checker.engines.symbolic.solving.queries import Sat
from quorate.checker.frontend import compile_model
from quorate.models.language import ModelError
from quorate.models.semantics import Outcome, StepFailed, System

from ....codegen.lower.harness import load
from ....tiers import thin
from .generator import generate

OUTPUTS = ("flag", "out", "copy")
SIZES = [{"nodes": 2}, {"nodes": 3}, {"nodes": 4}]


def sample_states(model, random, count):
    """Yield states at several sizes. The bounds are so high that they prune no step."""
    for _ in range(count):
        system = System(model(top=8, length=12, **random.choice(SIZES)))
        ((_, tried),) = system.attempts(None)
        for _ in range(random.randint(2, 10)):
            steps = [tried for step, tried in system.attempts(tried.state) if is_small(step, tried, system)]
            tried = random.choice(steps)
        yield system, tried.state


def is_small(step, tried, system):
    if step.name == "step" or not isinstance(tried, Outcome):
        return False
    values = fields_of(system, tried.state)
    return max(step.arguments) <= 2 and max(len(values["log"]), len(values["other"])) <= 3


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
    """Count the comparisons in which the outcome is the only one, and those that leave it open."""
    model = load(folder, source).Model
    try:
        induction, taken = encode(model)
    except ModelError:
        return Counter(refused=1)
    if taken.weakened:
        return Counter(refused=1)
    counts = Counter(encoded=1)
    start = induction.hypothesis()
    for system, state in sample_states(model, Random(source), states):
        expected = describe_outcome(induction, taken, system, state)
        if expected is None:
            continue
        matcher = StateMatcher(induction.context, system, known={})
        pinned = PinnedState(matcher, [*map(matcher.grounded, start.facts), *matcher.state(start.states[0], state)])
        # `any` and `all` count the errors of items that Python skips. A failure blocks a proof, so that is sound.
        answer = pinned.admits([*taken.facts, disj(expected, taken.failed)])
        assert answer is not Sat.UNSAT, f"the encoding lacks the outcome in {state}\n{source}"
        is_exact = pinned.admits([*taken.facts, neg(expected)]) is Sat.UNSAT
        counts["exact" if is_exact and answer is Sat.SAT else "open"] += 1
    return counts


@thin("0")
@pytest.mark.parametrize("start", range(0, 600, 30))
def test_a_generated_step_has_the_outcome_of_the_reference_engine(tmp_path, start):
    counts = sum((judge(generate(seed), tmp_path) for seed in range(start, start + 30)), Counter())
    print(counts)
    assert counts["encoded"] >= 15
    assert counts["exact"] >= 3 * counts["open"]
