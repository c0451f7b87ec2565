"""An edited step must be proved to do what it did, apart from new fields, messages and arguments."""

import pytest

from quorate.checker.workflows.compare.implication import step_proofs

from ..compare.pairs import changed_steps, edited, review, weakenings, weaker
from ..compare.sources import CACHE, PRINTER, QUEUE
from ..fuzz.verdicts.edits import judge_edits
from ..support.edited_models import models
from ..tiers import thin

RELAY = """\
from __future__ import annotations
from typing import Annotated, NamedTuple
from quorate.models.language import *

Count = Annotated[int, Range(0, "top")]

class Stamp(NamedTuple):
    first: Count
    second: Count

@message
class Ping:
    count: Count
    limit: Count

@message
class Pong:
    pass

class Node(Process):
    needed: int = parameter("needed")
    count: Count = durable(0)
    cached: Count = volatile(0)
    is_late: bool = durable(False)

    @action
    def tick(self, by: Annotated[int, Range(1, 2)]) -> None:
        require(self.count + by >= self.needed)
        self.count += by
        self.broadcast(Ping(self.count, self.cached))

    @receive
    def on_ping(self, m: Ping, sender: Ref[Node]) -> None:
        self.cached = m.count
        self.is_late = Stamp(first=m.count, second=m.limit) > Stamp(first=1, second=0)
        self.send(sender, Pong())

    @receive
    def on_pong(self, m: Pong) -> None:
        self.count = self.cached
        self.broadcast(Ping(0, 0))
        sync(self)
        self.is_late = True
        self.broadcast(Ping(1, 1))

    @action
    @failure
    def forget(self) -> None:
        self.count = 0

class Model(Protocol):
    nodes: Cluster[Node] = cluster(2)
    top: int = 2
    needed: int = derived("nodes // 2")
    network = Bag(copies=2)
    faults = (Crash(times=1),)

    @invariant
    def is_safe(self) -> bool:
        return all(node.count != 99 for node in self.nodes)
"""

GUARD = "        require(self.count + by >= self.needed)\n"
ADD = "        self.count += by\n"
PING = "        self.broadcast(Ping(self.count, self.cached))\n"
PONG = "        self.send(sender, Pong())\n"
SYNC = "        sync(self)\n"
LATE = "        self.is_late = True\n"
BEFORE_FORGET = "    @action\n    @failure"
NOTE = (
    *("class Node", "@message\nclass Note:\n    pass\n\nclass Node"),
    *(BEFORE_FORGET, f"    @receive\n    def on_note(self, m: Note) -> None:\n        pass\n\n{BEFORE_FORGET}"),
)
SENDS_NOTE = *NOTE, PONG, f"{PONG}        self.send(sender, Note())\n"
FIFO = "Bag(copies=2)", "Fifo(capacity=2)"
INITIAL = "    @invariant", "    @initial\n    def start(self, late: bool) -> None:\n        BODY\n\n    @invariant"
SOME_LATE = "for node in self.nodes:\n            node.is_late = late"


def with_field(declaration):
    return "    is_late: bool", f"    {declaration}\n    is_late: bool"


def with_restart(body):
    return BEFORE_FORGET, f"    @restart\n    def reboot(self) -> None:\n        {body}\n\n{BEFORE_FORGET}"


def compare(folder, changes, setting=()):
    base = edited(RELAY, *setting)
    return models(folder, base, edited(base, *changes))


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


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        (
            ("@message\nclass Pong", "@message(signed=True)\nclass Pong"),
            "Pong is now signed, so it can no longer be forged",
        ),
        ((GUARD, ""), None),
    ],
)
def test_a_message_that_can_no_longer_be_forged_is_a_weakening(tmp_path, changes, expected):
    setting = (
        "Crash(times=1)",
        "Byzantine(at_most=1)",
        "Bag(copies=2)",
        "MessageSet()",
        PONG,
        "        self.broadcast(Pong())\n",
    )
    assert weakenings(*compare(tmp_path, changes, setting)) == ([expected] if expected else [])


