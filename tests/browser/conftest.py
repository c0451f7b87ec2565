"""Browser fixtures that fail on console output and external requests."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING
from urllib.parse import urlsplit

import pytest

from ..tools import give_up, require_package

if TYPE_CHECKING:
    from playwright.sync_api import Browser, Page

WIDE, NARROW = 1400, 400


@pytest.fixture(scope="session")
def browser() -> Iterator[Browser]:
    """Launch Chromium. If it is missing, skip the test, or fail in CI."""
    require_package("playwright")
    require_package("axe_playwright_python")
    from playwright.sync_api import sync_playwright

    found = shutil.which("chromium") or shutil.which("google-chrome")
    if found is None:
        give_up("Chromium is not on the PATH: run .ci/tools")
    with sync_playwright() as playwright:
        yield playwright.chromium.launch(executable_path=found)


@pytest.fixture
def page(browser: Browser) -> Iterator[Page]:
    """Yield a blank page, then check that it logged nothing and contacted no other host."""
    page = browser.new_page(viewport={"width": WIDE, "height": 900}, accept_downloads=True)
    logged: list[str] = []
    requested: set[str] = set()
    page.on("console", lambda message: logged.append(message.text))
    page.on("pageerror", lambda error: logged.append(str(error)))
    page.on("request", lambda request: requested.add(request.url.partition("#")[0]))
    yield page
    page.close()
    assert not logged
    assert {urlsplit(url).hostname for url in requested} <= {None, "127.0.0.1"}, requested


def show(page: Page, path: Path, text: str, address: str = "") -> None:
    """Write a page to a file and open it."""
    path.write_text(text, encoding="utf-8")
    page.goto(f"{path.as_uri()}{address}")


def find_accessibility_issues(page: Page) -> list[str]:
    """Return the violations that axe reports."""
    from axe_playwright_python.sync_playwright import Axe

    found = Axe().run(page).response["violations"]
    return [f"{each['id']}: {node['html'][:200]}" for each in found for node in each["nodes"]]


def expect(subject):
    """Return Playwright's assertions. The import is deferred, so that tests are collected without it."""
    from playwright import sync_api

    return sync_api.expect(subject)
