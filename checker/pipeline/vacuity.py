"""The warnings of a pass about properties that nothing exercised, or that cannot fail."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Sequence
from dataclasses import replace

from ...models.language.diagnostics import Code, Diagnostic, select_warnings
from ...models.language.never import NEVER_PREFIX, NeverInvariant
from ...models.language.protocol import as_instance_of, with_never
from ..core import Result, Verdict
from ..core.results.verdict import decide
from ..ir import walk
from ..ir.changes import changed_functions
from ..strategies.problem import CompiledProblem
from ..strategies.vacuity.histories import warn_about_history
from ..strategies.vacuity.mappings import MappingSearch
from ..strategies.vacuity.search import OtherViolation, WitnessSearch
from ..strategies.vacuity.tautologies import list_tautologies
from ..strategies.vacuity.untaken import LineSearch
from .commands import follow_up_arguments
from .phases import PhaseResult
from .plan import Plan
from .request import BoundsMode

IN_MEMORY_STATES = 10_000_000
"""The generated states after which the repetition of a search on disk or on a cluster gives up."""

EXTRA_SECONDS = 5.0
"""The most that a search for witnesses adds to the user's time budget."""


def warn_about_vacuity(result: Result, main: PhaseResult, search: Callable[[Plan], Result]) -> Result:
    """Return a pass with its warnings, or the failed assertion that the `search` for a witness came across."""
    plan, compiled = main.phase.searches, main.compiled
    if result.verdict is not Verdict.HOLDS or result.interrupted or plan is None or compiled is None:
        return result
    if plan.request.begin is not None:  # the steps before the start state may have exercised the property
        return result
    started = time.monotonic()
    names = [name for name in main.result.properties if not name.startswith(NEVER_PREFIX)]
    idle = {warning.subject for warning in select_warnings(result.warnings, Code.UNTAKEN_STEP)}
    try:
        witnesses = WitnessSearch(compiled.program, compiled.problem.system, names, idle)
        seek = None if plan.request.is_brief else lambda never: search(_plan_search(plan, never))
        warnings = witnesses.warnings(seek, compiled.problem.samples)
        if seek is not None:
            is_raised = plan.main.bounds is BoundsMode.AUTOMATIC
            warnings += warn_about_history(compiled.program, compiled.problem.system, names, seek, is_raised=is_raised)
            mappings = MappingSearch(compiled.program, compiled.problem.system, names, is_raised=is_raised)
            warnings += mappings.warnings(seek, main.result)
            result = decide(result, mappings.doubts) if mappings.doubts else result
        if not plan.request.is_brief and plan.request.never is None:
            warnings += _look_at_the_source(compiled, main.result, names, idle, (*result.warnings, *warnings))
    except KeyboardInterrupt:
        return replace(result, interrupted=True)
    except OtherViolation as other:
        verdicts = {violation.name: Verdict.VIOLATED for violation in other.result.violations}
        return replace(other.result, properties=verdicts, follow_up=follow_up_arguments(plan, other.result))
    seconds = result.elapsed_seconds + time.monotonic() - started
    return replace(result, warnings=(*result.warnings, *warnings), elapsed_seconds=seconds)


def _look_at_the_source(
    compiled: CompiledProblem,
    result: Result,
    names: Sequence[str],
    idle: Collection[str],
    earlier: Sequence[Diagnostic],
) -> list[Diagnostic]:
    """Return the warnings about properties that cannot fail, and about lines that never ran."""
    program, system = compiled.program, compiled.problem.system
    vacuous = {warning.subject for warning in select_warnings(earlier, Code.VACUOUS_PROPERTY)}
    tautologies = list(list_tautologies(program, system, [name for name in names if name not in vacuous]))
    vacuous.update(warning.subject for warning in select_warnings(tautologies, Code.VACUOUS_PROPERTY))
    if not result.exhaustive:
        return tautologies
    # With automatic bounds, the branches of a candidate change have a search and a warning of their own.
    changed = [] if result.coverage is None else changed_functions(program)
    skipped = {(node.place.file, node.place.line) for node in walk(*changed)}
    not_taken = {*idle, *system.without}
    return [*tautologies, *LineSearch(program, system, names, not_taken, skipped).warnings(result, vacuous)]


def _plan_search(plan: Plan, never: NeverInvariant) -> Plan:
    """Return the plan's widest search for safety violations, in memory and with `never` as its only property."""
    search = replace(plan.safety or plan.main, deadlock=False)
    if search.scale is not None:
        search = replace(search, scale=None, limits=replace(search.limits, generated=IN_MEMORY_STATES))
    if search.seconds is not None:
        search = replace(search, seconds=min(search.seconds, EXTRA_SECONDS), limits=replace(search.limits, since=None))
    protocol = as_instance_of(with_never(type(plan.protocol), never), plan.protocol)
    request = replace(plan.request, deadlock=False, keep_going=False, cluster=None)
    return Plan(protocol, (str(never),), request, search, None)
