"""The `quorate cost` command."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from pathlib import Path

import click

from ...traces import write as as_json
from ...traces.stored.naming import slugify
from ..loading.bundled import with_processes
from ..loading.importing import ModuleScope
from ..loading.model import ModelSpec
from ..reporting.console import keep_verdict
from ..reporting.output import require_folder, require_writable, write, write_output
from ..reporting.trace_files import save_as
from ..workflows.cost.analysis import Cost, find_scaled_cluster, measure_cost
from ..workflows.cost.plot import plot_costs
from . import options
from .command import Subcommand
from .cost_report import format_cost_json, format_cost_table
from .quantities import as_counts


@click.command("cost", cls=Subcommand)
@click.argument("models", metavar="MODEL...", nargs=-1, required=True, callback=options.parse_model_names)
@options.candidates
@options.parameter
@click.option(
    "--processes",
    "sizes",
    metavar="N[,N]...",
    default="3,5,7",
    show_default=True,
    callback=as_counts,
    help="Sizes to use for the largest cluster of each MODEL.",
)
@click.option(
    "--states",
    metavar="N",
    type=click.IntRange(min=1),
    help="Inject crashes in N states: every state of a fault-free run, then the nearest others. "
    "The default is chosen to finish in seconds.",
)
@options.text_or_json
@options.output
@click.option("--plot", metavar="FILE", callback=options.parse_path, help="Plot cost against cluster size, as SVG.")
@click.option(
    "--traces",
    metavar="FOLDER",
    type=click.Path(path_type=Path),
    help="Save the trace behind each measurement in FOLDER; view it with quorate export.",
)
def command(
    models: tuple[str, ...],
    candidates: tuple[str, ...],
    parameters: dict[str, str],
    sizes: tuple[int, ...],
    states: int | None,
    style: str,
    output: Path | None,
    plot: Path | None,
    traces: Path | None,
) -> None:
    """Measure the cost of one decision in each MODEL: message delays, messages and disk writes.

    Measurements come from the best run without message loss. A value such as <=8 means that a run with 8 was found but
    not proved optimal.
    """
    require_writable(output, plot)
    require_folder(traces)
    costs: list[Cost] = []
    for spec in [ModelSpec(with_processes(model), candidates, None, parameters) for model in models]:
        with ModuleScope().activate():  # the models may have modules of the same name
            measured = _measure_sizes(spec, sizes, states)
            if traces:
                with keep_verdict():
                    _save_traces(traces, measured)
        costs += measured
    if plot:
        with keep_verdict():
            write(plot, plot_costs(costs))
    write_output(format_cost_json(costs) if style == "json" else format_cost_table(costs), output)


def _measure_sizes(spec: ModelSpec, sizes: Sequence[int], states: int | None) -> list[Cost]:
    protocol = spec.protocol()
    cluster = find_scaled_cluster(type(protocol))
    numbers = [protocol.parameters[cluster]] if cluster in spec.parameters else sizes
    return [measure_cost(protocol.with_parameters(**{cluster: n}), spec.parameters, str(spec), states) for n in numbers]


def _save_traces(folder: Path, found: Iterable[Cost]) -> None:
    for cost in found:
        traces = {name: delay.trace for name, delay in cost.delays.items()}
        if cost.tolerance.blocked:
            traces["blocked"] = cost.tolerance.blocked.trace
        for name, trace in traces.items():
            save_as(folder, f"{slugify(cost.model)}-{cost.processes}-{name}.json", as_json(trace))
