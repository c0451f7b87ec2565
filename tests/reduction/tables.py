"""Small protocols defined by random transition tables.

Their processes often resend messages, or ignore a message now and react to it later. These are the cases that the
unbounded-network reduction could get wrong.
"""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path
from random import Random

from quorate.models.language import Protocol

from ..support.expression_models import load

HEAD = '''"""A generated protocol."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Cluster, Crash, MessageSet, Process, Protocol, Range, Ref, action, cluster, durable, ghost, history, invariant,
    message, receive, require, step_invariant, volatile,
)


@message
class M:
    kind: Annotated[int, Range(0, 2)]


class Node(Process):
    x: Annotated[int, Range(0, 3)] = durable(0)
    y: Annotated[int, Range(0, 1)] = volatile(0)
'''

HANDLER = """
    @receive
    def on_m(self, m: M, sender: Ref[Node]) -> None:
        require((m.kind, self.x, self.y) in {rows})
"""

TAIL = """

class Drawn(Protocol):
    nodes: Cluster[Node] = cluster({nodes})
    network = MessageSet()
    faults = (Crash(times={crashes}),)
    most: Annotated[int, Range(0, 3)] = ghost(0)

    @history
    def look(self, before: Drawn) -> None:
        self.most = max(self.most, sum(n.x == 3 for n in self.nodes))
"""

INVARIANT = """
    @invariant
    def apart{0}(self) -> bool:
        return not any(
            n.x == {1} and o.x == {2} and o.y == {3} for n in self.nodes for o in self.nodes if n.id != o.id
        )
"""

STEP_INVARIANT = """
    @step_invariant
    def jumps{0}(self, after: Drawn) -> bool:
        return not any(n.x == {1} and after.nodes[n.id].x == {2} != n.x for n in self.nodes)
"""

Row = tuple[int, int, int | None]
"""The new x and y, and the kind of message to send, if any."""


@dataclass(frozen=True)
class Tables:
    """Transition tables: `actions` is keyed by (x, y), and `answers` by (message kind, x, y)."""

    actions: dict[tuple[int, int], Row]
    answers: dict[tuple[int, int, int], Row]
    nodes: int
    crashes: int
    claims: tuple[tuple[int, int, int], ...]

    def protocol(self, folder: Path) -> Protocol:
        protocol = load(folder, self.source()).Drawn()
        assert isinstance(protocol, Protocol)
        return protocol

    def source(self) -> str:
        text = HEAD
        for (x, y), row in self.actions.items():
            text += f"\n    @action\n    def from_{x}_{y}(self, to: Ref[Node]) -> None:\n"
            text += f"        require(self.x == {x} and self.y == {y} and to != self.id)\n{_does(row, 'to', 8)}"
        text += HANDLER.format(rows=tuple(self.answers))
        for state, row in self.answers.items():
            text += f"        if (m.kind, self.x, self.y) == {state}:\n{_does(row, 'sender', 12)}            return\n"
        text += TAIL.format(nodes=self.nodes, crashes=self.crashes)
        return text + "".join(
            (INVARIANT if number % 2 else STEP_INVARIANT).format(number, *claim)
            for number, claim in enumerate(self.claims)
        )


def _does(row: Row, to: str, indent: int) -> str:
    x, y, kind = row
    lines = [f"self.x, self.y = {x}, {y}", *([] if kind is None else [f"self.send({to}, M({kind}))"])]
    return "".join(" " * indent + line + "\n" for line in lines)


def tables(seed: int) -> Tables:
    """Generate the tables for a seed."""
    random = Random(seed)
    grows = random.random() < 0.5  # like a Raft term

    def row(x: int, y: int, kinds: tuple[int | None, ...]) -> Row:
        if random.random() < 0.4:
            return x, y, random.choice(kinds)
        after = min(3, x + random.randrange(3)) if grows else random.randrange(4)
        return after, random.randrange(2), random.choice(kinds)

    states = [(x, y) for x in range(4) for y in range(2)]
    actions = {state: row(*state, (0, 1, 2)) for state in states if state == (0, 0) or random.random() < 0.5}
    answers = {
        (kind, *state): row(*state, (None, None, 0, 1, 2))
        for kind in range(3)
        for state in states
        if state == (0, 0) or random.random() < 0.7
    }
    claims = tuple((random.randrange(4), random.randrange(4), random.randrange(2)) for _ in range(4))
    return Tables(actions, answers, 2 if random.random() < 0.8 else 3, random.randrange(2), claims)
