"""The phases of a check, and its result for each pair of their outcomes. Set QUORATE_UPDATE=1 to rewrite the tables."""

import os
from itertools import product
from pathlib import Path

import pytest

from quorate.checker.pipeline import execute
from quorate.checker.pipeline.planning.phases import PhaseKind, list_phases
from quorate.checker.pipeline.requests.request import CheckRequest
from quorate.models.language import action, invariant

from ..recovery import mirror
from ..support.commands import quorate
from ..tiers import thin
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


@thin(sample=4)
@pytest.mark.parametrize("phases", PAIRS, ids="+".join)
def test_combined_result(stage, phases):
    head = "outcomes | verdict | phases run | violations | reason | counts, coverage | end | properties | warnings"
    table, path = "\n".join([head, *tabulate(stage, phases), ""]), TABLES / f"{'+'.join(phases)}.txt"
    if os.environ.get("QUORATE_UPDATE"):
        path.write_text(table)
    assert table.splitlines() == path.read_text().splitlines()


OPTIONS = {
    "default": {},
    "all": {"keep_going": True},
    "waive": {"waive": ("rule",)},
    "property": {"properties": ("known", "guarantee", "catches_up", "is_written", "settles")},
    "recovery": {"recovery": True},
}


@thin("default", "all")
@pytest.mark.parametrize("options", OPTIONS)
def test_undecided_phase_never_passes(stage, options):
    failing = [phase for phase in PHASES if phase != "guarantees"]  # it only runs once the check has failed
    for phase, outcome, known in product(failing, STOPS, (None, "safety", "deadlock", "goal", "temporal")):
        is_repeated = phase in ("safety", "deadlock") and known in ("safety", "deadlock")
        if phase == known or is_repeated or (phase.startswith("remainder") and known != "safety"):
            continue
        expected = violated_name(known, "expected") if known else ""
        request = CheckRequest(deadlock=True, expected=expected, **OPTIONS[options])
        result, status = stage.check(request, {phase: outcome, known: "expected"})
        assert phase in stage.ran
        assert (result.verdict, status) == ("inconclusive", "inconclusive"), (phase, outcome, known)


@pytest.mark.parametrize("kind", [PhaseKind.DEADLOCK, PhaseKind.REMAINDER, PhaseKind.RECOVERY, PhaseKind.TEMPORAL])
@pytest.mark.parametrize("expected", ["", "known"])
def test_skipped_phase_never_passes(stage, monkeypatch, kind, expected):
    monkeypatch.setattr(execute, "is_due", lambda phase, so_far: phase.kind is not kind)
    outcomes = {"safety": "expected"} if expected else {}
    _, status = stage.check(CheckRequest(deadlock=True, expected=expected), outcomes)
    assert status == ("passed" if kind is PhaseKind.REMAINDER and not expected else "inconclusive")


def kinds(protocol, **options):
    return [
        phase.goal.name if phase.goal else phase.kind.name for phase in list_phases(protocol, CheckRequest(**options))
    ]


@pytest.mark.parametrize(
    ("options", "later"),
    [
        ({}, ["catches_up", "is_written", "TEMPORAL"]),
        ({"expected": "known"}, ["catches_up", "is_written", "TEMPORAL"]),
        ({"no_recovery": True}, ["TEMPORAL"]),
        ({"exactly": True, "expected": "is_written"}, ["is_written", "TEMPORAL"]),
        ({"exactly": True, "expected": "is_written", "recovery": True}, ["catches_up", "is_written", "TEMPORAL"]),
        ({"properties": ("known", "is_written"), "recovery": True}, ["is_written"]),
    ],
)
def test_order_of_phases(stage, options, later):
    assert kinds(stage.protocol, **options) == ["SAFETY", "DEADLOCK", "REMAINDER", "DEADLOCK", "GUARANTEES", *later]


def test_phase_without_properties_is_not_planned(stage):
    assert kinds(stage.protocol, properties=("settles",)) == ["TEMPORAL"]
    assert kinds(stage.protocol, properties=("settles", "is_written")) == ["is_written", "TEMPORAL"]


class Lags(mirror.Lossy):
    @invariant
    def is_unwritten(self) -> bool:
        return all(writer.version == 0 for writer in self.writers)


class Asserts(mirror.Mirroring):
    @action
    def audit(self) -> None:
        assert all(writer.version > 0 for writer in self.writers)


@pytest.mark.parametrize(
    ("model", "keys", "status"),
    [
        ("Lags", "", 1),
        ("Lags", "no-recovery = true", 0),
        ("Lags", 'exactly = true\nproperties = ["is_unwritten", "catches_up"]', 1),
        ("Asserts", "exactly = true\nrecovery = true", 3),
        ("Asserts", "exactly = true", 0),
    ],
)
def test_expected_violation_hides_no_stuck_state_from_ci(with_recovery, tmp_path, monkeypatch, model, keys, status):
    monkeypatch.chdir(tmp_path)
    known = "is_unwritten" if model == "Lags" else "assertion"
    entry = f'[[check]]\nname = "it"\nmodel = "{__name__}:{model}"\nexpect = "violated: {known}"\n'
    Path("quorate.toml").write_text(entry + keys)
    outcome = quorate("ci")
    assert outcome.exit_code == status, outcome.output
