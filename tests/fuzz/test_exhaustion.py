"""Walks that give way to a search of a small state space miss nothing that all the walks would find."""

import math
from contextlib import suppress
from dataclasses import replace
from typing import Annotated

import pytest

from quorate.checker import ModelFailed
from quorate.checker.core import Ceiling, Options
from quorate.checker.core.focus import ALL_STATES
from quorate.checker.core.runs import Walks
from quorate.checker.engines.native.walks import search
from quorate.checker.strategies.perform import perform
from quorate.models.language import ModelError, Protocol, Range, action, invariant, shared

from ..strategies.plans import query_of
from .verdicts.case import Case
from .verdicts.models.generator import generate


def walk(protocol, steps=60):
    query = query_of(protocol)
    query = replace(query, options=Options(threads=1, ceiling=Ceiling(query.program, ())))
    return perform(query, Walks(protocol.parameters, "", count=2048, steps=steps, allowance=10), math.inf).result


def test_generated_models_have_the_same_findings(tmp_path, monkeypatch):
    searched = 0
    for seed in range(100, 112):
        with suppress(ModelError), monkeypatch.context() as patch:
            case = Case(generate(seed), tmp_path)
            short = walk(case.model())
            patch.setattr(search, "REVISITS", math.inf)
            whole = walk(case.model())
            assert bool(short.violations) >= bool(whole.violations), seed
            if ALL_STATES in short.reached:
                searched += 1
                assert short.distinct_states >= whole.distinct_states, seed
                assert all(short.actions.get(name) for name, times in whole.actions.items() if times), seed
                case.confirm_pass({}, "wrong pass")
    assert searched >= 3


class Ladder(Protocol):
    rung: Annotated[int, Range(0, 40)] = shared(0)

    @action
    def climb(self) -> None:
        self.rung = min(self.rung + 1, 30)

    @invariant
    def is_low(self) -> bool:
        return self.rung < 31


class Falls(Ladder):
    def is_low(self) -> bool:
        return self.rung < 30


class Asserts(Ladder):
    def climb(self) -> None:
        assert self.rung < 29
        super().climb()


class Overflows(Ladder):
    def climb(self) -> None:
        self.rung += 1 if self.rung < 29 else 12


def test_the_search_goes_deeper_than_any_walk_and_reports_what_it_finds():
    passing = walk(Ladder(), steps=10)
    assert (passing.distinct_states, ALL_STATES in passing.reached) == (31, True)
    assert (walk(Falls(), steps=10).violation.length, walk(Asserts(), steps=10).violation.length) == (30, 30)
    with pytest.raises(ModelFailed, match="becomes 41"):
        walk(Overflows(), steps=10)
