"""Compare default checks with their twins, and collect the failures: `python -m tests.fuzz.plans.campaign --help`."""

import argparse
import itertools
import os
import shlex
import sys
import tempfile
import time
from collections import Counter
from functools import cache, partial
from pathlib import Path

from ..differential import MismatchError
from ..running import save, summarise
from ..verdicts.claims import generator as claims
from ..verdicts.models import generator as general
from . import checking, generator
from .checking import Check
from .twins import TWINS

FAMILIES = {"plans": generator.generate, "claims": claims.generate, "general": general.generate}


def compare(source, twins, run=checking.run):
    """Return the number of pairs by twin and exit statuses, and the details of each kind of failure."""
    run = cache(run)
    counts, failures = Counter(models=1), {}
    for twin in twins:
        try:
            for pair in TWINS[twin](source, run(Check(source))):
                counts[f"{twin}: {_confirm(pair, run)}"] += 1
        except MismatchError as error:
            failures[f"{twin}: {error.args[0]}"] = error.args[1]
    return counts, failures


def _confirm(pair, run):
    first = run(pair.first)
    if first.status != 1 and not first.has_open_run:
        return "no violation"
    second = run(pair.second)
    if second.status != 0:
        return f"exit {second.status}"
    options = shlex.join(pair.second.options)
    if not pair.excuse or pair.excuse not in second.summary:
        raise MismatchError("a violation became a pass", f"{options}\n{second.summary}\n{pair.second.source}")
    if second.result["coverage"]["complete"]:
        raise MismatchError("untrue complete", f"{options}\n{second.summary}\n{pair.second.source}")
    return "passes, and shows its limit"


def main(arguments=None):
    parser = argparse.ArgumentParser(description="Look for harmless changes that make a default check pass.")
    parser.add_argument("--family", choices=FAMILIES, default="plans", help="of the models (default: %(default)s)")
    parser.add_argument("--twin", action="append", choices=TWINS, help="run only this; repeatable")
    parser.add_argument("--minutes", type=float, default=30, help="wall time (default: 30)")
    parser.add_argument("--models", type=int, help="stop after this many models")
    parser.add_argument("--seed", type=int, default=int(time.time()), help="of the first model (default: the time)")
    parser.add_argument("--command", type=shlex.split, default=checking.THIS_BUILD, help="of another build to test")
    parser.add_argument("--output", type=Path, default=Path("build/fuzz/plans"), help="default: %(default)s")
    options = parser.parse_args(arguments)
    counts, failures, deadline = Counter(), Counter(), time.monotonic() + 60 * options.minutes
    try:
        for seed in itertools.islice(itertools.count(options.seed), options.models):
            source = FAMILIES[options.family](seed)
            own, found = compare(source, options.twin or TWINS, partial(checking.run, command=options.command))
            counts += own
            for kind, details in found.items():
                failures[kind] += 1
                save(options.output, kind, f"{seed}.py", source, {f"seed {seed}, family {options.family}": details})
            if time.monotonic() > deadline:
                break
    except KeyboardInterrupt:
        counts["interrupted"] = 1
    return summarise(counts, failures, options.seed)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as os.environ["QUORATE_CACHE_DIR"]:
        sys.exit(main())
