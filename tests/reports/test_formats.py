"""Validity and content of every report format."""

from __future__ import annotations

import json
import re
from dataclasses import replace
from importlib import import_module
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

import pytest
from jsonschema import Draft202012Validator
from markdown_it import MarkdownIt

from quorate.checker import Verdict, check
from quorate.checker.core.results.proof import Proof
from quorate.checker.reporting.formats import REPORTS, CaseOutcome, NextStep, NotChecked, ReportCase, annotate
from quorate.checker.reporting.formats.line_hash import hash_line
from quorate.checker.reporting.formats.markdown import MAX_COMMENT_CHARS, render_markdown
from quorate.checker.reporting.formats.truncation import elide_middle
from quorate.checker.reporting.result_json import as_data
from quorate.models.language import ModelError, Place
from quorate.models.language.diagnostics import Code, Diagnostic

from ..support.seats import Seats
from ..traces.toys import Ticks, walk
from .cases import (
    MODEL_ERROR,
    all_cases,
    case,
    holds,
    hostile,
    inconclusive,
    mutant,
    replayed,
    result_with_trace,
    violated,
)

SARIF = Draft202012Validator(json.loads((Path(__file__).parent / "sarif-profile.json").read_text()))

CASE_SETS = [all_cases, hostile]


FAILURE_ELEMENT = ({"type", "message"}, set[str](), set[str]())
JUNIT = {
    "testsuites": ({"name", "time", "tests", "failures", "errors"}, set[str](), {"testsuite"}),
    "testsuite": (
        {"name", "tests", "failures", "errors", "group", "time", "skipped", "timestamp", "hostname", "id", "package"},
        {"name", "tests", "failures", "errors"},
        {"properties", "testcase", "system-out", "system-err"},
    ),
    "properties": (set[str](), set[str](), {"property"}),
    "property": ({"name", "value"}, {"name", "value"}, set[str]()),
    "testcase": ({"name", "time", "classname", "group"}, {"name"}, {"error", "failure", "system-out", "system-err"}),
    "failure": FAILURE_ELEMENT,
    "error": FAILURE_ELEMENT,
}
"""The allowed attributes, required attributes and allowed children of each element.

They follow junit-10.xsd of Jenkins' xUnit plugin, except that we must never emit a `skipped` element.
"""


def parse_junit(cases: list[ReportCase]) -> ElementTree.Element:
    return ElementTree.fromstring(REPORTS["junit"](cases).encode())


@pytest.mark.parametrize("cases", CASE_SETS)
def test_junit_conforms_to_its_schema(cases: Any) -> None:
    for element in parse_junit(cases()).iter():
        allowed, required, children = JUNIT[element.tag]
        assert required <= set(element.attrib) <= allowed
        assert {child.tag for child in element} <= children
        assert re.fullmatch(r"\d+\.\d{3}", element.get("time", "0.000"))


def test_junit_has_a_suite_for_each_case_and_a_test_for_each_property() -> None:
    root = parse_junit(all_cases())
    assert [suite.get("name") for suite in root] == [each.name for each in all_cases()]
    assert [test.get("name") for test in parse_junit([case(holds())]).iter("testcase")] == list(holds().properties)
    counted = {name: root.get(name) for name in ("tests", "failures", "errors")}
    assert counted == {
        "tests": str(len(list(root.iter("testcase")))),
        "failures": str(len(list(root.iter("failure")))),
        "errors": str(len(list(root.iter("error")))),
    }


def test_junit_reports_inconclusive_as_an_error() -> None:
    errors = list(parse_junit([case(inconclusive())]).iter("error"))
    assert [error.get("type") for error in errors] == ["inconclusive"] * len(inconclusive().properties)


def test_junit_omits_properties_undecided_after_a_violation() -> None:
    assert len(violated().properties) > 1
    assert [test[0].tag for test in parse_junit([case(violated())]).iter("testcase")] == ["failure"]


@pytest.mark.parametrize("cases", CASE_SETS)
def test_sarif_is_valid(cases: Any) -> None:
    data = json.loads(REPORTS["sarif"](cases()))
    SARIF.validate(data)
    run = data["runs"][0]
    assert {result["ruleId"] for result in run["results"]} == {rule["id"] for rule in run["tool"]["driver"]["rules"]}


