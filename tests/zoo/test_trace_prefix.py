"""Searches that start at the end of a trace prefix."""

from __future__ import annotations

import re
from random import Random
from typing import Any

import pytest

from quorate.checker import Limits, Verdict, check_for, shrink, simulate
from quorate.checker import check as check_once
from quorate.checker.core import TracePrefix
from quorate.checker.semantics import Outcome, PropertyEvaluator, State, System
from quorate.checker.strategies.problem import compile_problem
from quorate.models.classic.die_hard import DieHard
from quorate.models.language import Protocol
from quorate.models.raft import Raft
from quorate.models.two_phase_commit import TwoPhaseCommit
from quorate.traces import ASSUMED, Moment, Replay, Trace, TraceError, open_recording, replay, write

from ..language.errors import raises_code
from ..strategies.models import Climb, Ladders
from ..tiers import thin
from .agreement import check
from .faults import Checked, Reboots, Replaced
from .networks import Breaking, HeardAgain
from .properties import Fenced

BUDGET_SECONDS = 600.0
"""A time budget, in seconds, that no search here reaches."""

MODELS = (Breaking(), DieHard(), HeardAgain(), Reboots(), Replaced(), Raft(terms=1), TwoPhaseCommit())


def random_trace(model: Protocol, steps: int, seed: int = 0) -> Trace:
    """Return a random trace of up to `steps` steps."""
    system, random, moments = System(model), Random(seed), list[Moment]()
    while len(moments) <= steps:
        before = moments[-1].state if moments else None
        tried = [(step, end) for step, end in system.attempts(before) if isinstance(end, Outcome)]
        further = [(step, end) for step, end in tried if end.state != before and system.within(end.state)]
        if not further:
            break
        step, end = random.choice(further)
        moments.append(Moment(step, end.sent, end.state))
    return Trace(system, tuple(moments))


def distances(model: Protocol, first: State | None, *without: str) -> dict[State, int]:
    """Compute the distance from `first` to each reachable state, independently of the engines."""
    system, found, level = System(model, without), {first: 0}, [first]
    while level:
        ends = [(s, end.state) for s in level for _, end in system.attempts(s) if isinstance(end, Outcome)]
        level = list(dict.fromkeys(end for _, end in ends if end not in found))
        found |= {end: found[next(s for s, e in ends if e == end)] + 1 for end in level}
        level = [end for end in level if end and system.within(end)]
    return {state: steps for state, steps in found.items() if state}


@thin(sample=1)
@pytest.mark.parametrize("steps", [1, 4])
@pytest.mark.parametrize("model", MODELS, ids=lambda model: type(model).__name__)
def test_both_engines_explore_the_states_reachable_from_a_prefix(model: Protocol, steps: int) -> None:
    run = random_trace(model, steps)
    there, evaluator = distances(model, run.moments[-1].state), PropertyEvaluator(System(model))
    for symmetry in (False, True):
        result = check(model, begin=run, go_on=True, symmetry=symmetry)
        assert symmetry or result.distinct_states == len(there)
        nearest = {p.name: far for state, far in reversed(there.items()) for p in evaluator.broken(state)}
        found = {v.name: v.length - run.length for v in result.violations if v.kind == "invariant"}
        assert found == nearest
        for violation in result.violations:
            assert violation.trace.moments[: run.length + 1] == run.moments
            assert replay(write(violation.trace), System(model)).outcome is Replay.REPRODUCED


def test_state_graph_starts_after_the_prefix() -> None:
    result = check(DieHard(), begin=random_trace(DieHard(), 4), go_on=True)
    assert len(result.state_graph()) == result.distinct_states


def test_prefix_may_contain_excluded_steps() -> None:
    run = random_trace(DieHard(), 1)
    taken = run.moments[1].step.title
    result = check(DieHard(), begin=run, without=[taken], go_on=True)
    assert result.distinct_states == len(distances(DieHard(), run.moments[-1].state, taken))
    assert [moment.step.title == taken for moment in result.violations[0].trace.moments].count(True) == 1


def test_engine_fallback_keeps_the_start_state() -> None:
    # The problem is rebuilt when the native engine falls back to the reference engine.
    run = random_trace(DieHard(), 3)
    problem = compile_problem(DieHard(), None, begin=TracePrefix.of(run)).problem.fresh_copy()
    [(_, begun)] = problem.system.initial()
    assert isinstance(begun, Outcome)
    assert begun.state == run.moments[-1].state
    assert problem.beginning


def climb_trace(steps: int, **parameters: int) -> Trace:
    return random_trace(Climb(**parameters), steps)


