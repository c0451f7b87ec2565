"""A saved trace keeps guarding against its bug, or says that it does not."""

import json
from pathlib import Path

import pytest

from quorate.checker.loading.model import load
from quorate.testing import assert_holds

from ..compare.pairs import edited
from ..compare.sources import ANSWERS_AHEAD, ANSWERS_ONCE, CACHE, DROPS_WRITES, FORGETS, GUESSES, PRINTER, REPRINTS
from ..tiers import thin
from .repository import CHECK, GATE, begin, commit, configure, edit, expect, save_and_fix

REPLAY = "ci", "--only-kept"
UPDATE = "traces", "update", "traces/office", "--model", "model.py"
WEAKEN = "ticket > 0 and ticket", "ticket > 2 and ticket"
STOPS_SOONER = "require(self.done_up_to < self.sent_up_to)", "require(self.done_up_to + 1 < self.sent_up_to)"


@thin("helper", "monitor", "filter")
@pytest.mark.parametrize(
    ("source", "bug", "weakening", "cause"),
    [
        (PRINTER, FORGETS, WEAKEN, "prints_once holds only because it has changed (through what printers.on_submit"),
        (PRINTER, REPRINTS, ("self.printed.add(ticket)", "pass"), "prints_once holds only because"),
        (PRINTER, REPRINTS, ("printer.newest >= 0", "printer.newest < 0"), "prints_once holds only because"),
        (
            PRINTER,
            ANSWERS_ONCE,
            ("SPARE = 0", "SPARE = 2"),
            "finishes holds only because it has changed (through is_idle",
        ),
        (PRINTER, ANSWERS_ONCE, ("when=has_work", "when=has_work, reliable=True"), "finishes holds only because"),
        (PRINTER, ANSWERS_AHEAD, (" and m.ticket <= self.sent_up_to", ""), "the assertion holds only because"),
        (CACHE, DROPS_WRITES, ("self.respond(m.value)", "pass"), "linearizable holds only because"),
    ],
    ids=["monitor", "set", "filter", "helper", "setting", "assertion", "history"],
)
def test_a_bug_that_only_a_changed_property_hides_makes_its_trace_stale(quorate, source, bug, weakening, cause):
    if bug is ANSWERS_AHEAD:  # the assumption would discard the failing step
        source = edited(source, "    @assume\n", "")
    save_and_fix(quorate, source, bug)
    edit(*bug)
    expect(quorate(*REPLAY), 1, "reproduced")
    edit(*weakening)
    expect(quorate(*REPLAY), 2, "stale", cause)
    expect(quorate(*UPDATE), 2, "undo the fix")


@pytest.mark.slow
def test_a_fix_that_changes_only_ghost_fields_survives_a_stronger_property(quorate):
    save_and_fix(quorate, PRINTER, REPRINTS)
    edit("printer.newest >= 0", "printer.newest >= -1")
    expect(quorate(*REPLAY), 0, "fixed")


@pytest.mark.slow
def test_a_reproduced_trace_takes_on_a_new_definition(quorate):
    save_and_fix(quorate, PRINTER, REPRINTS)
    edit("ticket > 0 and ticket", "ticket >= 0 and ticket")
    expect(quorate(*REPLAY), 2, "stale")
    edit(*REPRINTS)
    expect(quorate(*UPDATE), 0, "current definition")
    edit(*REPRINTS[::-1])
    expect(quorate(*REPLAY), 0, "fixed")


@thin(sample=1)
@pytest.mark.parametrize(("bug", "change"), [(FORGETS, WEAKEN), (ANSWERS_ONCE, ("when=has_work", "when=None"))])
def test_a_property_that_changes_after_its_fix_is_inconclusive_until_the_trace_is_updated(quorate, bug, change):
    save_and_fix(quorate, PRINTER, bug)
    edit(*change)
    expect(quorate(*REPLAY), 3, "inconclusive", "has changed since the trace was saved")
    expect(quorate(*UPDATE), 0, "current definition")
    expect(quorate(*REPLAY), 0, "fixed")


@pytest.mark.slow
@pytest.mark.parametrize("bug", [REPRINTS, ANSWERS_ONCE])
def test_renamed_fields_and_helpers_leave_a_trace_fixed(quorate, bug):
    save_and_fix(quorate, PRINTER, bug)
    edit(
        "has_reprinted",
        "is_wrong",
        "done_up_to",
        "answered",
        "is_idle",
        "rests",
        "note",
        "watch",
        "on_submit",
        "on_job",
    )
    expect(quorate(*REPLAY), 0, "fixed")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("definition", "status", "outcome"),
    [
        (None, 0, "fixed"),
        ({"scheme": 0, "parts": []}, 0, "fixed"),
        ({"scheme": 2, "parts": [["?", ":", "a:", "b"]]}, 3, "has changed since the trace was saved"),
    ],
)
def test_a_trace_without_a_usable_definition_still_replays(quorate, definition, status, outcome):
    trace = save_and_fix(quorate, PRINTER, FORGETS)
    data = {key: value for key, value in json.loads(trace.read_text()).items() if key != "definition"}
    trace.write_text(json.dumps(data | ({"definition": definition} if definition else {})))
    expect(quorate("replay", trace, "--model", "model.py"), status, outcome)
    edit(*FORGETS)
    expect(quorate(*REPLAY), 1, "reproduced")


