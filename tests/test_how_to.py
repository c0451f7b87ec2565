"""Run the recipes in docs/how-to.md and check their output."""

from __future__ import annotations

import re
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from .test_docs import ROOT, assert_matches, blocks, commands, run

PAGE = "docs/how-to.md"
RECIPES = re.findall(
    r"Save (?:this|it) as `(\w+\.py)`:\n\n```python\n(.*?)^```\n\n```console\n(.*?)^```",
    (ROOT / PAGE).read_text(),
    flags=re.DOTALL | re.MULTILINE,
)


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Work in a folder that contains lock.py, and unload its modules afterwards."""
    monkeypatch.chdir(tmp_path)
    lock = blocks("docs/language.md", "python")[0]
    Path("lock.py").write_text(lock.replace("= volatile(None)", "= durable(None)"))
    yield
    for file in tmp_path.glob("*.py"):
        sys.modules.pop(file.stem, None)


def test_every_code_block_is_a_recipe() -> None:
    assert [source for _, source, _ in RECIPES] == blocks(PAGE, "python")
    assert [expected for _, _, expected in RECIPES] == blocks(PAGE, "console")


@pytest.mark.parametrize(("name", "source", "session"), RECIPES, ids=[name for name, *_ in RECIPES])
def test_recipe_output_matches(name: str, source: str, session: str) -> None:
    Path(name).write_text(source)
    for arguments, expected in commands(session):
        _, output = run(*arguments[1:])
        assert_matches(expected, output)


def test_documented_fix_for_late_rejections_holds() -> None:
    source = next(source for name, source, _ in RECIPES if name == "hint.py")
    (fix,) = re.findall(r"With `(max\(.+?)` it holds", (ROOT / PAGE).read_text())
    Path("hint.py").write_text(source.replace("m.last_index + 1", fix))
    assert fix in Path("hint.py").read_text()
    assert run("check", "raft", "--with", "hint.py", "-p", "servers=2", "-p", "terms=3", "--quiet")[0] == 0
