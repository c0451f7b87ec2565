"""The picture of a state graph in a browser."""

import pytest

from quorate.checker.core import state_graph
from quorate.models.two_phase_commit import TwoPhaseCommit

from .conftest import LAPTOP, is_in_view, show, windows


@pytest.fixture(scope="module")
def picture():
    return state_graph(TwoPhaseCommit(managers=2), (), 1000).export("svg")


@windows
def test_a_wide_graph_fits_the_window_and_opens_on_its_initial_state(page, tmp_path, picture, window):
    page.set_viewport_size(window)
    show(page, tmp_path / "states.svg", picture)
    assert float(page.get_attribute("svg", "width")) > 2 * LAPTOP["width"]
    assert page.locator("svg").bounding_box()["width"] <= window["width"]
    assert is_in_view(page, ".initial")


def test_the_initial_state_is_readable_and_a_click_makes_another_so(page, tmp_path, picture):
    show(page, tmp_path / "states.svg", picture)
    last = page.locator(".state").last
    assert (
        page.locator(".initial text").first.bounding_box()["height"]
        > 10
        > last.locator("text").first.bounding_box()["height"]
    )
    last.click()
    page.wait_for_url("**/*#state-*")
    assert last.locator("text").first.bounding_box()["height"] > 10
    assert is_in_view(page, "a:last-of-type .state")
