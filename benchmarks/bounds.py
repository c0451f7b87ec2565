"""Measure how many known bugs automatic bounds find.

    python -m benchmarks.bounds --out bounds
    python -m benchmarks.bounds --minimum --kind mutant --only 'raft-*' 'zab-*' --out minimum

Runs `quorate check MODEL` without parameters on each mutant, each file in `benchmarks/candidates` and each bundled
protocol. A violation in a negative control or an unchanged protocol is a false alarm. Updates `bounds.json` after each
run, skips runs that it already holds for the same budget, and writes `bounds.md`. Exits with 1 on a false alarm or a
failed run.

`--minimum` runs only the jobs that every default check runs, one at a time, and does not shrink counterexamples. It
takes a fraction of the time, and finds the same bugs on every machine.
"""

from __future__ import annotations

import argparse
import json
import math
import os
import statistics
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase
from functools import partial
from itertools import groupby
from pathlib import Path
from typing import Any

from quorate.checker.core import Options
from quorate.checker.frontend import compile_model
from quorate.checker.loading.bundled import everything
from quorate.checker.loading.model import load
from quorate.checker.runtime.pool import map_unordered
from quorate.checker.strategies.auto_bounds.jobs import Job, JobResult, run_job
from quorate.checker.strategies.auto_bounds.minimum import next_attempt, plan_minimum
from quorate.checker.strategies.auto_bounds.search import MAX_UNBOUNDED_STATES
from quorate.checker.strategies.bounds import Bounds
from quorate.checker.strategies.query import SearchQuery
from quorate.checker.strategies.unbounded_network import has_messages
from quorate.models.language import Process, Protocol
from quorate.models.mutants import MUTANTS
from quorate.models.mutants.mutant import Mutant

from .peers.process import MeasuredProcess, last_line, run
from .reported import CANDIDATES

Row = dict[str, Any]

Budget = float | str
"""Seconds for `--time`, or "default" or "minimum"."""

KINDS = ("mutant", "candidate", "control", "unchanged")

THRESHOLD_SECONDS = (3, 10, 30, 60, 300)
"""Wall times at which the summary counts the bugs found."""

UNSAFE_MODULES = ("quorate.models.classic.die_hard", "quorate.models.toys")
"""Bundled models that violate a property by design."""

UNSAFE_AS_PUBLISHED = ("ViewstampedReplication", "ViewstampedTransfer")
"""Bundled protocols with a known bug that needs two crashes, which the default check allows."""

UNSAFE_ELSEWHERE = (
    "fast-paxos-picks-any-vote-of-three",
    "flexible-paxos-asks-half",
    "flexible-paxos-chooses-with-half",
    "paxos-adopts-greatest-in-order",
    "paxos-forgets-ballot-once",
    "viewstamped-counts-old-prepare-ok",
    "zab-proposes-epoch-at-once",
)
"""Negative controls that are safe only at their recorded parameters, which this benchmark does not pass."""

AMPLE_SECONDS = 3600.0

COLUMNS = ("name", "verdict", "property", "length", "shortest", "seconds", "cpu")


@dataclass(frozen=True)
class BoundsCase:
    """A model's arguments, the number of known bugs that it represents, and its shortest counterexample length."""

    name: str
    kind: str
    arguments: Sequence[str]
    bugs: int = 0
    shortest: int | None = None


def cases() -> Iterator[BoundsCase]:
    """Yield all cases, mutants first."""
    yield from mutant_cases()
    for candidate in CANDIDATES:
        kind = "candidate" if candidate.breaks else "control"
        yield BoundsCase(candidate.name, kind, candidate.words, int(kind == "candidate"), candidate.length)
    for bundled in everything():
        if (
            not bundled.model.__module__.startswith(UNSAFE_MODULES)
            and bundled.model.__name__ not in UNSAFE_AS_PUBLISHED
        ):
            yield BoundsCase(bundled.name, "unchanged", [bundled.name])


def mutant_cases() -> Iterator[BoundsCase]:
    """Yield the mutants, merging those that differ only in their parameters."""
    named = sorted(MUTANTS.values(), key=lambda mutant: (mutant_arguments(mutant), mutant.name))
    for command, group in groupby(named, mutant_arguments):
        variants = list(group)
        lengths = [mutant.length for mutant in variants if mutant.length is not None]
        if lengths:
            yield BoundsCase(variants[0].name, "mutant", command, len(lengths), min(lengths))
        elif variants[0].name not in UNSAFE_ELSEWHERE and variants[0].original.__name__ not in UNSAFE_AS_PUBLISHED:
            yield BoundsCase(variants[0].name, "control", command)


