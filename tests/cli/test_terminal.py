"""The command as a subprocess: signals, pipes, terminals and imports."""

from __future__ import annotations

import json
import os
import pty
import signal
import subprocess
import sys
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

import pytest

from ..support.command_line import mentions
from ..tiers import thin

Spawn = Callable[..., "subprocess.Popen[str]"]


def wait_for(stream: str, process: subprocess.Popen[str]) -> str:
    """Return the first line of a stream, skipping the progress lines that precede a search."""
    pipe = getattr(process, stream)
    line: str = pipe.readline()
    if "  starting  " in line or "  compiling  " in line:
        return wait_for(stream, process)
    return line


def imported_by(*arguments: str) -> set[str]:
    code = (
        "import sys\n"
        "from quorate.checker.cli import main\n"
        f"main({list(arguments)!r}, prog_name='quorate', standalone_mode=False)\n"
        "print('\\n'.join(sys.modules), file=sys.stderr)\n"
    )
    finished = subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, check=True)
    return set(finished.stderr.splitlines())


@thin(sample=1)
@pytest.mark.parametrize("arguments", [("--help",), ("list",), ("check", "--help"), ("prove", "--help")])
def test_help_and_list_import_no_heavy_libraries(arguments: tuple[str, ...]) -> None:
    heavy = {"networkx", "jsonschema", "numpy", "rich", "llvmlite", "z3"}
    assert imported_by(*arguments) & heavy == set()


def test_python_without_assertions_is_rejected() -> None:
    command = [sys.executable, "-O", "-m", "quorate.checker", "check", "die-hard", "--progress", "off"]
    finished = subprocess.run(command, capture_output=True, text=True)
    assert (finished.returncode, finished.stdout) == (2, "")
    assert finished.stderr.startswith("error[no-assertions]")


@thin(sample=1)
@pytest.mark.parametrize("how", [signal.SIGINT, signal.SIGTERM])
def test_interrupt_prints_a_partial_result(spawn: Spawn, how: signal.Signals) -> None:
    process = spawn("check", "endless.py", "-v")
    assert wait_for("stderr", process).startswith("endless.py  ")
    process.send_signal(how)
    out, err = process.communicate()
    assert process.returncode == 130
    assert out.startswith("INCONCLUSIVE  endless.py  limit=1000000000\n")
    assert mentions(out, "covered", "interrupted")
    assert "Traceback" not in err


@thin(sample=1)
@pytest.mark.parametrize(
    ("command", "how", "expected"),
    [
        (("bmc", "--depth", "1", "-v"), signal.SIGTERM, "INCONCLUSIVE covered interrupted"),
        (("prove", "--invariant", "two_share", "--jobs", "2"), signal.SIGINT, "UNKNOWN interrupted established"),
    ],
)
def test_solver_can_be_interrupted(spawn: Spawn, command: tuple[str, ...], how: signal.Signals, expected: str) -> None:
    process = spawn(command[0], "pigeons.py", *command[1:])
    assert wait_for("stderr", process).startswith("pigeons.py  ")
    process.send_signal(how)
    # This returns only when every process that holds the pipes has exited.
    out, err = process.communicate()
    assert process.returncode == 130
    assert mentions(out, *expected.split())
    assert "Traceback" not in err


@pytest.mark.usefixtures("no_watchdog")
def test_solver_respects_the_time_limit(quorate):
    result = quorate("bmc", "pigeons.py", "--depth", "1", "--time-limit", "0.5")
    assert result.exit_code == 3
    assert mentions(result.stdout, "time limit", "0.5 s")


def test_interrupt_writes_a_partial_json_result(spawn: Spawn, folder: Path) -> None:
    process = spawn("check", "endless.py", "--exactly", "--format", "json", "--output", "out.json")
    wait_for("stderr", process)
    process.send_signal(signal.SIGINT)
    process.communicate()
    found = json.loads((folder / "out.json").read_text())
    assert process.returncode == 130
    assert (found["verdict"], found["interrupted"]) == ("inconclusive", True)
    assert found["distinct_states"] > 0


