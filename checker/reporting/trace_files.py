"""Save counterexamples and suggest commands to replay them."""

from __future__ import annotations

import os
import re
import shlex
from collections.abc import Sequence
from contextlib import suppress
from functools import partial
from itertools import chain, count
from pathlib import Path

from ...models.language.diagnostics import FailingRun
from ...models.language.external import node_arguments
from ...traces import EXPORTERS, Trace, name_of, open_recording
from ...traces import write as as_json
from ...traces.stored.naming import slugify
from ..core import Result
from ..loading.model import options_for
from .console import keep_verdict, print_stderr
from .output import write, write_into

FORMATS_BY_SUFFIX = {
    ".itf.json": "itf",
    ".json": "json",
    ".graphml": "graphml",
    ".dot": "dot",
    ".gv": "dot",
    ".mmd": "mermaid",
    ".mermaid": "mermaid",
    ".txt": "text",
    ".html": "html",
    ".svg": "svg",
    ".jsonl": "script",
}
"""Trace format by file suffix. The default is JSON."""

_SIGNATURES = {
    "json": rb'\A\{\s*"schema": "quorate\.trace/',
    "script": rb'\A\{"schema": "quorate\.script/',
    "itf": rb'\A\{\s*"#meta": \{\s*"format": "ITF",[^{]*"parameters": ',
    "graphml": rb'attr\.name="\w+_json"',
    "dot": rb"\Adigraph trace \{\n  graph \[rankdir=TB, newrank=true",
    "mermaid": rb"\AsequenceDiagram\n    participant p0 as ",
    "text": rb"(?m)^ +0  initial|\Acounterexample to induction: the first state",
    "html": rb'<html lang="en" class="quorate"',
    "svg": rb'\A<svg [^>]*class="quorate"',
}
"""Patterns that tell, from the start of a file, that the exporter of its format wrote it."""

_FILE = Path("FILE.json")


def format_of(path: Path) -> str:
    """Return the trace format that a file name selects."""
    return next((form for suffix, form in FORMATS_BY_SUFFIX.items() if path.name.lower().endswith(suffix)), "json")


def traces(result: Result) -> Sequence[tuple[str, Trace]]:
    """Return a result's counterexamples, each with the name of its property."""
    return [(v.name, v.found) for v in result.violations if v.found]


def list_open_traces(runs: Sequence[FailingRun]) -> Sequence[tuple[str, Trace]]:
    """Return the traces of some open runs, each with the name of its property."""
    return [(run.name, run.trace) for run in runs if run.trace]


def save_counterexamples(
    found: Sequence[tuple[str, Trace]], path: Path | None, folder: Path | None = None
) -> list[str]:
    """Save counterexamples and return messages for the user.

    The first goes to `path`, and the others to sibling files named after their properties. All go into `folder`.
    """
    if not found:
        _warn_if_unchanged(path)
        return []
    if path is None and folder is None:
        return ["to save it, add --trace FILE.json, then to replay it: " + _command(found[0][1], _FILE)]
    saves = [
        partial(_save_to_file, trace, path if i == 0 else _sibling_path(path, name), is_chosen=i == 0)
        for i, (name, trace) in enumerate(found)
        if path
    ]
    saves += [partial(_save_to_folder, folder, trace) for _, trace in found if folder]
    messages = []
    for save in saves:
        with keep_verdict():
            messages.append(save())
    return messages


def save_error_trace(trace: Trace, path: Path | None, folder: Path | None = None) -> None:
    """Save the trace that leads to a model error."""
    if path or folder:
        for message in save_counterexamples([("", trace)], path, folder):
            print_stderr(message)


def save_in_folder(folder: Path, trace: Trace) -> Path:
    """Save a trace in a folder under a name derived from its content, and return the path."""
    text = as_saved(trace)
    return save_as(folder, name_of(open_recording(text)), text)


def as_saved(trace: Trace) -> str:
    """Return the text of a trace's file, which has the definition of its property."""
    from ..definitions.stored import with_definition  # most checks save no trace, and start sooner without it

    return as_json(with_definition(trace))


def save_as(folder: Path, name: str, text: str) -> Path:
    """Save a trace under a name that quorate chose, or a numbered one if a file of the user's has it."""
    return write_into(folder, find_free_path(folder / name).name, text)


def find_free_path(path: Path) -> Path:
    """Return `path` or its first numbered sibling that holds nothing, or only a saved trace."""
    paths = chain([path], (_sibling_path(path, str(number)) for number in count(2)))
    return next(candidate for candidate in paths if not os.path.lexists(candidate) or _is_saved_trace(candidate))


def _is_saved_trace(path: Path) -> bool:
    with suppress(OSError):
        if path.is_file() and not path.is_symlink():
            with path.open("rb") as file:
                return re.search(_SIGNATURES[format_of(path)], file.read(4096)) is not None
    return False


def _save_to_folder(folder: Path, trace: Trace) -> str:
    path = save_in_folder(folder, trace)
    return f"the trace is saved in {path}; to replay it: {_command(trace, path)}"


def _save_to_file(trace: Trace, path: Path, *, is_chosen: bool) -> str:
    """Save a trace. Only a path that the user has chosen may replace a file that is no trace."""
    form, path = format_of(path), path if is_chosen else find_free_path(path)
    write(path, as_saved(trace) if form == "json" else EXPORTERS[form](trace))
    return f"the trace is in {path}" + (f"; to replay it: {_command(trace, path)}" if form == "json" else "")


def _command(trace: Trace, path: Path) -> str:
    return shlex.join(
        ["quorate", "replay", str(path), *options_for(trace.name), *node_arguments(trace.system.protocol)]
    )


def _sibling_path(path: Path, name: str) -> Path:
    stem, dot, suffixes = path.name.partition(".")
    return path.with_name(f"{stem}-{slugify(name)}{dot}{suffixes}")


def _warn_if_unchanged(path: Path | None) -> None:
    if path is not None and path.exists():
        print_stderr(f"no counterexample to save: {path} is unchanged")
