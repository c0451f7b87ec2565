"""Sync points, and the fields in which a process's backup and lost writes are recorded."""

from __future__ import annotations

import sys
from dataclasses import dataclass, field
from typing import Any, cast

from .errors import ModelError
from .faults import LostDisk, RestoredDisk
from .fields import StorageClass
from .memo import once_per_check
from .origins import is_bundled
from .process import Process
from .protocol import Member, Protocol


def sync(process: Process, /) -> None:
    """Mark the point in an action or handler at which the durable writes so far reach the disk: `sync(self)`.

    A `Crash` can interrupt the step just before any sync point completes. Durable fields then keep their values of the
    previous sync point, and the messages sent so far are in flight. The end of a step that has passed a sync point is
    one too. A step without any is atomic. Every `require` must come before the first.
    """
    process._seat.on_sync()


def has_lost_writes(process: Member, /) -> bool:
    """Return whether a process has ever lost its disk, or had it restored from a backup.

    Use it to exempt that process from a design rule: `holds(server) or has_lost_writes(server)`. A process cannot
    observe it.
    """
    seat = cast("Any", process)._seat
    if seat.lost_writes is not None:
        return bool(getattr(process, seat.lost_writes))
    if seat.can_lose_writes and not is_bundled(sys._getframe(1)):
        raise ModelError(
            "lost-writes-unknown",
            "has_lost_writes(...) is not available: the states do not record which process lost its disk",
            because="they do so only if a property or recovery goal of the model calls it",
            instead="call it in the property or goal itself, by its name",
        )
    return False


@dataclass(frozen=True)
class DiskFields:
    """The names of the ghost fields that disk faults add to a process, after its declared fields.

    `copies` maps each durable field to its backup, which has the same domain and default. `has_backup` and
    `lost_writes` are flags that start as False, or None if the process needs no such field. `can_lose_writes` is
    whether a disk fault applies to the process.
    """

    copies: dict[str, str] = field(default_factory=dict)
    has_backup: str | None = None
    lost_writes: str | None = None
    can_lose_writes: bool = False

    @property
    def flags(self) -> tuple[str, ...]:
        """The boolean fields, which follow the copies."""
        return tuple(filter(None, (self.has_backup, self.lost_writes)))


@once_per_check
def disk_fields(protocol: type[Protocol], process: type[Process], is_asked: bool) -> DiskFields:
    """Return the fields that a protocol's faults add to a process class. Their names avoid all of its attributes.

    A plain `LostDisk` records who lost writes only if that `is_asked` by the user's own code, because the flag changes
    published state counts.
    """
    faults = [f for f in protocol.faults if isinstance(f, LostDisk | RestoredDisk) and issubclass(process, f.of)]
    if not faults:
        return DiskFields()
    taken = set(dir(process))

    def free(name: str) -> str:
        while name in taken:
            name += "_"
        taken.add(name)
        return name

    is_needed = any(isinstance(f, RestoredDisk) or (isinstance(f, LostDisk) and f.when) for f in protocol.faults)
    lost_writes = free("lost_writes") if is_asked or is_needed else None
    if not any(isinstance(fault, RestoredDisk) for fault in faults):
        return DiskFields(lost_writes=lost_writes, can_lose_writes=True)
    durable = [name for name, declared in process._declared.items() if declared.keeping is StorageClass.DURABLE]
    return DiskFields({name: free(f"backup_{name}") for name in durable}, free("has_backup"), lost_writes, True)
