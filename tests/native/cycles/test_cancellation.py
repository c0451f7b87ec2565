"""A search for cycles that is cancelled must not report that it found none."""

import pytest

from quorate.checker import Verdict, check
from quorate.checker.core import LimitExceeded, Stop
from quorate.checker.engines.native.cycles.search import CycleSearch
from quorate.checker.runtime.stop import StopReason

from ...support.growing import Growing


@pytest.mark.parametrize("engine", ["reference", "native"])
def test_a_cancelled_query_is_inconclusive(engine, monkeypatch):
    find_lasso = CycleSearch.find_lasso

    def cancel_first(search, pattern):
        search.cancel(LimitExceeded(Stop("the time ran out", StopReason.TIME)))
        return find_lasso(search, pattern)

    monkeypatch.setattr(CycleSearch, "find_lasso", cancel_first)
    result = check(Growing(), properties=["is_huge"], exactly=True, engine=engine, threads=1)
    assert (result.verdict, result.stop_reason) == (Verdict.INCONCLUSIVE, StopReason.TIME)
