"""Labels, colours and exit statuses of verdicts. An outcome's colour follows from the status that it stands for."""

from __future__ import annotations

import click

from ...traces import Replay, Replayed
from ..core import Result, StopReason, Verdict
from ..runtime.exit_status import ExitStatus

STATUSES = {
    Verdict.HOLDS: ExitStatus.HOLDS,
    Verdict.VIOLATED: ExitStatus.VIOLATED,
    Verdict.INCONCLUSIVE: ExitStatus.INCONCLUSIVE,
}

REPLAY_SEVERITIES = {
    Replay.REPRODUCED: ExitStatus.VIOLATED,
    Replay.FIXED: ExitStatus.HOLDS,
    Replay.STALE: ExitStatus.ERROR,
    Replay.INCONCLUSIVE: ExitStatus.INCONCLUSIVE,
}

_COLOURS = {ExitStatus.HOLDS: "green", ExitStatus.VIOLATED: "red"}


def colour_of(severity: ExitStatus) -> str:
    """Return green for a pass, red for a violation and yellow for anything else."""
    return _COLOURS.get(severity, "yellow")


def format_label(text: str, severity: ExitStatus, width: int = 0) -> str:
    """Return an outcome's name in upper case, bold and coloured."""
    return click.style(f"{text.upper():{width}}", fg=colour_of(severity), bold=True)


def verdict_label(verdict: Verdict, width: int = 0) -> str:
    """Return the coloured, upper-case verdict."""
    return format_label(verdict.value, STATUSES[verdict], width)


def headline_label(result: Result, width: int = 0) -> str:
    """Return the label of a whole check. An interrupted one skipped searches, so it must not read as a pass."""
    if result.interrupted and result.verdict is Verdict.HOLDS:
        return format_label("interrupted", ExitStatus.INTERRUPTED, width)
    return verdict_label(result.verdict, width)


VERDICT_WIDTH = max(len(verdict.value) for verdict in Verdict)
"""The width of the longest verdict."""


def is_unfinished(result: Result) -> bool:
    """Return whether a limit or a budget has stopped a check that has no failing run, so that a job may pass."""
    return not (result.exhaustive or result.has_unrefuted_run) and result.stop_reason is not StopReason.WORKER_LOST


def has_begun(result: Result) -> bool:
    """Return whether a search took a step, or checked the initial states where the user asked for no more.

    Real nodes that did none of their work have not begun either.
    """
    if result.engine == "external" and any(doubt.lacks_progress for doubt in result.doubts):
        return False
    is_counted = result.stop_reason in (StopReason.STATES, StopReason.DEPTH, StopReason.WALKS)
    return any(result.actions.values()) or result.depth > (0 if is_counted else 1)


def replay_status(replayed: Replayed) -> ExitStatus:
    """Return the exit status of a replay. A plain run that is still possible shows no violation."""
    if replayed.shows_open_run:
        return ExitStatus.INCONCLUSIVE
    if replayed.outcome is Replay.REPRODUCED and not replayed.shows_violation:
        return ExitStatus.HOLDS
    return REPLAY_SEVERITIES[replayed.outcome]


def status(result: Result) -> ExitStatus:
    """Return the exit status. A violation takes precedence over a later interrupt."""
    if result.interrupted and result.verdict is not Verdict.VIOLATED:
        return ExitStatus.INTERRUPTED
    return STATUSES[result.verdict]
