"""Match the weakenings of a check with the `[[weakening]]` tables that a change has added."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence

from ...definitions.parts import digest_of
from ..compare.weakening import Weakening
from .configuration import Acceptance

SEPARATOR = "-"


def make_acceptance(check: str, weakenings: Sequence[Weakening]) -> Acceptance:
    """Return the table for some weakenings. Its `id` has a digest for each."""
    digests = (digest_of([weakening.content]) for weakening in weakenings)
    return Acceptance(check, tuple(weakening.line for weakening in weakenings), SEPARATOR.join(digests))


def list_added(now: Iterable[Acceptance], before: Iterable[Acceptance]) -> list[Acceptance]:
    """Return the tables that the base lacks. Its own were for an earlier change."""
    return list(Counter(now) - Counter(before))


def list_unaccepted(
    check: str, weakenings: Sequence[Weakening], proved: Sequence[Weakening], tables: Iterable[Acceptance]
) -> list[Weakening]:
    """Return the weakenings that no table covers. An older table may also list changes that are now `proved`."""
    accepted: list[Weakening] = []
    for table in tables:
        if table.check == check:
            accepted += _match_each(table, weakenings)
            accepted += _match_together(table, [*weakenings, *proved])
    return [weakening for weakening in weakenings if weakening not in accepted]


def _match_each(table: Acceptance, weakenings: Sequence[Weakening]) -> list[Weakening]:
    digests = table.id.split(SEPARATOR)
    if len(digests) != len(table.what):
        return []
    matched = []
    for line, digest in zip(table.what, digests, strict=True):
        matched += [each for each in weakenings if _is_named_by(each, line) and digest_of([each.content]) == digest]
    return matched


def _match_together(table: Acceptance, weakenings: Sequence[Weakening]) -> list[Weakening]:
    """Return the weakenings of a table that has one digest for all of them, as release 0.6.0 wrote it."""
    listed = [each for line in table.what for each in weakenings if _is_named_by(each, line)]
    is_whole = len(listed) == len(table.what)
    return listed if is_whole and digest_of([each.content for each in listed]) == table.id else []


def _is_named_by(weakening: Weakening, line: str) -> bool:
    """Return whether a line of a table is about a weakening. A summary may follow its text."""
    return line in (weakening.text, weakening.former_text) or line.startswith(f"{weakening.text}: ")
