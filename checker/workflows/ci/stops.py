"""The record of how far each fixed trace gets, which shows when an edit makes one stop before it tests its fix."""

from __future__ import annotations

import json
import os
from collections.abc import Collection, Sequence
from contextlib import suppress
from pathlib import Path

from ....models.language import ModelError
from ....traces import Replayed
from ...reporting.output import write
from .document import TomlDocument

FILE_NAME = ".stops"
"""It is hidden, so that a pattern for the traces of a folder does not match it."""

_HEAD = """\
# The steps that each fixed trace takes, by check. quorate ci writes this file; commit it with the traces.
# It warns if a trace takes fewer. To accept that, remove the line.
"""

Counts = dict[tuple[str, str], int]


def note_stop(trace: Path, checks: Sequence[str], configured: Collection[str], replayed: Replayed) -> str:
    """Record how far a fixed trace gets for the `checks` that share its replay. Return a warning, or an empty string.

    They take over the line of a check that is not `configured`, which has probably been renamed.
    """
    file, steps = trace.with_name(FILE_NAME), replayed.possible_steps
    try:
        counts = _read(file)
    except ModelError as error:
        return _describe_unreadable(file, error)
    lines = {check: count for (check, name), count in counts.items() if name == trace.name}
    own = [check for check in lines if check in checks] or [check for check in lines if check not in configured]
    earlier = max((lines[check] for check in own), default=-1)
    updated = {key: count for key, count in counts.items() if key[1] != trace.name or key[0] not in own}
    updated |= {(check, trace.name): max(steps, earlier) for check in checks}
    if updated != counts:
        _write(file, updated)
    if not lines and _is_discarded():
        return (
            f"{file} had no line for it, so an edit that stops it sooner would go unnoticed; "
            "run quorate ci --only-kept, and commit that hidden file"
        )
    return _describe_shortfall(file, earlier, replayed)


def check_stop(trace: Path, replayed: Replayed) -> str:
    """Return a warning if a fixed trace stops sooner than it has for any check, or an empty string."""
    file = trace.with_name(FILE_NAME)
    try:
        return _describe_shortfall(file, min(read_stops(trace).values(), default=-1), replayed)
    except ModelError as error:
        return _describe_unreadable(file, error)


def read_stops(trace: Path) -> dict[str, int]:
    """Return the recorded steps of a trace, by check. Raises: `ModelError` if the record is invalid."""
    counts = _read(trace.with_name(FILE_NAME))
    return {check: steps for (check, name), steps in counts.items() if name == trace.name}


def move_stops(old: Path, new: Path) -> None:
    """Keep the record of a trace that has a new name in its folder."""
    file = old.with_name(FILE_NAME)
    with suppress(ModelError):  # the next replay reports that
        counts = _read(file)
        moved = {(check, new.name if name == old.name else name): steps for (check, name), steps in counts.items()}
        if moved != counts:
            _write(file, moved)


def forget_stops(trace: Path) -> None:
    """Drop the record of a trace that is meant to stop at another step from now on."""
    file = trace.with_name(FILE_NAME)
    with suppress(ModelError):
        counts = _read(file)
        if (kept := {key: steps for key, steps in counts.items() if key[1] != trace.name}) != counts:
            _write(file, kept)


def _is_discarded() -> bool:
    """Return whether a file that is written now would miss the commit: a CI job ends, and a hook only adds a file."""
    return any(os.environ.get(variable, "").lower() not in ("", "0", "false") for variable in ("CI", "PRE_COMMIT"))


def _describe_shortfall(file: Path, earlier: int, replayed: Replayed) -> str:
    if replayed.possible_steps >= earlier:
        return ""
    return (
        f"it now takes {replayed.possible_steps} of its {replayed.recorded_length} steps, but took {earlier} before, "
        "so it may no longer test its fix; undo the fix and save the trace again, or accept this by removing its line "
        f"from {file}"
    )


def _describe_unreadable(file: Path, error: ModelError) -> str:
    return f"{file} cannot be read ({error.what}); repair it, or delete it to start a new record"


def _read(file: Path) -> Counts:
    """Raises: `ModelError` if the file is unreadable or invalid."""
    counts: Counts = {}
    for check, traces in TomlDocument(file).table.items() if file.exists() else ():
        if not isinstance(traces, dict) or not all(type(steps) is int for steps in traces.values()):
            raise ModelError("bad-configuration", 'each line must be "CHECK"."FILE" = STEPS')
        counts |= {(check, name): steps for name, steps in traces.items()}
    return counts


def _write(file: Path, counts: Counts) -> None:
    lines = [
        f"{_quote(check)}.{_quote(name)} = {steps}\n"
        for (check, name), steps in sorted(counts.items())
        if os.path.exists(file.parent / name)
    ]
    with suppress(ModelError):  # a checkout may be read-only
        write(file, _HEAD + "".join(lines))


def _quote(key: str) -> str:
    return json.dumps(key, ensure_ascii=False)
