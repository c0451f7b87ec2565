"""The `ci`, `config` and `init` subcommands."""

from __future__ import annotations

import json
import re
import shutil
import signal
import subprocess
import sys
import tomllib
from pathlib import Path
from xml.etree import ElementTree

import pytest
from click.testing import Result

from .. import budgets
from ..support.command_line import Quorate, Spawn, mentions

COUNTER = '[[check]]\nname = "counter"\nmodel = "counter.py"\nparameters = { limit = 6 }\n'
JUGS = '[[check]]\nname = "jugs"\nmodel = "die-hard"\nexactly = true\n'
PETERSON = '[[check]]\nname = "peterson"\nmodel = "peterson"\nexactly = true\n'
KNOWN = 'expect = "violated: not_solved"\n'


def configure(folder: Path, *checks: str) -> None:
    (folder / "quorate.toml").write_text("\n".join(checks))


def table(result: Result) -> list[list[str]]:
    """Parse the summary table into outcome, name and details."""
    lines = result.stdout.rpartition("\n\n")[2].splitlines()
    lines = [line for line in lines if not re.match(r" +to [a-z ]+: quorate ", line)]  # see test_next_steps.py
    return [line.split(maxsplit=2) if line[0] != " " else ["", *line.split(maxsplit=1)] for line in lines]


def assert_rows(result, *expected):
    """Compare each row's outcome and name, and the identifiers that its details mention."""
    for row, (outcome, name, *details) in zip(table(result), expected, strict=True):
        assert row[:2] == [outcome, name]
        assert mentions(row[2], *details)


def git(folder: Path, *words: str) -> None:
    identity = ["-c", "user.name=somebody", "-c", "user.email=somebody@example.org", "-c", "commit.gpgsign=false"]
    subprocess.run(["git", "-C", str(folder), *identity, *words], check=True, capture_output=True)


def test_passing_checks_report_their_bounds(quorate: Quorate, folder: Path) -> None:
    configure(folder, COUNTER.replace("6", "5"), JUGS + KNOWN)
    result = quorate("ci")
    assert result.exit_code == 0
    assert_rows(result, ["PASSED", "counter", "limit=5"], ["PASSED", "jugs", "not_solved", 6, "expected"])
    assert "warning: counter: panic" in result.stderr


def test_counterexample_is_saved_and_replayed_first(quorate: Quorate, folder: Path) -> None:
    configure(folder, COUNTER)
    result = quorate("ci")
    assert result.exit_code == 1
    assert_rows(result, ["VIOLATED", "counter", "small", 6])
    (saved,) = (folder / "traces/counter").iterdir()
    assert f"quorate replay traces/counter/{saved.name} --model counter.py\n" in result.stdout

    result = quorate("ci")
    assert result.exit_code == 1
    assert_rows(
        result, ["VIOLATED", f"traces/counter/{saved.name}", "reproduced", "small", 6], ["", "counter", "not checked"]
    )

    source = (folder / "counter.py").read_text()
    (folder / "counter.py").write_text(source.replace("self.count += 1", "require(self.count < 5); self.count += 1"))
    result = quorate("ci")
    assert result.exit_code == 0
    assert [line[:2] for line in table(result)] == [["PASSED", "saved"], ["PASSED", "counter"]]


def test_shared_trace_folder_respects_each_expectation(quorate: Quorate, folder: Path) -> None:
    shared = 'traces = "old bugs"\n'
    configure(folder, JUGS + KNOWN + shared, COUNTER.replace("6", "5") + shared)
    for command in (("die-hard", "--exactly"), ("counter.py", "-p", "limit=6")):
        assert quorate("check", *command, "--engine", "reference", "--keep", "old bugs").exit_code == 1
    jugs, counter, *_ = quorate("ci", "--keep-going").stdout.rpartition("\n\n")[2].splitlines()
    assert mentions(jugs, "PASSED", "saved traces", 1)
    assert mentions(counter, "VIOLATED", "old bugs/counter-", "reproduced", "small", 6)


