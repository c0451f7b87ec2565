"""`quorate compare`: compare a candidate change with its base protocol."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import Any

import click

from ...traces import Trace
from ..loading.git_failures import temporary_folder
from ..loading.model import WITH, ModelSpec
from ..pipeline.requests.request import CheckRequest
from ..runtime.exit_status import ExitStatus
from ..workflows.compare.comparing import compare
from ..workflows.compare.comparison import Comparison, ComparisonVerdict
from ..workflows.compare.revision import revised
from ..workflows.compare.version import Version, Versions
from . import options
from .command import Subcommand
from .compare_json import as_json
from .compare_text import STATUSES, describe_weakenings, report, summary
from .driver import CHECK_RENDERER, OutputOptions, ResultRenderer, command_limits, run_and_report
from .progress import ProgressMeter
from .quantities import as_seconds
from .request_options import flag

GRACE_SECONDS = 20.0
"""Time allowed for reporting after the comparison's budget expires."""


@click.command("compare", cls=Subcommand)
@click.argument("base", callback=options.parse_model_names)
@click.argument("candidate", required=False, callback=options.parse_model_names)
@options.candidates
@options.size
@options.parameter
@flag("exactly")
@flag("any_messages")
@click.option(
    "--time",
    "seconds",
    callback=as_seconds,
    default="1m",
    show_default=True,
    metavar="TIME",
    help="Time budget: 90 (s), 5m, 2h.",
)
@click.option(
    "--fail-on-weakening",
    is_flag=True,
    help="Exit with 1 unless the change is proved to keep each property, premise, bound and step.",
)
@options.reporting
def command(
    base: str,
    candidate: str | None,
    candidates: tuple[str, ...],
    size: str | None,
    parameters: dict[str, str],
    exactly: bool,
    any_messages: bool,
    seconds: float,
    fail_on_weakening: bool,
    **report_options: Any,
) -> None:
    """Compare a candidate change with its BASE protocol.

    BASE and CANDIDATE are models, or Python files at a Git revision: main:protocol/raft.py. CANDIDATE defaults to BASE
    with the --with classes applied, or to the working copy of the file. For each action, handler and fault that
    differs, the report shows a shortest trace to the divergence. It also gives both state counts at the same bounds.
    The verdict comes from the same search as that of quorate check.

    The exit status is 1 if the candidate change violates a property that the base does not, 3 if a limit left that
    undecided or was reached before any difference was found, and 0 otherwise.
    """
    limits = command_limits(None, None, seconds + GRACE_SECONDS, None)
    with temporary_folder() as folder:
        spec = Versions(
            base,
            candidate or _default_candidate(base, candidates),
            candidates,
            size,
            parameters,
            folder,
        )
        request = CheckRequest(exactly=exactly, any_messages=any_messages)
        request = request.for_model(ModelSpec(spec.candidate, candidates, size, parameters))

        def run(versions: tuple[Version, Version], progress: ProgressMeter) -> Comparison:
            return compare(*versions, request, replace(limits, seconds=seconds), progress)

        with spec.placed():
            renderer = _make_renderer(spec.seen, fails_on_weakening=fail_on_weakening)
            run_and_report(spec, run, OutputOptions(**report_options), renderer, limits)


def _default_candidate(base: str, candidates: tuple[str, ...]) -> str:
    if candidates:
        return base
    result = revised(base)
    if result is None:
        raise click.UsageError("missing candidate change: pass CANDIDATE or --with FILE")
    return result.now


def _make_renderer(display_paths: Callable[[str], str], *, fails_on_weakening: bool) -> ResultRenderer[Comparison]:
    """Return the renderer. `display_paths` replaces temporary paths in a text with the user's names for them."""

    def finish(text: str, result: Comparison) -> str:
        if fails_on_weakening and result.weakenings:
            text += f"\n{describe_weakenings(result)}"
        return display_paths(text)

    def status(result: Comparison) -> ExitStatus:
        return ExitStatus.VIOLATED if fails_on_weakening and result.weakenings else _status(result)

    return ResultRenderer(
        lambda result, model: result,  # Both versions are already named.
        lambda result: finish(report(result), result),
        lambda result: finish(summary(result), result),
        lambda result: display_paths(as_json(result)),
        _diverging_traces,
        status,
        "inconclusive",
        lambda result: [warning.with_text(display_paths(warning)) for warning in result.warnings],
        _unfinished,
        has_begun=_has_begun,
    )


def _has_begun(result: Comparison) -> bool:
    return result.shared > 0 if result.undecided is None else CHECK_RENDERER.has_begun(result.undecided)


def _unfinished(result: Comparison) -> bool:
    return result.undecided is None or CHECK_RENDERER.unfinished(result.undecided)


def _diverging_traces(result: Comparison) -> list[tuple[str, Trace]]:
    """Return the diverging traces, labelled for replay on the candidate change."""
    model, *candidates = result.candidate.model.split(WITH)
    old = revised(model)
    name = WITH.join([old.now if old else model, *candidates])
    return [(difference.title, replace(difference.shown_by, model=name)) for difference in result.differences]


def _status(result: Comparison) -> ExitStatus:
    interrupted = result.interrupted and result.answer is not ComparisonVerdict.VIOLATED
    return ExitStatus.INTERRUPTED if interrupted else STATUSES[result.answer]
