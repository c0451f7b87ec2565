"""Bit-set operations, and conversion between values and bit indices."""

from __future__ import annotations

from collections.abc import Sequence

from ...layout.bitsets import BitSet, make_bit_set
from ...layout.reps import CELL_BITS, ArrayRep, MapRep, OptionalRep, ProductRep, Rep, Scalar, UnionRep, Unit
from ..kernel.cells import (
    Cell,
    add,
    bit,
    bit_or,
    call,
    compare,
    eq,
    has_bit,
    logical_and,
    logical_not,
    logical_or,
    multiply,
    select,
    sub,
    udiv,
    urem,
)
from ..kernel.values import lower_bound, upper_bound
from ..kernel.writer import Writer


def index_of(rep: Rep, cells: Sequence[Cell]) -> tuple[Cell, Cell]:
    """Build `(valid, index)`: a test that a value lies within `rep`, and its index."""
    match rep:
        case Unit():
            return 1, 0
        case Scalar():
            lo, hi = lower_bound(rep), upper_bound(rep)
            return logical_and(compare(lo, "<=", cells[0]), compare(cells[0], "<=", hi)), sub(cells[0], lo)
        case OptionalRep(item=item):
            valid, index = index_of(item, cells[1:])
            return logical_or(logical_not(cells[0]), valid), select(cells[0], add(index, 1), 0)
        case UnionRep():
            return _variant_index(rep, cells)
        case ProductRep(items=items):
            return _digits(items, cells)
        case MapRep(keys=keys, value=value):
            return _digits([value] * len(keys), cells)
        case ArrayRep():
            return _array_index(rep, cells)
        case BitSet():
            return 1, _set_index(rep, cells)
    raise AssertionError(rep)


def _digits(items: Sequence[Rep], cells: Sequence[Cell]) -> tuple[Cell, Cell]:
    valid: Cell = 1
    index: Cell = 0
    at = 0
    for item in items:
        in_range, digit = index_of(item, cells[at : at + item.cells])
        valid, index = logical_and(valid, in_range), add(multiply(index, item.size or 0), digit)
        at += item.cells
    return valid, index


def _variant_index(rep: UnionRep, cells: Sequence[Cell]) -> tuple[Cell, Cell]:
    valid: Cell = 1
    result: Cell = 0
    for number, record in enumerate(rep.records):
        present, *own = cells[rep.offset(number) : rep.offset(number + 1)]
        in_range, index = index_of(record, own)
        valid, result = (
            logical_and(valid, logical_or(logical_not(present), in_range)),
            select(present, add(index, rep.first(number)), result),
        )
    return valid, result


def _array_index(rep: ArrayRep, cells: Sequence[Cell]) -> tuple[Cell, Cell]:
    width, size = rep.item.cells, rep.item.size or 0
    valid: Cell = 1
    result: Cell = 0
    index: Cell = 0
    for length in range(1, rep.most + 1):
        in_range, digit = index_of(rep.item, cells[1 + (length - 1) * width : 1 + length * width])
        valid = logical_and(valid, logical_or(compare(cells[0], "<", length), in_range))
        index = add(multiply(index, size), digit)
        shorter = sum(size**n for n in range(length))
        result = select(eq(cells[0], length), add(index, shorter), result)
    return valid, result


def _set_index(rep: BitSet, cells: Sequence[Cell]) -> Cell:
    index: Cell = 0
    for cell, (_, hi) in zip(cells, rep.cell_ranges(), strict=True):
        index = bit_or(multiply(index, 1 << hi.bit_length()), cell)
    return index


def from_index(rep: Rep, index: Cell) -> list[Cell]:
    """Build the cells of the value with the given index. The index expression may be duplicated."""
    if isinstance(index, int):
        return list(rep.from_index(index))
    match rep:
        case Unit():
            return []
        case Scalar():
            return [add(index, lower_bound(rep))]
        case OptionalRep(item=item):
            present = compare(0, "<", index)
            return [present, *(select(present, cell, 0) for cell in from_index(item, sub(index, 1)))]
        case ProductRep(items=items) if not isinstance(rep, UnionRep):
            return _from_digits(items, index)
        case MapRep(keys=keys, value=value):
            return _from_digits([value] * len(keys), index)
        case BitSet() if rep.cells == 1:
            return [index]
    raise OverflowError


def _from_digits(items: Sequence[Rep], index: Cell) -> list[Cell]:
    cells: list[Cell] = []
    step = 1
    for item in reversed(items):
        size = item.size or 1
        whole = step * size >= _size(items)
        digit = udiv(index, step) if whole else urem(udiv(index, step), size)
        cells[:0] = from_index(item, digit) if item.cells else []
        step *= size
    return cells


def _size(items: Sequence[Rep]) -> int:
    size = 1
    for item in items:
        size *= item.size or 1
    return size


def make_singleton(writer: Writer, index: Cell, cells: int) -> list[Cell]:
    """Build a singleton set. An out-of-range constant has already aborted the step."""
    if isinstance(index, int):
        return list(make_bit_set([index] if 0 <= index < cells * CELL_BITS else [], cells))
    if cells == 1:
        return [bit(index)]
    index = writer.let(index)
    which, mask = writer.let(udiv(index, CELL_BITS)), writer.let(bit(urem(index, CELL_BITS)))
    return [select(eq(which, number), mask, 0) for number in range(cells)]


def add_bit(writer: Writer, names: Sequence[str], index: Cell) -> None:
    """Set a bit in a bit set held in variables."""
    for name, mask in zip(names, make_singleton(writer, index, len(names)), strict=True):
        if mask != 0:
            writer.set(name, mask, "|")


def test_bit(writer: Writer, cells: Sequence[Cell], index: Cell) -> Cell:
    """Build a test of one bit of a bit set."""
    if not cells:
        return 0
    if isinstance(index, int):
        return has_bit(cells[index // CELL_BITS], index % CELL_BITS)
    if len(cells) == 1:
        return has_bit(cells[0], index)
    index = writer.let(index)
    which = writer.let(udiv(index, CELL_BITS))
    word: Cell = cells[-1]
    for number in range(len(cells) - 2, -1, -1):
        word = select(eq(which, number), cells[number], word)
    return has_bit(word, urem(index, CELL_BITS))


def count_bits(cells: Sequence[Cell]) -> Cell:
    """Build the population count of a bit set."""
    total: Cell = 0
    for cell in cells:
        total = add(total, cell.bit_count() if isinstance(cell, int) else call("popcount", cell))
    return total
