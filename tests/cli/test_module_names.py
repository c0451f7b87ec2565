"""A model loads whatever its files are called."""

import pickle
import sys

import pytest

from quorate.checker import check
from quorate.checker.loading.importing import ModuleScope
from quorate.checker.loading.model import load

from .levels import MODEL, SERVER

CHANGE = """\
import server


class Node(server.Node):
    def top(self) -> int:
        return super().top() + 1
"""


@pytest.fixture
def split_model(folder, monkeypatch):
    monkeypatch.delitem(sys.modules, "server", raising=False)
    for name in ("spec", "change"):
        (folder / name).mkdir()
    (folder / "spec/server.py").write_text(SERVER)
    (folder / "spec/levels.py").write_text(f"from quorate.models.language import *\nfrom server import Node\n{MODEL}")
    (folder / "change/server.py").write_text(CHANGE)
    yield "spec/levels.py"
    sys.modules.pop("server", None)


def test_a_change_may_have_the_name_of_a_module_of_its_model(split_model):
    for _ in range(2):  # the second load finds the module that the first has left
        model = load(split_model, ["change/server.py"]).model
        assert check(model(), engine="reference", exactly=True).violation.trace.length == 3


def test_such_a_change_does_not_hide_the_module_from_the_inputs(folder, split_model):
    scope = ModuleScope()
    for _ in range(2):  # quorate ci loads a check again for its saved traces
        with scope.activate():
            load(split_model, ["change/server.py"])
        assert {folder / "spec/server.py", folder / "change/server.py"} <= set(scope.files)


def test_a_model_with_a_dot_in_its_name_can_be_pickled_in_a_package(folder):
    (folder / "versions").mkdir()
    (folder / "versions/__init__.py").touch()
    (folder / "versions/levels.v2.py").write_text(SERVER + MODEL)
    with ModuleScope().activate():
        model = load("versions/levels.v2.py").model
        assert pickle.loads(pickle.dumps(model)) is model
