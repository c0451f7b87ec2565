"""Benchmark results as JSON and Markdown."""

from __future__ import annotations

import statistics
from collections.abc import Callable, Sequence
from typing import Any

from .cases import PeerCase
from .measure import PeerRow, PeerRun
from .process import MeasuredProcess

Record = dict[str, Any]

COLUMNS = (
    "case",
    "tool",
    "parameters",
    "threads",
    "distinct",
    "generated",
    "states/s",
    "wall s",
    "CPU s",
    "search s",
    "memory MiB",
    "bytes/state",
    "CPU, times quorate's",
    "memory, times quorate's",
    "quorate's speed, same threads",
    "quorate's speed, best threads",
)


def records(table: Sequence[PeerRow]) -> list[Record]:
    """Return a record for each row, with its times and memory as multiples of quorate's on as many threads.

    The fastest row of each tool and case also has its multiple of quorate's fastest, which is the speed-up to quote.
    """
    ours = {_problem(row): row for row in table if row.tool.name == "quorate" and row.runs and row.failed is None}
    return [_record(row, ours.get(_problem(row))) | _best_comparison(row, table) for row in table]


def _fastest(table: Sequence[PeerRow], case: PeerCase, tool: str) -> PeerRow | None:
    """Return the row with the least wall time among those of a tool that gave the right result."""
    own = [row for row in table if row.case is case and row.tool.name == tool]
    valid = [row for row in own if row.runs and not (row.missing or row.failed or row.differs)]
    return min(valid, key=lambda row: statistics.median(run.process.seconds for run in row.runs), default=None)


def _best_comparison(row: PeerRow, table: Sequence[PeerRow]) -> Record:
    is_best, ours = row is _fastest(table, row.case, row.tool.name), _fastest(table, row.case, "quorate")
    return {
        "is_best": is_best,
        "quorate_best_ratio": _ratio(row, ours) if is_best else None,
        "quorate_best_threads": None if ours is None else ours.threads,
    }


def _problem(row: PeerRow) -> tuple[object, ...]:
    return row.case.name, *row.size.parameters.items(), row.threads


def _record(row: PeerRow, ours: PeerRow | None) -> Record:
    record = {
        "case": row.case.name,
        "model": row.case.model,
        "symmetry": row.case.symmetry,
        "parameters": dict(row.size.parameters),
        "tool": row.tool.name,
        "threads": row.threads,
    }
    if row.missing is not None:
        return record | {"missing": row.missing}
    if row.failed is not None:
        return record | {"failed": row.failed}
    ratios = {
        "quorate_ratio": _ratio(row, ours),
        "quorate_cpu_ratio": _ratio(row, ours, lambda process: process.cpu),
        "quorate_memory_ratio": _ratio(row, ours, lambda process: process.memory),
    }
    return record | _statistics(row) | ratios | {"differs": row.differs}


def _statistics(row: PeerRow) -> Record:
    """Return the medians of the runs, and each run's wall time."""
    report = row.runs[0].report
    return {
        "distinct": report.distinct,
        "generated": report.generated,
        "states_per_second": _rate(row),
        "wall_seconds": _median(row, lambda run: run.process.seconds),
        "wall_seconds_of_runs": [run.process.seconds for run in row.runs],
        "cpu_seconds": _median(row, lambda run: run.process.cpu),
        "search_seconds": _median(row, lambda run: run.report.seconds),
        "memory_bytes": _median(row, lambda run: run.process.memory),
        "memory_parts": dict(report.memory),
        "bytes_per_state": _median(row, lambda run: run.report.bytes_per_state),
    }


def _median(row: PeerRow, of: Callable[[PeerRun], float | None]) -> float | None:
    values = [value for value in map(of, row.runs) if value is not None]
    return statistics.median(values) if values else None


def _rate(row: PeerRow) -> float:
    return statistics.median(run.report.distinct / run.process.seconds for run in row.runs)


def _ratio(
    row: PeerRow, ours: PeerRow | None, of: Callable[[MeasuredProcess], float] = lambda process: process.seconds
) -> float | None:
    if ours is None or ours is row or ours.differs or row.differs:
        return None
    pairs = zip(row.runs, ours.runs, strict=False)
    return statistics.median(of(theirs.process) / of(own.process) for theirs, own in pairs)


def markdown(found: Sequence[Record]) -> str:
    """Render the records as a table."""
    lines = [f"| {' | '.join(COLUMNS)} |", f"|{'---|' * len(COLUMNS)}"]
    return "\n".join([*lines, *(f"| {' | '.join(_cells(record))} |" for record in found)]) + "\n"


def _cells(record: Record) -> list[str]:
    parameters = ", ".join(f"{name} {value}" for name, value in record["parameters"].items() if value)
    start = [record["case"], record["tool"], parameters, str(record["threads"])]
    for absence in ("missing", "failed"):
        if absence in record:
            return [*start, f"{absence}: {_escape_cell(record[absence])}", *[""] * (len(COLUMNS) - len(start) - 1)]
    distinct = f"{record['distinct']:,}" + (f" WRONG: {record['differs']}" if record["differs"] else "")
    return [
        *start,
        distinct,
        _number(record["generated"]),
        _number(record["states_per_second"]),
        _number(record["wall_seconds"], 2),
        _number(record["cpu_seconds"], 2),
        _number(record["search_seconds"], 2),
        _number(record["memory_bytes"] / 2**20),
        _number(record["bytes_per_state"], 1),
        "" if record["quorate_cpu_ratio"] is None else _format_ratio(record["quorate_cpu_ratio"]),
        "" if record["quorate_memory_ratio"] is None else _format_ratio(record["quorate_memory_ratio"]),
        "" if record["quorate_ratio"] is None else f"{_format_ratio(record['quorate_ratio'])} times as fast",
        _describe_best(record),
    ]


def _describe_best(record: Record) -> str:
    if record["quorate_best_ratio"] is None:
        return "best" if record["is_best"] else ""
    threads = f"threads: quorate {record['quorate_best_threads']}, {record['tool']} {record['threads']}"
    return f"{_format_ratio(record['quorate_best_ratio'])} times as fast ({threads})"


def _format_ratio(ratio: float) -> str:
    return f"{ratio:,.0f}" if ratio >= 100 else f"{ratio:.2g}"


def _escape_cell(text: str) -> str:
    return text.replace("|", "/").replace("\n", " ")


def _number(value: float | None, digits: int = 0) -> str:
    return "" if value is None else f"{value:,.{digits}f}"
