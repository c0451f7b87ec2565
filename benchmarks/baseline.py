"""Compare this checkout's speed with that of another one.

    python -m benchmarks.baseline OTHER [--only NAME] [--all] [--defaults] [--twins] [--command ARGUMENTS] [--runs N]

OTHER is a checkout with a `.venv`, or a `quorate` executable. Each case runs on both in turn, first with an empty cache
(cold) and then, if it has warm measures, again with that cache. Every gain is the median over the pairs, and is above 1
if this checkout is better. Exits with 1 if two exhaustive searches at fixed bounds differ in their state counts.

The case `four-terms` compares two threads with one in this checkout. Measures of wall time need an idle machine.
`--twins` also counts builds, and the moves that machine code leaves to CPython. Two versions may cover different bounds
in a default check, so read what each run covered beside its gain. Do not tune on `TWINS_SET_ASIDE`.
"""

from __future__ import annotations

import argparse
import json
import os
import shlex
import statistics
import sys
import tempfile
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, NamedTuple

from .cases import CASES_FOLDER
from .peers.process import MeasuredProcess, last_line, run


class Run(NamedTuple):
    """A finished command and its JSON result."""

    process: MeasuredProcess
    result: dict[str, Any]
    builds: int
    """The number of times that code has been generated for its cache."""
    python_moves: int
    """The number of moves that machine code left to CPython, if the case measures that."""


class Series(NamedTuple):
    """The first and the last run of a command with one cache."""

    cold: Run
    warm: Run


COSTS: dict[str, Callable[[Series], float]] = {
    "cold CPU s": lambda runs: runs.cold.process.cpu,
    "cold wall s": lambda runs: runs.cold.process.seconds,
    "builds": lambda runs: runs.cold.builds,
    "moves in CPython": lambda runs: runs.cold.python_moves,
    "warm CPU s": lambda runs: runs.warm.process.cpu,
    "warm wall s": lambda runs: runs.warm.process.seconds,
    "search s": lambda runs: runs.warm.result["elapsed_seconds"],
    "peak MiB": lambda runs: runs.warm.process.memory / 2**20,
    "bytes per state": lambda runs: (
        sum(runs.warm.result["memory_bytes"].values()) / runs.warm.result["distinct_states"]
    ),
}
BENEFITS: dict[str, Callable[[Series], float]] = {
    "steps": lambda runs: runs.cold.result["coverage"]["walked"]["steps"],
    "steps per CPU s": lambda runs: runs.cold.result["generated_states"] / runs.cold.process.cpu,
    "states per CPU s": lambda runs: runs.cold.result["distinct_states"] / runs.cold.process.cpu,
}


@dataclass(frozen=True)
class Case:
    """A command line, or the name of a script in this folder, and the measures to compare."""

    name: str
    command: str
    measures: tuple[str, ...] = ("cold CPU s", "cold wall s")
    warm_runs: int = 0
    """The runs after the cold one. Several let short runs complete the optimised code."""
    pairs: int = 1
    """The factor on `--runs`, for a case that is short and therefore noisy."""
    against: str = ""
    """If set, the baseline is this command in this checkout."""
    model: Path | None = None
    """The file whose path follows the command, if any."""


SEARCH = ("search s", "warm CPU s", "cold CPU s", "bytes per state")
ONE_SEARCH = "--exactly --any-messages"
RAFT = "check raft -p entries=2 -p requests=2 -p crashes=1"
FOUR_TERMS = f"{RAFT} -p terms=4 {ONE_SEARCH} --symmetry --threads"

CASES = (
    Case("three-terms", f"{RAFT} -p terms=3 {ONE_SEARCH} --symmetry --threads 1", SEARCH, warm_runs=4),
    Case("five-servers", f"check raft -p servers=5 {ONE_SEARCH} --symmetry --threads 1", SEARCH, warm_runs=3),
    # With an empty cache, a single thread would have an idle core for the optimiser.
    Case("four-terms", f"{FOUR_TERMS} 2", ("search s", "cold wall s", "peak MiB"), 1, against=f"{FOUR_TERMS} 1"),
    Case("bounded-raft", f"{RAFT} -p messages=2 --exactly --threads 1", SEARCH, warm_runs=4),
    Case("bounded-zab", "check zab --size medium --exactly --symmetry --threads 1", SEARCH, warm_runs=3),
    Case("warm", "check raft --exactly", ("warm CPU s", "warm wall s", "cold CPU s"), warm_runs=1, pairs=3),
    Case("paxos", f"check paxos -p ballots=3 {ONE_SEARCH} --symmetry", ("cold CPU s",)),
    Case("multi-paxos", f"check multi_paxos -p slots=2 -p values=2 {ONE_SEARCH} --symmetry", ("cold CPU s",)),
    Case("viewstamped", f"check viewstamped -p views=2 {ONE_SEARCH} --symmetry", ("cold CPU s",)),
    Case("abd", f"check abd -p operations=2 {ONE_SEARCH} --symmetry", ("cold CPU s",)),
    Case("default-raft", "check raft", ("cold CPU s", "cold wall s", "steps")),
    Case("default-zab", "check zab", ("cold CPU s", "cold wall s", "steps")),
)

