"""The temporal phase of a check: the selection of its properties, and their check."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ...models.language import ModelError, Protocol
from .. import ir
from ..core import Limits, Options, Parameters, Progress, SearchResult, TracePrefix
from ..core.watchdog import enforce_time_limit
from ..frontend import compile_model
from ..runtime.deadline import NEVER
from ..semantics import System
from ..semantics.temporal import TemporalSpecification, mentions_temporal
from ..strategies.bounds.facts import Bounds
from ..strategies.problem import build_problem
from .budget import temporal_budget
from .plan import Plan
from .request import BoundsMode, CheckRequest


def select_temporal(protocol: Protocol, request: CheckRequest) -> tuple[tuple[str, ...], ModelError | None]:
    """Return the temporal properties to check or, if an option rules out those of a default check, the reason.

    Raises: `ModelError` if a property is invalid, or if an option rules out one that the request names.
    """
    if not mentions_temporal(type(protocol)):
        return (), None
    program = compile_model(protocol)
    specification = TemporalSpecification(System(protocol))
    for formula in program.temporal:
        if not isinstance(returns := program.functions[formula.function].returns, ir.Bool):
            what = f"{formula.name} returns {ir.describe(returns)}, but a temporal property needs bool"
            raise ModelError("temporal-signature", what, place=formula.place, instead="return a condition")
    is_default = request.properties is None and request.never is None
    names = tuple(name for name in specification.properties if is_default or name in (request.properties or ()))
    fair = [title for title in request.without if specification.is_fair(title)]
    if not (names and (request.walks or fair)):
        return names, None
    why = "by a simulation" if request.walks else f"without {fair[0]}, which is declared fair"
    advice = "run quorate check" if request.walks else f"remove --without {fair[0]}"
    obstacle = ModelError("temporal-property", f"{', '.join(names)} cannot be checked {why}", instead=advice)
    if request.properties is not None or request.expected in names:
        raise obstacle
    return (), obstacle


def check_temporal_properties(
    planned: Plan, names: Sequence[str], share: float, progress: Progress, known: SearchResult | None = None
) -> SearchResult:
    """Check temporal properties in memory, on a bounded network and without symmetry, whatever the plan uses.

    `known` is their result at the given bounds, if there is one already.
    """
    from ..strategies.temporal.formulas import FOLLOWED_STATES
    from ..strategies.temporal.raising import TemporalSearch
    from ..strategies.temporal.search import check_temporal

    program = compile_model(planned.protocol)
    request = planned.request
    limits = planned.main.limits
    begin = TracePrefix.of(planned.request.begin)
    model = type(planned.protocol)
    keep_going = request.keep_going or bool(request.expected)

    def check(parameters: Parameters, selected: Sequence[str], within: Limits) -> SearchResult:
        protocol = planned.protocol if parameters == planned.protocol.parameters else model(**parameters)
        compiled = build_problem(program, protocol, (), without=request.without, begin=begin, temporal=True)
        options = Options(within, go_on=keep_going, progress=progress, cached=not request.no_cache)
        follows_up_to = None if protocol is planned.protocol else FOLLOWED_STATES
        return check_temporal(request.engine, compiled, selected, options, follows_up_to)

    def check_in_time(parameters: Parameters, selected: Sequence[str], within: Limits) -> SearchResult:
        if known is not None and parameters == planned.protocol.parameters:
            return replace(known, elapsed_seconds=0.0)
        # `--time` only buys search, so it must not interrupt the other stages.
        with enforce_time_limit(within if request.seconds is None else Limits()):
            return check(parameters, selected, within)

    if planned.main.bounds is BoundsMode.FIXED:
        return check_in_time(planned.protocol.parameters, names, limits)
    budget = temporal_budget(request, share)
    hard = Limits(seconds=budget.seconds, since=budget.since) if budget and request.time_limit else Limits()
    with enforce_time_limit(hard):
        bounds = Bounds.of(program, planned.protocol, grows=begin is None, pinned=request.pinned)
    search = TemporalSearch(check_in_time, bounds, names, limits, budget, keep_going, request.state_limit)
    return search.run(overtime=hard.deadline or NEVER)
