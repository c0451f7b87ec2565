"""A report of the CPU time of each test folder and of the slowest cases, printed if `CI` is set.

The time of a case includes its fixtures, and the subprocesses that end during it.
"""

import os
from collections import Counter
from pathlib import PurePosixPath

import pytest

SLOW_SECONDS = 10


def cpu_seconds():
    times = os.times()
    return times.user + times.system + times.children_user + times.children_system


def folder_of(case):
    parts = PurePosixPath(case.partition("::")[0]).parts
    return f"{parts[1]}/" if len(parts) > 2 else "top level"


class CpuTimes:
    """A plugin. With xdist, a worker measures each phase of a case, and the figure travels in its report."""

    def __init__(self):
        self._cases = Counter()
        self._started = 0.0

    def pytest_runtest_logstart(self):
        self._started = cpu_seconds()

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_makereport(self):
        report = yield
        now = cpu_seconds()
        report.cpu_seconds, self._started = now - self._started, now
        return report

    def pytest_runtest_logreport(self, report):
        self._cases[report.nodeid] += getattr(report, "cpu_seconds", 0.0)  # the report of a crashed worker has none

    def pytest_terminal_summary(self, terminalreporter):
        seconds, counts = Counter(), Counter()
        for case, used in self._cases.items():
            seconds[folder_of(case)] += used
            counts[folder_of(case)] += 1
        terminalreporter.section("CPU seconds and cases")
        for folder, used in seconds.most_common():
            terminalreporter.line(f"{used:7.0f} s {counts[folder]:6}  {folder}")
        terminalreporter.line(f"{seconds.total():7.0f} s {counts.total():6}  total")
        for case, used in self._cases.most_common():
            if used > SLOW_SECONDS:
                terminalreporter.line(f"{used:7.0f} s  {case}")
