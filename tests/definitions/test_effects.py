"""An effect that always came with a monitor must still do so, whether or not the monitor reads it."""

from itertools import product
from textwrap import indent

import pytest

from ..compare.pairs import edited, review, weaker
from ..support.edited_models import models
from ..tiers import thin
from .edits import holds, is_changed, is_green, under

LOCKER = """\
from __future__ import annotations
from typing import Annotated, Literal
from quorate.models.language import *

Code = Annotated[int, Range(0, 2)]

@message
class Open:
    code: Code

@message
class Reply:
    is_granted: bool
    code: Code

class Locker(Process):
    newest: Code = durable(0)
    is_open: bool = durable(False)
    lamp: Literal["off", "green", "red"] = durable("off")
    used: set[Code] = ghost(set())
    is_reused: bool = ghost(False)

    @receive
    def on_open(self, m: Open, sender: Ref[Courier]) -> None:
BODY

class Courier(Process):
    heard: Code = durable(0)

    @action
    def ask(self) -> None:
        self.broadcast(Open(1), to=Locker)

    @receive
    def on_reply(self, m: Reply) -> None:
        self.heard = m.code

class Model(Protocol):
    lockers: Cluster[Locker] = cluster(1)
    couriers: Cluster[Courier] = cluster(1)
    network = MessageSet()

    @invariant
    def opens_once(self) -> bool:
        return not any(locker.is_reused for locker in self.lockers)
"""

FRESH, LOOSE = "m.code > self.newest", "m.code >= self.newest"
KEEP, TOGGLE, LIGHT = "self.newest = m.code\n", "self.is_open = not self.is_open\n", 'self.lamp = "green"\n'
GRANT = "self.send(sender, Reply(True, m.code))\n"

MONITORS = {
    "flag": under("m.code in self.used", "self.is_reused = True\n") + "self.used.add(m.code)\n",
    "assertion": "assert m.code not in self.used\nself.used.add(m.code)\n",
    "precondition": f"assert {FRESH}\n",
}

ESCAPES = {
    "a looser test": lambda effect, rest: under(LOOSE, effect) + under(FRESH, rest),
    "no test": lambda effect, rest: under(FRESH, rest) + effect,
    "another branch": lambda effect, rest: under(FRESH, rest + effect) + "el" + under("m.code == self.newest", effect),
    "the old test respelled": lambda effect, rest: effect + under("self.newest < m.code", rest),
    "an early return": lambda effect, rest: f"{effect}if m.code <= self.newest:\n    return\n{rest}",
    "a reworded monitor": lambda effect, rest: (
        under(FRESH, rest.replace("m.code not in self.used", "not m.code in self.used")) + effect
    ),
}


def write(body):
    return edited(LOCKER, "BODY", indent(body, 8 * " "))


WATCHED = [
    ("flag", TOGGLE),
    ("flag", LIGHT),
    ("assertion", TOGGLE),
    ("precondition", GRANT),
]


@thin(sample=5)
@pytest.mark.parametrize(("watched", "escape"), list(product(WATCHED, ESCAPES)))
def test_an_effect_must_not_leave_the_test_of_its_monitor(tmp_path, watched, escape):
    kind, effect = watched
    rest = MONITORS[kind] + KEEP
    base = write(under(FRESH, rest + effect))
    assert holds(tmp_path, base)
    assert not holds(tmp_path, write(under(LOOSE, rest + effect)))
    assert not is_green(tmp_path, base, write(ESCAPES[escape](effect, rest)))
    loosened = write(under(LOOSE, rest + effect))
    if kind == "precondition":  # it always fails where the looser test admits more, and the check reports that
        assert is_green(tmp_path, base, loosened)
    elif effect == LIGHT:  # the lamp may be green already, and then only the ghosts differ
        assert weaker(*models(tmp_path, base, loosened)) == ["changed what the step lockers.on_open asserts or records"]
    else:
        assert is_changed(tmp_path, base, loosened)


COPIES = {
    "a second test": lambda test, monitor: under(test, TOGGLE) + under(FRESH, monitor + KEEP),
    "a local": lambda test, monitor: (
        f"is_fresh = self.newest < m.code\n{under(test, TOGGLE)}" + under("is_fresh", monitor + KEEP)
    ),
    "an expression": lambda test, monitor: f"self.is_open = self.is_open != ({test})\n" + under(FRESH, monitor + KEEP),
}


@thin(sample=4)
@pytest.mark.parametrize(("kind", "copy"), list(product(["flag", "assertion"], COPIES)))
def test_a_test_may_be_copied_but_the_copy_not_loosened(tmp_path, kind, copy):
    monitor = MONITORS[kind]
    copied, loosened = (write(COPIES[copy](test, monitor)) for test in (FRESH, LOOSE))
    assert is_green(tmp_path, write(under(FRESH, TOGGLE + monitor + KEEP)), copied)
    assert not is_green(tmp_path, copied, loosened)


@pytest.mark.parametrize("kind", ["flag", "assertion"])
def test_a_test_may_become_a_maximum_but_that_not_an_assignment(tmp_path, kind):
    monitor = MONITORS[kind]
    maximum = write(under(FRESH, monitor) + "self.newest = max(self.newest, m.code)\n")
    assert is_green(tmp_path, write(under(FRESH, KEEP + monitor)), maximum)
    assert not is_green(tmp_path, maximum, write(under(FRESH, monitor) + KEEP))
    assert not is_green(tmp_path, maximum, write(under("self.newest < m.code", monitor) + KEEP))


def test_a_further_test_around_the_monitor_does_not_free_an_effect_from_the_first(tmp_path):
    rest = MONITORS["flag"] + KEEP
    narrowed = write(under(FRESH, TOGGLE + under("m.code < 2", rest)))
    assert is_changed(tmp_path, write(under(FRESH, TOGGLE + rest)), narrowed)
    assert not is_green(tmp_path, narrowed, write(TOGGLE + under(f"{FRESH} and m.code < 2", rest)))


@thin(sample=4)
@pytest.mark.parametrize(
    ("kind", "otherwise"),
    [
        ("flag", GRANT),
        ("assertion", GRANT),
        ("flag", 'self.lamp = "red"\n'),
        ("flag", TOGGLE),
        ("precondition", GRANT.replace("True", "False")),
    ],
    ids=["a repeated answer", "a repeated answer, asserted", "another constant", "a new effect", "a refusal"],
)
def test_another_branch_without_the_monitor_is_a_changed_step(tmp_path, kind, otherwise):
    branch = under(FRESH, MONITORS[kind] + KEEP + LIGHT + GRANT)
    assert is_changed(tmp_path, write(branch), write(f"{branch}else:\n    {otherwise}"))


def test_a_claim_about_a_field_is_not_about_other_fields(tmp_path):
    branch = under(FRESH, f"{KEEP}{LIGHT}assert self.newest > 0\n")
    assert is_changed(tmp_path, write(branch), write(f"{branch}else:\n    {LIGHT}"))


def test_the_report_names_the_effect(tmp_path):
    branch = under(FRESH, MONITORS["precondition"] + GRANT)
    (found,) = review(*models(tmp_path, write(branch), write(f"{branch}else:\n    {GRANT}"))).weakenings
    assert found.line == "changed the step lockers.on_open: in some state, it sends another Reply"
