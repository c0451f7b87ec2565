"""Linearizability of client histories, for a register and for an append-only log.

A history is linearizable if each operation appears to take effect atomically between its invocation and its response
(Herlihy and Wing, "Linearizability: A Correctness Condition for Concurrent Objects", 1990). Deciding this is
NP-complete in general (Gibbons and Korach, "Testing Shared Memories", 1997), but easy if all written values are
distinct. Both properties therefore fail if a value is written twice.

`linearizable` has no such limit; `orders` says why it cannot replace these conditions.
"""

from __future__ import annotations

import typing
from typing import Any

from ..models.language import explanation, vacuous_unless
from ..models.language.inheritance import objects_to
from .recording import object_to_objects, object_to_recording


class Operates(typing.Protocol):
    """A protocol that records client operations in a history variable."""

    def past_operations(self) -> tuple[Any, ...]:
        """Return all operations so far, in invocation order.

        Each has a `client`, a `writes` flag, the `value` written or read (None for the initial value), and the logical
        times `begun` and `ended` (None while pending). The clock counts all invocations and responses. To have them
        recorded, derive the protocol from `quorate.invariants.ClientHistory`.
        """
        ...


class Appends(typing.Protocol):
    """A protocol whose clients append to a list and read all of it."""

    def past_operations(self) -> tuple[Any, ...]:
        """Return all operations as in `Operates`. A read also has `seen`, the tuple of values that it returned."""
        ...


def _something_was_read(p: Operates) -> bool:
    return any(not operation.writes and operation.ended is not None for operation in p.past_operations())


@explanation("{one.client} and {other.client} both write {one.value}, so the history cannot be checked")
def _writes_differ(p: Operates) -> bool:
    return all(
        one.begun == other.begun
        for one in p.past_operations()
        if one.writes
        for other in p.past_operations()
        if other.writes and one.value == other.value
    )


@explanation("{read.client} read {read.value}, which nobody had begun to write")
def _reads_come_from_writes(p: Operates) -> bool:
    return all(
        any(write.writes and write.value == read.value and write.begun < read.ended for write in p.past_operations())
        for read in p.past_operations()
        if not read.writes and read.ended is not None and read.value is not None
    )


@explanation(
    "{read.client} read the initial value after an operation of {earlier.client} had ended with {earlier.value}"
)
def _first_value_is_gone(p: Operates) -> bool:
    return all(
        earlier.value is None or earlier.ended is None or earlier.ended > read.begun
        for read in p.past_operations()
        if not read.writes and read.ended is not None and read.value is None
        for earlier in p.past_operations()
    )


@explanation("{back.client} saw {back.value} again, although {other.value} had replaced it")
def _no_value_returns(p: Operates) -> bool:
    return not any(
        back.begun > again.ended
        for one in p.past_operations()
        if one.ended is not None
        for other in p.past_operations()
        if (other.writes or other.ended is not None) and other.value != one.value and other.begun > one.ended
        for again in p.past_operations()
        if again.ended is not None and again.value == other.value
        for back in p.past_operations()
        if (back.writes or back.ended is not None) and back.value == one.value
    )


@objects_to(object_to_objects)
@vacuous_unless(_something_was_read, required=True)
def linearizable_register(p: Operates) -> bool:
    """Every history of reads and writes is linearizable.

    A read returns a value whose write has been invoked. The initial value is not read after another value was read or
    written. No value is observed both before and after another. Written values must be distinct, which makes these
    conditions necessary and sufficient (Gibbons and Korach 1997, section 4.2).
    """
    return _writes_differ(p) and _reads_come_from_writes(p) and _first_value_is_gone(p) and _no_value_returns(p)


@explanation("{one.client} read {one.seen} and {other.client} read {other.seen}; neither is a prefix of the other")
def _lists_are_prefixes(p: Appends) -> bool:
    return all(
        mine == theirs
        for one in p.past_operations()
        if not one.writes and one.ended is not None
        for other in p.past_operations()
        if not other.writes and other.ended is not None
        for mine, theirs in zip(one.seen, other.seen, strict=False)
    )


@explanation("{later.client} read {later.seen} after {earlier.client} had read {earlier.seen}")
def _lists_grow(p: Appends) -> bool:
    return all(
        len(later.seen) >= len(earlier.seen)
        for earlier in p.past_operations()
        if not earlier.writes and earlier.ended is not None
        for later in p.past_operations()
        if not later.writes and later.ended is not None and later.begun > earlier.ended
    )


@explanation("{read.client} read {value}, which nobody had begun to append")
def _lists_hold_what_was_appended(p: Appends) -> bool:
    return all(
        any(write.writes and write.value == value and write.begun < read.ended for write in p.past_operations())
        for read in p.past_operations()
        if not read.writes and read.ended is not None
        for value in read.seen
    )


@explanation("{read.client} read {read.seen}, although {read.seen[position]} was appended only once")
def _lists_repeat_nothing(p: Appends) -> bool:
    return all(
        read.seen[position] not in read.seen[:position]
        for read in p.past_operations()
        if not read.writes and read.ended is not None
        for position in range(len(read.seen))
    )


@explanation("{read.client} read {read.seen}, without the acknowledged append of {write.value}")
def _lists_hold_what_was_acknowledged(p: Appends) -> bool:
    return all(
        write.value in read.seen
        for read in p.past_operations()
        if not read.writes and read.ended is not None
        for write in p.past_operations()
        if write.writes and write.ended is not None and write.ended < read.begun
    )


@explanation("{read.client} read {read.seen}, although {earlier.value} was appended before {later.value}")
def _lists_keep_the_order(p: Appends) -> bool:
    return all(
        earlier.value in read.seen[:position]
        for read in p.past_operations()
        if not read.writes and read.ended is not None
        for position in range(len(read.seen))
        for later in p.past_operations()
        if later.writes and later.value == read.seen[position]
        for earlier in p.past_operations()
        if earlier.writes and earlier.ended is not None and earlier.ended < later.begun
    )


@objects_to(object_to_recording)
@vacuous_unless(_something_was_read, required=True)
def linearizable_log(p: Appends) -> bool:
    """Every history of appends and reads is linearizable.

    For any two reads, one result is a prefix of the other, and the later result is no shorter. A result contains every
    append acknowledged before the read was invoked, contains none twice and none invoked after it returned, and
    respects the real-time order of appends. Appended values must be distinct, which makes these conditions necessary
    and sufficient: the linearization is the longest result followed by the unread values.
    """
    return (
        _writes_differ(p)
        and _lists_are_prefixes(p)
        and _lists_grow(p)
        and _lists_hold_what_was_appended(p)
        and _lists_repeat_nothing(p)
        and _lists_hold_what_was_acknowledged(p)
        and _lists_keep_the_order(p)
    )