def test_only_kept_replays_without_checking(quorate: Quorate, folder: Path) -> None:
    configure(folder, COUNTER)
    assert quorate("ci", "--only-kept").exit_code == 0
    assert quorate("check", "counter.py", "-p", "limit=6", "--keep", "traces/counter").exit_code == 1
    configure(folder, COUNTER, PETERSON)
    result = quorate("ci", "--only-kept", "--keep-going")
    assert result.exit_code == 1
    assert [line[0] for line in table(result)] == ["VIOLATED", "", ""]


def test_all_checks_are_in_one_report(quorate: Quorate, folder: Path) -> None:
    configure(folder, COUNTER, PETERSON)
    assert quorate("ci", "--keep-going", "--report", "jsonl=found").exit_code == 1
    found = [json.loads(line) for line in (folder / "found").read_text().splitlines()]
    assert [(case["name"], case["outcome"]) for case in found] == [("counter", "violated"), ("peterson", "passed")]


@pytest.mark.parametrize(("options", "tag"), [((), "error"), (("--only-kept",), "skipped")])
def test_the_checks_that_did_not_run_are_in_the_report(quorate, folder, options, tag):
    configure(folder, COUNTER, PETERSON)
    if not options:
        assert quorate("check", "counter.py", "-p", "limit=6", "--keep", "traces/counter").exit_code == 1
    assert quorate("ci", *options, "--report", "junit=found").exit_code == (0 if options else 1)
    suites = ElementTree.parse(folder / "found").getroot()
    assert [(suite.get("name"), suite[1][0].tag) for suite in suites][-2:] == [("counter", tag), ("peterson", tag)]


@pytest.mark.parametrize(("limit", "status"), [("5", 2), ("6", 1)])
def test_unwritable_report_fails_the_run(
    quorate: Quorate, folder: Path, monkeypatch: pytest.MonkeyPatch, limit: str, status: int
) -> None:
    configure(folder, COUNTER.replace("6", limit))
    (folder / "summary").mkdir()
    monkeypatch.setenv("GITHUB_STEP_SUMMARY", str(folder / "summary"))
    result = quorate("ci", "--report", "github")
    assert result.exit_code == status
    assert "error[unwritable]: " in result.stderr


def test_violation_counts_even_if_its_trace_cannot_be_saved(quorate: Quorate, folder: Path) -> None:
    configure(folder, COUNTER)
    (folder / "traces").write_text("a file")
    result = quorate("ci")
    assert result.exit_code == 1
    assert mentions(result.stderr, "error[unwritable]", "traces/counter")


def test_keep_going_runs_all_checks_and_violations_take_precedence(quorate: Quorate, folder: Path) -> None:
    (folder / "odd.py").write_text((folder / "counter.py").read_text().replace('Range(0, "limit")', "Range(0, 1 // 0)"))
    missing, odd = (f'[[check]]\nname = "{name}"\nmodel = "{name}.py"\n' for name in ("conter", "odd"))
    configure(folder, JUGS, missing, odd, PETERSON + 'expect = "violated: mutual"', COUNTER)
    result = quorate("ci", "--keep-going")
    assert result.exit_code == 1
    assert_rows(
        result,
        ["VIOLATED", "jugs", "not_solved", 6],
        ["ERROR", "conter", "conter.py"],
        ["ERROR", "odd", "ZeroDivisionError"],
        ["ERROR", "peterson", "mutual"],
        ["VIOLATED", "counter", "small", 6],
    )
    assert "quorate.toml:8:1: error[unknown-model]: " in result.stderr
    assert "quorate.toml:18:1: error[unknown-property]: " in result.stderr


def test_missing_expected_violation_is_an_error(quorate: Quorate, folder: Path) -> None:
    configure(folder, PETERSON + 'expect = "violated: mutual_exclusion"')
    result = quorate("ci")
    assert result.exit_code == 2
    assert_rows(result, ["ERROR", "peterson", "mutual_exclusion", "violated"])


