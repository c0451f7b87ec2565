"""Structure and geometry of space-time diagrams."""

from __future__ import annotations

import re
from dataclasses import replace
from itertools import combinations, pairwise
from xml.etree import ElementTree

import pytest

from quorate.checker.semantics import System
from quorate.models.language import Protocol
from quorate.traces import Reason, Trace, explained
from quorate.traces.explanation.message_flow import track_messages
from quorate.traces.export.canvas import wrap_lines
from quorate.traces.export.fold import MAX_DRAWN_STEPS
from quorate.traces.export.picture import draw_trace

from .random_states import walk_from_random_state
from .toys import Callers, Faulty, Noted, Queued, Ticks, TwoLeaders, find, walk

SVG = "{http://www.w3.org/2000/svg}"


@pytest.fixture(scope="module")
def violation() -> Trace:
    return explained(find(TwoLeaders()))


def _groups(svg: str, name: str) -> list[ElementTree.Element]:
    return [group for group in ElementTree.fromstring(svg).iter(f"{SVG}g") if name in group.get("class", "").split()]


def _get_text(group: ElementTree.Element) -> str:
    return " ".join(" ".join(group.itertext()).split())


def test_diagram_matches_the_text_export(violation: Trace) -> None:
    boxes = _groups(violation.export("svg"), "step")
    drawn = " ".join(map(_get_text, boxes))
    for line in str(violation).partition("servers[0] stand")[2].partition("violated after")[0].splitlines():
        text = " ".join(re.sub(r"^ *\d+ +(servers\[\d\] )?", "", line).split())
        assert re.sub(r" \(\S+\.py:\d+\)$", "", text) in drawn  # a box has no room for the line of a test


def test_boxes_are_centred_under_their_process(violation: Trace) -> None:
    svg = violation.export("svg")
    middles = {text.text: float(text.get("x", 0)) for text in _groups(svg, "heads")[0].iter(f"{SVG}text")}
    for step, box in zip(violation.steps[1:], _groups(svg, "step"), strict=True):
        edge = next(box.iter(f"{SVG}rect"))
        left, width = float(edge.get("x", 0)), float(edge.get("width", 0))
        assert left + width / 2 == pytest.approx(middles[step["process"]], abs=0.2)


@pytest.mark.parametrize(("protocol", "seed"), [(TwoLeaders, 1), (Faulty, 4), (Queued, 2), (Noted, 3)])
def test_arrows_join_sends_to_deliveries_and_losses(protocol: type[Protocol], seed: int) -> None:
    trace = walk(protocol(), seed, 14)
    found = track_messages(trace)
    received = [(f.sent, number) for f in found for number in f.received]
    lost = [(f.sent, f.lost) for f in found if f.lost is not None]
    svg = trace.export("svg")
    assert sorted(_ends(svg, "received")) == sorted(received)
    assert sorted(_ends(svg, "lost")) == sorted(lost)
    pending = [f.sent for f in found if not f.received and f.lost is None and not f.merged]
    assert sorted(sent for sent, _ in _ends(svg, "pending")) == sorted(pending)


def _ends(svg: str, status: str) -> list[tuple[int, int]]:
    arrows = [arrow for arrow in _groups(svg, "message") if status in arrow.get("class", "").split()]
    for arrow in arrows:
        points = _list_points(arrow)
        assert points[0][1] < points[-1][1]
    return [(int(arrow.get("data-sent", 0)), int(arrow.get("data-ended", 0))) for arrow in arrows]


def test_violation_is_highlighted(violation: Trace) -> None:
    last, verdict = _groups(violation.export("svg"), "wrong")
    assert last.get("data-step") == str(violation.length)
    assert "one_leader" in _get_text(verdict)
    assert "a.id == b.id" in _get_text(verdict)
    assert not _groups(walk(TwoLeaders(), 1, 3).export("svg"), "wrong")


def test_a_model_without_processes_has_a_column_too() -> None:
    assert len(_groups(walk(Ticks(), 1, 3).export("svg"), "step")) == 3


def test_model_text_is_escaped(violation: Trace) -> None:
    hostile = "</text><script>alert(1)</script>\x00\x1b[31m"
    trace = replace(violation, violated=hostile, model=hostile, why=(Reason(hostile, hostile, 1),))
    svg = ElementTree.fromstring(trace.export("svg"))
    assert {element.tag.removeprefix(SVG) for element in svg.iter()} == {
        *("svg", "title", "style", "defs", "marker", "path", "g", "line", "rect", "text", "circle")
    }


def test_long_trace_is_elided_by_default() -> None:
    trace = walk(Noted(), 0, 3 * MAX_DRAWN_STEPS)
    svg = trace.export("svg")
    assert len(_groups(svg, "step")) == MAX_DRAWN_STEPS
    assert f"… {2 * MAX_DRAWN_STEPS} steps are left out …" in " ".join(map(_get_text, _groups(svg, "note")))
    whole = draw_trace(trace, range(1, trace.length + 1))
    assert len([group for group in whole.iter("g") if group.get("data-step")]) == 3 * MAX_DRAWN_STEPS


def _list_points(arrow):
    return [(float(x), float(y)) for x, y in re.findall(r"([\d.]+),([\d.]+)", arrow.find(f"{SVG}path").get("d"))]


def _find_edges(group):
    x, y, width, height = (float(group.find(f"{SVG}rect").get(name)) for name in ("x", "y", "width", "height"))
    return x, x + width, y, y + height


@pytest.mark.parametrize("assumed", [False, True])
@pytest.mark.parametrize("protocol", [Faulty, Queued, Noted, Callers])
def test_arrows_start_at_their_sender_and_avoid_boxes_and_other_senders(protocol, assumed):
    trace = walk_from_random_state(System(protocol()), 1, 8) if assumed else walk(protocol(), 4, MAX_DRAWN_STEPS + 5)
    svg = trace.export("svg")
    boxes = list(map(_find_edges, _groups(svg, "step") + _groups(svg, "note")))
    heads = {text.text: float(text.get("x")) for text in _groups(svg, "heads")[0].iter(f"{SVG}text")}
    tracks = set()
    assert _groups(svg, "message")
    for arrow in _groups(svg, "message"):
        points = _list_points(arrow)
        _, sender = min((abs(x - points[0][0]), name) for name, x in heads.items())
        assert f"from {sender} " in arrow.find(f"{SVG}title").text
        for (x1, y1), (x2, y2) in pairwise(points):
            for left, right, top, bottom in boxes:
                assert max(x1, x2) < left + 0.2 or min(x1, x2) > right - 0.2 or y2 < top or y1 > bottom
            if x1 == x2:
                tracks.add((x1, y1, y2, points[0]))
    for (x1, _, bottom, start), (x2, top, _, other) in combinations(sorted(tracks), 2):
        assert x1 != x2 or bottom < top or start == other


@pytest.mark.parametrize("seed", range(3))
def test_five_processes_fit_1400_pixels(seed):
    drawing = ElementTree.fromstring(walk(Faulty(servers=5), seed, 60).export("svg"))
    assert float(drawing.get("width")) <= 1400


def test_a_long_call_is_wrapped_between_its_names():
    assert list(wrap_lines("1  begin(primary=keys[0])", 21, 3)) == ["1  begin(primary=", "  keys[0])"]
