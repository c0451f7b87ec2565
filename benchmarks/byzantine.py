"""Compare the speed of the bundled Tendermint with the same rules encoded by hand.

    python -m benchmarks.byzantine [--runs N] [--rounds N]

Both models have four validators, every placement of at most one Byzantine validator, and two values. Each run is a
fresh process with an empty cache, on one thread and with symmetry. Its CPU time includes start-up and compilation.
"""

from __future__ import annotations

import argparse
import statistics
import sys
from pathlib import Path

from .baseline import Case, run_case
from .cases import CASES_FOLDER

CASES = {
    "by hand": f"{CASES_FOLDER / 'counterparts' / 'encoded_tendermint.py'} --exactly",
    "bundled, every state": "tendermint --exactly",
    "bundled, unbounded network": "tendermint --exactly --any-messages",
}


def measure(model: str, rounds: int) -> tuple[int, float]:
    """Return the distinct states and CPU seconds of a check. Raises: `SystemExit` unless it holds."""
    run = run_case(Path(sys.executable), Case(model, f"check {model} -p rounds={rounds} --symmetry --threads 1")).cold
    if run.result["verdict"] != "holds":
        raise SystemExit(f"the check of {model} is {run.result['verdict']}")
    return run.result["distinct_states"], run.process.cpu


def main() -> None:
    """Measure the cases in turn, and print the table."""
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n")[0])
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--rounds", type=int, default=2)
    options = parser.parse_args()
    runs = [[measure(model, options.rounds) for model in CASES.values()] for _ in range(options.runs)]
    if any(encoded[0] != bundled[0] for encoded, bundled, _ in runs):
        raise SystemExit("the two models have different numbers of states")
    print("| model | states | CPU s | ratio |", "|---|---|---|---|", sep="\n")
    for number, name in enumerate(CASES):
        seconds = statistics.median(run[number][1] for run in runs)
        ratio = statistics.median(run[number][1] / run[0][1] for run in runs)
        print(f"| {name} | {runs[0][number][0]:,} | {seconds:.1f} | {ratio:.2f} |")


if __name__ == "__main__":
    main()
