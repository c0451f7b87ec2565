"""Compile a model, or load it from the cache, and run it."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import AbstractContextManager, nullcontext

from ....models.language import Place
from ....models.language.garbage import gc_disabled
from ... import ir
from ...core import Options, Problem, Runner, Statistics
from ...runtime.resources import available_memory
from ...runtime.stop import Stop
from .contract import FallbackRequired
from .dialect import Build, Cache, CompilerProcess, MachineCode, default_folder
from .engine import NativeModel, load_program, program_source
from .layout.network import SlotOverflow
from .lower.code import lower_model
from .lower.errors import NotNative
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
    with gc_disabled():
        given = problem.system, problem.evaluator, problem.symmetry
        code = lower_model(program, *given, slots, problem.reduction, options.hash_seed, walks=walks)
        # Key the cache on the generated code: a list of the model's dependencies could be incomplete.
        build = Build(*program_source(code, options.sharded), cache=Cache(default_folder() if options.cached else None))
        best = build.load_cached("full")
        machine = best or build.load_cached("quick") or compile_baseline(build, options)
    linked = load_program(machine, code, options.sharded)
    constraints = problem.system.shape.constraints
    model = NativeModel(*given, problem.reduction, code=code, program=linked, slots=slots, constraints=constraints)
    return model, nullcontext() if best or options.brief else BackgroundOptimiser(build, model, options.sharded)


def compile_baseline(build: Build, options: Options) -> MachineCode:
    """Compile quickly, within the run's limits. Raises: as `compile_native`."""
    statistics = Statistics(compiling=True)

    def poll() -> None:
        options.limits.time.check(statistics)
        options.progress(statistics)

    # The subprocess starts up while the IR is generated.
    with CompilerProcess(options.limits.memory or available_memory(), poll) as compiler:
        return build.compile("quick", compiler)
