"""Measure how many known bugs automatic bounds find, with the design rules and with the rules deleted.

    python -m benchmarks.bounds --out bounds
    python -m benchmarks.bounds --minimum --kind mutant --rules deleted --only 'raft-*' 'zab-*' --out minimum

Runs `quorate check MODEL` without parameters on each mutant, each file in `benchmarks/cases/candidates` and each
bundled protocol. A violation in a negative control or an unchanged protocol is a false alarm. Updates `bounds.json`
after each run, skips runs that it already holds for the same budget, and writes `bounds.md`. Exits with 1 on a false
alarm or a failed run.

The rules were written with these bugs in view, so each bug is run again on a model without them, if it is known to
break a guarantee. `guarantees.txt` has those violations for the bugs whose own record names only a rule.

The bugs in `benchmarks/cases/held_out` are for measuring the search, never for tuning it, so only `--kind held-out`
runs them. Those of HotStuff, KurrentDB and EPaxos were used for tuning all the same, and no longer count as unseen.
They have no rules, and their fixed twins count as controls.

The kind `standalone` has the whole protocols in `benchmarks/cases/standalone`, whose fixed twins count as controls.

The kind `respelled` has the bugs in `benchmarks/cases/deep`, as written and after each harmless rewrite in
`spellings.py`. `--kind held-out respelled` rewrites the held-out bugs too.

The kinds `restated` and `planted` have the bugs of `global_bugs.py`, in models without processes. Their twins count as
controls. The kinds `restated-held`, `slip` and `slip-held` run only if they are named, and the first and last of them
are held out.

`--minimum` does only the required runs, without long walks, one at a time, stops at the first violation and does not
shrink it. It takes a fraction of the time, and finds the same bugs on every machine. It also ignores a violation whose
steps break the unchanged protocol too.

The share found without rules is the closer one to a user's protocol. It is still too high, because the searches were
tuned on these bugs. Mutants that differ only in their parameters count once. A mutant that is known to break only a
rule need not be harmless: for most of those, these same runs were the only search for a broken guarantee.
"""

from __future__ import annotations

import argparse
import json
import os
import statistics
import sys
import tempfile
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase
from functools import partial
from itertools import groupby, product
from pathlib import Path
from typing import Any

from quorate.checker.core import Options, Violation
from quorate.checker.core.runs import Outcome
from quorate.checker.frontend import compile_model
from quorate.checker.loading.bundled import everything
from quorate.checker.runtime.pool import map_unordered, run_forked
from quorate.checker.semantics import System
from quorate.checker.semantics.properties import properties
from quorate.checker.strategies.auto_bounds.driver import AutomaticCheck
from quorate.checker.strategies.bounds.facts import Bounds
from quorate.checker.strategies.query import SearchQuery
from quorate.checker.strategies.scheduler import Scheduler
from quorate.checker.strategies.schedules import Work, is_violation
from quorate.models.language import Process, Protocol
from quorate.models.mutants import MUTANTS
from quorate.models.mutants.mutant import Mutant
from quorate.traces.replaying.partial_replay import PartialReplayer

from .cases import CASES_FOLDER
from .global_bugs import list_global_bugs
from .peers.process import MeasuredProcess, last_line, run
from .reported import CANDIDATES
from .spellings import REWRITES, respell
from .without_rules import delete_rules, load_arguments

Row = dict[str, Any]

Budget = float | str
"""Seconds for `--time`, or "default" or "minimum"."""

KINDS = ("mutant", "candidate", "standalone", "respelled", "restated", "planted", "control", "unchanged")
"""The kinds of case that run by default."""

SLIP_KINDS = ("slip", "slip-held")
"""The slips in published specifications. They measure the check, which is not expected to find them all."""

PLANTED_KINDS = ("planted", *SLIP_KINDS)

HELD_KINDS = ("held-out", "restated-held", *SLIP_KINDS)
"""The kinds that run only if they are named."""

BUG_KINDS = ("mutant", "candidate", "standalone", "respelled", "restated", "planted", *HELD_KINDS)

THRESHOLD_SECONDS = (3, 10, 30, 60, 300)
"""Wall times at which the summary counts the bugs found."""

UNSAFE_MODULES = ("quorate.models.classic.die_hard", "quorate.models.toys")
"""Bundled models that violate a property by design."""

UNSAFE_AS_PUBLISHED = ("ViewstampedReplication", "ViewstampedTransfer", "WalKeepers")
"""Protocols with a known violation that the default check reaches, with two crashes or five keepers."""

