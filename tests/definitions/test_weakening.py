"""The changes after which a pass says less, and those that only look like them."""

import sys
from types import SimpleNamespace

import pytest

from quorate.checker.loading.importing import ModuleScope
from quorate.checker.workflows.compare.definitions import judge_definitions
from quorate.checker.workflows.compare.implication.answers import Answer
from quorate.checker.workflows.compare.pair import Pair
from quorate.checker.workflows.compare.side import Side
from quorate.checker.workflows.compare.version import Version

from ..compare.pairs import changed_steps, edited, is_only_changed, weakenings, weaker
from ..compare.sources import ANSWERS_ONCE, CACHE, FORGETS, GUESSES, PRINTER, REPRINTS
from ..support.edited_models import models
from ..tiers import thin
from ..traces.faulty_toys import AtomicVoter, CarefulVoter, Votes

COUNTER = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

class Node(Process):
    stride: int = parameter("stride")
    count: Annotated[int, Range(0, "top")] = durable(0)

    @action
    def add(self, times: Annotated[int, Range(1, 3)]) -> None:
        self.count += times * self.stride

class Model(Protocol):
    nodes: Cluster[Node] = cluster(3)
    top: int = 4
    stride: int = 2
    network = Bag(loses=True, capacity=3)
    faults = (Crash(times=2),)
    fairness = (WeakFairness("nodes.add"),)

    @invariant
    def is_even(self) -> bool:
        return all(node.count % 2 == 0 for node in self.nodes)

    @eventually
    def moves(self) -> bool:
        return any(node.count > 0 for node in self.nodes)
