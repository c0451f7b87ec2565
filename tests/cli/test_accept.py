"""Every warning has a code, by which a user can accept it and no other."""

import json
import pickle
import re
from dataclasses import replace
from pathlib import Path

import pytest

from quorate.checker import check
from quorate.models.language import ModelError, Place
from quorate.models.language.diagnostics import INTERNAL_CODES, Acceptance, Code, Diagnostic
from quorate.testing import assert_holds

from ..codegen.lower.harness import load

ROOT = Path(__file__).parents[2]

MODEL = """\
from typing import Annotated
from quorate.models.language import *


class Lamp(Protocol):
    level: Annotated[int, Range(0, 3)] = shared(0)

    @action
    def brighten(self) -> None:
        require(self.level < 2)
        self.level += 1

    @action
    def blow(self) -> None:
        require(self.level > 2)
        self.level = 0

    @action
    def flicker(self) -> None:
        require(self.level > 2)
        self.level = 1

    def polish(self) -> None:
        pass

    @invariant
    def is_safe(self) -> bool:
        return self.level < 3
"""
BOTH = "untaken-step:blow", "untaken-step:flicker"
ALL = *BOTH, "unused-definition:Lamp.polish"


@pytest.fixture(autouse=True)
def lamp(folder):
    Path("lamp.py").write_text(MODEL)


@pytest.fixture
def strict(quorate):
    def run(*names, options=()):
        accepted = (word for name in names for word in ("--accept", name))
        return quorate("check", "lamp.py", "--exactly", "--engine", "reference", "--strict", *accepted, *options)

    return run


def test_the_name_of_each_warning_is_printed_and_accepts_it(strict):
    failed = strict()
    names = re.findall(r"\[(\S+)\]$", failed.stdout, re.MULTILINE)
    assert (failed.exit_code, sorted(names)) == (2, sorted(ALL))
    passed = strict(*names)
    assert passed.exit_code == 0
    assert "accepted: blow was never taken [untaken-step:blow]" in passed.stdout.splitlines()


@pytest.mark.parametrize("missing", ALL)
def test_any_other_warning_still_fails(strict, missing):
    result = strict(*(name for name in ALL if name != missing))
    assert (result.exit_code, "1 warning: exiting with 2" in result.stderr) == (2, True)


def test_a_code_alone_accepts_every_subject(strict):
    assert strict("untaken-step", "[unused-definition]").exit_code == 0


def test_an_acceptance_that_matches_nothing_is_a_warning(strict):
    result = strict(*ALL, "untaken-step:brighten")
    assert result.exit_code == 2
    assert "[unused-acceptance:untaken-step:brighten]" in result.stdout
    assert strict(*ALL, "untaken-step:brighten", "unused-acceptance").exit_code == 0


@pytest.mark.parametrize(
    ("name", "advice"),
    [
        ("untaken-stpe", "did you mean untaken-step"),
        ("doubt", "a doubt cannot be accepted"),
        ("untaken-step:", "has no subject"),
        ("rare-fallback", "there is no warning"),
    ],
)
def test_a_bad_name_is_a_usage_error(strict, name, advice):
    result = strict(name)
    assert (result.exit_code, advice in " ".join(result.stderr.split()), result.stdout) == (2, True, "")


def test_no_acceptance_turns_an_inconclusive_check_or_a_violation_into_a_pass(strict):
    every = [code for code in Code if code not in (Code.DOUBT, *INTERNAL_CODES)]
    assert strict(*every, options=("--max-states", "1")).exit_code == 3
    Path("lamp.py").write_text(MODEL.replace("return self.level < 3", "return self.level < 2"))
    violated = strict(*every)
    assert (violated.exit_code, "unused-acceptance" in violated.stdout) == (1, False)


def test_json_has_the_texts_and_their_codes(strict):
    data = json.loads(strict("untaken-step:blow", options=("--format", "json")).stdout)
    assert data["warnings"] == [diagnostic["text"] for diagnostic in data["diagnostics"]]
    rows = {(row["code"], row["subject"], row["file"], row["line"], row["accepted"]) for row in data["diagnostics"]}
    assert rows == {
        ("unused-definition", "Lamp.polish", "lamp.py", 23, False),
        ("untaken-step", "blow", "lamp.py", 13, True),
        ("untaken-step", "flicker", "lamp.py", 18, False),
    }


