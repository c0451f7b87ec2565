"""Compare a check of leads-to under fairness with TLC, on the same state machine and one thread each.

The model is `cases/counterparts/fair_lock.py`, with one strong and two weak fairness conditions. TLC keeps its graph on
disk, and may need less memory with a smaller `--heap`.
"""

from __future__ import annotations

import argparse
import json
import shutil
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from .cases import CASES_FOLDER
from .peers.process import MeasuredProcess, last_line, run
from .peers.tlc import COUNTS, MODULES

MODEL = CASES_FOLDER / "counterparts" / "fair_lock.py"


class Row(NamedTuple):
    """One tool's verdict, state counts and resource use."""

    tool: str
    holds: bool
    distinct: int
    generated: int
    process: MeasuredProcess


def run_quorate(clients: int, folder: Path) -> Row:
    """Run the command, including compilation."""
    options = [
        "-p",
        f"clients={clients}",
        "--exactly",
        "--engine=native",
        "--no-cache",
        "--format=json",
        "--progress=off",
    ]
    process = run([sys.executable, "-m", "quorate.checker", "check", str(MODEL), *options], folder)
    if not process.output:
        raise SystemExit(f"quorate failed: {last_line(process.errors)}")
    result = json.loads(process.output)
    return Row("quorate", result["verdict"] == "holds", result["distinct_states"], result["generated_states"], process)


def run_tlc(jar: Path, heap: str | None, clients: int, folder: Path) -> Row:
    """Run TLC with a single search for cycles at the end, which is its fastest setting for a property that holds."""
    shutil.copy(MODULES / "FairLock.tla", folder)
    configuration = (MODULES / "FairLock.cfg").read_text(encoding="utf-8")
    (folder / "FairLock.cfg").write_text(configuration.replace("= 16", f"= {clients}"), encoding="utf-8")
    java = ["java", "-XX:+UseParallelGC", *([f"-Xmx{heap}"] if heap else []), "-jar", str(jar.resolve())]
    process = run([*java, "-workers", "1", "-lncheck", "final", "-cleanup", "-noGenerateSpecTE", "FairLock"], folder)
    counts = COUNTS.search(process.output)
    if counts is None:
        raise SystemExit(f"TLC failed: {last_line(process.output + process.errors)}")
    holds = "No error has been found" in process.output
    return Row(f"TLC, -Xmx{heap}" if heap else "TLC", holds, int(counts[2]), int(counts[1]), process)


def format_table(rows: list[Row]) -> Iterator[str]:
    """Yield a Markdown table whose ratios are relative to the first row."""
    yield "| tool | holds | distinct | generated | wall s | CPU s | CPU ratio | peak MiB |"
    yield "|---|---|--:|--:|--:|--:|--:|--:|"
    for tool, holds, distinct, generated, used in rows:
        times = f"{used.seconds:.1f} | {used.cpu:.1f} | {used.cpu / rows[0].process.cpu:.1f}"
        yield f"| {tool} | {holds} | {distinct:,} | {generated:,} | {times} | {used.memory >> 20:,} |"


def main() -> int:
    """Print the table. Return 1 if the tools disagree."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--tlc", metavar="JAR", type=Path, help="tla2tools.jar; without it only quorate runs")
    parser.add_argument("--heap", metavar="SIZE", help="Java's maximum heap, such as 512m")
    parser.add_argument("--clients", type=int, default=16, metavar="N", help="gives (N + 1) * 2^N states")
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        rows = [run_quorate(args.clients, Path(folder))]
        rows += [run_tlc(args.tlc, args.heap, args.clients, Path(folder))] if args.tlc else []
    print(*format_table(rows), sep="\n")
    return int(len({(row.holds, row.distinct, row.generated) for row in rows}) > 1)


if __name__ == "__main__":
    sys.exit(main())
