"""Random protocols with every kind of step, generated from a template.

A configuration abstracts processes, messages and history to a tuple of integers, so that a property can name it.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from hypothesis import strategies as st

from quorate.checker.semantics import Outcome, State, System
from quorate.models.language import Protocol

from ..support.expression_models import load

Config = tuple[int, ...]
Reached = Mapping[Config, Mapping[str, None]]
"""Reachable configurations, each with the titles of the steps that enter it from another one."""

SOURCE = '''"""A generated protocol."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import *


@message
class M:
    v: bool


@message
class K:
    pass


class A(Process):
    f: bool = durable(False)
    g: bool = volatile(False)
    w: Ref[A] | None = KEEP(None)

    @action
    def go(self, who: Ref[A]) -> None:
        require(GUARD)
        DO
        TELL

    @receive
    def on_m(self, m: M, sender: Ref[A]) -> None:
        ANSWER

    @receive
    def on_k(self, m: K) -> None:
        DO

    BACK


class Drawn(Protocol):
    a: Cluster[A] = cluster(1)
    b: Cluster[A] = cluster(1)
    seen: bool = ghost(False)
    network = NETWORK
    faults = (FAULTS)

    @history
    def remember(self, before: Drawn) -> None:
        self.seen = self.seen or any(p.f and not before.a[p.id].f for p in self.a)

    def config(self) -> tuple[int, int, int, int, int, int]:
        return (
            sum((1 if p.f else 0) + (2 if p.g else 0) + (4 if p.w is None else 0) for p in self.a),
            sum((1 if p.f else 0) + (2 if p.g else 0) + (4 if p.w is None else 0) for p in self.b),
            1 if self.seen else 0,
            len(self.under_way(K)),
            sum(1 for m in self.under_way(M) if m.message.v),
            sum(1 for m in self.under_way(M) if not m.message.v),
        )
'''
CLAIMS = """
    @lemma
    def known(self) -> bool:
        return self.config() in KNOWN

    @invariant
    def elsewhere(self) -> bool:
        return self.config() != THERE
"""

PLACEHOLDERS: dict[str, tuple[str, ...]] = {
    "KEEP": ("durable", "volatile"),
    "GUARD": ("not self.f", "not self.g", "self.w is None", "self.w != who"),
    "DO": ("self.f = True", "self.g = not self.g", "self.w = self.id", "self.f, self.w = self.g, None"),
    "TELL": (
        "self.send(who, M(self.f))",
        "self.send(who, K())",
        "self.broadcast(M(True), to=A)",
    ),
    "ANSWER": ("self.g = m.v", "self.w = sender", "require(m.v)\n        self.f = True", "self.send(sender, K())"),
    "BACK": (
        "",
        "@restart\n    def back(self) -> None:\n        self.f = False",
        "@restart\n    def back(self) -> None:\n        require(self.f)\n        self.send(self.id, K())",
    ),
    "NETWORK": (
        "MessageSet()",
        "Bag(copies=1, loses=True)",
        "Bag(capacity=2, duplicates=1)",
        "Fifo(capacity=1, loses=True)",
    ),
    "FAULTS": ("", "Crash(),", "Crash(), Crash(stays_down=True),", "Crash(stays_down=True), Crash(of=A), Partition(),"),
}


@st.composite
def sources(draw: st.DrawFn) -> str:
    """Generate the source of a protocol."""
    text = SOURCE
    for gap, words in PLACEHOLDERS.items():
        while gap in text:
            text = text.replace(gap, draw(st.sampled_from(words)), 1)
    return text


def protocol_of(folder: Path, text: str) -> Protocol:
    protocol = load(folder, text).Drawn()
    assert isinstance(protocol, Protocol)
    return protocol


def add_properties(text: str, known: Reached, there: Config) -> str:
    """Add a lemma that lists the reachable configurations and an invariant that excludes one of them."""
    return text + CLAIMS.replace("KNOWN", f"({', '.join(map(str, known))},)").replace("THERE", str(there))


def explore(protocol: Protocol, most: int) -> Reached | None:
    """Return the reachable configurations, or None if there are more than `most` states."""
    system = System(protocol)
    view, found = system.new_view(), defaultdict[Config, dict[str, None]](dict)
    configs: dict[State, Config] = {}

    def config(state: State) -> Config:
        if state not in configs:
            shown: Any = view.load(state)
            configs[state] = shown.config()
        return configs[state]

    for before, title, after in _steps(system, most):
        steps = found[config(after)]
        if before is not None and config(before) != config(after):
            steps[title] = None
    return None if len(configs) > most else found


def _steps(system: System, most: int) -> Iterator[tuple[State | None, str, State]]:
    """Yield transitions breadth-first, adding no new states once the limit is exceeded."""
    seen: dict[State | None, None] = {None: None}
    waiting: list[State | None] = [None]
    for before in waiting:
        for step, tried in system.attempts(before):
            if isinstance(tried, Outcome):
                yield before, step.title, tried.state
                if tried.state not in seen and len(seen) <= most + 1:
                    seen[tried.state] = None
                    waiting.append(tried.state)
