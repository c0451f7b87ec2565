"""A temporal predicate that the reference engine must evaluate is reported like any other fallback."""

from quorate.checker import Verdict, check
from quorate.models.language.diagnostics import Code

from ...support.growing import Growing


def test_an_overflowing_predicate_causes_a_warning():
    result = check(Growing(), properties=["is_huge"], exactly=True, engine="native", threads=1)
    assert result.verdict is Verdict.HOLDS
    assert Code.ENGINE_FALLBACK in [each.code for each in result.warnings]
