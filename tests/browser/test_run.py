"""The HTML report of a CI run in a browser."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from quorate.checker.reporting.formats import REPORTS
from quorate.traces.display.model_values import printable

from ..reports.cases import all_cases, holds, hostile
from .conftest import NARROW, WIDE, find_accessibility_issues, show

if TYPE_CHECKING:
    from playwright.sync_api import Page


def test_each_violation_links_to_its_trace(page: Page, tmp_path: Path) -> None:
    show(page, tmp_path / "run.html", REPORTS["html"](all_cases()))
    links = page.locator(".cases a")
    assert links.count() == page.locator("#stage figure").count() > 1
    for number in range(links.count()):
        links.nth(number).click()
        assert [figure.is_visible() for figure in page.locator("#stage figure").all()].index(True) == number
        property_name = (links.nth(number).text_content() or "").partition(" is violated")[0].rpartition(" ")[2]
        assert property_name in (page.text_content("#title") or "")
        page.keyboard.press("End")
        assert f"trace={number}&step=" in page.url


def test_passing_run_has_no_viewer(page: Page, tmp_path: Path) -> None:
    show(page, tmp_path / "run.html", REPORTS["html"]([each for each in all_cases() if each.found is holds()]))
    assert page.text_content("h1") == "quorate: 1 passed"
    assert page.locator("#stage").count() == 0


@pytest.mark.slow
@pytest.mark.parametrize("width", [WIDE, NARROW])
def test_page_is_accessible(page: Page, tmp_path: Path, width: int) -> None:
    page.set_viewport_size({"width": width, "height": 800})
    show(page, tmp_path / "run.html", REPORTS["html"](all_cases()))
    assert find_accessibility_issues(page) == []
    assert page.evaluate("document.documentElement.scrollWidth") <= width


@pytest.mark.slow
def test_case_names_are_escaped(page: Page, tmp_path: Path) -> None:
    cases = hostile()
    show(page, tmp_path / "run.html", REPORTS["html"](cases))
    text = page.text_content(".cases") or ""
    assert all(printable(case.name) in text for case in cases)
    assert {
        element.lower() for element in page.locator(".cases *").evaluate_all("all => all.map(one => one.tagName)")
    } <= {*("h1", "div", "table", "tbody", "tr", "th", "td", "a")}
