"""`quorate follow`: trace validation from the command line."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import click

from ...logs import Followed, Reader, follow, reader_in
from ...models.language import Protocol
from ...models.language.external import reject_external
from ..core import LimitExceeded
from ..loading.importing import find_import_folder, import_with_siblings
from ..loading.model import ModelSpec, list_model_classes
from ..loading.namesakes import require_own_imports
from ..reporting.output import require_not_input
from . import options
from .command import Subcommand
from .driver import OutputOptions, command_limits, run_and_report
from .follow_text import RENDERER
from .progress import ProgressMeter
from .request_options import flags


@click.command("follow", cls=Subcommand)
@click.argument("logs", nargs=-1, required=True, metavar="LOG...")
@click.option(
    "--model",
    required=True,
    metavar="MODEL",
    callback=options.parse_model_names,
    help="The model to validate the logs against.",
)
@options.candidates
@options.size
@options.parameter
@click.option(
    "--log",
    "reader",
    metavar="FILE.py",
    type=click.Path(path_type=Path),
    help="A file whose read(line) converts a line to events. Default: the reader of MODEL, or JSON events.",
)
@options.names("--unlogged", "Actions and handlers that the log omits. They are inferred where needed.")
@options.names("--faulty", "The Byzantine processes, whose own lines are ignored and which may send anything.")
@click.option("--live", is_flag=True, help="Wait for more lines until one is refused or you press Ctrl-C.")
@click.option("--no-properties", is_flag=True, help="Skip invariants and assumptions, which are slow on long logs.")
@click.option("--every-state", is_flag=True, help="Evaluate even expensive properties in every state of a long log.")
@flags("time_limit", "memory_limit")
@options.reporting
@options.strict
@options.accept
def command(
    logs: tuple[str, ...],
    model: str,
    candidates: tuple[str, ...],
    size: str | None,
    parameters: dict[str, str],
    reader: Path | None,
    unlogged: tuple[str, ...],
    faulty: tuple[str, ...],
    live: bool,
    no_properties: bool,
    every_state: bool,
    time_limit: float | None,
    memory_limit: int | None,
    **report: Any,
) -> None:
    """Validate the LOGs of a real system against MODEL (trace validation).

    Each LOG is a file, optionally compressed with gzip, or - for standard input. Several logs need no common clock.
    Set cluster sizes with -p; parameters that only bound a model check are ignored. The exit status is 0 if the logs
    are accepted, 1 if a line is refused or violates a property, and 3 if the result is inconclusive.
    """
    if every_state and no_properties:
        raise click.UsageError("--every-state and --no-properties contradict each other; use one of them")
    require_not_input(map(Path, logs), report["output"], report["trace"])

    def validate(protocol: Protocol, progress: ProgressMeter) -> Followed:
        reject_external(protocol)
        return follow(
            logs,
            protocol,
            _load_reader(reader, protocol),
            unlogged,
            live,
            (KeyboardInterrupt, LimitExceeded),
            properties=not no_properties,
            every_state=every_state,
            faulty=faulty,
        )

    limits = command_limits(None, None, time_limit, memory_limit)
    run_and_report(ModelSpec(model, candidates, size, parameters), validate, OutputOptions(**report), RENDERER, limits)


def _load_reader(path: Path | None, protocol: Protocol) -> Reader | None:
    """Load the reader in a file, which may import the model's modules."""
    if path is None:
        return None
    classes = list_model_classes(type(protocol))
    module = import_with_siblings(path, dict.fromkeys(cls.__module__ for cls in classes))
    require_own_imports(find_import_folder(str(path)), classes)
    return reader_in(module)
