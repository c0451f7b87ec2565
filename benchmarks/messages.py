"""Compare the cost of an unbounded network with that of increasing message bounds.

    python -m benchmarks.messages --seconds 60 --out messages

Writes `messages.json` and `messages.md`. Each row is one check of all properties, with symmetry, in a fresh process
without a compilation cache, timed from the first import to the verdict. On an unbounded network, states that differ
only in their messages count once.

`--only zab.election` compares the first level of the network with the protocol's `Fifo`, at medium size. They have
10,518 and 3,232,081 states.
"""

from __future__ import annotations

import argparse
import json
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

Row = dict[str, Any]

COLUMNS = ("protocol", "parameters", "messages", "verdict", "states", "seconds", "CPU s", "memory MiB")


class NetworkCase(NamedTuple):
    """A protocol with its parameters, the message bounds to compare (0 for none), and the steps to disable."""

    protocol: str
    parameters: dict[str, int]
    messages: tuple[int, ...] = ()
    without: tuple[str, ...] = ()


CASES = (
    NetworkCase("raft", {}, (2, 3, 4)),
    NetworkCase("raft", {"terms": 3, "entries": 2, "requests": 2, "crashes": 1}, (2, 3)),
    NetworkCase("raft", {"servers": 5}),
    NetworkCase("viewstamped", {}, (14,)),
    NetworkCase("multi_paxos", {"slots": 2, "values": 2, "crashes": 1}, (7, 9)),
    NetworkCase("abd", {}, (4, 6)),
    NetworkCase("zab.election", {"servers": 3, "epochs": 0}, (0,)),
    NetworkCase("paxos", {"acceptors": 5, "ballots": 3}, without=("learners.on_accepted",)),
)


def measure(case: NetworkCase, messages: int | None, seconds: float) -> Row:
    """Run one check with the given message bound, or on an unbounded network for None."""
    started = time.perf_counter()
    import resource

    from quorate.checker import Limits, check
    from quorate.checker.loading.model import load

    bounds = {"messages": messages} if messages else {}
    model = load(case.protocol).model(**case.parameters, **bounds)
    options: dict[str, Any] = {
        "any_messages": messages is None,
        "symmetry": True,
        "cached": False,
        "without": case.without,
    }
    result = check(model, limits=Limits(seconds=seconds), exactly=True, **options)
    usage = resource.getrusage(resource.RUSAGE_SELF)
    return {
        "protocol": case.protocol,
        "parameters": " ".join(_describe(case)) or "defaults",
        "messages": "any" if result.any_messages else messages or "as declared",
        "verdict": result.verdict.value if result.exhaustive else f"unfinished after {seconds:g} s",
        "states": result.distinct_states,
        "seconds": round(time.perf_counter() - started, 1),
        "CPU s": round(usage.ru_utime + usage.ru_stime, 1),
        "memory MiB": usage.ru_maxrss // 1024,
    }


def _describe(case: NetworkCase) -> Iterator[str]:
    yield from (f"{name}={value}" for name, value in case.parameters.items())
    yield from (f"without {name}" for name in case.without)


def _measure_in_subprocess(case: NetworkCase, messages: int | None, seconds: float) -> Row:
    args = json.dumps([case, messages, seconds])
    done = subprocess.run([sys.executable, "-m", __spec__.name, "--row", args], stdout=subprocess.PIPE, check=True)
    row: Row = json.loads(done.stdout)
    return row


def _table(rows: list[Row]) -> str:
    lines = ["| " + " | ".join(COLUMNS) + " |", "|---" * len(COLUMNS) + "|"]
    for row in rows:
        cells = (f"{row[name]:,}" if isinstance(row[name], int) else str(row[name]) for name in COLUMNS)
        lines.append("| " + " | ".join(cells) + " |")
    return "\n".join(lines) + "\n"


def main() -> None:
    """Measure, and write the tables."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=float, default=60.0, help="time limit of each run")
    parser.add_argument("--only", default="", help="select protocols by name prefix")
    parser.add_argument("--out", type=Path, default=Path("messages"))
    parser.add_argument("--row", help=argparse.SUPPRESS)
    args = parser.parse_args()
    if args.row:
        case, *options = json.loads(args.row)
        print(json.dumps(measure(NetworkCase(*case), *options)))
        return
    rows: list[Row] = []
    for case in CASES:
        for messages in (None, *case.messages) if case.protocol.startswith(args.only) else ():
            rows.append(_measure_in_subprocess(case, messages, args.seconds))
            print(json.dumps(rows[-1]), file=sys.stderr, flush=True)
    args.out.with_suffix(".json").write_text(json.dumps(rows, indent=1) + "\n")
    args.out.with_suffix(".md").write_text(_table(rows))


if __name__ == "__main__":
    main()