def test_an_older_trace_is_stale_if_its_goal_now_holds_where_it_was_stuck(quorate):
    trace = save_and_fix(quorate, PRINTER, ANSWERS_ONCE)
    trace.write_text(
        json.dumps({key: value for key, value in json.loads(trace.read_text()).items() if key != "definition"})
    )
    expect(quorate(*REPLAY), 0, "fixed")
    edit(*ANSWERS_ONCE, "SPARE = 0", "SPARE = 2")
    expect(quorate(*REPLAY), 2, "finishes holds only because it has changed")


@pytest.mark.slow
def test_a_fix_may_delete_the_faulty_action_and_its_trace_guards_against_the_return(quorate):
    begin(edited(CACHE, *GUESSES))
    expect(quorate("ci"), 1, "guess")
    commit()
    Path("model.py").write_text(CACHE)
    expect(quorate(*REPLAY), 2, "stale", "guess")
    expect(quorate(*UPDATE), 0, "fixed by the removal of users.guess")
    expect(quorate(*UPDATE), 0, "unchanged")
    expect(quorate(*GATE, "--accept-steps"), 0, "a fix has removed it", "accepted: removed the step users.guess")
    edit(*GUESSES)
    expect(quorate(*REPLAY), 1, "reproduced")
    edit("def guess", "def assume_empty")
    expect(quorate(*REPLAY), 1, "reproduced")


def test_a_removal_beside_a_new_action_must_be_named(quorate):
    begin(edited(CACHE, *GUESSES))
    expect(quorate("ci"), 1)
    new = f"    @action\n    def rest(self, value: Value) -> None:\n        self.is_writing = False\n\n{GUESSES[0]}"
    Path("model.py").write_text(edited(CACHE, GUESSES[0], new))
    expect(quorate(*UPDATE), 2, "--removed STEP")
    expect(quorate(*UPDATE, "--removed", "guess"), 0, "fixed by the removal of users.guess")


@pytest.mark.slow
def test_the_record_of_stops_follows_a_renamed_check(quorate):
    save_and_fix(quorate, PRINTER, FORGETS)
    configure('name = "office"', 'name = "shop"\ntraces = "traces/office"')
    edit(*STOPS_SOONER)
    expect(quorate(*REPLAY), 2, "but took 5 before")
    assert '"office"' not in Path("traces/office/.stops").read_text()


@pytest.mark.slow
def test_a_second_check_of_the_same_model_shares_the_record(quorate):
    save_and_fix(quorate, PRINTER, FORGETS)
    with Path("quorate.toml").open("a") as file:
        file.write(edited(CHECK, '"office"', '"again"') + 'traces = "traces/office"\n')
    edit(*STOPS_SOONER)
    expect(quorate(*REPLAY), 2, "but took 5 before")


@thin(sample=1)
@pytest.mark.parametrize("variable", ["CI", "PRE_COMMIT"])
def test_a_record_that_would_be_discarded_is_a_warning(quorate, monkeypatch, variable):
    save_and_fix(quorate, PRINTER, FORGETS)
    monkeypatch.setenv(variable, "true")
    expect(quorate(*REPLAY), 0)
    Path("traces/office/.stops").unlink()
    expect(quorate(*REPLAY), 2, ".stops had no line")


@pytest.mark.slow
def test_a_record_that_is_nested_too_deeply_is_named(quorate):
    save_and_fix(quorate, PRINTER, FORGETS)
    Path("traces/office/.stops").write_text("a.b = " + "[" * 5000)
    expect(quorate(*REPLAY), 2, ".stops cannot be read", "nested")


def test_an_assertion_in_a_test_reads_the_record(quorate):
    save_and_fix(quorate, PRINTER, FORGETS)
    edit(*STOPS_SOONER)
    with pytest.raises(AssertionError, match="but took 5 before"):
        assert_holds(load("model.py").model(), exactly=True, keep="traces/office", strict=True)


@pytest.mark.parametrize(
    ("change", "warning"),
    [
        (("self.has_reprinted = True", "pass"), "prints_once is vacuous"),
        (("self.has_reprinted = True", "self.has_reprinted = False"), "prints_once is vacuous"),
        (("self.printed.add(ticket)", "pass"), "has_reprinted depends on printed, but no step assigns printed"),
    ],
)
def test_an_error_flag_that_nothing_can_set_is_a_warning(quorate, change, warning):
    begin(edited(PRINTER, *change))
    expect(quorate("ci"), 2, warning)


def test_digests_of_another_scheme_give_a_warning_until_the_trace_is_updated(quorate):
    trace = save_and_fix(quorate, PRINTER, FORGETS)
    trace.write_text(json.dumps(json.loads(trace.read_text()) | {"definition": {"scheme": 9, "parts": []}}))
    expect(quorate(*REPLAY), 2, "digests of scheme 9")
    expect(quorate("traces", "update", "traces/office", "--model", "model.py"), 0)
    expect(quorate(*REPLAY), 0, "fixed")