def mutant_arguments(mutant: Mutant) -> list[str]:
    """Return the command-line arguments for a mutant, without its parameters."""
    changed = [qualified_name(mutant.changed)]
    return changed if issubclass(mutant.changed, Protocol) else [qualified_name(mutant.original), "--with", *changed]


def qualified_name(found: type[Process] | type[Protocol]) -> str:
    """Return the `module:Class` name of a class."""
    return f"{found.__module__}:{found.__qualname__}"


def measure(budget: Budget, case: BoundsCase) -> Row:
    """Run one case and return its row."""
    labels = {"name": case.name, "kind": case.kind, "bugs": case.bugs, "time": budget, "shortest": case.shortest}
    return labels | (measure_minimum(case) if budget == "minimum" else measure_command(case, budget))


def measure_command(case: BoundsCase, budget: Budget) -> Row:
    """Run `quorate check` with an empty compilation cache."""
    options = [*([] if budget == "default" else ["--time", f"{budget:g}"]), "--format", "json", "--progress", "off"]
    with tempfile.TemporaryDirectory() as folder:
        environment = {**os.environ, "QUORATE_CACHE_DIR": folder}
        command = [sys.executable, "-m", "quorate.checker", "check", *case.arguments, *options]
        process = run(command, Path(folder), environment)
    return {"seconds": round(process.seconds, 2), "cpu": round(process.cpu, 2)} | parse_result(process)


def measure_minimum(case: BoundsCase) -> Row:
    """Run the minimum for a pass in this process, up to the first violation."""
    started, cpu = time.monotonic(), sum(os.times()[:4])
    protocol = load(case.arguments[0], case.arguments[2:]).model()
    row: Row = {"verdict": "holds", "property": None, "length": None}
    for number, outcome in enumerate(run_minimum(protocol), 1):
        if outcome.result is not None and (violation := outcome.result.violation):
            row = {"verdict": "violated", "property": violation.name, "length": violation.length, "job": number}
            row["parameters"] = dict(outcome.job.parameters)
            break
    return {"seconds": round(time.monotonic() - started, 2), "cpu": round(sum(os.times()[:4]) - cpu, 2)} | row


def run_minimum(protocol: Protocol) -> Iterator[JobResult]:
    """Run the jobs that a default check requires, with the initial bounds after the first simulation."""
    program = compile_model(protocol)
    query = SearchQuery(program, protocol, None, (), True, Options(cached=False), any_messages=True)
    first, *others = plan_minimum(query, Bounds.of(program, protocol), 0)
    initial = Job(protocol.parameters, math.inf, any_messages=has_messages(program), count=MAX_UNBOUNDED_STATES)
    job: Job | None
    for job in (first, initial, *others):
        while job is not None:
            yield (outcome := run_job(query, job, time.monotonic() + AMPLE_SECONDS))
            job = replace(job, any_messages=False) if job is initial and outcome.bounded else next_attempt(outcome)


def parse_result(process: MeasuredProcess) -> Row:
    """Return a run's verdict or failure. A run that times out before it starts prints nothing."""
    if not process.output:
        verdict = "inconclusive" if process.status == 3 else "failed"
        return {"verdict": verdict, "property": None, "length": None, "why": last_line(process.errors)}
    result = json.loads(process.output)
    violation = result["violation"] or {"property": None, "length": None}
    details = {name: violation[name] for name in ("property", "length")}
    return {"verdict": result["verdict"], **details, "parameters": result["parameters"]}


def is_false_alarm(row: Row) -> bool:
    """Return whether a correct model was reported as violated."""
    return row["kind"] in ("control", "unchanged") and row["verdict"] == "violated"


def is_miss(row: Row) -> bool:
    """Return whether a known bug was not found."""
    return bool(row["bugs"]) and row["verdict"] != "violated"


def markdown(table: list[Row]) -> str:
    """Render the summary and one table for each kind of case."""
    lines = [*summary(table)]
    for kind in KINDS:
        rows = sorted((row for row in table if row["kind"] == kind), key=lambda row: str(row["name"]))
        lines += ["", f"| {kind} | " + " | ".join(COLUMNS[1:]) + " |", "|---" * len(COLUMNS) + "|"]
        lines += ["| " + " | ".join(cell(row[column]) for column in COLUMNS) + " |" for row in rows]
    return "\n".join(lines) + "\n"


