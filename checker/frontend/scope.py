"""The context for translating a function: local variables, narrowing facts and source locations."""

from __future__ import annotations

import ast
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from types import FunctionType
from typing import NamedTuple, Protocol

from ...models.language import ModelError, Place
from .. import ir
from .aliasing.origins import Meaning, Origins
from .declarations.source import place_of
from .declarations.symbols import SymbolTable
from .declarations.types import Annotations
from .errors import make_error
from .expressions.convert import convert
from .expressions.evaluation import with_callees
from .statements.narrowing import reads_fields, reads_local

Lower = Callable[["LocalScope", ast.expr, ir.Type | None], ir.Expr]
"""A translator from Python expressions to the IR. The result need not have the hinted type."""

LowerBlock = Callable[["LocalScope", Sequence[ast.stmt]], tuple[ir.Stmt, ...]]


@dataclass(frozen=True)
class Signature:
    """Parameter names, types and defaults. A type of None is inferred from the argument.

    With `accepts_subclasses`, the function is specialised for subclasses of the annotated record types.
    """

    name: str
    names: tuple[str, ...]
    types: tuple[ir.Type | None, ...]
    defaults: Mapping[str, object]
    accepts_subclasses: bool = False
    positional_only: int = 0
    keyword_only: int = 0


@dataclass(frozen=True)
class CompilationUnit:
    """A function being compiled for one receiver class."""

    name: str
    function: FunctionType
    definition: ast.FunctionDef
    file: str
    owner: ir.Type | None
    defined_in: type | None
    names: Mapping[str, object]
    returns: ir.Type | None


class NotedFilling(NamedTuple):
    """An expression with `every(...)`, the type that CPython needs for it, and that of its first `ir.Domain`."""

    place: Place
    type: ir.Type
    keys: ir.Type


@dataclass
class Notes:
    """Facts collected while translating functions, for the checks of the whole program."""

    hearing: set[str] = field(default_factory=set)
    """The functions with a call of `heard`, even an invalid one."""
    syncing: set[str] = field(default_factory=set)
    """The same for `sync`."""
    heard: set[tuple[type, type]] = field(default_factory=set)
    """Each process class with a message class that it hears."""
    unhandled: list[tuple[set[tuple[type, type]], ModelError]] = field(default_factory=list)
    """The sends without a handler: the pairs of which one must be in `heard`, and the error otherwise."""
    lost_writes: list[tuple[str, Place]] = field(default_factory=list)
    """The functions that call `has_lost_writes`, and where."""
    timer_starts: set[str] = field(default_factory=set)
    """The functions that stand for `Timer(...)`."""
    outlasts: dict[str, tuple[ir.ReadField, ir.ReadField]] = field(default_factory=dict)
    """The functions that stand for `outlasts(...)`, with its arguments."""
    unfinished_generators: list[ir.Expr] = field(default_factory=list)
    """The generators that may fail, and that CPython may leave before their end although the IR has every item."""
    has_class_arguments: bool = False
    fillings: list[NotedFilling] = field(default_factory=list)


class CompilerContext(Protocol):
    """The compiler interface that expression translators use."""

    symbols: SymbolTable
    annotations: Annotations
    origins: Origins
    notes: Notes
    functions: dict[str, ir.Function]

    def signature(self, function: FunctionType, is_method: bool) -> Signature:
        """Return a function's signature, without `self` if it is a method."""
        ...

    def function(
        self, function: FunctionType, owner: ir.Type | None, arguments: tuple[ir.Type, ...], place: Place
    ) -> ir.Function:
        """Compile a function for a receiver and argument types."""
        ...

    def nested(
        self,
        scope: LocalScope,
        definition: ast.FunctionDef,
        parameters: tuple[ir.Variable, ...],
        closures: Mapping[str, ir.Type],
        returns: ir.Type | None,
    ) -> ir.Function:
        """Compile a function that is defined in the body of another, for one call."""
        ...

    def add_generated(self, function: ir.Function) -> ir.Function:
        """Add a generated function to the program under a unique name."""
        ...

    def written_fields(self, *nodes: ir.Node) -> frozenset[str]:
        """Return the fields that these nodes or their callees may assign."""
        ...


class CompilationAborted(Exception):
    """Compilation stopped because of an error that is already recorded."""


class WideningNeeded(Exception):
    """A request to compile the function again with a wider type for a local variable."""

    def __init__(self, name: str, type_: ir.Type) -> None:
        super().__init__(name)
        self.name = name
        self.type = type_


