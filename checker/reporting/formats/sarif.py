"""SARIF 2.1.0 report, for GitHub code scanning and editors."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Sequence
from itertools import pairwise, starmap
from pathlib import PurePosixPath
from typing import Any
from urllib.parse import quote

from ....models.language import ModelError, Place
from ....models.language.diagnostics import Code, Diagnostic
from ....models.language.temporal import temporal_docstrings
from ....traces import Trace
from ....traces.display.changes import diff_states
from ....traces.display.encoded_values import format_encoded, format_encoded_step
from ....traces.display.model_values import printable
from ...core import Result, Verdict
from ...core.results.proof import Proof
from ...semantics.properties import properties
from .attribution import find_root, locate_protocol, locate_step
from .case import CaseOutcome, NotChecked, ReportCase
from .entries import ReportEntry, decided_entries, fingerprint, locate_warning
from .line_hash import hash_line
from .repository import locate_finding

SCHEMA = "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json"

_MAX_STEPS = 1_000
"""Code scanning displays this many steps. The middle of a longer trace is omitted."""


def sarif(cases: Sequence[ReportCase]) -> str:
    """Render one result per violation, error or open run, with its trace as a code flow, and one per warning.

    An invocation is successful if its analysis ran to the end, whatever it found. So a finished case that has not
    passed always has a result, and an unfinished one has notifications. A check that did not run has a result but no
    invocation: a server may refuse a file with an unsuccessful one, and with it the violation that ended the run.
    """
    results = [(case, decided_entries(case)) for case in cases]
    failures = [(case, entry) for case, entries in results for entry in _select_findings(case, entries)]
    rules = {_rule(entry): _describe_rule(entry) for _, entry in failures}
    warned = [(case, warning) for case in cases for warning in case.other_warnings]
    rules |= {f"warning/{warning.code}": _describe_code(warning.code) for _, warning in warned}
    run = {
        "tool": {"driver": {"name": "quorate", "rules": list(rules.values())}},
        "originalUriBaseIds": {"SRCROOT": {"description": {"text": "The root of the repository."}}},
        "invocations": [
            _invocation(case, entries) for case, entries in results if not isinstance(case.found, NotChecked)
        ],
        "results": [*starmap(_result, failures), *starmap(_warning_result, warned)],
    }
    return json.dumps({"$schema": SCHEMA, "version": "2.1.0", "runs": [run]}, indent=2) + "\n"


def _has_finished(case: ReportCase) -> bool:
    """Return whether an analysis ran to its end, and no error, limit or interrupt stopped it without a verdict."""
    if case.lenient_outcome in (CaseOutcome.PASSED, CaseOutcome.VIOLATED):
        return True
    match case.found:
        case Result() as result:
            is_complete = result.verdict is not Verdict.INCONCLUSIVE or result.exhaustive or bool(result.open_runs)
            return is_complete and not result.interrupted
        case Proof() as proof:
            return not proof.interrupted
    return not isinstance(case.found, ModelError)


def _select_findings(case: ReportCase, entries: Sequence[ReportEntry]) -> list[ReportEntry]:
    failed = [entry for entry in entries if entry.failed]
    if failed or case.outcome is CaseOutcome.PASSED or not _has_finished(case):
        return failed
    return [entry for entry in entries if entry.outcome is not CaseOutcome.PASSED] or list(entries[:1])


def _message(text: str) -> dict[str, str]:
    """Return literal text as a message: SARIF reads `{0}` as a placeholder and `[text](target)` as a link."""
    if "](" in text:
        text = re.sub(r"[][\\]", r"\\\g<0>", text)
    return {"text": text.replace("{", "{{").replace("}", "}}")}


def _rule(entry: ReportEntry) -> str:
    if entry.outcome is CaseOutcome.NOT_CHECKED:
        return "not-checked"
    return f"{'mistake' if entry.outcome is CaseOutcome.ERROR else 'property'}/{entry.name}"


def _describe_rule(entry: ReportEntry) -> dict[str, Any]:
    """Describe a rule with the property's docstring, which code scanning displays with each result."""
    docstrings = {p.name: p.documentation for p in properties(entry.trace.system.shape)} if entry.trace else {}
    if entry.trace:
        docstrings |= temporal_docstrings(type(entry.trace.system.protocol))
    title = entry.label if entry.outcome is CaseOutcome.NOT_CHECKED else entry.name
    meaning = _message(docstrings.get(entry.name) or title)
    described = {"shortDescription": _message(title), "fullDescription": meaning, "help": meaning}
    return {"id": _rule(entry), "name": entry.name, **described}


