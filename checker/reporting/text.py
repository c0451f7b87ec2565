"""The full text of a check: the verdict, any counterexamples, then coverage and statistics."""

from __future__ import annotations

import shlex
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import replace

import click

from ...traces import EXPORTERS, Trace, needs
from ...traces.display.model_values import format_bounds, pluralise, printable
from ...traces.display.summaries import property_summaries
from ...traces.export.text import export_brief
from ...traces.replaying.lasso import describe_loop
from ...traces.replaying.network_usage import find_repeats
from ..core import Coverage, Result, StartState, StopReason, Verdict, Violation
from ..core.results.result import NOT_RAISED
from . import coverage_table, coverage_text, shards
from .fallbacks import fallback_rows
from .open_runs import format_open_runs, format_other_warnings
from .verdicts import VERDICT_WIDTH, headline_label, verdict_label
from .wrapping import terminal_width

MIN_STATES_FOR_AVERAGE = 100_000
"""Below this number of states, fixed allocations dominate and bytes per state would mislead."""


def report(result: Result) -> str:
    """Return the full report."""
    bounds = "" if result.violations else _format_searches(result)
    statistics = _summary_table(result), bounds, shards.format_shards(result.usage.shards), _actions(result)
    counterexamples = (_format_with_command(result, violation) for violation in result.violations)
    runs = coverage_text.format_runs(result.coverage) if result.coverage and not result.violations else ""
    blocks = [_format_verdicts(result), *counterexamples, format_unconfirmed(result)]
    blocks += [format_open_runs(result, EXPORTERS["text"]), *statistics, runs]
    blocks += [str(result.diagnosis or ""), format_other_warnings(result)]
    return "\n\n".join(block for block in blocks if block)


def _format_searches(result: Result) -> str:
    """Return the table of all exhaustive searches or, if that is too wide, a line for each but the main one."""
    rows = coverage_table.tabulate(result, terminal_width() or coverage_table.MAX_WIDTH, in_full=True)
    if result.coverage and not rows:
        rows = [("also", search) for search in coverage_text.list_others(result.coverage, result.parameters)]
    return "\n".join(f"{label:{coverage_table.LABEL_WIDTH}}  {row}" for label, row in rows)


def _format_with_command(result: Result, violation: Violation) -> str:
    arguments = violation.follow_up
    if violation.found is None and result.coverage is None:  # with automatic bounds, the summary has this command
        arguments = arguments or result.follow_up
    command = coverage_text.command(replace(result, follow_up=arguments))
    counterexample = format_counterexample(violation, EXPORTERS["tests"])
    return counterexample + (f"\n\nrerun     {command}" if arguments else "")


def _format_verdicts(result: Result) -> str:
    """Return the verdict, followed by the violated properties or, if there are none, by all properties."""
    parameters = format_bounds(result.parameters)
    model = click.style(model_label(result), bold=True)
    first = f"{headline_label(result, VERDICT_WIDTH)}  {model}  {parameters}".rstrip()
    if result.violations:
        lines = [line for violation in result.violations for line in _violation_lines(violation, result)]
    else:
        lines = []
        for name, verdict in result.properties.items():
            note = "  (design rule)" if name in result.design_rules else ""
            lines.append(f"  {verdict_label(verdict, VERDICT_WIDTH)}  {name}{note}")
    waived = (f"  {'waived':{VERDICT_WIDTH}}  {name}  (design rule)" for name in result.waived)
    guarantees = describe_guarantees(result.guarantees)
    lines = [first, *lines, *waived]
    if guarantees:
        lines.append(f"  {'guarantees':{VERDICT_WIDTH}}  {guarantees}")
    return "\n".join(lines)


def describe_guarantees(guarantees: Result | None) -> str:
    """Describe a search for a broken guarantee that found none. Return an empty string for any other."""
    if guarantees is None or guarantees.violations:
        return ""
    if guarantees.verdict is not Verdict.HOLDS:
        return f"undecided: {guarantees.reason}"
    coverage = guarantees.coverage
    parts = [f"they hold at {format_bounds(guarantees.parameters)}".removesuffix(" at ")]
    if coverage:
        parts += [f"also {search}" for search in coverage_text.list_others(coverage)]
    if coverage and coverage.walked:
        parts.append(f"no violation in {coverage.walked:,} random steps up to {coverage.format_widest()}")
    return "; ".join(parts)


