"""Depth-limited search for a shortest counterexample to one property."""

from __future__ import annotations

from dataclasses import replace
from typing import NamedTuple

from ....models.language import ModelError
from ....models.semantics import PropertyEvaluator, System
from ....models.semantics.properties import properties
from ....traces import Header, Recording, Trace
from ...core import FinishedRun, Limits, Options, Problem, Result, TracePrefix, symmetry_of
from ...engines.reference import ReferenceExplorer
from ..exhaustive import explore
from ..problem import compile_problem

MAX_REFERENCE_STATES = 2_000
"""State limit of the reference search, which avoids the cost of compilation."""

MAX_NATIVE_STATES = 300_000
"""State limit of the native search: a second or two. A count keeps the result independent of machine speed."""

LENGTH_FACTOR, MAX_EXTRA_STEPS = 2, 4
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
    steps, options = LENGTH_FACTOR * header.length + MAX_EXTRA_STEPS, Options(Limits().begun())
    outcome = find_shortest_reference(system, header, steps, options)
    return outcome.found if outcome.certain else find_shortest_native(system, header, steps, options).found


def find_shortest_reference(
    system: System, target: TargetViolation, steps: int, options: Options, begin: TracePrefix | None = None
) -> ShortestTraceResult:
    """Search for the target violation within `steps` steps, using the reference engine on few states.

    `begin` is a prefix that the trace must have. Raises: `KeyboardInterrupt`.
    """
    try:
        problem = _build_problem(system, target, begin)
        if begin:
            steps -= begin.length
        explorer = ReferenceExplorer(problem, Options(_limits(options, steps, MAX_REFERENCE_STATES)))
        stop = explorer.run()
        finished = FinishedRun("reference", problem, explorer.statistics, tuple(explorer.findings), stop)
        return _extract_trace(finished.result(), target, steps)
    except ModelError:  # a step fails before the violation is reached
        return ShortestTraceResult(None, False)


def find_shortest_native(
    system: System, target: TargetViolation, steps: int, options: Options, begin: TracePrefix | None = None
) -> ShortestTraceResult:
    """Search as `find_shortest_reference` does, but with the native engine and a higher state limit."""
    if begin:
        steps -= begin.length
    try:
        problem = compile_problem(
            system.protocol, _properties(target), symmetry=True, without=system.without, begin=begin
        )
        limits = _limits(options, steps, MAX_NATIVE_STATES).begun()
        result = explore("auto", problem, replace(options, limits=limits, deadlock=False, go_on=False))
    except ModelError:
        return ShortestTraceResult(None, False)
    return _extract_trace(result, target, steps)


def _build_problem(system: System, target: TargetViolation, begin: TracePrefix | None) -> Problem:
    beginning = begin.on(system.protocol) if begin else None
    if beginning:
        system = System(system.protocol, system.without, beginning.state)
    evaluator = PropertyEvaluator(system, _properties(target))
    return Problem(system, evaluator, symmetry_of(system, wanted=False), beginning=beginning)


def _properties(target: TargetViolation) -> list[str]:
    """Return the properties to select. Assertions are always checked."""
    return [] if target.kind == "assertion" else [target.violated]


def _limits(options: Options, steps: int, states: int) -> Limits:
    return replace(options.limits, depth=steps + 1, states=states)


def _extract_trace(result: Result, target: TargetViolation, steps: int) -> ShortestTraceResult:
    if result.interrupted:
        raise KeyboardInterrupt
    trace = next((v.found for v in result.violations if v.name == target.violated), None)
    is_complete = not result.violations and (result.exhaustive or result.depth > steps)
    return ShortestTraceResult(trace, trace is not None or is_complete)
