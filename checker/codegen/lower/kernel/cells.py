"""Builders for scalar expressions, with constant folding. Booleans are 0 and 1."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Literal, overload

TermKind = Literal["plain", "load", "mask", "not", "select", "divide", "guarded"]
"""Expression category, used for simplification and to decide whether speculative evaluation is safe.

The operands of "load" are a pointer and an index; those of "mask" are a cell and a constant. The test of a "select" is
its second operand. A "divide" or "guarded" expression is evaluated only after its enclosing conditions hold.
"""


class Term:
    """A compound kernel expression and its operands, compared by source text.

    Not a dataclass, for speed: a large model creates about 100,000 of these.
    """

    def __init__(self, text: str, kind: TermKind = "guarded", parts: tuple[Cell, ...] = ()) -> None:
        self.text = text
        self.kind = kind
        self.parts = parts

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Term) and self.text == other.text

    def __hash__(self) -> int:
        return hash(self.text)

    def __str__(self) -> str:
        return self.text

    @cached_property
    def is_cheap(self) -> bool:
        """Whether the expression is safe and cheap to evaluate speculatively."""
        if self.kind == "load":
            return isinstance(self.parts[1], int)
        return self.kind in ("plain", "mask", "not", "select") and all(map(can_speculate, self.parts))

    @cached_property
    def divisions(self) -> int:
        """Number of divisions in the expression."""
        return (self.kind == "divide") + sum(part.divisions for part in self.parts if isinstance(part, Term))


Cell = int | str | Term
"""A scalar operand: a compile-time constant, a variable name or an expression."""


UNKNOWN = Term("0 * 1")
"""An opaque operand that prevents constant folding in trial lowering."""


class Unchanging(Term):
    """An expression that reads only temporaries which are assigned once. It needs no snapshot."""


class Argument(str):
    """A parameter of a kernel that is never assigned."""

    __slots__ = ()


def are_arguments(cells: Iterable[Cell]) -> bool:
    """Return whether some cells have the same values throughout a kernel."""
    return all(isinstance(cell, int | Argument) for cell in cells)


def unchanging(cell: Cell) -> Cell:
    """Mark a cell as `Unchanging`."""
    return Unchanging(cell.text, cell.kind, cell.parts) if isinstance(cell, Term) else cell


def variables_read(*cells: Cell) -> Iterator[str]:
    """Yield the variables that the cells read."""
    for cell in cells:
        if isinstance(cell, str):
            yield cell
        elif isinstance(cell, Term):
            yield from variables_read(*cell.parts)


def can_speculate(cell: Cell) -> bool:
    """Return whether a cell is safe and cheap to evaluate speculatively."""
    return not isinstance(cell, Term) or cell.is_cheap


def load(pointer: str, index: Cell) -> Term:
    """Build a load from memory or a constant table."""
    return Term(f"{pointer}[{index}]", "load", (pointer, index))


@dataclass(frozen=True)
class Loads(Sequence[Cell]):
    """Loads of consecutive cells, built lazily because few of them are usually emitted."""

    pointer: str
    first: Cell
    size: int

    def __len__(self) -> int:
        return self.size

    @overload
    def __getitem__(self, at: int) -> Cell: ...
    @overload
    def __getitem__(self, at: slice) -> Loads: ...
    def __getitem__(self, at: int | slice) -> Cell | Loads:
        positions = range(self.size)[at]
        if isinstance(positions, range):
            return Loads(self.pointer, add(self.first, positions.start), len(positions))
        return load(self.pointer, add(self.first, positions))


def call(name: str, *given: Cell) -> Term:
    """Build a function call."""
    return Term(f"{name}({', '.join(map(str, given))})", "guarded", given)


def add(a: Cell, b: Cell) -> Cell:
    """Build `a + b`."""
    if isinstance(a, int) and isinstance(b, int):
        return a + b
    if a == 0:
        return b
    if isinstance(b, int) and b <= 0:
        return a if b == 0 else Term(f"({a} - {-b})", "plain", (a,))
    return Term(f"({a} + {b})", "plain", (a, b))


def sub(a: Cell, b: Cell) -> Cell:
    """Build `a - b`."""
    if isinstance(b, int):
        return add(a, -b)
    return Term(f"({a} - {b})", "plain", (a, b))


def multiply(a: Cell, b: Cell) -> Cell:
    """Build `a * b`."""
    if isinstance(a, int) and isinstance(b, int):
        return a * b
    if a == 0 or b == 0:
        return 0
    if a == 1:
        return b
    if b == 1:
        return a
    return Term(f"({a} * {b})", "plain", (a, b))


def floor_div(a: Cell, b: Cell) -> Cell:
    """Build the floor division `a // b`. `b` must be non-zero."""
    if isinstance(a, int) and isinstance(b, int):
        return a // b
    return a if b == 1 else Term(f"({a} // {b})", "guarded", (a, b))


def remainder(a: Cell, b: Cell) -> Cell:
    """Build `a % b`, which has the sign of `b`. `b` must be non-zero."""
    if isinstance(a, int) and isinstance(b, int):
        return a % b
    return 0 if b == 1 else Term(f"({a} % {b})", "guarded", (a, b))


def udiv(a: Cell, b: int) -> Cell:
    """Build `a // b` for non-negative operands."""
    if isinstance(a, int):
        return a // b
    return a if b == 1 else Term(f"udiv({a}, {b})", "divide", (a,))


def urem(a: Cell, b: int) -> Cell:
    """Build `a % b` for non-negative operands."""
    if isinstance(a, int):
        return a % b
    return 0 if b == 1 else Term(f"urem({a}, {b})", "divide", (a,))


def bit_and(a: Cell, b: Cell) -> Cell:
    """Build `a & b`."""
    if isinstance(a, int) and isinstance(b, int):
        return a & b
    if a == 0 or b == 0:
        return 0
    return Term(f"({a} & {b})", "mask" if isinstance(b, int) else "plain", (a, b))


def bit_or(a: Cell, b: Cell) -> Cell:
    """Build `a | b`."""
    if isinstance(a, int) and isinstance(b, int):
        return a | b
    if a == 0:
        return b
    if b == 0:
        return a
    return Term(f"({a} | {b})", "plain", (a, b))


def bit_or_all(cells: Iterable[Cell]) -> Cell:
    """Build the bitwise OR of any number of cells."""
    result: Cell = 0
    for cell in cells:
        result = bit_or(result, cell)
    return result


def bit_xor(a: Cell, b: Cell) -> Cell:
    """Build `a ^ b`."""
    if isinstance(a, int) and isinstance(b, int):
        return a ^ b
    if a == 0:
        return b
    if b == 0:
        return a
    return Term(f"({a} ^ {b})", "plain", (a, b))


def bit_and_not(a: Cell, b: Cell) -> Cell:
    """Build `a & ~b`."""
    if isinstance(b, int):
        return a if b == 0 else bit_and(a, ~b)
    return 0 if a == 0 else Term(f"({a} & ~{b})", "plain", (a, b))


def shift_right(a: Cell, n: Cell) -> Cell:
    """Build `a >> n`."""
    if isinstance(a, int) and isinstance(n, int):
        return a >> n
    return a if n == 0 else Term(f"({a} >> {n})", "guarded", (a, n))


def shift_left(a: Cell, n: Cell) -> Cell:
    """Build `a << n`."""
    if isinstance(a, int) and isinstance(n, int):
        return a << n
    return a if n == 0 else Term(f"({a} << {n})", "guarded", (a, n))


def bit(n: Cell) -> Cell:
    """Build `1 << n`."""
    return shift_left(1, n)


def has_bit(word: Cell, n: Cell) -> Cell:
    """Build a test of bit `n` of a word."""
    if isinstance(word, int) and isinstance(n, int):
        return word >> n & 1
    if word == 0:
        return 0
    if isinstance(n, int):
        return Term(f"(({word} & {1 << n}) != 0)", "plain", (word,))
    return Term(f"(({word} >> {n}) & 1)", "guarded", (word, n))


_COMPARE = {
    "==": lambda a, b: a == b,
    "!=": lambda a, b: a != b,
    "<": lambda a, b: a < b,
    "<=": lambda a, b: a <= b,
}


def compare(a: Cell, op: str, b: Cell) -> Cell:
    """Build `a op b`, where `op` is `==`, `!=`, `<` or `<=`."""
    if isinstance(a, int) and isinstance(b, int):
        return int(_COMPARE[op](a, b))
    if a == b:
        return int(op in ("==", "<="))
    return Term(f"({a} {op} {b})", "plain", (a, b))


def eq(a: Cell, b: Cell) -> Cell:
    """Build `a == b`."""
    return compare(a, "==", b)


def logical_not(a: Cell) -> Cell:
    """Build `not a`."""
    if isinstance(a, int):
        return int(not a)
    return a.parts[0] if isinstance(a, Term) and a.kind == "not" else Term(f"(not {a})", "not", (a,))


def logical_and(*tests: Cell) -> Cell:
    """Build the conjunction of the tests."""
    if any(t == 0 for t in tests):
        return 0
    open_ = [t for t in dict.fromkeys(tests) if not isinstance(t, int)]
    return 1 if not open_ else _chain("and", "&", open_)


def logical_or(*tests: Cell) -> Cell:
    """Build the disjunction of the tests."""
    if any(isinstance(t, int) and t != 0 for t in tests):
        return 1
    open_ = [t for t in dict.fromkeys(tests) if not isinstance(t, int)]
    return 0 if not open_ else _chain("or", "|", open_)


def _chain(word: str, sign: str, tests: Sequence[Cell]) -> Cell:
    """Join tests, without short-circuiting if they are cheaper than a branch."""
    if len(tests) == 1:
        return tests[0]
    texts = list(map(str, tests))
    together = sum(map(len, texts)) < 240 and all(map(can_speculate, tests))
    return Term(f"({f' {sign if together else word} '.join(texts)})", "plain", tuple(tests))


def select(test: Cell, then: Cell, other: Cell) -> Cell:
    """Build `then if test else other`."""
    if isinstance(test, int):
        return then if test else other
    if then == other:
        return then
    if (then, other) == (1, 0):
        return test
    return Term(f"({then} if {test} else {other})", "select", (then, test, other))


def assuming(test: Cell, cell: Cell) -> Cell:
    """Simplify a cell where a test is known to hold, as the field of a record is after a test of its class."""
    if cell == test:
        return 1
    if isinstance(cell, Term) and cell.kind == "select" and cell.parts[1] == test:
        return unchanging(cell.parts[0]) if isinstance(cell, Unchanging) else cell.parts[0]
    return cell


def maximum(a: Cell, b: Cell) -> Cell:
    """Build `max(a, b)`."""
    return max(a, b) if isinstance(a, int) and isinstance(b, int) else select(compare(a, "<", b), b, a)


def minimum(a: Cell, b: Cell) -> Cell:
    """Build `min(a, b)`."""
    return min(a, b) if isinstance(a, int) and isinstance(b, int) else select(compare(b, "<", a), b, a)
