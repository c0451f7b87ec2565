"""Compare actions that draw an argument with the same actions on every value: `python -m tests.fuzz.drawn_arguments`.

Each generated action has some statements that may fail, change a field or end the step, and a guard that may or may
not require its argument to be stored. The oracle calls it with every value of the type.
"""

import argparse
import sys
import tempfile
from collections import Counter
from pathlib import Path
from random import Random
from unittest.mock import patch

from quorate.checker.semantics import Outcome, StepFailed, System, shape
from quorate.models.language import ModelError

from ..codegen.lower.harness import RoomyHarness, load
from ..programs import compile_once
from ..support.sparse import all_sparse

STATES = 6

MODEL = """
from typing import Annotated

from quorate.models.language import *

Term = Annotated[int, Range(0, 2)]

class Node(Symbol, size="nodes"):
    pass

@record
class Ask:
    to: Node
    term: Term

@record
class Tell:
    to: Node
    quoted: Ask | None

class Model(Protocol):
    nodes: int = 2
    mail: frozenset[Ask | Tell] = shared(frozenset())
    done: set[Ask] = shared(set())
    bag: dict[Ask, Term] = shared({{}})
    queue: Annotated[tuple[Ask, ...], AtMost(2)] = shared(())
    inbox: Map[Node, frozenset[Ask]] = shared(every(frozenset()))
    last: Ask | None = shared(None)
    terms: dict[Term, Ask] = shared({{}})
    count: Term = shared(0)
    flag: bool = shared(False)

    def has(self, m: Ask) -> bool:
        return {helper}

    def need(self, m: Ask) -> None:
        require({helper})

    @action
    def step(self, m: Ask, other: Node) -> None:
{body}
        self.last = m
"""

STORED = (
    "m in self.mail",
    "m in self.done",
    "m in self.bag",
    "self.bag.get(m, 0) > 0",
    "self.bag.get(m, 1) == 2",
    "self.bag.get(m) is not None",
    "m in self.queue",
    "self.queue.count(m) == 1",
    "m in self.inbox[m.to]",
    "m == self.last",
    "m in self.terms.values()",
    "any(x == m for x in self.queue)",
    "any(isinstance(x, Tell) and x.quoted == m for x in self.mail)",
    "m in self.done - self.inbox[m.to]",
    "m in self.done | self.inbox[m.to]",
    "m in [x for x in self.queue if x.term > 0]",
)
OTHER = (
    "m not in self.done",
    "self.bag.get(m, 1) > 0",
    "self.bag.get(m, 0) <= self.count",
    "self.bag[m] > 0",
    "self.flag",
    "m.term > self.count",
    "2 // m.term == 1",
    "self.queue[0] == m",
    "self.terms[m.term] == m",
    "all(x == m for x in self.queue)",
    "Ask(m.to, 0) in self.done",
    "m in self.done | {Ask(m.to, 1)}",
    "m in [Ask(x.to, 2) for x in self.queue]",
)
STATEMENTS = (
    "require({test})",
    "require({test})",
    "require({test})",
    "self.need(m)",
    "require(self.has(m))",
    "assert {test}",
    "if {test}:\n    return",
    "if {test}:\n    require({test})",
    "if {test}:\n    self.flag = True\nelse:\n    require({test})",
    "found = {test}\nrequire(found)",
    "for x in self.queue:\n    require(x == m)",
    "for x in self.queue:\n    if x.to == other:\n        m = x",
    "self.done.add(m)",
    "self.done.add(Ask(other, 1))",
    "self.bag[Ask(other, 0)] = 1",
    "self.last = m",
    "self.count += 1",
    "self.done.remove(m)",
    "m = Ask(other, m.term)",
    "m = present(self.last)",
)


def draw_test(random, depth=2):
    if depth == 0 or random.random() < 0.55:
        return random.choice(STORED if random.random() < 0.7 else OTHER)
    form = random.choice(("({} and {})", "({} and {})", "({} or {})", "(not {})", "({} if {} else {})"))
    return form.format(*(draw_test(random, depth - 1) for _ in range(3)))


def generate(seed):
    random, lines = Random(seed), []
    for statement in (*random.choices(STATEMENTS, k=random.randint(0, 2)), random.choice(STATEMENTS[:5])):
        first, *rest = statement.split("{test}")
        lines += (first + "".join(draw_test(random) + part for part in rest)).splitlines()
    return MODEL.format(helper=draw_test(random), body="\n".join(8 * " " + line for line in lines))


def _summarise(attempts):
    for step, tried in attempts:
        if isinstance(tried, StepFailed):
            yield step, type(tried.cause)
        else:
            yield step, tried.state if isinstance(tried, Outcome) else tried


def compare(seed, folder):
    """Return "drawn", "listed" or "rejected". Raises: `AssertionError` if an engine differs from the oracle."""
    source = generate(seed)
    model = load(folder, source).Model
    try:
        compile_once(model)
    except ModelError:
        return "rejected"
    with patch.object(shape, "select_draws", lambda parameters, possible, of_process: {}):
        oracle = System(model())
        assert not oracle.shape.draws
    with all_sparse(estimates=False):
        native, random = RoomyHarness(model()), Random(seed)
        for _ in range(STATES):
            state = native.drawn(random)
            assert list(_summarise(native.system.attempts(state))) == list(_summarise(oracle.attempts(state))), source
            native.check(state)
        return "drawn" if native.system.shape.draws else "listed"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument("--models", type=int, default=1000)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        seeds = range(options.seed, options.seed + options.models)
        sys.stdout.write(f"{Counter(compare(seed, Path(folder)) for seed in seeds)}\n")


if __name__ == "__main__":
    main()
