"""Two correct models with every kind of property and premise, and the edits that put a bug into them."""

PRINTER = """\
from __future__ import annotations
from typing import Annotated, Literal
from quorate.models.language import *

Ticket = Annotated[int, Range(0, "jobs")]
SPARE = 0

@message
class Submit:
    ticket: Ticket

@message
class Done:
    ticket: Ticket

class Desk(Process):
    sent_up_to: Ticket = durable(0)
    done_up_to: Ticket = durable(0)
    tray: Literal["upper", "lower"] = durable("upper")

    def is_idle(self) -> bool:
        return self.done_up_to + SPARE >= self.sent_up_to

    @action
    def submit(self) -> None:
        require(self.done_up_to == self.sent_up_to)
        self.sent_up_to += 1
        self.broadcast(Submit(self.sent_up_to), to=Printer)

    @timer
    @action
    def resubmit(self) -> None:
        require(self.done_up_to < self.sent_up_to)
        self.broadcast(Submit(self.sent_up_to), to=Printer)

    @receive
    def on_done(self, m: Done) -> None:
        assert m.ticket > 0 and m.ticket <= self.sent_up_to
        self.done_up_to = max(self.done_up_to, m.ticket)

class Printer(Process):
    newest: Ticket = durable(0)
    printed: set[Ticket] = ghost(set())
    has_reprinted: bool = ghost(False)

    def note(self, ticket: Ticket) -> None:
        if ticket > 0 and ticket in self.printed:
            self.has_reprinted = True
        self.printed.add(ticket)

    @receive
    def on_submit(self, m: Submit, sender: Ref[Desk]) -> None:
        if m.ticket > self.newest:
            self.newest = m.ticket
            self.note(m.ticket)
        self.send(sender, Done(m.ticket))

class Office(Protocol):
    desks: Cluster[Desk] = cluster(1)
    printers: Cluster[Printer] = cluster(1)
    jobs: int = 2
    crashes: int = 1
    highest: Ticket = ghost(0)
    network = Bag(copies=1)
    faults = (Crash(times="crashes", when="may_crash"),)
    fairness = (WeakFairness("desks.submit"),)

    @initial
    def start(self, desk: Ref[Desk], is_lower: bool) -> None:
        if is_lower:
            self.desks[desk].tray = "lower"

    def may_crash(self, process: Process) -> bool:
        return all(printer.newest <= self.jobs for printer in self.printers)

    @assume
    def is_orderly(self) -> bool:
        return all(desk.done_up_to <= desk.sent_up_to for desk in self.desks)

    @constraint
    def is_small(self) -> bool:
        return all(desk.sent_up_to < 3 for desk in self.desks)

    @history
    def remember(self, before: Office) -> None:
        for desk in self.desks:
            if desk.done_up_to > self.highest:
                self.highest = desk.done_up_to

    @invariant
    def prints_once(self) -> bool:
        return not any(printer.has_reprinted for printer in self.printers if printer.newest >= 0)

    @step_invariant
    def keeps_results(self, after: Office) -> bool:
        return all(desk.done_up_to >= self.highest for desk in after.desks)

    def has_work(self) -> bool:
        return any(desk.sent_up_to > 0 for desk in self.desks)

    @recovery_goal(when=has_work)
    def finishes(self) -> bool:
        return all(desk.is_idle() for desk in self.desks)

    @eventually
    def begins(self) -> bool:
        return any(desk.sent_up_to > 0 and desk.tray in ("upper", "lower") for desk in self.desks)
"""

FORGETS = "newest: Ticket = durable", "newest: Ticket = volatile"
ANSWERS_ONCE = "        self.send(sender, Done", "            self.send(sender, Done"
REPRINTS = "m.ticket > self.newest", "m.ticket >= self.newest"
ANSWERS_AHEAD = "Done(m.ticket))", "Done(min(m.ticket + 1, 2)))"