def test_two_folders_may_have_modules_of_the_same_name(quorate: Quorate, folder: Path) -> None:
    source = (folder / "counter.py").read_text().replace("from typing", "from stride import STRIDE\nfrom typing")
    for name, stride in (("one", 1), ("two", 2)):
        (folder / name).mkdir()
        (folder / name / "stride.py").write_text(f"STRIDE = {stride}\n")
        (folder / name / "stepping.py").write_text(source.replace("self.count += 1", "self.count += STRIDE"))
    checks = '[[check]]\nname = "{0}"\nmodel = "{0}/stepping.py"\nparameters = {{ limit = 6 }}\n'
    configure(folder, checks.format("one"), checks.format("two"))
    assert_rows(quorate("ci", "--keep-going"), ["VIOLATED", "one", "small", 6], ["VIOLATED", "two", "small", 3])


def test_changed_since_skips_unchanged_checks(quorate: Quorate, folder: Path) -> None:
    configure(folder, COUNTER.replace("6", "5"), PETERSON)
    git(folder, "init", "--initial-branch", "main")
    git(folder, "add", ".")
    git(folder, "commit", "--message", "all")
    result = quorate("ci", "--changed-since", "main")
    assert result.exit_code == 0
    assert [row[0] for row in table(result)] == ["", "", "nothing"]

    with (folder / "counter.py").open("a") as source:
        source.write("\n# changed\n")
    assert_rows(
        quorate("ci", "--changed-since", "main"),
        ["PASSED", "counter", "limit=5"],
        ["", "peterson", "unchanged", "main"],
    )
    (folder / "requirements.txt").write_text("quorate==2.0\n")
    git(folder, "add", "requirements.txt")
    assert [line[0] for line in table(quorate("ci", "--changed-since", "main"))] == ["PASSED", "PASSED"]

    result = quorate("ci", "--changed-since", "origin/main")
    assert (result.exit_code, result.stdout) == (2, "")
    assert "because Not a valid object name origin/main\n" in result.stderr


def test_changed_since_requires_a_repository(quorate: Quorate, folder: Path) -> None:
    configure(folder, PETERSON)
    result = quorate("ci", "--changed-since", "main")
    assert result.exit_code == 2
    assert "because not a git repository" in result.stderr


def test_interrupt_prints_finished_checks(spawn: Spawn, folder: Path) -> None:
    configure(folder, PETERSON, '[[check]]\nname = "long"\nmodel = "endless.py"\ntime = "1h"\n')
    process = spawn("ci")
    assert process.stderr is not None
    assert any("checking long; 1 done" in line for line in process.stderr)
    process.send_signal(signal.SIGINT)
    output, stderr = process.communicate()
    assert (process.returncode, stderr.splitlines()[-1]) == (130, "interrupted")
    assert [line.split()[:2] for line in output.splitlines()] == [["PASSED", "peterson"], ["long", "not"]]


def test_config_shows_the_source_of_each_setting(quorate: Quorate, folder: Path) -> None:
    configure(folder, COUNTER)
    result = quorate("config")
    assert result.exit_code == 0
    lines = [line.split() for line in result.stdout.splitlines()]
    assert lines[:3] == [
        ["counter"],
        ["model", "counter.py", "quorate.toml:3"],
        ["parameters", "limit=6", "quorate.toml:4"],
    ]
    assert ["traces", "traces/counter", "default"] in lines
    assert result.stdout.endswith("\n  quorate check counter.py -p limit=6\n")


def test_missing_configuration_suggests_init(quorate: Quorate) -> None:
    result = quorate("ci")
    assert (result.exit_code, result.stdout) == (2, "")
    assert mentions(result.stderr, "instead", "quorate init")


GENERATED_FILES = ["quorate.toml", "protocol/cautious.py", "protocol/test_cautious.py", ".github/workflows/quorate.yml"]


