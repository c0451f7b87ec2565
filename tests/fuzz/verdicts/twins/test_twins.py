"""A short, seeded run of the twins and of the whole command, and tests that they notice wrong results."""

import json
from collections import Counter

import pytest

from ....support.verdict_samples import CORRECT, COUNTER
from ...differential import MismatchError
from .. import campaign, command
from ..case import Case
from ..comparison import compare
from ..quorums.system import InboxCase
from ..variants import TWINS, Twin

SAMPLES = {
    "any-ref": [("disks", 5), ("quorums", 2)],
    "lists": [("disks", 9), ("quorums", 29)],
    "assigned": [("disks", 5), ("quorums", 2)],
    "in-record": [("disks", 5), ("quorums", 2), ("general", 20)],
    "in-function": [("general", 2)],
    "split": [("disks", 80), ("disks", 41)],
    "adversary": [("quorums", 7), ("quorums", 85)],
}
"""For each twin, the family and seed of small models to which it applies."""

VIOLATED = COUNTER.replace("top: int = 1", "top: int = 2")


def run(family, seed, mode, folder):
    generate, case_class, _ = campaign.FAMILIES[family]
    comparison = compare(generate(seed), seed, [mode], folder, case_class)
    assert not comparison.failures, (family, seed)
    return comparison.counts


@pytest.mark.parametrize("twin", TWINS)
def test_twin_gets_the_same_verdict(twin, tmp_path):
    counts = sum((run(family, seed, f"{twin}/exactly", tmp_path) for family, seed in SAMPLES[twin]), Counter())
    assert counts[f"{twin}: same verdict"] == len(SAMPLES[twin]), counts


@pytest.mark.slow
def test_list_in_a_message_goes_through_the_whole_command(tmp_path):
    counts = run("disks", 47, "lists/command", tmp_path)
    assert (counts["command: violated"], counts["lists: same verdict"]) == (2, 1)


@pytest.mark.slow
def test_half_of_the_models_have_a_violation():
    violated = []
    for seed in range(6):
        family = campaign.TWIN_FAMILIES[seed % len(campaign.TWIN_FAMILIES)]
        case = campaign.FAMILIES[family][1](campaign.generate_balanced(family, seed), None)
        violated.append(bool(case.truth({}).findings))
    assert sum(violated) == 3


def test_campaign_saves_and_repeats_the_wrong_pass_of_a_twin(monkeypatch, tmp_path):
    monkeypatch.setitem(campaign.FAMILIES, "disks", (lambda _: VIOLATED, Case, {}))
    common = ["--reduce", "0", "--output", str(tmp_path)]
    with monkeypatch.context() as patch:
        patch.setitem(TWINS, "lists", Twin(lambda source, _: source.replace("level < 2", "level < 3")))
        options = ["--twins", "--family", "disks", "--seed", "1", "--mode", "lists/exactly", "--cpu-minutes", "1e-9"]
        assert campaign.main([*options, *common]) == 1
        (saved,) = tmp_path.glob("lists-exactly-wrong-pass-*/*.py")
        assert "family disks" in saved.read_text()
        assert campaign.main([str(saved), *common]) == 1
    assert campaign.main([str(saved), *common]) == 0


def test_ignored_default_is_noticed(monkeypatch, tmp_path):
    monkeypatch.setitem(TWINS, "assigned", Twin(lambda source, _: source.replace("int = 1", "int = 0")))
    (failure,) = compare(CORRECT, 0, ["assigned/exactly"], tmp_path).failures
    assert failure.kind == "assigned/exactly: wrong defaults"


def test_faulty_processes_may_rise_only_with_their_cluster(tmp_path):
    case = InboxCase(campaign.FAMILIES["quorums"][0](1), tmp_path)
    case.confirm_resilience(case.raised({}, ["f", "voters"], 1))
    with pytest.raises(MismatchError, match="alone"):
        case.confirm_resilience(case.raised({}, ["f"], 1))


@pytest.mark.slow
def test_spoilt_outputs_are_noticed(tmp_path):
    model, trace = tmp_path / "spoilt_outputs.py", tmp_path / "trace.json"
    model.write_text(VIOLATED)
    output = command.run_check(model).stdout
    command.confirm_reports(tmp_path, output, ["low"])
    for form in command.REPORTS:
        text = (tmp_path / form).read_text("utf-8")
        for spoilt in (text.replace("low", "other"), text[:20]):
            (tmp_path / form).write_text(spoilt, "utf-8")
            with pytest.raises(MismatchError, match=form):
                command.confirm_reports(tmp_path, output, ["low"])
        (tmp_path / form).write_text(text, "utf-8")
    document = json.loads(trace.read_text("utf-8"))
    document["steps"][-1]["action"] = "idle"
    trace.write_text(json.dumps(document), "utf-8")
    with pytest.raises(MismatchError, match="replay"):
        command.confirm_trace(model, trace, "low")
