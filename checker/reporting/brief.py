"""The default text of a check: any counterexample or what was covered, then the verdict. `text` has the full report."""

from __future__ import annotations

import textwrap
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import replace

import click

from ...traces.display.model_values import format_bounds, pluralise
from ...traces.display.summaries import property_summaries
from ...traces.export.stall import describe_rest, is_story
from ...traces.export.text import format_causes, format_steps, format_story
from ...traces.replaying.network_usage import describe_repeats
from ..core import ANY, Coverage, Parameters, Result, StopReason, Verdict, Violation
from ..core.results.recovery import RecoveryResult
from ..core.results.result import NOT_RAISED
from . import coverage_table, coverage_text, shards, text
from .fallbacks import fallback_rows
from .open_runs import format_open_runs, format_other_warnings
from .verdicts import headline_label
from .wrapping import terminal_width

Rows = Iterator[tuple[str, str]]

_COVER_MORE = "to check these too, set bounds with -p, or give more --time"


def report(result: Result, command: Callable[[Result], str]) -> str:
    """Return the short report. `command` gives the command line that repeats a violated result."""
    warnings = format_other_warnings(result)
    open_runs = format_open_runs(result)
    if result.violations:
        blocks = [block for violation in result.violations for block in _violation_blocks(result, violation, command)]
        return "\n\n".join(filter(None, [warnings, open_runs, *blocks]))
    label = headline_label(result)
    # A longer label, such as INCONCLUSIVE, moves every row to the right.
    indent = max(0, len(click.unstyle(label)) - coverage_table.LABEL_WIDTH)
    width = min(terminal_width() or coverage_table.MAX_WIDTH, coverage_table.MAX_WIDTH) - indent
    rows = [*_coverage_rows(result, width), (label, _conclusion(result))]
    blocks = [text.format_unconfirmed(result, format_steps), open_runs, str(result.diagnosis or "")]
    blocks += [warnings, _format_rows(rows)]
    return "\n\n".join(filter(None, blocks))


def format_coverage(result: Result) -> str:
    """Return the rows on what a check has covered, if its bounds alone do not say that, for a report in a file."""
    if not coverage_table.tabulate(result):
        return ""
    return _format_rows(list(_coverage_rows(result, coverage_table.MAX_WIDTH)))


def _format_rows(rows: list[tuple[str, str]]) -> str:
    widths = [len(click.unstyle(label)) for label, _ in rows]
    width = max(coverage_table.LABEL_WIDTH, *widths)
    return "\n".join(f"{label}{'':{width - own}}  {row}" for (label, row), own in zip(rows, widths, strict=True))


def _violation_blocks(result: Result, violation: Violation, command: Callable[[Result], str]) -> Iterator[str]:
    yield text.format_counterexample(violation, format_steps)
    repeat = coverage_text.command(replace(result, follow_up=violation.follow_up)) if violation.follow_up else ""
    yield _format_rows([*_violation_rows(result, violation), ("rerun", repeat or command(result))])


def _violation_rows(result: Result, violation: Violation) -> Rows:
    trace = violation.found
    name = violation.name
    if violation.kind == "stuck":
        name += " is unreachable: stuck"
    yield headline_label(result), f"{name} {text.format_length(violation, result.beginning).strip()}".rstrip()
    if trace and (meaning := property_summaries(trace.system).get(violation.name)):
        yield "expected", meaning
    if trace and is_story(trace.why):
        yield from format_story(trace.why)
        yield "more", f"-v shows {describe_rest(trace.why)}"
    elif trace:
        for cause, *bindings in format_causes(trace):
            yield "because", cause
            yield from (("", f"  {binding}") for binding in bindings)
    if violation.name in result.design_rules:
        yield "rule", text.advise_on_rule(result, violation.name)
    if guarantees := text.describe_guarantees(result.guarantees):
        yield "guarantees", guarantees
    bounds = trace.system.protocol.parameters if trace and violation.follow_up else result.parameters
    changed = coverage_text.find_changed_bounds(bounds, result.coverage.given) if result.coverage else {}
    required = {name: value for name, value in changed.items() if name in violation.requires}
    others = {name: value for name, value in bounds.items() if name not in required}
    yield "model", f"{text.model_label(result)}  {format_bounds(others)}".rstrip()
    if required:
        yield "requires", format_bounds(required)
    if trace and (result.coverage or result.any_messages) and (repeats := describe_repeats(trace)):
        yield "needs", repeats


