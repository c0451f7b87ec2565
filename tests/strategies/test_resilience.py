"""Automatic bounds raise a Byzantine cluster only together with its faulty members."""

import pytest

from quorate.checker.core.runs import Search, Walks
from quorate.checker.strategies.auto_bounds.series import follow
from quorate.models.byzantine.tendermint import Tendermint
from quorate.models.language import (
    Byzantine,
    Cluster,
    MessageSet,
    Process,
    Protocol,
    action,
    cluster,
    derived,
    durable,
    fits,
    heard,
    invariant,
    message,
    parameter,
    require,
)

from .plans import bounds_of, ended, plan, runs_of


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


@pytest.mark.parametrize(
    ("protocol", "expected"),
    [
        (Plain(), {(4, 1), (7, 2)}),
        (Plain(voters=3), {(3, 1), (5, 2)}),
        (Derived(), {(4, 1), (7, 2)}),
        (Derived(voters=5), {(5, 1), (8, 2)}),
        (AnySize(), {(4, 1), (5, 1), (7, 2)}),
        (Derived(f=2), {(4, 2)}),
        (Literal(), {(4, 1)}),
        (Unrelated(), {(4, 1)}),
    ],
)
def test_required_runs_have_only_sizes_that_the_thresholds_are_meant_for(protocol, expected):
    bounds = bounds_of(protocol)
    tried = [run.parameters for run in plan(protocol).runs] + [bounds.widen(2), bounds.widen_to_even()]
    tried += [bounds.increase(bounds.given, name) for name in bounds.order]
    assert {(each["voters"], each["f"]) for each in tried} == expected


def test_a_larger_cluster_does_not_cover_a_smaller_one():
    assert "voters" not in bounds_of(Derived()).scope().only_pruning


def test_no_search_is_planned_twice():
    searches = [tuple(run.parameters.values()) for run in plan(Tendermint()).runs if isinstance(run, Search)]
    assert searches
    assert len(searches) == len(set(searches))


@pytest.mark.parametrize(("generated", "is_searched"), [(1_000, True), (500_000, False)])
def test_walks_replace_a_search_that_cannot_finish(generated, is_searched):
    initial = ended(Search({"rounds": 2}, "", any_messages=True), generated)
    search, walks = Search({"rounds": 3}, "", any_messages=True, limit=1_200_000), Walks({"rounds": 3}, "")
    assert runs_of(follow([search, walks], bounds_of(Plain()), initial), ended) == [search if is_searched else walks]
