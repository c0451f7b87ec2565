"""The graph of local states and transitions that can explain each process's events."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any, NamedTuple

from ..checker.semantics import Kind, Step
from ..checker.semantics.state import Locals
from ..models.language import Crash, Ref
from .events import Observation
from .messages import Packet

Timestamp = tuple[int, int]
"""Logical time of a move: the number of its step and its position within the transition."""


class Position(NamedTuple):
    """A line of a log."""

    log: str = ""
    line: int = 0
    text: str = ""


class SyncPoint(NamedTuple):
    """The effects of a move if a crash cuts it short at its sync point number `sync`.

    `recent` has the indexes in `sent` of the messages since the previous sync point, in the order of their receivers,
    and `logged` those that are known to have left. `unsent` is as in an `Interruption`, and `sent` lacks those.
    """

    sync: int
    saved: Locals
    sent: tuple[Packet, ...]
    disconnected: tuple[Ref[Any], ...]
    recent: tuple[int, ...] = ()
    logged: frozenset[int] = frozenset()
    unsent: tuple[int, ...] = ()


class StepCall(NamedTuple):
    """A method call that might explain an event. `method` is empty if the event runs no code of the model.

    A delivery has a `packet`. A crash has a `fault`, and so does a call that `backs_up` the disk. If the crash loses
    unsaved moves, `lost_from` is the time of the first one. If it only `interrupts` that move, the witness has one move
    for both: the interrupted call, with `fault`, `interrupts` and the `restart`'s arguments.
    """

    fields: Locals
    method: str
    arguments: tuple[Any, ...] = ()
    packet: Packet | None = None
    fault: Crash | None = None
    lost_from: Timestamp | None = None
    backs_up: bool = False
    interrupts: SyncPoint | None = None
    restart: tuple[Any, ...] = ()


class LocalMove(NamedTuple):
    """An enabled call and its effects: one step of the model. `hears` is true if its guards call `heard`."""

    who: Ref[Any]
    time: Timestamp
    call: StepCall
    fields: Locals
    sent: tuple[Packet, ...]
    disconnected: tuple[Ref[Any], ...]
    hears: bool = False
    points: tuple[SyncPoint, ...] = ()

    @property
    def is_idle(self) -> bool:
        """Whether it is the arrival of a message without a handler, which is no step of the model."""
        return not self.call.method and self.call.fault is None

    def to_fault_step(self) -> Step:
        """Return the step of its fault, as if that interrupted nothing."""
        assert self.call.fault is not None
        if self.call.backs_up:
            return Step(Kind.BACKUP, Kind.BACKUP.value, self.who)
        return Step(Kind.CRASH, self.call.fault.title, self.who, self.call.arguments)


@dataclass(slots=True, eq=False)
class LocalState:
    """A state that a process may be in. Instances are graph nodes and compare by identity.

    Attributes:
        sent: Messages sent by the latest move.
        unsaved: Time and prior fields of each change since the last `Saves`; None if there was no `Saves`.
        down: Whether the process has crashed permanently.
        maybe_sent: Messages sent on some path to this state, except those that all current candidates share.
        points: The sync points at which the latest move may yet turn out to be cut short, with its time.
    """

    fields: Locals
    sent: tuple[Packet, ...] = ()
    unsaved: tuple[tuple[Timestamp, Locals], ...] | None = None
    down: bool = False
    maybe_sent: frozenset[Packet] = frozenset()
    points: tuple[tuple[Timestamp, SyncPoint], ...] = ()

    @property
    def at_risk(self) -> list[Timestamp]:
        """The times of the moves that a crash may still lose or cut short."""
        return [time for time, _ in (*(self.unsaved or ()), *self.points)]

    def key(self) -> tuple[object, ...]:
        """Return a value that is equal for states with the same future behaviour."""
        return self.fields, self.sent, self.unsaved, self.down, self.points


@dataclass(slots=True, eq=False)
class LocalTransition:
    """One explanation of an event: any unlogged moves, then the logged move if the event has one."""

    before: LocalState
    moves: tuple[LocalMove, ...]
    after: LocalState

    @property
    def packet(self) -> Packet | None:
        """The message that the last move receives, if any."""
        return self.moves[-1].call.packet if self.moves else None


@dataclass(slots=True, eq=False, repr=False)
class LogStep:
    """An event and its explanations.

    Attributes:
        number: Position among the steps of all processes.
        previous: The preceding step of the same process.
        sources: Candidate states before the event.
        transitions: All explanations, given earlier events.
        viable: Ordered set of the explanations that later events have not ruled out.
    """

    number: int
    event: Observation
    position: Position
    previous: LogStep | None
    sources: list[LocalState]
    transitions: list[LocalTransition] = field(default_factory=list)
    viable: dict[LocalTransition, None] = field(default_factory=dict)
