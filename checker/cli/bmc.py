"""`quorate bmc`: bounded model checking with an SMT solver."""

from __future__ import annotations

from typing import Any

import click

from ...models.language import Protocol
from ..core import Result
from ..loading.model import ModelSpec
from . import options
from .command import Subcommand
from .driver import OutputOptions, run
from .progress import ProgressMeter, ProgressStatistics, format_clock
from .request_options import flag


@click.command("bmc", cls=Subcommand)
@options.model
@flag("properties")
@click.option("--depth", type=click.IntRange(min=0), required=True, metavar="N", help="Maximum number of steps.")
@options.solver
@options.reporting
@options.verbose
@options.reports
@options.strict
@options.accept
def command(
    spec: ModelSpec,
    properties: tuple[str, ...],
    depth: int,
    time_limit: float | None,
    seed: int,
    **report: Any,
) -> None:
    """Search for a violation of at most N steps with an SMT solver (bounded model checking).

    This finds shallow bugs in large state spaces quickly. A violation (exit status 1) comes with a shortest
    counterexample. Otherwise the result is inconclusive (3), because a longer one may exist.
    """

    def search(protocol: Protocol, progress: ProgressMeter) -> Result:
        from .. import bmc

        return bmc(
            protocol,
            depth,
            properties=properties or None,
            time_limit=time_limit,
            seed=seed,
            progress=lambda statistics: progress.show_line(lambda: format_bmc_progress(spec, statistics, depth)),
        )

    run(spec, search, OutputOptions(**report))


def format_bmc_progress(spec: ModelSpec, statistics: ProgressStatistics, depth: int) -> str:
    """Format the search progress in steps. The depth statistic counts states, so it is one higher."""
    return f"{spec}  {max(0, statistics.depth - 1)} of {depth} steps  {format_clock(statistics.elapsed)}"
