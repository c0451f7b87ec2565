"""The fix: a replica stores the ballot in which it accepted, as in Paxos."""

from __future__ import annotations

from quorate.models.language import Cluster, Ref, cluster, durable

from .epaxos_single_ballot import Ballot, EPaxos, Replica


class FixedReplica(Replica):
    """A replica with a second ballot."""

    accepted_ballot: Ballot = durable(0)

    def accept(self, ballot: int, deps: frozenset[Ref[Replica]]) -> None:
        super().accept(ballot, deps)
        self.accepted_ballot = ballot

    def accepted_in(self) -> int:
        return self.accepted_ballot


class Fixed(EPaxos):
    """The protocol with the fix."""

    replicas: Cluster[FixedReplica] = cluster(3)
