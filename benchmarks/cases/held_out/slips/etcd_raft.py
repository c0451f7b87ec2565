"""A slip in etcd's Raft."""

from __future__ import annotations

from ...published.etcd_raft import Appended, EtcdRaft


class CountsOldAcks(EtcdRaft):
    """A leader counts an acknowledgement from an earlier term, although its log has been replaced since."""

    def on_appended(self, m: Appended) -> None:
        super().on_appended(m)
        if m.success:
            self.matched[m.dest][m.source] = max(self.matched[m.dest][m.source], m.matched)