UNSAFE_ELSEWHERE = (
    "election-trusts-followers",
    "fast-paxos-picks-any-vote-of-three",
    "flexible-paxos-asks-half",
    "flexible-paxos-chooses-with-half",
    "paxos-adopts-greatest-in-order",
    "paxos-forgets-ballot-once",
    "viewstamped-counts-old-prepare-ok",
    "zab-proposes-epoch-at-once",
)
"""Negative controls that are safe only at their recorded parameters, which this benchmark does not pass."""

STALLING = (
    "etcd_learners_refuse_votes",
    "hashicorp_refuses_pre_vote_of_leader",
    "multi-paxos-leaves-holes",
    "raft-insists-on-candidacy",
    "raft-never-frees-vote",
    "raft-sends-nothing",
)
"""Negative controls that are safe, but miss a recovery goal. The default check rightly reports that."""

RULES = ("kept", "deleted")

GUARANTEES = Path(__file__).with_name("guarantees.txt")
"""For each bug that is recorded only with a rule: its name, a guarantee that it breaks, the bounds and the steps."""

HELD_OUT = CASES_FOLDER / "held_out" / "traces.txt"
"""The same for each held-out bug."""

DEEP = sorted((CASES_FOLDER / "deep").glob("[a-z]*.py"))
STANDALONE = sorted((CASES_FOLDER / "standalone").glob("[a-z]*.py"))

COLUMNS = ("name", "rules", "verdict", "property", "length", "shortest", "seconds", "cpu")


@dataclass(frozen=True)
class BoundsCase:
    """A model's arguments, the properties that it is known to break, and its shortest counterexample length."""

    name: str
    kind: str
    arguments: Sequence[str]
    breaks: frozenset[str] = frozenset()
    shortest: int | None = None
    original: type[Protocol] | None = None
    rules: str = "kept"
    source: str | None = None
    """The text of a rewritten model, which takes the place of the arguments."""


def cases() -> Iterator[BoundsCase]:
    """Yield all cases with their rules, mutants first."""
    yield from mutant_cases()
    for candidate in CANDIDATES:
        kind, breaks = ("candidate", [candidate.breaks]) if candidate.breaks else ("control", [])
        if candidate.name not in STALLING:
            yield BoundsCase(candidate.name, kind, candidate.words, frozenset(breaks), candidate.length)
    for file in STANDALONE:
        yield BoundsCase(file.stem, "control" if file.stem.endswith("_fixed") else "standalone", [str(file)])
    for file in DEEP:
        case = BoundsCase(file.stem, "respelled", [str(file)])
        yield from (case, *respelled_cases(case))
    yield from global_cases()
    for bundled in everything():
        if (
            not bundled.model.__module__.startswith(UNSAFE_MODULES)
            and bundled.model.__name__ not in UNSAFE_AS_PUBLISHED
        ):
            yield BoundsCase(bundled.name, "unchanged", [bundled.name])


def mutant_cases() -> Iterator[BoundsCase]:
    """Yield the mutants, merging those that differ only in their parameters and the property that they break."""
    named = sorted(MUTANTS.values(), key=lambda mutant: (mutant_arguments(mutant), mutant.name))
    for command, group in groupby(named, mutant_arguments):
        first, *_ = variants = list(group)
        if lengths := [mutant.length for mutant in variants if mutant.length is not None]:
            breaks = frozenset(mutant.breaks for mutant in variants if mutant.breaks)
            yield BoundsCase(first.name, "mutant", command, breaks, min(lengths), first.original)
        elif first.name not in (*UNSAFE_ELSEWHERE, *STALLING) and first.original.__name__ not in UNSAFE_AS_PUBLISHED:
            yield BoundsCase(first.name, "control", command)


def global_cases() -> Iterator[BoundsCase]:
    """Yield each bug in a model without processes, and each twin once."""
    controls: dict[type[Protocol], BoundsCase] = {}
    for bug in list_global_bugs():
        twin = load_arguments([bug.twin])
        yield BoundsCase(bug.name, bug.kind, [bug.model], original=twin if bug.kind in PLANTED_KINDS else None)
        if twin.__name__ not in UNSAFE_AS_PUBLISHED:
            controls.setdefault(twin, BoundsCase(f"{bug.name}-twin", "control", [bug.twin]))
    yield from controls.values()


def held_out_cases() -> Iterator[BoundsCase]:
    """Yield each held-out bug and its fixed twin."""
    for name, guarantee, *_ in map(str.split, HELD_OUT.read_text().splitlines()):
        yield BoundsCase(name, "held-out", [str(HELD_OUT.with_name(f"{name}.py"))], frozenset([guarantee]))
        yield BoundsCase(f"{name}_fixed", "control", [str(HELD_OUT.with_name(f"{name}_fixed.py"))])


