"""The fix that the report proposes: an unlock deletes the key only if it has the revision that the mutex recorded."""

from __future__ import annotations

from quorate.models.language import Cluster, Ref, cluster

from .etcd_mutex_unlock import EtcdMutex, Session, Store, Unlock


class FixedStore(Store):
    """A store on which the delete is conditional."""

    def deletes(self, m: Unlock, session: Ref[Session]) -> bool:
        return self.keys.get(session) == m.created


class Fixed(EtcdMutex):
    """The protocol with the fix."""

    stores: Cluster[FixedStore] = cluster(1)