def _has_passed_whole_check(result: Result) -> bool:
    is_whole = result.coverage is not None and result.coverage.minimum_met and not result.interrupted
    return is_whole and result.verdict is Verdict.HOLDS


def advise_on_rule(result: Result, name: str) -> str:
    """Return the advice for a broken design rule. It suggests a waiver only if the guarantees passed a whole check."""
    guarantees = result.guarantees
    if harmed := [
        violation.name
        for violation in result.violations
        if violation.kind != "stuck" and violation.name not in result.design_rules
    ]:
        return f"the guarantee {harmed[0]} is violated too"
    if guarantees is not None and _has_passed_whole_check(guarantees):
        every = " (or --waive-rules, for all of them)" if len(result.design_rules) > 1 else ""
        return f"a safe design may differ here; if yours does, add --waive {name}{every}"
    if (
        guarantees is not None
        and guarantees.stop_reason is not StopReason.TIME
        and guarantees.verdict is not Verdict.HOLDS
    ):
        return "a safe design may differ here, but the guarantees are undecided"
    return "a safe design may differ here; the default check, with no bounds or time limit, tests the guarantees"


def _violation_lines(violation: Violation, result: Result) -> Iterator[str]:
    length = format_length(violation, result.beginning)
    yield f"  {verdict_label(Verdict.VIOLATED, VERDICT_WIDTH)}  {violation.name}{length}"
    if violation.found and (meaning := property_summaries(violation.found.system).get(violation.name)):
        yield f"  {'expected':{VERDICT_WIDTH}}  {meaning}"
    if violation.name in result.design_rules:
        yield f"  {'design rule':{VERDICT_WIDTH}}  {advise_on_rule(result, violation.name)}"
    elif result.design_rules:
        yield f"  {'guarantee':{VERDICT_WIDTH}}  the protocol promises this to its users"


def _other_properties(result: Result) -> Iterator[tuple[str, str]]:
    counts = Counter(verdict for verdict in result.properties.values() if verdict is not Verdict.VIOLATED)
    if result.violations and counts:
        total = "1 property" if counts.total() == 1 else f"{counts.total()} properties"
        yield (
            "others",
            f"{total}: {counts[Verdict.HOLDS]} passed, {counts[Verdict.INCONCLUSIVE]} cut short by the violation",
        )


def summary(result: Result) -> str:
    """Return the verdict on one line."""
    bounds = f" ({format_bounds(result.parameters)})" if result.parameters else ""
    return f"{headline_label(result)}  {model_label(result)}: {result.reason}{bounds}"


def model_label(result: Result) -> str:
    """Return the model name with the options that restricted the search."""
    return " ".join([result.model, shlex.join(coverage_text.restricting_options(result))]).rstrip()


def format_length(violation: Violation, start: StartState | None) -> str:
    """Return a suffix such as `  after 10 steps`, or an empty string without a trace."""
    if violation.found is None:
        return ""
    if violation.found.loop is not None:
        return f"  when {describe_loop(violation.found)}"
    there = f", {violation.length - start.run.length} from there" if start else ""
    return (
        f"  after {pluralise(violation.length, 'step')}{there}{'' if violation.shortest else ' (may not be minimal)'}"
    )


def format_labelled_rows(rows: Iterable[tuple[str, str]]) -> str:
    """Format (label, text) rows in two columns."""
    return "\n".join(f"{title:9} {text}" for title, text in rows)


def _summary_table(result: Result) -> str:
    seen, *rest = _symbolic_rows(result) if _is_symbolic(result) else _search_rows(result)
    return format_labelled_rows([*_other_properties(result), seen, *assumption_rows(result.assumptions), *rest])


def assumption_rows(assumptions: Iterable[str]) -> Iterator[tuple[str, str]]:
    """Yield a row for each assumption of a model."""
    return (("assumes", f"{name}: executions that violate it are not checked") for name in assumptions)


def _is_symbolic(result: Result) -> bool:
    """Return whether the result comes from bounded model checking, which counts neither states nor actions."""
    return result.engine == "symbolic"


