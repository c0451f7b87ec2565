"""Run the examples in the documentation and compare its reference tables with the code."""

from __future__ import annotations

import doctest
import gc
import json
import os
import re
import shlex
import signal
import subprocess
import sys
import threading
from pathlib import Path
from types import FrameType
from unittest.mock import Mock

import click
import pytest
from click.testing import CliRunner

from quorate.checker.__main__ import main as entry_point
from quorate.checker.cli import main
from quorate.checker.core.results.proof import Proof
from quorate.checker.engines.symbolic.solving import minimize
from quorate.checker.loading.model import ModelSpec
from quorate.checker.reporting.formats import REPORTS
from quorate.checker.reporting.proof_json import as_data
from quorate.checker.reporting.proof_text import ProofReport
from quorate.checker.reporting.trace_files import FORMATS_BY_SUFFIX
from quorate.checker.workflows.ci.values import KEYS
from quorate.checker.workflows.explorer import ExplorerService

from .budgets import AMPLE

ROOT = Path(__file__).parent.parent
COMMAND_LINE = "docs/command-line.md"
CONFIGURATION = "docs/ci.md"
DRIVING = "docs/testing.md#Drive an implementation with a script"
OUTPUT_FORMATS = "docs/output-formats.md"
PROOFS = "docs/proofs.md"

pytestmark = pytest.mark.usefixtures("given_bounds")


@pytest.fixture(autouse=True)
def in_temporary_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    yield
    for file in tmp_path.glob("*.py"):  # other pages have modules of the same names
        sys.modules.pop(file.stem, None)


def read(document: str) -> str:
    """Return a page or, for `PAGE#Heading`, that section with its subsections."""
    page, _, heading = document.partition("#")
    text = (ROOT / page).read_text()
    if not heading:
        return text
    _, level, rest = re.split(rf"\n(#+) {re.escape(heading)}\n", text)
    return re.split(rf"\n#{{2,{len(level)}}} ", rest)[0]


def blocks(document: str, language: str) -> list[str]:
    return re.findall(rf"^```{language}\n(.*?)^```$", read(document), flags=re.DOTALL | re.MULTILINE)


def commands(block: str) -> list[tuple[list[str], str]]:
    """Return the arguments and expected output of each command in a console block."""
    pieces = re.split(r"^\$ ", block, flags=re.MULTILINE)[1:]
    return [(shlex.split(command), expected) for command, expected in (piece.split("\n", 1) for piece in pieces)]


def run(*arguments: str) -> tuple[int, str]:
    result = CliRunner().invoke(main, list(arguments))
    return result.exit_code, result.stdout


def assert_matches(expected: str, output: str) -> None:
    """Compare output with a documented example, in which `...` matches any text."""
    assert doctest.OutputChecker().check_output(expected, output, doctest.ELLIPSIS), output


def assert_console_examples(document: str, *options: str, count: int) -> None:
    """Run a page's `count` console commands with `options` appended, and check their output."""
    examples = [pair for block in blocks(document, "console") for pair in commands(block)]
    assert len(examples) == count
    for (program, *arguments), expected in examples:
        assert program == "quorate"
        status, output = run(*arguments, *options)
        assert_matches(expected, output)
        assert expected or status == 0


def subcommand(name: str) -> click.Command:
    _, found, _ = main.resolve_command(click.Context(main), [name])
    assert found
    return found


def test_language_guide_lock_needs_durable_holder() -> None:
    source, *_ = blocks("docs/language.md", "python")
    Path("lock.py").write_text(source)
    status, output = run("check", "lock.py", "--format", "json")
    assert status == 1
    assert json.loads(output)["violation"]["property"] == "mutual_exclusion"
    Path("lock_durable.py").write_text(source.replace("= volatile(None)", "= durable(None)"))
    assert run("check", "lock_durable.py")[0] == 0


