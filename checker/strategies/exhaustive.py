"""Engine selection and in-memory exhaustive search."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from functools import partial
from typing import Literal

from ...models.language import ModelError
from ...models.language.diagnostics import Code, Diagnostic
from ..codegen.dialect.errors import is_out_of_memory
from ..codegen.layout.errors import NoLayout
from ..codegen.lower.errors import NotNative
from ..core import (
    INTERRUPTED,
    FinishedRun,
    LimitExceeded,
    Options,
    Problem,
    Runner,
    SearchResult,
    Statistics,
    Stop,
    StopReason,
)
from ..core.reduction.dead_messages import Mispredicted
from ..engines.native.base.linker import SearchKernels
from ..engines.native.base.model import NativeModel
from ..engines.native.explorer import NativeExplorer
from ..engines.native.packed.linking import PACKED_KERNELS
from ..engines.native.running import FALLBACK_CODES, run_natively
from ..engines.native.walks.linking import WALK_KERNELS
from ..engines.reference import ReferenceExplorer, SubsumptionExplorer
from ..ir import Program
from ..runtime.supervisor import WorkerLost
from ..semantics import PropertyEvaluator
from .bounds.retransmission_bound import can_flood, explore_with_limit
from .changes import taken_branches
from .problem import CompiledProblem

Engine = Literal["auto", "native", "reference"]
"""`native` runs machine code and `reference` the model's Python. `auto` uses `native` if it supports the model."""


def describe_engine_fallback(error: ModelError, program: Program) -> Diagnostic:
    """Return the warning that the native engine could not run a model."""
    text, place = f"fell back to the slower reference engine: {error.what}", error.place
    if place is None and isinstance(error, NotNative | NoLayout):  # the model is the cause, but no single line of it
        place = program.place
    if isinstance(error, NoLayout) and error.largest:
        text += f", and the largest part is for {error.largest}"
    if place:
        text += f", at {place}"
    return Diagnostic(text, Code.ENGINE_FALLBACK, error.what, place)


def make_reference_explorer(problem: Problem, options: Options) -> ReferenceExplorer:
    """Return the reference engine's explorer for the problem's network, bounded or unbounded.

    Raises: `Mispredicted` if the reduction has to be verified.
    """
    if problem.reduction is None:
        return ReferenceExplorer(problem, options)
    if problem.reduction.sampled:
        raise Mispredicted(problem.reduction.sampled[0], None)
    return SubsumptionExplorer(problem, options, problem.reduction)


def explore(engine: Engine, compiled: CompiledProblem, options: Options) -> SearchResult:
    """Explore a problem's state space in memory."""
    return run_on_engine(engine, compiled, options, make_reference_explorer, NativeExplorer).result()


def run_on_engine(
    engine: Engine,
    compiled: CompiledProblem,
    options: Options,
    reference: Callable[[Problem, Options], Runner],
    native: Callable[[NativeModel, Options], Runner],
    *,
    kernels: SearchKernels = PACKED_KERNELS,
) -> FinishedRun:
    """Run a problem with the `reference` or `native` runner, as `engine` selects. The latter needs its `kernels`.

    Raises: `ModelError` if `engine` is `native` and does not support the model.
    """
    run = partial(_run_with_fallback, engine, reference=reference, native=native, kernels=kernels)
    try:
        # A sharded search has one checkpoint, so it cannot be followed by a second search.
        if kernels is not PACKED_KERNELS or compiled.problem.reduction or not can_flood(compiled.problem.system):
            return run(compiled, options)
        return explore_with_limit(compiled, options, run)
    except (LimitExceeded, KeyboardInterrupt) as cause:
        return aborted_run(engine, compiled, cause)


def aborted_run(engine: Engine, compiled: CompiledProblem, cause: LimitExceeded | KeyboardInterrupt) -> FinishedRun:
    """Return the empty run for a limit or interrupt that came before the first state."""
    stop = (
        Stop(f"{cause} before the first state", cause.stop.reason) if isinstance(cause, LimitExceeded) else INTERRUPTED
    )
    engine_name = "native" if engine == "auto" else engine
    return FinishedRun(engine_name, compiled.problem, Statistics(), (), stop, warnings=compiled.warnings)


def _run_with_fallback(
    engine: Engine,
    compiled: CompiledProblem,
    options: Options,
    *,
    reference: Callable[[Problem, Options], Runner],
    native: Callable[[NativeModel, Options], Runner],
    kernels: SearchKernels,
) -> FinishedRun:
    program = compiled.program
    problem = compiled.problem
    warnings = compiled.warnings
    if engine != "reference":
        try:
            return _collect_run("native", compiled, options, *_run_focused(program, problem, options, native, kernels))
        except ModelError as error:
            if engine == "native" and isinstance(error.__cause__, WorkerLost):
                raise error.__cause__ from None
            if engine == "native" or error.code not in FALLBACK_CODES:
                raise
            if options.limits.work is not None and is_out_of_memory(error):  # the same work would cover far less
                raise LimitExceeded(Stop(f"memory ran out ({error.what})", StopReason.MEMORY)) from error
            warning = describe_engine_fallback(error, program)
            compiled = CompiledProblem(program, problem.fresh_copy(), (warning, *warnings))
    runner = reference(compiled.problem, options)
    return _collect_run("reference", compiled, options, runner, runner.run())


def _run_focused(
    program: Program,
    problem: Problem,
    options: Options,
    native: Callable[[NativeModel, Options], Runner],
    kernels: SearchKernels,
) -> tuple[Runner, Stop, tuple[Diagnostic, ...]]:
    """Run on the native engine, with the guides of walks compiled in, and note the watched branches that were taken."""
    focus = options.focus
    checked = [declared.name for declared in problem.evaluator.properties]
    guides = tuple(name for name in focus.guides if kernels is WALK_KERNELS and name not in checked)
    models: list[NativeModel] = []

    def start(model: NativeModel, given: Options) -> Runner:
        models.append(model)
        return native(model, given)

    def run(own: Problem, guides: tuple[str, ...]) -> tuple[Runner, Stop, tuple[Diagnostic, ...]]:
        focused = replace(options, focus=replace(focus, guides=guides))
        runner, stop, warnings = run_natively(program, own, focused, start, kernels)
        if focus.branches and not runner.findings:
            runner.statistics.reached.update(taken_branches(problem.system, models[-1].samples, focus.branches))
        return runner, stop, warnings

    if guides:
        try:
            return run(replace(problem, evaluator=PropertyEvaluator(problem.system, [*checked, *guides])), guides)
        except ModelError as error:  # a rule that is not checked must not slow down or fail the check
            if error.code not in FALLBACK_CODES:
                raise
    return run(problem, ())


def _collect_run(
    engine: str,
    compiled: CompiledProblem,
    options: Options,
    runner: Runner,
    stop: Stop,
    warnings: tuple[Diagnostic, ...] = (),
) -> FinishedRun:
    return FinishedRun(
        engine,
        compiled.problem,
        runner.statistics,
        tuple(runner.findings),
        stop,
        runner.usage,
        options.deadlock,
        (*warnings, *compiled.warnings),
    )
