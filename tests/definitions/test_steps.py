"""An edited step must be proved to do what it did, apart from new fields, messages and arguments."""

import pytest

from quorate.checker.workflows.compare.implication import step_proofs

from ..compare.pairs import changed_steps, edited, review, weakenings, weaker
from ..compare.sources import CACHE, PRINTER, QUEUE
from ..fuzz.verdicts.edits import judge_edits
from ..support.edited_models import models
from ..tiers import thin
from .relay import (
    ADD,
    BEFORE_FORGET,
    FIFO,
    GUARD,
    INITIAL,
    LATE,
    PING,
    PONG,
    RELAY,
    SENDS_NOTE,
    SOME_LATE,
    SYNC,
    compare,
    with_field,
    with_restart,
)

GREEN = {
    "a looser guard": (GUARD, ""),
    "a guard that always holds": (GUARD, f"{GUARD}        require(self.count >= 0)\n"),
    "a helper": (
        ADD,
        "        self.add(by)\n",
        BEFORE_FORGET,
        f"    def add(self, by: int) -> None:\n{ADD}\n{BEFORE_FORGET}",
    ),
    "renames": ("tick", "advance", "cached", "copy", "Pong", "Echo", "by", "step", "limit", "most"),
    "a new field": (*with_field("has_ticked: bool = durable(False)"), ADD, f"{ADD}        self.has_ticked = True\n"),
    "a new field of a message": (
        "class Pong:\n    pass",
        "class Pong:\n    is_late: bool",
        "Pong()",
        "Pong(self.is_late)",
    ),
    "a new message": SENDS_NOTE,
    "a new first argument": ("self, by", "self, is_quiet: bool, by", PING, f"        if not is_quiet:\n    {PING}"),
    "a new sync point": (ADD, ADD + SYNC),
    "a restart that does nothing": with_restart("self.cached = 0"),
    "a loop for a broadcast": (
        PING,
        "        for peer in self.peers:\n            self.send(peer, Ping(self.count, self.cached))\n",
    ),
    "more initial states": (INITIAL[0], INITIAL[1].replace("BODY", SOME_LATE)),
}


@thin(sample=4)
@pytest.mark.parametrize("changes", GREEN.values(), ids=GREEN)
def test_a_step_may_gain_but_not_lose(tmp_path, changes):
    assert weakenings(*compare(tmp_path, changes)) == []


CHANGED = {
    "a guard": (
        "tick",
        "`require(self.cached < 9 or not self.is_late)`",
        (GUARD, f"{GUARD}        require(self.cached < 9 or not self.is_late)\n"),
    ),
    "a guard as a test": ("on_ping", "no longer sends Pong()", (PONG, f"        if m.count > 1:\n    {PONG}")),
    "a guard at five nodes": ("tick", "no longer runs", (GUARD, f"{GUARD}        require(len(self.peers) < 4)\n")),
    "a guard on a new field": (
        *("tick", "require(not self.is_off)"),
        (*with_field("is_off: bool = durable(False)"), GUARD, f"{GUARD}        require(not self.is_off)\n"),
    ),
    "a new counter": (
        "on_ping",
        "pruned",
        (*with_field("seen: Count = durable(0)"), PONG, f"{PONG}        self.seen += 1\n"),
    ),
    "another value": ("on_ping", "cached = 0 instead of 1", ("cached = m.count", "cached = m.limit")),
    "a second copy": ("on_ping", "sends another Pong", (PONG, PONG + PONG)),
    "swapped fields of a message": (
        "tick",
        "no longer sends Ping",
        ("    count: Count\n    limit: Count", "    limit: Count\n    count: Count"),
    ),
    "swapped fields of a tuple": (
        "on_ping",
        "is_late",
        ("    first: Count\n    second: Count", "    second: Count\n    first: Count"),
    ),
    "an assignment across a sync point": ("on_pong", "when a crash interrupts it", (SYNC + LATE, LATE + SYNC)),
    "a send across a sync point": (
        "on_pong",
        "when a crash interrupts it",
        ("        self.broadcast(Ping(0, 0))\n" + SYNC, SYNC + "        self.broadcast(Ping(0, 0))\n"),
    ),
    "a new argument that no value undoes": (
        "tick",
        "count",
        ("self, by", "self, is_big: bool, by", "+= by", "+= by + 1 + is_big"),
    ),
    "a restart": ("reboot", "cached", with_restart("self.cached = self.count")),
}


