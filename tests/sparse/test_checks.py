"""Every kind of check on models whose collections have no dense form."""

import json

import pytest

from quorate.checker import Limits, Scale, Verdict, check, check_for, replay, simulate
from quorate.checker.codegen import reuse
from quorate.checker.strategies.recovery import machine_code
from quorate.models.language.diagnostics import Code

from ..shards.helpers import shrink_budget, spilled
from .models import Mailbox, Office, OrderlyOffice, Pile

SAFETY = ["few_files"]
STYLES = ["global", "processes"]


def natively(protocol, **options):
    result = check(protocol, **{"exactly": True, "engine": "native", "threads": 1, **options})
    assert not [warning for warning in result.warnings if warning.code in (Code.ENGINE_FALLBACK, Code.RARE_FALLBACK)]
    return result


def counts(result):
    return result.verdict, result.distinct_states, result.depth, dict(result.actions), dict(result.cut)


@pytest.fixture
def without_estimates(monkeypatch):
    """Start every collection with the fewest slots."""
    monkeypatch.setattr(reuse, "estimate_slots", lambda program, system, room, is_generous: {})
    monkeypatch.setattr(reuse, "model_key", lambda program: None)


@pytest.mark.parametrize("symmetry", [False, True])
@pytest.mark.parametrize(("protocol", "properties"), [(Mailbox(), None), (Office(), SAFETY)], ids=STYLES)
def test_both_engines_find_the_same_states(protocol, properties, symmetry):
    options = {"properties": properties, "symmetry": symmetry}
    expected = check(protocol, exactly=True, engine="reference", **options)
    assert counts(natively(protocol, **options)) == counts(expected)
    assert expected.verdict is Verdict.HOLDS


@pytest.mark.usefixtures("without_estimates")
@pytest.mark.parametrize("scale", [None, Scale(shards=2)], ids=["memory", "shards"])
def test_slots_grow_and_prune_nothing(scale):
    result = natively(Pile(size=20), scale=scale)
    assert (result.verdict, result.distinct_states, dict(result.cut)) == (Verdict.HOLDS, 2 * 21, {})


def test_a_bug_beyond_the_estimated_slots_is_found():
    result = natively(Pile(size=40, limit=39))
    assert [(violation.name, violation.trace.length) for violation in result.violations] == [("is_low", 40)]


def test_a_trace_is_saved_and_replayed(tmp_path):
    (violation,) = natively(Mailbox(limit=3), symmetry=True).violations
    (tmp_path / "trace.json").write_text(violation.trace.export("json"))
    assert (tmp_path / "trace.json").stat().st_size < 20_000
    assert replay(tmp_path / "trace.json", Mailbox).shows_violation


@pytest.mark.parametrize("protocol", [Mailbox(limit=5), Office(limit=1)], ids=STYLES)
def test_walks_find_a_bug(protocol):
    assert simulate(protocol, walks=200, engine="native", threads=1).verdict is Verdict.VIOLATED


@pytest.mark.parametrize(("jams", "verdict"), [(False, Verdict.HOLDS), (True, Verdict.VIOLATED)])
def test_a_temporal_property(jams, verdict):
    assert natively(Office(jams=jams), properties=["files_everything"]).verdict is verdict


@pytest.mark.parametrize(("jams", "verdict"), [(False, Verdict.HOLDS), (True, Verdict.VIOLATED)])
def test_recovery_runs_in_machine_code(jams, verdict, monkeypatch):
    machines = []
    start = machine_code.MachineSearches.start_machine
    monkeypatch.setattr(machine_code, "REFERENCE_WORK", 0)
    monkeypatch.setattr(
        machine_code.MachineSearches, "start_machine", lambda *given: machines.append(start(*given)) or machines[-1]
    )
    assert natively(Office(jams=jams), properties=["empties_inboxes"], recovery=True).verdict is verdict
    assert machines
    assert None not in machines


@pytest.mark.parametrize(("limit", "verdict"), [(9, Verdict.HOLDS), (1, Verdict.VIOLATED)])
def test_the_unbounded_network(limit, verdict):
    result = natively(OrderlyOffice(limit=limit), properties=SAFETY, any_messages=True)
    assert (result.verdict, result.any_messages) == (verdict, True)


def test_the_unbounded_network_reports_that_it_cannot_list_a_drawn_argument():
    result = check(Office(), exactly=True, properties=SAFETY, any_messages=True)
    assert (result.verdict, result.any_messages) == (Verdict.HOLDS, True)
    assert [warning for warning in result.warnings if "file has more than 16,384 choices" in warning]


@pytest.mark.usefixtures("without_estimates")
def test_a_checkpoint_resumes_with_the_slots_that_it_had_grown_to(tmp_path):
    natively(Pile(size=14), scale=Scale(checkpoint=tmp_path), limits=Limits(depth=12))
    stored = json.loads(max(tmp_path.glob("checkpoint-*.json")).read_text())
    assert list(stored["ledger"]["room"].values()) == [16]
    result = natively(Pile(size=14), scale=Scale(checkpoint=tmp_path, resume=True))
    assert (result.verdict, result.distinct_states) == (Verdict.HOLDS, 2 * 15)
    assert result.usage.resumed >= 12


@pytest.mark.usefixtures("without_estimates")
def test_slots_grow_after_a_resumption(tmp_path):
    natively(Pile(size=14), scale=Scale(checkpoint=tmp_path), limits=Limits(depth=2))
    assert natively(Pile(size=14), scale=Scale(checkpoint=tmp_path, resume=True)).distinct_states == 2 * 15


def test_states_spill_to_disk(tmp_path, monkeypatch):
    shrink_budget(monkeypatch)
    protocol = Mailbox(servers=3, length=1, limit=99)
    result = natively(protocol, scale=Scale(disk=tmp_path))
    assert counts(result) == counts(natively(protocol))
    assert spilled(result)


def test_the_default_check_passes_a_trace_between_its_workers():
    (violation,) = check_for(Pile(size=3, limit=2)).violations
    assert (violation.name, violation.trace.length) == ("is_low", 3)


@pytest.mark.parametrize("protocol", [Mailbox(), Pile(size=3, limit=9)], ids=["dict", "set"])
def test_a_bound_on_the_size_is_not_called_vacuous(protocol):
    assert not [warning for warning in natively(protocol).warnings if warning.code is Code.VACUOUS_PROPERTY]


def test_a_stall_with_drawn_arguments_is_explained():
    (violation,) = natively(Office(jams=True), properties=["empties_inboxes"], recovery=True).violations
    text = violation.trace.export("text")
    assert "stopped by  (self.jams and len(self.filed) == 1) is true" in text
    assert "blocks = clerks[0] file(Note(log=[7, 500002]))" in text
    assert "without that test, recovery reaches the goal" in text
