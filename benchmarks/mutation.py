"""Measure how many bugs the default check misses, among edits that nobody tuned it for.

    python -m benchmarks.mutation --out mutation --case synod --case raft --edits 10

Each edit of `quorate mutate` gets a default check, without the design rules. If it survives and adds behaviour, it gets
a search that is ten times as long. A violation found then is a miss. Rows are appended to `mutation.jsonl`, and a later
run skips the edits that it holds.
"""

from __future__ import annotations

import argparse
import json
import time
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import cache, partial
from itertools import zip_longest
from pathlib import Path
from random import Random
from typing import Any

from quorate.checker.frontend import compile_model
from quorate.checker.pipeline.execute import run_check
from quorate.checker.pipeline.requests.request import CheckRequest
from quorate.checker.runtime.pool import run_forked
from quorate.checker.strategies.bounds import adjust
from quorate.checker.strategies.bounds.facts import Bounds
from quorate.checker.workflows.mutation.behaviour import BehaviourSample
from quorate.checker.workflows.mutation.edits import Edit, list_edits
from quorate.checker.workflows.mutation.result import Fate
from quorate.checker.workflows.mutation.trial import Trial, judge, try_edit
from quorate.models.language import Protocol
from quorate.models.paxos import Paxos
from quorate.models.raft import Raft
from quorate.models.zab import Zab

from .cases.unproved import commit, fencing, register, synod, terms

Row = dict[str, Any]

CASES: dict[str, type[Protocol]] = {
    "commit": commit.Commit,
    "fencing": fencing.Fencing,
    "register": register.Register,
    "synod": synod.Synod,
    "terms": terms.Terms,
    "paxos": Paxos,
    "raft": Raft,
    "zab": Zab,
}

LONGER = 10
"""The duration of the second search, as a multiple of the default check's."""

REQUEST = CheckRequest(waive_rules=True, is_brief=True)


def shuffled_edits(model: type[Protocol], seed: int = 0) -> list[Edit]:
    """Return the edits that need a check, in a fixed random order, so that the first few are a fair sample."""
    edits = [edit for edit in list_edits(compile_model(model())) if not edit.lacks_fault]
    Random(seed).shuffle(edits)
    return edits


@cache
def check_original(name: str) -> tuple[Trial, BehaviourSample]:
    """Return the facts against which the edits of a protocol are judged."""
    protocol = CASES[name]()
    result = run_check(protocol, REQUEST)
    if not result:
        raise SystemExit(f"{name} does not hold: {result.reason}")
    wider = adjust.widen(Bounds.of(compile_model(protocol), protocol))
    return Trial.of(result), BehaviourSample(protocol, wider)


def measure(name: str, edit: Edit, original: Trial, sample: BehaviourSample) -> Iterator[Row]:
    """Yield the fate of an edit. This changes the loaded model, so it needs a process of its own."""
    protocol, started = CASES[name](), time.monotonic()
    trial = try_edit(protocol, edit, REQUEST, sample)
    seconds = time.monotonic() - started
    if trial is None:
        yield {"fate": "invalid"}
        return
    fate = judge(edit, trial, original).fate
    row: Row = {"fate": fate.value, "seconds": round(seconds, 1)}
    if fate is Fate.ADDS_BEHAVIOUR:
        longer = run_check(protocol, replace(REQUEST, seconds=LONGER * seconds, seed=1))
        row["longer"] = longer.verdict.value
        if longer.violations:
            row["missed"] = longer.violations[0].name
            row["bounds"] = dict(longer.parameters)
    yield row


def describe(edit: Edit) -> str:
    """Return the text that identifies an edit in the output."""
    return f"{Path(edit.place.file).name}:{edit.place.line}:{edit.place.column} {edit.description}"


def format_table(rows: Sequence[Row]) -> str:
    """Return the counts for each protocol as Markdown."""
    lines = ["| protocol | edits | caught | survive | add behaviour | missed |", "|---|--:|--:|--:|--:|--:|"]
    survivors = {Fate.ADDS_BEHAVIOUR.value, Fate.STOPS_PROGRESS.value, Fate.CHANGES_NOTHING.value}
    for name in CASES:
        own = [row for row in rows if row["case"] == name and row["fate"] != "invalid"]
        fates = [row["fate"] for row in own]
        counts = [
            len(own),
            fates.count(Fate.CAUGHT.value),
            sum(fate in survivors for fate in fates),
            fates.count(Fate.ADDS_BEHAVIOUR.value),
            sum("missed" in row for row in own),
        ]
        if own:
            lines.append(f"| `{name}` | {' | '.join(map(str, counts))} |")
    return "\n".join(lines)


def main() -> None:
    """Measure the edits that the output lacks, taking the protocols in turn, and print the table."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--case", action="append", choices=CASES, help="default: all")
    parser.add_argument("--edits", type=int, help="the size of the sample of each protocol; default: all")
    parser.add_argument("--out", type=Path, required=True, help="the file name, without its suffix")
    arguments = parser.parse_args()
    path = arguments.out.with_suffix(".jsonl")
    path.touch()
    rows = [json.loads(line) for line in path.read_text().splitlines()]
    done = {(row["case"], row["edit"]) for row in rows}
    names = arguments.case or list(CASES)
    for turn in zip_longest(*(shuffled_edits(CASES[name])[: arguments.edits] for name in names)):
        for name, edit in zip(names, turn, strict=True):
            if edit is None or (name, describe(edit)) in done:
                continue
            (found,) = run_forked(partial(measure, name, edit, *check_original(name)))
            rows.append({"case": name, "edit": describe(edit), **found})
            with path.open("a") as file:
                print(json.dumps(rows[-1]), file=file)
    print(format_table(rows))


if __name__ == "__main__":
    main()