@thin(sample=5)
@pytest.mark.parametrize(("step", "line", "changes"), CHANGED.values(), ids=CHANGED)
def test_any_other_edit_is_a_changed_step(tmp_path, step, line, changes):
    (found,) = review(*compare(tmp_path, changes)).weakenings
    assert (found.text, found.is_step, found.is_certain) == (f"changed the step nodes.{step}", True, False)
    assert line in found.summary


@pytest.mark.parametrize("network", ["Fifo(capacity=2)", "Bag(capacity=2)"])
def test_a_new_message_counts_where_it_can_block_the_others(tmp_path, network):
    assert changed_steps(*compare(tmp_path, SENDS_NOTE, ("Bag(copies=2)", network))) == [
        "changed the step nodes.on_ping"
    ]


@pytest.mark.parametrize(("setting", "count"), [((), 0), (FIFO, 1)], ids=["bag", "queue"])
def test_the_order_of_sends_counts_only_in_a_queue(tmp_path, setting, count):
    second = "        self.send(sender, Ping(0, 0))\n"
    assert len(weakenings(*compare(tmp_path, (PONG + second, second + PONG), (*setting, PONG, PONG + second)))) == count


def test_a_reset_connection_counts(tmp_path):
    pair = compare(tmp_path, (PONG, f"        self.disconnect(sender)\n{PONG}"), FIFO)
    assert changed_steps(*pair) == ["changed the step nodes.on_ping"]


@thin(sample=3)
@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        (
            ("        self.count = 0\n", "        require(not self.is_late)\n        self.count = 0\n"),
            "changed the step nodes.forget",
        ),
        ((BEFORE_FORGET, ""), "removed the step nodes.forget"),
        ((SYNC, ""), "changed the step nodes.on_pong"),
        ((SYNC, f"        if self.count > 9:\n    {SYNC}"), "changed the step nodes.on_pong"),
        (("        self.count = 0\n", "        pass\n"), "changed the step nodes.forget"),
        (("    @failure\n", ""), "changed the step nodes.forget"),
        (with_restart("require(not self.is_late)"), "changed the step nodes.reboot"),
    ],
)
def test_a_lost_fault_is_a_weakening(tmp_path, changes, expected):
    assert [text.partition(",")[0] for text in weaker(*compare(tmp_path, changes))] == [expected]


def test_a_removed_step_and_another_storage_class_are_changes(tmp_path):
    pair = compare(
        tmp_path, ("    @action\n    def tick", "    def tick", "cached: Count = volatile", "cached: Count = durable")
    )
    assert changed_steps(*pair) == ["removed the step nodes.tick", "changed nodes.cached from volatile to durable"]


def test_a_field_that_mattered_to_nothing_else_may_go(tmp_path):
    base, candidate = compare(tmp_path, GREEN["a new field"])
    assert weakenings(candidate, base) == []


def test_a_guard_does_not_hide_behind_another_change_of_its_step(tmp_path):
    (found,) = review(
        *compare(tmp_path, (ADD, f"        require(not self.is_late)\n{ADD}        self.cached = 1\n"))
    ).weakenings
    assert "require(not self.is_late)" in found.summary
    assert "at the start, it leaves cached = 1 instead of 0" in found.summary


def test_an_entry_has_a_reachable_state_if_a_short_search_finds_one(tmp_path):
    (found,) = review(*compare(tmp_path, (GUARD, f"{GUARD}        require(self.count == 0)\n"))).weakenings
    assert found.summary.startswith("after tick, it no longer runs: the guard is not met: require(self.count == 0)")
    assert found.details[0] == "a run of the base:"


def test_an_exact_check_has_its_steps_compared_at_other_sizes_too(tmp_path):
    pair = compare(tmp_path, CHANGED["a guard at five nodes"][2])
    assert changed_steps(*pair, is_exact=True) == ["changed the step nodes.tick"]


def test_initial_states_are_compared_at_other_sizes_too(tmp_path):
    setting = INITIAL[0], INITIAL[1].replace("BODY", SOME_LATE)
    pair = compare(tmp_path, ("= late", "= late and len(self.nodes) < 4"), setting)
    assert weaker(*pair) == ["changed the step start"]


def test_a_default_counts_although_no_initial_state_has_it(tmp_path):
    setting = INITIAL[0], INITIAL[1].replace("BODY", "for node in self.nodes:\n            node.cached = 0")
    assert changed_steps(*compare(tmp_path, ("volatile(0)", "volatile(1)"), setting)) == [
        "changed the default of nodes.cached, which a crash may restore"
    ]


