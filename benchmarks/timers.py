"""Time the checks of models with timers, each with an empty cache.

    python -m benchmarks.timers

Prints the steps of each bug, the states of each correct design, and the cost of durations in Raft. Exits with 1 if a
verdict or a count differs from the recorded one.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
import time

from .cases import CASES_FOLDER

MODELS = CASES_FOLDER / "timed"
LOCK_BUGS = "quorate.models.mutants.lease_lock"

BUGS = {
    "leader_lease.py:FromReply": 10,
    "leader_lease.py:FromReply -p lease=5": 10,
    "leader_lease.py:Forgets": 10,
    "leader_lease.py:Resumes": 12,
    "leader_lease.py:FaultyClock": 11,
    "leader_lease.py:LeaderLease -p drift=12": 10,
    "lease_lock -p validity=101": 11,
    "lease_lock -p validity=100": 11,
    f"lease_lock --with {LOCK_BUGS}:RestartsAtOnce": 11,
    f"{LOCK_BUGS}:ClockJumps": 12,
    f"lease_lock --with {LOCK_BUGS}:PausesAfterCheck": 14,
    "watchdog.py": 7,
    "watchdog.py -p watchdog=16": 7,
}
"""The arguments of `quorate check` for each bug, and the steps of its counterexample."""

UNTIMED, TIMED = (f"raft.{name} -p servers=3 --no-recovery" for name in ("lease", "timed_lease"))
DESIGNS = {
    "leader_lease.py:LeaderLease -p terms=2": 196,
    "leader_lease.py:FromReply -p lease=4": 256,
    "leader_lease.py:LeaderLease -p crashes=1": 625,
    "leader_lease.py:Transfers -p terms=2": 2_461,
    "leader_lease.py:LeaderLease -p drift=11": 196,
    "leader_lease.py:LeaderLease -p drift=0 -p lease=10": 298,
    "leader_lease.py:LeaderLease -p terms=3 -p rounds=2 -p crashes=1": 5_379,
    "lease_lock -p crashes=0": 274,
    "lease_lock -p crashes=1": 997,
    "watchdog.py -p watchdog=15": 460,
    UNTIMED: 7_775,
    TIMED: 39_702,
}
"""The same for each correct design, with its states."""


def measure(arguments: str) -> tuple[str, float]:
    """Run a check, and return its outcome and its wall time."""
    command = [sys.executable, "-m", "quorate.checker", "check", *arguments.split(), "--format", "json"]
    if "-p" in command:
        command += ["--exactly", "--any-messages"]
    with tempfile.TemporaryDirectory() as cache:
        start, environment = time.monotonic(), {**os.environ, "QUORATE_CACHE_DIR": cache}
        output = subprocess.run(command, cwd=MODELS, env=environment, capture_output=True, check=False).stdout
        seconds, result = time.monotonic() - start, json.loads(output)
    if result["violations"]:
        return f"violated after {result['violations'][0]['length']} steps", seconds
    return f"{result['verdict']} with {result['distinct_states']:,} states", seconds


def main() -> int:
    """Measure, print the results, and return the exit status."""
    expected = {case: f"violated after {steps} steps" for case, steps in BUGS.items()}
    expected |= {case: f"holds with {states:,} states" for case, states in DESIGNS.items()}
    found, seconds = {}, {}
    for case, wanted in expected.items():
        found[case], seconds[case] = measure(case)
        note = "" if found[case] == wanted else f" (recorded: {wanted})"
        print(f"{seconds[case]:5.1f} s  {case}: {found[case]}{note}", flush=True)
    print(f"durations make Raft's lease take {seconds[TIMED] / seconds[UNTIMED]:.1f} times as long")
    return int(found != expected)


if __name__ == "__main__":
    sys.exit(main())
