"""The pytest plugin. It imports the checker only when a test needs it, to keep start-up fast."""

from __future__ import annotations

import os
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from .budget import BUDGET
from .notes import NOTES

if TYPE_CHECKING:
    from .checks import ConfigurationFile


def pytest_addoption(parser: pytest.Parser) -> None:
    """Register `--quorate-budget`."""
    parser.getgroup("quorate").addoption(
        "--quorate-budget",
        metavar="TIME",
        type=_seconds,
        help="Time budget for each check with automatic bounds: 90 (seconds), 5m or 2h.",
    )


def _seconds(text: str) -> float:
    from argparse import ArgumentTypeError

    from ..checker.loading.durations import parse_seconds

    seconds = parse_seconds(text)
    if seconds is None:
        raise ArgumentTypeError(f"invalid duration {text!r}; expected a value such as 90, 5m or 2h")
    return seconds


def pytest_configure(config: pytest.Config) -> None:
    """Make the budget available to `assert_holds`."""
    BUDGET.seconds = config.getoption("quorate_budget")


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_call(item: pytest.Item) -> Iterator[None]:
    """Put the notes of a test in its report, which also reaches the summary from a worker of pytest-xdist."""
    outer = NOTES.lines  # a test can run pytest itself
    NOTES.lines = lines = list[str]()
    yield
    NOTES.lines = outer
    item.add_report_section("call", "quorate", "\n".join(dict.fromkeys(lines)))


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    """List the faults that the checks of passing tests did not try."""
    lines = []
    for report in terminalreporter.getreports("passed"):
        for title, notes in report.sections:
            if title == "Captured quorate call":
                lines += [f"{report.nodeid}: {note}" for note in notes.splitlines()]
    if lines:
        terminalreporter.section("quorate: not raised")
        terminalreporter.line("\n".join(lines))


def pytest_collect_file(file_path: Path, parent: pytest.Collector) -> ConfigurationFile | None:
    """Collect a configuration's checks if the file is named explicitly: `pytest tests quorate.toml`."""
    if file_path.suffix != ".toml" or not _is_named(file_path, parent.config):
        return None
    from .checks import collect_configuration

    return collect_configuration(file_path, parent)


def _is_named(file: Path, config: pytest.Config) -> bool:
    # pytest drops a file argument if its folder is also an argument
    folder = config.invocation_params.dir
    return any(file == Path(os.path.abspath(folder / argument.partition("::")[0])) for argument in config.args)
