"""Values that stay packed, in the words of `member_codes`, until a step reads them."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property, lru_cache
from typing import Any

from .member_codes import MemberCode, code_of
from .reps import ArrayRep, CellRange, MapRep, OptionalRep, ProductRep, Rep
from .slots import MAX_REMEMBERED

HALF_WORD, MAX_DIVIDED_BITS = 32, 48
"""A value between these widths takes two cells. As one, it would leave much of each word in a stored state empty."""


@dataclass(frozen=True)
class PackedRep(Rep):
    """The words of an `item`, which is the `exact` representation with room for a step to overshoot.

    It stands for an item of a sequence, or for a union within a field. Expressions never see one: `access.decode`
    unpacks it where it is read.
    """

    item: Rep
    exact: Rep = field(compare=False)

    @cached_property
    def code(self) -> MemberCode:
        """The positions of the item's cells in the words."""
        code = code_of(self.item, None)
        return code_of(self.item, None, HALF_WORD) if HALF_WORD < sum(code.widths) <= MAX_DIVIDED_BITS else code

    @cached_property
    def cells(self) -> int:
        return self.code.words

    @property
    def parts(self) -> tuple[Rep, ...]:
        return (self.item,)

    def cell_ranges(self) -> list[CellRange]:
        return [(0, (1 << width) - 1) for width in self.code.widths]

    def flatten(self, value: Any) -> list[int]:
        return list(self._pack(value))

    def unflatten(self, cells: Sequence[int]) -> Any:
        return self._unpack(tuple(cells))

    @cached_property
    def _pack(self) -> Callable[[Any], tuple[int, ...]]:
        return lru_cache(MAX_REMEMBERED)(lambda value: self.code.pack(self.item.flatten(value)))

    @cached_property
    def _unpack(self) -> Callable[[tuple[int, ...]], Any]:
        return lru_cache(MAX_REMEMBERED)(lambda words: self.item.unflatten(self.code.unpack(words)))


def is_packed(rep: Rep) -> bool:
    """Return whether a value is packed, or has a packed part that is not within a collection."""
    if isinstance(rep, OptionalRep | ProductRep):
        return any(map(is_packed, rep.parts))
    return isinstance(rep, PackedRep)


def has_packed_parts(rep: Rep) -> bool:
    """Return whether anything in a representation is packed, at any depth."""
    return isinstance(rep, PackedRep) or any(map(has_packed_parts, rep.parts))


def without_packing(rep: Rep) -> Rep:
    """Return the exact representation with a cell for each scalar. Sparse collections stay as they are."""
    match rep:
        case PackedRep(exact=exact):
            return without_packing(exact)
        case OptionalRep(item=item) | ArrayRep(item=item):
            return replace(rep, item=without_packing(item))
        case ProductRep(items=items):
            return rep.of(map(without_packing, items))
        case MapRep(value=value):
            return rep.of(without_packing(value))
    return rep
