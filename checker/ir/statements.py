"""IR statements."""

from __future__ import annotations

from .expressions import Call, Expr, Pattern
from .frozen import Node
from .types import Type


class Stmt(Node):
    """The base class of statements."""


class ToLocal(Node):
    """A local variable as the target of an assignment."""

    type: Type
    name: str


class ToField(Node):
    """A field as the target of an assignment. It belongs to `self`, unless an `@initial` method names a `process`."""

    type: Type
    name: str
    process: Expr | None = None


Target = ToLocal | ToField


class Assign(Stmt):
    """A parallel assignment: all values are evaluated before any target is assigned."""

    targets: tuple[Target, ...]
    values: tuple[Expr, ...]


class Require(Stmt):
    """A guard. The step is disabled if the condition is false."""

    condition: Expr


class Assert(Stmt):
    """An assertion, checked as a property."""

    condition: Expr
    message: str


class Send(Stmt):
    """A send to one process."""

    to: Expr
    message: Expr


class Broadcast(Stmt):
    """A send to each process of a set."""

    to: Expr
    message: Expr


class Disconnect(Stmt):
    """A connection reset. It drops in-flight messages to and from the peer, before any send of the step."""

    peer: Expr


class Sync(Stmt):
    """`sync(self)`: a point at which durable writes reach the disk. It does nothing in a step that runs to its end."""


class Interrupt(Stmt):
    """The crash in an interrupted step. The engine chooses which messages since the last `Sync` have not left."""


class Perform(Stmt):
    """A call evaluated only for its side effects."""

    call: Call


class If(Stmt):
    """`if test: then else: other`."""

    test: Expr
    then: tuple[Stmt, ...]
    other: tuple[Stmt, ...]


class For(Stmt):
    """`for target in iterable: body`.

    If it `is_exhaustive`, the loop fails if any item would fail as the first. No guard or exit can then hide a failure.
    """

    target: Pattern
    iterable: Expr
    body: tuple[Stmt, ...]
    is_exhaustive: bool = False


class Return(Stmt):
    """A `return` statement."""

    value: Expr | None


class Break(Stmt):
    """A `break` statement."""


class Continue(Stmt):
    """A `continue` statement."""
