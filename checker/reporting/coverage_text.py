"""The lines on the coverage, and the follow-up command of a search with automatic bounds."""

from __future__ import annotations

import shlex
from collections.abc import Callable, Mapping, Sequence
from typing import NamedTuple

from ...traces.display.model_values import format_bounds, pluralise
from ..core import ANY, Coverage, Parameters, Result
from ..core.results.coverage import NetworkLevel, includes
from ..core.run_kinds import Purpose
from ..core.runs import is_within
from ..loading.model import WITH

LEVELS: Mapping[NetworkLevel, str] = {
    "repeating": "any number of messages, which may repeat",
    "at-most-once": "any number of messages, each at most once",
    "declared": "on the declared network",
}

FEW_STATES = 10
"""A reader who expects at least one state for each step of a run takes fewer than this for a broken check."""


class Searched(NamedTuple):
    """An exhaustive search with all its bounds. It may be `only_for` one property."""

    parameters: Parameters
    states: int
    level: NetworkLevel
    only_for: str = ""


def list_other_searches(coverage: Coverage, shown: Parameters | None = None) -> list[Searched]:
    """Return the exhaustive searches that no other covers, besides the main one and that whose bounds are `shown`."""
    seen = coverage.seen or coverage.given
    searches = [
        Searched({**seen, **search.changed}, search.distinct_states, search.network_level)
        for search in coverage.also_explored
    ]
    listed = [Searched(seen, 0, coverage.network_level), *searches]
    largest = []
    for search in searches:
        wider = (other for other in listed if other is not search and includes(other.level, search.level))
        is_shown = search.parameters == shown and search.level == coverage.network_level
        if not (is_shown or any(is_within(search.parameters, other.parameters) for other in wider)):
            largest.append(search)
    if monitored := coverage.any_operations:
        parameters = {**seen, **monitored.changed, "operations": ANY}
        largest.append(Searched(parameters, monitored.distinct_states, monitored.network_level, "linearizable"))
    return largest


def list_others(coverage: Coverage, shown: Parameters | None = None) -> list[str]:
    """Describe the same searches, each by all its bounds and its states."""
    lines = []
    for search in list_other_searches(coverage, shown):
        bounds = format_searched(search.parameters, coverage) + (f", for {search.only_for}" if search.only_for else "")
        lines.append(f"{bounds}: {pluralise(search.states, 'state')}{_name_level(search.level, coverage)}")
    return lines


def explain_few_states(result: Result) -> str:
    """Return a suffix that says what a very small count of states ignores, such as `, up to symmetry`."""
    if not result.exhaustive or result.distinct_states >= FEW_STATES:
        return ""
    ignored = []
    if result.symmetry:
        ignored.append("symmetry")
    if result.any_messages:
        ignored.append("messages")
    return f", up to {' and '.join(ignored)}" if ignored else ""


def shows_walks(coverage: Coverage) -> bool:
    """Return whether the random walks add anything to the exhaustive searches."""
    if coverage.complete:
        return False
    return bool(coverage.walked_beyond or (coverage.walked and (coverage.unraised or not coverage.is_final)))


def _name_level(level: NetworkLevel, coverage: Coverage) -> str:
    """Return a suffix for the network of a search, if that of the main search is another."""
    return "" if level == coverage.network_level else f" ({LEVELS[level]})"


def format_searched(parameters: Parameters, coverage: Coverage) -> str:
    """Format the bounds of a search, without those on messages if its network was unbounded."""
    ignored = [name for name in coverage.on_messages if parameters[name] is ANY]
    return format_bounds({name: value for name, value in parameters.items() if name not in ignored})


