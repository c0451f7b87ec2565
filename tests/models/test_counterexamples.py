"""Every known bug still violates its property along a stored counterexample."""

import pytest

from quorate.models.mutants import MUTANTS
from quorate.models.semantics import System
from quorate.traces import Moment, Trace
from quorate.traces.violations import explained, find_property

from . import divergences
from .counterexamples import BUGS, label_successors, read, replay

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


@pytest.mark.parametrize("name", {bug.breaks: name for name, bug in BUGS.items()}.values())
def test_each_property_explains_its_violation(name):
    system, moments = System(BUGS[name].instance()), []
    for label in STORED[name]:
        successors = label_successors(system, moments[-1].state if moments else None)
        moments.append(next(Moment(step, (), state) for each, step, state in successors if each == label))
    kind = "step invariant" if find_property(system, BUGS[name].breaks).on_step else "invariant"
    sentences = [reason.sentence for reason in explained(Trace(system, tuple(moments), kind, BUGS[name].breaks)).why]
    assert any(sentences)
    assert not any("@explanation" in sentence for sentence in sentences)


@pytest.mark.parametrize("name", [name for name in BUGS if name in MUTANTS])
def test_the_same_steps_do_not_break_the_original(name):
    mutant = MUTANTS[name]
    assert divergences.find(mutant, STORED[name]) == DIVERGENCES.get(name), DIVERGENCE_HINT
    assert replay(mutant.original(**mutant.parameters), STORED[name], mutant.breaks) is None
