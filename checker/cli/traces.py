"""`quorate traces`: migrate saved traces after a model changes."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path

import click

from ...models.language import ModelError
from ...models.language.external import Implementation
from ...traces import Recording, Replay, Replayed, name_of, open_recording, write
from ...traces.display.model_values import pluralise
from .. import Refound, refind
from ..loading.model_errors import relativize_error
from ..loading.trace_matching import with_recorded_proofs
from ..reporting.console import print_stderr, print_stdout
from ..reporting.output import write_into
from ..reporting.trace_files import save_as
from ..reporting.wrapping import fit_terminal
from ..runtime.exit_status import ExitStatus
from ..workflows.ci.stops import forget_stops, move_stops
from ..workflows.saved_traces import ModelResolver, TracePath, UnrelatedTrace, find_trace_files, read_saved_trace
from . import options
from .command import Subcommand


@click.group("traces")
def command() -> None:
    """Maintain folders of saved traces."""


def _parse_renames(context: click.Context, option: click.Parameter, texts: tuple[str, ...]) -> dict[str, str]:
    renames = {}
    for text in texts:
        old, _, new = text.partition("=")
        if not old or not new:
            raise click.BadParameter(f"expected OLD=NEW, such as Revoke=Recall, but got {text}")
        renames[old] = new
    return renames


@command.command("update", cls=Subcommand)
@click.argument("traces", nargs=-1, required=True, metavar="FOLDER...", type=click.Path(path_type=Path))
@options.trace_model
@options.node
@options.candidates
@options.parameter
@click.option(
    "--rename",
    "renames",
    multiple=True,
    callback=_parse_renames,
    metavar="OLD=NEW",
    help="A rename that cannot be inferred. Repeatable.",
)
@click.option(
    "--removed",
    multiple=True,
    metavar="STEP",
    help="An action or handler that a fix has deleted, if a new one could be taken for it. Repeatable.",
)
def update(
    traces: tuple[Path, ...],
    model: str | None,
    node: Implementation | None,
    candidates: tuple[str, ...],
    parameters: dict[str, str],
    renames: dict[str, str],
    removed: tuple[str, ...],
) -> None:
    """Migrate stale traces after renames in the model, or after a fix that deletes a step.

    A trace whose bug is fixed keeps its steps under the new names. Files that are current, unreadable or cannot be
    migrated stay unchanged. The exit status is 2 if a trace is still stale or invalid, and 0 otherwise.
    """
    models = ModelResolver(model, candidates, parameters, node)
    statuses = {_update(file, models, renames, removed) for file in find_trace_files(traces)}
    raise click.exceptions.Exit(
        ExitStatus.HOLDS if statuses <= {ExitStatus.HOLDS, None} != {None} else ExitStatus.ERROR
    )


def _update(
    file: TracePath, models: ModelResolver, renames: Mapping[str, str], removed: Sequence[str]
) -> ExitStatus | None:
    """Migrate one file and print the outcome. Return None if it belongs to another model."""
    try:
        status, message = _migrate(file, models, renames, removed)
    except UnrelatedTrace as other:
        status, message = None, f"skipped: {other}"
    except ModelError as error:
        print_stderr(fit_terminal(str(relativize_error(error)), stderr=True))
        status, message = ExitStatus.ERROR, f"unchanged: {error.what}"
    print_stdout(fit_terminal(f"{file.path}: {message}"))
    return status


def _migrate(
    file: TracePath, models: ModelResolver, renames: Mapping[str, str], removed: Sequence[str]
) -> tuple[ExitStatus, str]:
    """Migrate a trace if it is stale. Raises: `ModelError`, `UnrelatedTrace`."""
    recording = read_saved_trace(file.path)
    loaded = models.model_among(recording)[0] if file.among else models.model(recording)
    model = with_recorded_proofs(loaded.model, recording)
    migration = refind(recording, model, models.given(recording, loaded), renames=renames, removed=removed)
    if migration.found is not None:
        text = write(replace(migration.found, model=loaded.name))
    elif migration.rewritten:
        text = migration.rewritten
    elif migration.replayed.outcome is Replay.STALE:
        return ExitStatus.ERROR, f"migration failed: {migration.replayed}\n  {_advise(migration.replayed)}"
    else:
        return ExitStatus.HOLDS, f"unchanged: {migration.replayed}"
    saved, lines = _replace(file.path, recording, text), _summary_lines(migration)
    if migration.removed != recording.header.removed:
        forget_stops(saved)
    if saved != file.path:
        lines.append(f"  renamed to {saved}")
    return ExitStatus.HOLDS, "\n".join(lines)


def _advise(stale: Replayed) -> str:
    if stale.is_as_recorded or stale.has_recorded_behaviour:
        return "if the bug is fixed, undo the fix and run this again; if it was no bug, remove the file"
    return (
        "if something was renamed, add --rename OLD=NEW; if a fix has deleted the step, add --removed STEP; "
        "if the trace no longer applies, remove the file"
    )


def _replace(path: Path, recording: Recording, text: str) -> Path:
    """Replace a trace file. If its name was derived from its content, derive a new one."""
    name = name_of(open_recording(text))
    if path.name != name_of(recording) or path.name == name:
        return write_into(path.parent, path.name, text)
    saved = save_as(path.parent, name, text)
    path.unlink()
    move_stops(path, saved)
    return saved


def _summary_lines(migration: Refound) -> list[str]:
    first = "updated: the same steps, with the names of the current model"
    if migration.removed:
        first = f"updated: fixed by the removal of {', '.join(migration.removed)}; it fails again if that returns"
    elif migration.replayed.outcome is not Replay.STALE and not migration.renamed:
        first = "updated: the same steps, with the current definition of the property"
    if migration.found is not None:
        length, before = migration.found.length, migration.replayed.recorded_length
        instead = f" instead of {before:,}" if length != before else ""
        first = f"updated: {migration.found.violated} is violated after {pluralise(length, 'step')}{instead}"
    return [click.style(first, fg="green"), *(f"  {old} is now {new}" for old, new in migration.renamed.items())]
