"""Other assertions are found although a known one fails."""

from __future__ import annotations

from functools import partial
from typing import Annotated

import pytest

from quorate.checker.core import Options, Result, Scale, StopReason, WalkOptions, assertion_place
from quorate.checker.engines.native.walks.linking import WALK_KERNELS
from quorate.checker.engines.native.walks.simulation import NativeWalker
from quorate.checker.engines.reference import Walker
from quorate.checker.strategies.checkpoints.sharded import explore_sharded
from quorate.checker.strategies.exhaustive import explore, run_on_engine
from quorate.checker.strategies.problem import compile_problem
from quorate.checker.strategies.unbounded_network import check_unbounded
from quorate.models.language import (
    Bag,
    Cluster,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    initial,
    message,
    receive,
    require,
    shared,
)

from ..native.interned.forcing import tuned

Level = Annotated[int, Range(0, 2)]


@message
class Reading:
    level: Level


def _check_level(level: int) -> None:
    if level == 2:
        raise AssertionError("too high")


class Sensor(Process):
    """Both failures are in one handler, and the new one happens only where the known one does too."""

    level: Level = durable(0)

    @action
    def rise(self) -> None:
        require(self.level < 2)
        self.level += 1
        self.broadcast(Reading(self.level))

    @receive
    def on_reading(self, m: Reading) -> None:
        assert m.level != 1
        _check_level(m.level)


class Sensors(Protocol):
    sensors: Cluster[Sensor] = cluster(2)
    network = Bag(copies=1)


class Dial(Protocol):
    level: Level = shared(0)

    @initial
    def start(self, level: Level) -> None:
        assert level != 1
        _check_level(level)

    @action
    def reset(self) -> None:
        self.level = 0


class Stuck(Protocol):
    level: Level = shared(0)

    @action
    def rise(self) -> None:
        assert self.level == 0
        self.level = 1


def _interned(compiled, options):
    with tuned() as searches:
        result = explore("native", compiled, options)
    assert searches[-1] == "interned"
    return result


def _unbounded(engine, compiled, options):
    return check_unbounded(compiled, partial(explore, engine), options, native=engine == "native")


def _walk(engine, compiled, options):
    reference, native = (partial(each, walks=WalkOptions(50, 10)) for each in (Walker, NativeWalker))
    return run_on_engine(engine, compiled, options, reference, native, kernels=WALK_KERNELS).result()


SEARCHES = {
    "reference": partial(explore, "reference"),
    "packed": partial(explore, "native"),
    "interned": _interned,
    "subsumption": partial(_unbounded, "reference"),
    "tables": partial(_unbounded, "native"),
    "shards": partial(explore_sharded, Scale(shards=2), "native", any_messages=False),
    "unbounded shards": partial(explore_sharded, Scale(shards=2), "native", any_messages=True),
    "reference walks": partial(_walk, "reference"),
    "native walks": partial(_walk, "native"),
}


def _after_first_failure(model: type[Protocol], search: str) -> Result:
    first = explore("reference", compile_problem(model(), None), Options(go_on=True))
    (violation,) = first.violations
    options = Options(go_on=True, threads=2, known_assertion=assertion_place(violation.trace))
    return SEARCHES[search](compile_problem(model(), None), options)


@pytest.mark.parametrize(("model", "search"), [*((Sensors, each) for each in SEARCHES), (Dial, "reference")])
def test_other_assertion_is_named_by_its_line(model, search):
    result = _after_first_failure(model, search)
    line = _check_level.__code__.co_firstlineno + 2
    assert {each.name: assertion_place(each.trace).source().split()[0] for each in result.violations} == {
        "assertion": "assert",
        f"assertion at test_known_assertion.py:{line}": "raise",
    }
    assert {each.kind for each in result.violations} == {"assertion"}
    assert result.exhaustive or "walks" in search


@pytest.mark.parametrize("search", ["reference walks", "native walks"])
def test_known_assertion_does_not_end_the_walks(search):
    result = _after_first_failure(Stuck, search)
    assert ([each.name for each in result.violations], result.stop_reason) == (["assertion"], StopReason.WALKS)
