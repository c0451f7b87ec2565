"""The explorer in a browser."""

import shlex
import threading
from pathlib import Path

import pytest

from quorate.checker.workflows.explorer.server import HttpReply
from quorate.models.classic.die_hard import DieHard
from quorate.models.language import invariant
from quorate.models.raft import Raft
from quorate.traces import read_header

from ..explorer.toys import Game
from ..support.explorer import serve
from .conftest import (
    LAPTOP,
    PHONE,
    copy,
    download,
    expect,
    find_accessibility_issues,
    list_hidden,
    paste,
    wait_for_address,
    windows,
)

HOSTILE = "</script><img src=x onerror=alert(1)>"


class Hostile(Game):
    __doc__ = HOSTILE

    @invariant
    def quiet(self) -> bool:
        """</script><img src=x onerror=alert(1)>"""
        return all(player.count < 1 for player in self.players)


@pytest.fixture(scope="module")
def server():
    with serve(Raft(), "raft") as server:
        yield server


@pytest.fixture
def raft(server, page, tmp_path, monkeypatch):
    """Open the Raft explorer in the page."""
    monkeypatch.chdir(tmp_path)
    page.goto(server.address)
    expect(page.locator("#choices li")).to_have_count(3)
    return server


@pytest.fixture
def hold(server, monkeypatch):
    """Return a function that delays the answers of a route until its event is set."""
    released = threading.Event()

    def hold(name, route=None):
        answer = route or server.routes[name]
        monkeypatch.setitem(server.routes, name, lambda *request: released.wait() and answer(*request))
        return released

    yield hold
    released.set()


def expect_step(page, text):
    expect(page.locator("#step")).to_contain_text(f"Step {text}:")
    wait_for_address(page)


def open_walk(page, server, walk):
    page.goto(f"{server.address}#walk={walk}")
    expect_step(page, f"{walk.count('.')} of {walk.count('.')}")


def test_steps_go_forward_and_back(page, raft):
    page.locator("#choices button").first.focus()
    page.keyboard.press("Enter")
    expect(page.locator("#step")).to_have_text("Step 1 of 1: servers[0] timeout() [initialise]")
    expect(page.locator("#enabled")).to_be_focused()
    assert wait_for_address(page) == f"{raft.address}#walk=0.0"
    page.keyboard.press("m")
    expect_step(page, "2 of 2")
    page.keyboard.press("b")
    expect_step(page, "1 of 1")
    page.go_back()
    expect_step(page, "2 of 2")
    page.click("#again")
    expect_step(page, "0 of 0")
    expect(page.locator("#back")).to_be_disabled()


def test_every_button_acts_on_the_selected_step(page, raft):
    open_walk(page, raft, "0.0.3")
    page.click("#previous")
    page.click("#message")
    expect_step(page, "2 of 2")
    open_walk(page, raft, "0.0.3.3.3")
    page.keyboard.type("kk")
    expect_step(page, "2 of 4")
    page.reload()
    expect_step(page, "2 of 4")
    page.click("#back")
    expect_step(page, "1 of 1")
    page.keyboard.press("Home")
    expect(page.locator("#choices li")).to_have_count(3)
    page.click("#choices >> text=servers[2] timeout()")
    expect(page.locator("#step")).to_have_text("Step 1 of 1: servers[2] timeout() [initialise]")


@windows
def test_next_message_stays_under_the_pointer(page, raft, window):
    page.set_viewport_size(window)
    page.click("#choices button")
    box = page.locator("#message").bounding_box()
    for number in (2, 3, 4):
        page.mouse.click(box["x"] + 9, box["y"] + 9)
        expect_step(page, f"{number} of {number}")
        assert page.locator("#message").bounding_box() == box
    # The choices arrive after the step, and replace the old buttons.
    page.evaluate("async () => { await walk.inspection; await pointer.released; }")
    assert (
        list_hidden(
            page, "#title", "#message", "#step", "#choices button", "#state :is(.changed, .added, .removed) > .line"
        )
        == []
    )


def test_no_click_or_key_is_lost_while_the_server_works(page, raft, hold):
    released = hold("walk")
    page.click("#choices >> text=servers[0] timeout()")
    page.click("#choices >> text=servers[2] timeout()")
    page.keyboard.type("mmmrbk")
    released.set()
    expect_step(page, "4 of 5")
    expect(page.locator("[data-step='2']")).to_contain_text("timeout()")


