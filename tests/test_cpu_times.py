"""The report of CPU time counts a case's subprocesses, and not its waiting."""

import re
import shutil
import subprocess
import sys
from pathlib import Path

CONFTEST = """
from types import SimpleNamespace

from . import cpu_times

TIMES = SimpleNamespace(user=5, system=5, children_user=5, children_system=5, elapsed=5)
cpu_times.os = SimpleNamespace(times=lambda: TIMES)

def pytest_configure(config):
    config.pluginmanager.register(cpu_times.CpuTimes())
"""
BUSY = """
from tests.conftest import TIMES

def test_child():
    TIMES.children_user += 8
    TIMES.children_system += 4
"""
IDLE = """
from tests.conftest import TIMES

def test_sleep():
    TIMES.elapsed += 60

def test_brief():
    TIMES.user += 2
    TIMES.system += 1
"""


def test_folders_and_slow_cases_are_reported_from_a_worker(tmp_path):
    (tmp_path / "tests/busy").mkdir(parents=True)
    shutil.copy(Path(__file__).with_name("cpu_times.py"), tmp_path / "tests")
    files = {"__init__.py": "", "conftest.py": CONFTEST, "busy/test_busy.py": BUSY, "test_idle.py": IDLE}
    for name, text in files.items():
        (tmp_path / "tests" / name).write_text(text)
    command = [sys.executable, "-m", "pytest", "-n", "1", "tests"]
    output = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=True).stdout
    assert [row.split() for row in re.findall(r"^ +\d+ s .*", output, re.MULTILINE)] == [
        ["12", "s", "1", "busy/"],
        ["3", "s", "2", "top", "level"],
        ["15", "s", "3", "total"],
        ["12", "s", "tests/busy/test_busy.py::test_child"],
    ]
