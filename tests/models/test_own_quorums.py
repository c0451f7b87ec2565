"""Bundled invariants and recovery goals follow a model's own quorum rule."""

import pytest

from quorate.checker import check
from quorate.models.language import Cluster, Ref, cluster, rank, require
from quorate.models.zab import Server, Zab


class Member(Server):
    """The first server is an observer."""

    def lead(self) -> None:
        require(rank(self.id) > 0)
        super().lead()

    def is_quorum(self, members: frozenset[Ref[Server]]) -> bool:
        return 2 * sum(rank(each) > 0 for each in members) > len(self.peers)


class Observed(Zab):
    servers: Cluster[Member] = cluster(4)


@pytest.mark.slow
def test_two_of_three_voters_make_a_transaction_durable():
    result = check(Observed(), properties=["committed_is_durable"], exactly=True)
    assert result.properties == {"committed_is_durable": "holds"}


@pytest.mark.parametrize(("servers", "verdict"), [(2, "inconclusive"), (3, "holds")])
def test_recovery_is_not_required_of_a_single_voter(servers, verdict):
    result = check(Observed(servers=servers), properties=["delivers_again"], engine="reference", exactly=True)
    assert result.verdict == verdict
