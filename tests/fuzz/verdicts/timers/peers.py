"""Generate a model with a timer for each peer, and its twin with one field for each.

The twin has only single timers, which the solver and the integer clock check.
"""

import re
from random import Random
from textwrap import indent

HEADER = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *


@message
class Ask:
    pass


class Peer(Process):
    has_asked: bool = durable(False)
    own: Timer | None = volatile(None)

    @action
    def ask(self) -> None:
        require(not self.has_asked)
        self.has_asked, self.own = True, Timer({own})
        self.broadcast(Ask(), to=Hub)


class Hub(Process):
    stage: Annotated[int, Range(0, 2)] = durable(0)
    asked: set[Ref[Peer]] = durable(set())
    single: Timer | None = volatile(None)
"""
FOOTER = """

class Model(Protocol):
    hubs: Cluster[Hub] = cluster(1)
    peers: Cluster[Peer] = cluster(2)
    network = Bag(copies=1)
    faults = (Clocks({drift}, {faulty}), {crash})
"""


def _change(random):
    new = f"Timer({random.choice([1, 2, 3])})"
    return random.choice(
        [
            *[f"self.each[peer] = {new}"] * 4,
            "self.each[peer] = None",
            f"self.single = {new}",
            f"if self.each[peer] is None:\n    self.each[peer] = {new}",
            f"for other in self.members(Peer):\n    self.each[other] = {new}",
            "for other in self.members(Peer):\n    if other != peer:\n        self.each[other] = None",
        ]
    )


def _method(head, *lines):
    return "\n" + indent("\n".join([head, *(indent(line, "    ") for line in lines)]), "    ") + "\n"


def generate_pair(seed):
    """Return the model with a map, and its twin."""
    random = Random(seed)
    storage = random.choice(["volatile", "durable"])
    crash = random.choice(["", "", "Crash(of=Hub, times=1)", "Crash(of=Hub, stays_down=True)"])
    body = f"    each: Map[Ref[Peer], Timer | None] = {storage}(every(None))\n"
    first = f"self.each[peer] = Timer({random.choice([2, 3])})"
    head = "@receive\ndef on_ask(self, m: Ask, peer: Ref[Peer]) -> None:"
    body += _method(head, "self.asked.add(peer)", first, *[_change(random)] * (random.random() < 0.4))
    guard = f"require(self.stage == 0 and self.each[peer] is {random.choice(['None', 'not None'])})"
    head = "@action\ndef act(self, peer: Ref[Peer]) -> None:"
    body += _method(head, guard, "self.stage = 1", _change(random), _change(random))
    footer = FOOTER.format(drift=random.choice([0, 0, 50]), faulty=int(random.random() < 0.15), crash=crash)
    source = HEADER.format(own=random.choice([1, 2, 4])) + body + footer
    return source, _unroll(source, storage)


def _unroll(source, storage):
    fields = "".join(f"    each{rank}: Timer | None = {storage}(None)\n" for rank in range(2))
    source = re.sub(r"    each: Map.*\n", fields, source)
    loop = r"(?m)^( +)for other in .*\n +"
    source = re.sub(loop + r"self.each\[other\] = (.*)$", r"\1self.each0 = \2\n\1self.each1 = \2", source)
    stop = r"\1if rank(peer) == 0:\n\1    self.each1 = None\n\1else:\n\1    self.each0 = None"
    source = re.sub(loop + r"if other != peer:\n.*$", stop, source)
    assignment = r"\1if rank(\2) == 0:\n\1    self.each0 = \3\n\1else:\n\1    self.each1 = \3"
    source = re.sub(r"(?m)^( +)self\.each\[(\w+)\] = (.*)$", assignment, source)
    return re.sub(r"self\.each\[(\w+)\]", r"(self.each0 if rank(\1) == 0 else self.each1)", source)
