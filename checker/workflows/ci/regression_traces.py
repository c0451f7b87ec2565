"""Replay the saved counterexamples of each check, and find those that no check replays."""

from __future__ import annotations

import os
import shlex
import time
from collections.abc import Hashable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from ....models.language import ModelError, Place
from ....models.language.diagnostics import Code, Diagnostic, list_unaccepted
from ....models.language.parameters import format_parameter_value, without_derived
from ....traces import Header, Replayed
from ....traces.stored.files import encode_parameters
from ...loading.model import load, options_for
from ...loading.model_errors import convert_model_errors
from ...loading.trace_matching import trace_matches_model
from ...pipeline.planning.rules import waived_rules
from ...reporting.formats import CaseResult, ReportCase
from ...runtime.cache import caching_on_disk
from ...strategies.traces.property_changes import CHANGED_PROPERTY
from ...strategies.traces.replay import list_constants
from ..saved_traces import ModelResolver, TracePath, UnrelatedTrace, find_trace_files, read_saved_trace
from .configuration import Configuration
from .entry import ConfiguredCheck
from .next_steps import advise_on_orphan, as_argument
from .stops import note_stop


def replay_saved_traces(entry: ConfiguredCheck, checks: Sequence[str]) -> list[ReportCase]:
    """Replay the saved traces of a check on its model, for all `checks` whose replay is the same.

    Checks may share a folder, so traces of other models are skipped; `orphan_traces` reports those that all skip.
    """
    if not (entry.traces.is_dir() and any(entry.traces.glob("*.json"))):
        return []
    with entry.loading():
        models = ModelResolver(entry.asked.model, entry.asked.candidates, {}, entry.asked.node)
        cases = [*_replay_folder(entry, models, checks)]
    return [_clear_changed_property(case, entry) for case in cases]


def identify_replay(entry: ConfiguredCheck) -> Hashable:
    """Return a key that is equal for the checks whose replays have the same results."""
    constants: dict[str, object] = {}
    if entry.traces.is_dir():
        # If the model does not compile, its check reports the error.
        is_cached = not entry.request.no_cache
        with suppress(ModelError), entry.imported.activate(), convert_model_errors(), caching_on_disk(is_cached):
            constants = list_constants(entry.protocol())
    return entry.traces, str(entry.asked), entry.asked.node, repr(constants)


def orphan_traces(configuration: Configuration) -> list[ReportCase]:
    """Return an error for each trace, in a check's folder or a subfolder of `traces/`, that no check replays."""
    entries = configuration.entries
    folders = {*(entry.traces for entry in entries), *configuration.file.parent.glob("traces/**/*/")}
    headers: dict[Path, Header] = {}
    for path in sorted({path for folder in folders for path in folder.resolve().glob("*.json")}):
        with suppress(ModelError):  # Not a trace. In a check's folder, the replay reports that.
            headers[path] = read_saved_trace(path).header
    for entry in entries:
        in_folder = {path: header for path, header in headers.items() if path.parent == entry.traces.resolve()}
        for path in _traces_of_model(entry, in_folder):
            del headers[path]
    owned = [(entry, _traces_of_model(entry, headers)) for entry in entries]
    cases = []
    for path, header in headers.items():
        shown = Path(os.path.relpath(path))
        remedy = advise_on_orphan(shown, [entry for entry, paths in owned if path in paths], entries)
        cases.append(replace(_orphan_case(str(shown), header), remedy=remedy, place=Place(str(path), 1)))
    return cases


def _traces_of_model(entry: ConfiguredCheck, headers: dict[Path, Header]) -> list[Path]:
    paths = list(headers)
    if paths:
        # If the model does not load, its check reports the error.
        with suppress(ModelError), entry.loading(), convert_model_errors():
            loaded = load(entry.asked.model, entry.asked.candidates)
            return [path for path in paths if trace_matches_model(headers[path], loaded)]
    return paths


def _orphan_case(path: str, header: Header) -> ReportCase:
    error = ModelError(
        "orphan-trace",
        f"no check replays {path}",
        because=f"no check of {header.model} uses its folder; a check may have been renamed or removed",
        instead="move it to the folder of its check, set that check's `traces` key to this folder, or delete it",
    )
    return ReportCase(path, shlex.join(["quorate", "replay", path, *options_for(header.model)]), error, 0.0)


def _replay_folder(entry: ConfiguredCheck, models: ModelResolver, checks: Sequence[str]) -> Iterator[ReportCase]:
    for file in find_trace_files((entry.traces,)):
        started = time.monotonic()
        case = _replay_file(file, models, entry, checks)
        if case is not None:
            node = entry.asked.node.arguments if entry.asked.node else ()
            command = shlex.join(["quorate", "replay", as_argument(file.path), *options_for(str(entry.asked)), *node])
            if isinstance(case, Replayed):
                command += "".join(f" -p {shlex.quote(override)}" for override in _list_overrides(case, file.path))
            seconds = time.monotonic() - started
            yield ReportCase(str(file.path), command, case, seconds, entry.known, entry.is_strict).accept(
                entry.accepted
            )


def _list_overrides(replayed: Replayed, path: Path) -> Iterator[str]:
    """Yield the constants that a replay took from its check, as `NAME=VALUE`."""
    if replayed.trace is None:
        return
    recorded = read_saved_trace(path).header.parameters
    used = replayed.trace.system.protocol
    for name, value in without_derived(type(used), encode_parameters(replayed.trace.system)).items():
        default = used._defaults.get(name)
        if name not in replayed.raised and value != recorded.get(name, default):
            yield f"{name}={format_parameter_value(used.parameters[name])}"


def _replay_file(
    file: TracePath, models: ModelResolver, entry: ConfiguredCheck, checks: Sequence[str]
) -> CaseResult | None:
    """Return the result of replaying a trace, or None if it belongs to another model or to a waived rule."""
    try:
        with convert_model_errors(), caching_on_disk(not entry.request.no_cache):
            recording = read_saved_trace(file.path)
            loaded, is_other = models.model_among(recording)
            waived = waived_rules(entry.protocol(), entry.request) if entry.request.waive_rules else entry.request.waive
            if is_other or recording.header.violated in waived:
                return None
            replayed = models.replay(recording, loaded, entry.protocol())
    except UnrelatedTrace:
        return None
    except ModelError as error:
        return error
    if replayed.trace:
        replayed = replace(replayed, trace=replace(replayed.trace, model=str(entry.asked)))
    if replayed.is_gone and (warning := note_stop(file.path, checks, entry.configured, replayed)):
        return replace(replayed, warnings=(*replayed.warnings, Diagnostic(warning, Code.EARLY_STOP, file.path.name)))
    return replayed


def _clear_changed_property(case: ReportCase, entry: ConfiguredCheck) -> ReportCase:
    """Replace the warning that the property of a trace has changed by a remark, if it says no less than before."""
    replayed = case.found
    if not isinstance(replayed, Replayed) or replayed.trace is None:
        return case
    changed = [warning for warning in list_unaccepted(replayed.warnings) if CHANGED_PROPERTY in warning]
    if not changed:
        return case
    from .trace_history import is_still_guarded  # other runs start sooner without it

    with caching_on_disk(not entry.request.no_cache):
        if not is_still_guarded(Path(case.name), replayed.trace.moments[-1].step, entry):
            return case
    warnings = tuple(warning for warning in replayed.warnings if warning not in changed)
    remark = "its property has changed since it was saved, and is proved to say no less"
    return replace(case, found=replace(replayed, warnings=warnings, remarks=(*replayed.remarks, remark)).settled())
