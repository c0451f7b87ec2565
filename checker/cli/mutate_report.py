"""Render a mutation analysis as text and as JSON."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from typing import Any

from ...traces.display.model_values import format_source_path, pluralise
from ..core.results.search_result import Verdict
from ..reporting import text
from ..reporting.result_json import as_data
from ..reporting.verdicts import format_label
from ..runtime.exit_status import ExitStatus
from ..workflows.mutation.edits import Edit
from ..workflows.mutation.result import EditResult, Fate, Mutation

SCHEMA = "quorate.mutation/1"
"""The name and version of the format."""

SHOWN = 12
"""The edits that add behaviour which fit on a screen beside the rest of the report."""

_LESS_PROGRESS = "less progress that nothing notices"

_HEADINGS = {
    Fate.ADDS_BEHAVIOUR: "new behaviour that no property catches: add a property, or remove the line if it is needless",
    Fate.NEEDS_FAULT: "can matter only after a crash, which the check lacks: add Crash, or raise its budget",
    Fate.STOPS_PROGRESS: f"{_LESS_PROGRESS}: add a @recovery_goal",
    Fate.CHANGES_NOTHING: "no change in the steps that were compared",
    Fate.UNDECIDED: "undecided: the check was inconclusive, or the edited model raised an error",
    Fate.UNCHECKED: "not checked before the run stopped",
    Fate.HARMLESS: "marked as harmless",
    Fate.CAUGHT: "caught",
}


def report(result: Mutation, *, is_verbose: bool) -> str:
    """Return the report. Unless it `is_verbose`, it lists only the first edits that add behaviour."""
    if result.check is not None and result.check.verdict is not Verdict.HOLDS:
        advice = "the model must hold before its edits can be checked; run quorate check to see more"
        return f"{text.summary(result.check)}\n{advice}"
    lines = []
    for fate, heading in _HEADINGS.items():
        edits = result.with_fate(fate)
        if not edits or (fate is Fate.CAUGHT and not is_verbose):
            continue
        if fate is Fate.STOPS_PROGRESS and result.check is not None and result.check.unchecked_goals:
            heading = f"{_LESS_PROGRESS}: add --recovery to check {', '.join(result.check.unchecked_goals)}"
        lines.append(f"{pluralise(len(edits), 'edit'):>9}  {heading}")
        if is_verbose:
            lines += _list_edits(edits, has_details=True)
        elif fate is Fate.ADDS_BEHAVIOUR:
            lines += _list_edits(edits[:SHOWN], has_details=False)
            if len(edits) > SHOWN:
                lines.append(f"  and {len(edits) - SHOWN} more")
    if result.skipped:
        lines.append(f"{pluralise(len(result.skipped), 'edit'):>9}  skipped: the edited model does not compile")
    if is_verbose:
        for edit in result.skipped:
            lines.append(f"  {format_source_path(edit.place.file)}:{edit.place.line}  {edit.description}")
    if result.idle_properties and result.edits:
        label = "caught nothing so far" if result.with_fate(Fate.UNCHECKED) else "caught nothing"
        lines.append(f"{label}: {', '.join(result.idle_properties)}")
    if result.check is None:
        lines.append("the check of the unedited model did not finish, so an edit may be caught only because that fails")
    if lines and not is_verbose:
        lines.append("add -v to list every edit, with a run for each new behaviour")
    return "\n".join([*lines, summary(result)])


def _list_edits(edits: Sequence[EditResult], *, has_details: bool) -> Iterator[str]:
    width = max(len(edit.location) for edit in edits)
    for edit in edits:
        yield f"  {edit.location:{width}}  {edit.edit.description}"
        if has_details:
            if detail := ", ".join(edit.caught_by) or edit.reason:
                yield f"      {detail}"
            yield from (f"    {number:3}  {step}" for number, step in enumerate(edit.run, 1))


def summary(result: Mutation) -> str:
    """Return the last line of the report."""
    if result.interrupted:
        label = format_label("interrupted", ExitStatus.INTERRUPTED)
    elif result:
        label = format_label("all caught", ExitStatus.HOLDS)
    else:
        label = format_label("survivors" if result.survivors else "undecided", ExitStatus.INCONCLUSIVE)
    return f"{label}  {result.model}: {result.summary}, in {result.elapsed_seconds:.1f} s"


def as_json(result: Mutation) -> str:
    """Return the analysis as a JSON document."""
    data = {
        "schema": SCHEMA,
        "model": result.model,
        "check": None if result.check is None else as_data(result.check),
        "edits": [_edit(edit) for edit in result.with_fate(*Fate)],
        "skipped": [_describe(edit) for edit in result.skipped],
        "survivors": len(result.survivors),
        "idle_properties": result.idle_properties,
        "interrupted": result.interrupted,
        "elapsed_seconds": round(result.elapsed_seconds, 3),
    }
    return json.dumps(data, indent=2)


def _describe(edit: Edit) -> dict[str, Any]:
    return {
        "file": format_source_path(edit.place.file),
        "line": edit.place.line,
        "kind": edit.kind.value,
        "edit": edit.description,
    }


def _edit(found: EditResult) -> dict[str, Any]:
    return {
        **_describe(found.edit),
        "fate": found.fate.value,
        "caught_by": list(found.caught_by),
        "reason": found.reason or None,
        "run": list(found.run),
    }
