"""Consistency of the reads and writes of clients, for a store in which each key is a register.

The properties read the history that `ClientHistory` records. A read does not say which write it saw, so if a value is
written twice, each of these writes is tried as its *source*. With distinct values there is only one choice, and the
conditions are those of Gibbons and Korach, "Testing Shared Memories", 1997, section 4.2.
"""

from __future__ import annotations

import typing
from collections.abc import Callable
from dataclasses import is_dataclass, replace
from enum import Enum
from typing import Any

from ..models.language import explanation, vacuous_unless
from ..models.language.explanations import Phrase
from ..models.language.inheritance import objects_to
from .recording import object_to_objects

INITIAL, NO_SOURCE = -1, -2
"""The source of a read that returns None, and of one that is pending. Any other is a position in the history."""

NEVER = 1_000_000
"""A time after that of any response."""


class Stores(typing.Protocol):
    """A protocol that records reads and writes of keys."""

    def past_operations(self) -> tuple[Any, ...]:
        """Return all operations so far, in invocation order.

        Each has a `client`, a `writes` flag, a `key`, the `value` written or read (None for the initial value), and the
        logical times `begun` and `ended` (None while pending). To have them recorded, derive the protocol from
        `quorate.invariants.ClientHistory`.
        """
        ...


def _is_answered_read(operation: Any) -> bool:
    return not operation.writes and operation.ended is not None


def _precedes(earlier: Any, later: Any) -> bool:
    return earlier.ended is not None and earlier.ended < later.begun


def _is_earlier_in_session(earlier: Any, later: Any) -> bool:
    return earlier.client == later.client and earlier.key == later.key and _precedes(earlier, later)


def _may_supply(write: Any, read: Any) -> bool:
    """Return whether a write has the key and value of a read, and did not begin after it."""
    return write.writes and write.key == read.key and write.value == read.value and not _precedes(read, write)


def _is_overwritten(past: tuple[Any, ...], write: Any, read: Any) -> bool:
    return any(
        other.writes and other.key == read.key and _precedes(write, other) and _precedes(other, read) for other in past
    )


def _candidates(past: tuple[Any, ...], read: Any, only_fresh: bool) -> list[int]:
    """Return the possible sources of a read that returned a value. Without the overwritten ones, there are few."""
    return [
        position
        for position, write in enumerate(past)
        if _may_supply(write, read) and not (only_fresh and _is_overwritten(past, write, read))
    ]


def _count_choices(past: tuple[Any, ...], only_fresh: bool) -> int:
    """Return the number of ways to give each read a source."""
    choices = 1
    for read in past:
        if _is_answered_read(read) and read.value is not None:
            choices *= len(_candidates(past, read, only_fresh))
    return choices


def _choose_sources(past: tuple[Any, ...], choice: int, only_fresh: bool) -> list[int]:
    """Return the source of each operation, for one of these ways. A write is its own."""
    sources = [NO_SOURCE for _ in past]
    for position, operation in enumerate(past):
        if operation.writes:
            sources[position] = position
        elif operation.ended is not None and operation.value is None:
            sources[position] = INITIAL
        elif operation.ended is not None:
            candidates = _candidates(past, operation, only_fresh)
            sources[position] = candidates[-1 - choice % len(candidates)]
            choice //= len(candidates)
    return sources


def _can_be_ordered(past: tuple[Any, ...], sources: list[int]) -> bool:
    """Return whether no two values of a key have each been seen before the other."""
    first_end = [NEVER for _ in past]
    last_begin = [0 for _ in past]
    for position, operation in enumerate(past):
        source = sources[position]
        if source == INITIAL:
            if any(
                other.key == operation.key and other.value is not None and _precedes(other, operation) for other in past
            ):
                return False
        elif source != NO_SOURCE:
            last_begin[source] = max(last_begin[source], operation.begun)
            if operation.ended is not None:
                first_end[source] = min(first_end[source], operation.ended)
    return not any(
        past[one].key == past[other].key and first_end[one] < last_begin[other] and first_end[other] < last_begin[one]
        for one in range(len(past))
        for other in range(one)
    )


def _is_linearizable(past: tuple[Any, ...]) -> bool:
    return any(
        _can_be_ordered(past, _choose_sources(past, choice, True)) for choice in range(_count_choices(past, True))
    )


def _reads_own_writes(past: tuple[Any, ...]) -> bool:
    return all(
        any(_may_supply(source, read) and not _is_earlier_in_session(source, own) for source in past)
        for read in past
        if _is_answered_read(read)
        for own in past
        if own.writes and _is_earlier_in_session(own, read)
    )


def _goes_back(past: tuple[Any, ...], sources: list[int], first: int, second: int) -> bool:
    """Return whether the second of two reads of a session shows that the order of the writes has changed."""
    old, new = sources[first], sources[second]
    if old in (new, INITIAL):
        return False
    if new == INITIAL or _is_earlier_in_session(past[new], past[old]):
        return True
    return any(
        not past[earlier].writes and sources[earlier] == new and _is_earlier_in_session(past[earlier], past[first])
        for earlier in range(first)
    )


