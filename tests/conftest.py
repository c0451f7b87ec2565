"""Test tiers, Hypothesis profiles and the cache of compiled models. See README.md in this folder."""

import gc
import os
import sys
from fnmatch import fnmatchcase
from pathlib import Path

import pytest
from hypothesis import HealthCheck, settings

from . import tiers
from .budgets import a_few_bounds, ample_time, given_bounds, no_watchdog, stop_after, until_decided, with_recovery  # noqa: F401
from .caching import monkeypatch  # noqa: F401

settings.register_profile("exhaustive", derandomize=True, deadline=None, suppress_health_check=list(HealthCheck))
settings.register_profile("ci", settings.get_profile("exhaustive"), max_examples=30)
settings.register_profile("quick", settings.get_profile("exhaustive"), max_examples=10)

QUICK = "not exhaustive"
BROWSER = Path(__file__).with_name("browser")

UNMATCHED_PATTERNS = pytest.StashKey[set[str]]()
"""Marker patterns that match no case of their test, as far as whole files were collected."""


def pytest_addoption(parser):
    parser.addoption("--record-durations", action="store_true", help="update tests/durations.json")


def pytest_configure(config):
    config.addinivalue_line("markers", "pinned: stays in its tier, whatever the time budget")
    if config.getoption("record_durations"):
        config.pluginmanager.register(tiers.Recorder())
    os.environ["QUORATE_CACHE_DIR"] = os.environ.get(
        "QUORATE_TEST_CACHE", str(config.rootpath / ".pytest_cache/compiled")
    )
    selection = config.getoption("markexpr")
    profile = "quick" if selection == QUICK else "ci" if "not long" in selection else "exhaustive"
    settings.load_profile(profile)
    if selection:  # syrupy takes the snapshots of deselected cases for unused; a run of all tiers still rejects those
        config.option.warn_unused_snapshots = True
    # As in the command: syntax trees and states are many small objects, and hardly any are cyclic garbage.
    gc.set_threshold(100_000)


def pytest_ignore_collect(collection_path, config):
    """Keep the quick tier from importing Playwright, which the `test` extra does not install."""
    return (collection_path == BROWSER and config.getoption("markexpr") == QUICK) or None


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config, items):
    """Assign each case its tier, before `-m` selects among them."""
    named, matched = set(), set()

    def matches(item, marker):
        """Return whether the marker names this case, or None if the test has no such marker."""
        mark = item.get_closest_marker(marker)
        if mark is None:
            return None
        hits = [pattern for pattern in mark.args if fnmatchcase(item.callspec.id, pattern)]
        named.update(f"{item.originalname}[{pattern}]" for pattern in mark.args)
        matched.update(f"{item.originalname}[{pattern}]" for pattern in hits)
        return bool(hits)

    for item in items:
        quick, in_ci = matches(item, "represented_by"), matches(item, "long_except")
        if in_ci is False and not quick:
            item.add_marker("long")
        if (
            (not quick and (quick, in_ci) != (None, None))
            or item.get_closest_marker("long")
            or item.path.parent == BROWSER
        ):
            item.add_marker("exhaustive")
    # An update deletes the snapshots of the cases that did not run beside the others of their test.
    tiers.apply_budgets(items, moves=not config.getoption("update_snapshots", False))
    config.stash[UNMATCHED_PATTERNS] = set() if any("::" in argument for argument in config.args) else named - matched


def pytest_collection_finish():
    # Tests rewrite modules and load them again. With the same second and size, stale bytecode would pass as current.
    sys.dont_write_bytecode = True
    os.environ["PYTHONDONTWRITEBYTECODE"] = "1"
    os.environ.pop("COLUMNS", None)  # reports would be wrapped to it
    os.unsetenv("COLUMNS")  # readline sets it behind Python's back
    # Spare later collections, and forked workers, from visiting everything that was imported.
    gc.freeze()
