"""An idle goal must be reachable without a new request."""

from __future__ import annotations

import pytest

from quorate.checker import check
from quorate.checker.pipeline.planning.recovery import select_goals
from quorate.checker.pipeline.requests.request import CheckRequest
from quorate.models.language import ModelError, Protocol, recovery_goal
from quorate.models.language.recovery import recovery_goals
from quorate.models.mutants import STUCK_MUTANTS
from quorate.models.raft import Raft, Server


@pytest.mark.parametrize(("goal", "verdict"), [("catches_up_when_idle", "violated"), ("commits_again", "holds")])
def test_only_the_idle_goal_sees_a_follower_that_waits_for_the_next_request(goal, verdict):
    protocol = STUCK_MUTANTS["raft-sends-entries-once"].instance()
    assert check(protocol, properties=[goal], symmetry=True, engine="reference", exactly=True).verdict == verdict


class Exempts(Raft):
    def has_recovered_under(self, leader: Server) -> bool:
        return leader.commit > 0


class NeedsAll(Raft):
    def has_live_quorum(self) -> bool:
        return True


def names(model, **options):
    return [goal.name for goal in select_goals(model(), CheckRequest(**options))]


def test_a_change_that_redefines_recovery_does_not_inherit_the_idle_goal_by_default():
    both = ["commits_again", "catches_up_when_idle"]
    assert (names(Raft), names(NeedsAll), names(Exempts, recovery=True)) == (both, both, both)
    assert names(Exempts) == ["commits_again"]


def test_a_goal_cannot_both_offer_and_forbid_a_request():
    class Torn(Protocol):
        @recovery_goal(probe=True, idle=True)
        def is_done(self) -> bool:
            return True

    with pytest.raises(ModelError) as raised:
        recovery_goals(Torn)
    assert raised.value.code == "recovery-goal"
