"""Fuzz the guard rule: `python -m tests.fuzz.guards --help`.

The generator writes steps that use `heard` in any way. Each one that the front end accepts then runs in CPython with
every set of messages. If it is enabled or fails with one set, it must have the same outcome with each larger set.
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
from quorate.models.language import Map, ModelError, Ref
from quorate.models.language.decorators import Disabled
from quorate.models.language.memo import unchanging_models
from quorate.models.language.process import ProcessContext

from ..codegen.lower.harness import load

HEADER = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *
Small = Annotated[int, Range(0, 1)]
POWERS, CREDITS = (2, 0, 1), (1, -1, 1)
@message
class Vote:
    round: Small
class Node(Process):
    flag: bool = durable(False)
    small: Small = durable(0)
    signed: Annotated[int, Range(-1, 1)] = durable(0)
    maybe: Small | None = durable(None)
    log: Annotated[tuple[Small, ...], AtMost(1)] = durable(())
    known: frozenset[Ref[Node]] = durable(frozenset())
    power: Map[Ref[Node], Small] = durable(every(1))
"""
FOOTER = """\
class Model(Protocol):
    nodes: Cluster[Node] = cluster(3)
    network = MessageSet()
"""

# A row is `kind weight source`, and `|` starts a new line. The locals `b`, `n`, `s`, `r` and `i` always have a value.
LEAVES = """
bool 2 b
bool 1 self.flag
bool 3 (len(<set>) >= 2)
bool 2 (r in <set>)
bool 1 (r not in <set>)
bool 2 (sum(<weight> for r in <set>) >= <weight>)
bool .5 True
bool .5 False
bool .7 (self.log[0] == 1)
bool .7 (r in <set> or self.log[0] == 1)
bool .5 (self.signed < len(self.log) and self.log[self.signed] == 1)
bool .3 (self.maybe is not None and self.maybe > 0)
int 3 n
int 3 len(<set>)
int 4 <weight>
weight 2 1
weight 1 0
weight 1 self.small
weight 1 self.power[r]
weight 1 POWERS[rank(r)]
weight 1 self.signed
weight 1 CREDITS[rank(r)]
weight .2 (-1)
set 3 s
set 3 heard(self, Vote(i))
set 1 heard(self, Vote(self.signed))
set .5 heard(self, Vote(self.maybe))
set 1 heard(self, Vote, where=lambda m: m.round >= i)
set .7 self.known
set .5 self.peers
stmt 2 b = <bool>
stmt 2 b = True
stmt 1 b = False
stmt 1 b = b or <bool>
stmt 1 b = b and <bool>
stmt 1 n = <int>
stmt 3 n += <weight>
stmt 1 n += <int>
stmt 1 n -= <weight>
stmt .5 n = max(n, <int>)
stmt 1 s = <set>
stmt 2 s = s.union(<set>)
stmt 1 s = s & <set>
stmt 1 s = s - <set>
stmt 1 s = s.union({r})
stmt 2 <own>
"""
COMPOUNDS = """
bool 3 (<bool> and <bool>)
bool 3 (<bool> or <bool>)
bool 1.5 (not <bool>)
bool .2 (<bool> == True)
bool .2 (<bool> is False)
bool 4 (<int> >= <weight> + 1)
bool 1 (<int> < <int>)
bool .3 (<int> == <int>)
bool 1 bool(<set>)
bool 1 (self.known <= <set>)
bool .5 (<set> < <set>)
bool .3 <set>.isdisjoint(<set>)
bool 1 self.is_quorum(<set>)
bool 2 any(<bool> <clause>)
bool 2 all(<bool> <clause>)
bool .5 any([<bool> <clause>])
bool .5 all((<bool>, <bool>))
bool 2 (<bool> if <bool> else <bool>)
bool 4 <call>
int 2 (<int> + <int>)
int 1 (<int> - <int>)
int 1 (<int> * <int>)
int 1 (<int> // 2)
int .3 (2 // <int>)
int .2 (<int> % 2)
int .2 abs(<int>)
int 3 sum(<int> <clause>)
int 1 sum(<bool> <clause>)
int 1 len([<weight> <clause>])
int 1 min(<int>, <int>)
int 1 max((<int> <clause>), default=<weight>)
int .5 min((<weight> <clause>), default=2)
int .2 max(<int> <clause>)
int 1 (<int> if <bool> else <weight>)
int .5 (<int>, <int>)[i]
int .3 {i: <int> for i in range(2)}[0]
int 2 <call>
set 2 <set>.union(<set>)
set 2 (<set> & <set>)
set 1 (<set> - <set>)
set .2 (<set> ^ <set>)
set 2 frozenset(r for r in <set> if <bool>)
set 1 self.known.union(*(<set> <clause>))
set 1 (<set> if <bool> else frozenset())
set .5 (<set> if <bool> else <set>)
set 1 <call>
clause 2 for r in <set>
clause 2 for i in range(2)
clause 1 for r in self.peers if <bool>
clause .3 for i in range(len(<set>) // 2)
clause .3 for s in (<set>, <set>)
stmt 4 if <bool>:|<block>
stmt 2 if <bool>:|<block>|else:|<block>
stmt 1 for r in <set>:|<loop>
stmt 3 for i in range(2):|<loop>
"""
OWN = {
    "step": "own 3 require(<bool>)\nown 1 self.small = 1\nown 1 return\nown .3 assert <bool>\nown .3 self.flag = <bool>"
    "\nown .3 self.send(r, Vote(i))\nown .3 self.small -= 2",
    "bool": "own 2 return True\nown 2 return False\nown 2 return <bool>\nown .3 require(<bool>)",
    "int": "own 1 return <weight>\nown 1 return <int>",
    "set": "own 1 return frozenset()\nown 1 return <set>",
}
JUMPS = "\nown 2 continue\nown 2 break"
TYPES = {"bool": "bool", "int": "int", "set": "frozenset[Ref[Node]]"}
GUARDS = {"bool": "{}", "int": "{} >= 1", "set": "len({}) >= 2"}
# The variable in focus starts independent of the messages, and the others depend on them.
STARTS = {
    "b": ("self.flag", "r in heard(self, Vote(1))"),
    "n": ("self.small", "len(heard(self, Vote(1)))"),
    "s": ("self.known", "heard(self, Vote(0))"),
}
START = "r, i = self.id, self.small\n"

