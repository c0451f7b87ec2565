"""The mutex of etcd's client, whose unlock deletes the session's key whichever acquisition created it.

The retry of an unlock that seemed to fail releases a later acquisition in the same session.
https://github.com/etcd-io/etcd/issues/22082

Model-written simplifications: the store is one process, no lease expires, and a session's requests arrive in order.
"""

from __future__ import annotations

from typing import Annotated, Literal

from quorate.models.language import (
    Cluster,
    Fifo,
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
)

Revision = Annotated[int, Range(0, "revisions")]


@message
class Lock:
    """A request to create the session's key if it is absent, and to wait for all older keys to go."""


@message
class Locked:
    """The reply that the session's key is the oldest."""

    created: Revision


@message
class Unlock:
    """A request to delete the session's key, from the mutex that has this revision."""

    created: Revision


@message
class Unlocked:
    """The reply to an unlock."""

    created: Revision


class Store(Process):
    """The keys under the lock's prefix, each with the revision that created it."""

    revision: Revision = durable(0)
    keys: dict[Ref[Session], Revision] = durable({})
    waiting: set[Ref[Session]] = durable(set())

    @receive
    def on_lock(self, m: Lock, sender: Ref[Session]) -> None:
        if sender not in self.keys:
            self.revision += 1
            self.keys[sender] = self.revision
        self.waiting.add(sender)

    @action
    def wake(self, session: Ref[Session]) -> None:
        require(session in self.waiting and session in self.keys)
        require(self.keys[session] == min(self.keys.values()))
        self.waiting.remove(session)
        self.send(session, Locked(self.keys[session]))

    @receive
    def on_unlock(self, m: Unlock, sender: Ref[Session]) -> None:
        if self.deletes(m, sender):
            del self.keys[sender]
        self.send(sender, Unlocked(m.created))

    def deletes(self, m: Unlock, session: Ref[Session]) -> bool:
        return session in self.keys


class Session(Process):
    """An application that makes a new mutex for each critical section."""

    state: Literal["idle", "locking", "holding", "unlocking"] = durable("idle")
    created: Revision = durable(0)
    failed: set[Revision] = durable(set())  # the mutexes whose unlock returned an error

    @action
    def lock(self) -> None:
        require(self.state == "idle")
        self.state = "locking"
        self.broadcast(Lock(), to=Store)

    @receive
    def on_locked(self, m: Locked) -> None:
        if self.state == "locking" and m.created > self.created:
            self.state = "holding"
            self.created = m.created

    @action
    def unlock(self) -> None:
        require(self.state == "holding")
        self.state = "unlocking"
        self.broadcast(Unlock(self.created), to=Store)

    @receive
    def on_unlocked(self, m: Unlocked) -> None:
        if self.state == "unlocking" and m.created == self.created:
            self.state = "idle"

    @action
    def time_out(self) -> None:
        require(self.state == "unlocking")
        self.state = "idle"
        self.failed.add(self.created)

    @action
    def retry(self, created: Revision) -> None:
        require(created in self.failed)
        self.failed.remove(created)
        self.broadcast(Unlock(created), to=Store)


class EtcdMutex(Protocol):
    """Sessions that compete for one lock."""

    stores: Cluster[Store] = cluster(1)
    sessions: Cluster[Session] = cluster(2)
    revisions: int = 2
    messages: int = 4
    network = Fifo(capacity="messages")

    @invariant
    def mutual_exclusion(self) -> bool:
        """At most one session holds the lock."""
        return sum(session.state == "holding" for session in self.sessions) <= 1
