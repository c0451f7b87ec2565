"""`quorate shrink`: minimise a counterexample."""

from __future__ import annotations

import json
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import click

from ...models.language.external import Implementation
from ...traces import Replayed, write
from ...traces.display.model_values import format_bounds, pluralise
from .. import Limits, Violation, shrink
from ..core.watchdog import Watchdog, enforce_limits
from ..loading.parameters import parameter_to_json
from ..reporting import trace_files
from ..reporting.console import print_stdout
from ..reporting.coverage_text import find_changed_bounds
from ..reporting.output import require_writable
from ..reporting.text import format_counterexample
from ..reporting.verdicts import replay_status
from ..reporting.wrapping import fit_terminal
from ..runtime.exit_status import ExitStatus
from ..workflows.saved_traces import ModelResolver, read_saved_trace
from . import options
from .command import Subcommand
from .driver import command_limits
from .progress import show_progress as in_progress
from .quantities import as_seconds
from .request_options import flag

SCHEMA = "quorate.shrink/1"
"""The name and version of the format."""


@dataclass(frozen=True)
class ShrinkOutcome:
    """The replay result of a trace and, if it still violates a property, the shrunk violation."""

    file: Path
    replayed: Replayed
    shrunk: Violation | None = None


@click.command("shrink", cls=Subcommand)
@click.argument("trace", type=click.Path(path_type=Path))
@options.trace_model
@options.node
@options.candidates
@options.parameter
@click.option(
    "--time-limit", callback=as_seconds, metavar="TIME", help="Stop with the best trace so far: 90 (s), 5m, 2h."
)
@flag("threads")
@options.text_or_json
@click.option(
    "--output",
    metavar="FILE",
    callback=options.parse_path,
    help="Save the shrunk trace to FILE, which may be TRACE itself. The suffix selects the format.",
)
def command(
    trace: Path,
    model: str | None,
    node: Implementation | None,
    candidates: tuple[str, ...],
    parameters: dict[str, str],
    time_limit: float | None,
    threads: int | None,
    style: str,
    output: Path | None,
) -> None:
    """Minimise the steps and parameters of a counterexample.

    Parameters are not lowered below the model's defaults. The exit status is 1 if the violation is reproduced, 0 if it
    is fixed, and 2 if TRACE is stale.
    """
    require_writable(output)
    limits = command_limits(None, None, time_limit, None)
    with enforce_limits(limits) as watchdog:
        result = _shrink_file(trace, ModelResolver(model, candidates, parameters, node), limits, threads, watchdog)
    print_stdout(_as_json(result) if style == "json" else fit_terminal(_as_text(result)))
    shrunk_traces = [(s.name, s.trace) for s in (result.shrunk,) if s]
    if output:
        for line in trace_files.save_counterexamples(shrunk_traces, output):
            if style == "text":
                print_stdout(fit_terminal(f"\n{line}"))
    raise click.exceptions.Exit(ExitStatus.VIOLATED if shrunk_traces else replay_status(result.replayed))


def _shrink_file(
    file: Path, models: ModelResolver, limits: Limits, threads: int | None, watchdog: Watchdog
) -> ShrinkOutcome:
    recording = read_saved_trace(file)
    loaded = models.model(recording)
    replayed = models.replay(recording, loaded)
    if not replayed.shows_violation or replayed.trace is None:
        return ShrinkOutcome(file, replayed)
    with in_progress("auto", loaded.name, watchdog) as progress:
        trace = replace(replayed.trace, model=loaded.name)
        return ShrinkOutcome(file, replayed, shrink(trace, limits=limits, threads=threads, progress=progress))


def _as_text(result: ShrinkOutcome) -> str:
    if result.shrunk is None:
        return f"{result.file}: {result.replayed.describe()}"
    return f"{result.file}: {_summarise(result.replayed, result.shrunk)}\n\n{format_counterexample(result.shrunk)}"


def _summarise(replayed: Replayed, shrunk: Violation) -> str:
    length, recorded = shrunk.length, replayed.recorded_length
    instead = f" instead of {recorded:,}" if length < recorded else ""
    protocol = shrunk.trace.system.protocol
    bounds = find_changed_bounds(protocol.parameters, type(protocol)().parameters)
    required = {name: value for name, value in bounds.items() if name in shrunk.requires}
    others = {name: value for name, value in bounds.items() if name not in required}
    changed = [(label, format_bounds(some)) for label, some in (("requires", required), ("found with", others)) if some]
    first = f"{shrunk.name} is violated after {pluralise(length, 'step')}{instead}"
    return "\n".join(
        [
            click.style(first, fg="red"),
            *(f"  {label} {text}" for label, text in changed or [("requires", "only the default parameters")]),
            f"  {'no shorter counterexample exists' if shrunk.shortest else 'a shorter one may exist'}",
        ]
    )


def _as_json(result: ShrinkOutcome) -> str:
    return json.dumps({"schema": SCHEMA, "file": str(result.file), **_data(result)}, indent=2)


def _data(result: ShrinkOutcome) -> dict[str, Any]:
    replayed, shrunk = result.replayed, result.shrunk
    header = {"kind": replayed.kind, "property": replayed.violated, "recorded_length": replayed.recorded_length}
    if shrunk is None:
        return {"outcome": replayed.outcome.value, **header, "reason": replayed.reason}
    return {
        "outcome": replayed.outcome.value,
        **header,
        "length": shrunk.length,
        "shortest": shrunk.shortest,
        "takes": {name: parameter_to_json(value) for name, value in shrunk.takes.items()},
        "requires": list(shrunk.requires),
        "trace": json.loads(write(shrunk.trace)),
    }
