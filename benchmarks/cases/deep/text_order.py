"""A backup that compares version numbers as text, so that it takes version 9 for a later one than version 10."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Bag,
    Cluster,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    ghost,
    invariant,
    message,
    receive,
)

Version = Annotated[int, Range(0, "versions")]


@message
class Update:
    version: Version


def digits(number: int) -> tuple[int, int]:
    return (number // 10, number % 10) if number >= 10 else (number, -1)


class Primary(Process):
    version: Version = durable(0)

    @action
    def write(self) -> None:
        self.version += 1
        self.broadcast(Update(self.version), to=Backup)


class Backup(Process):
    version: Version = durable(0)
    has_gone_back: bool = ghost(False)

    @receive
    def on_update(self, m: Update) -> None:
        if digits(m.version) > digits(self.version):
            self.has_gone_back = m.version < self.version
            self.version = m.version


class Replication(Protocol):
    primaries: Cluster[Primary] = cluster(1)
    backups: Cluster[Backup] = cluster(2)
    versions: int = 3
    network = Bag(copies=1)

    @invariant
    def versions_rise(self) -> bool:
        return not any(backup.has_gone_back for backup in self.backups)
