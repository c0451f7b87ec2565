"""Compare the reference pages with the code."""

from __future__ import annotations

import gc
import json
import os
import re
import runpy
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
from quorate.checker.loading.model import ModelSpec
from quorate.checker.reporting.formats import REPORTS
from quorate.checker.reporting.trace_files import FORMATS_BY_SUFFIX
from quorate.checker.workflows.ci.values import KEYS
from quorate.checker.workflows.explorer import ExplorerService

from ..manual import (
    FILES,
    ROOT,
    assert_console_examples,
    assert_matches,
    blocks,
    documented_keys,
    quoted,
    read,
    rows,
    run,
    save,
)

COMMAND_LINE = "docs/command-line.md"
FORMATS = "docs/formats.md"
PROTOCOLS = "docs/language/protocols.md"
TOPICS = ("ci", "cost", "counterexamples", "follow", "implementation", "large-models", "mutate", "proofs")
COMMAND_PAGES = [COMMAND_LINE, *(f"docs/{topic}.md" for topic in TOPICS)]
OPTIONS = runpy.run_path(str(ROOT / "docs/extensions/options.py"))

pytestmark = pytest.mark.usefixtures("given_bounds")


@pytest.fixture(autouse=True)
def in_temporary_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    yield
    for file in tmp_path.glob("*.py"):  # other pages have modules of the same names
        sys.modules.pop(file.stem, None)


def subcommand(name: str) -> click.Command:
    _, found, _ = main.resolve_command(click.Context(main), [name])
    assert found
    return found


def test_language_guide_candidate_change_is_violated() -> None:
    candidate, protocol, *_ = blocks("docs/language.md#Candidate changes", "python")
    imports = "from quorate.models.language import *\nfrom quorate.models.raft import *\n"
    Path("eager.py").write_text(f"{imports}{candidate}")
    assert run("check", "raft", "--with", "eager.py:EagerServer", "--exactly", "--symmetry", "--quiet")[0] == 1
    Path("over_tcp.py").write_text(f"{imports}{candidate}\n\n{protocol}")
    assert run("check", "over_tcp.py", "--exactly", "--symmetry", "--quiet")[0] == 1


def test_language_guide_parameter_constraint_is_enforced() -> None:
    (source,) = blocks(f"{PROTOCOLS}#Derived parameters and constraints", "python")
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
    (source,) = blocks(f"{PROTOCOLS}#Named sizes", "python")
    imports = "from quorate.models.language import *\nfrom quorate.models.raft import *\n"
    Path("sized.py").write_text(f"{imports}class Sized(Raft):\n    {source.strip()}\n")
    status, output = run("check", "sized.py", "--size", "small", "--format", "json")
    found = json.loads(output)
    assert status == 0
    assert source.count(f"{found['distinct_states']:_}, {found['generated_states']:_}, {found['depth']}") == 1
    assert run("check", "sized.py", "--size", "huge")[0] == 2


def test_json_example_matches():
    assert_console_examples(FORMATS)


def test_commands_are_documented() -> None:
    documented = {text.split()[0] for usage, _ in rows(f"{COMMAND_LINE}#Commands") for text in quoted(usage)}
    assert documented == set(main.list_commands(click.Context(main)))


@pytest.mark.parametrize("page", COMMAND_PAGES)
def test_tables_of_options_are_current(page: str) -> None:
    assert read(page) == OPTIONS["written"](read(page)), "regenerate with python docs/extensions/options.py"


def test_a_stale_table_of_options_is_rewritten() -> None:
    page = OPTIONS["written"]("<!-- options: bmc -->\n| `--gone` | |\n<!-- end of options -->")
    assert "--gone" not in page
    assert "| `--seed N` | Random seed for the solver. Default: 0. |" in page
    assert "`--strict`" in page.partition("also takes")[2]


def test_check_options_are_documented() -> None:
    documented = set(re.findall(r"--[\w-]+", read(f"{COMMAND_LINE}#Options of check")))
    options = [option for option in subcommand("check").params if isinstance(option, click.Option)]
    assert {option.opts[-1] for option in options if not option.hidden} <= documented


