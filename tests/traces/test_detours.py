"""A replay looks for the bug when a harmless change has shifted the recorded steps."""

import json

import pytest

from quorate.checker import check, replay
from quorate.checker.semantics import System
from quorate.traces import Replay
from quorate.traces import replay as follow
from quorate.traces.replaying.verify import verify

from ..codegen.lower.harness import load

SOURCE = """
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *
@message
class Ask:
    pass
@message
class Grant:
    pass
class Node(Process):
    stands: bool = durable(False)
    has_voted: bool = durable(False)
    leads: bool = durable(False)
    waited: Annotated[int, Range(0, 9)] = durable(0)
    @action
    def timeout(self) -> None:
        require(not self.has_voted)
        self.stands = self.has_voted = True
        self.broadcast(Ask())
    @receive
    def on_ask(self, m: Ask, sender: Ref[Node]) -> None:
        if not self.has_voted:
            self.has_voted = True
            self.send(sender, Grant())
    @receive
    def on_grant(self, m: Grant) -> None:
        self.leads = True
class Model(Protocol):
    nodes: Cluster[Node] = cluster(2)
    network = Bag(copies=1)
    @invariant
    def one_leader(self) -> bool:
        return sum(node.leads for node in self.nodes) <= 1
"""

BUG = "if not self.has_voted:", "if True:"
GUARD = "        require(not self.has_voted)\n"
NEW_ACTION = "    @action\n    def timeout"


def with_action(name, body):
    return NEW_ACTION, f"    @action\n    def {name}(self) -> None:\n        {body}\n{NEW_ACTION}"


def waiting(times):
    return [(GUARD, f"{GUARD}        if self.waited < {times}:\n            self.waited += 1\n            return\n")]


SHIFTS = {
    "two timeouts": waiting(1),
    "four timeouts": waiting(3),
    "a new action comes first": [
        with_action("tick", "self.waited = 1"),
        (GUARD, f"{GUARD}        require(self.waited > 0)\n"),
    ],
    "the message is sent later": [
        ("        self.broadcast(Ask())\n", ""),
        with_action("canvass", "require(self.stands and self.waited == 0); self.waited = 1; self.broadcast(Ask())"),
    ],
    "the last effect comes later": [
        ("self.leads = True", "self.waited = 1"),
        with_action("take_over", "require(self.waited == 1); self.leads = True"),
    ],
    "a recorded change is gone too": [*waiting(1), ("self.stands = self.has_voted", "self.has_voted")],
    "the fields are renamed too": [*waiting(1), ("has_voted", "is_bound"), ("stands", "runs")],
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


@pytest.mark.parametrize("edits", SHIFTS.values(), ids=SHIFTS)
def test_only_the_fix_fixes_a_trace(saved, edits, tmp_path):
    replayed = replay(saved, model(tmp_path, BUG, *edits))
    assert (replayed.outcome, replayed.has_detours) == (Replay.REPRODUCED, True)
    assert "save the trace again" in replayed.describe()
    verify(replayed.trace)
    assert replay(saved, model(tmp_path, *edits)).outcome is Replay.FIXED


def test_the_step_that_stops_the_bug_is_named_by_its_recorded_number(saved, tmp_path):
    plain, shifted = (replay(saved, model(tmp_path, *edits)) for edits in ([], waiting(1)))
    assert "receives Grant" in plain.action
    assert (shifted.step, shifted.action) == (plain.step, plain.action)


def test_steps_that_are_no_longer_needed_are_left_out(tmp_path):
    assert replay(save(model(tmp_path, BUG, *waiting(2))()), model(tmp_path, BUG)).outcome is Replay.REPRODUCED


def test_an_assertion_is_reached_by_a_detour(tmp_path):
    asserts = "self.leads = True", "assert not self.stands"
    later = ("self.leads = True", "self.waited = 1"), with_action("audit", "assert self.waited == 0")
    trace = save(model(tmp_path, asserts)())
    assert replay(trace, model(tmp_path, *later)).outcome is Replay.REPRODUCED
    assert "the assertion holds only because it has changed" in str(replay(trace, model(tmp_path)))
    without_digests = json.dumps({key: value for key, value in json.loads(trace).items() if key != "definition"})
    assert str(replay(without_digests, model(tmp_path))) == "inconclusive: the model has no assertion any more"


def test_renamed_keys_of_a_dict_do_not_hide_a_weaker_property(tmp_path):
    keyed = [
        ("import Annotated", "import Annotated, Literal"),
        ("    stands: bool", '    roles: dict[Literal["boss"], bool] = durable({})\n    stands: bool'),
        ("self.leads = True", 'self.leads = True; self.roles["boss"] = True'),
    ]
    trace = save(model(tmp_path, BUG, *keyed)())
    weaker = model(tmp_path, BUG, *keyed, ("boss", "chief"), ("<= 1", "<= 2"))
    assert replay(trace, weaker).outcome is Replay.STALE


@pytest.mark.parametrize(
    ("old", "new"), [('{"a": False}', '{"a": False, "b": False}'), ('{"a": False, "b": False}', '{"a": False}')]
)
def test_a_dict_that_has_gained_or_lost_a_key_does_not_hide_the_bug(tmp_path, old, new):
    def keyed(initial):
        return [
            ("import Annotated", "import Annotated, Literal"),
            ("class Grant:\n    pass", 'class Grant:\n    seen: dict[Literal["a", "b"], bool]'),
            ("Grant())", "Grant(self.seen))"),
            ("    stands: bool", f'    seen: dict[Literal["a", "b"], bool] = durable({initial})\n    stands: bool'),
            ("self.stands = self.has_voted = True", 'self.stands = self.has_voted = True; self.seen["a"] = True'),
        ]

    trace = save(model(tmp_path, BUG, *keyed(old))())
    today = model(tmp_path, BUG, *keyed(new), *waiting(1))
    assert follow(trace, System(today()), detours=True).outcome is Replay.REPRODUCED
