"""Display of results in notebooks."""

from __future__ import annotations

import re
from base64 import b64decode
from dataclasses import replace
from xml.etree import ElementTree

from quorate.checker import Limits, Result, check
from quorate.models.classic.die_hard import DieHard
from quorate.models.classic.peterson import Peterson


def picture_in(page: str) -> str:
    found = re.search(r'src="data:image/svg\+xml;base64,([^"]+)"', page)
    assert found
    assert 'alt="' in page
    return b64decode(found[1]).decode()


def words(page: str) -> str:
    return " ".join(re.sub("<[^>]*>", " ", page).split())


def shown(result: Result) -> str:
    return result._repr_mimebundle_()["text/html"]


def test_violation_includes_its_trace() -> None:
    result = check(DieHard(), engine="reference", exactly=True)
    page = shown(result)
    assert words(page).startswith(
        "VIOLATED not_solved is violated DieHard 14 distinct states, depth 6 violated not_solved"
    )
    assert result.violations[0].trace._repr_html_() in page


def test_passing_result_shows_its_coverage() -> None:
    result = check(Peterson(), engine="reference", exactly=True)
    page = shown(result)
    assert words(page).startswith(f"HOLDS {result.reason}")
    assert result.covered
    assert f"covered: {result.covered}" in page
    assert "<img" not in page


def test_incomplete_search_shows_a_progress_plot() -> None:
    picture = picture_in(shown(check(Peterson(), engine="reference", limits=Limits(depth=5), exactly=True)))
    assert "search incomplete" in picture


def test_result_text_is_escaped() -> None:
    hostile = "<script>alert(1)</script>"
    result = check(Peterson(), engine="reference", exactly=True)
    result = replace(result, model=hostile, reason=hostile, warnings=(hostile,), properties={hostile: result.verdict})
    page = shown(result)
    assert "<script" not in page
    assert page.count("&lt;script&gt;") == 4


def test_state_graph_displays_as_svg() -> None:
    graph = check(DieHard(), engine="reference", exactly=True).state_graph()
    assert ElementTree.fromstring(picture_in(graph._repr_html_())).tag.endswith("svg")
