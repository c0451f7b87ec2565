"""Branch coverage of model steps."""

from __future__ import annotations

import sys
from typing import Annotated

import pytest

from quorate.checker.semantics import Kind, Outcome, Step, System
from quorate.models.language import Cluster, Process, Protocol, Range, Ref, action, cluster, require, volatile
from quorate.traces.explanation.branches import BranchCoverage

Number = Annotated[int, Range(0, 9)]


class Counter(Process):
    count: Number = volatile(0)

    @action
    def add(self, by: Number) -> None:
        if by == 0:
            return
        for one in range(by):
            if one == 1:
                self.count += 2
        self.sort(by)

    def sort(self, by: Number) -> None:
        if by == 3:
            self.count = 3
        elif (
            by == 4  # on two lines
            or by == 5
        ):
            self.count = 4
        else:
            require(by != 9)

    def never_called(self) -> None:
        if self.count:
            self.count = 0


class Polite(Counter):
    def sort(self, by: Number) -> None:
        if by < 9:
            super().sort(by)

    def add(self, by: Number) -> None:
        self.sort(by)


class Counting(Protocol):
    counters: Cluster[Counter] = cluster(1)


def arms(model: type[Protocol], by: int) -> set[str]:
    system = System(model())
    branches = BranchCoverage(system)
    (_, first), *_ = system.initial()
    assert isinstance(first, Outcome)
    before = sys.gettrace()
    with branches.record() as taken:
        system.take(first.state, Step(Kind.ACTION, "add", Ref("counters", 0), (by,)))
    assert sys.gettrace() is before
    assert taken <= branches.arms
    return {f"{arm.condition} {arm.holds}" for arm in taken}


@pytest.mark.parametrize(
    ("by", "expected"),
    [
        (0, {"by == 0 True"}),
        (1, {"by == 0 False", "one == 1 False", "by == 3 False", "by == 4 or by == 5 False"}),
        (3, {"by == 0 False", "one == 1 False", "one == 1 True", "by == 3 True"}),
        (5, {"by == 0 False", "one == 1 False", "one == 1 True", "by == 3 False", "by == 4 or by == 5 True"}),
    ],
)
def test_taken_branches_are_recorded(by: int, expected: set[str]) -> None:
    assert arms(Counting, by) == expected


def test_only_code_reachable_from_steps_is_counted() -> None:
    kept = {arm.condition for arm in BranchCoverage(System(Counting())).arms}
    assert kept == {"by == 0", "one == 1", "by == 3", "by == 4 or by == 5"}
    polite = {arm.condition for arm in BranchCoverage(System(Counting.with_process(Polite)())).arms}
    assert polite == {"by < 9", "by == 3", "by == 4 or by == 5"}
    assert arms(Counting.with_process(Polite), 9) == {"by < 9 False"}