REFS = [Ref("nodes", index) for index in range(3)]
MESSAGES = list(itertools.product(REFS, range(2)))
STEPS_PER_MODEL = 12


class StepGenerator:
    """The generator of one action and its helpers.

    Most random statements do not affect the guard. With a `focus`, all of them assign that variable or, for `own`,
    return from the helper that the guard calls.
    """

    def __init__(self, random, name):
        self.random, self.name, self.helpers = random, name, []
        self.focus = random.choice(["b", "n", "s", "own", "own", "", ""])

    def expand(self, kind, depth, own):
        if kind in ("block", "loop"):
            own += JUMPS * (kind == "loop")
            return indent("\n".join(self.expand("stmt", depth, own) for _ in range(self.random.randint(1, 2))), "    ")
        is_leaf = kind in ("weight", "own") or depth <= 0 or (depth < 2 and self.random.random() < 0.5)
        table = f"{LEAVES}{own}" if is_leaf and kind != "clause" else COMPOUNDS
        rows = [row for line in table.splitlines() if line and (row := line.split(None, 2))[0] == kind]
        if kind == "stmt" and is_leaf and self.focus:
            rows = [row for row in rows if row[2].startswith((f"{self.focus} ", "<own>"))]
        ((_, _, source),) = self.random.choices(rows, [float(row[1]) for row in rows])
        if source == "<call>":
            return self.helper(kind)

        def fill(hole):
            return self.expand(hole[1], 0 if self.focus and hole[1] in TYPES else depth - 1, own)

        return re.sub(r"<(\w+)>", fill, source.replace("|", "\n"))

    def helper(self, kind):
        if len(self.helpers) >= 2:
            return self.expand(kind, 0, "")
        self.helpers.append("")
        number, result = len(self.helpers) - 1, self.expand("own", 1, OWN[kind].partition("\nown .")[0])
        header = f"def {self.name}_{number}(self, b: bool, n: int, s: {TYPES['set']}) -> {TYPES[kind]}:"
        body = f"{START}{self.expand('stmt', 2, OWN[kind])}\n{result}"
        self.helpers[number] = f"{header}\n{indent(body, '    ')}\n"
        return f"self.{self.name}_{number}({', '.join(self.expand(each, 0, '') for each in TYPES)})"

    def step(self):
        starts = (f"{name} = {values[name != self.focus]}" for name, values in STARTS.items())
        lines = [START + "\n".join(starts)]
        if self.focus == "own":
            kind = self.random.choice(["bool", "bool", "int", "set"])
            guard = GUARDS[kind].format(self.helper(kind))
        elif self.focus:
            if (
                self.focus == "n" and self.random.random() < 0.5
            ):  # a field may leave its range between `heard` and the guard
                lines.append("self.small -= 1")
            lines.append(self.expand("stmt", 2, "own 1 pass"))
            guard = GUARDS[dict(zip("bns", TYPES, strict=True))[self.focus]].format(self.focus)
        else:
            lines += [self.expand("stmt", 1, OWN["step"]) for _ in range(self.random.randint(0, 2))]
            guard = self.expand("bool", 2, "")
        body = indent("\n".join([*lines, f"require({guard})"]), "    ")
        source = "".join([*self.helpers, f"@action\ndef {self.name}(self) -> None:\n{body}\n"])
        return indent(rename_targets(source), "    ")


