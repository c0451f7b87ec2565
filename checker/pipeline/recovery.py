"""Planning of the recovery check, and the combination of its result with that of the safety search."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace

from ...models.language import ModelError, Protocol
from ...models.language.recovery import RecoveryGoal, recovery_goals
from ..core import Parameters, Result, Verdict
from ..ir import Program
from ..ir.roles import ParameterRole
from ..strategies.auto_bounds.minimum import is_small
from ..strategies.bounds import Bounds
from ..strategies.recovery.search import RecoveryBudget
from .budget import RECOVERY_SHARE, enumeration_seconds, goal_seconds
from .plan import Plan, choose_bounds, plan
from .request import BoundsMode, CheckRequest


@dataclass(frozen=True)
class RecoveryPlan:
    """The goals to check after the safety search. `safety` is the request for that search, or None to skip it."""

    goals: tuple[RecoveryGoal, ...]
    safety: CheckRequest | None
    seconds: float | None
    """The time for each goal, if the user gave a budget."""


def plan_recovery(protocol: Protocol, request: CheckRequest) -> RecoveryPlan:
    """Check the goals that the request names or, in an unrestricted check with automatic bounds, all of them.

    Raises: `ModelError` if recovery is requested and cannot be checked.
    """
    declared = recovery_goals(type(protocol))
    named = tuple(goal for goal in declared if goal.name in (*(request.properties or ()), request.expected))
    _validate(protocol, request, declared, named)
    is_automatic = choose_bounds(request) is BoundsMode.AUTOMATIC
    goals = declared if is_checked_by_default(request) or (request.recovery and not named) else named
    if not goals:
        return RecoveryPlan((), request, None)
    names = [goal.name for goal in declared]
    others = request.properties and tuple(name for name in request.properties if name not in names)
    is_alone = others == () and not (request.never or request.deadlock)
    share = 1.0 if is_alone else RECOVERY_SHARE
    seconds = goal_seconds(request, share, len(goals)) if is_automatic else None
    expected = "" if request.expected in names else request.expected
    safety = replace(request, properties=others, expected=expected, reserved=share)
    return RecoveryPlan(goals, None if is_alone else safety, seconds)


def is_checked_by_default(request: CheckRequest) -> bool:
    """Return whether the request has automatic bounds, and neither selects properties nor restricts behaviours."""
    is_restricted = request.properties is not None or request.never or request.without or request.begin or request.walks
    return choose_bounds(request) is BoundsMode.AUTOMATIC and not is_restricted and not request.no_recovery


def _validate(
    protocol: Protocol, request: CheckRequest, declared: tuple[RecoveryGoal, ...], named: tuple[RecoveryGoal, ...]
) -> None:
    if request.recovery and not declared:
        what = f"{type(protocol).__name__} has no recovery goal"
        raise ModelError("no-property", what, instead="declare one with @recovery_goal, or remove --recovery")
    if (request.recovery or named) and (request.no_recovery or request.walks):
        other = "--no-recovery" if request.no_recovery else "a simulation"
        asked = f"the goal {named[0].name}" if named else "--recovery"
        raise ModelError("conflicting-options", f"{asked} cannot be combined with {other}", instead="use one of them")


def plan_enumeration(protocol: Protocol, request: CheckRequest, goal: RecoveryGoal, seconds: float | None) -> Plan:
    """Plan the search that supplies start states: in memory, at the given bounds, and without properties."""
    planned = plan(protocol, replace(request, never=None, deadlock=False, keep_going=False))
    main = replace(planned.main, scale=None, unbounded_network=planned.main.unbounded_network and not goal.reliable)
    is_automatic = main.bounds is BoundsMode.AUTOMATIC
    if is_automatic:  # the budget of the safety search is over, and this one ends by itself
        limits = replace(main.limits, seconds=enumeration_seconds(seconds), since=None)
        main = replace(main, bounds=BoundsMode.FIXED, limits=limits)
    request = replace(planned.request, symmetry=request.symmetry or is_automatic)
    return replace(planned, properties=(), request=request, main=main, safety=None)


def plan_budget(protocol: Protocol, program: Program, request: CheckRequest, seconds: float | None) -> RecoveryBudget:
    """Return the effort for one goal: exhaustive with fixed bounds, and otherwise limited and with sampling."""
    if choose_bounds(request) is BoundsMode.FIXED or request.begin:
        return RecoveryBudget(None, None, request.seed)
    wider = {tuple(each.items()): type(protocol)(**each) for each in _widen(protocol, program, is_long=bool(seconds))}
    return RecoveryBudget(list(wider.values()), seconds, request.seed)


def _widen(protocol: Protocol, program: Program, *, is_long: bool) -> Iterator[Parameters]:
    """Yield wider bounds, each also with two voters: these behave like three with one down, and are far cheaper."""
    bounds = Bounds.of(program, protocol)
    symbols = {name: bounds.given[name] for name, role in bounds.roles.items() if role is ParameterRole.SYMBOLS}
    for by in (1, 2) if is_long else (1,):
        wide = bounds.update(bounds.widen(by), symbols)
        yield from (bounds.resize(wide, bounds.resizable, 2), wide)
    if is_small(program):  # its safety search gets far above the initial bounds
        ranges = [name for name in bounds.order if not bounds.is_size(name)]
        yield from (bounds.extend(ranges, by) for by in (2, 4) if ranges)


def continues_with_recovery(result: Result, request: CheckRequest) -> bool:
    """Return whether to check the next goal.

    A broken guarantee ends the check, unless it is expected and recovery was requested. A broken design rule does not.
    """
    if result.interrupted or (result.guarantees is not None and result.guarantees.interrupted):
        return False
    is_rule_only = result.guarantees is not None and all(v.name in result.design_rules for v in result.violations)
    is_open = result.recovery and (request.keep_going or request.expected)
    is_known = request.recovery and result.violations and all(v.name == request.expected for v in result.violations)
    return result.verdict is Verdict.HOLDS or is_rule_only or bool(is_open or is_known)


def merge_recovery(safety: Result | None, recovery: Result, request: CheckRequest) -> Result:
    """Return the result of a check whose earlier searches gave `safety`."""
    if safety is None:
        return recovery
    reports, seconds = (*safety.recovery, *recovery.recovery), safety.elapsed_seconds + recovery.elapsed_seconds
    if safety.violations:
        # A stuck cluster matters more than a broken design rule, so it leads the report.
        leads = recovery.violations and all(each.name in safety.design_rules for each in safety.violations)
        first, second = (recovery, safety) if leads else (safety, recovery)
        both = first.with_violations([replace(each, follow_up=second.follow_up) for each in second.violations])
        both = replace(both, coverage=safety.coverage, design_rules=safety.design_rules, guarantees=safety.guarantees)
        return replace(both, recovery=reports, elapsed_seconds=seconds, interrupted=recovery.interrupted)
    # A goal is listed among the properties only if its verdict applies to the result's bounds, or the user named it.
    is_listed = choose_bounds(request) is BoundsMode.FIXED or request.properties or request.expected
    properties = {**safety.properties, **(recovery.properties if is_listed or not recovery else {})}
    if recovery.violations:
        combined = replace(recovery, coverage=safety.coverage, warnings=(*safety.warnings, *recovery.warnings))
        combined = replace(combined, design_rules=safety.design_rules, waived=safety.waived)
    elif recovery:
        combined = replace(safety, warnings=(*safety.warnings, *recovery.warnings))
    else:
        combined = replace(safety, verdict=Verdict.INCONCLUSIVE, reason=recovery.reason, exhaustive=False)
        combined = replace(combined, stop_reason=recovery.stop_reason, interrupted=recovery.interrupted)
    return replace(combined, properties=properties, recovery=reports, elapsed_seconds=seconds)