def test_every_option_of_every_command_is_mentioned() -> None:
    text = "".join(read(page) for page in COMMAND_PAGES)
    commands = [subcommand(name) for name in main.list_commands(click.Context(main))]
    commands += [inner for group in commands if isinstance(group, click.Group) for inner in group.commands.values()]
    options = {name for command in commands for option in command.params for name in option.opts if name[:2] == "--"}
    assert options - set(re.findall(r"--[\w-]+", text)) == set()


@pytest.mark.parametrize("page", [*COMMAND_PAGES, FORMATS])
def test_commands_without_output_have_valid_options(page: str) -> None:
    lines = [line.split(";")[0] for block in blocks(page, "sh") for line in block.splitlines()]
    examples = [shlex.split(line, comments=True)[1:] for line in lines if line.startswith("quorate ")]
    assert examples
    for name, *arguments in examples:
        command = subcommand(name)
        if isinstance(command, click.Group):
            command = command.commands[arguments.pop(0)]
        command.make_parser(click.Context(command)).parse_args(arguments)


def test_renamed_action_is_updated_as_documented() -> None:
    save("tickets.py")
    assert run("check", "tickets.py", "-p", "crashes=1", "--exactly", "--trace", "bug.json")[0] == 1
    Path("tickets.py").write_text(FILES["tickets.py"].replace("def take(", "def ask("))
    sys.modules.pop("tickets", None)
    (session,) = blocks("docs/counterexamples.md#Update a trace", "text")
    for example in session.split("$ quorate ")[1:]:
        command, expected = example.split("\n", 1)
        assert_matches(expected, run(*command.split())[1])


def test_the_main_keys_of_a_result_exist() -> None:
    documented = documented_keys(f"{FORMATS}#The result as JSON")
    assert documented
    assert set(documented) <= set(json.loads(run("check", "die-hard", "--exactly", "--format", "json")[1]))


def test_trace_suffixes_are_documented() -> None:
    documented = {
        ending: quoted(form)[0] for endings, form, _ in rows(f"{FORMATS}#Trace files") for ending in quoted(endings)
    }
    assert documented == FORMATS_BY_SUFFIX


def test_configuration_keys_are_documented() -> None:
    assert set(documented_keys("docs/configuration.md#Keys")) == set(KEYS)


def test_report_formats_are_documented() -> None:
    documented = documented_keys(f"{FORMATS}#Reports")
    option = next(param for param in subcommand("check").params if param.name == "reports")
    assert isinstance(option, click.Option)
    assert sorted(documented) == sorted(REPORTS)
    assert all(name in str(option.help) for name in REPORTS)


def test_readme_has_install_command_and_ci_marker() -> None:
    install, test, raft = blocks("README.md", "sh")
    assert install == "python3 -m venv .venv && .venv/bin/pip install .\n"
    assert raft == ".venv/bin/quorate check raft\n"
    assert test in "".join(read("README.md").splitlines(keepends=True)[:20])
    assert "<!-- the test command -->\n```sh\n" + test in (ROOT / "README.md").read_text()


@pytest.mark.slow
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
    save("eager.py")
    *_, command = blocks("docs/counterexamples.md#Step through a model", "sh")
    _, _, *model, _, walk = shlex.split(command)
    desk = ExplorerService(ModelSpec(model[0], (model[2],), None, {}).protocol(), "raft")
    sheet = desk.walk(walk)["sheet"]
    assert sheet["violated"][0] == "violated after 11 steps: leader_completeness"
    (refusal,) = [each for each in desk.inspect("0")["refusals"] if len(each["who"]) == 3]
    documented = [f"{', '.join(refusal['what'])} by {', '.join(refusal['who'])}", *refusal["why"]]
    assert "\n".join(f"   {line}" for line in documented) in (ROOT / "docs/counterexamples.md").read_text()


def test_script_keys_are_documented() -> None:
    schema = json.loads((ROOT / "traces/schema/script-2.json").read_text())
    documented = documented_keys(f"{FORMATS}#Scripts")
    step = schema["$defs"]["step"]
    assert documented == [key for key in step["properties"] if key not in step["required"]]
    assert all("description" in step["properties"][key] for key in step["required"])
