"""Browser fixtures that fail on console output and external requests."""

from __future__ import annotations

import shlex
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING
from urllib.parse import urlsplit

import pytest

from ..tools import give_up, require_package

if TYPE_CHECKING:
    from playwright.sync_api import Browser, Page

LAPTOP, TABLET, PHONE = {"width": 1366, "height": 650}, {"width": 880, "height": 900}, {"width": 390, "height": 720}

windows = pytest.mark.parametrize("window", [LAPTOP, PHONE], ids=["laptop", "phone"])

FORGETFUL = """\
from quorate.models.language import Ref, volatile
from quorate.models.raft import Server


class Forgetful(Server):
    voted_for: Ref[Server] | None = volatile(None)
"""


@pytest.fixture(scope="session")
def browser() -> Iterator[Browser]:
    """Launch Chromium. If it is missing, skip the test, or fail in CI."""
    require_package("playwright")
    require_package("axe_playwright_python")
    from playwright import sync_api

    found = shutil.which("chromium") or shutil.which("google-chrome")
    if found is None:
        give_up("Chromium is not on the PATH: run .ci/tools")
    sync_api.expect.set_options(timeout=60_000)  # a busy machine can need more than the default of 5 seconds
    with sync_api.sync_playwright() as playwright:
        yield playwright.chromium.launch(executable_path=found)


@pytest.fixture
def page(browser: Browser) -> Iterator[Page]:
    """Yield a blank page, then check that it logged nothing and contacted no other host."""
    page = browser.new_page(viewport=LAPTOP, accept_downloads=True, permissions=["clipboard-read", "clipboard-write"])
    logged: list[str] = []
    requested: set[str] = set()
    page.on("console", lambda message: logged.append(message.text))
    page.on("pageerror", lambda error: logged.append(str(error)))
    page.on("request", lambda request: requested.add(request.url.partition("#")[0]))
    yield page
    page.close()
    # Chromium itself logs a request that fails, and some tests stop the server.
    assert [line for line in logged if not line.startswith("Failed to load resource")] == []
    assert {urlsplit(url).hostname for url in requested} <= {None, "127.0.0.1"}, requested


def show(page: Page, path: Path, text: str, address: str = "") -> None:
    """Write a page to a file and open it."""
    path.write_text(text, encoding="utf-8")
    page.goto(f"{path.as_uri()}{address}")


def wait_for_address(page: Page) -> str:
    """Return the address that the page has set, once the browser knows it too.

    Until then, `page.url`, a reload and the back button use the previous address.
    """
    address = page.evaluate("location.href")
    expect(page).to_have_url(address)
    return address


def is_in_view(page: Page, selector: str) -> bool:
    """Return whether the middle of an element is in the window, and nothing else covers it."""
    return page.locator(selector).first.evaluate(
        """element => {
            const box = element.getBoundingClientRect();
            return element.contains(document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2));
        }"""
    )


def list_hidden(page: Page, *selectors: str) -> list[str]:
    return [selector for selector in selectors if not is_in_view(page, selector)]


def copy(page: Page, place: str) -> str:
    """Press the button of a command, and return the text on the clipboard."""
    button = page.locator(f"{place} .copy").first
    button.click()
    expect(button).to_have_text("Copied")
    return page.evaluate("navigator.clipboard.readText()")


def paste(command: str) -> subprocess.CompletedProcess[str]:
    """Run a command in a shell whose `quorate` is this clone."""
    script = f'quorate() {{ {shlex.quote(sys.executable)} -m quorate.checker "$@"; }}\n{command}'
    return subprocess.run(["bash", "-c", script], capture_output=True, text=True, check=False)


def download(page: Page, selector: str) -> Path:
    """Click a link, and save its file in the working directory."""
    with page.expect_download() as started:
        page.click(selector)
    started.value.save_as(Path.cwd() / started.value.suggested_filename)
    return Path(started.value.suggested_filename)


def find_accessibility_issues(page: Page) -> list[str]:
    """Return the violations that axe reports."""
    from axe_playwright_python.sync_playwright import Axe

    found = Axe().run(page).response["violations"]
    return [f"{each['id']}: {node['html'][:200]}" for each in found for node in each["nodes"]]


def expect(subject):
    """Return Playwright's assertions. The import is deferred, so that tests are collected without it."""
    from playwright import sync_api

    return sync_api.expect(subject)