def _describe_code(code: Code) -> dict[str, Any]:
    meaning = _message(f"The warning {code} of quorate. Its cause and remedy are in docs/warnings.md.")
    described = {"shortDescription": _message(code), "fullDescription": meaning, "help": meaning}
    return {"id": f"warning/{code}", "name": code.value, **described}


def _warning_result(case: ReportCase, warning: Diagnostic) -> dict[str, Any]:
    place = _locate(case, locate_warning(warning))
    return {
        "ruleId": f"warning/{warning.code}",
        "level": "warning",
        "message": _message(printable(warning.named)),
        "locations": [{"physicalLocation": _physical(place)}],
        "partialFingerprints": {"warning/v1": printable(f"{case.name} {warning.name}"), **_fingerprint_line(place)},
        **({"suppressions": [{"kind": "external"}]} if warning.is_accepted else {}),
    }


def _invocation(case: ReportCase, entries: Sequence[ReportEntry]) -> dict[str, Any]:
    inconclusive = [entry for entry in entries if entry.outcome is CaseOutcome.INCONCLUSIVE]
    return {
        "commandLine": case.command,
        "executionSuccessful": _has_finished(case),
        "toolExecutionNotifications": [
            {"level": "warning", "message": _message(entry.message)} for entry in inconclusive
        ],
    }


def _result(case: ReportCase, entry: ReportEntry) -> dict[str, Any]:
    place = _locate(case, entry.place)
    steps = list(_steps(case, entry.trace, place)) if entry.trace else []
    because = f"because {entry.explanation}\n" if entry.explanation else ""
    return {
        "ruleId": _rule(entry),
        "level": "note" if case.is_left_out else "error",
        "message": _message(f"{entry.message}\n{because}{case.next_step}"),
        "locations": [{"physicalLocation": _physical(place)}],
        "partialFingerprints": {"counterexample/v1": fingerprint(case, entry), **_fingerprint_line(place)},
        **({"codeFlows": [{"threadFlows": [{"locations": steps}]}]} if steps else {}),
    }


def _locate(case: ReportCase, place: Place | None) -> Place:
    # Code scanning rejects a result without a location.
    return locate_finding(place, case.place) or Place(case.name, 1)


def _fingerprint_line(place: Place) -> dict[str, str]:
    """Return the only fingerprint that code scanning reads."""
    value = hash_line(find_root() / place.file, place.line)
    return {"primaryLocationLineHash": value} if value else {}


def _steps(case: ReportCase, trace: Trace, default: Place) -> Iterator[dict[str, Any]]:
    """Yield each step with its location and the fields that it changed."""
    # Code scanning also rejects a step without a location, so one that runs no method gets that of the protocol.
    default = _locate(case, locate_protocol(trace.system) or default)
    places = {key: _locate(case, place or default) for key, place in _places(trace).items()}
    steps = trace.steps
    for before, step in pairwise([{"state": None}, *steps]):
        number = step["number"]
        if _MAX_STEPS // 2 <= number < len(steps) - _MAX_STEPS // 2:
            continue
        where = {"physicalLocation": _physical(places[step["action"], step["process"]])}
        state = {
            change.path: _message(format_encoded(change.new)) for change in diff_states(before["state"], step["state"])
        }
        yield {
            "executionOrder": number,
            "importance": "essential" if number == len(steps) - 1 else "important",
            "location": {**where, "message": _message(f"{number}: {format_encoded_step(step)}")},
            **({"state": state} if state else {}),
        }


def _places(trace: Trace) -> dict[tuple[str, str | None], Place | None]:
    """Locate each distinct step once, because long traces repeat a few steps."""
    steps = {(m.step.name, m.step.process and repr(m.step.process)): m.step for m in trace.moments}
    return {key: locate_step(trace.system, step) for key, step in steps.items()}


def _physical(place: Place) -> dict[str, Any]:
    path = PurePosixPath(place.file)
    # An unescaped colon in the first path segment would be parsed as a URI scheme.
    uri = quote(place.file, errors="replace")
    artifact = {"uri": f"file://{uri}"} if path.is_absolute() else {"uri": uri, "uriBaseId": "SRCROOT"}
    return {"artifactLocation": artifact, "region": {"startLine": place.line}}
