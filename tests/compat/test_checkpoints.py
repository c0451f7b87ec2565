"""Stored checkpoints resume. Those of a changed model are refused, or computed again after an upgrade."""

import json
import shutil
from functools import partial
from pathlib import Path

import pytest

from quorate.checker.engines.distributed import manifest
from quorate.checker.strategies.checkpoints import identity as checkpoint_identity
from quorate.checker.strategies.checkpoints import sharded
from quorate.checker.strategies.checkpoints.upgrade import LAYOUT_WARNING

from .record import CHECKPOINTS, DEPTH, HERE, run

FORMAT_1, FORMAT_2 = "d453d56", "checkpoint-2"
STORED = [(each.parent.name, each.name.partition("-")[2]) for each in sorted(HERE.glob("releases/*/checkpoint-*"))]


def restore(release, name):
    """Copy a stored checkpoint, and return the result that its own release reached from it."""
    shutil.copytree(HERE / "releases" / release / f"checkpoint-{name}", "saved")
    expected = json.loads(Path("saved/expected.json").read_text())
    if (release, name) == ("4b5b9c30", "parcels"):  # That release started again when the set outgrew its slots.
        expected["resumed_depth"] = DEPTH
    return expected


def resume(name, options=""):
    done = run(f"{CHECKPOINTS[name]} --checkpoint saved --resume --threads 1 --format json {options}")
    assert done.stdout, done.stderr
    return json.loads(done.stdout)


def assert_refused(name, options=""):
    def contents():
        return {each.name: each.read_bytes() for each in Path("saved").iterdir() if each.suffix != ".lock"}

    before = contents()
    done = run(f"{CHECKPOINTS[name]} --checkpoint saved --resume {options}")
    assert (done.exit_code, "[other-checkpoint]" in done.stderr) == (2, True), done.output
    assert contents() == before


def assert_not_trusted(name):
    before = stored_files(Path("saved"))
    result = resume(name, "--max-depth 2")
    assert result["resumed_depth"] is None
    assert any("another release" in each for each in result["warnings"])
    assert before.items() <= stored_files(Path("saved")).items()


def is_computed_again(release, name):
    return release == FORMAT_1 or name in ("lease", "raft-any", "candidate")  # Raft's properties have changed since


@pytest.mark.parametrize(("release", "name"), STORED)
def test_a_stored_checkpoint_resumes(release, name, work):
    expected = restore(release, name)
    result = resume(name)
    assert expected.items() <= result.items()
    assert any("another release" in each for each in result["warnings"]) == is_computed_again(release, name)
    assert manifest.read(manifest.list_manifests(Path("saved"))[-1]).schema == manifest.SCHEMA


def test_an_interrupted_migration_continues(work):
    expected = restore(FORMAT_1, "lock")
    [old_states] = Path("saved").glob("*.states")
    resume("lock", "--max-depth 2")
    assert resume("lock", "--max-depth 3")["resumed_depth"] == 2
    assert old_states.exists()
    assert expected.items() <= resume("lock").items()
    assert not old_states.exists()
    again = resume("lock")
    assert (again["distinct_states"], again["resumed_depth"]) == (expected["distinct_states"], expected["depth"])


def test_names_and_comments_do_not_matter(edit):
    expected = restore(FORMAT_2, "lock")
    edit("lock.py", "_is_free", "_is_available")
    edit("lock.py", "each", "client")
    edit("lock.py", "class Lock(Protocol):", 'class Mutex(Protocol):\n    """A new docstring."""\n')
    assert expected.items() <= resume("lock").items()


@pytest.mark.parametrize("release", [FORMAT_1, FORMAT_2])
@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("return not self.taken", "return True"),
        ("<= 1", "<= 2"),
        ("volatile(False)", "durable(False)"),
        ("copies=1", "copies=1, loses=True"),
        ("LOW, HIGH = range(2)", "LOW, HIGH, TOP = range(3)"),
    ],
    ids=["helper", "property", "storage", "network", "enum"],
)
def test_a_changed_model_uses_no_stored_state(release, old, new, edit):
    restore(release, "lock")
    edit("lock.py", old, new)
    assert_not_trusted("lock")


