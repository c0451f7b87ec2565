"""Decide which changes between two versions weaken their check."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import NamedTuple

from ....models.language import ModelError
from ...core import Limits, Progress
from ...pipeline.execute import run_check
from ...pipeline.request import CheckRequest
from .definitions import list_weaker_definitions
from .lockstep import Lockstep
from .pair import Pair
from .premises import list_narrower_premises
from .version import Version
from .weakening import Weakening


class Review(NamedTuple):
    """The weakenings of a change, and a sentence for each that does not count because the change fixes a bug."""

    weakenings: tuple[Weakening, ...]
    excused: tuple[str, ...]


def start_lockstep(pair: Pair, limits: Limits, progress: Progress) -> Lockstep | None:
    """Return the search of both versions, or None if one has external processes."""
    base, candidate = pair.base, pair.candidate
    if not (base.system and candidate.system and base.definitions.program and candidate.definitions.program):
        return None
    asymmetric = base.definitions.program.asymmetric | candidate.definitions.program.asymmetric
    return Lockstep(base.system, candidate.system, asymmetric, limits, progress, pair.renames)


def review_change(pair: Pair, lockstep: Lockstep | None, find_bug: Callable[[], str], *, is_exact: bool) -> Review:
    """Collect the weakenings. `find_bug` returns a property that only the base violates, and is called only if needed.

    A rule that both a property and the steps use has two readings: a wrong quorum makes both wrong. If the base passes,
    nothing shows that the old rule was at fault.
    """
    found = [*list_weaker_definitions(pair), *list_narrower_premises(pair, lockstep, is_exact=is_exact)]
    bug = find_bug() if any(weakening.may_be_fix for weakening in found) else ""
    if not bug:
        return Review(tuple(found), ())
    excused = [f"{weakening.text}, as a part of the fix for {bug}" for weakening in found if weakening.may_be_fix]
    return Review(tuple(weakening for weakening in found if not weakening.may_be_fix), tuple(excused))


def list_violated(version: Version, request: CheckRequest) -> list[str]:
    """Check a version, and return the properties that it violates. Raises: `KeyboardInterrupt`."""
    try:
        with version.imported.activate():
            result = run_check(version.protocol, replace(request, is_brief=True))
    except ModelError:
        return []
    if result.interrupted:
        raise KeyboardInterrupt
    return [violation.name for violation in result.violations]
