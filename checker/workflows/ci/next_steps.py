"""The command that a person runs after a row of `quorate ci` has failed.

A stale trace needs `quorate traces update`, with the folder and the model of its check. Where no command can end a
failure, as with a violation, the next step is the one that shows it again. Every path is relative to the working
directory.
"""

from __future__ import annotations

import os
import shlex
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from ....models.language import ModelError
from ....models.language.diagnostics import Code, list_unaccepted, select_warnings
from ....traces import Replay, Replayed
from ...core import Result
from ...loading.importing import find_import_folder
from ...loading.model import is_bundled, options_for
from ...reporting import coverage_text
from ...reporting.formats import CaseOutcome, NextStep, ReportCase
from ...reporting.verdicts import is_unfinished
from ...strategies.traces.property_changes import CHANGED_PROPERTY, OTHER_SCHEME
from .entry import ConfiguredCheck
from .stops import NO_LINE, STOPS_SOONER


def with_next_step(case: ReportCase, entry: ConfiguredCheck) -> ReportCase:
    """Return a case of a check, or of one of its traces, with its next step and the line of the check."""
    remedy = None
    if isinstance(case.found, Replayed):
        remedy = _advise_on_replay(case.found, case.outcome, entry)
    elif isinstance(case.found, Result) and case.outcome is CaseOutcome.INCONCLUSIVE:
        remedy = _advise_on_inconclusive(case.found, entry)
    variables = _format_import_path(entry)
    if remedy:
        remedy = remedy._replace(command=variables + remedy.command)
    return replace(
        case, command=variables + case.command, remedy=remedy, place=entry.places["name"], variables=variables
    )


def advise_on_orphan(trace: Path, owners: Sequence[ConfiguredCheck], entries: Sequence[ConfiguredCheck]) -> NextStep:
    """Return the next step for a trace that no check replays. `owners` are the checks of its model."""
    # The folder of a check has its name, so a renamed check leaves one behind. The folder also has the record of stops.
    folder = trace.parent
    homeless = {entry.traces for entry in owners if not os.path.lexists(entry.traces) and entry.traces.parent.is_dir()}
    is_in_use = any(entry.traces.resolve().is_relative_to(folder.resolve()) for entry in entries)
    if len(homeless) == 1 and not is_in_use:
        command = shlex.join(["mv", as_argument(folder), as_argument(homeless.pop())])
        return NextStep("if its check was renamed", command)
    return NextStep("to see the folder of each check", "quorate config")


def advise_on_deleted(files: Sequence[Path], commit: str) -> NextStep:
    """Return the next step for the files of a trace folder that a change has deleted since a commit."""
    words = ["git", "--literal-pathspecs", "restore", f"--source={commit}", "--", *map(str, files)]
    return NextStep("to restore what was deleted", shlex.join(words))


def as_argument(path: Path) -> str:
    """Return a path that no command takes for an option."""
    return os.path.join(os.curdir, path) if str(path).startswith("-") else str(path)


def _advise_on_replay(replayed: Replayed, outcome: CaseOutcome, entry: ConfiguredCheck) -> NextStep | None:
    if outcome is CaseOutcome.VIOLATED:
        return None
    warnings = list_unaccepted(replayed.warnings)
    needs_update = any(
        part in warning for part in (CHANGED_PROPERTY, OTHER_SCHEME, STOPS_SOONER) for warning in warnings
    )
    if replayed.outcome is Replay.STALE or needs_update:
        model = options_for(str(entry.asked))
        if is_bundled(entry.asked.model):  # the trace may name another variant of it
            model = ["--model", entry.asked.model, *model]
        node = entry.asked.node.arguments if entry.asked.node else ()
        return NextStep(
            "to update it", shlex.join(["quorate", "traces", "update", as_argument(entry.traces), *model, *node])
        )
    if any(NO_LINE in warning for warning in select_warnings(warnings, Code.EARLY_STOP)):
        return NextStep("to record where it stops", "quorate ci --only-kept")
    return None


def _advise_on_inconclusive(result: Result, entry: ConfiguredCheck) -> NextStep | None:
    if not is_unfinished(result):
        return None
    unlimited = replace(entry.request, max_depth=None, max_states=None, state_limit=None, time_limit=None)
    if unlimited != entry.request:
        return NextStep("to search without its limits", replace(entry, request=unlimited).command)
    if result.coverage and not result.coverage.is_final:
        return NextStep("to search for longer", coverage_text.command(result))
    return None


def _format_import_path(entry: ConfiguredCheck) -> str:
    """Return `PYTHONPATH=FOLDER `, if the model may need it. Only `quorate ci` imports from the configuration's folder.

    A needless variable only makes a command longer, so a model that does not load gets it too.
    """
    folder = entry.folder.resolve()
    own_names = [name for name in (entry.asked.model, *entry.asked.candidates) if not is_bundled(name)]
    if all(find_import_folder(name) == folder for name in own_names):
        return ""
    try:
        entry.protocol()
    except ModelError:
        pass
    else:
        if folder not in entry.imported.import_folders:
            return ""
    inherited = ':"$PYTHONPATH"' if os.environ.get("PYTHONPATH") else ""
    return f"PYTHONPATH={shlex.quote(os.path.relpath(folder))}{inherited} "
