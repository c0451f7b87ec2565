"""`quorate config`: show the effective CI configuration."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import click

from ...models.language import Place
from ...traces.display.model_values import format_bounds
from ..loading.model_errors import relative_to_cwd
from ..pipeline.planning.commands import option_values
from ..reporting.console import print_stdout
from ..workflows.ci.configuration import load_configuration
from ..workflows.ci.entry import ConfiguredCheck
from ..workflows.ci.values import FIELDS
from .command import Subcommand


@click.command("config", cls=Subcommand)
def command() -> None:
    """Show the checks that quorate ci runs and the source of each setting.

    Reads quorate.toml, or [tool.quorate] in pyproject.toml, from the current folder or its nearest parent within the
    repository.
    """
    configuration = load_configuration(Path())
    print_stdout("\n\n".join("\n".join(_lines(entry)) for entry in configuration.entries))


def _lines(entry: ConfiguredCheck) -> Iterator[str]:
    rows = [(key, value, _origin(entry.places.get(key))) for key, value in _values(entry).items() if value]
    width = max(len(value) for _, value, _ in rows)
    yield click.style(entry.name, bold=True)
    yield from (f"  {key:12}  {value:{width}}  {origin}" for key, value, origin in rows)
    yield f"  {click.style(entry.command, dim=True)}"


def _origin(place: Place | None) -> str:
    return f"{relative_to_cwd(place.file)}:{place.line}" if place else "default"


def _values(entry: ConfiguredCheck) -> dict[str, str]:
    """Return the effective settings by configuration key. Empty values are not displayed."""
    spec = entry.asked
    parameters = format_bounds(spec.parameters, str)
    options = {key: " ".join(option_values(entry.request, field)) for key, field in FIELDS.items()}
    model = {"model": spec.model, "with": " ".join(spec.candidates), "size": spec.size or "", "parameters": parameters}
    strict = {"strict": "true" if entry.is_strict else "", "accept": " ".join(map(str, entry.accepted))}
    if proof := entry.proof:
        proved = " ".join(proof.invariants or ["the default proof"])
        scope = {"prove": proved, "unbounded": " ".join(proof.unbounded), "any": " ".join(proof.any)}
        return {**model, **scope, **options, **strict, "traces": str(entry.traces)}
    return {
        **model,
        "from": entry.start,
        **options,
        "time": "" if entry.is_exact else _time(entry.request.seconds or entry.request.time_limit),
        "properties": options["properties"] or ("" if entry.request.never else "all but the lemmas"),
        "expect": f"violated: {entry.known}" if entry.known else "holds",
        **strict,
        "traces": str(entry.traces),
    }


def _time(seconds: float | None) -> str:
    return "until the required searches finish" if seconds is None else f"{seconds:g} s"
