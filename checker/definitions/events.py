"""The statements of a step as a flat list, each with the tests that decide whether it runs."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from enum import Enum, auto
from typing import NamedTuple

from ...models.language.fields import StorageClass
from .. import ir
from ..frontend.build import is_check
from ..ir.callgraph import walk_reachable
from ..semantics.timers.timing import is_generated_file
from .compiled import field_names, local_name
from .parts import make_name, split_name

_STATEMENTS_WITH_EFFECTS = (ir.ToField, ir.Send, ir.Broadcast, ir.Disconnect, ir.Sync, ir.Require, ir.Assert)

Branch = tuple[ir.Node, bool]
"""An expression and the value that it has, or a loop with an empty body."""


class Test(NamedTuple):
    """The condition that all `branches` are taken or, after an exit, that not all are.

    `position` is the number of events before it is evaluated.
    """

    function: ir.Function
    branches: tuple[Branch, ...]
    position: int
    is_negated: bool = False

    @property
    def nodes(self) -> list[ir.Node]:
        """The expressions and loops."""
        return [node for node, _ in self.branches]


class EventKind(Enum):
    """The thing that a statement changes."""

    GHOST = auto()
    ASSERTION = auto()
    PRECONDITION = auto()
    """An assertion in a callee that `is_protocol_code`. Its parts belong to that function, whoever calls it."""
    LOCAL = auto()
    GUARD = auto()
    PROTOCOL = auto()


class Event(NamedTuple):
    """A statement, or one assignment of a parallel one. `targets` has the names of what it assigns or sends."""

    kind: EventKind
    function: ir.Function
    node: ir.Node
    tests: tuple[Test, ...]
    targets: tuple[str, ...] = ()


def list_ghosts(program: ir.Program) -> frozenset[str]:
    """Return the names of the ghost fields."""
    owned = [(None, program.shared), *((process.type, process.fields) for process in program.processes)]
    ghosts = [(owner, field) for owner, fields in owned for field in fields if field.keeping is StorageClass.GHOST]
    return frozenset(name for owner, field in ghosts for name in field_names(program, owner, field.name))


def list_events(program: ir.Program, functions: Sequence[str]) -> list[Event]:
    """Return the events of some functions that run one after the other, with those of their callees."""
    collector = _EventCollector(program, functions)
    for name in functions:
        collector.visit_function(program.functions[name], ())
    return collector.events


def is_protocol_code(program: ir.Program, function: ir.Function) -> bool:
    """Return whether a function has a result or changes the protocol's state, so that a step calls it for that."""
    if not isinstance(function.returns, ir.NoneT):
        return True
    ghosts = {split_name(name)[1][-1] for name in list_ghosts(program)}
    for node in walk_reachable(program, function):
        if isinstance(node, ir.Send | ir.Broadcast) or (isinstance(node, ir.ToField) and node.name not in ghosts):
            return True
    return False


