"""Check the translation tables in docs/from-tla.md."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest

from ..manual import ROOT, blocks, run

PAGE = "docs/from-tla.md"
IMPORTS = """from __future__ import annotations
from dataclasses import replace
from typing import Annotated
from quorate.models.language import AtMost, Map, Protocol, Range, action, only, record, require, shared
"""


def read_rows() -> list[list[str]]:
    """Return the three-column table rows: TLA+, Python, and the value or postcondition."""
    rows = re.findall(r"^\| (.+) \|$", (ROOT / PAGE).read_text(), flags=re.MULTILINE)
    cells = [re.split(r" \| ", row) for row in rows]
    return [[cell.strip("`").replace(r"\|", "|") for cell in row] for row in cells if len(row) == 3 and "`" in row[2]]


def make_action(number: int, code: str, expected: str) -> str:
    """Return the source of an action that asserts one table row."""
    assigns = re.search(r" [-+|]?= ", code)
    statements = (code, f"assert {expected}") if assigns else (f"assert ({code}) == {expected}",)
    body = ("require(self.fresh)", *statements, "self.fresh = False")
    return f"\n    @action\n    def line_{number}(self) -> None:\n" + "".join(f"        {line}\n" for line in body)


def test_table_rows_have_documented_results(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    *_, sheet = blocks(PAGE, "python")
    steps = [make_action(number, code, expected) for number, (_, code, expected) in enumerate(read_rows())]
    assert len(steps) == 37
    Path("sheet.py").write_text(f"{IMPORTS}\n{sheet}    fresh: bool = shared(True)\n{''.join(steps)}")
    status, output = run("check", "sheet.py", "--exactly", "--format", "json")
    assert status == 0, output
    assert json.loads(output)["generated_states"] == len(steps) + 1
