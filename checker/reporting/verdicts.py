"""Labels, colours and exit statuses of verdicts."""

from __future__ import annotations

import click

from ..core import Result, Verdict
from ..runtime.exit_status import ExitStatus

_COLOURS = {Verdict.HOLDS: "green", Verdict.VIOLATED: "red", Verdict.INCONCLUSIVE: "yellow"}
_STATUSES = {
    Verdict.HOLDS: ExitStatus.HOLDS,
    Verdict.VIOLATED: ExitStatus.VIOLATED,
    Verdict.INCONCLUSIVE: ExitStatus.INCONCLUSIVE,
}


def verdict_label(verdict: Verdict, width: int = 0) -> str:
    """Return the coloured, upper-case verdict."""
    return click.style(f"{verdict.value.upper():{width}}", fg=_COLOURS[verdict], bold=True)


def headline_label(result: Result, width: int = 0) -> str:
    """Return the label of a whole check. An interrupted one skipped searches, so it must not read as a pass."""
    if result.interrupted and result.verdict is Verdict.HOLDS:
        return click.style(f"{'INTERRUPTED':{width}}", fg=_COLOURS[Verdict.INCONCLUSIVE], bold=True)
    return verdict_label(result.verdict, width)


VERDICT_WIDTH = max(len(verdict.value) for verdict in Verdict)
"""The width of the longest verdict."""


def status(result: Result) -> ExitStatus:
    """Return the exit status. A violation takes precedence over a later interrupt."""
    if result.interrupted and result.verdict is not Verdict.VIOLATED:
        return ExitStatus.INTERRUPTED
    return _STATUSES[result.verdict]
