"""Clear a saved trace whose property has changed, if the solver shows that the property says no less than it did.

A trace has only digests of its property. The code comes from a commit that wrote the trace, so that the trace also
stays valid after the change is merged.
"""

from __future__ import annotations

from contextlib import suppress
from pathlib import Path

from ....models.language import ModelError
from ....traces import Recording
from ...definitions.stored import KINDS, find_edits
from ...loading.git import GitError, git
from ...loading.model_errors import convert_model_errors
from ...semantics import Step
from ..compare.definitions import judge_definitions
from ..compare.implication.answers import Answer
from ..saved_traces import read_saved_trace
from .base import check_out_base
from .entry import ConfiguredCheck
from .pairing import load_pair
from .stops import FILE_NAME

MAX_COMMITS = 3


def is_still_guarded(path: Path, last: Step, entry: ConfiguredCheck) -> bool:
    """Return whether today's property implies that of a commit which has the trace's digests."""
    try:
        commits = git(path.parent, "log", f"-{MAX_COMMITS}", "--follow", "--format=%H", "--", path.name)
        # The record is written with the fix, which may have come later than the trace.
        commits = [*git(path.parent, "log", f"-{MAX_COMMITS}", "--format=%H", "--", FILE_NAME), *commits]
    except GitError:  # there is no repository
        return False
    recording = read_saved_trace(path)
    for commit in dict.fromkeys(commits):
        with suppress(ModelError), convert_model_errors():  # the model of that commit need not load today
            if _implies(commit, recording, last, entry):
                return True
    return False


def _implies(commit: str, recording: Recording, last: Step, entry: ConfiguredCheck) -> bool:
    header = recording.header
    with check_out_base(commit, entry.folder) as base:
        configuration = base.load_configuration(entry.folder)
        entries = configuration.entries if configuration else ()
        old = next((other for other in entries if entry.name == other.name), entries[0] if len(entries) == 1 else None)
        if old is None:
            return False
        pair = load_pair(old, entry, base).pair
        with old.imported.activate():
            edits = find_edits(recording, pair.base.version.protocol, header.violated, last)
        if edits is None or edits.changes.own:
            return False
        for judged in judge_definitions(pair):
            kind, name = judged.key
            is_own = (
                kind == "assertion"
                if header.kind == "assertion"
                else (kind, name) == (KINDS[header.kind], header.violated)
            )
            if is_own and judged.decision.answer is not Answer.PROVED:
                return False
    return True
