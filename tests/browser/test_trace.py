"""The page of a trace in a browser."""

import re
from dataclasses import replace

import pytest

from quorate.checker import check
from quorate.models.mutants import STUCK_MUTANTS
from quorate.models.raft import Raft
from quorate.traces import ASSUMED, Moment, Reason, explained, replay, write
from quorate.traces.export.text import export_tests

from ..models.counterexamples import stored_trace
from ..support.published import ZkBroadcast
from ..temporal.toys import Resending
from ..tiers import thin
from ..traces.toys import Faulty, walk
from .conftest import (
    LAPTOP,
    PHONE,
    TABLET,
    download,
    expect,
    find_accessibility_issues,
    is_in_view,
    list_hidden,
    show,
    wait_for_address,
    windows,
)

PLACES = ("#verdict", "#next", "#slider", "#step", "#tabs", "#state", "#following")


@pytest.fixture(scope="module")
def raft():
    """Return seven steps in which servers[1] votes, crashes in step 5, and votes again."""
    return explained(stored_trace("raft-forgets-vote"))


@pytest.fixture(scope="module")
def zab():
    """Return a run of a published specification that has no processes."""
    return walk(ZkBroadcast(), 3, 40)


@pytest.fixture
def open_trace(page, tmp_path):
    def open_trace(trace, address="", window=LAPTOP):
        page.set_viewport_size(window)
        show(page, tmp_path / "trace.html", trace.export("html"), address)

    return open_trace


def selected(page):
    return int(re.match(r"Step (\d+) of", page.text_content("#step"))[1])


def list_matches(page):
    return [int(text) for text in page.locator("#matches button").all_text_contents()]


def list_changing(trace, read):
    """Return the steps after which a function of the encoded state has another value."""
    values = [read(step["state"]) for step in trace.steps]
    return [number for number in range(1, len(values)) if values[number] != values[number - 1]]


@pytest.mark.parametrize("window", [LAPTOP, TABLET, PHONE], ids=["laptop", "tablet", "phone"])
def test_a_page_opens_with_the_verdict_the_failing_step_and_its_change_in_view(page, open_trace, raft, window):
    open_trace(raft, window=window)
    assert (page.text_content("#title"), selected(page)) == ("violated after 7 steps: single_leader_per_epoch", 7)
    reason = ":is(#why span, #reason):visible:has-text('both lead epoch 1')"
    assert list_hidden(page, "#title", reason, "#next", "#step", ".chosen", "#state .added") == []
    assert page.evaluate("[document.body.scrollWidth, document.body.scrollHeight]") == [*window.values()]


@windows
def test_no_step_moves_a_part_of_the_page(page, open_trace, raft, window):
    open_trace(raft, "#step=0", window)
    first = [page.locator(place).bounding_box() for place in PLACES]
    for number in range(1, raft.length + 1):
        page.keyboard.press("ArrowRight")
        assert (selected(page), is_in_view(page, ".chosen")) == (number, True)
        assert [page.locator(place).bounding_box() for place in PLACES] == first
    box = page.locator("[data-step='6'] text").first
    box.hover()
    before = box.bounding_box()
    box.click()
    assert (selected(page), box.bounding_box()) == (6, before)


def test_a_button_keeps_the_focus_at_the_end_of_the_trace(page, open_trace, raft):
    open_trace(raft, "#step=6")
    page.focus("#next")
    page.keyboard.press("Enter")
    expect(page.locator("#next")).to_be_disabled()
    expect(page.locator("#next")).to_be_focused()


def test_the_address_has_the_step(page, open_trace, raft):
    open_trace(raft, "#step=2")
    assert selected(page) == 2
    page.keyboard.press("k")
    assert wait_for_address(page).endswith("#step=1")
    for text, number in (("3", 3), ("2.5", 2), ("99", 7), ("x", 0)):
        page.evaluate(f"location.hash = 'step={text}'")
        expect(page.locator("#step")).to_contain_text(f"Step {number} of")


def test_each_step_marks_the_fields_that_it_changes(page, open_trace, raft):
    open_trace(raft, "#step=0")
    for number in range(1, raft.length + 1):
        page.keyboard.press("j")
        before, after = (raft.steps[i]["state"]["processes"] for i in (number - 1, number))
        fields = [f"{who}.{name}" for who in after for name, value in after[who].items() if value != before[who][name]]
        marked = page.locator(".owner > :is(.changed, .has-changes) > .line > .name")
        labels = marked.evaluate_all("names => names.map(name => name.dataset.label)")
        assert [label for label in labels if label.startswith("servers")] == fields
    assert "left" not in page.text_content("#state") + page.text_content("#stage")  # the budget of crashes


