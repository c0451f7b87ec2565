"""A list, set or dict looks the same wherever a counterexample shows it."""

from __future__ import annotations

from typing import Annotated
from xml.etree import ElementTree

import pytest

from quorate.checker import check
from quorate.models.language import (
    AtMost,
    Cluster,
    MessageSet,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    explanation,
    invariant,
    message,
    receive,
    record,
    recovery_goal,
    require,
)

Small = Annotated[int, Range(0, 2)]


@record
class Item:
    n: Small


@message
class Contents:
    items: Annotated[list[Item], AtMost(1)]
    group: set[Small]
    table: dict[Small, bool]
    by_pair: dict[tuple[bool, bool], bool]


class Holder(Process):
    items: Annotated[list[Item], AtMost(1)] = durable([])
    group: set[Small] = durable(set())
    table: dict[Small, bool] = durable({})
    by_pair: dict[tuple[bool, bool], bool] = durable({})

    @action
    def fill(self) -> None:
        require(not self.items)
        self.items, self.group = [Item(1)], {1, 2}
        self.table, self.by_pair = {2: True}, {(True, False): True}
        self.send(self.id, Contents(self.items, self.group, self.table, self.by_pair))

    @receive
    def on_contents(self, m: Contents) -> None:
        pass


class Filling(Protocol):
    holders: Cluster[Holder] = cluster(1)
    network = MessageSet()

    @invariant
    @explanation("items={h.items} group={h.group} table={h.table} by_pair={h.by_pair}")
    def is_empty(self) -> bool:
        return all(not h.items for h in self.holders)

    @invariant
    @explanation("{m.message}")
    def is_silent(self) -> bool:
        return all(not m.message.items for m in self.sent(Contents))

    @recovery_goal()
    def empties(self) -> bool:
        return all(not h.items for h in self.holders)


SHOWN = "items=[Item(n=1)]", "group={1, 2}", "table={2: True}", "by_pair={(True, False): True}"


def trace_of(name):
    return check(Filling(), properties=[name], engine="reference", exactly=True).violation.trace


def missing_from(text):
    return [each for each in SHOWN if each.replace(" ", "") not in "".join(text.split())]


def test_a_step_shows_its_message():
    (line,) = (line for line in trace_of("is_empty").export("text").splitlines() if "sends" in line)
    assert missing_from(line) == []


@pytest.mark.parametrize("name", ["is_empty", "is_silent"])
def test_an_explanation_shows_fields_and_messages(name):
    (sentence,) = (reason.sentence for reason in trace_of(name).why if reason.sentence)
    assert missing_from(sentence) == []


def test_a_stuck_state_shows_its_fields():
    bindings = dict(binding for reason in trace_of("empties").why for binding in reason.bindings)
    assert missing_from(bindings["holders[0]"]) == []


def test_a_diagram_shows_the_message_in_its_box():
    drawing = ElementTree.fromstring(trace_of("is_empty").export("svg"))
    assert missing_from("".join(drawing.find(".//*[@data-step='1']").itertext())) == []
