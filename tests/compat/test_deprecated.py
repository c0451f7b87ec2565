"""Models that use deprecated names mean the same as their modern spelling, in Python and in the IR."""

import pytest

from quorate.checker import check
from quorate.checker.frontend import compile_model
from quorate.checker.loading.importing import import_file
from quorate.models.language import ModelError
from quorate.traces import Replay

from ..support.digests import default_digest

HEADER = """
from __future__ import annotations
from dataclasses import replace
from quorate.invariants import leader_completeness, read_current
from quorate.models.language import *
from quorate.models.paxos import Paxos
from quorate.models.raft import AppendReply, Raft, Server
from quorate.models.raft.check_quorum import CheckQuorumServer
from quorate.models.raft.lease import LeaseServer
from quorate.models.raft.reads import Confirm, Confirmed, ReadIndexRaft, ReadIndexServer
"""
MODEL = """
class Model(ReadIndexRaft if issubclass(Node, ReadIndexServer) else Raft):
    servers: Cluster[Node] = cluster(2)

    @invariant
    def unreached(self) -> bool:
        return not any(%s)
"""
NOTED = "s.noted for s in self.servers"


@pytest.fixture
def load(tmp_path):
    def module(source):
        file = tmp_path / f"model{len(list(tmp_path.iterdir()))}.py"
        file.write_text(HEADER + source)
        return import_file(file)

    return module


def reach(model):
    result = check(model(), properties=["unreached"], engine="reference", exactly=True)
    return result.violation.length, result.distinct_states


SPELLINGS = {
    "retry": (
        """
class Middle(Server):
    def retry(self, follower: Ref[Server]) -> None:
        super().retry(follower=follower)

class Node(Middle):
    noted: bool = volatile(False)

    def retry(self, follower: Ref[Server]) -> None:
        super().retry(follower)
        self.noted = True

    def agrees(self, m) -> bool:
        return False
""",
        NOTED,
        {"follower: ": "m: AppendReply, follower: ", "(follower=": "(m, ", "(follower)": "(m, follower)"},
    ),
    "heard": (
        """
class Node(CheckQuorumServer):
    def lead(self) -> None:
        super().lead()
        self.heard = not self.heard
""",
        "s.heard and s.hears_leader for s in self.servers",
        {".heard": ".hears_leader"},
    ),
    "heard-lease": (
        """
class Node(LeaseServer):
    def lead(self) -> None:
        super().lead()
        self.heard |= {self.term}
""",
        "s.stands_by_leader() for s in self.servers",
        {".heard": ".leaders_heard"},
    ),
    "number": (
        """
class Node(ReadIndexServer):
    @action
    def probe(self) -> None:
        self.broadcast(replace(Confirm(term=0, number=0), number=1))
""",
        "m.message.number == 1 for m in self.under_way(Confirmed)",
        {"number": "context"},
    ),
    "leader_logs": ("Node = Server", "len(log) == term for term, log in self.leader_logs()", {"for ": "for who, "}),
}


@pytest.mark.parametrize("name", SPELLINGS)
def test_old_and_new_spellings_agree(name, load):
    node, goal, upgrade = SPELLINGS[name]
    source = node + MODEL % goal
    old = load(source).Model
    for before, after in upgrade.items():
        source = source.replace(before, after)
    new = load(source).Model
    assert default_digest(compile_model(old)) == default_digest(compile_model(new))
    assert reach(old) == reach(new)


def test_an_old_call_of_retry_reaches_a_new_override(load):
    source = """
class Node(Server):
    noted: bool = volatile(False)

    @action
    def back_off(self, to: Ref[Server]) -> None:
        self.retry(to)

    def retry(self, m: AppendReply, sender: Ref[Server]) -> None:
        self.noted = not m.success
"""
    assert reach(load(source + MODEL % NOTED).Model)[0] == 1


def test_a_users_own_field_wins_over_an_alias(load):
    source = """
class Listener(Server):
    heard: bool = volatile(False)

    @action
    def listen(self) -> None:
        self.heard = True

class Node(CheckQuorumServer, Listener):
    pass

@message
class Numbered(Confirm):
    number: bool
    last: bool
"""
    module = load(source + MODEL % "s.heard and not s.hears_leader for s in self.servers")
    assert reach(module.Model)[0] == 1
    assert module.Numbered(1, 2, False, True).number is False


@pytest.mark.parametrize(
    ("source", "code"),
    [
        ("class Node(CheckQuorumServer):\n    heard: bool = durable(False)", "renamed-field"),
        ("class Model(Raft):\n    def leader_logs(self) -> tuple[tuple[int, int], ...]: ...", "changed-interface"),
    ],
)
def test_an_old_form_that_cannot_work_is_an_error(source, code, load):
    with pytest.raises(ModelError) as caught:
        load(source)
    assert caught.value.code == code


@pytest.mark.parametrize("name", ["leader_completeness", "read_current"])
def test_a_protocol_with_the_old_pair_interfaces_is_checked(name, load):
    source = """
from typing import Annotated
Small = Annotated[int, Range(0, 2)]

@record
class Commitment:
    index: Small
    entry: Small
    term: Small

class Model(Protocol):
    kept: Small = shared(1)
    invariants = (leader_completeness, read_current)

    @action
    def lose(self) -> None:
        self.kept = 0

    def commitments(self) -> frozenset[Commitment]:
        return frozenset({Commitment(1, 1, 1)})

    def committed_logs(self) -> tuple[tuple[Small, ...], ...]:
        return ()

    def is_stored(self, committed: Commitment) -> bool:
        return True

    def leader_logs(self) -> tuple[tuple[Small, tuple[Small, ...]], ...]:
        return ((2, (self.kept,)),)

    def answers(self) -> frozenset[tuple[Small, Small]]:
        return frozenset({(1, self.kept)})
"""
    assert check(load(source).Model(), properties=[name], engine="reference", exactly=True).violation.length == 1


def test_a_users_own_votes_safe_replaces_the_bundled_one(load):
    source = "class Model(Paxos):\n    @invariant\n    def votes_safe(self) -> bool:\n        return False"
    assert check(load(source).Model(), engine="reference", exactly=True).violation.name == "votes_safe"


def test_old_replay_outcomes_mean_fixed():
    assert Replay.NOT_POSSIBLE is Replay.NOT_A_VIOLATION is Replay("no longer possible") is Replay.FIXED
    assert Replay.FIXED == "fixed"
