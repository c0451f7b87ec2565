"""A step that runs under a line tracer, to learn which tests it passes and where its values come from."""

from __future__ import annotations

import ast
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import lru_cache, partial
from types import CodeType, FrameType
from typing import Any, NamedTuple

from ....checker.semantics import State, Step, System
from ....checker.semantics.state import snapshot_value
from ....checker.semantics.timers.timing import is_generated_file
from ....models.language.garbage import gc_disabled
from ....models.language.origins import Origin, origin_of
from ....models.language.process import Hear
from ....models.language.tracing import Tracing
from .assignments import find_arguments, list_assignments, list_bound_names
from .scope import (
    Definition,
    EvaluationScope,
    Unexplained,
    find_function_node,
    if_explicable,
    load_source_text,
    make_frame_scope,
)

Inputs = frozenset[str]
"""The inputs of a step: the names of fields, with their values before it, and the two constants below."""

RECEIVED, HEARD = "<received>", "<heard>"


MAX_STATEMENTS = 2_000
"""The statements after which a step is ended, since each of them costs a copy of the fields."""


class BoundStep:
    """An action or a delivery on its own copy of a state. It can be called once, and ends where a crash cuts it."""

    def __init__(self, system: System, state: State, step: Step, hear: Hear | None = None) -> None:
        view = system.new_view()
        self.owner: Any = view.load(state)
        self.outbox: list[tuple[Any, Any]] = []
        self.is_delivery = step.envelope is not None
        self._read, declared = view.shared, system.shape.fields
        if step.process is not None:
            number = system.number(step.process)
            self.owner = view.lend(number, state.processes[number])
            self.outbox = self.owner._seat.outbox
            self.owner._seat.hear = hear or self.owner._seat.hear
            if step.crash is not None:
                self._syncs_left = step.crash.sync
                self.owner._seat.on_sync = self._pass_sync
            self._read, declared = lambda: view.locals(number), system.shape.shapes[step.process.cluster].fields
        self._names = [named.name for named in declared]
        self._method = getattr(self.owner, step.name)
        self._arguments = system.shape.thaw_arguments(step.process, step.name, step.arguments)

    def __call__(self) -> None:
        self._method(*self._arguments)

    def _pass_sync(self) -> None:
        self._syncs_left -= 1
        if not self._syncs_left:
            raise Finished

    def read_fields(self) -> dict[str, Any]:
        """Return the current values of the fields of the step's process, or of the protocol."""
        return dict(zip(self._names, snapshot_value(self._read()), strict=True))


class Assigned(NamedTuple):
    """The expression whose value a local name has, in the statement that assigned it or passed it to a helper."""

    value: ast.expr
    statement: Executed


@dataclass(eq=False)
class Executed:
    """One execution of a statement, the `number`th of its step.

    Attributes:
        inputs: The inputs from which it computes its values.
        tests: The executions of the tests that let the step get there, in order.
        assigned: The source of each local name before it, where that is one expression.
        decides_value: Whether it is part of a helper that returns a value.
    """

    number: int
    node: ast.stmt
    file: str
    inputs: Inputs
    tests: tuple[Executed, ...]
    assigned: dict[str, Assigned] = field(repr=False)
    decides_value: bool = False

    @property
    def parts(self) -> list[ast.AST]:
        """The statement and its expressions, without the statements inside it."""
        return list(_walk_own(self.node))

    @property
    def condition(self) -> ast.expr | None:
        """The condition of an `if` or a `require`."""
        match self.node:
            case ast.If(test=test) | ast.Expr(value=ast.Call(func=ast.Name(id="require"), args=[test])):
                return test
        return None

    @property
    def is_branch(self) -> bool:
        """Whether it is an `if` or a `match`."""
        return isinstance(self.node, ast.If | ast.Match)

    @property
    def tested_inputs(self) -> Inputs:
        """The inputs of its `tests`."""
        return frozenset().union(*(test.inputs for test in self.tests))


@dataclass
class StepRecord:
    """The statements that a step has `executed`, and their effects.

    Attributes:
        writes: The last statement that has changed each field.
        assignments: The same, but with statements that assign a field or call its method to no effect.
        sends: The receiver, the message and the statement of each send.
        values: The fields after the last statement.
        has_failed: Whether a guard or an exception has ended the step.
    """

    executed: list[Executed] = field(default_factory=list)
    writes: dict[str, Executed] = field(default_factory=dict)
    assignments: dict[str, Executed] = field(default_factory=dict)
    sends: list[tuple[Any, Any, Executed]] = field(default_factory=list)
    values: dict[str, Any] = field(default_factory=dict)
    has_failed: bool = True

    @property
    def tests(self) -> list[Executed]:
        """The tests of the step itself. A helper that returns a value is a part of the test that calls it."""
        return [statement for statement in self.executed if statement.condition and not statement.decides_value]

    @property
    def branches(self) -> list[Executed]:
        """The `if` and `match` statements of the step itself."""
        return [statement for statement in self.executed if statement.is_branch and not statement.decides_value]


