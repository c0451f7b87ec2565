"""Agreement of walks with `System` and the property evaluator."""

from __future__ import annotations

import random

import pytest

from quorate.checker.semantics import Outcome, PropertyEvaluator, State, System
from quorate.checker.workflows.explorer import ExplorerService
from quorate.checker.workflows.explorer.service import list_enabled_steps
from quorate.checker.workflows.explorer.verdicts import PropertyStatus, WalkEvaluator
from quorate.checker.workflows.explorer.walks import MAX_LISTED_STEPS, WalkNavigator, parse_walk
from quorate.models.language import ModelError
from quorate.models.raft import Raft

from ..cli.models.starts import Starts
from .toys import TWICE, Game, build_walk


def wander(system: System, length: int) -> tuple[list[int], State]:
    """Return the step indices and final state of a random run."""
    draw = random.Random(1)
    numbers, state = [0], next(tried.state for _, tried in system.initial() if isinstance(tried, Outcome))
    for _ in range(length):
        steps = enumerate(system.successors(state))
        number, state = draw.choice([(n, tried.state) for n, (_, tried) in steps if isinstance(tried, Outcome)])
        numbers.append(number)
    return numbers, state


def test_walk_indices_match_successor_order() -> None:
    system = System(Raft())
    numbers, state = wander(system, 12)
    walks = WalkNavigator(system)
    run = walks.run(parse_walk(".".join(map(str, numbers))))
    assert run.moments[-1].state == state
    assert walks.numbers(run) == tuple(numbers)


def test_verdicts_match_the_property_evaluator() -> None:
    system = System(Raft())
    walks = WalkNavigator(system)
    verdicts = WalkEvaluator(walks)
    numbers, _ = wander(system, 12)
    for length in range(1, len(numbers) + 1):
        run = walks.run(tuple(numbers[:length]))
        state = run.moments[-1].state
        assert state is not None
        evaluator = PropertyEvaluator(system)
        assert not any(evaluator.of_state(state))
        silent = {
            v.prop.name for v in verdicts.evaluate(run) if v.truth is PropertyStatus.VACUOUS and not v.prop.on_step
        }
        on_states = {p.name for p in evaluator.properties if not p.on_step}
        assert silent == set(evaluator.vacuous()) & on_states


@pytest.mark.parametrize("text", ["0.", ".", "0.x", "-1", "0..1", "٣", "0 1", "1" * 20, "<b>"])
def test_malformed_walk_is_rejected(text: str) -> None:
    with pytest.raises(ModelError, match="no-such-walk"):
        parse_walk(text)


@pytest.mark.parametrize(
    ("walk", "because"),
    [
        ("7", "there are 1 steps"),
        ("0.99", "there are 4 steps"),
        ("0.0.0", "pruned by the bound balls"),
        ("0.1.0", "the step before it fails"),
    ],
)
def test_unavailable_step_is_rejected(walk: str, because: str) -> None:
    with pytest.raises(ModelError, match=because):
        WalkNavigator(System(Game())).run(parse_walk(walk))


def test_steps_report_effects_pruning_and_failure() -> None:
    walks = WalkNavigator(System(Game()))
    first, failing, *_ = list_enabled_steps(walks, walks.run((0,)).moments[-1].state)
    assert first == {
        "number": 0,
        "process": "players[0]",
        "said": "players[0] serve(to=players[1])",
        "notes": ["sends Hit() to players[1]"],
    }
    assert failing["fails"].startswith("it fails with AssertionError: self.count > 0 at ")
    served = list_enabled_steps(walks, walks.run((0, 0)).moments[-1].state)
    assert served[0]["cut"] == "balls=1"


def test_next_message_uses_a_shortest_path() -> None:
    walks = WalkNavigator(System(Raft()))
    state = walks.run((0,)).moments[-1].state
    assert state is not None
    further = walks.find_delivery(state)
    assert further is not None
    steps = [moment.step.name for moment in walks.run((0, *further)).moments]
    assert steps == ["initial", "timeout", "on_request_vote"]


def test_step_list_is_truncated() -> None:
    assert len(WalkNavigator(System(Starts())).attempts(None)) == MAX_LISTED_STEPS


def test_capacity_is_raised_unless_fixed() -> None:
    assert ExplorerService(Game(), "game").walk("0.0.0")["walk"] == "0.0.0"
    with pytest.raises(ModelError, match=r"(?s)no-such-walk.*balls"):
        ExplorerService(Game(), "game", {"balls"}).walk("0.0.0")


def test_raising_property_does_not_hide_the_others() -> None:
    walks = WalkNavigator(System(Game()))
    found = {v.prop.name: v for v in WalkEvaluator(walks).evaluate(walks.run(build_walk(walks, *TWICE)))}
    assert {name: verdict.truth for name, verdict in found.items()} == {
        "rising": PropertyStatus.TRUE,
        "low": PropertyStatus.VIOLATED,
        "known": PropertyStatus.FAILS,
    }
    assert found["low"].why[0].expression == "player.count < 2"
    assert ("raised", "IndexError: tuple index out of range") in found["known"].why[0].bindings


def test_walk_is_labelled_with_its_violation() -> None:
    walks = WalkNavigator(System(Game(most=2)))
    verdicts = WalkEvaluator(walks)
    assert verdicts.attach_violation(walks.run(build_walk(walks, *TWICE))).violated == "low"
    back = {v.prop.name: v for v in verdicts.evaluate(walks.run(build_walk(walks, *TWICE, "players[1] rest")))}[
        "rising"
    ]
    assert (back.truth, back.kind) == (PropertyStatus.VIOLATED, "step invariant")
    failing = verdicts.attach_violation(walks.run(build_walk(walks, "players[0] rest")))
    assert (failing.kind, failing.why[0].expression) == ("assertion", "self.count > 0")
    assert verdicts.attach_violation(walks.run((0,))).kind == "run"
