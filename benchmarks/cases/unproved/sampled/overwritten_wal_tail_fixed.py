"""Corrected: a safekeeper cuts its WAL at the first record that differs, and its epoch is that of its last record."""

from __future__ import annotations

from quorate.models.language import Cluster, cluster

from .overwritten_wal_tail import Append, Safekeeper, Safekeepers


class FixedSafekeeper(Safekeeper):
    def store(self, m: Append) -> None:
        if m.lsn > len(self.wal) or self.wal[m.lsn - 1] != m.record:
            del self.wal[m.lsn - 1 :]
            self.wal.append(m.record)
        self.epoch = self.wal[-1]


class Fixed(Safekeepers):
    safekeepers: Cluster[FixedSafekeeper] = cluster(3)
