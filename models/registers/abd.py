"""The ABD register (Attiya, Bar-Noy and Dolev, "Sharing Memory Robustly in Message-Passing Systems", 1995).

An atomic register that tolerates the failure of a minority of servers. Each operation queries a majority for the newest
version, then stores a version on a majority. A write stores a newer version. A read writes back the one it found, so no
later read returns an older one. Multiple writers follow Lynch and Shvartsman ("Robust Emulation of Shared Memory Using
Dynamic Quorum-Acknowledged Broadcasts", 1997).

A step invokes an operation or handles one message. A failed server is one whose messages are never delivered.
"""

from __future__ import annotations

from enum import Enum
from typing import Annotated, Any

from ...invariants import linearizable_register
from ..language import (
    Bag,
    Cluster,
    Figures,
    Invariants,
    Network,
    Process,
    Range,
    Ref,
    Size,
    Sizes,
    StepInvariants,
    action,
    cluster,
    design_rule,
    durable,
    explanation,
    from_client,
    in_phase,
    message,
    rank,
    receive,
    record,
    require,
    search_bound,
    step_invariant,
)
from ._clients import Client, Register, Serial, Value

Number = Annotated[int, Range(0, "operations")]
"""A version number. The initial version is 0."""


@record
class Version:
    """A tagged value. Versions are ordered by number, then by the writer's rank."""

    number: Number
    value: Value | None


@message
class Query:
    """A request for the server's version. `serial` identifies the client's operation."""

    serial: Serial


@message
class Newest:
    """The reply to Query."""

    serial: Serial
    version: Version


@message
class Store:
    """A request to store a version unless the server has a newer one."""

    serial: Serial
    version: Version


@message
class Stored:
    """The acknowledgement of Store."""

    serial: Serial


class Server(Process):
    """A replica that stores the newest version it has received."""

    version: Version = durable(Version(0, None))

    @receive
    def on_query(self, m: Query, sender: Ref[User]) -> None:
        """Reply with the stored version."""
        self.send(sender, Newest(m.serial, self.version))

    @receive
    @in_phase("vote")
    def on_store(self, m: Store, sender: Ref[User]) -> None:
        """Store the version if it is newer, and acknowledge in either case."""
        if self.is_newer(m.version):
            self.version = m.version
        self.send(sender, Stored(m.serial))

    def is_newer(self, version: Version) -> bool:
        """Return whether the version is newer than the stored one."""
        return is_after(version, self.version)


def is_after(one: Version, other: Version) -> bool:
    """Return whether one version is newer than another."""
    if one.number != other.number or one.value is None or other.value is None:
        return one.number > other.number
    return rank(one.value.writer) > rank(other.value.writer)


class Phase(Enum):
    """The reply type that a client is waiting for."""

    NOTHING, NEWEST, STORED = range(3)


class User(Client):
    """A client of the register."""

    phase: Phase = durable(Phase.NOTHING)
    newest: Version = durable(Version(0, None))
    answered: frozenset[Ref[Server]] = durable(frozenset())

    def is_quorum(self, members: frozenset[Ref[Any]]) -> bool:
        """Return whether the servers form a majority."""
        return 2 * len(members) > len(self.members(Server))

    @action
    @from_client
    @in_phase("initialise")
    def write(self) -> None:
        """Invoke a write of a new value."""
        require(not self.busy)
        self.begin(True)
        self.query()

    @action
    @in_phase("initialise")
    def read(self) -> None:
        """Invoke a read."""
        require(not self.busy)
        self.begin(False)
        self.query()

    def query(self) -> None:
        """Ask all servers for their versions."""
        self.phase = Phase.NEWEST
        self.newest = Version(0, None)
        self.broadcast(Query(self.serial), to=Server)

    @receive
    def on_newest(self, m: Newest, sender: Ref[Server]) -> None:
        """Track the newest version, and start the store phase once a majority has replied."""
        if self.phase is Phase.NEWEST and m.serial == self.serial:
            self.answered |= {sender}
            if is_after(m.version, self.newest):
                self.newest = m.version
            if self.is_quorum(self.answered):
                self.found()

    def found(self) -> None:
        """Store a new version for a write, or write back the newest version for a read."""
        if self.writes:
            self.store(Version(self.newest.number + 1, self.value))
        else:
            self.value = self.newest.value
            self.store(self.newest)

    def store(self, version: Version) -> None:
        """Send a version to all servers."""
        self.phase = Phase.STORED
        self.forget()
        self.broadcast(Store(self.serial, version), to=Server)

    @receive
    @in_phase("decide")
    def on_stored(self, m: Stored, sender: Ref[Server]) -> None:
        """Complete the operation once a majority has acknowledged."""
        if self.phase is Phase.STORED and m.serial == self.serial:
            self.answered |= {sender}
            if self.is_quorum(self.answered):
                self.finish()

    def finish(self) -> None:
        """Complete the current operation."""
        self.phase = Phase.NOTHING
        self.forget()
        self.end()

    def forget(self) -> None:
        """Discard the state of the finished phase."""
        self.answered = frozenset()
        self.newest = Version(0, None)


class ABD(Register):
    """The multi-writer ABD register.

    `operations` bounds the total number of client operations, and `messages` the distinct messages in flight.
    """

    clients: Cluster[User] = cluster(2)
    servers: Cluster[Server] = cluster(3)
    operations: int = 2
    messages: int = search_bound(4)

    network: Network = Bag(copies=1, capacity="messages")
    invariants: Invariants = (linearizable_register,)
    step_invariants: StepInvariants = ()
    sizes: Sizes = (
        Size(
            "small",
            {"operations": 3, "messages": 5},
            figures=Figures(1_780_732, 6_683_215, 40),
            symmetric=Figures(339_579, 1_274_282, 40),
        ),
        Size("medium", {"operations": 3, "messages": 6}, symmetric=Figures(6_072_185, 28_404_423, 40)),
    )

    @design_rule
    @step_invariant
    @explanation("{server} went back from {server.version} to {after.servers[server.id].version}")
    def versions_grow(self, after: ABD) -> bool:
        """A server's version never decreases."""
        return not any(is_after(server.version, after.servers[server.id].version) for server in self.servers)
