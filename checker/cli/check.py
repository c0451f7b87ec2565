"""`quorate check`: look for a violation for some time, or explore exactly the bounds that are named."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

import click

from ...models.language import Protocol
from .. import Result, check_for
from ..bounds.named import check_named
from ..engines import Engine
from ..ir.roles import on_messages
from ..loading.model import Asked
from ..loading.recorded import opened_at
from ..search import Progress, Scale
from . import options
from .command import Command
from .curves import Curves, require_svg
from .ending import limited
from .output import require_writable
from .quantities import as_seconds
from .running import Report, run

MINUTE = 60.0
"""Seconds within which a search that was not told any comes to its end."""

REST = 20.0
"""Seconds after the end of a search within which it has to tell what it found, as shortly as it can."""


@click.command("check", cls=Command)
@options.model
@click.option(
    "--time",
    "seconds",
    callback=as_seconds,
    metavar="TIME",
    help="Search for so long, within wider and wider bounds: 90 (s), 5m, 2h.  [default: 10, without named bounds]",
)
@options.exactly
@options.properties
@options.never
@options.without
@options.begin
@click.option("--symmetry", is_flag=True, help="Merge states that differ only in the names of interchangeable things.")
@click.option("--deadlock", is_flag=True, help="Report a state that no step leaves.")
@click.option("--all", "go_on", is_flag=True, help="Go on after a violation: one counterexample for each property.")
@click.option("--seed", type=int, default=0, show_default=True, help="Another one draws other bounds and other walks.")
@click.option("--max-depth", type=click.IntRange(min=1), metavar="N", help="End inconclusive at paths of N states.")
@options.limits
@options.engine
@options.scale
@click.option(
    "--curves",
    metavar="FILE",
    callback=options.as_path,
    help="Draw states, frontier and speed by depth as SVG, every few seconds: one sees whether the search will end.",
)
@options.reporting
@options.reports
@options.strict
def command(
    asked: Asked,
    seconds: float | None,
    exactly: bool,
    symmetry: bool,
    seed: int,
    max_depth: int | None,
    max_states: int | None,
    time_limit: float | None,
    memory_limit: int | None,
    engine: Engine,
    no_cache: bool,
    properties: tuple[str, ...],
    never: str | None,
    without: tuple[str, ...],
    begin: str | None,
    deadlock: bool,
    go_on: bool,
    threads: int | None,
    checkpoint: Path | None,
    resume: bool,
    disk: Path | None,
    cluster: str | None,
    shards: int | None,
    curves: Path | None,
    **report: Any,
) -> None:
    """Check the properties of MODEL.

    Without further options this takes 10 seconds, or up to a minute if the default bounds need it: it explores every
    state within these, then within wider ones, and random walks go beyond. With -p, --size or --exactly it explores
    exactly these bounds, to the end; so it does with --checkpoint or --disk.

    Wherever that is possible any number of messages is under way, each received any number of times or never. Bounds
    on them count if -p names one, and with --size and --exactly.

    Holds (exit status 0) means: in every state within the bounds that are told. A violation (1) comes with a shortest
    counterexample.
    """
    asked = replace(asked, begin=opened_at(begin))
    asking: dict[str, Any] = {"properties": properties or None, "never": never, "deadlock": deadlock, "go_on": go_on}
    asking |= {"without": without, "begin": asked.begin, "threads": threads, "cached": not no_cache}
    one_search = exactly, max_depth, max_states, engine != "auto"
    if seconds is not None and any((*one_search, time_limit)):
        raise click.UsageError(
            "--time looks for the bounds itself, so it does not go with --exactly, --engine or the limits of one search"
        )
    scale = _scale(Scale(checkpoint, resume, disk, cluster, shards), seconds)
    if seconds is None and (any((*one_search, checkpoint, disk, shards)) or asked.names_bounds):
        asking["scale"] = scale
        limits = limited(max_depth, max_states, time_limit, memory_limit)
        search: Callable[..., Result] = partial(check_named, symmetry=symmetry, engine=engine, limits=limits, **asking)
    else:
        seconds = time_limit if seconds is None else seconds
        limits = limited(None, None, (MINUTE if seconds is None else seconds) + REST, memory_limit)
        search = partial(check_for, seconds=seconds, seed=seed, cluster=cluster, limits=limits, **asking)

    def checked(protocol: Protocol, progress: Progress) -> Result:
        any_messages = not any(one_search) and not _bounds_messages(asked, protocol)
        drawing = Curves(curves, str(asked), progress) if curves else None
        result = search(protocol, any_messages=any_messages, progress=drawing or progress)
        if drawing:
            drawing.close(result)
        return result

    require_svg(curves)
    require_writable(curves, report["output"], report["trace"])
    run(asked, checked, Report(**report), limits)


def _scale(given: Scale, seconds: float | None) -> Scale | None:
    """What a search within named bounds may use, if that is anything. Errors: `click.UsageError`."""
    if given.shards and not given.cluster:
        raise click.UsageError("--shards are processes of a cluster: add --cluster ADDRESS")
    if seconds is not None and any((given.checkpoint, given.disk, given.shards)):
        raise click.UsageError(
            "--time looks for the bounds itself, while --checkpoint, --disk and --shards are for one search within "
            "named bounds: --time-limit ends that"
        )
    return None if given == Scale() else given


def _bounds_messages(asked: Asked, protocol: Protocol) -> bool:
    """Whether a command says how many messages there may be."""
    model = type(protocol)
    return asked.names_all_bounds or bool(on_messages(model.network) & model._defaults.keys() & asked.parameters.keys())