def test_tutorial_output_and_diagram_match() -> None:
    for name, source in zip(("lock.py", "lease.py"), blocks("docs/start.md", "python"), strict=True):
        Path(name).write_text(source)
    assert_console_examples("docs/start.md", count=6)
    assert Path("lost.svg").read_text() == (ROOT / "docs/start.svg").read_text()


def test_language_guide_candidate_change_is_violated() -> None:
    _, candidate, protocol, *_ = blocks("docs/language.md", "python")
    imports = "from quorate.models.language import *\nfrom quorate.models.raft import *\n"
    Path("eager.py").write_text(f"{imports}{candidate}")
    assert run("check", "raft", "--with", "eager.py:EagerServer", "--exactly", "--symmetry", "--quiet")[0] == 1
    Path("over_tcp.py").write_text(f"{imports}{candidate}\n\n{protocol}")
    assert run("check", "over_tcp.py", "--exactly", "--symmetry", "--quiet")[0] == 1


def test_language_guide_parameter_constraint_is_enforced() -> None:
    *_, source, _ = blocks("docs/language.md", "python")
    disk = "from quorate.models.language import *\n\n\nclass Disk(Process):\n    full: bool = durable(False)\n\n\n"
    Path("stored.py").write_text(f"{disk}{source}")
    assert json.loads(run("check", "stored.py", "-p", "disks=5", "--deadlock", "--format", "json")[1])[
        "parameters"
    ] == {
        "disks": 5,
        "copies": 3,
    }
    result = CliRunner().invoke(main, ["check", "stored.py", "-p", "disks=5", "-p", "copies=2"])
    assert result.exit_code == 2
    assert "error[does-not-fit]" in result.stderr
    assert "disks=5, copies=2" in result.stderr
    assert "-p copies=3" in result.stderr


def test_language_guide_preset_has_documented_counts() -> None:
    *_, source = blocks("docs/language.md", "python")
    imports = "from quorate.models.language import *\nfrom quorate.models.raft import *\n"
    Path("sized.py").write_text(f"{imports}class Sized(Raft):\n    {source.strip()}\n")
    status, output = run("check", "sized.py", "--size", "small", "--format", "json")
    found = json.loads(output)
    assert status == 0
    assert source.count(f"{found['distinct_states']:_}, {found['generated_states']:_}, {found['depth']}") == 1
    assert run("check", "sized.py", "--size", "huge")[0] == 2


def test_readme_examples_match() -> None:
    (candidate, api) = blocks("README.md", "python")
    Path("eager.py").write_text(candidate)
    assert_console_examples("README.md", count=4)
    exec(compile(api, "README.md", "exec"), {})


def rows(heading: str, document: str = COMMAND_LINE) -> list[list[str]]:
    """Return the cells of the table rows in a section that have code in their first column."""
    section = read(f"{document.partition('#')[0]}#{heading}")
    lines = [line.strip("|").split("|") for line in section.splitlines() if line.startswith("| ")]
    return [[cell.strip() for cell in line] for line in lines if any("`" in cell for cell in line[:1])]


def quoted(cell: str) -> list[str]:
    return re.findall(r"`([^`]+)`", cell)


def test_recovery_example_matches_and_a_timer_fixes_it() -> None:
    (source,) = blocks("docs/recovery.md", "python")
    Path("mirrors.py").write_text(source)
    assert_console_examples("docs/recovery.md", count=1)
    Path("timed.py").write_text(source.replace("@operator_action", "@timer"))
    assert run("check", "timed.py", "--property", "catches_up")[0] == 0


def test_compare_example_matches() -> None:
    (candidate,) = blocks("docs/compare.md", "python")
    Path("shy.py").write_text(candidate)
    assert_console_examples("docs/compare.md", "--time", str(AMPLE), count=1)


@pytest.mark.parametrize(("page", "count"), [("docs/saved-traces.md", 3), (OUTPUT_FORMATS, 1)])
def test_trace_and_json_examples_match(page: str, count: int) -> None:
    assert_console_examples(page, count=count)


