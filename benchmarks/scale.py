"""Measure the cost of checkpoints, disk storage and clusters.

    python -m benchmarks.scale --out scale.json      measure, and print the tables
    python -m benchmarks.scale --read scale.json     print saved measurements
    python -m benchmarks.scale --invariance          compare all bundled models on 1, 2, 3 and 5 shards

Times cover the search levels only, without compilation or Ray's start-up. Without `--cluster ADDRESS`, each run that
needs Ray starts it, and `--invariance` uses in-process shards.
"""

from __future__ import annotations

import argparse
import json
import tempfile
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Annotated, Any

from quorate.checker import Limits, Result, Scale, check
from quorate.checker.loading.bundled import everything
from quorate.checker.runtime.pool import run_forked
from quorate.models.language import Protocol, Range, action, invariant, shared
from quorate.models.raft import Raft
from quorate.models.two_phase_commit import TwoPhaseCommit

Runs = dict[str, dict[str, float]]

CASES = {"two-phase commit": (TwoPhaseCommit(managers=9), False), "Raft": (Raft.sized("medium"), True)}
SHARDS = (1, 2, 3, 5)


class Thin(Protocol):
    """A chain with one state per level, to measure the overhead of a level."""

    levels: int = 200
    at: Annotated[int, Range(1, "levels")] = shared(1)

    @action
    def go(self) -> None:
        """Advance one level."""
        self.at += 1

    @invariant
    def positive(self) -> bool:
        """Always true."""
        return self.at > 0


def measure_run(protocol: Protocol, **options: Any) -> dict[str, float]:
    """Run a check in a subprocess and return its statistics. Byte counts are per state."""
    [result] = run_forked(lambda: [check(protocol, exactly=True, **options)])
    assert result.exhaustive, result.reason
    states, shards = result.distinct_states, result.usage.shards
    per_state = {name: sum(getattr(shard, name) for shard in shards) / states for name in ("sent", "disk", "spilled")}
    return {
        "states": states,
        "depth": result.depth,
        "seconds": sum(level.seconds for level in result.levels),
        **per_state,
    }


def _configurations(folder: Path, cluster: str) -> Iterator[tuple[str, dict[str, Any]]]:
    yield "in memory, 2 threads", {"threads": 2}
    yield "checkpoint, 1 thread", {"threads": 1, "scale": Scale(folder / "1")}
    yield "checkpoint, 2 threads", {"threads": 2, "scale": Scale(folder / "2")}
    yield "disk, 200 MiB, 2 threads", {"threads": 2, "scale": Scale(disk=folder), "limits": Limits(memory=200 << 20)}
    yield "Ray, 2 shards", {"threads": 1, "scale": Scale(cluster=cluster, shards=2)}
    for shards in (10, 100):
        yield f"{shards} shards in turn, 1 thread", {"threads": 1, "scale": Scale(shards=shards)}


def measure(cluster: str) -> dict[str, Runs]:
    """Measure every case in every configuration."""
    measurements: dict[str, Runs] = {}
    with tempfile.TemporaryDirectory() as folder:
        for case, (protocol, symmetry) in CASES.items():
            for scale in (None, Scale()):  # fill the cache with optimised code
                list(run_forked(partial(_warm, protocol, symmetry, scale)))
            configurations = _configurations(Path(folder, case), cluster)
            measurements[case] = {
                label: measure_run(protocol, symmetry=symmetry, **options) for label, options in configurations
            }
        thin = {"in memory": None, "checkpoint": Scale(Path(folder, "thin"))}
        thin |= {f"Ray, {n}": Scale(cluster=cluster, shards=n) for n in (*SHARDS, 8)}
        return measurements | {
            "thin": {label: measure_run(Thin(), scale=scale, threads=1) for label, scale in thin.items()}
        }


def _warm(protocol: Protocol, symmetry: bool, scale: Scale | None) -> list[Result]:
    return [check(protocol, symmetry=symmetry, scale=scale, threads=1, limits=Limits(seconds=10), exactly=True)]


def check_invariance(cluster: str | None) -> None:
    """Assert that no bundled model's result depends on the number of shards."""
    for bundled in everything():
        protocol = bundled.model(**bundled.parameters)
        for any_messages in (False, True):
            options: dict[str, Any] = {"symmetry": True, "any_messages": any_messages, "limits": Limits(states=50_000)}
            summaries = [
                _summarise(check(protocol, scale=Scale(cluster=cluster, shards=n), exactly=True, **options))
                for n in SHARDS
            ]
            assert summaries == summaries[:1] * len(SHARDS), bundled.name
            print(bundled.name, "any" if any_messages else "bounded", *summaries[0][:4], flush=True)


def _summarise(found: Result) -> tuple[object, ...]:
    counts = found.distinct_states, found.generated_states, found.depth, found.cut, found.actions
    return found.verdict.value, *counts, [violation.trace.moments for violation in found.violations]


def tables(found: dict[str, Runs]) -> Iterator[str]:
    """Yield the table rows of measurements."""
    thin = found["thin"]
    yield from (f"thin | {label} | {1000 * run['seconds'] / run['depth']:.2f} ms" for label, run in thin.items())
    for case in CASES:
        yield from (f"{case} | {line}" for line in _lines(found[case]))


def _lines(runs: Runs) -> Iterator[str]:
    for label, run in runs.items():
        rate = run["states"] / run["seconds"]
        yield f"{label} | {rate:,.0f} states/s | sent {run['sent']:.0f} B | disk {run['disk']:.0f} B"


def main() -> None:
    """Take or load the measurements and print the tables."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--cluster")
    parser.add_argument("--out", type=Path)
    parser.add_argument("--read", type=Path)
    parser.add_argument("--invariance", action="store_true")
    args = parser.parse_args()
    if args.invariance:
        check_invariance(args.cluster)
        return
    measurements = json.loads(args.read.read_text()) if args.read else measure(args.cluster or "local")
    if args.out:
        args.out.write_text(json.dumps(measurements, indent=1))
    print(*tables(measurements), sep="\n")


if __name__ == "__main__":
    main()
