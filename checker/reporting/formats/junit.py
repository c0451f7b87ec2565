"""JUnit XML, which every CI server reads."""

from __future__ import annotations

from collections.abc import Sequence
from xml.etree import ElementTree

from ....models.language import ModelError
from ....traces import EXPORTERS
from ....traces.display.model_values import printable
from ...core import Result
from ...core.results.proof import Proof
from .case import CaseOutcome, ReportCase
from .entries import ReportEntry, decided_entries
from .truncation import elide_middle, truncate

_MAX_TRACE_CHARS = 100_000
"""Size limit per counterexample. CI servers reject files of many megabytes."""


def junit(cases: Sequence[ReportCase]) -> str:
    """Render one test suite per case and one test per property.

    Violations are failures. Inconclusive results and the checks that a run did not reach are errors, because a skipped
    test would pass. Only a check that the user left out is skipped. Properties left inconclusive by a violation are
    omitted so that they do not bury it.
    """
    root = ElementTree.Element("testsuites", name="quorate")
    for case in cases:
        root.append(_suite(case))
    totals = {name: str(sum(int(suite.get(name, 0)) for suite in root)) for name in ("tests", "failures", "errors")}
    root.attrib |= totals | {"time": _time(sum(case.seconds for case in cases))}
    ElementTree.indent(root)
    return '<?xml version="1.0" encoding="UTF-8"?>\n' + ElementTree.tostring(root, encoding="unicode") + "\n"


def _suite(case: ReportCase) -> ElementTree.Element:
    entries = decided_entries(case)
    tags = [_choose_tag(case, entry) for entry in entries]
    counts = {
        "tests": len(entries),
        "failures": tags.count("failure"),
        "errors": tags.count("error"),
        "skipped": tags.count("skipped"),
    }
    name = printable(case.name)
    suite = ElementTree.Element("testsuite", {"name": name, "time": _time(case.seconds)})
    suite.attrib |= {key: str(count) for key, count in counts.items()}
    properties = ElementTree.SubElement(suite, "properties")
    for key, value in _suite_properties(case).items():
        ElementTree.SubElement(properties, "property", name=printable(key), value=printable(str(value)))
    for entry, tag in zip(entries, tags, strict=True):
        # CI servers treat the text before the last dot as a package name.
        test = ElementTree.SubElement(suite, "testcase", name=entry.name, classname=name.replace(".", "_"))
        if tag == "skipped":
            ElementTree.SubElement(test, tag, message=entry.message)
        elif tag:
            element = ElementTree.SubElement(test, tag, type=entry.outcome.value, message=entry.message)
            element.text = "\n".join(elide_middle(_details(case, entry), _MAX_TRACE_CHARS))
    return suite


def _choose_tag(case: ReportCase, entry: ReportEntry) -> str | None:
    if entry.outcome is CaseOutcome.PASSED:
        return None
    if entry.outcome is CaseOutcome.VIOLATED:
        return "failure"
    return "skipped" if case.is_left_out else "error"


def _suite_properties(case: ReportCase) -> dict[str, object]:
    entry: dict[str, object] = {"command": case.command}
    if isinstance(case.found, Result):
        entry |= {"covered": case.found.covered, "distinct states": case.found.distinct_states}
        entry |= {f"parameter {name}": value for name, value in case.found.parameters.items()}
    if isinstance(case.found, Proof):
        entry |= {"bounds": case.bounds, "unbounded": " ".join((*case.found.unbounded, *case.found.any))}
    return entry


def _details(case: ReportCase, entry: ReportEntry) -> list[str]:
    """Return the location, error, trace and next step."""
    lines = [f"{entry.place.file}:{entry.place.line}"] if entry.place else []
    if isinstance(case.found, ModelError):
        lines += str(case.found).splitlines()
    lines += EXPORTERS["text"](entry.trace).splitlines() if entry.trace else [entry.message]
    return [*(truncate(printable(line)) for line in lines), printable(str(case.next_step))]


def _time(seconds: float) -> str:
    return f"{seconds:.3f}"