"""

ASSUMPTION = "    @assume\n    def is_low(self) -> bool:\n        return self.top < 9\n\n    @invariant"
CRASH = "crash of nodes[0], which restarts"


@thin(sample=14)
@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("% 2 == 0", "% 2 <= 1", "changed property is_even"),
        ("    @invariant\n", "", "removed property is_even"),
        ("    @invariant\n", "    @invariant\n    @design_rule\n", "changed property is_even"),
        ("node.count > 0", "node.count >= 0", "changed property moves"),
        ("@eventually", "@always_eventually", "changed property moves"),
        ("    @invariant", ASSUMPTION, "added assumption is_low"),
        ("WeakFairness", "StrongFairness", "added assumption strong fairness of nodes.add"),
        ("top: int = 4", "top: int = 2", "lowered top from 4 to 2"),
        ("cluster(3)", "cluster(2)", "lowered nodes from 3 to 2"),
        ('Range(0, "top")', 'Range(0, "top - 1")', "lowered the range of Node.count from 4 to 3"),
        ('Range(0, "top")', 'Range(0, "top // 4 + 3")', "lowered the range of Node.count from 6 to 4, with top=6"),
        ("Range(1, 3)", "Range(1, 1)", "lowered the range of times in Node.add from 3 to 1"),
        ("Range(1, 3)", "Range(2, 3)", "raised the start of the range of times in Node.add from 1 to 2"),
        ("capacity=3", "capacity=1", "lowered the capacity of the network from 3 to 1"),
        ("times=2", "times=1", f"only the base allows the fault {CRASH}, then {CRASH}"),
        ("times=2", "times=2, stays_down=True", f"only the base allows the fault {CRASH}"),
        ("(Crash(times=2),)", "()", f"only the base allows the fault {CRASH}"),
        ("Bag(", "Fifo(", "narrowed the network from Bag to Fifo"),
        ("loses=True", "loses=False", "the network no longer loses messages"),
        ("is_even", "has_parity", None),
        ("top: int = 4", "top: int = 6", None),
        ("cluster(3)", "cluster(4)", None),
        ("stride: int = 2", "stride: int = 0", "changed the step nodes.add"),
        ("times * self.stride", "self.stride * times", None),
        ("times * self.stride", "2 * times * self.stride", "changed the step nodes.add"),
        ("Crash(times=2),", "Crash(times=1), Partition(), Crash(times=1)", None),
        (
            "Bag(loses=True, capacity=3)",
            "MessageSet()",
            "changed the network from Bag to MessageSet, in which a repeated message can end a stall",
        ),
        ("    @invariant", ASSUMPTION.replace("@assume", "@invariant"), None),
    ],
)
def test_only_a_change_that_makes_a_pass_say_less_is_listed(tmp_path, old, new, expected):
    assert weakenings(*models(tmp_path, COUNTER, edited(COUNTER, old, new))) == ([expected] if expected else [])


NOTE = "            self.note(m.ticket)\n"
RESTART = "    @restart\n    def reboot(self) -> None:\n        BODY\n\n    def note"

WEAKER = {
    "an early return": (
        "        if ticket > 0 and",
        "        if ticket == 1:\n            return\n        if ticket > 0 and",
    ),
    "a test around the call": (NOTE, f"            if m.ticket > 1:\n    {NOTE}"),
    "a test with an idle assignment": (
        NOTE,
        f"            if m.ticket > 1:\n                self.newest += 0\n    {NOTE}",
    ),
    "a test with a new field": (
        *(NOTE, f"            if m.ticket > 1:\n                self.is_warm = True\n    {NOTE}"),
        *("    printed:", "    is_warm: bool = volatile(False)\n    printed:"),
    ),
    "another argument": ("self.note(m.ticket)", "self.note(m.ticket - 1)"),
    "a local": ("        if ticket > 0 and", "        ticket = 0\n        if ticket > 0 and"),
    "no call": (NOTE, ""),
    "a call outside its branch": (NOTE, NOTE[4:]),
    "a set that is not filled": ("self.printed.add(ticket)", "pass"),
    "a set that is emptied": ("self.printed.add(ticket)", "self.printed.add(ticket)\n        self.printed.clear()"),
    "a reset at a restart": ("    def note", RESTART.replace("BODY", "self.printed.clear()")),
    "a flag that a crash resets": (
        "has_reprinted: bool = ghost",
        "has_reprinted: bool = volatile",
        "and ticket in self.printed",
        "",
    ),
    "a rename of the handler without its call": ("on_submit", "on_job", NOTE, ""),
    "another field of the same type": ("if printer.newest >= 0", "if printer.newest >= len(printer.printed)"),
}


@thin(sample=7)
@pytest.mark.parametrize("changes", WEAKER.values(), ids=WEAKER)
def test_the_writes_of_a_ghost_field_are_a_part_of_its_property(tmp_path, changes):
    found, *_ = weaker(*models(tmp_path, PRINTER, edited(PRINTER, *changes)))
    assert found.partition(" (")[0] == "changed property prints_once"


@pytest.mark.parametrize(
    "lines",
    [
        ("for seen in range(2):", "    self.note(m.ticket + seen - 1)", "    if seen == LAST:", "        break"),
        ("for seen in range(2):", "    if m.ticket == seen + LAST:", "        return", "self.note(m.ticket)"),
    ],
    ids=["break", "return"],
)
def test_an_exit_from_a_loop_decides_what_a_monitor_sees(tmp_path, lines):
    source = edited(PRINTER, NOTE, "".join(f"            {line}\n" for line in lines))
    found = weaker(*models(tmp_path, source.replace("LAST", "5"), source.replace("LAST", "0")))
    assert [text.partition(" (")[0] for text in found] == ["changed property prints_once"]


def test_a_monitor_must_stay_on_its_side_of_an_assignment(tmp_path):
    check = "        if m.ticket < self.newest:\n            self.has_reprinted = True\n"
    assign = "        self.newest = m.ticket\n"
    start = "        if m.ticket > self.newest:\n"
    sources = (edited(PRINTER, start, lines + start) for lines in (check + assign, assign + check))
    assert weaker(*models(tmp_path, *sources)) == [
        "changed property prints_once (through what printers.on_submit records)"
    ]


def test_a_local_belongs_to_the_protocol_only_until_that_has_used_it(tmp_path):
    lines = "            number = m.ticket\n            self.newest = number\n            self.note(number)\n"
    base = edited(PRINTER, "            self.newest = m.ticket\n" + NOTE, lines)
    assert is_only_changed(*models(tmp_path, base, edited(base, "number = m.ticket", "number = max(m.ticket, 2)")))
    later = edited(base, "self.note(number)", "number = 0\n            self.note(number)")
    assert len(weaker(*models(tmp_path, base, later))) == 1


def test_a_literal_in_place_of_the_last_parameter_is_a_lower_bound(tmp_path):
    candidate = edited(COUNTER, '"top"', "4", "    top: int = 4\n", "")
    assert weakenings(*models(tmp_path, COUNTER, candidate)) == [
        "lowered the range of Node.count from 6 to 4, with top=6"
    ]


def test_an_action_that_is_marked_as_a_failure_is_a_fault(tmp_path):
    base = edited(
        PRINTER, "    def note", "    @failure\n    @action\n    def jam(self) -> None:\n        pass\n\n    def note"
    )
    assert weaker(*models(tmp_path, base, PRINTER)) == ["removed the step printers.jam, which is a fault"]


COUNTS = (
    "    tray:",
    "    tries: Ticket = ghost(0)\n    tray:",
    "        self.broadcast(Submit",
    "        self.tries += 1\n        self.broadcast(Submit",
)
SENDERS = ["changed the step desks.submit", "changed the step desks.resubmit"]
READS_THE_COUNT = (
    "    def has_work",
    "    @invariant\n    def is_counted(self) -> bool:\n        return all(desk.tries >= 0 for desk in self.desks)\n\n"
    "    def has_work",
)


def test_a_ghost_field_that_prunes_steps_changes_them(tmp_path):
    budgeted = edited(PRINTER, *COUNTS)
    assert weakenings(*models(tmp_path, PRINTER, budgeted)) == SENDERS
    assert weakenings(*models(tmp_path, budgeted, edited(budgeted, "tries += 1", "tries += 2"))) == SENDERS
    assert weakenings(*models(tmp_path, budgeted, PRINTER)) == []


def test_a_new_property_may_bring_a_ghost_field_that_prunes_nothing(tmp_path):
    counted = edited(PRINTER, *COUNTS, *READS_THE_COUNT)
    assert weakenings(*models(tmp_path, PRINTER, counted)) == SENDERS
    assert weakenings(*models(tmp_path, PRINTER, edited(counted, "tries += 1", "tries = self.sent_up_to"))) == []


def test_a_monitor_must_not_move_into_another_branch(tmp_path):
    branch = "        if m.ticket == 2:\n            self.send(sender, Done(1))\n"
    base = edited(PRINTER, NOTE, NOTE[4:] + branch)
    assert len(weaker(*models(tmp_path, base, edited(base, NOTE[4:] + branch, branch + NOTE)))) == 1


@thin(sample=6)
@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        (("SPARE = 0", "SPARE = 1"), "changed recovery goal finishes (through is_idle)"),
        (("desk.sent_up_to > 0 for", "desk.sent_up_to > 1 for"), "changed recovery goal finishes"),
        (("when=has_work", "when=has_work, idle=True"), "changed recovery goal finishes"),
        (("when=has_work", "when=lambda office: False"), "changed recovery goal finishes"),
        (("    @timer\n", ""), "changed recovery goal finishes (through the marks of desks.resubmit)"),
        (
            ("self.highest = desk.done_up_to", "self.highest = 0"),
            "changed property keeps_results (through what @history records)",
        ),
        (
            ("assert m.ticket > 0 and", "assert"),
            "changed method with assertions on_done (through what desks.on_done records)",
        ),
        (("printer.newest <= self.jobs", "printer.newest < 1"), "changed fault condition may_crash of crash"),
        (
            ("        if is_lower:", "        require(is_lower)\n        if is_lower:"),
            "only the base has 1 initial state of its 2",
        ),
        (('.tray = "lower"', '.tray = "upper"'), "only the base has 1 initial state of its 2"),
        (
            ('when="may_crash"', 'when="may_crash", of=Desk'),
            "only the base allows the fault crash of printers[0], which restarts",
        ),
        (
            ("    def note", RESTART.replace("BODY", "require(self.newest == 0)")),
            "changed the step printers.reboot, so that a fault is gone",
        ),
    ],
)
def test_goals_histories_assertions_and_premises(tmp_path, changes, expected):
    assert weakenings(*models(tmp_path, PRINTER, edited(PRINTER, *changes)))[0] == expected


def test_a_fault_without_budget_counts_since_a_check_raises_that(tmp_path):
    base = edited(PRINTER, "crashes: int = 1", "crashes: int = 0")
    (found,) = weakenings(*models(tmp_path, base, edited(base, 'when="may_crash"', 'when="may_crash", of=Desk')))
    assert found.endswith("crash of printers[0], which restarts, with jobs=4 crashes=2")


NARROW = "Submit:\n    ticket: Ticket", 'Submit:\n    ticket: Annotated[int, Range(0, "jobs - 1")]'


def test_a_narrower_message_is_a_lower_bound(tmp_path):
    assert weakenings(*models(tmp_path, PRINTER, edited(PRINTER, *NARROW))) == [
        "lowered the range of Submit.ticket from 2 to 1"
    ]


def test_a_narrower_message_is_found_behind_a_changed_step_and_a_rename(tmp_path):
    candidate = edited(PRINTER, *NARROW, "Submit", "Job", "self.sent_up_to += 1", "self.sent_up_to = 2")
    assert weaker(*models(tmp_path, PRINTER, candidate)) == ["lowered the range of Job.ticket from 2 to 1"]


@pytest.mark.parametrize("is_exact", [True, False])
def test_a_lower_range_counts_although_it_prunes_nothing_today(tmp_path, is_exact):
    base = edited(PRINTER, NARROW[0], NARROW[1].replace("- 1", "+ 1"))
    assert len(weakenings(*models(tmp_path, base, PRINTER), is_exact=is_exact)) == 1


def test_a_step_that_can_no_longer_be_interrupted_is_a_lost_fault():
    assert is_only_changed(Votes(), Votes.with_process(CarefulVoter)())
    assert weaker(Votes(), Votes.with_process(AtomicVoter)()) == [
        "changed the step nodes.on_ask, so that a fault is gone"
    ]


UNGUARDED = "        if m.ticket > self.newest:\n            self.newest = m.ticket\n" + NOTE
BUGS = {
    "a lost field": FORGETS,
    "a missing answer": ANSWERS_ONCE,
    "a missing assignment": ("            self.newest = m.ticket\n", ""),
    "a missing guard": ("require(self.done_up_to == self.sent_up_to)", "pass"),
}


@thin(sample=3)
@pytest.mark.parametrize("bug", BUGS.values(), ids=BUGS)
def test_a_fix_around_a_monitor_is_no_weakening(tmp_path, bug):
    assert is_only_changed(*models(tmp_path, edited(PRINTER, *bug), PRINTER))


UNRECORDED = {
    "a comparison": REPRINTS,
    "a missing test": (UNGUARDED, "        self.newest = m.ticket\n" + NOTE[4:]),
    "a missing test and assignment": (UNGUARDED, NOTE[4:]),
}


@pytest.mark.parametrize("bug", UNRECORDED.values(), ids=UNRECORDED)
def test_a_fix_that_only_a_ghost_shows_in_some_state_is_a_change_of_the_property(tmp_path, bug):
    pair = models(tmp_path, edited(PRINTER, *bug), PRINTER)
    assert weaker(*pair) == ["changed what the step printers.on_submit asserts or records"]


def test_an_early_return_of_the_protocol_is_no_weakening(tmp_path):
    start = "        if m.ticket > self.newest:\n"
    candidate = edited(PRINTER, start, f"        if m.ticket == 0:\n            return\n{start}")
    assert is_only_changed(*models(tmp_path, PRINTER, candidate))


def test_a_shared_rule_counts_for_the_property_and_for_the_step(tmp_path):
    base = edited(PRINTER, "require(self.done_up_to == self.sent_up_to)", "require(self.is_idle())")
    pair = models(tmp_path, base, edited(base, "SPARE = 0", "SPARE = -1"))
    assert weaker(*pair) == ["changed recovery goal finishes (through is_idle)"]
    assert changed_steps(*pair) == ["changed the step desks.submit"]


@thin(sample=3)
@pytest.mark.parametrize(
    ("base", "candidate", "count"),
    [
        ((), ("self.respond(m.value)", "pass"), 1),
        ((), ("self.respond(m.value)", "self.respond(1)"), 1),
        ((), ('self.invoke("read")', 'self.invoke("write", 1)'), 1),
        (GUESSES, (), 0),
        (
            GUESSES,
            (*GUESSES, "def guess(self) -> None:\n", "def guess(self) -> None:\n        require(self.is_writing)\n"),
            0,
        ),
        (GUESSES, (*GUESSES, "        self.respond(None)\n", ""), 1),
    ],
)
def test_the_calls_that_record_an_operation_are_a_part_of_a_history(tmp_path, base, candidate, count):
    found = weaker(*models(tmp_path, edited(CACHE, *base), edited(CACHE, *candidate)))
    expected = ["changed property linearizable (through what"] * count
    if candidate == ("self.respond(m.value)", "pass"):  # the call has an assertion too
        expected.append("changed what the step")
    assert [text.partition(" users.")[0] for text in found] == expected


RENAMES = {
    "fields": ("has_reprinted", "is_wrong", "printed", "seen", "sent_up_to", "issued", "highest", "most"),
    "a field of a message and locals": ("ticket", "serial", "desk.", "each.", "for desk in", "for each in"),
    "steps": (
        "on_submit",
        "on_job",
        "def submit",
        "def send_job",
        "desks.submit",
        "desks.send_job",
        "resubmit",
        "again",
    ),
    "helpers": ("note", "watch", "is_idle", "has_nothing_left", "has_work", "is_used", "may_crash", "is_fragile"),
    "classes": ("Submit", "Job", "Done", "Finished", "Printer", "Device", "Desk", "Seat"),
    "clusters and bounds": ("printers", "devices", "desks", "seats", "jobs", "pages", "crashes", "failures"),
    "properties and premises": (
        "prints_once",
        "is_safe",
        "finishes",
        "ends",
        "is_orderly",
        "is_sane",
        "begins",
        "starts",
    ),
    "a string": ('"upper"', '"top"'),
    "comments": (
        "    @invariant\n",
        "    # safety\n\n    @invariant\n",
        "-> bool:\n",
        '-> bool:\n        """Text."""\n',
    ),
}


@thin(sample=2)
@pytest.mark.parametrize("changes", RENAMES.values(), ids=RENAMES)
def test_a_rename_is_no_weakening_and_hides_none(tmp_path, changes):
    assert weakenings(*models(tmp_path, PRINTER, edited(PRINTER, *changes))) == []
    slipped = edited(PRINTER, "ticket > 0 and ticket", "ticket > 1 and ticket", '.tray = "lower"', '.tray = "upper"')
    assert len(weaker(*models(tmp_path, PRINTER, edited(slipped, *changes)))) == 2


HARMLESS = {
    "a wider range": ('Range(0, "jobs")', 'Range(0, "jobs + 1")'),
    "a new field of a message": ("Submit:\n", "Submit:\n    is_urgent: bool\n", "Submit(self", "Submit(False, self"),
    "a new field and its assignment": (
        *("    printed:", "    is_warm: bool = volatile(False)\n    printed:"),
        *(NOTE, f"{NOTE}            self.is_warm = True\n"),
    ),
    "a new action": (
        "    def note",
        "    @action\n    def forget(self) -> None:\n        self.newest = 0\n\n    def note",
    ),
    "a new restart method": ("    def note", RESTART.replace("BODY", "self.newest = self.newest")),
    "protocol code that moves into a helper": (
        *("self.newest = m.ticket", "self.keep(m.ticket)"),
        *("    def note", "    def keep(self, ticket: Ticket) -> None:\n        self.newest = ticket\n\n    def note"),
    ),
    "nested tests in place of and": (
        "if ticket > 0 and ticket in self.printed:\n",
        "if ticket > 0:\n          if ticket in self.printed:\n",
    ),
    "a new monitor beside the old one": (
        *("    printed:", "    was_used: bool = ghost(False)\n    printed:"),
        *(NOTE, f"            self.was_used = True\n{NOTE}"),
    ),
    "more faults": ("faults = (", "faults = (Partition(), LostDisk(), "),
    "more initial states": (
        "is_lower: bool) -> None:\n",
        "is_lower: bool, done: Ticket) -> None:\n        self.desks[desk].sent_up_to = done\n",
    ),
}


@thin(sample=5)
@pytest.mark.parametrize("changes", HARMLESS.values(), ids=HARMLESS)
def test_ordinary_work_on_a_protocol_is_no_weakening(tmp_path, changes):
    assert weakenings(*models(tmp_path, PRINTER, edited(PRINTER, *changes))) == []


GOAL = """\
from enum import Enum
from functools import cache, partial
from typing import Annotated
from quorate.models.language import *

