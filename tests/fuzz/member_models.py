"""Small protocols without processes, in each spelling of the members, their state and their messages."""

from random import Random
from typing import NamedTuple

MEMBERS = {
    "symbols": 'class Server(Symbol, size="servers"):\n    pass',
    "from zero": 'Server = Annotated[int, Range(0, "servers - 1")]',
    "from one": 'Server = Annotated[int, Range(1, "servers")]',
}

STATES = {
    "maps": """
    term: Map[Server, Term] = shared(every(0))
    log: Map[Server, Log] = shared(every(()))

    def term_of(self, i: Server) -> int:
        return self.term[i]

    def log_of(self, i: Server) -> tuple[int, ...]:
        return self.log[i]

    def store(self, i: Server, term: int, log: tuple[int, ...]) -> None:
        self.term[i] = term
        self.log |= {i: log}
""",
    "records": """
    state: Map[Server, Local] = shared(every(Local(0, ())))

    def term_of(self, i: Server) -> int:
        return self.state[i].term

    def log_of(self, i: Server) -> tuple[int, ...]:
        return self.state[i].log

    def store(self, i: Server, term: int, log: tuple[int, ...]) -> None:
        self.state[i] = replace(self.state[i], term=term + 5)  # leaves its range for a moment
        self.state[i] = Local(term, log)
""",
    "dict": """
    state: dict[Server, Local] = shared({})

    def term_of(self, i: Server) -> int:
        return self.state.get(i, Local(0, ())).term

    def log_of(self, i: Server) -> tuple[int, ...]:
        return self.state.get(i, Local(0, ())).log

    def store(self, i: Server, term: int, log: tuple[int, ...]) -> None:
        self.state[i] = Local(term, log)
""",
}

MAILBOXES = {
    "set": ("frozenset[Ask | Reply] = shared(frozenset())", "self.mail |= {m}", "m in self.mail", "self.mail -= {m}"),
    "growing": ("frozenset[Ask | Reply] = shared(frozenset())", "self.mail |= {m}", "m in self.mail", "pass"),
    "counts": (
        'dict[Ask | Reply, Annotated[int, Range(0, "copies")]] = shared({})',
        "self.mail[m] = self.mail.get(m, 0) + 1",
        "self.mail.get(m, 0) > 0",
        "self.mail[m] -= 1",
    ),
    "inboxes": (
        "Map[Server, frozenset[Ask | Reply]] = shared(every(frozenset()))",
        "self.mail[m.dest] |= {m}",
        "m in self.mail[m.dest]",
        "self.mail[m.dest] -= {m}",
    ),
}

ACTIONS = {
    "on_ask": """(self, m: Ask) -> None:
        self.take(m)
        self.store(m.dest, max(m.term, self.term_of(m.dest)), self.log_of(m.dest))
        self.post(Reply(m.dest, m.source, m.term, len(self.log_of(m.dest))))""",
    "on_any": """(self, m: Ask | Reply) -> None:
        self.take(m)
        require(m.term > self.term_of(m.dest))
        self.store(m.dest, m.term, ())""",
    "overhear": """(self, grows: bool, m: Reply, i: Server) -> None:
        self.take(m)
        require(self.term_of(i) <= m.term and (grows or m.length > 0))
        self.store(i, m.term, (*self.log_of(i), m.term) if grows else ())""",
    "on_named": """(self, i: Server, j: Server, term: Term) -> None:
        require(self.term_of(i) > 0)
        self.take(Ask(j, i, term))
        self.store(i, self.term_of(i), (term,))""",
    "lose": """(self, m: Ask | Reply) -> None:
        self.take(m)""",
    "jump": """(self, term: Term, i: Server) -> None:
        require(len(self.log_of(i)) < 2 and term > self.term_of(i))
        require(self.term_of(i) != 1)
        self.store(i, term, self.log_of(i))""",
    "copy": """(self, i: Server, j: Server, length: Length) -> None:
        mine = self.term_of(i)
        require(length > 0 and mine >= self.term_of(j))
        self.store(j, mine, self.log_of(i)[:length])
        self.store(i, mine, (*self.log_of(i), mine))""",
    "commit": """(self, i: Server, some: frozenset[Server]) -> None:
        require(self.term_of(i) > 0 and len(some) > len(self.everyone()) // 2)
        self.committed = min(len(self.log_of(j)) for j in some)""",
    "peek": """(self, i: Server, length: Length) -> None:
        require(self.log_of(i)[length] > 0)  # fails before the next guard is tested
        require(self.term_of(i) > 1)
        self.committed = 0""",
    "restart": """(self, i: Server) -> None:
        self.crashed += 1
        self.store(i, self.term_of(i), ())""",
    "reset": """(self, term: Term) -> None:
        for i in self.domain(Server):
            self.store(i, term + len(self.log_of(i)), ())""",
}

TEMPLATE = """
from __future__ import annotations

from dataclasses import replace
from typing import Annotated

from quorate.models.language import *

{members}

Term = Annotated[int, Range(0, "terms")]
Length = Annotated[int, Range(0, "entries")]
Log = Annotated[tuple[Term, ...], AtMost("entries")]

@record
class Local:
    term: Term
    log: Log

@record
class Ask:
    source: Server
    dest: Server
    term: Term

@record
class Reply:
    source: Server
    dest: Server
    term: Term
    length: Length

class Drawn(Protocol):
    servers: int = {servers}
    terms: int = 2
    entries: int = 2
    copies: int = 2
    crashes: int = 1

    mail: {mailbox[0]}
    committed: Length = shared(0)
    crashed: Annotated[int, Range(0, "crashes")] = shared(0)
{state}
    def everyone(self) -> frozenset[Server]:
        return frozenset(self.domain(Server))

    def post(self, m: Ask | Reply) -> None:
        {mailbox[1]}

    def take(self, m: Ask | Reply) -> None:
        require({mailbox[2]})
        {mailbox[3]}

    @invariant
    def is_committed_somewhere(self) -> bool:
        return any(len(self.log_of(i)) >= self.committed for i in self.domain(Server))
{actions}
"""

BASIC_ACTIONS = {
    "timeout": """(self, i: Server) -> None:
        self.store(i, self.term_of(i) + 1, self.log_of(i))""",
    "ask": """(self, i: Server, j: Server) -> None:
        require(i != j and self.term_of(i) > 0)
        self.post(Ask(i, j, self.term_of(i)))""",
}


class Spelling(NamedTuple):
    members: str = "symbols"
    state: str = "maps"
    mailbox: str = "set"
    actions: tuple[str, ...] = tuple(ACTIONS)
    servers: int = 3

    @property
    def source(self):
        bodies = BASIC_ACTIONS | ACTIONS
        names = [*(name for name in BASIC_ACTIONS if name not in self.actions), *self.actions]
        return TEMPLATE.format(
            members=MEMBERS[self.members],
            state=STATES[self.state],
            mailbox=MAILBOXES[self.mailbox],
            servers=self.servers,
            actions="".join(f"\n    @action\n    def {name}{bodies[name]}\n" for name in names),
        )


def draw_spelling(random: Random):
    """Return a model whose actions are in a random order, which is that of the reference engine's steps."""
    actions = [*BASIC_ACTIONS, "on_ask", *random.sample([*ACTIONS][1:], 4)]
    random.shuffle(actions)
    kinds = (random.choice([*choices]) for choices in (MEMBERS, STATES, MAILBOXES))
    return Spelling(*kinds, tuple(actions), random.choice((2, 3)))
