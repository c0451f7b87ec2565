"""Second names for a specification's collection while a helper changes it, with CPython as the oracle."""

import textwrap
from itertools import product
from random import Random

import pytest

from quorate.checker import check
from quorate.checker.frontend import compile_model
from quorate.checker.semantics import System
from quorate.models.language import ModelError
from quorate.models.language.refinement import refinements_of

from ..codegen.lower.harness import load
from ..compare.pairs import edited
from ..support.history_sources import STORE, TWO_LISTS
from ..tiers import thin

SOURCE = """\
from __future__ import annotations
import copy
from typing import Annotated
from quorate.models.language import *

Row = Annotated[list[bool], AtMost(3)]

class Spec(Protocol):
    count: Annotated[int, Range(0, 9)] = shared(0)
    rows: Annotated[list[Row], AtMost(3)] = shared([[]])

    def first(self) -> list[bool]:
        return self.rows[0]

    def open(self) -> list[bool]:
        self.rows.append([])
        return self.rows[0]

    def double(self) -> None:
        self.rows.append(self.rows[0])

    def push(self) -> int:
        self.rows[0].append(True)
        return 1

    def push_indirectly(self) -> None:
        self.push()

    def push_and_measure(self, row: list[bool]) -> int:
        self.push()
        return len(row)

    def bump(self) -> int:
        self.count += 1
        return self.count

    def add_row(self) -> None:
        self.rows.append([])

    def rotate(self) -> None:
        row = self.rows.pop(0)
        row.append(True)
        self.rows.append(row)

    @action
    def go(self) -> None:
        require(not self.rows[0])
{}

class Model(Protocol):
    is_done: bool = shared(False)

    @action
    def go(self) -> None:
        self.is_done = True

    @refines(Spec)
    def is_spec(self, spec: Spec) -> None:
        spec.count = 0
        spec.rows = [[True]] if self.is_done else [[]]
"""

# The statements that make a second name, and an expression that reads it.
NAMES = {
    "variable": ("row = self.rows[0]", "len(row)"),
    "tuple": ("pair = (self.rows[0], 1)", "len(pair[0])"),
    "shallow-copy": ("old = self.rows.copy()", "len(old[0])"),
    "slice": ("old = self.rows[:1]", "len(old[0])"),
    "comprehension": ("old = [row for row in self.rows]", "len(old[0])"),
    "largest": ("row = max(self.rows)", "len(row)"),
    "result": ("row = self.first()", "len(row)"),
    "result-with-effect": ("row = self.open()", "len(row)"),
    "local-list": ("kept = [[False]]\nkept.append(self.rows[0])", "len(kept[1])"),
    "stored-local": ("row: list[bool] = []\nself.rows = [row]", "len(row)"),
    "repeated": ("self.rows = [[]] * 2", "len(self.rows[1])"),
    "repeated-by-helper": ("self.double()", "len(self.rows[1])"),
}
CHANGES = ["self.push()", "self.push_indirectly()", "self.rotate()", "self.add_row()\nself.rows[0].append(True)"]
STALE = {
    f"{name}-{number}": f"{before}\n{change}\nself.count = {read}"
    for (name, (before, read)), (number, change) in product(NAMES.items(), enumerate(CHANGES))
    if not (name.startswith("repeated") and "rotate" in change)  # the row that it reads is the one that has moved
}
STALE |= {
    "argument": "self.count = self.push_and_measure(self.first())",
    "loop": "for _ in self.rows:\n    if self.count < 2:\n        self.count += 1\n        self.add_row()",
    "plain-argument": "self.count = self.push_and_measure(self.rows[0])",
    "whole-field": "old = self.rows\nself.add_row()\nself.count = len(old)",
    "next-iteration": "row = self.rows[0]\nfor _ in range(2):\n    self.count = len(row)\n    self.push()",
    "capture": "match self.rows[0]:\n    case row:\n        self.push()\n        self.count = len(row)",
    "changed-later": "row = self.rows[0]\nself.add_row()\nrow.append(True)",
    "changed-operand": "self.rows[0].append(self.push() > 0)",
    "plain-operand": "pair = self.rows[0], self.push()\nself.count = len(pair[0])",
    "operand": "pair = self.open(), self.push()\nself.count = len(pair[0])",
}

EXACT = {f"{name}-before": f"{before}\nself.count = {read}\nself.push()" for name, (before, read) in NAMES.items()}
del EXACT["repeated-before"], EXACT["repeated-by-helper-before"]
EXACT |= {
    "outer-change": "old = self.rows.copy()\nself.add_row()\nself.count = len(old) + len(old[0])",
    "unchanged-row": "row = self.rows[0]\nself.add_row()\nself.count = len(row)",
    "deep-copy": "old = copy.deepcopy(self.rows)\nself.push()\nself.count = len(old[0])",
    "copied-row": "row = self.first().copy()\nself.push_indirectly()\nself.count = len(row)",
    "two-results": "self.count = self.push() + self.push()",
    "earlier-result": "self.count = self.bump() + self.push()",
    "earlier-call": "self.bump()\nself.rotate()",
    "removed-row": "self.rotate()\nself.rotate()\nself.count = len(self.rows[0])",
    "loop-over-copy": "for _ in self.rows.copy():\n    self.add_row()",
    "unused-result": "self.open()\nself.rows[0].append(True)",
}


def load_with(folder, body):
    return load(folder, SOURCE.format(textwrap.indent(body, " " * 8)))


