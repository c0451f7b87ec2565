"""`@explanation` describes a violation in the model's terms, and changes to sets and dicts show as differences."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker import check
from quorate.models.language import ModelError, Protocol, Range, action, explanation, invariant, shared
from quorate.traces import read, write
from quorate.traces.export.text import format_causes, format_steps

Seat = Annotated[int, Range(0, 2)]


@explanation("seat {seat} is taken")
def is_free(taken: frozenset[Seat], seat: Seat) -> bool:
    return seat not in taken


class Seats(Protocol):
    taken: frozenset[Seat] = shared(frozenset())
    owners: dict[Seat, bool] = shared({})
    queue: tuple[Seat, Seat] = shared((0, 0))

    @action
    def take(self) -> None:
        seat = len(self.taken)
        self.taken |= {seat}
        self.owners[seat] = True
        if seat == 1:
            del self.owners[0]
        self.queue = (0, seat)

    @invariant
    @explanation("{b} follows {a} among {self.taken}")
    def apart(self) -> bool:
        return all(a + 1 != b for a in self.taken for b in self.taken)

    @invariant
    @explanation("{seat} is too high", "{len(self.taken)} seats are too many")
    def in_two_ways(self) -> bool:
        if len(self.taken) > 1:
            return False
        return all(seat < 2 for seat in self.taken)

    @invariant
    def by_helper(self) -> bool:
        return is_free(self.taken, 1)

    @invariant
    @explanation("{misspelt}")
    def mistaken(self) -> bool:
        return len(self.taken) < 2


def counterexample(name):
    return check(Seats(), properties=[name], engine="reference").violation.trace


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
