"""Time the bundled protocols at their named sizes, and the search for each mutant's counterexample.

    python -m benchmarks.protocols --out table --sizes small medium

Writes `table.json` and `table.md`. Exits with 1 if a count or a length differs from the one recorded in the model, a
medium size has a dead action or a vacuous property, or an unchanged protocol is violated at the bounds of a mutant.
Each row is one run in a fresh process without a compilation cache. Wall time includes compilation but not Python's
start-up.

A mutant's unchanged protocol is searched for a million states, and at least one step beyond the counterexample.
"""

from __future__ import annotations

import argparse
import json
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence
from functools import partial
from pathlib import Path
from typing import Any

from quorate.checker import Limits, Result, Verdict, check
from quorate.checker.loading.bundled import everything
from quorate.checker.loading.model import load
from quorate.checker.semantics.retransmissions import declared_retransmissions
from quorate.models.mutants import MUTANTS, Mutant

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
ORIGINAL_COLUMNS = ("original", "verdict", "distinct", "depth", "seconds", "search")

ORIGINAL_STATES = 1_000_000
"""The state limit for an unchanged protocol, unless it needs more to get beyond the counterexamples of its mutants."""


def originals() -> dict[str, list[Mutant]]:
    """Group the mutants that break a property by their original protocol and its parameters."""
    groups: dict[str, list[Mutant]] = {}
    for mutant in MUTANTS.values():
        if mutant.breaks:
            parameters = [f"{name}={value}" for name, value in sorted(mutant.parameters.items())]
            groups.setdefault(" ".join([mutant.original.__name__, *parameters]), []).append(mutant)
    return groups


def rows(sizes: list[str], only: str, *options: str) -> Iterator[Row]:
    """Yield a row for each protocol and size, without and with symmetry, for each mutant, and for each original."""
    for model in everything():
        for size in model.model.sizes:
            for symmetry in (False, True):
                if size.name in sizes and model.name.startswith(only):
                    yield _measure_in_subprocess("size", model.name, size.name, symmetry, *options)
    for name in sorted(MUTANTS):
        if name.startswith(only) and MUTANTS[name].breaks:
            yield _measure_in_subprocess("mutant", name, "", True, *options)
    for title, mutants in originals().items():
        if any(mutant.name.startswith(only) for mutant in mutants):
            yield _measure_in_subprocess("original", title, "", True, *options)


def _measure_in_subprocess(kind: str, name: str, size: str, symmetry: bool, *options: str) -> Row:
    arguments = [kind, name, size, str(int(symmetry)), *options]
    done = subprocess.run(
        [sys.executable, "-m", __spec__.name, "--row", *arguments], stdout=subprocess.PIPE, check=True
    )
    row: Row = json.loads(done.stdout)
    return row


def measure(kind: str, name: str, size: str, symmetry: bool, seconds: float, threads: int) -> Row:
    """Measure a protocol at a named size, a mutant, or the original of a group of mutants."""
    run = partial(check, symmetry=symmetry, exactly=True, limits=Limits(seconds=seconds), threads=threads, cached=False)
    if kind == "size":
        labels: Row = {"protocol": name, "size": size, "symmetry": symmetry}
        model = load(name).model
        search = partial(run, model.sized(size), without=declared_retransmissions(model))
    elif kind == "mutant":
        labels = {"mutant": name, "breaks": MUTANTS[name].breaks}
        search = partial(run, MUTANTS[name].instance(), properties=[MUTANTS[name].breaks or ""])
    else:
        labels = {"original": name}
        search = partial(_search_original, run, originals()[name], seconds)
    started = time.perf_counter()
    result = search()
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
        "differs": differs(kind, name, size, symmetry, result),
    }


def _depth_beyond(mutants: Sequence[Mutant]) -> int:
    """Return the number of levels that reach one step beyond the longest counterexample."""
    return max(mutant.length or 0 for mutant in mutants) + 2


def _search_original(run: partial[Result], mutants: Sequence[Mutant], seconds: float) -> Result:
    protocol = mutants[0].original(**mutants[0].parameters)
    properties = dict.fromkeys(mutant.breaks or "" for mutant in mutants)
    result = run(protocol, properties=properties, limits=Limits(seconds=seconds, states=ORIGINAL_STATES))
    depth = _depth_beyond(mutants)
    if result.stop_reason == "states" and result.depth <= depth + 1:
        return run(protocol, properties=properties, limits=Limits(seconds=seconds, depth=depth))
    return result


def differs(kind: str, name: str, size: str, symmetry: bool, result: Result) -> bool:
    """Return whether a result differs from the recorded one, or stopped before it could confirm it."""
    if kind == "mutant":
        found = result.violation and (result.violation.name, result.violation.length)
        return found != (MUTANTS[name].breaks, MUTANTS[name].length)
    if result.violations:
        return True
    if kind == "original":
        is_deep = result.stop_reason in ("states", "depth") and result.depth >= _depth_beyond(originals()[name])
        return not (result.exhaustive or is_deep)
    recorded = load(name).model.size_named(size)
    counts = recorded.symmetric if symmetry else recorded.figures
    if counts is None:
        return False
    if result.verdict is not Verdict.HOLDS or counts != (result.distinct_states, result.generated_states, result.depth):
        return True
    names = (*result.actions, *result.properties)
    return size == "medium" and any(warning.startswith(names) for warning in result.warnings)


def markdown(table: list[Row]) -> str:
    """Render the tables of protocols, mutants and originals."""
    tables = []
    for columns in (SIZE_COLUMNS, MUTANT_COLUMNS, ORIGINAL_COLUMNS):
        found = [row for row in table if columns[0] in row]
        tables.append("\n".join(_table(columns, found)))
    return "\n\n".join(tables) + "\n"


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
    if not table:
        parser.error(f"no protocol or mutant has a name that begins with {args.only}")
    args.out.with_suffix(".json").write_text(json.dumps(table, indent=1) + "\n")
    args.out.with_suffix(".md").write_text(markdown(table))
    different = [json.dumps(row) for row in table if row["differs"]]
    if different:
        sys.exit("\n".join(["These rows differ from the recorded results:", *different]))


if __name__ == "__main__":
    main()
