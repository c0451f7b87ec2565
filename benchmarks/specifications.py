"""Compare checks against a specification with their equivalents by hand, and the monitor with the list of operations.

    python -m benchmarks.specifications [--runs N] [--only NAME]
    python -m benchmarks.specifications --monitor

Each pair runs as whole commands on one thread: first with an empty cache, and then again. Exits with 1 if the two sides
differ in their verdicts or their counts of states.

By hand, a step invariant takes the place of a refinement, and `RecordedClient` that of an object. `--monitor` counts
the states for two clients, with symmetry and `operations=4`. The monitor covers any number of operations only if the
protocol has no counter that grows with them, so a check uses it only then.
"""

from __future__ import annotations

import argparse
import json
import os
import resource
import statistics
import subprocess
import sys
import tempfile
from typing import NamedTuple

from quorate.checker import check
from quorate.invariants.monitoring import MONITOR, with_monitor
from quorate.models.language import Protocol

from .cases import CASES_FOLDER
from .cases.specified import job_queue, on_call, register, swaps

FOLDER = CASES_FOLDER / "specified"


class Pair(NamedTuple):
    """Two models with the same states, and the options for both."""

    specified: str
    by_hand: str
    options: str


PAIRS = {
    "register": Pair(f"{FOLDER}/register.py:General", f"{FOLDER}/register.py:Bundled", "--symmetry -p operations=4"),
    "raft": Pair(
        "refinements.raft", f"{FOLDER}/by_hand.py:RaftByHand", "--symmetry --size small --property is_one_log"
    ),
    "paxos": Pair("refinements.paxos_sets", f"{FOLDER}/by_hand.py:SetsByHand", "-p ballots=3 --property is_voting"),
    "two-phase": Pair(
        "refinements.two_phase_commit",
        f"{FOLDER}/by_hand.py:TwoPhaseByHand",
        "-p managers=8 --property commits_atomically",
    ),
}

MONITORED = (register.Bundled, swaps.Swaps, on_call.ValidatesReads, job_queue.JobQueue)


class Measurement(NamedTuple):
    """The states of a search, and the CPU seconds of its command with an empty cache and with a full one."""

    states: int
    cold: float
    warm: float


def run_check(model: str, options: str, cache: str) -> tuple[int, float]:
    """Run a check that must hold, and return its distinct states and the CPU seconds."""
    command = [sys.executable, "-m", "quorate.checker", "check", model, "--exactly", "--threads", "1", "--format=json"]
    environment = os.environ | {"QUORATE_CACHE_DIR": cache}
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    process = subprocess.run([*command, *options.split()], env=environment, capture_output=True, text=True, check=False)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    if process.returncode:
        raise SystemExit(f"{model} exits with {process.returncode}: {process.stderr}")
    seconds = after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime
    return json.loads(process.stdout)["distinct_states"], seconds


def measure(model: str, options: str) -> Measurement:
    """Check a model twice with one new cache."""
    with tempfile.TemporaryDirectory() as cache:
        states, cold = run_check(model, options, cache)
        _, warm = run_check(model, options, cache)
    return Measurement(states, cold, warm)


def compare(name: str, runs: int) -> str:
    """Measure a pair, and return its row."""
    pair = PAIRS[name]
    results = [(measure(pair.specified, pair.options), measure(pair.by_hand, pair.options)) for _ in range(runs)]
    states = {side.states for result in results for side in result}
    if len(states) > 1:
        raise SystemExit(f"{name}: the counts of states differ: {sorted(states)}")
    seconds = statistics.median(by_hand.cold for _, by_hand in results)
    cold = statistics.median(specified.cold / by_hand.cold for specified, by_hand in results)
    warm = statistics.median(specified.warm / by_hand.warm for specified, by_hand in results)
    return f"| {name} | {states.pop():,} | {seconds:.1f} | {cold:.2f} | {warm:.2f} |"


def compare_monitor(model: type[Protocol]) -> str:
    """Return a row with the states of both methods, for two clients and `operations=4`."""
    listed = check(model(clients=2, operations=4), properties=["linearizable"], symmetry=True, exactly=True)
    monitored = check(with_monitor(model)(clients=2, operations=4), properties=[MONITOR], symmetry=True, exactly=True)
    covered = "up to a counter of the model" if "operations" in monitored.cut else "any number"
    return f"| {model.__name__} | {listed.distinct_states:,} | {monitored.distinct_states:,} | {covered} |"


def main() -> None:
    """Measure, and print a table."""
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n")[0])
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--only", choices=PAIRS, help="default: all")
    parser.add_argument("--monitor", action="store_true", help="count the states of the monitor instead")
    options = parser.parse_args()
    if options.monitor:
        print("| model | states with the list | with the monitor | operations of the monitor |\n|---|--:|--:|---|")
        for model in MONITORED:
            print(compare_monitor(model), flush=True)
        return
    print("| model | states | CPU s by hand | ratio, empty cache | ratio, full cache |\n|---|--:|--:|--:|--:|")
    for name in [options.only] if options.only else PAIRS:
        print(compare(name, options.runs), flush=True)


if __name__ == "__main__":
    main()
