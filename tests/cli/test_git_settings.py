"""Neither Git's settings nor a failure of the machine decides a verdict. `UNUSUAL_GIT` has the global settings."""

import errno
import os
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest

from quorate.checker.loading.git_changes import list_changed_files
from quorate.checker.workflows.ci import gate
from quorate.checker.workflows.compare import revision_copy

from ..support.commands import git
from .repository import CHECK, GATE, begin, commit, configure, edit, expect, save_and_fix

MODEL = """\
from typing import Annotated
from quorate.models.language import *

class Room(Protocol):
    inside: Annotated[int, Range(0, 4)] = shared(0)
    most: Annotated[int, Range(0, 4)] = ghost(0)

    @action
    def enter(self) -> None:
        require(self.inside < 2)
        self.inside += 1
        self.most = max(self.most, self.inside)

    @invariant
    def is_not_crowded(self) -> bool:
        return self.most <= 2
"""

BUG = "self.inside += 1", "self.inside += 3"
WEAKEN = "self.most <= 2", "self.most <= 3"
QUICK = *GATE, "--only-kept"
COMPARE = "compare", "main:model.py"
LOCAL = "-c", "protocol.file.allow=always"


def read_git(*words, given=None):
    return subprocess.run(["git", *words], input=given, capture_output=True, text=True, check=True).stdout.strip()


def add_submodule():
    Path("lib").mkdir()
    Path("lib/shared_room.py").write_text(MODEL)
    for words in (("init", "-b", "main"), ("add", "-A"), ("commit", "-m", "Add the model")):
        git(Path("lib"), *words)
    Path(".gitmodules").write_text(
        f'[submodule "lib"]\npath = lib\nurl = {Path("lib").resolve().as_uri()}\nignore = all\n'
    )
    git(Path(), "init", "-b", "main")
    Path("quorate.toml").write_text(CHECK)
    configure("model.py", "lib/shared_room.py")
    git(Path(), "add", "--force", "lib")
    commit()


def test_an_ignored_shallow_submodule_hides_no_weakening(quorate, folder, monkeypatch):
    add_submodule()
    git(folder, "checkout", "-b", "topic")
    edit(*WEAKEN, file="lib/shared_room.py")
    git(Path("lib"), "commit", "-am", "Weaken the invariant")
    git(folder, "add", "--force", "lib")
    commit()
    git(folder, *LOCAL, "clone", "--recurse-submodules", "--shallow-submodules", folder.as_uri(), "job")
    monkeypatch.chdir("job")
    expect(quorate("ci", "--only-kept", "--compare", "origin/main"), 1, "WEAKENED", "lib from the working tree")


def test_a_mark_inside_a_submodule_hides_no_change(folder):
    add_submodule()
    git(Path("lib"), "update-index", "--assume-unchanged", "shared_room.py")
    assert list_changed_files(folder, "HEAD") == {}
    edit(*WEAKEN, file="lib/shared_room.py")
    assert list(list_changed_files(folder, "HEAD")) == ["lib"]


@pytest.mark.parametrize("mark", ["--assume-unchanged", "--skip-worktree"])
def test_a_marked_file_is_read_even_if_its_size_and_time_are_the_same(folder, mark):
    file, long_ago = Path("room.py"), (1e9, 1e9)
    git(folder, "init", "-b", "main")
    file.write_text(MODEL)
    os.utime(file, long_ago)
    commit()
    git(folder, "update-index", mark, "room.py")
    edit(*WEAKEN, file="room.py")
    os.utime(file, long_ago)
    assert list(list_changed_files(folder, "HEAD")) == ["room.py"]
    file.write_text(MODEL)
    assert list_changed_files(folder, "HEAD") == {}


@pytest.mark.parametrize("mark", ["--assume-unchanged", "--skip-worktree"])
def test_a_marked_file_is_read_even_if_git_would_not_add_its_path(folder, mark):
    name, any_path = "git~1/room.py", ("-c", "core.protectNTFS=false")
    git(folder, "init", "-b", "main")
    Path(name).parent.mkdir()
    Path(name).write_text(MODEL)
    for words in (("add", name), ("commit", "-m", "Add the model"), ("update-index", mark, name)):
        git(folder, *any_path, *words)
    assert list_changed_files(folder, "HEAD") == {}
    edit(*WEAKEN, file=name)
    assert list(list_changed_files(folder, "HEAD")) == [name]


def test_a_hook_in_a_linked_worktree_reads_the_history_of_a_trace(quorate, folder, monkeypatch):
    save_and_fix(quorate, MODEL, BUG)
    hook = folder / ".git/hooks/pre-commit"
    hook.parent.mkdir(exist_ok=True)
    hook.write_text(f'#!/bin/sh\nexec "{sys.executable}" -m quorate.checker ci --only-kept >"{folder}/said" 2>&1\n')
    hook.chmod(0o755)
    git(folder, "worktree", "add", "linked", "-b", "topic")
    monkeypatch.chdir("linked")
    edit("max(self.most, self.inside)", "max(self.inside, self.most)")
    git(Path(), "-c", f"core.hooksPath={hook.parent}", "commit", "-am", "Rewrite the property")
    assert "proved to say no less" in " ".join((folder / "said").read_text().split())


