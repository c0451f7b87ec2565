"""A pass warns about a property if, and only if, the model never gets to the event that the property is about.

Each model is assembled from a kind of field, a form of property and a step, so the right answer is known.
"""

from itertools import product
from random import Random
from textwrap import dedent, indent
from typing import NamedTuple

from hypothesis import given
from hypothesis import strategies as st

from quorate.checker import check
from quorate.models.language.diagnostics import Code, select_warnings

from ..codegen.lower.harness import load
from ..examples import examples

MODEL = """\
from __future__ import annotations
from enum import Enum
from typing import Annotated, Literal
from quorate.models.language import *

Count = Annotated[int, Range(0, "top")]
Stage = Literal["idle", "busy", "done"]
DONE = "done"
FINAL = ("done",)
NAMES = dict(last="done")

class Phase(Enum):
    IDLE = 0
    BUSY = 1
    DONE = 2

@record
class Entry:
    stage: Stage
    count: Count

@message
class Ping:
    pass

class Node(Process):
    mark: {field.type} = durable({field.default})
    count: Count = durable(0)
    is_locked: bool = durable(False)
    has_pinged: bool = durable(False)

    @action
    def tick(self) -> None:
        require(self.count == 0)
        self.count += 1
        self.is_locked = True
        {field.other_change}

    def arrive(self) -> None:
        {field.event}

    def has_arrived(self) -> bool:
        return {own_test}

{step}

class Model(Protocol):
    nodes: Cluster[Node] = cluster(2)
    top: int = 2
    network = MessageSet()

{property}
"""


class Field(NamedTuple):
    """A field, the assignment that a property is about, and the `test` of `node` that is true after it."""

    type: str
    default: str
    event: str
    test: str
    other_change: str = "pass"
    """An assignment that changes the field without making the test true."""


def stage(test):
    return Field("Stage", '"idle"', 'self.mark = "done"', test, 'self.mark = "busy"')


FIELDS = [
    Field("bool", "False", "self.mark = True", "node.mark"),
    Field("bool", "True", "self.mark = False", "not node.mark"),
    Field("Count", "0", "self.mark = 1", "node.mark > 0"),
    Field("Count", "0", "self.mark = 2", "node.mark == 2"),
    Field("Count | None", "None", "self.mark = 0", "node.mark is not None"),
    Field("Ref[Node] | None", "None", "self.mark = self.id", "node.mark == node.id"),
    Field("set[Count]", "set()", "self.mark.add(1)", "1 in node.mark"),
    Field("set[Ref[Node]]", "set()", "self.mark |= self.members(Node)", "len(node.mark) >= 2"),
    Field("Annotated[list[Count], AtMost(2)]", "[]", "self.mark = [1]", "len(node.mark) > 0 and node.mark[-1] == 1"),
    Field("Map[Count, bool]", "every(False)", "self.mark[1] = True", "any(node.mark.values())"),
    Field("dict[Count, bool]", "{}", "self.mark[1] = True", "node.mark.get(1, False)"),
    stage('node.mark == "done"'),
    stage("node.mark == DONE"),
    stage("node.mark in FINAL"),
    stage('node.mark in {"done"}'),
    stage('node.mark == NAMES["last"]'),
    stage('not node.mark != "done"'),
    stage('node.mark not in ("idle", "busy")'),
    stage('node.mark != "idle" and node.mark != "busy"'),
    Field("Phase", "Phase.IDLE", "self.mark = Phase.DONE", "node.mark is Phase.DONE", "self.mark = Phase.BUSY"),
    Field("Phase", "Phase.IDLE", "self.mark = Phase.DONE", "node.mark.value == 2", "self.mark = Phase.BUSY"),
    Field("Stage | None", "None", 'self.mark = "done"', 'node.mark == "done"', 'self.mark = "busy"'),
    Field("set[Stage]", "set()", 'self.mark.add("done")', '"done" in node.mark', 'self.mark.add("busy")'),
    Field(
        "Map[Count, Stage]",
        'every("idle")',
        'self.mark[1] = "done"',
        '"done" in node.mark.values()',
        'self.mark[0] = "busy"',
    ),
    Field(
        "Entry",
        'Entry("idle", 0)',
        'self.mark = Entry("done", 1)',
        'node.mark.stage == "done"',
        'self.mark = Entry("busy", 1)',
    ),
]

VALUES = [
    Field("Count", "0", "self.mark = 2", "node.mark == 2", "self.mark = 1"),
    Field("set[Count]", "set()", "self.mark.add(2)", "2 in node.mark", "self.mark.add(1)"),
    Field("Map[Count, bool]", "every(False)", "self.mark[1] = True", "node.mark[1]", "self.mark[0] = True"),
    Field(
        "Entry",
        'Entry("idle", 0)',
        "self.mark = Entry(self.mark.stage, 2)",
        "node.mark.count == 2",
        'self.mark = Entry("busy", 1)',
    ),
]
"""Events that are no case of an enum, in a field that changes anyway. Only their line shows that they are missing."""

