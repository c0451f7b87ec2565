"""`quorate ci`: run all configured checks."""

from __future__ import annotations

import shlex
from collections.abc import Iterator, Sequence
from contextlib import closing, nullcontext
from dataclasses import replace
from pathlib import Path

import click

from ...models.language import ModelError, Place
from ...models.language.diagnostics import Code, select_warnings
from ...traces.display.model_values import printable
from ..core import Result
from ..core.results.proof import Proof
from ..reporting.cases import format_case_table, format_counterexamples, format_replay_details
from ..reporting.console import print_stderr, print_stdout
from ..reporting.formats import CaseOutcome, ChangeReview, NotChecked, ReportCase
from ..reporting.trace_files import save_counterexamples
from ..reporting.wrapping import fit_terminal
from ..runtime.cache import caching_on_disk
from ..workflows.ci.changes import changed_since, find_merge_base
from ..workflows.ci.configuration import Configuration, find_repository, load_configuration
from ..workflows.ci.entry import ConfiguredCheck
from ..workflows.ci.next_steps import with_next_step
from ..workflows.ci.regression_traces import orphan_traces
from ..workflows.ci.scheduler import run_configured_checks
from . import options
from .command import Subcommand
from .driver import relativise_paths
from .failures import ExitStatus, report_failure
from .progress import show_progress
from .reporting import ReportTarget, write_reports

_FAILURES = (CaseOutcome.VIOLATED, CaseOutcome.ERROR, CaseOutcome.INCONCLUSIVE)
"""The failing outcomes, in order of precedence."""

_ENDED_EARLY = "not checked: the run was stopped"


@click.command("ci", cls=Subcommand)
@click.option("--only-kept", is_flag=True, help="Only replay the saved counterexamples.")
@click.option("--keep-going", is_flag=True, help="Run the remaining checks after a violation.")
@click.option(
    "--changed-since",
    "revision",
    metavar="REV",
    help="Skip checks that are unchanged since the merge base with REV, such as origin/main.",
)
@click.option(
    "--compare",
    "base",
    metavar="REV",
    help="Fail unless each check is proved to cover what it did at the merge base with REV, such as origin/main.",
)
@click.option(
    "--accept-steps",
    is_flag=True,
    help="With --compare, add a table to the configuration that accepts the changed steps, but no weakening.",
)
@options.strict
@options.reports
def command(
    only_kept: bool,
    keep_going: bool,
    revision: str | None,
    base: str | None,
    accept_steps: bool,
    strict: bool,
    reports: Sequence[ReportTarget],
) -> None:
    """Replay the saved counterexamples, then run every configured check.

    Stops at the first violation and saves its counterexample in the check's trace folder, so that the next run replays
    it first. With --compare, a change that passes also fails if it alters a step, or weakens a property, a premise,
    the configuration or a saved trace. The exit status is that of the worst outcome.
    """
    configuration = load_configuration(Path())
    if base:  # an unknown revision need not wait for the checks
        find_merge_base(find_repository(configuration.file.parent), base)
    elif accept_steps:
        raise click.UsageError("--accept-steps needs a revision: add --compare origin/main")
    entries = configuration.entries if revision is None else changed_since(revision, configuration)
    if strict:
        entries = [replace(entry, is_strict=True) for entry in entries]
    cases = orphan_traces(configuration)
    stopped: list[ReportCase] = []
    is_compared = not base
    try:
        _run_checks(entries, cases, keep_going, only_kept)
        if base == "" or (base and not _is_broken(cases, entries)):
            _compare_with(base, configuration, cases, accepts_steps=accept_steps)
            is_compared = True
    except KeyboardInterrupt:
        if not only_kept:
            stopped += _stopped_proofs(entries, cases)
        if _status(cases) is not ExitStatus.VIOLATED:
            raise
    finally:
        # A counterexample is reported with the model's source. Any sooner, the base would import these modules too.
        for entry in entries:
            entry.imported.install()
        order = [entry.name for entry in configuration.entries]
        cases.sort(key=lambda case: order.index(case.name) if case.name in order else -1)
        _print_details(cases, entries)
        rows = [*cases, *stopped]
        rows += list(_list_unchecked(configuration, entries, rows, revision, only_kept=only_kept))
        if not is_compared:
            reason = "not compared until the checks pass" if _is_broken(cases, entries) else _ENDED_EARLY
            rows.append(
                ReportCase(
                    f"against {base}", shlex.join(["quorate", "ci", f"--compare={base}"]), NotChecked(reason), 0.0
                )
            )
        print_stdout(fit_terminal(format_case_table(rows)))
        write_reports(rows, reports)
    if not entries:
        print_stdout(fit_terminal(f"nothing to check: no relevant changes since {revision}"))
    raise click.exceptions.Exit(_status(cases))


def _compare_with(revision: str, configuration: Configuration, cases: list[ReportCase], *, accepts_steps: bool) -> None:
    """Append the comparisons with a revision to the `cases` of the checks and replays."""
    if not revision:  # as from a variable that is not set
        review = ChangeReview((), ("--compare is empty",), Place(str(configuration.file), 1), is_compared=False)
        cases.append(ReportCase("against the base", "quorate ci --compare=", review, 0.0))
        return
    from ..workflows.ci.base import check_out_base  # a run without them starts sooner
    from ..workflows.ci.gate import compare_with_base

    with show_progress("auto", "ci") as progress, check_out_base(revision, configuration.file.parent) as base:
        progress.show_line(lambda: f"comparing with {revision}")
        for case in compare_with_base(configuration, base, tuple(cases), accepts_steps=accepts_steps):
            cases.append(case)


