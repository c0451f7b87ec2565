"""Fuzz the rule on iteration order: `python -m tests.fuzz.orders --help`.

The generator writes steps with guards, failures and early exits in iterations over a set or dict, and with entries that
may be an iteration's own. Each one that the front end accepts then runs in CPython with every order of the items. If
one order fails, the step must fail in every engine. Otherwise all orders and all engines must have the same outcome.
"""

import argparse
import itertools
import re
import sys
import tempfile
from collections import Counter
from pathlib import Path
from random import Random
from textwrap import indent

from quorate.checker.frontend import compile_model
from quorate.checker.semantics import Outcome, StepFailed
from quorate.checker.semantics.state import freeze_value
from quorate.models.language import Map, ModelError
from quorate.models.language.decorators import Disabled
from quorate.models.language.memo import unchanging_models

from ..codegen.lower.harness import LoweringHarness, load
from ..symbolic.successors import EnginePair

HEADER = """\
from __future__ import annotations
from itertools import permutations, product
from typing import Annotated
from quorate.models.language import *
Small = Annotated[int, Range(0, 2)]
class Node(Process):
    zero: int = parameter("zero")
    flag: bool = durable(False)
    marks: set[tuple[Small, Small]] = durable(set())
    maybe: Small | None = durable(None)
    log: Annotated[tuple[Small, ...], AtMost(2)] = durable(())
    items: frozenset[Small] = durable(frozenset())
    table: dict[Small, Small] = durable({})
    chosen: Map[Small, Small] = durable(every(0))
    def guarded(self, x: int) -> int:
        require(x != 1)
        return x
    def checked(self, x: int) -> int:
        assert x != 2
        return x
    def at(self, slot: Small) -> int:
        return self.chosen[slot]
    def drained(self, x: int) -> int:
        rest = self.log
        for i in range(len(rest)):
            if rest[i] < x:
                rest = rest[1:]
        return len(rest)
    def post(self, key: tuple[int, int]) -> None:
        require(key not in self.marks)
        self.marks.add(key)
    def swapped(self, key: tuple[int, int]) -> tuple[int, int]:
        return key[1], key[0]
"""
FOOTER = """\
class Model(Protocol):
    nodes: Cluster[Node] = cluster(1)
    zero: int = 0
"""