Visit = Callable[[Executed, FrameType], None]


class Finished(BaseException):
    """Raised to end a step early."""


def record_step(bound: BoundStep, visit: Visit | None = None) -> StepRecord:
    """Run a step as far as it gets. `visit` is called before each statement."""
    tracer = _Tracer(bound, visit)
    # A collection would run finalizers, whose statements would count as the step's.
    # An explanation is optional, and the search reports a failing step.
    with gc_disabled(), if_explicable():
        with suppress(Finished), Tracing(tracer.enter):
            bound()
        tracer.record.has_failed = False
    tracer.finish()
    return tracer.record


def find_scope_before(bind: Callable[[], BoundStep], statement: Executed) -> EvaluationScope:
    """Run a step again up to a statement, and return the scope there, on its own copy of the state.

    Each local name leads to the scope of its assignment in the same way, so it is explained with the values of then.
    """
    bound = bind()
    seen = []

    def visit(current: Executed, frame: FrameType) -> None:
        if (current.number, current.node) == (statement.number, statement.node):
            seen.append((make_frame_scope(frame), bound.read_fields()))
            raise Finished

    record_step(bound, visit)
    if not seen:
        raise Unexplained("the step takes another way now")
    scope, values = seen[0]
    if values != bound.read_fields():
        raise Unexplained("a `finally` has changed the state")
    definitions = {
        name: Definition(value, partial(find_scope_before, bind, earlier))
        for name, (value, earlier) in statement.assigned.items()
    }
    return replace(scope, definitions=definitions, read_state=bound.read_fields)


@dataclass
class _Call:
    """A running function: the inputs of its `variables`, its tests so far, and its `current` statement."""

    statements: dict[int, ast.stmt]
    variables: dict[str, Inputs]
    outer_tests: tuple[Executed, ...]
    first: int
    assigned: dict[str, Assigned]
    tests: dict[ast.stmt, Executed] = field(default_factory=dict)
    current: Executed | None = None