def respelled_cases(case: BoundsCase) -> Iterator[BoundsCase]:
    """Yield a bug in one file after each rewrite that applies to it."""
    for rewrite in REWRITES:
        if source := respell(Path(case.arguments[0]).read_text(), rewrite):
            yield BoundsCase(f"{case.name}-{rewrite}", "respelled", (), source=source)


def breaks_only_rules(case: BoundsCase) -> bool:
    """Return whether a bug's own records name no guarantee."""
    known = properties(System(load_arguments(case.arguments)()).shape)
    return bool(case.breaks) and case.breaks <= {declared.name for declared in known if declared.is_rule}


def without_rules(chosen: Iterable[BoundsCase]) -> Iterator[BoundsCase]:
    """Yield the bugs that are known to break a guarantee, for a run with the rules deleted."""
    recorded = {line.split()[0] for line in GUARANTEES.read_text().splitlines()}
    for case in chosen:
        if case.breaks and case.kind != "held-out" and (case.name in recorded or not breaks_only_rules(case)):
            yield replace(case, rules="deleted", shortest=None)


def mutant_arguments(mutant: Mutant) -> list[str]:
    """Return the command-line arguments for a mutant, without its parameters."""
    changed = [qualified_name(mutant.changed)]
    return changed if issubclass(mutant.changed, Protocol) else [qualified_name(mutant.original), "--with", *changed]


def qualified_name(found: type[Process] | type[Protocol]) -> str:
    """Return the `module:Class` name of a class."""
    return f"{found.__module__}:{found.__qualname__}"


def saved_in(folder: str, case: BoundsCase) -> BoundsCase:
    """Return a case that has arguments, after saving its source in a folder if it has one."""
    if case.source is None:
        return case
    file = Path(folder, "respelled.py")
    file.write_text(case.source)
    return replace(case, arguments=[str(file)])


def load_protocol(case: BoundsCase) -> Protocol:
    """Load a case. Call it in a worker, because deleting the rules changes classes that other cases share."""
    model = load_arguments(case.arguments)
    if case.rules == "deleted":
        delete_rules(model)
    return model()


def measure(budget: Budget, case: BoundsCase) -> Row:
    """Run one case with an empty cache, and return its row."""
    labels = {"name": case.name, "kind": case.kind, "rules": case.rules, "time": budget, "shortest": case.shortest}
    with tempfile.TemporaryDirectory() as folder:
        case = saved_in(folder, case)
        if budget != "minimum":
            return labels | measure_command(case, budget, folder)
        [row] = run_forked(lambda: [measure_minimum(case, folder)])
        return labels | row


def measure_command(case: BoundsCase, budget: Budget, folder: str, seed: int = 0) -> Row:
    """Run `quorate check`."""
    options = [*([] if budget == "default" else ["--time", f"{budget:g}"]), "--format", "json", "--progress", "off"]
    module = "benchmarks.without_rules" if case.rules == "deleted" else "quorate.checker"
    command = [sys.executable, "-m", module, "check", *case.arguments, "--seed", str(seed), *options]
    process = run(command, Path(__file__).parents[1], {**os.environ, "QUORATE_CACHE_DIR": folder})
    return {"seconds": round(process.seconds, 2), "cpu": round(process.cpu, 2)} | parse_result(process)


def measure_minimum(case: BoundsCase, folder: str) -> Row:
    """Do the required runs in this process, up to the first violation."""
    started, cpu = time.monotonic(), sum(os.times()[:4])
    os.environ["QUORATE_CACHE_DIR"] = folder
    row: Row = {"verdict": "holds", "property": None, "length": None}
    for outcome in run_required(load_protocol(case), ends=lambda ended: own_violation(case, ended) is not None):
        if violation := own_violation(case, outcome):
            length = violation.length if violation.found else None
            row = {"verdict": "violated", "property": violation.name, "length": length, "run": outcome.run.purpose}
            row["parameters"] = dict(outcome.run.parameters)
    return {"seconds": round(time.monotonic() - started, 2), "cpu": round(sum(os.times()[:4]) - cpu, 2)} | row


def own_violation(case: BoundsCase, outcome: Outcome) -> Violation | None:
    """Return a run's violation, unless the same steps break the protocol that the case changes."""
    violation = outcome.result.violation if outcome.result is not None else None
    if case.original is None or (case.kind not in PLANTED_KINDS and case.original.__name__ not in UNSAFE_AS_PUBLISHED):
        return violation
    if violation and violation.found:
        original = System(case.original(**violation.trace.system.protocol.parameters))
        if PartialReplayer(original, violation.trace).follow(violation.trace):
            return None
    return violation


