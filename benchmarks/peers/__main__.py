"""Compare quorate with TLC, stateright and SPIN on identical state machines.

    python -m benchmarks.peers [--tlc JAR] [--specs FOLDER] [--runs N] [--threads 1 2] [--only NAME] [--quick] [--whole]
                               [--out FILE]

Run it from the repository root. Prints the table and writes FILE.json and FILE.md. Unavailable tools are listed as
missing. Exits with 1 if a run fails, a state count is wrong or a property is violated. benchmarks/README.md lists the
tools. TLC needs many minutes for the Paxos cases, nine managers and "Raft, middle", so it runs them only with --whole.

- Wall time runs from process start to verdict, and quorate runs with --no-cache. Its search time excludes start-up and
  compilation. CPU time includes helpers: both quorate and Java compile in the background.
- Memory is the peak of the largest process; SPIN uses two processes for two threads. Bytes/state covers quorate's
  fingerprint table, frontier and buffers.
- TLC also checks Raft's step invariants, as `[][...]_vars`. A handler in `Raft.tla` maps a server's record to a new
  record, as in the Python model. History is updated only from the server that took the step, since no other can add
  to it.
- The Promela model has one control location per process. Its monitor process and two derived counters add no states.
  SPIN searches depth-first on one thread, and breadth-first with state hashes on two (-DBFS_PAR).
- TLC's symmetry reduction is exact. stateright's sorts only part of the state, so it is not compared.
- "Raft, any messages" uses different reductions, so compare its wall times and not its counts or rates. Both tools use
  symmetry and cover every order, loss and repetition of messages. TLC stores each set of sent messages; in quorate a
  state covers those with fewer messages.
"""

from __future__ import annotations

import argparse
import json
import os
import platform
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path

from .cases import CASES, PeerCase
from .measure import PeerRow, SizePolicy, plan_rows, run_rows
from .quorate_cli import Quorate
from .spin import Spin
from .stateright import Stateright
from .table import Record, markdown, records
from .tlc import NO_SPECS, Tlc
from .tool import PeerTool


def parse_arguments() -> argparse.Namespace:
    """Parse the command line."""
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n")[0])
    parser.add_argument("--tlc", metavar="JAR", type=Path, help="tla2tools.jar")
    parser.add_argument("--specs", metavar="FOLDER", type=Path, help="has clones of the published specifications")
    parser.add_argument("--engine", default="native", help="quorate's engine; reference has one thread")
    parser.add_argument("--threads", type=int, nargs="+", default=[1, 2], metavar="N")
    parser.add_argument("--runs", type=int, default=1, metavar="N", help="report the median of N runs")
    parser.add_argument("--only", action="append", metavar="NAME", help="select a tool, or cases by name prefix")
    parser.add_argument("--quick", action="store_true", help="use tiny sizes, as a smoke test")
    parser.add_argument("--whole", action="store_true", help="include the runs that take many minutes")
    parser.add_argument("--build", metavar="FOLDER", type=Path, help="keep the builds here for reuse")
    parser.add_argument("--out", metavar="FILE", type=Path, help="path without extension")
    return parser.parse_args()


def create_tools(args: argparse.Namespace, build: Path) -> list[PeerTool]:
    """Create the tools, each with its own build folder."""
    folders = {name: build.resolve() / name for name in ("quorate", "tlc", "stateright", "spin")}
    for folder in folders.values():
        folder.mkdir(parents=True, exist_ok=True)
    return [
        Quorate(args.engine, folders["quorate"]),
        Tlc(args.tlc and args.tlc.resolve(), folders["tlc"], specs=args.specs and args.specs.resolve()),
        Stateright(folders["stateright"]),
        Spin(folders["spin"]),
    ]


def select(only: Sequence[str] | None, all_tools: Sequence[PeerTool]) -> tuple[list[PeerCase], list[PeerTool]]:
    """Return the cases and tools selected by `only`. Each list defaults to all.

    Raises: `SystemExit` if a name selects nothing.
    """
    names = only or []
    for name in names:
        if not any(tool.name == name for tool in all_tools) and not any(case.name.startswith(name) for case in CASES):
            raise SystemExit(f"--only {name} selects nothing. The cases are: {'; '.join(case.name for case in CASES)}")
    some_tools = [tool for tool in all_tools if tool.name in names]
    some_cases = [case for case in CASES if any(case.name.startswith(name) for name in names)]
    return some_cases or list(CASES), some_tools or list(all_tools)


def skip_published(table: Sequence[PeerRow]) -> None:
    """Skip the published cases for every tool, since there is nothing to compare with."""
    for row in table:
        if row.case.original is not None:
            row.missing = NO_SPECS


def measure(args: argparse.Namespace, build: Path) -> list[PeerRow]:
    """Run the selected benchmarks and return the rows."""
    cases, tools = select(args.only, create_tools(args, build))
    table = list(plan_rows(cases, tools, args.threads, SizePolicy(args.quick, args.whole)))
    if args.specs is None and any(tool.name == "tlc" for tool in tools):
        skip_published(table)
    run_rows(table, args.runs, lambda line: print(line, file=sys.stderr, flush=True))
    return table


def describe_machine() -> Record:
    """Describe this machine."""
    return {"machine": platform.machine(), "cores": os.cpu_count(), "python": platform.python_version()}


def write(out: Path, found: Sequence[Record], runs: int) -> None:
    """Write the table as JSON and Markdown."""
    text = json.dumps(describe_machine() | {"runs": runs, "rows": found}, indent=2)
    out.with_suffix(".json").write_text(text + "\n", encoding="utf-8")
    out.with_suffix(".md").write_text(markdown(found), encoding="utf-8")


def main() -> int:
    """Run the benchmarks, then print and save the table."""
    args = parse_arguments()
    with tempfile.TemporaryDirectory() as temporary:
        table = measure(args, args.build or Path(temporary))
    entries = records(table)
    print(markdown(entries), end="")
    if args.out:
        write(args.out, entries, args.runs)
    return int(any(row.differs or row.failed for row in table))


if __name__ == "__main__":
    sys.exit(main())
