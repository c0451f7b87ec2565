"""Compile the kernels that check a model's temporal properties."""

from __future__ import annotations

import inspect
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from functools import partial

from .....models.language.garbage import gc_disabled
from .... import ir
from ....codegen.dialect import MachineCode, ProgramSource, collect_globals, source_of
from ....codegen.lower.code import lower_model
from ....codegen.lower.packed_code import Code
from ....codegen.lower.predicates import predicate_kernels
from ....codegen.reuse import shared_code
from ....codegen.tiering import BackgroundOptimiser, load_code
from ....core import Options, Problem
from ....semantics import System
from ....semantics.temporal import Atom
from ..base.linker import Kernel, on_addresses
from .kernels import components, graph


@contextmanager
def compile_graph_kernels(
    program: ir.Program, problem: Problem, options: Options, atoms: Sequence[Atom], slots: int
) -> Iterator[tuple[Code, dict[str, Kernel]]]:
    """Provide a model's code and its kernels by name. In a long run, optimised kernels replace the first ones.

    Raises: as `compile_native`.
    """

    def lower(system: System) -> Code:
        extra = partial(predicate_kernels, atoms)
        return lower_model(program, system, problem.evaluator, slots=slots, graph_kernels=extra)

    with gc_disabled():
        # The atoms depend on the bounds, so no ceiling applies.
        recipe = "graph", [declared.name for declared in problem.evaluator.properties], atoms, slots
        code = shared_code(program, problem.system, replace(options, ceiling=None), recipe, slots, lower)
        loaded = load_code(*_source(code), options)
    kernels = _load(loaded.machine)
    with BackgroundOptimiser(loaded.upgrades(lambda optimised: kernels.update(_load(optimised))), options):
        yield code, kernels


def _source(code: Code) -> ProgramSource:
    ours = (*graph.KERNELS, *components.KERNELS)
    sizes = {"STATE_WORDS": code.words, "MAX_STEPS": code.out, "LABELS": code.out + 1, "TITLES": len(code.titles)}
    constants = {**collect_globals(*ours).constants, **code.constants, **sizes}
    exports = [kernel.__name__ for kernel in (*graph.EXPORTS, *components.EXPORTS)]
    return ProgramSource(f"{source_of(*ours)}\n{code.text}", constants, code.tables, tuple(exports))


def _load(machine: MachineCode) -> dict[str, Kernel]:
    counts = {
        kernel.__name__: len(inspect.signature(kernel).parameters) for kernel in (*graph.EXPORTS, *components.EXPORTS)
    }
    return {name: on_addresses(machine.function(name, count)) for name, count in counts.items()}
