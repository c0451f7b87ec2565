"""The text of the failing runs that leave a result inconclusive until the user settles them."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator

import click

from ...models.language.diagnostics import Diagnostic, list_unaccepted
from ...traces import Trace
from ...traces.display.model_values import format_source_path, printable
from ...traces.export.text import format_causes, format_steps
from .warnings import format_warnings

LABEL_WIDTH = 10


def format_open_runs(warnings: Iterable[Diagnostic], render: Callable[[Trace], str] | None = None) -> str:
    """Return each open run with the lines that settle it. By default, a trace has only its steps and causes."""
    return "\n\n".join(block for warning in list_unaccepted(warnings) for block in _list_blocks(warning, render))


def format_other_warnings(warnings: Iterable[Diagnostic]) -> str:
    """Return a line for each warning that `format_open_runs` does not show."""
    return format_warnings(warning for warning in warnings if warning.run is None or warning.is_accepted)


def _list_blocks(warning: Diagnostic, render: Callable[[Trace], str] | None) -> Iterator[str]:
    run = warning.run
    if run is None:
        return
    rows = [("found", run.finding)]
    if run.trace is not None:
        title = "unconfirmed counterexample" + (f" to {run.name}" if run.name and run.trace.kind != "error" else "")
        yield f"{click.style(printable(title), bold=True)}\n\n{(render or format_steps)(run.trace).rstrip()}"
        for cause, *bindings in format_causes(run.trace) if render is None else ():
            rows += [("because", cause), *(("", f"  {binding}") for binding in bindings)]
    if warning.place:
        rows.append(("at", f"{format_source_path(warning.place.file)}:{warning.place.line}"))
    rows.append(("to settle", f"{run.remedy} [{warning.name}]"))
    yield "\n".join(f"{label:{LABEL_WIDTH}}  {text}" for label, text in rows)
