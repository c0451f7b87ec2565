"""The searches of a check that left the native engine or lost a reduction, with the lines of the model responsible."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from ....models.language import Fifo, MessageSet, Network, Place
from ....models.language.diagnostics import ENGINE_FALLBACKS, Code, Diagnostic, checksum, select_warnings
from ...core import SearchResult
from ...core.results.diagnosis import DisabledOptimisation
from ..diagnosis.optimisations import lost_network_reduction, lost_symmetry, wants_symmetry
from ..planning.phases import PhaseResult
from ..requests.request import BoundsMode


def list_fallbacks(result: SearchResult, ran: Sequence[PhaseResult]) -> tuple[DisabledOptimisation, ...]:
    """Return the fallbacks of all phases, once for each cause. `result` is their combined result.

    A lost reduction is no warning, which would fail a strict check, because it may follow from the model's design.
    """
    warnings = _list_warnings(result, ran)
    fallbacks = []
    for warning in _keep_first_of_each_cause(warnings, Code.ENGINE_FALLBACK, Code.RARE_FALLBACK):
        if warning.code is Code.ENGINE_FALLBACK:
            fallbacks.append(DisabledOptimisation("native_engine", warning.subject, warning.place, is_warning=True))
        else:
            reason = f"the reference engine took a few steps, and no work was left out: {warning.subject}"
            fallbacks.append(DisabledOptimisation("native_engine", reason, warning.place))
    fallbacks += [fallback for finished in ran for fallback in _lost_reductions(finished)]
    return tuple(dict.fromkeys(fallbacks))


def merge_fallback_warnings(result: SearchResult, ran: Sequence[PhaseResult]) -> list[Diagnostic]:
    """Return the warnings of a combined result, in which only the reference engine's fallbacks remain, as the first."""
    warnings = _list_warnings(result, ran)
    moved = select_warnings(warnings, *ENGINE_FALLBACKS, Code.NETWORK_FALLBACK)
    first = _keep_first_of_each_cause(warnings, Code.ENGINE_FALLBACK)
    return [*first, *(kept for kept in result.warnings if kept not in moved)]


def explain_bounded_network(result: SearchResult, ran: Sequence[PhaseResult]) -> str:
    """Return the reason for bounded messages. A network without a bound has none, since only the speed was lost."""
    networks = (finished.compiled.program.network for finished in ran if finished.compiled)
    return "" if any(map(_is_unlimited, networks)) else str(result.bounded)


def _list_warnings(result: SearchResult, ran: Sequence[PhaseResult]) -> list[Diagnostic]:
    return [*result.warnings, *(warning for finished in ran for warning in finished.result.warnings)]


def _keep_first_of_each_cause(warnings: Sequence[Diagnostic], *codes: Code) -> list[Diagnostic]:
    """Return the warnings with these codes, in that order. Sizes differ with the bounds, and make no other cause."""
    first: dict[tuple[str, Place | None], Diagnostic] = {}
    for code in codes:
        for warning in select_warnings(warnings, code):
            first.setdefault((checksum(warning.subject), warning.place), warning)
    return list(first.values())


def _is_unlimited(network: Network) -> bool:
    return isinstance(network, MessageSet) or (isinstance(network, Fifo) and network.capacity is None)


def _lost_reductions(ran: PhaseResult) -> Iterator[DisabledOptimisation]:
    plan = ran.phase.searches
    compiled = ran.compiled
    result = ran.result
    if plan is None or compiled is None or plan.request.walks:
        return
    for reason in filter(None, [result.bounded, *select_warnings(result.warnings, Code.NETWORK_FALLBACK)]):
        yield lost_network_reduction(compiled, reason)
    if wants_symmetry(plan, result):
        is_warning = plan.request.symmetry and plan.main.bounds is BoundsMode.FIXED
        yield from (replace(optimisation, is_warning=is_warning) for optimisation in lost_symmetry(compiled))
    for warning in select_warnings(result.warnings, Code.HIDDEN_ASYMMETRY):
        yield DisabledOptimisation("symmetry", warning.subject, warning.place, is_warning=True)
