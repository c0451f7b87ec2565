"""Generate a short exchange between two classes, whose steps start, copy, stop and test timers."""

from itertools import count
from random import Random
from textwrap import indent

from ..disks.system import SplitCase
from ..oracle.search import search
from .system import FreeSystem, TickSystem

CLUSTERS = {"Left": "lefts", "Right": "rights"}
HEADER = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *
"""


def _block(head, lines):
    return "\n".join([head, *(indent(line, "    ") for line in lines)])


def _change(random, timers, durations):
    one, other = (f"self.{name}" for name in random.sample(timers * (3 - len(timers)), 2))
    new = f"Timer({random.choice(durations)})"
    changes = [f"{one} = {new}"] * 6 + [f"{one} = None", f"if {other} is None:\n    {one} = {new}"]
    if one != other:
        changes += [f"{one} = {other}", f"{one} = {other}\n{other} = {new}", f"{one}, {other} = {other}, {one}"]
        changes += [f"{one} = {new}\n{other} = {one}", f"{one} = {other}\n{other} = None"]
    return random.choice(changes)


def generate_steps(seed):
    """Return a model without a property."""
    random = Random(seed)
    crash = random.choice(["", "", 'Crash(times="crashes")', "Crash(of=Right)", "Crash(stays_down=True)", "LostDisk()"])
    timers = {cls: ["first", "second"][: random.choice([1, 2])] for cls in CLUSTERS}
    owners = ["Left", "Right", *random.choices(list(CLUSTERS), k=random.randint(1, 3))]
    is_reply = [n > 0 and owners[n - 1] != each and random.random() < 0.85 for n, each in enumerate(owners)] + [False]
    members = {
        cls: ['wait: int = parameter("wait")', "stage: Annotated[int, Range(0, 4)] = durable(0)"] for cls in CLUSTERS
    }
    durations, messages = ["1", "1", "2", "self.wait", "self.wait + 1"], []
    for cls, names in timers.items():
        members[cls] += [f"{name}: Timer | None = {random.choice(['volatile', 'durable'])}(None)" for name in names]
        if crash and random.random() < 0.5:
            members[cls].append(_block("@restart\ndef recover(self) -> None:", [_change(random, names, durations)]))
    for number, cls in enumerate(owners):
        stage, head, own = owners[:number].count(cls), f"@action\ndef step{number}(self) -> None:", durations
        if is_reply[number]:
            messages.append(f"@message\nclass Note{number}:\n    wait: Annotated[int, Range(1, 3)]")
            head, own = f"@receive\ndef step{number}(self, m: Note{number}) -> None:", [*durations, "m.wait"]
        guards = [f"require({stage} <= self.stage <= {stage + (random.random() < 0.3)})"]
        if stage and random.random() < 0.7:
            guards.append(f"require(self.{random.choice(timers[cls])} is {random.choice(['None', 'not None'])})")
        body = [f"self.stage = {stage + 1}", *(_change(random, timers[cls], own) for _ in range(random.randint(1, 2)))]
        if is_reply[number + 1]:
            body.append(f"self.broadcast(Note{number + 1}({random.randint(1, 3)}), to={owners[number + 1]})")
        if crash and random.random() < 0.5:
            body.append("sync(self)")
        random.shuffle(body)
        members[cls].append(_block(head, [*guards, *body]))
    settings = [
        "lefts: Cluster[Left] = cluster(1)",
        f"rights: Cluster[Right] = cluster({random.choice([1, 1, 2])})",
        f"wait: int = {random.randint(1, 3)}",
        *["crashes: int = 1"] * ("crashes" in crash),
        f"network = {random.choice(['MessageSet()', 'Bag(copies=1)' if seed % 5 else 'Fifo(capacity=2)'])}",
        f"faults = (Clocks({random.choice([0, 0, 34, 50, 100])}, {int(random.random() < 0.2)}), {crash})",
    ]
    classes = [_block(f"class {cls}(Process):", lines) for cls, lines in members.items()]
    return "\n\n".join([HEADER, *messages, *classes, _block("class Model(Protocol):", settings)]) + "\n"


def situation_of(system, state):
    """Return the conditions on the stages and running timers of `a` and `b`, the first process of each cluster."""
    tests = []
    for variable, names, values in zip("ab", system.storage, state.fields, strict=False):
        fields = dict(zip(names, values, strict=True))
        tests.append(f"{variable}.stage == {fields['stage']}")
        for name in (each for each in ("first", "second") if each in fields):
            tests.append(f"{variable}.{name} is {'not ' * bool(fields[name])}None")
    return tests


def _situations(system):
    """Return the situations in order of discovery, or none if the model is too large."""
    truth = search(system)
    if not truth.exhaustive:
        return []
    return list(dict.fromkeys(" and ".join(situation_of(system, state)) for state in truth.states))


def generate(seed):
    """Return a model that forbids a situation which durations rule out or, for an odd seed, which comes late."""
    for attempt in count(seed, 2**32):
        source = generate_steps(attempt)
        plain = SplitCase.load_plain(source)
        free = _situations(FreeSystem(plain, {}))
        timed = _situations(TickSystem(plain, {})) if free else []
        choices = timed[-3:] if seed % 2 else [each for each in free if each not in timed]
        if timed and choices:
            break
    situation = Random(seed).choice(choices)
    body = f"return not any({situation} for a in self.lefts for b in self.rights)"
    return source + indent(_block("@invariant\ndef avoided(self) -> bool:", [body]), "    ") + "\n"
