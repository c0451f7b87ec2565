"""The small size of each bundled protocol has its recorded counts. `benchmarks.protocols` verifies the other sizes."""

import pytest

from quorate.checker import Verdict
from quorate.checker.loading.bundled import everything

from ..tiers import thin
from .explored import check_size

SIZED = {each.name: each.model for each in everything() if any(size.name == "small" for size in each.model.sizes)}


@thin(sample=1)
@pytest.mark.parametrize("model", SIZED.values(), ids=SIZED)
def test_state_counts_match_the_recorded_size(model):
    size = model.size_named("small")
    result = check_size(model, "small", symmetry=size.symmetric is not None)
    assert result.verdict is Verdict.HOLDS
    assert (result.distinct_states, result.generated_states, result.depth) == (size.symmetric or size.figures)


def test_sizes_are_in_order_and_differ() -> None:
    for model in everything():
        names = [size.name for size in model.model.sizes]
        assert names == [name for name in ("small", "medium", "large") if name in names]
        chosen = [dict(size.parameters) for size in model.model.sizes]
        assert all(one not in chosen[:i] for i, one in enumerate(chosen))
