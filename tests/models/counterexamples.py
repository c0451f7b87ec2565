"""Stored counterexamples of the known bugs, which are much cheaper to replay than to find.

    python -m tests.models.counterexamples [NAME ...]

searches for the named ones, or for all that are missing or no longer replay, and updates `counterexamples.txt`.
A line of that file has the name of a bug and its steps. `servers[1].on_vote#2` is the third of the enabled steps
with that label, which differ in their arguments or message.
"""

import importlib
import sys
from collections import Counter
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import NamedTuple

import pytest

from quorate.checker import check
from quorate.checker.loading.model import load
from quorate.checker.semantics import Outcome, PropertyEvaluator, System
from quorate.models.mutants import MUTANTS
from quorate.traces import Moment, Trace
from quorate.traces.replaying.violations import find_property

FILE = Path(__file__).with_suffix(".txt")

with pytest.MonkeyPatch.context() as patch:
    patch.syspath_prepend(str(Path(__file__).parents[2]))
    CANDIDATES = importlib.import_module("benchmarks.reported").CANDIDATES


class Bug(NamedTuple):
    instance: Callable
    breaks: str
    length: int


def load_candidate(candidate):
    """Load a bug of `benchmarks/cases/candidates` as the command line does, at the recorded parameters."""
    model, *rest = candidate.words
    return load(model, rest[1:]).model(**candidate.parameters)


BUGS = {m.name: Bug(m.instance, m.breaks, m.length) for m in MUTANTS.values() if m.breaks}
BUGS |= {c.name: Bug(partial(load_candidate, c), c.breaks, c.length) for c in CANDIDATES if c.breaks}


def read(file=FILE):
    return {name: labels for name, *labels in map(str.split, file.read_text().splitlines())}


def write(stored, file=FILE):
    file.write_text("".join(f"{name} {' '.join(stored[name])}\n" for name in sorted(stored)))


def label_successors(system, state):
    """Yield the label, the step and the next state of each enabled step."""
    counts = Counter()
    for step, outcome in system.attempts(state):
        if isinstance(outcome, Outcome):
            label = step.name if step.process is None else f"{step.process}.{step.name}"
            yield (f"{label}#{counts[label]}" if counts[label] else label), step, outcome.state
            counts[label] += 1


def replay(protocol, labels, property_name):
    """Return the number of the first step that violates the property, or None if no step that can be taken does."""
    system = System(protocol)
    evaluator = PropertyEvaluator(system, [property_name])
    before = None
    for number, wanted in enumerate(labels):
        found = next((each for each in label_successors(system, before) if each[0] == wanted), None)
        if found is None:
            return None
        _, step, state = found
        if list(evaluator.of_state(state)) or (before is not None and list(evaluator.of_step(before, step, state))):
            return number
        before = state
    return None


def stored_trace(name):
    system, moments = System(BUGS[name].instance()), []
    for label in read()[name]:
        successors = label_successors(system, moments[-1].state if moments else None)
        step = next(step for each, step, _ in successors if each == label)
        moments.append(Moment.of(step, system.take(moments[-1].state if moments else None, step)))
    kind = "step invariant" if find_property(system, BUGS[name].breaks).on_step else "invariant"
    return Trace(system, tuple(moments), kind, BUGS[name].breaks)


def search(bug):
    """Yield the labels of a shortest counterexample."""
    violation = check(bug.instance(), properties=[bug.breaks], symmetry=True, exactly=True).violation
    if violation is None or violation.length != bug.length:
        sys.exit(f"expected a violation of {bug.breaks} in {bug.length} steps, found {violation and violation.length}")
    yield from label_trace(violation.trace)


def label_trace(trace):
    """Yield the label of each step of a trace."""
    before = None
    for moment in trace.moments:
        successors = label_successors(trace.system, before)
        yield next(label for label, step, state in successors if (step, state) == (moment.step, moment.state))
        before = moment.state


def update(names):
    if unknown := sorted(set(names) - set(BUGS)):
        sys.exit(f"unknown bugs: {', '.join(unknown)}")
    stored = {name: labels for name, labels in read().items() if name in BUGS}
    for name in names or BUGS:
        bug = BUGS[name]
        if names or replay(bug.instance(), stored.get(name, ()), bug.breaks) != bug.length:
            print(name, flush=True)
            stored[name] = list(search(bug))
        # Save after each bug, so that an interrupted run keeps its results.
        write(stored)


if __name__ == "__main__":
    update(sys.argv[1:])
