"""Automatic bounds raise a Byzantine cluster only together with its faulty members."""

from itertools import islice
from random import Random
from typing import Annotated

import pytest

from quorate.checker import check
from quorate.checker.core.run_kinds import SearchNetwork
from quorate.checker.core.runs import Search, Walks
from quorate.checker.pipeline.execute import run_check
from quorate.checker.pipeline.requests.request import CheckRequest
from quorate.checker.strategies.auto_bounds.series import follow
from quorate.checker.strategies.bounds import adjust
from quorate.checker.strategies.bounds.frontier import build_scope
from quorate.checker.workflows.cost.bounds import CostBounds
from quorate.models.byzantine.tendermint import Tendermint
from quorate.models.language import (
    Byzantine,
    Cluster,
    Crash,
    MessageSet,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    derived,
    durable,
    fits,
    heard,
    invariant,
    is_faulty,
    message,
    parameter,
    recovery_goal,
    require,
)

from ..tiers import thin
from .plans import bounds_of, ended, keep_only, plan, runs_of


@message
class Yes:
    pass


class Voter(Process):
    f: int = parameter("f")
    is_sure: bool = durable(False)

    @action
    def vote(self) -> None:
        self.broadcast(Yes(), to=Voter)

    @action
    def conclude(self) -> None:
        require(len(heard(self, Yes())) >= 2 * self.f + 1)
        self.is_sure = True


class Plain(Protocol):
    voters: Cluster[Voter] = cluster(4)
    f: int = 1
    network = MessageSet()
    faults = (Byzantine(at_most="f", of=Voter),)

    @invariant
    def is_possible(self) -> bool:
        return sum(voter.is_sure for voter in self.voters) <= len(self.voters)


class Derived(Plain):
    f: int = derived("(voters - 1) // 3")


class AnySize(Plain):
    @fits
    def is_resilient(self) -> bool:
        return len(self.voters) > 3 * self.f


class Literal(Plain):
    faults = (Byzantine(at_most=1, of=Voter),)


class Unrelated(Plain):
    liars: int = 1
    faults = (Byzantine(at_most="liars", of=Voter),)


class Rotating(Voter):
    turn: Annotated[int, Range(0, "f + 1")] = durable(0)

    @action
    def rotate(self) -> None:
        self.turn += 1


class InRange(Plain):
    voters: Cluster[Rotating] = cluster(4)


class DerivedInRange(InRange):
    f: int = derived("(voters - 1) // 3")


class InBudget(Plain):
    faults = (*Plain.faults, Crash(times="f"))


class Renamed(AnySize):
    voters: Cluster[Rotating] = cluster(4)
    liars: int = derived("f")
    faults = (Byzantine(at_most="liars", of=Voter),)


class OneMore(InRange):
    faults = (Byzantine(at_most="f + 1", of=Voter),)


class NoneYet(AnySize):
    voters: Cluster[Voter] = cluster(3)
    f: int = 0


class NoneEver(Plain):
    voters: Cluster[Voter] = cluster(2)
    f: int = 0


class Guest(Process):
    pass


class Shared(Derived):
    guests: Cluster[Guest] = cluster(1)
    faults = (*Plain.faults, Byzantine(at_most="f", of=Guest))