def describe_walks(coverage: Coverage) -> str:
    """Say how far the walks went beyond the exhaustive searches, with the highest value that each bound had."""
    numbers = {name: value for name, value in coverage.widest.items() if type(value) is int}
    raisable = {name: value for name, value in numbers.items() if name not in coverage.reasons}
    highest = coverage.format_widest(raisable or numbers)
    if not coverage.walked_beyond:
        return f"{pluralise(coverage.walked, 'step')} within the exhaustive bounds, up to {highest}"
    return f"{pluralise(coverage.walked_beyond, 'step')} at other bounds, up to {highest} (not exhaustive)"


def describe_kept(coverage: Coverage) -> str:
    """Name the parameters that were not raised, grouped by their reasons."""
    by_reason: dict[str, list[str]] = {}
    for name, reason in coverage.reasons.items():
        by_reason.setdefault(reason, []).append(name)
    return "; ".join(f"{', '.join(names)} ({reason})" for reason, names in by_reason.items())


def describe_lower(coverage: Coverage) -> str:
    """Say for which parameters the exhaustive searches also cover lower values."""
    if not coverage.up_to:
        return ""
    return f"{', '.join(coverage.up_to)}: lower values are covered too"


def format_runs(coverage: Coverage) -> str:
    """List the roles that chose the runs, then each run with the bounds that it changed, and its outcome."""
    lines = []
    if coverage.roles:
        roles = (f"{role}: {', '.join(names) or 'none'}" for role, names in coverage.roles.items())
        lines.append(f"roles   {'; '.join(roles)}")
    for run in coverage.runs:
        changed = {name: value for name, value in run.parameters.items() if value != coverage.given[name]}
        bounds = f" ({format_bounds(changed)})" if changed else ""
        level = _name_level(run.network_level, coverage) if run.kind == "search" else ""
        # The JSON report keeps the old name, which misleads in a model that has no leader.
        purpose = "second round" if run.purpose == Purpose.LEADER_CHANGE else run.purpose
        lines.append(f"{run.kind:6}  {purpose}{bounds}: {run.outcome}{level}")
    return "\n".join(lines)


def find_changed_bounds(bounds: Parameters, initial: Parameters) -> Parameters:
    """Return the `bounds` of a violation that differ from the `initial` ones."""
    return {name: value for name, value in bounds.items() if value not in (initial[name], ANY)}


def align_columns(rows: Sequence[Sequence[str]]) -> str:
    """Format a header and rows, dropping empty columns. All columns except the first are right-aligned."""
    columns = [column for column in zip(*rows, strict=True) if any(column[1:])]
    padded = [_pad(column, str.rjust if number else str.ljust) for number, column in enumerate(columns)]
    return "\n".join("  ".join(row).rstrip() for row in zip(*padded, strict=True))


def _pad(column: Sequence[str], justified: Callable[[str, int], str]) -> list[str]:
    width = max(map(len, column))
    return [justified(cell, width) for cell in column]


def shows_loop(result: Result) -> bool:
    """Return whether a result has the trace of a loop that leaves a temporal property undecided, whatever the time."""
    trace = result.unconfirmed
    if trace is None or result.temporal is None:
        return False
    return trace.kind == "run" and trace.violated in result.temporal.undecided


def may_need_time(result: Result) -> bool:
    """Return whether a longer search might decide a result. No time settles an open run or a suspected loop."""
    return not (result.open_runs or shows_loop(result))


def command(result: Result, *options: str) -> str:
    """Return the command that reproduces a result's violations or, without any, searches for longer.

    `options`, in shell syntax, replace the arguments that the result suggests.
    """
    name, *candidates = result.model.split(WITH)
    model = [name, *(word for candidate in candidates for word in ("--with", candidate))]
    return shlex.join(
        ["quorate", "check", *model, *_start(result), *(shlex.split(" ".join(options)) or result.follow_up)]
    )


def _start(result: Result) -> list[str]:
    start = result.beginning
    return ["--from", f"{start.source}:{start.run.length}"] if start else []


def restricting_options(result: Result) -> list[str]:
    """Return the `--without` and `--from` options that restricted the search."""
    left_out = [word for step in result.without for word in ("--without", step)]
    return [*left_out, *_start(result)]
