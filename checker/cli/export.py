"""`quorate export`: convert a trace to another format."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import click

from ...models.language import ModelError
from ...models.language.external import Implementation
from ...traces import EXPORTERS, Recording, Trace, read
from ..reporting.console import print_stderr
from ..reporting.output import require_not_input, require_writable, write_output
from ..reporting.trace_files import format_of
from ..workflows.saved_traces import ModelResolver, read_saved_trace
from . import options
from .command import Subcommand


@click.command("export", cls=Subcommand)
@click.argument("trace", type=click.Path(path_type=Path))
@click.option(
    "--format", "form", type=click.Choice(list(EXPORTERS)), help="Output format. Default: from the suffix of FILE."
)
@options.trace_model
@options.node
@options.candidates
@options.watch
@options.output
def command(
    trace: Path,
    form: str | None,
    model: str | None,
    node: Implementation | None,
    candidates: tuple[str, ...],
    watched: tuple[str, ...],
    output: Path | None,
) -> None:
    """Write TRACE in another format.

    json can be replayed. html is an interactive page and svg a space-time diagram; text, mermaid and dot are also for
    reading, and tests is text with every test in each step. graphml holds the sequence of states, and graphml-events
    the happens-before graph. itf is the Informal Trace Format. history-edn and history-json are client histories for
    checkers such as Knossos. script lists the commands and expected results for a test harness that drives a real
    system.
    """
    if form is None:
        if output is None:
            raise click.UsageError("missing format: pass, for example, --format html or --output FILE.html")
        form = format_of(output)
    require_writable(output)
    if form != "json":  # no other format can be read back
        require_not_input([trace], output)
    recording, models = read_saved_trace(trace), ModelResolver(model, candidates, {}, node)
    counterexample = _load(recording, models)
    if form == "html":  # its command must name the model as it is found today
        counterexample = replace(counterexample, model=models.model(recording).name)
    write_output(EXPORTERS[form](replace(counterexample, watched=watched)), output)


def _load(recording: Recording, models: ModelResolver) -> Trace:
    """Return the trace as recorded or, if its states no longer fit the model, as replayed."""
    loaded = models.model(recording)
    try:
        return read(recording, models.system(recording))
    except ModelError:
        replayed = models.replay(recording, loaded)
        if replayed.trace is None or (replayed.action and replayed.reason):  # some step is not possible
            raise
        print_stderr(f"note: the recorded states do not fit the model; exporting the replay ({replayed})")
        return replace(replayed.trace, model=recording.header.model)
