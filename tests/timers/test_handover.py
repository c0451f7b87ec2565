"""Walks find a stale read, without a design rule, where timers give the search for it too many states."""

from __future__ import annotations

from dataclasses import replace

import pytest

from quorate.checker.core import ANY
from quorate.checker.core.focus import Focus, WalkStyle
from quorate.checker.core.run_kinds import SearchNetwork
from quorate.checker.core.runs import Outcome, Search
from quorate.checker.strategies.auto_bounds.budget import within
from quorate.checker.strategies.auto_bounds.driver import AutomaticCheck
from quorate.checker.strategies.auto_bounds.long_walks import HANDOVER, LongWalks
from quorate.checker.strategies.scheduler import Scheduler
from quorate.checker.strategies.schedules import Work, is_violation
from quorate.checker.strategies.traces import shrinking
from quorate.models.mutants.raft_timed_lease import RestartForgetsPromise, ResumesAfterTransfer
from quorate.models.raft.lease import LeaseRaft
from quorate.models.raft.timed_lease import TimedLeaseRaft, TimedLeaseServer

from ..strategies.plans import bounds_of, ended, perform_only, query_of, runs_of
from ..support.walks import walk
from ..tiers import thin

pytestmark = pytest.mark.usefixtures("unchanging")


def handovers(model, *earlier):
    return LongWalks(query_of(model()), bounds_of(model()), 0).pursue(earlier)


def test_a_handover_has_a_second_heartbeat_with_and_without_faults():
    runs = runs_of(handovers(TimedLeaseRaft), Outcome)
    names = "servers", "terms", "entries", "requests", "reads", "crashes"
    assert {tuple(run.parameters[name] for name in names) for run in runs} == {(3, 2, 2, 2, 2, n) for n in (0, 1, 3)}
    assert len({run.seed for run in runs}) == len(runs)
    assert all(run.is_required for run in runs)


def test_a_model_without_timers_takes_no_such_walks():
    assert runs_of(handovers(LeaseRaft), Outcome) == []


@thin(sample=2)
@pytest.mark.parametrize(
    ("servers", "exhaustive", "any_messages", "crashes"),
    [(3, True, True, {1, 3}), (3, False, True, {0, 1, 3}), (3, True, False, {0, 1, 3}), (4, True, True, {0, 1, 3})],
)
def test_only_a_search_that_covers_them_replaces_them(servers, exhaustive, any_messages, crashes):
    parameters = TimedLeaseRaft(servers=servers, entries=2, requests=2, batch=2, reads=2).parameters
    network = SearchNetwork.UNBOUNDED if any_messages else SearchNetwork.OWN
    earlier = ended(Search(parameters, "", network=network), exhaustive=exhaustive)
    if any_messages:
        parameters = {**parameters, "messages": ANY, "duplicates": ANY}
    vars(earlier.result).update(actions={}, reached=(), parameters=parameters)
    assert {run.parameters["crashes"] for run in runs_of(handovers(TimedLeaseRaft, earlier), Outcome)} == crashes


@thin("RestartForgetsPromise")
@pytest.mark.parametrize("changed", [RestartForgetsPromise, ResumesAfterTransfer])
def test_they_find_the_stale_read_of_a_published_bug(changed, monkeypatch):
    if changed is RestartForgetsPromise:
        perform_only(monkeypatch, lambda run: run.parameters["crashes"] == 3)
    model = TimedLeaseRaft.with_process(changed)
    check = AutomaticCheck(replace(query_of(model()), properties=("read_current",)), bounds_of(model()), 0)
    log = Scheduler(0).finish(Work(within(0, handovers(model)), check.perform, is_violation))
    [last] = filter(is_violation, log.outcomes)
    assert (last.run.purpose, last.run.focus.guides, last.result.violation.name) == ("handover", (), "read_current")
    for search in ("_search_lower", "_search_shorter"):  # deleting steps must suffice
        monkeypatch.setattr(shrinking._Shrinker, search, lambda self: False)
    monkeypatch.setattr(shrinking, "EXPLICIT_EFFORT", 1)  # as in a check
    assert not shrinking.shrink(last.result.violation, lowest=last.run.parameters).trace.is_impossible


class KeepsFirstPromise(TimedLeaseServer):
    def recognise_leader(self) -> None:
        earlier = self.promise
        super().recognise_leader()
        if earlier is not None:
            self.promise = earlier


def test_values_are_told_apart_by_the_timers_of_their_process():
    protocol = TimedLeaseRaft.with_process(KeepsFirstPromise)(servers=3, entries=2, requests=2, messages=9, crashes=1)
    result = walk(protocol, ["read_current"], Focus(style=WalkStyle.BY_VALUES), HANDOVER.walks, 250)
    assert result.violation.name == "read_current"
