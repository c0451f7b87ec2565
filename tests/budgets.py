"""Fixtures that keep the checker's time limits, and so the machine's load, out of test outcomes."""

import math
import time
from contextlib import suppress
from dataclasses import replace
from types import SimpleNamespace

import pytest

from quorate.checker.core import LimitExceeded, watchdog
from quorate.checker.nodes import program
from quorate.checker.pipeline.checks import automatic
from quorate.checker.pipeline.diagnosis import explosion
from quorate.checker.pipeline.planning import budget, recovery
from quorate.checker.pipeline.planning.recovery import is_checked_by_default
from quorate.checker.runtime import pulse
from quorate.checker.runtime.deadline import Deadline
from quorate.checker.strategies import scheduler
from quorate.checker.strategies.auto_bounds import driver, higher_bounds, raising, required
from quorate.checker.strategies.auto_bounds.lean import LeanRuns
from quorate.checker.strategies.auto_bounds.long_walks import LongWalks
from quorate.checker.strategies.external import counterexamples
from quorate.checker.strategies.traces import shrinking

AMPLE = 600.0
"""Seconds that no passing test uses up."""


def wait_until(condition):
    """Wait for an event of another process."""
    deadline = Deadline.after(AMPLE)
    while not condition():
        assert not deadline.is_over, "the event never came"
        time.sleep(0.005)


@pytest.fixture(autouse=True, scope="session")
def ample_time():
    """Raise the limits in wall time that could change a result. A test of one of them lowers it again."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(scheduler, "RUN_SECONDS", AMPLE)
        patch.setattr(shrinking, "SHRINK_SECONDS", AMPLE)
        patch.setattr(budget, "REPORT_SECONDS", AMPLE)
        patch.setattr(explosion, "MAX_SECONDS", AMPLE)
        patch.setattr(scheduler, "INITIAL_WAIT_SECONDS", AMPLE)
        patch.setattr(counterexamples, "SHORTEN_SECONDS", AMPLE)
        patch.setattr(program, "START_SECONDS", AMPLE)
        patch.setattr(program, "REPLY_SECONDS", AMPLE)
        yield


@pytest.fixture
def no_watchdog(monkeypatch):
    """Leave a limit to the search itself, however long the model takes to load."""
    monkeypatch.setattr(watchdog, "STARTUP_SECONDS", AMPLE)


@pytest.fixture
def no_earlier_stops(monkeypatch):
    """Keep the watchdog from waiting for the stops and traces of other tests, whose clocks may have been far ahead."""
    monkeypatch.setattr(LimitExceeded, "latest", -math.inf)
    monkeypatch.setattr(pulse, "_trace_work", pulse._TraceWork())


def nothing(*_, **__):
    """Return a schedule without runs."""
    yield []


@pytest.fixture
def until_decided(monkeypatch):
    """Give automatic bounds ample time in place of any budget, and leave out recovery, which adds seconds."""
    ample = SimpleNamespace(after=lambda seconds, since=None: Deadline.after(max(seconds, AMPLE), since))
    monkeypatch.setattr(automatic, "Deadline", ample)
    monkeypatch.setattr(recovery, "is_checked_by_default", lambda request: False)


@pytest.fixture
def with_recovery(given_bounds, monkeypatch):
    """Check recovery by default, as users do."""
    monkeypatch.setattr(recovery, "is_checked_by_default", is_checked_by_default)


@pytest.fixture
def stop_after(until_decided, monkeypatch):
    """Return a function that shortens automatic bounds to a number of exhaustive searches and one batch of walks."""

    def one_batch(*given):
        return required.Required([replace(required.plan_required(*given).walks[0], count=2048)], (), ())

    monkeypatch.setattr(driver, "plan_required", one_batch)
    monkeypatch.setattr(driver, "raise_bounds", nothing)
    monkeypatch.setattr(driver, "random_walks", lambda *_: ())
    monkeypatch.setattr(LongWalks, "pursue", nothing)
    monkeypatch.setattr(LeanRuns, "_go_deep", nothing)
    for name in ("plan_exploration", "doubts", "warnings"):
        monkeypatch.setattr(LongWalks, name, lambda *_: ())

    def set_limit(searches):
        def search_by_cost(bounds, initial, earlier):
            series, outcome = raising.raise_bounds(bounds, initial, raising.MAIN_SECONDS), None
            with suppress(StopIteration):
                for _ in range(searches - 1):
                    outcome = yield series.send(outcome)

        monkeypatch.setattr(higher_bounds, "search_by_cost", search_by_cost)

    return set_limit


@pytest.fixture
def given_bounds(stop_after):
    """End automatic bounds once the given bounds are explored."""
    stop_after(1)


@pytest.fixture
def a_few_bounds(stop_after):
    """End automatic bounds after they were raised a few times."""
    stop_after(4)


@pytest.fixture
def no_second_level(monkeypatch):
    """Go from a spurious counterexample straight to the protocol's own network, as for a message that is sent twice."""
    monkeypatch.setattr("quorate.checker.strategies.unbounded_network.propose_consumption", lambda *_: None)


@pytest.fixture
def no_walks(monkeypatch):
    """Leave a default check only its searches."""
    monkeypatch.setattr("quorate.checker.strategies.auto_bounds.driver.AutomaticCheck._walks", nothing)
    monkeypatch.setattr("quorate.checker.strategies.auto_bounds.driver.lowest_walks", lambda *_: ())
    monkeypatch.setattr("quorate.checker.strategies.auto_bounds.long_walks.LongWalks.pursue", nothing)
    monkeypatch.setattr(LeanRuns, "_plan_walks", lambda *_: ())
