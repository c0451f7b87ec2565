"""States and call frames of the IR interpreter."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, NamedTuple

from quorate.checker import ir
from quorate.checker.ir.instance import Instance
from quorate.models.language import Ref

Fields = dict[str, Any]


@dataclass(frozen=True)
class EvaluatorState(Instance):
    """The fields of the protocol and its processes, all messages `sent` so far, and those in flight."""

    shared: Fields
    processes: Mapping[Ref[Any], Fields]
    sent: frozenset[Any] = frozenset()
    under_way: frozenset[Any] = frozenset()
    queues: tuple[tuple[Any, ...], ...] = ()
    faulty: frozenset[Ref[Any]] = frozenset()
    down: frozenset[Ref[Any]] = frozenset()

    def changing(self, owner: Ref[Any] | None) -> EvaluatorState:
        """Return a copy in which the owner's fields can be assigned without affecting this state."""
        if owner is None:
            return replace(self, shared=dict(self.shared))
        return replace(self, processes={**self.processes, owner: dict(self.processes[owner])})


@dataclass(frozen=True)
class ProcessInState:
    """A process within a state."""

    world: EvaluatorState
    ref: Ref[Any]

    @property
    def fields(self) -> Fields:
        return self.world.processes[self.ref]


def fields_of(owner: ProcessInState | EvaluatorState) -> Fields:
    """Return the fields of a process or of the protocol."""
    return owner.fields if isinstance(owner, ProcessInState) else owner.shared


class BlockExit(NamedTuple):
    """An early exit from a block: `return`, `break` or `continue`."""

    how: type[ir.Stmt]
    value: Any = None


@dataclass(frozen=True)
class DispatchTables:
    """The evaluation function for each class of expression and statement."""

    expressions: Mapping[type[ir.Expr], Callable[[EvaluatorFrame, Any], Any]]
    statements: Mapping[type[ir.Stmt], Callable[[EvaluatorFrame, Any], BlockExit | None]]


@dataclass
class EvaluatorFrame:
    """The locals of one call, and the step's sends and disconnects so far."""

    meaning: DispatchTables
    world: EvaluatorState
    owner: Any
    locals: dict[str, Any] = field(default_factory=dict)
    sends: list[tuple[Ref[Any], Any]] = field(default_factory=list)
    cut: set[Ref[Any]] = field(default_factory=set)

    def value(self, expr: ir.Expr) -> Any:
        """Evaluate an expression."""
        return self.meaning.expressions[type(expr)](self, expr)

    def all(self, exprs: Sequence[ir.Expr]) -> tuple[Any, ...]:
        """Evaluate expressions from left to right."""
        return tuple([self.value(expr) for expr in exprs])

    def block(self, body: Sequence[ir.Stmt]) -> BlockExit | None:
        """Execute statements until one exits the block."""
        for stmt in body:
            left = self.meaning.statements[type(stmt)](self, stmt)
            if left is not None:
                return left
        return None

    def call(self, name: str, owner: Any, arguments: Sequence[Any]) -> Any:
        """Call a function, recording its sends and disconnects in this frame."""
        function = self.world.program.functions[name]
        names = [parameter.name for parameter in function.parameters]
        given = dict(zip(names, arguments, strict=True))
        frame = EvaluatorFrame(self.meaning, self.world, owner, given, self.sends, self.cut)
        left = frame.block(function.body)
        return left.value if left else None

    def bind(self, pattern: ir.Pattern, value: Any) -> None:
        """Bind the variables of a pattern."""
        if pattern.name:
            self.locals[pattern.name] = value
        for item, part in zip(pattern.items, value if pattern.items else (), strict=True):
            self.bind(item, part)

    def inner(self) -> EvaluatorFrame:
        """Return a frame with its own copy of the locals."""
        return replace(self, locals=dict(self.locals))