def test_signed_commits_show_the_old_property_of_a_trace(quorate):
    save_and_fix(quorate, MODEL, BUG)
    # Git prints a line about any signature, even one that it cannot verify.
    git(Path(), "checkout", "--orphan", "signed")
    commit()
    header, _, message = read_git("cat-file", "commit", "HEAD").partition("\n\n")
    signed = f"{header}\ngpgsig -----BEGIN SSH SIGNATURE-----\n AAAA\n -----END SSH SIGNATURE-----\n\n{message}\n"
    git(Path(), "update-ref", "HEAD", read_git("hash-object", "-t", "commit", "-w", "--stdin", given=signed))
    assert len(read_git("log", "--show-signature", "--format=%H").splitlines()) > 1
    edit("max(self.most, self.inside)", "max(self.inside, self.most)")
    expect(quorate("ci", "--only-kept"), 0, "proved to say no less")


def test_a_replaced_object_hides_no_weakening(quorate):
    begin(MODEL)
    edit(*WEAKEN)
    git(Path(), "replace", read_git("rev-parse", "HEAD:model.py"), read_git("hash-object", "-w", "model.py"))
    expect(quorate(*QUICK), 1, "WEAKENED", "is_not_crowded")


def test_a_sparse_checkout_has_the_whole_base(quorate):
    Path("other").mkdir()
    Path("other/target.txt").write_text("")
    Path("other/link.txt").symlink_to("target.txt")
    begin(MODEL)
    git(Path(), "config", "core.splitIndex", "false")  # Git cannot have both
    git(Path(), "sparse-checkout", "set", "--cone", "--sparse-index", "nothing")
    expect(quorate(*QUICK), 0, "no weakening")


def test_the_base_goes_through_the_filters_of_the_repository(quorate):
    git(Path(), "init", "-b", "main")
    git(Path(), "config", "filter.case.clean", "sed s/require/REQUIRE/")
    git(Path(), "config", "filter.case.smudge", "sed s/REQUIRE/require/")
    Path(".gitattributes").write_text("model.py filter=case\n")
    begin(MODEL)
    expect(quorate(*QUICK), 0, "no weakening")


@pytest.mark.parametrize(
    "command", [QUICK, ("ci", "--changed-since", "main"), COMPARE], ids=["gate", "skip", "compare"]
)
def test_the_advice_for_a_repository_of_another_owner_is_to_trust_it(quorate, monkeypatch, command):
    begin(MODEL)
    monkeypatch.setenv("GIT_TEST_ASSUME_DIFFERENT_OWNER", "1")
    monkeypatch.setenv("GIT_CONFIG_NOSYSTEM", "1")
    result = quorate(*command)
    expect(result, 2, "instead if you trust its owner, run: git config --global --add safe.directory")
    assert "revision" not in result.output.replace("unknown-revision", "")


def expect_machine_failure(result, *parts):
    expect(result, 2, "error[machine-failure]", *parts, "instead")
    assert "[[" not in result.output
    assert "cannot be compared" not in result.output


def fill_disk(*_, **__):
    raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))


@pytest.mark.parametrize("command", [QUICK, COMPARE], ids=["gate", "compare"])
@pytest.mark.parametrize("file", ["model.py", "room_sizes.py"])
def test_a_file_that_git_cannot_read_is_an_error(quorate, monkeypatch, command, file):
    monkeypatch.delitem(sys.modules, "room_sizes", raising=False)  # an earlier command may have imported it
    Path("room_sizes.py").write_text("SIZE = 2\n")
    begin(f"import room_sizes\n{MODEL}")
    blob = read_git("rev-parse", f"HEAD:{file}")
    Path(".git/objects", blob[:2], blob[2:]).unlink()
    expect_machine_failure(quorate(*command), f"cannot copy {file}")


@pytest.mark.parametrize("file", ["quorate.toml", "model.py", "size.txt"])
def test_a_disk_that_fills_while_the_base_is_read_is_an_error(quorate, monkeypatch, file):
    Path("size.txt").write_text("2")
    begin(f"try:\n    open('size.txt').close()\nexcept:\n    pass\n{MODEL}")
    run_git = revision_copy.git

    def run_until_full(*words, **options):
        return (fill_disk if options.get("given") == file.encode() else run_git)(*words, **options)

    monkeypatch.setattr(revision_copy, "git", run_until_full)
    expect_machine_failure(quorate(*QUICK), f"cannot copy {file}", "No space left")


@pytest.mark.parametrize(("owner", "name"), [(tempfile, "mkdtemp"), (Path, "touch")], ids=["folder", "file"])
def test_a_disk_without_room_for_the_base_is_an_error(quorate, monkeypatch, owner, name):
    begin(MODEL)
    monkeypatch.setattr(owner, name, fill_disk)
    expect_machine_failure(quorate(*QUICK), "cannot copy", "No space left")


def test_an_import_of_the_base_that_runs_out_of_file_handles_is_an_error(quorate):
    begin(f"raise OSError({errno.EMFILE}, 'Too many open files')\n{MODEL}")
    Path("model.py").write_text(MODEL)
    expect_machine_failure(quorate(*QUICK), "cannot load main", "Too many open files")


def test_a_disk_that_fills_during_the_comparison_is_an_error(quorate, monkeypatch):
    begin(MODEL)
    monkeypatch.setattr(gate, "load_pair", fill_disk)
    expect_machine_failure(quorate(*QUICK), "cannot compare office", "No space left")
