"""Run the examples in docs/python.md and check that they use only the public API."""

from __future__ import annotations

import ast
import doctest
import importlib
import pickle
import re
import sys
from collections.abc import Iterator
from contextlib import redirect_stdout
from io import StringIO
from pathlib import Path
from typing import Any

import pytest

from quorate import checker
from quorate.models.language import Place, Protocol
from quorate.traces import Reason

from ..manual import FILES, read, save

BLOCK = re.compile(r"^```(\w+)\n(.*?)^```$", re.DOTALL | re.MULTILINE)
PUBLIC = ("quorate.checker", "quorate.traces", "quorate.invariants", "quorate.models.language")
PAGE = read("docs/python.md").partition("## Check a model in pytest")[0]


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    """Work in a folder that contains the ticket dispenser, and unload its modules afterwards."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.syspath_prepend(tmp_path)
    save("tickets.py", "on_disk.py")
    yield tmp_path
    for file in tmp_path.glob("*.py"):
        sys.modules.pop(file.stem, None)


def run_cell(block: str, session: dict[str, Any]) -> str:
    """Run a notebook cell and return its output."""
    printed = StringIO()
    with redirect_stdout(printed):
        exec(compile(block, "python.md", "exec"), session)
    return printed.getvalue()


@pytest.mark.slow
@pytest.mark.usefixtures("until_decided")
def test_examples_match(folder: Path) -> None:
    session: dict[str, Any] = {}
    printed = ""
    for language, block in BLOCK.findall(PAGE):
        if language == "python":
            assert not printed, "the page omits the previous example's output"
            printed = run_cell(block, session)
        else:
            assert doctest.OutputChecker().check_output(block, printed, doctest.ELLIPSIS), printed
            printed = ""
    assert str(pickle.loads(pickle.dumps(session["result"]))) == str(session["result"])


def test_reloaded_model_is_explained_from_new_source(folder: Path) -> None:
    tickets = importlib.import_module("tickets")
    (before,) = _explain_violation(tickets.Tickets(crashes=1))
    Path("tickets.py").write_text("# one line more\n" + FILES["tickets.py"])
    now = Place(before.file, before.line + 1)
    assert before.expression in now.source()
    (after,) = _explain_violation(importlib.reload(tickets).Tickets(crashes=1))
    assert (after.expression, after.line) == (before.expression, now.line)


def _explain_violation(protocol: Protocol) -> tuple[Reason, ...]:
    violation = checker.check(protocol).violation
    assert violation
    return violation.trace.why


def test_examples_import_only_public_names() -> None:
    sources = [block for language, block in BLOCK.findall(PAGE) if language == "python"]
    imports = [node for source in sources for node in ast.walk(ast.parse(source)) if isinstance(node, ast.ImportFrom)]
    documented = [(node.module or "", name.name) for node in imports for name in node.names]
    assert {"check", "replay", "refind"} <= {name for package, name in documented if package == "quorate.checker"}
    for package, name in documented:
        if package.startswith("quorate"):
            module = importlib.import_module(package)
            assert package in PUBLIC
            assert name in module.__all__
