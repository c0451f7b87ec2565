"""Legal models that the search on an unbounded network must be able to run."""

from __future__ import annotations

from collections import defaultdict
from typing import Annotated

import pytest

from quorate.checker import Verdict, check
from quorate.checker.core import symmetry_of
from quorate.checker.reduction import local_states
from quorate.checker.reduction.local_states import LocalReachability
from quorate.checker.semantics import System
from quorate.models.language import (
    Bag,
    Cluster,
    MessageSet,
    Network,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    invariant,
    message,
    receive,
    require,
    step_invariant,
)

Hour = Annotated[int, Range(0, 3)]


@message
class Chime:
    hour: Hour


class Clock(Process):
    hour: Hour = durable(0)

    @action
    def tick(self) -> None:
        require(self.hour < 3)
        self.hour += 1
        self.broadcast(Chime(self.hour), to=Diarist)
        self.broadcast(Chime(self.hour), to=Sleeper)


class Diarist(Process):
    heard: frozenset[Hour] = durable(frozenset())

    @receive
    def on_chime(self, m: Chime) -> None:
        self.heard |= {m.hour}


class Sleeper(Process):
    awake: bool = durable(False)

    @receive
    def on_chime(self, m: Chime) -> None:
        self.awake = True


class Town(Protocol):
    clocks: Cluster[Clock] = cluster(1)
    diarists: Cluster[Diarist] = cluster(1)
    sleepers: Cluster[Sleeper] = cluster(1)
    network: Network = Bag()

    @invariant
    def chimes_past_hours(self) -> bool:
        return all(each.message.hour <= self.clocks[each.sender].hour for each in self.sent(Chime))

    @step_invariant
    def nothing_is_forgotten(self, after: Town) -> bool:
        return all(each.heard <= after.diarists[each.id].heard for each in self.diarists)


class Drowsy(Town):
    @step_invariant
    def nobody_wakes(self, after: Town) -> bool:
        return all(each.awake == after.sleepers[each.id].awake for each in self.sleepers)


@pytest.mark.parametrize("engine", ["reference", "native"])
@pytest.mark.parametrize(("model", "verdict"), [(Town, Verdict.HOLDS), (Drowsy, Verdict.VIOLATED)])
def test_step_invariant_beside_a_property_that_calls_sent(model, verdict, engine):
    result = check(model(), any_messages=True, engine=engine, exactly=True)
    assert (result.verdict, result.any_messages) == (verdict, True)


def test_silent_process_that_exceeds_its_budget_leaves_no_messages_for_the_next(monkeypatch):
    system = System(Town.with_network(MessageSet())())
    _, diarist, sleeper = system.refs
    arguments = system, symmetry_of(system, frozenset()), {diarist, sleeper}, lambda: None
    assert all(LocalReachability(*arguments, 1000).dead_messages(defaultdict(int)))
    monkeypatch.setattr(local_states, "MAX_SILENT_DELIVERIES", 4)
    assert not LocalReachability(*arguments, 1000).dead_messages(defaultdict(int))[1]
