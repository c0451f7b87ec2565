"""Every known bug still violates its property along a stored counterexample."""

import pytest

from quorate.checker.frontend import compile_model
from quorate.checker.semantics import System
from quorate.checker.strategies.traces.recorded_violation import is_fixed_through_shared_code
from quorate.models.mutants import MUTANTS
from quorate.traces import Replay
from quorate.traces import replay as replay_trace
from quorate.traces.replaying.violations import explained
from quorate.traces.stored.files import open_recording, write

from ..tiers import thin
from . import divergences
from .counterexamples import BUGS, read, replay, stored_trace

STORED = read()
HINT = "if the change is intended, run: python -m tests.models.counterexamples"
DIVERGENCES = divergences.read()
DIVERGENCE_HINT = "if the change is intended, run: python -m tests.models.divergences"


def test_every_bug_has_a_stored_counterexample():
    assert set(STORED) == set(BUGS), HINT


@pytest.mark.parametrize("name", BUGS)
def test_only_the_last_step_violates_the_property(name):
    bug = BUGS[name]
    assert replay(bug.instance(), STORED[name], bug.breaks) == bug.length, HINT


@thin(sample=15)
@pytest.mark.parametrize("name", {bug.breaks: name for name, bug in BUGS.items()}.values())
def test_each_property_explains_its_violation(name):
    sentences = [reason.sentence for reason in explained(stored_trace(name)).why]
    assert any(sentences)
    assert not any("@explanation" in sentence for sentence in sentences)


@thin(sample=15)
@pytest.mark.parametrize("name", [name for name in BUGS if name in MUTANTS])
def test_the_same_steps_do_not_break_the_original(name):
    mutant = MUTANTS[name]
    assert divergences.find(mutant, STORED[name]) == DIVERGENCES.get(name), DIVERGENCE_HINT
    assert replay(mutant.original(**mutant.parameters), STORED[name], mutant.breaks) is None


@thin(sample=10)
@pytest.mark.parametrize("name", [name for name in BUGS if name in MUTANTS])
def test_detours_never_undo_a_true_fix(name):
    """A trace is stale only if its own steps use what the original lacks, such as an action that the mutant adds."""
    mutant = MUTANTS[name]
    original, recording = System(mutant.original(**mutant.parameters)), open_recording(write(stored_trace(name)))
    plain = replay_trace(recording, original)
    assert plain.outcome is not Replay.REPRODUCED
    if plain.is_as_recorded:  # otherwise it would count as stale
        recording = open_recording(write(explained(stored_trace(name))))
        assert is_fixed_through_shared_code(recording, compile_model(original.protocol))
    assert replay_trace(recording, original, detours=True).outcome is plain.outcome
