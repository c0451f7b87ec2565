"""`quorate replay`: replay saved counterexamples."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import click

from ...models.language import ModelError
from ...models.language.external import Implementation
from ...traces import Replayed
from ..loading.model_errors import relativize_error
from ..reporting.console import print_stderr, print_stdout
from ..reporting.verdicts import REPLAY_SEVERITIES, colour_of, replay_status
from ..reporting.warnings import warnings_as_data
from ..reporting.wrapping import fit_terminal
from ..runtime.exit_status import ExitStatus
from ..workflows.saved_traces import ModelResolver, TracePath, UnrelatedTrace, find_trace_files, read_saved_trace
from . import options
from .command import Subcommand

SCHEMA = "quorate.replay/2"
"""The name and version of the format."""


@dataclass(frozen=True)
class FileReplay:
    """Outcome for one trace file: a replay result, a reason for skipping it, or an error."""

    file: Path
    model: str = ""
    on_own_model: bool = False
    """Whether the trace was replayed on its own model instead of the requested one."""
    replayed: Replayed | None = None
    skipped: str = ""
    error: ModelError | None = None


@click.command("replay", cls=Subcommand)
@click.argument("traces", nargs=-1, required=True, metavar="TRACE...", type=click.Path(path_type=Path))
@options.trace_model
@options.node
@options.candidates
@options.parameter
@options.text_or_json
def command(
    traces: tuple[Path, ...],
    model: str | None,
    node: Implementation | None,
    candidates: tuple[str, ...],
    parameters: dict[str, str],
    style: str,
) -> None:
    """Replay each TRACE and report whether it still violates its property.

    A folder expands to its .json files; traces of other models in it are replayed on their own model or skipped. Each
    trace is reproduced, fixed (with the reason), stale (it refers to something that the model no longer has, or only
    its property has changed), or inconclusive (a weaker property or an undeclared limit may be all that ends it). The
    exit status is 1 if any violation is reproduced, 2 if any trace is stale or invalid, 3 if any is inconclusive, and
    0 otherwise.
    """
    models = ModelResolver(model, candidates, parameters, node)
    results = [_replay_file(file, models) for file in find_trace_files(traces)]
    print_stdout(_as_json(results) if style == "json" else fit_terminal(_as_text(results)))
    for message in dict.fromkeys(_error_messages(results)):
        print_stderr(fit_terminal(message, stderr=True))
    raise click.exceptions.Exit(_status(results))


def _replay_file(file: TracePath, models: ModelResolver) -> FileReplay:
    try:
        recording = read_saved_trace(file.path)
        loaded, on_own_model = models.model_among(recording) if file.among else (models.model(recording), False)
        return FileReplay(file.path, loaded.name, on_own_model, models.replay(recording, loaded))
    except UnrelatedTrace as other:
        return FileReplay(file.path, skipped=str(other))
    except ModelError as error:
        return FileReplay(file.path, error=relativize_error(error))


def _error_messages(results: list[FileReplay]) -> Iterable[str]:
    yield from (str(result.error) for result in results if result.error)
    if all(result.skipped for result in results):
        yield "error[bad-trace]: no trace was replayed: all belong to other models"


def _status(results: Iterable[FileReplay]) -> ExitStatus:
    statuses = {_status_of(result) for result in results if not result.skipped}
    worst_first = ExitStatus.VIOLATED, ExitStatus.ERROR, ExitStatus.INCONCLUSIVE, ExitStatus.HOLDS
    return next((status for status in worst_first if status in statuses), ExitStatus.ERROR)


def _status_of(result: FileReplay) -> ExitStatus:
    return ExitStatus.ERROR if result.replayed is None else replay_status(result.replayed)


def _as_text(results: list[FileReplay]) -> str:
    lines = [f"{result.file}: {_format_replay(result)}" for result in results]
    if len(results) > 1:
        counted = Counter(_outcome(result) for result in results)
        lines.append(", ".join(f"{times} {outcome}" for outcome, times in counted.items()))
    return "\n".join(lines)


def _format_replay(result: FileReplay) -> str:
    if result.replayed is None:
        why = result.error.what if result.error else result.skipped
        return click.style(f"{_outcome(result)}: {why}", fg="yellow")
    first, *others = result.replayed.describe().splitlines()
    own = [f"  replayed on its own model, {result.model}"] if result.on_own_model else []
    return "\n".join([click.style(first, fg=colour_of(REPLAY_SEVERITIES[result.replayed.outcome])), *own, *others])


def _outcome(result: FileReplay) -> str:
    if result.replayed is None:
        return "skipped" if result.skipped else "not replayed"
    return result.replayed.outcome.value


def _as_json(results: list[FileReplay]) -> str:
    return json.dumps({"schema": SCHEMA, "traces": [_data(result) for result in results]}, indent=2)


def _data(result: FileReplay) -> dict[str, Any]:
    header: dict[str, Any] = {"file": str(result.file), "outcome": _outcome(result)}
    if result.replayed is None:
        return header | ({"reason": result.skipped} if result.skipped else {"error": str(result.error)})
    replayed = result.replayed
    shown = {
        "model": result.model,
        "kind": replayed.kind,
        "property": replayed.violated,
        "length": replayed.recorded_length,
    }
    where = {"step": replayed.step, "action": replayed.action, "reason": replayed.reason}
    states = {"differs_from": replayed.differs_from, "difference": replayed.difference, "raised": dict(replayed.raised)}
    remarks: dict[str, Any] = {}
    if replayed.has_detours:
        remarks["has_detours"] = True
    if replayed.remarks:
        remarks["remarks"] = list(replayed.remarks)
    if replayed.detours_reach:
        remarks["detours_reach"] = replayed.detours_reach
    if replayed.warnings:
        remarks |= warnings_as_data(replayed.warnings)
    return header | shown | where | states | remarks
