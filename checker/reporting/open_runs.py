"""The text of the failing runs that leave a result inconclusive until the user settles them."""

from __future__ import annotations

from collections.abc import Callable, Iterator

import click

from ...models.language.diagnostics import Diagnostic, list_unaccepted
from ...traces import Trace
from ...traces.display.model_values import format_source_path, printable
from ...traces.export.text import format_causes, format_steps
from ..core import Result
from ..core.results.proof import Proof
from .warnings import format_warnings

LABEL_WIDTH = 10


def format_open_runs(found: Result | Proof, render: Callable[[Trace], str] | None = None) -> str:
    """Return each open run with the lines that settle it. By default, a trace has only its steps and causes."""
    return "\n\n".join(block for warning in _select_open(found) for block in _list_blocks(warning, render))


def format_other_warnings(found: Result | Proof) -> str:
    """Return a line for each warning that `format_open_runs` does not show."""
    shown = {warning.name for warning in _select_open(found)}
    return format_warnings(warning for warning in found.warnings if warning.name not in shown)


def _select_open(found: Result | Proof) -> list[Diagnostic]:
    return [warning for warning in list_unaccepted(found.warnings) if warning.run and found.open_runs]


def _list_blocks(warning: Diagnostic, render: Callable[[Trace], str] | None) -> Iterator[str]:
    run = warning.run
    assert run is not None
    rows = [("found", run.finding)]
    if run.trace is not None:
        title = "unconfirmed counterexample" + (f" to {run.name}" if run.name and run.trace.kind != "error" else "")
        yield f"{click.style(printable(title), bold=True)}\n\n{(render or format_steps)(run.trace).rstrip()}"
        for cause, *bindings in format_causes(run.trace) if render is None else ():
            if cause not in run.finding:
                rows += [("because", cause), *(("", f"  {binding}") for binding in bindings)]
    if warning.place:
        rows.append(("at", f"{format_source_path(warning.place.file)}:{warning.place.line}"))
    rows.append(("to settle", f"{run.remedy} [{warning.name}]"))
    yield "\n".join(f"{label:{LABEL_WIDTH}}  {text}" for label, text in rows)