def _symbolic_rows(result: Result) -> Iterator[tuple[str, str]]:
    yield "covered", f"part of the state space: {result.reason}"
    searched = f"every run of at most {pluralise(result.depth - 1, 'step')}" if result.depth else "no runs"
    yield "searched", f"{searched} within the bounds"
    yield from (("faults", fault) for fault in result.faults)
    yield from _limit_rows(result)
    yield "time", f"{result.elapsed_seconds:.2f} s, symbolic engine"


def _limit_rows(result: Result) -> Iterator[tuple[str, str]]:
    """Yield the limits of a pass. This report has narrower labels, and calls a bound that is not raised `fixed`."""
    for label, row in result.limit_rows:
        yield "fixed" if label == NOT_RAISED else label, row


def _search_rows(result: Result) -> Iterator[tuple[str, str]]:
    yield "covered", result.covered
    yield from (("faults", fault) for fault in result.faults)
    yield from _limit_rows(result)
    if result.beginning:
        yield "from", f"{result.beginning}; only states reachable from there are checked"
    yield from fallback_rows(result)
    yield from (("recovery", text) for text in describe_recovery(result))
    yield from _temporal_rows(result)
    yield "pruned", _format_pruned(result)
    yield "symmetry", ", ".join(result.symmetry) or "off"
    yield "states", _states(result)
    # Automatic bounds run several searches, so a single rate would be meaningless.
    rate = "" if result.coverage else f" {_rate(result):,.0f} states/s,"
    yield "time", f"{result.elapsed_seconds:.2f} s,{rate} {_engine(result)}"
    if result.usage.memory:
        yield "memory", _memory(result)
    if result.usage.memory.keys() - {"graph", "components"}:  # A state graph stores states, not fingerprints.
        yield "hashing", f"fingerprint collision probability {result.usage.collisions:.0e}"
    yield from shards.rows(result)
    if result.coverage or result.any_messages:
        requirements = (needs(violation.found) for violation in result.violations if violation.found)
        yield from (("needs", text) for text in requirements if text)
    if result.coverage:
        yield from _automatic_bounds_rows(result, result.coverage)


def describe_recovery(result: Result) -> Iterator[str]:
    """Yield the outcome of each recovery goal. For a pass, also say which goals were not checked."""
    yield from map(str, result.recovery)
    if result.verdict is Verdict.HOLDS and result.unchecked_goals:
        yield f"not checked; add --recovery to check {', '.join(result.unchecked_goals)}"
    elif result.verdict is Verdict.HOLDS and result.coverage and not result.recovery:
        yield "not checked: the model has no @recovery_goal"


def _temporal_rows(result: Result) -> Iterator[tuple[str, str]]:
    if result.temporal:
        yield "temporal", f"{', '.join(result.temporal.properties)}: {result.temporal}"
        yield from (
            ("fairness", text) for text in result.temporal.fairness or ["none, so any state may stutter forever"]
        )


def _automatic_bounds_rows(result: Result, coverage: Coverage) -> Iterator[tuple[str, str]]:
    """Yield the bounds that a violation requires or the coverage of random walks, and the follow-up command."""
    if result.violations:
        changed = coverage_text.find_changed_bounds(result.parameters, coverage.given)
        required = {name: value for name, value in changed.items() if name in result.violations[0].requires}
        if required or not changed:
            yield "requires", format_bounds(required) or "only the initial bounds"
        yield "rerun", coverage_text.command(result)
    elif coverage.complete:
        yield "bounds", "complete: raising them would add no states"
    elif coverage.is_final and (rejected := [name for name in coverage.unraised if name not in coverage.fixed]):
        yield "bounds", f"not raised further: the model does not support a higher {' or '.join(rejected)}"
    elif coverage.is_final:
        yield "bounds", "raising those that are not fixed would add no states"
    else:
        there = f", {coverage.on_cluster:,} of them on the cluster" if coverage.on_cluster else ""
        sizes = "".join(f"; {name}={','.join(map(str, counts))}" for name, counts in coverage.cluster_sizes.items())
        if coverage.walked or not result.temporal:
            yield "simulated", f"no violation in {coverage.walked:,} random steps{there} (not exhaustive){sizes}"
        if result.passing:
            yield "passes", coverage_text.command(replace(result, follow_up=result.passing))
        if coverage_text.may_need_time(result):
            yield "continue", coverage_text.command(result)
    if coverage.up_to and not result.violations:
        yield "up to", coverage_text.describe_lower(coverage)
    if coverage.reasons and not result.violations:
        yield "fixed", coverage_text.describe_kept(coverage)


