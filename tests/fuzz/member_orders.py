"""Fuzz the iterations over a cluster that keep its symmetry: `python -m tests.fuzz.member_orders --help`.

The generator writes a step with guards, failures and early exits in iterations over a cluster. If the cluster stays
symmetric, the step runs in CPython with every order of its members. It must fail in every engine if one order fails,
and otherwise have the outcome of all orders.
"""

import argparse
import itertools
import sys
import tempfile
from collections import Counter
from pathlib import Path
from random import Random
from types import SimpleNamespace

from quorate.checker.frontend import compile_model
from quorate.checker.semantics import Outcome, StepFailed
from quorate.models.language import ModelError
from quorate.models.language.decorators import Disabled

from ..codegen.lower.harness import LoweringHarness, load
from ..symbolic.successors import EnginePair
from .orders import as_action, expand

HEADER = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *
Small = Annotated[int, Range(0, 2)]
class Node(Process):
    n: Small = durable(0)
    log: Annotated[tuple[Small, ...], AtMost(2)] = durable(())
def guarded(node: Node) -> int:
    require(node.n != 1)
    return node.n
def checked(node: Node) -> int:
    assert node.n != 2
    return node.n
class Model(Protocol):
    nodes: Cluster[Node] = cluster(3)
    flag: bool = shared(False)
"""

# The format is that of `orders.GRAMMAR`. A `pair` is a condition on both `a` and `b`.
GRAMMAR = """
int 4 a.n
int 2 1
int 3 a.log[-1]
int 1 a.log[a.n]
int 1 (2 // a.n)
int 1 checked(a)
other 3 b.n
other 3 b.log[-1]
other 1 b.log[a.n]
other 1 checked(b)
bool 8 (<int> > <int>)
bool 1 (len(a.log) > 0)
bool 1 (a.n - 1 < len(a.log) and a.log[a.n - 1] > 0)
bool 2 (<bool> and <bool>)
bool 2 (<bool> or <bool>)
bool 1 (not <bool>)
bool 1 any(<pair> <others>)
bool 1 all(<pair> <others>)
pair 4 (<int> >= <other>)
pair 2 (<int> > <other>)
pair 1 (a.id == b.id or <pair>)
pair 1 (a.id != b.id and <pair>)
pair 1 (<pair> or <pair>)
pair 1 (<bool> and <pair>)
items 6 for a in self.nodes
items 1 for a in [c for c in self.nodes if c.n > 0]
items 1 for a in (c for c in self.nodes if c.log[0] > 0)
items .5 for a in [c for c in self.nodes for _ in c.log]
others 4 for b in self.nodes
others 2 for b in self.nodes if a.id != b.id
others 1 for b in self.nodes if b.n > 0
whole 2 any(<bool> <items>)
whole 2 all(<bool> <items>)
whole 1 all(<bool> <items> if <bool>)
whole 2 any(<pair> <items> <others>)
whole 2 all(<pair> <items> <others>)
whole 1 any(all(<pair> <others>) <items>)
whole 1 all(any(<pair> <others>) <items>)
whole .5 any(<bool> and z > 0 for z in range(2) <items>)
whole .5 next((True <items> if <bool>), False)
whole 1 (<whole> or <whole>)
stmt 4 require(<bool>)
stmt 2 assert <bool>
stmt 1 require(min(1, guarded(a)) <= <int>)
stmt 1 if <bool>:|    continue
stmt 1 if <bool>:|    return
stmt 1 if <bool>:|    self.flag = True|    break
step 3 <items>:|<block>
step 2 require(<whole>)
step 2 self.flag = <whole>
step .5 assert <whole>
"""
ROWS = [line.split(None, 2) for line in GRAMMAR.splitlines() if line]


def outcome(module, nodes):
    model = SimpleNamespace(nodes=nodes, flag=False)
    try:
        module.Model.step(model)
    except Disabled:
        return "disabled"
    except Exception:
        return "failed"
    return model.flag


def draw_node(random):
    return random.randrange(3), tuple(random.choices(range(3), k=random.choice((0, 1, 2, 2))))


def compare_engines(body, plain, checked, random, states=12):
    """Assert that each engine fails the step if and only if some order does. Return whether the order ever mattered."""
    native = LoweringHarness(checked.Model())
    system, drawn, matters = native.system, [], False
    start = next(tried.state for _, tried in system.attempts(None))
    for _ in range(states):
        fields = [draw_node(random) for _ in range(3)]
        nodes = [SimpleNamespace(id=number, n=n, log=log) for number, (n, log) in enumerate(fields)]
        expected = {outcome(plain, order) for order in itertools.permutations(nodes)}
        matters |= len(expected) > 1
        drawn.append(state := start._replace(processes=tuple(system.same("nodes", own) for own in fields)))
        tried = next((tried for _, tried in system.attempts(state)), None)
        if isinstance(tried, StepFailed):
            assert "failed" in expected, f"{body}\nfails with {fields}"
        else:
            found = tried.state.shared[0] if isinstance(tried, Outcome) else "disabled"
            assert expected == {found}, f"{body}\ngives {found} with {fields}"
        native.check(state)
    EnginePair(checked.Model()).agree(drawn[:3])
    return matters


def try_step(seed, folder):
    """Generate and check a step, and return what the front end made of it."""
    random = Random(seed)
    body = expand(random, "step", rows=ROWS)
    plain, checked = (load(folder, HEADER + as_action("step", body)) for _ in range(2))  # a check recompiles the step
    try:
        if compile_model(checked.Model).asymmetric:
            return "asymmetric"
    except ModelError:
        return "refused"
    else:
        return "order decides a failure" if compare_engines(body, plain, checked, random) else "order decides nothing"
    finally:
        del sys.modules[plain.__name__], sys.modules[checked.__name__]


def main():
    parser = argparse.ArgumentParser(description="Check the iterations over a symmetric cluster by brute force.")
    parser.add_argument("--steps", type=int, default=1000, help="the number of steps (default: 1000)")
    parser.add_argument("--seed", type=int, default=0, help="the seed of the first step")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        total = Counter(try_step(seed, Path(folder)) for seed in range(options.seed, options.seed + options.steps))
    for name, count in sorted(total.items()):
        print(f"{count:9,}  {name}")


if __name__ == "__main__":
    main()
