"""Transactions whose commit timestamp is computed by the stores. Source: https://github.com/tikv/tikv/issues/8589"""

from __future__ import annotations

from typing import Annotated, Literal

from quorate.models.language import (
    AtMost,
    Bag,
    Cluster,
    Map,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    explanation,
    ghost,
    history,
    initial,
    invariant,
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


class Client(Process):
    """Runs transactions that write one key, or read both. A value is the start time of its writer."""

    route: dict[Key, Ref[Store]] = durable({})
    phase: Literal["idle", "starting", "open", "reading", "committing"] = durable("idle")
    start: Time = durable(0)
    key: Key | None = durable(None)
    found: dict[Key, Time] = durable({})

    @action
    def begin(self) -> None:
        require(self.phase == "idle")
        self.phase = "starting"
        self.broadcast(Tick(), to=Oracle)

    @receive
    def on_now(self, m: Now) -> None:
        self.start = m.time
        self.phase = "open"

    @action
    def read_all(self) -> None:
        require(self.phase == "open")
        self.phase = "reading"
        self.found = {}
        for key in KEYS:
            self.send(self.route[key], Read(key, self.start))

    @receive
    def on_found(self, m: Found) -> None:
        self.found[m.key] = m.value
        if len(self.found) == len(KEYS):
            self.phase = "idle"

    @action
    def commit(self, key: Key) -> None:
        require(self.phase == "open")
        self.phase = "committing"
        self.key = key
        self.prewrite()

    def prewrite(self) -> None:
        key = present(self.key)
        self.send(self.route[key], Prewrite(key, self.start, self.start + 1))

    @receive
    def on_prewritten(self, m: Prewritten, sender: Ref[Store]) -> None:
        if m.commit is not None:
            self.send(sender, Commit(present(self.key)))
            self.acknowledged.add(self.start)
        self.phase = "idle"
        self.key = None

    acknowledged: set[Time] = ghost(set())


@record
class Write:
    key: Key
    value: Time
    after: frozenset[Time]  # the writes that were acknowledged when its commit was requested


class Database(Protocol):
    oracles: Cluster[Oracle] = cluster(1)
    stores: Cluster[Store] = cluster(2)
    clients: Cluster[Client] = cluster(2)
    timestamps: int = 3
    network = Bag()
    writes: Annotated[list[Write], AtMost("timestamps")] = ghost([])

    @initial
    def place(self, route: Map[Key, Ref[Store]]) -> None:
        for key in KEYS:
            self.stores[route[key]].versions[key] = {}
        for client in self.clients:
            client.route = {key: route[key] for key in KEYS}

    @history
    def remember(self, before: Database) -> None:
        done = frozenset(value for client in self.clients for value in client.acknowledged)
        for old, new in zip(before.clients, self.clients, strict=True):
            if old.phase == "open" and new.key is not None:
                self.writes.append(Write(new.key, new.start, done))

    @invariant
    @explanation("{client} read {client.found}, but {earlier} was acknowledged before {later} was requested")
    def no_causal_reverse(self) -> bool:
        """A snapshot that has a write also has those that were acknowledged before it was requested."""
        return all(
            client.found[earlier.key] >= earlier.value
            for client in self.clients
            if len(client.found) == len(KEYS)
            for later in self.writes
            if client.found[later.key] == later.value
            for earlier in self.writes
            if earlier.value in later.after
        )
