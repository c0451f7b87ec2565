"""The coverage table and follow-up command of a search with automatic bounds."""

from __future__ import annotations

import shlex
from collections.abc import Callable, Iterator, Mapping, Sequence

from ...models.language.parameters import format_parameter_value
from ...traces.show import format_bounds, pluralise
from ..core import ANY, Coverage, Parameters, Result, Violation
from ..core.results.coverage import NetworkLevel, includes
from ..core.runs import is_within
from ..loading.model import WITH

HEADER = ("bound", "initial", "exhaustive", "partial", "random walks", "pruned")

LEVELS: Mapping[NetworkLevel, str] = {
    "repeating": "any number of messages, which may repeat",
    "at-most-once": "any number of messages, each at most once",
    "declared": "on the declared network",
}


def format_coverage(coverage: Coverage, cut: Mapping[str, int]) -> str:
    """Tabulate the highest value of each bound in exhaustive searches, partial searches and random walks."""
    others = (
        f"also explored exhaustively with {format_bounds(search.changed) or 'the same bounds'}: "
        f"{search.distinct_states:,} states{_name_level(search.network_level, coverage)}"
        for search in coverage.also_explored
    )
    return "\n".join(filter(None, [align_columns([HEADER, *_rows(coverage, cut)]), *others]))


def list_others(coverage: Coverage) -> list[str]:
    """Describe the largest other exhaustive searches, each by all its bounds and its states."""
    seen = coverage.seen or coverage.given
    searches = [({**seen, **search.changed}, search) for search in coverage.also_explored]
    listed = [(seen, coverage.network_level), *((parameters, search.network_level) for parameters, search in searches)]
    lines = []
    for parameters, search in searches:
        wider = (other for other, level in listed if other is not parameters and includes(level, search.network_level))
        if not any(is_within(parameters, other) for other in wider):
            states = pluralise(search.distinct_states, "state") + _name_level(search.network_level, coverage)
            lines.append(f"{format_searched(parameters, coverage)}: {states}")
    if monitored := coverage.any_operations:
        states = pluralise(monitored.distinct_states, "state") + _name_level(monitored.network_level, coverage)
        bounds = format_searched({**seen, **monitored.changed, "operations": ANY}, coverage)
        lines.append(f"{bounds}, for linearizable: {states}")
    return lines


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
    """List each run with the bounds in which it differs from the initial ones, and its outcome."""
    lines = []
    for run in coverage.runs:
        changed = {name: value for name, value in run.parameters.items() if value != coverage.given[name]}
        bounds = f" ({format_bounds(changed)})" if changed else ""
        level = _name_level(run.network_level, coverage) if run.kind == "search" else ""
        lines.append(f"{run.kind:6}  {run.purpose}{bounds}: {run.outcome}{level}")
    return "\n".join(lines)


def list_changed_bounds(violation: Violation, bounds: Parameters, initial: Parameters) -> Iterator[tuple[str, str]]:
    """Yield the labelled `bounds` of a violation that differ from the `initial` ones, first those that it requires."""
    changed = {name: value for name, value in bounds.items() if value not in (initial[name], ANY)}
    required = {name: value for name, value in changed.items() if name in violation.requires}
    if required:
        yield "requires", format_bounds(required)
    if others := {name: value for name, value in changed.items() if name not in required}:
        yield "found with", format_bounds(others)


def align_columns(rows: Sequence[Sequence[str]]) -> str:
    """Format a header and rows, dropping empty columns. All columns except the first are right-aligned."""
    columns = [column for column in zip(*rows, strict=True) if any(column[1:])]
    padded = [_pad(column, str.rjust if number else str.ljust) for number, column in enumerate(columns)]
    return "\n".join("  ".join(row).rstrip() for row in zip(*padded, strict=True))


def _pad(column: Sequence[str], justified: Callable[[str, int], str]) -> list[str]:
    width = max(map(len, column))
    return [justified(cell, width) for cell in column]


def _rows(coverage: Coverage, cut: Mapping[str, int]) -> Iterator[tuple[str, ...]]:
    seen = coverage.given if coverage.seen is None else coverage.seen
    for name in seen:
        partial = [step.changed[name] for step in coverage.begun if name in step.changed]
        walked = coverage.widest[name] if coverage.walked and seen[name] is not ANY else seen[name]
        if name in coverage.next or seen[name] != coverage.given[name] or walked != seen[name]:
            yield (
                name,
                format_parameter_value(coverage.given[name]),
                format_parameter_value(seen[name]) if coverage.seen else "",
                format_parameter_value(max(partial)) if partial else "",
                format_parameter_value(walked) if walked != seen[name] else "",
                f"{cut.get(name, 0):,}" if cut.get(name) else "",
            )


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
