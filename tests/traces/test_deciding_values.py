"""A reason shows the operands that were evaluated, and calls a message an answer only if it could be another."""

from textwrap import indent

import pytest

from quorate.checker import check
from quorate.traces.explanation.causes import analyse_steps

from ..codegen.lower.harness import load

MODEL = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

@message
class Ticket:
    is_valid: bool

@message
class Entry:
    is_final: bool

class Office(Process):
    is_full: bool = durable(False)

    @action
    def issue(self) -> None:
        self.broadcast(Ticket(True), to=Guest)

    @receive
    def on_entry(self, m: Entry) -> None:
        self.is_full = True

class Guest(Process):
    age: Annotated[int, Range(0, 3)] = durable(1)
    bags: Annotated[int, Range(0, 3)] = durable(2)
    is_late: bool = durable(False)
    seats: Annotated[list[bool], AtMost(1)] = durable([])

    @receive
    def on_ticket(self, m: Ticket, sender: Ref[Office]) -> None:
{body}

class Model(Protocol):
    offices: Cluster[Office] = cluster(1)
    guests: Cluster[Guest] = cluster(1)
    network = MessageSet()

    @invariant
    def is_safe(self) -> bool:
        return {test}
"""

ENTERS = "if {}:\n    self.send(sender, Entry(False))"


def find_trace(folder, body, test="not only(self.offices).is_full"):
    model = load(folder, MODEL.format(body=indent(body, " " * 8), test=test)).Model
    return check(model(), exactly=True, engine="reference").violation.trace


@pytest.mark.parametrize(
    ("alternatives", "values"),
    [
        ("m.is_valid or self.age > 2", {"m.is_valid": "True"}),
        ("self.age > 2 or m.is_valid", {"self.age": "1", "m.is_valid": "True"}),
        ("not self.is_late or self.seats[0] == m.is_valid", {"self.is_late": "False"}),
        ("2 < self.age < self.bags or m.is_valid", {"self.age": "1", "m.is_valid": "True"}),
        ("self.is_late or self.age == 1 or self.bags == 2", {"self.is_late": "False", "self.age": "1"}),
    ],
)
def test_an_or_shows_the_operands_up_to_the_one_that_decides(tmp_path, alternatives, values):
    trace = find_trace(tmp_path, ENTERS.format(f"not self.seats and ({alternatives})"))
    (reason,) = analyse_steps(trace).decisions[2][0].reasons
    assert dict(reason.bindings) == values


def test_a_process_is_shown_without_the_fields_that_were_not_read(tmp_path):
    test = "all(g.age == 0 or (g.is_late and g.bags == 2) for g in self.guests)"
    (reason,) = find_trace(tmp_path, ENTERS.format("m.is_valid"), test).why
    assert dict(reason.bindings) == {"g": "guests[0] (age=1, is_late=False)"}


@pytest.mark.parametrize(
    ("otherwise", "outcome"),
    [("pass", "sends Entry"), ("self.send(sender, Entry(True))", "answers is_final=False")],
)
def test_a_false_constant_is_an_answer_only_if_a_branch_sends_true(tmp_path, otherwise, outcome):
    trace = find_trace(tmp_path, f"{ENTERS.format('m.is_valid')}\nelse:\n    {otherwise}")
    assert analyse_steps(trace).decisions[2][0].outcome == outcome
