"""Measure checks of real Raft code: the speed of walks, and the time to each verdict.

    python -m benchmarks.external --speed ./raft-node --check ./etcd-node ./etcd-votes-twice --seeds 3

`--speed` walks for `--seconds` on all cores, at terms=5 entries=4 crashes=2. `--check` runs the default check once for
each seed, and `--guarantees` does so with every design rule waived. `--baseline` is a whole command, such as the
check of another version, that is timed after each `--check`. Times are wall-clock, so use an idle machine.
`benchmarks/etcd/build` builds the etcd nodes with bugs.
"""

from __future__ import annotations

import argparse
import resource
import shlex
import subprocess
import sys
import time
from collections.abc import Sequence

from quorate.checker import Limits, check_for, simulate, with_node
from quorate.models.raft.external import ExternalRaft

BOUNDS = {"terms": 5, "entries": 4, "crashes": 2}


def cpu_seconds() -> float:
    """Return the CPU time of this process and its finished workers. On Linux it includes their nodes."""
    return sum(sum(resource.getrusage(who)[:2]) for who in (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN))


def measure_speed(command: str, seconds: float) -> str:
    """Return a table row with the rate of walks."""
    before = cpu_seconds()
    result = simulate(with_node(ExternalRaft, command)(**BOUNDS), walks=sys.maxsize, limits=Limits(seconds=seconds))
    steps, cpu = result.generated_states, cpu_seconds() - before
    return f"| `{command}` | {steps:,} | {steps / result.elapsed_seconds:,.0f} | {steps / cpu:,.0f} |"


def measure_check(command: str, seed: int, waive_rules: bool = False) -> str:
    """Return a table row with the outcome of the default check."""
    result = check_for(with_node(ExternalRaft, command)(), seed=seed, waive_rules=waive_rules)
    found = ", ".join(f"{violation.name} in {violation.length} steps" for violation in result.violations)
    return f"| `{command}` | {seed} | {result.verdict.value} | {found} | {result.elapsed_seconds:.1f} |"


def measure_baseline(command: str, seed: int) -> str:
    """Return a table row with the time of a whole command."""
    started = time.monotonic()
    done = subprocess.run([*shlex.split(command), "--seed", str(seed)], capture_output=True, check=False)
    return f"| `{command}` | {seed} | exit {done.returncode} | | {time.monotonic() - started:.1f} |"


def main(arguments: Sequence[str] | None = None) -> None:
    """Print the tables in Markdown."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--speed", nargs="+", default=[], metavar="COMMAND")
    parser.add_argument("--check", nargs="+", default=[], metavar="COMMAND")
    parser.add_argument("--guarantees", nargs="+", default=[], metavar="COMMAND")
    parser.add_argument("--baseline", metavar="COMMAND")
    parser.add_argument("--seconds", type=float, default=30)
    parser.add_argument("--seeds", type=int, default=1)
    given = parser.parse_args(arguments)
    if given.speed:
        print("| node | steps | steps/s | steps per CPU second |\n|---|---|---|---|")
    for command in given.speed:
        print(measure_speed(command, given.seconds), flush=True)
    if given.check or given.guarantees:
        print("\n| node | seed | verdict | violations | seconds |\n|---|---|---|---|---|")
    for command in given.check:
        for seed in range(given.seeds):
            print(measure_check(command, seed), flush=True)
            if given.baseline:
                print(measure_baseline(given.baseline, seed), flush=True)
    for command in given.guarantees:
        for seed in range(given.seeds):
            print(measure_check(command, seed, waive_rules=True), flush=True)


if __name__ == "__main__":
    main()
