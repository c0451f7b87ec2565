"""Failure messages and warnings for tests."""

from __future__ import annotations

import warnings
from collections.abc import Iterator
from pathlib import Path

import click

from ..checker import Result
from ..checker.loading.model_errors import relativize_error
from ..checker.reporting.cases import format_counterexamples, summarise_case
from ..checker.reporting.console import escape_commands
from ..checker.reporting.formats import CaseOutcome, ReportCase
from ..checker.reporting.trace_files import save_counterexamples
from ..models.language import ModelError
from ..models.language.diagnostics import list_unaccepted
from ..traces import Replayed


def report_warnings(case: ReportCase, file: str, line: int) -> None:
    """Issue a check's warnings at the given source location, so that pytest lists them in its summary."""
    for text in (warning.named for warning in list_unaccepted(case.warnings)):
        show_warning(f"{case.name}: {text}", file, line)


def show_warning(text: str, file: str, line: int) -> None:
    """Add a warning to pytest's summary."""
    try:
        warnings.warn_explicit(escape_commands(f"quorate: {text}"), UserWarning, file, line)
    except UserWarning as warning:  # `-W error` must not change the verdict
        warnings.showwarning(warning, UserWarning, file, line)


def report_failure(case: ReportCase, folder: Path | None) -> str:
    """Return the message for a failed case, and save new counterexamples in `folder`."""
    return escape_commands(click.unstyle("\n\n".join(_blocks(case, folder))))


def _blocks(case: ReportCase, folder: Path | None) -> Iterator[str]:
    yield str(relativize_error(case.found)) if isinstance(case.found, ModelError) else summarise_case(case)
    if case.fails_on_warnings:
        yield from (f"{warning.label}: {warning.named}" for warning in case.warnings)
        return
    if isinstance(case.found, Replayed):
        yield from case.found.remarks
    if case.outcome is CaseOutcome.INCONCLUSIVE:
        yield "an inconclusive check counts as a failure"
    if isinstance(case.found, Result) and case.found.diagnosis:
        yield str(case.found.diagnosis)
    yield from format_counterexamples(case)
    if folder:
        yield from _save_traces(case, folder)


def _save_traces(case: ReportCase, folder: Path) -> Iterator[str]:
    try:
        yield from save_counterexamples(case.new_traces, None, folder)
    except ModelError as error:  # a failure to save must not hide the violation
        yield f"could not save the counterexample: {error}"
