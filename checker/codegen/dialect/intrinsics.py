"""Python definitions of the kernel intrinsics, exact on signed 64-bit integers.

A kernel is a function over `Word` (a 64-bit integer) and `Words` (a pointer to 64-bit cells). It runs as Python in
tests and as machine code in a search.
"""

from __future__ import annotations

import ctypes
from collections.abc import Callable
from typing import Any, cast

type Word = int

BITS = 64
ALL = (1 << BITS) - 1
HIGHEST = 1 << (BITS - 1)
LANES = 8
UNDEFINED = 0x5A5A_5A5A_5A5A_5A5A  # fills fresh cells in Python, to expose uninitialised reads


def kernel[AnyKernel: Callable[..., int]](function: AnyKernel) -> AnyKernel:
    """Register a function for `source_of` and return it unchanged."""
    KERNELS.add(function)
    return function


KERNELS: set[Callable[..., int]] = set()


def wrap(x: int) -> Word:
    """Wrap `x` to a signed 64-bit integer. This is a no-op in machine code."""
    return ((x + HIGHEST) & ALL) - HIGHEST


class Words:
    """A pointer, modelled as a list and an offset."""

    __slots__ = ("cells", "offset")

    def __init__(self, cells: list[int], offset: int = 0) -> None:
        self.cells = cells
        self.offset = offset

    # Machine code does not wrap negative indices as a list would.
    def __getitem__(self, i: int) -> Word:
        if i < 0 or self.offset + i < 0:
            raise IndexError(f"cell {i} of a pointer at {self.offset}")
        return self.cells[self.offset + i]

    def __setitem__(self, i: int, x: int) -> None:
        if i < 0 or self.offset + i < 0:
            raise IndexError(f"cell {i} of a pointer at {self.offset}")
        self.cells[self.offset + i] = int(x) if 0 <= x < HIGHEST else wrap(x)


def cells(n: int) -> Words:
    """Allocate an uninitialised local array of constant size `n`."""
    return Words([UNDEFINED] * n)


def at(p: Words, i: Word) -> Words:
    """Return `p` advanced by `i` cells."""
    return Words(p.cells, p.offset + i)


def pointer(address: Word) -> Words:
    """Return a pointer to the cells at a machine address."""
    return Words(cast(list[int], ctypes.cast(address, ctypes.POINTER(ctypes.c_int64))))


def invoke(address: Word, *arguments: Word | Words) -> Word:
    """Call a kernel of another module by its machine address. In Python, pointers must lead into real memory."""
    function = ctypes.CFUNCTYPE(ctypes.c_int64, *[ctypes.c_void_p] * len(arguments))(address)
    return int(function(*(_address(argument) if isinstance(argument, Words) else argument for argument in arguments)))


def _address(p: Words) -> int:
    memory: Any = p.cells
    first = ctypes.c_int64.from_buffer(memory) if isinstance(memory, memoryview) else memory.contents
    return ctypes.addressof(first) + p.offset * ctypes.sizeof(first)


def lshr(x: Word, n: Word) -> Word:
    """Shift right logically by `n` (0..63) bits."""
    return wrap((x & ALL) >> _count(n))


def ult(a: Word, b: Word) -> Word:
    """Return 1 if `a < b` as unsigned integers, else 0."""
    return int((a & ALL) < (b & ALL))


def mul(a: Word, b: Word) -> Word:
    """Multiply modulo 2^64."""
    return wrap(a * b)


def popcount(x: Word) -> Word:
    """Count the set bits."""
    return (x & ALL).bit_count()


def ctz(x: Word) -> Word:
    """Count trailing zeros; 64 for 0."""
    return ((x & -x) & ALL).bit_length() - 1 if x & ALL else BITS


def clz(x: Word) -> Word:
    """Count leading zeros; 64 for 0."""
    return BITS - (x & ALL).bit_length()


def udiv(a: Word, b: Word) -> Word:
    """Divide two non-negative integers."""
    return _natural(a) // _natural(b)


def urem(a: Word, b: Word) -> Word:
    """Return the remainder of two non-negative integers."""
    return _natural(a) % _natural(b)


def prefetch(p: Words, i: Word) -> Word:
    """Prefetch a cell. This has no visible effect and never faults."""
    return 0


def meter_reading() -> Word:
    """Return the instructions that `meter` has counted. Interpreted code counts none."""
    return 0


def load(p: Words, i: Word) -> Word:
    """Load a cell atomically, with acquire ordering."""
    return p[i]


def store(p: Words, i: Word, x: Word) -> Word:
    """Store a cell atomically, with release ordering. Return 0."""
    p[i] = x
    return 0


def cas(p: Words, i: Word, old: Word, new: Word) -> Word:
    """Compare and swap atomically. Return the previous value."""
    previous = p[i]
    if previous == wrap(old):
        p[i] = new
    return previous


def fetch_add(p: Words, i: Word, x: Word) -> Word:
    """Add atomically. Return the previous value."""
    previous = p[i]
    p[i] = previous + x
    return previous


def copy(dst: Words, src: Words, n: Word) -> Word:
    """Copy `n` cells between disjoint or identical ranges. Return 0."""
    if dst.cells is src.cells and 0 < abs(dst.offset - src.offset) < n:
        raise ValueError(f"copying {n} cells from {src.offset} to {dst.offset} overlaps")
    for i in range(n):
        dst[i] = src[i]
    return 0


def differing(p: Words, q: Words) -> Word:
    """Compare `LANES` cells at once, and return a mask of those that differ."""
    return sum((p[i] != q[i]) << i for i in range(LANES))


def zero_fill(p: Words, i: Word, n: Word) -> Word:
    """Set `n` cells from index `i` to zero. Return 0."""
    for cell in range(i, i + n):
        p[cell] = 0
    return 0


def _count(n: int) -> int:
    if not 0 <= n < BITS:
        raise ValueError(f"invalid shift count {n}")
    return n


def _natural(x: int) -> int:
    if x < 0:
        raise ValueError(f"{x} is negative")
    return x


_WORDS = (wrap, lshr, ult, mul, popcount, ctz, clz, udiv, urem)
_MEMORY = (cells, at, prefetch, load, store, cas, fetch_add, copy, differing, zero_fill, pointer, invoke)
INTRINSICS: dict[str, Callable[..., object]] = {f.__name__: f for f in (*_WORDS, *_MEMORY, meter_reading)}
