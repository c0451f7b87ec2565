"""Count the handlers that a search on the unbounded network skipped, because their messages were dead."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from functools import reduce
from itertools import islice
from operator import or_

from ....models.language.diagnostics import Code, drop_warnings
from ...core import Options, Reduction, SearchResult, StopReason, Verdict
from ...core.results.vacuity import describe_idle
from ...semantics import Step, System
from ...semantics.state import Locals
from ..problem import CompiledProblem
from .probes import Targets, exhaustive_probes, pursue

MAX_DELIVERIES = 20_000
"""The number of dead messages to try on a handler before assuming that it may accept one."""

PROBE_SECONDS = 10.0
BRIEF_SECONDS = 0.05
"""The nominal seconds for a probe, and for one after each of the many short searches of a check."""


def count_idle_handlers(result: SearchResult, unbounded: CompiledProblem, options: Options) -> SearchResult:
    """Return a passing result in which a step that runs without an effect counts as taken.

    A second search keeps the messages that the steps which were never taken may need, and stops once all of them are.
    """
    system = unbounded.problem.system
    reduction = unbounded.problem.reduction
    if result.verdict is not Verdict.HOLDS or reduction is None or all(result.actions.values()):
        return result
    masks = {name: 0 for name, times in result.actions.items() if not times}
    for envelope in reduction.envelopes:
        if (title := system.moves.delivery_step(system.number(envelope.target), envelope).title) in masks:
            masks[title] |= reduction.mask([envelope])
    guards = reduction.analysis.idle_guards if reduction.analysis and result.engine == "native" else ()
    masks = {
        name: mask | reduction.heard
        for name, mask in masks.items()
        if name in guards or _may_accept_dead(system, reduction, mask)
    }
    targets = Targets(list(masks), [])
    # The first search has ruled out a second copy of any message that is not dead.
    keeping = replace(reduction, kept=reduce(or_, masks.values(), 0), single=0)
    problem = replace(unbounded.problem, reduction=keeping)
    small, large = exhaustive_probes(result.engine)
    probes = [large] if reduction.sampled else [small, large]
    seconds = BRIEF_SECONDS if options.brief else PROBE_SECONDS
    probes = [probe._replace(seconds=min(probe.seconds, seconds)) for probe in probes]
    stop = pursue(targets, unbounded._replace(problem=problem), probes, options, ())
    taken = {name: targets.taken[name] for name in masks if targets.taken[name]}
    unknown = [] if targets.is_exhausted else targets.steps
    warnings = drop_warnings(result.warnings, Code.UNTAKEN_STEP, (*taken, *unknown))
    warnings += tuple(describe_idle(name, "never had an effect") for name in unknown)
    interrupted = stop.reason is StopReason.INTERRUPTED
    return replace(result, actions={**result.actions, **taken}, warnings=warnings, interrupted=interrupted)


def _may_accept_dead(system: System, reduction: Reduction, mask: int) -> bool:
    """Return whether the guards of a handler may accept one of these messages in a local state where it is dead."""
    if mask & (reduction.observed | reduction.heard):  # The native engine may drop them although `dead` does not.
        return True
    if mask and reduction.sampled:  # `dead` lists only a sample of the local states.
        return True
    deliveries = _dead_deliveries(system, reduction, mask)
    accepts = any(system.moves.attempt(*delivery) is not None for delivery in islice(deliveries, MAX_DELIVERIES))
    return accepts or next(deliveries, None) is not None


def _dead_deliveries(system: System, reduction: Reduction, mask: int) -> Iterator[tuple[Step, int, Locals]]:
    for number in sorted({system.number(envelope.target) for envelope in reduction.messages(mask)}):
        for fields, ignored in reduction.dead[number].items():
            for envelope in reduction.messages(ignored & mask):
                yield system.moves.delivery_step(number, envelope), number, fields
