"""Each restated or planted bug is real, and its twin lacks it. Nothing here searches, so some can stay held out."""

from __future__ import annotations

from importlib import import_module

import pytest

from quorate.checker import check
from quorate.checker.frontend import compile_model
from quorate.checker.semantics import Outcome, PropertyEvaluator, System

from ..models.counterexamples import label_successors
from ..models.guarantees import benchmark as bounds
from ..models.guarantees import read
from ..tiers import thin

global_bugs = import_module("benchmarks.global_bugs")
restatements = import_module("benchmarks.restatements")

BUGS = {bug.name: bug for bug in global_bugs.list_global_bugs()}
RECORDS = {
    name: record
    for folder in global_bugs.FOLDERS.values()
    for name, record in read(bounds.CASES_FOLDER / folder / "traces.txt").items()
}


def find_steps(system, labels):
    steps, state = [], None
    for wanted in labels:
        step, state = next((step, after) for label, step, after in label_successors(system, state) if label == wanted)
        steps.append(step)
    return steps


def list_violations(system, steps):
    """Return the properties that are false after each step, up to the first step that is disabled."""
    evaluator = PropertyEvaluator(system)
    violations, state = [], None
    for step in steps:
        assert state is None or system.within(state)
        outcome = system.take(state, step)
        if not isinstance(outcome, Outcome):
            break
        state = outcome.state
        violations.append([violated.name for violated in evaluator.of_state(state)])
    return violations


@thin("planted-wal-commits-old-term", sample=6)
@pytest.mark.parametrize("name", BUGS)
def test_the_steps_break_the_bug_and_not_its_twin(name):
    guarantee, parameters, labels = RECORDS[name]
    bug, twin = (bounds.load_arguments([model])(**parameters) for model in (BUGS[name].model, BUGS[name].twin))
    assert type(bug).__bases__ == (type(twin),)
    steps = find_steps(System(bug), labels)
    *earlier, last = list_violations(System(bug), steps)
    assert earlier == [[]] * (len(steps) - 1)
    assert guarantee in last
    in_twin = list_violations(System(twin), steps)
    assert in_twin
    assert not any(in_twin)


@thin(sample=2)
@pytest.mark.parametrize("name", BUGS)
def test_each_bug_compiles_and_has_no_processes(name):
    protocol = bounds.load_arguments([BUGS[name].model])()
    assert compile_model(protocol)
    assert not System(protocol).shape.shapes


def test_each_bug_and_its_original_are_cases_of_the_benchmark():
    measured = {case.name for case in (*bounds.cases(), *bounds.held_out_cases()) if case.kind in bounds.BUG_KINDS}
    assert set(RECORDS) == set(BUGS) <= measured
    assert {bug.original for bug in BUGS.values() if bug.kind not in bounds.PLANTED_KINDS} <= measured


def test_each_twin_is_a_control_once():
    controls = [bounds.load_arguments(case.arguments) for case in bounds.global_cases() if case.kind == "control"]
    twins = {bounds.load_arguments([bug.twin]) for bug in BUGS.values()}
    assert len(controls) == len(set(controls))
    assert [twin.__name__ for twin in twins - set(controls)] == ["WalKeepers"]


def test_a_violation_that_the_twin_shares_does_not_count_for_a_planted_bug():
    bug = BUGS["restated-lone-commit"]
    model, twin = bounds.load_arguments([bug.model]), bounds.load_arguments([bug.twin])
    outcome = bounds.Outcome(None, check(model(nodes=1), engine="reference", exactly=True))
    own = bounds.own_violation(bounds.BoundsCase(bug.name, "planted", [bug.model], original=twin), outcome)
    assert own.name == "commits_survive"
    assert bounds.own_violation(bounds.BoundsCase(bug.name, "planted", [bug.model], original=model), outcome) is None


def test_the_table_counts_the_bugs_found_in_each_style_and_hides_held_out_originals():
    def row(hits, tried=5):
        return {"search": None, "seeds": [{"share": 0.5}] * hits + [None] * (tried - hits)}

    kinds = {"a": "restated", "b": "restated", "c": "restated-held"}
    bugs = [global_bugs.GlobalBug(f"new-{name}", kind, "", "", f"old-{name}") for name, kind in kinds.items()]
    searched = {"search": "initial bounds", "seeds": []}
    results = {"old-a": row(5), "new-a": row(3), "old-b": searched, "new-b": row(4), "new-c": row(0, tried=1)}
    assert restatements.markdown(bugs, {"before": results}).splitlines() == [
        "| bug | original | before, with processes | before, without processes |",
        "| --- | --- | --: | --: |",
        "| `new-a` | `old-a` | 5 of 5 | 3 of 5 |",
        "| `new-b` | `old-b` | a search | 4 of 5 |",
        "| **restated: bugs found** |  | **2 of 2** | **1 of 2** |",
        "| `new-c` |  |  | 0 of 1 |",
        "| **restated-held: bugs found** |  |  |  |",
    ]
