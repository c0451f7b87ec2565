"""The HTML report of a CI run in a browser. Its commands are copied and run."""

from contextlib import chdir
from pathlib import Path

import pytest

from quorate.checker import check
from quorate.checker.reporting.formats import REPORTS
from quorate.traces.display.model_values import printable

from ..reports.cases import all_cases, case, holds, hostile, mutant
from ..tiers import thin
from .conftest import (
    FORGETFUL,
    LAPTOP,
    PHONE,
    TABLET,
    copy,
    download,
    expect,
    find_accessibility_issues,
    list_hidden,
    paste,
    show,
    wait_for_address,
    windows,
)

CONFIGURATION = """\
[[check]]
name = "forgetful"
model = "raft"
with = "forgetful.py"
parameters = { crashes = 1 }
engine = "reference"
exactly = true

[[check]]
name = "mutual exclusion"
model = "peterson"
engine = "reference"
exactly = true
"""


@pytest.fixture(scope="module")
def reports(tmp_path_factory):
    """Run `quorate ci` twice in a subfolder. The second run ends at the trace that the first one saves."""
    root = tmp_path_factory.mktemp("repository")
    folder = root / "my specs"
    for created in (root / ".git", folder):
        created.mkdir()
    (folder / "forgetful.py").write_text(FORGETFUL)
    (folder / "quorate.toml").write_text(CONFIGURATION)
    with chdir(folder):
        assert paste("quorate ci --keep-going --report html=../first.html").returncode == 1
        assert paste("quorate ci --report html=../second.html").returncode == 1
    return root


@pytest.fixture
def root(reports, monkeypatch):
    monkeypatch.chdir(reports)
    return reports


def list_rows(page):
    return [*zip(*(page.locator(f".case {part}").all_text_contents() for part in (".badge", "h2")), strict=True)]


@pytest.mark.parametrize("window", [LAPTOP, TABLET, PHONE], ids=["laptop", "tablet", "phone"])
def test_a_report_opens_with_every_verdict_the_reason_and_the_next_command_in_view(page, root, window):
    page.set_viewport_size(window)
    page.goto((root / "first.html").as_uri())
    assert list_rows(page) == [("VIOLATED", "forgetful"), ("passed", "mutual exclusion")]
    assert "changed its vote" in page.text_content(".case.red .reason")
    assert list_hidden(page, "h1", ".red .badge", ".red .reason", ".red code", ".red .copy", ".green .badge") == []
    assert not page.is_visible("#viewer")
    assert page.evaluate("document.documentElement.scrollWidth") <= window["width"]


def test_a_trace_opens_from_its_row_and_leads_back(page, root):
    page.goto((root / "first.html").as_uri())
    page.click("text=Open the trace")
    expect(page.locator("#step")).to_have_text("Step 2 of 2: servers[0] crashes")
    assert list_hidden(page, "#title", "#step", ".chosen", "#source :text('forgetful.py:6')") == []
    assert page.text_content("#model").startswith("forgetful: raft --with forgetful.py")
    page.click("#all")
    expect(page.locator("text=Open the trace")).to_be_focused()
    page.goto(f"{(root / 'first.html').as_uri()}#step=1")
    expect(page.locator("#step")).to_contain_text("Step 1 of 2")


def test_the_command_of_a_violation_reproduces_it(page, root):
    page.goto((root / "first.html").as_uri())
    result = paste(copy(page, ".case.red"))
    assert (result.returncode, "vote_once" in result.stdout) == (1, True)


def test_a_check_that_did_not_run_has_a_row_and_a_command_that_runs_it(page, root):
    page.goto((root / "second.html").as_uri())
    assert list_rows(page)[1:] == [("NOT CHECKED", "forgetful"), ("NOT CHECKED", "mutual exclusion")]
    assert page.text_content("h1") == "quorate: 1 violated, 2 not checked"
    assert paste(copy(page, ".case:has-text('mutual exclusion')")).returncode == 0


def test_the_replay_commands_work_also_after_the_model_has_moved(page, root):
    page.goto(f"{(root / 'second.html').as_uri()}#trace=0")
    page.click("#tab-replay")
    with chdir("my specs"):
        trace = Path("my specs", download(page, "#download"))
    assert "reproduced: vote_once" in paste(copy(page, "#replay")).stdout
    Path("it's moved.py").write_text(FORGETFUL)
    assert paste(f"quorate export '{trace}' --with \"it's moved.py\" --output trace.html").returncode == 0
    page.goto((root / "trace.html").as_uri())
    page.click("#tab-replay")
    download(page, "#download")
    assert "reproduced: vote_once" in paste(copy(page, "#replay")).stdout


def test_an_expected_violation_is_green(page, tmp_path):
    result = check(mutant("raft-forgets-own-vote"), properties=["vote_once"], engine="reference", exactly=True)
    show(page, tmp_path / "run.html", REPORTS["html"]([case(result, known="vote_once"), case(holds())]))
    assert (page.text_content("h1"), page.locator(".red, .yellow").count()) == ("quorate: 2 passed", 0)
    assert page.text_content(".case .reason").endswith("as expected")
    page.click("text=Open the trace")
    expect(page.locator("#verdict.green")).to_contain_text("vote_once, as expected")
    assert page.text_content("#model").startswith(case(result).name)


def test_each_violation_links_to_its_trace(page, tmp_path):
    show(page, tmp_path / "run.html", REPORTS["html"](all_cases()))
    links = page.locator(".case a")
    assert links.count() > 1
    for number in range(links.count()):
        name = links.nth(number).locator("xpath=ancestor::li//h2").text_content()
        links.nth(number).click()
        expect(page.locator("#viewer")).to_be_visible()
        expect(page.locator("#model")).to_contain_text(name)
        page.keyboard.press("End")
        assert f"trace={number}&step=" in wait_for_address(page)
        page.go_back()


def test_a_report_without_a_trace_has_no_viewer(page, tmp_path):
    show(page, tmp_path / "run.html", REPORTS["html"]([case(holds())]))
    assert (page.text_content("h1"), page.locator("#viewer").count()) == ("quorate: 1 passed", 0)


@thin(sample=1)
@windows
def test_the_summary_is_accessible(page, tmp_path, window):
    page.set_viewport_size(window)
    show(page, tmp_path / "run.html", REPORTS["html"](all_cases()))
    page.evaluate("for (const details of document.querySelectorAll('details')) details.open = true")
    assert find_accessibility_issues(page) == []
    assert page.evaluate("document.documentElement.scrollWidth") <= window["width"]


def test_case_names_are_escaped(page, tmp_path):
    cases = hostile()
    show(page, tmp_path / "run.html", REPORTS["html"](cases))
    assert page.locator(".case h2").all_text_contents() == [printable(each.name) for each in cases]
    assert page.locator("script").count() == 2
