"""Representations that flatten values to cells, one int per scalar. Equal values have equal cells.

Each representation converts between Python values, cells and a dense *index*, which is the value's bit in a set. Index
order matches the lexicographic order of cells.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property, lru_cache
from typing import Any, Literal

from ....models.language import Map
from ....models.language.enums import enum_members
from ...semantics.domains import Domain, SparseMap, present_entries

CELL_BITS = 63
"""Bits of a bit set per cell. The sign bit is unused."""

MAX_SET_BITS = 4096
"""Maximum size of a bit set in a field."""

DEFAULT_INT_LIMIT = 2**31
"""Magnitude limit for ints of unknown range, small enough that simple arithmetic on them fits in a cell."""

CellRange = tuple[int, int]
"""Inclusive lower and upper bounds of a cell."""


class Rep:
    """Base class of value representations.

    It is not abstract because some representations used during lowering implement only `cells`.
    """

    @property
    def cells(self) -> int:
        """Number of cells per value."""
        raise NotImplementedError

    @property
    def size(self) -> int | None:
        """Number of values, or None if it is unknown or too large to enumerate."""
        return None

    @property
    def parts(self) -> tuple[Rep, ...]:
        """Representations of the components."""
        return ()

    def index(self, cells: Sequence[int]) -> int:
        """Return the zero-based index of a value."""
        raise NotImplementedError

    def from_index(self, index: int) -> list[int]:
        """Return the cells of the value with the given index."""
        raise NotImplementedError

    def flatten(self, value: Any) -> list[int]:
        """Convert a Python value to cells."""
        raise NotImplementedError

    def unflatten(self, cells: Sequence[int]) -> Any:
        """Rebuild a Python value from cells."""
        raise NotImplementedError

    def cell_ranges(self) -> list[CellRange]:
        """Return the range of each cell."""
        raise NotImplementedError

    def comparison_order(self) -> list[int]:
        """Return the offsets of the cells in the order in which they decide how `Domain.code` compares two values."""
        return list(range(self.cells))


def _orders_of(items: Sequence[Rep], first: int) -> list[int]:
    """Return the comparison order of consecutive values that begin at a cell."""
    order: list[int] = []
    for item in items:
        order += [first + cell for cell in item.comparison_order()]
        first += item.cells
    return order


@lru_cache(256)
def enumerate_values(rep: Rep) -> tuple[tuple[int, ...], ...]:
    """Return the cells of every value in index order."""
    return tuple(tuple(rep.from_index(index)) for index in range(rep.size or 0))


def size_of(rep: Rep) -> int:
    """Return the number of values. Raise `OverflowError` if there are too many to enumerate."""
    if rep.size is None:
        raise OverflowError(f"{rep} has too many values to enumerate")
    return rep.size


ScalarKind = Literal["bool", "int", "enum", "identity", "symbol"]


@dataclass(frozen=True)
class Scalar(Rep):
    """One cell in `lo..hi`. Both bounds are None for an int limited only by `DEFAULT_INT_LIMIT`.

    A bool is 0 or 1, an enum member or symbol is its ordinal, and a process reference is its system-wide number. `of`
    is the enum class, the symbol class or the tuple of all process references.
    """

    lo: int | None
    hi: int | None
    kind: ScalarKind = "int"
    of: Any = None

    @property
    def cells(self) -> int:
        return 1

    @property
    def size(self) -> int | None:
        return None if self.lo is None or self.hi is None else max(0, self.hi - self.lo + 1)

    def index(self, cells: Sequence[int]) -> int:
        return cells[0] - self.cell_ranges()[0][0]

    def from_index(self, index: int) -> list[int]:
        return [index + self.cell_ranges()[0][0]]

    @cached_property
    def _members(self) -> tuple[Any, ...]:
        return enum_members(self.of) if self.kind == "enum" else tuple(self.of)

    @cached_property
    def _numbers(self) -> dict[Any, int]:
        return {member: number for number, member in enumerate(self._members)}

    def flatten(self, value: Any) -> list[int]:
        match self.kind:
            case "bool" | "int":
                return [int(value)]
            case "symbol":
                return [value.index]
        return [self._numbers[value]]

    def unflatten(self, cells: Sequence[int]) -> Any:
        match self.kind:
            case "bool":
                return bool(cells[0])
            case "int":
                return cells[0]
            case "symbol":
                return self.of.nth(cells[0])
        return self._members[cells[0]]

    def cell_ranges(self) -> list[CellRange]:
        if self.lo is None or self.hi is None:
            return [(-DEFAULT_INT_LIMIT, DEFAULT_INT_LIMIT)]
        return [(self.lo, max(self.lo, self.hi))]


@dataclass(frozen=True)
class Unit(Rep):
    """Zero-cell representation of None."""

    @property
    def cells(self) -> int:
        return 0

    @property
    def size(self) -> int:
        return 1

    def index(self, cells: Sequence[int]) -> int:
        return 0

    def from_index(self, index: int) -> list[int]:
        return []

    def flatten(self, value: Any) -> list[int]:
        return []

    def unflatten(self, cells: Sequence[int]) -> Any:
        return None

    def cell_ranges(self) -> list[CellRange]:
        return []


def _or_zero(ranges: list[CellRange]) -> list[CellRange]:
    """Widen each range to include 0, the padding for absent values."""
    return [(min(lo, 0), max(hi, 0)) for lo, hi in ranges]


@dataclass(frozen=True)
class OptionalRep(Rep):
    """An optional value: a presence flag followed by the value's cells, which are all 0 for None."""

    item: Rep

    @cached_property
    def cells(self) -> int:
        return 1 + self.item.cells

    @cached_property
    def size(self) -> int | None:
        return None if self.item.size is None else 1 + self.item.size

    @property
    def parts(self) -> tuple[Rep, ...]:
        return (self.item,)

    def index(self, cells: Sequence[int]) -> int:
        return 1 + self.item.index(cells[1:]) if cells[0] else 0

    def from_index(self, index: int) -> list[int]:
        return [1, *self.item.from_index(index - 1)] if index else [0] * self.cells

    def flatten(self, value: Any) -> list[int]:
        return [0] * self.cells if value is None else [1, *self.item.flatten(value)]

    def unflatten(self, cells: Sequence[int]) -> Any:
        return self.item.unflatten(cells[1:]) if cells[0] else None

    def cell_ranges(self) -> list[CellRange]:
        return [(0, 1), *_or_zero(self.item.cell_ranges())]

    def comparison_order(self) -> list[int]:
        return [0, *_orders_of([self.item], 1)]


