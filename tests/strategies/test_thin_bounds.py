"""A default check raises each bound and each useful pair while the others stay at their least."""

import signal
from dataclasses import replace
from functools import cache
from itertools import islice
from types import SimpleNamespace
from typing import Annotated

import pytest

from quorate.checker import check_for
from quorate.checker.core import Options, StopReason
from quorate.checker.frontend import compile_model
from quorate.checker.reporting.coverage_text import label_raised, summarise_others
from quorate.checker.strategies.auto_bounds import driver, minimum, search
from quorate.checker.strategies.auto_bounds.jobs import Job, JobResult, generated_limit, run_job
from quorate.checker.strategies.bounds import Bounds
from quorate.checker.strategies.query import SearchQuery
from quorate.models.language import (
    AtMost,
    Cluster,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    ghost,
    history,
    invariant,
    require,
)

Reign = Annotated[int, Range(0, "reigns")]


class Baron(Process):
    reign: Reign = durable(0)
    crowned: Reign = durable(0)
    scroll: Annotated[tuple[bool, ...], AtMost("lines")] = durable(())
    audits: Annotated[int, Range(0, "inquests")] = durable(0)

    @action
    def revolt(self) -> None:
        require(self.crowned >= self.reign)
        self.reign += 1

    @action
    def crown(self) -> None:
        require(self.crowned < self.reign and self.is_quorum(self.peers | {self.id}))
        self.crowned = self.reign

    @action
    def decree(self) -> None:
        self.scroll += (True,)

    @action
    def audit(self) -> None:
        self.audits += 1


class Realm(Protocol):
    """A model that shares no name with a bundled protocol."""

    barons: Cluster[Baron] = cluster(2)
    reigns: int = 1
    lines: int = 1
    decrees: int = 1
    revolts: int = 1
    inquests: int = 0
    decreed: Annotated[int, Range(0, "decrees")] = ghost(0)
    revolted: Annotated[int, Range(0, "revolts + 1")] = ghost(0)

    @history
    def count(self, before: "Realm") -> None:
        self.decreed = sum(len(each.scroll) for each in self.barons)
        self.revolted += sum(1 for old, new in zip(before.barons, self.barons, strict=True) if old.reign != new.reign)

    @invariant
    def sound(self) -> bool:
        return all(each.crowned <= each.reign and not self.is_bug(each) for each in self.barons)

    def is_bug(self, baron: Baron) -> bool:
        return False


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
def plan(**parameters):
    protocol = Realm(**parameters)
    query = SearchQuery(compile_model(protocol), protocol, None, (), True, Options())
    return minimum.plan_minimum(query, Bounds.of(query.program, protocol), 0)


def searched(jobs):
    return [job.parameters for job in minimum.planned_jobs(jobs) if not job.walks]


def ended(job, generated, *, exhaustive):
    reason = StopReason.COMPLETED if exhaustive else StopReason.STATES
    return JobResult(job, SimpleNamespace(exhaustive=exhaustive, generated_states=generated, stop_reason=reason))


def series(*reigns):
    first, *later = (Job({"reigns": each}, 0.0, any_messages=True, max_generated=1000) for each in reigns)
    return replace(first, later=(*later, replace(first, walks=True, parameters={"reigns": max(reigns)})))


@pytest.fixture
def searches_only(monkeypatch):
    """Run only the minimum, and in it only the searches that any model gets."""
    monkeypatch.setattr(driver, "DEFAULT_BUDGET_SECONDS", -60.0)
    monkeypatch.setattr(search, "STALLED_SECONDS", 600.0)
    monkeypatch.setattr(minimum, "_simulations", lambda *_: ())
    monkeypatch.setattr(minimum, "is_small", lambda _: False)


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
    assert wanted in searched(plan())


def test_explicit_values_are_never_lowered():
    for parameters in searched(plan(barons=2, reigns=3, decrees=4)):
        assert parameters["reigns"] >= 3
        assert parameters["decrees"] >= 4


