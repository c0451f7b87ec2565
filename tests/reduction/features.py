"""Small random protocols with quorum guards, Byzantine processes, sync points and disk faults."""

from __future__ import annotations

from pathlib import Path
from random import Random

from quorate.models.language import Protocol

from ..support.expression_models import load

HEAD = '''"""A generated protocol."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import *

Small = Annotated[int, Range(0, 2)]


class Colour(Symbol, size=2):
    """Occurs in messages and fields."""


@message{signed}
class Vote:
    round: Small
    colour: Colour | None


@message
class Note:
    round: Annotated[int, Range(0, 1)]


class Node(Process):
    x: Annotated[int, Range(0, "top")] = durable(0)
    y: bool = {y}(False)
'''

TAIL = """

class Drawn(Protocol):
    nodes: Cluster[Node] = cluster({nodes})
    top: int = 2
    network = MessageSet()
    faults = ({faults})

    def is_spare(self, node: Node) -> bool:
        return any(other.x > node.x for other in self.nodes)
"""

GUARDS = (
    "len(heard(self, Vote({r}, colour))) >= {k}",
    "len(heard(self, Vote(self.x - 1, colour))) >= {k}",
    "len(heard(self, Vote, where=lambda m: m.round == {r})) >= {k}",
    "len(heard(self, Vote, where=lambda m: m.round <= self.x and m.colour != colour) - {{self.id}}) >= 1",
    "any(len(heard(self, Vote({r}, each))) >= {k} for each in (colour, None))",
    "len(heard(self, Vote({r}, colour)) | heard(self, Note(0))) >= {k}",
    "len(heard(self, Vote({r}, None))) >= 2 or len(heard(self, Note(1))) >= 1",
    "self.agrees({r}, colour)",
)

AGREES = """
    def agrees(self, round: int, colour: Colour) -> bool:
        voters = heard(self, Vote(round, colour))
        return len(voters) >= 1 and (len(voters) >= 2 or len(heard(self, Vote(round + 1, None))) >= 1)
"""

SENDS = (
    "self.broadcast(Vote({r}, colour), to=Node)",
    "self.broadcast(Vote({r}, colour))",
    "self.broadcast(Vote({r}, None), to=Node)",
    "self.send(self.id, Vote({r}, colour))",
    "self.broadcast(Note({b}))",
)

HEARING_FAULTS = (
    "",
    "",
    "Byzantine(at_most=1, of=Node),",
    "Byzantine(at_most=1, of=Node),",
    "Byzantine(at_most=1, of=Node), Partition(times=1),",
    "Byzantine(at_most=1, of=Node), Crash(times=1),",
    "Crash(times=1, stays_down=True),",
)

DISK_FAULTS = (
    "Crash(times=1),",
    "Crash(times=2),",
    "Crash(times=1), Crash(times=1, stays_down=True),",
    'Crash(times=1, when="is_spare"),',
    'Crash(times=1), LostDisk(times=1, when="is_spare"),',
    "RestoredDisk(times=1),",
    'Crash(times=1), RestoredDisk(times=1, when="is_spare"),',
    "Byzantine(at_most=1, of=Node), Crash(times=1),",
)

RESTART = """
    @restart
    def recover(self, kept: Annotated[int, Range(0, 1)]) -> None:
        require(kept <= self.x)
        self.x -= kept
        if kept and self.x == {r}:
            self.broadcast(Note(1))
"""

PROPERTIES = (
    """
    @invariant
    def apart(self) -> bool:
        return sum(n.x == 2 and n.y == {y} for n in self.nodes if not is_faulty(n)) < {k}
""",
    """
    @step_invariant
    @design_rule
    def rises(self, after: Drawn) -> bool:
        return all(after.nodes[n.id].x >= n.x for n in self.nodes)
""",
    """
    @invariant
    def quiet(self) -> bool:
        return not any(
            e.message.round == {r} and e.message.colour is None and self.nodes[e.to].x == {k}
            for e in self.sent(Vote, correct_only=True)
        )
""",
    """
    @constraint
    def low(self) -> bool:
        return sum(n.x for n in self.nodes) <= 3
""",
)


def featured(seed: int, folder: Path) -> Protocol:
    """Generate the protocol for a seed. It has quorum guards, sync points, or both, by the seed's remainder of 3."""
    random, hears, syncs = Random(f"features {seed}"), seed % 3 != 1, seed % 3 != 0

    def filled(text: str) -> str:
        numbers = {"r": random.randrange(2), "k": random.randint(1, 2), "b": random.randrange(2)}
        return text.format(y=random.random() < 0.5, **numbers)

    def body(x: int, is_guarded: bool, sends: tuple[str, ...]) -> str:
        lines = [f"require(self.x == {x})"] + [f"require({filled(random.choice(GUARDS))})"] * is_guarded
        effects = ["self.x += 1"] * (random.random() < 0.75) + ["self.y = True"] * (random.random() < 0.25)
        effects += [filled(random.choice(sends))] * (random.random() < 0.7 or x == 0)
        effects += ["sync(self)"] * (random.randrange(3) if syncs else 0)
        lines += random.sample(effects, len(effects))
        return "".join(f"        {line}\n" for line in lines)

    sends = SENDS if hears else SENDS[-1:]
    signed = "(signed=True)" if random.random() < 0.5 else ""
    text = HEAD.format(signed=signed, y=random.choice(("durable", "volatile"))) + AGREES * hears
    for number, x in enumerate((0, 1, random.randrange(3), random.randrange(3))):
        text += f"\n    @action\n    def act{number}(self, colour: Colour) -> None:\n"
        text += body(x, hears and number > 0 and (number == 1 or random.random() < 0.7), sends)
    text += "\n    @receive\n    def on_note(self, m: Note) -> None:\n        require(m.round <= self.x)\n"
    handler = body(random.randrange(3), hears and random.random() < 0.5, sends)
    text += (
        handler.replace("self.agrees(", "self.agrees_on_nil(")
        .replace(", colour", ", None")
        .replace("= colour", "= None")
        .replace("(colour,", "(None,")
    )
    text += AGREES.replace("agrees", "agrees_on_nil").replace("colour: Colour", "colour: None") * hears
    text += filled(RESTART) * (syncs and random.random() < 0.4)
    faults = random.choice(DISK_FAULTS if syncs else HEARING_FAULTS)
    text += TAIL.format(nodes=2 if syncs or random.random() < 0.7 else 3, faults=faults)
    text += "".join(filled(each) for each in PROPERTIES if random.random() < 0.3 and (hears or "Vote" not in each))
    protocol = load(folder, text).Drawn()
    assert isinstance(protocol, Protocol)
    return protocol
