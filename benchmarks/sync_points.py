"""Compare the CPU time of Raft with and without sync points, at the same bounds.

    python -m benchmarks.sync_points [--runs N] [--search NAME]

Searches both models in turn on one core, after a first search that compiles them, and reports the ratio of CPU times.
"""

from __future__ import annotations

import argparse
import statistics
import time
from typing import Any

from quorate.checker import Verdict, check
from quorate.models.language import Protocol
from quorate.models.raft import Raft
from quorate.models.raft.fsync import FsyncRaft

SEARCHES: dict[str, tuple[dict[str, int], dict[str, Any]]] = {
    "bounded": ({"messages": 3, "crashes": 1}, {"symmetry": True}),
    "unbounded": ({"terms": 2, "entries": 2, "requests": 2, "crashes": 1}, {"any_messages": True}),
}
"""The bounds and the options of each search."""


def measure(protocol: Protocol, options: dict[str, Any]) -> tuple[int, float]:
    """Search a model and return its distinct states and the CPU seconds."""
    start = time.process_time()
    result = check(protocol, threads=1, exactly=True, **options)
    if result.verdict is not Verdict.HOLDS:
        raise SystemExit(f"{type(protocol).__name__} is {result.verdict.value}")
    return result.distinct_states, time.process_time() - start


def compare(name: str, runs: int) -> str:
    """Measure one search, and return a line of results."""
    bounds, options = SEARCHES[name]
    models = Raft(**bounds), FsyncRaft(**bounds)
    _, *pairs = ([measure(model, options) for model in models] for _ in range(runs + 1))
    ratios = sorted(synced / plain for (_, plain), (_, synced) in pairs)
    seconds = statistics.median(plain for (_, plain), _ in pairs)
    (plain_states, _), (synced_states, _) = pairs[0]
    return (
        f"{name}: raft has {plain_states:,} states and takes {seconds:.2f} CPU seconds; raft.fsync has "
        f"{synced_states:,} and takes {statistics.median(ratios):.2f} times that [{ratios[0]:.2f}-{ratios[-1]:.2f}]"
    )


def main() -> None:
    """Measure, and print the results."""
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n")[0])
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--search", choices=SEARCHES, help="default: all")
    options = parser.parse_args()
    for name in [options.search] if options.search else SEARCHES:
        print(compare(name, options.runs), flush=True)


if __name__ == "__main__":
    main()
