"""The warnings of a pass about properties that nothing exercised, or that cannot fail."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace

from ....models.language.diagnostics import Code, Diagnostic, select_warnings
from ....models.language.never import NEVER_PREFIX, NeverInvariant
from ....models.language.protocol import as_instance_of, with_never
from ...core import INTERRUPTED, Doubt, SearchResult, Verdict
from ...ir import walk
from ...ir.changes import changed_functions
from ...strategies.problem import CompiledProblem
from ...strategies.vacuity.histories import warn_about_history
from ...strategies.vacuity.mappings import MappingSearch
from ...strategies.vacuity.search import OtherViolation, WitnessSearch
from ...strategies.vacuity.tautologies import list_tautologies
from ...strategies.vacuity.untaken import LineSearch
from ..planning.plan import Plan
from ..requests.request import BoundsMode
from .evidence import Evidence, Remark

IN_MEMORY_STATES = 10_000_000
"""The generated states after which the repetition of a search on disk or on a cluster gives up."""

EXTRA_SECONDS = 5.0
"""The most that a search for witnesses adds to the user's time budget."""


def find_vacuous_formulas(evidence: Evidence) -> Iterator[Doubt]:
    """Doubt a pass in which no temporal property was exercised."""
    result = evidence.result
    if result.verdict is Verdict.HOLDS and Verdict.HOLDS not in result.properties.values():
        yield Doubt("every property is vacuous", lacks_progress=True)


def find_vacuous_properties(evidence: Evidence) -> Sequence[Remark]:
    """Return the warnings of a pass, or the failed assertion that the search for a witness came across."""
    result = evidence.result
    plan = evidence.plan
    compiled = evidence.compiled
    search = evidence.search
    if result.verdict is not Verdict.HOLDS or result.interrupted or compiled is None or search is None:
        return []
    if plan.request.is_auxiliary:
        return []
    if plan.request.begin is not None:  # the steps before the start state may have exercised the property
        return []
    program = compiled.program
    system = compiled.problem.system
    names = [name for name in evidence.safety.properties if not name.startswith(NEVER_PREFIX)]
    idle = {warning.subject for warning in select_warnings(result.warnings, Code.UNTAKEN_STEP)}

    def seek(never: NeverInvariant) -> SearchResult:
        return search(_plan_search(plan, never))

    try:
        witnesses = WitnessSearch(program, system, names, idle)
        if plan.request.is_brief:
            return witnesses.warnings(None, compiled.problem.samples)
        warnings = witnesses.warnings(seek, compiled.problem.samples)
        is_raised = plan.main.bounds is BoundsMode.AUTOMATIC
        warnings += warn_about_history(program, system, names, seek, is_raised=is_raised)
        mappings = MappingSearch(program, system, names, is_raised=is_raised)
        warnings += mappings.warnings(seek, evidence.safety)
        if plan.request.never is None:
            warnings += _look_at_the_source(compiled, evidence.safety, names, idle, (*result.warnings, *warnings))
    except KeyboardInterrupt:
        return [INTERRUPTED]
    except OtherViolation as other:
        verdicts = {violation.name: Verdict.VIOLATED for violation in other.result.violations}
        return [replace(other.result, properties=verdicts)]
    return [*warnings, *mappings.doubts]


def _look_at_the_source(
    compiled: CompiledProblem,
    result: SearchResult,
    names: Sequence[str],
    idle: Collection[str],
    earlier: Sequence[Diagnostic],
) -> list[Diagnostic]:
    """Return the warnings about properties that cannot fail, and about lines that never ran."""
    program = compiled.program
    system = compiled.problem.system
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
