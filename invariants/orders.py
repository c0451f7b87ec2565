"""Consistency as an order of the recorded operations in which the sequential object gives the same answers.

The search is that of Wing and Gong, "Testing and Verifying Concurrent Objects", 1993. It places one operation after
another, and goes back at a wrong answer. The properties differ only in the operations that must come first.

It looks only for the *best* order: the one with the fewest pending operations, and among those the first by kind and
position. So it may skip a choice whenever each order that continues it could be changed to a better one.

Two narrower checks exist, because Z3 has to unroll every loop:

- For registers, `linearizable` uses `consistency`, whose only search is for the write that each read saw. In the
  manual's key-value store, `bmc` finds the bug at depth 6 with that, and gets no further than depth 2 with this search.
- The conditions in `linearizability` need distinct values, and so no search at all. Only with them can `prove` cover
  any number of operations.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from enum import Enum
from typing import TYPE_CHECKING, Any

from ..models.language import ModelError, vacuous_unless
from ..models.language.errors import place_of
from ..models.language.inheritance import objects_to
from . import consistency
from .clients import Count
from .recording import ClientHistory, replace_for_objects

if TYPE_CHECKING:
    History = ClientHistory[Any]
else:
    History = ClientHistory

MAX_ATTEMPTS = 10_000_000

READ, WRITE, PENDING, USELESS = range(4)
"""The kinds of operation, in the order in which they are tried. The last kind can neither take effect nor be wrong."""


class Order(Enum):
    """The constraints on the order of two operations."""

    STRICT = "strictly_linearizable"
    REAL_TIME = "linearizable"
    PER_CLIENT = "sequentially_consistent"
    ANY = "serializable"


def must_precede(order: Order, earlier: Any, later: Any) -> bool:
    """Return whether an operation cannot be placed before another, which has been answered."""
    if earlier.ended is None or earlier.ended > later.begun:
        return False
    if order is Order.STRICT or order is Order.REAL_TIME:
        return True
    return order is Order.PER_CLIENT and earlier.client == later.client


def expires_before(p: History, order: Order, earlier: Any, later: Any) -> bool:
    """Return whether an operation has timed out, and so can take effect before another one or never."""
    return order is Order.STRICT and p._recorded_timeouts.get(earlier.begun // 2, later.begun) < later.begun


def first_state(p: History) -> Any:
    """Return the state of the object after the operations that `@initial` has completed."""
    state = p._recorded_start()
    for operation in p._recorded_data():
        outcome = p._recorded_perform(state, operation)
        assert outcome is not None, "the object makes an operation of @initial wait, or cannot choose its answer"
        state = outcome[0]
    return state


def _kind_of(p: History, operation: Any) -> int:
    if operation.ended is not None:
        return READ if p._recorded_only_reads(operation) else WRITE
    if p._recorded_only_reads(operation) or operation.begun // 2 in p._recorded_failures:
        return USELESS
    return PENDING


def _explain(p: History, state: Any, operation: Any) -> Any:
    """Return the state after an operation, or None if it must wait or has got another answer."""
    outcome = p._recorded_perform(state, operation)
    if outcome is None or (operation.ended is not None and outcome[1] != p._recorded_answer(operation)):
        return None
    return outcome[0]


def _may_come_next(p: History, order: Order, placed: frozenset[Count], operation: Any) -> bool:
    return not any(
        expires_before(p, order, operation, other)
        if other.begun // 2 in placed
        else must_precede(order, other, operation)
        for other in p.past
    )


def _can_wait(p: History, order: Order, operation: Any) -> bool:
    """Return whether an operation may take effect at any later time, or never."""
    position = operation.begun // 2
    is_limited = position in p._recorded_failures or (order is Order.STRICT and position in p._recorded_timeouts)
    return operation.ended is None and not is_limited


def _has_earlier_twin(p: History, order: Order, placed: frozenset[Count], operation: Any) -> bool:
    """Return whether a pending operation could change places with an earlier one that has the same request."""
    return _can_wait(p, order, operation) and any(
        other.begun < operation.begun
        and other.begun // 2 not in placed
        and _can_wait(p, order, other)
        and replace(other, client=operation.client, begun=operation.begun) == operation
        and _may_come_next(p, order, placed, other)
        for other in p.past
    )


def _has_better_order(p: History, order: Order, start: Any, first: Any, second: Any, end: Any) -> bool:
    """Return whether two operations lead from `start` to `end` without the first, or in a better order."""
    is_swappable = (_kind_of(p, second), second.begun) < (_kind_of(p, first), first.begun)
    is_swappable = is_swappable and not (must_precede(order, first, second) or expires_before(p, order, first, second))
    if not is_swappable and first.ended is not None:
        return False
    middle = _explain(p, start, second)
    if middle is None:
        return False
    return (first.ended is None and middle == end) or (is_swappable and _explain(p, middle, first) == end)


def _is_final_choice(p: History, order: Order, operation: Any) -> bool:
    """Return whether an operation that fits can come next in any order. A read can, unless that ends a time-out."""
    return _kind_of(p, operation) == READ and not any(expires_before(p, order, other, operation) for other in p.past)


def has_order(p: History, order: Order) -> bool:
    """Return whether the answered operations, and some pending ones, have an order that explains every answer."""
    past = p.past
    unexplained = sum(old.ended is not None for old in past)
    if unexplained == 0:
        return True
    start = first_state(p)
    states = [start for _ in past]
    chosen = [0 for _ in past]
    placed: frozenset[Count] = frozenset()
    depth, kind, position = 0, READ, 0
    for _ in range(MAX_ATTEMPTS):
        if position == len(past):
            kind, position = kind + 1, 0
        if kind == USELESS:
            if depth == 0:
                return False
            depth -= 1
            position = chosen[depth]
            placed -= {position}
            kind = _kind_of(p, past[position])
            unexplained += kind != PENDING
            if _is_final_choice(p, order, past[position]):
                kind, position = USELESS, -1
        elif position not in placed and _kind_of(p, past[position]) == kind:
            operation, state = past[position], states[depth]
            is_open = _may_come_next(p, order, placed, operation) and not _has_earlier_twin(p, order, placed, operation)
            after = _explain(p, state, operation) if is_open else None
            if after is not None and not (kind == PENDING and after == state):
                if unexplained == 1 and kind != PENDING:
                    return True
                if depth == 0 or not _has_better_order(
                    p, order, states[depth - 1], past[chosen[depth - 1]], operation, after
                ):
                    unexplained -= kind != PENDING
                    placed |= {position}
                    chosen[depth] = position
                    depth += 1
                    states[depth] = after
                    kind, position = READ, -1
        position += 1
    raise ValueError("the history is too long to search for an order; lower the parameter operations")


def _answer_follows_answer(p: History) -> bool:
    # Any history has an order in which nothing is answered, as happens if a model forgets to record that.
    return any(
        first.ended is not None and second.ended is not None and first.ended < second.begun
        for first in p.past
        for second in p.past
    )


def _needs_recording(cls: type) -> ModelError | None:
    if issubclass(cls, ClientHistory):
        return None
    what = f"{cls.__name__} lists a property of client histories, but does not record one"
    advice = f"write class {cls.__name__}(ClientHistory[Client]), with class Client(ClientOf[Register])"
    return ModelError("client-history", what, place=place_of(cls), instead=advice)


@vacuous_unless(_answer_follows_answer, required=True)
def linearizable(p: History) -> bool:
    """Each operation appears to take effect at one moment between its invocation and its response."""
    return has_order(p, Order.REAL_TIME)


replace_for_objects(consistency.linearizable, linearizable)


@objects_to(_needs_recording)
@vacuous_unless(_answer_follows_answer, required=True)
def strictly_linearizable(p: History) -> bool:
    """Each operation appears to take effect at one moment before its response or time-out, or else never.

    Aguilera and Frølund, "Strict Linearizability and the Power of Aborting", 2003.
    """
    return has_order(p, Order.STRICT)


@objects_to(_needs_recording)
@vacuous_unless(_answer_follows_answer, required=True)
def sequentially_consistent(p: History) -> bool:
    """The operations appear to take effect in one order, which agrees with that of each client.

    Lamport, "How to Make a Multiprocessor Computer That Correctly Executes Multiprocess Programs", 1979.
    """
    return has_order(p, Order.PER_CLIENT)


@objects_to(_needs_recording)
@vacuous_unless(_answer_follows_answer, required=True)
def serializable(p: History) -> bool:
    """The operations appear to take effect one after another, in some order.

    Papadimitriou, "The Serializability of Concurrent Database Updates", 1979. Each operation is a transaction.
    For strict serializability, check `linearizable`.
    """
    return has_order(p, Order.ANY)


ORDER_OF: dict[Callable[..., bool], Order] = {
    linearizable: Order.REAL_TIME,
    strictly_linearizable: Order.STRICT,
    sequentially_consistent: Order.PER_CLIENT,
    serializable: Order.ANY,
}
