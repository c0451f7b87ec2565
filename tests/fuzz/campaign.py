"""Run the fuzzer for a given time and collect its failures: `python -m tests.fuzz.campaign --help`."""

import argparse
import gc
import itertools
import os
import sys
import tempfile
import time
from collections import Counter
from contextlib import suppress
from pathlib import Path

from hypothesis import HealthCheck, Phase, given, seed, settings

from .differential import ENGINES, Comparison, compare
from .generator import programs
from .reducer import reduce
from .running import Timeout, cpu_limit, save, summarise

CPU_SECONDS_PER_PROGRAM = 3


def draw_programs(seed_value):
    """Yield distinct programs without end. The same seed gives the same programs."""
    seen, batch = set(), []
    options = settings(database=None, deadline=None, phases=[Phase.generate], suppress_health_check=list(HealthCheck))
    for number in itertools.count():

        @seed(f"{seed_value} {number}")
        @settings(options, max_examples=50, derandomize=False)
        @given(programs())
        def collect(source):
            if hash(source) not in seen:
                seen.add(hash(source))
                batch.append(source)

        collect()
        yield from batch
        batch.clear()


def choose_engines(number):
    """Return the engines for the n-th program. The expensive ones take turns."""
    native = "machine code" if number % 20 == 2 else "ceiling" if number % 4 == 3 else "native"
    layouts = {0: ["sparse"], 4: ["packed"]}.get(number % 8, [])
    return native, "z3 unbounded" if number % 4 == 1 else "z3", *layouts


def compare_with_timeout(source, folder, engines):
    with suppress(Timeout), cpu_limit(CPU_SECONDS_PER_PROGRAM):
        return compare(source, folder, engines)
    return Comparison(Counter({"programs": 1, "timed out": 1}))


def reduce_failure(source, kind, folder):
    engines = [engine for engine in ENGINES if kind.startswith(f"{engine}:")]
    return reduce(source, lambda text: kind in compare_with_timeout(text, folder, engines).failures)


def run(options, folder):
    """Compare programs until a limit is reached or the user interrupts. Return the statistics and the failures."""
    counts, failures = Counter(), Counter()
    deadline = time.monotonic() + 60 * options.minutes
    sources = (path.read_text() for path in options.files) if options.files else draw_programs(options.seed)
    try:
        for number, source in enumerate(itertools.islice(sources, options.programs)):
            engines = options.engine or (ENGINES if options.files else choose_engines(number))
            result = compare_with_timeout(source, folder, engines)
            counts += result.counts
            if result.failures:
                kind, saved = next(iter(result.failures)), source
                failures[kind] += 1
                if failures[kind] <= options.reduce:
                    saved = reduce_failure(source, kind, folder)
                    result = compare_with_timeout(saved, folder, engines)
                name = options.files[number].name if options.files else f"{options.seed}-{number}.py"
                save(options.output, kind, name, saved, result.failures)
            if time.monotonic() > deadline:
                break
    except KeyboardInterrupt:
        counts["interrupted"] = 1
    return counts, failures


def main(arguments=None):
    parser = argparse.ArgumentParser(description="Compare the engines with CPython on generated models.")
    parser.add_argument("files", nargs="*", type=Path, help="saved failures to run again, instead of new programs")
    parser.add_argument("--minutes", type=float, default=30, help="wall time (default: 30)")
    parser.add_argument("--programs", type=int, help="stop after this many programs")
    parser.add_argument("--seed", type=int, default=int(time.time()), help="default: the current time")
    parser.add_argument("--engine", action="append", choices=ENGINES, help="compare only this engine; repeatable")
    parser.add_argument("--reduce", type=int, default=3, help="failures of each kind to reduce (default: 3)")
    parser.add_argument("--output", type=Path, default=Path("build/fuzz"), help="default: build/fuzz")
    options = parser.parse_args(arguments)
    if missing := [path for path in options.files if not path.is_file()]:
        parser.error(f"no such file: {missing[0]}")
    with tempfile.TemporaryDirectory() as folder:
        return summarise(*run(options, Path(folder)), options.seed)


if __name__ == "__main__":
    sys.dont_write_bytecode = True
    gc.set_threshold(50_000)
    with tempfile.TemporaryDirectory() as os.environ["QUORATE_CACHE_DIR"]:
        sys.exit(main())
