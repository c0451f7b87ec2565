"""Planning of the temporal check, which follows all others, and the combination of their results."""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from dataclasses import replace

from ...models.language import ModelError, Protocol
from ...models.language.recovery import recovery_goals
from ...models.semantics import System
from ...models.semantics.temporal import TemporalSpecification, mentions_temporal
from .. import ir
from ..core import Limits, Options, Parameters, Progress, Result, TracePrefix, Verdict
from ..frontend import compile_model
from ..strategies.bounds import Bounds
from ..strategies.problem import build_problem
from .budget import TEMPORAL_SHARE, temporal_budget, without_temporal_share
from .caveats import list_caveats
from .commands import follow_up_arguments
from .plan import Plan, choose_bounds, plan
from .request import BoundsMode, CheckRequest


def check_with_temporal_properties(
    protocol: Protocol, request: CheckRequest, check_others: Callable[[CheckRequest], Result], progress: Progress
) -> Result:
    """Check the other properties and then, unless one is violated, the temporal ones."""
    if not mentions_temporal(type(protocol)):
        return check_others(request)
    program = compile_model(protocol)
    names, obstacle = _select(program, TemporalSpecification(System(protocol)), request)
    if not names:
        return check_others(request)
    if obstacle and (request.properties is not None or request.expected in names):
        raise obstacle
    request = replace(request, since=request.since or time.monotonic())
    try:
        others = check_others(request if obstacle else _without_temporal(request, names))
    except ModelError as error:
        if error.code != "no-property" or request.recovery:
            raise
        if obstacle:
            raise obstacle from None
        return _as_only_check(plan(protocol, request), program, names, progress)
    if obstacle:
        return replace(others, warnings=(*others.warnings, obstacle.what))
    if others.interrupted or (_has_unexpected_violation(others, request) and not request.keep_going):
        return replace(others, properties={**others.properties, **dict.fromkeys(names, Verdict.INCONCLUSIVE)})
    return _combine(others, _check(plan(protocol, request), program, names, TEMPORAL_SHARE, progress), request)


def _select(
    program: ir.Program, specification: TemporalSpecification, request: CheckRequest
) -> tuple[list[str], ModelError | None]:
    """Return the selected temporal properties, and the option that rules them out, if any. Raises: `ModelError`."""
    for each in program.temporal:
        if not isinstance(returns := program.functions[each.function].returns, ir.Bool):
            what = f"{each.name} returns {ir.describe(returns)}, but a temporal property needs bool"
            raise ModelError("temporal-signature", what, place=each.place, instead="return a condition")
    is_default = request.properties is None and request.never is None
    names = [name for name in specification.properties if is_default or name in (request.properties or ())]
    fair = [title for title in request.without if specification.is_fair(title)]
    if not (request.walks or fair):
        return names, None
    why = "by a simulation" if request.walks else f"without {fair[0]}, which is declared fair"
    advice = "run quorate check" if request.walks else f"remove --without {fair[0]}"
    return names, ModelError("temporal-property", f"{', '.join(names)} cannot be checked {why}", instead=advice)


def _without_temporal(request: CheckRequest, names: Sequence[str]) -> CheckRequest:
    """Return the request for the other properties, with their share of the time."""
    others = request.properties and tuple(name for name in request.properties if name not in names)
    request = replace(request, properties=others, expected="" if request.expected in names else request.expected)
    return request if choose_bounds(request) is BoundsMode.FIXED else without_temporal_share(request)


