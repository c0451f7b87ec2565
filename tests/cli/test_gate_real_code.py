"""The gate for a check of real code, whose model is not compiled and whose nodes it does not start."""

from pathlib import Path

import pytest

from ..compare.pairs import edited
from .repository import GATE, begin, commit, edit, expect

ACCEPT = *GATE, "--only-kept", "--accept-steps"

ELECTION = """\
from __future__ import annotations
from pathlib import Path
from typing import Annotated
from quorate.checker import Executable
from quorate.models.language import *

Term = Annotated[int, Range(0, "terms")]
Checked = Annotated[int, Range(1, "terms")]

def require_sane(node):
    assert node.term >= 0

class Peer(External):
    implementation = Executable(["python", str(Path(__file__).with_name("node.py"))])
    required_effects = {"timeout": "start an election"}
    term: Term = durable(0)
    leader: bool = durable(False)

    @action
    def timeout(self) -> None:
        require(not self.leader)
        self.call("timeout")

    @action
    def beat(self) -> None:
        require_sane(self)
        self.call("heartbeat")

class Model(Protocol):
    nodes: Cluster[Peer] = cluster(2)
    terms: int = 1
    led: frozenset[tuple[Term, Ref[Peer]]] = ghost(frozenset())
    is_excused: bool = ghost(False)

    @history
    def remember(self, before: Model) -> None:
        self.note()

    @history
    def forgive(self, before: Model) -> None:
        self.is_excused = self.is_excused and not self.led

    def note(self) -> None:
        self.led |= {(node.term, node.id) for node in self.nodes if node.leader}

    @invariant
    def one_leader(self) -> bool:
        return self.is_excused or all(sum(t == term for t, _ in self.led) <= 1 for term in self.domain(Checked))
"""

ADAPTER = """\
from quorate.asyncio_node import Node

PATIENCE = 10

class StoreNode(Node):
    survives_power_loss = True
    recovers_within = PATIENCE
    excluded_faults = ("reset",)
"""


@pytest.fixture
def election(folder):
    begin(ELECTION)
    Path("quorate.toml").write_text("[[check]]\nname = 'real'\nmodel = 'model.py'\n")
    Path("node.py").write_text("from adapter import StoreNode\n")
    Path("adapter.py").write_text(ADAPTER)
    commit()


PROPERTY = "changed property one_leader"


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("    @history\n    def remember", "    def remember", PROPERTY),
        ("    @history\n    def forgive", "    def forgive", PROPERTY),
        ("        self.note()", "        pass", PROPERTY),
        ("        self.note()", "        if self.terms > 9:\n            self.note()", PROPERTY),
        ("ghost(False)", "ghost(True)", PROPERTY),
        ('Range(1, "terms")', "Range(1, 1)", PROPERTY),
        ("        require_sane(self)\n", "", "removed the assertions of beat"),
        ("    required_effects", "    idle_inputs = ('beat',)\n    required_effects", "added beat to idle_inputs"),
        ('{"timeout": "start an election"}', "{}", "removed timeout from required_effects"),
        ("node.py", "stub.py", "changed the implementation from `python ./node.py` to `python ./stub.py`"),
    ],
)
def test_no_command_accepts_a_weaker_model(quorate, election, old, new, expected):
    edit(old, new)
    expect(quorate(*ACCEPT), 1, expected)


@pytest.mark.parametrize(
    "changes",
    [
        ("Checked", "Later", "remember", "observe", "is_excused", "is_free"),
        ("def timeout", "def expire", "terms", "most"),
    ],
)
def test_a_rename_passes(quorate, election, changes):
    edit(*changes)
    expect(quorate(*GATE, "--only-kept"), 0, "no weakening")


def test_a_property_includes_the_rule_of_a_derived_parameter(quorate, election):
    edit(
        "    terms: int = 1\n", '    terms: int = 1\n    most: int = derived("terms")\n', "<= 1 for", "<= self.most for"
    )
    commit()
    edit('derived("terms")', 'derived("terms * terms")')
    expect(quorate(*ACCEPT), 1, "changed property one_leader (through most)")


def test_a_guard_of_an_input_is_a_changed_step(quorate, election):
    edit("require(not self.leader)", "require(self.term == 0)")
    expect(quorate(*ACCEPT), 0, "accepted: changed the step nodes.timeout")


@pytest.mark.parametrize(
    ("old", "new", "claim"),
    [
        ("    survives_power_loss = True\n", "", "survives_power_loss"),
        ("PATIENCE = 10", "PATIENCE = 1000", "recovers_within"),
        ('"reset",', '"reset", "refusal"', "excluded_faults"),
    ],
)
def test_an_adapter_may_claim_more_but_not_less(quorate, election, old, new, claim):
    edit(old, new, file="adapter.py")
    expect(quorate(*ACCEPT), 1, f"changed the adapter's {claim}")
    commit()
    Path("adapter.py").write_text(edited(ADAPTER, "StoreNode(Node):", 'StoreNode(Node):\n    """A store."""'))
    expect(quorate(*GATE, "--only-kept"), 0, "no weakening")
