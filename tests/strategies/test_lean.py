"""Lean bounds: their rows, the runs that they get, and the rows of walks that a costly model postpones."""

from __future__ import annotations

import math
from dataclasses import replace
from types import SimpleNamespace
from typing import Annotated

import pytest

from quorate.checker import check_for
from quorate.checker.core.results.omissions import list_left_out
from quorate.checker.core.run_kinds import Purpose, SearchKind, SearchNetwork
from quorate.checker.core.runs import Log, Outcome, Search, Walks
from quorate.checker.runtime.meter import Cost
from quorate.checker.strategies.auto_bounds import costly, lean
from quorate.checker.strategies.auto_bounds.budget import BUDGET_SECONDS, usual_allowance
from quorate.checker.strategies.auto_bounds.lean import LeanRuns
from quorate.checker.strategies.auto_bounds.lean_rows import find_floor, list_lean_rows, plan_ample_events
from quorate.checker.strategies.auto_bounds.long_walks import LongWalks
from quorate.checker.strategies.auto_bounds.series import Known
from quorate.checker.strategies.bounds.frontier import build_scope, find_unmet
from quorate.checker.strategies.perform import perform
from quorate.checker.strategies.scheduler import Scheduler
from quorate.checker.strategies.schedules import Work
from quorate.models.language import Map, Protocol, Range, Symbol, action, every, invariant, require, shared
from quorate.models.raft import Raft
from quorate.models.zab import Zab

from ..support.grid import Grid
from ..support.published import CatchesUpByLength, CountsOldVotes, EtcdRaft, WalReconfig
from ..tiers import thin
from .plans import bounds_of, ended, keep_only, plan, query_of, runs_of


def list_rows(protocol, may_shrink=True):
    return list_lean_rows(bounds_of(protocol), may_shrink=may_shrink)


def perform_all(schedule, answer):
    return Scheduler(0).finish(Work(schedule, lambda run, end: [answer(run)])).outcomes


def test_the_floor_has_an_initial_state_and_room_for_a_message_to_wait():
    floor = find_floor(bounds_of(EtcdRaft()))
    assert (floor["servers"], floor["terms"], floor["entries"], floor["messages"]) == (3, 1, 2, 2)


def test_the_floor_uses_each_fault_and_two_items():
    floor = find_floor(bounds_of(Zab()))
    assert (floor["transactions"], floor["crashes"], floor["timeouts"], floor["values"]) == (2, 1, 1, 1)


def test_a_row_raises_at_most_two_bounds_beside_the_rounds():
    floor = find_floor(bounds_of(Zab()))
    rows = list_rows(Zab())
    raised = [{name for name in floor if row.parameters[name] != floor[name]} - {"epochs"} for row in rows]
    assert raised == [set(row.raised) for row in rows]
    assert [len(row.raised) for row in rows] == sorted(len(row.raised) for row in rows)
    assert max(map(len, raised)) == 2
    assert {row.parameters["epochs"] for row in rows if row.raised} == {3, 4}


def test_a_group_that_does_not_vote_shrinks_and_stands_for_its_declared_size():
    wanted = {"writers": 1, "keepers": 2, "terms": 3, "entries": 1, "generations": 5}
    [row] = (row for row in list_rows(WalReconfig()) if row.parameters == wanted)
    assert row.stands_for == {**wanted, "writers": 2}
    assert min(row.parameters["writers"] for row in list_rows(WalReconfig(), may_shrink=False)) == 2


def test_one_row_has_ample_faults_and_events():
    ample = plan_ample_events(bounds_of(Zab())).parameters
    assert (ample["epochs"], ample["transactions"], ample["crashes"], ample["timeouts"]) == (4, 2, 8, 8)


def list_earlier(protocol, network, rounds):
    """Return a finished initial search, a finished one with more rounds, and one that gave up."""
    initial = Search(protocol.parameters, Purpose.INITIAL, kind=SearchKind.INITIAL, network=network)
    higher = Search({**protocol.parameters, "terms": rounds}, Purpose.ALONE, network=network)
    highest = replace(higher, parameters={**protocol.parameters, "terms": 5})
    outcomes = ended(initial), ended(higher), ended(highest, exhaustive=False)
    for outcome in outcomes:
        outcome.result.engine = "native"
    return outcomes


def lean_runs(protocol):
    return LeanRuns(query_of(protocol), bounds_of(protocol), 0, walks_far=True)


