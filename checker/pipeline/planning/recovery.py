"""The options of the recovery check: its goals, the search for start states, and its schedule."""

from __future__ import annotations

from dataclasses import replace

from ....models.language import Fifo, ModelError, Protocol
from ....models.language.recovery import RecoveryGoal, goal_functions, recovery_goals
from ...ir.changes import changed_classes, unchanged_protocols
from ..requests.request import BoundsMode, CheckRequest
from .plan import Plan, choose_bounds, plan_searches


def select_goals(protocol: Protocol, request: CheckRequest) -> tuple[RecoveryGoal, ...]:
    """Return the goals that the request names or, in an unrestricted check with automatic bounds, all of them.

    Raises: `ModelError` if recovery is requested and cannot be checked.
    """
    declared = recovery_goals(type(protocol))
    selected = request.properties or ()
    named = tuple(goal for goal in declared if goal.name in (*selected, request.expected))
    _validate(protocol, request, declared, named)
    is_all = is_checked_by_default(request) or (request.recovery and all(goal.name not in selected for goal in named))
    if not is_all:
        return named
    return tuple(goal for goal in declared if request.recovery or goal in named or not _is_outdated(goal, protocol))


def _is_outdated(goal: RecoveryGoal, protocol: Protocol) -> bool:
    """Return whether a change inherits an idle goal, but redefines what recovery means in another goal.

    It may exempt a process from catching up, which the idle goal would then report as stuck.
    """
    if not goal.idle:
        return False
    own = {name for cls in changed_classes(type(protocol)) for name in vars(cls)}
    if not own or goal.name in own:
        return False
    return any(
        function.__name__ in own
        for base in unchanged_protocols(type(protocol))
        for other in recovery_goals(base)
        if hasattr(base, goal.name)
        for function in goal_functions(replace(other, when=None, resets_timer=None), base)
    )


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


def plan_enumeration(protocol: Protocol, request: CheckRequest, goal: RecoveryGoal) -> Plan:
    """Plan the search that supplies start states: in memory, at the given bounds, and without properties."""
    planned = plan_searches(protocol, replace(request, never=None, deadlock=False, keep_going=False))
    reads_network = goal.reliable or goal.forwarded or isinstance(type(protocol).network, Fifo)
    main = replace(planned.main, scale=None, unbounded_network=planned.main.unbounded_network and not reads_network)
    is_automatic = main.bounds is BoundsMode.AUTOMATIC
    if is_automatic:  # the budget of the safety search is over, and this one ends by itself
        limits = replace(main.limits, seconds=None, since=None)
        main = replace(main, bounds=BoundsMode.FIXED, limits=limits)
    request = replace(planned.request, symmetry=request.symmetry or is_automatic)
    return replace(planned, properties=(), request=request, main=main, safety=None)