@thin(sample=9)
@pytest.mark.parametrize(
    ("protocol", "expected"),
    [
        (Plain(), {(4, 1), (7, 2)}),
        (Plain(voters=3), {(3, 1), (5, 2)}),
        (Derived(), {(4, 1), (7, 2)}),
        (Derived(voters=5), {(5, 1), (8, 2)}),
        (AnySize(), {(4, 1), (5, 1), (6, 1), (7, 2)}),
        (Derived(f=2), {(4, 2)}),
        (Literal(), {(4, 1)}),
        (Unrelated(), {(4, 1)}),
        (InRange(), {(4, 1), (7, 2)}),
        (DerivedInRange(), {(4, 1), (7, 2)}),
        (InBudget(), {(4, 1), (7, 2)}),
        (Renamed(), {(4, 1), (5, 1), (6, 1), (7, 2)}),
        (OneMore(), {(4, 1)}),
        (NoneYet(), {(3, 0), (4, 0), (4, 1)}),
        (NoneYet(voters=4), {(4, 0), (5, 0), (4, 1)}),
        (NoneEver(), {(2, 0)}),
        (Derived(voters=3), {(3, 0), (4, 1)}),
        (Shared(), {(4, 1)}),
    ],
)
def test_a_failure_counts_only_at_the_sizes_that_the_thresholds_are_meant_for(protocol, expected):
    bounds = bounds_of(protocol)
    tried = [run.parameters for run in plan(protocol).runs] + [adjust.widen(bounds, 2), adjust.widen_to_even(bounds)]
    tried += [adjust.increase(bounds, bounds.declared, name) for name in bounds.raisable]
    tried += islice(adjust.widenings(bounds, Random(0)), 20)
    growth = bounds.byzantine.values()
    counting = [each for each in tried if not any(cluster.is_unclaimed(bounds.declared, each) for cluster in growth)]
    assert {(each["voters"], each["f"]) for each in counting} == expected
    assert "f" not in build_scope(bounds).only_pruning


@pytest.mark.parametrize("protocol", [InRange(), InBudget()])
def test_cost_keeps_the_number_of_faulty_processes(protocol):
    bounds = CostBounds(protocol)
    assert {each.parameters["f"] for each in (*bounds.protocols(2), bounds.widen(protocol, 2))} == {1}


class Impatient(Rotating):
    @action
    def conclude(self) -> None:
        require(len(heard(self, Yes())) > len(self.members(Voter)) - self.f)
        self.is_sure = True


class Unanimous(Plain):
    voters: Cluster[Impatient] = cluster(2)

    @recovery_goal()
    def concludes(self) -> bool:
        return all(voter.is_sure or is_faulty(voter) for voter in self.voters)


class WithHeadroom(Unanimous):
    @recovery_goal(headroom=("f",))
    def concludes(self) -> bool:
        return super().concludes()


class Lenient(Voter):
    spare: int = parameter("spare")
    missed: Annotated[int, Range(0, "spare")] = durable(0)

    @action
    def miss(self) -> None:
        self.missed += 1

    @action
    def conclude(self) -> None:
        require(len(heard(self, Yes())) > len(self.members(Voter)) - self.spare)
        self.is_sure = True


class DerivedThreshold(Unanimous):
    voters: Cluster[Lenient] = cluster(2)
    spare: int = derived("f")


@pytest.mark.parametrize("model", [Unanimous, WithHeadroom, DerivedThreshold])
def test_recovery_does_not_shrink_a_quorum(model):
    result = check(model(), recovery=True, exactly=True, engine="reference")
    assert result.violation.kind == "stuck"


def test_a_pass_without_a_faulty_process_says_so(monkeypatch):
    keep_only(monkeypatch, lambda run: False)
    result = run_check(NoneEver(), CheckRequest())
    assert (bool(result), result.faults, result.coverage.complete) == (True, (), False)
    assert any("no process was Byzantine" in each for each in result.warnings)


def test_a_larger_cluster_does_not_cover_a_smaller_one():
    assert "voters" not in build_scope(bounds_of(Derived())).only_pruning


def test_no_search_is_planned_twice():
    searches = [tuple(run.parameters.values()) for run in plan(Tendermint()).runs if isinstance(run, Search)]
    assert searches
    assert len(searches) == len(set(searches))


@pytest.mark.parametrize(("generated", "is_searched"), [(1_000, True), (500_000, False)])
def test_walks_replace_a_search_that_cannot_finish(generated, is_searched):
    initial = ended(Search({"rounds": 2}, "", network=SearchNetwork.UNBOUNDED), generated)
    search, walks = (
        Search({"rounds": 3}, "", network=SearchNetwork.UNBOUNDED, limit=1_200_000),
        Walks({"rounds": 3}, ""),
    )
    assert runs_of(follow([search, walks], bounds_of(Plain()), initial), ended) == [search if is_searched else walks]
