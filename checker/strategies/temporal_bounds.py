"""The check of temporal properties at increasing bounds."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace

from ...models.language import ModelError
from ..core import Coverage, Limits, ModelFailed, Parameters, Result, Verdict
from ..core.warning import WarningKind, select_warnings
from ..ir.roles import ParameterRole
from ..runtime.deadline import Deadline
from .bounds import Bounds

FIRST_ROUND_STATES = 500_000
"""State limit while each bound is raised for the first time. This round does not depend on the machine's speed."""

FOLLOWED_STATES = 20_000
"""The largest graph at raised bounds in which behaviours that leave the bounds are followed."""

TemporalCheck = Callable[[Parameters, Sequence[str], Limits], Result]
"""Check the named properties at the given bounds."""


def check_with_increasing_bounds(
    check: TemporalCheck, bounds: Bounds, names: Sequence[str], limits: Limits, budget: Deadline, keep_going: bool
) -> Result:
    """Check the given bounds and raise each one once, within `limits`. Then keep raising them within `budget`.

    Return the first violation, or else the result at the highest bounds that decided the properties.
    """
    deadline = Deadline.after(limits.seconds or 0, limits.since, budget.clock)
    raising = replace(budget, seconds=min(budget.seconds, deadline.remaining))
    best = last = check(bounds.given, names, limits)
    raisable, round_limits = list(bounds.order), replace(limits, states=FIRST_ROUND_STATES)
    tried: set[str] = set()
    fallbacks = select_warnings(best.warnings, WarningKind.ENGINE_FALLBACK)

    def can_be_raised(name: str) -> bool:
        return bounds.can_be_raised(name, last.cut) and bounds.increase(last.parameters, name) != last.parameters

    while last.exhaustive and (names_to_raise := [name for name in raisable if can_be_raised(name)]):
        for name in names_to_raise:
            remaining = [each for each in names if best.properties[each] is not Verdict.VIOLATED]
            if not remaining or (best.violations and not keep_going) or deadline.is_over:
                raisable.clear()
                break
            tried.add(name)
            result = _check_if_valid(check, bounds.increase(last.parameters, name), remaining, round_limits)
            fallbacks += select_warnings(result.warnings if result is not None else (), WarningKind.ENGINE_FALLBACK)
            if result is not None and result.violations:
                best = best.with_violations(result.violations) if best.violations else result
            elif result is not None and result.interrupted:
                return replace(best, interrupted=True, stop_reason=result.stop_reason)
            elif result is not None and result.exhaustive and not best.violations:
                best = result if _replaces(result, best) else best
            if result is not None and result.exhaustive and result.parameters != last.parameters:
                last = result
            else:
                raisable.remove(name)
        deadline, round_limits = raising, replace(limits, seconds=raising.seconds, since=raising.since)
    seen = best.parameters if best.exhaustive else None
    higher = {name: bounds.increase(last.parameters, name)[name] for name in bounds.order if can_be_raised(name)}
    untried = tuple(name for name in higher if name not in tried)
    coverage = Coverage(bounds.given, seen, (), 0, bounds.given, higher, untried, bounds.fixed, minimum_met=bool(seen))
    coverage = replace(coverage, unraised=bounds.left_unraised(last.cut, higher))
    faults = [name for name in higher if bounds.roles[name] is ParameterRole.FAULTS and not best.parameters[name]]
    warnings = [f"temporal properties were checked only with {name}=0; add -p {name}=1" for name in faults if best]
    warnings += [each for each in dict.fromkeys(fallbacks) if each not in best.warnings]
    return replace(best, coverage=coverage, warnings=(*best.warnings, *warnings), elapsed_seconds=budget.elapsed)


def _replaces(result: Result, best: Result) -> bool:
    """Return whether a result at higher bounds says more. A suspected violation stands until they show a pass."""
    if result.temporal and result.temporal.suspect:
        return True
    is_suspect = best.temporal is not None and best.temporal.suspect
    return bool(result) if is_suspect else _count_decided(result) >= _count_decided(best)


def _count_decided(result: Result) -> tuple[bool, int]:
    return bool(result), sum(verdict is Verdict.HOLDS for verdict in result.properties.values())


def _check_if_valid(
    check: TemporalCheck, parameters: Parameters, names: Sequence[str], limits: Limits
) -> Result | None:
    """Return None if the model does not support the raised bounds."""
    try:
        return check(parameters, names, limits)
    except ModelFailed as error:
        if error.is_overflow:
            return None
        error.what += f" (with {', '.join(f'{name}={value}' for name, value in parameters.items())})"
        raise
    except ModelError:
        return None