def test_init_creates_only_missing_files(quorate: Quorate, folder: Path) -> None:
    result = quorate("init")
    assert result.exit_code == 0
    assert result.stdout.splitlines()[:4] == [f"wrote  {name}" for name in GENERATED_FILES]
    assert "\n      - run: quorate ci --report github ${GITHUB_BASE_REF:+" in (folder / GENERATED_FILES[3]).read_text()
    assert quorate("config").stdout.endswith("\n  quorate check raft --with protocol/cautious.py --strict\n")

    (folder / GENERATED_FILES[1]).write_text("mine")
    (folder / GENERATED_FILES[2]).unlink()
    lines = quorate("init").stdout.splitlines()
    assert [line.split()[0] for line in lines[:4]] == ["left", "left", "wrote", "left"]
    assert (folder / GENERATED_FILES[1]).read_text() == "mine"


@pytest.mark.parametrize(("name", "check"), [("counter.py", "counter"), ("counter.py:Counter", "Counter")])
def test_init_sets_up_the_users_model_from_any_folder(quorate, folder, monkeypatch, name, check):
    git(folder, "init")
    (folder / "my specs").mkdir()
    (folder / "counter.py").rename(folder / "my specs/counter.py")
    monkeypatch.chdir(folder / "my specs")
    assert quorate("init", name).exit_code == 0
    (table,) = tomllib.loads((folder / "quorate.toml").read_text())["check"]
    assert table == {"name": check, "model": f"my specs/{name}", "strict": True}
    assert not (folder / "protocol").exists()
    assert quorate("config").exit_code == 0


def test_init_prints_the_table_for_a_configuration_that_exists(quorate, folder):
    configuration = "[[tool.quorate.check]]\nname = 'it'\nmodel = 'raft'\n"
    (folder / "pyproject.toml").write_text(configuration)
    assert '[[tool.quorate.check]]\nname = "counter"\nmodel = "counter.py"' in quorate("init", "counter.py").stdout
    assert (folder / "pyproject.toml").read_text() == configuration


@pytest.mark.parametrize("name", ["missing.py", "../counter.py"])
def test_init_writes_nothing_for_a_model_that_ci_could_not_load(quorate, folder, monkeypatch, name):
    (folder / "inner").mkdir()
    git(folder / "inner", "init")
    monkeypatch.chdir(folder / "inner")
    assert quorate("init", name).exit_code == 2
    assert [path.name for path in Path().iterdir()] == [".git"]


def test_init_says_what_an_older_workflow_lacks(quorate: Quorate, folder: Path) -> None:
    assert "workflows/quorate.yml does not" not in quorate("init").stdout
    workflow = folder / ".github/workflows/quorate.yml"
    workflow.write_text("run: pip install ./third_party/quorate-0.1.0-py3-none-any.whl && quorate ci\n")
    output = quorate("init").stdout
    assert ("does not pass --compare" in output, "installs another copy" in output) == (True, True)


def test_init_respects_configuration_in_pyproject(quorate: Quorate, folder: Path) -> None:
    (folder / "pyproject.toml").write_text("[[tool.quorate.check]]\nname = 'it'\nmodel = 'raft'\n")
    assert quorate("init").stdout.startswith("left   pyproject.toml ")
    assert not (folder / "quorate.toml").exists()


@pytest.mark.slow
@pytest.mark.usefixtures("given_bounds")
def test_generated_project_passes_and_catches_a_bug(quorate: Quorate, folder: Path) -> None:
    quorate("init")
    # The generated tests get the short check too. `test_default_check.py` has the whole one for Raft.
    shutil.copy(budgets.__file__, folder / "protocol" / "conftest.py")
    short = "-o", "usefixtures=given_bounds"
    subprocess.run([sys.executable, "-m", "pytest", "protocol", *short], cwd=folder, check=True)
    (folder / "protocol" / "conftest.py").unlink()
    assert quorate("ci").exit_code == 0
    candidate = folder / GENERATED_FILES[1]
    rule = "super().is_up_to_date(m) and m.last_term < m.term"
    assert rule in candidate.read_text()
    candidate.write_text(candidate.read_text().replace(rule, "True"))
    assert quorate("ci").exit_code == 1
