"""The checker against an independent search, on random protocols."""

from __future__ import annotations

import tempfile

from hypothesis import assume, given

from quorate.checker import Verdict

from ..examples import examples
from ..support.generated_protocols import protocol_of
from ..zoo.agreement import check
from .family import Drawn, Naive, TooMany, protocols, unviolated


def explored(drawn: Drawn) -> Naive:
    try:
        return Naive(drawn, most=3000)
    except TooMany:
        assume(False)
        raise


@examples(150)
@given(protocols())
def test_the_checker_agrees_with_a_naive_search(drawn: Drawn) -> None:
    naive = explored(drawn)
    with tempfile.TemporaryDirectory() as folder:
        result = check(protocol_of(drawn, folder))
    if naive.violation is not None:
        assert result.verdict is Verdict.VIOLATED
        assert result.violation is not None
        assert (result.violation.name, result.violation.length) == naive.violation
        assert result.generated_states == naive.generated
    else:
        assert result.verdict is unviolated(naive.depth)
        figures = (result.distinct_states, result.generated_states, result.depth, dict(result.cut))
        assert figures == (len(naive.seen), naive.generated, naive.depth, dict(naive.cut))


@examples(60)
@given(protocols())
def test_symmetry_changes_no_verdict_and_counts_orbits(drawn: Drawn) -> None:
    naive = explored(drawn)
    with tempfile.TemporaryDirectory() as folder:
        result = check(protocol_of(drawn, folder), symmetry=True)
    if naive.violation is None:
        assert result.verdict is unviolated(naive.depth)
        assert (result.distinct_states, result.depth) == (naive.orbits(), naive.depth)
    else:
        assert result.violation is not None
        assert result.violation.length == naive.violation[1]
