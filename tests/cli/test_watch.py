"""`quorate watch`, as a process that sees its files change."""

import json
import os
import signal
import subprocess
import sys

import psutil
import pytest

from ..tiers import thin

MODEL = """
from typing import Annotated

from limits import TOP
from quorate.models.language import *


class Counter(Protocol):
    count: Annotated[int, Range(0, 9)] = shared(0)

    @action
    def step(self) -> None:
        require(self.count < TOP)
        self.count += 1

    @invariant
    def is_low(self) -> bool:
        return self.count < 5
"""

WAITING = "waiting for a save"


class Watch:
    def __init__(self, folder, *options):
        self.folder = folder
        command = [sys.executable, "-m", "quorate.checker", "watch", "counter.py", *options]
        self.process = subprocess.Popen(
            command,
            cwd=folder,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
        )

    def read_until(self, text):
        lines = []
        for line in self.process.stdout:
            lines.append(line)
            if text in line:
                return "".join(lines)
        pytest.fail("".join(lines))

    def save(self, name, text):
        """Save as many editors do: by renaming, here even with the old time."""
        path, new = self.folder / name, self.folder.parent / f"{self.folder.name}.new"
        new.write_text(text)
        if path.exists():
            os.utime(new, ns=(path.stat().st_atime_ns, path.stat().st_mtime_ns))
        new.replace(path)

    def after(self, name, text):
        self.save(name, text)
        return self.read_until(WAITING)


@pytest.fixture
def start(tmp_path):
    (tmp_path / "counter.py").write_text(MODEL)
    (tmp_path / "limits.py").write_text("TOP = 3\n")
    started = []

    def start_watch(*options):
        started.append(Watch(tmp_path, *options))
        return started[-1]

    yield start_watch
    for watch in started:
        watch.process.kill()
        watch.process.communicate()


def test_a_bug_in_an_imported_constant_is_found_replayed_and_fixed(start, tmp_path):
    watch = start("--exactly", "--trace", "bug.json")
    assert "HOLDS" in watch.read_until(WAITING)
    output = watch.after("limits.py", "TOP = 7\n")
    assert "limits.py changed" in output
    assert "VIOLATED    is_low after 5 steps" in output
    output = watch.after("counter.py", MODEL.replace("count < 5", "count < 4"))
    assert output.index("the last violation is reproduced") < output.index("VIOLATED    is_low after 4 steps")
    assert len(json.loads((tmp_path / "bug.json").read_text())["steps"]) == 5
    output = watch.after("limits.py", "TOP = 2\n")
    assert output.index("the last violation is fixed") < output.index("no verdict yet") < output.index("HOLDS")
    assert "the last violation" not in watch.after("limits.py", "TOP = 1\n")


@pytest.mark.slow
def test_it_survives_a_syntax_error_a_deleted_file_and_a_missing_import(start, tmp_path):
    watch = start("--exactly")
    watch.read_until(WAITING)
    assert "error[" in watch.after("limits.py", "TOP = (\n")
    (tmp_path / "limits.py").unlink()
    assert "error[" in watch.read_until(WAITING)
    assert "error[" in watch.after("limits.py", "from other import TOP\n")
    assert "VIOLATED" in watch.after("other.py", "TOP = 8\n")
    assert "HOLDS" in watch.after("other.py", "TOP = 4\n")


def test_a_missing_module_may_appear_in_a_folder_that_is_no_package(start, tmp_path):
    (tmp_path / "rules").mkdir()
    (tmp_path / "limits.py").write_text("from rules.tops import TOP\n")
    watch = start("--exactly")
    assert "error[" in watch.read_until(WAITING)
    assert "VIOLATED" in watch.after("rules/tops.py", "TOP = 8\n")


@pytest.mark.slow
def test_a_constant_in_a_data_file_is_read_again(start, tmp_path):
    (tmp_path / "top.txt").write_text("3")
    (tmp_path / "limits.py").write_text("from pathlib import Path\n\nTOP = int(Path('top.txt').read_text())\n")
    watch = start("--exactly")
    assert "HOLDS" in watch.read_until(WAITING)
    assert "VIOLATED" in watch.after("top.txt", "8")


def test_a_save_cancels_a_check_and_ctrl_c_leaves_no_process(start, tmp_path):
    endless = "import os, time\n\nprint('loading', os.getpid(), flush=True)\ntime.sleep(600)\n"
    (tmp_path / "limits.py").write_text(endless)
    watch = start("--exactly")
    first = int(watch.read_until("loading").split()[-1])
    watch.save("limits.py", endless + "\n")
    second = int(watch.read_until("loading").split()[-1])
    watch.process.send_signal(signal.SIGINT)
    assert watch.process.wait() == 130
    assert {first, second}.isdisjoint(psutil.pids())


def test_the_first_result_comes_before_the_verdict_and_is_no_pass(start, tmp_path):
    model = MODEL.replace("    count:", "    most: int = 3\n    count:").replace("Range(0, 9)", "Range(0, 'most')")
    (tmp_path / "counter.py").write_text(model)
    output = start().read_until(WAITING)
    line = "counter.py  no verdict yet: searched 4 states at the declared bounds"
    assert output.index(line) < output.index("HOLDS")


@thin(sample=1)
@pytest.mark.parametrize("model", ["two-phase-commit", "missing.py"])
def test_a_model_without_a_file_is_an_error(model, tmp_path):
    command = [sys.executable, "-m", "quorate.checker", "watch", model, "--exactly"]
    ended = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert ended.returncode == 2
    assert "error[nothing-to-watch]" in ended.stderr