def run_required(
    protocol: Protocol, checked: tuple[str, ...] | None = None, ends: Callable[[Outcome], bool] = is_violation
) -> Sequence[Outcome]:
    """Do the runs that a default check requires, apart from long walks, in turn until one `ends` them."""
    program = compile_model(protocol)
    query = SearchQuery(program, protocol, checked, (), True, Options(), any_messages=True)
    check = AutomaticCheck(query, Bounds.of(program, protocol), 0, walks_far=False)
    return Scheduler(0).finish(Work(check.required(), check.perform, ends)).outcomes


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
    return row["kind"] in BUG_KINDS and row["verdict"] != "violated"


def markdown(table: list[Row]) -> str:
    """Render the summary and one table for each kind of case."""
    lines = [*summary(table)]
    for kind in (*KINDS, *HELD_KINDS):
        rows = sorted((row for row in table if row["kind"] == kind), key=lambda row: (row["name"], row["rules"]))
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
        "rules",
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
    for kind, rules in product(BUG_KINDS, RULES):
        if rows := [row for row in table if (row["kind"], row["rules"]) == (kind, rules)]:
            yield "| " + " | ".join(map(cell, (kind, rules, *summary_cells(rows)))) + " |"
    correct = [row for row in table if row["kind"] in ("control", "unchanged")]
    alarms = ", ".join(row["name"] for row in correct if is_false_alarm(row)) or "none"
    for rules in dict.fromkeys(row["rules"] for row in table):
        missed = ", ".join(row["name"] for row in table if is_miss(row) and row["rules"] == rules)
        yield from ("", f"Missed with the rules {rules}: {missed or 'none'}.")
    yield from ("", f"False alarms in {len(correct)} runs of correct models: {alarms}.")
    failed = ", ".join(row["name"] for row in table if row["verdict"] == "failed")
    yield from (["", f"Failed: {failed}."] if failed else [])


def summary_cells(rows: list[Row]) -> Iterator[object]:
    """Yield the summary cells for one kind of bug. Lengths and times are medians over the bugs found."""
    violated = [row for row in rows if row["verdict"] == "violated"]
    yield from (len(rows), len(violated))
    yield from (sum(row["seconds"] <= seconds for row in violated) for seconds in THRESHOLD_SECONDS)
    for column in ("length", "shortest", "seconds", "cpu"):
        values = [row[column] for row in violated if row[column] is not None]
        yield round(statistics.median(values), 2) if values else None


def load_rows(out: Path, budget: Budget) -> list[Row]:
    """Return the stored rows that have the same budget and did not fail."""
    file = out.with_suffix(".json")
    rows: list[Row] = json.loads(file.read_text()) if file.exists() else []
    return [row for row in rows if row["time"] == budget and "rules" in row and row["verdict"] != "failed"]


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
    budgets.add_argument("--minimum", action="store_true", help="do only the required runs, without long walks")
    parser.add_argument("--only", nargs="+", default=["*"], metavar="PATTERN", help="names to run, such as 'raft-*'")
    parser.add_argument("--kind", nargs="+", default=KINDS, choices=(*KINDS, *HELD_KINDS), help="kinds of case to run")
    parser.add_argument("--rules", nargs="+", default=RULES, choices=RULES, help="models to run each bug on")
    parser.add_argument("--retry-missed", action="store_true", help="run stored cases again if their bug was missed")
    parser.add_argument("--jobs", type=int, default=1, help="concurrent checks; each uses all cores")
    parser.add_argument("--out", type=Path, default=Path("bounds"), metavar="FILE", help="path without extension")
    args = parser.parse_args()
    budget = "minimum" if args.minimum else "default" if args.time is None else args.time
    wanted = [case for case in cases() if case.kind in args.kind]
    wanted += held_out_cases() if "held-out" in args.kind else ()
    if "respelled" in args.kind:
        wanted += [other for case in wanted if case.kind == "held-out" for other in respelled_cases(case)]
    kept = [case for case in wanted if any(fnmatchcase(case.name, pattern) for pattern in args.only)]
    chosen = {(case.name, case.rules): case for case in (*without_rules(kept), *kept) if case.rules in args.rules}
    table = [
        row
        for row in load_rows(args.out, budget)
        if not (args.retry_missed and (row["name"], row["rules"]) in chosen and is_miss(row))
    ]
    finished = {(row["name"], row["rules"]) for row in table}
    missing = [case for key, case in chosen.items() if key not in finished]
    for row in map_unordered(partial(measure, budget), missing, args.jobs):
        table.append(row)
        write(args.out, table)
        print(json.dumps(row), file=sys.stderr)
    args.out.with_suffix(".md").write_text(markdown(table))
    print(*summary(table), sep="\n")
    sys.exit(any(is_false_alarm(row) or row["verdict"] == "failed" for row in table))


if __name__ == "__main__":
    main()
