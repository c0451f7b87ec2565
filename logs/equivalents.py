"""Faster equivalents of bundled property code that is slow on a long replicated log.

The originals are written for the compiler, which sees logs of a few entries. Each equivalent reads the same fields and
returns the same value, which `tests/logs/test_equivalents.py` checks. A model's own code always runs as written.
"""

from __future__ import annotations

import sys
from collections.abc import Callable
from importlib.util import resolve_name
from itertools import combinations
from typing import Any

from ..invariants import logs
from ..invariants.members import entries_of, length_of
from ..models.language import Has, Protocol

Function = Callable[..., Any]


def equivalent_property(function: Function) -> Function:
    """Return the faster equivalent of a property, or else the property itself."""
    return _PROPERTIES.get(function, function)


def equivalent_history(protocol: type[Protocol], name: str) -> Function | None:
    """Return the faster equivalent of a history method, if the protocol inherits it and its helpers unchanged."""
    raft = sys.modules.get(resolve_name("..models.raft.raft", __package__))  # Other models need not import it.
    if raft and getattr(protocol, name) is raft.Raft.remember:
        return _Remember(raft.Committed) if getattr(protocol, "was_committed", 0) is raft.Raft.was_committed else None
    return None


class _Remember:
    """`Raft.remember`, which skips the indices that are known to have a record."""

    def __init__(self, record: type) -> None:
        self._record = record
        self._committed: frozenset[Any] = frozenset()
        self._indices: set[int] = set()
        self._first_missing = 1

    def __call__(self, after: Any, before: Any) -> None:
        pairs = zip(before.all_servers, after.all_servers, strict=True)
        after.requested += sum(max(0, length_of(new) - length_of(old)) for old, new in pairs if new.leads())
        after.led |= frozenset((server.term, server.id) for server in after.all_servers if server.leads())
        self._index(after.committed)
        added = [
            self._record(index, entry, server.term)
            for server in after.all_servers
            for index, entry in enumerate(
                entries_of(server)[self._first_missing - 1 : server.commit], self._first_missing
            )
            if index not in self._indices
        ]
        if added:
            after.committed |= frozenset(added)

    def _index(self, committed: frozenset[Any]) -> None:
        if committed is not self._committed:
            if not committed >= self._committed:  # The search has gone back.
                self._committed, self._indices, self._first_missing = frozenset(), set(), 1
            self._indices.update(commitment.index for commitment in committed - self._committed)
            self._committed = committed
            while self._first_missing in self._indices:
                self._first_missing += 1


def _has_bare_terms(p: Has[logs.Keeps]) -> bool:
    """Return whether a member may keep terms without commands, which only the original properties compare."""
    return any(hasattr(process, "logged_terms") for process in p.members)


def _log_matching(p: Has[logs.Keeps]) -> bool:
    if _has_bare_terms(p):
        return logs.log_matching(p)
    for one, other in combinations([entries_of(process) for process in p.members], 2):
        if not _is_one_a_prefix(one, other):
            pairs = list(zip(one, other, strict=False))
            first = next(index for index, (a, b) in enumerate(pairs) if a is not b and a != b)
            if any(mine.term == theirs.term for mine, theirs in pairs[first:]):
                return False
    return True


def _committed_prefix_agreement(p: Has[logs.Commits]) -> bool:
    if _has_bare_terms(p):
        return logs.committed_prefix_agreement(p)
    prefixes = [entries_of(process)[: process.commit] for process in p.members]
    return all(_is_one_a_prefix(one, other) for one, other in combinations(prefixes, 2))


def _log_terms(p: Has[logs.Leads]) -> bool:
    if _has_bare_terms(p):
        return logs.log_terms(p)
    pairs = [(process, [entry.term for entry in entries_of(process)]) for process in p.members]
    return all(terms == sorted(terms) for _, terms in pairs) and all(
        terms[-1] <= process.epoch() for process, terms in pairs if terms
    )


def _state_machine_safety(p: logs.RemembersCommits) -> bool:
    for log in p.committed_logs():
        size = len(log)
        for commitment in p.commitments():
            if (
                commitment.index <= size
                and (entry := log[commitment.index - 1]) is not commitment.entry
                and entry != commitment.entry
            ):
                return False
    return True


def _is_one_a_prefix(one: tuple[Any, ...], other: tuple[Any, ...]) -> bool:
    return one[: len(other)] == other[: len(one)]


_PROPERTIES: dict[Function, Function] = {
    logs.log_matching: _log_matching,
    logs.log_terms: _log_terms,
    logs.state_machine_safety: _state_machine_safety,
    logs.committed_prefix_agreement: _committed_prefix_agreement,
}