def test_sarif_and_annotations_have_the_codes(strict):
    result = strict("untaken-step:blow", options=("--report", "sarif=out.sarif", "--report", "github"))
    [run] = json.loads(Path("out.sarif").read_text())["runs"]
    rows = {(row["ruleId"], row["level"], "suppressions" in row) for row in run["results"]}
    assert rows == {
        ("mistake/strict", "error", False),
        ("warning/unused-definition", "warning", False),
        ("warning/untaken-step", "warning", True),
        ("warning/untaken-step", "warning", False),
    }
    assert {rule["id"] for rule in run["tool"]["driver"]["rules"]} == {row[0] for row in rows}
    assert re.search(r"^::warning file=lamp.py,line=23,.*::\[unused-definition:Lamp.polish\]", result.stdout, re.M)
    assert re.search(r"^::notice .*::\[untaken-step:blow\] accepted", result.stdout, re.MULTILINE)


def configure(accept):
    settings = f'name = "lamp"\nmodel = "lamp.py"\nexactly = true\nstrict = true\naccept = {json.dumps(accept)}\n'
    Path("quorate.toml").write_text(f"[[check]]\n{settings}")


@pytest.mark.parametrize(
    ("accept", "status"),
    [(ALL, 0), (BOTH, 2), ((), 2), ((*ALL, "vacuous-property"), 2), ((*ALL, "symmetry-off"), 0)],
)
def test_a_configuration_accepts_warnings(quorate, accept, status):
    configure(accept)
    assert quorate("ci").exit_code == status


def test_an_unknown_code_in_a_configuration_names_its_line(quorate):
    configure(["untaken-stpe"])
    result = quorate("ci")
    assert result.exit_code == 2
    assert result.stderr.startswith("quorate.toml:6")
    assert "did you mean untaken-step" in result.stderr


def test_python_accepts_warnings(tmp_path):
    model = load(tmp_path, MODEL).Lamp
    result = check(model(), exactly=True, engine="reference")
    assert all(isinstance(warning, str) for warning in result.warnings)
    assert [warning.name for warning in result.accept(*BOTH).unaccepted] == [ALL[-1]]
    assert result.accept(*BOTH).warnings == result.warnings
    assert assert_holds(model(), exactly=True, strict=True, accept=ALL).unaccepted == ()
    with pytest.raises(AssertionError, match="unused-definition"):
        assert_holds(model(), exactly=True, strict=True, accept="untaken-step")
    with pytest.raises(ModelError, match="no warning 'typo'"):
        assert_holds(model(), exactly=True, accept=["typo"])


def test_a_warning_keeps_its_attributes_between_processes():
    warning = Diagnostic("text", Code.UNTAKEN_STEP, "faults[1]", Place("model.py", 3), True)
    assert vars(pickle.loads(pickle.dumps(warning))) == vars(warning)


@pytest.mark.parametrize("text", ["untaken-step:faults[1]", "[untaken-step:faults[1]]", " untaken-step : faults[1] "])
def test_a_name_can_be_pasted_with_its_brackets(text):
    assert Acceptance.parse(text) == (Code.UNTAKEN_STEP, "faults[1]")


def test_the_manual_explains_each_code():
    _, _, tables = (ROOT / "docs/warnings.md").read_text().partition("## The model")
    rows = re.findall(r"^\| `([a-z-]+)` \|(.*)\|$", tables, re.MULTILINE)
    retired = Code.DEFAULT_BOUNDS, Code.UNKNOWN_LOSS  # no check gives them, so only the changelog has them
    assert [code for code, _ in rows] == [code for code in Code if code not in (*INTERNAL_CODES, *retired)]
    for code, cells in rows:
        _, cause, remedy = map(str.strip, cells.split("|"))
        assert cause, code
        assert remedy, code


def test_each_code_is_in_use():
    folders = ("checker", "logs", "testing", "models/language")
    source = "".join(file.read_text() for folder in folders for file in (ROOT / folder).rglob("*.py"))
    assert [code for code in Code if f"Code.{code.name}" not in source] == []


def test_a_plain_string_among_the_warnings_gets_a_code(tmp_path):
    model = load(tmp_path, MODEL).Lamp
    result = replace(check(model(), exactly=True, engine="reference"), warnings=("from a script",))
    assert "warning: from a script [other]" in str(result)
    assert not result.accept("other").unaccepted
