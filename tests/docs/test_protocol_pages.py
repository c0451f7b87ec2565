"""The protocol pages have current diagrams and name classes and methods that exist.

In a page, `<!-- bug: NAME -->` precedes the diagram of a mutant's counterexample, and `<!-- run: NAME -->` that of a
run to a goal in `tests/models/goals.py`. Their steps are in `diagram_steps.txt`, in the form of
`models/counterexamples.txt`. Set QUORATE_UPDATE=1, without `-n`, to search for them and draw them again.
"""

from __future__ import annotations

import ast
import os
import re
from dataclasses import replace
from importlib import import_module
from pathlib import Path

import pytest

from quorate.checker import check
from quorate.checker.core import verify_and_explain
from quorate.checker.loading.model import load
from quorate.checker.semantics import PropertyEvaluator, System
from quorate.checker.semantics.evaluator import violated_properties
from quorate.models.language import Protocol
from quorate.models.mutants import MUTANTS
from quorate.traces import Moment, Trace

from ..manual import quoted
from ..manual import read as read_section
from ..models.counterexamples import label_successors, label_trace, read, write
from ..models.goals import GOALS
from ..tiers import thin

PAGES = sorted((Path(__file__).parents[2] / "docs" / "protocols").glob("[a-z]*.md"))
STEPS = Path(__file__).with_name("diagram_steps.txt")
METHOD = re.compile(r"\[`(\w+)\.(\w+)`\]\((.+?\.py)\)")
IMPORT = re.compile(r"((?:`\w+`(?:, | or )?)+) from `([\w.]+)`")
DIAGRAM = re.compile(r"<!-- (bug|run): (\S+) -->\n!\[([^\]\n]+)\]\((\S+)\)\n")


def question(kind: str, name: str) -> tuple[Protocol, list[str] | None]:
    """Return the protocol of a goal or mutant, and the properties that its trace violates one of."""
    if kind == "run":
        return GOALS[name].protocol, None
    return MUTANTS[name].instance(), [MUTANTS[name].breaks]


def find_steps(kind: str, name: str) -> list[str]:
    protocol, properties = question(kind, name)
    result = check(protocol, properties=properties, threads=1, exactly=True)
    assert result.violation, f"{name} has no violation"
    return list(label_trace(result.violation.trace))


def replay_steps(kind: str, name: str, labels: list[str]) -> Trace:
    protocol, properties = question(kind, name)
    system, moments, before, state = System(protocol), [], None, None
    for wanted in labels:
        found = next((each for each in label_successors(system, state) if each[0] == wanted), None)
        assert found, f"{name} no longer has the step {wanted}"
        before, (_, step, state) = state, found
        moments.append(Moment(step, system.take(before, step).sent, state))
    broken = next(violated_properties(system, PropertyEvaluator(system, properties), before, step, state), None)
    assert broken, f"the steps of {name} no longer violate a property"
    trace = Trace(system, tuple(moments), "step invariant" if broken.on_step else "invariant", broken.name)
    return verify_and_explain(trace)


def render_diagram(kind: str, name: str, labels: list[str]) -> str:
    """Render the SVG diagram of a goal or mutant."""
    trace = replay_steps(kind, name, labels)
    if kind == "run":
        # A goal is found as an invariant violation, which the diagram should not show.
        return replace(trace, kind="run", violated="", why=(), model=name).export("svg")
    # Omit line numbers, which change with every edit to the library.
    why = tuple(replace(reason, line=0) for reason in trace.why)
    return replace(trace, why=why, model=f"mutant:{name}").export("svg")


@thin(sample=1)
@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.stem)
def test_diagrams_are_current(page: Path) -> None:
    stored = read(STEPS)
    for kind, name, _, path in DIAGRAM.findall(page.read_text()):
        assert path == f"pictures/{kind}-{name}.svg"
        key = f"{kind}-{name}"
        if os.environ.get("QUORATE_UPDATE"):
            stored[key] = find_steps(kind, name)
            write(stored, STEPS)
            (page.parent / path).write_text(render_diagram(kind, name, stored[key]))
        else:
            assert (page.parent / path).read_text() == render_diagram(kind, name, stored[key]), f"{path} is outdated"


def test_readme_picture_is_current():
    trace = replay_steps("bug", "raft-forgets-vote", read(STEPS)["bug-raft-forgets-vote"])
    trace = replace(trace, why=tuple(replace(reason, line=0) for reason in trace.why), model="raft")
    vars(trace)["phases"] = (None,) * len(trace.moments)  # their legend and lanes would push the bug off the screen
    picture = PAGES[0].parent.parent / "two-leaders.svg"
    if os.environ.get("QUORATE_UPDATE"):
        picture.write_text(trace.export("svg"))
    assert picture.read_text() == trace.export("svg")


def test_every_diagram_is_referenced() -> None:
    shown = {path for page in PAGES for *_, path in DIAGRAM.findall(page.read_text())}
    assert shown == {f"pictures/{file.name}" for file in (PAGES[0].parent / "pictures").iterdir()}
    assert shown == {f"pictures/{key}.svg" for key in read(STEPS)}


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.stem)
def test_page_shows_a_normal_run_and_two_bugs(page: Path) -> None:
    kinds = [match[1] for match in DIAGRAM.finditer(page.read_text())]
    assert kinds.count("run") >= 1
    assert kinds.count("bug") >= 2


def model_names(page: Path) -> list[str]:
    """Return the models that the index lists for a page."""
    (row,) = re.findall(rf"\({page.name}\) \|(.*)", (page.parent / "README.md").read_text())
    return quoted(row)


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.stem)
def test_page_has_the_recorded_state_counts(page: Path) -> None:
    sizes = [size for name in model_names(page) for size in load(name).model.sizes]
    counts = {f"{figures.distinct:,}" for size in sizes for figures in (size.figures, size.symmetric) if figures}
    assert counts - set(re.findall(r"\d+(?:,\d{3})*", page.read_text())) == set()


def methods(file: Path) -> set[tuple[str, str]]:
    """Return (class, method) for each method defined in the file."""
    classes = [node for node in ast.parse(file.read_text()).body if isinstance(node, ast.ClassDef)]
    return {(cls.name, node.name) for cls in classes for node in cls.body if isinstance(node, ast.FunctionDef)}


def named_classes(page: Path) -> list[type]:
    """Import each class that a page tells the reader to subclass."""
    found = []
    for names, module in IMPORT.findall(read_section(f"docs/protocols/{page.name}#To change a rule")):
        assert "._" not in module, f"{module} is private"
        found += [getattr(import_module(module), name) for name in quoted(names)]
    return found


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.stem)
def test_page_names_the_classes_of_its_models(page: Path) -> None:
    expected = set()
    for name in model_names(page):
        model = load(name).model
        expected |= set(System(model()).shape.classes.values()) or {model}
    assert set(named_classes(page)) == expected


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.stem)
def test_documented_override_points_exist(page: Path) -> None:
    assert METHOD.search(read_section(f"docs/protocols/{page.name}#To change a rule"))
    documented = METHOD.findall(page.read_text())
    assert [(cls, name) for cls, name, file in documented if (cls, name) not in methods(page.parent / file)] == []
    inherited = {base.__name__ for cls in named_classes(page) for base in cls.__mro__}
    assert {cls for cls, _, _ in documented} <= inherited