PROPERTIES = [
    """
    @invariant
    def is_safe(self) -> bool:
        return all(node.is_locked for node in self.nodes if {test})
    """,
    """
    @invariant
    def is_safe(self) -> bool:
        return not any(({test}) and not node.is_locked for node in self.nodes)
    """,
    """
    @invariant
    def is_safe(self) -> bool:
        for node in self.nodes:
            if not ({test}):
                continue
            if not node.is_locked:
                return False
        return True
    """,
    """
    @invariant
    def is_safe(self) -> bool:
        return all(node.is_locked or not node.has_arrived() for node in self.nodes)
    """,
    """
    @invariant
    def is_safe(self) -> bool:
        arrived = [node for node in self.nodes if {test}]
        return all(one.is_locked == other.is_locked for one in arrived for other in arrived)
    """,
    """
    @step_invariant
    def is_safe(self, after: Model) -> bool:
        return all(after.nodes[node.id].is_locked for node in self.nodes if {test})
    """,
]
"""Properties that hold, and can fail only after the event."""

STEPS = [
    """
    @action
    def finish(self) -> None:
        require({condition})
        self.arrive()
    """,
    """
    @action
    def finish(self) -> None:
        if {condition}:
            self.arrive()
    """,
    """
    @action
    def ping(self) -> None:
        require(not self.has_pinged)
        self.has_pinged = True
        if {condition}:
            self.broadcast(Ping())

    @receive
    def on_ping(self, m: Ping) -> None:
        if self.is_locked:
            self.arrive()
    """,
]
"""Steps that bring the event about if the condition is ever true."""


def assemble(field, declared, step, *, is_live):
    condition = "self.count > 0" if is_live else "self.count > 1"
    return MODEL.format(
        field=field,
        own_test=field.test.replace("node.", "self."),
        step=indent(dedent(step), "    ").format(condition=condition),
        property=indent(dedent(declared), "    ").format(test=field.test),
    )


def warnings_of(source, folder):
    result = check(load(folder, source).Model(), exactly=True, engine="reference")
    assert result, source
    return select_warnings(result.warnings, Code.VACUOUS_PROPERTY, Code.UNTAKEN_LINE)


@given(st.sampled_from(FIELDS), st.sampled_from(PROPERTIES), st.sampled_from(STEPS))
@examples(200)
def test_only_an_event_that_never_happens_gets_a_warning(tmp_path_factory, field, declared, step):
    folder = tmp_path_factory.mktemp("vacuity")
    live, dead = (assemble(field, declared, step, is_live=each) for each in (True, False))
    assert warnings_of(live, folder) == [], live
    warnings = warnings_of(dead, folder)
    assert len(warnings) == 1, dead
    assert warnings[0].startswith("is_safe is vacuous: it can fail only after mark "), dead


@given(st.sampled_from(VALUES), st.sampled_from(PROPERTIES), st.sampled_from(STEPS))
@examples(30)
def test_only_a_line_that_never_runs_gets_a_warning(tmp_path_factory, field, declared, step):
    folder = tmp_path_factory.mktemp("vacuity")
    live, dead = (assemble(field, declared, step, is_live=each) for each in (True, False))
    assert warnings_of(live, folder) == [], live
    warnings = warnings_of(dead, folder)
    if step is STEPS[1]:  # in the others, a whole step is never taken, which has its own warning
        assert len(warnings) == 1, dead
        doubt = "is_safe may be vacuous: " if field.other_change == "pass" else ""
        assert warnings[0].startswith(f"{doubt}no run got to `{field.event}`"), dead


EDITED = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

Level = Annotated[int, Range({lowest}, 40)]

class Model(Protocol):
    first: Level = shared(40)
    second: Level = shared(40)
    third: Level = shared(40)

    @action
    def lower(self) -> None:
        self.first, self.second, self.third = {stored}, {stored}, {stored}

    def forbidden(self) -> tuple[int, int, int]:
        return ({first}, 17, 23)

    @invariant
    def is_safe(self) -> bool:
        return (self.first, self.second, self.third) != self.forbidden()
"""


def test_an_edit_gets_no_stale_answer_on_whether_a_property_can_fail(tmp_path, monkeypatch):
    monkeypatch.setenv("QUORATE_CACHE_DIR", str(tmp_path / "cache"))
    edits = list(product((4, 6, 8), (5, 7), (38, 39)))
    Random(0).shuffle(edits)
    for lowest, first, stored in edits:
        source = EDITED.format(lowest=lowest, first=first, stored=stored)
        is_tautology = any("cannot fail in any state" in warning for warning in warnings_of(source, tmp_path))
        assert is_tautology == (first < lowest), source
    # One for each type and property, whatever the step stores.
    assert len(list((tmp_path / "cache").glob("*-tautology.*"))) == 6


QUEUED = """\
from __future__ import annotations
from quorate.models.language import *

@message
class Ping:
    is_first: bool

class Node(Process):
    has_sent: bool = durable(False)

    @action
    def send_ping(self) -> None:
        require(not self.has_sent)
        self.has_sent = True
        self.broadcast(Ping(True))

    @receive
    def on_ping(self, m: Ping) -> None:
        pass

class Model(Protocol):
    nodes: Cluster[Node] = cluster(2)
    network = Fifo(capacity=1)

    @invariant
    def other(self) -> bool:
        return all(each.message.is_first for each in self.under_way(Ping{skip}))

    @invariant
    def safe(self) -> bool:
        pings = self.under_way(Ping)
        return all(a.message == b.message or a.sender != b.sender or a.to != b.to for a in pings for b in pings)
"""


def test_another_property_can_change_the_answer_for_one_that_reads_the_network(tmp_path, monkeypatch):
    monkeypatch.setenv("QUORATE_CACHE_DIR", str(tmp_path / "cache"))
    for skip in (", skip=1", "", ", skip=1"):
        warnings = warnings_of(QUEUED.format(skip=skip), tmp_path)
        assert any("safe is vacuous" in warning for warning in warnings) == bool(skip)
