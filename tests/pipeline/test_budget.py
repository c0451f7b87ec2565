"""The division of a time budget between the searches of a check."""

from dataclasses import replace

import pytest

from quorate.checker.pipeline.planning import budget
from quorate.checker.pipeline.planning.phases import list_phases
from quorate.checker.pipeline.planning.plan import hard_limits
from quorate.checker.pipeline.requests.request import CheckRequest
from quorate.checker.runtime.deadline import Deadline
from quorate.checker.runtime.stop import Stop, naming_time
from quorate.checker.strategies import scheduler

from .staged import Staged


def seconds_by_phase(request):
    return {each.kind.name: budget.share_seconds(each.request, each.share) for each in list_phases(Staged(), request)}


def test_deadline_follows_its_clock():
    now = [100.0]
    deadline = Deadline.after(60.0, clock=lambda: now[0])
    now[0] = 130.0
    assert (deadline.remaining, deadline.extended(5).remaining) == (30, 35)
    assert (deadline.with_at_least(10).remaining, deadline.with_at_least(40).remaining) == (30, 40)
    assert (deadline.is_over, deadline.extended(-30).is_over) == (False, True)


@pytest.mark.parametrize("option", ["seconds", "time_limit"])
def test_shares_add_up_to_the_budget(option):
    request = CheckRequest(**{option: 60.0}, since=100.0)
    seconds = seconds_by_phase(request)
    assert [seconds[kind] for kind in ("SAFETY", "RECOVERY", "TEMPORAL")] == pytest.approx([30.0, 10.0 / 2, 20.0])
    assert list_phases(Staged(), request)[0].search.seconds == pytest.approx(30.0)
    assert budget.temporal_budget(request, budget.TEMPORAL_SHARE, lambda: 140.0).seconds == 60.0


def test_default_budget_is_not_divided():
    assert set(seconds_by_phase(CheckRequest()).values()) == {None}


def test_temporal_properties_keep_their_share_after_an_overrun():
    request = CheckRequest(seconds=60.0, since=100.0)
    assert budget.temporal_budget(request, budget.TEMPORAL_SHARE, lambda: 170.0).seconds == 90.0


def test_a_default_check_does_the_required_runs_for_the_guarantees():
    request = CheckRequest(since=100.0)
    assert budget.guarantee_seconds(request, lambda: 159.0) is None
    assert budget.guarantee_seconds(replace(request, seconds=60.0), lambda: 159.0) == 1.0


@pytest.mark.parametrize(
    ("options", "searching"),
    [
        ({"seconds": 60.0}, 60.0),
        ({"seconds": 60.0, "deadlock": True}, 120.0),
        ({"time_limit": 60.0, "deadlock": True}, 60.0),
    ],
)
def test_watchdog_waits_for_every_search_and_the_report(options, searching):
    assert hard_limits(CheckRequest(**options)).seconds == searching + budget.REPORT_SECONDS


def test_only_a_hang_ends_a_check_without_a_budget():
    limits = hard_limits(CheckRequest())
    assert (limits.seconds, limits.stillness) == (None, scheduler.RUN_SECONDS)


@pytest.mark.parametrize(
    ("elapsed", "seconds", "text"),
    [
        (83, 52.6, "the search's share of the time limit of 110 s was reached"),
        (110, 109.3, "the time limit of 110 s was reached"),
        (130, 130, "the time limit of 110 s was reached"),
    ],
)
def test_a_stop_names_the_time_that_the_user_gave(elapsed, seconds, text):
    with naming_time(Deadline(110, 0, lambda: elapsed)):
        assert Stop.at_time(seconds) == text
    assert f"{seconds} s" in Stop.at_time(seconds)
