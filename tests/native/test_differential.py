"""Compare full native and reference results on every bundled model and mutant."""

from collections.abc import Mapping
from typing import Any

import pytest

from quorate.checker import Limits
from quorate.checker.loading.bundled import everything, mutants
from quorate.models.language import Protocol
from quorate.models.mutants import MUTANTS

from ..zoo.agreement import check

SMALLER: Mapping[str, Mapping[str, Any]] = {
    "paxos": {"ballots": 1},
    "raft": {"messages": 1},
    "raft.etcd": {"servers": 2, "terms": 1, "messages": 2},
}
"""Smaller parameters for models that are slow on the reference engine."""

MODELS, BUGS = ({bundled.name: bundled for bundled in some} for some in (everything(), mutants()))
QUICK = [f"mutant:{name}" for name, mutant in MUTANTS.items() if mutant.breaks and (mutant.length or 0) <= 8]
FEW = Limits(states=1000)


def model(name: str) -> Protocol:
    bundled = {**MODELS, **BUGS}[name]
    return bundled.model(**{**bundled.parameters, **SMALLER.get(name, {})})


@pytest.mark.parametrize("symmetry", [False, True], ids=["plain", "symmetric"])
@pytest.mark.parametrize("name", MODELS)
def test_engines_agree_on_bundled_models(name: str, symmetry: bool) -> None:
    check(model(name), threads=[1, 3], symmetry=symmetry)


@pytest.mark.parametrize("name", QUICK)
def test_engines_agree_on_mutants(name: str) -> None:
    check(model(name), threads=[2])


@pytest.mark.parametrize("name", QUICK)
def test_engines_agree_on_mutants_with_symmetry(name: str) -> None:
    check(model(name), symmetry=True)


@pytest.mark.parametrize("name", QUICK[:4])
def test_engines_agree_when_continuing_after_violations(name: str) -> None:
    check(model(name), go_on=True, limits=Limits(depth=8))


@pytest.mark.parametrize("name", [n for n in BUGS if n not in QUICK])
def test_engines_agree_on_first_states_of_deep_mutants(name: str) -> None:
    check(model(name), limits=FEW)


# CI explores the other Raft extensions in test_sizes.py, where the native engine cross-checks each branch.
@pytest.mark.parametrize("name", MODELS)
def test_engines_agree_at_depth_limit(name: str) -> None:
    check(model(name), threads=[2], limits=Limits(depth=6))


def test_model_names_are_unique() -> None:
    assert len(MODELS) + len(BUGS) == len({*MODELS, *BUGS})