MORE_CASES = (
    Case(
        "simulate",
        "simulate raft -p servers=4 -p terms=4 -p entries=3 -p requests=3 -p messages=6 --exactly --walks 5000",
        ("steps per CPU s",),
    ),
    Case(
        "seven-servers",
        f"check raft -p servers=7 -p terms=1 {ONE_SEARCH} --symmetry --time-limit 120",
        ("states per CPU s", "cold CPU s"),
    ),
    Case(
        "membership",
        f"check raft.membership -p servers=3 -p terms=2 {ONE_SEARCH} --symmetry --time-limit 120",
        ("cold CPU s",),
    ),
    Case("reads", f"check raft.reads -p servers=4 {ONE_SEARCH} --symmetry --time-limit 120", ("cold CPU s",)),
    Case("default-tendermint", "check tendermint", ("cold CPU s", "cold wall s", "steps")),
    Case("default-fast-paxos", "check fast_paxos", ("cold CPU s", "cold wall s", "steps")),
    Case("cold-small", "check raft -p messages=2 --exactly"),
)
"""The cases that run only on request."""

STANDALONE = CASES_FOLDER / "standalone"
COUNTED_MOVES = Path(__file__).absolute().with_name("counted_moves.py")


def twin_case(bug: str) -> Case:
    """Return the default check of the corrected twin of a public bug, which is written as a user would write it."""
    measures = "cold CPU s", "builds", "moves in CPython", "steps"
    return Case(f"{bug}_fixed", "check", measures, model=STANDALONE / f"{bug}_fixed.py")


TUNING_TWINS = (
    twin_case("early_checkpoint"),
    twin_case("causal_reverse"),
    twin_case("version_reused"),
    twin_case("casper_surround_vote"),
    twin_case("diem_skipped_rounds"),
    twin_case("jolteon_any_two_chain"),
    twin_case("streamlet_two_epochs"),
)
TWINS_SET_ASIDE = (
    twin_case("slot_has_two_owners"),
    twin_case("fetch_outlives_invalidation"),
    twin_case("retry_taken_for_duplicate"),
)
"""Do not profile or tune on these: they show what a change does for a new model."""


def default_checks(other: Path) -> list[Case]:
    """Return a case for each bundled protocol of the other checkout."""
    listing = run([str(other), "-P", "-m", "quorate.checker", "list", "--format", "json"], Path.cwd(), os.environ)
    return [Case(model["name"], f"check {model['name']}", ("cold CPU s",)) for model in json.loads(listing.output)]


def run_case(python: Path, case: Case) -> Series:
    """Run a case in an empty folder. Raises: `SystemExit` if it gives no result."""
    arguments = shlex.split(case.command)
    if case.model is not None:
        arguments.append(str(case.model))
    runs = []
    with tempfile.TemporaryDirectory() as folder:
        moves = Path(folder, "moves")
        moves.touch()
        program = ["-m", "quorate.checker"]
        if "moves in CPython" in case.measures:
            program = ["-P", str(COUNTED_MOVES), str(moves)]
        command = [str(python), *program, *arguments, "--format", "json", "--progress", "off"]
        environment = {**os.environ, "QUORATE_CACHE_DIR": f"{folder}/cache"}
        for _ in range(1 + case.warm_runs):
            process = run(command, Path(folder), environment)
            if process.status not in (0, 1, 3) or not process.output:
                raise SystemExit(f"{' '.join(command)} failed: {last_line(process.errors)}")
            builds = len(list(Path(folder, "cache").rglob("*-source.native")))
            runs.append(Run(process, json.loads(process.output), builds, moves.stat().st_size))
    return Series(runs[0], runs[-1])


