"""`quorate ci --compare`: the order of its work, its changed steps, and the command that accepts them."""

from pathlib import Path

import pytest

from ..compare.pairs import edited
from ..compare.sources import FORGETS, PRINTER, REPRINTS
from .repository import GATE, accept, begin, commit, configure, edit, expect

QUICK = *GATE, "--only-kept"
ACCEPT = *QUICK, "--accept-steps"
RESUBMIT = "require(self.done_up_to < self.sent_up_to)"
GUARD = RESUBMIT, "require(self.done_up_to < self.sent_up_to < 2)"
WEAKEN = "printer.newest >= 0", "printer.newest >= 1"


@pytest.fixture
def office(folder):
    begin(PRINTER)
    return Path("quorate.toml")


def test_a_bug_does_not_wait_for_the_comparison(quorate, office):
    edit(*FORGETS)
    expect(result := quorate(*GATE), 1, "VIOLATED office", "against main not compared until the checks pass")
    assert "[[weakening]]" not in result.output


def test_one_command_accepts_a_changed_step_and_no_later_edit_of_it(quorate, office):
    before = office.read_text()
    edit(*GUARD)
    expect(quorate(*QUICK), 1, "CHANGED office against main changed the step desks.resubmit", "main --accept-steps")
    expect(quorate(*ACCEPT), 0, "accepted: changed the step desks.resubmit")
    written = office.read_text()
    assert written.startswith(before)
    assert "it no longer runs: the guard is not met: require(self.done_up_to < self.sent_up_to < 2)" in written
    expect(quorate(*QUICK), 0)
    expect(quorate(*ACCEPT), 0)
    assert office.read_text() == written
    edit("self.sent_up_to < 2)", "self.sent_up_to < 1)")
    expect(quorate(*QUICK), 1, "CHANGED")
    expect(quorate(*ACCEPT), 0)
    assert office.read_text().count("[[weakening]]") == 1


def test_it_never_accepts_a_weakening(quorate, office):
    edit(*GUARD, *WEAKEN)
    expect(result := quorate(*ACCEPT), 1, "WEAKENED office against main changed property prints_once")
    assert "prints_once" not in office.read_text()
    accept(result)
    edit("self.sent_up_to < 2)", "self.sent_up_to < 1)")
    expect(quorate(*ACCEPT), 0, "changed property prints_once", "changed the step desks.resubmit")


@pytest.mark.parametrize("addition", ['reason = "the first attempt"\n', "# the first attempt\n"])
def test_it_keeps_a_table_that_a_person_has_added_to(quorate, office, addition):
    edit(*GUARD)
    expect(quorate(*ACCEPT), 0)
    office.write_text(annotated := office.read_text() + addition)
    edit("self.sent_up_to < 2)", "self.sent_up_to < 1)")
    expect(quorate(*ACCEPT), 0)
    assert office.read_text().startswith(annotated)


def test_it_keeps_a_table_below_a_comment(quorate, office):
    edit(*GUARD)
    expect(quorate(*ACCEPT), 0)
    configure("[[weakening]]", "# the first attempt\n[[weakening]]")
    annotated = office.read_text()
    edit("self.sent_up_to < 2)", "self.sent_up_to < 1)")
    expect(quorate(*ACCEPT), 0)
    assert office.read_text().startswith(annotated)


def test_it_extends_a_project_file_with_its_own_line_ends(quorate, office):
    configure("[[check]]", "[[tool.quorate.check]]")
    before = f"{office.read_text()}\n[tool.other]\nkey = 1\n".replace("\n", "\r\n").encode()
    office.unlink()
    (file := Path("pyproject.toml")).write_bytes(before)
    commit()
    edit(*GUARD)
    expect(quorate(*ACCEPT), 0)
    assert file.read_bytes().startswith(before + b"\r\n[[tool.quorate.weakening]]\r\n")


def test_it_refuses_what_it_cannot_do(quorate, office):
    expect(quorate("ci", "--accept-steps"), 2, "add --compare")
    office.write_text(before := f"weakening = []\n{office.read_text()}")
    edit(*GUARD)
    expect(quorate(*ACCEPT), 2, "cannot add a table", "inline array")
    assert office.read_text() == before


def test_the_entry_of_a_fix_names_its_trace(quorate, folder):
    begin(edited(PRINTER, *REPRINTS))
    expect(quorate("ci"), 1, "the trace is saved")
    commit()
    edit(*REPRINTS[::-1])
    (trace,) = Path("traces/office").glob("*.json")
    expect(
        quorate(*QUICK),
        1,
        "changed what the step printers.on_submit asserts or records",
        f"the saved trace {trace.as_posix()} first differs at it",
    )


def test_a_stored_table_with_the_former_text_for_an_assertion_still_counts(quorate, office):
    edit("        assert m.ticket > 0 and m.ticket <= self.sent_up_to\n", "")
    text = "removed the assertion `assert m.ticket > 0 and m.ticket <= self.sent_up_to` of on_done"
    expect(result := quorate(*QUICK), 1, "WEAKENED", text)
    accept(result)
    configure(text, "removed method with assertions on_done")
    expect(quorate(*QUICK), 0, "accepted")


@pytest.mark.parametrize("form", ["html", "markdown"])
def test_a_page_has_the_label_and_the_table(quorate, office, form):
    edit(*GUARD)
    expect(quorate(*QUICK, f"--report={form}=report"), 1)
    page = Path("report").read_text()
    assert [part for part in ("quorate: 1 changed", "CHANGED", "[[weakening]]") if part not in page] == []
    assert "\\ncheck = " not in page  # the lines of the table can be copied