def test_the_network_marks_only_the_messages_that_come_and_go(page, open_trace, raft):
    open_trace(raft, "#step=2")
    network = page.locator(".owner:has(h3:text-is('network')) .content")
    request = "RequestVote(term=1, last_index=0, last_term=0) from servers[0] to"
    assert network.locator("del").all_text_contents() == [f"{request} servers[1]"]
    assert network.locator("ins").all_text_contents() == ["Vote(term=1, granted=True) from servers[1] to servers[0]"]
    assert network.locator(".item:not(.added, .removed)").all_text_contents() == [f"{request} servers[2]"]


def test_a_changed_queue_marks_its_item_and_has_the_room_of_the_diagram(page, open_trace, zab):
    def count(state):
        return sum(len(queue) for queues in state["shared"]["wire"].values() for queue in queues.values())

    number = list_changing(zab, count)[0]
    open_trace(zab, f"#step={number}")
    page.fill("#filter", "wire")
    added = count(zab.steps[number]["state"]) - count(zab.steps[number - 1]["state"])
    assert page.locator("#state ins").count() - page.locator("#state del").count() == added
    assert all("[" not in text.partition("(")[0] for text in page.locator("#state :is(ins, del)").all_text_contents())
    assert is_in_view(page, "#state :is(ins, del)")
    assert page.locator("#state").bounding_box()["width"] > 800
    page.locator("#state .fold").first.click()
    assert page.locator("#state .item").count() == 1


def test_a_filter_lists_the_steps_that_change_its_field(page, open_trace, zab):
    open_trace(zab)
    for field in ("history", "wire", "role"):
        page.fill("#filter", field)
        changing = list_changing(zab, lambda state, field=field: state["shared"][field])
        assert list_matches(page) == changing != []
    page.keyboard.press("Enter")
    assert selected(page) == changing[0]


def test_choosing_a_field_jumps_between_its_changes(page, open_trace, raft):
    open_trace(raft, "#step=0")
    name = page.locator("#state [data-label='servers[1].voted_for']")
    name.hover()
    before = name.bounding_box()
    name.click()
    assert (list_matches(page), name.bounding_box()) == ([2, 5, 6], before)
    for key, number in (("n", 2), ("n", 5), ("n", 6), ("n", 6), ("p", 5)):
        page.keyboard.press(key)
        assert (selected(page), is_in_view(page, "#state .followed")) == (number, True)
    page.fill("#filter", "servers[1].voted_for")
    assert page.locator(".step:not(.aside)").count() == 3
    page.fill("#filter", "timeout()")
    assert list_matches(page) == [1, 4]


@windows
def test_a_watched_expression_is_readable_and_stays_in_view(page, open_trace, raft, window):
    expression = "[server.role for server in self.servers if server.term > 0 and server.voted_for is not None]"
    open_trace(replace(raft, watched=(expression,)), window=window)
    value = page.locator("#watched .value")
    assert "[LEADER, FOLLOWER, LEADER]" in value.text_content()
    assert value.bounding_box()["width"] > 140
    assert is_in_view(page, "#watched .value")


def test_each_step_has_its_source_and_a_crash_has_the_fields_that_it_erased(page, open_trace, raft):
    open_trace(raft, "#step=0")
    for step in raft.steps[1:]:
        page.keyboard.press("j")
        if step["kind"] != "crash":
            assert f"def {step['action']}(" in page.text_content("#source .code")
            assert is_in_view(page, "#source .ran")
    page.click("#notable button:text('5: servers[1] crashes')")
    assert re.fullmatch(r"\d+voted_for: .* = volatile\(None\).*", page.text_content("#source .code"))


@pytest.fixture(scope="module")
def stall():
    return check(STUCK_MUTANTS["raft-sends-entries-once"].instance(), recovery=True, exactly=True).violation.trace


@windows
def test_a_stall_opens_with_its_unmet_goal_and_its_guard_in_view(page, open_trace, stall, window):
    open_trace(stall, window=window)
    assert list_hidden(page, "#why :text-is('goal unmet') + span", "#why :text-is('stopped by') + span") == []
    page.click("#whole summary")
    assert all(reason.summary in page.text_content("#violated") for reason in stall.why[1:])


