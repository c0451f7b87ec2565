"""The explorer in a browser."""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterator
from typing import TYPE_CHECKING

import pytest

from quorate.checker.workflows.explorer import ExplorerServer
from quorate.checker.workflows.explorer.server import HttpReply
from quorate.models.language import invariant
from quorate.models.raft import Raft

from ..explorer.toys import Game
from ..support.explorer import serve
from .conftest import NARROW, WIDE, expect, find_accessibility_issues

if TYPE_CHECKING:
    from playwright.sync_api import Page

HOSTILE = "</script><img src=x onerror=alert(1)>"


class Hostile(Game):
    __doc__ = HOSTILE

    @invariant
    def quiet(self) -> bool:
        """</script><img src=x onerror=alert(1)>"""
        return all(player.count < 1 for player in self.players)


@pytest.fixture(scope="module")
def server() -> Iterator[ExplorerServer]:
    with serve(Raft(), "raft") as server:
        yield server


@pytest.fixture
def raft(server: ExplorerServer, page: Page) -> ExplorerServer:
    """Open the Raft explorer in the page."""
    page.goto(server.address)
    expect(page.locator("#choices li")).to_have_count(3)
    return server


def test_step_forward_and_back(page: Page, raft: ExplorerServer) -> None:
    page.locator("#choices button").first.focus()
    page.keyboard.press("Enter")
    expect(page.locator("#step")).to_have_text("Step 1 of 1: servers[0] timeout() [initialise]")
    expect(page.locator("#further")).to_be_focused()
    assert page.url == f"{raft.address}#walk=0.0"
    page.keyboard.press("m")
    expect(page.locator("[data-step]")).to_have_count(2)
    page.keyboard.press("b")
    expect(page.locator("[data-step]")).to_have_count(1)
    page.go_back()
    expect(page.locator("[data-step]")).to_have_count(2)
    page.click("#again")
    expect(page.locator("#step")).to_have_text("Step 0 of 0: initial state")
    expect(page.locator("#back")).to_be_disabled()


def test_step_from_earlier_state_branches_the_walk(page: Page, raft: ExplorerServer) -> None:
    page.goto(f"{raft.address}#walk=0.0.3.3")
    expect(page.locator("#step")).to_contain_text("Step 3 of 3")
    page.keyboard.press("Home")
    expect(page.locator("#choices li")).to_have_count(3)
    page.click("text=servers[2] timeout()")
    expect(page.locator("#step")).to_have_text("Step 1 of 1: servers[2] timeout() [initialise]")


def test_page_shows_disabled_steps_and_properties(page: Page, raft: ExplorerServer) -> None:
    page.click("text=Disabled steps")
    refusal = page.locator("#refusals li").first
    expect(refusal).to_contain_text("client_request, replicate, heartbeat by servers[0], servers[1], servers[2]")
    expect(refusal).to_contain_text("self.role = FOLLOWER")
    expect(page.locator("#verdicts-about")).to_have_text("22 vacuous")


def test_search_extends_the_walk_and_can_be_stopped(
    page: Page, raft: ExplorerServer, monkeypatch: pytest.MonkeyPatch
) -> None:
    ended = threading.Event()

    def search(asked: dict[str, str], waits: Callable[[], bool]) -> HttpReply:
        if asked["state"] == "True":
            return HttpReply('{"said": "found", "command": "quorate check", "walk": "0.1"}')
        while waits():
            ended.wait(0.01)
        ended.set()
        return HttpReply("{}")

    monkeypatch.setitem(raft.routes, "search", search)
    page.click("text=Search from here")
    page.click("#violation button")
    page.click("#stop")
    expect(page.locator("#found")).to_have_text("stopped")
    assert ended.wait(60)
    page.fill("#reach input", "True")
    page.keyboard.press("Enter")
    expect(page.locator("#step")).to_have_text("Step 1 of 1: servers[1] timeout() [initialise]")
    expect(page.locator("#found")).to_contain_text("quorate check")


def test_walk_downloads_and_invalid_walk_is_reported(page: Page, raft: ExplorerServer) -> None:
    with page.expect_download() as download:
        page.click("text=Save as a trace")
    assert download.value.suggested_filename.startswith("raft-run-")
    page.goto(f"{raft.address}#walk=0.77")
    expect(page.locator("#said")).to_contain_text("step 1 of the walk cannot be taken")


def test_page_escapes_model_text_and_is_accessible(page: Page) -> None:
    with serve(Hostile(), HOSTILE) as server:
        page.goto(f"{server.address}#walk=0.0")
        expect(page.locator("#choices li").first).to_be_attached()
        for summary in page.locator("summary:visible").all():
            summary.click()
        expect(page.locator("#verdicts")).to_contain_text(HOSTILE)
        expect(page.locator("#command")).to_contain_text(HOSTILE)
        assert page.locator("img").count() == 0
        for width in (WIDE, NARROW):
            page.set_viewport_size({"width": width, "height": 900})
            assert find_accessibility_issues(page) == []
