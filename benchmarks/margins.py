"""Measure how surely the default check finds each deep bug of `benchmarks.bounds`, with five seeds.

    python -m benchmarks.margins --jobs 2 --out margins
    python -m benchmarks.margins --only 'streamlet_*' --again --out margins

A bug is deep if no search within the budget finds it, so that the seed decides. Each bug is taken with its design rules
deleted, if it is known to break a guarantee. For each seed, the walks of the default check run one at a time until one
finds the bug. Their work is counted, so the figures are the same on every machine. The *share* is the part of the walks
of that kind, such as "gradual rounds", that had been taken by then. If they all miss the bug, the whole check runs with
that seed, since its searches may call for further walks.

With `--ablate`, the walks go on after a find, without the row of the table that made it. That shows for every row which
bugs would be lost without it, since the other rows keep their seeds. Without the row that has a single node, for
example, no seed could find `lone_commit`. Two rows that can each go may not go together, if each finds what the other
would miss. A row that finds no bug first can still be needed: a pass names its cluster sizes and bounds as simulated.

Updates `margins.json` after each bug, skips the work that it already holds, and writes `margins.md`. A bug that two
seeds miss gets no further seed. Exits with 1 if there is such a bug.
"""

from __future__ import annotations

import argparse
import json
import os
import statistics
import sys
import tempfile
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from fnmatch import fnmatchcase
from functools import partial
from pathlib import Path

from quorate.checker.core import Options
from quorate.checker.core.run_kinds import SearchKind
from quorate.checker.core.runs import Outcome, Run, Search, Walks
from quorate.checker.frontend import compile_model
from quorate.checker.runtime.meter import Cost
from quorate.checker.runtime.pool import map_unordered, run_forked
from quorate.checker.strategies.auto_bounds.budget import LEAN_SEARCH_SECONDS, SEARCHES_SECONDS, total_cost
from quorate.checker.strategies.auto_bounds.driver import AutomaticCheck
from quorate.checker.strategies.auto_bounds.table import WALKS
from quorate.checker.strategies.bounds.facts import Bounds
from quorate.checker.strategies.query import SearchQuery
from quorate.checker.strategies.scheduler import Scheduler
from quorate.checker.strategies.schedules import Work
from quorate.models.language import Protocol

from .bounds import (
    BUG_KINDS,
    SLIP_KINDS,
    BoundsCase,
    Row,
    cases,
    held_out_cases,
    load_protocol,
    measure_command,
    own_violation,
    saved_in,
    without_rules,
    write,
)

SEEDS, LEAST_SEEDS = 5, 4

OUT_OF_REACH = ("raft-learners-counts-learners",)
"""The bugs that are left out, because they need a parameter which no check raises."""

WHOLE_CHECK = "the whole check"


def list_bugs() -> list[BoundsCase]:
    """Return each bug once: without its rules if that is possible."""
    kinds = set(BUG_KINDS).difference(SLIP_KINDS)
    bugs = [case for case in (*cases(), *held_out_cases()) if case.kind in kinds and case.name not in OUT_OF_REACH]
    return list({case.name: case for case in (*bugs, *without_rules(bugs))}.values())


def run_some(
    case: BoundsCase, protocol: Protocol, seed: int, is_wanted: Callable[[Run], bool], *, ablates: bool = False
) -> list[Outcome]:
    """Do the wanted runs of a default check in turn, and return their outcomes. After a find, they are skipped."""
    program = compile_model(protocol)
    query = SearchQuery(program, protocol, None, (), True, Options(), any_messages=True)
    check = AutomaticCheck(query, Bounds.of(program, protocol), seed)
    outcomes: list[Outcome] = []

    def is_needed(run: Run) -> bool:
        finds = [outcome for outcome in outcomes if own_violation(case, outcome)]
        if ablates and len(finds) == 1 and row_of(finds[0].run) is not None:
            return row_of(run) != row_of(finds[0].run)
        return not finds

    def perform(run: Run, end: float) -> Iterator[Outcome]:
        skipped = Outcome(run, share=0.0, is_skipped=True)
        if is_wanted(run):
            outcomes.extend(check.perform(run, end) if is_needed(run) else [skipped])
            yield outcomes[-1]
        elif isinstance(run, Search) and run.is_initial and not run.is_unbounded_attempt:
            # The later walks get what the searches leave, so assume that they leave nothing.
            yield replace(skipped, cost=Cost(SEARCHES_SECONDS + LEAN_SEARCH_SECONDS))
        else:
            yield skipped

    Scheduler(0).finish(Work(check.required(), perform, ends=lambda outcome: False))
    return outcomes


