"""GitHub Actions annotations and job summaries."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence

from ....models.language import ModelError, Place
from ....traces.display.model_values import printable
from ...core import Result
from ...core.results.proof import Proof
from ..proof_text import reason
from .case import CaseOutcome, ReportCase
from .entries import ReportEntry, locate_warning, report_entries
from .markdown import render_markdown
from .repository import locate_finding
from .truncation import truncate

MAX_SUMMARY_CHARS = 250_000
"""GitHub rejects a step summary above 1 MiB of UTF-8."""

_MAX_ANNOTATIONS = 10
"""GitHub displays this many errors per step, and as many warnings."""


def github(cases: Sequence[ReportCase]) -> str:
    """Render the job summary: the Markdown report with a higher size limit."""
    return render_markdown(cases, MAX_SUMMARY_CHARS)


def annotate(cases: Sequence[ReportCase]) -> str:
    """Return workflow commands: an error for each failure, and a warning for each undecided case and each warning.

    An accepted warning is a notice, and so is a check that the user left out.
    """
    failures = [(case, entry) for case in cases for entry in report_entries(case) if entry.failed]
    errors = [_command("error", case, entry.place, _failure(case, entry)) for case, entry in failures]
    warnings, notices = [], []
    for case in cases:
        if case.is_left_out:
            notices.append(_command("notice", case, None, [str(case.found)]))
        elif case.outcome is CaseOutcome.NOT_CHECKED:
            warnings.append(_command("warning", case, None, [str(case.found)]))
        elif case.outcome is CaseOutcome.INCONCLUSIVE:
            warnings.append(_command("warning", case, None, _inconclusive(case)))
    for case in cases:
        for warning in case.other_warnings:
            if warning.is_accepted:
                notices.append(
                    _command("notice", case, locate_warning(warning), [f"[{warning.name}] accepted: {warning}"])
                )
            else:
                warnings.append(_command("warning", case, locate_warning(warning), [f"[{warning.name}] {warning}"]))
    return "\n".join([*_limit(errors, "error"), *_limit(warnings, "warning"), *_limit(notices, "notice")])


def _limit(commands: Sequence[str], level: str) -> Iterator[str]:
    """Yield as many annotations as GitHub displays, using the last to count any omitted ones."""
    if len(commands) <= _MAX_ANNOTATIONS:
        yield from commands
    else:
        yield from commands[: _MAX_ANNOTATIONS - 1]
        yield f"::{level} title=quorate::{len(commands) - _MAX_ANNOTATIONS + 1} more in the job summary"


def _failure(case: ReportCase, entry: ReportEntry) -> Iterator[str]:
    yield entry.message
    if isinstance(case.found, ModelError):
        advice = {"because": case.found.because, "instead": case.found.instead}
        yield from (f"{word} {text}" for word, text in advice.items() if text)
    elif entry.trace:
        yield f"last step: {entry.describe_steps()[-1]}"
        yield from (f"because {entry.explanation or cause.summary}" for cause in entry.trace.why[:1])


def _inconclusive(case: ReportCase) -> Iterator[str]:
    if isinstance(case.found, Proof):
        yield f"not proved: {reason(case.found)}"
    else:
        yield f"inconclusive: {case.found.reason if isinstance(case.found, Result) else case.found}"


def _command(level: str, case: ReportCase, place: Place | None, lines: Iterable[str]) -> str:
    """Format a workflow command, which must fit on one line."""
    place = locate_finding(place, case.place)
    where = {"file": place.file, "line": str(place.line)} if place else {}
    properties = ",".join(f"{key}={_escape_property(value)}" for key, value in {**where, "title": case.name}.items())
    shown = [*(truncate(printable(line)) for line in lines), printable(str(case.next_step))]  # a command stays whole
    return f"::{level} {properties}::{'%0A'.join(line.replace('%', '%25') for line in shown)}"


def _escape_property(text: str) -> str:
    """Escape a command property, in which commas and colons are delimiters."""
    return re.sub("[%:,]", lambda found: f"%{ord(found[0]):02X}", printable(text))