def cell(value: object) -> str:
    """Format a table cell."""
    return "" if value is None else str(value)


def summary(table: list[Row]) -> Iterator[str]:
    """Yield the summary lines: bugs found over time, trace lengths, false alarms and failures."""
    columns = (
        "",
        "bugs",
        "found",
        *(f"within {seconds} s" for seconds in THRESHOLD_SECONDS),
        "length",
        "shortest",
        "seconds",
        "cpu",
    )
    yield "| " + " | ".join(columns) + " |"
    yield "|---" * len(columns) + "|"
    for kind in ("mutant", "candidate"):
        yield "| " + " | ".join(map(cell, summary_cells(kind, [row for row in table if row["kind"] == kind]))) + " |"
    correct = [row for row in table if row["kind"] in ("control", "unchanged")]
    alarms = ", ".join(row["name"] for row in correct if is_false_alarm(row)) or "none"
    yield from ("", f"Missed: {', '.join(row['name'] for row in table if is_miss(row)) or 'none'}.")
    yield from ("", f"False alarms in {len(correct)} runs of correct models: {alarms}.")
    failed = ", ".join(row["name"] for row in table if row["verdict"] == "failed")
    yield from (["", f"Failed: {failed}."] if failed else [])


def summary_cells(kind: str, rows: list[Row]) -> Iterator[object]:
    """Yield the summary cells for one kind of bug. Lengths and times are medians over the bugs found."""
    violated = [row for row in rows if row["verdict"] == "violated"]
    yield from (kind, sum(row["bugs"] for row in rows), sum(row["bugs"] for row in violated))
    yield from (sum(row["bugs"] for row in violated if row["seconds"] <= seconds) for seconds in THRESHOLD_SECONDS)
    for column in ("length", "shortest", "seconds", "cpu"):
        yield round(statistics.median(row[column] for row in violated), 2) if violated else None


def load_rows(out: Path, budget: Budget) -> list[Row]:
    """Return the stored rows that have the same budget and did not fail."""
    file = out.with_suffix(".json")
    rows: list[Row] = json.loads(file.read_text()) if file.exists() else []
    return [row for row in rows if row["time"] == budget and row["verdict"] != "failed"]


def write(out: Path, table: list[Row]) -> None:
    """Save the table atomically."""
    part = out.with_suffix(".part")
    part.write_text(json.dumps(table, indent=1) + "\n")
    part.replace(out.with_suffix(".json"))


def main() -> None:
    """Run the missing cases and write the tables."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    budgets = parser.add_mutually_exclusive_group()
    budgets.add_argument("--time", type=float, metavar="SECONDS", help="time budget, in place of the default check")
    budgets.add_argument("--minimum", action="store_true", help="run only the minimum for a pass")
    parser.add_argument("--only", nargs="+", default=["*"], metavar="PATTERN", help="names to run, such as 'raft-*'")
    parser.add_argument("--kind", nargs="+", default=KINDS, choices=KINDS, help="kinds of case to run")
    parser.add_argument("--retry-missed", action="store_true", help="run stored cases again if their bug was missed")
    parser.add_argument("--jobs", type=int, default=1, help="concurrent checks; each uses all cores")
    parser.add_argument("--out", type=Path, default=Path("bounds"), metavar="FILE", help="path without extension")
    args = parser.parse_args()
    budget = "minimum" if args.minimum else "default" if args.time is None else args.time
    chosen = {
        case.name: case
        for case in cases()
        if case.kind in args.kind and any(fnmatchcase(case.name, pattern) for pattern in args.only)
    }
    table = [
        row for row in load_rows(args.out, budget) if not (args.retry_missed and row["name"] in chosen and is_miss(row))
    ]
    finished = {row["name"] for row in table}
    missing = [case for name, case in chosen.items() if name not in finished]
    for row in map_unordered(partial(measure, budget), missing, args.jobs):
        table.append(row)
        write(args.out, table)
        print(json.dumps(row), file=sys.stderr)
    args.out.with_suffix(".md").write_text(markdown(table))
    print(*summary(table), sep="\n")
    sys.exit(any(is_false_alarm(row) or row["verdict"] == "failed" for row in table))


if __name__ == "__main__":
    main()