@dataclass
class LocalScope:
    """The local variables and narrowing facts at one point of a function.

    `narrowed` holds the source text of expressions that are not None here. It also holds `isinstance` results, written
    `m in A` or `m not in B` because a call would be assumed to read the state, and the facts of `links`.
    `failures` collects the errors
    of the function's statements, and `tested` its optional expressions that are used as conditions.
    """

    unit: CompilationUnit
    compiler: CompilerContext
    lower: Lower
    lower_block: LowerBlock
    locals: dict[str, ir.Type] = field(default_factory=dict)
    narrowed: frozenset[str] = frozenset()
    widened: Mapping[str, ir.Type] = field(default_factory=dict)
    returned: list[ir.Type] = field(default_factory=list)
    failures: list[ModelError | CompilationAborted] = field(default_factory=list)
    tested: set[ast.expr] = field(default_factory=set)

    @property
    def self_name(self) -> str | None:
        """The name of a method's first parameter; None in a plain function."""
        return None if self.unit.owner is None else self.unit.function.__code__.co_varnames[0]

    def inner(self) -> LocalScope:
        """Return a nested scope with its own copy of the locals."""
        return replace(self, locals=dict(self.locals))

    def trial(self) -> LocalScope:
        """Return a nested scope for a translation that is only inspected. Its errors and results are dropped."""
        return replace(self.inner(), returned=[], failures=[])

    def narrow(self, texts: frozenset[str], test: ir.Expr) -> LocalScope:
        """Return a scope that shares the locals and has the facts that `test` established."""
        scope = replace(self, narrowed=self.narrowed | texts)
        scope.forget_written(test)
        return scope

    def forget(self, name: str) -> None:
        """Drop the narrowing facts that depend on a local variable."""
        self.narrowed = frozenset(known for known in self.narrowed if not reads_local(known, name, self.locals))

    def forget_written(self, *nodes: ir.Node) -> None:
        """Drop the narrowing facts that depend on fields assigned by these nodes or their callees."""
        if self.narrowed and (fields := self.compiler.written_fields(*nodes)):
            symbols = self.compiler.symbols
            self.narrowed = frozenset(known for known in self.narrowed if not reads_fields(known, fields, symbols))

    def place(self, node: ast.stmt | ast.expr | ast.arg | ast.keyword) -> Place:
        """Return the source location of a node."""
        return place_of(self.unit.file, node)

    def mark(self, value: ir.Expr, origin: str) -> ir.Expr:
        """Record which Python object a value represents, for the alias analysis. See `Origins`."""
        return self.compiler.origins.mark(value, origin)

    def explain[N: ir.Node](self, node: N, meaning: Meaning) -> N:
        """Record which Python operation a node stands for, for the alias analysis."""
        return self.compiler.origins.explain(node, meaning)

    def has_effects(self, *nodes: ir.Node) -> bool:
        """Return whether these nodes or their callees assign a field, send a message, sync or have a guard."""
        kinds = ir.ToField, ir.Send, ir.Broadcast, ir.Disconnect, ir.Require, ir.Sync
        return any(isinstance(node, kinds) for node in with_callees(self.compiler.functions, *nodes))

    def block(self, nodes: Sequence[ast.stmt]) -> tuple[ir.Stmt, ...]:
        """Translate statements."""
        return self.lower_block(self, nodes)

    def error(self, code: str, node: ast.stmt | ast.expr | ast.keyword, **details: str) -> ModelError:
        """Build an error located at a node."""
        return make_error(code, self.place(node), **details)

    def expr(self, node: ast.expr, hint: ir.Type | None = None) -> ir.Expr:
        """Translate an expression, using `hint` where the source leaves the type open."""
        value = self.lower(self, node, hint)
        self.forget_written(value)
        if isinstance(value.type, ir.OptionalT) and self.narrowed and ast.unparse(node) in self.narrowed:
            return ir.Unwrap(value.place, value.type.item, value)
        return value

    def of(self, node: ast.expr, wanted: ir.Type, name: str) -> ir.Expr:
        """Translate an expression and convert it to a type. `name` identifies the target in a `type-mismatch` error."""
        value = self.expr(node, wanted)
        return self.as_type(value, wanted, name)

    def as_type(self, value: ir.Expr, wanted: ir.Type, name: str) -> ir.Expr:
        """Convert a value to a type, or raise `type-mismatch`."""
        converted = convert(value, wanted)
        if converted is None:
            described = {"wanted": ir.describe(wanted), "actual": ir.describe(value.type)}
            raise make_error("type-mismatch", value.place, name=name, **described)
        return converted

    def non_optional(self, node: ast.expr, hint: ir.Type | None = None) -> ir.Expr:
        """Translate an expression and unwrap it if it is optional."""
        value = self.expr(node, hint)
        if not isinstance(value.type, ir.OptionalT):
            return value
        return ir.Unwrap(value.place, value.type.item, value)