def _engine(result: Result) -> str:
    threads = result.usage.threads
    return f"{result.engine} engine" + (f" on {pluralise(threads, 'thread')}" if result.usage.memory else "")


def _memory(result: Result) -> str:
    taken, states = sum(result.usage.memory.values()), result.distinct_states
    average = f", {taken / states:,.0f} bytes per state" if states >= MIN_STATES_FOR_AVERAGE else ""
    return f"{taken / 2**20:,.0f} MiB{average}"


def _format_pruned(result: Result) -> str:
    beyond = {name: times for name, times in result.cut.items() if name not in result.constraints}
    outside = {name: result.cut[name] for name in result.constraints}
    groups = {"transitions beyond these bounds": beyond, "states outside these constraints": outside}
    return "; ".join(f"{_format_counts(cut)} ({what})" for what, cut in groups.items() if cut) or "nothing"


def _format_counts(cut: Mapping[str, int]) -> str:
    return ", ".join(f"{name} {times:,}" for name, times in cut.items())


def _states(result: Result) -> str:
    qualifier = " (ignoring messages)" if result.any_messages else ""
    counted = f"{result.distinct_states:,} distinct{qualifier}, {result.generated_states:,} generated"
    return f"{counted}, depth {result.depth}"


def _rate(result: Result) -> float:
    return result.distinct_states / result.elapsed_seconds if result.elapsed_seconds else 0.0


def _actions(result: Result) -> str:
    if _is_symbolic(result):
        return ""
    width = max(map(len, result.actions), default=0)
    idle = click.style("never taken" if result.exhaustive else "not taken so far", fg="yellow")
    lines = [f"  {name:{width}}  {times:12,}" for name, times in result.actions.items()]
    marks = ["" if times else f"  {idle}" for times in result.actions.values()]
    return "\n".join(["actions", *map(str.__add__, lines, marks, strict=False)]) if lines else ""


def format_counterexample(violation: Violation, render: Callable[[Trace], str] = export_brief) -> str:
    """Format a counterexample, or explain why it is unavailable."""
    of_property = violation.kind in ("invariant", "step invariant", "stuck", "temporal")
    title = "counterexample" + (f" to {violation.name}" if of_property else "")
    return f"{click.style(title, bold=True)}\n\n{render(violation.found).rstrip() if violation.found else _NO_TRACE}"


def format_unconfirmed(result: Result, render: Callable[[Trace], str] = EXPORTERS["text"]) -> str:
    """Format the trace of what has been neither confirmed nor ruled out, if there is one besides the open runs."""
    if (result.standing or result).unconfirmed is None or result.unconfirmed is None:
        return ""
    why = "without real times" if result.unconfirmed.is_impossible else _MAY_REPEAT
    if coverage_text.shows_loop(result):
        why = f"to a loop that may violate {result.unconfirmed.violated}"
    elif result.unconfirmed.kind == "run":
        why = "to a state from which no recovery was found"
    title = click.style(f"unconfirmed counterexample, {why}", bold=True)
    text = f"{title}\n\n{render(result.unconfirmed).rstrip()}"
    if coverage_text.shows_loop(result):
        text += "\n" + "".join(f"\n      {printable(reason.summary)}" for reason in result.unconfirmed.why)
    if why is _MAY_REPEAT and (repeats := find_repeats(result.unconfirmed)):
        text += f"\n\n  a message is repeated in {' and '.join(f'step {number}' for number in repeats)}"
    return text


_MAY_REPEAT = "on a network that may repeat any message"


_NO_TRACE = """\
  the search stopped before the trace was reconstructed
  to get it, rerun the search and let it finish; if memory runs out, lower the bounds or add --disk FOLDER"""


def format_titled_trace(title: str, trace: Trace, render: Callable[[Trace], str] = export_brief) -> str:
    """Format a trace under a title."""
    steps = render(trace).rstrip()
    return f"{click.style(title, bold=True)}\n\n{steps}"
