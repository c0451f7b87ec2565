"""Mutants of ZooKeeper's fast leader election."""

from __future__ import annotations

from ..language import Map, Ref, rank
from ..zab.election import Claim, Election, Notification, Server, State, Vote
from .mutant import mutant, source

ISSUE = "ZOOKEEPER-1419 (votes are not totally ordered, an election of five servers never settles)"
CODE = "FastLeaderElection of ZooKeeper 3.6"


@source(ISSUE)
# A model of all of ZooKeeper needs 41 events (Tang et al., "SandTable", EuroSys 2024), because its servers must first
# reach different epochs. Here they start with them.
@mutant("election-compares-loosely", Election, "elected_is_most_recent", 4, servers=3, timeouts=0)
class ComparesLoosely(Server):
    """The vote comparison is not a total order, so a server with an older epoch can win."""

    def beats(self, one: Vote, other: Vote) -> bool:
        later = one.epoch > other.epoch or (one.epoch == other.epoch and one.zxid > other.zxid)
        return later or (one.zxid == other.zxid and rank(one.leader) > rank(other.leader))


@source(f"{CODE}: totalOrderPredicate compares epochs first")
@mutant("election-compares-transactions", Election, "elected_is_most_recent", 4, servers=3, timeouts=0)
class ComparesTransactions(Server):
    """The vote comparison ignores epochs, so a server without the last leader's history can win."""

    def beats(self, one: Vote, other: Vote) -> bool:
        return (one.zxid, rank(one.leader)) > (other.zxid, rank(other.leader))


@source(f"{CODE}: a vote changes to a better one only")
@mutant("election-votes-for-last", Election, "votes_improve", 3, servers=3, timeouts=0)
class VotesForLast(Server):
    """A server adopts the last vote it receives, even if it is worse."""

    def beats(self, one: Vote, other: Vote) -> bool:
        return one != other


@source(f"{CODE}: lookForLeader begins with the next logicalclock")
@mutant("election-stays-in-round", Election, "single_leader_per_epoch_ever", 14, servers=3, epochs=0)
class StaysInRound(Server):
    """A server restarts the election in the same round, so two leaders gain a quorum in that round."""

    def look(self) -> None:
        self.state = State.LOOKING
        self.round = max(1, self.round)
        self.forget()
        self.adopt(self.own())


@source(f"{CODE}: checkLeader, which ensures that elections terminate")
@mutant("election-trusts-followers", Election, servers=3, epochs=0)
class TrustsFollowers(Server):
    """A server follows a quorum's leader without checking that it still leads, which is safe with one timeout."""

    def leads(self, claims: Map[Ref[Server], Claim | None], m: Notification) -> bool:
        return True
