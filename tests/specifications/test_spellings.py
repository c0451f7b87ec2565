"""Rare spellings and types in a specification: each means what it does in CPython, or is rejected at its line."""

import textwrap

import pytest

from quorate.checker import check
from quorate.checker.frontend import compile_model
from quorate.checker.semantics import System
from quorate.models.language import ModelError
from quorate.models.language.decorators import Disabled
from quorate.models.language.refinement import refinements_of

from ..codegen.lower.harness import load
from ..support.reachability import reachable

HEAD = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

Small = Annotated[int, Range(0, 1)]
Wide = Annotated[int, Range(0, 2)]
Items = Annotated[list[Small], AtMost("most")]
"""

SPELLED = """
class Spec(Protocol):
    most: int = 2
    count: Small = shared(0)
    rows: Annotated[list[Items], AtMost(2)] = shared([[], [1]])
    spare: Items | None = shared([0])

    def flip(self) -> int:
        self.count = 1 - self.count
        return self.count

    def __flop(self) -> None:
        self.count = 1 - self.count

    def push(self, n: Small) -> None:
        self.rows[0].append(n)

    def flip_if(self, n: Small) -> int | None:
        if n:
            return self.flip()

    @action
    def go(self, n: Small) -> None:
{}

class Model(Protocol):
    most: int = 2
    count: Small = shared(0)

    @action
    def go(self) -> None:
        self.count = 1

    @refines(Spec)
    def is_spec(self, spec: Spec) -> None:
        spec.count, spec.rows, spec.spare = self.count, [[], [1]], [0]
"""

ACCEPTED = {
    "alias-after-helper": "self.push(n)\nrow = self.rows[0]\nself.count = len(row) % 2",
    "alias-before-helper": "row = self.rows[0]\nself.count = len(row) % 2\nself.push(n)",
    "annotated-alias": "row: list[Small] = self.rows[n]\nrow.append(n)",
    "named-alias": "if len(row := self.rows[n]) < 2:\n    row.append(n)",
    "captured-alias": "match self.spare:\n    case None:\n        pass\n    case row:\n        row.append(n)",
    "named-receiver": "(row := self.rows[0]).append(n)\nself.count = len(row) % 2",
    "augmented-effect": "self.count -= self.flip()\nself.count %= 2\nself.push(n)",
    "optional-list": "if self.spare is not None:\n    self.spare.append(n)",
    "private-helper": "self.__flop()",
    "implicit-none": "if self.flip_if(n) is None:\n    self.push(0)",
    "annotated-effect": "flipped: int = self.flip()\nself.rows[flipped].append(n)",
    "effect-in-dict": "pairs = {self.count: self.flip()}\nself.push(pairs.get(0, 0))",
    "nested-function": "def other(x: int) -> int:\n    return 1 - x\nself.push(other(n))",
}

REJECTED = {
    "unpacked-alias": "first, second = self.rows[0], self.rows[1]\nfirst.append(len(second) % 2)  # here",
    "chosen-alias": "row = self.rows[0] if n else self.rows[1]\nrow.append(0)  # here",
    "either-alias": "row = self.rows[0] or self.rows[1]\nrow.append(n)  # here",
    "display-of-aliases": "for row in [self.rows[0], self.rows[1]]:\n    row.append(n)  # here",
    "effect-in-chain": "require(0 <= n <= self.flip())  # here",
    "effect-in-comprehension": "self.count = max(self.flip() for _ in range(2))  # here",
    "state-as-value": "other = self  # here\nother.count = n",
}


def load_spelled(folder, body):
    return load(folder, HEAD + SPELLED.format(textwrap.indent(body, " " * 8)))


def fields_of(protocol):
    return protocol.count, protocol.rows, protocol.spare


@pytest.mark.parametrize("name", ACCEPTED)
def test_a_generated_function_does_what_the_method_does(name, tmp_path):
    module = load_spelled(tmp_path, ACCEPTED[name])
    system, step = System(module.Spec()), refinements_of(module.Model)["is_spec"].links.steps["go"]
    compile_model(module.Model)
    states = reachable(system)
    assert len(states) > 1
    for state in states:
        for n in (0, 1):
            model, unchanged, changed = (system.new_view().load(state) for _ in range(3))
            try:
                changed.go(n)
            except Disabled:
                expected = None
            else:
                expected = fields_of(changed)
            assert step.function(model, fields_of(model), n) == expected
            assert fields_of(model) == fields_of(unchanged)


@pytest.mark.parametrize("name", REJECTED)
def test_an_inexact_spelling_is_rejected_at_its_line(name, tmp_path):
    with pytest.raises(ModelError) as raised:
        compile_model(load_spelled(tmp_path, REJECTED[name]).Model)
    assert raised.value.place.source().endswith("# here")


TYPED = """
class Spec(Protocol):
    value: {narrow} = shared({default})

    @action
    def go(self, n: Wide) -> None:
        self.value = {value}

class Model(Protocol):
    most: int = 1
    value: {wide} = shared({default})

    @action
    def go(self, n: Annotated[int, Range(0, "most")]) -> None:
        self.value = {value}

    @refines(Spec)
    def is_spec(self, spec: Spec) -> None:
        spec.value = self.value
"""


@pytest.mark.parametrize(
    ("annotation", "default", "value"),
    [
        ("Small | None", "None", "n"),
        ("tuple[bool, Small]", "(False, 0)", "(True, n)"),
        ("tuple[bool, Small | None] | None", "None", "(True, n)"),
    ],
)
def test_a_part_outside_its_type_in_the_specification_is_a_violation(annotation, default, value, tmp_path):
    text = TYPED.format(narrow=annotation, wide=annotation.replace("Small", "Wide"), default=default, value=value)
    model = load(tmp_path, HEAD + text).Model
    assert check(model(), engine="reference", exactly=True)
    assert check(model(most=2), engine="reference", exactly=True).violation.name == "is_spec"
