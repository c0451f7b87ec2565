"""Compare verdicts for a given time and collect the failures: `python -m tests.fuzz.verdicts.campaign --help`."""

import argparse
import gc
import itertools
import os
import re
import sys
import tempfile
import time
import traceback
from collections import Counter
from pathlib import Path

from ..reducer import reduce_protocol
from ..running import Timeout, cpu_limit, save, summarise
from .case import Case
from .claims import generator as claims
from .comparison import Comparison, Failure, choose_modes, compare
from .disks import generator as disks
from .disks.system import SplitCase
from .models.generator import generate
from .modes import MODES
from .quorums import generator as quorums
from .quorums.system import InboxCase
from .variants import VARIANTS

CPU_SECONDS_PER_MODEL = 10
FAMILIES = {
    "general": (generate, Case, VARIANTS),
    "claims": (claims.generate, Case, {}),
    "disks": (disks.generate, SplitCase, {}),
    "quorums": (quorums.generate, InboxCase, {}),
}
"""For each kind of model: its generator, its oracle, and the variants that apply to it."""

_HOW_TO_REPEAT = re.compile(r"^# seed (\d+), mode ([\w-]+)$", re.MULTILINE)


def _compare_with_timeout(source, seed, modes, folder, family):
    _, case_class, variants = FAMILIES[family]
    modes = [mode for mode in modes if mode in MODES or mode in variants]
    try:
        with cpu_limit(CPU_SECONDS_PER_MODEL):
            return compare(source, seed, modes, folder, case_class)
    except Timeout:
        return Comparison(Counter({"models": 1, "models timed out": 1}))
    except Exception as error:  # from the oracle or a variant; it must not end a long run
        failure = Failure("fuzzer", type(error).__name__, traceback.format_exc(-4), source)
        return Comparison(Counter(models=1), [failure])


def _reduce(failure, seed, folder, family):
    found = {failure.source: failure}

    def still_fails(source):
        for each in _compare_with_timeout(source, seed, [failure.mode], folder, family).failures:
            if (each.kind, each.source) == (failure.kind, source):
                found[source] = each
        return source in found

    return found[reduce_protocol(failure.source, still_fails)]


def _models(options):
    """Yield the name, source, seed and modes of each model."""
    for path in options.files:
        source = path.read_text("utf-8")
        saved = _HOW_TO_REPEAT.search(source)
        modes = [saved[2]] if saved and saved[2] != "fuzzer" else [*MODES, *VARIANTS]
        yield path.name, source, int(saved[1]) if saved else 0, modes
    for seed in () if options.files else itertools.count(options.seed):
        yield f"{seed}.py", FAMILIES[options.family][0](seed), seed, choose_modes(seed)


def run(options, folder):
    """Compare models until a limit is reached or the user interrupts. Return the statistics and the failures."""
    counts, failures = Counter(), Counter()
    deadline = time.monotonic() + 60 * options.minutes
    try:
        for name, source, seed, modes in itertools.islice(_models(options), options.models):
            comparison = _compare_with_timeout(source, seed, options.mode or modes, folder, options.family)
            counts += comparison.counts
            for failure in comparison.failures:
                failures[failure.kind] += 1
                # One fault often shows in several modes, and reducing it once is enough.
                is_reduced = failure is comparison.failures[0] and failures[failure.kind] <= options.reduce
                is_reduced &= failure.mode != "fuzzer"
                saved = _reduce(failure, seed, folder, options.family) if is_reduced else failure
                report = {f"seed {seed}, mode {saved.mode}": f"{saved.what}\n{saved.details}"}
                save(options.output, saved.kind, name, saved.source, report)
            if time.monotonic() > deadline:
                break
    except KeyboardInterrupt:
        counts["interrupted"] = 1
    return counts, failures


def main(arguments=None):
    parser = argparse.ArgumentParser(description="Compare quorate's verdicts with a naive search on generated models.")
    parser.add_argument("files", nargs="*", type=Path, help="saved failures to run again, instead of new models")
    parser.add_argument("--family", choices=FAMILIES, default="general", help="of the models, also of saved ones")
    parser.add_argument("--minutes", type=float, default=30, help="wall time (default: 30)")
    parser.add_argument("--models", type=int, help="stop after this many models")
    parser.add_argument("--seed", type=int, default=int(time.time()), help="of the first model (default: the time)")
    parser.add_argument("--mode", action="append", choices=[*MODES, *VARIANTS], help="run only this; repeatable")
    parser.add_argument("--reduce", type=int, default=2, help="failures of each kind to reduce (default: 2)")
    parser.add_argument("--output", type=Path, default=Path("build/fuzz/verdicts"), help="default: %(default)s")
    options = parser.parse_args(arguments)
    if missing := [path for path in options.files if not path.is_file()]:
        parser.error(f"no such file: {missing[0]}")
    with tempfile.TemporaryDirectory() as folder:
        return summarise(*run(options, Path(folder)), options.seed)


if __name__ == "__main__":
    sys.dont_write_bytecode = True
    gc.set_threshold(100_000)
    gc.freeze()
    with tempfile.TemporaryDirectory() as os.environ["QUORATE_CACHE_DIR"]:
        sys.exit(main())
