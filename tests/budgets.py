"""Fixtures that keep the checker's wall-clock budgets, and so the machine's load, out of test outcomes."""

import time

import pytest

from quorate.checker.cli import watchdog
from quorate.checker.pipeline import budget, recovery
from quorate.checker.pipeline.diagnosis import explosion
from quorate.checker.pipeline.recovery import is_checked_by_default
from quorate.checker.runtime.deadline import Deadline
from quorate.checker.strategies import shrinking
from quorate.checker.strategies.auto_bounds import driver, minimum
from quorate.checker.strategies.auto_bounds.search import AutoBoundsSearch
from quorate.checker.strategies.pursuit import Pursuit

AMPLE = 600.0
"""Seconds that no passing test uses up."""


@pytest.fixture(autouse=True, scope="session")
def ample_time():
    """Let the given bounds and shrinking finish, and keep the watchdog from aborting them."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(driver, "OVERTIME_SECONDS", AMPLE)
        patch.setattr(shrinking, "SHRINK_SECONDS", AMPLE)
        patch.setattr(budget, "RECOVERY_SECONDS", AMPLE)
        patch.setattr(budget, "REPORT_SECONDS", AMPLE)
        patch.setattr(explosion, "MAX_SECONDS", AMPLE)
        yield


@pytest.fixture
def no_watchdog(monkeypatch):
    """Leave a limit to the search itself, however long the model takes to load."""
    monkeypatch.setattr(watchdog, "STARTUP_SECONDS", AMPLE)


class BudgetClock:
    """A clock on which each search with automatic bounds starts with ample time, until a test ends its budget."""

    def __init__(self):
        self._offset = 0.0

    def __call__(self):
        return time.monotonic() + self._offset

    def start(self, seconds, since):
        self._offset = since + seconds - AMPLE - time.monotonic()
        return Deadline(seconds, since, self)

    def end_budget(self):
        self._offset += 10 * AMPLE


@pytest.fixture
def until_decided(monkeypatch):
    """Run automatic bounds until they find a violation or have no bound left to raise, and return their clock."""
    clock = BudgetClock()
    monkeypatch.setattr(driver, "Deadline", clock.start)
    monkeypatch.setattr(recovery, "is_checked_by_default", lambda request: False)
    return clock


@pytest.fixture
def with_recovery(given_bounds, monkeypatch):
    """Check recovery by default, as users do. The other fixtures leave it out, since it adds seconds to each check."""
    monkeypatch.setattr(recovery, "is_checked_by_default", is_checked_by_default)


@pytest.fixture
def stop_after(until_decided, monkeypatch):
    """Return a function that ends automatic bounds after a number of exhaustive searches and some simulation."""
    handle = AutoBoundsSearch._handle_result
    monkeypatch.setattr(minimum, "WALKS", 4096)
    monkeypatch.setattr(Pursuit, "extend", lambda self, result, *_, **__: result)

    def set_limit(searches):
        def handle_and_count(self, outcome):
            handle(self, outcome)
            self.searches = getattr(self, "searches", 0) + (not outcome.job.walks)
            schedule = self._schedule
            is_enough = self.searches >= searches or schedule._incomparable.issuperset(schedule.raisable())
            if is_enough:
                self._unstarted = [job for job in self._unstarted if job.walks]
            if self._untraced is None:
                is_over = is_enough and self.best is not None and self.coverage.walked
            else:  # a violation lost its trace: wait for the second attempt
                is_over = not outcome.job.walks
            if is_over and not self._queued:
                until_decided.end_budget()
                self._required.clear()

        monkeypatch.setattr(AutoBoundsSearch, "_handle_result", handle_and_count)

    return set_limit


@pytest.fixture
def given_bounds(stop_after):
    """End automatic bounds once the given bounds are explored."""
    stop_after(1)


@pytest.fixture
def a_few_bounds(stop_after):
    """End automatic bounds after they were raised a few times."""
    stop_after(4)
