"""The benchmark of uncounted work, on a small stall."""

from functools import partial

import pytest

from quorate.benchmarks import stages
from quorate.benchmarks.releases.models import list_models
from quorate.checker.runtime.pool import run_forked


@pytest.mark.slow
def test_a_row_has_the_stages_of_the_workers_and_of_the_check():
    model = next(model for model in list_models(0, 0) if model.name == "fragment_out_of_order")
    (row,) = run_forked(partial(stages.measure, model))
    assert row["verdict"] == "violated"
    assert {"recovery searches", "shrinking the trace", "explaining the trace"} <= row["stages"].keys()
    assert row["stages"]["recovery searches"][1] > 0


def test_only_long_stages_with_little_counted_work_are_listed():
    row = {"name": "it", "stages": {"short": [1.0, 0.0], "counted": [9.0, 3.0], "uncounted": [9.0, 2.0]}}
    assert list(stages.list_uncounted([row])) == ["it: uncounted took 9.0 CPU s for 2.0 nominal s"]
