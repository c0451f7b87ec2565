"""Time the bundled proofs over several solver seeds.

    python -m benchmarks.proofs [--seeds N] [--mypyvy FOLDER] [--only NAME] [--time-limit SECONDS] [--out FILE]

Run it from the repository root. Prints the table and writes FILE.json and FILE.md. Exits with 1 if a proof fails with
any seed.

Each row has the lemmas and their lines of code, the obligations, the seeds that succeed, and the solver, CPU and wall
time of `quorate prove --jobs 1`. It also times `quorate bmc` and `quorate check` on one mutant; bounded model checking
is meant for state spaces too large to enumerate.

--mypyvy adds the examples of https://github.com/wilcoxjay/mypyvy, with the same z3. They are relational models that
abstract messages and logs, whereas quorate proves its executable model, so the timings are not directly comparable.
"""

from __future__ import annotations

import argparse
import json
import sys
from collections.abc import Sequence
from pathlib import Path

from .measure import ProofRow, run_rows
from .table import describe_machine, markdown, record
from .tools import ProofTool, create_tools


def parse_arguments() -> argparse.Namespace:
    """Parse the command line."""
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n")[0])
    parser.add_argument("--seeds", type=int, default=10, metavar="N", help="use seeds 0 to N-1")
    parser.add_argument("--mypyvy", type=Path, metavar="FOLDER", help="also measure this checkout of mypyvy")
    parser.add_argument("--only", action="append", default=[], metavar="NAME", help="select cases or tools by prefix")
    parser.add_argument("--time-limit", type=float, default=300, metavar="SECONDS", help="for each obligation")
    parser.add_argument("--out", metavar="FILE", type=Path, help="path without extension")
    return parser.parse_args()


def select(args: argparse.Namespace) -> list[ProofTool]:
    """Return the tools selected by `--only`, by default all."""
    every = create_tools(args.mypyvy, args.time_limit)
    prefixes = tuple(args.only) or ("",)
    return [
        benchmark for benchmark in every if benchmark.case.startswith(prefixes) or benchmark.tool.startswith(prefixes)
    ]


def write(table: Sequence[ProofRow], out: Path | None) -> None:
    """Write the table as JSON and Markdown."""
    if out is not None:
        entries = [record(row) for row in table]
        out.with_suffix(".json").write_text(
            json.dumps(describe_machine() | {"rows": entries}, indent=2) + "\n", encoding="utf-8"
        )
        out.with_suffix(".md").write_text(markdown(entries), encoding="utf-8")


def main() -> int:
    """Run the benchmarks, then print and save the table."""
    args = parse_arguments()
    table = [ProofRow(tool, tool.lemmas()) for tool in select(args)]
    run_rows(table, args.seeds, lambda line: print(line, file=sys.stderr, flush=True), lambda: write(table, args.out))
    print(markdown([record(row) for row in table]), end="")
    return int(not table or not all(row.is_good for row in table))


if __name__ == "__main__":
    sys.exit(main())
