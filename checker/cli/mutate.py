"""`quorate mutate`: find the mistakes that a model's properties would not catch."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Literal

import click

from ...models.language import Protocol
from ..core.results.search_result import Verdict
from ..loading.model import ModelSpec
from ..pipeline.requests.request import CheckRequest
from ..runtime.cache import is_caching_on_disk
from ..runtime.exit_status import ExitStatus
from ..workflows.mutation.analysis import Analysis
from ..workflows.mutation.result import Fate, Mutation
from . import options
from .command import Subcommand
from .driver import CHECK_RENDERER, OutputOptions, ResultRenderer, run_and_report
from .mutate_report import as_json, report, summary
from .progress import ProgressMeter, Style
from .quantities import as_seconds
from .request_options import flags


@click.command("mutate", cls=Subcommand)
@options.model
@click.option("--time", "budget", callback=as_seconds, metavar="TIME", help="Stop after this time: 90 (s), 5m, 2h.")
@flags("exactly", "any_messages", "properties", "waive", "waive_rules", "recovery", "threads")
@options.text_or_json
@options.result_file
@options.progress
@click.option("-v", "--verbose", is_flag=True, help="List every edit, and a run for each that adds behaviour.")
@click.option("--fail-on-survivor", is_flag=True, help="Exit with 1 if an edit survives, and 3 if one is undecided.")
def command(
    spec: ModelSpec,
    budget: float | None,
    exactly: bool,
    any_messages: bool,
    properties: tuple[str, ...],
    waive: tuple[str, ...],
    waive_rules: bool,
    recovery: bool,
    threads: int | None,
    style: Literal["text", "json"],
    output: Path | None,
    progress: Style,
    verbose: bool,
    fail_on_survivor: bool,
) -> None:
    """Break one line of MODEL at a time, and list the edits that no property catches.

    An edit ignores a condition, moves a comparison by one, omits an assignment or a sync, loses a durable field, or
    accepts a quorum that is one too small. Each gets the same check as quorate check would give it. With --with, only
    the lines of the candidate change are edited. No file is written. To skip a line, add: # mutate: harmless

    MODEL must hold. The exit status is then 0, unless you give --fail-on-survivor.
    """
    request = CheckRequest(
        exactly=exactly,
        any_messages=any_messages,
        properties=properties or None,
        waive=waive,
        waive_rules=waive_rules,
        recovery=recovery,
        threads=threads,
        since=click.get_current_context().obj,
        no_cache=not is_caching_on_disk(),
    ).for_model(spec)

    def run(protocol: Protocol, meter: ProgressMeter) -> Mutation:
        return Analysis(protocol, request).run(budget, lambda line: meter.show_line(lambda: f"{spec}  {line()}"))

    renderer = ResultRenderer(
        _named,
        partial(report, is_verbose=True),
        summary,
        as_json,
        lambda result: [],
        partial(_status, fails_on_survivor=fail_on_survivor),
        "inconclusive",
        has_begun=lambda result: bool(result.edits),
        brief=partial(report, is_verbose=False),
    )
    given = OutputOptions(
        style, output, None, quiet=False, progress=progress, allow_inconclusive=False, verbose=verbose
    )
    run_and_report(spec, run, given, renderer)


def _named(result: Mutation, model: str) -> Mutation:
    check = None if result.check is None else CHECK_RENDERER.named(result.check, model)
    return replace(result, model=model, check=check)


def _status(result: Mutation, *, fails_on_survivor: bool) -> ExitStatus:
    if result.check is not None and result.check.verdict is not Verdict.HOLDS:
        return CHECK_RENDERER.status(result.check)
    if result.interrupted:
        return ExitStatus.INTERRUPTED
    if result.check is None:
        return ExitStatus.INCONCLUSIVE
    if fails_on_survivor and result.survivors:
        return ExitStatus.VIOLATED
    if fails_on_survivor and result.with_fate(Fate.UNDECIDED, Fate.UNCHECKED):
        return ExitStatus.INCONCLUSIVE
    return ExitStatus.HOLDS
