"""A default check raises each bound and each useful pair while the others stay at their least."""

import signal
from functools import cache
from itertools import islice

import pytest

from quorate.checker import check_for
from quorate.checker.core.run_kinds import SearchNetwork, WalkKind
from quorate.checker.core.runs import NetworkFallback, Outcome, Search, Walks
from quorate.checker.reporting.coverage_text import list_others
from quorate.checker.strategies import scheduler
from quorate.checker.strategies.auto_bounds import driver
from quorate.checker.strategies.auto_bounds.required import lowest_walks
from quorate.checker.strategies.auto_bounds.series import follow

from ..support.realm import Baron, Realm
from ..tiers import thin
from .plans import bounds_of, ended, intercept, keep_only, plan, runs_of


class FourthRound(Realm):
    def is_bug(self, baron: Baron) -> bool:
        return baron.crowned == 4


class ThirdItem(Realm):
    def is_bug(self, baron: Baron) -> bool:
        return len(baron.scroll) == 3 and baron.crowned == 2


class FourthVoter(Realm):
    def is_bug(self, baron: Baron) -> bool:
        return len(self.barons) == 4 and baron.crowned == 3 and self.decreed == 2


class ThirdCount(Realm):
    def is_bug(self, baron: Baron) -> bool:
        return baron.audits == 3


@cache
def searched(**parameters):
    return [run.parameters for run in plan(Realm(**parameters)).runs if isinstance(run, Search)]


def followed(reigns, answer):
    """Return the kind and the bound of each run of a series of searches that ends with walks."""
    runs = [
        Search({"reigns": each}, "", network=SearchNetwork.UNBOUNDED, limit=1000, bounded_limit=50) for each in reigns
    ]
    done = runs_of(follow([*runs, Walks({"reigns": max(reigns)}, "")], bounds_of(Realm())), answer)
    return [("walks" if isinstance(each, Walks) else each.limit, each.parameters["reigns"]) for each in done]


@pytest.fixture
def searches_only(monkeypatch):
    """Run only the searches that any model gets."""
    keep_only(monkeypatch, lambda run: isinstance(run, Search))
    monkeypatch.setattr(driver, "lowest_walks", lambda *_: ())


@pytest.mark.parametrize(
    "wanted",
    [
        {"barons": 3, "reigns": 4, "lines": 1, "decrees": 2, "revolts": 3, "inquests": 1},
        {"barons": 3, "reigns": 1, "lines": 3, "decrees": 3, "revolts": 1, "inquests": 1},
        {"barons": 4, "reigns": 3, "lines": 1, "decrees": 2, "revolts": 2, "inquests": 1},
        {"barons": 3, "reigns": 3, "lines": 2, "decrees": 2, "revolts": 2, "inquests": 1},
        {"barons": 3, "reigns": 2, "lines": 2, "decrees": 2, "revolts": 1, "inquests": 2},
    ],
    ids=["rounds", "length", "voters", "pair", "counter"],
)
def test_budgets_grow_only_with_the_bound_that_needs_them(wanted):
    assert wanted in searched()


def test_explicit_values_are_never_lowered():
    for parameters in searched(barons=2, reigns=3, decrees=4):
        assert parameters["reigns"] >= 3
        assert parameters["decrees"] >= 4


def test_a_cheap_search_leads_to_higher_bounds_and_a_complete_series_needs_no_walks():
    assert followed([3, 4], ended) == [(1000, 3), (1000, 4)]


@pytest.mark.parametrize(("exhaustive", "rest"), [(True, []), (False, [(1000, 2)])])
def test_an_expensive_search_skips_higher_bounds_but_not_lower_ones_or_walks(exhaustive, rest):
    assert followed([3, 4, 2], lambda run: ended(run, 1000, exhaustive=exhaustive)) == [(1000, 3), *rest, ("walks", 4)]


def test_a_search_that_loses_the_unbounded_network_is_repeated_on_the_bounded_one():
    def answer(run):
        return Outcome(run, fallback=NetworkFallback("too many local states")) if run.any_messages else ended(run)

    assert followed([3, 4], answer) == [(1000, 3), (50, 3), (50, 4)]


@thin(sample=1)
@pytest.mark.usefixtures("searches_only")
@pytest.mark.parametrize(
    ("model", "name", "value"),
    [(FourthRound, "reigns", 4), (ThirdItem, "lines", 3), (FourthVoter, "barons", 4), (ThirdCount, "inquests", 3)],
)
def test_deep_bug_is_found_without_walks_or_time(model, name, value):
    result = check_for(model())
    assert (result.verdict, result.parameters[name], name in result.violation.requires) == ("violated", value, True)


@pytest.mark.usefixtures("searches_only")
def test_a_pass_names_the_other_bounds_that_it_covered():
    result = check_for(Realm())
    assert (result.verdict, result.parameters["reigns"], result.parameters["lines"]) == ("holds", 3, 3)
    assert {"reigns=4", "barons=5"} <= set(" ".join(list_others(result.coverage)).split())
    assert result.warnings == ()


def test_walks_for_an_exploding_model_start_at_the_lowest_bounds():
    runs = list(islice(lowest_walks(bounds_of(Realm()), 0, [1, 2]), 4))
    assert [run.parameters["reigns"] for run in runs] == [0, 1, 0, 1]
    assert len({run.seed for run in runs}) == 4


class Stalls(Realm):
    def is_bug(self, baron: Baron) -> bool:
        return baron.crowned == 1


def test_a_spare_worker_walks_while_the_initial_search_stalls(monkeypatch):
    monkeypatch.setattr(scheduler, "INITIAL_WAIT_SECONDS", 0.0)
    intercept(
        monkeypatch,
        lambda run, do: (
            signal.pause() if isinstance(run, Search) else do() if run.kind is WalkKind.SPARE else Outcome(run)
        ),
    )
    result = check_for(Stalls(), threads=2)
    assert (result.verdict, result.violation.requires, result.coverage.seen) == ("violated", (), None)


def test_spare_walks_do_not_wait_for_every_required_batch(monkeypatch):
    quick = [run.seed for run in plan(Stalls()).walks[: scheduler.STALLED_AFTER_RUNS]]

    def stall(run, do):
        if isinstance(run, Walks) and run.seed in quick:
            return Outcome(run)
        if isinstance(run, Search) or run.kind is not WalkKind.SPARE:
            signal.pause()
        return do()

    monkeypatch.setattr(scheduler, "INITIAL_WAIT_SECONDS", 0.0)
    intercept(monkeypatch, stall)
    assert check_for(Stalls(), threads=1).verdict == "violated"


def test_a_cluster_below_three_voters_is_searched_with_more_rounds_and_its_own_lengths():
    declared = Realm(lines=3).parameters
    assert [declared | {"reigns": rounds} in searched(lines=3) for rounds in (2, 3, 4)] == [True] * 3
