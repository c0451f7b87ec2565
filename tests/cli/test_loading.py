"""Resolution of MODEL to a protocol in a file or module."""

from __future__ import annotations

import json
import sys
from pathlib import Path

from quorate.checker.loading.model import load
from quorate.models.raft import raft

from ..support.command_line import Quorate


def test_loads_a_file(folder: Path) -> None:
    loaded = load("counter.py")
    assert loaded.model.__name__ == "Counter"
    assert sys.modules[loaded.model.__module__].__file__ == str(folder / "counter.py")


def test_loads_a_named_class(folder: Path) -> None:
    assert load(f"{folder}/several.py:Right").model.__name__ == "Right"


def test_loads_an_imported_class(folder: Path) -> None:
    (folder / "importing.py").write_text("from quorate.models.raft import Raft\n")
    assert load("importing.py:Raft").model is raft.Raft


def test_loads_a_module_from_the_working_directory(folder: Path) -> None:
    (folder / "lonely_module.py").write_text((folder / "several.py").read_text())
    assert load("lonely_module:Left").model.__module__ == "lonely_module"


def test_loads_an_installed_module() -> None:
    assert load("quorate.models.raft:Raft").model is raft.Raft


def test_model_can_import_sibling_modules(folder: Path) -> None:
    (folder / "sub").mkdir()
    (folder / "sub" / "base_of_it.py").write_text((folder / "counter.py").read_text())
    (folder / "sub" / "candidate.py").write_text(
        'from base_of_it import Counter\n\n\nclass Candidate(Counter):\n    """A change."""\n'
    )
    before = list(sys.path)
    assert load("sub/candidate.py").model.__mro__[1].__module__ == "base_of_it"
    assert sys.path == before


def test_file_does_not_shadow_a_standard_module(folder: Path) -> None:
    (folder / "random.py").write_text((folder / "counter.py").read_text())
    assert load("random.py").model.__name__ == "Counter"
    assert "seed" in vars(sys.modules["random"]) or "random" not in sys.modules


def test_files_with_the_same_name_get_distinct_modules(folder: Path) -> None:
    (folder / "sub").mkdir()
    (folder / "sub" / "counter.py").write_text((folder / "several.py").read_text())
    first, second = load("counter.py").model, load("sub/counter.py:Left").model
    assert first.__module__ != second.__module__


def test_file_in_a_package_keeps_its_qualified_name(folder: Path) -> None:
    package = folder / "some_package"
    package.mkdir()
    (package / "__init__.py").write_text("")
    (package / "base.py").write_text((folder / "counter.py").read_text())
    (package / "candidate.py").write_text(
        'from .base import Counter\n\n\nclass Candidate(Counter):\n    """A change."""\n'
    )
    assert load("some_package/candidate.py").model.__module__ == "some_package.candidate"


def test_bundled_file_resolves_to_the_bundled_class() -> None:
    assert load(str(raft.__file__)).model is raft.Raft


def test_candidate_change_is_checked_from_its_file(quorate: Quorate, folder: Path) -> None:
    (folder / "candidate.py").write_text(
        "from counter import Counter\n\n\n"
        'class Candidate(Counter):\n    """Never starts anew."""\n\n'
        '    def go_home(self) -> None:\n        """Nothing."""\n        self.count = self.limit\n'
    )
    result = quorate("check", "candidate.py", "-p", "limit=6")
    assert result.exit_code == 1
    assert "small after 1 step\n" in result.stdout


def test_prints_during_import_go_to_stderr(quorate: Quorate, folder: Path) -> None:
    (folder / "chatty.py").write_text((folder / "several.py").read_text() + "\nprint('hello')\n")
    result = quorate("check", "chatty.py:Left", "--format", "json")
    assert json.loads(result.stdout)["verdict"] == "holds"
    assert result.stderr == "hello\n"


def test_an_entry_of_the_import_path_that_is_no_string_is_ignored(folder, monkeypatch):
    (folder / "sub").mkdir()
    (folder / "sub/importing.py").write_text("from twice_named import Counter\n")
    (folder / "sub/twice_named.py").write_text((folder / "counter.py").read_text())
    (folder / "twice_named.py").write_text((folder / "several.py").read_text())
    load("sub/importing.py:Counter")
    monkeypatch.setattr(sys, "path", [*sys.path, None])
    assert load("twice_named.py:Left").model.__name__ == "Left"


def test_the_file_of_a_package_is_imported_as_that_package(folder):
    (folder / "whole_package").mkdir()
    (folder / "whole_package/__init__.py").write_text((folder / "counter.py").read_text())
    assert load("whole_package/__init__.py").model is load("whole_package:Counter").model
