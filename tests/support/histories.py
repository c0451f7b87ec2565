"""A brute-force search over the orders of a register's operations."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from itertools import permutations
from typing import Any


@dataclass(frozen=True)
class Operation:
    client: int
    writes: bool
    value: int | None
    begun: int
    ended: int | None
    seen: tuple[int, ...] = ()


@dataclass(frozen=True)
class History:
    past: tuple[Operation, ...]

    def past_operations(self) -> tuple[Any, ...]:
        return self.past


def orders(past: tuple[Operation, ...]) -> Iterator[tuple[Operation, ...]]:
    """Yield each ordering of the completed operations and some pending writes that respects real time."""
    done = [operation for operation in past if operation.ended is not None]
    open_ = [operation for operation in past if operation.ended is None and operation.writes]
    for chosen in range(2 ** len(open_)):
        some = [operation for bit, operation in enumerate(open_) if chosen >> bit & 1]
        yield from filter(respects_real_time, permutations([*done, *some]))


def respects_real_time(order: Iterable[Operation]) -> bool:
    listed = list(order)
    pairs = ((one, other) for i, one in enumerate(listed) for other in listed[i + 1 :])
    return not any(later.ended is not None and later.ended < earlier.begun for earlier, later in pairs)


def is_legal_register_history(order: tuple[Operation, ...]) -> bool:
    """Return whether the order is a legal sequential history of a register."""
    value = None
    for operation in order:
        if operation.writes:
            value = operation.value
        elif operation.value != value:
            return False
    return True
