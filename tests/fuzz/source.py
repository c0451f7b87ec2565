"""The fixed parts of a generated model, the spelling of types, and the context of a hole."""

import re
from dataclasses import dataclass, field, replace
from textwrap import indent

from .grammar import MUTABLE

INT, BOOL, REF, NONE, STMT = ("int",), ("bool",), ("ref",), ("none",), ("stmt",)

HEADER = """\
from __future__ import annotations
from collections import Counter, deque
from copy import deepcopy
from dataclasses import dataclass, replace
from enum import Enum, IntEnum
from itertools import combinations, pairwise, permutations
from operator import attrgetter, itemgetter
from typing import Annotated, ClassVar, Literal, NamedTuple, NewType
from quorate.models.language import *
LIMIT, EVEN, STEPS, WEIGHTS = 2, {0, 2}, [1, 0], {0: 2, 2: 1}
Term = NewType("Term", int)
Small = Annotated[int, Range(0, 2)]
Signed = Annotated[int, Range(-2, 3)]
Bounded = Annotated[int, Range(0, "top")]
Wide = Annotated[int, Range(-9, 20)]
class Role(Enum):
    A = 1
    B = 2
    C = 3
class Phase(IntEnum):
    MID = 1
    LOW = 0
    TOP = 2
Word = Literal["yes", "no", "maybe"]
class Ballot(NamedTuple):
    number: Small
    phase: Phase
FIRST = Ballot(0, Phase.MID)
@dataclass(frozen=True, order=True)
class Entry:
    term: Small
    done: bool
    @property
    def weight(self) -> int:
        return self.term + int(self.done)
    def size(self, n: int) -> int:
        return n + self.weight
@record
class Vote:
    term: Small
    role: Role | None = None
    MOST: ClassVar[int] = 2
    def size(self, n: int) -> int:
        return n - self.term
"""

# The annotation and a default value of each type.
SPELLINGS = {
    "none": ("None", "None"),
    "int": ("int", "0"),
    "bool": ("bool", "False"),
    "role": ("Role", "Role.A"),
    "symbol": ("Value", None),
    "ref": ("Ref[Node]", None),
    "entry": ("Entry", "Entry(0, False)"),
    "vote": ("Vote", "Vote(0)"),
    "union": ("Entry | Vote", "Vote(0)"),
    "phase": ("Phase", "Phase.LOW"),
    "word": ("Word", '"no"'),
    "ballot": ("Ballot", "FIRST"),
    "list": ("list[{0}]", "[]"),
    "mset": ("set[{0}]", "set()"),
    "mdict": ("dict[{0}, {1}]", "dict()"),
    "opt": ("{0} | None", "None"),
    "pair": ("tuple[{0}, {1}]", "({0}, {1})"),
    "seq": ("tuple[{0}, ...]", "()"),
    "set": ("frozenset[{0}]", "frozenset()"),
    "map": ("Map[{0}, {1}]", "every({1})"),
}
# The process classes form a diamond, listed here against the method resolution order.
BASES = {"Base": "Process", "Right": "Base", "Left": "Base", "Node": "Left, Right"}
BUILTIN = re.compile(r"(?<![\w.])(zip|enumerate|reversed|sorted|range|tuple|frozenset|len|max|any|isinstance)\(")


def annotate(type_, ints="int", length=None):
    """Return the annotation of a type, which is a finite domain if `ints` names a range and `length` is given."""
    head, *parts = type_
    if head == "int":
        return ints
    if head in ("set", "mset") and parts[0][0] == "pair" and length:
        ints = "Signed"
    spelled = [annotate(part, ints, length) for part in parts]
    if head in ("map", "mdict") and length:
        spelled[0] = annotate(parts[0], "Bounded" if (head, ints) == ("mdict", "Bounded") else "Small")
    text = SPELLINGS[head][0].format(*spelled)
    return f"Annotated[{text}, AtMost({length})]" if head in ("seq", "list") and length else text


def default(type_):
    """Return the source of a default for a field of this type, or None if it cannot have one."""
    head, *parts = type_
    values = [default(part) if part[0] != "map" else None for part in parts]
    text = SPELLINGS[head][1]
    if text is None or any(value is None and f"{{{i}}}" in text for i, value in enumerate(values)):
        return None
    return text.format(*values)


def optional(type_):
    return type_ if type_[0] == "opt" else ("opt", type_)


def is_mutable(type_):
    return type_[0] in (*MUTABLE, "map") or any(map(is_mutable, type_[1:]))


def suite(header, *lines):
    return header + ":\n" + indent("\n".join(lines) or "pass", "    ")


class NotApplicableError(Exception):
    """A rule cannot be used in this scope."""


@dataclass
class Scope:
    """The context of a hole. `process` is the name of the process, or None in a plain function."""

    process: str | None = "self"
    names: dict = field(default_factory=dict)
    depth: int = 2
    effects: bool = True
    returns: tuple = NONE
    in_loop: bool = False
    assigns: bool = True
    nesting: int = 0
    header: str = ""

    def child(self, **changes):
        return replace(self, names=dict(self.names), **changes)
