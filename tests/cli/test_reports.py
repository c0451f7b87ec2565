"""`--report`: reports are written in addition to the normal output."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from quorate.checker.reporting.formats import REPORTS

from ..support.command_line import Quorate, mentions


@pytest.fixture(autouse=True)
def summary(folder: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The file that receives the GitHub job summary."""
    monkeypatch.setenv("GITHUB_STEP_SUMMARY", str(folder / "summary.md"))
    return folder / "summary.md"


def test_one_run_writes_several_reports(quorate: Quorate, folder: Path, summary: Path) -> None:
    wanted = [word for name in REPORTS for word in ("--report", f"{name}=out.{name}")]
    result = quorate("check", "counter.py", "-p", "limit=9", *wanted)
    assert result.exit_code == 1
    assert "\nVIOLATED  " in result.stdout
    assert {path.name for path in folder.glob("out.*")} == {f"out.{name}" for name in REPORTS}
    [issue] = json.loads((folder / "out.gitlab").read_text())
    assert issue["location"] == {"path": "counter.py", "lines": {"begin": 17}}  # go_up, which made the last step
    assert not summary.exists()


def test_github_gets_annotations_and_a_summary(quorate: Quorate, summary: Path) -> None:
    summary.write_text("said before\n")
    result = quorate("check", "counter.py", "-p", "limit=9", "--report", "github", "--trace", "t.json", "-q")
    assert "\n::error file=counter.py,line=17,title=counter.py::small " in result.stdout
    assert summary.read_text().startswith("said before\n### quorate: 1 violated\n")
    assert "```sh\nquorate check counter.py -p limit=9\n```" in summary.read_text()


@pytest.mark.usefixtures("until_decided")
def test_reproduction_command_has_the_bounds_of_the_violation(quorate: Quorate, folder: Path) -> None:
    result = quorate("check", "counter.py", "--time", "20", "--property", "small", "--report", "jsonl=out")
    assert result.exit_code == 1
    again = json.loads((folder / "out").read_text())["command"]
    assert again == "quorate check counter.py -p limit=6 --property small"
    assert quorate(*again.split()[1:]).exit_code == 1


@pytest.mark.parametrize(
    ("model", "line", "expected"),
    [
        ("failing.py", 22, "IndexError"),
        ("nothing.py", None, "nothing.py"),
    ],
)
def test_model_error_is_reported(quorate: Quorate, folder: Path, model: str, line: int | None, expected: str) -> None:
    assert quorate("check", model, "--exactly", "--report", "jsonl=out").exit_code == 2
    case = json.loads((folder / "out").read_text())
    assert case["outcome"] == "mistake"
    [entry] = case["properties"]
    assert (entry["line"], expected in entry["said"]) == (line, True)


def test_simulation_is_reported_as_inconclusive(quorate: Quorate, folder: Path) -> None:
    assert quorate("simulate", "counter.py", "--exactly", "--walks", 9, "--report", "jsonl=out").exit_code == 3
    case = json.loads((folder / "out").read_text())
    assert (case["outcome"], case["command"]) == ("inconclusive", "quorate simulate counter.py --walks 9 --exactly")


@pytest.mark.parametrize(
    ("wanted", "expected"),
    [
        (["junti=out"], "junit?"),
        (["pdf=out"], "junit, sarif, github"),
        (["junit"], "--report junit=FILE"),
        (["sarif=-"], "--report sarif=FILE"),
        (["junit=no/out"], "/no/out"),
        (["junit=out", "sarif=out"], "two outputs"),
    ],
)
def test_invalid_report_is_rejected_before_the_run(quorate: Quorate, wanted: list[str], expected: str) -> None:
    result = quorate("check", "endless.py", *(word for each in wanted for word in ("--report", each)))
    assert result.exit_code == 2
    assert expected in " ".join(result.stderr.split())


def test_a_report_and_another_output_cannot_share_a_file(quorate: Quorate) -> None:
    result = quorate("check", "endless.py", "--report", "junit=out", "--trace", "out")
    assert result.exit_code == 2
    assert "error[unwritable]" in result.stderr


def test_annotations_conflict_with_json_on_stdout(quorate: Quorate) -> None:
    result = quorate("check", "endless.py", "--report", "github", "--format", "json")
    assert result.exit_code == 2
    assert "--output FILE" in result.stderr


@pytest.mark.parametrize(("limit", "status"), [(3, 2), (9, 1)])
def test_failed_report_keeps_the_result_and_other_reports(
    quorate: Quorate, folder: Path, summary: Path, limit: int, status: int
) -> None:
    summary.write_text("x" * 2**20)
    result = quorate("check", "counter.py", "-p", f"limit={limit}", "--report", "github", "--report", "junit=out")
    assert result.exit_code == status
    assert ("\nHOLDS  " if limit == 3 else "\nVIOLATED  ") in result.stdout
    assert mentions(result.stderr, "error[unwritable]", "1,048,576")
    assert summary.stat().st_size == 2**20
    assert (folder / "out").exists()
