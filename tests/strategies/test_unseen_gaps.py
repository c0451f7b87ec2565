"""Warnings about a property or a history that checks less than it seems to."""

import pytest

from quorate.checker import check
from quorate.checker.strategies.vacuity import tautologies

from ..compare.pairs import edited
from ..compare.sources import CACHE
from ..support.edited_models import models
from ..tiers import thin

ERRORS = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

Count = Annotated[int, Range(0, "top")]

@message
class Ping:
    pass

class Node(Process):
    count: Count = durable(0)
    errors: ANNOTATION = ghost(DEFAULT)

    @action
    def advance(self) -> None:
        self.count += 1
        self.send(self.id, Ping())
        if self.count > 1:
            STATEMENT

    @receive
    def on_ping(self, m: Ping) -> None:
        pass

class Model(Protocol):
    nodes: Cluster[Node] = cluster(1)
    top: int = 2
    network = Bag()

    @invariant
    def is_sound(self) -> bool:
        return all(len(node.errors) == 0 for node in self.nodes)
"""

SET, LIST, DICT = ("set[Count]", "set()"), ('Annotated[list[Count], AtMost("top")]', "[]"), ("dict[Count, bool]", "{}")


def list_warnings(folder, source):
    (model,) = models(folder, source)
    return [warning.name for warning in check(model, exactly=True, engine="reference").warnings]


def with_errors(container, statement):
    return edited(ERRORS, "ANNOTATION", container[0], "DEFAULT", container[1], "STATEMENT", statement)


@thin(sample=4)
@pytest.mark.parametrize(
    ("container", "statement", "is_vacuous"),
    [
        (SET, "self.errors.discard(self.count)", True),
        (SET, "self.errors &= {self.count}", True),
        (SET, "self.errors = {each for each in self.errors if each > 1}", True),
        (SET, "self.errors = self.errors - {1} if self.count > 2 else set()", True),
        (SET, "self.errors.clear()", True),
        (LIST, "self.errors = self.errors[1:]", True),
        (DICT, "self.errors.pop(self.count, None)", True),
        (SET, "self.errors |= {each for each in range(self.count) if each > 8}", False),
        (DICT, "self.errors.update({each: True for each in range(self.count) if each > 8})", False),
    ],
)
def test_errors_that_steps_only_remove_are_vacuous(tmp_path, container, statement, is_vacuous):
    found = list_warnings(tmp_path, with_errors(container, statement))
    assert ("vacuous-property:is_sound" in found) is is_vacuous


TAUTOLOGY = edited(with_errors(SET, "pass"), "len(node.errors) == 0", "node.count >= node.count")


def test_a_tautology_is_found_on_a_network_without_a_capacity(tmp_path):
    assert list_warnings(tmp_path, TAUTOLOGY) == ["vacuous-property:is_sound"]


def test_a_tautology_that_the_solver_does_not_decide_is_reported(tmp_path, monkeypatch):
    monkeypatch.setattr(tautologies, "ENCODING_SECONDS", -1)
    monkeypatch.setattr(tautologies, "default_folder", lambda: None)
    assert list_warnings(tmp_path, TAUTOLOGY) == ["vacuous-property:is_sound/undecided"]


@pytest.mark.parametrize(("ending", "count"), [("pass", 1), ("self.fail()", 0)])
def test_each_step_that_invokes_needs_an_answer(tmp_path, ending, count):
    step = f"""    @action
    def peek(self) -> None:
        require(not self.is_busy)
        self.invoke("read")
        {ending}

    @receive
    def on_answer"""
    found = list_warnings(tmp_path, edited(CACHE, "    @receive\n    def on_answer", step))
    assert found == count * ["unexercised-history:users.peek"]
