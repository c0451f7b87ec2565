"""Steps and their outcomes."""

from __future__ import annotations

from enum import Enum
from typing import Any, NamedTuple

from ...models.language import LostDisk, Ref, RestoredDisk
from .state import Envelope, State


class Kind(Enum):
    """The kinds of step, in the order they are tried.

    `ASSUMED` is never tried. It starts a trace whose first state need not be initial.
    """

    INITIAL = "initial"
    ACTION = "action"
    RECEIVE = "receive"
    DUPLICATE = "duplicate"
    LOSE = "lose"
    CRASH = "crash"
    PARTITION = "partition"
    HEAL = "heal"
    BACKUP = "backup"
    ASSUMED = "assumed"


DUPLICATE = " (duplicate)"
"""The title suffix of a delivery that leaves a copy in flight."""


INTERRUPTED = " (interrupted)"
"""The title suffix of a step that a crash interrupts."""


class Interruption(NamedTuple):
    """A crash just before a step's sync point number `sync`, counted from 1, completes.

    `fault` is the index in `Protocol.faults`, and `arguments` are those of the restart method. `unsent` has the numbers
    of the messages that had not left yet. They count from 1 in `SyncPoint.recent`.
    """

    sync: int
    fault: int
    arguments: tuple[Any, ...] = ()
    unsent: tuple[int, ...] = ()


class Step(NamedTuple):
    """A transition label, with enough detail to replay the transition.

    `name` is the method or fault. `process` is the acting process, or None for the protocol or the environment.
    `arguments` are the method's arguments, and `envelope` is the message received, duplicated or lost. The
    arguments of a crash are those of the restart method. `crash` is set if a crash interrupts the step, and `faulty`
    has the Byzantine processes that an initial step chooses. Only the graph of a temporal check sets `is_optional`, for
    a step that fairness does not force.
    """

    kind: Kind
    name: str
    process: Ref[Any] | None = None
    arguments: tuple[Any, ...] = ()
    envelope: Envelope | None = None
    crash: Interruption | None = None
    faulty: frozenset[Ref[Any]] = frozenset()
    is_optional: bool = False

    @property
    def title(self) -> str:
        """The step's name in statistics, such as `servers.timeout` or `crash`."""
        if self.process is None or self.kind is Kind.CRASH or self.kind is Kind.BACKUP:
            return self.name
        suffix = DUPLICATE if self.kind is Kind.DUPLICATE else ""
        return f"{self.process.cluster}.{self.name}{suffix}{INTERRUPTED if self.crash else ''}"

    @property
    def is_crash(self) -> bool:
        """Whether a process crashes in this step, which includes disk faults and interrupted steps."""
        return self.kind is Kind.CRASH or self.crash is not None

    @property
    def is_disk_fault(self) -> bool:
        """Whether the step loses or restores a disk."""
        return self.kind is Kind.CRASH and self.name in (LostDisk.title, RestoredDisk.title)


class Cut(NamedTuple):
    """The result of a step that was pruned because it exceeds the parameter `bound`."""

    bound: str


class Outcome(NamedTuple):
    """The result of a successful step: the successor state and the messages sent."""

    state: State
    sent: tuple[Envelope, ...] = ()


Tried = Outcome | Cut
"""The result of an enabled step."""


class StepFailed(Exception):
    """A step raised an exception or produced an out-of-domain value.

    If `cause` is an `AssertionError`, this is a property violation. Otherwise it is a model error.
    """

    def __init__(self, step: Step, cause: Exception) -> None:
        super().__init__(f"{step.name}: {cause!r}")
        self.step = step
        self.cause = cause
