"""Compile a model, or load it from the cache, and run it."""

from __future__ import annotations

from collections.abc import Callable
from ctypes import c_int64
from dataclasses import replace
from functools import partial
from typing import Any

from ....models.language import Bag, MessageSet, Place
from ....models.language.diagnostics import Diagnostic
from ....models.language.garbage import gc_disabled
from ... import ir
from ...codegen.dialect import MachineCode
from ...codegen.interfaces.packed_steps import FAILURE, KIND, FallbackRequired
from ...codegen.layout.ceiling import CeilingSystem
from ...codegen.layout.network import WIDE_SLOTS
from ...codegen.layout.room import only_slots
from ...codegen.lower.errors import NotNative
from ...codegen.lower.kernel.sites import SITE
from ...codegen.lower.packed_code import Code
from ...codegen.reuse import shared_code
from ...codegen.tiering import BackgroundOptimiser, load_code
from ...core import Options, Problem, Runner
from ...core.focus import WalkStyle
from ...ir.features import constant_invariants
from ...runtime.pulse import finding_trace
from ...runtime.stop import Stop
from ...semantics import State, System
from .base.fallbacks import FALLBACK_CODES as FALLBACK_CODES
from .base.fallbacks import SLOTS, Attempt, FallbackLog, with_enough_room
from .base.linker import SearchKernels, load_program, program_source, program_units
from .base.model import NativeModel
from .packed.linking import PACKED_KERNELS
from .walks.linking import WALK_KERNELS
from .walks.simulation import NativeWalker

MAX_WALK_SLOTS = 64
"""The most message slots with which walks start. Below that, all processes can broadcast at once."""


def run_natively(
    program: ir.Program,
    problem: Problem,
    options: Options,
    make: Callable[[Any, Options], Runner],
    kernels: SearchKernels = PACKED_KERNELS,
) -> tuple[Runner, Stop, tuple[Diagnostic, ...]]:
    """Create a runner with `make` and run it. Return it, its stop reason, and warnings about steps taken in Python.

    `make` receives a `TableModel` for a search of an unbounded network in memory, and otherwise a `NativeModel`
    that is linked with the `kernels`.

    Raises: the errors of `compile_native`; `ModelError` if the machine code cannot evaluate a state.
    """
    walks = kernels is WALK_KERNELS

    latest: Runner | None = None
    has_finding = False

    def run(attempt: Attempt) -> tuple[Runner, Stop, tuple[Diagnostic, ...]]:
        nonlocal has_finding
        has_finding |= latest is not None and bool(latest.findings)
        # A search with a state limit has only one pass, which goes on past its findings.
        if not has_finding or kernels is not PACKED_KERNELS or options.limits.states is not None:
            return run_once(attempt)
        # The second pass has needed more room. The budget may be over, and must not cost it the violation.
        again = replace(attempt.options, limits=options.limits.for_trace, limits_after_finding=options.limits)
        with finding_trace():
            return run_once(attempt._replace(options=again))

    def run_once(attempt: Attempt) -> tuple[Runner, Stop, tuple[Diagnostic, ...]]:
        nonlocal latest
        if problem.reduction and problem.reduction.envelopes and kernels is PACKED_KERNELS:
            from .tables.tabulation import compile_tables  # other searches start sooner without it

            tables, optimiser = compile_tables(program, problem, attempt.options)
            log = FallbackLog(tables.linked.code.sites, attempt)
            runner = make(replace(tables, on_fallback=log.record), attempt.options)
        elif problem.reduction and problem.reduction.uncounted:
            raise NotNative("only a search over tables can leave crashes uncounted")
        elif problem.reduction and problem.reduction.consumed:
            raise NotNative("only a search over tables can consume the messages of an unbounded network")
        else:
            model, optimiser = compile_native(program, problem, attempt.options, attempt.slots, kernels)
            assert isinstance(model.code, Code)
            log = FallbackLog(model.code.sites, attempt)
            runner = make(replace(model, on_fallback=partial(_record_fallback, model, log)), attempt.options)
        latest = runner
        if not isinstance(runner, NativeWalker):  # The course of walks must not depend on when a poll sees their steps.
            log.generated = lambda: runner.statistics.generated
        optimiser.growth = lambda: runner.statistics.growth
        with optimiser, log.growing_for_properties():
            return runner, runner.run(), log.warnings

    # A rule about quorums may loop over all subsets and rounds, which would dominate the checks in Python.
    problem.evaluator.assume_constant(constant_invariants(program))
    slots = SLOTS
    if walks and options.focus.prunes_overflow and isinstance(program.network, Bag):
        processes = len(problem.system.refs)
        slots = min(max(SLOTS, processes * (processes + 1)), MAX_WALK_SLOTS)
    elif walks and isinstance(program.network, MessageSet):
        slots = WIDE_SLOTS  # Nothing leaves the set, and each doubling would compile and walk again.
    try:
        return with_enough_room(options, run, slots)
    except FallbackRequired as unsure:
        raise NotNative(str(unsure), _place(program, unsure.asked)) from unsure


