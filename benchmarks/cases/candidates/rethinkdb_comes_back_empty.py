"""A member rejoins under its old identity after losing its durable state.

rethinkdb/rethinkdb, issue 5289: a duplicated status message restored the membership of a server whose log had been
deleted.
"""

from __future__ import annotations

from quorate.models.language import Faults, LostDisk
from quorate.models.raft import Raft


class ComesBackEmpty(Raft):
    """Raft whose servers lose their disks in a crash."""

    faults: Faults = (LostDisk(times="crashes", promised=True),)
