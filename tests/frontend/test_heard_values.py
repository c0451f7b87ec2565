"""Guards with `heard` whose values may be None, negative or of several classes."""

from textwrap import indent

import pytest

from quorate.checker import bmc, check
from quorate.checker.core import ModelFailed
from quorate.checker.frontend import compile_model
from quorate.models.language import ModelError

from ..codegen.lower.harness import load

SOURCE = """
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *
Bit = Annotated[int, Range(0, 1)]
@record
class Empty:
    pass
@record
class Entry:
    bit: Bit
@message
class Ack:
    bit: Bit
    entry: Entry
@message
class Offer:
    content: Empty | Entry | None
class Node(Process):
    unset: Bit | None = durable(None)
    one: Bit | None = durable(1)
    stake: Bit = durable(0)
    offset: Annotated[int, Range(-2, 0)] = durable(0)
    log: Annotated[tuple[Bit, ...], AtMost(1)] = durable(())
    table: dict[Bit, Bit] = durable({{}})
    done: bool = durable(False)
    @action
    def finish(self) -> None:
{body}
        self.done = True
class Model(Protocol):
    nodes: Cluster[Node] = cluster(2)
    network = MessageSet()
    faults = (Byzantine(),)
    @invariant
    def unfinished(self) -> bool:
        return not any(node.done for node in self.nodes)
"""


def model(folder, body):
    return load(folder, SOURCE.format(body=indent(body, " " * 8))).Model


@pytest.mark.parametrize(
    ("guard", "can_finish"),
    [
        ("heard(self, Ack(self.unset, Entry(0)))", False),
        ("heard(self, Ack(entry=Entry(self.table.get(0)), bit=1))", False),
        ("heard(self, Ack(present(self.one), Entry(self.unset)))", False),
        ("heard(self, Ack(self.one, Entry(self.one)))", True),
        ("heard(self, Ack(self.unset, Entry(2))) | {self.id}", True),
        ("heard(self, Ack(self.unset, Entry(0))) | heard(self, Ack(0, Entry(self.one)))", True),
        ("heard(self, Ack(self.one, Entry(0))) & heard(self, Ack(self.one, Entry(2)))", False),
    ],
)
def test_nobody_has_sent_a_message_with_none_in_a_field(guard, can_finish, tmp_path):
    protocol = model(tmp_path, f"require({guard})")()
    assert bool(check(protocol, engine="reference", exactly=True).violations) == can_finish
    assert bool(check(protocol, engine="native", exactly=True).violations) == can_finish
    assert bool(bmc(protocol, depth=1).violations) == can_finish


@pytest.mark.parametrize("message", ["Ack(self.unset, Entry(self.log[0]))", "Ack(self.table[0], Entry(0))"])
def test_a_field_that_fails_is_not_mistaken_for_none(message, tmp_path):
    with pytest.raises(ModelFailed):
        bmc(model(tmp_path, f"require(heard(self, {message}))")(), depth=1)


@pytest.mark.parametrize(
    ("body", "code"),
    [
        ("h = heard(self, Ack)\nself.stake -= 1\nrequire(len(h) * self.stake >= -1)", "heard-not-monotone"),
        ("h = heard(self, Ack)\nn = len(h)\nself.stake -= 1\nrequire(n * self.stake >= -1)", "heard-not-monotone"),
        (
            "require(heard(self, Offer, where=lambda m: isinstance(m.content, Empty) or m.content.bit > 0))",
            "heard-may-fail",
        ),
    ],
    ids=["later weight", "derived count", "untested none"],
)
def test_a_guard_that_more_messages_can_break_is_refused(body, code, tmp_path):
    with pytest.raises(ModelError, match=code):
        compile_model(model(tmp_path, body))


@pytest.mark.parametrize(
    "test", ["isinstance(m.content, Entry)", "m.content is not None and not isinstance(m.content, Empty)"]
)
def test_a_pattern_may_narrow_an_optional_union(test, tmp_path):
    body = f"require(heard(self, Offer, where=lambda m: {test} and m.content.bit > 0))"
    assert check(model(tmp_path, body)(), engine="reference", exactly=True).violations


def test_z3_is_inconclusive_about_none_in_a_message_that_was_built_earlier(tmp_path):
    body = "m = Ack(self.unset, Entry(0))\nrequire(len(heard(self, m)) >= 0)"
    assert "build a message inside heard(...)" in bmc(model(tmp_path, body)(), 1).reason
