"""`quorate traces`: migrate saved traces after a model changes."""

from __future__ import annotations

import shlex
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path

import click

from ...models.language import ModelError
from ...models.language.external import Implementation
from ...traces import Recording, Replay, name_of, open_recording
from ...traces.display.model_values import pluralise
from ...traces.stored.files import write_recording
from .. import Refound, refind
from ..loading.model import LoadedModel
from ..loading.model_errors import relativize_error
from ..loading.trace_matching import with_recorded_proofs
from ..reporting.console import print_stderr, print_stdout
from ..reporting.trace_files import find_free_path, save_as
from ..reporting.wrapping import fit_terminal
from ..runtime.exit_status import ExitStatus
from ..workflows.ci.next_steps import as_argument
from ..workflows.ci.stops import read_expected_steps, read_stops, replace_trace
from ..workflows.saved_traces import ModelResolver, TracePath, UnrelatedTrace, find_trace_files, read_saved_trace
from . import options
from .command import Subcommand, current_command_line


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
    """Bring saved traces up to date after a rewrite of the model, or after a fix that deletes a step.

    Each step is followed by its effects. A file is replaced only by a trace with the recorded effects, or by one that
    shows its violation today. The exit status is 2 if a trace is invalid or cannot be updated, and 0 otherwise.
    """
    updater = _Updater(ModelResolver(model, candidates, parameters, node), renames, removed)
    statuses = {updater.update(file) for file in find_trace_files(traces)}
    raise click.exceptions.Exit(
        ExitStatus.HOLDS if statuses <= {ExitStatus.HOLDS, None} != {None} else ExitStatus.ERROR
    )


@dataclass(frozen=True)
class _Updater:
    models: ModelResolver
    renames: Mapping[str, str]
    removed: Sequence[str]

    def update(self, file: TracePath) -> ExitStatus | None:
        """Migrate one file and print the outcome. Return None if it belongs to another model."""
        try:
            status, message = self._migrate(file)
        except UnrelatedTrace as other:
            status, message = None, f"skipped: {other}"
        except ModelError as error:
            print_stderr(fit_terminal(str(relativize_error(error)), stderr=True))
            status, message = ExitStatus.ERROR, f"unchanged: {error.what}"
        print_stdout(fit_terminal(f"{file.path}: {message}"))
        return status

    def _migrate(self, file: TracePath) -> tuple[ExitStatus, str]:
        """Raises: `ModelError`, `UnrelatedTrace`."""
        recording = read_saved_trace(file.path)
        migration = self._refind(file, recording)
        if migration.problem:
            lines = _describe_failure(migration)
        elif migration.rewritten:
            lines = _summary_lines(migration, recording)
            if (saved := self._replace(file.path, recording, migration)) != file.path:
                lines.append(f"  renamed to {saved}")
        else:
            lines = [f"unchanged: {migration.replayed}"]
        if migration.additional:
            added = open_recording(migration.additional)
            saved = save_as(file.path.parent, name_of(added), migration.additional)
            lines.append(f"  other steps violate {added.header.violated}, perhaps by another bug; they are in {saved}")
        if migration.problem:
            lines.append(f"  {_advise_on_failure(migration, file.path)}")
            if migration.proposed:
                lines.append(f"  {_ask_for_renames(migration.proposed)}")
            return ExitStatus.ERROR, "\n".join(lines)
        return ExitStatus.HOLDS, "\n".join(lines)

    def _replace(self, path: Path, recording: Recording, migration: Refound) -> Path:
        """Replace a trace file. If its name was derived from its content, derive a new one."""
        new, name = path, name_of(open_recording(migration.rewritten))
        if path.name == name_of(recording) and path.name != name:
            new = find_free_path(path.with_name(name))
        has_lost_step = bool(self.removed) and len(migration.removed) > len(recording.header.removed)
        keeps_stop = not (has_lost_step or migration.is_other_run)
        replace_trace(path, new, migration.rewritten, migration.possible_steps, keeps_stop=keeps_stop)
        return new

    def _refind(self, file: TracePath, recording: Recording) -> Refound:
        possible_steps, was_fixed = None, False
        with suppress(ModelError):  # the next replay reports an invalid record
            possible_steps, was_fixed = read_expected_steps(file.path), bool(read_stops(file.path))
        loaded = self.models.model_among(recording)[0] if file.among else self.models.model(recording)
        migration = refind(
            recording,
            with_recorded_proofs(loaded.model, recording),
            self.models.given(recording, loaded),
            renames=self.renames,
            removed=self.removed,
            possible_steps=possible_steps,
            was_fixed=was_fixed,
        )
        if migration.additional:
            return replace(migration, additional=_attribute(migration.additional, loaded))
        if migration.found is not None and migration.rewritten:
            return replace(migration, rewritten=_attribute(migration.rewritten, loaded))
        return migration