@dataclass(frozen=True)
class ProductRep(Rep):
    """A tuple, or a record of class `cls`, stored as the concatenation of its items."""

    items: tuple[Rep, ...]
    cls: type | None = None

    @cached_property
    def cells(self) -> int:
        return sum(item.cells for item in self.items)

    @cached_property
    def size(self) -> int | None:
        size = 1
        for item in self.items:
            if item.size is None:
                return None
            size *= item.size
        return size

    @property
    def parts(self) -> tuple[Rep, ...]:
        return self.items

    @cached_property
    def names(self) -> tuple[str, ...]:
        """Record field names in `items` order. Empty for a tuple."""
        if self.cls is None:
            return ()
        named: tuple[str, ...] = getattr(self.cls, "_fields", ())
        if not dataclasses.is_dataclass(self.cls):
            return named
        return tuple(f.name for f in dataclasses.fields(self.cls))

    def of(self, items: Iterable[Rep]) -> ProductRep:
        """Return a copy with different item representations."""
        return type(self)(tuple(items), self.cls)

    def offset(self, number: int) -> int:
        """Return the cell offset of an item."""
        return sum(item.cells for item in self.items[:number])

    def _split(self, cells: Sequence[int]) -> Iterator[tuple[Rep, Sequence[int]]]:
        at = 0
        for item in self.items:
            yield item, cells[at : at + item.cells]
            at += item.cells

    def index(self, cells: Sequence[int]) -> int:
        index = 0
        for item, part in self._split(cells):
            index = index * size_of(item) + item.index(part)
        return index

    def from_index(self, index: int) -> list[int]:
        result: list[list[int]] = []
        for item in reversed(self.items):
            index, digit = divmod(index, size_of(item))
            result.insert(0, item.from_index(digit))
        return [cell for cells in result for cell in cells]

    def flatten(self, value: Any) -> list[int]:
        parts = [getattr(value, name) for name in self.names] if self.cls else value
        return [cell for item, part in zip(self.items, parts, strict=True) for cell in item.flatten(part)]

    def unflatten(self, cells: Sequence[int]) -> Any:
        parts = tuple([item.unflatten(part) for item, part in self._split(cells)])
        return self.cls(*parts) if self.cls else parts

    def cell_ranges(self) -> list[CellRange]:
        return [limits for item in self.items for limits in item.cell_ranges()]

    def comparison_order(self) -> list[int]:
        return _orders_of(self.items, 0)


