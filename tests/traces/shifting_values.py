"""Handlers and invariants whose values change between a test and the place where its result is used."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Cluster,
    Crash,
    MessageSet,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    invariant,
    message,
    receive,
    require,
    sync,
)

__all__ = [
    "Accumulates",
    "AnswersWithEffect",
    "AssertsWithEffect",
    "BuildsEarly",
    "BuildsOneOfTwo",
    "ChangesCollection",
    "ChangesOperand",
    "CombinesTwoStates",
    "Disk",
    "KeepsDefault",
    "Loops",
    "PassesAnswer",
    "PassesConstant",
    "Properties",
    "Reassigns",
    "Server",
    "Service",
    "SkipsAssignment",
    "TestsWithEffect",
]

Small = Annotated[int, Range(0, 9)]


@message
class Ask:
    pass


@message
class Reply:
    is_granted: bool


class Server(Process):
    """Each subclass refuses, although it `is_open`."""

    is_open: bool = durable(True)
    is_busy: bool = durable(True)
    load: Small = durable(3)
    queue: set[Small] = durable({1, 2})

    @receive
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        grants = self.is_open and not self.is_busy
        self.is_open = False
        self.send(sender, Reply(grants))

    def answer(self, client: Ref[Client], grants: bool) -> None:
        if self.load > 0:
            self.is_open = False
        self.send(client, Reply(grants))

    def take(self) -> bool:
        if not self.is_open:
            return False
        self.is_open = False
        return not self.is_busy


class Client(Process):
    was_refused: bool = durable(False)

    @action
    def ask(self) -> None:
        self.broadcast(Ask(), to=Server)

    @receive
    def on_reply(self, m: Reply) -> None:
        self.was_refused = not m.is_granted


class Service(Protocol):
    servers: Cluster[Server] = cluster(1)
    clients: Cluster[Client] = cluster(1)
    network = MessageSet()

    @invariant
    def never_refused(self) -> bool:
        return not any(client.was_refused for client in self.clients)


class ChangesOperand(Server):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        grants: bool = self.load < 2
        self.load += 1
        self.send(sender, Reply(grants))


class ChangesCollection(Server):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        waiting = set(self.queue)
        grants = len(waiting) < 2
        waiting.add(7)
        self.send(sender, Reply(grants))


class SkipsAssignment(Server):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        grants = not self.is_busy
        if self.load == 0:
            grants = self.load > 5
        self.send(sender, Reply(grants))


class Reassigns(Server):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        limit, grants = 2, self.is_open
        grants = grants and self.load < limit
        limit = 1
        self.send(sender, Reply(grants))


class Loops(Server):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        grants = True
        for item in sorted(self.queue):
            if item == 1:
                grants = item > self.load
        self.send(sender, Reply(grants))


class PassesAnswer(Server):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        self.answer(sender, self.is_open and not self.is_busy)


class PassesConstant(Server):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        if self.is_busy:
            self.answer(sender, False)


class KeepsDefault(Server):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        grants = False
        if not self.is_busy:
            grants = True
        self.answer(sender, grants)


class BuildsEarly(Server):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        reply = Reply(self.is_open and not self.is_busy)
        if self.load > 0:
            self.is_open = False
            self.send(sender, reply)


class BuildsOneOfTwo(Server):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        self.send(sender, Reply(self.load > 5) if self.load == 0 else Reply(not self.is_busy))


class TestsWithEffect(Server):
    __test__ = False

    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        if not self.take():
            self.send(sender, Reply(False))


class AnswersWithEffect(Server):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        self.send(sender, Reply(self.take()))


class Accumulates(Server):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        grants = self.load > 1
        grants &= not self.is_busy
        if self.is_open:
            self.send(sender, Reply(grants))


class CombinesTwoStates(Server):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        is_idle = self.load == 0
        self.load = 4
        self.send(sender, Reply(is_idle or self.load > 5))


class AssertsWithEffect(Server):
    def on_ask(self, m: Ask, sender: Ref[Client]) -> None:
        assert self.take()


class Syncs(Process):
    written: Small = durable(0)
    has_begun: bool = durable(False)

    @action
    def write(self) -> None:
        require(not self.has_begun)
        self.has_begun = True
        sync(self)
        self.written = 1
        sync(self)
        if self.written == 1:
            self.written = 2


class Disk(Protocol):
    writers: Cluster[Syncs] = cluster(1)
    faults = (Crash(times=1),)

    @invariant
    def is_atomic(self) -> bool:
        return not any(writer.has_begun and writer.written == 0 for writer in self.writers)


class Properties(Protocol):
    """Every invariant is false in the initial state."""

    servers: Cluster[Server] = cluster(1)
    clients: Cluster[Client] = cluster(1)
    network = MessageSet()

    @invariant
    def reassigned(self) -> bool:
        limit = 2
        is_low = all(server.load < limit for server in self.servers)
        limit = 1
        return is_low

    @invariant
    def appended(self) -> bool:
        loads = [server.load for server in self.servers]
        is_empty = len(loads) == 0
        loads.append(0)
        return is_empty

    @invariant
    def changed_in_branch(self) -> bool:
        total = sum(server.load for server in self.servers)
        if total > 2:
            total += 1
            return False
        return True

    @invariant
    def shadowed(self) -> bool:
        flag = len(self.servers) > 5
        return flag is not None and all(flag for flag in (True, False))

    @invariant
    def loop_variable(self) -> bool:
        for number in (1, 2):
            number += 2  # the case under test
            if number > 2:
                return False
        return True