class Phase(Enum):
    OPEN, DONE = range(2)

    def is_final(self):
        return self is Phase.DONE or 1 > 101

class Rules:
    LEAST = 102

    def accepts(self, count):
        return count < 103

    @staticmethod
    def allows(count):
        return count < 104

@cache
def is_low(count, most=105):
    return count < most

def make_test(most):
    return lambda count: count < most

RULES, TABLE, IN_CLOSURE, BOUND = Rules(), {"most": 106}, make_test(107), partial(is_low, most=108)

class Node(Process):
    phase: Phase = durable(Phase.DONE)
    count: Annotated[int, Range(0, 1)] = durable(0)

    @property
    def is_small(self) -> bool:
        return self.count < 109

class Model(Protocol):
    nodes: Cluster[Node] = cluster(1)
    slack: int = 110

    @recovery_goal()
    def ends(self) -> bool:
        from imported_late import MOST

        (node,) = self.nodes
        count = node.count
        tests = RULES.accepts(count), Rules.allows(count), is_low(count), IN_CLOSURE(count), BOUND(count)
        limits = Rules.LEAST, TABLE["most"], self.slack, MOST
        return all(tests) and count < min(limits) and node.phase.is_final() and node.is_small
"""


@pytest.mark.parametrize("number", range(101, 112))
def test_a_goal_is_all_the_python_that_it_can_reach(tmp_path, monkeypatch, number):
    sides = []
    for replacement in (str(number), "999"):
        monkeypatch.setitem(
            sys.modules, "imported_late", SimpleNamespace(MOST=int(replacement) if number == 111 else 0)
        )
        (model,) = models(tmp_path, GOAL.replace(str(number), replacement))
        sides.append(Side.of(Version("model", model, ModuleScope()), model.parameters))
    assert [
        (each.weakening.text.partition(" (")[0], each.decision.answer is Answer.PROVED)
        for each in judge_definitions(Pair(*sides))
    ] == [("changed recovery goal ends", False)]
    assert list(judge_definitions(Pair(sides[1], Side.of(sides[1].version, model.parameters)))) == []