def run_pair(case: Case, other: Path) -> tuple[Series, Series]:
    """Run a case in this checkout, and then its baseline."""
    ours = Path(sys.executable)
    baseline = (ours, replace(case, command=case.against)) if case.against else (other, _for_build(other, case))
    return run_case(ours, case), run_case(*baseline)


def _for_build(python: Path, case: Case) -> Case:
    """Return the same case for another build. Before 0.9.0, `-p` alone asked for one search."""
    usage = run([str(python), "-P", "-m", "quorate.checker", "check", "--help"], Path.cwd(), os.environ).output
    return case if "--any-messages" in usage else replace(case, command=case.command.replace(ONE_SEARCH, ""))


def describe(runs: Series) -> str:
    """Summarise what a run covered, since a faster run may have covered less."""
    result = runs.warm.result
    network = "any messages" if result.get("any_messages") else "bounded messages"
    parts = [result["verdict"], f"{result['distinct_states']:,} states", result["engine"], network]
    if result["coverage"]:
        parts += [" ".join(f"{name}={value}" for name, value in result["parameters"].items())]
    return ", ".join([*parts, f"threads {result['threads']}"])


def rows(case: Case, pairs: Sequence[tuple[Series, Series]]) -> Iterator[str]:
    """Yield a table row for each measure of a case. A pair holds this checkout's runs and the baseline's."""
    for number, name in enumerate(case.measures):
        measure = (COSTS | BENEFITS)[name]
        values = [(measure(ours), measure(theirs)) for ours, theirs in pairs]
        fractions = [(b, a) if name in COSTS else (a, b) for a, b in values]
        gain = f"{statistics.median(a / b for a, b in fractions):.2f}" if all(b for _, b in fractions) else ""
        medians = [_format(statistics.median(column)) for column in zip(*values, strict=True)]
        covered = ["", ""] if number else map(describe, pairs[0])
        yield f"| {' | '.join([case.name, name, *medians, gain, *covered])} |"


def _format(value: float) -> str:
    is_whole = value >= 100 or isinstance(value, int)
    return f"{value:,.{0 if is_whole else 2}f}"


def counts_differ(pairs: Sequence[tuple[Series, Series]]) -> bool:
    """Return whether the exhaustive searches of a case with fixed bounds disagree on the number of states."""
    results = [run.result for pair in pairs for runs in pair for run in runs]
    return (
        len({result["distinct_states"] for result in results if result.get("exhaustive") and not result["coverage"]})
        > 1
    )


def main() -> int:
    """Print the table."""
    twins = (*TUNING_TWINS, *TWINS_SET_ASIDE)
    known = (*CASES, *MORE_CASES, *twins)
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n")[0])
    parser.add_argument("other", metavar="OTHER", type=Path, help="a checkout with a .venv, or a quorate executable")
    parser.add_argument("--only", action="append", choices=[case.name for case in known], help="select a case")
    parser.add_argument("--all", action="store_true", help="add simulation and Raft's extensions")
    parser.add_argument("--defaults", action="store_true", help="run the default check of each protocol that both have")
    parser.add_argument("--twins", action="store_true", help="run the default check of ten models like those of users")
    parser.add_argument("--command", metavar="ARGUMENTS", help="measure only this command; give files by full path")
    parser.add_argument("--runs", type=int, default=1, metavar="N", help="report the median of N pairs")
    args = parser.parse_args()
    other = (args.other / ".venv" / "bin" if args.other.is_dir() else args.other.parent).absolute() / "python"
    if not other.is_file():
        parser.error(f"{other} does not exist; in that checkout, run: python3 -m venv .venv && .venv/bin/pip install .")
    print("| case | measure | here | baseline | gain | result here | result of baseline |", f"|{'---|' * 7}", sep="\n")
    differing = []
    chosen: Sequence[Case] = CASES
    if args.command:
        chosen = [Case("command", args.command, ("cold wall s", "warm wall s", "warm CPU s", "peak MiB"), warm_runs=1)]
    elif args.only:
        chosen = [case for case in known if case.name in args.only]
    elif args.twins:
        chosen = twins
    elif args.all:
        chosen = (*CASES, *MORE_CASES)
    for case in default_checks(other) if args.defaults else chosen:
        pairs = [run_pair(case, other) for _ in range(args.runs * case.pairs)]
        print(*rows(case, pairs), sep="\n", flush=True)
        differing += [case.name] * counts_differ(pairs)
    if differing:
        print(f"the state counts differ in: {', '.join(differing)}", file=sys.stderr)
    return int(bool(differing))


if __name__ == "__main__":
    sys.exit(main())
