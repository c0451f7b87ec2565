"""Every held-out bug breaks a guarantee, and its twin does not. Nothing here searches, so that they stay held out."""

from __future__ import annotations

import pytest

from quorate.checker.semantics import System
from quorate.checker.semantics.properties import properties

from ..models.counterexamples import replay
from ..models.guarantees import benchmark, read

RECORDS = read(benchmark.HELD_OUT)
CASES = {case.name: case for case in benchmark.held_out_cases()}


def test_each_file_is_a_case_that_runs_once() -> None:
    assert {file.stem for file in benchmark.HELD_OUT.parent.glob("[!_]*.py")} == set(CASES)
    assert not list(benchmark.without_rules(CASES.values()))


@pytest.mark.parametrize("name", RECORDS)
def test_trace_breaks_the_bug_and_not_its_twin(name: str) -> None:
    guarantee, parameters, labels = RECORDS[name]
    bug, twin = (benchmark.load_arguments(CASES[each].arguments)(**parameters) for each in (name, f"{name}_fixed"))
    assert not any(each.is_rule for each in properties(System(bug).shape))
    assert replay(bug, labels, guarantee) == len(labels) - 1
    assert replay(twin, labels, guarantee) is None