def _record_fallback(model: NativeModel, log: FallbackLog, state: State, fails: bool) -> None:
    """Take the steps from a state again, to learn where the machine code gives up."""
    code = model.code
    scratch, entries, tags = ((c_int64 * (size + 1))() for size in (code.scratch, code.out * code.words, code.out))
    count = model.program.step((c_int64 * code.words)(*code.encode(state)), scratch, entries, tags)
    if count >= 0 and any(tag & KIND == FAILURE for tag in tags[:count]):
        return  # The machine code took every step. Shards pass on a failing one only to have it described.
    log.record(scratch[code.constants[SITE]], fails)


def _place(program: ir.Program, asked: str) -> Place | None:
    """Return the source location of a property or constraint."""
    places = {name.rpartition(".")[2]: program.functions[name].place for name in program.constraints}
    places |= {p.name: p.place for p in (*program.invariants, *program.lemmas)}
    return places.get(asked)


def compile_native(
    program: ir.Program, problem: Problem, options: Options, slots: int = SLOTS, kernels: SearchKernels = PACKED_KERNELS
) -> tuple[NativeModel, BackgroundOptimiser]:
    """Compile a model with `slots` message slots. Also return a context manager that optimises it in the background.

    LLVM has the run's memory limit, by default most of the free memory.

    Raises: `LimitExceeded`; `ModelError` if the model has no fixed-width layout, or LLVM is missing or fails.
    """
    given = problem.system, problem.evaluator, problem.symmetry
    with gc_disabled():
        code = _model_code(program, problem, options, slots, walks=kernels is WALK_KERNELS)
        loaded = load_code(*program_source(code, kernels), options, program_units(code, kernels))
    linked = load_program(loaded.machine, code, kernels)
    constraints = problem.system.shape.constraints
    model = NativeModel(
        *given,
        problem.reduction,
        samples=problem.samples,
        code=code,
        program=linked,
        slots=slots,
        room=only_slots(code.packing.layout.reps.room.levels),
        constraints=constraints,
    )

    def swap(optimised: MachineCode) -> None:
        linked.swap_code(load_program(optimised, code, kernels))

    return model, BackgroundOptimiser(loaded.upgrades(swap), options)


def _model_code(program: ir.Program, problem: Problem, options: Options, slots: int, walks: bool) -> Code:
    evaluator, symmetry, reduction = problem.evaluator, problem.symmetry, problem.reduction
    may_pool = walks and options.ceiling is not None and options.is_target is None
    variant: dict[str, Any] = {
        "walks": walks,
        "isolated": not options.sharded,
        "brief": options.ceiling is not None,
        "prunes_overflow": walks and options.focus.prunes_overflow,
        "counters": options.focus.counters if walks else (),
        "is_gradual": walks and options.focus.style is WalkStyle.GRADUAL,
        "may_pool": may_pool,
    }

    def lower(system: System) -> Code:
        from ...codegen.lower.code import lower_model  # slow to import, and not needed for cached code

        return lower_model(program, system, evaluator, symmetry, slots, reduction, options.hash_seed, None, **variant)

    if reduction and reduction.envelopes:  # The code lists the messages of these bounds.
        room = only_slots(options.room)
        return lower(CeilingSystem(problem.system, room, {}, ()) if room else problem.system)
    recipe = (
        "model",
        [declared.name for declared in evaluator.properties],
        symmetry.names,
        slots,
        options.hash_seed,
        variant,
    )
    return shared_code(program, problem.system, options, recipe, slots, lower, may_pool=may_pool, walks=walks)
