"""List the bugs that an earlier commit reports and a later one does not.

    python -m benchmarks.releases v0.7.0 --minutes 20 --jobs 2
    python -m benchmarks.releases v0.7.0 HEAD --only 'leak*'

Both commits run the plain `quorate check` on known bugs, on a seeded sample of the edits that `quorate mutate` makes to
their corrected twins, and on correct models. Changes that are not committed take no part in either build.

Updates `FILE.json` after each model, skips those that it holds for the same two commits, and writes `FILE.md`. The
folder `FILE-models` keeps the models. Exits with 1 if a bug is lost or takes twice the CPU time, or if a correct model
no longer passes or has a warning of a new name, and with 3 if no model could be compared.

A step that raises an error counts as a reported bug, and so does an inconclusive result with a failing run. The older
commit is stopped after five minutes, and the newer after 2.5 times the older one's time and a further minute. The kinds
of model take turns, so a short run has some of each. To add a bug, save it in `cases/limits`, `cases/stalls` or
`cases/standalone`, with its twin as `NAME_fixed.py`.
"""

from __future__ import annotations

import argparse
import compileall
import json
import math
import sys
import time
from collections.abc import Sequence
from fnmatch import fnmatchcase
from pathlib import Path

from quorate.checker.runtime.pool import map_unordered

from ..bounds import Row, write
from ..builds import export
from .measure import compare
from .models import Model, list_models
from .table import find_regression, markdown


def measure_missing(
    older: Path, newer: Path, models: Sequence[Model], out: Path, minutes: float, jobs: int
) -> list[Row]:
    """Compare the models that the output lacks until the time is over, and return the rows of all that are done."""
    builds = [older.name, newer.name]
    file = out.with_suffix(".json")
    file.parent.mkdir(parents=True, exist_ok=True)
    stored: list[Row] = json.loads(file.read_text()) if file.exists() else []
    done = {row["name"]: row for row in stored if row.get("builds") == builds}
    end = time.monotonic() + 60 * minutes

    def measure(model: Model) -> Row | None:
        if time.monotonic() >= end:
            return None
        return {"builds": builds} | compare(older, newer, model, Path(f"{out}-models", model.name).absolute())

    for row in map_unordered(measure, [model for model in models if model.name not in done], jobs):
        if row is not None:
            done[row["name"]] = row
            stored.append(row)
            write(out, stored)
            print(json.dumps(row), file=sys.stderr)
    return [done[model.name] for model in models if model.name in done]


def main(words: Sequence[str] | None = None) -> int:
    """Compare the builds, print the report and return the exit status."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("older", help="the commit or tag of the last release")
    parser.add_argument("newer", nargs="?", default="HEAD", help="default: HEAD")
    parser.add_argument("--minutes", type=float, default=math.inf, help="start no model after this time")
    parser.add_argument("--only", nargs="+", default=["*"], metavar="PATTERN", help="names to run, such as 'etcd_*'")
    parser.add_argument("--edits", type=int, default=3, help="edits of each corrected twin (default: 3)")
    parser.add_argument("--seed", type=int, default=0, help="chooses the edits and the order of the models")
    parser.add_argument("--jobs", type=int, default=1, help="models to compare at once")
    parser.add_argument("--out", type=Path, default=Path("build/releases"), metavar="FILE", help="without extension")
    args = parser.parse_args(words)
    if args.jobs < 1:
        parser.error("--jobs must be at least 1")
    known = list_models(args.edits, args.seed)
    models = [model for model in known if any(fnmatchcase(model.name, pattern) for pattern in args.only)]
    if not models:
        parser.error(f"no model matches {' '.join(args.only)}; a name is that of a file, such as leaked_credit")
    try:
        older, newer = export(args.older), export(args.newer)
    except ValueError as error:
        parser.error(str(error))
    for tree in (older, newer):
        for package in ("checker", "invariants", "models", "traces"):  # as an installation does, and not a check
            compileall.compile_dir(tree / package, quiet=2)
    try:
        rows = measure_missing(older, newer, models, args.out, args.minutes, args.jobs)
    except KeyboardInterrupt:
        print("interrupted; the same command goes on from here", file=sys.stderr)
        return 130
    report = f"{newer.name} against {older.name}\n\n{markdown(rows, models)}"
    args.out.with_suffix(".md").write_text(report)
    print(report, end="")
    if all(row["newer"] is None for row in rows):
        print("no model was compared", file=sys.stderr)
        return 3
    return int(any(find_regression(row) is not None for row in rows))


if __name__ == "__main__":
    sys.exit(main())
