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
from quorate.models.raft import Raft
from quorate.traces import Reason

ROOT = Path(__file__).parent.parent
BLOCK = re.compile(r"^```(\w+)\n(.*?)^```$", re.DOTALL | re.MULTILINE)
PUBLIC = ("quorate.checker", "quorate.traces", "quorate.invariants", "quorate.models.language")
PAGE = (ROOT / "docs/python.md").read_text()
MODEL = BLOCK.findall((ROOT / "docs/language.md").read_text())[0][1]


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    """Work in a folder that contains lock.py, and unload its modules afterwards."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.syspath_prepend(tmp_path)
    (tmp_path / "lock.py").write_text(MODEL)
    yield tmp_path
    for file in tmp_path.glob("*.py"):
        sys.modules.pop(file.stem, None)


def run_cell(block: str, session: dict[str, Any]) -> str:
    """Run a notebook cell and return its output."""
    printed = StringIO()
    if block.startswith("%%writefile "):
        name, source = block.removeprefix("%%writefile ").split("\n", 1)
        Path(name).write_text(source)
        importlib.invalidate_caches()
    else:
        with redirect_stdout(printed):
            exec(compile(block, "python.md", "exec"), session)
    return printed.getvalue()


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
    named = {name: getattr(checker, name) for name in checker.__all__} | {"importlib": importlib, "Raft": Raft}
    calls = re.findall(r"`([\w.]+\([^`]*)`", BLOCK.sub("", PAGE))
    assert len(calls) == 10
    for call in calls:
        eval(call, {**named, **session})
    assert str(pickle.loads(pickle.dumps(session["result"]))) == str(session["result"])


def test_reloaded_model_is_explained_from_new_source(folder: Path) -> None:
    lock = importlib.import_module("lock")
    (before,) = _explain_violation(lock.Lock())
    Path("lock.py").write_text(f"# one line more\n{MODEL}")
    now = Place(before.file, before.line + 1)
    assert before.expression in now.source()
    (after,) = _explain_violation(importlib.reload(lock).Lock())
    assert (after.expression, after.line) == (before.expression, now.line)


def _explain_violation(protocol: Protocol) -> tuple[Reason, ...]:
    violation = checker.check(protocol).violation
    assert violation
    return violation.trace.why


def test_examples_import_only_public_names() -> None:
    sources = [re.sub("^%%.*", "", block) for language, block in BLOCK.findall(PAGE) if language == "python"]
    imports = [node for source in sources for node in ast.walk(ast.parse(source)) if isinstance(node, ast.ImportFrom)]
    documented = [(node.module or "", name.name) for node in imports for name in node.names]
    assert {"check", "replay", "refind"} <= {name for package, name in documented if package == "quorate.checker"}
    for package, name in documented:
        if package.startswith("quorate"):
            module = importlib.import_module(package)
            assert package in PUBLIC
            assert name in module.__all__
