"""A bundled model is never checked in place of the user's file of the same name."""

import re

import pytest

from quorate.checker import load_trace
from quorate.checker.loading.model import load, load_recorded
from quorate.checker.loading.name_clashes import require_unambiguous
from quorate.models.language import ModelError
from quorate.models.raft import raft

from ..models.counterexamples import BUGS, stored_trace
from ..support.command_line import mentions
from ..support.commands import git

CHECK = '[[check]]\nname = "it"\nmodel = "{}"\nexactly = true\n'
PROGRAM = "raise SystemExit('a program must not be run')\n"


def write(folder, name, text=PROGRAM):
    (folder / name).parent.mkdir(parents=True, exist_ok=True)
    (folder / name).write_text(text)


@pytest.mark.parametrize(
    ("name", "file"),
    [
        ("paxos", "paxos.py"),
        ("Paxos", "paxos.py"),
        ("two-phase-commit", "two_phase_commit.py"),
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
    assert f"{name} can mean your {file} or" in result.stderr


@pytest.mark.parametrize(
    "command",
    [
        "prove paxos",
        "cost raft paxos",
        "compare paxos counter.py",
        "compare counter.py paxos",
        "follow run.log --model paxos",
        "replay bug.json --model paxos",
        "init paxos",
        "check paxos --with paxos.py",
        "check multi_paxos --with paxos:Acceptor",
    ],
)
def test_each_command_refuses_it(quorate, folder, command):
    write(folder, "paxos.py")
    result = quorate(*command.split())
    assert (result.exit_code, "can mean your paxos.py" in result.stderr) == (2, True)


@pytest.mark.parametrize("name", ["die_hard:DieHard", "Die_Hard:DieHard", "die-hard:DieHard"])
def test_an_installed_module_clashes_too(quorate, folder, monkeypatch, name):
    write(folder, "installed/die_hard.py")
    monkeypatch.syspath_prepend(folder / "installed")
    assert "can mean your installed/die_hard.py" in quorate("check", name).stderr


@pytest.mark.parametrize("name", ["raft", "raft:Counter"])
def test_the_error_names_both_models(folder, name):
    write(folder, "raft.py", (folder / "counter.py").read_text())
    with pytest.raises(ModelError) as raised:
        require_unambiguous(name, folder)
    own, bundled = re.fullmatch(r"write (\S+) for yours, or (\S+) for the bundled one", raised.value.instead).groups()
    assert (load(own).model.__name__, load(bundled).model) == ("Counter", raft.Raft)


@pytest.mark.parametrize(
    ("name", "file"),
    [
        ("die_hard", "die_hard/__init__.py"),
        ("die_hard:DieHard", "die_hard/main.go"),
        ("classic.die_hard", "classic.py"),
    ],
)
def test_a_file_that_the_name_cannot_mean_is_ignored(quorate, folder, name, file):
    write(folder, file)
    assert "DieHard" in quorate("ir", name).stdout


def test_a_configuration_names_the_files_of_its_own_folder(quorate, folder, monkeypatch):
    write(folder, "quorate.toml", CHECK.format("die_hard"))
    write(folder, "tools/die_hard.py")
    git(folder, "init")
    monkeypatch.chdir("tools")
    assert quorate("config").exit_code == 0
    (folder / "tools/die_hard.py").rename(folder / "die_hard.py")
    assert mentions(quorate("ci").stderr, "quorate.toml:3", "die_hard can mean your die_hard.py")


def test_a_saved_trace_keeps_its_bundled_model(quorate, folder):
    trace = stored_trace(min((name for name in BUGS if name.startswith("raft-")), key=lambda name: BUGS[name].length))
    write(folder, "bug.json", trace.export("json"))
    write(folder, "raft.py")
    assert quorate("replay", "bug.json").exit_code == 1
    assert load_trace("bug.json").steps == trace.steps


def test_a_stored_name_of_the_users_module_does_not_load_the_bundled_one(folder):
    write(folder, "lease_lock.py")
    with pytest.raises(ModelError, match="not a bundled model"):
        load_recorded("lease_lock:LeaseLock")


def test_a_folder_without_python_leaves_a_stored_name_to_the_bundled_model(folder):
    write(folder, "lease_lock/main.go")
    assert load_recorded("lease_lock:LeaseLock").model.__module__ == "quorate.models.lease_lock"


def compare(quorate, folder, old, new):
    write(folder, "quorate.toml", CHECK.format(old))
    git(folder, "init")
    git(folder, "add", ".")
    git(folder, "commit", "-m", "Add a check")
    write(folder, "quorate.toml", CHECK.format(new))
    return quorate("ci", "--only-kept", "--compare", "HEAD")


def test_the_gate_passes_a_name_that_is_only_spelled_out(quorate, folder):
    write(folder, "lease_lock.py", (folder / "counter.py").read_text())
    assert compare(quorate, folder, "lease_lock:Counter", "lease_lock.py:Counter").exit_code == 0


def test_the_gate_reports_a_bundled_model_that_a_file_of_its_name_replaces(quorate, folder):
    write(folder, "die_hard.py", (folder / "counter.py").read_text())
    result = compare(quorate, folder, "die_hard", "die_hard.py")
    assert result.exit_code == 1
    assert "no longer checks die_hard, which still exists" in result.stdout
