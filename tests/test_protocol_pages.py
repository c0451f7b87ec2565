"""The protocol pages have current diagrams and link to methods that exist.

In a page, `<!-- bug: NAME -->` precedes the diagram of a mutant's counterexample, and `<!-- run: NAME -->` that of a
run to a goal in `tests/models/goals.py`. Set QUORATE_UPDATE=1 to regenerate the diagrams.
"""

from __future__ import annotations

import ast
import os
import re
from dataclasses import replace
from pathlib import Path

import pytest

from quorate.checker import check
from quorate.checker.loading.model import load
from quorate.models.language import Protocol
from quorate.models.mutants import MUTANTS
from quorate.traces import Trace

from .models.goals import GOALS

PAGES = sorted((Path(__file__).parent.parent / "docs" / "protocols").glob("[a-z]*.md"))
METHOD = re.compile(r"\[`(\w+)\.(\w+)`\]\((.+?\.py)\)")
DIAGRAM = re.compile(r"<!-- (bug|run): (\S+) -->\n!\[([^\]\n]+)\]\((\S+)\)\n")


def render_diagram(kind: str, name: str) -> str:
    """Render the SVG diagram of a goal or mutant."""
    if kind == "run":
        # A goal is found as an invariant violation, which the diagram should not show.
        return replace(find_trace(GOALS[name].protocol), kind="run", violated="", why=(), model=name).export("svg")
    trace = find_trace(MUTANTS[name].instance(), MUTANTS[name].breaks or "")
    # Omit line numbers, which change with every edit to the library.
    why = tuple(replace(reason, line=0) for reason in trace.why)
    return replace(trace, why=why, model=f"mutant:{name}").export("svg")


def find_trace(protocol: Protocol, *properties: str) -> Trace:
    result = check(protocol, properties=properties or None, threads=1)
    assert result.violation, f"{type(protocol).__name__} has no violation"
    return result.violation.trace


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.stem)
def test_diagrams_are_current(page: Path) -> None:
    for kind, name, _, path in DIAGRAM.findall(page.read_text()):
        assert path == f"pictures/{kind}-{name}.svg"
        if os.environ.get("QUORATE_UPDATE"):
            (page.parent / path).write_text(render_diagram(kind, name))
        else:
            assert (page.parent / path).read_text() == render_diagram(kind, name), f"{path} is outdated"


def test_every_diagram_is_referenced() -> None:
    shown = {path for page in PAGES for *_, path in DIAGRAM.findall(page.read_text())}
    assert shown == {f"pictures/{file.name}" for file in (PAGES[0].parent / "pictures").iterdir()}


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.stem)
def test_page_shows_a_normal_run_and_two_bugs(page: Path) -> None:
    kinds = [match[1] for match in DIAGRAM.finditer(page.read_text())]
    assert kinds.count("run") >= 1
    assert kinds.count("bug") >= 2


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.stem)
def test_page_has_the_recorded_state_counts(page: Path) -> None:
    (row,) = re.findall(rf"\({page.name}\) \|(.*)", (page.parent / "README.md").read_text())
    sizes = [size for name in re.findall(r"`(.+?)`", row) for size in load(name).model.sizes]
    counts = {f"{figures.distinct:,}" for size in sizes for figures in (size.figures, size.symmetric) if figures}
    assert counts - set(re.findall(r"\d+(?:,\d{3})*", page.read_text())) == set()


def methods(file: Path) -> set[tuple[str, str]]:
    """Return (class, method) for each method defined in the file."""
    classes = [node for node in ast.parse(file.read_text()).body if isinstance(node, ast.ClassDef)]
    return {(cls.name, node.name) for cls in classes for node in cls.body if isinstance(node, ast.FunctionDef)}


CHANGEABLE = [page for page in PAGES if "\n## To change a rule\n" in page.read_text()]


@pytest.mark.parametrize("page", CHANGEABLE, ids=lambda page: page.stem)
def test_documented_override_points_exist(page: Path) -> None:
    documented = METHOD.findall(page.read_text())
    assert documented
    assert [(cls, name) for cls, name, file in documented if (cls, name) not in methods(page.parent / file)] == []
