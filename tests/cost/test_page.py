"""Checks of the tables and the plot in `docs/cost.md`."""

from __future__ import annotations

import re
from xml.etree import ElementTree

import pytest

from quorate.checker.cli.cost_report import format_cost_cells
from quorate.checker.loading.model import load
from quorate.checker.workflows.cost.analysis import find_scaled_cluster, measure_cost

from ..manual import ROOT, run, save
from ..tiers import thin

PAGE = ROOT / "docs/cost.md"


def parse_rows(text: str) -> dict[str, list[list[str]]]:
    _, _, table = text.partition("| | decision |")
    found = re.findall(r"^\| `([\w.]+)` \| (.*) \|$", table.partition("\n\n")[0], re.MULTILINE)
    return {model: [cell.split(" / ") for cell in cells.split(" | ")] for model, cells in found}


ROWS, VARIANT_ROWS = map(parse_rows, PAGE.read_text().split("### Variants"))
"""Measurements by protocol. A cell has values for 3, 5 and 7 processes if they differ."""


def measure_row(model: str, size: int) -> tuple[str, ...]:
    protocol = load(model, ()).model
    return format_cost_cells(measure_cost(protocol(**{find_scaled_cluster(protocol): size}), states=1))


def test_both_tables_are_found() -> None:
    assert ("raft" in ROWS, "raft.etcd" in VARIANT_ROWS) == (True, True)


@thin(sample=1)
@pytest.mark.parametrize("model", VARIANT_ROWS)
def test_variant_matches_measurements(model: str) -> None:
    assert VARIANT_ROWS[model] == [[cell] for cell in measure_row(model, 3)]


@pytest.mark.slow
@pytest.mark.parametrize("model", ROWS)
def test_table_matches_measurements(model: str) -> None:
    few, many = measure_row(model, 3), measure_row(model, 7)
    assert [(figures[0], figures[-1]) for figures in ROWS[model]] == list(zip(few, many, strict=True))


@pytest.mark.parametrize("column", [0, 5], ids=["decision", "messages"])
def test_plot_matches_the_table(column: int) -> None:
    texts = ElementTree.parse(PAGE.with_name("cost.svg")).iter("{http://www.w3.org/2000/svg}text")
    said = " ".join(" ".join(text.text or "" for text in texts).split())
    ends: dict[str, list[str]] = {}
    for model, figures in ROWS.items():
        ends.setdefault(figures[column][-1], []).append(model)
    assert [f"{figure} {', '.join(models)}" in said for figure, models in ends.items()] == [True] * len(ends)


def test_the_example_passes_a_strict_check(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    save("commit.py")
    assert run("check", "commit.py", "--exactly", "--strict", "--quiet")[0] == 0
