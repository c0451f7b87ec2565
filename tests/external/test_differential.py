"""Generated models, wrapped as external nodes, must have the states and violations of a naive search of the model."""

import sys

from hypothesis import given
from hypothesis import strategies as st

from quorate.checker import Verdict, check
from quorate.checker.core import check_transition, failed_step
from quorate.checker.semantics import Outcome, PropertyEvaluator, StepFailed, System
from quorate.models.language import MessageSet, ModelError

from ..examples import examples
from ..fuzz.verdicts.models.generator import generate
from .wrapping import can_wrap, load, wrap

MAX_STATES = 400


def search(system):
    """Return the number of states and the violations, or None if the model fails or is too large."""
    evaluator, seen, broken, pending = PropertyEvaluator(system), set(), set(), [None]
    while pending and len(seen) <= MAX_STATES:
        before = pending.pop()
        for step, tried in system.attempts(before):
            findings = [failed_step(tried, before)] if isinstance(tried, StepFailed) else []
            if isinstance(tried, Outcome):
                findings = list(check_transition(system, evaluator, before, step, tried.state))
            if any(each.kind == "error" for each in findings):
                return None
            broken.update(each.name for each in findings)
            if isinstance(tried, Outcome) and tried.state not in seen and system.within(tried.state):
                seen.add(tried.state)
                pending.append(tried.state)
    if isinstance(type(system.protocol).network, MessageSet):
        seen = {state._replace(network=()) for state in seen}
    return None if pending else (len(seen), broken)


def compare(seed):
    """Assert that both sides agree on a generated model. Return its violations, or None if it cannot be compared."""
    source, names = generate(seed), (f"generated_{seed}", f"wrapped_{seed}")
    try:
        try:
            system = System(load(source, names[0]).Model())
        except ModelError:
            return None
        expected = search(system) if can_wrap(source, system) else None
        if expected is None or not expected[0]:
            return None
        result = check(wrap(source, system, names[1]), go_on=True, threads=1, exactly=True)
    finally:
        for name in names:
            sys.modules.pop(name, None)
    # A violation in a pruned step comes with a trace at raised bounds.
    given = system.protocol.parameters.items()
    beyond = {each.name for each in result.violations if not given <= each.trace.system.protocol.parameters.items()}
    assert (result.distinct_states, {each.name for each in result.violations}) == (expected[0], expected[1] | beyond)
    assert result.exhaustive
    assert (result.verdict is Verdict.VIOLATED) == bool(expected[1] | beyond)
    return expected[1]


@examples(30)
@given(st.integers(0, 10**9))
def test_generated_models_agree(seed):
    assert any(compare(each) is not None for each in range(seed, seed + 200))
