"""Random protocols that combine the transition tables of `tables` with the other features of the language."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from random import Random

from quorate.models.language import Protocol

from ..support.expression_models import load
from .tables import tables

HEAD = '''

from quorate.models.language import LostDisk, Partition, Symbol, assume, constraint, is_down, shared, vacuous_unless


class Colour(Symbol, size=2):
    """Occurs in messages."""


class Token(Symbol, size=3):
    """Occurs only in a shared field."""


@message
class Report:
    colour: Colour


class Observer(Process):
    first: Colour | None = volatile(None)

    @receive
    def on_report(self, m: Report) -> None:
        require(self.first is None)
        self.first = m.colour


class Reporter(Node):
    @action
    def report(self, colour: Colour, to: Ref[Observer]) -> None:
        require(self.x == {x} and self.y == 0)
        self.y = 1
        self.send(to, Report(colour))


class Mixed(Drawn):
    faults = ({faults})
'''

FAULTS = (
    "Crash(times=1),",
    "Crash(times=2, of=Node),",
    "Crash(times=1, stays_down=True),",
    "LostDisk(times=1),",
    "Partition(times=1),",
    "Crash(times=1), Crash(times=1, stays_down=True),",
    "",
    "",
)

FEATURES = (
    """
    nodes: Cluster[Reporter] = cluster(2)
    observers: Cluster[Observer] = cluster({size})
""",
    """
    spent: frozenset[Token] = shared(frozenset())

    @action
    def spend(self, token: Token) -> None:
        require(len(self.spent) < 2 and any(n.x == {x} for n in self.nodes))
        self.spent |= {{token}}
""",
    """
    @constraint
    def low(self) -> bool:
        return sum(n.x for n in self.nodes) <= {x} + 2
""",
    """
    @assume
    def staggered(self) -> bool:
        return sum(n.y == 1 and n.x == {x} for n in self.nodes) < 2
""",
    """
    def has_both(self) -> bool:
        return any(
            one.message.kind == {kind} and other.message.kind == {other} and one.sender == other.sender
            for one in self.under_way(M)
            for other in self.under_way(M)
        )

    @vacuous_unless(has_both)
    @invariant
    def answered(self) -> bool:
        return not any(self.nodes[each.sender].x == {x} and each.message.kind == {kind} for each in self.sent(M)) or (
            self.most < 2
        )
""",
    """
    @invariant
    def few(self) -> bool:
        return not (
            any(n.x == {x} and not is_down(n) for n in self.nodes)
            and any(each.message.kind == {kind} for each in self.under_way(M))
            and any(each.message.kind == {other} for each in self.under_way(M))
        )
""",
)


def mixture(seed: int, folder: Path) -> Protocol:
    """Generate the protocol for a seed. Two in three have none of the claims of `tables`, which mostly fail."""
    random, base = Random(f"mixture {seed}"), tables(seed)

    def filled(text: str) -> str:
        kind, other = random.sample(range(3), 2)
        given = {"x": random.randrange(4), "size": random.randint(1, 2), "faults": random.choice(FAULTS)}
        return text.format(kind=kind, other=other, **given)

    source = replace(base, claims=base.claims if seed % 3 == 0 else ()).source()
    features = [filled(each) for each in FEATURES if random.random() < 0.35]
    protocol = load(folder, "".join((source, filled(HEAD), *features))).Mixed()
    assert isinstance(protocol, Protocol)
    return protocol
