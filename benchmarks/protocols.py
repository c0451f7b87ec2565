"""Time the bundled protocols at their named sizes, and the search for each mutant's counterexample.

    python -m benchmarks.protocols --out table --sizes small medium

Writes `table.json` and `table.md`, and exits with 1 if a count differs from the one recorded in the model. Each row is
one run in a fresh process without a compilation cache. Wall time includes compilation but not Python's start-up.
"""

from __future__ import annotations

import argparse
import json
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from quorate.checker import Limits, Result, check
from quorate.checker.loading.bundled import everything
from quorate.checker.loading.model import load
from quorate.models.mutants import MUTANTS

Row = dict[str, Any]

SIZE_COLUMNS = (
    "protocol",
    "size",
    "symmetry",
    "verdict",
    "distinct",
    "generated",
    "depth",
    "seconds",
    "search",
    "states/s",
)
MUTANT_COLUMNS = ("mutant", "breaks", "steps", "distinct", "seconds", "search")


def rows(sizes: list[str], only: str, *options: str) -> Iterator[Row]:
    """Yield a row for each protocol and size, without and with symmetry, and one for each mutant."""
    for model in everything():
        for size in model.model.sizes:
            for symmetry in (False, True):
                if size.name in sizes and model.name.startswith(only):
                    yield _measure_in_subprocess("size", model.name, size.name, symmetry, *options)
    for name in sorted(MUTANTS):
        if name.startswith(only) and MUTANTS[name].breaks:
            yield _measure_in_subprocess("mutant", name, "", True, *options)


def _measure_in_subprocess(kind: str, name: str, size: str, symmetry: bool, *options: str) -> Row:
    arguments = [kind, name, size, str(int(symmetry)), *options]
    done = subprocess.run(
        [sys.executable, "-m", __spec__.name, "--row", *arguments], stdout=subprocess.PIPE, check=True
    )
    row: Row = json.loads(done.stdout)
    return row


def measure(kind: str, name: str, size: str, symmetry: bool, seconds: float, threads: int) -> Row:
    """Measure a protocol at a named size, or a mutant."""
    limits = Limits(seconds=seconds)
    if kind == "size":
        protocol, properties = load(name).model.sized(size), None
        labels: Row = {"protocol": name, "size": size, "symmetry": symmetry}
    else:
        protocol, properties = MUTANTS[name].instance(), [MUTANTS[name].breaks or ""]
        labels = {"mutant": name, "breaks": MUTANTS[name].breaks}
    started = time.perf_counter()
    result = check(protocol, properties=properties, symmetry=symmetry, limits=limits, threads=threads, cached=False)
    wall = time.perf_counter() - started
    return {
        **labels,
        "verdict": result.verdict.value,
        "steps": result.violation.length if result.violation else None,
        "distinct": result.distinct_states,
        "generated": result.generated_states,
        "depth": result.depth,
        "seconds": round(wall, 2),
        "search": round(result.elapsed_seconds, 2),
        "states/s": round(result.distinct_states / max(result.elapsed_seconds, 1e-9)),
        "differs": differs(name, size, symmetry, result),
    }


def differs(name: str, size: str, symmetry: bool, result: Result) -> bool:
    """Return whether the state counts or the counterexample length differ from the recorded ones."""
    if not size:
        return result.violation is None or result.violation.length != MUTANTS[name].length
    recorded = load(name).model.size_named(size)
    counts = recorded.symmetric if symmetry else recorded.figures
    return counts not in (None, (result.distinct_states, result.generated_states, result.depth))


def markdown(table: list[Row]) -> str:
    """Render the protocol and mutant tables."""
    sized = [row for row in table if "protocol" in row]
    mutants = [row for row in table if "mutant" in row]
    return "\n".join([*_table(SIZE_COLUMNS, sized), "", *_table(MUTANT_COLUMNS, mutants)]) + "\n"


def _table(columns: tuple[str, ...], found: list[Row]) -> Iterator[str]:
    yield "| " + " | ".join(columns) + " |"
    yield "|---" * len(columns) + "|"
    for row in found:
        yield "| " + " | ".join(_cell(row[column]) for column in columns) + " |"


def _cell(value: object) -> str:
    if isinstance(value, bool):
        return "yes" if value else ""
    return f"{value:,}" if isinstance(value, int | float) else str(value)


def main() -> None:
    """Run the selected benchmarks and write the tables."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--out", type=Path, default=Path("table"), help="path without extension")
    parser.add_argument("--sizes", nargs="+", default=["small", "medium"], help="the sizes to run")
    parser.add_argument("--only", default="", metavar="NAME", help="select models and mutants by name prefix")
    parser.add_argument("--seconds", type=float, default=600, help="time limit of each run")
    parser.add_argument("--threads", type=int, default=2, help="threads of each run")
    parser.add_argument("--row", nargs=6, help=argparse.SUPPRESS)
    args = parser.parse_args()
    if args.row:
        kind, name, size, symmetry, seconds, threads = args.row
        print(json.dumps(measure(kind, name, size, symmetry == "1", float(seconds), int(threads))))
        return
    table = []
    for row in rows(args.sizes, args.only, str(args.seconds), str(args.threads)):
        table.append(row)
        print(json.dumps(row), file=sys.stderr)
    args.out.with_suffix(".json").write_text(json.dumps(table, indent=1) + "\n")
    args.out.with_suffix(".md").write_text(markdown(table))
    sys.exit(any(row["differs"] for row in table))


if __name__ == "__main__":
    main()
