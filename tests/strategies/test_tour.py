"""Generated test traces cover all reachable steps and branches without violating a property."""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Annotated

import pytest
from click.testing import CliRunner

from quorate.checker import Limits, Tour, replay, tour
from quorate.checker.cli import main
from quorate.checker.engines.reference.coverage import CoverageTarget, CoverageTargets
from quorate.checker.semantics import Outcome, PropertyEvaluator, State, System
from quorate.models.classic.die_hard import DieHard
from quorate.models.language import (
    Bag,
    Cluster,
    Crash,
    Faults,
    Network,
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
    require,
    restart,
    volatile,
)
from quorate.models.two_phase_commit import TwoPhaseCommit
from quorate.traces import Replay, Trace

Count = Annotated[int, Range(0, "most")]


@message
class Take:
    """A transfer between stores."""

    part: Count


class Store(Process):
    """A process with easy, rare and unreachable branches, and one that only a violating step reaches."""

    held: Count = durable(0)
    awake: bool = volatile(True)

    @action
    def give(self, to: Ref[Store]) -> None:
        require(to != self.id and self.held > 0)
        if self.held == 3:
            self.send(to, Take(2))
        elif self.held > 9:
            self.held = 0
        else:
            self.send(to, Take(1))
        self.held -= 1

    @action
    def fill(self) -> None:
        require(self.held < 2)
        self.held += 1

    @receive
    def on_take(self, m: Take) -> None:
        self.held += m.part
        if m.part == 2 and self.held == 4 and not self.awake:
            self.awake = True

    @restart
    def wake(self) -> None:
        if self.held == 2:
            self.awake = False


class Stores(Protocol):
    """A model in which no store may hold four items."""

    stores: Cluster[Store] = cluster(2)
    most: int = 5
    crashes: int = 1
    network: Network = Bag(copies=1, capacity=1)
    faults: Faults = (Crash(times="crashes"),)

    @invariant
    def room(self) -> bool:
        return all(store.held < 4 for store in self.stores)


def reachable_targets(protocol: Protocol) -> set[CoverageTarget]:
    """Return the coverage targets of all non-violating steps, by exhaustive search."""
    system = System(protocol)
    evaluator, parts, met = PropertyEvaluator(system), CoverageTargets(system), set[CoverageTarget]()
    states: dict[State | None, None] = {None: None}
    for before in (todo := list(states)):
        for step, tried in system.attempts(before):
            if isinstance(tried, Outcome) and tried.state != before and not list(evaluator.of_state(tried.state)):
                met |= parts.covered_by(before, step)
                if tried.state not in states:
                    states[tried.state] = None
                    todo.append(tried.state)
    return met


def export_traces(found: Tour) -> list[str]:
    return [trace.export("json") for trace in found.traces]


def violates(trace: Trace) -> bool:
    evaluator = PropertyEvaluator(trace.system)
    return any(list(evaluator.of_state(moment.state)) for moment in trace.moments if moment.state)


def test_tour_covers_all_reachable_targets_deterministically() -> None:
    found = tour(Stores(), steps=40)
    assert found.met == reachable_targets(Stores())
    assert {str(part).partition(" (")[0] for part in found.missed} == {
        "self.held > 9 is true",
        "m.part == 2 and self.held == 4 and not self.awake is true",
    }
    assert not any(map(violates, found.traces))
    assert sum(trace.length for trace in found.traces) < 25
    assert export_traces(found) == export_traces(tour(Stores(), steps=40))
    assert export_traces(found) != export_traces(tour(Stores(), steps=40, seed=1))


def test_no_trace_is_redundant() -> None:
    found = tour(TwoPhaseCommit(), steps=20)
    met = [covered_targets(trace) for trace in found.traces]
    assert len(met) > 1
    for number, one in enumerate(met):
        assert one - set[CoverageTarget]().union(*met[:number], *met[number + 1 :])


def test_traces_respect_the_step_limit() -> None:
    assert max(trace.length for trace in tour(Stores(), steps=6).traces) <= 6


def covered_targets(trace: Trace) -> set[CoverageTarget]:
    parts, befores = CoverageTargets(trace.system), [None, *(moment.state for moment in trace.moments)]
    return {
        part for before, m in zip(befores, trace.moments, strict=False) for part in parts.covered_by(before, m.step)
    }


def test_wider_tour_covers_targets_above_the_bounds() -> None:
    low = Stores(crashes=0)
    assert "crash" in tour(low, steps=20).missed
    beyond = tour(low, steps=20, wider=True)
    assert "crash" in beyond.met
    assert {trace.system.protocol.parameters["crashes"] for trace in beyond.traces} > {0}


def test_time_limit_stops_the_tour() -> None:
    ended = tour(Stores(), limits=Limits(seconds=0))
    assert (ended.traces, ended.met) == ((), frozenset())
    assert ended.ended.reason == "time"


@pytest.mark.parametrize("form", ["text", "json"])
def test_simulate_saves_replayable_traces(form: str, tmp_path: Path) -> None:
    options = ["--traces", str(tmp_path / "runs"), "--format", form, "--exactly", "--seed", "3"]
    done = CliRunner().invoke(main, ["simulate", "die-hard", *options])
    summary = done.stdout if form == "text" else done.stderr
    assert re.findall(r"(\d+) of (\d+) (actions|branches)", summary) == [("6", "6", "actions"), ("0", "0", "branches")]
    assert form == "text" or json.loads(done.stdout)["verdict"] == "violated"
    saved = list((tmp_path / "runs").glob("*.json"))
    assert {replay(path, DieHard).outcome for path in saved} == {Replay.REPRODUCED}
    assert CliRunner().invoke(main, ["replay", str(tmp_path / "runs")]).exit_code == 0