def test_a_message_that_is_no_longer_signed_is_a_weakening_if_it_is_heard(tmp_path):
    setting = "@message\nclass Pong", "@message(signed=True)\nclass Pong", "Bag(copies=2)", "MessageSet()"
    setting += GUARD, f"{GUARD}        require(len(heard(self, Pong())) > 0)\n", SYNC, ""
    assert weaker(*compare(tmp_path, ("@message(signed=True)", "@message"), setting)) == [
        "Pong is no longer signed, so a process hears only what was sent to it"
    ]


@pytest.mark.parametrize(
    ("kind", "narrower"), [("bool | None", "bool"), ("Annotated[int, Range(0, 1)]", "Annotated[int, Range(1, 1)]")]
)
def test_a_narrower_message_counts_if_it_can_be_forged(tmp_path, kind, narrower):
    value = "True" if "bool" in kind else "1"
    setting = "class Pong:\n    pass", f"class Pong:\n    flag: {kind}", "Pong()", f"Pong({value})", SYNC, ""
    assert weakenings(*compare(tmp_path, (kind, narrower), setting)) == []
    forged = *setting, "Crash(times=1)", "Byzantine(at_most=1)", "Bag(copies=2)", "MessageSet()"
    (found,) = weaker(*compare(tmp_path, (kind, narrower), forged))
    assert "of Pong.flag" in found


NO_LATE = "node.count != 99 for node in self.nodes)"


@pytest.mark.parametrize(
    ("setting", "count"),
    [
        ((NO_LATE, f"{NO_LATE} and all(each.sender != each.to for each in self.sent(Pong))"), 0),
        ((NO_LATE, f"{NO_LATE} and len(self.sent(Pong)) < 9"), 1),
        (
            (
                "    is_late: bool",
                "    seen: frozenset[Pong] = durable(frozenset())\n    is_late: bool",
                LATE,
                "        self.seen |= {m}\n",
            ),
            1,
        ),
        (("copies=2", "copies=2, capacity=3"), 1),
    ],
    ids=["quantified", "counted", "in a set", "merged"],
)
def test_a_new_field_of_a_message_counts_where_equal_messages_matter(tmp_path, setting, count):
    changes = "class Pong:\n    pass", "class Pong:\n    flag: bool", "Pong()", "Pong(self.is_late)"
    assert weakenings(*compare(tmp_path, changes, setting)) == count * ["changed the step nodes.on_ping"]


def test_a_new_field_may_tell_two_copies_apart(tmp_path):
    twice = "        self.send(sender, Pong(True))\n        self.send(sender, Pong(False))\n"
    changes = "class Pong:\n    pass", "class Pong:\n    is_first: bool", PONG + PONG, twice
    assert weakenings(*compare(tmp_path, changes, (PONG, PONG + PONG))) == []


@pytest.mark.parametrize(
    ("old", "new", "claim", "count"),
    [
        ("Fifo(capacity=2)", "Bag(capacity=2)", "", 1),
        ("Fifo(capacity=2)", "Bag(copies=1)", "", 1),
        ("Fifo(capacity=2)", "Bag()", "", 0),
        ("Bag()", "MessageSet()", "", 0),
        ("Bag()", "MessageSet()", " and len(self.under_way(Pong)) < 9", 1),
    ],
)
def test_another_kind_of_network_must_have_the_runs_of_the_base(tmp_path, old, new, claim, count):
    found = weaker(*compare(tmp_path, (old, new), ("Bag(copies=2)", old, NO_LATE, NO_LATE + claim)))
    assert [text.partition(" from")[0] for text in found] == count * ["changed the network"]


def test_a_loop_assigns_its_variable(tmp_path):
    loop = "        for each in range(2):\n            self.cached = 0\n"
    pair = compare(tmp_path, ("for each in", "for by in"), (ADD, loop + ADD))
    assert changed_steps(*pair) == ["changed the step nodes.tick"]


