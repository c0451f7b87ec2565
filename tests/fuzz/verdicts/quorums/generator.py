"""Small voting protocols that call `heard`, have Byzantine processes, or both.

Random properties would mostly fail at once. So the oracle first tries many, and the model keeps either some that hold,
or the one that fails latest. The docstring of a process class lists the message classes that it hears.
"""

from itertools import combinations_with_replacement, product
from random import Random
from textwrap import indent

from ..oracle.language import run_module
from ..oracle.search import search
from .system import InboxSystem

HEADER = """\
from __future__ import annotations
from typing import Annotated, Any
from quorate.models.language import *
"""

VALUES = {
    "flag": ("Value = bool", ""),
    "level": ('Value = Annotated[int, Range(0, "top")]', "top: int = 1"),
    "single": ('Value = Annotated[int, Range(0, "top")]', "top: int = 0"),
    "phase": ('Value = Annotated[int, Range(0, "f")]', "f: int = 1"),
    "path": ("Value = Annotated[tuple[bool, ...], AtMost(1)]", ""),
    "symbol": ('class Value(Symbol, size="values"):\n    pass', "values: int = 2"),
}
"""The declaration of each type of value, and its parameter."""

FAULTS = ("Crash(times=1, of={})", 'Crash(times="crashes", of={})', "Crash(stays_down=True, of={})", "Partition()")

BOUNDED_NETWORKS = ('Bag(copies=1, capacity="messages")', 'Fifo(capacity="messages")', "Bag(duplicates=1)")

COUNTS = (
    "len({0}) >= {k}",
    "len({0}) >= {k}",
    "len({0}) >= {k}",
    "len({0}) > {k} - 1",
    "not len({0}) < {k}",
    "len({0} | {1}) >= {k}",
    "len({0} & {1}) >= {k}",
    "len({0}) + len({1}) >= {k} + 1",
    "len({0}) >= {k} or len({1}) >= 3",
    "len({0} - {{self.id}}) >= {k}",
    "self.members(Voter) <= {0}",
    "all(p in {0} for p in self.members(Voter) if rank(p) > 0)",
    "any(p in {1} for p in {0})",
    "sum(rank(p) + 1 for p in {0} & self.members(Voter)) >= {k} + 1",
    "self.is_enough({0})",
)
MAJORITY = "self.is_quorum({0} & self.members(Voter))"
"""A majority of the voters, also when a learner counts them."""
NEGATIVE_COUNTS = ("len({0}) == {k}", "not {0}", "len({0} - {1}) >= 1", "all(p in self.peers for p in {0})")
"""Guards that more messages can make false, which the product must reject."""


