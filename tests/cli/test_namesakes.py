"""A check reads its own modules, whatever the working directory has or the process has imported."""

import importlib
import sys

import pytest

from quorate.checker.loading.importing import ModuleScope, importable_from
from quorate.checker.loading.model import load
from quorate.checker.workflows.ci.configuration import load_configuration
from quorate.models.language import ModelError

from ..support.commands import git
from .levels import MODEL as CLUSTER
from .levels import SERVER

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
    for name in ("levels", "limits", "settings", "helper"):  # other tests leave modules of these names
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
    result = quorate("ci")
    assert (result.exit_code, "levels:Levels means ../levels.py, but levels.py in" in result.stderr) == (2, True)
    (folder / "old/levels.py").unlink()  # its limits.py stays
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


def test_a_model_that_a_test_imported_with_another_module_is_imported_again(folder):
    write_project(folder, 3)
    write_project(folder / "tests", 2)
    (folder / "quorate.toml").write_text(CHECK.format("levels.py"))
    with importable_from(folder / "tests"):
        importlib.import_module("limits")
    with importable_from(folder):
        assert importlib.import_module("levels").Levels.highest == 2
    (entry,) = load_configuration(folder).entries
    assert entry.protocol().highest == 3


def test_a_model_and_its_helper_share_one_copy_of_a_module(folder):
    write_project(folder, 2)
    write_project(folder / "spec", 3)
    (folder / "spec/helper.py").write_text("import limits\n")
    (folder / "spec/levels.py").write_text(MODEL.format(top="import helper, limits\nassert helper.limits is limits"))
    (folder / "quorate.toml").write_text(CHECK.format("spec/levels.py"))
    with importable_from(folder / "spec"):
        importlib.import_module("helper")
    (entry,) = load_configuration(folder).entries
    assert entry.protocol().highest == 3


def test_an_installed_copy_does_not_replace_the_project(folder):
    write_project(folder, 3)
    write_project(folder / "site-packages", 2)
    (folder / "quorate.toml").write_text(CHECK.format("levels:Levels"))
    with importable_from(folder / "site-packages"):
        importlib.import_module("levels")
    (entry,) = load_configuration(folder).entries
    try:
        assert entry.protocol().highest == 3
    finally:
        del sys.modules["levels"], sys.modules["limits"]


def test_a_second_conftest_leaves_the_modules_as_the_tests_have_set_them(folder, monkeypatch):
    project = folder / "project"  # no name in it may be that of a module which this suite has imported
    write_project(project, 2)
    (project / "quorate.toml").write_text(CHECK.format("levels.py"))
    (project / "unit").mkdir()
    for where in (project, project / "unit"):
        (where / "conftest.py").write_text("import limits\nlimits.TOP = 3\n")
    monkeypatch.delitem(sys.modules, "conftest", raising=False)
    with importable_from(project), importable_from(project / "unit"):
        importlib.import_module("conftest")
    (entry,) = load_configuration(project).entries
    assert entry.protocol().highest == 3


def test_the_second_of_two_files_of_one_name_shows_its_counterexample(quorate, folder):
    write_project(folder / "v1", 2)
    (folder / "v2").mkdir()
    broken = SERVER.replace("return 2", "return 3")
    (folder / "v2/levels.py").write_text(f"from __future__ import annotations\n{broken}{CLUSTER}".replace("Node", "Up"))
    second = CHECK.format("v2/levels.py").replace('"it"', '"second"')
    (folder / "quorate.toml").write_text(CHECK.format("v1/levels.py") + second)
    result = quorate("ci", "--report", "html=report.html")
    assert (result.exit_code, "violated after 3 steps: is_low" in result.stdout, result.stderr) == (1, True, "")


@pytest.fixture
def change(folder):
    """Write a model and a change in different folders, each with its own `limits.py`."""
    write_project(folder / "v1", 2)
    (folder / "v1/levels.py").write_text(f"import limits\n{SERVER}{CLUSTER}")
    (folder / "v2").mkdir()
    (folder / "v2/limits.py").write_text("TOP = 3\n")
    (folder / "v2/helper.py").write_text("import limits\n")

    def write(line):
        (folder / "v2/fix.py").write_text(f"import levels\n{line}\nclass Fix(levels.Node):\n    pass\n")
        return "v2/fix.py"

    return write


@pytest.mark.parametrize("line", ["import limits", "from limits import TOP", "from helper import limits"])
def test_a_change_that_would_get_the_models_module_for_its_own_is_refused(change, line):
    for _ in range(2):  # a check is loaded again for its traces
        with pytest.raises(ModelError, match=r"limits can mean v2/limits\.py or v1/limits\.py"):
            load("v1/levels.py", [change(line)])


def test_an_unrelated_file_with_the_models_name_does_not_excuse_it(folder, change):
    (folder / "v2/levels.py").write_text("class Level: ...\n")
    with pytest.raises(ModelError, match="can mean v2/"):
        load("v1/levels.py", [change("import limits")])


def test_an_equal_helper_that_imports_a_different_module_is_refused(folder, change):
    (folder / "v2/helper.py").copy_into(folder / "v1")
    (folder / "v1/levels.py").write_text(f"import helper\n{SERVER}{CLUSTER}")
    with pytest.raises(ModelError, match="helper can mean v2/"):
        load("v1/levels.py", [change("import helper")])


def test_such_a_reader_is_refused_too(quorate, folder, change):
    (folder / "run.log").touch()
    result = quorate("follow", "run.log", "--model", "v1/levels.py", "--log", change("import limits"))
    assert (result.exit_code, "v2/fix.py:2" in result.stderr, "ambiguous-module" in result.stderr) == (2, True, True)


@pytest.mark.parametrize(
    ("line", "copied"), [("", None), ("import limits", "limits.py"), ("import limits", "levels.py")]
)
def test_a_change_loads_beside_an_unused_module_or_a_copy_of_the_model(folder, change, line, copied):
    if copied:
        (folder / "v1" / copied).copy_into(folder / "v2")
    assert load("v1/levels.py", [change(line)]).name == "v1/levels.py --with v2/fix.py"