def test_holds_verdict_is_qualified_by_the_prefix(snapshot) -> None:
    result = check(Climb(), begin=climb_trace(1))
    assert result.verdict is Verdict.HOLDS
    assert (result.covered, result.reason) == snapshot


def test_violation_in_the_start_state_is_reported_as_such(snapshot) -> None:
    result = check(Climb(height=8), begin=climb_trace(6, height=8))
    assert result.reason == snapshot


def test_start_state_with_only_pruned_steps_is_inconclusive() -> None:
    stopped = check(Climb(), begin=climb_trace(2))
    assert stopped.verdict is Verdict.INCONCLUSIVE
    assert "height=2" in stopped.reason


def test_disabled_prefix_step_is_reported() -> None:
    with raises_code("cannot-begin", "step 3", "climb()") as raised:
        check(Climb(height=2), begin=climb_trace(3, height=3))
    assert "height=2" in raised.value.because
    assert "-p height=" in raised.value.instead


def test_prefix_cannot_be_longer_than_the_trace() -> None:
    with pytest.raises(TraceError, match="step 3") as raised:
        open_recording(climb_trace(2)).until(3)
    assert re.findall(r"\d+", raised.value.because) == ["0", "2"]


def test_prefix_forces_a_bounded_network(snapshot) -> None:
    options: dict[str, Any] = {"any_messages": True, "engine": "reference", "limits": Limits(states=5)}
    assert check_once(Raft(terms=1), exactly=True, **options).any_messages
    result = check_once(Raft(terms=1), begin=random_trace(Raft(terms=1), 1), exactly=True, **options)
    assert not result.any_messages
    assert result.bounded == snapshot


def test_start_state_outside_a_constraint_is_rejected() -> None:
    left_out = check(Fenced(), never="self.at == 2").violations[0].trace
    with raises_code("cannot-begin", "step 1", "odd"):
        check(Fenced(), begin=left_out)


def test_prefix_ending_in_a_failed_step_starts_before_it() -> None:
    failed = check(Checked(), properties=[]).violations[0].trace
    assert failed.moments[-1].state is None
    assert check(Checked(), properties=[], begin=failed).violations[0].trace.moments == failed.moments


def test_search_can_start_from_an_assumed_state() -> None:
    system = System(Climb(height=8))
    first = climb_trace(5, height=8).moments[-1].state
    assumed = Trace(system, (Moment(ASSUMED, (), first),), assumes=("low",))
    near = check(Climb(height=8), begin=assumed).violations[0].trace
    assert (near.length, near.from_anywhere, near.assumes) == (1, True, ("low",))
    # The assumed property is violated along this trace.
    far = check(Climb(height=8), begin=near, never="self.up == 8").violations[0].trace
    assert (far.length, far.from_anywhere, far.assumes) == (3, True, ())
    assert replay(write(far), system).outcome is Replay.REPRODUCED


def test_assumed_state_has_no_message_history() -> None:
    model = Raft(terms=1)
    first = random_trace(model, 1).moments[-1].state
    assumed = Trace(System(model), (Moment(ASSUMED, (), first),))
    with raises_code("cannot-begin", "assumed") as refused:  # Raft does not record sent messages
        check(model, begin=assumed, never="len(self.sent(Vote)) == 2")
    assert "sent" in refused.value.because


def test_automatic_bounds_keep_the_prefix() -> None:
    run = climb_trace(2)
    found = check_for(Climb(height=5), BUDGET_SECONDS, begin=run).violation
    assert found
    assert (found.length, found.trace.system.protocol.parameters["height"]) == (6, 6)
    assert [m.step for m in found.trace.moments[:3]] == [m.step for m in run.moments]


@pytest.mark.parametrize("engine", ["native", "reference"])
def test_simulation_keeps_the_prefix_and_shortens_the_rest(engine: str) -> None:
    run = random_trace(DieHard(), 4, seed=1)
    found = simulate(DieHard(), walks=50, begin=run, engine=engine).violation  # type: ignore[arg-type]
    shortest = check(DieHard(), begin=run).violation
    assert found
    assert shortest
    assert (found.length, found.trace.moments[:5]) == (shortest.length, run.moments)


def test_shrinking_keeps_the_prefix() -> None:
    runs = (random_trace(Ladders(height=6), 1, seed) for seed in range(9))
    run = next(run for run in runs if run.moments[1].step.name == "wander")
    found = check(Ladders(height=6), begin=run, properties=["low"]).violations[0]
    lowest = {"height": 6, "width": 0}
    assert shrink(found, lowest=lowest, begin=run).trace.moments == found.trace.moments
    # Without `begin`, the step and the bound that it needs can be removed.
    assert shrink(found.trace, lowest=lowest).length == found.length - 1