def test_only_a_model_whose_searches_give_up_early_needs_them():
    assert lean_runs(Raft()).is_needed(list_earlier(Raft(), SearchNetwork.UNBOUNDED, 2))
    assert not lean_runs(Raft()).is_needed(list_earlier(Raft(), SearchNetwork.UNBOUNDED, 3))
    earlier = list_earlier(EtcdRaft(), SearchNetwork.OWN, 3)
    assert lean_runs(EtcdRaft()).is_needed(earlier)
    assert not lean_runs(EtcdRaft()).is_needed(earlier[:2])


def deepen_etcd(left):
    def answer(run):
        outcome = ended(run, exhaustive=isinstance(run, Search) and run.parameters["terms"] < 3)
        outcome.result.engine = "native"
        return outcome

    earlier = list_earlier(EtcdRaft(), SearchNetwork.OWN, 3)
    return [outcome.run for outcome in perform_all(lean_runs(EtcdRaft()).deepen(earlier, left), answer)]


def test_no_row_above_an_unfinished_one_gets_a_short_search_and_the_most_rounds_get_the_long_one():
    searches = [run for run in deepen_etcd(BUDGET_SECONDS) if isinstance(run, Search)]
    assert [(run.parameters["terms"], run.kind is SearchKind.LONG) for run in searches] == [
        (1, False),
        (2, False),
        (3, False),
        (4, True),
    ]
    assert (searches[-1].parameters["entries"], searches[-1].parameters["messages"]) == (2, 2)


def test_a_small_budget_walks_fewer_rows_with_the_same_work_each():
    many, few = ([run for run in deepen_etcd(left) if isinstance(run, Walks)] for left in (BUDGET_SECONDS, 0))
    assert len(many) > len(few) == lean.LEAST_VIEW_RUNS
    assert all(run.has_views and run.allowance == usual_allowance(run) for run in (*many, *few))
    assert sum(run.allowance for run in many) <= lean.VIEWS_SECONDS


def test_walks_shrink_no_group_unless_a_search_has_passed_with_it():
    earlier = list_earlier(WalReconfig(), SearchNetwork.UNBOUNDED, 2)
    runs = [outcome.run for outcome in perform_all(lean_runs(WalReconfig()).deepen(earlier, 0), Outcome)]
    assert {(type(run), run.parameters["writers"]) for run in runs} == {(Walks, 2)}


def first_walks(steps, seconds):
    return [Outcome(Walks({}, ""), SimpleNamespace(engine="native", generated_states=steps), cost=Cost(seconds))]


def test_the_first_walks_tell_a_costly_model_from_a_cheap_or_tiny_one():
    assert costly.has_costly_walks(first_walks(70_000, 1.0))
    assert not costly.has_costly_walks(first_walks(200_000, 1.0))
    assert not costly.has_costly_walks(first_walks(600, 0.2))


def test_a_costly_model_takes_its_postponed_rows_in_full_or_briefly_and_skips_only_repeats():
    protocol = EtcdRaft()
    planned = [run for run in plan(protocol).walks if run.focus is not None]

    def take(cost, seconds):
        walks = LongWalks(query_of(protocol), bounds_of(protocol), 0)
        walks.note_cost(first_walks(100_000, cost))
        early = [run for part in walks.plan_exploration(planned, ()) for run in runs_of(part.series, Outcome)]
        early += runs_of(walks.pursue((), planned), Outcome)
        return early, [outcome.run for outcome in perform_all(walks.take_postponed((), seconds), Outcome)]

    whole_table, none = take(0.7, 12)
    early, late = take(2.0, 12)
    assert not none
    assert len(early) < len(whole_table) / 3
    assert len(early) + len(late) == len(whole_table)
    whole = [run for run in late if run.allowance == usual_allowance(run) > costly.SHORT_TRY_SECONDS]
    assert 0 < sum(run.allowance for run in whole) <= 12

    def list_kinds(runs):
        return {(str(run.parameters), run.focus.style, run.has_views) for run in runs if run.allowance}

    assert list_kinds([*early, *late]) == list_kinds(whole_table)
    assert any(run.allowance == 0 for run in late)


Term = Annotated[int, Range(0, "terms")]


class Voter(Symbol, size="voters"): ...


class Mirror(Symbol, size="mirrors"): ...


