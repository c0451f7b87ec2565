"""Models with queues of several kinds of message, logs within those, and unions in every position of a field.

Each action is a few statements, whose holes are filled at random. Values often leave their range, by a little or a lot.
"""

import re
from random import Random

TEMPLATE = """
from __future__ import annotations

from dataclasses import replace
from typing import Annotated

from quorate.models.language import *

class Server(Symbol, size="servers"):
    pass

Term = Annotated[int, Range({lowest}, "terms")]

@record
class Entry:
    stamp: tuple[Term, Term]
    author: Server
    acks: frozenset[Server]
    after: Annotated[int, Range(-1, "entries")] | None

Log = Annotated[tuple[Entry, ...], AtMost("entries")]

@record
class Ask:
    term: Term

@record
class Offer:
    term: Term
    log: Log

@record
class Append:
    term: Term
    entry: Entry

@record
class Tally:
    term: Term
    votes: Map[Server, Term]

@record
class Marks:
    term: Term
    marks: dict[Term, bool]

Packet = Ask | Offer | Append | Tally | Marks
Queue = Annotated[tuple[Packet, ...], AtMost("entries + 1")]

@record
class Held:
    packet: Packet
    since: Term

@record
class Key:
    term: Term
    server: Server

LATE = Entry((0, 8), Server.nth(0), frozenset(), None)
FIRST = Entry((1, 1), Server.nth(1), frozenset(), -1)
BOTH = (FIRST, LATE)

class Drawn(Protocol):
    servers: int = 2
    terms: int = 2
    entries: int = 2

    term: Map[Server, Term] = shared(every(1))
    log: Map[Server, Log] = shared(every(()))
    wire: Map[Server, Map[Server, Queue]] = shared(every(every(())))
    spool: Queue = shared(())
    last: Packet = shared(Ask(1))
    pending: Packet | None = shared(None)
    inbox: Map[Server, Packet | None] = shared(every(None))
    cached: dict[Server, Packet] = shared({{}})
    held: Held = shared(Held(Ask(1), 1))
    seen: frozenset[Log] = shared(frozenset())
    counts: dict[Key, Term] = shared({{}})
    marks: dict[Term, bool] = shared({{}})
    result: bool = shared(False)

    def newest(self, log: Log) -> Entry:
        return log[-1] if log else FIRST

    def head(self, queue: Queue) -> Packet:
        for packet in queue:
            if packet.term > 0:
                return packet
        return self.last

    @invariant
    def claim(self) -> bool:
        return all({claim} for i in self.domain(Server) for j in self.domain(Server))
{actions}
"""

