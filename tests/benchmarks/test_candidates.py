"""Every reported bug is listed and gives its recorded result."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from quorate.benchmarks.cases import CASES_FOLDER
from quorate.checker import check
from quorate.checker.frontend import compile_model

from ..models.counterexamples import CANDIDATES, load_candidate
from ..tiers import thin

ROOT = Path(__file__).parent.parent.parent

LONG = ("hashicorp_writes_vote_in_two_steps",)
"""Bugs whose counterexample takes millions of states to find."""


def parameters(*without: str) -> list[object]:
    return [pytest.param(each, id=each.name) for each in CANDIDATES if each.name not in without]


def test_each_file_is_in_the_table() -> None:
    files = sorted((CASES_FOLDER / "candidates").glob("*.py"))
    assert [each.file for each in CANDIDATES] == files


@thin(sample=2)
@pytest.mark.parametrize("candidate", parameters())
def test_compiles(candidate: Any) -> None:
    assert compile_model(load_candidate(candidate))


@thin(sample=1)
@pytest.mark.parametrize("candidate", parameters(*LONG))
def test_result_matches_the_recorded_violation(candidate: Any) -> None:
    result = check(load_candidate(candidate), symmetry=True, exactly=True)
    found = result.violation
    assert result.verdict.value == ("violated" if candidate.breaks else "holds")
    assert (found and found.name, found and found.length) == (candidate.breaks, candidate.length)
