"""Every printed condition had its truth value, and the values beside it, when the reference engine ran the step."""

import re
from dataclasses import replace
from pathlib import Path

import pytest

from quorate.checker import check, check_for
from quorate.checker.loading.model import load
from quorate.traces.explanation.causes import analyse_steps
from quorate.traces.export.text import format_decisions

from ..models.counterexamples import BUGS, stored_trace
from ..support.recorded_values import compare_trace, decides, is_confirmed, recording, run_step
from ..tiers import thin
from . import deciding_tests as deciding
from . import shifting_values as shifting

STALLS = Path(__file__).parents[2] / "benchmarks" / "cases" / "stalls"


def confirm(trace):
    compared = compare_trace(trace)
    assert [reason for reason, is_true in compared if not is_true] == []
    return compared


def counterexample(model, **options):
    return check(model(), exactly=True, engine="reference", **options).violation.trace


@thin(sample=5)
@pytest.mark.parametrize("name", BUGS)
def test_the_conditions_of_a_known_bug_are_true(name):
    trace = stored_trace(name)
    assert confirm(trace) or trace.conflict


@thin("isr_change_dropped")
@pytest.mark.parametrize("name", ["dead_after_restart", "isr_change_dropped", "leaked_credit", "outdated_config_epoch"])
def test_the_conditions_of_a_stall_are_true(name):
    trace = check_for(load(str(STALLS / f"{name}.py"), []).model()).violation.trace
    assert trace.kind == "stuck"
    assert confirm(trace)


LEAD = re.compile("^(answers is_granted=False|sends Reply), because ")
BUSY = ["self.is_busy is true"]


@pytest.mark.parametrize(
    ("server", "note"),
    [
        (shifting.Server, BUSY),
        (shifting.ChangesOperand, ["self.load < 2 is false", "self.load = 3"]),
        (shifting.ChangesCollection, ["len(waiting) < 2 is false", "len(waiting) = 2"]),
        (shifting.SkipsAssignment, BUSY),
        (shifting.Reassigns, ["self.load < limit is false", "self.load = 3, limit = 2"]),
        (shifting.Loops, ["item > self.load is false", "item = 1, self.load = 3"]),
        (shifting.PassesAnswer, BUSY),
        (shifting.PassesConstant, BUSY),
        (shifting.KeepsDefault, BUSY),
        (shifting.BuildsEarly, BUSY),
        (shifting.BuildsOneOfTwo, []),
        (shifting.TestsWithEffect, ["(not self.take()) is true"]),
        (shifting.AnswersWithEffect, []),
        (shifting.Accumulates, []),
        (shifting.CombinesTwoStates, ["self.load > 5 is false", "self.load = 4"]),
    ],
)
def test_an_answer_is_explained_by_the_values_that_decided_it(server, note):
    trace = counterexample(shifting.Service if server is shifting.Server else shifting.Service.with_process(server))
    lines = format_decisions(analyse_steps(trace), 2, has_lines=False)
    assert [LEAD.sub("", line.strip()) for line in lines] == note
    confirm(trace)


def test_the_oracle_rejects_a_condition_or_a_value_of_a_later_state():
    trace = counterexample(shifting.Service.with_process(shifting.ChangesOperand))
    (reason,) = analyse_steps(trace).decisions[2][0].reasons
    with recording([reason]) as record:
        run = record(run_step, trace.system, trace.moments[1].state, trace.moments[2].step)
    assert is_confirmed(reason, run)
    assert not is_confirmed(replace(reason, value=True), run)
    assert not is_confirmed(replace(reason, bindings=(("self.load", "4"),)), run)


def test_a_failed_condition_with_an_effect_is_not_evaluated_again():
    trace = counterexample(shifting.Service.with_process(shifting.AssertsWithEffect))
    assert [reason.summary for reason in trace.why] == ["self.take() is false"]
    confirm(trace)


def test_a_step_has_no_tests_beyond_the_crash_that_cuts_it():
    trace = counterexample(shifting.Disk)
    assert trace.moments[1].step.crash.sync == 2
    tests = analyse_steps(trace).list_tests(1)
    assert [decision.reasons[0].summary for decision in tests] == ["self.has_begun is false"]


