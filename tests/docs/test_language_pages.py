"""The examples in the reference of the modelling language compile, and have the verdicts that their comments give."""

import re
import sys
from pathlib import Path
from textwrap import indent

import pytest
from click.testing import CliRunner

from quorate.checker.cli import main

from ..manual import ROOT, blocks, read, save

PAGES = ["docs/language.md", *sorted(f"docs/language/{page.name}" for page in (ROOT / "docs/language").glob("*.md"))]
IMPORTS = blocks("docs/language.md", "py")[0]

TESTED_ELSEWHERE = {"EagerServer", "Eager", "Stored"}
"""The examples that do not extend the election. tests/docs/test_docs.py runs them."""

EXAMPLES = {
    names[-1]: source
    for page in PAGES
    for source in blocks(page, "python")
    if (names := re.findall(r"^class (\w+)", source, flags=re.MULTILINE)) and names[-1] not in TESTED_ELSEWHERE
}
"""The complete examples, by the name of their last class."""

VIOLATED = {"HastyNode", "WipedElection", "ExplainedElection", "Caches", "Flags"}

FRAGMENTS = {
    "language.md#Clocks": """
class Timed(Node):
    lease: Timer | None = volatile(None)
    @action
    def start(self) -> None:
        self.lease = Timer(1)
class Host(Election):
    nodes: Cluster[Timed] = cluster(2)
    ...""",
    "language.md#Durations and bounds": """
class Timed(Node):
    lease_time: int = parameter("lease_time")
    attempts: Annotated[int, Range(1, "terms")] = durable(1)
    lease: Timer | None = volatile(None)
    backoff: Timer | None = volatile(None)
    @action
    def start(self) -> None:
        ...
class Host(Election):
    nodes: Cluster[Timed] = cluster(2)
    lease_time: int = 5
    faults = (Clocks(drift=0),)""",
    "language/properties.md#Design rules after a lost disk": """
def holds(server: Node) -> bool:
    return server.term >= 0
class Host(Protocol):
    servers: Cluster[Node] = cluster(2)
    terms: int = 1
    network = MessageSet()
    faults = (LostDisk(),)
    @invariant
    @design_rule
    def rule(self) -> bool:
        ...""",
    "language/properties.md#Lemmas about Byzantine processes": """
from echo import Echo, EchoBroadcast
class Host(EchoBroadcast):
    ...""",
    "language/protocols.md#Byzantine patterns": """
View = Term
@message
class Certificate:
    view: View
...
class Replica(Verifier):
    @action
    def prepare(self, view: View) -> None:
        self.broadcast(Prepare(view))
        self.broadcast(Certificate(view))
class Host(Protocol):
    replicas: Cluster[Replica] = cluster(2)
    terms: int = 1
    network = MessageSet()""",
    "language/liveness.md#Fairness": """
from mutex import Mutex
class Host(Mutex):
    ...""",
    "language/specifications.md#Consistency properties": f"""
{EXAMPLES["Caches"]}
from quorate.invariants import read_your_writes, sequentially_consistent
class Host(Caches):
    ...""",
    "language/specifications.md#The recorded operations": f"""
{EXAMPLES["Caches"]}
class Host(Caches):
    @invariant
    def all_answered(self) -> bool:
        ...""",
    "language/liveness.md#Processes that stay down": "class Host(Election):\n    ...",
    "language/liveness.md#Bounds during recovery": "class Host(Election):\n    ...",
}
"""A model for each fragment, which takes the place of `...`."""


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    save("election.py", "echo.py", "mutex.py")
    yield
    for name in ("election", "echo", "mutex", "example"):
        sys.modules.pop(name, None)


def invoke(source, *arguments):
    imports = IMPORTS if re.search(r"\b(Node|Election)\b", source) else IMPORTS.replace(" Node,", "")
    Path("example.py").write_text(f"{imports}\n\n{source}\n")
    return CliRunner().invoke(main, arguments)


@pytest.mark.parametrize("name", sorted(EXAMPLES.keys() - {"TypoNode", "RealNode"}))
def test_example_compiles_and_has_its_verdict(name):
    source = EXAMPLES[name]
    model = ["election.py", "--with", "example.py"] if name.endswith("Node") else [f"example.py:{name}"]
    compiled = invoke(source, "ir", *model)
    assert compiled.exit_code == 0, compiled.output
    options = ["-p", "nodes=2"] if "(Election)" in source or name.endswith("Node") else []
    if name in ("HastyNode", "WipedElection"):  # two candidates need a third node to vote for both
        options = ["--symmetry"]
    checked = invoke(source, "check", *model, *options, "--exactly", "--engine", "reference")
    assert checked.exit_code == int(name in VIOLATED), checked.output


def test_misspelt_override_is_an_error():
    result = invoke(EXAMPLES["TypoNode"], "check", "election.py", "--with", "example.py", "--exactly")
    assert result.exit_code == 2
    assert "grants" in result.stderr


def test_external_process_is_checked_with_a_function():
    node = """
from quorate.checker import Function


def reply(inputs):
    return {"sent": [], "fields": {"term": 0, "leader": len(inputs) > 1}, "hidden": 0}


"""
    model = """
    implementation = Function(reply)


class Real(Protocol):
    nodes: Cluster[RealNode] = cluster(2)
    terms: int = 1
    network = MessageSet()

    @invariant
    def one_leader(self) -> bool:
        return sum(node.leader for node in self.nodes) <= 1
"""
    result = invoke(node + EXAMPLES["RealNode"] + model, "check", "example.py", "--exactly", "--threads", "1")
    assert result.exit_code == 1, result.output


def test_recovery_goal_holds():
    arguments = ["check", "example.py", "--exactly", "--property", "elects", "--engine", "reference", "--symmetry"]
    result = invoke(EXAMPLES["RecoveringElection"], *arguments, "-p", "crashes=0")
    assert result.exit_code == 0, result.output


def test_quorum_rule_is_proved_for_any_size():
    (option,) = re.findall(r"`prove (--any \w+)`", read("docs/language/properties.md#Quorum rules"))
    result = invoke(EXAMPLES["Choice"], "prove", "example.py", *option.split(), "--jobs", "1")
    assert result.exit_code == 0, result.output


@pytest.mark.parametrize("section", FRAGMENTS)
def test_fragment_compiles(section):
    (fragment,) = blocks(f"docs/{section}", "py")
    source = re.sub(r"^( *)\.\.\.$", lambda gap: indent(fragment, gap[1]), FRAGMENTS[section], flags=re.MULTILINE)
    result = invoke(source, "ir", "example.py:Host")
    assert result.exit_code == 0, result.output