@dataclass(frozen=True)
class UnionRep(ProductRep):
    """A union of record classes, stored as one optional per class with exactly one present.

    Classes are stored in reverse so that records of earlier classes also compare lower by cells.
    """

    @cached_property
    def records(self) -> tuple[ProductRep, ...]:
        """Representation of each alternative, in `items` order."""
        return tuple(record for item in self.items for record in item.parts if isinstance(record, ProductRep))

    @cached_property
    def size(self) -> int | None:
        if any(record.size is None for record in self.records):
            return None
        return sum(map(size_of, self.records))

    def first(self, number: int) -> int:
        """Return the lowest index of an alternative."""
        return sum(map(size_of, self.records[number + 1 :]))

    def holder(self, index: int) -> int:
        """Return the alternative that contains the given index."""
        return next(number for number in range(len(self.items)) if self.first(number) <= index)

    def _there(self, cells: Sequence[int]) -> tuple[int, Sequence[int]]:
        return next((number, part[1:]) for number, (_, part) in enumerate(self._split(cells)) if part[0])

    def _only(self, number: int, cells: Sequence[int]) -> list[int]:
        return [*[0] * self.offset(number), 1, *cells, *[0] * (self.cells - self.offset(number + 1))]

    def index(self, cells: Sequence[int]) -> int:
        number, own = self._there(cells)
        return self.first(number) + self.records[number].index(own)

    def from_index(self, index: int) -> list[int]:
        number = self.holder(index)
        return self._only(number, self.records[number].from_index(index - self.first(number)))

    def flatten(self, value: Any) -> list[int]:
        number = [record.cls for record in self.records].index(type(value))
        return self._only(number, self.records[number].flatten(value))

    def unflatten(self, cells: Sequence[int]) -> Any:
        number, own = self._there(cells)
        return self.records[number].unflatten(own)


@dataclass(frozen=True)
class ArrayRep(Rep):
    """A bounded sequence: a length cell followed by `most` item slots. Unused slots are 0."""

    item: Rep
    most: int

    @cached_property
    def cells(self) -> int:
        return 1 + self.most * self.item.cells

    @cached_property
    def size(self) -> int | None:
        if self.item.size is None or (self.most * self.item.size.bit_length()) > MAX_SET_BITS:
            return None
        return self._shorter(self.most + 1)

    @property
    def parts(self) -> tuple[Rep, ...]:
        return (self.item,)

    def _shorter(self, length: int) -> int:
        """Count the sequences shorter than `length`."""
        return sum(size_of(self.item) ** n for n in range(length))

    def _items(self, cells: Sequence[int]) -> list[Sequence[int]]:
        width = self.item.cells
        return [cells[1 + n * width : 1 + (n + 1) * width] for n in range(cells[0])]

    def _padded(self, items: Sequence[Sequence[int]]) -> list[int]:
        cells = [len(items), *(cell for item in items for cell in item)]
        return cells + [0] * (self.cells - len(cells))

    def index(self, cells: Sequence[int]) -> int:
        index = 0
        for item in self._items(cells):
            index = index * size_of(self.item) + self.item.index(item)
        return self._shorter(cells[0]) + index

    def from_index(self, index: int) -> list[int]:
        length = next(n for n in range(self.most + 1) if index < self._shorter(n + 1))
        index -= self._shorter(length)
        items: list[list[int]] = []
        for _ in range(length):
            index, digit = divmod(index, size_of(self.item))
            items.insert(0, self.item.from_index(digit))
        return self._padded(items)

    def flatten(self, value: Any) -> list[int]:
        return self._padded([self.item.flatten(part) for part in value])

    def unflatten(self, cells: Sequence[int]) -> Any:
        return tuple([self.item.unflatten(item) for item in self._items(cells)])

    def cell_ranges(self) -> list[CellRange]:
        return [(0, self.most), *_or_zero(self.item.cell_ranges()) * self.most]

    def comparison_order(self) -> list[int]:
        return [0, *_orders_of([self.item] * self.most, 1)]


@dataclass(frozen=True)
class PaddedArrayRep(ArrayRep):
    """A sequence with `spare` slots, included in `most`, for use during a step.

    Bounds are checked at the end of a step, so appending to a full sequence must succeed. In a stored state the spare
    slots are empty and take no bits.
    """

    spare: int = 1

    def cell_ranges(self) -> list[CellRange]:
        items = _or_zero(self.item.cell_ranges()) * (self.most - self.spare)
        return [(0, self.most - self.spare), *items, *[(0, 0)] * (self.item.cells * self.spare)]


