"""Models that outgrow their slots late, and the means to start them with few slots or with enough."""

from __future__ import annotations

from contextlib import contextmanager
from typing import Annotated
from unittest.mock import patch

from quorate.checker.codegen import reuse
from quorate.checker.codegen.layout import room
from quorate.checker.engines.distributed import store
from quorate.checker.engines.native import running
from quorate.models.language import (
    Bag,
    Cluster,
    Fifo,
    MessageSet,
    Network,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    constraint,
    durable,
    invariant,
    message,
    receive,
    require,
    search_bound,
    shared,
    vacuous_unless,
)

Key = Annotated[int, Range(0, 9999)]
Count = Annotated[int, Range(0, 20)]


@contextmanager
def with_slots(members, messages=16):
    """Start with these slots, and yield a list that tells of each growth whether the levels were converted."""
    growths = []
    convert = store.convert_levels

    def convert_and_note(group, ledger, *given):
        levels = convert(group, ledger, *given)
        if ledger.levels:
            growths.append(bool(levels))
        return levels

    with (
        patch.multiple(reuse, estimate_slots=lambda *given, **named: {}, model_key=lambda program: None),
        patch.object(room, "MIN_SLOTS", members),
        patch.object(running, "SLOTS", messages),
        patch.object(store, "convert_levels", convert_and_note),
    ):
        yield growths


class Keeper(Process):
    keys: set[Key] = durable(set())
    friend: Ref[Keeper] | None = durable(None)

    @action
    def add(self, is_far: bool) -> None:
        require(len(self.keys) < 2 or (self.friend is not None and not is_far and len(self.keys) < 5))
        self.keys.add(len(self.keys) + (9000 if is_far else 0))

    @action
    def befriend(self, other: Ref[Keeper]) -> None:
        require(self.friend is None)
        self.friend = other


class Keepers(Protocol):
    """Symmetric sets, with a constraint, a witness and a violation before they grow, and a violation after that."""

    limit: int = 9
    keepers: Cluster[Keeper] = cluster(2)
    faults = ()

    @constraint
    def one_is_near(self) -> bool:
        return any(9000 not in keeper.keys for keeper in self.keepers)

    @invariant
    def is_early(self) -> bool:
        return self.limit > 4 or all(9001 not in keeper.keys for keeper in self.keepers)

    def has_one_key(self) -> bool:
        return sum(len(keeper.keys) for keeper in self.keepers) == 1

    @invariant
    @vacuous_unless(has_one_key)
    def is_small(self) -> bool:
        return all(len(keeper.keys) <= self.limit for keeper in self.keepers)


class Shelves(Protocol):
    """Dicts in a list and a set in an optional, between other fields."""

    count: Count = shared(0)
    shelves: tuple[dict[Key, Count], dict[Key, Count]] = shared(({}, {}))
    spare: frozenset[Key] | None = shared(None)
    is_odd: bool = shared(False)

    @action
    def put(self, is_left: bool) -> None:
        require(self.count < 6)
        self.count += 1
        self.is_odd = not self.is_odd
        left, right = self.shelves
        entry = {1000 * self.count: self.count}
        self.shelves = (left | entry, right) if is_left else (left, right | entry)
        self.spare = frozenset(left)

    @invariant
    def all_are_kept(self) -> bool:
        return len(self.shelves[0]) + len(self.shelves[1]) == self.count


class Dense(Protocol):
    """A set that has a bit for each value once it needs more than 16 slots."""

    items: set[Annotated[int, Range(0, 599)]] = shared(set())
    is_marked: bool = shared(False)

    @action
    def add(self, mark: bool) -> None:
        require(len(self.items) < 20)
        self.items.add(30 * len(self.items))
        self.is_marked = mark

    @invariant
    def is_small(self) -> bool:
        return len(self.items) <= 20


class Asked(Protocol):
    """A set that only a property overflows, so that the shards raise the error and not the driver."""

    items: set[Key] = shared(set())

    @action
    def add(self, is_far: bool) -> None:
        require(len(self.items) < 4)
        self.items.add(len(self.items) + (9000 if is_far else 0))

    @invariant
    def has_room(self) -> bool:
        mirrored: set[Key] = set()
        for key in self.items:
            mirrored.add(key)
            mirrored.add(9999 - key)
        return len(mirrored) == 2 * len(self.items)


class Overshooting(Protocol):
    """Only the first state has a step that the reference engine must take."""

    terms: int = search_bound(1)
    seen: set[Annotated[int, Range(0, "terms")]] = shared(set())
    items: set[Key] = shared(set())

    @action
    def overshoot(self) -> None:
        require(not self.items)
        self.seen |= {self.terms + 1}

    @action
    def add(self) -> None:
        require(len(self.items) < 5)
        self.items.add(len(self.items))

    @invariant
    def is_small(self) -> bool:
        return len(self.items) <= 5


@message
class Note:
    number: Annotated[int, Range(0, 999)]


class Writer(Process):
    written: Count = durable(0)
    is_read: bool = durable(False)

    @action
    def write(self) -> None:
        require(self.written < 3)
        self.written += 1
        self.broadcast(Note(300 * self.written))

    @receive
    def on_note(self, m: Note) -> None:
        self.is_read = m.number == 600


class Writers(Protocol):
    writers: Cluster[Writer] = cluster(2)
    network: Network = Bag()
    faults = ()

    @invariant
    def is_short(self) -> bool:
        return all(writer.written <= 3 for writer in self.writers)


class QueuedWriters(Writers):
    network: Network = Fifo()


class PostingWriters(Writers):
    network: Network = MessageSet()


class Collector(Process):
    has_asked: bool = durable(False)
    is_told: bool = durable(False)
    keys: set[Key] = durable(set())

    @action
    def ask(self) -> None:
        require(not self.has_asked)
        self.has_asked = True
        self.broadcast(Note(7))

    @receive
    def on_note(self, m: Note) -> None:
        self.is_told = not self.is_told

    @action
    def collect(self) -> None:
        require(self.is_told and len(self.keys) < 5)
        self.keys.add(1000 * len(self.keys))


class Collectors(Protocol):
    """Sets that grow on an unbounded network."""

    collectors: Cluster[Collector] = cluster(2)
    network: Network = MessageSet()
    faults = ()

    @invariant
    def is_small(self) -> bool:
        return all(len(collector.keys) <= 5 for collector in self.collectors)