class _Draft:
    def __init__(self, random):
        self.random, self.choice = random, random.choice
        self.value = self.choice(list(VALUES))
        self.hears = self.chance(0.85)
        self.has_learner = self.chance(0.55)
        self.is_byzantine = not self.hears or self.chance(0.75)
        self.is_signed = {name: self.hears and self.chance(0.35) for name in ("Vote", "Result")}
        self.decider = "Learner" if self.has_learner else "Voter"
        self.heard = {"Voter": set(), "Learner": set()}
        self.ending = self.choice(["", "handler", "action"] if self.hears else ["", "handler"])
        self.has_origin = self.chance(0.25) and not self.has_learner

    def chance(self, probability):
        return self.random.random() < probability

    def senders(self, kind, value):
        is_ordered = self.value in ("level", "single", "phase")
        patterns = ["", f", where=lambda x: x.value == {value}", f", where=lambda x: x.value != {value}"]
        patterns += [f", where=lambda x: x.value > {value}", f", where=lambda x: x.value <= {value}"] * is_ordered
        if self.has_origin and kind == "Vote":
            return f"heard(self, Vote{self.choice([*patterns, ', where=lambda x: x.origin in self.peers'])})"
        exact = [f"{kind}({value})"] * 5 + [f"{kind}({value} - 1)", f"{kind}({value} + 1)"] * is_ordered
        return f"heard(self, {self.choice([*exact, *(kind + each for each in patterns)])})"

    def guard(self, owner, kind, value):
        self.heard[owner].add(kind)
        count = self.choice(NEGATIVE_COUNTS if self.chance(0.03) else COUNTS)
        if self.chance(0.15):
            count = MAJORITY
        k = self.choice([1, 2, 2, 3]) if kind == "Vote" else self.choice([1, 1, 2])
        return f"require({count.format(self.senders(kind, value), self.senders(kind, value), k=k)})"

    def send(self, kind, value, to):
        message = f"{kind}({value}{', self.id' * (self.has_origin and kind == 'Vote')})"
        forms = [f"self.broadcast({message}, to={to})"] * 3
        if to == "Voter" == self.decider:
            forms += [f"self.broadcast({message})", f"self.send(self.id, {message})"]
            if self.is_signed[kind] and kind == "Result" and self.ending == "handler":
                # A faulty peer can return this one to its author's handler.
                forms += [f"self.broadcast({message})"] * 6
        return self.choice(forms)

    def voter(self):
        keeping = self.choice(["durable", "durable", "volatile"])
        body = "require(self.voted is None)", "self.voted = v", self.send("Vote", "v", self.decider)
        steps = [_method("@action", "vote(self, v: Value)", *body)]
        if self.value == "phase":  # the range of this step's result makes `f` look like an ordinary bound
            steps += [
                "phase: Value = durable(0)",
                _method("@action", "advance(self)", "require(self.voted == 1)", "self.phase += 1"),
            ]
        return [f"voted: Value | None = {keeping}(None)", *steps]

    def decide(self):
        value = "v" if self.hears else "m.value"
        ready = self.choice(["self.chosen is None", "self.chosen is None", f"self.chosen != {value}"])
        body = [f"self.chosen = {value}", *[self.send("Result", value, "Voter")] * bool(self.ending)]
        if self.hears:
            guards = [f"require({ready})", self.guard(self.decider, "Vote", value)]
            step = _method("@action", "choose(self, v: Value)", *self.random.sample(guards, 2), *body)
        else:
            step = _method("@receive", f"on_vote(self, m: Vote{self.sender('Voter')})", f"require({ready})", *body)
        return ["chosen: Value | None = durable(None)", step]

    def sender(self, real):
        """Return the parameter for a handler's sender, if any. Its annotation may name the wrong class."""
        named = self.choice([None, real, real, "Process", "Any", "Voter", self.decider])
        return f", sender: Ref[{named}]" if named else ""

    def finish(self):
        if not self.ending:
            return []
        value = "v" if self.ending == "action" else "m.value"
        body = [f"require(self.voted {self.choice(['==', '!='])} {value})", "self.done = True"]
        if self.ending == "action":
            step = _method("@action", "finish(self, v: Value)", self.guard("Voter", "Result", value), *body)
        else:
            guards = [self.guard("Voter", "Vote", value)] if self.hears and self.chance(0.5) else []
            step = _method("@receive", f"on_result(self, m: Result{self.sender(self.decider)})", *guards, *body)
        return ["done: bool = durable(False)", step]

    def process(self, name, members):
        hears = [f'"""Hears {" ".join(sorted(self.heard[name]))}"""'] if self.heard[name] else []
        helper = "def is_enough(self, some: frozenset[Ref[Process]]) -> bool:\n    return 2 * len(some) > 2"
        members = [*hears, *members, *[helper] * any("is_enough" in each for each in members)]
        return f"class {name}(Process):\n" + indent("\n".join(members), "    ")

    def protocol(self):
        owner = self.choice(["Voter", "Voter", "Process"])
        at_most = "'f'" if self.value == "phase" else self.choice([1, 1, 1, 2, "'f'"])
        faults = [f"Byzantine(at_most={at_most}, of={owner})"] * self.is_byzantine
        faults += [self.choice(FAULTS).format(self.choice(["Voter", self.decider]))] * self.chance(0.25)
        self.random.shuffle(faults)
        network = "MessageSet()" if self.hears or self.chance(0.3) else self.choice(BOUNDED_NETWORKS)
        settings = f"network = {network}\nfaults = ({''.join(f'{each}, ' for each in faults)})"
        defaults = {"'f'": "f: int = 1", '"crashes"': "crashes: int = 1", '"messages"': "messages: int = 2"}
        lines = [f"voters: Cluster[Voter] = cluster({self.choice([2, 3])})", VALUES[self.value][1]]
        lines += ["learners: Cluster[Learner] = cluster(1)"] * self.has_learner
        lines += [line for name, line in defaults.items() if name in settings and line not in lines]
        return "class Model(Protocol):\n" + indent("\n".join([*filter(None, lines), settings]), "    ")

    def source(self):
        messages = [
            f"@message{'(signed=True)' * self.is_signed[name]}\nclass {name}:\n    value: Value"
            + "\n    origin: Ref[Voter]" * (self.has_origin and name == "Vote")
            for name in ("Vote", "Result")[: 1 + bool(self.ending)]
        ]
        voter, decider = [*self.voter(), *self.finish()], self.decide()
        processes = {"Voter": voter, "Learner": decider} if self.has_learner else {"Voter": [*voter, *decider]}
        classes = [self.process(name, members) for name, members in processes.items()]
        return "\n\n".join([HEADER, VALUES[self.value][0], *messages, *classes, self.protocol()]) + "\n"

    def claims(self):
        """Return the bodies of candidate invariants, each of which rules out a situation of two correct processes."""
        deciders = "learners" if self.has_learner else "voters"
        tests = [
            ("voters", "{}.voted is None"),
            ("voters", "{}.voted is not None"),
            (deciders, "{}.chosen is not None"),
        ]
        tests += [("voters", "{}.done")] * bool(self.ending)
        claims = [f"not any(a.chosen is not None for a in self.{deciders})"]
        for ((one, first), (other, second)), others in product(
            combinations_with_replacement(tests, 2),
            ["", " and not any(is_faulty(c) for c in self.voters)"][: 1 + self.is_byzantine],
        ):
            test = f"{first.format('a')} and {second.format('b')}" + " and a.id != b.id" * (one == other)
            pairs = f"for a in self.{one} for b in self.{other} if not is_faulty(a) and not is_faulty(b)"
            claims.append(f"not (any({test} {pairs}){others})")
        chosen = f"for a in self.{deciders} if a.chosen is not None"
        for count in (1, 2, 3):
            claims.append(f"all(sum(b.voted == a.chosen for b in self.voters) >= {count} {chosen})")
            claims.append(f"all(sum(is_faulty(b) or b.voted == a.chosen for b in self.voters) >= {count} {chosen})")
        return [*claims, f"len({{a.chosen {chosen}}}) <= 1"]

    def goal(self):
        deciders = "learners" if self.has_learner else "voters"
        test = self.choice(["any(a.chosen is not None", "all(is_faulty(a) or is_down(a) or a.chosen is not None"])
        decorator = f"@recovery_goal(reliable={self.chance(0.7)})"
        return _method(decorator, "settles(self)", f"return {test} for a in self.{deciders})", returns="bool")


def _method(decorator, signature, *body, returns="None"):
    return f"{decorator}\ndef {signature} -> {returns}:\n" + indent("\n".join(body), "    ")


def generate(seed):
    """Return the source of a module that defines the protocol `Model`."""
    random = Random(seed)
    while True:
        draft = _Draft(random)
        module = run_module(source := draft.source())
        system = InboxSystem(module, {})
        if (truth := search(system)).exhaustive:
            break
    views, failing = [system.view(state) for state in truth.states], {}
    for claim in random.sample(claims := draft.claims(), min(12, len(claims))):
        holds = eval(f"lambda self: {claim}", module.names)
        failing[claim] = next((number for number, view in enumerate(views) if not holds(view)), None)
    true = [claim for claim, number in failing.items() if number is None]
    false = sorted((claim for claim in failing if claim not in true), key=failing.get)
    has_goal = draft.chance(0.35)
    kept = true[:2] if true and (has_goal or draft.chance(0.35)) else false[-1:] or true[:1]
    members = [_method("@invariant", f"claim_{n}(self)", f"return {c}", returns="bool") for n, c in enumerate(kept)]
    members += [draft.goal()] * has_goal
    return source + indent("\n".join(members), "    ") + "\n"
