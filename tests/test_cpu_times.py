"""The report of CPU time counts a case's subprocesses, and not its waiting."""

import re
import shutil
import subprocess
import sys
from pathlib import Path

CONFTEST = """
from . import cpu_times

cpu_times.SLOW_SECONDS = 0.9

def pytest_configure(config):
    config.pluginmanager.register(cpu_times.CpuTimes())
"""
BUSY = """
import subprocess, sys

def test_child():
    subprocess.run([sys.executable, "-c", "import time\\nwhile time.process_time() < 1: pass"], check=True)
"""
IDLE = """
import time

def test_sleep():
    time.sleep(1)

def test_nothing():
    pass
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
        ["1", "s", "1", "busy/"],
        ["0", "s", "2", "top", "level"],
        ["1", "s", "3", "total"],
        ["1", "s", "tests/busy/test_busy.py::test_child"],
    ]
