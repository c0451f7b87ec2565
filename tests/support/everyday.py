"""The model around a case of `frontend/everyday.txt`."""

import re
import textwrap

TEMPLATE = """\
from __future__ import annotations
import copy
from dataclasses import dataclass, field
from enum import IntEnum
from typing import Annotated, Literal, NamedTuple
from quorate.models.language import *
Small = Annotated[int, Range(0, 2)]
Wide = Annotated[int, Range(-9, 20)]
class Phase(IntEnum):
    IDLE, PREPARE, COMMIT = 1, 2, 4
class Ballot(NamedTuple):
    number: Small
    node: Small
@dataclass(frozen=True, order=True)
class Entry:
    term: Small
    done: bool = False
    def next_term(self, by: int = 1) -> int:
        return self.term + by
    @property
    def weight(self) -> int:
        return 2 if self.done else 1
    @staticmethod
    def zero() -> Entry:
        return Entry(0)
@dataclass(frozen=True)
class Box:
    items: Annotated[list[Small], AtMost(2)] = field(default_factory=list)
@message
class Ping:
    n: Small
    def size(self) -> int:
        return 1
@message
class Pong:
    n: Small
    ok: bool
    def size(self) -> int:
        return 2 + self.n
<module>
class Node(Process):
    <fields>
    @action
    def step(self) -> None:
        <step>
    <process>
class Model(Protocol):
    nodes: Cluster[Node] = cluster(2)
    top: int = 3
    network = Bag(copies=1)
    <protocol>
"""

FIELDS = {
    "flag": "bool = durable(False)",
    "small": "Small = durable(0)",
    "signed": "Annotated[int, Range(-2, 3)] = durable(0)",
    "maybe": "Small | None = durable(None)",
    "seq": "Annotated[tuple[Small, ...], AtMost(3)] = durable(())",
    "log": 'Annotated[list[Small], AtMost("top")] = durable([1])',
    "maybe_list": 'Annotated[list[Small], AtMost("top")] | None = durable(None)',
    "rows": 'Annotated[list[Annotated[list[Small], AtMost("top")]], AtMost(2)] = durable([[], [1]])',
    "seen": "set[Small] = durable({1})",
    "voters": "set[Ref[Node]] = durable(set())",
    "acks": "dict[Small, Small] = durable({1: 2})",
    "terms": 'dict[Annotated[int, Range(0, "top")], bool] = durable({})',
    "groups": "dict[Small, set[bool]] = durable({0: set()})",
    "nested": "dict[bool, dict[Small, Small]] = durable({True: {0: 1}})",
    "hints": "dict[bool, Small | None] = durable({True: None})",
    "progress": "dict[Ref[Node], Small] = durable({})",
    "table": "Map[Small, Wide] = durable(every(0))",
    "per_flag": "Map[bool, set[Small]] = durable(every(set()))",
    "phase": "Phase = durable(Phase.IDLE)",
    "role": 'Literal["follower", "candidate", "leader"] = durable("follower")',
    "bit": "Literal[0, 1] = durable(0)",
    "entry": "Entry = durable(Entry(0))",
    "box": "Box = durable(Box())",
    "ballot": "Ballot = durable(Ballot(0, 0))",
    "ballots": "set[Ballot] = durable(set())",
    "last": "Ping | Pong | None = durable(None)",
    "out": "Wide | None = durable(None)",
    "out_list": "Annotated[list[Wide], AtMost(6)] = durable([])",
}


def source_of(case):
    step, *rest = re.split(r"^--- (.*)\n", case, flags=re.M)
    sections = {"step": step, **dict(zip(rest[::2], rest[1::2], strict=True))}
    for name in sections.keys() & {"step", "process"}:
        sections[name] = re.sub(rf"(?<![\w.])(?<!effect-)({'|'.join(FIELDS)})\b", r"self.\1", sections[name])
    used = "".join(sections.values())
    sections["fields"] = "\n".join(
        f"{name}: {text}" for name, text in FIELDS.items() if re.search(rf"\.{name}\b", used)
    )
    return re.sub(r"^( *)<(\w+)>$", lambda m: textwrap.indent(sections.get(m[2], ""), m[1]), TEMPLATE, flags=re.M)
