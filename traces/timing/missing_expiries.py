"""Repair of a counterexample in which a timer runs on, although a longer one on the same clock has expired."""

from __future__ import annotations

from collections.abc import Iterator

from ...checker.semantics.timers.running import running_timers
from ..replaying.partial_replay import PartialReplayer
from ..trace import Trace
from .real_clocks import NO_CLOCK

MAX_ADDED = 16
"""The most expiries to add."""


def add_missing_expiries(trace: Trace) -> Trace | None:
    """Return a counterexample that real clocks allow, if this one only lacks the expiries of some timers.

    A search finds the shortest run, and so leaves out an expiry that makes no difference to the violation.
    """
    for _ in range(MAX_ADDED):
        if trace.objection != NO_CLOCK or trace.loop is not None:
            return None
        first = next(number for number in range(1, trace.length + 1) if not _is_possible_until(trace, number))
        variants = list(_with_one_expiry(trace, first))
        if not variants:
            return None
        trace = next((variant for variant in variants if _is_possible_until(variant, first + 1)), variants[0])
        if not trace.is_impossible:
            return trace
    return None


def _with_one_expiry(trace: Trace, number: int) -> Iterator[Trace]:
    """Yield the counterexamples in which one more timer expires just before a step."""
    steps, replayer = [moment.step for moment in trace.moments], PartialReplayer(trace.system, trace)
    for timer in running_timers(trace.system, trace.moments[number - 1].state):
        if timer.expires_in(steps[number]):
            continue
        variant = replayer.take(trace, [*steps[:number], timer.expiry, *steps[number:]])
        if variant is None or variant.length < number or not timer.expires_in(variant.moments[number].step):
            continue
        if _is_possible_until(variant, number):
            yield variant


def _is_possible_until(trace: Trace, number: int) -> bool:
    return not Trace(trace.system, trace.moments[: number + 1]).is_impossible