def test_commands_are_documented() -> None:
    documented = {text.split()[0] for usage, _ in rows("Commands") for text in quoted(usage)}
    assert documented == set(main.list_commands(click.Context(main)))


def test_check_options_are_documented() -> None:
    documented = {text.split()[0] for option, _ in rows("Options of check") for text in quoted(option)} - {
        "-p",
        "-q",
        "-v",
    }
    actual = {option.opts[-1] for option in subcommand("check").params if option.opts[0].startswith("-")}
    assert documented == actual


def test_result_keys_are_documented() -> None:
    documented = [key for keys, _ in rows("The result as JSON", OUTPUT_FORMATS) for key in quoted(keys)]
    assert sorted(documented) == sorted(json.loads(run("check", "die-hard", "--exactly", "--format", "json")[1]))


def test_trace_suffixes_are_documented() -> None:
    documented = {
        ending: quoted(form)[0]
        for endings, form, _ in rows("Trace files", OUTPUT_FORMATS)
        for ending in quoted(endings)
    }
    assert documented == FORMATS_BY_SUFFIX


def test_configuration_example_matches() -> None:
    (configuration,) = blocks(CONFIGURATION, "toml")
    Path("quorate.toml").write_text(configuration)
    (session,) = blocks(CONFIGURATION, "shell-session")
    for arguments, expected in commands(session):
        status, output = run(*arguments[1:])
        assert status == 0
        assert_matches(expected, output)


def test_configuration_keys_are_documented() -> None:
    assert {key for keys, _ in rows("Keys", CONFIGURATION) for key in quoted(keys)} == set(KEYS)


def test_comparison_keys_are_documented() -> None:
    documented = [key for keys, _ in rows("The comparison as JSON", "docs/compare.md") for key in quoted(keys)]
    assert documented == list(json.loads(run("compare", "die-hard", "die-hard", "--exactly", "--format", "json")[1]))


def test_report_formats_are_documented() -> None:
    documented = [name for names, *_ in rows("Reports", OUTPUT_FORMATS) for name in quoted(names)]
    option = next(param for param in subcommand("check").params if param.name == "reports")
    assert isinstance(option, click.Option)
    assert sorted(documented) == sorted(REPORTS)
    assert all(name in str(option.help) for name in REPORTS)


SHARED_OPTIONS = {
    "--parameter",
    "--size",
    "--format",
    "--output",
    "--trace",
    "--quiet",
    "--progress",
    "--allow-inconclusive",
}
SHARED_OPTIONS |= {"--with", "--keep", "--strict", "--color", "--traceback", "--report", "--verbose", "--no-cache"}


@pytest.mark.parametrize(("heading", "name"), [("Options of prove", "prove"), ("Bounded model checking", "bmc")])
def test_solver_options_are_documented(heading: str, name: str) -> None:
    documented = {text.split()[0] for option, _ in rows(heading, PROOFS) for text in quoted(option)}
    actual = {option.opts[-1] for option in subcommand(name).params if option.opts[0].startswith("-")}
    assert documented == actual - SHARED_OPTIONS


def test_proof_keys_are_documented() -> None:
    documented = [key for keys, _ in rows("The proof as JSON", PROOFS) for key in quoted(keys)]
    assert sorted(documented) == sorted(as_data(ProofReport(Proof("it", {}, (), (), (), 0.0))))


def test_readme_has_install_command_and_ci_marker() -> None:
    install, test, _ = blocks("README.md", "sh")
    assert install.startswith("python3 -m venv .venv && .venv/bin/pip install . && .venv/bin/quorate check raft")
    assert "<!-- the test command -->\n```sh\n" + test in (ROOT / "README.md").read_text()


