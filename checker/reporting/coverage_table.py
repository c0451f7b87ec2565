"""The coverage table of a check with automatic bounds, with a column for each bound."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from ...models.language.parameters import format_parameter_value
from ...traces.display.model_values import format_bounds, pluralise
from ..core import ANY, Coverage, Parameters, Result
from ..core.results.recovery import RecoveryResult
from . import coverage_text
from .coverage_text import Searched

MAX_WIDTH = 100
"""The widest table, with its labels."""

LABEL_WIDTH = len("exhaustive")

_MILLION = 10**6


class _Row(NamedTuple):
    """The text of each bound, the `amount` of work, and the `remarks` that need lines of their own."""

    label: str
    cells: Mapping[str, str]
    amount: str
    remarks: Sequence[str] = ()
    suffix: str = ""
    """Text for the end of the line, if there is room."""


def tabulate(result: Result, width: int = MAX_WIDTH, *, in_full: bool = False) -> list[tuple[str, str]]:
    """Return the labelled lines of the searches, the recovery checks and the walks.

    Return nothing for a single search, or if the bounds alone are wider than `width`. Unless the table is `in_full`, it
    only counts the searches that have no bound's highest value.
    """
    coverage = result.coverage
    if coverage is None or not result.exhaustive or not (others := coverage_text.list_other_searches(coverage)):
        return []
    main = Searched(result.parameters, result.distinct_states, coverage.network_level)
    names = [name for name, value in main.parameters.items() if value is not ANY or name not in coverage.on_messages]
    shown = [main, *others] if in_full else _select(main, others, names)
    searches = [_search_row(search, coverage, names) for search in shown]
    first = searches[0]._replace(label="exhaustive", suffix=coverage_text.explain_few_states(result))
    rows = [first, *searches[1:], *_recovery_rows(result.recovery, names)]
    if coverage_text.shows_walks(coverage):
        rows.append(_walks_row(coverage))
    constants = [name for name in names if all(row.cells.get(name, "") == rows[0].cells[name] for row in rows)]
    remarks = [*searches[-1].remarks, *_summarise(result, len(others) + 1 - len(shown), constants, searches)]
    rows[len(searches) - 1] = rows[len(searches) - 1]._replace(remarks=remarks)
    columns = [name for name in names if name not in constants]
    return _lay_out(rows, columns, min(width, MAX_WIDTH) - LABEL_WIDTH - 2) if columns else []


def _select(main: Searched, others: Sequence[Searched], names: Sequence[str]) -> list[Searched]:
    """Return the main search, a larger one if any, and for each bound the largest search that raises it further."""
    largest = max([main, *others], key=lambda search: search.states)
    selected = [main, *(search for search in others if search.only_for or search is largest)]
    for name in names:
        if type(main.parameters[name]) is not int:
            continue
        best = max(others, key=lambda search: (_height(search, name), search.states))
        if all(_height(search, name) < _height(best, name) for search in selected if not search.only_for):
            selected.append(best)
    return sorted(selected, key=lambda search: bool(search.only_for))


def _height(search: Searched, name: str) -> float:
    value = search.parameters[name]
    return math.inf if value is ANY else float(value)


def _format_cells(parameters: Parameters) -> dict[str, str]:
    return {name: format_parameter_value(value) for name, value in parameters.items()}


def _format_other_bounds(parameters: Parameters, names: Sequence[str]) -> list[str]:
    """Return a row's bounds that are not among the table's `names`, such as one on messages."""
    others = {name: value for name, value in parameters.items() if name not in names and value is not ANY}
    return [f"with {format_bounds(others)}"] if others else []


def _search_row(search: Searched, coverage: Coverage, names: Sequence[str]) -> _Row:
    parts = [f"only for {search.only_for}"] if search.only_for else []
    if search.level != coverage.network_level:
        parts.append(coverage_text.LEVELS[search.level])
    parts += _format_other_bounds(search.parameters, names)
    return _Row("", _format_cells(search.parameters), pluralise(search.states, "state"), _as_remark(parts))


def _as_remark(parts: Sequence[str]) -> list[str]:
    """Return a line that is about the row above it."""
    return [f"  ({', '.join(parts)})"] if parts else []


def _summarise(result: Result, hidden: int, constants: Sequence[str], searches: Sequence[_Row]) -> Iterator[str]:
    """Yield the line below the searches, with what they have in common."""
    parts = [f"and {hidden} more {'search' if hidden == 1 else 'searches'}"] if hidden else []
    common = " ".join(f"{name}={searches[0].cells[name]}" for name in constants)
    if result.any_messages and not any(row.remarks for row in searches):
        common += " and any number of messages" if common else "any number of messages"
    if common:
        parts.append(f"all with {common}")
    if result.any_messages and any(row.remarks for row in searches):
        parts.append("any number of messages unless noted")
    if parts:
        yield ", ".join(parts)


def _recovery_rows(goals: Sequence[RecoveryResult], names: Sequence[str]) -> Iterator[_Row]:
    """Yield one row for the goals that were checked alike."""
    alike: dict[tuple[str, ...], list[RecoveryResult]] = {}
    for goal in goals:
        limits = [*_format_other_bounds(goal.parameters, names), *_list_limits(goal)]
        alike.setdefault((format_bounds(goal.parameters), *limits), []).append(goal)
    for number, ((_, *limits), same) in enumerate(alike.items()):
        amount = pluralise(max(goal.states for goal in same), "state")
        if len(alike) > 1:
            limits.insert(0, f"for {' and '.join(goal.goal for goal in same)}")
        else:
            amount += f", {pluralise(len(same), 'goal')}"
        yield _Row("" if number else "recovery", _format_cells(same[0].parameters), amount, _as_remark(limits))


def _list_limits(goal: RecoveryResult) -> Iterator[str]:
    if not goal.exhaustive:
        yield f"only the first {pluralise(goal.states, 'state')}"
    if goal.capacity is not None:
        yield f"up to {pluralise(goal.capacity, 'message')} in flight"
    if goal.undecided:
        yield f"{goal.undecided:,} undecided"
    if goal.fallback:
        yield f"on the reference engine because {goal.fallback}"


def _walks_row(coverage: Coverage) -> _Row:
    cells = _format_cells(coverage.widest)
    cells |= {name: ",".join(map(str, values)) for name, values in coverage.sparse.items()}
    steps = coverage.walked_beyond or coverage.walked
    amount = f"{steps / _MILLION:.1f} million steps" if steps >= _MILLION else pluralise(steps, "step")
    return _Row(
        "simulated", cells, amount, _as_remark([] if coverage.walked_beyond else ["within the exhaustive bounds"])
    )


def _lay_out(rows: Sequence[_Row], columns: Sequence[str], width: int) -> list[tuple[str, str]]:
    """Align the rows. The amounts are left out if there is no room for them, since they narrow no pass."""
    widths = {name: max(len(name), *(len(row.cells.get(name, "")) for row in rows)) for name in columns}
    header = "  ".join(name.rjust(widths[name]) for name in columns)
    if len(header) > width:
        return []
    digits = max(row.amount.index(" ") for row in rows)
    amounts = [" " * (digits - row.amount.index(" ")) + row.amount for row in rows]
    has_amounts = all(len(f"{header}  {amount}") <= width for amount in amounts)
    lines = [("", header)]
    for row, amount in zip(rows, amounts, strict=True):
        cells = [row.cells.get(name, "").rjust(widths[name]) for name in columns]
        line = "  ".join([*cells, amount] if has_amounts else cells)
        if has_amounts and len(line + row.suffix) <= width:
            line += row.suffix
        lines.append((row.label, line))
        lines += [("", remark) for remark in row.remarks]
    return lines