def test_a_stall_links_to_its_attempt_to_recover(page, open_trace, stall):
    open_trace(stall)
    page.click("#link")
    expect(page.locator("#step")).to_contain_text(f"Step 0 of {stall.attempt.length}")
    page.keyboard.press("End")
    wait_for_address(page)
    page.reload()
    assert (selected(page), is_in_view(page, ".chosen")) == (stall.attempt.length, True)
    page.click("#link")
    expect(page.locator("#title")).to_contain_text("stuck after 8 steps")


def test_steps_outside_the_causal_past_are_dimmed(page, open_trace, raft):
    open_trace(raft)
    page.check("#past")
    graph, past = raft.causality(), {raft.length}
    for number in reversed(range(1, raft.length + 1)):
        past |= set(graph.predecessors(number)) if number in past else set()
    there = page.locator(".step:not(.aside)").evaluate_all("steps => steps.map(step => Number(step.dataset.step))")
    assert set(there) == past - {0}


def test_the_downloaded_trace_replays(page, open_trace, raft, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    open_trace(raft)
    page.click("#tab-replay")
    path = download(page, "#download")
    assert path.read_text() == write(raft)
    assert replay(path, raft.system).shows_violation


def test_the_print_view_lists_all_steps(page, open_trace, raft):
    open_trace(raft)
    page.emulate_media(media="print")
    page.evaluate("dispatchEvent(new Event('beforeprint'))")
    assert page.text_content("#printed").split() == export_tests(raft).partition("violated after")[0].split()
    assert (page.is_visible("#printed"), page.is_visible("#controls")) == (True, False)


def test_model_text_is_escaped(page, open_trace, raft):
    hostile = "</script></title></template><img src=x onerror=alert(1)><script>alert(2)</script>&lt;b>"
    why = Reason(hostile, hostile, 1, ((hostile, hostile),))
    open_trace(replace(raft, violated=hostile, model=hostile, why=(why,), watched=(repr(hostile),)))
    assert all(hostile in page.text_content(place) for place in ("#title", "#model", "#why", "#watched", "#command"))
    assert (page.locator("img").count(), page.locator("script").count()) == (0, 2)


@thin(sample=1)
@windows
@pytest.mark.parametrize("scheme", ["light", "dark"])
def test_the_page_is_accessible(page, open_trace, raft, window, scheme):
    page.emulate_media(color_scheme=scheme)
    open_trace(raft, "#step=2", window)
    assert find_accessibility_issues(page) == []


OTHER_TRACES = {
    "no step": lambda: walk(Raft(), 1, 0),
    "260 steps": lambda: walk(Raft(terms=30, entries=20, requests=20, crashes=9, messages=6), 1, 260),
    "faults": lambda: walk(Faulty(servers=5), 4, 40),
    "byzantine": lambda: explained(stored_trace("pbft-takes-few-commits")),
    "timers": lambda: explained(stored_trace("lease-lock-clock-jumps")),
    "lasso": lambda: check(Resending(), engine="reference", exactly=True).violation.trace,
}


@thin("no step", "lasso", sample=1)
@pytest.mark.parametrize("name", OTHER_TRACES)
def test_other_kinds_of_trace_have_the_same_layout(page, open_trace, name):
    trace = OTHER_TRACES[name]()
    open_trace(trace, "#step=0")
    page.keyboard.type("jjj")
    page.keyboard.press("End")
    assert selected(page) == trace.length
    assert list_hidden(page, *PLACES, *([".chosen", ".heads"] if trace.length else [])) == []
    assert page.locator("#stage").evaluate("stage => stage.scrollWidth <= stage.clientWidth")


def test_a_counterexample_to_induction_does_not_look_like_a_bug(page, open_trace, raft):
    *_, before, last = raft.moments
    open_trace(replace(raft, moments=(Moment(ASSUMED, (), before.state), last)))
    assert page.text_content("#verdict.yellow #title").startswith("counterexample to induction")


def test_a_run_of_one_step_is_singular(page, open_trace):
    open_trace(walk(Raft(), 1, 1))
    assert page.text_content("#title") == page.title().rpartition(": ")[2] == "a run of 1 step"
