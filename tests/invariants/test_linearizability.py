"""The linearizability properties agree with a brute-force search over operation orders."""

from __future__ import annotations

from itertools import permutations, product
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.checker import Verdict, check
from quorate.invariants.linearizability import linearizable_log, linearizable_register
from quorate.models.mutants import MUTANTS
from quorate.models.registers.abd import ABD

from ..examples import examples
from ..support.histories import History, Operation, is_legal_register_history, orders
from ..tiers import thin


@st.composite
def spans(draw: st.DrawFn) -> list[tuple[int, int | None]]:
    """Draw invocation and response times for up to five operations, some of them pending."""
    count = draw(st.integers(1, 5))
    moments = draw(st.permutations(range(2 * count)))
    pairs = [sorted(moments[2 * i : 2 * i + 2]) for i in range(count)]
    return sorted((begun, draw(st.sampled_from([ended, ended, ended, None]))) for begun, ended in pairs)


@st.composite
def register_histories(draw: st.DrawFn) -> History:
    """Draw a history with distinct writes and arbitrary read results."""
    past = []
    for number, (begun, ended) in enumerate(draw(spans())):
        writes = draw(st.booleans())
        value = number if writes else draw(st.sampled_from([None, 0, 1, 2, 3, 4])) if ended is not None else None
        past.append(Operation(number, writes, value, begun, ended))
    return History(tuple(past))


@st.composite
def log_histories(draw: st.DrawFn) -> History:
    """Draw a history with distinct appends and arbitrary read results."""
    past = []
    for number, (begun, ended) in enumerate(draw(spans())):
        writes = draw(st.booleans())
        seen = () if writes or ended is None else tuple(draw(st.lists(st.integers(0, 4), max_size=2)))
        past.append(Operation(number, writes, number if writes else None, begun, ended, seen))
    return History(tuple(past))


def is_legal_log_history(order: tuple[Operation, ...]) -> bool:
    """Return whether the order is a legal sequential history of a list."""
    listed: tuple[Any, ...] = ()
    for operation in order:
        if operation.writes:
            listed += (operation.value,)
        elif operation.seen != listed:
            return False
    return True


@examples(400)
@given(register_histories())
def test_register_property_matches_brute_force(drawn: History) -> None:
    assert linearizable_register(drawn) == any(map(is_legal_register_history, orders(drawn.past)))


@examples(400)
@given(log_histories())
def test_log_property_matches_brute_force(drawn: History) -> None:
    assert linearizable_log(drawn) == any(map(is_legal_log_history, orders(drawn.past)))


def test_duplicate_written_value_is_rejected() -> None:
    twice = (Operation(0, True, 1, 0, 1), Operation(1, True, 1, 2, 3))
    assert not linearizable_register(History(twice))
    assert not linearizable_log(History(twice))


def test_an_append_that_takes_effect_twice_is_rejected() -> None:
    append = Operation(0, True, 1, 0, 1)
    assert linearizable_log(History((append, Operation(1, False, None, 2, 3, (1,)))))
    assert not linearizable_log(History((append, Operation(1, False, None, 2, 3, (1, 1)))))


def list_short_histories(answers):
    """Yield each history of three operations with distinct writes. An answer is the `value` and `seen` of a read."""
    for moments in permutations(range(6)):
        times = list(zip(moments[::2], moments[1::2], strict=True))
        if times == sorted(times) and all(begun < ended for begun, ended in times):
            choices = [
                [
                    Operation(number, True, number, begun, ended),
                    Operation(number, True, number, begun, None),
                    Operation(number, False, None, begun, None),
                    *(Operation(number, False, value, begun, ended, seen) for value, seen in answers),
                ]
                for number, (begun, ended) in enumerate(times)
            ]
            yield from product(*choices)


def test_every_short_history_of_a_register_matches_brute_force() -> None:
    for past in list_short_histories([(value, ()) for value in (None, 0, 1, 2)]):
        assert linearizable_register(History(past)) == any(map(is_legal_register_history, orders(past))), past


def test_every_short_history_of_a_log_matches_brute_force() -> None:
    lists = [seen for length in range(3) for seen in product(range(3), repeat=length)]
    for past in list_short_histories([(None, seen) for seen in lists]):
        assert linearizable_log(History(past)) == any(map(is_legal_log_history, orders(past))), past


def test_replicated_register_is_linearizable() -> None:
    result = check(ABD(messages=5), symmetry=True, exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert not [warning for warning in result.warnings if "rank" not in warning]


@thin("abd-takes-half")
@pytest.mark.parametrize("name", ["abd-only-reads", "abd-takes-half"])
def test_stale_read_is_a_violation(name: str) -> None:
    result = check(MUTANTS[name].instance(), properties=["linearizable_register"], symmetry=True, exactly=True)
    assert result.violation
    assert result.violation.length == MUTANTS[name].length
