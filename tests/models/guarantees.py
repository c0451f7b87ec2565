"""Stored violations of a guarantee, for the known bugs whose own records name only a design rule.

    python -m tests.models.guarantees [--time SECONDS] [NAME ...]

searches for the named ones, or for all that have none, and updates `benchmarks/guarantees.txt`. It runs the minimum for
a pass on the guarantees, or with `--time` a whole check. A line has the bug's name, the guarantee, the bounds and the
steps, in the form of `counterexamples.txt`. The steps are shrunk, but need not be the fewest.
"""

import argparse
import importlib
from pathlib import Path
from typing import NamedTuple

import pytest

from quorate.checker import Limits, check_for, shrink
from quorate.checker.semantics import System
from quorate.checker.semantics.properties import properties

from .counterexamples import label_trace

with pytest.MonkeyPatch.context() as patch:
    patch.syspath_prepend(str(Path(__file__).parents[2]))
    benchmark = importlib.import_module("benchmarks.bounds")

SHRINK_SECONDS = 1.0


class Record(NamedTuple):
    guarantee: str
    parameters: dict
    labels: list


def read(file=benchmark.GUARANTEES):
    records = {}
    for name, guarantee, bounds, *labels in map(str.split, file.read_text().splitlines()):
        pairs = (each.split("=") for each in bounds.split(","))
        records[name] = Record(guarantee, {key: int(value) for key, value in pairs}, labels)
    return records


def write(records):
    lines = (
        [name, each.guarantee, ",".join(f"{key}={value}" for key, value in each.parameters.items()), *each.labels]
        for name, each in sorted(records.items())
    )
    benchmark.GUARANTEES.write_text("".join(" ".join(words) + "\n" for words in lines))


def search(case, seconds):
    protocol = benchmark.load_arguments(case.arguments)()
    names = tuple(each.name for each in properties(System(protocol).shape) if not (each.is_rule or each.lemma))
    if seconds:
        outcomes = [benchmark.Outcome(None, check_for(protocol, seconds, properties=names))]
    else:
        outcomes = benchmark.run_required(protocol, names)
    for outcome in outcomes:
        found = benchmark.own_violation(case, outcome)
        if found and found.name in names:
            trace = shrink(found, limits=Limits(seconds=SHRINK_SECONDS)).trace
            numbers = {key: value for key, value in trace.system.protocol.parameters.items() if type(value) is int}
            return Record(found.name, numbers, list(label_trace(trace)))
    return None


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--time", type=float)
    parser.add_argument("names", nargs="*")
    args, records = parser.parse_args(), read()
    for case in benchmark.cases():
        if (case.name in args.names if args.names else case.name not in records) and benchmark.breaks_only_rules(case):
            record = search(case, args.time)
            print(case.name, record.guarantee if record else "breaks no guarantee within these bounds", flush=True)
            if record:
                write(records := records | {case.name: record})


if __name__ == "__main__":
    main()
