"""Neither the entry of another definition nor a change of the protocol hides what a step no longer records."""

import pytest

from quorate.checker.workflows.compare.implication import step_proofs

from ..compare.pairs import changed_steps, edited, weakenings, weaker
from ..support.edited_models import models

PRINTER = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

Ticket = Annotated[int, Range(0, 2)]

class Model(Protocol):
    newest: Ticket = shared(0)
    is_busy: bool = shared(False)
    printed: set[Ticket] = ghost(set())
    has_reprinted: bool = ghost(False)
    has_worked: bool = ghost(False)

    def note(self, ticket: Ticket) -> None:
        if ticket in self.printed:
            self.has_reprinted = True

    @action
    def put(self, ticket: Ticket) -> None:
        self.has_worked = True
        self.is_busy = True
        if ticket >= self.newest:
            self.newest = ticket
            self.note(ticket)
        self.printed.add(ticket)

    @invariant
    def once(self) -> bool:
        return not self.has_reprinted

    @invariant
    def sane(self) -> bool:
        return self.has_worked or not self.has_reprinted
"""
ASSERTING = edited(
    PRINTER[: PRINTER.index("    @invariant")],
    *("if ticket in self.printed:\n            self.has_reprinted = True", "assert ticket not in self.printed"),
    *("self.has_worked = True", "assert ticket > 0"),
)
SKIPS = "ticket >= self.newest", "ticket > self.newest"
EFFECT = "self.is_busy = True", "self.is_busy = ticket > 1"
HIDDEN = "changed what the step put asserts or records"


@pytest.mark.parametrize(
    ("source", "cover"),
    [
        (PRINTER, (PRINTER[PRINTER.rindex("    @invariant") :], "")),
        (PRINTER, ("self.has_worked = True", "self.has_worked = ticket > 0")),
        (ASSERTING, ("        assert ticket > 0\n", "")),
    ],
    ids=["a removed property", "a changed property", "a removed assertion"],
)
def test_an_entry_covers_no_monitor_of_another_definition(tmp_path, source, cover):
    (entry,) = weakenings(*models(tmp_path, source, edited(source, *cover)))
    assert weaker(*models(tmp_path, source, edited(source, *cover, *SKIPS))) == [entry, HIDDEN]


def test_a_proof_for_one_property_covers_no_other(tmp_path):
    # The flag is an error for `sane`, and an excuse for `once`.
    base = edited(PRINTER, *SKIPS, "return not self.has_reprinted", "return self.has_reprinted or self.newest < 2")
    reworded = edited(base, "self.has_worked = True", "self.has_worked |= True")
    assert weakenings(*models(tmp_path, base, reworded)) == []
    assert weaker(*models(tmp_path, base, edited(reworded, *SKIPS[::-1]))) == [HIDDEN]


@pytest.mark.parametrize("source", [PRINTER, ASSERTING], ids=["ghost", "assertion"])
def test_a_change_of_effect_does_not_make_a_lost_monitor_acceptable(tmp_path, source):
    assert weakenings(*models(tmp_path, source, edited(source, "ticket >= self.newest", "self.newest <= ticket"))) == []
    assert weakenings(*models(tmp_path, source, edited(source, *SKIPS))) == [HIDDEN]
    assert weaker(*models(tmp_path, source, edited(source, *SKIPS))) == [HIDDEN]
    assert weaker(*models(tmp_path, source, edited(source, *SKIPS, *EFFECT))) == [HIDDEN]
    honest = models(tmp_path, source, edited(source, *EFFECT))
    assert weakenings(*honest) == changed_steps(*honest) == ["changed the step put"]


@pytest.mark.parametrize("source", [PRINTER, ASSERTING], ids=["ghost", "assertion"])
def test_without_an_answer_a_step_is_acceptable_only_with_the_code_around_its_monitors(tmp_path, monkeypatch, source):
    monkeypatch.setattr(step_proofs, "STEP_WORK", step_proofs.Work(0))
    assert weaker(*models(tmp_path, source, edited(source, *SKIPS))) == [HIDDEN]
    assert weaker(*models(tmp_path, source, edited(source, *EFFECT))) == []
