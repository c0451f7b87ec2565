"""The named sizes of the bundled protocols have their recorded state counts."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from quorate.checker import Result, Verdict
from quorate.checker.loading.bundled import everything
from quorate.models.language import Figures, Protocol, Size

from .explored import check_size

MAX_STATES = 4_000_000
"""The state limit. `python -m benchmarks.protocols` verifies the counts of larger sizes."""


def states(size: Size) -> int:
    """Return the number of states that the test of a size explores."""
    return (size.symmetric or size.figures or Figures(0, 0, 0)).distinct


def sized(*names: str) -> Iterator[object]:
    for model in everything():
        for size in model.model.sizes:
            if size.name in names and states(size) <= MAX_STATES:
                yield pytest.param(model.model, size, id=f"{model.name}-{size.name}")


def state_counts(result: Result) -> tuple[int, int, int]:
    return result.distinct_states, result.generated_states, result.depth


def small_searches():
    """Yield a case for each recorded state count. `least` is the cheapest one of a protocol."""
    for case in sized("small"):
        model, size = case.values
        yield pytest.param(model, size, size.symmetric is not None, id=f"{case.id}-least")
        if size.symmetric and size.figures:
            yield pytest.param(model, size, False, id=f"{case.id}-unreduced")


@pytest.mark.parametrize(("model", "size", "symmetry"), list(small_searches()))
def test_state_counts_match_the_recorded_size(model, size, symmetry):
    result = check_size(model, size.name, symmetry=symmetry)
    assert result.verdict is Verdict.HOLDS
    assert state_counts(result) == (size.symmetric if symmetry else size.figures)


@pytest.mark.parametrize(("model", "size"), list(sized("medium")))
def test_medium_size_has_no_dead_action_or_vacuous_property(model: type[Protocol], size: Size) -> None:
    result = check_size(model, size.name, symmetry=size.symmetric is not None)
    assert result.verdict is Verdict.HOLDS
    assert state_counts(result) == (size.symmetric or size.figures)
    assert not [warning for warning in result.warnings if warning.startswith((*result.actions, *result.properties))]


def test_sizes_are_in_order_and_differ() -> None:
    for model in everything():
        names = [size.name for size in model.model.sizes]
        assert names == [name for name in ("small", "medium", "large") if name in names]
        chosen = [dict(size.parameters) for size in model.model.sizes]
        assert all(one not in chosen[:i] for i, one in enumerate(chosen))