def run_both(module):
    """Return the fields after the action in CPython, and after the function that is generated from it."""
    system = System(module.Spec())
    ((_, initial),) = system.initial()
    spec = system.new_view().load(initial.state)
    generated = refinements_of(module.Model)["is_spec"].links.steps["go"].function(spec, (0, [[]]))
    spec.go()
    return (spec.count, spec.rows), generated


@thin(sample=10)
@pytest.mark.parametrize("name", STALE)
def test_a_name_that_would_miss_the_change_is_rejected(name, tmp_path):
    module = load_with(tmp_path, STALE[name])
    in_python, generated = run_both(module)
    assert in_python != generated
    with pytest.raises(ModelError, match="in-place change of a shared") as raised:
        check(module.Model(), engine="reference", exactly=True)
    assert not any(mark in str(raised.value) for mark in ("\N{MIDDLE DOT}", "result."))


@thin(sample=8)
@pytest.mark.parametrize("name", EXACT)
def test_a_name_that_cannot_see_the_change_is_accepted(name, tmp_path):
    module = load_with(tmp_path, EXACT[name])
    in_python, generated = run_both(module)
    assert in_python == generated
    compile_model(module.Model)


OTHER_TYPES = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

Row = Annotated[list[bool], AtMost(1)]

@record
class Box:
    row: Row

class Spec(Protocol):
    is_seen: bool = shared(False)
    held: {annotation} = shared({default})

    def change(self) -> None:
        {change}

    @action
    def go(self) -> None:
        old = self.held
        {first}
        {second}

class Model(Protocol):
    is_done: bool = shared(False)

    @action
    def go(self) -> None:
        self.is_done = True

    @refines(Spec)
    def is_spec(self, spec: Spec) -> None:
        spec.is_seen = self.is_done
        spec.held = {default}
"""


@pytest.mark.parametrize(
    ("annotation", "default", "change", "read"),
    [
        ("set[bool]", "set()", "self.held.add(True)", "True in old"),
        ("dict[bool, bool]", "{}", "self.held[True] = True", "True in old"),
        ("Map[bool, bool]", "every(False)", "self.held[True] = True", "old[True]"),
        ("Map[bool, set[bool]]", "every(set())", "self.held[True].add(True)", "True in old[True]"),
        ("Row | None", "[]", "if self.held is not None: self.held.append(True)", "bool(old)"),
        ("tuple[Row, bool]", "([], False)", "self.held[0].append(True)", "bool(old[0])"),
        ("Box", "Box([])", "self.held.row.append(True)", "bool(old.row)"),
    ],
    ids=["set", "dict", "map", "map-of-sets", "optional", "tuple", "record"],
)
def test_a_second_name_of_any_type_can_be_read_only_before_the_change(annotation, default, change, read, tmp_path):
    def compile_with(first, second):
        source = OTHER_TYPES.format(annotation=annotation, default=default, change=change, first=first, second=second)
        compile_model(load(tmp_path, source).Model)

    compile_with(f"self.is_seen = {read}", "self.change()")
    with pytest.raises(ModelError, match="in-place change of a shared"):
        compile_with("self.change()", f"self.is_seen = {read}")


@thin("native")
@pytest.mark.parametrize("engine", ["reference", "native"])
def test_a_sequential_object_has_the_same_rule(engine, tmp_path):
    helper = "    def keep(self, value: Value) -> None:\n        self.new.append(value)\n\n    def get("
    stale = "pair = self.new, 0\n        self.keep(m.value)\n        self.old = pair[0].copy()"
    source = edited(STORE, *TWO_LISTS, "pass  # put", stale, "    def get(", helper)
    with pytest.raises(ModelError, match="in-place change of a shared"):
        check(load(tmp_path, source).Store(), engine=engine, exactly=True)


STATEMENTS = [
    *("row = self.rows[0]", "row = self.rows[-1]", "row = self.first()", "row = self.open()", "row = old[0]"),
    *("row = row.copy()", "old = self.rows.copy()", "old = self.rows", "old = [row]", "old = copy.deepcopy(self.rows)"),
    *("self.push()", "self.push_indirectly()", "self.add_row()", "self.rotate()", "self.double()", "self.bump()"),
    *("self.rows[0].append(False)", "row.append(False)", "self.rows.append(row)", "self.rows = old"),
    *("self.count += self.push_and_measure(row)", "self.count += len(row)", "self.count += len(old[0]) + len(old)"),
]


def draw_body(seed):
    random = Random(seed)
    lines = ["row: list[bool] = []", "old: list[list[bool]] = [[]]"]
    for statement in random.choices(STATEMENTS, k=3):
        header = random.choice(["", "", "", "if not self.count:\n    ", "for _ in range(2):\n    "])
        lines.append(header + statement)
    return "\n".join([*lines, random.choice(STATEMENTS[-3:])])


def is_accepted(module):
    try:
        compile_model(module.Model)
    except ModelError:
        return False
    return True


@thin("24")
@pytest.mark.parametrize("actions", [24, 60])
def test_a_random_action_is_rejected_or_exact(actions, tmp_path):
    accepted = differing = 0
    for seed in range(actions):
        module = load_with(tmp_path, draw_body(seed))
        in_python, generated = run_both(module)
        differing += in_python != generated
        if is_accepted(module):
            accepted += 1
            assert in_python == generated, draw_body(seed)
    assert accepted >= actions // 3
    assert differing >= actions // 12