ANNOUNCE_IMPORT = "import sys\nprint('here', file=sys.stderr, flush=True)\n"
"""Source that announces on stderr when its module is imported."""


@thin(sample=1)
@pytest.mark.parametrize("how", [signal.SIGINT, signal.SIGTERM])
@pytest.mark.parametrize("loaded", ["click.py", "slow.py"])
def test_interrupt_during_imports_exits_with_130(spawn: Spawn, folder: Path, how: signal.Signals, loaded: str) -> None:
    # The working directory is first on sys.path, so this click.py shadows the real one.
    (folder / loaded).write_text(f"{ANNOUNCE_IMPORT}import time\ntime.sleep(600)\n")
    process = spawn("check", "slow.py")
    wait_for("stderr", process)
    process.send_signal(how)
    out, err = process.communicate()
    assert (process.returncode, out, err) == (130, "", "interrupted\n")


@thin(sample=1)
@pytest.mark.parametrize(
    ("limit", "expected"),
    [(("--time-limit", "1"), "1 s"), (("--memory-limit", "150M"), "150 MiB")],
)
def test_limits_apply_while_the_model_loads(spawn: Spawn, folder: Path, limit: tuple[str, str], expected: str) -> None:
    (folder / "slow.py").write_text("held = bytearray(200 * 2**20)\nwhile True: pass\n")
    process = spawn("check", "slow.py", "--exactly", *limit, "--allow-inconclusive")
    out, err = process.communicate()
    assert (process.returncode, out) == (3, "")
    assert mentions(err, "inconclusive: ", expected, "loading")


@pytest.mark.slow
@pytest.mark.parametrize("command", ["check", "simulate"])
def test_enumerating_initial_states_can_be_interrupted(spawn: Spawn, command: str) -> None:
    process = spawn(command, "starts.py", "-v")
    assert wait_for("stderr", process).startswith("starts.py  ")
    process.send_signal(signal.SIGTERM)
    out, _ = process.communicate()
    assert process.returncode == 130
    assert mentions(out, "covered", "interrupted")


def test_ignored_sigint_stays_ignored(folder: Path) -> None:
    (folder / "deaf.py").write_text(f"{ANNOUNCE_IMPORT}import os, signal\nos.kill(os.getpid(), signal.SIGINT)\n")
    command = f"trap '' INT; {sys.executable} -m quorate.checker check deaf.py"
    finished = subprocess.run(["sh", "-c", command], cwd=folder, capture_output=True, text=True)
    assert finished.returncode == 2
    assert finished.stderr.startswith("here\nerror[unknown-model]")


def test_broken_pipe_keeps_the_exit_status(folder: Path) -> None:
    reading, writing = os.pipe()
    os.close(reading)
    command = [sys.executable, "-m", "quorate.checker", "check", "die-hard", "--progress", "off"]
    finished = subprocess.run(command, cwd=folder, stdout=writing, stderr=subprocess.PIPE, text=True)
    os.close(writing)
    assert (finished.returncode, finished.stderr) == (1, "")


@pytest.mark.slow
@pytest.mark.skipif(not Path("/dev/full").exists(), reason="no /dev/full")
def test_full_disk_on_stdout_is_an_error(folder: Path) -> None:
    command = [sys.executable, "-m", "quorate.checker", "check", "peterson", "--progress", "off"]
    with open("/dev/full", "w") as full:
        finished = subprocess.run(command, cwd=folder, stdout=full, stderr=subprocess.PIPE, text=True)
    assert finished.returncode == 2
    assert mentions(finished.stderr, "error[unwritable]", "standard output", "No space left on device")


def test_closed_streams_keep_the_status_and_trace(folder: Path) -> None:
    command = [sys.executable, "-m", "quorate.checker", "check", "die-hard", "--trace", "it.json"]
    finished = subprocess.run(["sh", "-c", '"$@" >&- 2>&-', "sh", *command], cwd=folder)
    assert finished.returncode == 1
    assert (folder / "it.json").exists()


