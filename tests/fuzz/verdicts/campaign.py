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
from .comparison import (
    Comparison,
    Failure,
    choose_handover_modes,
    choose_limit_modes,
    choose_modes,
    choose_recovery_modes,
    choose_scenario_modes,
    choose_size_modes,
    choose_twin_modes,
    compare,
)
from .disks import generator as disks
from .disks.system import SplitCase
from .limits import generator as limits
from .limits.case import LimitCase
from .limits.scenarios import generator as scenarios
from .logs import generator as logs
from .models.generator import generate
from .modes import MODES
from .oracle.system import ERROR
from .quorums import generator as quorums
from .quorums.system import InboxCase
from .recovery import generator as recovery
from .starts import generator as starts
from .timers import generator as timers
from .timers.case import TimedCase
from .variants import TWINS, VARIANTS

CPU_SECONDS_PER_MODEL, CPU_SECONDS_WITH_TWINS = 10, 60
FAMILIES = {
    "general": (generate, Case, VARIANTS),
    "claims": (claims.generate, Case, {}),
    "disks": (disks.generate, SplitCase, {}),
    "handovers": (scenarios.generate_handover, LimitCase, {}),
    "limits": (limits.generate, LimitCase, {}),
    "logs": (logs.generate, Case, {}),
    "quorums": (quorums.generate, InboxCase, {}),
    "recovery": (recovery.generate, Case, {}),
    "scenarios": (scenarios.generate, LimitCase, {}),
    "sizes": (scenarios.generate_size, LimitCase, {}),
    "starts": (starts.generate, Case, {}),
    "timers": (timers.generate, TimedCase, {}),
}
"""For each kind of model: its generator, its oracle, and the variants that apply to it."""

OWN_MODES = {
    "handovers": choose_handover_modes,
    "limits": choose_limit_modes,
    "recovery": choose_recovery_modes,
    "scenarios": choose_scenario_modes,
    "sizes": choose_size_modes,
}
"""For the families that do not take the usual modes: the function that chooses those of a seed."""

TWIN_FAMILIES = ("disks", "quorums", "disks", "quorums", "general")
"""The families that a campaign for twins takes in turn."""

_TWIN_MODES = [f"{twin}/{mode}" for twin in TWINS for mode in MODES]
_HOW_TO_REPEAT = re.compile(r"^# seed (\d+), mode ([\w/-]+)(?:, family (\w+))?$", re.MULTILINE)


def _compare_with_timeout(source, seed, modes, folder, family):
    _, case_class, variants = FAMILIES[family]
    modes = [mode for mode in modes if mode not in VARIANTS or mode in variants]
    has_versions = family in ("handovers", "scenarios", "sizes") or any(mode in _TWIN_MODES for mode in modes)
    try:
        with cpu_limit(CPU_SECONDS_WITH_TWINS if has_versions else CPU_SECONDS_PER_MODEL):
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


def generate_balanced(family, seed):
    """Return a model that has a violation within its declared bounds if the seed is odd, and otherwise has none."""
    generate_model, case_class, _ = FAMILIES[family]
    attempts = itertools.count(seed, 2**32)
    while True:
        source = generate_model(next(attempts))
        truth = case_class(source, None).truth({})
        if truth.exhaustive and ERROR not in truth.findings and bool(truth.findings) == (seed % 2 == 1):
            return source


def _models(options):
    """Yield the name, source, seed, modes and family of each model."""
    for path in options.files:
        source = path.read_text("utf-8")
        saved = _HOW_TO_REPEAT.search(source)
        modes = [saved[2]] if saved and saved[2] != "fuzzer" else [*MODES, *VARIANTS]
        family = saved[3] if saved and saved[3] else options.family or "general"
        yield path.name, source, int(saved[1]) if saved else 0, modes, family
    for seed in () if options.files else itertools.count(options.seed):
        if options.twins:
            family = options.family or TWIN_FAMILIES[seed % len(TWIN_FAMILIES)]
            yield f"{seed}.py", generate_balanced(family, seed), seed, choose_twin_modes(seed), family
        else:
            family = options.family or "general"
            choose = OWN_MODES.get(family, choose_modes)
            yield f"{seed}.py", FAMILIES[family][0](seed), seed, choose(seed), family


def _cpu_seconds():
    """Return the CPU time of this process and of the commands and workers that have ended."""
    return sum(os.times()[:4])


def run(options, folder):
    """Compare models until a limit is reached or the user interrupts. Return the statistics and the failures."""
    counts, failures = Counter(), Counter()
    clock = _cpu_seconds if options.cpu_minutes else time.monotonic
    deadline = clock() + 60 * (options.cpu_minutes or options.minutes)
    try:
        for name, source, seed, modes, family in itertools.islice(_models(options), options.models):
            comparison = _compare_with_timeout(source, seed, options.mode or modes, folder, family)
            counts += comparison.counts
            for failure in comparison.failures:
                failures[failure.kind] += 1
                # One fault often shows in several modes, and reducing it once is enough.
                is_reduced = failure is comparison.failures[0] and failures[failure.kind] <= options.reduce
                is_reduced &= failure.mode != "fuzzer"
                saved = _reduce(failure, seed, folder, family) if is_reduced else failure
                report = {f"seed {seed}, mode {saved.mode}, family {family}": f"{saved.what}\n{saved.details}"}
                save(options.output, saved.kind, name, saved.source, report)
            if clock() > deadline:
                break
    except KeyboardInterrupt:
        counts["interrupted"] = 1
    return counts, failures


def main(arguments=None):
    parser = argparse.ArgumentParser(description="Compare quorate's verdicts with a naive search on generated models.")
    parser.add_argument("files", nargs="*", type=Path, help="saved failures to run again, instead of new models")
    parser.add_argument("--family", choices=FAMILIES, help="of the models (default: general; several with --twins)")
    parser.add_argument("--twins", action="store_true", help="respell each model, and run the whole command")
    parser.add_argument("--minutes", type=float, default=30, help="wall time (default: 30)")
    parser.add_argument("--cpu-minutes", type=float, help="stop after this much CPU time instead")
    parser.add_argument("--models", type=int, help="stop after this many models")
    parser.add_argument("--seed", type=int, default=int(time.time()), help="of the first model (default: the time)")
    modes = [*MODES, *VARIANTS, *_TWIN_MODES]
    parser.add_argument(
        "--mode", action="append", choices=modes, metavar="[TWIN/]MODE", help="run only this; repeatable"
    )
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
