"""A check reads its own modules, whatever the working directory has or the process has imported."""

import importlib
import sys

import pytest

from quorate.checker.loading.importing import ModuleScope, importable_from
from quorate.checker.workflows.ci.configuration import load_configuration

from ..support.commands import git

MODEL = """\
from typing import Annotated
from quorate.models.language import *
{top}


class Levels(Protocol):
    level: Annotated[int, Range(0, 5)] = shared(0)
    highest = limits.TOP

    @action
    def advance(self) -> None:
        self.level = self.level + 1 if self.level < limits.TOP else 0

    @invariant
    def is_low(self) -> bool:
        return self.level < 3
"""
CHECK = '[[check]]\nname = "it"\nmodel = "{}"\nengine = "reference"\nexactly = true\n'


def write_project(folder, top, package=""):
    """Write a model that holds if `top` is 2, and is violated if it is 3."""
    (folder / package).mkdir(parents=True, exist_ok=True)
    (folder / package / "limits.py").write_text(f"TOP = {top}\n")
    (folder / "levels.py").write_text(MODEL.format(top=f"from {package} import limits" if package else "import limits"))


@pytest.fixture(autouse=True)
def forget_imports(monkeypatch):
    for name in ("levels", "limits", "settings"):  # other tests leave modules of these names
        monkeypatch.delitem(sys.modules, name, raising=False)
    with ModuleScope().activate():
        yield


@pytest.mark.parametrize(("own", "other", "status"), [(3, 2, 1), (2, 3, 0)])
def test_the_working_directory_does_not_replace_a_configured_module(quorate, folder, monkeypatch, own, other, status):
    write_project(folder, own)
    write_project(folder / "old", other)
    (folder / "quorate.toml").write_text(CHECK.format("levels:Levels"))
    git(folder, "init")
    monkeypatch.chdir("old")
    assert quorate("ci").exit_code == status


def test_the_working_directory_does_not_replace_a_bundled_model(folder, monkeypatch):
    (folder / "tools").mkdir()
    (folder / "tools/lease_lock.py").write_text("raise SystemExit('a program must not be run')\n")
    (folder / "quorate.toml").write_text(CHECK.format("lease_lock:LeaseLock"))
    monkeypatch.chdir("tools")
    (entry,) = load_configuration(folder).entries
    assert type(entry.protocol()).__module__ == "quorate.models.lease_lock"


@pytest.mark.parametrize("name", ["levels:Levels", "levels.py", "../v2/levels.py"])
@pytest.mark.parametrize("package", ["", "settings"])
def test_an_imported_module_does_not_replace_that_of_a_check(folder, name, package):
    write_project(folder / "v1", 2, package)
    write_project(folder / "v2", 3, package)
    configured = folder / ("checks" if "/" in name else "v2")
    configured.mkdir(exist_ok=True)
    (configured / "quorate.toml").write_text(CHECK.format(name))
    with importable_from(folder / "v1"):
        earlier = importlib.import_module("levels")
    (entry,) = load_configuration(configured).entries
    assert entry.protocol().highest == 3
    assert (sys.modules["levels"], sys.modules[earlier.limits.__name__]) == (earlier, earlier.limits)
