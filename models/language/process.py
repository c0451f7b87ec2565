"""The base class of processes."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, field
from typing import Any, ClassVar, Self

from .errors import ModelError, place_of_attribute
from .fields import (
    Declarations,
    FieldDeclaration,
    ParameterDescriptor,
    StorageClass,
    declared_as,
    reject_reserved_names,
)
from .inheritance import expand_members
from .values import Ref

Where = Callable[[Any], object]
"""The pattern of a `heard` call."""

Hear = Callable[[type, Any, Where | None], frozenset[Ref[Any]]]
"""The answer to `heard`, given the message class, the message or else None, and the pattern if there is one."""


def _refuse_to_hear(kind: type, message: Any, where: Where | None) -> frozenset[Ref[Any]]:
    raise ModelError(
        "heard-place",
        f"heard(...) is asked about {kind.__name__} outside an action or handler",
        instead="use it in a require of an action, which records the outcome in a field",
    )


@dataclass
class ProcessContext:
    """The run-time context of a process: identity, peers, parameters, and the current step's sends and disconnects.

    `lost_writes` and `can_lose_writes` are as in `DiskFields`. `countable` has the clusters, besides its own, whose
    members it may pass to `is_quorum`.
    """

    id: Ref[Any]
    cluster: frozenset[Ref[Any]]
    members: Callable[[type[Process]], tuple[Ref[Any], ...]]
    parameters: Mapping[str, Any]
    outbox: list[tuple[Ref[Any], object]] = field(default_factory=list)
    cut: set[Ref[Any]] = field(default_factory=set)
    is_down: Callable[[], bool] = bool
    is_faulty: Callable[[], bool] = bool
    hear: Hear = _refuse_to_hear
    on_sync: Callable[[], object] = bool
    forward: Callable[..., object] = bool
    lost_writes: str | None = None
    countable: Collection[str] = ()
    can_lose_writes: bool = False


def _declared_fields(cls: type) -> dict[str, FieldDeclaration]:
    fields = {}
    for name, declared in declared_as(cls, FieldDeclaration).items():
        if isinstance(getattr(cls, name), ParameterDescriptor):  # A subclass may redeclare a field as a parameter.
            continue
        if declared.keeping is StorageClass.SHARED:
            raise ModelError(
                "storage-class",
                f"{cls.__name__}.{name} is declared with shared(...) in a process",
                place=place_of_attribute(cls, name),
                because="each process has its own fields, which no other process can read",
                instead="declare it with durable(...) or volatile(...), or move it to the protocol",
            )
        fields[name] = declared
    return fields


class Process:
    """A participant in a protocol, with access only to its own fields, received messages and parameters.

    Declare fields with `durable`, `volatile` or `ghost`, and parameters with `parameter`. Methods decorated with
    `@action` or `@receive` are its steps, and a `@restart` method runs after a crash. All other methods are helpers.
    """

    _declared = Declarations(_declared_fields)
    _as_written: ClassVar[object] = None
    _seat: ProcessContext

    def __init_subclass__(cls) -> None:
        reject_reserved_names(
            cls, Process, [k for k, v in vars(cls).items() if isinstance(v, FieldDeclaration | ParameterDescriptor)]
        )
        expand_members(cls)
        cls._as_written = cls._declared

    @property
    def id(self) -> Ref[Self]:
        """The identity of this process."""
        return self._seat.id

    @property
    def peers(self) -> frozenset[Ref[Self]]:
        """The identities of the other processes in this cluster."""
        return self._seat.cluster - {self._seat.id}

    def members[P: Process](self, of: type[P]) -> frozenset[Ref[P]]:
        """Return the identities of all processes of class `of`, which may include this one."""
        return frozenset(self._seat.members(of))

    def is_quorum(self, members: Any) -> bool:
        """Return whether `members` is a quorum: by default, a majority of the cluster that they belong to.

        `members` is a set or frozenset of identities. An override may annotate it as either. An empty set is no quorum.

        Raises: `ModelError` if the members belong to several clusters, or to another one that shares its class.
        """
        if members <= self._seat.cluster:
            return 2 * len(members) > len(self._seat.cluster)
        cluster, *others = sorted({member.cluster for member in members})
        if others:
            what = f"is_quorum is given processes of several clusters: {', '.join([cluster, *others])}"
        elif cluster not in self._seat.countable:
            what = f"is_quorum is given processes of {cluster}, but another cluster has processes of the same class"
        else:
            return bool(2 * len(members) > self._seat.parameters[cluster])
        raise ModelError(
            "foreign-quorum",
            what,
            because="it is unclear of which processes a majority is meant",
            instead="count one cluster, as in ids & self.members(Voter); or override is_quorum",
        )

    def send(self, to: Ref[Any], m: object) -> None:
        """Send the message `m` to the process `to`. Sending to None is a model error."""
        if type(to) is not Ref:
            raise TypeError(f"there is no process {to} to send to")
        self._seat.outbox.append((to, m))

    def disconnect(self, peer: Ref[Any]) -> None:
        """Reset the connection to `peer`, dropping the messages in flight in both directions.

        Messages sent in this step use the new connection, regardless of statement order. It is a model error if `peer`
        is None or the network is not a `Fifo`.
        """
        if type(peer) is not Ref:
            raise TypeError(f"there is no process {peer} to disconnect from")
        self._seat.cut.add(peer)

    def broadcast(self, m: object, to: type[Process] | None = None) -> None:
        """Send `m` to all peers, or to every process of class `to`."""
        receivers: frozenset[Ref[Any]] = self.peers if to is None else self.members(to)
        for receiver in sorted(receivers, key=lambda one: (one.cluster, one.index)):
            self.send(receiver, m)

    def _receive_forwarded(self, m: object, author: Ref[Any]) -> None:
        """Run the handler of a signed message that a Byzantine process passes on; see `forwarding`."""
        self._seat.forward(self, m, author)


def is_down(process: Process) -> bool:
    """Return whether a process has crashed and stays down: `not is_down(server)`.

    Use it in properties, history methods and recovery goals. A process cannot observe it.
    """
    return process._seat.is_down()
