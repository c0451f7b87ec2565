"""`quorate simulate`: random walks through the states of a model."""

from __future__ import annotations

import shlex
from collections.abc import Iterable, Iterator
from contextlib import nullcontext, suppress
from dataclasses import replace
from pathlib import Path
from typing import Any

import click

from ...models.language import Protocol
from ...traces.display.model_values import pluralise
from ...traces.explanation.branches import Arm
from ..core import LimitExceeded, Result, Statistics, WalkOptions
from ..loading.model import ModelSpec, options_for
from ..pipeline.execute import run_check
from ..pipeline.planning.plan import hard_limits, list_pinned
from ..pipeline.requests.request import CheckRequest
from ..reporting.console import keep_verdict, print_stderr, print_stdout
from ..reporting.output import require_folder
from ..reporting.trace_files import save_in_folder
from ..reporting.wrapping import fit_terminal
from ..strategies.traces.test_generation import CoverageTarget, Tour, tour
from . import options
from .command import Subcommand
from .driver import CHECK_RENDERER, OutputOptions, run_and_report
from .progress import ProgressMeter
from .request_options import collect_request, flag, flags


@click.command("simulate", cls=Subcommand)
@options.model
@flags("properties", "never", "without")
@options.begin
@click.option(
    "--walks", "count", type=click.IntRange(min=1), default=1000, show_default=True, help="Number of random walks."
)
@flag("exactly")
@click.option("--steps", type=click.IntRange(min=1), default=100, show_default=True, help="Maximum steps per walk.")
@flag("seed", help="Random seed for the walks.")
@click.option(
    "--traces",
    metavar="FOLDER",
    type=click.Path(path_type=Path),
    help="Save a few short traces in FOLDER that cover the model's steps and branches, to test a real system.",
)
@flag("max_states")
@flag("time_limit", "--time")
@flags("memory_limit", "engine", "threads")
@options.reporting
@options.verbose
@options.reports
@options.strict
@options.accept
@collect_request
def command(spec: ModelSpec, request: CheckRequest, count: int, steps: int, traces: Path | None, **report: Any) -> None:
    """Check the properties of MODEL along random walks.

    Simulation finds bugs quickly but is not exhaustive, so the exit status is 1 or 3. The generated count is the number
    of steps taken. Three quarters of the walks exceed the default bounds. With -p or --size, they come on top of the
    walks at those bounds, and raise only the other parameters.
    """
    request = replace(request, walks=WalkOptions(count, steps, request.seed))
    output, limits = OutputOptions(**report), hard_limits(request)
    require_folder(traces)
    tours: list[Tour] = []

    def take_tour(protocol: Protocol) -> None:
        tours.append(
            tour(
                protocol,
                steps=steps,
                seed=request.seed,
                wider=not (request.exactly or list_pinned(protocol, request)),
                properties=request.properties,
                never=request.never,
                without=request.without,
                begin=request.begin,
                limits=limits,
            )
        )

    def walk(protocol: Protocol, progress: ProgressMeter) -> Result:
        result = run_check(protocol, request, progress)
        if traces and not result.interrupted:
            progress(Statistics(stage="choosing the traces to save"))
            with suppress(LimitExceeded, KeyboardInterrupt) if result.violations else nullcontext():
                take_tour(protocol)
        return result

    def deliver(result: Result, report: OutputOptions) -> None:
        if traces and tours:
            with keep_verdict():
                written = _save_tour(tours[0], str(spec), traces)
                if not output.quiet:
                    (print_stdout if output.is_text else print_stderr)(fit_terminal(f"\n{written}"))
        CHECK_RENDERER.deliver(result, report)

    run_and_report(spec, walk, output, replace(CHECK_RENDERER, deliver=deliver), limits)


def _save_tour(tour: Tour, model: str, folder: Path) -> str:
    """Save the traces in a folder and return a summary. Raises: `ModelError` if it cannot be written."""
    for trace in tour.traces:
        save_in_folder(folder, replace(trace, model=model))
    return "\n".join(_summary_lines(tour, model, folder))


def _summary_lines(tour: Tour, model: str, folder: Path) -> Iterator[str]:
    command = shlex.join(["quorate", "replay", str(folder), *options_for(model)])
    if tour.traces:
        runs = pluralise(len(tour.traces), "run")
        yield f"saved     {runs} without a violation in {folder}; to replay them: {command}"
    (steps, branches), (all_steps, all_branches) = (
        _count_steps_and_branches(tour.met),
        _count_steps_and_branches(tour.met | tour.missed),
    )
    yield f"coverage  {steps} of {all_steps} actions, handlers and faults, {branches} of {all_branches} branches"
    if tour.ended:
        yield f"stopped   {tour.ended}"
    # Steps by name, then branches by source location.
    yield from (f"missed    {part}" for part in sorted(tour.missed, key=lambda part: (isinstance(part, Arm), part)))


def _count_steps_and_branches(parts: Iterable[CoverageTarget]) -> tuple[int, int]:
    kinds = [isinstance(part, Arm) for part in parts]
    return kinds.count(False), kinds.count(True)
