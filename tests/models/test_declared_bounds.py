"""Every bundled protocol declares its bounds, so a subclass that reads one gets no second check and no warning."""

import pytest

from quorate.checker.ir.parameter_kinds import find_parameter_kinds
from quorate.checker.loading.bundled import everything
from quorate.checker.strategies.recovery.bounds import recovery_bounds
from quorate.models.language.external import is_external
from quorate.models.language.limits import declared_bounds, declared_limits
from quorate.models.raft import Raft

from ..programs import compile_once

MODELS = {bundled.name: bundled.model for bundled in everything() if not is_external(bundled.model)}


@pytest.mark.parametrize("name", MODELS)
def test_every_parameter_that_prunes_is_declared(name):
    model = MODELS[name]
    program = compile_once(model)
    undeclared = find_parameter_kinds(program).by_name.keys() - declared_bounds(model) - declared_limits(model)
    undeclared -= {cluster.name for cluster in program.clusters}
    assert undeclared == ({"batch"} if issubclass(model, Raft) else set())


def test_the_batch_of_raft_is_neither_kind():
    """A search must try larger batches, which `design_limit` forbids. Recovery must not, as with `search_bound`."""
    program = compile_once(Raft)
    assert "batch" not in find_parameter_kinds(program).fixed
    assert "batch" not in recovery_bounds(program, Raft()).counters
