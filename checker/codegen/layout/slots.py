"""Sparse sets and dicts, which are stored by their members. Like the messages of a network, those are kept in slots.

A collection is a count and a sorted array of slots, so equal collections have equal words. Symmetry permutes each
member, and sorts them again. The classes of a union share the words of a slot.

The number of slots is no bound. If a state needs more, the model is compiled with twice as many. A collection that
would fill much of its type stays a bit set or a table.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from functools import cached_property, lru_cache
from typing import Any

from ...semantics.domains import Domain, SparseMap, present_entries
from .member_codes import MemberCode, code_of
from .reps import CellRange, Rep

MAX_REMEMBERED = 8192
"""The members whose words are kept. Far more states than members are distinct."""


class SlotOverflow(Exception):
    """A state has `count` messages in flight, or members of a collection, and fewer `slots`. Retry with more.

    `need` names the collection in a `Room`, and is empty for the network.
    """

    def __init__(self, slots: int, need: str = "", count: int = 0) -> None:
        what = "members are in a set or dict" if need else "messages are in flight"
        super().__init__(f"more than {slots} {what}")
        self.slots = slots
        self.need = need
        self.count = count


def slot_ranges(highest: Sequence[int], slots: int) -> list[CellRange]:
    """Return the ranges of a count and of the slots behind it, given the highest value of each word in a slot."""
    return [(0, slots), *[(0, word) for word in highest] * slots]


def fill_slots(words: Sequence[int], slots: int, width: int = 1, need: str = "") -> list[int]:
    """Return the count, the words and zero padding. Raise `SlotOverflow` if the words do not fit."""
    count = len(words) // width
    if count > slots:
        raise SlotOverflow(slots, need, count)
    return [count, *words, *[0] * (slots * width - len(words))]


@dataclass(frozen=True)
class SlotRep(Rep):
    """A count, and `slots` slots with the members in descending order of their words. Unused slots are 0.

    A set has only a `key`, and a dict a `value` too. `need` is the part of a `Room` that gives it more slots. A dict in
    a state has the domain of its keys as `index_domain`.
    """

    key: Rep
    value: Rep | None
    slots: int
    need: str = field(compare=False)
    index_domain: Domain | None = field(default=None, compare=False, repr=False)

    @cached_property
    def code(self) -> MemberCode:
        """The words of a slot."""
        return code_of(self.key, self.value)

    @cached_property
    def cells(self) -> int:
        return 1 + self.slots * self.code.words

    @property
    def parts(self) -> tuple[Rep, ...]:
        return (self.key,) if self.value is None else (self.key, self.value)

    def has_slots_like(self, other: SlotRep) -> bool:
        """Return whether two collections differ at most in the number of their slots."""
        return (self.key, self.value) == (other.key, other.value)

    def cell_ranges(self) -> list[CellRange]:
        return slot_ranges([(1 << width) - 1 for width in self.code.widths], self.slots)

    def comparison_order(self) -> list[int]:
        # The count only tells an unused slot from a last member whose words are 0.
        return [*range(1, self.cells), 0]

    def flatten(self, value: Any) -> list[int]:
        members = value if self.value is None else present_entries(value).items()
        ordered = sorted(map(self._pack, members), reverse=True)
        return fill_slots([word for words in ordered for word in words], self.slots, self.code.words, self.need)

    def unflatten(self, cells: Sequence[int]) -> Any:
        width = self.code.words
        members = [self._unpack(tuple(cells[at : at + width])) for at in range(1, 1 + cells[0] * width, width)]
        if self.value is None:
            return frozenset(members)
        assert self.index_domain is not None
        return SparseMap(self.index_domain, dict(members))

    @cached_property
    def _pack(self) -> Callable[[Any], tuple[int, ...]]:
        def pack(member: Any) -> tuple[int, ...]:
            if self.value is None:
                return self.code.pack(self.key.flatten(member))
            return self.code.pack([*self.key.flatten(member[0]), *self.value.flatten(member[1])])

        return lru_cache(MAX_REMEMBERED)(pack)

    @cached_property
    def _unpack(self) -> Callable[[tuple[int, ...]], Any]:
        def unpack(words: tuple[int, ...]) -> Any:
            cells = self.code.unpack(words)
            key = self.key.unflatten(cells[: self.key.cells])
            return key if self.value is None else (key, self.value.unflatten(cells[self.key.cells :]))

        return lru_cache(MAX_REMEMBERED)(unpack)


def find_slots(rep: Rep) -> Iterator[SlotRep]:
    """Yield the sparse collections in a representation, at any depth."""
    if isinstance(rep, SlotRep):
        yield rep
    for part in rep.parts:
        yield from find_slots(part)


def has_slots(rep: Rep) -> bool:
    """Return whether a representation has a sparse collection at any depth."""
    return any(find_slots(rep))
