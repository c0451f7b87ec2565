"""Measure checks of real code: the speed of walks, and the time to each verdict.

    python -m benchmarks.external --speed ./raft-node --check ./etcd-node ./etcd-votes-twice --seeds 3

`--speed` walks for `--seconds` on all cores, at terms=5 entries=4 crashes=2. `--check` runs the default check once for
each seed, and `--guarantees` does so with every design rule waived. `--baseline` is a whole command, such as the
check of another version, that is timed after each `--check`. Times are wall-clock, so use an idle machine.
`benchmarks/etcd/build` builds the etcd nodes with bugs.

    python -m benchmarks.external --asyncio "tcp_register.py SavesLater" --walks "tcp_register.py Register" --seeds 5

These two take programs of `benchmarks/cases/asyncio_programs`, and count CPU time with that of the nodes. `--asyncio`
runs the plain `quorate check`. `--walks` takes straight and steered walks in turn, at the same bounds.

The search by rounds was tuned on `commits-old-terms`, which is figure 8 of the Raft paper, and the walks on most of the
asyncio programs. Neither is a blind test. Each branch of a steered walk needs a new process, so steered walks are the
faster kind only on a node that starts cheaply and whose states repeat.
"""

from __future__ import annotations

import argparse
import json
import resource
import shlex
import subprocess
import sys
import time
from collections.abc import Sequence

from quorate.checker import Limits, check_for, simulate, with_node
from quorate.checker.engines.external.straight import StraightWalker
from quorate.checker.engines.external.walker import Walker
from quorate.checker.strategies.external.bounds import bound_names, widen_for_straight_walks
from quorate.checker.strategies.external.check import STRAIGHT_LENGTH, WALK_LENGTH
from quorate.checker.strategies.external.jobs import Selection, Status, Walks
from quorate.models.black_box.register import Register
from quorate.models.raft.external import ExternalRaft

from .cases import CASES_FOLDER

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


def program_command(program: str) -> str:
    """Return the command of a program in `asyncio_programs`, given its file and arguments."""
    file, *arguments = shlex.split(program)
    return shlex.join([sys.executable, str(CASES_FOLDER / "asyncio_programs" / file), *arguments])


def measure_program(program: str, seed: int) -> str:
    """Return a table row with the outcome and the CPU time of a whole command."""
    model = "black_box.election" if "election" in program else "black_box.register"
    command = ["check", model, "--node", program_command(program), "--seed", str(seed), "--format=json"]
    before = cpu_seconds()
    done = subprocess.run([sys.executable, "-m", "quorate.checker", *command], capture_output=True, check=False)
    result = json.loads(done.stdout)
    found = ", ".join(f"{violation['property']} in {violation['length']} steps" for violation in result["violations"])
    return f"| `{program}` | {seed} | {result['verdict']} | {found} | {cpu_seconds() - before:.1f} |"


def measure_walks(program: str, steps: int, seed: int) -> str:
    """Return a table row with the steps per CPU second of both kinds of walk. Only straight ones let time pass."""
    protocol = with_node(Register, program_command(program))()
    wider, rates = widen_for_straight_walks(protocol, bound_names(protocol), has_clocks=True), []
    for sampler, length in ((StraightWalker, STRAIGHT_LENGTH), (Walker, WALK_LENGTH)):
        before = cpu_seconds()
        *_, status = Walks(wider, Selection(None, ()), Limits(), seed, length, steps=steps, sampler=sampler).run(0)
        assert isinstance(status, Status)
        rates.append(status.statistics.generated / (cpu_seconds() - before))
    return f"| `{program}` | {seed} | {rates[0]:,.0f} | {rates[1]:,.0f} | {rates[0] / rates[1]:.2f} |"


def main(arguments: Sequence[str] | None = None) -> None:
    """Print the tables in Markdown."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--speed", nargs="+", default=[], metavar="COMMAND")
    parser.add_argument("--check", nargs="+", default=[], metavar="COMMAND")
    parser.add_argument("--guarantees", nargs="+", default=[], metavar="COMMAND")
    parser.add_argument("--asyncio", nargs="+", default=[], metavar="PROGRAM")
    parser.add_argument("--walks", nargs="+", default=[], metavar="PROGRAM")
    parser.add_argument("--steps", type=int, default=2000, help="the steps of each kind for --walks")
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
    if given.asyncio:
        print("\n| program | seed | verdict | violations | CPU s |\n|---|---|---|---|---|")
    for program in given.asyncio:
        for seed in range(given.seeds):
            print(measure_program(program, seed), flush=True)
    if given.walks:
        print("\n| program | seed | straight steps per CPU second | steered | ratio |\n|---|---|---|---|---|")
    for program in given.walks:
        for seed in range(given.seeds):
            print(measure_walks(program, given.steps, seed), flush=True)


if __name__ == "__main__":
    main()
