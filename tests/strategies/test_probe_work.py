"""The counted work of a probe does not depend on the clock."""

import pytest

from quorate.checker.core import Options
from quorate.checker.engines.native.base import cancellation
from quorate.checker.frontend import compile_model
from quorate.checker.runtime.meter import measuring
from quorate.checker.strategies.problem import build_problem
from quorate.checker.strategies.vacuity.probes import Probe, Targets, pursue

from .deliveries import Delivery


def count_work(step):
    protocol = Delivery(parcels=6)
    compiled = build_problem(compile_model(protocol), protocol, None)
    targets = Targets([step], [])
    with measuring() as cost:
        pursue(targets, compiled, [Probe("native", 10**6)], Options(is_metered=True, threads=1), ())
    return targets.are_reached, cost.seconds


@pytest.mark.parametrize(("step", "is_reached"), [("depots.ship", True), ("missing", False)])
def test_the_work_is_the_same_however_often_the_search_polls(monkeypatch, step, is_reached):
    outcomes = []
    for seconds in (0.0, 60.0):
        monkeypatch.setattr(cancellation, "_POLL_SECONDS", seconds)
        outcomes.append(count_work(step))
    assert outcomes[0] == outcomes[1]
    assert (outcomes[0][0], outcomes[0][1] == 0) == (is_reached, is_reached)