def pad_sequences(rep: Rep, spare: int = 1) -> Rep:
    """Add spare slots to every sequence that is not inside a set."""
    match rep:
        case ArrayRep(item=item, most=most):
            return PaddedArrayRep(pad_sequences(item, spare), most + spare, spare)
        case OptionalRep(item=item):
            return OptionalRep(pad_sequences(item, spare))
        case ProductRep(items=items):
            return rep.of(pad_sequences(item, spare) for item in items)
        case MapRep(value=value):
            return rep.of(pad_sequences(value, spare))
    return rep


@dataclass(frozen=True)
class MapRep(Rep):
    """A total map, stored as its values in the order of `keys`, which enumerates the key domain.

    The last `spare` keys lie outside the domain, for use during a step. In a stored state their cells are 0 and take no
    bits. For a dict that means "absent". Any other map `has_mask`: a last cell with a bit for each spare key in use.
    """

    key: Rep
    keys: tuple[Any, ...]
    value: Rep
    spare: int = 0
    has_mask: bool = False
    index_domain: Domain | None = dataclasses.field(default=None, compare=False, repr=False)
    """For a dict, the domain of the keys of its Python values. The layout may be that of higher bounds."""

    @cached_property
    def cells(self) -> int:
        return len(self.keys) * self.value.cells + self.has_mask

    @property
    def count(self) -> int:
        """Number of keys in the domain."""
        return len(self.keys) - self.spare

    @cached_property
    def stored(self) -> MapRep:
        """The representation of the leading cells, without the spare keys."""
        return MapRep(self.key, self.keys[: self.count], self.value) if self.spare else self

    def of(self, value: Rep) -> MapRep:
        """Return a copy with a different value representation."""
        return dataclasses.replace(self, value=value)

    def has_keys_of(self, other: MapRep) -> bool:
        """Return whether two maps differ at most in the representation of their values."""
        return (self.keys, self.spare, self.has_mask) == (other.keys, other.spare, other.has_mask)

    @cached_property
    def size(self) -> int | None:
        if self.spare or self.value.size is None or len(self.keys) * self.value.size.bit_length() > MAX_SET_BITS:
            return None
        return int(self.value.size ** len(self.keys))

    @property
    def parts(self) -> tuple[Rep, ...]:
        return (self.key, self.value)

    @cached_property
    def order(self) -> tuple[int, ...]:
        """The index of each key, in the order of `keys`."""
        return tuple(self.key.index(self.key.flatten(key)) for key in self.keys)

    @cached_property
    def places(self) -> Mapping[int, int]:
        """Mapping from a key's index to its position in `keys`."""
        return {index: place for place, index in enumerate(self.order)}

    def _split(self, cells: Sequence[int]) -> list[Sequence[int]]:
        width = self.value.cells
        return [cells[n * width : (n + 1) * width] for n in range(self.count)]

    def index(self, cells: Sequence[int]) -> int:
        index = 0
        for part in self._split(cells):
            index = index * size_of(self.value) + self.value.index(part)
        return index

    def from_index(self, index: int) -> list[int]:
        result: list[list[int]] = []
        for _ in self.keys:
            index, digit = divmod(index, size_of(self.value))
            result.insert(0, self.value.from_index(digit))
        return [cell for cells in result for cell in cells]

    def flatten(self, value: Any) -> list[int]:
        if self.index_domain is None:
            cells = [cell for key in self.stored.keys for cell in self.value.flatten(value[key])]
            return cells + [0] * (self.cells - len(cells))
        cells, width = [0] * self.cells, self.value.cells
        for key, item in present_entries(value).items():
            first = self._positions[key] * width
            cells[first : first + width] = self.value.flatten(item)
        return cells

    @cached_property
    def _positions(self) -> Mapping[Any, int]:
        return {key: position for position, key in enumerate(self.keys)}

    def unflatten(self, cells: Sequence[int]) -> Any:
        pairs = zip(self.stored.keys, self._split(cells), strict=True)
        if self.index_domain is None:
            return Map({key: self.value.unflatten(part) for key, part in pairs})
        return SparseMap(self.index_domain, {key: self.value.unflatten(part) for key, part in pairs if part[0]})

    def cell_ranges(self) -> list[CellRange]:
        return self.value.cell_ranges() * self.count + [(0, 0)] * (self.cells - self.stored.cells)

    def comparison_order(self) -> list[int]:
        return _orders_of([self.value] * self.count, 0)