def test_a_cheap_search_leads_to_higher_bounds_and_a_complete_series_needs_no_walks():
    second = minimum.next_attempt(ended(series(3, 4), 1, exhaustive=True))
    assert (second.walks, second.parameters) == (False, {"reigns": 4})
    assert minimum.next_attempt(ended(second, 1, exhaustive=True)) is None


@pytest.mark.parametrize("exhaustive", [True, False])
def test_an_expensive_search_skips_higher_bounds_but_not_lower_ones_or_walks(exhaustive):
    first = series(3, 4, 2)
    second = minimum.next_attempt(ended(first, generated_limit(first), exhaustive=exhaustive))
    assert [(job.walks, job.parameters["reigns"]) for job in (second, *second.later)] == (
        [(True, 4)] if exhaustive else [(False, 2), (True, 4)]
    )


@pytest.mark.parametrize(("must_finish", "is_tried"), [(False, True), (True, False)])
def test_only_new_code_gets_a_search_beyond_one_that_was_too_large(must_finish, is_tried):
    first = series(2, 3, 4)
    skipped, far, walks = first.later
    far = replace(far, max_generated=10_000, must_finish=must_finish)
    second = minimum.next_attempt(ended(replace(first, later=(skipped, far, walks)), 100, exhaustive=True))
    assert (second.walks, second.parameters) == (not is_tried, {"reigns": 4})
    assert not any(job.must_finish for job in minimum.planned_jobs(plan()))


def test_a_search_that_ran_out_of_time_is_not_replaced():
    stopped = SimpleNamespace(exhaustive=False, generated_states=1, stop_reason=StopReason.TIME)
    assert minimum.next_attempt(JobResult(series(3, 2), stopped)) is None


@pytest.mark.usefixtures("searches_only")
@pytest.mark.parametrize(
    ("model", "name", "value"),
    [(FourthRound, "reigns", 4), (ThirdItem, "lines", 3), (FourthVoter, "barons", 4), (ThirdCount, "inquests", 3)],
)
def test_deep_bug_is_found_without_walks_or_time(model, name, value):
    result = check_for(model())
    assert (result.verdict, result.parameters[name], label_raised(result.coverage)) == ("violated", value, "requires")


@pytest.mark.usefixtures("searches_only")
def test_a_pass_names_the_thin_bounds_that_it_covered():
    result = check_for(Realm())
    assert (result.verdict, result.parameters["reigns"], result.parameters["lines"]) == ("holds", 3, 2)
    assert {"reigns=4", "lines=3", "barons=4"} <= set(summarise_others(result.coverage).replace(";", "").split())
    assert result.warnings == ()


def test_walks_for_an_exploding_model_start_at_the_lowest_bounds():
    protocol = Realm()
    jobs = list(islice(minimum.lowest_walks(Bounds.of(compile_model(protocol), protocol), 0), 4))
    assert [job.parameters["reigns"] for job in jobs] == [0, 1, 0, 1]
    assert len({job.seed for job in jobs}) == 4


class Stalls(Realm):
    def is_bug(self, baron: Baron) -> bool:
        return baron.crowned == 1


def run_without_end(query, job, end):
    """Stand in for a model whose searches and required walks are too slow to find its bug."""
    if job.is_required or not job.walks:
        signal.pause()
    return run_job(query, job, end)


def test_a_spare_worker_walks_while_the_initial_search_stalls(monkeypatch):
    monkeypatch.setattr(search, "STALLED_SECONDS", 0.1)
    monkeypatch.setattr(search, "run_job", run_without_end)
    result = check_for(Stalls(), threads=2)
    assert (result.verdict, label_raised(result.coverage)) == ("violated", "found with")


def test_a_cluster_below_three_voters_is_searched_with_more_rounds_and_its_own_lengths():
    declared = Realm(lines=3).parameters
    assert [declared | {"reigns": rounds} in searched(plan(lines=3)) for rounds in (2, 3, 4)] == [True] * 3