@pytest.mark.parametrize(
    ("name", "summary", "values"),
    [
        ("reassigned", "server.load < limit is false", {"server": "servers[0] (load=3)", "limit": "2"}),
        ("appended", "is_empty is false", {}),
        ("changed_in_branch", "total > 2 is true", {"total": "3, from servers[0] (3)"}),
        ("shadowed", "flag is false", {"flag": "False"}),
        ("loop_variable", "number > 2 is true", {"number": "3"}),
    ],
)
def test_an_invariant_is_explained_by_the_values_that_decided_it(name, summary, values):
    trace = counterexample(shifting.Properties, properties=[name])
    assert [(reason.summary, dict(reason.bindings)) for reason in trace.why] == [(summary, values)]
    confirm(trace)


def refuse(server):
    """Return the trace in which a server refuses, the lines of its note, and a way to get its answers again."""
    trace = counterexample(shifting.Service.with_process(server))
    lines = format_decisions(analyse_steps(trace), 2, has_lines=False)

    def list_answers():
        system, step = trace.system, trace.moments[2].step
        process = system.new_view().lend(0, trace.moments[1].state.processes[0])
        process.on_ask(*step.arguments)
        return [reply.is_granted for _, reply in process._seat.outbox]

    return trace, [LEAD.sub("", line.strip()) for line in lines], list_answers


@pytest.mark.parametrize(
    ("server", "note", "other_reasons"),
    [
        (shifting.KeepsDefault, BUSY, []),
        (shifting.PassesConstant, BUSY, []),
        (deciding.RefusesEarly, BUSY, []),
        (deciding.NeverGrants, BUSY, []),
        (deciding.RefusesInBothBranches, BUSY, []),
        (deciding.RefusesInLoop, ["item in self.queue is true", "item = 2, self.queue = {1, 2}"], []),
        (deciding.BindsInTest, ["(spare := 9 - self.load) > 7 is false", "spare := 9 - self.load = 6"], []),
        (deciding.RebindsInTest, ["(count < 4 and (count := self.load + 2) > 4) is true"], []),
        (deciding.HasTwoReasons, BUSY, [-2]),
        (deciding.ReturnsAtFirstReason, BUSY, [3]),
    ],
)
def test_the_test_that_is_given_for_an_answer_decides_it(server, note, other_reasons):
    trace, lines, list_answers = refuse(server)
    assert lines == note
    confirm(trace)
    line = analyse_steps(trace).decisions[2][0].reasons[0].line
    assert decides(line, server.on_ask, list_answers, skipped=[line + offset for offset in other_reasons])


def test_the_oracle_rejects_a_test_that_decides_nothing():
    trace, _, list_answers = refuse(deciding.RefusesEarly)
    last = analyse_steps(trace).list_tests(2)[-1].reasons[0]
    assert last.summary == "self.load > 5 is false"
    assert not decides(last.line, deciding.RefusesEarly.on_ask, list_answers)


@pytest.mark.parametrize(
    ("server", "note"),
    [
        (deciding.Matches, ["sends Reply by match self.load", "self.load = 3, case = 2 | 3"]),
        (deciding.RefusesAnyway, []),
        (deciding.AnswersWithProperty, []),
    ],
)
def test_an_answer_that_no_if_decides_names_none(server, note):
    assert refuse(server)[1] == note


@pytest.mark.parametrize(
    ("server", "summary", "values"),
    [
        (deciding.RebindsInAssertion, "(count < 4 and (count := self.load + 2) < 5) is false", {}),
        (deciding.BindsInAssertion, "count < 5 is false", {"count": "5"}),
        (deciding.AssertsWithProperty, "self.ticket < 2 is false", {}),
    ],
)
def test_an_assertion_is_taken_apart_only_if_it_has_changed_nothing_that_it_reads(server, summary, values):
    trace = counterexample(shifting.Service.with_process(server))
    assert [(reason.summary, dict(reason.bindings)) for reason in trace.why] == [(summary, values)]
    confirm(trace)
