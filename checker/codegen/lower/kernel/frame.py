"""Lowering state of the current kernel and of each inlined call."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from typing import Any, Protocol

from .....models.language import Place
from .... import ir
from ...layout.reps import Rep
from ...layout.slots import SlotRep
from ..status import DISABLED, DISABLED_LATE, FALLBACK
from .cells import Cell
from .context import Context
from .sites import FallbackSite
from .values import Flat, Value, bool_cell
from .writer import CodeBlock, Writer

LoweringRule = Callable[["InlineFrame", Any], Value]
"""A function that lowers one kind of expression and returns its value."""


@dataclass
class Kernel:
    """A kernel under construction.

    Attributes:
        writes: True for a step, False for a property, during which memory is constant.
        owner: Cluster of the acting process, or "" for the protocol.
        written: Fields that may have been assigned so far.
        read: Fields that may have been read so far, as `changes.field_cells` takes them.
        touched: Whether any side effect may have occurred so far.
        sends: Whether a message may have been sent.
        disconnects: Whether a connection may have been closed.
        synced: The variable with the number of messages sent before the last sync point, if a crash can interrupt.
        is_cut: Whether this is an interrupted variant, which has the parameter `point`.
        compact: Whether to keep loops, for small code that compiles sooner.
        probed: Step that coverage probes count towards, or "" to emit no probes.
        place: Source location being lowered.
        mutable: Generated variables that are reassigned.
        unchecked: For each assigned sparse field, the variable that says whether its members need a domain check.
        decoded: The slot that each key was decoded from. Copying it to another collection need not encode it.
        enumerated: How many times the current expression is lowered, once for each member of the sets around it.
    """

    context: Context
    expressions: Mapping[type[ir.Expr], LoweringRule]
    statements: Mapping[type[ir.Stmt], Callable[[InlineFrame, Any], None]]
    writer: Writer
    writes: bool
    owner: str = ""
    written: set[str] = field(default_factory=set)
    read: set[tuple[str, str]] = field(default_factory=set)
    cells: set[int] = field(default_factory=set)
    touched: bool = False
    sends: bool = False
    disconnects: bool = False
    synced: str = ""
    is_cut: bool = False
    compact: bool = False
    probed: str = ""
    place: Place | None = None
    mutable: set[str] = field(default_factory=set)
    unchecked: dict[str, str] = field(default_factory=dict)
    decoded: dict[tuple[Cell, ...], tuple[SlotRep, list[Cell]]] = field(default_factory=dict)
    enumerated: int = 1

    def disabled(self) -> int:
        """Return the status for a guard that fails at this point."""
        return DISABLED_LATE if self.touched else DISABLED


class Variable(Protocol):
    """A reassigned model local."""

    def read(self) -> Value:
        """Return the current value."""


@dataclass
class MutableLocal:
    """A `Variable` with a representation, and one generated variable per cell."""

    rep: Rep
    names: tuple[str, ...]

    def read(self) -> Value:
        """Return the current value."""
        return Flat(self.rep, self.names)


@dataclass
class EarlyReturn:
    """Variables for a `return` inside a loop: a flag and the cells of the result."""

    flag: str
    rep: Rep | None
    names: tuple[str, ...]


@dataclass
class InlineFrame:
    """Environment of one inlined call.

    `locals` holds single-assignment locals and `variables` those named in `reassigned`. `stop` is the enclosing loop's
    break flag and `early_return` its return variables. If `eager` is set, fields are loaded immediately because a later
    subexpression assigns them.
    """

    kernel: Kernel
    owner: Value | None
    function: ir.Function
    locals: dict[str, Value] = field(default_factory=dict)
    variables: dict[str, Variable] = field(default_factory=dict)
    reassigned: frozenset[str] = frozenset()
    stop: str = ""
    early_return: EarlyReturn | None = None
    eager: bool = False

    @property
    def writer(self) -> Writer:
        return self.kernel.writer

    @property
    def place(self) -> Place:
        """Source location being lowered."""
        return self.kernel.place or self.function.place

    @property
    def context(self) -> Context:
        return self.kernel.context

    def value(self, expr: ir.Expr) -> Value:
        """Lower an expression and return its value."""
        before, self.kernel.place = self.kernel.place, expr.place
        if probed := self.kernel.probed:
            self.context.probes.register(expr)
            if hasattr(expr, "generators"):
                self.kernel.probed = ""  # a probe would keep a comprehension from being folded into bit masks
        result = self.kernel.expressions[type(expr)](self, expr)
        self.kernel.place, self.kernel.probed = before, probed
        return result

    def do(self, stmt: ir.Stmt) -> None:
        """Lower a statement."""
        before, self.kernel.place = self.kernel.place, stmt.place
        self.context.probes.emit(self.writer, self.kernel.probed, stmt)
        self.kernel.statements[type(stmt)](self.within(stmt), stmt)
        self.kernel.place = before  # Not restored on error, so the error can report the location.

    def within(self, stmt: ir.Stmt) -> InlineFrame:
        """Return the frame in which to lower a statement's expressions."""
        self.context.probes.register(stmt)
        eager = self.kernel.writes and self.context.is_eager(stmt)
        return self if eager == self.eager else replace(self, eager=eager)

    def test(self, expr: ir.Expr) -> Cell:
        """Lower a condition and return its cell."""
        return self.context.probes.emit(self.writer, self.kernel.probed, expr, bool_cell(self.value(expr)))

    def fall_back_unless(self, test: Cell, what: str, *needs: str, status: int = FALLBACK, slots: int = 0) -> None:
        """Leave the step to the reference engine unless `test` is true, and note the reason and the line."""
        if test == 0 or not isinstance(test, int):
            site = FallbackSite(what, self.place if self.place.line else None, needs, slots)
            number = self.context.sites.setdefault(site, len(self.context.sites) + 1)
            self.writer.stop_unless(test, status, f"m[{self.context.site}] = {number}")

    def inner(self) -> InlineFrame:
        """Return a frame for a nested scope."""
        return replace(self, locals=dict(self.locals))

    def enter_loop(self, stop: str) -> InlineFrame:
        """Return a frame for a loop body with the break flag `stop`."""
        return replace(self, stop=stop)

    @contextmanager
    def detached_block(self) -> Iterator[CodeBlock]:
        """Redirect output to a detached block, which the caller may append or discard."""
        with self.writer.into(CodeBlock()) as block:
            yield block


def find_reassigned(function: ir.Function) -> frozenset[str]:
    """Return the locals that are assigned more than once or inside a loop."""
    often: set[str] = set()
    seen: set[str] = {p.name for p in function.parameters}
    for name, looped in _assigned(function.body, False):
        if looped or name in seen:
            often.add(name)
        seen.add(name)
    return frozenset(often)


def _assigned(body: Sequence[ir.Stmt], looped: bool) -> Iterator[tuple[str, bool]]:
    for stmt in body:
        match stmt:
            case ir.Assign(targets=targets):
                yield from ((target.name, looped) for target in targets if isinstance(target, ir.ToLocal))
            case ir.If(then=then, other=other):
                yield from _assigned((*then, *other), looped)
            case ir.For(target=target, body=inner):
                yield from ((name, looped) for name in bound_names(target))
                yield from _assigned(inner, True)


def bound_names(pattern: ir.Pattern) -> Iterator[str]:
    """Yield the names that a pattern binds."""
    if pattern.name:
        yield pattern.name
    for item in pattern.items:
        yield from bound_names(item)
