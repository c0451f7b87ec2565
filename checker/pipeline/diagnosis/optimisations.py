"""Find the optimisations that a search did not use, and the lines of the model that prevent them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import suppress

from ....models.language import Fifo, ModelError, Place, Protocol
from ....models.language.diagnostics import Code, Diagnostic, select_warnings
from ....models.language.errors import place_of_attribute
from ....models.language.protocol import source_class
from ... import ir
from ...core import SearchResult, symmetry_of
from ...core.reduction.dead_messages import STUTTER
from ...core.results.diagnosis import DisabledOptimisation
from ...ir.callgraph import walk_reachable
from ...reduction.abstraction import abstract_network
from ...reduction.network_reads import find_closing_step, find_network_reads
from ...semantics import Outcome, PropertyFailed
from ...strategies.problem import CompiledProblem
from ...strategies.unbounded_network import has_messages
from ..planning.plan import Plan
from ..requests.request import BoundsMode


def find_disabled(plan: Plan, compiled: CompiledProblem, result: SearchResult) -> tuple[DisabledOptimisation, ...]:
    """Return the optimisations that were off in the search that gave `result`."""
    return (*_symmetry(plan, compiled, result), *_network_reduction(compiled, result), *_native_engine(plan, result))


def wants_symmetry(plan: Plan, result: SearchResult) -> bool:
    """Return whether the search that gave `result` applied whatever symmetry the model has."""
    return plan.request.symmetry or result.any_messages or plan.main.bounds is BoundsMode.AUTOMATIC


def lost_symmetry(compiled: CompiledProblem) -> Iterator[DisabledOptimisation]:
    """Yield the causes for which symmetry reduction has to skip a cluster or a symbol class."""
    program = compiled.program
    system = compiled.problem.system
    everything = symmetry_of(system)
    for notice in program.notices:
        if notice.name in (*everything.names, *everything.dropped):  # a single process has no symmetry to lose
            yield DisabledOptimisation("symmetry", f"off for {notice.name}: {notice.why}{notice.remedy}", notice.place)
    for name in symmetry_of(system, program.asymmetric).dropped:
        place = next((cluster.place for cluster in program.clusters if cluster.name == name), None)
        yield DisabledOptimisation(
            "symmetry", f"off for {name}: it has too many members to try every permutation", place
        )


def lost_network_reduction(compiled: CompiledProblem, reason: str) -> DisabledOptimisation:
    """Locate the reason for which a search could not use the unbounded network."""
    if isinstance(reason, Diagnostic) and reason.place:
        return DisabledOptimisation("network_reduction", reason.subject, reason.place)
    obstacle = None
    with suppress(ModelError, PropertyFailed):  # the search itself reports what a first step raises
        obstacle = next(_network_obstacles(compiled), None)
    if obstacle is None:
        obstacle = str(reason), _locate_network(type(compiled.problem.system.protocol))
    return DisabledOptimisation("network_reduction", *obstacle)


def _symmetry(plan: Plan, compiled: CompiledProblem, result: SearchResult) -> Iterator[DisabledOptimisation]:
    yield from lost_symmetry(compiled)
    possible = symmetry_of(compiled.problem.system, compiled.program.asymmetric)
    if possible.names and not wants_symmetry(plan, result):
        yield DisabledOptimisation("symmetry", f"not requested; --symmetry would permute {', '.join(possible.names)}")


def _network_reduction(compiled: CompiledProblem, result: SearchResult) -> Iterator[DisabledOptimisation]:
    """Yield the reason for a fallback, or what would cause one if the request had not bounded messages."""
    if result.bounded:
        yield lost_network_reduction(compiled, result.bounded)
    elif not result.any_messages and has_messages(compiled.program):
        obstacle = next(_network_obstacles(compiled), None)
        if obstacle is not None:
            yield DisabledOptimisation("network_reduction", *obstacle)


def _network_obstacles(compiled: CompiledProblem) -> Iterator[tuple[str, Place | None]]:
    program = compiled.program
    system = compiled.problem.system
    evaluator = compiled.problem.evaluator
    if abstract_network(system.protocol) is None:
        yield "a history or step invariant may observe message loss", _locate_network(type(system.protocol))
    if isinstance(program.network, Fifo) and (closing := find_closing_step(program)):
        yield closing
    if reason := find_network_reads(program, ()).why_not:
        assumptions = (assumption.function for assumption in program.assumptions)
        yield reason, _locate_read(program, (*program.steps, *program.histories, *program.constraints, *assumptions))
    checked = {declared.name for declared in evaluator.properties}
    for prop in program.properties:
        if prop.name in checked and (reason := find_network_reads(program, [prop.name]).why_not):
            yield reason, _locate_read(program, filter(None, (prop.function, prop.witness)))
    # The reduction omits steps that change nothing, so the model must not be able to observe them.
    first = next((tried.state for _, tried in system.attempts(None) if isinstance(tried, Outcome)), None)
    if first is not None:
        if system.remembered(STUTTER, first, Outcome(first)) != Outcome(first):
            yield "stuttering steps change the history", program.functions[program.histories[0]].place
        places = {prop.name: prop.place for prop in program.properties}
        for broken in evaluator.of_step(first, STUTTER, first):
            yield f"{broken.name} is violated by a stuttering step", places[broken.name]


def _locate_read(program: ir.Program, functions: Iterable[str]) -> Place | None:
    """Return the first call of `sent` or `under_way` in these functions or their helpers."""
    nodes = (node for name in functions for node in walk_reachable(program, program.functions[name]))
    return next((node.place for node in nodes if isinstance(node, ir.Sent | ir.UnderWay)), None)


def _locate_network(model: type[Protocol]) -> Place | None:
    """Return the line that assigns `network`. A class made by `with_network` has none."""
    owner = next(cls for cls in model.__mro__ if "network" in vars(cls))
    return place_of_attribute(owner, "network") if owner is source_class(owner) else None


def _native_engine(plan: Plan, result: SearchResult) -> Iterator[DisabledOptimisation]:
    if plan.request.engine == "reference":
        yield DisabledOptimisation("native_engine", "not requested; remove --engine reference")
    for warning in select_warnings(result.warnings, Code.ENGINE_FALLBACK):
        yield DisabledOptimisation("native_engine", warning.subject, warning.place)