# A row is `kind weight source`, and `|` starts a new line.
GRAMMAR = """
int 8 x
int 4 1
int 3 self.log[x]
int 1 self.log[0]
int 2 self.table[x]
int .5 self.table.get(x, 0)
int 1 present(self.table.get(x))
int .5 present(self.maybe)
int .5 (self.maybe + 0)
int .5 (2 // x)
int .5 (x // self.zero)
int .5 self.at(x)
int .5 self.at(x + 1)
int .5 self.drained(x)
int 1 self.guarded(x)
int 1 self.checked(x)
int .5 (<int> + <int>)
int .5 (<int> if <bool> else <int>)
bool 8 (<int> > <int>)
bool 2 self.flag
bool 1 (x in self.table)
bool 1 (x < len(self.log))
bool 1 (x - 1 < len(self.log) and self.log[x - 1] > 0)
bool 2 (<bool> and <bool>)
bool 2 (<bool> or <bool>)
bool 1 (not <bool>)
bool .5 any(y > <int> for y in self.items)
items 3 for x in self.items
items 1 for x in self.table
items 1 for x in self.table.values()
items .5 for _, x in self.table.items()
items .5 for x in list(self.items)
items .5 for x in self.items - {1}
items .5 for x, _ in permutations(self.items, 2)
items .5 for _, x in product(range(2), self.items)
items .5 for x in filter(lambda x: <bool>, self.items)
items .5 for x in (<int> for x in self.items)
clause 3 <items>
clause 1 <items> if <bool>
clause .5 <items> for z in range(<int>)
clause .5 for z in range(2) <items>
whole 3 any(<bool> <clause>)
whole 3 all(<bool> <clause>)
whole .5 any([<bool> <clause>])
whole .5 all([<bool> <clause>])
whole 1 (sum(<int> <clause>) > 1)
whole .5 (len({<int> <clause>}) > 1)
whole .5 (len({x: <int> for x in self.items}) > 1)
whole .5 (max((<int> <clause>), default=0) > 1)
whole .5 (only((x <clause>), default=0) > 0)
whole .5 (next((1 <clause>), 0) > 0)
whole .5 (1 in (<int> <clause>))
whole .5 self.items.isdisjoint(<int> <clause>)
whole .5 self.items.issuperset(<int> <clause>)
whole .5 self.items.issubset(<int> <clause>)
whole .5 (len(self.items.intersection(<int> <clause>)) > 1)
whole .5 (sorted(self.items, key=lambda x: (<int>, x)) == [0])
whole .5 (max(self.items, key=lambda x: (<int>, x), default=0) > 0)
whole 1 (not <whole>)
whole .5 (<whole> and self.flag)
whole .5 (<whole> or self.flag)
stmt 4 require(<bool>)
stmt 3 assert <bool>
stmt 1 n = <int>
stmt 1 if <bool>:|    raise ValueError
stmt 1 if <bool>:|    continue
stmt 1 if <bool>:|    break
stmt 1 if <bool>:|    return
stmt 1 if <bool>:|    self.flag = True|    break
stmt .5 for w in self.table:|    require(self.log[w] > <int>)
stmt .5 for w in range(2):|    if <int> > w:|        return
stmt 2 if <bool>:|<block>
key 6 (x, 0)
key 2 (x, 1)
key 1 (0, x)
key 1 (x, x)
key 1 (x // 2, 0)
key 1 self.swapped(<key>)
key 1 (<key> if <bool> else <key>)
own 2 self.post(<key>)
own 1 require(<key> in self.marks)
own 1 self.marks.remove(<key>)
own 2 if <key> in self.marks:|    self.marks.discard(<key>)|else:|    self.marks.add(<key>)
own 1 key = <key>|self.post(key)
own 1 key = <key>|if <bool>:|    key = <key>|self.post(key)
own 2 <own>|<own>
own 1 <own>|<stmt>
step 2 <items>:|<entries>
step 3 <items>:|<block>
step 2 require(<whole>)
step 1 assert <whole>
step 1 self.flag = <whole>
step .5 if <whole>:|    raise ValueError
step .5 if <whole>:|    require(False)
"""
ROWS = [line.split(None, 2) for line in GRAMMAR.splitlines() if line]
STEPS_PER_MODEL = 20
ITERATES_TWICE = re.compile(r"(?s)(self\.(?:items|table))\b(?![\[]|\.get).*\1\b(?![\[]|\.get)|permutations")


def expand(random, kind, depth=0, rows=ROWS):
    if kind == "block":
        return indent("\n".join(expand(random, "stmt", depth, rows) for _ in range(random.randint(1, 3))), "    ")
    if kind == "entries":
        return indent(expand(random, "own", depth, rows), "    ")
    fitting = [row for row in rows if row[0] == kind]
    if depth > 3:
        fitting = [row for row in fitting if f"<{kind}>" not in row[2] and "<block>" not in row[2]]
    ((_, _, source),) = random.choices(fitting, [float(row[1]) for row in fitting])
    return re.sub(r"<(\w+)>", lambda hole: expand(random, hole[1], depth + 1, rows), source.replace("|", "\n"))


def as_action(name, body):
    return indent(f"@action\ndef {name}(self) -> None:\n{indent(body, '    ')}\n", "    ")


class OrderedSet(frozenset):
    """A set that iterates in the order in which it was given its items."""

    def __init__(self, items):
        self.order = items

    def __iter__(self):
        return iter(self.order)

    def __sub__(self, other):
        return OrderedSet([each for each in self.order if each not in other])


def outcome(module, name, fields):
    node = module.Node.__new__(module.Node)
    vars(node).update(fields, zero=0, marks=set(fields["marks"]))
    try:
        getattr(node, name)()
    except Disabled:
        return "disabled"
    except Exception:
        return "failed"
    return node.flag, frozenset(node.marks)


def outcomes(module, name, fields):
    """Return the outcomes of a step in every order of the set and the dict."""
    orders = itertools.product(itertools.permutations(fields["items"]), itertools.permutations(fields["table"].items()))
    return {outcome(module, name, {**fields, "items": OrderedSet(one), "table": dict(other)}) for one, other in orders}


