"""A temporal predicate that the reference engine must evaluate is reported like any other fallback."""

from typing import Annotated

from quorate.checker import Verdict, check
from quorate.models.language import Protocol, Range, WeakFairness, action, eventually, require, shared
from quorate.models.language.diagnostics import Code


class Growing(Protocol):
    level: Annotated[int, Range(0, 2)] = shared(0)
    fairness = (WeakFairness("grow"),)

    @action
    def grow(self) -> None:
        require(self.level < 2)
        self.level += 1

    @eventually
    def is_huge(self) -> bool:
        large = self.level * 1_099_511_627_776
        return large * large > 1_099_511_627_776 * large


def test_an_overflowing_predicate_causes_a_warning():
    result = check(Growing(), properties=["is_huge"], exactly=True, engine="native", threads=1)
    assert result.verdict is Verdict.HOLDS
    assert Code.ENGINE_FALLBACK in [each.code for each in result.warnings]
