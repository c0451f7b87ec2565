"""A bundled model is never checked in place of the user's file of the same name."""

import re

import pytest

from quorate.checker import load_trace
from quorate.checker.loading.model import load
from quorate.models.language import ModelError
from quorate.models.raft import raft

from ..models.counterexamples import BUGS, stored_trace
from ..support.commands import git

PROGRAM = "raise SystemExit('a program must not be run')\n"


def write(folder, name, text=PROGRAM):
    (folder / name).parent.mkdir(parents=True, exist_ok=True)
    (folder / name).write_text(text)


@pytest.mark.parametrize(
    ("name", "file"),
    [
        ("paxos", "paxos.py"),
        ("Paxos", "Paxos.py"),
        ("two-phase-commit", "two-phase-commit.py"),
        ("paxos:Paxos", "paxos.py"),
        ("paxos:Paxos", "paxos/__init__.py"),
        ("lease_lock:Mine", "lease_lock.py"),
        ("paxos.multi_paxos:MultiPaxos", "paxos/multi_paxos.py"),
    ],
)
def test_a_name_that_fits_both_is_refused(quorate, folder, name, file):
    write(folder, file)
    result = quorate("check", name)
    assert result.exit_code == 2
    assert f"error[ambiguous-model]: {name} can mean your {file} or" in result.stderr


def test_an_installed_module_clashes_too(folder, monkeypatch):
    write(folder, "installed/paxos.py")
    monkeypatch.syspath_prepend(folder / "installed")
    with pytest.raises(ModelError, match=r"can mean your installed/paxos\.py"):
        load("paxos:Paxos")


def test_a_candidate_change_clashes_too(folder):
    write(folder, "raft.py")
    with pytest.raises(ModelError, match="raft:Server can mean"):
        load("quorate.models.raft.raft:Raft", ["raft:Server"])


def test_the_error_names_both_models(folder):
    write(folder, "raft.py", (folder / "counter.py").read_text())
    with pytest.raises(ModelError) as raised:
        load("raft")
    own, bundled = re.fullmatch(r"write (\S+) for yours, or (\S+) for the bundled one", raised.value.instead).groups()
    assert (load(own).model.__name__, load(bundled).model) == ("Counter", raft.Raft)


@pytest.mark.parametrize(
    ("name", "file"), [("raft", "raft/__init__.py"), ("raft:Raft", "raft/main.go"), ("raft.raft:Raft", "raft.py")]
)
def test_a_file_that_the_name_cannot_mean_is_ignored(folder, name, file):
    write(folder, file)
    assert load(name).model is raft.Raft


def test_a_candidate_change_may_have_the_name_of_its_model(folder):
    write(folder, "raft.py", "from quorate.models.raft import raft\n\n\nclass Mine(raft.Server):\n    pass\n")
    assert issubclass(load("raft", ["raft.py"]).model, raft.Raft)


def test_a_saved_trace_keeps_its_bundled_model(quorate, folder):
    trace = stored_trace(min((name for name in BUGS if name.startswith("raft-")), key=lambda name: BUGS[name].length))
    write(folder, "bug.json", trace.export("json"))
    write(folder, "raft.py")
    assert quorate("replay", "bug.json").exit_code == 1
    assert load_trace("bug.json").steps == trace.steps


def test_the_gate_reports_a_bundled_model_that_a_file_of_its_name_replaces(quorate, folder):
    check = '[[check]]\nname = "it"\nmodel = "{}"\nexactly = true\n'
    write(folder, "quorate.toml", check.format("die_hard"))
    git(folder, "init")
    git(folder, "add", ".")
    git(folder, "commit", "-m", "Check a bundled model")
    write(folder, "die_hard.py", (folder / "counter.py").read_text())
    write(folder, "quorate.toml", check.format("die_hard.py"))
    result = quorate("ci", "--only-kept", "--compare", "HEAD")
    assert result.exit_code == 1
    assert "no longer checks die_hard, which still exists" in result.stdout