def draw_fields(random):
    members, keys = (random.sample(range(3), random.randint(1, 3)) for _ in range(2))
    return {
        "flag": random.random() < 0.5,
        "marks": frozenset(key for key in itertools.product(range(3), repeat=2) if random.random() < 0.3),
        "maybe": random.choice([None, 0, 2]),
        "log": tuple(random.choices(range(3), k=random.randrange(3))),
        "items": frozenset(members),
        "table": {key: random.randrange(3) for key in keys},
        "chosen": Map({0: 2, 1: 0, 2: 1}),
    }


def behaviour_of(module, name, random):
    """Return what the order decides in some random state: the `result`, only a `failure`, or `nothing`."""
    found = [outcomes(module, name, draw_fields(random)) for _ in range(60)]
    if any(len(each - {"failed"}) > 1 for each in found):
        return "result"
    return "failure" if any(len(each) > 1 for each in found) else "nothing"


def load_steps(bodies, folder):
    steps = [as_action(f"step{i}", body) for i, body in enumerate(bodies)]
    return load(folder, "".join([HEADER, *steps, FOOTER])), steps


def compare_engines(bodies, folder, random, states=8):
    """Assert that each engine fails a step if and only if some order does, and otherwise agrees with CPython."""
    (plain, _), (checked, _) = (load_steps(bodies, folder) for _ in range(2))  # a check recompiles the functions
    native = LoweringHarness(checked.Model())
    system, drawn = native.system, []
    start = next(tried.state for _, tried in system.attempts(None))
    for fields in (draw_fields(random) for _ in range(states)):
        stored = freeze_value(system.shape.converters["nodes"].freeze(tuple(fields.values())))
        drawn.append(state := start._replace(processes=(system.same("nodes", stored),)))
        actual = {step.name: tried for step, tried in system.attempts(state)}
        for number, body in enumerate(bodies):
            expected, tried = outcomes(plain, f"step{number}", fields), actual.get(f"step{number}")
            if isinstance(tried, StepFailed):
                # Two iterations over one collection are given separate orders.
                assert "failed" in expected or ITERATES_TWICE.search(body), f"{body}\nfails with {fields}"
            else:
                found = tuple(tried.state.processes[0][:2]) if isinstance(tried, Outcome) else "disabled"
                assert expected == {found}, f"{body}\ngives {found} with {fields}"
        native.check(state)
    EnginePair(checked.Model()).agree(drawn[:4])
    del sys.modules[plain.__name__], sys.modules[checked.__name__]


def classify(bodies, folder, random):
    """Return the verdict of the front end on each step, and what its order decides. Compare the accepted ones."""
    module, steps = load_steps(bodies, folder)
    try:
        with unchanging_models():
            compile_model(module.Model)
        errors = []
    except ModelError as error:
        errors = [error, *getattr(error, "others", ())]
    results, first = [], HEADER.count("\n") + 1
    for number, source in enumerate(steps):
        lines = range(first, first := first + source.count("\n"))
        codes = {each.code for each in errors if each.place.line in lines}
        verdict = "accepted" if not codes else "refused" if codes == {"order-dependent"} else "invalid"
        results.append(f"{verdict} {behaviour_of(module, f'step{number}', random)}")
    del sys.modules[module.__name__]
    accepted = [body for body, result in zip(bodies, results, strict=True) if result.startswith("accepted")]
    compare_engines(accepted, folder, random)
    return results


def try_model(seed, folder):
    """Return each generated step with its classification."""
    random = Random(seed)
    bodies = [expand(random, "step") for _ in range(STEPS_PER_MODEL)]
    return list(zip(bodies, classify(bodies, folder, random), strict=True))


def main():
    parser = argparse.ArgumentParser(description="Check the rule on the order of sets and dicts by brute force.")
    parser.add_argument("--models", type=int, default=200, help=f"each has {STEPS_PER_MODEL} steps (default: 200)")
    parser.add_argument("--seed", type=int, default=0, help="the seed of the first model")
    parser.add_argument("--show", default="accepted result", help="the steps to print (default: %(default)s)")
    options, total = parser.parse_args(), Counter()
    with tempfile.TemporaryDirectory() as folder:
        for seed in range(options.seed, options.seed + options.models):
            for source, result in try_model(seed, Path(folder)):
                total[result] += 1
                if result == options.show:
                    print(f"# seed {seed}\n{source}", flush=True)
    for name, count in sorted(total.items()):
        print(f"{count:9,}  {name}")
    return 1 if total["accepted result"] else 0


if __name__ == "__main__":
    sys.exit(main())
