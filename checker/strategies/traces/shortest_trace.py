"""Limited searches for a counterexample to one property: a shortest one, or any at lower bounds."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace
from functools import partial
from typing import NamedTuple

from ....models.language import ModelError
from ....traces import Header, Recording, Trace
from ...core import (
    FinishedRun,
    Limits,
    NotReducible,
    NotSymmetric,
    Options,
    Problem,
    SearchResult,
    TracePrefix,
    symmetry_of,
)
from ...engines.reference import ReferenceExplorer
from ...runtime.meter import measuring
from ...semantics import PropertyEvaluator, System
from ...semantics.properties import properties
from ..exhaustive import explore
from ..problem import compile_problem
from ..unbounded_network import check_unbounded, has_messages

MAX_REFERENCE_STATES = 500
"""State limit of the reference search, which avoids the cost of compilation."""

MAX_NATIVE_STATES = 300_000
"""State limit of the native search for a shortest trace."""

LENGTH_FACTOR = 2
MAX_EXTRA_STEPS = 4
"""The length to which a trace may grow when a change adds a round of messages: a multiple, and a few steps more."""

TargetViolation = Trace | Header
"""A trace or trace header that identifies the violation to find."""


class ShortestTraceResult(NamedTuple):
    """A shortest counterexample, or None. `certain` is false if the search stopped early."""

    found: Trace | None
    certain: bool


def search_similar_length(recording: Recording, system: System) -> Trace | None:
    """Search briefly for the violation of a saved trace. Raises: `KeyboardInterrupt`."""
    header = recording.header
    known = header.kind == "assertion" or header.violated in [p.name for p in properties(system.shape)]
    if not known or header.assumes is not None:
        return None
    steps = LENGTH_FACTOR * header.length + MAX_EXTRA_STEPS
    options = Options(Limits().begun())
    return find_shortest(system, header, steps, options).found


def find_shortest(
    system: System, target: TargetViolation, steps: int, options: Options, begin: TracePrefix | None = None
) -> ShortestTraceResult:
    """Search for the target violation within `steps` steps. `begin` is a prefix that the trace must have.

    Raises: `KeyboardInterrupt`.
    """
    if begin:
        steps -= begin.length
    outcome = _search_reference(system, target, steps, options, begin)
    return outcome if outcome.certain else _search_native(system, target, steps, options, begin)


def find_any(
    system: System, target: TargetViolation, options: Options, begin: TracePrefix | None, *, may_compile: bool
) -> ShortestTraceResult:
    """Search for the target violation at any depth. Its trace may need higher bounds on messages.

    Raises: `KeyboardInterrupt`.
    """
    outcome = _search_reference(system, target, None, options, begin)
    return outcome if outcome.certain or not may_compile else _search_native(system, target, None, options, begin)


def _search_reference(
    system: System, target: TargetViolation, steps: int | None, options: Options, begin: TracePrefix | None
) -> ShortestTraceResult:
    try:
        problem = _build_problem(system, target, begin)
        explorer = ReferenceExplorer(problem, Options(_limits(options, steps, MAX_REFERENCE_STATES)))
        with measuring():
            stop = explorer.run()
        finished = FinishedRun("reference", problem, explorer.statistics, tuple(explorer.findings), stop)
        return _extract_trace(finished.result(), target, steps)
    except ModelError:  # a step fails before the violation is reached
        return ShortestTraceResult(None, False)


def _search_native(
    system: System, target: TargetViolation, steps: int | None, options: Options, begin: TracePrefix | None
) -> ShortestTraceResult:
    """Search breadth-first or, without a limit on `steps`, on the unbounded network if that can decide it."""
    limits = _limits(options, steps, None if steps is None else MAX_NATIVE_STATES).begun()
    options = replace(options, limits=limits, is_metered=options.limits.work is not None, brief=True)
    if options.is_metered:
        options = replace(options, threads=1)
    # Only a violation matters, so no step or witness needs evidence on the protocol's own network.
    options = replace(options, confirmed=frozenset((*system.titles(), target.violated)))
    try:
        compiled = compile_problem(
            system.protocol, _properties(target), symmetry=True, without=system.without, begin=begin
        )
        if steps is None and has_messages(compiled.program):
            with suppress(NotReducible), measuring():
                return _extract_trace(check_unbounded(compiled, partial(explore, "auto"), options), target, steps)
        with measuring():
            return _extract_trace(explore("auto", compiled, options), target, steps)
    except ModelError, NotSymmetric:
        return ShortestTraceResult(None, False)


def _build_problem(system: System, target: TargetViolation, begin: TracePrefix | None) -> Problem:
    beginning = begin.on(system.protocol) if begin else None
    if beginning:
        system = System(system.protocol, system.without, beginning.state)
    evaluator = PropertyEvaluator(system, _properties(target))
    return Problem(system, evaluator, symmetry_of(system, wanted=False), beginning=beginning)


def _properties(target: TargetViolation) -> list[str]:
    """Return the properties to select. Assertions are always checked."""
    return [] if target.kind == "assertion" else [target.violated]


def _limits(options: Options, steps: int | None, states: int | None) -> Limits:
    return replace(options.limits, depth=None if steps is None else steps + 1, states=states)


def _extract_trace(result: SearchResult, target: TargetViolation, steps: int | None) -> ShortestTraceResult:
    if result.interrupted:
        raise KeyboardInterrupt
    trace = next((v.found for v in result.violations if v.name == target.violated), None)
    is_complete = not result.violations and (result.exhaustive or (steps is not None and result.depth > steps))
    return ShortestTraceResult(trace, trace is not None or is_complete)