def row_of(run: Run) -> int | None:
    """Return the position of a run's row in the table of walks, if it has one."""
    return run.row if isinstance(run, Walks) else None


def find_violating(case: BoundsCase, outcomes: Sequence[Outcome]) -> Outcome | None:
    """Return the outcome that has the bug, if any."""
    return next((outcome for outcome in outcomes if own_violation(case, outcome)), None)


def find_by_search(case: BoundsCase, protocol: Protocol) -> str | None:
    """Return the purpose of the search that finds a bug, or None if it is deep."""
    outcomes = run_some(case, protocol, 0, lambda run: isinstance(run, Search) and run.kind is not SearchKind.EXTENDED)
    found = find_violating(case, outcomes)
    return found.run.purpose if found else None


def find_by_walks(case: BoundsCase, protocol: Protocol, seed: int, cache: str, *, ablates: bool = False) -> Row | None:
    """Return the kind of walks that finds a bug, the share of their budget and the work of all walks until then."""
    outcomes = run_some(case, protocol, seed, lambda run: isinstance(run, Walks), ablates=ablates)
    finds = [outcome for outcome in outcomes if own_violation(case, outcome)]
    if finds:
        first = finds[0]
        position = next(number for number, outcome in enumerate(outcomes) if outcome is first)
        earlier, later = outcomes[: position + 1], outcomes[position + 1 :]
        share = measure_share(first, [*earlier, *(replace(outcome, is_skipped=True) for outcome in later)])
        found = {"run": first.run.purpose, "share": round(share, 3), "seconds": round(total_cost(earlier), 1)}
        if ablates:
            found["rows"] = [row_of(outcome.run) for outcome in finds]
        return found
    seconds = round(total_cost(outcomes), 1)
    if measure_command(case, "default", cache, seed)["verdict"] == "violated":
        return {"run": WHOLE_CHECK, "share": 1.0, "seconds": seconds}
    return None


def measure_share(found: Outcome, outcomes: Sequence[Outcome]) -> float:
    """Return the part of the runs of one purpose, weighted by their allowances, that came before a find."""
    alike = [outcome for outcome in outcomes if outcome.run.purpose == found.run.purpose and not outcome.lacks_native]
    earlier = sum(outcome.run.allowance for outcome in alike if outcome is not found and not outcome.is_skipped)
    # A run ends at its number of walks or at its allowance, whichever comes first.
    own = min(max(found.share * found.run.allowance, found.cost.seconds), found.run.allowance)
    return (earlier + own) / sum(outcome.run.allowance for outcome in alike)


def complete(cache: str, seeds: int, job: tuple[BoundsCase, Row], *, ablates: bool = False) -> Row:
    """Add to the row of a bug what it lacks."""
    case, row = job

    def work() -> Iterator[Row]:
        os.environ["QUORATE_CACHE_DIR"] = cache
        with tempfile.TemporaryDirectory() as folder:
            saved = saved_in(folder, case)
            protocol = load_protocol(saved)
            if "search" not in row:
                row["search"] = find_by_search(saved, protocol)
            while not is_complete(row, seeds):
                row["seeds"].append(find_by_walks(saved, protocol, len(row["seeds"]), cache, ablates=ablates))
        yield row

    [completed] = run_forked(work)
    return completed


def is_complete(row: Row, seeds: int) -> bool:
    """Return whether a search finds the bug, all seeds have been tried, or too many have missed it."""
    return "search" in row and (row["search"] is not None or len(row["seeds"]) >= seeds or is_missed(row))


