"""Migration of a stale trace to a model with renamed actions, fields or messages.

A beam search follows the steps whose results are closest to the recorded states.
"""

from __future__ import annotations

from collections.abc import Iterator
from difflib import SequenceMatcher
from itertools import zip_longest
from typing import Any, NamedTuple

from ...checker.semantics import Outcome, PropertyFailed, State, StepFailed, System
from ...checker.semantics.properties import properties
from ...checker.semantics.recovery import RecoveryScope
from ..data import encode_moment
from ..errors import Json
from ..moments import ASSUMED, Moment
from ..stored.files import Recording
from ..stored.steps import identify_faults
from ..trace import Trace
from .violations import ExpectedViolation

BEAM_WIDTH = 8
"""Number of prefixes kept, since the closest one may be a dead end."""

_COMPARED_KEYS = ("kind", "action", "process", "arguments", "message", "sent")
"""Step keys compared in addition to the state's fields. The network follows from the messages sent."""


class _ScoredPrefix(NamedTuple):
    """A trace prefix and its distance from the recording."""

    cost: int
    moments: tuple[Moment, ...]


def retrace(recording: Recording, system: System) -> Trace | None:
    """Return the closest run that ends in the recorded violation, or None if the search finds none.

    If the property no longer exists, accept another of the same kind that the last step newly violates.
    """
    if recording.steps[0]["kind"] == ASSUMED.kind.value:
        return None
    violations, runs = _list_expected_violations(recording, system), [_ScoredPrefix(0, ())]
    *before, last = recording.steps
    for recorded in before:
        further = (one for run in runs for one in _extend(system, run, recorded))
        nearest: dict[State | None, _ScoredPrefix] = {}
        for run in sorted(further, key=lambda run: run.cost):
            nearest.setdefault(run.moments[-1].state, run)
        runs = list(nearest.values())[:BEAM_WIDTH]
    ends = sorted((one for run in runs for one in _extend(system, run, last, violations[0])), key=lambda run: run.cost)
    return next((trace for run in ends for trace in _build_counterexamples(system, run, violations)), None)


def _extend(
    system: System, run: _ScoredPrefix, recorded: dict[str, Any], expected: ExpectedViolation | None = None
) -> Iterator[_ScoredPrefix]:
    """Yield each one-step extension. A failing step is included only if it matches `expected`."""
    for step, tried in system.attempts(run.moments[-1].state if run.moments else None):
        if isinstance(tried, Outcome):
            moment = Moment.of(step, tried)
        elif isinstance(tried, StepFailed) and expected and expected.matches_failure(tried):
            moment = Moment(step, (), None)
        else:
            continue
        now = encode_moment(system, len(run.moments), moment)
        yield _ScoredPrefix(run.cost + _measure_step_distance(recorded, now), (*run.moments, moment))


def _measure_step_distance(recorded: dict[str, Any], now: dict[str, Any]) -> int:
    old, new = ({part: (data["state"] or {}).get(part) for part in ("shared", "processes")} for data in (recorded, now))
    parts: list[tuple[Json, Json]] = [(old, new), (identify_faults(recorded), identify_faults(now))]
    parts += [(recorded[part], now[part]) for part in _COMPARED_KEYS]
    return sum(count_differences(*pair) for pair in parts)


def count_differences(recorded: Json, now: Json) -> int:
    """Count the differences between two JSON values. Unmatched object members are compared by position."""
    if isinstance(recorded, dict) and isinstance(now, dict):
        same = recorded.keys() & now.keys()
        old, new = ([value for name, value in data.items() if name not in same] for data in (recorded, now))
        return sum(count_differences(recorded[name], now[name]) for name in same) + count_differences(old, new)
    if isinstance(recorded, list) and isinstance(now, list):
        return sum(count_differences(old, new) for old, new in zip_longest(recorded, now))
    return int(recorded != now)


def _list_expected_violations(recording: Recording, system: System) -> list[ExpectedViolation]:
    """Return the recorded violation or, if its property is gone, all of its kind, most similar name first."""
    kind, violated = recording.header.kind, recording.header.violated
    known = [p.name for p in properties(system.shape) if p.on_step == (kind == "step invariant")]
    if kind not in ("invariant", "step invariant") or violated in known:
        return [ExpectedViolation(system, kind, violated, RecoveryScope(recording.header.without))]
    known.sort(key=lambda name: SequenceMatcher(None, violated, name).ratio(), reverse=True)
    return [ExpectedViolation(system, kind, name) for name in known]


def _build_counterexamples(system: System, run: _ScoredPrefix, violations: list[ExpectedViolation]) -> Iterator[Trace]:
    """Yield a trace per violation at the end. With several to choose from, only new violations count."""
    *_, before, last = (None, *run.moments)
    for expected in violations:
        is_old = len(violations) > 1 and before is not None and _is_violation(expected, None, before)
        if _is_violation(expected, before, last) and not is_old:
            yield Trace(system, run.moments, expected.kind, expected.violated, recovery=expected.scope)


def _is_violation(expected: ExpectedViolation, before: Moment | None, moment: Moment) -> bool:
    try:
        if moment.state is None:
            return True
        return expected.occurs(before.state if before else None, moment.step, moment.state)
    except PropertyFailed:
        return False
