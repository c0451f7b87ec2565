"""`--report FORMAT[=FILE]`: parse report requests and write the reports."""

from __future__ import annotations

import os
import time
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

import click

from ...models.language import ModelError
from ..reporting.console import keep_verdict, print_stdout
from ..reporting.output import append, require_writable, write
from .command import current_command_line

if TYPE_CHECKING:
    from .. import Result
    from ..core.results.proof import Proof
    from ..reporting.formats import ReportCase

_MAX_SUMMARY_BYTES = 2**20
"""GitHub's limit on the total size of a step's summaries. It rejects all of them beyond that."""

_PRESENTATION_OPTIONS = frozenset(
    (
        *("style", "output", "trace", "reports", "curves", "quiet", "verbose", "progress"),
        *("allow_inconclusive", "strict", "accept", "color", "traceback"),
    )
)
"""Options that affect only presentation, and are omitted from reproduction commands."""

_STRICT_OPTIONS = frozenset(("strict", "accept"))
"""The options that a reproduction command needs after all, if the run has failed on its warnings."""


class ReportTarget(NamedTuple):
    """A requested report format and its file. The path is None for output to the GitHub runner."""

    form: str
    path: Path | None


def parse_report_targets(
    context: click.Context, option: click.Parameter, given: tuple[str, ...]
) -> tuple[ReportTarget, ...]:
    """Parse `FORMAT[=FILE]` values. Raises: `click.BadParameter` for an unknown format or an unwritable file."""
    try:
        targets = tuple(map(_parse_target, given))
        require_writable(*(target.path for target in targets))
    except ModelError as error:
        message = "; ".join(filter(None, (error.what, error.because, error.instead)))
        raise click.BadParameter(message, context, option) from error
    return targets


def _parse_target(text: str) -> ReportTarget:
    from ..loading.suggestions import did_you_mean
    from ..reporting.formats import REPORTS  # Deferred: most commands write no report.

    form, _, path = text.partition("=")
    if form not in REPORTS:
        advice = did_you_mean(form, list(REPORTS), f"choose one of {', '.join(REPORTS)}")
        raise ModelError("unknown-format", f"unknown report format {form!r}", instead=advice)
    if path not in ("", "-"):
        return ReportTarget(form, Path(path))
    if form != "github":
        raise ModelError("no-file", f"{form} needs a file", instead=f"write --report {form}=FILE")
    return ReportTarget(form, None)


def reject_annotations_in_json(reports: Sequence[ReportTarget], is_json: bool) -> None:
    """Raise `click.UsageError` if GitHub annotations would be mixed with JSON on standard output."""
    if is_json and any(report.path is None for report in reports):
        raise click.UsageError("--report github writes to standard output, so give the JSON a file: --output FILE")


def report_result(result: Result | Proof, reports: Sequence[ReportTarget], *, is_strict: bool = False) -> None:
    """Write the reports for one result. If it `is_strict`, a warning fails it there as in the exit status."""
    if not reports:
        return
    from ..reporting.formats import ReportCase

    case = ReportCase(result.model, reproduction_command(result), result, result.elapsed_seconds, is_strict=is_strict)
    if case.fails_on_warnings:
        case = replace(case, command=current_command_line(_PRESENTATION_OPTIONS - _STRICT_OPTIONS))
    write_reports([case], reports)


def report_error(model: str, failure: BaseException, reports: Sequence[ReportTarget]) -> None:
    """Write the reports for a run that failed with a model error."""
    from ..reporting.formats import ReportCase

    if reports and isinstance(failure, ModelError):
        seconds = time.monotonic() - (click.get_current_context().obj or time.monotonic())
        write_reports([ReportCase(model, current_command_line(_PRESENTATION_OPTIONS), failure, seconds)], reports)


def reproduction_command(result: Result | Proof) -> str:
    """Return the reproduction command, with automatic bounds replaced by those of the violation.

    If a limit has cost the trace, it is the command that gets it.
    """
    from ..core.results.proof import Proof  # deferred, so that --help starts fast

    if isinstance(result, Proof):
        return current_command_line(_PRESENTATION_OPTIONS)
    is_other = result.violation is not None and (result.coverage is not None or result.violation.found is None)
    if not (is_other and click.get_current_context().info_name in ("check", "watch")):
        return current_command_line(_PRESENTATION_OPTIONS)
    from ..reporting import coverage_text  # imports the engines, which `quorate list` does not need

    return coverage_text.command(result)


def write_reports(cases: Sequence[ReportCase], reports: Sequence[ReportTarget]) -> None:
    """Write the requested reports. A failure does not affect the others."""
    from ..reporting.formats import REPORTS, as_seen_from_root

    if reports:
        cases = [as_seen_from_root(case) for case in cases]
    for report in reports:
        with keep_verdict():
            text = REPORTS[report.form](cases)
            if report.path is None:
                _write_to_runner(cases, text)
            else:
                write(report.path, text)


def _write_to_runner(cases: Sequence[ReportCase], summary: str) -> None:
    """Print annotations for the GitHub runner, and append the summary to `GITHUB_STEP_SUMMARY`."""
    from ..reporting.formats import annotate

    annotations = annotate(cases)
    if annotations:
        print_stdout(annotations, commands=True)
    path = os.environ.get("GITHUB_STEP_SUMMARY")
    if path:
        append(Path(path), summary, _MAX_SUMMARY_BYTES)
