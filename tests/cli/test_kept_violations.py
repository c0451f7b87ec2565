"""Every command prints and saves a confirmed violation, whatever ends it afterwards."""

import os
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from quorate.checker.core import LimitExceeded, Stop
from quorate.checker.core.counterexamples import reconstruction
from quorate.checker.strategies.traces.shrinking import _Shrinker

from ..tiers import thin

MODEL = """
from typing import Annotated

from quorate.models.language import *


class Counter(Protocol):
    top: int = 3
    count: Annotated[int, Range(0, "top")] = shared(0)

    @action
    def step(self) -> None:
        self.count += 1

    @invariant
    def is_low(self) -> bool:
        return self.count < 3
"""

ENDLESS_SHRINKING = """
import signal
from quorate.checker.__main__ import main
from quorate.checker.strategies.traces.shrinking import _Shrinker

def wait(shrinker):
    while True:
        signal.pause()

_Shrinker.run = wait
main()
"""

FILES = "--trace", "bug.json", "--keep", "kept", "--report", "junit=report.xml"


@pytest.fixture(autouse=True)
def model(folder):
    (folder / "low.py").write_text(MODEL)
    (folder / "quorate.toml").write_text('[[check]]\nname = "low"\nmodel = "low.py"\ntraces = "kept"\n')


def assert_saved(quorate):
    assert quorate("replay", "bug.json", "--model", "low.py").exit_code == 1
    assert len(list(Path("kept").glob("*.json"))) == 1
    assert "is_low" in Path("report.xml").read_text()


@thin(sample=6)
@pytest.mark.usefixtures("given_bounds", "reporting_internal_errors")
@pytest.mark.parametrize("command", ["check", "simulate"])
@pytest.mark.parametrize("stage", ["shrinking", "explaining"])
@pytest.mark.parametrize(
    ("cause", "status"),
    [(LimitExceeded(Stop.at_time(5)), 1), (KeyboardInterrupt(), 1), (ValueError("ours"), 4)],
    ids=["limit", "interrupt", "error"],
)
def test_the_trace_and_the_files_outlast_a_stage(quorate, monkeypatch, command, stage, cause, status):
    def fail(*_):
        raise cause

    with monkeypatch.context() as patch:
        if stage == "shrinking":
            patch.setattr(_Shrinker, "run", fail)
        else:
            patch.setattr(reconstruction, "explained", fail)
        done = quorate(command, "low.py", *FILES)
    assert (done.exit_code, "VIOLATED    is_low after 3 steps" in done.stdout) == (status, True)
    assert ("[internal-error]" in done.stdout) is (status == 4)
    assert_saved(quorate)


@thin(sample=1)
@pytest.mark.parametrize("command", ["check", "ci", "watch"])
def test_ctrl_c_during_shrinking_prints_the_trace(folder, command):
    arguments = [] if command == "ci" else ["low.py", "--keep", "kept"]
    with subprocess.Popen(
        [sys.executable, "-c", ENDLESS_SHRINKING, command, *arguments],
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
        env={**os.environ, "PYTHONUNBUFFERED": "1"},
        preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
    ) as process:
        assert any(
            "found a counterexample to is_low of 3 steps; shrinking the trace" in line for line in process.stderr
        )
        process.send_signal(signal.SIGINT)
        output, _ = process.communicate()
    assert (process.returncode, "count  2 -> 3" in output) == (130 if command == "watch" else 1, True)
    assert len(list((folder / "kept").rglob("*.json"))) == 1
