"""Small random protocols that mix every rule of recovery: requests, timers, `heard`, signatures and networks."""

from random import Random
from textwrap import indent

HEAD = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

Level = Annotated[int, Range(0, {top})]

@message{signed}
class Vote:
    level: Level

@message
class Ping:
    level: Level

class Node(Process):
    level: Level = durable(0)
    flag: bool = volatile(False)
    peer: Ref[Node] | None = durable(None)
    count: Annotated[int, Range(0, 1)] = ghost(0)
"""

GUARDS = ["self.flag", "not self.flag", "self.level == 0", "self.level > 0", "self.level < 2", "self.peer is None"]
CHANGES = ["self.flag = True", "self.flag = False", "self.level = 0", "self.level = 1", "self.peer = None"]
QUESTIONS = [
    "len(heard(self, Vote(self.level))) >= 1",
    "self.is_quorum(heard(self, Vote(0)))",
    "len(heard(self, Vote, where=lambda vote: vote.level >= self.level)) >= 2",
]
GOALS = [
    "False",
    "False",
    "all(n.level == 1 or is_down(n) or is_faulty(n) for n in self.nodes)",
    "any(n.flag and n.level == 2 for n in self.nodes)",
    "sum(n.level for n in self.nodes) == 3",
    "all(n.peer is None for n in self.nodes) and self.stage == 1",
    "len({n.level for n in self.nodes}) == 1 and not any(n.flag for n in self.nodes)",
    "list(self.nodes)[-1].level == 2 and list(self.nodes)[0].level == 0",
    "all(vars(n)['level'] == 1 for n in self.nodes)",
    "all(sum(v for k, v in vars(n).items() if k in ('level', 'flag')) == 2 for n in self.nodes)",
]
TIMER_RULES = [
    "len(senders) > 0",
    "len(senders) == 0",
    "any(p.nodes[s].level > node.level for s in senders)",
    "node.flag",
]


def generate(seed):
    """Return the source of a module that defines `Model`, with the goal `goal`."""
    return _Draft(seed).source()


class _Draft(Random):
    def __init__(self, seed):
        super().__init__(seed)
        self.hears = self.chance(0.4)
        self.is_byzantine = self.hears and self.chance(0.5)
        self.is_signed = self.is_byzantine and self.chance(0.7)
        networks = ["Bag(copies=1, capacity=2)", "Bag(copies=2, capacity=2)", "Fifo(capacity=1)", "MessageSet()"]
        self.network = "MessageSet()" if self.hears else self.choice(networks)
        self.has_probe = self.chance(0.5)

    def chance(self, share):
        return self.random() < share

    def send(self):
        kind = self.choice(["Ping", "Vote"] if self.hears else ["Ping"])
        return f"self.broadcast({kind}({self.choice(['0', 'self.level'])}))"

    def body(self, changes, sends=0.4):
        lines = [f"require({guard})" for guard in self.sample(GUARDS, self.choice([0, 1, 1]))]
        if self.hears and self.chance(0.4):
            lines.append(f"require({self.choice(QUESTIONS)})")
        lines += self.sample(changes, self.choice([0, 1, 1, 2]))
        if self.chance(0.2):
            lines.append(self.choice(["self.count = 1", "self.count += 1"]))
        if self.chance(sends):
            lines.append(self.send())
        return lines or ["pass"]

    def methods(self):
        changes = [*CHANGES, "self.level += 1"]
        yield ["action"], "start(self)", [*self.body(changes, 0), "self.broadcast(Ping(self.level))"]
        if self.chance(0.4):
            yield ["action"], "beat(self)", ["self.level += 1", "self.broadcast(Ping(self.level))"]
        yield ["action", "from_client"], "request(self)", self.body(changes, 0.7)
        yield ["action", "timer"], "expire(self)", self.body(changes)
        if self.hears:
            yield ["action"], "vote(self)", ["self.broadcast(Vote(self.level))"]
            yield ["action"], "decide(self)", [f"require({self.choice(QUESTIONS)})", self.choice(changes)]
        if self.chance(0.4):
            yield ["action", "operator_action"], "jump(self, to: Level)", ["self.level = to"]
        if self.chance(0.3):
            yield ["retransmission"], "resend(self)", [f"require({self.choice(GUARDS)})", self.send()]
        lines = self.body([*changes, "self.level = m.level", "self.peer = sender"], 0)
        if self.chance(0.3):
            lines += ["if m.level > 0:", "    self.send(sender, Ping(0))"]
        if self.network.startswith("Fifo") and self.chance(0.4):
            lines += ["if self.flag:", "    self.disconnect(sender)"]
        keeps = self.network.startswith("Bag") and self.chance(0.3)
        yield ["receive(keeps=True)" if keeps else "receive"], "on_ping(self, m: Ping, sender: Ref[Node])", lines

    def protocol(self):
        lines = [f"nodes: Cluster[Node] = cluster({self.choice([2, 2, 3])})", "top: int = 2"]
        lines += ["stage: Annotated[int, Range(0, 1)] = shared(0)", f"network = {self.network}"]
        if self.is_byzantine:
            lines.append("faults = (Byzantine(of=Node, at_most=1),)")
        elif self.chance(0.3):
            lines.append("faults = (Crash(times=1, stays_down=True),)")
        if self.chance(0.3):
            lines += [
                "@action",
                *self.sample(["@from_client", "@timer"], self.choice([0, 1])),
                "def advance(self) -> None:",
            ]
            lines += [
                f"    require({self.choice(GOALS[2:5]).replace(' or is_down(n) or is_faulty(n)', '')})",
                "    self.stage = 1",
            ]
        if self.chance(0.3):
            lines += ["@initial", "def begin(self, first: Ref[Node]) -> None:", "    self.nodes[first].level = 1"]
        choices = {
            "probe=True": self.has_probe,
            "idle=True": not self.has_probe and self.chance(0.3),
            "down=1": self.chance(0.3),
            "reliable=True": self.chance(0.5),
            "when=lambda p: any(n.level == 0 and not is_down(n) for n in p.nodes)": self.chance(0.3),
            f"resets_timer=lambda p, node, senders: {self.choice(TIMER_RULES)}": self.chance(0.5),
            "forwarded=lambda p: [Vote(n.level) for n in p.nodes if n.flag]": self.is_signed and self.chance(0.7),
        }
        lines.append(f"@recovery_goal({', '.join(option for option, is_used in choices.items() if is_used)})")
        return [*lines, "def goal(self) -> bool:", f"    return {self.choice(GOALS)}"]

    def source(self):
        parts = [HEAD.format(top=self.choice(["2", '"top"']), signed="(signed=True)" if self.is_signed else "")]
        for decorators, head, lines in self.methods():
            method = [*(f"@{name}" for name in decorators), f"def {head} -> None:", indent("\n".join(lines), "    ")]
            parts.append(indent("\n".join(method), "    ") + "\n")
        parts += ["class Model(Protocol):", indent("\n".join(self.protocol()), "    ")]
        return "\n".join(parts) + "\n"
