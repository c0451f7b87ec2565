"""A proof gates a merge as a check does: `strict`, `accept` and reports, from every entry point."""

import json
import shlex
from pathlib import Path
from xml.etree import ElementTree

import pytest

from quorate.checker import Proof, ProofOutcome, prove
from quorate.checker.cli import ci
from quorate.checker.pipeline.proving.driver import ProofDriver
from quorate.checker.reporting.formats import REPORTS
from quorate.models.language import ModelError

from ..codegen.lower.harness import load
from ..tiers import thin

MODEL = """\
from typing import Annotated
from quorate.models.language import *

Slot = Annotated[int, Range(0, "slots")]


class Ledger(Protocol):
    slots: int = 2
    taken: Slot = shared(0)
    seen: Slot = shared(0)
    written: Slot = shared(0)

    @action
    def take(self) -> None:
        self.taken += 1

    @action
    def look(self) -> None:
        self.seen = self.taken

    @action
    def write(self) -> None:
        self.written = self.seen

    def audit(self) -> None:
        pass

    @invariant
    def is_safe(self) -> bool:
        return self.written <= self.taken

    @lemma
    def sees_taken(self) -> bool:
        return self.seen <= self.taken
"""
WARNING = "unused-definition:Ledger.audit"
UNCHANGED = ("", "")
PROVE = ("prove", "ledger.py", "--jobs", "1")
EVERY_REPORT = [word for form in REPORTS for word in ("--report", f"{form}=report.{form}")]


@pytest.fixture(autouse=True)
def ledger(folder):
    Path("ledger.py").write_text(MODEL)


def read_report(form):
    return Path(f"report.{form}").read_text()


def list_green_reports():
    """Return the formats in which a reader or a server would see a pass."""
    suites = ElementTree.fromstring(read_report("junit"))
    [run] = json.loads(read_report("sarif"))["runs"]
    is_green = {
        "junit": suites.get("failures") == suites.get("errors") == "0",
        "sarif": all(invocation["executionSuccessful"] for invocation in run["invocations"])
        and all(result["level"] != "error" for result in run["results"]),
        "github": read_report("github").startswith("### quorate: 1 passed"),
        "gitlab": json.loads(read_report("gitlab")) == [],
        "html": "quorate: 1 passed" in read_report("html"),
        "markdown": read_report("markdown").startswith("### quorate: 1 passed"),
        "jsonl": all(json.loads(line)["outcome"] == "passed" for line in read_report("jsonl").splitlines()),
    }
    return [form for form in REPORTS if is_green[form]]


def next_command():
    return shlex.split(json.loads(read_report("jsonl"))["next"])[1:]


def configure(*lines):
    table = ["[[check]]", 'name = "safe"', 'model = "ledger.py"', "prove = true", "threads = 1", *lines]
    Path("quorate.toml").write_text("\n".join(table))


@thin("options1-*", "options3-*")
@pytest.mark.parametrize(
    ("options", "status"),
    [
        ((), 0),
        (("--strict",), 2),
        (("--strict", "--allow-inconclusive"), 2),
        (("--strict", "--accept", WARNING), 0),
        (("--strict", "--accept", WARNING, "--accept", "untaken-step"), 2),
    ],
)
def test_the_reports_agree_with_the_exit_status(quorate, options, status):
    result = quorate(*PROVE, *options, *EVERY_REPORT)
    assert (result.exit_code, result.stdout[:6]) == (status, "PROVED")
    assert list_green_reports() == ([] if status else list(REPORTS))
    assert ("1 warning: exiting with 2 because of --strict" in result.stderr) == bool(status)
    assert ("[unused-acceptance:untaken-step]" in result.stdout) == ("untaken-step" in options)


@pytest.mark.parametrize("command", [PROVE, ("check", "ledger.py", "--exactly", "--engine", "reference")])
def test_a_strict_failure_is_reported_with_the_command_that_repeats_it(quorate, command):
    assert quorate(*command, "--strict", "--accept", "unused-acceptance", *EVERY_REPORT).exit_code == 2
    assert list_green_reports() == []
    assert next_command()[-3:] == ["--strict", "--accept", "unused-acceptance"]
    assert quorate(*next_command()).exit_code == 2


def test_a_kept_bound_fails_a_strict_proof_until_it_is_accepted(quorate):
    counted = MODEL.replace("    def audit(self) -> None:\n        pass\n", "")
    counted = counted.replace("    seen: Slot", "    used: frozenset[Slot] = shared(frozenset())\n    seen: Slot")
    counted = counted.replace("self.taken += 1", "self.taken += 1\n        self.used = frozenset({self.taken})")
    Path("ledger.py").write_text(counted.replace("self.written <= self.taken", "sum(self.used) <= self.taken"))
    failed = quorate(*PROVE, "--strict")
    assert (failed.exit_code, "[bound-kept:slots]" in failed.stdout) == (2, True)
    assert quorate(*PROVE, "--strict", "--accept", "bound-kept:slots").exit_code == 0


def test_an_accepted_warning_is_still_shown(quorate):
    accepting = (*PROVE, "--strict", "--accept", WARNING)
    assert "\naccepted: Ledger.audit" in quorate(*accepting).stdout
    assert quorate(*accepting, "--quiet").stderr.startswith("accepted: Ledger.audit")
    [diagnostic] = json.loads(quorate(*accepting, "--format", "json").stdout)["diagnostics"]
    assert (diagnostic["name"], diagnostic["accepted"]) == (WARNING, True)
    brief = quorate(*accepting, "--no-lemmas").stdout
    assert [line.split()[0] for line in brief.splitlines() if WARNING in line] == ["accepted"]


