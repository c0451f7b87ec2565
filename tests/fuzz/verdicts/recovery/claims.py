"""Hold the verdict on a recovery goal to what it claims.

- *Stuck* is wrong if all states recover with every bound raised or, if the goal has `headroom`, with those that it
  names and those that prune a step.
- A pass is wrong if some state is stuck with every bound raised, and also with only those in `headroom` and those that
  prune a step.
- A pass with a timer rule is wrong if some state is stuck with every bound raised. A bound that an accepted open run
  names may stay as it is, unless it is in `headroom` or prunes a step.
- An inconclusive result with open runs is wrong if the pass that accepting them gives is wrong.
- A pass for any number of messages must hold with room for two more, or with the `capacity` that the result names.
- Bounds must not be skipped for a literal range if a state is stuck there without literal ranges too, or if all states
  recover with them.
"""

import re
from itertools import combinations

from quorate.checker.core import Verdict

from ...differential import MismatchError
from ..case import show
from ..oracle.language import marks

MORE_MESSAGES, MORE_DUPLICATES = 2, 1
"""The room that the oracle adds to test a claim about any number of messages."""


def confirm_goals(case, result, is_automatic=False):
    """Compare the verdict on each goal with the oracle's, and return that of the whole check.

    A result with open runs is held to the pass that it would be if they were accepted. Only they excuse a stuck state.
    """
    outcome = result.verdict.value
    if names := [warning.name for warning in result.warnings if warning.run]:
        if result.verdict is Verdict.HOLDS:
            raise MismatchError("wrong pass, has an open run", ", ".join(names))
        if result.open_runs:
            result = result.accept(*names)
            outcome = "open" if result.verdict is Verdict.HOLDS else outcome
    for report in result.recovery:
        if report.certain is not None:
            _confirm_stuck(case, result, report)
        elif result.properties.get(report.goal) is Verdict.HOLDS:
            # With automatic bounds, a goal may pass on a sample of the states.
            if report.exhaustive or not is_automatic:
                _confirm_pass(case, result, report)
            _confirm_skipped_bounds(case, result, report)
        elif report.exhaustive and not report.states and "when" not in _options(case, report):
            raise MismatchError("no start state, without a precondition", result.reason)
    return outcome


def _options(case, report):
    return marks(getattr(case.plain.Model, report.goal))["recovery_goal"]


def _confirm_stuck(case, result, report):
    for violation in result.violations:
        if violation.name == report.goal:
            case = case.on_network_of(violation.found)
    if _all_recover(case, report.goal, report.parameters):
        kind = "untrue certain" if report.certain else "false alarm, stuck"
        raise MismatchError(kind, f"{report.goal} at {show(report.parameters)}")


def _all_recover(case, goal, bounds):
    oracle = case.recovery(goal, bounds, is_generous=False)
    # A goal that names its bounds leaves the others out on purpose.
    return oracle.all_recover(() if oracle.options.get("headroom") else oracle.raisable)


def _confirm_pass(case, result, report):
    _refute("misses a stuck state", case, report.goal, report.parameters, result.warnings)
    if roomier := _claimed_network(case, result, report):
        other_case, bounds = roomier
        _refute("misses a stuck state with more messages", other_case, report.goal, bounds, result.warnings)


def _claimed_network(case, result, report):
    """Return the case and the bounds for a pass that claims more messages than its bounds name, or None."""
    free = [name for name, value in report.parameters.items() if type(value) is not int]
    bounds, capacity = case.raised(report.parameters, free, MORE_DUPLICATES), _claimed_capacity(case, result, report)
    if capacity is None:
        return (case, bounds) if free else None
    if (declared := case.plain.Model.network.capacity) in bounds:
        bounds[declared] = capacity
    return case.with_capacity(capacity), bounds


def _claimed_capacity(case, result, report):
    """Return the capacity at which to test a pass, or None if its bounds say it all."""
    if report.capacity is not None:
        return report.capacity
    declared = case.plain.Model.network.capacity
    if declared in report.parameters and type(report.parameters[declared]) is not int:
        return case.numbers[declared] + MORE_MESSAGES
    # A goal that keeps the messages in flight needs to know them, so it never has the unbounded network.
    if type(declared) is int and result.any_messages and not _options(case, report).get("reliable"):
        return declared + MORE_MESSAGES
    return None


def _confirm_skipped_bounds(case, result, report):
    """Confirm that bounds were skipped only for states that a literal range, and nothing else, keeps from the goal."""
    for warning in result.warnings:
        if warning.run and report.goal in warning and "would exceed a literal range" in warning:
            bounds = {name: int(value) for name, value in re.findall(r"\b(\w+)=(\d+)", warning)}
            bounds = {name: value for name, value in bounds.items() if name in report.parameters}
            others = [other for other in result.warnings if other != warning]
            _refute("skips a stuck state", case, report.goal, bounds, others, is_widened=True)
            if not case.truth(bounds).findings and _all_recover(case, report.goal, bounds):
                raise MismatchError("skips bounds at which all states recover", warning)


def _refute(what, case, goal, bounds, warnings, **options):
    oracle = case.recovery(goal, bounds, is_generous=True, **options)
    if stuck := oracle.find_stuck(_allowed_raises(oracle, warnings)):
        state, down = stuck
        details = f"{goal} at {show(bounds)}, with {sorted(map(str, down))} down, from {state.fields}"
        raise MismatchError(f"wrong pass, {what}", details)


def _allowed_raises(oracle, warnings):
    """Return the sets of bounds of which one may be raised, besides those in `headroom` and those that prune a step.

    The code does not show whether a bound in a guard is a constant of the protocol, so a pass may leave it as it is.
    But then a sender that runs into it lets a timer fire, so with a timer rule an open run has to name the bound.
    """
    if "resets_timer" not in oracle.options:
        return [frozenset(), oracle.raisable]
    open_runs = " ".join(warning for warning in warnings if warning.run)
    warned = sorted(oracle.raisable.intersection(re.findall(r"\w+", open_runs)))
    return [oracle.raisable.difference(kept) for size in range(len(warned) + 1) for kept in combinations(warned, size)]
