"""Compile the search of an unbounded network, or load it from the cache, and analyse the model's processes for it."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace

from .....models.language.garbage import gc_disabled
from .... import ir
from ....codegen.dialect import Build
from ....codegen.interfaces.packed_steps import TableCode
from ....codegen.layout.room import covers
from ....codegen.layout.state import StateLayout
from ....codegen.reuse import lowered
from ....codegen.tiering import BackgroundOptimiser, Upgrade, code_cache, load_code
from ....core import Options, Problem
from ....core.reduction.dead_messages import Mispredicted, Sampling
from ....ir.features import heard_classes
from ....ir.instance import Instance
from ....ir.routes import find_routes
from ....semantics import System
from ..base.fallbacks import Attempt, with_enough_room
from .linking import MODEL_EXPORTS, KernelSource, Linked, features_of, kernel_source
from .local_tables import LocalTables
from .model import TableModel
from .shape import Shape


@dataclass
class _Loaded(Linked):
    """Linked code, with what it was generated for and the builds that are not optimised yet."""

    recipe: object = None
    room: Mapping[str, int] = field(default_factory=dict)
    baseline: list[Upgrade] = field(default_factory=list)


def tabulate(
    program: ir.Program, problem: Problem, options: Options, budget: int | None = None, sampling: Sampling | None = None
) -> LocalTables:
    """Analyse each process of a problem on a `MessageSet`, within a `budget` of moves.

    Raises: the errors of `analyse_processes`; `ModelError` if the model cannot be compiled.
    """

    def run(attempt: Attempt) -> LocalTables:
        return _analyse(program, problem, _link(program, problem, attempt.options), options, budget, sampling)

    return with_enough_room(options, run)


def compile_tables(program: ir.Program, problem: Problem, options: Options) -> tuple[TableModel, BackgroundOptimiser]:
    """Return a problem with its tables, and a context manager that optimises their code in the background.

    The tables of the problem's reduction are used if they fit. Raises: as `tabulate`.
    """
    tables = problem.reduction and problem.reduction.analysis
    known = tables.linked if isinstance(tables, LocalTables) else None
    is_current = isinstance(known, _Loaded) and known.recipe == _recipe(problem) and covers(known.room, options.room)
    linked = known if isinstance(known, _Loaded) and is_current else _link(program, problem, options)
    if not isinstance(tables, LocalTables) or not _fits(tables, linked, problem):
        sampling = tables.sampling if isinstance(tables, LocalTables) and tables.sampled else None
        tables = _analyse(program, problem, linked, options, None, sampling)
        # The reduction says which messages are observed, so it must know them all.
        if sampling and problem.reduction and not set(tables.envelopes) <= set(problem.reduction.envelopes):
            raise Mispredicted(tables.sampled[0], tables.sampling)
    given = problem.system, problem.evaluator, problem.symmetry, problem.reduction
    model = TableModel(*given, samples=problem.samples, tables=tables, linked=linked)
    if options.ceiling is None:  # The many searches under a ceiling are too short to pay for builds of their own.
        linked = _specialised(linked, model.shape, options)
    # The kernels come first, because they gain most.
    return replace(model, linked=linked), BackgroundOptimiser(linked.baseline[::-1], options)


def _specialised(general: _Loaded, shape: Shape, options: Options) -> _Loaded:
    """Return a copy that uses the kernels for one shape, as soon as they are optimised."""
    linked = replace(general, baseline=[])
    linked.baseline += [(build, linked.use_model) for build, use in general.baseline if use == general.use_model]
    build = Build(*kernel_source(shape, features_of(general.layout.system)), code_cache(options))
    if machine := build.load_cached("full"):
        linked.use_search(machine)
    else:
        linked.baseline.append((build, linked.use_search))
    return linked


def _fits(tables: LocalTables, linked: _Loaded, problem: Problem) -> bool:
    """Return whether tables serve code that may have been generated for other properties."""
    ours, theirs = linked.layout, tables.linked.layout
    # Tables hold messages as codes. More room changes those, and need not change the cells of a state.
    has_same_room = isinstance(tables.linked, _Loaded) and tables.linked.room == linked.room
    return (
        has_same_room
        and tables.group.names == {orbit.name for orbit in problem.symmetry.orbits}
        and linked.code.viewed <= tables.linked.code.viewed
        and ours.system.protocol.parameters == theirs.system.protocol.parameters
        and ours.cell_ranges() == theirs.cell_ranges()
    )


def _analyse(
    program: ir.Program,
    problem: Problem,
    linked: Linked,
    options: Options,
    budget: int | None = None,
    sampling: Sampling | None = None,
) -> LocalTables:
    from .analysis import analyse_processes  # Other searches need not import it.

    system = problem.system
    silent = set(system.refs) - {route.source for route in find_routes(Instance(program, system.protocol.parameters))}
    heard = {record.cls for record in heard_classes(program)}
    return analyse_processes(system, problem.symmetry, silent, linked, options, budget, heard, sampling)


def _recipe(problem: Problem) -> object:
    return (
        "tables",
        [declared.name for declared in problem.evaluator.properties],
        problem.symmetry.names,
        problem.system.without,
    )


def _layout(system: System, program: ir.Program) -> StateLayout:
    # In isolation a process reaches states in which steps overshoot their bounds further than in any execution.
    return StateLayout(system, program, listed=(), spare=2)


def _link(program: ir.Program, problem: Problem, options: Options) -> _Loaded:
    def lower(system: System) -> TableCode:
        from ....codegen.lower.tabulated import lower_tables  # slow to import, and not needed for cached code

        return lower_tables(_layout(system, program), program, problem.evaluator, problem.symmetry)

    with gc_disabled():
        code, system, bounds = lowered(program, problem.system, options, _recipe(problem), lower)
        layout = _layout(system, program)
        linked = _Loaded(code, layout, recipe=_recipe(problem), room=layout.reps.room.levels)
        for source, use in (
            (KernelSource(code.text, {}, {**code.tables, **bounds}, frozenset(MODEL_EXPORTS)), linked.use_model),
            (kernel_source(None, features_of(system)), linked.use_kernels),
        ):
            loaded = load_code(*source, options)
            use(loaded.machine)
            linked.baseline += loaded.upgrades(use)
    return linked
