"""On random expressions, Python and the evaluator return the same value or both fail."""

from pathlib import Path
from random import Random
from typing import Any

import pytest

from quorate.checker.frontend import compile_model
from quorate.checker.ir import Program
from quorate.checker.semantics import State, System
from quorate.models.language import ModelError

from ..support.expression_models import REFS, drawn_fields, drawn_probes, load, source
from ..tiers import thin
from .evaluator import EvaluatorState, run


def by_python(system: System, state: State, name: str) -> Any:
    view = system.new_view()
    view.load(state)
    try:
        return getattr(view.processes[0], name)()
    except IndexError, KeyError, ValueError, ZeroDivisionError:
        return ModelError


def by_evaluator(program: Program, system: System, state: State, name: str) -> Any:
    names = [f.name for f in system.shape.shapes["nodes"].fields]
    processes = {ref: dict(zip(names, fields, strict=True)) for ref, fields in zip(REFS, state.processes, strict=True)}
    world = EvaluatorState(program, system.protocol.parameters, {}, processes)
    try:
        return run(world, f"Node.{name}", REFS[0], ()).result
    except ModelError:
        return ModelError


@thin(sample=10)
@pytest.mark.parametrize("seed", range(60))
def test_python_and_the_evaluator_give_the_same_value(seed: int, tmp_path: Path) -> None:
    chooser = Random(seed)
    probes = drawn_probes(chooser)
    protocol = load(tmp_path, source(probes)).Drawn()
    program, system = compile_model(protocol), System(protocol)
    for own in (drawn_fields(chooser) for _ in range(6)):
        state = State((), (own, own, own), system.network_semantics.empty(), (), frozenset())
        for i, (_, text) in enumerate(probes):
            name = f"probe_{i}"
            assert by_evaluator(program, system, state, name) == by_python(system, state, name), text
