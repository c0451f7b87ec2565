"""The step of each mutant's stored counterexample at which the original protocol first behaves differently.

    python -m tests.models.divergences

rewrites `divergences.txt`. In its diff, check that each step is one that the mutant changes.
"""

from pathlib import Path

from quorate.checker.semantics import System
from quorate.models.mutants import MUTANTS
from quorate.traces.stored.states import encode_state

from . import counterexamples

FILE = Path(__file__).with_suffix(".txt")


def read():
    return dict(line.split(" ", 1) for line in FILE.read_text().splitlines())


def run(protocol, labels):
    """Yield the state after each step, as JSON, up to the first step that is not enabled."""
    system, state = System(protocol), None
    for wanted in labels:
        successors = counterexamples.label_successors(system, state)
        state = next((after for label, _, after in successors if label == wanted), None)
        if state is None:
            return
        yield encode_state(system, state)


def agree(left, right):
    """Compare JSON values, apart from the fields that only one of them has."""
    if isinstance(left, dict) and isinstance(right, dict):
        return all(agree(left[key], right[key]) for key in left.keys() & right.keys())
    if isinstance(left, list) and isinstance(right, list):
        return len(left) == len(right) and all(map(agree, left, right, strict=True))
    return left == right


def find(mutant, labels):
    """Describe the first step that the original cannot take, or after which its state differs."""
    original = run(mutant.original(**mutant.parameters), labels)
    for number, (label, state) in enumerate(zip(labels, run(mutant.instance(), labels), strict=True)):
        expected = next(original, None)
        if expected is None or not agree(state, expected):
            return f"{number} {label} {'disabled' if expected is None else 'differs'}"
    return "never"


if __name__ == "__main__":
    stored = counterexamples.read()
    FILE.write_text("".join(f"{name} {find(MUTANTS[name], stored[name])}\n" for name in stored if name in MUTANTS))
