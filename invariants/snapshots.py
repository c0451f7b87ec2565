"""Safety of log compaction by snapshots."""

from __future__ import annotations

import typing
from typing import Any

from ..models.language import explanation, vacuous_unless
from .logs import RemembersCommits


class TakesSnapshots(RemembersCommits, typing.Protocol):
    """A protocol whose processes keep snapshots."""

    def snapshots(self) -> tuple[tuple[Any, ...], ...]:
        """Return the entries that each process's snapshot covers, starting at index 1."""
        ...


def _some_snapshot(p: TakesSnapshots) -> bool:
    return any(len(snapshot) > 0 for snapshot in p.snapshots())


@vacuous_unless(_some_snapshot)
@explanation("a snapshot has {entry} at index {index}, where it was not committed")
def snapshot_sound(p: TakesSnapshots) -> bool:
    """A snapshot covers exactly a prefix of the committed log.

    Ongaro, "Consensus: Bridging Theory and Practice", 2014, section 5.1: each server takes snapshots independently,
    "covering just the committed entries in its log".
    """
    return all(
        any(committed.index == index and committed.entry == entry for committed in p.commitments())
        for snapshot in p.snapshots()
        for index, entry in enumerate(snapshot, 1)
    )
