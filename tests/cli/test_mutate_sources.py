"""`mutate` on code as people write it: overrides, helpers in other files, wrapped lines and ghost fields."""

import json
from pathlib import Path

import pytest

from quorate.checker.frontend import compile_model
from quorate.checker.loading.model import load
from quorate.checker.workflows.mutation import trial
from quorate.checker.workflows.mutation.edits import list_edits

MODEL = '''\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *
import numbering

Number = Annotated[int, Range(0, "top")]

@record
class Ticket:
    number: Number

    def is_blank(self) -> bool:
        return self.number < 1

@message
class Serve:
    ticket: Ticket

class Desk(Process):
    """A desk.

    issued: The latest number.
    """

    issued: Number = durable(
        0
    )  # mutate: harmless
    \u00b5_busy: bool = durable(False)
    was_odd: bool = ghost(False)

    @action
    def issue(self) -> None:
        require(
            self.is_free()
        )  # mutate: harmless
        self.issued += 1
        self.\u00b5_busy = True
        if self.issued % 2 > 0:
            self.was_odd = True
        self.send(self.id, Serve(Ticket(self.issued)))

    @receive
    def on_serve(self, m: Serve) -> None:
        require(
            not m.ticket.is_blank()  # mutate: harmless
            and numbering.is_valid(m.ticket.number)
        )
        self.\u00b5_busy = False

    def is_free(self) -> bool:
        return not self.\u00b5_busy

class Office(Protocol):
    desks: Cluster[Desk] = cluster(1)
    top: int = 2
    crashes: int = 0
    network = Bag(copies=1)
    faults = (Crash(times="crashes"),)

    @invariant
    def one_at_a_time(self) -> bool:
        return len(self.under_way(Serve)) <= 1
'''

LIMITS = """\
def is_valid(number: int) -> bool:
    return is_between(number)

def is_between(number: int) -> bool:
    return 0 < number <= 9
"""

CHANGE = """\
from office import Desk

class Careful(Desk):
    def is_free(self) -> bool:
        return super().is_free()
"""


@pytest.fixture(autouse=True)
def files(folder):
    for name, text in {"office.py": MODEL, "numbering.py": LIMITS, "careful.py": CHANGE}.items():
        Path(name).write_text(text, encoding="utf-8")


def edits(*candidates):
    return {edit.description: edit for edit in list_edits(compile_model(load("office.py", candidates).model))}


def fates(quorate, *options):
    result = quorate("mutate", "office.py", "-p", "top=2", "--exactly", "--threads", 1, "--format", "json", *options)
    assert result.exit_code == 0, result.output
    return {edit["edit"]: (edit["fate"], edit["reason"]) for edit in json.loads(result.stdout)["edits"]}


def test_every_function_that_a_step_calls_is_edited_and_no_ghost_test_is():
    found = edits()
    assert {
        "`self.number < 1` becomes `self.number <= 1`",
        "`0 < number <= 9` becomes `0 <= number <= 9`",
        "`0 < number <= 9` becomes `0 < number < 9`",
        "`\u03bc_busy` is lost in a crash",
    } <= found.keys()
    assert not any("% 2" in description for description in found)


def test_a_mark_excuses_its_statement_or_its_own_part():
    found = edits()
    assert {description for description, edit in found.items() if edit.is_harmless} == {
        "`issued` is lost in a crash",
        "`self.is_free()` is always true",
        "`not m.ticket.is_blank()` is always true",
    }
    assert found["`issued` is lost in a crash"].place.source().startswith("    issued: Number")


@pytest.mark.slow
def test_an_override_gets_both_results_even_if_that_removes_its_last_super(quorate):
    found = fates(quorate, "--with", "careful.py")
    assert {edit: fate for edit, (fate, _) in found.items()} == {
        "`super().is_free()` is always true": "caught",
        "`super().is_free()` is always false": "caught",
    }


def test_an_internal_error_costs_one_edit(quorate, monkeypatch):
    apply = trial._apply
    monkeypatch.setattr(
        trial, "_apply", lambda protocol, edit: 1 // ("false" not in edit.description) and apply(protocol, edit)
    )
    found = fates(quorate, "--with", "careful.py")
    assert found["`super().is_free()` is always true"][0] == "caught"
    fate, reason = found["`super().is_free()` is always false"]
    assert (fate, "internal error" in reason) == ("undecided", True)


@pytest.mark.slow
def test_a_stall_is_lost_progress_and_a_crash_needs_a_budget(quorate):
    found = fates(quorate)
    assert found["`self.\u03bc_busy = False` is omitted"] == (
        "stops_progress",
        "Serve(ticket=Ticket(number=2)) is never sent",
    )
    assert found["`\u03bc_busy` is lost in a crash"][0] == "needs_fault"
