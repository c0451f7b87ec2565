"""Models with one step that is made of comprehensions, counts and searches, nested in one another.

`fill` reaches many states in a few steps. The generated `step` writes only `flag`, `out` and `copy`.
"""

from random import Random
from textwrap import indent

TEMPLATE = """\
from __future__ import annotations

from typing import Annotated

from quorate.models.language import *

Number = Annotated[int, Range(0, "top")]
Log = Annotated[list[Number], AtMost("length")]


class Node(Process):
    level: Number = durable(0)
    is_on: bool = durable(False)

    @action
    def change(self, level: Number, is_on: bool) -> None:
        self.level = level
        self.is_on = is_on


class Model(Protocol):
    nodes: Cluster[Node] = cluster(3)
    top: int = 2
    length: int = 3
    n: Number = shared(0)
    log: Log = shared([])
    other: Log = shared([])
    seen: set[Number] = shared(set())
    marks: Map[Number, Number] = shared(every(0))
    flag: bool = shared(False)
    out: Number = shared(0)
    copy: Log = shared([])

    @action
    def fill(self, n: Number, is_other: bool) -> None:
        if is_other:
            self.other.append(n)
            self.seen.add(n)
        else:
            self.log.append(n)
            self.marks[self.n] = n
        self.n = n

    @action
    def step(self) -> None:
{step}
"""

LISTS = [
    "self.log",
    "self.other",
    "self.log[1:]",
    "(self.log + self.other)",
    "[{number} for {x} in {source}]",
    "[{x} for {x} in {source} if {test}]",
    "[{x} for {x} in {source} if {test}]",
    "[{number} for {x} in {source} if {test} if {test}]",
    "[{x} for {x}, {y} in enumerate({list}) if {test}]",
    "[{y} for {x}, {y} in zip(self.log, self.other) if {test}]",
]
SOURCES = [
    "{list}",
    "{list}",
    "{list}",
    "reversed({list})",
    "range(len({list}))",
    "range(self.n, len(self.log))",
    "range(len(self.log) - 1, -1, -1)",
]
UNORDERED = [
    "self.seen",
    "self.marks",
    "self.marks.values()",
    "(self.seen | {{self.n, 1}})",
    "{{min({x}, 1) for {x} in {source}}}",
    "{{{x} for {x} in self.seen if {test}}}",
    "[min({x}, 1) for {x} in self.seen]",
    "[{x} for {x} in self.marks.values() if {test}]",
    "[{y} for {x} in self.log for {y} in self.other if {test}]",
    "[self.n, *({x} for {x} in self.seen)]",
    "[{node}.level for {node} in self.nodes if {node}.is_on]",
]
NUMBERS = [
    "{name}",
    "{name}",
    "{name}",
    "1",
    "len({list})",
    "{list}[0]",
    "{list}[-1]",
    "self.log[{name}]",
    "max({source}, default=0)",
    "min({unordered}, default=1)",
    "next(({number} for {x} in {source} if {test}), {name})",
    "next(({number} for {x} in {source} if {test} if {test}), 0)",
    "next({x} for {x} in {source} if {test})",
]
TESTS = [
    "{name} > 0",
    "{name} == self.n",
    "{name} != 1",
    "{name} <= {number}",
    "{number} == {number}",
    "{name} in {list}",
    "{name} in {unordered}",
    "bool({list})",
    "{list} == {list}",
    "any({test} for {x} in {source})",
    "all({test} for {x} in {unordered})",
    "sum({test} for {x} in {source}) {small}",
    "sum({test} for {x} in {unordered}) {small}",
    "sum(1 for {x} in {unordered} if {test}) {small}",
    "len([{x} for {x} in {unordered} if {test}]) {small}",
    "sum({node}.is_on for {node} in self.nodes) {small}",
    "sum(1 for {node} in self.nodes if {node}.level == {name}) {small}",
    "len([{node} for {node} in self.nodes if {node}.is_on]) {small}",
    "sum({node}.level <= {name} for {node} in self.nodes) {majority}",
]
SMALL = ["== 0", "> 0", "<= 1", "== 1", ">= 2", "== 2", "< 3"]
MAJORITIES = ["> len(self.nodes) // 2", "<= len(self.nodes) // 2", "* 2 > len(self.nodes)"]
STEPS = [
    "self.flag = {test}",
    "self.flag = {test}",
    "self.flag = {test}",
    "self.out = {number}",
    "self.copy = {list}",
    "self.copy = {list}",
    "kept = {list}\nself.out = 1\nself.copy = kept",
    "for {x} in {source}:\n    if {test}:\n        self.out = {number}\n        break",
    "for {x} in {source}:\n    if {test}:\n        continue\n    self.out = {x}\n    return\nself.flag = True",
    "for {x} in {source}:\n    if {test}:\n        require({test})\n        break\nelse:\n    self.flag = True",
    "for {x} in {source}:\n    {y} = {x} + 1\n    assert {y} < 3\n"
    "    if {test}:\n        self.out = {x}\n        break",
    "for {x} in {source}:\n    if {test}:\n        self.out = 1\n        break\n"
    "    if {test}:\n        self.out = 2\n        return\nself.flag = True",
    "for {x} in {source}:\n    if {x} in self.other:\n        for {y} in self.log:\n            if {test}:\n"
    "                return\nself.flag = True",
    # These do something before they leave, so they are no searches.
    "for {x} in {source}:\n    self.flag = not self.flag\n    if {test}:\n        break",
    "for {x} in {source}:\n    require({test})\n    if {test}:\n        break",
    "for {x} in {source}:\n    if {test}:\n        self.flag = True\n        if {test}:\n            continue\n"
    "        break",
]
ONLY_STEPS = [
    "self.out = only({number} for {x} in {source} if {test})",
    "self.out = only(({x} for {x} in {source} if {test}), default={name})",
    "self.out = only({x} for {x} in {unordered} if {test})",
    "self.out = only((min({x}, 1) for {x} in {unordered} if {test}), default=0)",
    "self.out = only(({node}.level for {node} in self.nodes if {node}.is_on), default=0)",
    "self.copy = [only(({y} for {y} in self.seen if {y} > {x}), default=0) for {x} in {source}]",
]
FORMS = {"list": LISTS, "source": SOURCES, "unordered": UNORDERED, "number": NUMBERS, "test": TESTS}
PLAIN_FORMS = 3
"""This many forms at the start of each table nest little, and end the recursion."""


def generate(seed, steps=STEPS):
    random = Random(seed)
    return with_step(_expand(random.choice(steps), random, names=["self.n", "self.out"], depth=0))


def with_step(body):
    return TEMPLATE.format(step=indent(body, " " * 8))


def _expand(form, random, names, depth):
    """Fill each hole of a form anew. Its own variables are visible in its numbers and tests."""
    own = {name: f"{name}{depth}" for name in ("x", "y", "node")}
    visible = [*names, *(own[name] for name in ("x", "y") if f"{{{name}}}" in form)]

    class Holes(dict):
        def __missing__(self, kind):
            if kind == "name":
                return random.choice([names[-1], *names])
            if kind in ("small", "majority"):
                return random.choice(SMALL if kind == "small" else MAJORITIES)
            forms = FORMS[kind]
            if depth > 0 and random.random() < 0.4 * depth:
                forms = forms[:PLAIN_FORMS]
            return _expand(random.choice(forms), random, visible if kind in ("number", "test") else names, depth + 1)

    return form.format_map(Holes(own))