def test_sarif_has_steps_and_state_changes() -> None:
    result = json.loads(REPORTS["sarif"]([case(violated())]))["runs"][0]["results"][0]
    steps = result["codeFlows"][0]["threadFlows"][0]["locations"]
    assert [step["executionOrder"] for step in steps] == list(range(violated().violations[0].length + 1))
    assert steps[-1]["state"]
    assert all(step["location"]["physicalLocation"]["region"]["startLine"] > 1 for step in steps)


def test_sarif_omits_the_middle_of_a_long_trace(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(import_module("quorate.checker.reporting.formats.sarif"), "_MAX_STEPS", 4)
    data = json.loads(REPORTS["sarif"]([case(violated())]))
    SARIF.validate(data)
    steps = data["runs"][0]["results"][0]["codeFlows"][0]["threadFlows"][0]["locations"]
    assert [step["executionOrder"] for step in steps] == [0, 1, 5, 6]


def test_sarif_reports_inconclusive_as_unsuccessful() -> None:
    run = json.loads(REPORTS["sarif"]([case(inconclusive())]))["runs"][0]
    assert run["results"] == []
    assert run["invocations"][0]["executionSuccessful"] is False
    assert len(run["invocations"][0]["toolExecutionNotifications"]) == len(inconclusive().properties)


@pytest.mark.parametrize("cases", CASE_SETS)
def test_gitlab_has_an_issue_per_violation_and_error(cases: Any) -> None:
    issues = json.loads(REPORTS["gitlab"](cases()))
    assert len(issues) == sum(each.outcome in (CaseOutcome.VIOLATED, CaseOutcome.ERROR) for each in cases())
    assert len({issue["fingerprint"] for issue in issues}) == len(issues)
    for issue in issues:
        assert set(issue) == {"description", "check_name", "fingerprint", "severity", "location"}
        assert issue["severity"] in ("info", "minor", "major", "critical", "blocker")
        assert issue["location"]["path"]
        assert issue["location"]["lines"]["begin"] >= 1


@pytest.mark.parametrize("cases", CASE_SETS)
def test_jsonl_has_one_line_per_case(cases: Any) -> None:
    lines = [json.loads(line) for line in REPORTS["jsonl"](cases()).splitlines()]
    assert [line["outcome"] for line in lines] == [each.outcome.value for each in cases()]
    assert [line["name"] for line in lines] == [each.name for each in cases()]


def test_jsonl_describes_each_step() -> None:
    [line] = map(json.loads, REPORTS["jsonl"]([case(violated())]).splitlines())
    [entry] = [each for each in line["properties"] if each["outcome"] == "violated"]
    assert entry["steps"][0] == "initial state"
    assert len(entry["steps"]) == entry["length"] + 1 == 7


@pytest.mark.parametrize("cases", CASE_SETS)
def test_annotations_escape_names(cases: Any) -> None:
    lines = annotate(cases()).split("\n")
    wrong = [each for each in cases() if each.outcome is not CaseOutcome.PASSED]
    assert len(lines) == len(wrong) + sum(len(each.warnings) for each in cases())
    for line in lines:
        found = re.fullmatch(r"::(error|warning) ((?:\w+=[^,:]*,?)+)::(.+)", line)
        assert found
        assert line.isprintable()
        assert set(re.findall("%..", found[0])) <= {"%25", "%0A", "%2C", "%3A"}


def test_annotation_has_location_message_and_command() -> None:
    assert annotate([case(MODEL_ERROR)]) == (
        "::error file=models/two.py,line=7,title=protocols/two.py::importing it raised OSError%0A"
        "instead mend it%0Ato reproduce: quorate check protocols/two.py"
    )


def test_last_annotation_counts_the_omitted_ones() -> None:
    lines = annotate([case(MODEL_ERROR)] * 12).split("\n")
    assert len(lines) == 10
    assert lines[-1].startswith("::error title=quorate::3 more")


def test_markdown_has_verdicts_diagram_changes_and_command() -> None:
    text = REPORTS["markdown"](all_cases())
    assert text.startswith("### quorate: 2 violated, 1 error, 1 inconclusive, 2 passed\n")
    assert text.count("```mermaid\nsequenceDiagram\n") == 2
    assert "decision  OPEN -> COMMITTED" in text
    assert "```sh\nquorate check protocols/two.py\n```" in text
    assert REPORTS["github"](all_cases()) == text


@pytest.mark.parametrize("cases", CASE_SETS)
def test_markdown_escapes_names(cases: Any) -> None:
    tokens = MarkdownIt("commonmark").enable("table").parse(REPORTS["markdown"](cases()))
    kinds = {token.type for token in tokens}
    assert not kinds & {"hr", "blockquote_open", "code_block"}
    headings = [tokens[i + 1] for i, token in enumerate(tokens) if token.type == "heading_open"]
    assert len(headings) == 1 + sum(each.outcome in (CaseOutcome.VIOLATED, CaseOutcome.ERROR) for each in cases())
    rows = [i for i, token in enumerate(tokens) if token.type == "tr_open"]
    assert len(rows) == 1 + len(cases())
    table = [line for line in REPORTS["markdown"](cases()).splitlines() if line.startswith("| ")]
    assert [line.count("|") for line in table] == [6] * len(rows)
    inline = [child for token in tokens for child in token.children or ()]
    markup = {child.content for child in inline if child.type == "html_inline"}
    assert markup <= {"<br>", "<code>", "</code>"}
    assert all(line.count("<code>") == line.count("</code>") for line in table)
    assert not {child.type for child in inline} & {"link_open", "image", "em_open"}
    assert {token.content.strip() for token in tokens if token.type == "html_block"} <= {
        "<details><summary>Full trace</summary>",
        "</details>",
    }


@pytest.mark.parametrize("number", [1, 40])
def test_markdown_fits_the_comment_limit(number: int) -> None:
    trace = walk(Ticks(ticks=9), 1, 60)
    long = replace(trace, moments=trace.moments * 4, kind="invariant", violated="x" * 5000)
    text = render_markdown([*[case(result_with_trace(long))] * number, *hostile() * number], MAX_COMMENT_CHARS)
    assert MAX_COMMENT_CHARS / 3 < len(text) <= MAX_COMMENT_CHARS
    assert "lines omitted" in text
    assert ("more omitted" in text) == (number > 1)


def test_elision_keeps_both_ends() -> None:
    lines = [f"line {number}" for number in range(100)]
    assert elide_middle(lines, 10_000) == lines
    short = elide_middle(lines, 200)
    assert (short[0], short[-1]) == ("line 0", "line 99")
    assert f"… {100 - len(short) + 1} lines omitted …" in short
    assert sum(len(line) + 1 for line in short) <= 200


def test_expected_violation_passes_in_every_format() -> None:
    known = case(violated(), known=violated().violations[0].name)
    assert known.outcome is CaseOutcome.PASSED
    assert annotate([known]) == ""
    assert not list(parse_junit([known]).iter("failure")) + list(parse_junit([known]).iter("error"))
    assert "as expected" in REPORTS["jsonl"]([known])


def test_additional_unexpected_violation_fails() -> None:
    first = violated().violations[0]
    both = replace(violated(), violations=(first, replace(first, name="other")))
    assert case(both, known=first.name).outcome is CaseOutcome.VIOLATED
    assert annotate([case(both, known=first.name)]).count("::error ") == 1


@pytest.mark.parametrize("known", ["later", "deadlock"])
def test_unexpected_violation_fails_when_the_search_stops_before_the_expected_one(known: str) -> None:
    stopped = case(replace(violated(), properties={**violated().properties, "later": Verdict.INCONCLUSIVE}), known)
    assert stopped.outcome is CaseOutcome.VIOLATED
    assert [len(list(parse_junit([stopped]).iter(tag))) for tag in ("failure", "error")] == [1, 0]


def test_interrupted_check_passes_in_no_format() -> None:
    stopped = case(replace(holds(), interrupted=True))
    assert stopped.outcome is CaseOutcome.INCONCLUSIVE
    assert len(list(parse_junit([stopped]).iter("error"))) == len(holds().properties)
    assert "passed" not in REPORTS["jsonl"]([stopped])


def test_missing_expected_violation_is_an_error() -> None:
    gone = case(holds(), known=next(iter(holds().properties)))
    assert "expected" in annotate([gone])
    assert "was not checked" in annotate([case(holds(), known="no_such_thing")])


def test_replayed_trace_reports_its_outcome() -> None:
    back = replayed(mutant("two-phase-commit-by-majority"))
    assert re.search(r"reproduced: commits_are_unanimous.* 6 ", annotate([back]))
    assert parse_junit([back])[0][1].get("name") == "commits_are_unanimous"


def test_every_format_shows_the_explanation() -> None:
    result = check(Seats(), properties=["by_helper"], engine="reference", exactly=True)
    for name, render in {**REPORTS, "annotations": annotate}.items():
        assert "seat 1 is taken" in render([case(result)]), name
    assert as_data(result)["violation"]["explanation"] == "seat 1 is taken"


@pytest.mark.parametrize("form", ["html", "markdown"])
def test_properties_that_a_violation_cut_short_are_not_called_inconclusive(form):
    assert "cut short by the violation: " in REPORTS[form]([case(violated())])
    assert "inconclusive: " not in REPORTS[form]([case(violated())])
    assert "cut short" not in REPORTS[form]([case(inconclusive())])


@pytest.mark.parametrize("form", ["html", "markdown", "junit", "jsonl"])
def test_an_inconclusive_case_has_its_next_step(form):
    longer = replace(case(inconclusive()), remedy=NextStep("to search for longer", "quorate check two.py --time 60"))
    assert "quorate check two.py --time 60" in REPORTS[form]([longer])


def test_an_annotation_never_shortens_its_command():
    command = "quorate check " + "deep/" * 200 + "two.py"
    assert annotate([replace(case(MODEL_ERROR), command=command)]).endswith(command)


def test_sarif_has_the_line_hash_of_code_scanning(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("two.py").write_text("import one\n\nclass Two:\n    pass\n")
    (result,) = json.loads(REPORTS["sarif"]([case(ModelError("failed", "no", place=Place("two.py", 3)))]))["runs"][0][
        "results"
    ]
    assert result["partialFingerprints"]["primaryLocationLineHash"] == "526b45bb419c2f68:1"


def test_the_line_hash_ignores_layout_and_counts_repeats(tmp_path):
    file, line = tmp_path / "two.py", "x = '\N{CROWN}' + 'a long enough line'"
    file.write_bytes(f"{line}\n".encode() * 9)
    hashes = [hash_line(file, number) for number in range(1, 12)]
    assert (hashes[0], hashes[1], hashes[-1]) == ("5cc069ae373795f4:1", "5cc069ae373795f4:2", None)
    file.write_bytes(f"\t {line}\r\n".encode() * 9)
    assert [hash_line(file, number) for number in range(1, 12)] == hashes


@pytest.mark.parametrize("is_intended", [False, True])
def test_a_check_that_did_not_run_is_in_every_format_and_is_no_pass(is_intended):
    cases = [ReportCase("second", "quorate check two.py", NotChecked("not checked: why", is_intended), 0.0)]
    for name, render in {**REPORTS, "annotations": annotate}.items():
        assert [part for part in ("second", "not checked: why") if part not in render(cases)] == [], name
    [[_, test]] = parse_junit(cases)
    assert [child.tag for child in test] == ["skipped" if is_intended else "error"]
    [run] = json.loads(REPORTS["sarif"](cases))["runs"]
    assert (run["invocations"], run["results"][0]["level"]) == ([], "note" if is_intended else "error")
    assert json.loads(REPORTS["jsonl"](cases))["outcome"] == "not checked"
    assert REPORTS["markdown"](cases).startswith("### quorate: 1 not checked")


UNPROVED = replace(Proof.stopped("two.py", {}, ("is_safe",)), interrupted=False)


@pytest.mark.parametrize(
    ("make", "is_successful", "errors"),
    [
        (lambda: replace(case(replace(holds(), warnings=(Diagnostic("odd", Code.DOUBT),))), is_strict=True), True, 1),
        (lambda: case(holds(), known="no_such_thing"), True, 1),
        (lambda: case(UNPROVED), True, 1),
        (lambda: case(replace(UNPROVED, interrupted=True)), False, 0),
        (lambda: case(replace(holds(), interrupted=True)), False, 0),
        (lambda: case(ModelError("failed", "no")), False, 1),
    ],
    ids=["strict", "missing violation", "not proved", "stopped proof", "stopped check", "model error"],
)
def test_a_sarif_invocation_is_successful_if_it_ran_to_its_end(make, is_successful, errors):
    [run] = json.loads(REPORTS["sarif"]([make()]))["runs"]
    levels = [result["level"] for result in run["results"]]
    assert (run["invocations"][0]["executionSuccessful"], levels.count("error")) == (is_successful, errors)