def test_the_page_shows_disabled_steps_and_properties(page, raft):
    page.click("text=Disabled steps")
    refusal = page.locator("#refusals li").first
    expect(refusal).to_contain_text("client_request, replicate, heartbeat by servers[0], servers[1], servers[2]")
    expect(refusal).to_contain_text("self.role = FOLLOWER")
    expect(page.locator("#verdicts-about")).to_have_text("22 vacuous")


def test_a_search_finds_the_nearest_state_and_its_command_does_too(page, raft):
    open_walk(page, raft, "0.0")
    page.click("#tab-search")
    page.fill("#reach input", "all(s.role is Role.CANDIDATE and s.term == 1 for s in self.servers)")
    page.keyboard.press("Enter")
    expect_step(page, "3 of 3")
    result = paste(copy(page, "#search"))
    assert (result.returncode, "after 3 steps" in result.stdout) == (1, True)


def test_a_late_search_offers_its_walk_and_replaces_none(page, raft, hold):
    released = hold("search", lambda *request: HttpReply('{"said": "found", "command": "", "walk": "0.1.0"}'))
    page.click("#tab-search")
    page.click("#violation button")
    page.click("#again")
    page.keyboard.press("r")
    expect_step(page, "1 of 1")
    released.set()
    expect(page.locator("#found")).to_contain_text("found")
    expect_step(page, "1 of 1")
    page.click("text=Open its walk")
    expect_step(page, "2 of 2")


def test_a_search_can_be_stopped(page, raft, monkeypatch):
    started, ended = threading.Event(), threading.Event()

    def search(query, is_connected):
        started.set()
        while is_connected():
            ended.wait(0.01)
        ended.set()
        return HttpReply("{}")

    monkeypatch.setitem(raft.routes, "search", search)
    page.click("#tab-search")
    page.click("#violation button")
    assert started.wait(60)
    page.click("#stop")
    expect(page.locator("#found")).to_have_text("stopped")
    assert ended.wait(60)


def test_a_walk_downloads_and_its_command_opens_it(page, raft):
    open_walk(page, raft, "0.0.3")
    page.click("#tab-share")
    saved = download(page, "text=Save as a trace")
    assert read_header(saved.read_text()).length == 2
    assert paste(f"{copy(page, '#share')} --output again.json").returncode == 0
    assert Path("again.json").read_text() == saved.read_text()


def test_an_invalid_walk_offers_a_restart(page, server):
    page.goto(f"{server.address}#walk=0.99")
    expect(page.locator("#said")).to_contain_text("step 1 of the walk cannot be taken")
    page.click("#start-over")
    expect(page.locator("#problem")).to_be_hidden()
    page.click("#choices button")
    expect_step(page, "1 of 1")


def test_a_restarted_or_stopped_server_offers_the_command_that_continues(page, raft, monkeypatch):
    open_walk(page, raft, "0.0.3")
    monkeypatch.setattr(raft, "token", "that of another start")
    page.keyboard.press("m")
    expect(page.locator("#said")).to_contain_text("restarted")
    assert shlex.split(copy(page, "#problem")) == ["quorate", "explore", "raft", "--walk", "0.0.3"]
    page.route("**/message?*", lambda route: route.abort())
    page.keyboard.press("m")
    expect(page.locator("#said")).to_contain_text("does not answer")
    page.reload()
    assert "Open the address that `quorate explore` printed" in page.text_content("body")


def test_a_model_without_processes_has_a_list_of_steps(page):
    with serve(DieHard(), "die-hard") as server:
        page.goto(server.address)
        page.click("#choices >> text=fill_big")
        page.click("#choices >> text=fill_small")
        expect_step(page, "2 of 2")
        assert list_hidden(page, ".steps .chosen", "#choices button", "#state .line:has(ins)") == []


def test_the_page_escapes_model_text_and_is_accessible(page):
    with serve(Hostile(), HOSTILE) as server:
        page.goto(f"{server.address}#walk=0.0")
        page.click("#tab-properties")
        expect(page.locator("#verdicts")).to_contain_text(HOSTILE)
        expect(page.locator("#command")).to_contain_text(HOSTILE)
        assert page.locator("img").count() == 0
        for window, tab in ((LAPTOP, "#tab-search"), (PHONE, "#tab-enabled")):
            page.set_viewport_size(window)
            page.click(tab)
            assert find_accessibility_issues(page) == []
