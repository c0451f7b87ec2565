"""Tests that the default check still finds a bug after harmless rewrites of the model's source."""

import pytest

from quorate.checker import check, check_for
from quorate.checker.core.runs import Walks
from quorate.models.language import Protocol

from ..codegen.lower.harness import load
from ..models.guarantees import benchmark
from ..strategies.plans import plan
from ..tiers import thin

SOURCES = {file.stem: file.read_text() for file in benchmark.DEEP}
respell = benchmark.respell


def model(folder, source):
    classes = vars(load(folder, source)).values()
    return next(cls for cls in classes if isinstance(cls, type) and Protocol in cls.__bases__)


@thin(sample=1)
@pytest.mark.parametrize(
    ("bug", "rewrite", "needed"),
    [
        ("late_vote", "subtraction", {"terms": 5}),
        ("one_witness", "constant", {"nodes": 5}),
        ("lone_commit", "derived", {"nodes": 1}),
        ("text_order", "network", {"versions": 10}),
    ],
)
def test_a_deep_bug_is_found_after_a_rewrite(bug, rewrite, needed, tmp_path):
    protocol = model(tmp_path, respell(SOURCES[bug], rewrite))()
    assert check(protocol, any_messages=True, exactly=True).verdict == "holds"
    result = check_for(protocol)
    assert result.verdict == "violated"
    assert needed.items() <= result.parameters.items()


@thin(sample=2)
@pytest.mark.parametrize("rewrite", ["constant", "subtraction", "helper", "outnumbering", "derived"])
def test_a_rewrite_of_the_code_changes_no_run(rewrite, tmp_path):
    def runs(source):
        planned = plan(model(tmp_path, source)()).runs
        return [
            (isinstance(run, Walks), run.purpose, run.parameters["nodes"], run.parameters["terms"]) for run in planned
        ]

    assert runs(respell(SOURCES["late_vote"], rewrite)) == runs(SOURCES["late_vote"])


def test_every_rewrite_changes_some_bug():
    assert all(respell(SOURCES["late_vote"], rewrite) for rewrite in benchmark.REWRITES)
