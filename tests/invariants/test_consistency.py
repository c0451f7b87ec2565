"""The consistency properties agree with a brute-force search over orders, and name the operations that conflict."""

from dataclasses import dataclass
from itertools import pairwise, permutations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.invariants import consistency, linearizable, monotonic_reads, read_your_writes

from ..examples import examples
from ..support.histories import History, is_legal_register_history, orders


@dataclass(frozen=True)
class Operation:
    client: int
    writes: bool
    key: str
    value: int | None
    begun: int
    ended: int | None


@st.composite
def histories(draw):
    """Draw up to six operations of three clients. Values repeat, and a client may abandon an operation."""
    past, pending = [], {}
    for time in range(draw(st.integers(2, 14))):
        client = draw(st.sampled_from([0, 0, 1, 1, 2]))
        if client in pending and draw(st.integers(0, 5)):
            old = past[pending.pop(client)]
            written = [other.value for other in past if other.writes]
            value = old.value if old.writes else draw(st.sampled_from([None, *written, *written]))
            past[past.index(old)] = Operation(client, old.writes, old.key, value, old.begun, time)
        elif len(past) < 6:
            writes, pending[client] = draw(st.booleans()), len(past)
            value = draw(st.integers(1, 3)) if writes else None
            past.append(Operation(client, writes, draw(st.sampled_from("xxxxy")), value, time, None))
    return History(tuple(past))


def precedes(earlier, later):
    return earlier.ended is not None and earlier.ended < later.begun


def by_key(past):
    return [tuple(operation for operation in past if operation.key == key) for key in "xy"]


def is_linearizable(past):
    return all(any(map(is_legal_register_history, orders(operations))) for operations in by_key(past))


def write_orders(past):
    """Yield the orders of the writes that keep those of each client, after None for the initial value."""
    for order in permutations(operation for operation in past if operation.writes):
        pairs = ((one, other) for position, one in enumerate(order) for other in order[position + 1 :])
        if not any(one.client == other.client and precedes(other, one) for one, other in pairs):
            yield (None, *order)


def positions(order, read):
    """Return the positions of the writes that a read may have seen."""
    if read.value is None:
        return [0]
    return [n for n, write in enumerate(order) if write and write.value == read.value and write.begun < read.ended]


def sessions(past):
    """Yield the operations on each key, with the answered reads of each client."""
    for operations in by_key(past):
        for client in range(3):
            reads = [read for read in operations if read.client == client and not read.writes]
            yield operations, [read for read in reads if read.ended is not None]


def reads_own_writes(past):
    def sees_own(order, read):
        own = [n for n, write in enumerate(order) if write and write.client == read.client and precedes(write, read)]
        return not own or any(position >= max(own) for position in positions(order, read))

    return all(
        any(all(sees_own(order, read) for read in reads) for order in write_orders(operations))
        for operations, reads in sessions(past)
    )


def has_monotonic_reads(past):
    def never_goes_back(order, reads):
        least = 0
        for read in reads:
            least = min((position for position in positions(order, read) if position >= least), default=None)
            if least is None:
                return False
        return True

    return all(
        any(never_goes_back(order, reads) for order in write_orders(operations)) for operations, reads in sessions(past)
    )


ORACLES = {linearizable: is_linearizable, read_your_writes: reads_own_writes, monotonic_reads: has_monotonic_reads}


@examples(600)
@given(histories())
def test_properties_match_brute_force(history):
    for prop, oracle in ORACLES.items():
        assert prop(history) == oracle(history.past), prop.__name__


def in_turn(*calls):
    """Return a history in which no two operations overlap. Each call is a client, "w" or "r", and a value."""
    numbered = enumerate(calls)
    return History(
        tuple(Operation(who, kind == "w", "x", value, 2 * n, 2 * n + 1) for n, (who, kind, value) in numbered)
    )


@pytest.mark.parametrize(
    ("calls", "verdicts"),
    [
        ([(0, "w", 1), (0, "w", 2), (0, "w", 1), (0, "r", 1)], (True, True, True)),
        ([(0, "w", 1), (1, "r", None)], (False, True, True)),
        ([(0, "w", 1), (0, "w", 2), (0, "r", 1)], (False, False, True)),
        ([(0, "w", 1), (1, "w", 2), (1, "r", 1)], (False, True, True)),
        ([(0, "w", 1), (0, "w", 2), (1, "r", 2), (1, "r", 1)], (False, True, False)),
        ([(0, "w", 1), (2, "w", 2), (1, "r", 2), (1, "r", 1)], (False, True, True)),
        ([(0, "w", 1), (2, "w", 2), (1, "r", 2), (1, "r", 1), (1, "r", 2)], (False, True, False)),
    ],
)
def test_the_guarantees_differ(calls, verdicts):
    history = in_turn(*calls)
    assert tuple(prop(history) for prop in ORACLES) == verdicts
    assert tuple(oracle(history.past) for oracle in ORACLES.values()) == verdicts


def test_a_conflict_has_only_the_operations_that_matter():
    past = in_turn((0, "w", 1), (2, "r", 1), (0, "w", 2), (2, "w", 3), (1, "r", 1), (1, "r", 3)).past
    assert all(precedes(*pair) for pair in pairwise(past))
    conflict = consistency._describe_conflict(past, consistency._is_linearizable)
    assert conflict == "0 wrote 1 to 'x'; then 0 wrote 2 to 'x'; then 1 read 1 from 'x'"
