"""The result of a check with automatic bounds, from the log of its runs."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from ....models.language.diagnostics import Code, Diagnostic
from ...core import Doubt, FinishedRun, SearchResult, Statistics, Stop, StopReason, Verdict, decide
from ...core.results.claims import needs_own_network
from ...core.results.fault_model import describe_faults
from ...core.results.leading_search import main_search
from ...core.results.verdict import restate
from ...core.run_kinds import WalkKind
from ...core.runs import TOO_MANY_STATES, Log, Outcome, Scope, Search, Walks
from ..problem import CompiledProblem
from ..query import SearchQuery
from ..schedules import is_violation
from .initial import drop_preliminary, initial_outcomes
from .long_walks import LongWalks
from .too_large import describe_too_large


def build_result(
    query: SearchQuery, compiled: CompiledProblem, log: Log, scope: Scope, long_walks: LongWalks | None
) -> SearchResult:
    """Return a violation or else the main search, with the coverage of all runs. `long_walks` are those it took."""
    log = replace(log, outcomes=drop_preliminary(log.outcomes, query.ignored))
    result = find_violated(log, query.ignored)
    if result is None:
        result = main_search(log.outcomes)
    if result is None:
        stop = log.shortfall or log.stop or Stop("the initial search did not finish", StopReason.MEMORY)
        result = FinishedRun("native", compiled.problem, Statistics(), (), stop).result()

    # Changed code that no run has reached matters only to a pass. A reachability query claims nothing about that code.
    if not result.exhaustive or result.doubts or query.asks_reachability:
        long_walks = None
    doubts = list(long_walks.doubts(log.outcomes)) if long_walks else []
    result = decide(result, doubts, log, scope, query.ignored)

    warnings = list(_warn_of_idle_cluster(query, result))
    if result.verdict is Verdict.HOLDS:
        if long_walks and result.engine == "native":
            warnings += long_walks.warnings(log.outcomes)
        searched = [result.parameters, *(search.parameters for search in log.results if search.exhaustive)]
        faults = describe_faults(compiled.problem.system, searched, needs_queues=needs_own_network(result, log))
        result = replace(result, faults=tuple(faults))

    initial = initial_outcomes(log.outcomes)
    if initial and initial[-1].is_out_of_work and not (result.violations or log.stop):
        assert result.coverage is not None
        reason = Doubt(describe_too_large(result.coverage), StopReason.STATES)
        result = restate(result, [reason, *result.doubts], query.ignored)
    return replace(result, warnings=(*result.warnings, *warnings), bounded=_explain_bounded_messages(initial))


def find_violated(log: Log, expected: str) -> SearchResult | None:
    """Return the result of the run with the most useful violation, other than the `expected` one.

    A violation with a trace beats one without, and a broken guarantee beats a broken design rule. Among equals the
    first in the log wins, which is the search at the declared bounds if that has one.
    """
    found = [outcome for outcome in log.outcomes if is_violation(outcome, expected)]
    if not found:
        return None
    best = max(found, key=_rank)
    assert best.result is not None
    if isinstance(best.run, Walks) and best.run.kind is WalkKind.AFTER_BROKEN_RULE:  # its trace includes the prefix
        return replace(best.result, beginning=None)
    return best.result


def _rank(outcome: Outcome) -> tuple[bool, bool]:
    result = outcome.result
    assert result is not None
    breaks_guarantee = any(violation.name not in result.design_rules for violation in result.violations)
    return not outcome.is_untraced, breaks_guarantee


def _explain_bounded_messages(initial: Sequence[Outcome]) -> str:
    """Return the reason that the searches at the declared bounds left the unbounded network, or "" if they did not."""
    unbounded = [outcome for outcome in initial if isinstance(outcome.run, Search) and outcome.run.any_messages]
    if not unbounded or unbounded[-1] is initial[-1]:
        return ""
    return next((outcome.fallback for outcome in reversed(unbounded) if outcome.fallback), TOO_MANY_STATES).reason


def _warn_of_idle_cluster(query: SearchQuery, result: SearchResult) -> Iterator[Diagnostic]:
    coverage = result.coverage
    assert coverage is not None
    if query.cluster and not (result.violations or coverage.is_final or coverage.on_cluster):
        text = "the cluster ran no simulation: it needs more time, or disconnected"
        yield Diagnostic(text, Code.UNFINISHED_SEARCH, "cluster")
