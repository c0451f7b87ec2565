"""Models whose steps mix plain assignments with code that needs the bound on a list.

The values of that code depend on the length of the list, and reach the invariant in some models only.
"""

from random import Random

TEMPLATE = """\
from __future__ import annotations

from typing import Annotated

from quorate.models.language import *

Small = Annotated[int, Range(0, 3)]


class Model(Protocol):
    count: int = 1
    events: Annotated[list[bool], AtMost("count")] = shared([])
    level: Small = shared(0)
    spare: Small = shared(0)
    noise: Small = shared(0)

    @action
    def record(self, event: bool) -> None:
        self.events.append(event)

    def tally(self) -> int:
        total = 0
        for event in self.events:
            total += event
        return min(total, 3)

    def note(self) -> None:
        self.noise = min(self.events.count(True), 3)

    @action
    def first(self) -> None:
        local = 0
{first}

    @action
    def second(self) -> None:
        local = 0
{second}

    @invariant
    def is_low(self) -> bool:
        return self.level < 2
"""

HARD_VALUES = [
    "self.tally()",
    "min(sum(1 for event in self.events if event), 3)",
    "min(len([event for event in self.events if not event]), 3)",
]
PLAIN_VALUES = ["0", "1", "local", "local", "self.noise", "self.spare", "min(self.noise, 1)", "min(local, 1)"]
TARGETS = ["local", "self.noise", "self.spare"]
STATEMENTS = [
    "{target} = {hard}",
    "{target} = {hard}",
    "{target} = {plain}",
    "self.level = {plain}",
    "self.level = {plain}",
    "self.note()",
    "self.events = [not event for event in self.events]",
    "require({hard} < 3)",
    "assert {hard} < 9",
    "if {hard} > 1:\n    {target} = 2",
    "if {plain} > 1:\n    self.level = 2",
    "if {plain} < 2:\n    return",
    "if {hard} < 2:\n    return",
    "for event in self.events:\n    {target} = min({target} + 1, 3)",
    "for local in range(min(len(self.events), 3)):\n    self.spare = 1 - min(self.spare, 1)",
    "for event in self.events:\n    if not event:\n        break\n    {target} = min({target} + 1, 3)",
    # Within a step, a field may leave its range.
    "self.noise = 2 * {hard}\nif self.noise > 3:\n    self.level = 2\nself.noise = 0",
]


def generate(seed):
    random = Random(seed)
    return TEMPLATE.format(first=_draw_body(random), second=_draw_body(random))


def _draw_body(random):
    lines = []
    for statement in random.choices(STATEMENTS, k=random.randint(1, 3)):
        parts = {"target": TARGETS, "hard": HARD_VALUES, "plain": PLAIN_VALUES}
        lines += statement.format(**{name: random.choice(pool) for name, pool in parts.items()}).splitlines()
    return "\n".join(f"        {line}" for line in lines)
