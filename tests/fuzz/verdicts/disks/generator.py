"""Small protocols that sync, restart with arguments, and lose or restore disks.

Random properties would mostly fail without any fault. So the oracle first tries many, and the model keeps either some
that hold, or one that fails only because of an interrupted step or a disk fault.
"""

import re
from random import Random
from textwrap import indent

from ..oracle.search import search
from ..oracle.system import ERROR
from .system import SplitCase, SplitSystem

HEADER = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

Level = Annotated[int, Range(0, "top")]

@message
class Note:
    level: Level
"""

TRAIL = '    trail: Annotated[tuple[Level, ...], AtMost("top")]\n'
"""A second field of `Note`, which repeats the level."""

FIELDS = {
    "first": "Level = durable(0)",
    "second": "Level = durable(0)",
    "told": "Level = durable(0)",
    "cache": "Level = volatile(0)",
    "seen": "Level = ghost(0)",
    "log": 'Annotated[list[Level], AtMost("top")] = durable([])',
    "senders": "set[Ref[Node]] = durable(set())",
}
"""Every model has the first three."""

NETWORKS = (
    "MessageSet()",
    'Bag(copies=1, capacity="messages")',
    'Bag(copies=1, capacity="messages")',
    'Bag(copies=1, capacity="messages", duplicates=1)',
    'Bag(capacity="messages", loses=True)',
    'Fifo(capacity="messages")',
    'Fifo(capacity="messages")',
)

WRITES = (
    "self.second = self.first",
    "self.second = self.first",
    "self.second = 0",
    "self.cache = self.first",
    "self.seen = max(self.seen, self.first)",
    "steps = 0\nwhile steps < self.first:\n    steps += 1\nself.second = steps",
    "self.log.append(self.first)",
    "self.log = [self.first]",
    "self.log.clear()",
    "self.senders.clear()",
)
RECEIPTS = (
    "self.second = m.level",
    "self.first = max(self.first, m.level)",
    "self.cache = m.level",
    "self.seen = m.level",
    "self.senders.add(sender)",
    "self.send(sender, Note(self.told))",
    "self.send(sender, Note(self.second))",
    "self.second = max(m.trail, default=0)",
)
CONDITIONS = ("self.first > self.second", "self.told > 0", "self.cache == 0", "self.first > 1", "len(self.log) > 0")

RESTARTS = (
    ("", "self.cache = self.second"),
    ("", "self.second = self.first"),
    ("", "self.broadcast(Note(self.first))"),
    ("", "require(self.first >= self.second)"),
    ("", "assert self.second <= self.first or self.told > 0"),
    (", kept: Level", "require(self.second <= kept <= self.first)\nself.first = kept"),
    (", kept: Level", "require(kept <= len(self.log))\ndel self.log[kept:]"),
    (", is_torn: bool", "if is_torn:\n    self.second = 0"),
    (", is_torn: bool, kept: Level", "require(is_torn or kept == 0)\nself.cache = kept"),
    (", peer: Ref[Node]", "require(peer != self.id)\nself.send(peer, Note(self.second))"),
)

WHEN = (
    "node.first > 0",
    "node.cache == 0",
    "all(other.told >= node.first for other in self.nodes if other.id != node.id)",
    "any(other.first > node.first for other in self.nodes)",
)

CLAIMS = (
    "a.second <= a.first",
    "a.first <= a.second",
    "a.first <= a.second + 1",
    "a.second <= max(a.first, a.told)",
    "a.seen <= a.first",
    "a.seen >= a.first",
    "a.cache <= a.first",
    "a.cache > 0 or a.first == 0 or a.second > 0",
    "len(a.log) <= a.first",
    "len(a.log) >= a.second",
    "bool(a.senders) == (a.told > 0)",
    "a.told <= b.first",
    "a.told <= b.second",
    "a.told <= max(b.first, b.told)",
    "a.told <= b.seen",
    "a.told <= len(b.log)",
    "a.told == 0 or b.first == b.second",
    "a.second <= max(a.first, b.first)",
    "not is_down(a) or a.first == 0 or b.told == 0",
)
"""Statements about two different nodes, or in a model of one node about that node alone."""

STEP_CLAIMS = ("b.first >= a.first", "b.second >= a.second", "b.told >= a.told", "b.cache >= a.cache")
"""Statements about a node before and after a step."""

GOALS = ("a.second >= a.first", "a.first > 0", "a.told > 0", "a.cache == a.first")
EXPECTED = ("a.first > 0", "has_lost_writes(a)", "has_lost_writes(a) or a.first > 0")
"""Conditions under which a goal applies."""


def generate(seed):
    """Return the source of a module that defines the protocol `Model`."""
    random = Random(f"disks {seed}")
    while True:
        draft = _Draft(random)
        claims = draft.claims()
        truth = _search(draft.source(claims.values()))
        assert ERROR not in truth.findings, draft.source(())
        if truth.exhaustive:
            break
    anyway = _search(draft.source(claims.values(), is_plain=True)).findings
    true, subtle = [name for name in claims if name not in truth.findings], sorted(truth.findings - anyway)
    subtle = [name for name in subtle if name in claims]
    if subtle and (not true or random.random() < 0.5):
        return draft.source([claims[random.choice(subtle)]])
    return draft.source(claims[name] for name in random.sample(true or list(claims), min(3, len(true) or 1)))


def _search(source):
    return search(SplitSystem(SplitCase.load_plain(source), {}))


def _method(marks, signature, body):
    return "".join(f"@{mark}\n" for mark in marks) + f"def {signature}:\n{indent(body, '    ')}"


class _Draft:
    """A protocol without its properties."""

    def __init__(self, random):
        self._random, self._helpers = random, []
        self._absent = random.sample(list(FIELDS)[3:], random.choice([2, 3]))
        self._absent += random.choice([[], ["trail"]])
        self._top, self._nodes = random.choice([(1, 2), (1, 2), (1, 2), (2, 1), (2, 2), (1, 3)])
        self._network, self._when = random.choice(NETWORKS), self._pick(WHEN)
        self._bounds = {"crashes": random.choice([1, 1, 2]), "losses": 1, "messages": random.choice([1, 2])}
        self._faults = self._choose_faults()
        self._steps = [self._action(), self._handler(), *self._restart()]
        self._has_disk_fault = any("Disk" in fault for fault in self._faults)
        self._goal = self._pick(GOALS) if random.random() < (0.5 if self._has_disk_fault else 0.2) else None
        self._expected = self._pick([None, *EXPECTED] if self._has_disk_fault else [None, EXPECTED[0]])

    def _fits(self, text):
        return not any(f".{name}" in str(text) for name in self._absent)

    def _pick(self, choices):
        return self._random.choice([each for each in choices if self._fits(each)])

    def _choose_faults(self):
        crash = self._pick(['Crash(times="crashes")'] * 4 + ['Crash(times="crashes", stays_down=True)'])
        disk = self._pick(
            [
                'LostDisk(times="losses", when="may_fail", promised=True)',
                'LostDisk(times="losses", promised=True)',
                'RestoredDisk(times="losses", promised=True)',
                'RestoredDisk(times="losses", when="may_fail", promised=True)',
            ]
        )
        # The oracle does not record which of two faults keeps a process down, so it would count fewer states.
        mixed = ['Crash(times="crashes")', "Crash(stays_down=True)"]
        others = [['Crash(times="crashes", when="may_fail")'], mixed, [disk], [disk]]
        return self._pick([[crash]] * 4 + [[crash, disk], [disk, crash], *others])

    def _action(self):
        guard = self._pick(["self.first == 0", "self.cache == 0", "self.first == self.second", "self.told == 0"])
        level = self._pick(["self.first", "self.first", "self.second", "old + 1"])
        send = f"self.broadcast(Note({level}){', to=Node' * (self._nodes == 1)})"
        more = [self._pick(WRITES), self._pick(WRITES)]
        if self._random.random() < 0.25:
            more[0] = send.replace(level, "0")
        body = self._with_syncs(["self.first += 1", send, *more])
        start = "old = self.first\n" * ("old" in send)
        return _method(["action"], "write(self) -> None", f"require({guard})\n{start}{body}")

    def _handler(self):
        guard = self._pick(["", "require(m.level > self.told)\n", "if m.level <= self.told:\n    return\n"])
        more = [self._pick(RECEIPTS) for _ in range(self._random.choice([0, 1, 2]))]
        if "Fifo" in self._network and self._random.random() < 0.3:
            more.append("self.disconnect(sender)")
        body = self._with_syncs(["self.told = max(self.told, m.level)", *more])
        mark = "receive(keeps=True)" if "Bag" in self._network and self._random.random() < 0.15 else "receive"
        return _method([mark], "on_note(self, m: Note, sender: Ref[Node]) -> None", guard + body)

    def _restart(self):
        parameters, body = self._pick(RESTARTS)
        restarts = any("stays_down" not in fault for fault in self._faults) and self._random.random() < 0.7
        return [_method(["restart"], f"recover(self{parameters}) -> None", body)] * restarts

    def _with_syncs(self, statements):
        statements = self._random.sample(statements, len(statements))
        for _ in range(self._random.choice([0, 1, 1, 1, 2, 2])):
            statements.insert(self._random.randint(0, len(statements)), self._sync())
        return "\n".join(statements)

    def _sync(self):
        condition, write = self._pick(CONDITIONS), self._pick(WRITES)
        forms = [
            f"if {condition}:\n    sync(self)",
            f"if {condition}:\n{indent(write, '    ')}\n    sync(self)\n    return",
            "for turn in range(2):\n    self.second = min(turn, self.first)\n    sync(self)",
            f"self.flush{len(self._helpers)}()",
        ]
        form = self._pick(["sync(self)"] * 4 + forms)
        if form is forms[-1]:
            self._helpers.append(_method([], f"flush{len(self._helpers)}(self) -> None", f"{write}\nsync(self)"))
        return form

    def claims(self):
        """Return the source of each candidate property, by name."""
        pairs = "for a in self.nodes for b in self.nodes" + " if a.id != b.id" * (self._nodes > 1)
        claims = {}
        for claim in filter(self._fits, CLAIMS):
            name, exempt = (
                f"claim{len(claims)}",
                self._pick(["", "", " or has_lost_writes(a)", " or has_lost_writes(b)"]),
            )
            body = f"return all({claim}{exempt * self._has_disk_fault} {pairs})"
            claims[name] = _method(["invariant"], f"{name}(self) -> bool", body)
        if self._random.random() < 0.5:
            return claims
        for claim in filter(self._fits, STEP_CLAIMS):
            name, marks = f"claim{len(claims)}", self._pick([[], ["between_crashes"], ["design_rule"]])
            body = f"return all({claim} for a, b in zip(self.nodes, after.nodes, strict=True))"
            claims[name] = _method(["step_invariant", *marks], f"{name}(self, after: Model) -> bool", body)
        return claims

    def source(self, properties, is_plain=False):
        """Return the module. If `is_plain`, it has no sync points and no disk faults."""
        faults = "".join(f"{fault}, " for fault in self._faults if not (is_plain and "Disk" in fault))
        settings = [f"network = {self._network}", f"faults = ({faults})"]
        bounds = [f"{name}: int = {value}" for name, value in self._bounds.items() if f'"{name}"' in str(settings)]
        model = [f"nodes: Cluster[Node] = cluster({self._nodes})", f"top: int = {self._top}", *bounds, *settings]
        if "may_fail" in faults:
            model.append(_method([], "may_fail(self, node: Node) -> bool", f"return {self._when}"))
        if self._goal:
            body = f"return all(is_down(a) or {self._goal} for a in self.nodes)"
            if self._expected:
                model.append(_method([], "is_due(self) -> bool", f"return any({self._expected} for a in self.nodes)"))
            mark = "recovery_goal(when=is_due)" if self._expected else "recovery_goal()"
            model.append(_method([mark], "recovers(self) -> bool", body))
        model = "\n".join([*model, *properties])
        steps = "\n".join([*self._steps, *self._helpers])
        header = HEADER
        if "trail" not in self._absent:
            header, steps = HEADER + TRAIL, re.sub(r"Note\((.*?)\)", r"Note(\1, (\1,))", steps)
        fields = [f"{name}: {rest}" for name, rest in FIELDS.items() if f".{name}" in steps + model]
        node = "\n".join([*fields, steps.replace("sync(self)", "pass") if is_plain else steps])
        node, model = indent(node, "    "), indent(model, "    ")
        return f"{header}\nclass Node(Process):\n{node}\n\nclass Model(Protocol):\n{model}\n"
