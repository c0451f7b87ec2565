"""Models whose bug lies beyond the declared bounds, where only some runs of a default check reach it."""

from random import Random
from textwrap import dedent, indent

HEADER = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

"""

INVARIANT = """
@invariant
def nodes_are_sound(self) -> bool:
    return all(node.is_sound() for node in self.nodes)
"""


def _source(top, node, model):
    parts = indent(dedent(node), "    "), indent(dedent(model) + INVARIANT, "    ")
    return f"{HEADER}{dedent(top)}\nclass Node(Process):{parts[0]}\nclass Model(Protocol):{parts[1]}"


def _election(random, is_current, is_enough, is_sound):
    top = """
        Epoch = Annotated[int, Range(0, "epochs")]

        @message
        class Call:
            epoch: Epoch

        @message
        class Answer:
            epoch: Epoch
        """
    node = f"""
        epoch: Epoch = durable(0)
        backers: set[Ref[Node]] = volatile(set())
        is_chosen: bool = volatile(False)
        has_old_answer: bool = volatile(False)

        def move_to(self, epoch: int) -> None:
            self.epoch, self.backers, self.is_chosen, self.has_old_answer = epoch, set(), False, False

        @action
        def call(self) -> None:
            self.move_to(self.epoch + 1)
            self.backers = {{self.id}}
            self.broadcast(Call(self.epoch))

        @receive
        def on_call(self, m: Call, sender: Ref[Node]) -> None:
            require(m.epoch > self.epoch)
            self.move_to(m.epoch)
            self.send(sender, Answer(m.epoch))

        @receive
        def on_answer(self, m: Answer, sender: Ref[Node]) -> None:
            require(self.id in self.backers and not self.is_chosen and {is_current})
            self.backers.add(sender)
            self.has_old_answer = m.epoch != self.epoch
            self.is_chosen = {is_enough}

        def is_sound(self) -> bool:
            return {is_sound}
        """
    model = f"""
        nodes: Cluster[Node] = cluster(3)
        epochs: int = 1
        network = {random.choice(["MessageSet()", "Bag(copies=1)"])}
        """
    return _source(top, node, model)


def voters(random):
    """The quorum is one too small in a cluster of four or five."""
    is_enough = f"len(self.backers) > (len(self.peers) + 1) // 2 - len(self.peers) // {random.choice([3, 4, 4])}"
    return _election(random, "m.epoch == self.epoch", is_enough, "not self.is_chosen or self.is_quorum(self.backers)")


def rounds(random):
    """An answer to an earlier call counts."""
    is_current = f"m.epoch in (self.epoch, self.epoch - {random.choice([1, 2])})"
    return _election(random, is_current, "self.is_quorum(self.backers)", "not self.has_old_answer")


def crashes(random):
    """Each restart uses up a spare copy, and there is one for each declared crash."""
    budget = random.choice([1, 2])
    node = f"""
        copies: Annotated[int, Range(0, {budget + 1})] = durable({budget + 1})
        is_busy: bool = volatile(False)

        @action
        def work(self) -> None:
            self.is_busy = True

        @restart
        def recover(self) -> None:
            self.copies = max(0, self.copies - 1)

        def is_sound(self) -> bool:
            return self.copies > 0
        """
    model = f"""
        nodes: Cluster[Node] = cluster(1)
        crashes: int = {budget}
        faults = (Crash(times="crashes"),)
        """
    return _source("", node, model)


def queue(random):
    """A sender has more messages unanswered than the declared queues can hold."""
    room = random.choice([1, 2])
    top = """
        @message
        class Ping:
            pass

        @message
        class Pong:
            pass

        class Echo(Process):
            @receive
            def on_ping(self, m: Ping, sender: Ref[Node]) -> None:
                self.send(sender, Pong())
        """
    node = f"""
        waiting: Annotated[int, Range(0, {2 * room + 1})] = durable(0)

        @action
        def ping(self) -> None:
            self.waiting += 1
            self.broadcast(Ping(), to=Echo)

        @receive
        def on_pong(self, m: Pong) -> None:
            self.waiting -= 1

        def is_sound(self) -> bool:
            return self.waiting <= {2 * room}
        """
    model = f"""
        nodes: Cluster[Node] = cluster(1)
        echoes: Cluster[Echo] = cluster(1)
        room: int = {room}
        network = Fifo(capacity="room")
        """
    return _source(top, node, model)


def symbols(random):
    """A node remembers one key more than the model declares."""
    keys = random.choice([1, 2])
    top = """
        class Key(Symbol, size="keys"):
            pass
        """
    node = f"""
        seen: set[Key] = durable(set())

        @action
        def store(self, key: Key) -> None:
            self.seen.add(key)

        def is_sound(self) -> bool:
            return len(self.seen) <= {keys}
        """
    return _source(top, node, f"\nnodes: Cluster[Node] = cluster(1)\nkeys: int = {keys}\n")


def overtaking(random):
    """The last message can arrive first, but only with more in flight than the literal capacity.

    Another invariant fails only on a network that repeats messages.
    """
    last = random.choice([7, 8])
    top = f"""
        Number = Annotated[int, Range(0, {last})]

        @message
        class Part:
            number: Number

        class Source(Process):
            made: Number = durable(0)

            @action
            def make(self) -> None:
                require(self.made < {last})
                self.made += 1
                self.broadcast(Part(self.made), to=Node)
        """
    node = f"""
        parts: Number = durable(0)
        opener: Number = durable(0)

        @receive
        def on_part(self, m: Part) -> None:
            self.opener = self.opener if self.parts else m.number
            self.parts = min(self.parts + 1, {last})

        def is_sound(self) -> bool:
            return self.opener < {last}
        """
    model = """
        nodes: Cluster[Node] = cluster(1)
        sources: Cluster[Source] = cluster(1)
        network = Bag(capacity=2)

        @invariant
        def no_part_is_invented(self) -> bool:
            return all(node.parts <= source.made for node in self.nodes for source in self.sources)
        """
    return _source(top, node, model)


def window(random):
    """A correct design, which needs the declared length of its list."""
    length = random.choice([2, 3])
    node = f"""
        kept: int = parameter("kept")
        notes: Annotated[list[bool], AtMost("kept")] = durable([])
        taken: Annotated[int, Range(0, {length})] = durable(0)

        @action
        def note(self, value: bool) -> None:
            self.notes = [*self.notes, value][-self.kept :]
            self.taken = min(self.taken + 1, {length})

        def is_sound(self) -> bool:
            return len(self.notes) >= self.taken
        """
    return _source("", node, f"\nnodes: Cluster[Node] = cluster(1)\nkept: int = {length}\n")


def resend(random):
    """From the second epoch on, a parcel arrives after a long relay. Each hop needs a signal that was used before."""
    hops, signals = random.choice([(11, 7), (12, 8), (13, 9)])
    top = f"""
        Signal = Annotated[int, Range(0, {signals - 1})]

        @message
        class Parcel:
            hops: Annotated[int, Range(0, {hops})]

        @message
        class Switch:
            signal: Signal

        class Tower(Process):
            epoch: Annotated[int, Range(0, "epochs")] = durable(0)

            @action
            def begin_epoch(self) -> None:
                self.epoch += 1
                if self.epoch == 2:
                    self.broadcast(Parcel(0), to=Node)

            @action
            def switch(self, signal: Signal) -> None:
                self.broadcast(Switch(signal), to=Node)
        """
    node = f"""
        signal: Signal = durable(0)
        has_parcel: bool = durable(False)

        @receive
        def on_switch(self, m: Switch) -> None:
            self.signal = m.signal

        @receive
        def on_parcel(self, m: Parcel) -> None:
            self.has_parcel = m.hops == {hops}
            if m.hops < {hops} and self.signal == 5 * m.hops % {signals}:
                self.send(self.id, Parcel(m.hops + 1))

        def is_sound(self) -> bool:
            return not self.has_parcel
        """
    model = """
        nodes: Cluster[Node] = cluster(1)
        towers: Cluster[Tower] = cluster(1)
        epochs: int = 1
        network = Bag()
        """
    return _source(top, node, model)


def tie(random):
    """A false assertion reads only sizes, in a branch that needs an even cluster."""
    claim = random.choice(["len(self.nodes) == 0", "len(self.nodes) % 2 == 1 and len(self.nodes) < 0"])
    node = """
        is_left: bool = durable(False)

        @action
        def move(self) -> None:
            self.is_left = True

        def is_sound(self) -> bool:
            return self.is_left or not self.is_left
        """
    model = f"""
        nodes: Cluster[Node] = cluster({random.choice([3, 3, 5])})
        is_counted: bool = shared(False)

        @action
        def count(self) -> None:
            self.is_counted = True
            if 2 * sum(node.is_left for node in self.nodes) == len(self.nodes):
                assert {claim}
        """
    return _source("", node, model)


TRAPS = [voters, rounds, crashes, queue, symbols, overtaking, window, resend, tie]


def generate(seed):
    """Return the source of a module that defines the protocol `Model`."""
    return TRAPS[seed % len(TRAPS)](Random(seed))
