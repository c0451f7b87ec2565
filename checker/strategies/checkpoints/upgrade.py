"""The decision to continue from a stored checkpoint, to compute its levels again, or to refuse it.

Suppose that the model's digest differs from the stored one. If this release wrote the checkpoint, the user has edited
the model, and it is refused. If another release did, the upgrade may be the cause, so the levels are computed again.
Stored states are used only if nothing differs. Another layout alone is never refused.
"""

from __future__ import annotations

from collections.abc import Mapping

from ...engines.distributed.checkpoints import StoredSearch
from ...engines.distributed.manifest import SCHEMA_1, Manifest
from ...ir import Program
from .identity import MEANING, installed_release

LAYOUT_WARNING = (
    "the checkpoint has another state layout, so its levels are computed again once;"
    " its files are kept until the search has caught up"
)
UPGRADE_WARNING = (
    "another release of quorate wrote the checkpoint, and the upgrade or an edit may have changed the model's meaning,"
    " so its levels are computed again once; its files are kept, and move to {folder} when the search has caught up"
)


def judge_stored(program: Program, current: Mapping[str, str], stored: Manifest) -> StoredSearch:
    """Return the identity of a stored search in the terms of the current one, and how far to trust it."""
    identity = _translate(stored.asked) if stored.schema == SCHEMA_1 else dict(stored.asked)
    trusted = True
    may_be_outdated = stored.release != installed_release()
    if may_be_outdated and program.reorderings and _has_more_symmetry(current, identity):
        # Earlier releases turned symmetry off for the iterations that now evaluate every item.
        identity["symmetry"] = current["symmetry"]
        trusted = False
    if identity.get("messages") == "any" and not stored.bounded:  # this search uses symmetry with or without the flag
        identity["symmetry"] = current["symmetry"]
        if may_be_outdated and any(notice.hides_failure for notice in program.notices):
            trusted = False  # that release may have used a symmetry that hides a failure
    if not may_be_outdated or identity == current:
        return StoredSearch(identity, trusted, may_be_outdated)
    return StoredSearch(_with_current_meaning(program, identity, current), False, True)


def _has_more_symmetry(current: Mapping[str, str], old: Mapping[str, str]) -> bool:
    before, now = (set(identity.get("symmetry", "").split(", ")) - {""} for identity in (old, current))
    return before < now


def _with_current_meaning(program: Program, old: Mapping[str, str], current: Mapping[str, str]) -> dict[str, str]:
    """Replace the entries that an upgrade can change. The user's options remain, and must still match."""
    identity = dict(old)
    for key in {*old, *current}:
        is_added_or_removed = key.startswith("parameter ") and (key in old) != (key in current)
        if key in MEANING or is_added_or_removed:
            identity.pop(key, None)
            if key in current:
                identity[key] = current[key]
    # An upgrade can add or rename properties. Only an option leaves out one that the model still has.
    omitted = set(old["properties"].split(", ")) - set(current["properties"].split(", "))
    if not any(declared.name in omitted for declared in program.properties):
        identity["properties"] = current["properties"]
    return identity


def _translate(old: Mapping[str, str]) -> dict[str, str]:
    """Return the identity of a checkpoint of format 1. Its model matches no digest, so it is always computed again."""

    def listed(key: str, empty: str) -> str:
        return "" if old.get(key, empty) == empty else old[key]

    return {
        "properties": listed("what is checked", "no property"),
        "model": old.get("the model", ""),
        **{key.removeprefix("the "): value for key, value in old.items() if key.startswith("the parameter ")},
        "without": listed("what is left out", "no step"),
        "symmetry": listed("symmetry", "off"),
        "messages": "any" if old.get("the number of messages") == "any" else "bounded",
        "deadlock": "on" if old.get("--deadlock") == "given" else "off",
        "all": "on" if old.get("--all") == "given" else "off",
    }
