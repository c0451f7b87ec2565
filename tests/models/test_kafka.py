"""Kafka's replication holds beyond its default bounds, but not if a follower rejoins the ISR too soon."""

import pytest

from quorate.checker import Verdict, check
from quorate.models.kafka import Broker, Fetch, Kafka


@pytest.mark.slow
@pytest.mark.parametrize(
    "bounds", [{"epochs": 4, "records": 2}, {"brokers": 3, "epochs": 4}], ids=["epochs", "brokers"]
)
def test_holds_at_larger_bounds_and_takes_every_step(bounds):
    result = check(Kafka(**bounds), any_messages=True, exactly=True)
    assert (result.verdict, result.any_messages, result.symmetry) == (Verdict.HOLDS, True, ("brokers",))
    assert all(result.actions.values())


class RejoinsAtWatermark(Broker):
    def has_caught_up(self, m: Fetch) -> bool:
        return m.offset >= self.high_watermark


@pytest.mark.slow
def test_rejoining_at_the_high_watermark_loses_data():
    result = check(Kafka.with_process(RejoinsAtWatermark)(brokers=3, epochs=4), any_messages=True, exactly=True)
    assert result.violation.name == "no_data_loss"


def test_two_controllers_lose_data():
    """The model assumes one controller. Two that know nothing of each other elect different leaders."""
    assert check(Kafka(controllers=2), symmetry=True, exactly=True).violation.name == "no_data_loss"
