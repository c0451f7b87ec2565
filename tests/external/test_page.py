"""The examples of the page "Check your implementation"."""

import json
import shlex
import sys
from pathlib import Path

import pytest

from quorate.checker import Verdict, check, with_node
from quorate.checker.loading.model import load
from quorate.checker.strategies.external import check as amounts
from quorate.checker.workflows.ci.configuration import load_configuration

from ..manual import FILES, assert_matches, blocks, commands
from .nodes import RAFT, RAFT_BUGS, edited, function

PAGE = "docs/implementation.md"


@pytest.mark.slow
def test_the_first_check_matches(quorate, monkeypatch):
    monkeypatch.setattr(amounts, "WALK_STEPS", 10**6)
    _, old, new, _ = shlex.split(blocks(PAGE, "sh")[0])[1].split("/")
    Path("node.py").write_text(RAFT)
    Path("buggy.py").write_text(edited(RAFT, (old, new)))
    for (_, *arguments), expected in commands(f"{PAGE}#Explore real code"):
        arguments = [each.replace("python ", f"{shlex.quote(sys.executable)} ") for each in arguments]
        assert_matches(expected, quorate(*arguments).stdout)


def test_the_example_request_gets_such_a_reply():
    request, reply = map(json.loads, blocks(PAGE, "text")[0].removeprefix(">").split("\n<"))
    assert function(RAFT)(request)["fields"] == reply["fields"]


def test_the_description_of_an_election_tells_the_nodes_apart(folder):
    Path("election.py").write_text(FILES["real_election.py"])
    model = load("election.py").model
    assert check(with_node(model, function(RAFT))(), threads=1, exactly=True)
    assert (
        check(with_node(model, function(RAFT, RAFT_BUGS["votes-twice"]))(), threads=1, exactly=True).verdict
        is Verdict.VIOLATED
    )


def test_the_configuration_names_the_command(folder):
    Path("quorate.toml").write_text(blocks(PAGE, "toml")[0])
    assert load_configuration(folder).entries[0].command == "quorate check raft.external --node 'python node.py'"


def test_the_paxos_example_holds_unless_it_ignores_accepted_values():
    example = Path(__file__).parents[2] / "adapters" / "paxos"
    model, source = load(str(example / "synod.py")).model, (example / "peer.py").read_text()
    assert check(with_node(model, function(source))(crashes=1), threads=1, exactly=True)
    ignoring = function(source, ("latest[1] if latest else ", ""))
    assert check(with_node(model, ignoring)(), threads=1, exactly=True).violation.name == "agreement"
