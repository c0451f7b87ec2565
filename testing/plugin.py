"""The pytest plugin. It imports the checker only when a test needs it, to keep start-up fast."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from .arguments import NamedConfigurations
from .budget import BUDGET

if TYPE_CHECKING:
    from .checks import ConfigurationFile

_NAMED = pytest.StashKey[NamedConfigurations]()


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


@pytest.hookimpl(tryfirst=True)
def pytest_collection(session: pytest.Session) -> None:
    """Note the configurations among the arguments, and keep pytest from skipping the folders that hold them."""
    named = session.config.stash[_NAMED] = NamedConfigurations(session.config)
    session.config.args = named.list_other_arguments()


def pytest_collect_file(file_path: Path, parent: pytest.Collector) -> ConfigurationFile | None:
    """Collect a configuration's checks if the file is named explicitly: `pytest tests quorate.toml`."""
    named = parent.config.stash.get(_NAMED, None)
    if named is None or file_path not in named.files:
        return None
    from .checks import collect_configuration

    named.found.add(file_path)
    return collect_configuration(file_path, parent)


def pytest_collection_modifyitems(session: pytest.Session) -> None:
    """Refuse to run without the checks of a named configuration. An error in the collection says more."""
    named = session.config.stash.get(_NAMED, None)
    if named is not None and not session.testsfailed:
        named.require_found()