def test_an_assertion_that_only_a_return_bypasses_is_no_change_of_the_protocol(tmp_path):
    setting = PONG, f"{PONG}        assert m.count != 2\n        self.count = self.count\n"
    pair = compare(
        tmp_path, ("        assert", "        if m.count == 2:\n            return\n        assert"), setting
    )
    assert weaker(*pair) == ["changed what the step nodes.on_ping asserts or records"]


def test_a_sync_point_does_not_go_under_cover_of_another_edit(tmp_path):
    pair = compare(tmp_path, (LATE + SYNC, "        self.is_late = False\n"), (LATE, LATE + SYNC))
    (found,) = review(*pair).weakenings
    assert not found.is_step
    assert "it has 1 sync point instead of 2" in found.summary


def test_an_entry_covers_the_declarations_of_new_fields(tmp_path):
    guard = GUARD, f"{GUARD}        require(self.is_on)\n"
    first, second = (
        review(*compare(tmp_path, (*with_field(f"is_on: bool = durable({value})"), *guard))).weakenings[0]
        for value in (True, False)
    )
    assert first.text == second.text
    assert first.content != second.content


OTHERS = (
    "class Model",
    "class Other(Process):\n    pass\n\nclass Model",
    "    top: int",
    "    others: Cluster[Other] = cluster(1)\n    top: int",
)


def test_a_removed_cluster_is_a_weakening(tmp_path):
    assert weaker(*reversed(compare(tmp_path, OTHERS))) == ["removed the cluster others"]


def test_a_new_cluster_can_change_what_a_property_ranges_over(tmp_path):
    setting = NO_LATE, f"{NO_LATE} or len(self.domain(Process)) > 2"
    assert weaker(*compare(tmp_path, OTHERS, setting)) == ["changed property is_safe"]


QUORUM = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

class Model(Protocol):
    need: int = 2
    count: Annotated[int, Range(0, "need")] = shared(0)
    is_decided: bool = shared(False)

    @action
    def vote(self) -> None:
        require(self.count < self.need)
        self.count += 1
        self.is_decided = DECIDED

    @invariant
    def is_safe(self) -> bool:
        return self.count > 0 or not self.is_decided
"""


@pytest.mark.parametrize(("decided", "count"), [("self.count == self.need", 1), ("True", 0)])
def test_a_higher_bound_covers_a_lower_one_only_if_it_just_prunes(tmp_path, decided, count):
    base = edited(QUORUM, "DECIDED", decided)
    assert len(weakenings(*models(tmp_path, base, edited(base, "int = 2", "int = 3")), is_exact=True)) == count


LEVELS = """\
from __future__ import annotations
from enum import IntEnum
from quorate.models.language import *

class Level(IntEnum):
    LOW = 0
    MID = 1
    HIGH = 2

class Model(Protocol):
    level: Level = shared(Level.LOW)
    is_done: bool = shared(False)

    @action
    def choose(self, level: Level, votes: Map[Level, bool]) -> None:
        require(len(votes) == 3)
        self.level = level

    @action
    def finish(self) -> None:
        require(self.level > Level.MID)
        self.is_done = True

    @invariant
    def is_safe(self) -> bool:
        return self.level >= Level.LOW
"""


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("MID = 1", "MID = 3", "changed Level.MID from 1 to 3"),
        ("    HIGH = 2\n", "    HIGH = 2\n    TOP = 3\n", "raised the number of keys of votes in choose from 3 to 4"),
    ],
)
def test_an_enum_can_change_what_the_same_code_means(tmp_path, old, new, expected):
    assert expected in weaker(*models(tmp_path, LEVELS, edited(LEVELS, old, new)))


def test_the_entry_for_an_initial_state_has_its_shared_fields(tmp_path):
    first, second = (
        review(*models(tmp_path, LEVELS, edited(LEVELS, "shared(Level.LOW)", f"shared(Level.{name})"))).weakenings[0]
        for name in ("MID", "HIGH")
    )
    assert (first.text, first.is_step) == (second.text, False)
    assert first.content != second.content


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