def test_a_derived_parameter_counts_by_its_rule(tmp_path):
    assert weaker(*compare(tmp_path, ('"nodes // 2"', '"nodes - 1"'))) == [
        "changed the rule of the derived parameter needed"
    ]


def test_a_guard_beyond_a_limit_of_the_design_counts(tmp_path):
    setting = (
        "top: int = 2",
        "top: int = design_limit(2)",
        '"needed")\n',
        '"needed")\n    top: int = parameter("top")\n',
    )
    pair = compare(tmp_path, (GUARD, f"{GUARD}        require(self.count + by <= self.top)\n"), setting)
    assert changed_steps(*pair) == ["changed the step nodes.tick"]


HISTORY = (
    "    @invariant",
    "    steps: Count = ghost(0)\n\n    @history\n    def remember(self, before: Model) -> None:\n"
    "        BODY\n\n    @invariant",
)


@pytest.mark.parametrize(
    ("body", "count"), [("self.steps += 1", 1), ("self.steps = max(node.count for node in self.nodes)", 0)]
)
def test_a_new_history_must_prune_nothing(tmp_path, body, count):
    pair = compare(tmp_path, (HISTORY[0], HISTORY[1].replace("BODY", body)))
    assert weakenings(*pair) == count * ["changed what @history records"]


def test_the_notes_name_the_new_steps_and_the_proved_ones(tmp_path):
    assert review(*compare(tmp_path, SENDS_NOTE)).notes == (
        "edited the step nodes.on_ping, proved to do what it did",
        "new steps: nodes.on_note",
    )


def test_a_step_without_a_proof_is_changed(tmp_path, monkeypatch):
    monkeypatch.setattr(step_proofs, "STEP_WORK", step_proofs.Work(0))
    (found,) = review(*compare(tmp_path, GREEN["a loop for a broadcast"])).weakenings
    assert found.line == "changed the step nodes.tick: it is not proved to do what it did: its formulas are too large"


BAG = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

@record
class Copy:
    number: Annotated[int, Range(0, 2)]

class Model(Protocol):
    messages: dict[Copy, Annotated[int, Range(1, "most")]] = shared({})
    most: int = 1

    @action
    def replicate(self, m: Copy) -> None:
        require(m.number < 2)
        self.messages[m] = self.messages.get(m, 0) + 1

    @action
    def on_copy(self, m: Copy) -> None:
        require(m in self.messages)
        del self.messages[m]

    @invariant
    def is_small(self) -> bool:
        return Copy(2) not in self.messages
"""
NEW_TYPE = (
    *("class Model", "@record\nclass Probe:\n    pass\n\nclass Model", "dict[Copy,", "dict[Copy | Probe,"),
    *(
        "    @invariant",
        "    @action\n    def probe(self) -> None:\n        self.messages[Probe()] = 1\n\n    @invariant",
    ),
)


def test_a_bag_may_gain_a_type_of_message_but_that_hides_no_guard(tmp_path):
    wider = edited(BAG, *NEW_TYPE)
    assert weakenings(*models(tmp_path, BAG, wider)) == []
    assert weakenings(*models(tmp_path, BAG, edited(wider, "< 2", "< 1"))) == ["changed the step replicate"]


def test_an_entry_names_the_item_that_differs(tmp_path):
    (found,) = review(*models(tmp_path, BAG, edited(BAG, "del self.messages[m]", "pass"))).weakenings
    assert found.summary == "after replicate, it leaves messages[Copy(number=0)] = 1 instead of None"


def test_a_counterexample_shows_only_the_keys_that_a_dict_has(tmp_path):
    weak = edited(BAG, "Copy(2) not in self.messages", "Copy(2) not in self.messages or len(self.messages) == 1")
    (found,) = review(*models(tmp_path, BAG, weak)).weakenings
    assert found.details[1:] == ("  shared: messages = {Copy(number=2): 1}",)


SOURCES = {"relay": RELAY, "bag": BAG, "printer": PRINTER, "cache": CACHE, "queue": QUEUE}


@thin("bag-3")
@pytest.mark.parametrize("count", [3, 20])
@pytest.mark.parametrize("name", SOURCES)
def test_a_green_edit_keeps_each_successor(tmp_path, name, count):
    def make(module):
        return next(getattr(module, each) for each in ("Model", "Office", "Cache") if hasattr(module, each))()

    counts = judge_edits(SOURCES[name], make, tmp_path, count)
    assert counts["green"]
    assert counts["red, and a step is lost"]