def list_shares(row: Row) -> list[float]:
    """Return the part of the budget that each successful seed took."""
    return [found["share"] for found in row["seeds"] if found]


def is_missed(row: Row) -> bool:
    """Return whether too many seeds miss a bug."""
    return len(row["seeds"]) - len(list_shares(row)) > SEEDS - LEAST_SEEDS


def markdown(table: Sequence[Row]) -> str:
    """Render the deep bugs, from the thinnest margin to the widest."""
    deep = [row for row in table if row["seeds"]]
    deep.sort(key=lambda row: (-row["seeds"].count(None), -max(list_shares(row), default=0), row["name"]))
    lines = [f"{len(deep)} of {len(table)} bugs are deep.", ""]
    lines += ["| bug | seeds | median share | largest share | most often found by | median work, s |"]
    lines += ["|---|--:|--:|--:|---|--:|"]
    for row in deep:
        shares = list_shares(row)
        cells = [f"`{row['name']}`", f"{len(shares)} of {len(row['seeds'])}", "", "", "", ""]
        if finds := [found for found in row["seeds"] if found]:
            finder = statistics.mode(found["run"] for found in finds)
            seconds = statistics.median(found["seconds"] for found in finds)
            cells[2:] = f"{statistics.median(shares):.0%}", f"{max(shares):.0%}", finder, f"{seconds:.0f}"
        lines.append(f"| {' | '.join(cells)} |")
    return "\n".join(lines) + "\n"


def describe_rows(table: Sequence[Row]) -> str:
    """Render for each row of the table of walks how often it finds a bug, and the bugs that need it."""
    lines = ["| row | walks | first to find | second to find | seeds lost without it |", "|--:|---|--:|--:|---|"]
    finders = [(bug["name"], found.get("rows", [])) for bug in table for found in bug["seeds"] if found]
    for number, row in enumerate(WALKS):
        first = sum(rows[:1] == [number] for _, rows in finders)
        second = sum(rows[1:] == [number] for _, rows in finders)
        lost = Counter(name for name, rows in finders if rows == [number])
        losses = ", ".join(f"{seeds} of `{name}`" for name, seeds in lost.most_common())
        lines.append(f"| {number} | {row.purpose} | {first} | {second} | {losses} |")
    return "\n".join(lines) + "\n"


def main() -> None:
    """Measure what is missing, and write the table."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", nargs="+", default=["*"], metavar="PATTERN", help="names to run, such as 'raft-*'")
    parser.add_argument("--seeds", type=int, default=SEEDS, help="seeds for each deep bug; 0 runs only the searches")
    parser.add_argument("--again", action="store_true", help="repeat stored walks, but keep the stored searches")
    parser.add_argument("--ablate", action="store_true", help="also find the bugs that need each row of walks")
    parser.add_argument("--jobs", type=int, default=1, help="bugs to measure at once")
    parser.add_argument("--out", type=Path, default=Path("margins"), metavar="FILE", help="path without extension")
    args = parser.parse_args()
    stored = args.out.with_suffix(".json")
    rows = {row["name"]: row for row in json.loads(stored.read_text())} if stored.exists() else {}
    jobs = []
    for case in list_bugs():
        if any(fnmatchcase(case.name, pattern) for pattern in args.only):
            row = rows.get(case.name, {"name": case.name, "rules": case.rules, "seeds": []})
            if args.again:
                row = row | {"seeds": []}
            if not is_complete(row, args.seeds):
                jobs.append((case, row))
    with tempfile.TemporaryDirectory() as cache:
        for row in map_unordered(partial(complete, cache, args.seeds, ablates=args.ablate), jobs, args.jobs):
            rows[row["name"]] = row
            write(args.out, list(rows.values()))
            print(json.dumps(row), file=sys.stderr)
    text = markdown(list(rows.values()))
    if args.ablate:
        text += "\n" + describe_rows(list(rows.values()))
    args.out.with_suffix(".md").write_text(text)
    print(text, end="")
    sys.exit(any(map(is_missed, rows.values())))


if __name__ == "__main__":
    main()
