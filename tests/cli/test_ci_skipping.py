"""`quorate ci` skips a check or a saved trace only when that is safe."""

import os
import sys
from unittest import mock

import pytest

from quorate.checker.loading.git_changes import list_changed_files
from quorate.checker.workflows.ci.changes import changed_since
from quorate.checker.workflows.ci.configuration import load_configuration

from ..support.command_line import UNUSUAL_GIT
from ..support.commands import git


def configure(folder, name="counter", model="counter.py"):
    (folder / "quorate.toml").write_text(f'[[check]]\nname = "{name}"\nmodel = "{model}"\n')


def commit(folder, source="", model="counter.py"):
    configure(folder, model=model)
    with (folder / "counter.py").open("a") as file:
        file.write(f"\n{source}\n")
    (folder / "rules_v1.py").write_text("LIMIT = 1\n")
    (folder / "rules_v2.py").write_text("LIMIT = 2\n")
    git(folder, "init")
    git(folder, "add", ".")
    git(folder, "commit", "-m", "Add a model")


def write(folder, *names):
    for name in names:
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).touch()


def leave_out(folder, pattern):
    git(folder, "sparse-checkout", "set", "--no-cone", "/*", f"!{pattern}")


def is_selected(folder):
    with mock.patch.dict(os.environ, UNUSUAL_GIT):
        return bool(changed_since("HEAD", load_configuration(folder)))


def test_only_imported_modules_select_a_check(folder):
    commit(folder, "from rules_v1 import LIMIT")
    (folder / "rules_v2.py").write_text("LIMIT = 30\n")
    assert not is_selected(folder)
    (folder / "rules_v1.py").write_text("LIMIT = 30\n")
    assert is_selected(folder)


@pytest.mark.parametrize(
    "source",
    [
        "import click",
        "from os import environ",
        "from pathlib import Path",
        "open('quorate.toml').close()",
        "import importlib",
        "__import__('rules_v1')",
        "def later():\n    import rules_v1",
        "try:\n    import optional_rules\nexcept ImportError:\n    pass",
        "1 // 0",
    ],
)
def test_check_with_unknown_inputs_always_runs(folder, source):
    commit(folder, source)
    assert is_selected(folder)


def test_installed_model_always_runs(folder, monkeypatch):
    (folder / "site-packages").mkdir()
    (folder / "site-packages/installed_counter.py").write_text((folder / "counter.py").read_text())
    monkeypatch.syspath_prepend(folder / "site-packages")
    commit(folder, model="installed_counter:Counter")
    assert is_selected(folder)
    del sys.modules["installed_counter"]


@pytest.mark.parametrize("mark", ["--assume-unchanged", "--skip-worktree"])
def test_a_file_that_git_is_told_not_to_look_at_selects_its_check(folder, mark):
    commit(folder, "from rules_v1 import LIMIT")
    git(folder, "update-index", mark, "rules_v1.py", "rules_v2.py")
    assert not is_selected(folder)
    (folder / "rules_v1.py").write_text("LIMIT = 30\n")
    index = (folder / ".git/index").read_bytes()
    with mock.patch.dict(os.environ, UNUSUAL_GIT):
        assert list_changed_files(folder, "HEAD") == {"rules_v1.py": {"100644"}}
    assert (folder / ".git/index").read_bytes() == index
    assert is_selected(folder)


def test_a_missing_file_is_deleted_unless_the_checkout_is_sparse(folder):
    commit(folder)
    git(folder, "update-index", "--skip-worktree", "rules_v1.py")
    (folder / "rules_v1.py").unlink()
    assert is_selected(folder)
    git(folder, "sparse-checkout", "set", "--no-cone", "/*", "!/rules_v1.py")
    assert not is_selected(folder)


@pytest.mark.parametrize("pattern", ["/*", "!/rules_v1/"], ids=["deleted", "left-out"])
def test_a_sparse_checkout_without_a_module_selects_the_checks_that_import_its_name(folder, pattern):
    package = folder / "rules_v1/__init__.py"
    package.parent.mkdir()
    package.write_text("LIMIT = 30\n")
    commit(folder, "from rules_v1 import LIMIT")
    git(folder, "sparse-checkout", "set", "--no-cone", "/*", pattern)
    git(folder, "update-index", "--skip-worktree", "rules_v1/__init__.py")
    package.unlink(missing_ok=True)
    assert is_selected(folder)  # the import now finds rules_v1.py


@pytest.mark.parametrize(
    ("name", "is_needed"),
    [
        ("rules_v1.so", True),
        ("__init__.py", True),
        ("web/rules_v1.py", False),
        ("web/__init__.py", False),
        ("debian/rules_v1", False),
        ("rules_v1/README.md", False),
    ],
)
def test_a_left_out_file_counts_only_where_an_import_looks(folder, name, is_needed):
    write(folder, name)
    commit(folder, "from rules_v1 import LIMIT")
    leave_out(folder, f"/{name}")
    assert is_selected(folder) == is_needed


@pytest.mark.parametrize(
    ("links", "package"),
    [({"rules.py": "rules_v1.py"}, "rules"), ({"rules.py": "rules_v1.py", "rules": "library"}, "library")],
    ids=["fallback", "package"],
)
def test_a_link_does_not_hide_a_left_out_package(folder, links, package):
    write(folder, f"{package}/__init__.py", f"{package}/README.md")
    for name, target in links.items():
        (folder / name).symlink_to(target)
    commit(folder, "import rules")
    assert not is_selected(folder)
    leave_out(folder, f"/{package}/__init__.py")
    assert is_selected(folder)


