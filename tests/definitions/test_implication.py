"""The solver's answer about a definition whose digests have changed."""

import pytest

from quorate.checker.workflows.compare.definitions import judge_definitions
from quorate.checker.workflows.compare.implication import instances

from ..compare.pairs import changed_steps, edited, make_pair, review
from ..compare.sources import CACHE, PRINTER, QUEUE
from ..support.edited_models import models
from ..tiers import thin

LEVELS = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

Level = Annotated[int, Range(0, "top")]

class Node(Process):
    level: Level = durable(0)
    is_ready: bool = durable(False)

    @action
    def rise(self) -> None:
        require(self.level + self.gap < 99)
        self.level += 1

    gap: int = parameter("gap")

class Model(Protocol):
    nodes: Cluster[Node] = cluster(3)
    top: int = 2
    gap: int = 1

    @invariant
    def is_safe(self) -> bool:
        return PREDICATE
"""


def answers(folder, base, candidate, **options):
    pair = make_pair(*models(folder, base, candidate), **options)
    return {judged.key[1]: judged.decision for judged in judge_definitions(pair)}


def names(decisions):
    return {name: decision.answer.name for name, decision in decisions.items()}


READY = "sum(node.is_ready for node in self.nodes)"
LOW = "all(node.level < LIMIT for node in self.nodes)"


@thin(sample=5)
@pytest.mark.parametrize(
    ("old", "new", "expected", "shown"),
    [
        (LOW.replace("LIMIT", "50"), LOW.replace("LIMIT", "40"), "PROVED", ""),
        (LOW.replace("LIMIT", "2"), LOW.replace("LIMIT", "3"), "REFUTED", "level = 2"),
        (LOW.replace("LIMIT", "9"), LOW.replace("LIMIT", "10"), "REFUTED", "with top=15"),
        (LOW.replace("LIMIT", "50"), LOW.replace("LIMIT", "60"), "REFUTED", "higher values of top"),
        (LOW.replace("LIMIT", "2"), LOW.replace("LIMIT", "self.top"), "REFUTED", "with top=3"),
        (f"2 * {READY} < len(self.nodes)", f"2 * {READY} <= len(self.nodes)", "REFUTED", "with nodes=2"),
        (f"{READY} < 5", f"{READY} < 6", "REFUTED", "with nodes=5"),
        (
            "all(node.level != n or node.is_ready for node in self.nodes for n in self.domain(Level))",
            "all(node.level != n or node.is_ready for node in self.nodes for n in range(3))",
            "REFUTED",
            "with top=3",
        ),
    ],
)
def test_a_proof_covers_the_bounds_that_the_check_raises(tmp_path, old, new, expected, shown):
    (decision,) = answers(tmp_path, LEVELS.replace("PREDICATE", old), LEVELS.replace("PREDICATE", new)).values()
    assert (decision.answer.name, shown in "\n".join(decision.lines)) == (expected, True), decision


def test_an_exact_check_is_proved_at_its_bounds_if_not_without_them(tmp_path):
    old, new = (LEVELS.replace("PREDICATE", LOW.replace("LIMIT", limit)) for limit in ("2", "self.top"))
    (decision,) = answers(tmp_path, old, new, is_exact=True).values()
    assert (decision.answer.name, decision.within) == ("PROVED", {"top": 2})


@pytest.mark.parametrize(("gap", "expected"), [(0, "PROVED"), (2, "REFUTED")])
def test_the_old_code_has_the_old_constants(tmp_path, gap, expected):
    base = LEVELS.replace("PREDICATE", LOW.replace("LIMIT", "self.gap"))
    assert names(answers(tmp_path, base, edited(base, "gap: int = 1", f"gap: int = {gap}"))) == {"is_safe": expected}


PUSH = "        self.visits.add(Visit(self.pushed, self.mode))\n"
SYNC = "        sync(self)\n"
SPELLED = "        visit = Visit(self.pushed, self.mode)\n        self.visits.add(visit)\n"
PEEK = (
    *("@message\nclass Result", "@message\nclass Peek:\n    pass\n\n@message\nclass Result"),
    *("class Tally", "    def peek(self, request: Peek) -> bool:\n        return self.waiting > 0\n\nclass Tally"),
)


@thin(sample=3)
@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ((PUSH, SPELLED), {"pops_were_pushed": "PROVED"}),
        ((PUSH + SYNC, SYNC + SPELLED), {"pops_were_pushed": "REFUTED"}),
        (
            (PUSH, SPELLED, "Visit", "Call", "visits", "calls", "OPEN", "AJAR", "brokers", "hubs"),
            {"pops_were_pushed": "PROVED"},
        ),
        (
            ("if not any(visit.number == self.popped for", "if not any(visit.number >= self.popped for"),
            {"pops_were_pushed": "REFUTED"},
        ),
        (("== self.popped for", "== self.popped and visit.mode is Mode.OPEN for"), {"pops_were_pushed": "PROVED"}),
        (("assert self.popped == self.pushed", "require(self.popped == self.pushed)"), {"on_pop": "REFUTED"}),
        (("to - self.total < 2", "to - self.total < 3"), {"counts_pushes": "REFUTED"}),
        (("to - self.total < 2", "to - self.total < 2 and to < 9"), {"counts_pushes": "PROVED"}),
        (("self.waiting -= 1", "pass"), {"linearizable": "REFUTED"}),
        (("if self.waiting == 0", "if self.waiting == 0 or self.waiting > 40"), {"linearizable": "REFUTED"}),
        (PEEK, {"linearizable": "PROVED"}),
        ((*PEEK, "self.waiting -= 1", "pass"), {"linearizable": "REFUTED"}),
        (("self.respond(m.was_found)", "self.respond(m.was_found or None)"), {"linearizable": "REFUTED"}),
        (("if each.message.was_found", "if each.message.was_found is not None"), {"finds_follow_pushes": "PROVED"}),
        (("broker.pushed > 0 for", "broker.pushed >= 0 for"), {"finds_follow_pushes": "REFUTED"}),
        (("len(self.brokers) == 1", "len(self.brokers) == 1 and len(self.workers) < 4"), {"has_one_broker": "REFUTED"}),
        (("len(self.brokers) == 1", "len(self.brokers) <= 2"), {"has_one_broker": "PROVED"}),
    ],
)
def test_monitors_objects_specifications_and_premises(tmp_path, changes, expected):
    assert names(answers(tmp_path, QUEUE, edited(QUEUE, *changes))) == expected


def test_a_guard_in_place_of_a_monitor_is_refuted(tmp_path):
    monitor = "        self.is_busy = False\n"
    base = edited(CACHE, monitor, f"        assert self.is_busy\n{monitor}")
    (decision,) = answers(tmp_path, base, edited(base, "assert self.is_busy", "require(self.is_busy)")).values()
    assert decision.lines[0].startswith("in on_answer of users[0], only the base fails an assertion")


def test_an_assertion_may_move_to_a_helper(tmp_path):
    assertion = "assert m.ticket > 0 and m.ticket <= self.sent_up_to"
    helper = f"    def expect(self, m: Done) -> None:\n        {assertion}\n\n    def is_idle"
    assert names(
        answers(tmp_path, PRINTER, edited(PRINTER, assertion, "self.expect(m)", "    def is_idle", helper))
    ) == {"on_done": "PROVED"}


@pytest.mark.parametrize(
    ("test", "expected"), [("0 <= printer.newest", []), ("0 < printer.newest", ["removed property prints_once"])]
)
def test_a_property_may_get_a_new_name_and_spelling_at_once(tmp_path, test, expected):
    candidate = edited(PRINTER, "prints_once", "is_safe", "printer.newest >= 0", test)
    assert [weakening.text for weakening in review(*models(tmp_path, PRINTER, candidate)).weakenings] == expected


def test_without_an_answer_the_change_is_not_certain(tmp_path):
    candidate = edited(
        PRINTER,
        "has_reprinted: bool = ghost(False)",
        "has_reprinted: Ticket = ghost(0)",
        "has_reprinted = True",
        "has_reprinted = 1",
    )
    found, _ = review(*models(tmp_path, PRINTER, candidate)).weakenings
    assert (found.is_certain, found.details) == (
        False,
        ("whether it says less is not known: the field has_reprinted has another type",),
    )


def test_formulas_that_take_too_long_are_no_proof(tmp_path, monkeypatch):
    monkeypatch.setattr(instances, "PROOF_WORK", instances.Work(0))
    old, new = (LEVELS.replace("PREDICATE", LOW.replace("LIMIT", limit)) for limit in ("50", "40"))
    (found,) = review(*models(tmp_path, old, new)).weakenings
    assert not found.is_certain
    assert "too large" in found.details[0]


@pytest.mark.parametrize(
    ("new", "expected"),
    [
        ("not any(node.level >= 50 for node in self.nodes)", "PROVED"),
        (f"{LOW} and {READY} < 2", "PROVED"),
        (f"{LOW} or {READY} < 2", "UNKNOWN"),
        (LOW.replace("<", "<="), "UNKNOWN"),
    ],
)
def test_a_rewrite_needs_no_values_if_those_are_too_many(tmp_path, monkeypatch, new, expected):
    def give_up(*_):
        raise instances.Undecided("a type has too many values")

    monkeypatch.setattr(instances.Instances, "prove", give_up)
    sources = (LEVELS.replace("PREDICATE", predicate.replace("LIMIT", "50")) for predicate in (LOW, new))
    assert names(answers(tmp_path, *sources)) == {"is_safe": expected}


@pytest.mark.parametrize(("statement", "count"), [("self.printed.clear()", 1), ("self.printed.add(1)", 0)])
def test_a_new_step_must_not_erase_what_a_monitor_has_recorded(tmp_path, statement, count):
    step = f"    @action\n    def reset(self) -> None:\n        self.newest = 0\n        {statement}\n\n    def note"
    found = review(*models(tmp_path, PRINTER, edited(PRINTER, "    def note", step))).weakenings
    assert [each.text for each in found] == count * [
        "the new step printers.reset can take back what printed has recorded"
    ]


def test_a_waiver_in_the_model_counts_like_an_accepted_warning(tmp_path):
    candidate = edited(
        QUEUE, "@refines(Tally)", '@refines(Tally, unused=["count"])', "Mode.SHUT\n", "Mode.SHUT  # pragma: no cover\n"
    )
    assert [weakening.text for weakening in review(*models(tmp_path, QUEUE, candidate)).weakenings] == [
        "added count to unused of counts_pushes",
        "more lines have # pragma: no cover",
    ]


@thin(sample=2)
@pytest.mark.parametrize(
    ("changes", "step"),
    [
        (("            self.send(sender, Result(False))\n", ""), "brokers.on_pop"),
        (
            ("        self.pushed += 1\n", "        require(self.pushed == 0)\n        self.pushed += 1\n"),
            "brokers.on_push",
        ),
        (("self.broadcast(Push(), to=Broker)", "require(len(self.peers) > 7)"), "workers.push"),
        (("            self.mode = Mode.SHUT\n", ""), "brokers.on_pop"),
    ],
)
def test_a_step_after_which_the_properties_may_see_less_is_changed(tmp_path, changes, step):
    assert changed_steps(*models(tmp_path, QUEUE, edited(QUEUE, *changes))) == [f"changed the step {step}"]


@pytest.mark.parametrize(("is_exact", "expected"), [(True, "PROVED"), (False, "REFUTED")])
def test_a_fault_without_a_budget_counts_if_the_check_raises_that(tmp_path, is_exact, expected):
    faults = '    crashes: int = 0\n    faults = (Crash(times="crashes", stays_down=True),)\n    gap: int = 1'
    base = edited(LEVELS, "    gap: int = 1", faults, "PREDICATE", LOW.replace("LIMIT", "2"))
    candidate = edited(base, "in self.nodes)", "in self.nodes if not is_down(node))")
    assert names(answers(tmp_path, base, candidate, is_exact=is_exact)) == {"is_safe": expected}


def test_the_capacity_of_a_queue_limits_no_proof(tmp_path):
    test = "sum(1 for each in self.under_way(Submit)) <= LIMIT"
    base = edited(
        PRINTER, "Bag(copies=1)", "Fifo(capacity=1)", "not any(printer.has_re", f"{test} and not any(printer.has_re"
    )
    assert names(answers(tmp_path, base.replace("LIMIT", "1"), base.replace("LIMIT", "2"))) == {
        "prints_once": "REFUTED"
    }


def test_a_weaker_kind_of_consistency_is_no_rename(tmp_path):
    found = review(*models(tmp_path, CACHE, CACHE.replace("linearizable", "sequentially_consistent"))).weakenings
    assert [weakening.text for weakening in found] == ["removed property linearizable"]


GOAL = """
    def is_expected(self) -> bool:
        return WHEN

    @recovery_goal(when=is_expected, down=1)
    def all_rise(self) -> bool:
        return GOAL
"""
RISEN = "all(node.level > 0 or is_down(node) for node in self.nodes)"
SOME_DOWN = "any(is_down(node) for node in self.nodes)"


@pytest.mark.parametrize(
    ("when", "goal", "expected"),
    [
        (f"not {SOME_DOWN}", RISEN, "REFUTED"),
        ("True", f"{RISEN} or {SOME_DOWN}", "REFUTED"),
        ("True", "not any(node.level == 0 and not is_down(node) for node in self.nodes)", "PROVED"),
    ],
)
def test_a_goal_is_compared_with_processes_down_although_no_fault_keeps_one_down(tmp_path, when, goal, expected):
    source = LEVELS.replace("PREDICATE", "True") + GOAL
    base, candidate = edited(source, "WHEN", "True", "GOAL", RISEN), edited(source, "WHEN", when, "GOAL", goal)
    (decision,) = answers(tmp_path, base, candidate).values()
    assert decision.answer.name == expected
    assert any(line.startswith("  down: nodes[") for line in decision.lines) == (expected == "REFUTED")