def _never_goes_back(past: tuple[Any, ...], sources: list[int]) -> bool:
    return not any(
        _goes_back(past, sources, first, second)
        for second in range(len(past))
        if _is_answered_read(past[second])
        for first in range(second)
        if not past[first].writes and _is_earlier_in_session(past[first], past[second])
    )


def _has_monotonic_reads(past: tuple[Any, ...]) -> bool:
    return any(
        _never_goes_back(past, _choose_sources(past, choice, False)) for choice in range(_count_choices(past, False))
    )


def find_conflict(past: tuple[Any, ...], holds: Callable[[tuple[Any, ...]], bool]) -> list[Any]:
    """Return a few operations that violate a property by themselves. Only explanations call it: it is not compiled."""
    needed = list(past)
    # A write goes last and only if no read that is left may have seen it, so the rest is a history of its own.
    for operation in sorted(past, key=lambda candidate: (before_failure(candidate).writes, -candidate.begun)):
        rest = tuple(other for other in needed if other is not operation)
        is_seen = any(_is_answered_read(read) and _may_supply(before_failure(operation), read) for read in rest)
        if not is_seen and not holds(rest):
            needed.remove(operation)
    return needed


def before_failure(operation: Any) -> Any:
    """Return a write that has failed as it was before, and any other operation as it is."""
    has_failed = operation.ended is None and not getattr(operation, "writes", True) and operation.value is not None
    is_recorded: bool = is_dataclass(operation)  # a history of the user's own has no failures
    return replace(operation, writes=True) if has_failed and is_recorded else operation


def _describe_conflict(past: tuple[Any, ...], holds: Callable[[tuple[Any, ...]], bool]) -> Phrase:
    needed = find_conflict(past, holds)
    text = _describe_operation(needed[0])
    for position, operation in enumerate(needed[1:], 1):
        if before_failure(needed[position - 1]) is not needed[position - 1]:
            text += f"; yet {_describe_operation(operation)}"
        else:
            is_later = _precedes(needed[position - 1], operation)
            text += f"; {'then' if is_later else 'meanwhile'} {_describe_operation(operation)}"
    if len(needed) == 1:
        text += ", which nobody had begun to write"
    return Phrase(text)


def _describe_operation(operation: Any) -> str:
    value = "nothing" if operation.value is None else _show(operation.value)
    if before_failure(operation) is not operation:
        verb, preposition = "failed to write", "to"
    elif not operation.writes:
        verb, preposition = "read", "from"
    else:
        verb, preposition = ("began to write" if operation.ended is None else "wrote"), "to"
    place = "" if operation.key is None else f" {preposition} {_show(operation.key)}"
    return f"{operation.client} {verb} {value}{place}"


def _show(value: Any) -> str:
    return value.name if isinstance(value, Enum) else repr(value)


def _read_follows_write(p: Stores) -> bool:
    # Any history is linearizable in which no write gets its response, as happens if a model forgets to record that.
    past = p.past_operations()
    return any(
        write.writes and write.key == read.key and _precedes(write, read)
        for read in past
        if _is_answered_read(read)
        for write in past
    )


@vacuous_unless(_read_follows_write, required=True)
@explanation("{_describe_conflict(p.past_operations(), _is_linearizable)}")
def linearizable(p: Stores) -> bool:
    """Each read and write appears to take effect at one moment between its invocation and its response.

    Herlihy and Wing, "Linearizability: A Correctness Condition for Concurrent Objects", 1990. A write without a
    response may take effect at any later time, or never. With `ClientOf`, it checks the operations of that object.
    """
    return _is_linearizable(p.past_operations())


def _read_follows_own_write(p: Stores) -> bool:
    past = p.past_operations()
    return any(
        own.writes and _is_earlier_in_session(own, read) for read in past if _is_answered_read(read) for own in past
    )


@objects_to(object_to_objects)
@vacuous_unless(_read_follows_own_write)
@explanation("{_describe_conflict(p.past_operations(), _reads_own_writes)}")
def read_your_writes(p: Stores) -> bool:
    """After its write is acknowledged, a client never reads the initial value, or one that it wrote earlier.

    Terry et al., "Session Guarantees for Weakly Consistent Replicated Data", 1994. Another client's write may count as
    the later one, even if it ended first.
    """
    return _reads_own_writes(p.past_operations())


def _value_was_read_twice(p: Stores) -> bool:
    past = p.past_operations()
    return any(
        not first.writes and first.value is not None and _is_earlier_in_session(first, second)
        for second in past
        if _is_answered_read(second)
        for first in past
    )


@objects_to(object_to_objects)
@vacuous_unless(_value_was_read_twice)
@explanation("{_describe_conflict(p.past_operations(), _has_monotonic_reads)}")
def monotonic_reads(p: Stores) -> bool:
    """A client never reads a value that is older than one that it has read.

    Terry et al., 1994. The writes of one client are in their own order, after the initial value. Those of different
    clients may be in any order, but a reader cannot see it change.
    """
    return _has_monotonic_reads(p.past_operations())


TEST_OF: dict[Callable[..., bool], Callable[[tuple[Any, ...]], bool]] = {
    linearizable: _is_linearizable,
    read_your_writes: _reads_own_writes,
    monotonic_reads: _has_monotonic_reads,
}
"""The test of a history behind each property."""