@pytest.mark.slow
def test_unencodable_name_is_escaped(folder: Path) -> None:
    (folder / "λ.py").write_text((folder / "counter.py").read_text())
    command = [sys.executable, "-m", "quorate.checker", "check", "λ.py", "--exactly", "-q"]
    environment = os.environ | {"PYTHONIOENCODING": "latin-1"}
    finished = subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True)
    assert (finished.returncode, finished.stdout[:18]) == (0, "HOLDS  \\u03bb.py: ")


@pytest.mark.slow
def test_plain_lines_in_a_pipe(spawn: Spawn) -> None:
    process = spawn("check", "endless.py", "--exactly")
    first = wait_for("stderr", process)
    process.send_signal(signal.SIGTERM)
    out, err = process.communicate()
    lines = [first, *err.splitlines()]
    assert len({line.split()[-1] for line in lines}) == len(lines)  # not two within a second
    for line in lines:
        name, states, rate, depth, frontier, clock = line.split("  ")
        assert (name, states.split()[1], rate[-2:]) == ("endless.py", "states", "/s")
        assert (depth.split()[0], frontier.split()[0], clock[:3]) == ("depth", "frontier", "00:")
    assert out.splitlines()[-1].startswith("INCONCLUSIVE")


@pytest.mark.slow
def test_quiet_prints_no_progress(spawn: Spawn) -> None:
    assert spawn("check", "endless.py", "--time-limit", "3", "--quiet").communicate()[1] == ""


def on_terminal(folder: Path, *arguments: str, lines: int = 0, **environment: str) -> str:
    """Return a command's output on a pseudo-terminal, terminating it after `lines` progress lines if given."""
    controller, terminal = pty.openpty()
    variables = {k: v for k, v in os.environ.items() if k not in ("CI", "NO_COLOR", "FORCE_COLOR")}
    variables |= {"TERM": "xterm", "COLUMNS": "100"} | environment
    command = [sys.executable, "-m", "quorate.checker", *arguments]
    process = subprocess.Popen(command, cwd=folder, stdout=terminal, stderr=terminal, stdin=terminal, env=variables)
    os.close(terminal)
    output = b""
    with suppress(OSError):  # the other end is closed
        while True:
            output += os.read(controller, 65536)
            if lines and output.count(b" states  ") >= lines:
                process.terminate()
                lines = 0
    process.wait()
    os.close(controller)
    return output.decode()


def test_a_live_line_on_a_terminal(folder: Path) -> None:
    output = on_terminal(folder, "check", "endless.py", "--exactly", lines=3)
    assert "\x1b[2K" in output  # erase line
    assert output.count(" states  ") > 2
    assert output.rindex("\x1b[?25h") < output.index("INCONCLUSIVE")  # the cursor is back before the result
    assert "\x1b[33m\x1b[1mINCONCLUSIVE" in output


def test_plain_lines_on_a_terminal_in_ci(folder: Path) -> None:
    output = on_terminal(folder, "check", "endless.py", "--exactly", lines=1, CI="true")
    assert "\x1b[2K" not in output


@thin(sample=1)
@pytest.mark.parametrize(
    ("environment", "coloured"),
    [({}, True), ({"NO_COLOR": "1"}, False), ({"TERM": "dumb"}, False), ({"NO_COLOR": "1", "FORCE_COLOR": "1"}, False)],
)
def test_colours_on_a_terminal(folder: Path, environment: dict[str, Any], coloured: bool) -> None:
    assert ("\x1b[" in on_terminal(folder, "check", "peterson", "--progress", "off", **environment)) == coloured


@pytest.mark.slow
def test_colours_in_a_pipe_only_if_forced(folder: Path) -> None:
    command = [sys.executable, "-m", "quorate.checker", "check", "peterson"]
    plain = {k: v for k, v in os.environ.items() if k not in ("CI", "NO_COLOR", "FORCE_COLOR")}
    forced = plain | {"FORCE_COLOR": "1"}
    for environment, coloured in ((plain, False), (forced, True)):
        finished = subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True)
        assert ("\x1b[" in finished.stdout) == coloured