@pytest.mark.parametrize(("name", "is_needed"), [("rules_v1", True), ("on_path", True), ("unrelated", False)])
def test_an_empty_submodule_counts_where_an_import_looks(folder, monkeypatch, name, is_needed):
    commit(folder, "import rules_v1")
    (folder / name).mkdir()
    git(folder, "update-index", "--add", "--cacheinfo", f"160000,{'1' * 40},{name}")
    git(folder, "commit", "-m", "Add a submodule")
    monkeypatch.syspath_prepend(folder / "on_path")
    assert is_selected(folder) == is_needed


@pytest.mark.parametrize("statement", ["from . import site", "from .site import LIMIT", "from settings import site"])
def test_an_optional_import_that_fails_selects_its_check(folder, statement):
    write(folder, "settings/__init__.py", "settings/site.py")
    (folder / "settings/__init__.py").write_text(f"try:\n    {statement}\nexcept ImportError:\n    site = None\n")
    commit(folder, "import settings")
    (folder / "settings/site.py").write_text("import not_installed\n")
    assert is_selected(folder)


@pytest.mark.parametrize("change", ["edited", "deleted", "left out", "untracked"])
def test_the_record_of_stops_selects_its_check(folder, change):
    name = "traces/counter/.stops"
    write(folder, name)
    if change == "untracked":
        (folder / ".gitignore").write_text(".stops\n")
    commit(folder)
    assert is_selected(folder) == (change == "untracked")
    match change:
        case "edited":
            (folder / name).write_text("<<<<<<< HEAD\n")
        case "deleted":
            git(folder, "rm", name)
        case "left out":
            leave_out(folder, name)
    assert is_selected(folder)


def test_an_optional_import_selects_its_check_if_its_fallback_has_the_same_name(folder):
    write(folder, "limits/__init__.py", "defaults/limits.py")
    commit(folder, "try:\n    import limits\nexcept ImportError:\n    import defaults.limits")
    (folder / "limits/__init__.py").write_text("import not_installed\n")
    assert is_selected(folder)


@pytest.mark.parametrize("ignored", ["", "rules.py", "current"])
def test_each_link_on_the_way_to_an_input_must_be_tracked(folder, ignored):
    write(folder, "profiles/rules.py")
    (folder / "current").symlink_to("profiles")
    (folder / "rules.py").symlink_to("current/rules.py")
    (folder / ".gitignore").write_text(f"/{ignored}\n" if ignored else "")
    commit(folder, "import rules")
    assert is_selected(folder) == bool(ignored)


def test_a_trace_whose_target_is_left_out_selects_its_check(folder):
    write(folder, "archive/run.json")
    (folder / "traces/counter").mkdir(parents=True)
    (folder / "traces/counter/run.json").symlink_to("../../archive/run.json")
    commit(folder)
    assert not is_selected(folder)
    leave_out(folder, "/archive/")
    assert is_selected(folder)


def test_deleting_a_nearer_configuration_selects_all_checks(folder, monkeypatch):
    write(folder, "specs/quorate.toml")
    commit(folder)
    (folder / "specs/quorate.toml").unlink()
    assert not is_selected(folder)
    monkeypatch.chdir("specs")
    assert is_selected(folder)


def test_a_package_with_the_name_of_the_model_file_selects_nothing(folder):
    write(folder, "counter/__init__.py")
    commit(folder)
    (folder / "counter/__init__.py").write_text("VERSION = 2\n")
    assert not is_selected(folder)


def test_an_entry_of_the_import_path_that_is_no_string_is_ignored(folder, monkeypatch):
    commit(folder)
    monkeypatch.setattr(sys, "path", [*sys.path, None])
    assert not is_selected(folder)


def test_a_file_that_is_only_touched_selects_nothing(folder):
    commit(folder)
    os.utime(folder / "counter.py", (1, 1))
    assert not is_selected(folder)


@pytest.mark.parametrize("attribute", ["-diff", "diff=empty"])
def test_a_removed_pin_selects_all_checks_whatever_its_attributes(folder, attribute):
    (folder / ".gitattributes").write_text(f"*.lock {attribute}\n")
    (folder / "uv.lock").write_text("quorate 1\n")
    commit(folder)
    git(folder, "config", "diff.empty.textconv", "true")
    assert not is_selected(folder)
    (folder / "uv.lock").write_text("click 8\n")
    assert is_selected(folder)


def test_retargeted_symlink_selects_the_check(folder):
    link = folder / "linked_rules.py"
    link.symlink_to("rules_v1.py")
    commit(folder, "import linked_rules")
    assert not is_selected(folder)
    link.unlink()
    link.symlink_to("rules_v2.py")
    assert is_selected(folder)


def test_deleting_a_package_that_shadowed_a_module_selects_the_check(folder):
    (folder / "rules_v1").mkdir()
    (folder / "rules_v1/__init__.py").write_text("LIMIT = 0\n")
    commit(folder, "import rules_v1")
    git(folder, "rm", "-r", "rules_v1")
    assert is_selected(folder)


def test_new_quorate_version_in_a_lock_file_selects_the_check(folder):
    (folder / "uv.lock").write_text('name = "quorate"\nversion = "1"\n')
    commit(folder)
    (folder / "uv.lock").write_text('name = "quorate"\nversion = "2"\n')
    assert is_selected(folder)


@pytest.mark.parametrize(
    ("name", "model", "status"),
    [("counter", "counter.py", 1), ("renamed", "counter.py", 2), ("counter", "peterson", 2)],
)
def test_saved_trace_is_replayed_or_reported_as_an_orphan(quorate, folder, name, model, status):
    quorate("check", "counter.py", "-p", "limit=6", "--engine", "reference", "--keep", "traces/counter")
    configure(folder, name, model)
    result = quorate("ci", "--only-kept")
    assert result.exit_code == status
    assert ("error[orphan-trace]" in result.stderr) == (status == 2)