CHOICES = {
    "server": ("i", "j", "i", "j", "Server.nth(0)", "<entry>.author"),
    "term": (
        *["self.term[<server>]"] * 4,
        "1",
        "self.term[i] + 1",
        "self.term[j] - 1",
        "self.terms + 6",
        "<packet>.term",
    ),
    "index": ("0", "1", "1", "-1", "self.term[i]"),
    "entry": (
        "Entry((<term>, <term>), <server>, frozenset({i}), None)",
        "Entry((1, <term>), j, frozenset(), len(<log>))",
        "self.newest(self.log[i])",
        "self.newest(<log>)",
        "replace(self.newest(self.log[j]), acks=frozenset({i, j}))",
        "FIRST",
        "LATE",
    ),
    "log": (
        *["self.log[<server>]"] * 4,
        "()",
        "BOTH",
        "(<entry>, <entry>)",
        "(<log> + (<entry>,))",
        "(<entry>, *<log>)",
        "<log>[:<index>]",
        "<log>[<index>:]",
        "self.log[i][::-1]",
        "tuple(replace(e, author=j) for e in self.log[i])",
        "tuple(e for e in <log> if e.author != i)",
        "(<log> if <test> else <log>)",
    ),
    "packet": (
        "Ask(<term>)",
        "Offer(<term>, <log>)",
        "Append(<term>, <entry>)",
        "Tally(<term>, self.term)",
        "Tally(1, every(<term>))",
        "Tally(1, Map({k: <term> for k in self.domain(Server)}))",
        "Marks(1, self.marks | {<term>: True})",
        "self.last",
        "self.held.packet",
        "self.head(<queue>)",
        "(self.inbox[i] or self.last)",
        "self.cached.get(j, self.last)",
    ),
    "queue": (
        *["self.wire[<server>][<server>]"] * 4,
        "self.spool",
        "self.spool[1:]",
        "self.wire[j][i][<index>:]",
        "(self.wire[i][j] + self.spool[:1])",
        "tuple(p for p in self.spool if not isinstance(p, Ask))",
    ),
    "test": (
        "self.term[i] < self.term[j]",
        "len(<queue>) > 1",
        "isinstance(<packet>, Offer | Ask)",
        "self.log[i] == <log>",
        "self.spool == <queue>",
        "self.last in <queue>",
        "<entry> in self.log[j]",
        "self.pending == self.inbox[j]",
        "self.log[i] in self.seen",
        "Key(<term>, j) in self.counts",
        "any(key.term >= self.terms for key in self.counts)",
        "len(self.counts) > 2",
    ),
    "statement": (
        *["self.wire[<server>][<server>] += (<packet>,)"] * 3,
        "self.wire[j][i] = self.wire[j][i][1:]",
        "self.wire[i][j] = ()",
        "self.wire[i][j] = <queue>",
        "self.wire[i][j] = (<packet>, <packet>)",
        "self.wire[i] = every(<queue>)",
        "self.wire[i] = Map({k: self.wire[k][j] for k in self.domain(Server)})",
        "self.wire[i][j], self.wire[j][i] = self.wire[j][i], self.wire[i][j]",
        "self.wire[i] = self.wire[j] | {i: <queue>}",
        "for k in self.domain(Server):\n    self.wire[k][i] = self.wire[i][k][1:]",
        "self.spool = <queue>",
        "self.spool = (<packet>, *self.spool)[:2]",
        "self.log[<server>] = <log>",
        "self.log[i] += (<entry>,)",
        "self.term[<server>] = <term>",
        "self.last = <packet>",
        "self.pending = <packet> if <test> else None",
        "self.inbox[<server>] = <packet>",
        "self.inbox[i] = self.pending",
        "self.cached[i] = <packet>",
        "self.held = replace(self.held, packet=<packet>)",
        "self.seen |= {<log>}",
        "self.counts[Key(<term>, <server>)] = <term>",
        "self.counts = {key: 1 for key in self.counts if key.server != i}",
        "self.marks[<term>] = True",
        "self.result = None in (<log> + (None,))[:2]",
        "self.result = <test>",
        "require(<test>)",
        "m = self.spool[0]\nself.spool = self.spool[1:]\nif isinstance(m, Offer):\n    self.log[i] = m.log",
        "old = self.wire[i][j]\nself.wire[i][j] = self.spool\nself.spool = old",
    ),
}

_HOLE = re.compile(rf"<({'|'.join(CHOICES)})>")
MAX_DEPTH = 3


def _fill(text, random, depth=0):
    def choose(hole):
        choices = CHOICES[hole[1]]
        if depth >= MAX_DEPTH:
            choices = [choice for choice in choices if not _HOLE.search(choice)] or choices
        return _fill(random.choice(choices), random, depth + 1)

    return _HOLE.sub(choose, text)


def draw_model(random: Random, actions=3):
    """Return the source of a model, whose class is `Drawn`."""
    texts = []
    for number in range(actions):
        body = _fill("\n".join(["<statement>"] * random.randint(1, 3)), random).replace("\n", "\n        ")
        texts.append(f"\n    @action\n    def step_{number}(self, i: Server, j: Server) -> None:\n        {body}\n")
    return TEMPLATE.format(lowest=random.choice((-1, 0, 0, 1)), claim=_fill("<test>", random), actions="".join(texts))