def test_a_changed_message_domain_with_the_same_layout_uses_no_stored_state(edit):
    restore(FORMAT_2, "lock")
    edit("lock.py", "Range(0, 2)", "Range(1, 3)")
    assert_not_trusted("lock")


@pytest.mark.parametrize("release", [FORMAT_1, "ac185b8"])
def test_a_changed_candidate_uses_no_stored_state(release, edit):
    """An edit of a candidate cannot be told from a change of the bundled code that it extends."""
    restore(release, "candidate")
    before = stored_files(Path("saved"))
    edit("patient.py", "== 0", ">= 0")
    assert resume("candidate", "--max-depth 2")["resumed_depth"] is None
    assert resume("candidate", "--max-depth 3")["resumed_depth"] == 2
    result = resume("candidate")
    fresh = json.loads(run(f"{CHECKPOINTS['candidate']} --checkpoint fresh --format json").stdout)
    assert result["distinct_states"] == fresh["distinct_states"]
    [archive] = Path("saved").glob("earlier-*")
    assert stored_files(archive) == before


@pytest.mark.parametrize("options", ["-p crashes=1", "--symmetry", "--deadlock", "--all", "--without clients.ask"])
def test_format_1_with_other_options_is_refused(options, work):
    restore(FORMAT_1, "lock")
    assert_refused("lock", options)


def test_another_encoding_is_computed_again(work, monkeypatch):
    assert run(f"{CHECKPOINTS['lock']} --checkpoint saved --max-depth {DEPTH}").exit_code == 3
    expected = json.loads(run(f"{CHECKPOINTS['lock']} --checkpoint fresh --format json").stdout)
    before = stored_files(Path("saved"))
    monkeypatch.setattr(checkpoint_identity, "ENCODING_VERSION", -1)
    assert LAYOUT_WARNING in resume("lock", "--max-depth 2")["warnings"]
    assert before.items() <= stored_files(Path("saved")).items()
    result = resume("lock")
    assert (result["distinct_states"], result["resumed_depth"]) == (expected["distinct_states"], 2)


@pytest.mark.parametrize("name", ["parcels", "raft-any"])
def test_a_checkpoint_of_a_release_with_another_layout_is_kept(name, work, monkeypatch):
    expected = restore("4b5b9c30", name)
    before = stored_files(Path("saved"))
    monkeypatch.setattr(checkpoint_identity, "ENCODING_VERSION", -1)
    assert expected.items() <= resume(name).items()
    [archive] = Path("saved").glob("earlier-*")
    assert stored_files(archive) == before


def test_a_later_format_is_refused(work):
    restore(FORMAT_2, "lock")
    last = manifest.read(manifest.list_manifests(Path("saved"))[-1])
    manifest.write(Path("saved"), last._replace(schema="quorate.checkpoint/99"))
    assert_refused("lock")


def stored_files(folder):
    return {each.name: each.read_bytes() for each in folder.glob("*-*.*") if each.suffix in (".json", ".states")}


def write_checkpoint(monkeypatch, release, options=""):
    """Search `fickle.py` to the end in the name of another release, and return the exit status."""
    with monkeypatch.context() as patch:
        patch.setattr(sharded, "installed_release", lambda: release)
        if not release:
            patch.setattr(checkpoint_identity, "has_revised_semantics", lambda program: False)
        return run(f"check fickle.py --exactly --threads 1 --checkpoint saved {options}").exit_code


