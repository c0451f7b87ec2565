"""Proof benchmark results as JSON and Markdown."""

from __future__ import annotations

import os
import platform
import statistics
from collections.abc import Callable, Iterator, Sequence
from dataclasses import asdict
from importlib.metadata import version
from typing import Any

from .measure import ProofRow, SeedRun

Record = dict[str, Any]

COLUMNS = ("case", "tool", "lemmas (lines)", "obligations", "verdicts", "solver s", "CPU s", "wall s")

TIMES: dict[str, Callable[[SeedRun], float]] = {
    "solver_seconds": lambda run: run.report.seconds,
    "cpu_seconds": lambda run: run.process.cpu,
    "wall_seconds": lambda run: run.process.seconds,
}


def describe_machine() -> Record:
    """Describe this machine."""
    versions = {"python": platform.python_version(), "z3": version("z3-solver")}
    return {"machine": platform.machine(), "cores": os.cpu_count(), **versions}


def record(row: ProofRow) -> Record:
    """Return a row and its runs as a JSON object."""
    return {
        "case": row.tool.case,
        "tool": row.tool.tool,
        "lemmas": row.lemmas and asdict(row.lemmas),
        "expected": row.tool.expected,
        "as_expected": row.as_expected,
        "failed": row.failed,
        "runs": [_run(run) for run in row.runs],
    }


def _run(run: SeedRun) -> Record:
    times = {name: of(run) for name, of in TIMES.items()}
    return {"seed": run.seed, "verdict": run.report.verdict, "shown": run.report.obligations, **times, "load": run.load}


def markdown(found: Sequence[Record]) -> str:
    """Render the records as a table."""
    rows = ["| " + " | ".join(_cells(record)) + " |" for record in found]
    return "\n".join([f"| {' | '.join(COLUMNS)} |", f"|{'---|' * len(COLUMNS)}", *rows]) + "\n"


def _cells(found: Record) -> Iterator[str]:
    lemmas, runs = found["lemmas"], found["runs"]
    yield from (found["case"], found["tool"])
    yield f"{lemmas['count']} ({lemmas['lines']})" if lemmas else ""
    yield ", ".join(str(n) for n in sorted({run["shown"] for run in runs if run["shown"] is not None}))
    yield _format_verdicts(found)
    yield from (format_spread([run[name] for run in runs]) for name in TIMES)


def _format_verdicts(found: Record) -> str:
    if found["failed"] is not None:
        return f"failed: {found['failed'].replace('|', '/')}"
    return f"{found['as_expected']} of {len(found['runs'])} {found['expected']}"


def format_spread(values: Sequence[float]) -> str:
    """Format values as `median [min-max]`."""
    if not values:
        return ""
    return f"{statistics.median(values):.2f} [{min(values):.2f}-{max(values):.2f}]"
