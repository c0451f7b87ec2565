"""Every bundled protocol declares its bounds, except for a subclass that computes with one."""

from typing import Annotated

import pytest

from quorate.checker import check
from quorate.checker.loading.bundled import everything
from quorate.checker.parameters import ParameterRole, describe_parameters
from quorate.checker.strategies.recovery.bounds import recovery_bounds
from quorate.models.classic.alternating_bit import AlternatingBit
from quorate.models.language import Range, action, invariant, require, search_bound, shared
from quorate.models.language.external import is_external
from quorate.models.language.limits import declared_bounds, declared_limits
from quorate.models.raft import Raft

from ..programs import compile_once

MODELS = {bundled.name: bundled.model for bundled in everything() if not is_external(bundled.model)}


@pytest.mark.parametrize("name", MODELS)
def test_every_parameter_that_prunes_is_declared(name):
    model = MODELS[name]
    program = compile_once(model)
    undeclared = describe_parameters(program).kinds.keys() - declared_bounds(model) - declared_limits(model)
    undeclared -= {cluster.name for cluster in program.clusters}
    assert undeclared == ({"batch"} if issubclass(model, Raft) else set())


def test_the_batch_of_raft_is_neither_kind():
    """A search must try larger batches, which `design_limit` forbids. Recovery must not, as with `search_bound`."""
    program = compile_once(Raft)
    assert describe_parameters(program)["batch"].role is ParameterRole.BOUND
    assert "batch" not in recovery_bounds(program, Raft()).counters


class Windowed(AlternatingBit):
    in_flight: Annotated[int, Range(0, "queue")] = shared(0)

    @action
    def take(self) -> None:
        require(self.in_flight <= self.queue)
        self.in_flight += 1

    @invariant
    def is_within_window(self) -> bool:
        return self.in_flight <= self.queue


class Redeclared(Windowed):
    queue: int = search_bound(2)


def test_a_bundled_declaration_does_not_speak_for_a_subclass_that_reads_the_bound():
    assert check(Windowed(), exactly=True, engine="reference").violation.name == "is_within_window"
    assert check(Redeclared(), exactly=True, engine="reference").verdict == "holds"