def _coverage_rows(result: Result, width: int) -> Rows:
    is_simulation = result.stop_reason is StopReason.WALKS and not result.exhaustive
    if result.workload and not (result.coverage and any(run.kind == "search" for run in result.coverage.runs)):
        is_simulation |= bool(result.workload.seconds)  # nodes with clocks get no search
    table = [] if is_simulation else coverage_table.tabulate(result, width)
    if table:
        yield from table
    else:
        yield ("simulated", _describe_simulation(result)) if is_simulation else _search_row(result)
    # If the declared bounds are too large, the lean ones that have finished are all that is covered.
    if result.coverage and not table and (result.exhaustive or result.coverage.passes_with):
        yield from (("also", search) for search in coverage_text.list_others(result.coverage, result.parameters))
    if result.coverage and result.exhaustive and (lower := coverage_text.describe_lower(result.coverage)):
        yield "up to", lower
    yield from (("faults", fault) for fault in result.faults)
    if result.beginning:
        yield "from", f"{result.beginning}; only states reachable from there are checked"
    yield from fallback_rows(result, is_short=True)
    if restrictions := (*result.assumptions, *result.constraints):
        yield "assumes", f"{', '.join(restrictions)}: other executions are not checked"
    if result.waived:
        yield "waived", ", ".join(result.waived)
    if not table:
        yield from (("recovery", _describe_recovery(goal, result.parameters)) for goal in result.recovery)
    if result.verdict is Verdict.HOLDS and result.unchecked_goals:
        yield "recovery", f"not checked; add --recovery to check {', '.join(result.unchecked_goals)}"
    if result.temporal:
        yield "temporal", f"{', '.join(result.temporal.properties)}: {result.temporal}"
        yield "fairness", "; ".join(result.temporal.fairness) or "none"
    if result.coverage and not is_simulation:
        if coverage_text.shows_walks(result.coverage) and not table:
            yield "simulated", coverage_text.describe_walks(result.coverage)
        yield from _larger_bounds_rows(result, result.coverage)
    yield from _limit_rows(result, width if table else None)
    yield from ((label, row) for label, row in shards.rows(result) if label != "disk")


def _limit_rows(result: Result, width: int | None) -> Rows:
    """Yield the limits of a pass. The work that was left out is followed by the way to get it.

    Below a table, those lines keep to its `width`.
    """
    rows = result.limit_rows
    last = max((number for number, (label, _) in enumerate(rows) if label == "left out"), default=None)
    for number, (label, row) in enumerate(rows):
        lines = [row]
        if label == "left out" and width:
            lines = textwrap.wrap(row, width - coverage_table.LABEL_WIDTH - 2, break_long_words=False)
        yield label, lines[0]
        yield from (("", line) for line in lines[1:])
        if number == last:
            yield "", _COVER_MORE


def _search_row(result: Result) -> tuple[str, str]:
    label = "exhaustive" if result.exhaustive else "partial"
    shown = result.coverage.unlimited if result.coverage else ()
    bounds = format_bounds(
        {name: value for name, value in result.parameters.items() if value is not ANY or name in shown}
    )
    scope = ", ".join(filter(None, [bounds, "any number of messages" if result.any_messages else ""]))
    if result.engine == "symbolic":
        searched = f"every run of at most {pluralise(result.depth - 1, 'step')}" if result.depth else "no runs"
    else:
        searched = pluralise(result.distinct_states, "state") + coverage_text.explain_few_states(result)
    return label, f"{scope}: {searched}" if scope else searched


def _describe_simulation(result: Result) -> str:
    widest = result.coverage.widest if result.coverage else result.parameters
    steps = pluralise(result.generated_states, "step")
    if not widest:
        return steps
    if result.coverage and widest != result.parameters:
        return f"{steps}, up to {result.coverage.format_widest()}"
    return f"{steps}, at {format_bounds(widest)}"


def _describe_recovery(recovery: RecoveryResult, safety: Parameters) -> str:
    """Describe a recovery check, naming only the bounds that differ from those of the safety check."""
    other = {name: value for name, value in recovery.parameters.items() if value != safety.get(name)}
    lower = [
        name for name, value in other.items() if type(value) is type(safety.get(name)) is int and value < safety[name]
    ]
    scope = recovery.goal
    if other:
        scope += f", {'only up to' if lower else 'with'} {format_bounds(other)}"
    parts = [f"{'all' if recovery.exhaustive else 'only the first'} {pluralise(recovery.states, 'state')}"]
    if recovery.capacity is not None:
        parts[0] += f" with up to {pluralise(recovery.capacity, 'message')} in flight"
    if recovery.sampled:
        sampled = recovery.sampled_parameters.items()
        higher = {name: value for name, value in sampled if recovery.parameters[name] not in (value, ANY)}
        parts.append(f"{recovery.sampled:,} more sampled" + (f" up to {format_bounds(higher)}" if higher else ""))
    if recovery.undecided:
        parts.append(f"{recovery.undecided:,} undecided")
    if recovery.fallback:
        parts.append(f"on the reference engine because {recovery.fallback}")
    return f"{scope}: {', '.join(parts)}"


def _larger_bounds_rows(result: Result, coverage: Coverage) -> Rows:
    if coverage.complete:
        yield "bounds", "complete: raising them would add no states"
    if coverage.reasons:
        yield NOT_RAISED, coverage_text.describe_kept(coverage)
    if result.passing:
        yield "passes", coverage_text.command(replace(result, follow_up=result.passing))
    if result.verdict is not Verdict.HOLDS and not coverage.is_final and coverage_text.may_need_time(result):
        yield "continue", coverage_text.command(result)


def _conclusion(result: Result) -> str:
    model = click.style(text.model_label(result), bold=True)
    if result.verdict is not Verdict.HOLDS:
        return f"{model}: {result.reason}"
    counts = Counter(result.properties.values())
    held = "1 property" if counts[Verdict.HOLDS] == 1 else f"{counts[Verdict.HOLDS]} properties"
    if goals := [recovery for recovery in result.recovery if recovery.goal not in result.properties]:
        held += f" and {pluralise(len(goals), 'recovery goal')}"
    undecided = f" ({counts[Verdict.INCONCLUSIVE]} more inconclusive)" if counts[Verdict.INCONCLUSIVE] else ""
    return f"{model}: {held if counts else result.reason}{undecided} in {result.elapsed_seconds:.1f} s"
