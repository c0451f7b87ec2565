"""Numbers beyond 64 bits in a guard or a property change no verdict of the table search."""

from typing import Annotated

import pytest

from quorate.checker import check
from quorate.models.language import (
    Cluster,
    MessageSet,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    heard,
    invariant,
    message,
    require,
)

HUGE = 1_099_511_627_776


@message
class Vote:
    pass


class Voter(Process):
    has_voted: bool = durable(False)
    stage: Annotated[int, Range(0, 1)] = durable(0)

    @action
    def vote(self) -> None:
        require(not self.has_voted)
        self.has_voted = True
        self.broadcast(Vote(), to=Voter)

    @action
    def decide(self) -> None:
        require(len(heard(self, Vote())) >= 2)
        weight = (1 + self.has_voted) * HUGE
        require(weight * weight > HUGE * weight)
        self.stage = 1


class Poll(Protocol):
    voters: Cluster[Voter] = cluster(2)
    network = MessageSet()

    @invariant
    def waits_for_all(self) -> bool:
        return all(voter.stage == 0 or other.has_voted for voter in self.voters for other in self.voters)

    @invariant
    def never_decides(self) -> bool:
        return all(voter.stage == 0 for voter in self.voters)

    @invariant
    def stays_light(self) -> bool:
        weight = sum(voter.stage for voter in self.voters) * HUGE
        return weight * weight <= HUGE * weight


@pytest.mark.parametrize(
    ("name", "verdict"), [("waits_for_all", "holds"), ("never_decides", "violated"), ("stays_light", "violated")]
)
def test_an_overflow_is_left_to_the_reference_engine(name, verdict):
    results = [
        check(Poll(), properties=[name], any_messages=True, engine=engine, exactly=True)
        for engine in ("auto", "reference")
    ]
    assert [result.verdict for result in results] == [verdict, verdict]
    assert len({result.violation and result.violation.length for result in results}) == 1
