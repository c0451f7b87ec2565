"""Read a member's terms, commands and disk, however it represents them.

By default a member keeps whole entries in `log`. One that keeps something else defines some methods of `Unequal`.

Two members are compared by their terms, and by the commands that both have. If a member has data that none of these
methods returns, it seems to lack those entries. That makes a property about acknowledgements fail, but would make one
about votes pass. The latter therefore have `all_have_entries` in their witness.
"""

from __future__ import annotations

import typing
from typing import Any

from ..models.language import Has, Member, is_faulty
from ..models.language.optional_methods import if_defined

TERM_METHODS = "logged_terms", "stored_terms"
"""They count only together. One alone may be a helper of the protocol that means something else."""


class Unequal(Member, typing.Protocol):
    """The optional methods of a member. Each is used only if its class defines it."""

    def logged_entries(self) -> tuple[Any, ...]:
        """Return the entries that it has with their commands, from index 1."""
        ...

    def logged_terms(self) -> tuple[int, ...]:
        """Return the term of every entry that it has, with or without the command."""
        ...

    def stored_terms(self) -> tuple[int, ...]:
        """Return the terms that would survive a crash."""
        ...


def _log(process: Any) -> Any:
    return process.log


@if_defined("logged_entries", otherwise=_log)
def entries_of(process: Any) -> Any:
    """Return the entries that a process has with their commands."""
    return process.logged_entries()


def _count_entries(process: Any) -> int:
    return len(entries_of(process))


@if_defined(*TERM_METHODS, otherwise=_count_entries)
def length_of(process: Any) -> int:
    """Return the number of entries that a process has, with or without their commands."""
    return len(process.logged_terms())


def _term_of_entry(process: Any, position: int) -> Any:
    return entries_of(process)[position].term


@if_defined(*TERM_METHODS, otherwise=_term_of_entry)
def term_of(process: Any, position: int) -> Any:
    """Return the term of a process's entry. Positions count from 0."""
    return process.logged_terms()[position]


@if_defined(*TERM_METHODS, otherwise=entries_of)
def describe_log(process: Any) -> Any:
    """Return a process's log for an explanation: its entries, or their terms if it lacks a command."""
    entries = entries_of(process)
    return entries if len(entries) == length_of(process) else process.logged_terms()


def all_have_entries(p: Has[Member]) -> bool:
    """Return whether every correct member shows an entry. One that never does may keep them out of sight."""
    return all(length_of(process) > 0 or is_faulty(process) for process in p.members)


def _is_same_entry(process: Any, position: int, entry: Any) -> bool:
    return bool(entries_of(process)[position] == entry)


@if_defined(*TERM_METHODS, otherwise=_is_same_entry)
def has_entry_at(process: Any, position: int, entry: Any) -> bool:
    """Return whether this is the entry at a position of a process's log, as far as the process keeps it."""
    if position < len(entries_of(process)):
        return _is_same_entry(process, position, entry)
    return bool(term_of(process, position) == entry.term)


def _share_entries(one: Any, other: Any, length: int) -> bool:
    return bool(entries_of(one)[:length] == entries_of(other)[:length])


def _share_terms(one: Any, other: Any, length: int) -> bool:
    shared = min(length_of(one), length)
    return (
        shared == min(length_of(other), length)
        and all(term_of(one, position) == term_of(other, position) for position in range(shared))
        and _commands_agree(entries_of(one), entries_of(other), length)
    )


@if_defined(*TERM_METHODS, otherwise=_share_entries)
def _share_with_whole_log(one: Any, other: Any, length: int) -> bool:
    return _share_terms(one, other, length)


def _share_own_whole_log(one: Any, other: Any, length: int) -> bool:
    return _share_with_whole_log(other, one, length)


@if_defined(*TERM_METHODS, otherwise=_share_own_whole_log)
def share_prefix(one: Any, other: Any, length: int) -> bool:
    """Return whether the logs of two processes are equal when both are cut to `length`."""
    return _share_terms(one, other, length)


def _commands_agree(one: Any, other: Any, length: int) -> bool:
    return all(mine == theirs for mine, theirs in zip(one[:length], other, strict=False))


def _stores_whole_prefix(process: Any, stored: Any, log: Any, length: int) -> bool:
    return bool(stored[:length] == log[:length])


@if_defined(*TERM_METHODS, otherwise=_stores_whole_prefix)
def has_prefix_on_disk(process: Any, stored: Any, log: Any, length: int) -> bool:
    """Return whether a process, whose disk has the whole entries `stored`, has stored a log up to `length`."""
    terms = tuple(entry.term for entry in log[:length])
    return process.stored_terms()[:length] == terms and _commands_agree(stored, log, length)


def _stores_whole_entry(process: Any, stored: Any, index: int, entry: Any) -> bool:
    return bool(stored[index - 1 : index] == (entry,))


@if_defined(*TERM_METHODS, otherwise=_stores_whole_entry)
def has_entry_on_disk(process: Any, stored: Any, index: int, entry: Any) -> bool:
    """Return whether a process, whose disk has the whole entries `stored`, has stored the entry at an index."""
    if index <= len(stored):
        return _stores_whole_entry(process, stored, index, entry)
    return bool(process.stored_terms()[index - 1 : index] == (entry.term,))


def _has_every_command(process: Any, stored: Any) -> bool:
    return True


@if_defined(*TERM_METHODS, otherwise=_has_every_command)
def stores_commands(process: Any, stored: Any) -> bool:
    """Return whether a process, whose disk has the whole entries `stored`, has no bare term there."""
    return len(process.stored_terms()) <= len(stored)