def assert_computed_again(options=""):
    """Resume `fickle.py`, compare it with a new search, and return the result."""
    before, command = stored_files(Path("saved")), f"check fickle.py --exactly --threads 1 --format json {options}"
    result = json.loads(run(f"{command} --checkpoint saved --resume").stdout)
    expected = json.loads(run(f"{command} --checkpoint fresh").stdout)
    assert (result["verdict"], result["distinct_states"]) == (expected["verdict"], expected["distinct_states"])
    assert any("another release" in each for each in result["warnings"])
    kept = stored_files(next(Path("saved").glob("earlier-*"), Path("saved")))
    assert before.items() <= kept.items()
    return result


FICKLE = """
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

class Counter(Process):
    count: Annotated[int, Range(0, 3)] = durable(0)

    @action
    def add(self) -> None:
        require(self.count < 2)
        self.count += 1

class Fickle(Protocol):
    counters: Cluster[Counter] = cluster(2)
    faults = ()

    @step_invariant
    def never_falls(self, after: Fickle) -> bool:
        return all(old.count <= new.count for old, new in zip(self.counters, after.counters))
"""


@pytest.fixture
def fickle(work, edit):
    (work / "fickle.py").write_text(FICKLE)
    return partial(edit, "fickle.py")


@pytest.mark.parametrize(
    ("new", "verdict"),
    [("< 1)", "holds"), ("< 3)", "holds"), ("< 2)\n        assert self.count == 0", "violated")],
    ids=["fewer levels", "more levels", "violation"],
)
def test_a_model_whose_meaning_differs_in_another_release_is_computed_again(new, verdict, fickle, monkeypatch):
    assert write_checkpoint(monkeypatch, "another") == 0
    fickle("< 2)", new)
    assert assert_computed_again()["verdict"] == verdict
    again = json.loads(run("check fickle.py --exactly --checkpoint saved --resume --format json").stdout)
    assert again["verdict"] == verdict
    assert verdict == "violated" or not any("another release" in each for each in again["warnings"])


def test_a_search_that_another_release_ran_with_less_symmetry_is_computed_again(fickle, monkeypatch):
    fickle("< 2)", "< 2 + 0 * rank(self.id))")
    assert write_checkpoint(monkeypatch, "another", "--symmetry") == 0
    fickle("< 2 + 0 * rank(self.id))", "< 2)")
    fickle("return all(", "return any(3 // (3 - c.count) > 3 for c in self.counters) or all(")
    assert assert_computed_again("--symmetry")["distinct_states"] == 6


def test_another_layout_in_another_release_is_computed_again(fickle, monkeypatch):
    write_checkpoint(monkeypatch, "another")
    monkeypatch.setattr(checkpoint_identity, "ENCODING_VERSION", -1)
    assert_computed_again()


@pytest.mark.parametrize(
    ("old", "new"),
    [("+= 1", "+= 1\n        sync(self)"), ("faults = ()", "faults = (Byzantine(),)")],
    ids=["sync", "byzantine"],
)
def test_revised_semantics_are_computed_again_although_the_digest_is_equal(old, new, fickle, monkeypatch):
    fickle(old, new)
    assert write_checkpoint(monkeypatch, "") == 0
    assert_computed_again()


@pytest.mark.parametrize("options", ["-p counters=1", "--deadlock", "--symmetry"])
def test_other_options_are_refused_after_an_upgrade(options, fickle, monkeypatch):
    write_checkpoint(monkeypatch, "another")
    fickle("< 2)", "< 3)")
    before = stored_files(Path("saved"))
    assert "[other-checkpoint]" in run(f"check fickle.py --exactly --checkpoint saved --resume {options}").stderr
    assert stored_files(Path("saved")) == before


def test_a_verdict_is_not_reused_after_a_design_rule_becomes_a_guarantee(fickle):
    fickle("faults = ()", "faults = (LostDisk(promised=True),)")
    fickle("    @step_invariant\n", "    @step_invariant\n    @design_rule\n")
    assert run("check fickle.py --exactly --checkpoint saved").exit_code == 0
    fickle("    @design_rule\n", "")
    done = run("check fickle.py --exactly --checkpoint saved --resume")
    assert (done.exit_code, "design rules was never_falls" in done.stderr) == (2, True), done.output
