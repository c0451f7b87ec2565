"""The benchmark of margins tells deep bugs from others, and fails if one is lost."""

from __future__ import annotations

from dataclasses import replace
from importlib import import_module

import pytest

from quorate.checker.core.runs import Outcome, Walks
from quorate.checker.frontend import compile_model
from quorate.checker.runtime.meter import Cost

from ..models.guarantees import benchmark as bounds
from ..tiers import thin

margins = import_module("benchmarks.margins")

BUGS = {case.name: case for case in margins.list_bugs()}


@thin(sample=2)
@pytest.mark.parametrize("file", bounds.STANDALONE, ids=lambda file: file.stem)
def test_each_standalone_model_compiles_and_is_a_bug_unless_it_is_fixed(file):
    assert compile_model(bounds.load_protocol(bounds.BoundsCase(file.stem, "", [str(file)])))
    assert (file.stem in BUGS) != file.stem.endswith("_fixed")


@pytest.mark.slow
def test_a_bug_that_a_search_finds_needs_no_seeds(tmp_path):
    row = margins.complete(str(tmp_path), 5, (BUGS["retry_taken_for_duplicate"], {"seeds": []}))
    assert row == {"search": "initial bounds", "seeds": []}


@pytest.mark.slow
def test_a_deep_bug_gets_a_share_for_each_seed(tmp_path):
    row = margins.complete(str(tmp_path), 2, (BUGS["lone_commit"], {"search": None, "seeds": []}))
    assert [0 < found["share"] < 1 and found["seconds"] > 0 for found in row["seeds"]] == [True, True]


def test_the_share_counts_only_the_runs_of_one_purpose():
    run = Walks({}, "handover", allowance=4.0)
    found = Outcome(run, share=0.5)
    others = [Outcome(replace(run, purpose="by rounds")), Outcome(run, lacks_native=True)]
    outcomes = [*others, Outcome(run), found, Outcome(run, is_skipped=True), Outcome(run, is_skipped=True)]
    assert margins.measure_share(found, outcomes) == 1.5 / 4
    costly = replace(found, cost=Cost(3.0))
    assert margins.measure_share(costly, [costly]) == 3 / 4


def test_the_thinnest_margin_leads_and_two_misses_lose_a_bug():
    def row(name, *shares):
        return {"name": name, "seeds": [share and {"run": "walks", "share": share, "seconds": 1} for share in shares]}

    rows = [row("wide", 0.1, 0.2), row("thin", 0.1, 0.9), row("lost", None, None), row("lucky", 0.1, None), row("easy")]
    lines = margins.markdown(rows).splitlines()
    assert lines[0] == "4 of 5 bugs are deep."
    assert [line.split("`")[1] for line in lines[4:]] == ["lost", "lucky", "thin", "wide"]
    assert [row["name"] for row in rows if margins.is_missed(row)] == ["lost"]


def test_no_planted_bug_is_exempt_and_no_slip_is_required():
    assert {"planted-wal-reconfig-catches-up-by-length", "planted-etcd-counts-old-votes"} <= BUGS.keys()
    assert not [name for name in BUGS if "slip" in name]


def test_the_second_miss_ends_the_measurement_of_a_bug():
    assert not margins.is_complete({"search": None, "seeds": [None]}, 5)
    assert margins.is_complete({"search": None, "seeds": [None, None]}, 5)
