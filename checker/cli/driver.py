"""Common driver of subcommands: load the model, run an engine and report the result."""

from __future__ import annotations

import os
import typing
from collections.abc import Callable, Iterable, Sequence
from contextlib import nullcontext
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path
from typing import Literal

import click

from ...models.language import Protocol
from ...models.language.diagnostics import Acceptance, Code, Diagnostic, FailingRun, list_unaccepted, select_warnings
from ...traces import Trace
from ...traces.display.model_values import pluralise
from ..core import LimitExceeded, Limits, ModelFailed, Result, Stop
from ..core.watchdog import enforce_limits
from ..loading.model import ModelSpec
from ..reporting import brief, text, trace_files
from ..reporting.console import keep_verdict, print_stderr, print_stdout
from ..reporting.output import require_folder, require_writable, write
from ..reporting.result_json import as_json
from ..reporting.trace_files import traces
from ..reporting.verdicts import has_begun, is_unfinished, status
from ..reporting.wrapping import fit_terminal
from ..runtime.signals import ignoring_first_stop
from .failures import ExitStatus, classify_failure
from .progress import ProgressMeter, Style, show_progress
from .reporting import ReportTarget, reject_annotations_in_json, report_error, report_result, reproduction_command

NO_LIMITS = Limits()


class Loadable[M](typing.Protocol):
    """A model named on the command line. `str()` returns its display name."""

    def protocol(self) -> M:
        """Load the model. Raises: `ModelError`."""
        ...


@dataclass(frozen=True)
class OutputOptions:
    """Output options of a subcommand."""

    style: Literal["text", "json"]
    output: Path | None
    trace: Path | None
    quiet: bool
    progress: Style
    allow_inconclusive: bool
    strict: bool = False
    accept: tuple[Acceptance, ...] = ()
    verbose: bool = False
    keep: Path | None = None
    reports: tuple[ReportTarget, ...] = ()

    @property
    def is_text(self) -> bool:
        """Whether standard output gets text, not JSON."""
        return self.style == "text" or self.output is not None


@dataclass(frozen=True)
class ResultRenderer[R]:
    """The functions that turn one kind of result into text, JSON, files and an exit status."""

    named: Callable[[R, str], R]
    """Apply the model's command-line name."""
    report: Callable[[R], str]
    summary: Callable[[R], str]
    as_json: Callable[[R], str]
    traces: Callable[[R], Sequence[tuple[str, Trace]]]
    """Return the traces to save, each with the name of its violation."""
    status: Callable[[R], ExitStatus]
    undecided: str
    """The word for an undecided result."""
    warnings: Callable[[R], Sequence[Diagnostic]] = lambda found: ()
    unfinished: Callable[[R], bool] = lambda found: True
    """Return whether more time or memory might have decided the result."""
    deliver: Callable[[R, OutputOptions], None] = lambda found, report: None
    """Write the requested reports."""
    has_begun: Callable[[R], bool] = field(kw_only=True)
    """Return whether the run checked anything before it was stopped."""
    brief: Callable[[R], str] | None = field(default=None, kw_only=True)
    """The text without `--verbose`, if it is shorter than `report`."""
    accept: Callable[[R, Sequence[str]], R] | None = field(default=None, kw_only=True)
    """Accept the named warnings, for a command that has `--accept`."""
    open_runs: Callable[[R], Sequence[FailingRun]] = field(default=lambda found: (), kw_only=True)
    """Return the failing runs that have made it inconclusive."""


def command_limits(depth: int | None, states: int | None, seconds: float | None, memory: int | None) -> Limits:
    """Return limits whose clock starts at process start."""
    return Limits(depth, states, seconds, memory, click.get_current_context().obj).begun()


def run(
    spec: ModelSpec,
    engine: Callable[[Protocol, ProgressMeter], Result],
    report: OutputOptions,
    limits: Limits = NO_LIMITS,
) -> None:
    """Run MODEL and report its result. Raises: `click.exceptions.Exit` with the exit status, `ModelError`."""
    run_and_report(spec, engine, report, CHECK_RENDERER, limits)


def run_and_report[M, R](
    spec: Loadable[M],
    engine: Callable[[M, ProgressMeter], R],
    report: OutputOptions,
    renderer: ResultRenderer[R],
    limits: Limits = NO_LIMITS,
) -> None:
    """Run an engine within the limits and render its result.

    Raises: `click.exceptions.Exit` with the status; `ModelError`; `LimitExceeded` or `KeyboardInterrupt` if stopped
    before there is a result.
    """
    require_writable(report.output, report.trace, *(target.path for target in report.reports))
    require_folder(report.keep)
    reject_annotations_in_json(report.reports, not report.is_text)
    try:
        result = _run_engine(spec, engine, report, renderer, limits)
    except Exception as failure:
        report_error(str(spec), classify_failure(failure), report.reports)
        raise
    if report.accept and renderer.accept:
        result = renderer.accept(result, [str(acceptance) for acceptance in report.accept])
    with ignoring_first_stop() if renderer.traces(result) else nullcontext():
        try:
            _print(result, report, renderer)
        finally:  # an error in the text must not lose the files
            _save(result, report, renderer)
            renderer.deliver(result, report)
    raise click.exceptions.Exit(_status(result, report, renderer))


