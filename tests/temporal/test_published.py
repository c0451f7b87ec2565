"""The verdicts and state counts that tlaplus/Examples publishes for TLC, and the same models with less fairness."""

import pytest

from quorate.checker import Verdict, check
from quorate.models.language import WeakFairness

from ..tiers import thin
from . import published

HOLDS = {
    published.FairAlternatingBit: 240,
    published.FairChangRoberts: 137,
    published.FairEWD840: 302,
    published.SyncTerminationDetection: 129,
    published.HourClock: 12,
    published.MovingCat: 30,
    published.TokenRing: 46_656,
}
engines = pytest.mark.parametrize("engine", ["reference", "native"])


def name(model):
    return model.__name__


def with_fairness(model, *fairness):
    return type(model.__name__, (model,), {"fairness": fairness, "__module__": model.__module__})


@thin(sample=2)
@engines
@pytest.mark.parametrize("model", HOLDS, ids=name)
def test_published_successes(model, engine):
    if model is published.TokenRing and engine == "reference":
        protocol, states = model(nodes=4, values=4), 4**4
    else:
        protocol, states = model(), HOLDS[model]
    result = check(protocol, engine=engine, exactly=True)
    assert (result.verdict, result.engine, result.distinct_states) == (Verdict.HOLDS, engine, states)
    assert set(result.properties.values()) == {Verdict.HOLDS}
    assert (result.temporal.distinct_states, len(result.temporal.properties)) == (states, 1)


@engines
@pytest.mark.parametrize(
    ("model", "verdicts"),
    [
        (published.RealTimeHourClock, {"avoids_four": "violated"}),
        (published.ReplicatedLog, {"keeps_extending": "holds", "in_sync": "violated"}),
    ],
    ids=["clock", "log"],
)
def test_published_failures(model, verdicts, engine):
    result = check(model(), engine=engine, go_on=True, exactly=True)
    assert result.properties == verdicts
    assert result.violation.kind == "temporal"


@pytest.mark.parametrize("model", HOLDS, ids=name)
def test_without_fairness_a_state_stutters(model):
    size = {"nodes": 3, "values": 3} if model is published.TokenRing else {}
    trace = check(with_fairness(model)(**size), engine="reference", exactly=True).violation.trace
    assert (trace.kind, trace.loop) == ("temporal", trace.length)


def test_the_alternating_bit_protocol_needs_strong_fairness():
    weak = [WeakFairness(*each.steps) for each in published.FairAlternatingBit.fairness]
    trace = check(
        with_fairness(published.FairAlternatingBit, *weak)(), engine="reference", exactly=True
    ).violation.trace
    assert {"lose_packet", "lose_ack"} & {moment.step.name for moment in trace.moments[trace.loop + 1 :]}