def rename_targets(source):
    """Give each loop over a set a new variable, since one that outlives the loop would depend on the order."""
    lines, loops = [], []
    for number, line in enumerate(source.splitlines()):
        margin = len(line) - len(line.lstrip())
        loops = [each for each in loops if each[0] < margin]
        start, rest = ("for r in", line.lstrip()[8:]) if line.lstrip().startswith("for r in") else ("", line.lstrip())
        rest = re.sub(r"\br\b", loops[-1][1], rest) if loops else rest
        if start:
            loops.append((margin, f"r{number}"))
        lines.append(" " * margin + start.replace(" r ", f" r{number} ") + rest)
    return "\n".join(lines) + "\n"


def outcome(module, name, fields, messages):
    """Run a step in CPython. Return None if it is disabled."""

    def hear(kind, message, where):
        matches = where or message.__eq__
        return frozenset(source for source, number in messages if matches(kind(number)))

    node = module.Node.__new__(module.Node)
    vars(node).update(fields, _seat=ProcessContext(REFS[0], frozenset(REFS), lambda _: REFS, {}, hear=hear))
    try:
        getattr(node, name)()
    except Disabled:
        return None
    except Exception:
        return "failed"
    return [getattr(node, each) for each in fields], Counter(node._seat.outbox)


def random_fields(random):
    return {
        "flag": random.random() < 0.5,
        "small": random.randint(0, 1),
        "signed": random.randint(-1, 1),
        "maybe": random.choice([None, 0, 1]),
        "log": random.choice([(), (), (0,), (1,)]),
        "known": frozenset(random.sample(REFS, random.randint(0, 2))),
        "power": Map({ref: random.randint(0, 1) for ref in REFS}),
    }


def classify(module, name, random):
    """Return whether a step's outcome is `constant`, `monotone` or `unsound` in the messages, in random states."""
    subsets = [frozenset(each) for size in range(7) for each in itertools.combinations(MESSAGES, size)]
    found = "constant"
    for fields in (random_fields(random) for _ in range(6)):
        outcomes = {messages: outcome(module, name, fields, messages) for messages in subsets}
        for messages, extra in itertools.product(subsets, MESSAGES):
            if outcomes[messages] != outcomes[messages | {extra}]:
                if outcomes[messages] is not None:
                    return "unsound"
                found = "monotone"
    return found


def try_model(seed, folder):
    """Return the number of steps by verdict and actual behaviour, and the source of those accepted wrongly."""
    random = Random(seed)
    steps = {f"step{i}": StepGenerator(random, f"step{i}").step() for i in range(STEPS_PER_MODEL)}
    module = load(folder, "".join([HEADER, *steps.values(), FOOTER]))
    try:
        with unchanging_models():
            compile_model(module.Model)
        errors = []
    except ModelError as error:
        errors = [error, *getattr(error, "others", ())]
    counts, wrong, first = Counter(), [], HEADER.count("\n") + 1
    for name, source in steps.items():
        lines = range(first, first := first + source.count("\n"))
        codes = {each.code for each in errors if each.place.line in lines}
        verdict = "accepted" if not codes else "refused" if all(c.startswith("heard-") for c in codes) else "invalid"
        behaviour = classify(module, name, random) if verdict != "invalid" else ""
        counts[f"{verdict} {behaviour}".strip()] += 1
        wrong += [source] * ((verdict, behaviour) == ("accepted", "unsound"))
    del sys.modules[module.__name__]
    return counts, wrong


def main():
    parser = argparse.ArgumentParser(description="Check the guard rule for heard(...) by brute force.")
    parser.add_argument("--models", type=int, default=1000, help=f"each has {STEPS_PER_MODEL} steps (default: 1000)")
    parser.add_argument("--seed", type=int, default=0, help="the seed of the first model")
    options, total = parser.parse_args(), Counter()
    with tempfile.TemporaryDirectory() as folder:
        for seed in range(options.seed, options.seed + options.models):
            counts, wrong = try_model(seed, Path(folder))
            total += counts
            for source in wrong:
                print(f"# seed {seed}\n{source}", flush=True)
    for name, count in sorted(total.items()):
        print(f"{count:9,}  {name}")
    return 1 if total["accepted unsound"] else 0


if __name__ == "__main__":
    sys.exit(main())
