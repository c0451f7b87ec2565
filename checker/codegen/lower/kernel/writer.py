"""Structured writer for the source of one kernel."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass

from .cells import Cell, Term, are_arguments


@dataclass(frozen=True)
class AssignStmt:
    """An assignment, augmented if `op` is set."""

    name: str
    cell: Cell
    op: str = ""

    def lines(self) -> Iterator[str]:
        yield f"{self.name} {self.op}= {self.cell}"


@dataclass(frozen=True)
class ExitStmt:
    """An early return of `status`, taken unless `test` is true. The statement `note` precedes it."""

    test: Cell
    status: int
    note: str = ""

    def lines(self) -> Iterator[str]:
        if self.test != 0:
            yield f"if not {self.test}:"
        indent = "    " if self.test != 0 else ""
        if self.note:
            yield f"{indent}{self.note}"
        yield f"{indent}return {self.status}"


@dataclass(frozen=True)
class RawStmt:
    """Any other single-line statement."""

    text: str

    def lines(self) -> Iterator[str]:
        yield self.text


@dataclass(frozen=True)
class CompoundStmt:
    """A compound statement. `is_else` marks an `else` or `elif` clause of the preceding one."""

    header: str
    body: CodeBlock
    is_else: bool

    def lines(self) -> Iterator[str]:
        yield self.header
        yield from ("    " + line for line in self.body.lines())


Statement = AssignStmt | ExitStmt | RawStmt | CompoundStmt


class CodeBlock:
    """A sequence of statements."""

    def __init__(self) -> None:
        self.items: list[Statement] = []

    def lines(self) -> Iterator[str]:
        """Yield the source lines, or `pass` for an empty block."""
        for item in self.items:
            yield from item.lines()
        if not self.items:
            yield "pass"

    def walk(self) -> Iterator[Statement]:
        """Yield all statements, including nested ones."""
        for item in self.items:
            yield item
            if isinstance(item, CompoundStmt):
                yield from item.body.walk()


def _is_fixed(cell: Term) -> bool:
    """Return whether the expression loads a state cell from a constant address."""
    return cell.kind == "load" and cell.parts[0] == "m" and isinstance(cell.parts[1], int)


class Writer:
    """Builder for a kernel body. `here` is the insertion point, and `names` prefixes generated names.

    If `read_only` is set, memory is constant, so loads need no temporaries.
    """

    def __init__(self, names: str = "", read_only: bool = False) -> None:
        self._names = names
        self._read_only = read_only
        self.body = self.here = CodeBlock()
        self._prologue = CodeBlock()
        self._computed: dict[Hashable, list[Cell]] = {}
        self._count = 0
        self._possible: dict[str, int] = {}

    def emit(self, line: str) -> None:
        """Emit a statement other than a variable assignment."""
        self.here.items.append(RawStmt(line))

    def set(self, name: Cell, cell: Cell, op: str = "") -> None:
        """Emit an assignment, augmented if `op` is given."""
        self.here.items.append(AssignStmt(str(name), cell, op))

    def declare(self, statement: Statement) -> None:
        """Insert a statement at the start of the kernel."""
        self.body.items.insert(0, statement)

    def compute_once(self, name: Hashable, cells: Sequence[Cell], build: Callable[[], Iterable[Cell]]) -> list[Cell]:
        """Build a named function of some cells. For arguments that happens once, at the start of the kernel."""
        if not are_arguments(cells) or all(isinstance(cell, int) for cell in cells):
            return list(build())
        key = name, tuple(cells)
        if key not in self._computed:
            with self.into(self._prologue):
                self._computed[key] = [self.let(cell) for cell in build()]
        return self._computed[key]

    def fresh(self, prefix: str = "t") -> str:
        """Return an unused variable name."""
        self._count += 1
        return f"{self._names}{prefix}{self._count}"

    @contextmanager
    def into(self, block: CodeBlock) -> Iterator[CodeBlock]:
        """Temporarily redirect output to `block`."""
        before, self.here = self.here, block
        try:
            yield block
        finally:
            self.here = before

    @contextmanager
    def nest(self, header: str, is_else: bool = False) -> Iterator[CodeBlock]:
        """Emit a compound statement and redirect output to its body. `is_else` marks an `else` or `elif`."""
        block = CodeBlock()
        self.here.items.append(CompoundStmt(header, block, is_else))
        with self.into(block):
            yield block

    def otherwise(self, test: Cell = 1) -> AbstractContextManager[CodeBlock]:
        """Open an `else` clause, or an `elif` if a test is given."""
        return self.nest("else:" if test == 1 else f"elif {test}:", True)

    def open(self, header: str) -> CodeBlock:
        """Emit a compound statement and return its body, to be filled later."""
        with self.nest(header) as block:
            return block

    def put(self, block: CodeBlock) -> None:
        """Append the statements of a detached block."""
        self.here.items.extend(block.items)

    def let(self, cell: Cell) -> Cell:
        """Bind an expression to a temporary if needed, so that reusing it does not recompute it."""
        if not isinstance(cell, Term) or (self._read_only and _is_fixed(cell)):
            return cell
        name = self.copy_to_temp(cell)
        self._possible[name] = self.possible(cell)
        return name

    def possible(self, cell: Cell) -> int:
        """Return a mask of the bits that may be set in a cell (known-bits analysis)."""
        if isinstance(cell, int):
            return cell
        if isinstance(cell, str):
            return self._possible.get(cell, -1)
        if cell.kind != "mask":
            return -1
        return self.possible(cell.parts[0]) & self.possible(cell.parts[1])

    def copy_to_temp(self, cell: Cell) -> str:
        """Copy a cell's current value to a new temporary."""
        name = self.fresh()
        self.set(name, cell)
        return name

    def variable(self, cell: Cell) -> str:
        """Declare a variable with the given initial value."""
        name = self.fresh("v")
        self.set(name, cell)
        return name

    def stop_unless(self, test: Cell, status: int, note: str = "") -> None:
        """Emit an early return of `status`, taken unless `test` is true."""
        if not isinstance(test, int) or test == 0:
            self.here.items.append(ExitStmt(test, status, note))

    def text(self, header: str) -> Iterable[str]:
        """Yield the kernel's source lines."""
        yield header
        if self._prologue.items:
            yield from ("    " + line for line in self._prologue.lines())
        yield from ("    " + line for line in self.body.lines())
