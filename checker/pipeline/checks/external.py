"""The search for safety violations in a protocol whose processes run real code."""

from __future__ import annotations

from dataclasses import replace

from ....models.language import ModelError
from ....models.language.external import node_arguments
from ...core import Options, SearchResult
from ...semantics import System
from ...strategies.external.check import ExternalQuery, check_nodes
from ...strategies.external.jobs import Selection
from ...strategies.problem import disable_steps, validate_names
from ..planning.commands import LONGER_SECONDS, Commands, to_arguments
from ..planning.phases import Phase, PhaseResult
from ..planning.plan import Plan, has_first_search
from ..requests.request import OPTIONS, BoundsMode, CheckRequest
from ..reviews import Evidence, Occasion, review

UNSUPPORTED = ("deadlock", "symmetry", "engine", "checkpoint", "resume", "disk", "cluster", "shards")
"""The fields of a request that need a model's source or stored states."""


def check_external(phase: Phase, plan: Plan, options: Options) -> PhaseResult:
    """Run a search on external nodes. Raises: `ModelError` for an unsupported option or a bad node."""
    request = plan.request
    protocol = plan.protocol
    search = phase.search
    _validate(plan)
    if search.seconds is None and options.limits.seconds is None:  # the time of a phase counts from its own start
        options = replace(options, limits=replace(options.limits, since=None))
    is_automatic = search.bounds is BoundsMode.AUTOMATIC
    is_first = has_first_search(request)
    has_budget = is_automatic and not (request.walks or is_first)
    query = ExternalQuery(
        protocol,
        Selection(plan.properties, tuple(dict.fromkeys(request.without))),
        options,
        seed=request.walks.seed if request.walks else request.seed,
        pinned=request.explicit | request.pinned,
        is_automatic=is_automatic,
        finishes_search=is_first,
        seconds=search.seconds if has_budget else None,
        walks=request.walks,
        ignored=plan.ignored,
        needs_progress=request.never is None,
    )
    result = check_nodes(query)
    result = review(Occasion.REAL_CODE, Evidence(result, plan, None, result))
    return PhaseResult(phase, result, plan, commands=suggest_node_commands(plan, result))


def suggest_node_commands(plan: Plan, result: SearchResult) -> Commands:
    """Return the commands after a search on external nodes."""
    return Commands((*node_arguments(plan.protocol), *_follow_up(plan, result)))


def _validate(plan: Plan) -> None:
    request = plan.request
    used = [OPTIONS[name].flag for name in UNSUPPORTED if getattr(request, name) != getattr(CheckRequest, name)]
    if request.begin is not None:
        used.append("--from")
    if used:
        what = f"{used[0]} does not apply to {type(plan.protocol).__name__}, which runs real code"
        raise ModelError("external-unsupported", what, instead="remove it")
    system = disable_steps(System(plan.protocol), request.without, deadlock=False)
    validate_names(system, list(plan.properties or ()))


def _follow_up(plan: Plan, result: SearchResult) -> list[str]:
    """Return the arguments that repeat the same seeded walks, since a search at their bounds would not end."""
    given = plan.request
    kept = ("properties", "waive", "waive_rules", "never", "without", "keep_going", "seed", "exactly", "seconds")
    request = replace(CheckRequest(), **{name: getattr(given, name) for name in kept})
    if not result.violations:
        request = replace(request, exactly=False, seconds=max(5 * LONGER_SECONDS, 4 * (given.seconds or 0)))
    parameters = {
        name: value for name, value in plan.protocol.parameters.items() if name in given.explicit | given.pinned
    }
    return list(to_arguments(request, parameters))
