"""Induction over several steps chooses between the queues that each of them would leave."""

from typing import Annotated

import pytest

from quorate.checker import prove
from quorate.models.language import (
    Cluster,
    Fifo,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    invariant,
    message,
    receive,
)

from ..tiers import thin

Count = Annotated[int, Range(0, "top")]


@message
class Tick:
    pass


class Clock(Process):
    ticks: Count = durable(0)
    before: Count = durable(0)
    earlier: Count = durable(0)

    def shift(self) -> None:
        self.earlier, self.before = self.before, self.ticks

    @action
    def wind(self) -> None:
        self.shift()
        self.send(self.id, Tick())

    @receive
    def on_tick(self, message: Tick, sender: Ref[Clock]) -> None:
        self.shift()
        self.ticks += 1


class Ticking(Protocol):
    top: int = 2
    clocks: Cluster[Clock] = cluster(1)
    network = Fifo()

    @invariant
    def never_went_back(self) -> bool:
        return all(clock.earlier <= clock.before for clock in self.clocks)

    @invariant
    def stands_still(self) -> bool:
        return all(clock.earlier == clock.before for clock in self.clocks)


@thin(sample=1)
@pytest.mark.parametrize(
    ("name", "k", "is_proved"),
    [("never_went_back", 1, False), ("never_went_back", 2, True), ("stands_still", 2, False)],
)
def test_two_steps_on_queues_without_a_capacity(name, k, is_proved):
    proof = prove(Ticking(), invariants=[name], unbounded=["top"], k=k, infer=False, jobs=1)
    assert bool(proof) == is_proved
    assert repr(proof).startswith(f"<{name} of Ticking: ")
