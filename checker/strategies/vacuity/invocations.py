"""Warn about a step that invokes an operation which is never answered, while other steps get answers to its like.

A new path for reads whose handler lacks `respond` leaves each of its reads pending, so no property looks at them.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import cycle, islice
from random import Random
from typing import NamedTuple

from ....models.language import ModelError
from ....models.language.diagnostics import Code, Diagnostic
from ....models.language.protocol import with_never
from ....traces import Moment, Trace
from ... import ir
from ...core import Limits, Options, TracePrefix
from ...ir.callgraph import fields_written
from ...semantics import PropertyFailed, System
from ...semantics.client_history import FAILURES, INVOCATIONS, HistoryReader
from ..exhaustive import explore
from ..problem import compile_problem
from .expressions import NeverWitnessed
from .search import MORE_WALKS
from .walks import list_initial_moments, take_walk

MAX_STATES = 100_000
"""The states of a search for an answer. One that has more gives no warning."""

CALLS_TO_FOLLOW = 2
"""The calls of each step, at each of the bounds, from which a search starts."""


class _Call(NamedTuple):
    """The run up to a call of `invoke`, and the position of its operation in `past`."""

    system: System
    moments: Sequence[Moment]
    position: int


def warn_about_calls(program: ir.Program, systems: Sequence[System]) -> Iterator[Diagnostic]:
    """Yield a warning for each step whose operations stay pending in walks, and in all that can follow its first calls.

    Raises: `KeyboardInterrupt`.
    """
    invoking = [name for name in program.steps if INVOCATIONS in fields_written(program, program.functions[name])]
    pending: dict[tuple[str, object], list[_Call]] = {}
    ended: set[tuple[str, object]] = set()
    random = Random(0)
    for system in islice(cycle(systems), MORE_WALKS):
        with suppress(ModelError, PropertyFailed):  # the check's own searches report them
            _walk(system, random, pending, ended)
        if pending.keys() <= ended and len({title for title, _ in ended}) >= len(invoking):
            return
    answered_kinds = {kind for _, kind in ended}
    for (title, kind), calls in pending.items():
        # A class of requests that is never answered has a warning of its own.
        is_warned = isinstance(kind, type) and kind not in answered_kinds
        if (title, kind) not in ended and not is_warned and all(map(_stays_pending, _select_first(calls))):
            text = f"no operation that {title} invokes gets an answer in the runs that were tried, so none is checked"
            yield Diagnostic(f"{text}; call respond where its reply arrives", Code.UNEXERCISED_HISTORY, title)


def _walk(
    system: System, random: Random, pending: dict[tuple[str, object], list[_Call]], ended: set[tuple[str, object]]
) -> None:
    """Add the calls of a random walk, by their step and their kind of request."""
    initial = list_initial_moments(system)
    if not initial:
        return
    moments = take_walk(system, random.choice(initial), random)
    states = [moment.state for moment in moments if moment.state is not None]
    histories = [HistoryReader(system.new_view().load(state)) for state in states]
    last = histories[-1]
    for number in range(1, len(histories)):
        position = len(histories[number - 1].past)
        if len(histories[number].past) == position:
            continue
        invoked = histories[number].past[position]
        final = last.past[position]
        kind = type(invoked.request) if hasattr(invoked, "request") else invoked.writes
        key = moments[number].step._replace(crash=None).title, kind
        if final.ended is not None or position in last.failures:
            ended.add(key)
        elif not moments[number].step.is_crash:
            pending.setdefault(key, []).append(_Call(system, moments[: number + 1], position))


def _select_first(calls: Sequence[_Call]) -> Iterator[_Call]:
    """Yield the calls with the shortest runs, which have the most left of each bound."""
    for system in dict.fromkeys(call.system for call in calls):
        own = {tuple(moment.step for moment in call.moments): call for call in calls if call.system is system}
        yield from sorted(own.values(), key=lambda call: len(call.moments))[:CALLS_TO_FOLLOW]


def _stays_pending(call: _Call) -> bool:
    """Return whether a search from a call has finished without an end to its operation."""
    protocol = call.system.protocol
    position = call.position
    is_over = f"self.past[{position}].ended is not None or {position} in self.{FAILURES}"
    never = NeverWitnessed(f"len(self.past) > {position} and ({is_over})")
    variant = with_never(type(protocol), never)(**protocol.parameters)
    begin = TracePrefix.of(Trace(call.system, tuple(call.moments)))
    compiled = compile_problem(variant, [str(never)], without=call.system.without, begin=begin)
    result = explore("auto", compiled, Options(Limits(states=MAX_STATES), threads=1, brief=True))
    if result.interrupted:
        raise KeyboardInterrupt
    return result.exhaustive and not result.violations
