"""A check of real code takes the steps beyond a bound that its description reads."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker import Limits, Verdict, check, check_for, replay, simulate, with_node
from quorate.checker.strategies.external.limits import list_read_parameters
from quorate.models.black_box.register import Register
from quorate.models.language import (
    Cluster,
    External,
    ModelError,
    Protocol,
    Range,
    action,
    cluster,
    derived,
    design_limit,
    durable,
    ghost,
    history,
    invariant,
    parameter,
    refines,
    require,
    search_bound,
    shared,
)
from quorate.models.raft.external import ExternalRaft
from quorate.traces import Replay, write

from ..support.limits import names_of, open_names_of
from .nodes import Election

Count = Annotated[int, Range(0, "permits")]


class Gate(External):
    held: Count = durable(0)
    shown: Annotated[int, Range(0, 100)] = durable(0)
    tries: Annotated[int, Range(0, "tries")] = ghost(0)

    @action
    def acquire(self) -> None:
        self.tries += 1
        self.call("acquire")

    @action
    def show(self) -> None:
        self.call("show")


class Gates(Protocol):
    gates: Cluster[Gate] = cluster(1)
    permits: int = 2
    tries: int = 4


class AtOnce(Gates):
    @invariant
    def safe(self) -> bool:
        return all(gate.held <= self.permits for gate in self.gates)


def is_within(gate, model) -> bool:
    return gate.shown <= model.permits


def safe(model) -> bool:
    return all(is_within(gate, model) for gate in model.gates)


class Later(Gates):
    invariants = (safe,)


class Monitored(Gates):
    most: Count = ghost(0)

    @history
    def record(self, before: Monitored) -> None:
        self.most = max(gate.held for gate in self.gates)

    @invariant
    def safe(self) -> bool:
        return self.most <= self.permits


class Semaphore(Protocol):
    permits: int = 2
    held: Count = shared(0)

    @action
    def acquire(self) -> None:
        require(self.held < self.permits)
        self.held += 1


class Specified(Gates):
    @refines(Semaphore)
    def safe(self, spec: Semaphore) -> None:
        spec.held = max(gate.held for gate in self.gates)


class Derived(AtOnce):
    half: int = 1
    permits: int = derived("2 * half")


class LimitedGate(Gate):
    limit: int = parameter("permits")


class InProcess(Gates):
    gates: Cluster[LimitedGate] = cluster(1)

    @invariant
    def safe(self) -> bool:
        return all(gate.held <= gate.limit for gate in self.gates)


RULES = {"capacity": lambda model: all(gate.held <= model.permits for gate in model.gates)}


class InTable(Gates):
    @invariant
    def safe(self) -> bool:
        return all(rule(self) for rule in RULES.values())


def gates(model, most, last=1):
    """Return a protocol whose node grants `most` requests: one permit for each, but `last` for the last."""

    def reply(inputs):
        held = shown = 0
        for given in inputs[1:]:
            if given["input"] == "acquire" and held < most:
                held += last if held == most - 1 else 1
            elif given["input"] == "show":
                shown = held
        return {"sent": [], "fields": {"held": held, "shown": shown}, "hidden": 0}

    return with_node(model, reply)()


@pytest.mark.parametrize("model", [AtOnce, Later, Monitored, Specified, Derived, InProcess, InTable])
def test_a_permit_too_many_is_an_open_run(model):
    result = check(gates(model, 3), exactly=True, threads=1)
    assert open_names_of(result) == ["undeclared-limit:permits"]
    assert result.open_runs[0].trace.violated == "safe"
    assert check(gates(model, 2), exactly=True, threads=1).verdict is Verdict.HOLDS


@pytest.mark.parametrize(("model", "last"), [(AtOnce, 50), (Later, 50)])
def test_a_long_step_is_taken_too(model, last):
    assert open_names_of(check(gates(model, 3, last), exactly=True, threads=1)) == ["undeclared-limit:permits"]


def test_a_step_that_no_room_admits_is_named():
    class Large(Later):
        permits: int = 5
        tries: int = 7

    assert "undeclared-limit:permits" in names_of(check(gates(Large, 6, last=300), exactly=True, threads=1))


def test_walks_keep_the_limit_while_they_raise_the_other_bounds():
    class Brief(Later):
        tries: int = 1

    assert open_names_of(check_for(gates(Brief, 3), threads=1)) == ["undeclared-limit:permits"]


def test_a_declaration_settles_the_run():
    class Bounded(AtOnce):
        permits: int = search_bound(2)

    class Limited(AtOnce):
        permits: int = design_limit(2)

    result = check(gates(Bounded, 3), exactly=True, threads=1)
    assert (result.verdict, names_of(result)) == (Verdict.HOLDS, ["unfinished-search:walks"])
    with pytest.raises(ModelError):
        check(gates(Limited, 3), exactly=True, threads=1)


def test_a_bound_that_no_description_reads_needs_no_second_check():
    assert list_read_parameters(Election) == {"voters"}
    assert not list_read_parameters(ExternalRaft)
    assert not list_read_parameters(Register)


def test_the_open_run_replays():
    trace = check(gates(Later, 3), exactly=True, threads=1).open_runs[0].trace
    assert replay(write(trace), type(gates(Later, 3))).outcome is Replay.REPRODUCED
    assert replay(write(trace), type(gates(Later, 2))).outcome is not Replay.REPRODUCED


def test_a_simulation_has_the_open_run_too():
    assert open_names_of(simulate(gates(Later, 3), walks=20, steps=20, threads=1)) == ["undeclared-limit:permits"]


class Patient(Gates):
    tries: int = search_bound(1)

    @invariant
    def is_patient(self) -> bool:
        return all(gate.tries < 6 for gate in self.gates)


def test_a_depth_limit_ends_no_walk_at_higher_bounds():
    result = check(gates(Patient, 2), threads=1, limits=Limits(depth=5))
    assert result.violation.length == 6


def test_a_pass_at_raised_bounds_lists_no_untried_fault():
    result = check(gates(AtOnce, 2), threads=1)
    assert (result.verdict, result.coverage is not None, result.untried_faults) == (Verdict.HOLDS, True, ())
