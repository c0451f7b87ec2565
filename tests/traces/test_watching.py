"""Watch expressions."""

from __future__ import annotations

from dataclasses import replace

import pytest

from quorate.models.language import ModelError
from quorate.traces import Trace, write

from .toys import TwoLeaders, find

LEADERS = "sum(s.role is Role.LEADER for s in self.servers)"


@pytest.fixture(scope="module")
def violation() -> Trace:
    return find(TwoLeaders())


def watching(trace: Trace, *expressions: str) -> Trace:
    return replace(trace, watched=expressions)


def test_each_step_has_the_values_of_its_state(violation: Trace) -> None:
    assert [values[LEADERS] for values in watching(violation, LEADERS).values] == ["0", "0", "0", "0", "0", "1", "2"]


def test_text_and_html_show_changed_values(violation: Trace) -> None:
    watched = watching(violation, LEADERS)
    assert [line.strip() for line in str(watched).splitlines() if LEADERS in line] == [
        *(f"{LEADERS}  0", f"{LEADERS}  0 -> 1", f"{LEADERS}  1 -> 2"),
    ]
    assert watched.export("html").count("\\u003c") == violation.export("html").count("\\u003c")
    assert '["watched",' in watched.export("html")
    assert write(watched) == write(violation)


def test_exception_is_shown_as_the_value(violation: Trace) -> None:
    first = "min(s.log[0].term for s in self.servers)"
    values = watching(violation, first, LEADERS).values
    assert values[0][first].startswith("IndexError: ")
    assert values[-1][LEADERS] == "2"


@pytest.mark.parametrize(
    ("text", "advice"),
    [
        ("len(servers)", "self.servers"),
        ("Rle.LEADER", "Role"),
        ("max(", "self.servers)"),
    ],
)
def test_invalid_expression_gets_a_hint(violation: Trace, text: str, advice: str) -> None:
    with pytest.raises(ModelError) as caught:
        _ = watching(violation, text).values
    assert advice in caught.value.instead
