"""The plan of a default check for a model without processes, and the roles that `-v` names."""

from quorate.checker.core.results.claims import build_coverage
from quorate.checker.core.run_kinds import Purpose
from quorate.checker.core.runs import Log, Outcome
from quorate.checker.reporting.coverage_text import format_runs
from quorate.checker.strategies.auto_bounds.long_walks import LongWalks
from quorate.checker.strategies.bounds.frontier import build_scope
from quorate.models.raft import Raft

from ..support.published import EtcdRaft, WalKeepers, WalReconfig
from .plans import bounds_of, plan, query_of, runs_of


def long_walks(protocol):
    return LongWalks(query_of(protocol), bounds_of(protocol), 0)


def test_members_get_the_rows_that_processes_get():
    def list_rows(protocol):
        return {(run.purpose, run.parameters[bounds_of(protocol).resizable[0]]) for run in plan(protocol).walks}

    assert list_rows(WalKeepers()) == list_rows(Raft())
    assert any(run.purpose is Purpose.FIVE_VOTERS for run in plan(WalKeepers()).runs)


def test_long_walks_keep_their_rounds_if_those_bound_a_list():
    rounds = [run.parameters["terms"] for run in plan(WalKeepers()).walks if run.purpose is Purpose.LONG_WALKS]
    assert rounds == [15, 15]


def test_mailboxes_get_room_for_each_member():
    for run in plan(EtcdRaft()).walks:
        if run.focus is not None:
            assert run.parameters["messages"] >= 3 * run.parameters["servers"]


def test_five_members_are_walked_after_three():
    planned = [run for run in plan(WalKeepers()).walks if run.focus is not None]
    walks = long_walks(WalKeepers())
    first = [run for part in walks.plan_exploration(planned, ()) for run in runs_of(part.series, Outcome)]
    later = runs_of(walks.pursue((), planned), Outcome)
    assert {run.parameters["keepers"] for run in first} == {3}
    deferred = [run.row for run in planned if run.parameters["keepers"] == 5]
    assert [run.row for run in later if run.row is not None] == deferred


def test_a_further_counter_of_members_is_walked_high_with_five_of_them():
    protocol = WalReconfig()
    later = runs_of(long_walks(protocol).pursue(()), Outcome)
    assert any(run.parameters["keepers"] == 5 and run.parameters["generations"] == 15 for run in later)


def test_a_model_with_processes_gets_no_further_walks():
    assert not long_walks(Raft()).member_walks


def test_the_list_of_runs_begins_with_the_roles():
    log = Log([Outcome(plan(WalKeepers()).walks[0], lacks_native=True)])
    roles = format_runs(build_coverage(log, build_scope(bounds_of(WalKeepers())))).splitlines()[0]
    assert roles == (
        "roles   voters: keepers; rounds: terms; items: terms, entries; budgets: none; messages: none; "
        "faults: none; actors: keepers, writers"
    )
