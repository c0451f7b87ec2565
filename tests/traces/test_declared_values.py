"""The notes on a step print a tuple as a tuple, and a list as a list, although a state stores both alike."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker import check
from quorate.models.language import (
    AtMost,
    Map,
    Protocol,
    Range,
    action,
    explanation,
    invariant,
    record,
    require,
    shared,
)
from quorate.traces.display.declared_values import show_declared

Small = Annotated[int, Range(0, 1)]
Rank = tuple[Small, Small]


@record
class Vote:
    rank: Rank
    log: Annotated[list[Small], AtMost(2)]


class Ranking(Protocol):
    best: Rank = shared((0, 0))
    log: Annotated[list[Small], AtMost(2)] = shared([0, 1])

    @action
    def offer(self, rank: Rank) -> None:
        require(rank > self.best)
        require((rank[0], len(self.log)) == (1, 2))
        self.best = rank

    @invariant
    @explanation("{self.best} is the best, after {self.log}")
    def is_modest(self) -> bool:
        return self.best < (1, 1) or self.log[0] == 1


@pytest.mark.parametrize(
    ("value", "hint", "text"),
    [
        ((1, 1), tuple[int, int], "(1, 1)"),
        ((1, 1), tuple[int, int] | None, "(1, 1)"),
        ((1, 1), list[int], "[1, 1]"),
        ((1, 1), tuple[int, ...], "[1, 1]"),
        ((1, 1), None, "[1, 1]"),
        (((1, (0,)),), list[tuple[int, list[int]]], "[(1, [0])]"),
        (Map({0: (1, 1)}), dict[int, tuple[int, int]], "{0: (1, 1)}"),
        (Vote((1, 1), (0, 1)), None, "Vote(rank=(1, 1), log=[0, 1])"),
    ],
)
def test_a_value_prints_as_its_type(value, hint, text):
    assert show_declared(value, hint) == text


def test_tests_and_explanations_print_tuples():
    text = check(Ranking(), engine="reference", exactly=True).violation.trace.export("tests")
    assert "rank = (1, 1), self.best = (0, 0)" in text
    assert "(rank[0], len(self.log)) = (1, 2)" in text
    assert "(1, 1) is the best, after [0, 1]" in text