def _is_broken(cases: Sequence[ReportCase], entries: Sequence[ConfiguredCheck]) -> bool:
    """Return whether a change has a bug or an invalid model. It will be edited again, so a comparison can wait."""
    names = {entry.name for entry in entries}
    is_invalid = any(case.name in names and isinstance(case.found, ModelError) for case in cases)
    return is_invalid or any(case.outcome is CaseOutcome.VIOLATED for case in cases)


def _run_checks(entries: Sequence[ConfiguredCheck], cases: list[ReportCase], keep_going: bool, only_kept: bool) -> None:
    """Run the checks, appending to `cases` as they finish so that an interrupt loses no results."""
    with show_progress("auto", "ci") as progress:

        def look(names: Sequence[str]) -> None:
            progress.show_line(lambda: f"checking {', '.join(names)}; {len(cases)} done")

        # Closing the generator cancels the checks that are still running.
        with closing(run_configured_checks(entries, look, keep_going, only_kept)) as outcomes:
            for case in outcomes:
                cases.append(case)


def _stopped_proofs(entries: Sequence[ConfiguredCheck], cases: Sequence[ReportCase]) -> Iterator[ReportCase]:
    """Yield a case for each proof that an interrupt has left without a result, so that no report reads as a pass."""
    finished = {case.name for case in cases}
    for entry in entries:
        if entry.proof and entry.name not in finished:
            proof = Proof.stopped(str(entry.asked), {}, entry.proof.invariants or ())
            yield ReportCase(entry.name, entry.command, proof, 0.0, place=entry.places["name"])


def _list_unchecked(
    configuration: Configuration,
    entries: Sequence[ConfiguredCheck],
    cases: Sequence[ReportCase],
    revision: str | None,
    *,
    only_kept: bool,
) -> Iterator[ReportCase]:
    """Yield a case for each configured check that has no result."""
    finished, chosen = {case.name for case in cases}, {entry.name for entry in entries}
    for entry in configuration.entries:
        if entry.name in finished:
            continue
        if entry.name not in chosen:
            result = NotChecked(f"not checked: unchanged since {revision}", is_intended=True)
        elif only_kept:
            result = NotChecked("not checked: --only-kept runs no search", is_intended=True)
        elif any(case.outcome is CaseOutcome.VIOLATED for case in cases):
            result = NotChecked("not checked: the run ended at a violation")
        else:
            result = NotChecked(_ENDED_EARLY)
        yield with_next_step(ReportCase(entry.name, entry.command, result, 0.0), entry)


def _print_details(cases: Sequence[ReportCase], entries: Sequence[ConfiguredCheck]) -> None:
    """Print errors, warnings and counterexamples, and save the new counterexamples."""
    by_name = {entry.name: entry for entry in entries}
    scopes = {entry.places["name"]: entry.imported for entry in entries}
    for case in cases:
        # Of two modules with one name, only the first is installed.
        with scopes[case.place].activate() if case.place in scopes else nullcontext():
            if details := "\n".join(format_replay_details(case)):
                print_stdout(fit_terminal(f"{details}\n"))
            _print_diagnostics(case)
            for steps in format_counterexamples(case):
                print_stdout(fit_terminal(f"{steps}\n"))
        if case.new_traces and case.lenient_outcome is not CaseOutcome.PASSED:
            _save_traces(case, by_name[case.name])


def _print_diagnostics(case: ReportCase) -> None:
    if isinstance(case.found, ModelError):
        report_failure(case.found, show_traceback=False)
    for warning in case.other_warnings:
        print_stderr(fit_terminal(f"{warning.label}: {case.name}: {relativise_paths(warning.named)}", stderr=True))
    if isinstance(case.found, ChangeReview) and case.found.is_weakened:
        # Its table is for copying, so no line is wrapped.
        print_stdout("\n".join([f"{case.name} is {case.found.label}\n", *map(printable, case.found.explain()), ""]))
    if isinstance(case.found, Result) and case.found.diagnosis:
        print_stdout(fit_terminal(f"{case.name}: {case.found.diagnosis}\n"))


def _status(cases: Sequence[ReportCase]) -> ExitStatus:
    if any(select_warnings(case.warnings, Code.INTERNAL_ERROR) for case in cases):
        return ExitStatus.INTERNAL_ERROR
    outcomes = {case.outcome for case in cases}
    return next((outcome.status for outcome in _FAILURES if outcome in outcomes), ExitStatus.HOLDS)


def _save_traces(case: ReportCase, entry: ConfiguredCheck) -> None:
    """Save counterexamples for the next run to replay."""
    with entry.imported.activate(), caching_on_disk(not entry.request.no_cache):  # it reads the property's source
        lines = save_counterexamples(case.new_traces, None, entry.traces)
    for line in lines:
        print_stdout(fit_terminal(f"{line}\n"))