class _EventCollector:
    def __init__(self, program: ir.Program, roots: Sequence[str]) -> None:
        self._program, self._roots, self._ghosts = program, roots, list_ghosts(program)
        self._is_in_helper = False
        self.events: list[Event] = []

    def visit_function(self, function: ir.Function, tests: tuple[Test, ...]) -> None:
        self._visit_block(function, function.body, tests)

    def _visit_block(self, function: ir.Function, block: Sequence[ir.Stmt], tests: tuple[Test, ...]) -> None:
        for statement in block:
            position = len(self.events)
            self._visit(function, statement, tests)
            for _, path in _list_exits(statement):
                tests += _unless(function, path, position)

    def _visit(self, function: ir.Function, statement: ir.Stmt, tests: tuple[Test, ...]) -> None:
        position = len(self.events)
        if isinstance(statement, ir.If):
            self._visit_calls(function, statement.test, tests)
            for block, value in ((statement.then, True), (statement.other, False)):
                self._visit_block(function, block, tests + _split(function, statement.test, value, position))
        elif isinstance(statement, ir.For):
            self._visit_calls(function, statement.iterable, tests)
            inner = (*tests, Test(function, (_head_of(statement),), position))
            for exit_, path in _list_block_exits(statement.body):
                if not isinstance(exit_, ir.Continue):  # it also ends the later rounds of the statements before it
                    inner += _unless(function, path, position)
            self._visit_block(function, statement.body, inner)
        else:
            for operand in ir.children(statement):
                self._visit_calls(function, operand, tests)
            if not is_check(statement) and not is_generated_file(statement.place.file):
                self.events += self._describe(function, statement, tests)

    def _describe(self, function: ir.Function, statement: ir.Stmt, tests: tuple[Test, ...]) -> Iterator[Event]:
        match statement:
            case ir.Assign():
                for target, value in zip(statement.targets, statement.values, strict=True):
                    kind, names = self._classify(function, target)
                    yield Event(kind, function, statement.replaced(targets=(target,), values=(value,)), tests, names)
            case ir.Assert():
                yield Event(
                    EventKind.PRECONDITION if self._is_in_helper else EventKind.ASSERTION, function, statement, tests
                )
            case ir.Return(value=ir.Expr()) if function.name in self._roots and not isinstance(
                function.returns, ir.NoneT
            ):
                yield Event(EventKind.PROTOCOL, function, statement, tests)
            case ir.Require():
                yield Event(EventKind.GUARD, function, statement.condition, tests)
            case ir.Send() | ir.Broadcast():
                classes = [make_name("class", record.cls.__name__) for record in ir.variants(statement.message.type)]
                yield Event(EventKind.PROTOCOL, function, statement, tests, tuple(classes))
            case ir.Disconnect() | ir.Sync():
                yield Event(EventKind.PROTOCOL, function, statement, tests)

    def _classify(self, function: ir.Function, target: ir.Target) -> tuple[EventKind, tuple[str, ...]]:
        if isinstance(target, ir.ToLocal):
            return EventKind.LOCAL, (local_name(self._program, function, target.name),)
        names = field_names(self._program, target.process.type if target.process else function.owner, target.name)
        return EventKind.GHOST if self._ghosts.issuperset(names) else EventKind.PROTOCOL, tuple(names)

    def _visit_calls(self, function: ir.Function, operand: ir.Node, tests: tuple[Test, ...]) -> None:
        """Add the events of the functions with effects that an expression calls."""
        for call in ir.walk(operand):
            if not isinstance(call, ir.Call):
                continue
            # Inside a larger expression, the rest of it may decide whether the call is made.
            own = tests if call is operand else (*tests, Test(function, ((operand, True),), len(self.events)))
            for callee in map(self._program.functions.__getitem__, call.functions):
                if any(isinstance(node, _STATEMENTS_WITH_EFFECTS) for node in walk_reachable(self._program, callee)):
                    self._bind(function, call, callee, own)
                    outer = self._is_in_helper
                    self._is_in_helper = outer or is_protocol_code(self._program, callee)
                    self.visit_function(callee, own)
                    self._is_in_helper = outer

    def _bind(self, caller: ir.Function, call: ir.Call, callee: ir.Function, tests: tuple[Test, ...]) -> None:
        for parameter, argument in zip(callee.parameters, call.arguments, strict=True):
            name = local_name(self._program, callee, parameter.name)
            is_passed_on = isinstance(argument, ir.Local) and local_name(self._program, caller, argument.name) == name
            if not is_passed_on:  # as to `super()`
                self.events.append(Event(EventKind.LOCAL, caller, argument, tests, (name,)))


def are_exclusive(one: Event, other: Event) -> bool:
    """Return whether two events are in different branches of an `if` statement."""
    taken = {(id(node), value) for test in one.tests if not test.is_negated for node, value in test.branches}
    return any(
        (id(node), not value) in taken for test in other.tests if not test.is_negated for node, value in test.branches
    )


def as_test(guard: Event, position: int) -> Test:
    """Return a guard as a test of its whole step."""
    branches = [branch for test in guard.tests for branch in test.branches]
    return Test(guard.function, (*branches, (guard.node, False)), position, is_negated=True)


def _head_of(loop: ir.For) -> Branch:
    return loop.replaced(body=(), is_exhaustive=False), True


def _split(function: ir.Function, test: ir.Node, value: bool, position: int) -> tuple[Test, ...]:
    """Return the single conditions of a test, so that `if a and b` equals two nested `if` statements."""
    if isinstance(test, ir.Not):
        return _split(function, test.value, not value, position)
    if isinstance(test, ir.Logic) and (test.op is ir.LogicOp.AND) == value:
        return tuple(part for item in test.items for part in _split(function, item, value, position))
    return (Test(function, ((test, value),), position),)


def _unless(function: ir.Function, path: tuple[Branch, ...], position: int) -> tuple[Test, ...]:
    """Return the condition that an exit is not taken."""
    if len(path) == 1 and not isinstance(path[0][0], ir.For):
        test, value = path[0]
        return _split(function, test, not value, position)
    return (Test(function, path, position, is_negated=True),)


def _list_block_exits(block: Sequence[ir.Stmt]) -> Iterator[tuple[ir.Stmt, tuple[Branch, ...]]]:
    for statement in block:
        yield from _list_exits(statement)


def _list_exits(statement: ir.Stmt) -> Iterator[tuple[ir.Stmt, tuple[Branch, ...]]]:
    """Yield the statements that skip what follows this one, each with the branches that lead to it."""
    if isinstance(statement, ir.Return | ir.Break | ir.Continue):
        yield statement, ()
    elif isinstance(statement, ir.If):
        for block, value in ((statement.then, True), (statement.other, False)):
            for exit_, path in _list_block_exits(block):
                yield exit_, ((statement.test, value), *path)
    elif isinstance(statement, ir.For):
        for exit_, path in _list_block_exits(statement.body):
            if isinstance(exit_, ir.Return):
                yield exit_, (_head_of(statement), *path)