@pytest.mark.parametrize(
    ("options", "advice"),
    [
        (("--accept", "bound-kpet"), "did you mean bound-kept"),
        (("--accept", "doubt"), "cannot be accepted"),
        (("--report", "junit"), "junit needs a file"),
        (("--report", "github", "--format", "json"), "give the JSON a file"),
    ],
)
def test_a_bad_option_is_rejected_before_the_proof(quorate, options, advice):
    result = quorate(*PROVE, *options)
    assert (result.exit_code, result.stdout, advice in " ".join(result.stderr.split())) == (2, "", True)


@pytest.mark.parametrize(
    ("edit", "options", "status", "outcome"),
    [
        (UNCHANGED, ("--no-lemmas",), 3, "inconclusive"),
        (UNCHANGED, ("--no-lemmas", "--property", "is_safe"), 3, "inconclusive"),
        (("self.written <= self.taken", "self.written < 2"), (), 1, "violated"),
        (("self.taken += 1", "self.taken +="), (), 2, "mistake"),
        (UNCHANGED, ("--property", "is_save"), 2, "mistake"),
    ],
)
def test_no_report_is_green_without_a_proof(quorate, edit, options, status, outcome):
    Path("ledger.py").write_text(MODEL.replace(*edit))
    result = quorate(*PROVE, "--no-infer", *options, "--strict", "--accept", "bound-kept", *EVERY_REPORT)
    assert (result.exit_code, json.loads(read_report("jsonl"))["outcome"]) == (status, outcome)
    assert list_green_reports() == []
    assert "unused-acceptance" not in result.output
    assert "--no-infer" in next_command()


@pytest.mark.parametrize(("stop", "status"), [(KeyboardInterrupt, 130), (MemoryError, 3)])
def test_a_stop_before_any_result_replaces_the_reports_of_a_pass(quorate, monkeypatch, stop, status):
    def run(self):
        raise stop

    assert quorate(*PROVE, *EVERY_REPORT).exit_code == 0
    monkeypatch.setattr(ProofDriver, "run", run)
    assert quorate(*PROVE, "--allow-inconclusive", *EVERY_REPORT).exit_code == status
    assert list_green_reports() == []


def test_property_is_another_name_for_invariant(quorate):
    result = quorate(*PROVE, "--property", "is_safe", "--invariant", "sees_taken", "--format", "json")
    assert (result.exit_code, json.loads(result.stdout)["invariants"]) == (0, ["is_safe", "sees_taken"])


@thin("keys1-*", "keys2-*")
@pytest.mark.parametrize(
    ("keys", "options", "status"),
    [
        ((), (), 0),
        ((), ("--strict",), 2),
        (("strict = true", f'accept = "{WARNING}"'), (), 0),
        (("strict = true", f'accept = ["{WARNING}", "untaken-step"]'), (), 2),
        (("strict = true", f'accept = ["{WARNING}", "bound-kept"]'), (), 0),
    ],
)
def test_ci_and_its_next_command_agree_on_a_strict_proof(quorate, keys, options, status):
    configure(*keys)
    result = quorate("ci", *options, *EVERY_REPORT)
    assert result.exit_code == status
    assert list_green_reports() == ([] if status else list(REPORTS))
    command = json.loads(read_report("jsonl"))["command"]
    assert (f"to reproduce: {command}" in " ".join(result.stdout.split())) == bool(status)
    assert quorate(*shlex.split(command)[1:]).exit_code == status


def test_strictness_belongs_to_one_check(quorate):
    configure("[[check]]", 'name = "search"', 'model = "ledger.py"', "strict = true")
    commands = [line.strip() for line in quorate("config").stdout.splitlines() if line.startswith("  quorate ")]
    assert commands == ["quorate prove ledger.py --jobs 1", "quorate check ledger.py --strict"]
    Path("quorate.toml").write_text(f"strict = true\n{Path('quorate.toml').read_text()}")
    result = quorate("ci")
    assert (result.exit_code, "unknown key strict" in result.stderr) == (2, True)


def test_an_interrupted_ci_reports_its_proof_as_not_proved(quorate, monkeypatch):
    def interrupt(*arguments):
        raise KeyboardInterrupt

    configure()
    monkeypatch.setattr(ci, "run_configured_checks", interrupt)
    assert quorate("ci", *EVERY_REPORT).exit_code == 130
    assert (list_green_reports(), json.loads(read_report("jsonl"))["outcome"]) == ([], "inconclusive")


def test_python_takes_strict_and_accept(tmp_path):
    model = load(tmp_path, MODEL).Ledger
    assert prove(model(), jobs=1)
    strict = prove(model(), jobs=1, strict=True)
    assert (bool(strict), strict.outcome) == (False, ProofOutcome.PROVED)
    assert [warning.name for warning in strict.unaccepted] == [WARNING]
    assert WARNING in repr(strict)
    assert not strict.named("other")
    assert strict.accept(WARNING)
    assert not strict.accept(WARNING, "untaken-step")
    assert strict.accept(WARNING, "bound-kept")
    assert prove(model(), jobs=1, strict=True, accept=WARNING)
    assert not prove(model(), lemmas=(), jobs=1, strict=True, accept=[WARNING])
    assert not Proof.stopped("Ledger", {})
    with pytest.raises(ModelError, match="no warning 'typo'"):
        prove(model(), accept=["typo"])
