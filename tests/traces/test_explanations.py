"""`@explanation` describes a violation in the model's terms, and changes to sets and dicts show as differences."""

from __future__ import annotations

import pytest

from quorate.checker import check
from quorate.models.language import ModelError, explanation
from quorate.traces import read, write
from quorate.traces.export.text import format_causes, format_steps

from ..support.seats import Seats


def counterexample(name):
    return check(Seats(), properties=[name], engine="reference", exactly=True).violation.trace


@pytest.mark.parametrize(
    ("name", "sentence"),
    [
        ("apart", "1 follows 0 among {0, 1}"),
        ("in_two_ways", "2 seats are too many"),
        ("by_helper", "seat 1 is taken"),
        ("mistaken", "len(self.taken) < 2 is false (the @explanation of mistaken cannot be evaluated there)"),
    ],
)
def test_the_sentence_replaces_the_expressions_also_after_saving(name, sentence):
    trace = counterexample(name)
    for each in (trace, read(write(trace), trace.system)):
        ((cause,),) = format_causes(each)
        assert cause.startswith(f"{sentence}  (")
    assert sentence not in write(trace)


@pytest.mark.parametrize("arguments", [(), (len,), ("{a.}",), ("{a:>4}",)])
def test_an_invalid_sentence_is_an_error(arguments):
    with pytest.raises(ModelError) as raised:
        explanation(*arguments)(lambda p: True)
    assert raised.value.code == "explanation"


def test_sets_and_dicts_show_their_differences():
    lines = [" ".join(line.split()) for line in format_steps(counterexample("apart")).splitlines()]
    assert lines[-3:] == ["taken gains 1", "owners gains {1: True}; loses {0: True}", "queue[1] 0 -> 1"]