class _Tracer:
    def __init__(self, bound: BoundStep, visit: Visit | None) -> None:
        self._bound, self._visit = bound, visit
        self._fields = bound.read_fields()
        self._calls: list[_Call] = []
        self._guards: list[Executed] = []
        self.record = StepRecord()

    def enter(self, frame: FrameType, event: str, _: object) -> Any:
        """Handle the start of a function, and return the tracer for its lines if it is model code."""
        if not (_is_model_code(frame) and (statements := index_statements(frame.f_code))):
            return None
        self._note_effects()
        caller = self._calls[-1].current if self._calls else None
        inputs = frozenset([RECEIVED] if self._bound.is_delivery else []) if caller is None else caller.inputs
        variables = {name: inputs for name, value in frame.f_locals.items() if value is not self._bound.owner}
        assigned = {}
        if caller is not None:
            arguments = find_arguments(caller.parts, frame.f_code)
            assigned = {name: Assigned(value, caller) for name, value in arguments.items()}
        tests = caller.tests if caller else ()
        self._calls.append(_Call(statements, variables, tests, len(self.record.executed), assigned))
        return self._follow

    def finish(self) -> None:
        """Note the effects of the statement at which the step has ended."""
        with if_explicable():
            self._note_effects()
        self.record.values = self._fields

    def _follow(self, frame: FrameType, event: str, returned: object) -> Any:
        call = self._calls[-1]
        node = call.statements.get(frame.f_lineno)
        if event == "line" and node is not None and (call.current is None or node is not call.current.node):
            self._end_statement(call, frame)
            self._begin_statement(call, node, frame)
        elif event == "return":
            self._end_statement(call, frame)
            self._calls.pop()
            self._pass_result(call, returned)
        return self._follow

    def _begin_statement(self, call: _Call, node: ast.stmt, frame: FrameType) -> None:
        own = [test for test in call.tests.values() if _encloses([test.node], node) or _may_leave(test.node)]
        tests = sorted({*self._guards, *call.outer_tests, *own}, key=lambda test: test.number)
        inputs = frozenset().union(*self._list_inputs(call, node, frame))
        if len(self.record.executed) == MAX_STATEMENTS:
            raise Finished
        number, file = len(self.record.executed), frame.f_code.co_filename
        call.current = Executed(number, node, file, inputs, tuple(tests), dict(call.assigned))
        self.record.executed.append(call.current)
        if isinstance(node, ast.If | ast.While | ast.Match):
            call.tests[node] = call.current
        elif call.current.condition:
            self._guards.append(call.current)
        if self._visit:
            self._visit(call.current, frame)
            if (target := call.statements.get(frame.f_lineno, node)) is not node:  # a jump causes no line event
                self._end_statement(call, frame)
                self._begin_statement(call, target, frame)

    def _list_inputs(self, call: _Call, node: ast.stmt, frame: FrameType) -> Iterator[Inputs]:
        for part in _walk_own(node):
            if isinstance(getattr(part, "ctx", None), ast.Store) and not isinstance(node, ast.AugAssign):
                continue
            match part:
                case ast.Attribute(value=ast.Name(id=owner), attr=name) if name in self._fields:
                    if frame.f_locals.get(owner) is self._bound.owner:
                        write = self.record.assignments.get(name)
                        yield frozenset([name]) if write is None else write.inputs
                case ast.Name(id="heard"):
                    yield frozenset([HEARD])
                case ast.Name(id=name):
                    yield call.variables.get(name, frozenset())

    def _end_statement(self, call: _Call, frame: FrameType) -> None:
        self._note_effects()
        if call.current is None:
            return
        self._note_assignments(call, call.current)
        for target in list_targets(call.current.node):
            match target:
                case ast.Name(id=name, ctx=ast.Store()):
                    call.variables[name] = call.current.inputs
                case ast.Name(id=name) if name in call.variables:
                    call.variables[name] |= call.current.inputs
                case ast.Attribute(value=ast.Name(id=owner), attr=name) if name in self._fields:
                    if frame.f_locals.get(owner) is self._bound.owner:
                        self.record.assignments[name] = call.current

    def _note_assignments(self, call: _Call, statement: Executed) -> None:
        # The body of `if a: b = c` has no line of its own, and neither has the pattern of a `case`.
        node = statement.node
        parts = (part for part in ast.walk(node) if call.statements.get(getattr(part, "lineno", 0), node) is node)
        for name in list_bound_names(parts):
            call.assigned.pop(name, None)
        call.assigned.update({name: Assigned(value, statement) for name, value in list_assignments(node)})

    def _note_effects(self) -> None:
        """Attribute the new values and messages to the statement that is running."""
        current = self._calls[-1].current if self._calls else None
        old, self._fields = self._fields, self._bound.read_fields()
        if current is None:
            return
        for name, value in self._fields.items():
            if value != old[name]:
                self.record.writes[name] = self.record.assignments[name] = current
        self.record.sends += [(*posted, current) for posted in self._bound.outbox[len(self.record.sends) :]]

    def _pass_result(self, call: _Call, returned: object) -> None:
        caller = self._calls[-1].current if self._calls else None
        if caller is None or call.current is None or not isinstance(call.current.node, ast.Return):
            return
        if call.current.node.value is not None:
            caller.inputs = caller.inputs.union(call.current.inputs, *(test.inputs for test in call.tests.values()))
        if returned is not None:
            for statement in self.record.executed[call.first :]:
                statement.decides_value = True


def _is_model_code(frame: FrameType) -> bool:
    return origin_of(frame) in Origin.MODEL_CODE and not is_generated_file(frame.f_code.co_filename)


@lru_cache(maxsize=256)
def index_statements(code: CodeType) -> dict[int, ast.stmt]:
    """Return the statement of each line of a function. A compound one has only the lines of its head."""
    try:
        function = find_function_node(code, load_source_text(code))
    except Unexplained:  # a comprehension, or a method that a dataclass has generated
        return {}
    statements: dict[int, ast.stmt] = {}
    for node in ast.walk(function):
        if isinstance(node, ast.stmt) and node is not function:
            ends = (part.end_lineno or 0 for part in _walk_own(node) if isinstance(part, ast.expr))
            for line in range(node.lineno, max(ends, default=node.lineno) + 1):
                statements.setdefault(line, node)
    return statements


def _walk_own(node: ast.stmt) -> Iterator[ast.AST]:
    """Yield a statement and its expressions, without the statements inside it."""
    yield node
    for child in ast.iter_child_nodes(node):
        if isinstance(child, ast.expr):
            yield from ast.walk(child)


def list_targets(node: ast.stmt) -> Iterator[ast.expr]:
    """Yield the variables and fields that a statement assigns, or may change in place."""
    for part in _walk_own(node):
        match part:
            case ast.Name(ctx=ast.Store()) | ast.Attribute(ctx=ast.Store()):
                yield part
            case (
                ast.Subscript(value=whole, ctx=ast.Store() | ast.Del())
                | ast.Expr(value=ast.Call(func=ast.Attribute(value=whole)))
            ):
                while isinstance(whole, ast.Subscript):
                    whole = whole.value
                yield whole


def _encloses(block: list[ast.stmt], node: ast.stmt) -> bool:
    return any(part is node for statement in block for part in ast.walk(statement))


def _may_leave(node: ast.stmt) -> bool:
    return any(isinstance(part, ast.Return | ast.Continue | ast.Break) for part in ast.walk(node))
