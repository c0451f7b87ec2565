"""List the stages of a default check whose CPU time is far above their counted work.

    python -m benchmarks.stages --out stages
    python -m benchmarks.stages --only 'lock_*' 'gap_*'

A budget limits only the work that is counted, so such a stage can take much longer on another model. This checks the
public bugs and their corrected twins. It updates `stages.json` after each model and skips the models that it holds.
It exits with 1 if it lists a stage.

A stage is listed if it takes at least three CPU seconds, and over three times its counted work. The time that LLVM
takes in its own process is left out, and the price of a build is included.
"""

from __future__ import annotations

import argparse
import json
import os
import sys
import tempfile
import time
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from fnmatch import fnmatchcase
from functools import partial
from pathlib import Path
from typing import Any
from unittest.mock import patch

from quorate.checker import check_for
from quorate.checker.core import Statistics
from quorate.checker.core.runs import Outcome, Run, Search
from quorate.checker.runtime.meter import Cost, measuring, total_work
from quorate.checker.runtime.pool import run_forked
from quorate.checker.strategies.auto_bounds.driver import AutomaticCheck
from quorate.checker.strategies.recovery.search import StuckSearch

from .bounds import Row, write
from .releases.models import Kind, Model, list_models
from .without_rules import load_arguments

MAX_RATIO = 3

LEAST_SECONDS = 3.0
"""The CPU seconds below which a stage is not listed. Fixed costs, such as the translation of the model, take that."""

Perform = Callable[[Any, Run, float], Iterable[Outcome]]


class StageTimes:
    """The CPU seconds and the nominal seconds of each stage, in a file to which the workers append too."""

    def __init__(self, file: Path, own_cost: Cost) -> None:
        self._file, self._own_cost = file, own_cost
        self._stage, self._cpu, self._work = "", time.process_time(), self._own_work()

    def _own_work(self) -> float:
        return total_work() + sum(self._own_cost.builds.values())

    def follow(self, statistics: Statistics) -> None:
        """Note the stage that the check's own process has reached."""
        if statistics.stage != self._stage:
            cpu, work = time.process_time(), self._own_work()
            self._add(self._stage or "scheduling", cpu - self._cpu, work - self._work)
            self._stage, self._cpu, self._work = statistics.stage, cpu, work

    def timing(self, phase: str, perform: Perform) -> Perform:
        """Return a method that does a run in a worker, and notes its times. LLVM has a process of its own."""

        def timed(owner: Any, run: Run, end: float) -> Iterator[Outcome]:
            started = time.process_time()
            with measuring() as cost:
                outcomes = list(perform(owner, run, end))
            stage = f"{phase} {'searches' if isinstance(run, Search) else 'walks'}"
            self._add(stage, time.process_time() - started, cost.seconds + sum(cost.builds.values()))
            yield from outcomes

        return timed

    def _add(self, stage: str, cpu: float, work: float) -> None:
        with self._file.open("a") as file:
            file.write(json.dumps([stage, cpu, work]) + "\n")

    def finish(self) -> dict[str, list[float]]:
        """Return both sums for each stage."""
        self.follow(Statistics(stage="finished"))
        sums = defaultdict[str, list[float]](lambda: [0.0, 0.0])
        for stage, cpu, work in map(json.loads, self._file.read_text().splitlines()):
            sums[stage] = [round(sums[stage][0] + cpu, 2), round(sums[stage][1] + work, 2)]
        return dict(sums)


def measure(model: Model) -> Iterator[Row]:
    """Check one model in this process, and yield its row."""
    with tempfile.TemporaryDirectory() as folder, measuring() as own_cost:
        os.environ["QUORATE_CACHE_DIR"] = folder
        protocol = load_arguments(model.arguments)()
        times = StageTimes(Path(folder, "stages.jsonl"), own_cost)
        with (
            patch.object(AutomaticCheck, "perform", times.timing("safety", AutomaticCheck.perform)),
            patch.object(StuckSearch, "perform", times.timing("recovery", StuckSearch.perform)),
        ):
            result = check_for(protocol, progress=times.follow)
        yield {"name": model.name, "verdict": result.verdict.value, "stages": times.finish()}


def list_uncounted(table: Iterable[Row]) -> Iterator[str]:
    """Yield a line for each stage whose CPU time is above `MAX_RATIO` times its work."""
    for row in table:
        for stage, (cpu, work) in row["stages"].items():
            if cpu >= LEAST_SECONDS and cpu > MAX_RATIO * work:
                yield f"{row['name']}: {stage} took {cpu:.1f} CPU s for {work:.1f} nominal s"


def main() -> None:
    """Run the missing models and list the stages."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", nargs="+", default=["*"], metavar="PATTERN", help="names to run, such as '*_fixed'")
    parser.add_argument("--every", type=int, default=1, metavar="N", help="run only every Nth model")
    parser.add_argument("--out", type=Path, default=Path("stages"), help="path without extension")
    args = parser.parse_args()
    models = list_models(edits=0, seed=0)
    models = [model for model in models if model.kind is not Kind.CORRECT or model.name.endswith("_fixed")]
    models = [model for model in models if any(fnmatchcase(model.name, pattern) for pattern in args.only)]
    file = args.out.with_suffix(".json")
    table: list[Row] = json.loads(file.read_text()) if file.exists() else []
    for model in sorted(models, key=lambda model: model.name)[:: args.every]:
        if all(row["name"] != model.name for row in table):
            table += run_forked(partial(measure, model))
            write(args.out, table)
            print(json.dumps(table[-1]), file=sys.stderr)
    listed = list(list_uncounted(table))
    print(*listed, f"{len(listed)} stages of {len(table)} models are listed", sep="\n")
    sys.exit(bool(listed))


if __name__ == "__main__":
    main()
