"""Random specifications in everyday Python, for the tests of the lowering."""

import importlib.util
import sys
from random import Random

HEADER = """\
from __future__ import annotations

from typing import Annotated, Literal

from quorate.models.language import *

__all__ = ["helper", "size", "other", "bump", "claim", "take", "LIMIT"]  # the actions may not use them

Small = Annotated[int, Range(0, 2)]
Key = Literal["a", "b"]


def put_first(items: list[Small], item: Small) -> None:
    items.insert(0, item)


def is_open(spec: Base) -> bool:
    return spec.count < spec.most


class Base(Protocol):
    most: int = 2
    LIMIT = 1

    count: Annotated[int, Range(0, "most")] = shared(0)
    holder: Key | None = shared(None)
    items: Annotated[list[Small], AtMost("most")] = shared([])
    groups: Map[Key, set[bool]] = shared(every(set()))
    marks: Map[Key, bool] = shared(every(False))

    @property
    def size(self) -> int:
        return len(self.items)

    @staticmethod
    def other(key: Key) -> Key:
        return "b" if key == "a" else "a"

    def bump(self) -> int:
        self.count = (self.count + 1) % 3
        return self.count

    def claim(self, key: Key) -> bool:
        if self.holder is not None:
            return False
        self.holder = key
        return True

    def take(self) -> Small:
        require(self.items)
        return self.items.pop(0)
"""

NUMBERS = ["self.count", "self.size", "self.LIMIT", "n", "len(self.groups[k])", "self.most"]
NUMBERS_WITH_EFFECTS = ["self.bump()", "self.take()", "super().bump()", "len(self.groups[present(self.holder)])"]
TESTS = ["self.marks[k]", "self.holder == k", "is_open(self)", "n in self.items", "any(self.marks.values())"]


class Writer:
    def __init__(self, seed):
        self._random = Random(seed)
        self._helpers = []

    def _pick(self, *choices):
        choice = self._random.choice(choices)
        return choice() if callable(choice) else choice

    def number(self, depth=2):
        if not depth:
            return self._pick(*NUMBERS, *NUMBERS_WITH_EFFECTS, *self._helpers)
        return self._pick(
            lambda: self.number(0),
            lambda: f"({self.number(depth - 1)} + 2 * {self.number(depth - 1)}) % 3",
            lambda: f"({self.number(depth - 1)} if {self.test(depth - 1)} else {self.number(depth - 1)})",
        )

    def test(self, depth=2):
        if not depth:
            return self._pick(*TESTS, "self.claim(k)", "self.claim(key=self.other(k))")
        return self._pick(
            lambda: self.test(0),
            lambda: f"not {self.test(depth - 1)}",
            lambda: f"{self.number(depth - 1)} <= {self.number(depth - 1)}",
            lambda: f"({self.test(depth - 1)} {self._pick('and', 'or')} {self.test(depth - 1)})",
        )

    def statement(self, depth, ending):
        simple = [
            lambda: [f"require({self.test()})"],
            lambda: [f"self.count = {self.number()}"],
            lambda: [f"self.count -= {self.number(1)}", "self.count %= 3"],
            lambda: [f"self.marks[k] = bool({self.test()})"],
            lambda: [f"self.marks |= {{k: {self._pick(*TESTS)}}}"],
            lambda: [f"self.items.append({self._pick(*NUMBERS)} % 3)"],
            lambda: [f"self.groups[k].add({self._pick(*TESTS)})"],
            ["self.holder, self.count = None, n"],
            ["self.marks = every(False)"],
            ["self.marks[self.other(k)] = self.marks[k]"],
            ["group = self.groups[k]", "group.discard(True)"],
            ["for each in self.groups.values():", "    each.clear()"],
            ["put_first(self.items, n)"],
            ["self.items = self.items[1:]"],
            ["self.bump()"],
            ["while self.bump() > 1:", "    self.holder = None"],
        ]
        nested = [
            lambda: [f"if {self.test()}:", *self.block(depth - 1, ending), "else:", *self.block(depth - 1, ending)],
            lambda: [f"if {self.test()}:", *self.block(depth - 1, ending), f"    {ending()}"],
            lambda: ["for _ in range(n):", *self.block(depth - 1, ending)],
            lambda: [f"match {self.number(1)}:", "    case 1:", *(f"    {line}" for line in self.block(0, ending))],
        ]
        return self._pick(*simple, *(nested * 2 if depth else ()))

    def block(self, depth, ending):
        statements = [self.statement(depth, ending) for _ in range(self._random.randint(1, 2))]
        return [f"    {line}" for statement in statements for line in statement]

    def action(self, name):
        body = self.block(1, lambda: "return")
        return ["@action", f"def {name}(self, k: Key, n: Small) -> None:", *body, ""]

    def helper(self, name):
        def ending():
            return f"return {self.number(1)}"

        lines = [f"def {name}(self, k: Key, n: Small) -> int:", *self.block(1, ending), f"    {ending()}", ""]
        self._helpers.append(f"self.{name}(k, n)")
        return lines


MAPPING = [
    "@refines(Spec)",
    "def is_spec(self, spec: Spec) -> None:",
    "    spec.count, spec.holder = self.count, self.holder",
    "    spec.items = self.items",
    "    spec.groups = self.groups",
    "    for key in self.domain(Key):",
    "        spec.marks[key] = self.marks[key]",
]


def write_source(seed):
    """Return a module with a `Spec`, and a model `Same` and a model `Other` that are mapped to it field by field."""
    writer = Writer(seed)
    override = ["def bump(self) -> int:", "    self.marks['a'] = True", "    return super().bump()", ""]
    classes = {
        "Spec(Base)": [*override, *writer.helper("helper"), *writer.action("first"), *writer.action("second")],
        "Same(Spec)": MAPPING,
        "Other(Same)": writer.action("second"),
    }
    bodies = (f"class {name}:\n" + "".join(f"    {line}\n" for line in lines) for name, lines in classes.items())
    return "\n\n".join([HEADER, *bodies])


def load_source(source, path):
    """Save a module in a file, and import it."""
    path.write_text(source)
    spec = importlib.util.spec_from_file_location(f"{path.parent.name}_{path.stem}", path)
    sys.modules[spec.name] = module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module
