"""Saved traces and comparisons of a timed model whose timers have changed."""

import pytest

from quorate.checker import check, replay
from quorate.checker.core import Limits
from quorate.checker.semantics import System
from quorate.checker.workflows.compare.lockstep import Lockstep
from quorate.traces import Replay
from quorate.traces.replaying.verify import verify

from ..codegen.lower.harness import load
from ..tiers import thin

pytestmark = pytest.mark.usefixtures("unchanging")

SOURCE = """
from __future__ import annotations
from quorate.models.language import *
@message
class Ask:
    pass
@message
class Allow:
    pass
class Gate(Process):
    held: Timer | None = volatile(None)
    is_closed: bool = durable(False)
    @receive
    def on_ask(self, m: Ask, sender: Ref[Guest]) -> None:
        require(not self.is_closed)
        self.held = Timer(8)
        self.send(sender, Allow())
    @action
    def close(self) -> None:
        require(self.held is None)
        self.is_closed = True
class Guest(Process):
    has_asked: bool = durable(False)
    waiting: Timer | None = volatile(None)
    inside: Timer | None = volatile(None)
    @action
    def ask(self) -> None:
        require(not self.has_asked)
        self.has_asked = True
        self.waiting = Timer(7)
        self.broadcast(Ask(), to=Gate)
    @receive
    def on_allow(self, m: Allow) -> None:
        require(self.waiting is not None)
        self.inside = self.waiting
class Model(Protocol):
    gates: Cluster[Gate] = cluster(1)
    guests: Cluster[Guest] = cluster(1)
    network = Bag(copies=1)
    faults = (Clocks(drift=1),)
    @invariant
    def nobody_is_locked_in(self) -> bool:
        return not any(gate.is_closed and guest.inside is not None for gate in self.gates for guest in self.guests)
"""

BUG = "self.inside = self.waiting", "self.inside, self.waiting = Timer(7), None"


def with_unread_timer(duration):
    return [
        ("    inside:", "    slow: Timer | None = volatile(None)\n    inside:"),
        ("        self.broadcast", f"        self.slow = Timer({duration})\n        self.broadcast"),
    ]


HARMLESS = {
    "shorter timer": with_unread_timer(2),
    "longer timer": with_unread_timer(30),
    "renamed timer": [("held", "promise")],
    "renamed and added": [("held", "promise"), *with_unread_timer(2)],
    "other durations": [("Timer(8)", "Timer(9)"), *with_unread_timer(1)],
}


def model(folder, *edits):
    source = SOURCE
    for old, new in edits:
        assert old in source
        source = source.replace(old, new)
    return load(folder, source).Model


def save(protocol):
    return check(protocol, engine="reference", exactly=True).violation.trace.export("json")


@pytest.fixture(scope="module")
def saved(tmp_path_factory):
    return save(model(tmp_path_factory.mktemp("bug"), BUG)())


@thin(sample=2)
@pytest.mark.parametrize("edits", HARMLESS.values(), ids=HARMLESS)
def test_only_the_fix_fixes_a_trace(saved, edits, tmp_path):
    replayed = replay(saved, model(tmp_path, BUG, *edits))
    assert replayed.outcome is Replay.REPRODUCED
    verify(replayed.trace)
    assert replay(saved, model(tmp_path, *edits)).outcome is Replay.FIXED


def test_a_recorded_expiry_may_come_later_or_never(tmp_path):
    trace = save(model(tmp_path, BUG, *with_unread_timer(2))())
    for edits in with_unread_timer(30), []:
        assert replay(trace, model(tmp_path, BUG, *edits)).outcome is Replay.REPRODUCED


@pytest.mark.parametrize("edits", [[], with_unread_timer(2)])
def test_a_fix_names_the_expiry_that_comes_too_late(saved, edits, tmp_path):
    replayed = replay(saved, model(tmp_path, *edits))
    assert (replayed.action, replayed.reason) == ("gates[0] expire_held()", "another timer must expire first")


def test_a_comparison_names_only_the_step_that_starts_a_changed_timer(tmp_path):
    systems = (System(model(tmp_path, *edits)()) for edits in ([], [("Timer(8)", "Timer(6)")]))
    lockstep = Lockstep(*systems, (), Limits().begun(), lambda _: None)
    lockstep.run()
    assert list(lockstep.divergences) == ["gates.on_ask"]
