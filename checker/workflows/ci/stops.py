"""The record of how far each fixed trace gets, which shows when an edit makes one stop before it tests its fix."""

from __future__ import annotations

import json
import tomllib
from contextlib import suppress
from pathlib import Path

from ....models.language import ModelError
from ....traces import Replayed
from ...reporting.output import write

FILE_NAME = ".stops"
"""It is hidden, so that a pattern for the traces of a folder does not match it."""

_HEAD = """\
# The steps that each fixed trace takes, by check. quorate ci writes this file; commit it with the traces.
# It warns if a trace takes fewer. To accept that, remove the line.
"""

Counts = dict[tuple[str, str], int]


def note_stop(trace: Path, check: str, replayed: Replayed) -> str:
    """Record how far a fixed trace gets. Return a warning if it used to get further, else an empty string."""
    file, steps = trace.with_name(FILE_NAME), replayed.possible_steps
    try:
        counts = _read(file)
    except (OSError, ValueError) as error:
        return f"{file} cannot be read ({error}); repair it, or delete it to start a new record"
    earlier = counts.get((check, trace.name), -1)
    if steps > earlier:
        _write(file, counts | {(check, trace.name): steps})
    if steps >= earlier:
        return ""
    return (
        f"it now takes {steps} of its {replayed.recorded_length} steps, but took {earlier} before, so it may no longer "
        f"test its fix; undo the fix and save the trace again, or accept this by removing its line from {file}"
    )


def move_stops(old: Path, new: Path) -> None:
    """Keep the record of a trace that has a new name in its folder."""
    file = old.with_name(FILE_NAME)
    with suppress(OSError, ValueError):  # the next replay reports that
        counts = _read(file)
        moved = {(check, new.name if name == old.name else name): steps for (check, name), steps in counts.items()}
        if moved != counts:
            _write(file, moved)


def _read(file: Path) -> Counts:
    """Raises: `OSError`; `ValueError` if the content is invalid."""
    counts: Counts = {}
    text = file.read_text(encoding="utf-8-sig") if file.exists() else ""
    for check, traces in tomllib.loads(text).items():
        if not isinstance(traces, dict) or not all(type(steps) is int for steps in traces.values()):
            raise ValueError('each line must be "CHECK"."FILE" = STEPS')
        counts |= {(check, name): steps for name, steps in traces.items()}
    return counts


def _write(file: Path, counts: Counts) -> None:
    lines = [
        f"{_quote(check)}.{_quote(name)} = {steps}\n"
        for (check, name), steps in sorted(counts.items())
        if file.with_name(name).exists()
    ]
    with suppress(ModelError):  # a checkout may be read-only
        write(file, _HEAD + "".join(lines))


def _quote(key: str) -> str:
    return json.dumps(key, ensure_ascii=False)
