"""Compare the speed of the bundled Raft with the same protocol written with lists, sets and dicts.

    python -m benchmarks.styles [--runs N] [--engine NAME] [--size NAME]

Searches both models in turn on one core, after a first search that compiles them, and reports the ratio of CPU times.

`cases/counterparts/everyday_raft.py` is that protocol. With `--size small`, both have 3,226,442 states.
"""

from __future__ import annotations

import argparse
import statistics
import time

from quorate.checker import check
from quorate.checker.strategies.exhaustive import Engine
from quorate.models.language import Protocol
from quorate.models.raft import Raft

from .cases.counterparts.everyday_raft import EverydayRaft


def measure(protocol: Protocol, engine: Engine) -> tuple[int, float]:
    """Search a model and return its distinct states and the CPU seconds."""
    start = time.process_time()
    result = check(protocol, engine=engine, symmetry=False, threads=1, exactly=True)
    return result.distinct_states, time.process_time() - start


def main() -> None:
    """Measure, and print the result."""
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n")[0])
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--engine", choices=("native", "reference"), default="native")
    parser.add_argument("--size", choices=[size.name for size in Raft.sizes], help="default: the default parameters")
    options = parser.parse_args()
    parameters = Raft.size_named(options.size).parameters if options.size else {}
    models = Raft(**parameters), EverydayRaft(**parameters)
    _, *pairs = ([measure(model, options.engine) for model in models] for _ in range(options.runs + 1))
    if len({states for pair in pairs for states, _ in pair}) > 1:
        raise SystemExit("the models have different numbers of states")
    ratios = sorted(everyday / bundled for (_, bundled), (_, everyday) in pairs)
    seconds = statistics.median(bundled for (_, bundled), _ in pairs)
    print(f"{pairs[0][0][0]:,} states; the bundled model takes {seconds:.2f} CPU seconds")
    print(f"everyday / bundled: {statistics.median(ratios):.2f} [{ratios[0]:.2f}-{ratios[-1]:.2f}]")


if __name__ == "__main__":
    main()
