"""Measure how short and how exact the counterexamples of the default check are.

    python -m benchmarks.counterexamples --out counterexamples
    python -m benchmarks.counterexamples --kind mutant --every 4 --only 'raft-*' --out raft

Runs the default check on the bugs of `benchmarks.bounds`, each with an empty cache. Other searches, which share nothing
with shrinking but the engine, then look for a shorter trace and for a violation at each next lower bound. Updates
`counterexamples.json` after each case, skips the cases that it holds, and prints a summary. Exits with 1 if a
`requires` line is false.

The *shortest* trace is the shorter of the recorded one, at whichever bounds, and that of a breadth-first search at the
trace's bounds with room for two more messages. Where that search does not finish, a shorter trace may exist, so the
ratios are lower limits. A busy machine leaves more searches undecided. Shrinking was tuned on a random sample of the
mutants and on most of the reported and standalone bugs, but not on the held-out ones.
"""

from __future__ import annotations

import argparse
import inspect
import json
import os
import re
import statistics
import sys
import tempfile
from collections.abc import Iterator
from fnmatch import fnmatchcase
from functools import partial
from pathlib import Path
from typing import Any
from unittest.mock import patch

from quorate.checker import Limits, Result, Violation, check, check_for
from quorate.checker.core import SearchResult
from quorate.checker.frontend import compile_model
from quorate.checker.parameters import ParameterRole, describe_parameters
from quorate.checker.pipeline.checks import goal_check, safety_check
from quorate.checker.runtime.pool import run_forked
from quorate.checker.strategies.traces.shrinking import shrink_result
from quorate.models.language import ModelError, Protocol
from quorate.models.mutants import MUTANTS
from quorate.traces.export.text import format_steps, format_violation_lines

from .bounds import GUARANTEES, HELD_OUT, BoundsCase, Row, cases, held_out_cases, load_protocol, mutant_arguments, write
from .reported import CANDIDATES

KINDS = ("mutant", "candidate", "standalone", "held-out")

SPARE_MESSAGES = 2
"""The room that the search for a shorter trace has in the network, beyond what the counterexample needs."""


def cpu_seconds() -> float:
    """Return the CPU time of this process and of the children that have ended."""
    return sum(os.times()[:4])


def list_known_lengths(case: BoundsCase, name: str) -> Iterator[int]:
    """Yield the lengths of the recorded counterexamples of a case to one property, at whichever bounds."""
    for mutant in MUTANTS.values():
        if mutant.breaks == name and mutant.length is not None and mutant_arguments(mutant) == case.arguments:
            yield mutant.length
    for candidate in CANDIDATES:
        if (candidate.name, candidate.breaks) == (case.name, name) and candidate.length is not None:
            yield candidate.length
    for line in (*GUARANTEES.read_text().splitlines(), *HELD_OUT.read_text().splitlines()):
        recorded, guarantee, _, _, *steps = line.split()
        if (recorded, guarantee) == (case.name, name):
            yield len(steps)


def search(protocol: Protocol, violation: Violation, limits: Limits, *, any_messages: bool) -> Result:
    """Search for one property alone."""
    names = [] if violation.kind == "assertion" else [violation.name]
    return check(protocol, properties=names, exactly=True, symmetry=True, any_messages=any_messages, limits=limits)


def find_shortest(case: BoundsCase, violation: Violation, capacities: list[str], seconds: float) -> int | None:
    """Return the shortest length that is recorded or that a breadth-first search finds, or None if there is neither."""
    lengths, protocol = list(list_known_lengths(case, violation.name)), violation.trace.system.protocol
    if violation.kind != "stuck":
        roomy = protocol.with_parameters(**{name: protocol.parameters[name] + SPARE_MESSAGES for name in capacities})
        result = search(roomy, violation, Limits(depth=violation.length + 1, seconds=seconds), any_messages=False)
        lengths += [found.length for found in result.violations if found.found and found.name == violation.name]
    return min((*lengths, violation.length)) if lengths else None


def search_lower(violation: Violation, name: str, *, is_capacity: bool, seconds: float) -> str:
    """Return `holds`, `violated` or `unknown` for the next lower value of one parameter."""
    protocol = violation.trace.system.protocol
    try:
        lower = protocol.with_parameters(**{name: protocol.parameters[name] - 1})
        result = search(lower, violation, Limits(seconds=seconds), any_messages=not is_capacity)
    except ModelError:
        return "unknown"
    if any(found.name == violation.name for found in result.violations):
        return "violated"
    return "holds" if result.exhaustive and not result.violations else "unknown"


def cites_change(case: BoundsCase, text: str) -> bool:
    """Return whether a text cites a line of a mutant's changed class."""
    changed = MUTANTS[case.name].changed
    lines, first = inspect.getsourcelines(changed)
    file = re.escape(Path(inspect.getfile(changed)).name)
    return any(first <= int(line) < first + len(lines) for line in re.findall(rf"mutants/{file}:(\d+)", text))


