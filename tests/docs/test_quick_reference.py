"""The examples in docs/quick-reference.md run, and the declarations in its tables are accepted."""

import shlex
import sys
from pathlib import Path

import pytest

from ..manual import blocks, quoted, read, rows, run

PAGE = "docs/quick-reference.md"
ELECTION, GENEROUS = blocks(PAGE, "python")

pytestmark = pytest.mark.usefixtures("given_bounds")


@pytest.fixture(autouse=True)
def files(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("election.py").write_text(ELECTION)
    Path("generous.py").write_text(GENEROUS)
    yield
    for name in ("election", "generous"):
        sys.modules.pop(name, None)


def check_edited(old, new, prelude=""):
    """Check the model with two nodes after replacing some of its text, and return the exit status."""
    assert old in ELECTION
    Path("election.py").write_text(ELECTION.replace(old, new).replace("@message", f"{prelude}@message", 1))
    return run("check", "election.py", "--exactly", "-p", "nodes=2", "--engine", "reference")[0]


def test_commands_give_the_described_results():
    commands = [shlex.split(quoted(command)[0])[1:] for command, _ in rows(f"{PAGE}#Commands")]
    assert [run(*command)[0] for command in commands] == [0, 0, 1, 1, 0]


def test_every_type_takes_its_example_default():
    section = read(f"{PAGE}#Types")
    table = [quoted(line.replace(r"\|", "|")) for line in section.splitlines() if line.startswith("| ")][1:]
    assert len(table) > 10
    fields = "".join(f"    field_{n}: {row[0]} = ghost({row[-1]})\n" for n, row in enumerate(table))
    prelude = 'class Value(Symbol, size="crashes"): ...\n\n\n@record\nclass Entry:\n    term: Term\n\n\n'
    prelude += "Client = Process\n\n\n"
    head = "class Node(Process):\n"
    assert check_edited(head, head + fields.replace('"entries"', '"terms"'), prelude) == 0


@pytest.mark.parametrize("declaration", [quoted(row[0])[0] for row in rows(f"{PAGE}#Networks and faults")])
def test_networks_and_faults_are_accepted(declaration):
    name = declaration.split()[0]
    (old,) = (line for line in ELECTION.splitlines() if line.startswith(f"    {name} = "))
    parameters = {"messages": 2, "losses": 1, "partitions": 1, "restores": 1}
    new = f"    {declaration}"
    new += "".join(f"\n    {key}: int = {value}" for key, value in parameters.items() if f'"{key}"' in declaration)
    assert check_edited(old, new) == int("LostDisk" in declaration or "RestoredDisk" in declaration)


@pytest.mark.parametrize("decorator", ["@recovery_goal()", "@eventually"])
def test_progress_properties_are_accepted(decorator):
    fairness = 'fairness = (WeakFairness("nodes"),)'
    assert f"`{decorator}`" in read(PAGE)
    assert f"`{fairness}`" in read(PAGE)
    method = f"{decorator}\n    def starts(self) -> bool:\n        return any(node.term > 0 for node in self.nodes)"
    guarded = ELECTION.replace('require(self.role != "leader")', "require(self.term == 0)")
    Path("election.py").write_text(f"{guarded}\n    {fairness}\n\n    {method}\n")
    assert run("check", "election.py", "--exactly", "-p", "nodes=2", "--property", "starts")[0] == 0