def _run_engine[M, R](
    spec: Loadable[M],
    engine: Callable[[M, ProgressMeter], R],
    report: OutputOptions,
    renderer: ResultRenderer[R],
    limits: Limits,
) -> R:
    with enforce_limits(limits) as watchdog:
        try:
            protocol = spec.protocol()
        except LimitExceeded as reached:
            raise LimitExceeded(Stop(f"{reached} while loading the model", reached.stop.reason)) from None
        with show_progress("off" if report.quiet else report.progress, str(spec), watchdog) as progress:
            try:
                return renderer.named(engine(protocol, progress), str(spec))
            except ModelFailed as failed:
                progress.close()
                if failed.found:
                    trace_files.save_error_trace(replace(failed.found, model=str(spec)), report.trace, report.keep)
                raise


def _print[R](result: R, report: OutputOptions, renderer: ResultRenderer[R]) -> None:
    if not report.is_text:
        print_stdout(renderer.as_json(result))
    elif report.quiet:
        print_stdout(renderer.summary(result))
    else:
        print_stdout(fit_terminal((renderer.report if report.verbose else renderer.brief or renderer.report)(result)))
    if report.is_text and report.quiet:
        for warning in renderer.warnings(result):
            print_stderr(f"{warning.label}: {warning.named}")


def _save[R](result: R, report: OutputOptions, renderer: ResultRenderer[R]) -> None:
    if report.output:
        with keep_verdict():
            write(report.output, f"{_format(result, report.style, renderer)}\n")
    found, folder = renderer.traces(result), report.keep
    if not found:  # an open run may be no bug, so it is not kept as a regression test
        found, folder = trace_files.list_open_traces(renderer.open_runs(result)), None
    for line in trace_files.save_counterexamples(found, report.trace, folder):
        if report.is_text and not report.quiet:
            print_stdout(fit_terminal(f"\n{line}"))


def _format[R](result: R, style: str, renderer: ResultRenderer[R]) -> str:
    return renderer.as_json(result) if style == "json" else click.unstyle(renderer.report(result))


def _status[R](result: R, report: OutputOptions, renderer: ResultRenderer[R]) -> ExitStatus:
    if select_warnings(renderer.warnings(result), Code.INTERNAL_ERROR):
        return ExitStatus.INTERNAL_ERROR
    status = renderer.status(result)
    if status is ExitStatus.INCONCLUSIVE and report.allow_inconclusive and renderer.unfinished(result):
        if renderer.has_begun(result):
            print_stderr(f"{renderer.undecided}: exiting with 0 because of --allow-inconclusive")
            status = ExitStatus.HOLDS
        else:
            print_stderr(f"{renderer.undecided}: nothing was checked, so --allow-inconclusive does not apply")
    warnings = len(list_unaccepted(renderer.warnings(result)))
    if status is ExitStatus.HOLDS and report.strict and warnings:
        print_stderr(f"{pluralise(warnings, 'warning')}: exiting with 2 because of --strict")
        status = ExitStatus.ERROR
    return status


def _with_model_name(result: Result, model: str) -> Result:
    """Use the model's command-line name, and paths relative to the current folder."""
    return replace(result, warnings=relativise_warnings(result.warnings)).named(model)


def relativise_paths(text: str) -> str:
    """Make the paths in a text relative to the current folder."""
    return text.replace(f"{Path.cwd()}{os.sep}", "")


def relativise_warnings(warnings: Iterable[Diagnostic]) -> tuple[Diagnostic, ...]:
    """Apply `relativise_paths` to warnings."""
    return tuple(warning.with_text(relativise_paths(warning)) for warning in warnings)


CHECK_RENDERER = ResultRenderer(
    _with_model_name,
    text.report,
    text.summary,
    as_json,
    traces,
    status,
    "inconclusive",
    lambda result: result.warnings,
    is_unfinished,
    lambda result, report: report_result(result, report.reports, is_strict=report.strict),
    has_begun=has_begun,
    accept=lambda result, names: result.accept(*names),
    brief=partial(brief.report, command=reproduction_command),
    open_runs=lambda result: result.open_runs,
)
