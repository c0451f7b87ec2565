"""Test generation for models whose steps a crash can interrupt."""

import pytest
from hypothesis import settings
from hypothesis.stateful import run_state_machine_as_test

from quorate.checker.engines.reference.coverage import CoverageTargets
from quorate.checker.semantics import System
from quorate.testing import ModelMachine

from ..traces.faulty_toys import Torn, Votes


@pytest.mark.parametrize("interrupts", [False, True])
def test_an_interrupted_step_is_never_passed_on_as_a_whole_one(interrupts):
    whole, interrupted = [], []

    class Whole(ModelMachine[Torn]):
        protocol = Torn()

        def follow(self, step):
            whole.append(step)

    class Interrupting(Whole):
        def follow_interrupted(self, step):
            interrupted.append(step)

    limits = settings(max_examples=10, stateful_step_count=3, derandomize=True, deadline=None)
    run_state_machine_as_test(Interrupting if interrupts else Whole, settings=limits)
    assert whole
    assert not any(step.crash for step in whole)
    assert bool(interrupted) == interrupts


def test_a_tour_aims_to_interrupt_only_the_steps_that_have_sync_points():
    targets = CoverageTargets(System(Votes())).all
    assert [each for each in targets if "interrupted" in str(each)] == ["nodes.on_ask (interrupted)"]