class Mirrored(Protocol):
    """It is correct with two mirrors or more."""

    voters: int = 3
    mirrors: int = 2
    terms: int = 1
    term: Map[Voter, Term] = shared(every(0))
    has: Map[Mirror, Term] = shared(every(0))
    chosen: Term = shared(0)
    acked: Term = shared(0)

    @action
    def promise(self, v: Voter) -> None:
        self.term[v] += 1

    @action
    def choose(self, t: Term) -> None:
        require(t > self.chosen and 2 * sum(1 for v in self.domain(Voter) if self.term[v] >= t) > self.voters)
        self.chosen = t

    @action
    def copy(self, m: Mirror) -> None:
        require(self.has[m] < self.chosen)
        self.has[m] = self.chosen

    @action
    def ack(self) -> None:
        require(all(self.has[m] == self.chosen for m in self.domain(Mirror)))
        self.acked = self.chosen

    def has_copy_besides(self, lost: Mirror) -> bool:
        return self.acked == 0 or any(m != lost and self.has[m] >= self.acked for m in self.domain(Mirror))

    @invariant
    def survives_one_loss(self) -> bool:
        return all(self.has_copy_besides(lost) for lost in self.domain(Mirror))


class RaisesWithOneMirror(Mirrored):
    def has_copy_besides(self, lost: Mirror) -> bool:
        return max(self.has[m] for m in self.domain(Mirror) if m != lost) >= self.acked


class LosesThirdTerm(Mirrored):
    def has_copy_besides(self, lost: Mirror) -> bool:
        return self.chosen < 3


@pytest.fixture
def only_short_lean_searches(monkeypatch, no_walks):
    keep_only(monkeypatch, lambda run: False)
    monkeypatch.setattr(LeanRuns, "is_needed", lambda *_: True)


@thin("RaisesWithOneMirror")
@pytest.mark.usefixtures("only_short_lean_searches")
@pytest.mark.parametrize("model", [Mirrored, RaisesWithOneMirror])
def test_a_group_that_a_model_needs_is_shrunk_in_no_further_row(model):
    result = check_for(model())
    assert (result.verdict, result.warnings) == ("holds", ())
    rows = [(run.parameters["terms"], run.parameters["mirrors"]) for run in result.coverage.runs[1:]]
    assert rows[:3] == [(2, 2), (3, 2), (4, 2)]
    assert all(mirrors >= 2 for _, mirrors in rows)


@pytest.mark.usefixtures("only_short_lean_searches")
def test_a_violation_in_a_shrunk_group_is_reported_with_the_declared_one():
    result = check_for(LosesThirdTerm())
    assert (result.verdict, result.parameters["terms"], result.parameters["mirrors"]) == ("violated", 3, 2)


def test_a_lean_search_does_not_hide_that_a_planned_one_is_left_out():
    def pass_at(purpose, **parameters):
        return perform(query_of(Mirrored()), Search({**Mirrored().parameters, **parameters}, purpose), math.inf)

    scope = replace(build_scope(bounds_of(Mirrored())), planned=[{**Mirrored().parameters, "terms": 3}])
    log = Log([pass_at(Purpose.INITIAL), pass_at(Purpose.LEAN_BOUNDS, terms=3, voters=1)])
    assert "exhaustive searches at terms=3 (not tried in this check)" in list_left_out(log, scope, is_final=False)


class Idle(Grid):
    """No run gets to its bound on `laps`."""

    top: int = 2
    laps: int = 2
    lap: Annotated[int, Range(0, "laps")] = shared(0)

    @action
    def begin(self) -> None:
        require(self.lap == 0)
        self.lap += 1


def test_a_search_covers_the_higher_values_of_a_bound_that_it_never_met():
    bounds = bounds_of(Idle())
    outcome = perform(query_of(Idle()), Search(bounds.declared, ""), math.inf)
    outcome = replace(outcome, unmet=find_unmet(bounds, outcome.result))
    assert outcome.unmet == {"laps"}
    known = Known([outcome], bounds.only_pruning)
    more_laps, higher_top = {"top": 2, "laps": 9}, {"top": 3, "laps": 2}
    assert (known.has_reached(more_laps), known.has_reached(higher_top)) == (True, False)
    assert known.answer(Search(more_laps, "", limit=1000)) is outcome
    assert known.answer(Search(higher_top, "", limit=1000)) is None


@pytest.mark.slow
@pytest.mark.parametrize(("model", "name"), [(CountsOldVotes, "one_leader_per_term"), (CatchesUpByLength, "commits_")])
def test_the_default_check_finds_the_deep_bugs_of_published_specifications(model, name):
    assert check_for(model()).violation.name.startswith(name)