def _check(planned: Plan, program: ir.Program, names: Sequence[str], share: float, progress: Progress) -> Result:
    """Check temporal properties in memory, on a bounded network and without symmetry, whatever the plan uses."""
    from ..strategies.temporal import check_temporal
    from ..strategies.temporal_bounds import FOLLOWED_STATES, check_with_increasing_bounds

    request, limits, begin = planned.request, planned.main.limits, TracePrefix.of(planned.request.begin)
    model, keep_going = type(planned.protocol), request.keep_going or bool(request.expected)
    if model is not program.cls:
        program = compile_model(model)

    def check(parameters: Parameters, selected: Sequence[str], within: Limits) -> Result:
        protocol = planned.protocol if parameters == planned.protocol.parameters else model(**parameters)
        compiled = build_problem(program, protocol, (), without=request.without, begin=begin, temporal=True)
        options = Options(within, go_on=keep_going, progress=progress, cached=not request.no_cache)
        follows_up_to = None if protocol is planned.protocol else FOLLOWED_STATES
        return check_temporal(request.engine, compiled, selected, options, follows_up_to)

    if planned.main.bounds is BoundsMode.FIXED:
        result = check(planned.protocol.parameters, names, limits)
    else:
        seconds, deadline = temporal_budget(request, share, time.monotonic())
        bounds = Bounds.of(program, planned.protocol, grows=begin is None)
        limits = replace(limits, seconds=deadline)
        result = check_with_increasing_bounds(check, bounds, names, limits, seconds, keep_going)
    return replace(result, follow_up=follow_up_arguments(planned, result))


def _as_only_check(planned: Plan, program: ir.Program, names: Sequence[str], progress: Progress) -> Result:
    result = _check(planned, program, names, 1, progress)
    if result.verdict is Verdict.HOLDS and Verdict.HOLDS not in result.properties.values():
        result = replace(result, verdict=Verdict.INCONCLUSIVE, reason="every property is vacuous")
    caveats = list_caveats(replace(planned, safety=None), program, result, result)
    goals = tuple(goal.name for goal in recovery_goals(type(planned.protocol)))
    result = replace(result, warnings=(*result.warnings, *caveats), unchecked_goals=goals)
    return _require_rest_decided(result, result, planned.request)


def _has_unexpected_violation(result: Result, request: CheckRequest) -> bool:
    return any(violation.name != request.expected for violation in result.violations)


def _combine(others: Result, temporal: Result, request: CheckRequest) -> Result:
    """Return the worse result, with the verdicts of both. A pass keeps the counts of the safety search."""
    if others.violations and (_has_unexpected_violation(others, request) or not temporal.violations):
        result = others.with_violations(temporal.violations)
    elif temporal.violations:
        result = replace(temporal.with_violations(others.violations), coverage=others.coverage)
    elif others.verdict is Verdict.HOLDS and temporal.verdict is Verdict.INCONCLUSIVE:
        result = replace(others, verdict=temporal.verdict, reason=temporal.reason, stop_reason=temporal.stop_reason)
    else:
        result = others
    result = replace(
        result,
        properties={**others.properties, **temporal.properties},
        temporal=temporal.temporal,
        recovery=others.recovery,
        unchecked_goals=others.unchecked_goals,
        exhaustive=others.exhaustive and temporal.exhaustive if not others.violations else others.exhaustive,
        interrupted=temporal.interrupted,
        elapsed_seconds=others.elapsed_seconds + temporal.elapsed_seconds,
        warnings=tuple(dict.fromkeys((*others.warnings, *_own_warnings(temporal)))),
    )
    if others.verdict is Verdict.INCONCLUSIVE and result.violations and not _has_unexpected_violation(result, request):
        return replace(result, verdict=Verdict.INCONCLUSIVE, reason=others.reason, violations=(), exhaustive=False)
    return _require_rest_decided(result, temporal, request)


def _own_warnings(temporal: Result) -> list[str]:
    """Drop the warnings about unused actions, which the safety search gives for its own, wider bounds."""
    idle = {f"{name} was never taken" for name in temporal.actions}
    return [warning for warning in temporal.warnings if warning not in idle]


def _require_rest_decided(result: Result, temporal: Result, request: CheckRequest) -> Result:
    """Make the result inconclusive if its only violation is the expected one and a temporal property is undecided."""
    undecided = temporal.temporal and temporal.temporal.reason
    if result.violations and undecided and not _has_unexpected_violation(result, request):
        return replace(result, verdict=Verdict.INCONCLUSIVE, reason=undecided, violations=(), exhaustive=False)
    return result
