"""Compare how surely the default check finds a deep bug with processes, and restated without them.

    python -m benchmarks.margins --out after
    python -m benchmarks.restatements before.json after.json

Prints one table from the results of `benchmarks.margins`, with two columns for each file. It measures nothing itself.
A bug counts as found if a search finds it, or enough of the five seeds. The originals of held-out bugs are not named.
"""

from __future__ import annotations

import argparse
import json
from collections.abc import Mapping, Sequence
from pathlib import Path

from .bounds import SLIP_KINDS, Row
from .global_bugs import GlobalBug, list_global_bugs
from .margins import SEEDS, is_complete, is_missed, list_shares

Results = Mapping[str, Row]
"""The rows of one run of `benchmarks.margins`, by the name of the bug."""


def describe_bug(row: Row | None) -> str:
    """Return what finds a bug, or nothing if it was not measured."""
    if row is None:
        return ""
    if row["search"] is not None:
        return "a search"
    return f"{len(list_shares(row))} of {len(row['seeds'])}"


def describe_total(rows: Sequence[Row | None]) -> str:
    """Return how many bugs are found, of those whose measurement is complete."""
    measured = [row for row in rows if row is not None and is_complete(row, SEEDS)]
    if not measured:
        return ""
    return f"**{sum(not is_missed(row) for row in measured)} of {len(measured)}**"


def list_rows(bug: GlobalBug, runs: Mapping[str, Results]) -> list[Row | None]:
    """Return the results of a bug's original and of the bug itself, for each run in turn."""
    rows: list[Row | None] = []
    for results in runs.values():
        rows.append(results.get(bug.original) if bug.original else None)
        rows.append(results.get(bug.name))
    return rows


def markdown(bugs: Sequence[GlobalBug], runs: Mapping[str, Results]) -> str:
    """Render a line for each bug, and a total for each kind."""
    styles = [f"{title}, {style} processes" for title in runs for style in ("with", "without")]
    table = [["bug", "original", *styles], ["---", "---", *("--:" for _ in styles)]]
    for kind in dict.fromkeys(bug.kind for bug in bugs):
        measured = {bug: list_rows(bug, runs) for bug in bugs if bug.kind == kind}
        for bug, rows in measured.items():
            original = f"`{bug.original}`" if kind == "restated" else ""
            table.append([f"`{bug.name}`", original, *map(describe_bug, rows)])
        columns = zip(*measured.values(), strict=True)
        table.append([f"**{kind}: bugs found**", "", *map(describe_total, columns)])
    return "".join(f"| {' | '.join(cells)} |\n" for cells in table)


def main() -> None:
    """Print the table."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("files", nargs="+", type=Path, metavar="FILE", help="JSON that benchmarks.margins wrote")
    runs = {}
    for file in parser.parse_args().files:
        try:
            rows = json.loads(file.read_text())
        except (OSError, ValueError) as error:
            parser.error(f"cannot read {file}: {error}. Write it with `python -m benchmarks.margins --out`.")
        runs[str(file.with_suffix(""))] = {row["name"]: row for row in rows}
    print(markdown([bug for bug in list_global_bugs() if bug.kind not in SLIP_KINDS], runs), end="")


if __name__ == "__main__":
    main()
