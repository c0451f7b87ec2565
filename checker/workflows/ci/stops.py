"""The record of how far each fixed trace gets, which shows when an edit makes one stop before it tests its fix.

A local experiment may get further than the committed model. So in a repository, a number counts only up to the
committed one, and the next run takes back what the experiment wrote.
"""

from __future__ import annotations

import json
import os
import tomllib
from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from ....models.language import ModelError
from ....traces import Replayed
from ...loading.git import GitError, find_top, git
from ...loading.git_changes import list_changed_files
from ...reporting.output import write
from ...runtime.signals import postponing_stops
from .document import TomlDocument

FILE_NAME = ".stops"
"""It is hidden, so that a pattern for the traces of a folder does not match it."""

_HEAD = """\
# The steps that each fixed trace takes, by check. quorate ci writes this file; commit it with the traces.
# It warns if a trace takes fewer. To accept that, remove the line.
"""

NO_LINE = "had no line for it"
STOPS_SOONER = "so it may no longer test its fix"
"""Parts of the warnings, each of which has its own next step."""

Counts = dict[tuple[str, str], int]


class _Expectation(NamedTuple):
    """The steps that a trace must take, or -1. The record `may_rise` if it can be taken back."""

    steps: int
    may_rise: bool = True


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
    earlier, may_rise = _expect(trace, {check: lines[check] for check in own})
    updated = {key: count for key, count in counts.items() if key[1] != trace.name or key[0] not in own}
    updated |= {(check, trace.name): max(steps, earlier) if may_rise else earlier for check in checks}
    if updated != counts:
        with suppress(ModelError):  # a checkout may be read-only
            _write(file, updated)
    if not lines and _is_discarded():
        return (
            f"{file} {NO_LINE}, so an edit that stops it sooner would go unnoticed; "
            "run quorate ci --only-kept, and commit that hidden file"
        )
    return _describe_shortfall(file, earlier, replayed)


def check_stop(trace: Path, replayed: Replayed) -> str:
    """Return a warning if a fixed trace stops sooner than it has for any check, or an empty string."""
    file = trace.with_name(FILE_NAME)
    try:
        return _describe_shortfall(file, read_expected_steps(trace) or 0, replayed)
    except ModelError as error:
        return _describe_unreadable(file, error)


def read_expected_steps(trace: Path) -> int | None:
    """Return the steps that a trace takes for every check, if known. Raises: `ModelError` if the record is invalid."""
    expected = [_expect(trace, {check: steps}).steps for check, steps in read_stops(trace).items()]
    return min((steps for steps in expected if steps >= 0), default=None)


def read_stops(trace: Path) -> dict[str, int]:
    """Return the recorded steps of a trace, by check. Raises: `ModelError` if the record is invalid."""
    counts = _read(trace.with_name(FILE_NAME))
    return {check: steps for (check, name), steps in counts.items() if name == trace.name}


def replace_trace(old: Path, new: Path, text: str, steps: int | None, *, keeps_stop: bool = True) -> None:
    """Write an updated trace together with its lines. It may have a new name in its folder, and take more `steps`.

    Unless it `keeps_stop`, it loses its lines. Raises: `ModelError` if a file cannot be written; none has then changed.
    """
    file = old.with_name(FILE_NAME)
    counts: Counts = {}
    with suppress(ModelError):  # the next replay reports that
        counts = _read(file)
    lines = {check: count for (check, name), count in counts.items() if name == old.name and keeps_stop}
    moved = {key: count for key, count in counts.items() if key[1] != old.name}
    for check, count in lines.items():
        is_least = count == min(lines.values())
        moved[check, new.name] = steps if steps is not None and is_least else max(count, steps or 0)
    # The lines come first and go last, so that even a killed process leaves no trace without them.
    both = counts | moved
    with postponing_stops():
        if both != counts:
            _write(file, both, new.name)
        try:
            write(new, text)
        except ModelError:
            if both != counts:
                _write(file, counts)
            raise
        if new != old:
            old.unlink()
        if moved != both:
            with suppress(ModelError):  # a line too many can only cause a warning
                _write(file, moved)


def _expect(trace: Path, lines: Mapping[str, int]) -> _Expectation:
    """Return what the `lines` of a trace mean, by check. The user may have lowered or removed them on purpose."""
    if not lines:
        return _Expectation(-1)
    recorded = max(lines.values())
    committed = {check: steps for (check, name), steps in _read_committed(trace.parent).items() if name == trace.name}
    if committed:
        own = [steps for check, steps in committed.items() if check in lines]
        return _Expectation(min(recorded, max(own or committed.values())))
    try:
        deleted = list_changed_files(find_top(trace.parent), "HEAD", "--diff-filter=D", patterns=["*.json"])
    except GitError:  # there is no repository, or no commit
        return _Expectation(recorded)
    # An update or a move of a committed trace has carried its line over. The line of a new trace is provisional.
    return _Expectation(recorded, may_rise=False) if deleted else _Expectation(-1)


def _read_committed(folder: Path) -> Counts:
    try:
        lines = git(folder, "cat-file", "blob", f"HEAD:./{FILE_NAME}")
        return _parse(tomllib.loads("".join(f"{line}\n" for line in lines)))
    except GitError, ModelError, tomllib.TOMLDecodeError, RecursionError:
        return {}


def _is_discarded() -> bool:
    """Return whether a file that is written now would miss the commit: a CI job ends, and a hook only adds a file."""
    return any(os.environ.get(variable, "").lower() not in ("", "0", "false") for variable in ("CI", "PRE_COMMIT"))


def _describe_shortfall(file: Path, earlier: int, replayed: Replayed) -> str:
    if replayed.possible_steps >= earlier:
        return ""
    return (
        f"it now takes {replayed.possible_steps} of its {replayed.recorded_length} steps, but took {earlier} before, "
        f"{STOPS_SOONER}; run quorate traces update, if necessary with the fix undone, or accept this by "
        f"removing its line from {file}"
    )


def _describe_unreadable(file: Path, error: ModelError) -> str:
    return f"{file} cannot be read ({error.what}); repair it, or delete it to start a new record"


def _read(file: Path) -> Counts:
    """Raises: `ModelError` if the file is unreadable or invalid."""
    return _parse(TomlDocument(file).table) if file.exists() else {}


def _parse(table: Mapping[str, object]) -> Counts:
    counts: Counts = {}
    for check, traces in table.items():
        if not isinstance(traces, dict) or not all(type(steps) is int for steps in traces.values()):
            raise ModelError("bad-configuration", 'each line must be "CHECK"."FILE" = STEPS')
        counts |= {(check, name): steps for name, steps in traces.items()}
    return counts


def _write(file: Path, counts: Counts, coming: str = "") -> None:
    """Write the lines of the traces that exist, and of one that is `coming`. Raises: `ModelError`."""
    lines = [
        f"{_quote(check)}.{_quote(name)} = {steps}\n"
        for (check, name), steps in sorted(counts.items())
        if name == coming or os.path.exists(file.parent / name)
    ]
    write(file, _HEAD + "".join(lines))


def _quote(key: str) -> str:
    return json.dumps(key, ensure_ascii=False)
