"""Transactions whose commit timestamp is computed by the stores. Source: https://github.com/tikv/tikv/issues/8589"""

from __future__ import annotations

from typing import Annotated, Literal

from quorate.invariants import ClientHistory, ClientOf, linearizable
from quorate.models.language import (
    Bag,
    Cluster,
    Map,
    Process,
    Range,
    Ref,
    action,
    cluster,
    derived,
    durable,
    every,
    initial,
    message,
    present,
    receive,
    record,
    require,
)

Key = Literal["x", "y"]
KEYS: tuple[Key, ...] = ("x", "y")
Time = Annotated[int, Range(0, "timestamps")]


@record
class Lock:
    start: Time
    commit: Time


@message
class Tick:
    pass


@message
class Now:
    time: Time


@message
class Read:
    key: Key
    start: Time


@message
class Found:
    key: Key
    value: Time


@message
class Prewrite:
    key: Key
    start: Time
    earliest: Time


@message
class Prewritten:
    commit: Time | None


@message
class Commit:
    key: Key


class Oracle(Process):
    time: Time = durable(0)

    @receive
    def on_tick(self, m: Tick, sender: Ref[Client]) -> None:
        self.time += 1
        self.send(sender, Now(self.time))


class Store(Process):
    versions: dict[Key, dict[Time, Time]] = durable({})  # for each of its keys: commit time -> start time of the writer
    locks: dict[Key, Lock] = durable({})
    latest_read: Time = durable(0)

    @receive
    def on_read(self, m: Read, sender: Ref[Client]) -> None:
        lock = self.locks.get(m.key)
        require(lock is None or lock.commit > m.start)
        self.latest_read = max(self.latest_read, m.start)
        visible = [commit for commit in self.versions[m.key] if commit <= m.start]
        self.send(sender, Found(m.key, self.versions[m.key][max(visible)] if visible else 0))

    @receive
    def on_prewrite(self, m: Prewrite, sender: Ref[Client]) -> None:
        if m.key in self.locks or any(commit > m.start for commit in self.versions[m.key]):
            self.send(sender, Prewritten(None))
            return
        commit = max(self.latest_read + 1, m.earliest)
        self.locks[m.key] = Lock(m.start, commit)
        self.send(sender, Prewritten(commit))

    @receive
    def on_commit(self, m: Commit) -> None:
        lock = self.locks.pop(m.key)
        self.versions[m.key][lock.commit] = lock.start


@record
class Put:
    key: Key
    value: Time


@record
class Scan:
    pass


class Table:
    values: Map[Key, Time] = every(0)

    def put(self, m: Put) -> None:
        self.values[m.key] = m.value

    def scan(self, m: Scan) -> tuple[Time, Time]:
        return self.values["x"], self.values["y"]


class Client(ClientOf[Table]):
    """Runs transactions that write one key, or read both. A value is the start time of its writer."""

    route: dict[Key, Ref[Store]] = durable({})
    phase: Literal["idle", "starting", "open", "reading", "committing"] = durable("idle")
    start: Time = durable(0)
    key: Key | None = durable(None)
    found: dict[Key, Time] = durable({})

    @action
    def begin(self, reads: bool) -> None:
        require(self.phase == "idle")
        self.phase = "reading" if reads else "starting"
        if reads:
            self.invoke(Scan())
        self.broadcast(Tick(), to=Oracle)

    @receive
    def on_now(self, m: Now) -> None:
        self.start = m.time
        if self.phase == "starting":
            self.phase = "open"
            return
        self.found = {}
        for key in KEYS:
            self.send(self.route[key], Read(key, self.start))

    @receive
    def on_found(self, m: Found) -> None:
        self.found[m.key] = m.value
        if len(self.found) == len(KEYS):
            self.phase = "idle"
            self.respond((self.found["x"], self.found["y"]))

    @action
    def commit(self, key: Key) -> None:
        require(self.phase == "open")
        self.phase = "committing"
        self.key = key
        self.invoke(Put(key, self.start))
        self.prewrite()

    def prewrite(self) -> None:
        key = present(self.key)
        self.send(self.route[key], Prewrite(key, self.start, self.start + 1))

    @receive
    def on_prewritten(self, m: Prewritten, sender: Ref[Store]) -> None:
        if m.commit is not None:
            self.send(sender, Commit(present(self.key)))
            self.respond()
        else:
            self.fail()
        self.phase = "idle"
        self.key = None


class Database(ClientHistory[Client]):
    oracles: Cluster[Oracle] = cluster(1)
    stores: Cluster[Store] = cluster(2)
    clients: Cluster[Client] = cluster(2)
    timestamps: int = 3
    operations: int = derived("timestamps")
    network = Bag()
    invariants = (linearizable,)

    @initial
    def place(self, route: Map[Key, Ref[Store]]) -> None:
        for key in KEYS:
            self.stores[route[key]].versions[key] = {}
        for client in self.clients:
            client.route = {key: route[key] for key in KEYS}