CACHE = """\
from __future__ import annotations
from typing import Annotated
from quorate.invariants import ClientHistory, RecordedClient, linearizable
from quorate.models.language import *

Value = Annotated[int, Range(1, 1)]

@message
class Ask:
    value: Value | None

@message
class Answer:
    value: Value | None

class Store(Process):
    value: Value | None = durable(None)

    @receive
    def on_ask(self, m: Ask, sender: Ref[User]) -> None:
        if m.value is not None:
            self.value = m.value
        self.send(sender, Answer(self.value))

class User(RecordedClient[Value]):
    is_busy: bool = volatile(False)
    is_writing: bool = volatile(False)

    @action
    def write(self, value: Value) -> None:
        require(not self.is_busy)
        self.is_busy = self.is_writing = True
        self.invoke("write", value)
        self.broadcast(Ask(value), to=Store)

    @action
    def read(self) -> None:
        require(not self.is_busy)
        self.is_busy, self.is_writing = True, False
        self.invoke("read")
        self.broadcast(Ask(None), to=Store)

    @receive
    def on_answer(self, m: Answer) -> None:
        self.is_busy = False
        if self.is_writing:
            self.respond()
        else:
            self.respond(m.value)

class Cache(ClientHistory[User]):
    stores: Cluster[Store] = cluster(1)
    users: Cluster[User] = cluster(2)
    network = Bag()
    invariants = (linearizable,)
"""

DROPS_WRITES = "self.value = m.value", "self.value = None"
GUESSES = (
    "    @receive\n    def on_answer",
    '    @action\n    def guess(self) -> None:\n        require(not self.is_busy)\n        self.invoke("read")\n'
    "        self.respond(None)\n\n    @receive\n    def on_answer",
)

QUEUE = """\
from __future__ import annotations
from enum import Enum
from typing import Annotated
from quorate.invariants import ClientHistory, ClientOf, linearizable
from quorate.models.language import *

Count = Annotated[int, Range(0, "operations")]

class Mode(Enum):
    OPEN, SHUT = range(2)

@message
class Push:
    pass

@message
class Pop:
    pass

@message
class Result:
    was_found: bool | None

@record
class Visit:
    number: Count
    mode: Mode

class Jobs:
    waiting: Count = 0

    def push(self, request: Push) -> None:
        self.waiting += 1

    def pop(self, request: Pop) -> bool:
        if self.waiting == 0:
            return False
        self.waiting -= 1
        return True

class Tally(Protocol):
    operations: int = 2
    total: Count = shared(0)

    @action
    def count(self, to: Count) -> None:
        require(to > self.total and to - self.total < 2)
        self.total = to

class Broker(Process):
    pushed: Count = durable(0)
    popped: Count = durable(0)
    mode: Mode = durable(Mode.OPEN)
    visits: set[Visit] = ghost(set())
    is_overdrawn: bool = ghost(False)

    @receive
    def on_push(self, m: Push, sender: Ref[Worker]) -> None:
        self.pushed += 1
        self.visits.add(Visit(self.pushed, self.mode))
        sync(self)
        self.send(sender, Result(None))

    @receive
    def on_pop(self, m: Pop, sender: Ref[Worker]) -> None:
        if self.popped < self.pushed:
            self.popped += 1
            if not any(visit.number == self.popped for visit in self.visits):
                self.is_overdrawn = True
            self.send(sender, Result(True))
        else:
            assert self.popped == self.pushed
            self.mode = Mode.SHUT
            self.send(sender, Result(False))

class Worker(ClientOf[Jobs]):
    is_busy: bool = durable(False)

    @action
    def push(self) -> None:
        require(not self.is_busy)
        self.is_busy = True
        self.invoke(Push())
        self.broadcast(Push(), to=Broker)

    @action
    def pop(self) -> None:
        require(not self.is_busy)
        self.is_busy = True
        self.invoke(Pop())
        self.broadcast(Pop(), to=Broker)

    @receive
    def on_result(self, m: Result) -> None:
        if self.is_busy:
            self.is_busy = False
            self.respond(m.was_found)

class Model(ClientHistory[Worker]):
    brokers: Cluster[Broker] = cluster(1)
    workers: Cluster[Worker] = cluster(2)
    network = Bag()
    faults = (Crash(times=1, of=Broker),)
    invariants = (linearizable,)

    @fits
    def has_one_broker(self) -> bool:
        return len(self.brokers) == 1

    @invariant
    def pops_were_pushed(self) -> bool:
        return not any(broker.is_overdrawn or broker.popped > broker.pushed for broker in self.brokers)

    @invariant
    def finds_follow_pushes(self) -> bool:
        return all(
            broker.pushed > 0 for broker in self.brokers for each in self.under_way(Result) if each.message.was_found
        )

    @refines(Tally)
    def counts_pushes(self, spec: Tally) -> None:
        spec.total = sum(broker.pushed for broker in self.brokers)
"""