def _attribute(text: str, loaded: LoadedModel) -> str:
    """Return a trace as a counterexample of today's model."""
    recording = open_recording(text)
    header = replace(recording.header, model=loaded.name, module=loaded.model.__module__)
    return write_recording(replace(recording, header=replace(header, name=loaded.model.__qualname__)))


def _describe_failure(migration: Refound) -> list[str]:
    lines = [f"migration failed: {migration.replayed}"]
    if migration.problem != str(migration.replayed):
        lines.append(f"  {migration.problem}")
    return lines


def _advise_on_failure(migration: Refound, path: Path) -> str:
    replayed = migration.replayed
    if replayed.outcome is Replay.STALE and (replayed.is_as_recorded or replayed.has_recorded_behaviour):
        return "if the bug is fixed, undo the fix and run this again; if it was no bug, remove the file"
    advice = (
        "the file is unchanged; if something was renamed, add --rename OLD=NEW; if a fix has deleted the step, add "
        "--removed STEP; "
    )
    if migration.additional:
        return f"{advice}if the other steps show the same bug, run: {shlex.join(['rm', as_argument(path)])}"
    return (
        f"{advice}otherwise undo the fix and run this again; remove the file if the trace no longer applies, or if it "
        "fails without the fix too and a check has saved a new one"
    )


def _ask_for_renames(proposed: Mapping[str, str]) -> str:
    question = " and ".join(f"{old} is now {new}" for old, new in proposed.items())
    words = [word for old, new in proposed.items() for word in ("--rename", f"{old}={new}")]
    return f"if {question}, run: {current_command_line(without=())} {shlex.join(words)}"


def _summary_lines(migration: Refound, old: Recording) -> list[str]:
    new = open_recording(migration.rewritten)
    if migration.found is not None and not migration.additional:
        length, before = migration.found.length, migration.replayed.recorded_length
        instead = f" instead of {before:,}" if length != before else ""
        first = f"{migration.found.violated} is violated after {pluralise(length, 'step')}{instead}"
    elif len(migration.removed) > len(old.header.removed):
        first = f"fixed by the removal of {', '.join(migration.removed)}; it fails again if that returns"
    elif migration.replaced:
        first = f"the same effects, in {pluralise(new.header.length, 'step')} instead of {old.header.length:,}"
    elif new.steps == old.steps and not migration.renamed:
        first = "the same steps, with the current definition of the property"
    elif migration.renamed:
        first = "the same steps, with the names of the current model"
    else:
        first = "the same steps, with the arguments and fields of the current model"
    lines = [click.style(f"updated: {first}", fg="green")]
    if migration.is_other_run:
        lines.append("  these are other steps than the recorded ones; make sure that they show the same bug")
    lines += (f"  {before} is now {now}" for before, now in migration.renamed.items())
    lines += (f"  {before} is now {', then '.join(names)}" for before, names in migration.replaced.items())
    if migration.has_new_definition and new.steps != old.steps:
        lines.append(f"  it has the current definition of {new.header.violated}; make sure that this can catch the bug")
    return lines
