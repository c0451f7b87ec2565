"""Compile a model, or load it from the cache, and run it."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import AbstractContextManager, nullcontext
from dataclasses import replace

from ....models.language import Place
from ....models.language.garbage import gc_disabled
from ....models.semantics import System
from ... import ir
from ...core import Options, Problem, Runner
from ...runtime.stop import Stop
from .contract import FallbackRequired, PortableCode
from .engine import NativeModel, load_program, program_source
from .layout.network import SlotOverflow
from .layout.pack import Packing
from .layout.state import StateLayout
from .lower.code import lower_model
from .lower.errors import NotNative
from .lower.packed_code import Code
from .reuse import compile_baseline as compile_baseline
from .reuse import load_code, lowered
from .tiering import BackgroundOptimiser

SLOTS = 16
"""Initial number of message slots for a network that declares no capacity."""

FALLBACK_CODES = ("not-native", "no-layout", "no-llvm", "not-compiled", "uncompiled-retransmission")
"""Error codes that allow a fallback to the reference engine."""


def run_natively(
    program: ir.Program,
    problem: Problem,
    options: Options,
    make: Callable[[NativeModel, Options], Runner],
    walks: bool = False,
) -> tuple[Runner, Stop]:
    """Create a runner with `make`, run it, and return it with its stop reason.

    Restart with twice the message slots if the network overflows. Raises: the errors of `compile_native`; `ModelError`
    if the machine code cannot evaluate a state.
    """
    slots = SLOTS
    while True:
        model, optimiser = compile_native(program, problem, options, slots, walks)
        runner = make(model, options)
        try:
            with optimiser:
                return runner, runner.run()
        except SlotOverflow:
            slots *= 2
        except FallbackRequired as unsure:
            raise NotNative(str(unsure), _place(program, unsure.asked)) from unsure


def _place(program: ir.Program, asked: str) -> Place | None:
    """Return the source location of a property or constraint."""
    places = {name.rpartition(".")[2]: program.functions[name].place for name in program.constraints}
    places |= {p.name: p.place for p in (*program.invariants, *program.lemmas)}
    return places.get(asked)


def compile_native(
    program: ir.Program, problem: Problem, options: Options, slots: int = SLOTS, walks: bool = False
) -> tuple[NativeModel, AbstractContextManager[object]]:
    """Compile a model with `slots` message slots. Also return a context manager that optimises it in the background.

    Code for `walks` cannot search. LLVM has the run's memory limit, by default most of the free memory.

    Raises: `LimitExceeded`; `ModelError` if the model has no fixed-width layout, or LLVM is missing or fails.
    """
    given = problem.system, problem.evaluator, problem.symmetry
    with gc_disabled():
        code = _model_code(program, problem, options, slots, walks)
        build, machine, is_best = load_code(*program_source(code, options.sharded), options)
    linked = load_program(machine, code, options.sharded)
    constraints = problem.system.shape.constraints
    model = NativeModel(*given, problem.reduction, code=code, program=linked, slots=slots, constraints=constraints)
    return model, nullcontext() if is_best or options.brief else BackgroundOptimiser(build, model, options.sharded)


def _model_code(program: ir.Program, problem: Problem, options: Options, slots: int, walks: bool) -> Code:
    evaluator, symmetry, reduction = problem.evaluator, problem.symmetry, problem.reduction

    def lower(system: System) -> Code:
        return lower_model(program, system, evaluator, symmetry, slots, reduction, options.hash_seed, walks=walks)

    if options.sharded or (reduction and reduction.envelopes):  # The layout is stored, or lists the messages.
        return lower(problem.system)
    recipe = "model", [each.name for each in evaluator.properties], symmetry.names, slots, options.hash_seed, walks
    text, system, bounds = lowered(program, problem.system, options, recipe, lambda s: PortableCode.of(lower(s)))
    packing = Packing(StateLayout(system, program, slots))
    return Code(**vars(replace(text, tables={**text.tables, **bounds})), packing=packing)
