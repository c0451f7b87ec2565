"""The description of the Paxos peers in peer.py: their fields, their input and their guarantees."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Cluster,
    Crash,
    External,
    MessageSet,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    invariant,
    step_invariant,
    vacuous_unless,
)


class Peer(External):
    """A real peer, which proposes its own number. `promised` is reported because it grows, and so needs a bound."""

    promised: Annotated[int, Range(0, "ballots")] = durable(0)
    decided: Ref[Peer] | None = durable(None)

    @action
    def propose(self) -> None:
        """Start a ballot."""
        self.call("propose")


def two_have_decided(synod: Synod) -> bool:
    """Return whether there are decisions to compare."""
    return sum(peer.decided is not None for peer in synod.peers) > 1


class Synod(Protocol):
    """Peers that choose one value."""

    peers: Cluster[Peer] = cluster(3)
    ballots: int = 2
    crashes: int = 0
    network = MessageSet()
    faults = (Crash(times="crashes"),)

    @invariant
    @vacuous_unless(two_have_decided, required=True)
    def agreement(self) -> bool:
        """No two peers decide differently."""
        return len({peer.decided for peer in self.peers} - {None}) <= 1

    @step_invariant
    def finality(self, after: Synod) -> bool:
        """No peer changes its decision."""
        return all(peer.decided in (None, after.peers[peer.id].decided) for peer in self.peers)