def describe(case: BoundsCase, declared: Protocol, violation: Violation, seconds: float) -> Row:
    """Compare one counterexample with the results of other searches."""
    trace = violation.trace
    roles = describe_parameters(compile_model(declared)).roles
    capacities = [name for name, role in roles.items() if role is ParameterRole.CAPACITY]
    raised = [name for name in roles if trace.system.protocol.parameters[name] > declared.parameters[name]]
    row: Row = {"property": violation.name, "kind": violation.kind, "length": violation.length}
    row["shortest"] = find_shortest(case, violation, capacities, seconds)
    row["requires"] = list(violation.requires)
    row["capacities"] = capacities
    row["lower"] = {
        name: search_lower(violation, name, is_capacity=name in capacities, seconds=seconds)
        for name in raised
        if violation.kind != "stuck" and (name in violation.requires or name not in capacities)
    }
    if case.kind == "mutant":
        reasons = "\n".join(format_violation_lines(trace))
        row["cited"] = cites_change(case, format_steps(trace) + reasons)
        row["cited_verbose"] = cites_change(case, format_steps(trace, all_tests=True) + reasons)
    return row


def measure(case: BoundsCase, seconds: float) -> Iterator[Row]:
    """Check one case in this process, and yield its row."""
    shrinking: list[float] = []

    def timed(*arguments: Any) -> SearchResult:
        started = cpu_seconds()
        shrunk = shrink_result(*arguments)
        shrinking.append(cpu_seconds() - started)
        return shrunk

    with tempfile.TemporaryDirectory() as folder:
        os.environ["QUORATE_CACHE_DIR"] = folder
        protocol, started = load_protocol(case), cpu_seconds()
        with patch.object(safety_check, "shrink_result", timed), patch.object(goal_check, "shrink_result", timed):
            result = check_for(protocol)
        row: Row = {"name": case.name, "kind": case.kind, "cpu": round(cpu_seconds() - started, 2)}
        row["shrinking"] = round(sum(shrinking), 2)
        traced = [violation for violation in result.violations if violation.found and violation.kind != "temporal"]
        yield row | {"traces": [describe(case, protocol, violation, seconds) for violation in traced]}


def list_false_claims(table: list[Row]) -> list[str]:
    """Return the `requires` lines that another search has refuted."""
    return [
        f"{row['name']}: {name}"
        for row in table
        for trace in row["traces"]
        for name in trace["requires"]
        if trace["lower"].get(name) == "violated"
    ]


def summarise(table: list[Row]) -> Iterator[str]:
    """Yield the lines of the summary."""
    found = [row for row in table if row["traces"]]
    traces = [{**trace, "name": row["name"]} for row in found for trace in row["traces"]]
    yield f"{len(found)} of {len(table)} bugs found, with {len(traces)} traces"
    ratios = {
        f"{trace['name']} {trace['property']} ({trace['length']} for {trace['shortest']})": (
            trace["length"] / trace["shortest"] if trace["length"] else 1.0
        )
        for trace in traces
        if trace["shortest"] or not trace["length"]
    }
    within = (f"{sum(ratio <= most for ratio in ratios.values())} within {most}" for most in (1, 1.2, 1.5))
    yield f"{len(ratios)} traces have a known shortest one: {', '.join(within)} times its length"
    yield from (f"  {ratio:.2f}  {label}" for label, ratio in ratios.items() if ratio > 1.2)
    for label, is_required in (("requires", True), ("found with", False)):
        lower = [
            answer
            for trace in traces
            for name, answer in trace["lower"].items()
            if (name in trace["requires"]) == is_required
        ]
        counts = ", ".join(f"{lower.count(answer)} {answer}" for answer in ("holds", "violated", "unknown"))
        yield f"{label}: {len(lower)} bounds; at the next lower value {counts}"
    yield f"false claims: {', '.join(list_false_claims(table)) or 'none'}"
    mutants = [row for row in found if row["kind"] == "mutant"]
    for label, key in (("by default", "cited"), ("with -v", "cited_verbose")):
        cited = sum(any(trace[key] for trace in row["traces"]) for row in mutants)
        yield f"a changed line is cited {label} for {cited} of {len(mutants)} mutants"
    if found:
        cpu, shrinking = ([row[key] for row in found] for key in ("cpu", "shrinking"))
        yield (
            f"CPU seconds: a median of {statistics.median(cpu):.1f} for the check, and of "
            f"{statistics.median(shrinking):.1f} for shrinking, which took at most {max(shrinking):.1f}"
        )


def main() -> None:
    """Run the missing cases and print the summary."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", nargs="+", default=["*"], metavar="PATTERN", help="names to run, such as 'raft-*'")
    parser.add_argument("--kind", nargs="+", default=KINDS, choices=KINDS, help="kinds of case to run")
    parser.add_argument("--every", type=int, default=1, metavar="N", help="run only every Nth mutant")
    parser.add_argument("--seconds", type=float, default=5, help="time limit of each search for comparison")
    parser.add_argument("--out", type=Path, default=Path("counterexamples"), help="path without extension")
    args = parser.parse_args()
    wanted = [case for case in (*cases(), *held_out_cases()) if case.kind in args.kind]
    wanted = [case for case in wanted if any(fnmatchcase(case.name, pattern) for pattern in args.only)]
    mutants = [case for case in wanted if case.kind == "mutant"]
    file = args.out.with_suffix(".json")
    table: list[Row] = json.loads(file.read_text()) if file.exists() else []
    for case in (*mutants[:: args.every], *(case for case in wanted if case.kind != "mutant")):
        if all(row["name"] != case.name for row in table):
            table += run_forked(partial(measure, case, args.seconds))
            write(args.out, table)
            print(json.dumps(table[-1]), file=sys.stderr)
    print(*summarise(table), sep="\n")
    sys.exit(bool(list_false_claims(table)))


if __name__ == "__main__":
    main()
