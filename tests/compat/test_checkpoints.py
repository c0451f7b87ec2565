"""Stored checkpoints resume, and those of a changed model are refused."""

import json
import shutil
from importlib import import_module
from pathlib import Path

import pytest

from quorate.checker.engines.distributed import manifest
from quorate.checker.frontend import compile_model
from quorate.checker.strategies import checkpoint_identity, checkpoint_upgrade
from quorate.checker.strategies.checkpoint_upgrade import BUNDLED, MIGRATION_WARNING, default_digest, text_digest

from .record import CHECKPOINTS, DEPTH, HERE, run

FORMAT_1, FORMAT_2 = "d453d56", "checkpoint-2"
STORED = [(each.parent.name, each.name.partition("-")[2]) for each in sorted(HERE.glob("releases/*/checkpoint-*"))]


def restore(release, name):
    """Copy a stored checkpoint, and return the result that its own release reached from it."""
    shutil.copytree(HERE / "releases" / release / f"checkpoint-{name}", "saved")
    return json.loads(Path("saved/expected.json").read_text())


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


@pytest.mark.parametrize(("release", "name"), STORED)
def test_a_stored_checkpoint_resumes(release, name, work):
    expected = restore(release, name)
    result = resume(name)
    assert expected.items() <= result.items()
    assert (MIGRATION_WARNING in result["warnings"]) == (release == FORMAT_1 and name in ("lock", "candidate", "lease"))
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


def test_verification_can_be_skipped(work, monkeypatch):
    monkeypatch.setenv("QUORATE_TRUST_CHECKPOINT", "1")
    expected = restore(FORMAT_1, "lock")
    assert resume("lock", "--max-depth 2")["resumed_depth"] == DEPTH
    assert expected.items() <= resume("lock").items()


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
def test_a_changed_model_is_refused(release, old, new, edit):
    restore(release, "lock")
    edit("lock.py", old, new)
    assert_refused("lock")


def test_a_changed_message_domain_with_the_same_layout_is_refused(edit):
    restore(FORMAT_2, "lock")
    edit("lock.py", "Range(0, 2)", "Range(1, 3)")
    assert_refused("lock")


def test_a_changed_candidate_is_refused(edit):
    restore(FORMAT_1, "candidate")
    edit("patient.py", "== 0", ">= 0")
    assert_refused("candidate")


def test_a_candidate_resumes_after_a_private_name_in_the_library_changes(work, monkeypatch):
    expected, show = restore(FORMAT_1, "candidate"), checkpoint_upgrade.show
    monkeypatch.setattr(checkpoint_upgrade, "show", lambda program: show(program).replace("def _", "def _renamed_"))
    assert expected.items() <= resume("candidate").items()


@pytest.mark.parametrize("options", ["-p crashes=1", "--symmetry", "--deadlock", "--all", "--without clients.ask"])
def test_format_1_with_other_options_is_refused(options, work):
    restore(FORMAT_1, "lock")
    assert_refused("lock", options)


def test_another_encoding_is_refused(work, monkeypatch):
    restore(FORMAT_2, "lock")
    monkeypatch.setattr(checkpoint_identity, "ENCODING_VERSION", -1)
    assert_refused("lock")


def test_a_later_format_is_refused(work):
    restore(FORMAT_2, "lock")
    last = manifest.read(manifest.list_manifests(Path("saved"))[-1])
    manifest.write(Path("saved"), last._replace(schema="quorate.checkpoint/99"))
    assert_refused("lock")


@pytest.mark.parametrize("name", BUNDLED)
def test_a_bundled_protocol_keeps_its_digests(name):
    """See "Compatibility" in CONTRIBUTING.md if this fails."""
    module, *digests = BUNDLED[name]
    program = compile_model(getattr(import_module(f"quorate.models.{module}"), name))
    assert [text_digest(program), default_digest(program)] == digests
