"""Consistency as an order of the recorded operations in which the sequential object gives the same answers.

The search is that of Wing and Gong, "Testing and Verifying Concurrent Objects", 1993. It places one operation after
another, and goes back at a wrong answer. It remembers its latest dead ends, as in Lowe, "Testing for Linearizability",
2017. The properties differ only in the operations that must come first.
"""

from __future__ import annotations

from collections.abc import Callable
from enum import Enum
from typing import TYPE_CHECKING, Any

from ..models.language import ModelError, vacuous_unless
from ..models.language.aliases import PROPERTY_ADAPTERS
from ..models.language.errors import place_of
from ..models.language.inheritance import objects_to
from . import consistency
from .recording import ClientHistory, sequential_object

if TYPE_CHECKING:
    History = ClientHistory[Any]
else:
    History = ClientHistory

MAX_ATTEMPTS = 10_000_000

MAX_DEAD_ENDS = 64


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


def _list_candidates(p: History) -> list[int]:
    """Return the positions of the operations that may be placed: first the reads, and last the pending ones."""
    past = p.past
    reads = [at for at, old in enumerate(past) if old.ended is not None and p._recorded_only_reads(old)]
    writes = [at for at, old in enumerate(past) if old.ended is not None and not p._recorded_only_reads(old)]
    pending = [
        at
        for at, old in enumerate(past)
        if old.ended is None and at not in p._recorded_failures and not p._recorded_only_reads(old)
    ]
    return reads + writes + pending


def first_state(p: History) -> Any:
    """Return the state of the object after the operations that `@initial` has completed."""
    state = p._recorded_start()
    for operation in p._recorded_data():
        outcome = p._recorded_perform(state, operation)
        assert outcome is not None, "the object makes an operation of @initial wait"
        state = outcome[0]
    return state


def has_order(p: History, order: Order) -> bool:
    """Return whether the answered operations, and some pending ones, have an order that explains every answer."""
    past = p.past
    unexplained = sum(old.ended is not None for old in past)
    if unexplained == 0:
        return True
    start = first_state(p)
    states = [start for _ in past]
    chosen = [0 for _ in past]
    is_placed = [False for _ in past]
    depth, cursor = 0, 0
    for _ in range(MAX_ATTEMPTS):
        if cursor == len(past):
            if depth == 0:
                return False
            depth -= 1
            cursor = chosen[depth]
            is_placed[cursor] = False
            unexplained += past[cursor].ended is not None
        elif not is_placed[cursor] and cursor not in p._recorded_failures:
            operation = past[cursor]
            if not any(
                expires_before(p, order, operation, other) if is_placed[at] else must_precede(order, other, operation)
                for at, other in enumerate(past)
            ):
                outcome = p._recorded_perform(states[depth], operation)
                if outcome is not None and (operation.ended is None or outcome[1] == p._recorded_answer(operation)):
                    unexplained -= operation.ended is not None
                    if unexplained == 0:
                        return True
                    is_placed[cursor], chosen[depth] = True, cursor
                    depth += 1
                    states[depth] = outcome[0]
                    cursor = -1
        cursor += 1
    raise ValueError("the history is too long to search for an order")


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


PROPERTY_ADAPTERS[consistency.linearizable] = lambda cls: (
    linearizable if sequential_object(cls) else consistency.linearizable
)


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

    Each operation is a transaction. For strict serializability, check `linearizable`.
    """
    return has_order(p, Order.ANY)


ORDER_OF: dict[Callable[..., bool], Order] = {
    linearizable: Order.REAL_TIME,
    strictly_linearizable: Order.STRICT,
    sequentially_consistent: Order.PER_CLIENT,
    serializable: Order.ANY,
}
