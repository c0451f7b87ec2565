"""Slips in etcd's Raft."""

from __future__ import annotations

from dataclasses import replace

from ..published.etcd_raft import Append, EtcdRaft, Purpose, Server


class SavesNoVote(EtcdRaft):
    """A server leaves its vote out of what it saves, so it can vote again in the same term after a restart."""

    def save(self, i: Server) -> None:
        super().save(i)
        self.disk[i] = replace(self.disk[i], voted_for=None)


class ConfirmsWholeLog(EtcdRaft):
    """A follower answers an append that starts below its commit index with its log's length instead of that index."""

    def accept(self, m: Append) -> None:
        if m.start < self.commit[m.dest] and m.purpose is not Purpose.HEARTBEAT:
            self.answer(m, m.purpose, True, len(self.log[m.dest]))
        else:
            super().accept(m)
