"""The result of a check for each pair of outcomes of its phases."""

import os
from itertools import product
from pathlib import Path

import pytest

from quorate.checker.pipeline.request import CheckRequest

from .staged import PHASES, STOPS, Stage, violated_name

TABLES = Path(__file__).with_name("phase_outcomes")

SAFETY = ("holds", "holds-so-far", "violated", "rule", "expected", *STOPS)
OTHER = ("holds", "violated", "expected", *STOPS)

PAIRS = {
    ("safety", "deadlock"): (SAFETY, OTHER),
    ("safety", "remainder"): (["expected"], ("holds", "holds-so-far", "violated", "rule", *STOPS)),
    ("remainder", "remainder-deadlock"): (("holds", "violated", *STOPS), ("holds", "violated", *STOPS)),
    ("safety", "guarantees"): (["rule"], ("holds", "violated", *STOPS)),
    ("safety", "goal"): (SAFETY, OTHER),
    ("goal", "second-goal"): (OTHER, OTHER),
    ("safety", "temporal"): (SAFETY, OTHER),
    ("goal", "temporal"): (OTHER, OTHER),
}
"""The outcomes that each of two phases can have. `holds-so-far` is an interrupt after the minimum for a pass."""


@pytest.fixture
def stage(monkeypatch):
    return Stage(monkeypatch)


def describe(result, status, ran):
    verdicts = " ".join(f"{name}:{verdict.value[0]}" for name, verdict in sorted(result.properties.items()))
    cells = (
        f"{result.verdict.value}, ci {status}",
        " ".join(ran),
        " ".join(each.name for each in result.violations),
        result.reason,
        f"{PHASES[result.distinct_states]} {PHASES[result.coverage.walked - 1]}",
        result.stop_reason + " exhaustive" * result.exhaustive + " interrupted" * result.interrupted,
        verdicts,
        " ".join(result.warnings),
    )
    return " | ".join(cells)


def tabulate(stage, phases):
    """Yield a row for each pair of outcomes that can occur, and another if `--all` changes it."""
    for pair in product(*PAIRS[phases]):
        outcomes = dict(zip(phases, pair, strict=True)) | ({"safety": "expected"} if phases[0] == "remainder" else {})
        expected = [violated_name(*each) for each in outcomes.items() if each[1] == "expected"]
        rows = {}
        for keep_going in (False, True) if len(expected) < 2 else ():
            request = CheckRequest(deadlock="deadlock" in phases[1], keep_going=keep_going, expected="".join(expected))
            row = describe(*stage.check(request, outcomes), stage.ran)
            if phases[1] in stage.ran or pair[1] in ("holds", "expected"):
                rows.setdefault(row, " --all" * keep_going)
        yield from (f"{' + '.join(pair)}{option} | {row}".rstrip() for row, option in rows.items())


@pytest.mark.parametrize("phases", PAIRS, ids="+".join)
def test_combined_result(stage, phases):
    head = "outcomes | verdict | phases run | violations | reason | counts, coverage | end | properties | warnings"
    table, path = "\n".join([head, *tabulate(stage, phases), ""]), TABLES / f"{'+'.join(phases)}.txt"
    if os.environ.get("QUORATE_UPDATE"):
        path.write_text(table)
    assert table.splitlines() == path.read_text().splitlines()