def test_module_entry_point_checks_raft() -> None:
    command = [
        sys.executable,
        "-m",
        "quorate.checker",
        "check",
        "raft",
        "-p",
        "terms=2",
        "--symmetry",
        "--format",
        "json",
    ]
    done = subprocess.run(command, capture_output=True, text=True, check=False, env={**os.environ, "NO_COLOR": "1"})
    found = json.loads(done.stdout)
    assert (done.returncode, found["verdict"], found["any_messages"]) == (0, "holds", True)


def test_proof_examples_match(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(minimize, "MINIMIZE_SECONDS", AMPLE)
    (model,) = blocks(PROOFS, "python")
    Path("fencing.py").write_text(model)
    assert_console_examples(PROOFS, count=2)


def test_life_of_a_check_lists_calls_in_order(monkeypatch: pytest.MonkeyPatch) -> None:
    text = (ROOT / "ARCHITECTURE.md").read_text()
    files = re.findall(r"^\| \[.+?\]\((.+?)\) \|", text, flags=re.MULTILINE)
    documented = [file for file in files if "auto_bounds" not in file and "shrinking" not in file]
    called: dict[str, None] = {}

    def record_call(frame: FrameType, event: str, _: object) -> None:
        if event == "call" and frame.f_code.co_filename.startswith(str(ROOT)) and frame.f_code.co_argcount:
            called[Path(frame.f_code.co_filename).relative_to(ROOT).as_posix()] = None

    monkeypatch.setattr(sys, "argv", ["quorate", "check", "die_hard", "--exactly", "--progress", "off"])
    monkeypatch.setattr(signal, "signal", Mock())  # keep pytest's signal handlers
    monkeypatch.setattr(gc, "freeze", Mock())
    before = sys.getprofile()
    threading.setprofile(record_call)
    sys.setprofile(record_call)
    try:
        with pytest.raises(SystemExit, match="1"):
            entry_point()
    finally:
        sys.setprofile(before)
        threading.setprofile(None)
    assert [one for one in called if one in documented] == documented


def test_explorer_walkthrough_matches() -> None:
    Path("eager.py").write_text(blocks("README.md", "python")[0])
    *_, command = blocks("docs/exploring.md", "sh")
    _, _, *model, _, walk = shlex.split(command)
    desk = ExplorerService(ModelSpec(model[0], (model[2],), None, {}).protocol(), "raft")
    sheet = desk.walk(walk)["sheet"]
    assert sheet["violated"][0] == "violated after 11 steps: leader_completeness"
    (refusal,) = [each for each in desk.inspect("0")["refusals"] if len(each["who"]) == 3]
    documented = [f"{', '.join(refusal['what'])} by {', '.join(refusal['who'])}", *refusal["why"]]
    assert "\n".join(f"   {line}" for line in documented) in (ROOT / "docs/exploring.md").read_text()


def test_harness_example_reports_divergence() -> None:
    files = {"lock.py": blocks("docs/language.md", "python")[0]}
    files |= dict(zip(("server.py", "drive.py"), blocks(DRIVING, "python"), strict=True))
    for name, source in files.items():
        Path(name).write_text(source)
    documented = [pair for block in blocks(DRIVING, "console") for pair in commands(block)]
    assert [arguments[0] for arguments, _ in documented] == ["quorate", "quorate", "quorate", "python"]
    for (program, *arguments), expected in documented:
        if program == "python":
            done = subprocess.run([sys.executable, *arguments], capture_output=True, text=True, check=False)
            output = done.stdout + done.stderr
        else:
            _, output = run(*arguments)
        assert_matches(expected, output)


def test_script_keys_are_documented() -> None:
    schema = json.loads((ROOT / "traces/schema/script-2.json").read_text())
    documented = [key for keys, _ in rows("The lines of a script", DRIVING) for key in quoted(keys)]
    step = schema["$defs"]["step"]
    assert documented == [*step["required"], *(key for key in step["properties"] if key not in step["required"])]
