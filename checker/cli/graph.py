"""`quorate graph`: draw the state graph of a small model."""

from __future__ import annotations

from pathlib import Path

import click

from ...models.language import ModelError
from ..core import state_graph
from ..loading.model import ModelSpec
from ..reporting.output import require_writable, write_output
from ..strategies.problem import compile_problem
from . import options
from .command import Subcommand
from .request_options import flags

FORMATS_BY_SUFFIX = {".svg": "svg", ".dot": "dot", ".gv": "dot", ".graphml": "graphml"}


@click.command("graph", cls=Subcommand)
@options.model
@options.names("--by", "Merge states that agree in these fields: role, servers.role, network; may be repeated.")
@click.option("--count", is_flag=True, help="Merge states with the same number of processes per value.")
@flags("properties", "without")
@click.option(
    "--max-states",
    type=click.IntRange(min=1),
    default=10_000,
    show_default=True,
    help="Fail if there are more states than this before merging.",
)
@click.option(
    "--output",
    metavar="FILE",
    callback=options.parse_path,
    help="Write to FILE: .svg, .dot or .graphml.  [default: SVG]",
)
def command(
    spec: ModelSpec,
    by: tuple[str, ...],
    count: bool,
    properties: tuple[str, ...],
    without: tuple[str, ...],
    max_states: int,
    output: Path | None,
) -> None:
    """Draw the state graph of MODEL.

    Initial and violating states are marked. Use --by to merge states if the graph is too large to read: quorate graph
    raft -p terms=1 --by role --count
    """
    require_writable(output)
    form = _format_of(output)
    # Deadlock checking makes a protocol without properties acceptable; it still has a graph.
    problem = compile_problem(spec.protocol(), properties or None, without=without, deadlock=not without).problem
    names = [p.name for p in problem.evaluator.properties]
    graph = state_graph(problem.system.protocol, without, max_states, names)
    write_output((graph.merged(*by, count=count) if by or count else graph).export(form), output)


def _format_of(path: Path | None) -> str:
    suffix = ".svg" if path is None else path.suffix.lower()
    if suffix not in FORMATS_BY_SUFFIX:
        raise ModelError("unknown-format", f"{path} must end in one of {', '.join(FORMATS_BY_SUFFIX)}")
    return FORMATS_BY_SUFFIX[suffix]
