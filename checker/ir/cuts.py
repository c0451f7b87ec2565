"""Turn each step with sync points into an ordinary function that a crash cuts short.

Every function that can reach a sync point gets a twin. The twin takes the number of points that are left before the
cut and the durable fields as they are on the disk, and returns both with its result. It returns at once when no
point is left, and otherwise keeps the `Sync`, after which no earlier message can be lost.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import count
from types import MappingProxyType

from ...models.language import Crash, LostDisk, RestoredDisk
from ...models.language.fields import StorageClass
from ...models.language.memo import once_per_check
from .. import ir
from .callgraph import fields_written
from .features import functions_with, syncing_functions

Block = tuple[ir.Stmt, ...]

_LEFT = "left$cut"
_POINT = "point$cut"


@dataclass(frozen=True)
class CutStep:
    """The variant of an action or handler in which the process crashes just before a sync point completes.

    `function` takes the arguments of `step`, the number of the point from 1, and if it `restarts` the arguments of the
    restart method. It is disabled if the step has no such point. The caller accounts for the fault.
    """

    process: ir.ProcessT
    step: str
    restarts: bool
    function: str
    points: int | None
    """The highest number that a point can have, or None if a loop contains one."""
    count: str
    """A function of the step's arguments that returns the number of points. It has the step's guards but no effect."""


@once_per_check
def with_cut_steps(program: ir.Program) -> tuple[ir.Program, tuple[CutStep, ...]]:
    """Return the program with the functions of the cut steps that its faults allow, and those steps."""
    syncing = syncing_functions(program)
    functions, cuts = dict(program.functions), []
    if syncing:
        for process in program.processes:
            modes = {not fault.stays_down for fault in _interrupting_faults(program, process)}
            if not modes:
                continue
            for step in process.steps:
                if step in syncing:
                    builder = _CutBuilder(program, process, program.functions[step], syncing)
                    cuts += [builder.cut_step(restarts) for restarts in sorted(modes, reverse=True)]
                    functions |= builder.functions
    return (program.replaced(functions=MappingProxyType(functions)) if cuts else program), tuple(cuts)


def _interrupting_faults(program: ir.Program, process: ir.ProcessClass) -> Iterator[Crash]:
    crashes = (f for f in program.faults if isinstance(f, Crash) and not isinstance(f, LostDisk | RestoredDisk))
    return (fault for fault in crashes if issubclass(process.type.classes[0], fault.of))


class _CutBuilder:
    """The builder of the functions for one step."""

    def __init__(
        self, program: ir.Program, process: ir.ProcessClass, step: ir.Function, syncing: frozenset[str]
    ) -> None:
        self.functions: dict[str, ir.Function] = {}
        self._program, self._process, self._step, self._syncing = program, process, step, syncing
        written = fields_written(program, step)
        self._written = tuple(field for field in process.fields if field.name in written)
        self._durable = tuple(field for field in self._written if field.keeping is StorageClass.DURABLE)
        self._carried = (
            ir.Variable(step.place, _LEFT, ir.Int()),
            *(ir.Variable(step.place, f"{field.name}$disk", field.type) for field in self._durable),
        )
        self._numbers = count()
        self._self = ir.Self(step.place, process.type)

    def cut_step(self, restarts: bool) -> CutStep:
        """Build the variant with or without a restart."""
        step, place = self._step, self._step.place
        restart = self._program.functions[self._process.restart] if restarts and self._process.restart else None
        restart_parameters = restart.parameters if restart else ()
        chosen = tuple(parameter.replaced(name=f"{parameter.name}$restart") for parameter in restart_parameters)
        point = ir.Variable(place, _POINT, ir.Int())
        run, outcome = self._keep(self._run(_read(point)))
        left, *on_disk = _items(outcome)
        is_at_end = (_equals(left, 1), ir.Order(place, ir.Bool(), ir.OrderOp.GREATER, _read(point), _number(place, 1)))
        reached = (_equals(left, 0), ir.Logic(place, ir.Bool(), ir.LogicOp.AND, is_at_end))
        volatile = [field for field in self._process.fields if field.keeping is StorageClass.VOLATILE]
        body: list[ir.Stmt] = [
            ir.Require(place, ir.Order(place, ir.Bool(), ir.OrderOp.GREATER, _read(point), _number(place, 0))),
            run,
            ir.Require(place, ir.Logic(place, ir.Bool(), ir.LogicOp.OR, reached)),
            ir.Interrupt(place),
            *map(_store, self._durable, on_disk, strict=False),
            *(_store(field, field.default) for field in volatile),
        ]
        if restart:
            call = ir.Call(place, restart.returns, (restart.name,), self._self, tuple(map(_read, chosen)))
            body.append(ir.Perform(place, call))
        elif epilogue := self._process.epilogue:
            body.append(ir.Perform(place, ir.Call(place, ir.NoneT(), (epilogue,), self._self, ())))
        parameters = (*step.parameters, point, *chosen)
        name = self._add("cut" if restarts else "stop", step.replaced(parameters=parameters, body=tuple(body)))
        most = self._most_points(step.body)
        return CutStep(self._process.type, step.name, restarts, name, most and most + 1, self._counter())

    def _counter(self) -> str:
        place = self._step.place
        saved = [self._keep(self._field(field)) for field in self._written]
        run, outcome = self._keep(self._run(_number(place, -1)))  # counting down from -1 never reaches a cut
        left = _items(outcome)[0]
        negated = ir.Arithmetic(place, ir.Int(), ir.ArithmeticOp.SUBTRACT, _number(place, 0), left)
        body = (
            *(statement for statement, _ in saved),
            self._silenced(run, functions_with(self._with_twins(), ir.Send, ir.Broadcast, ir.Disconnect)),
            *(_store(field, value) for field, (_, value) in zip(self._written, saved, strict=True)),
            ir.Return(place, ir.Conditional(place, ir.Int(), _equals(left, -1), _number(place, 0), negated)),
        )
        return self._add("count", self._step.replaced(returns=ir.Int(), body=body))

    def _with_twins(self) -> ir.Program:
        return self._program.replaced(functions={**self._program.functions, **self.functions})

    def _silenced[N: ir.Node](self, node: N, sending: frozenset[str]) -> N | ir.Stmt:
        """Return a node that leaves the network alone, also in its callees."""
        node = ir.map_children(node, lambda child: self._silenced(child, sending))
        if isinstance(node, ir.Send | ir.Broadcast | ir.Disconnect):
            # The operands may call a helper that assigns a field.
            operands = [operand for operand in ir.children(node) if isinstance(operand, ir.Expr)]
            calls = (operand for operand in operands if any(isinstance(part, ir.Call) for part in ir.walk(operand)))
            return _sequence(node.place, [self._keep(call)[0] for call in calls])
        if isinstance(node, ir.Call) and not sending.isdisjoint(node.functions):
            callees = [self.functions.get(name) or self._program.functions[name] for name in node.functions]
            copies = (ir.map_children(callee, lambda child: self._silenced(child, sending)) for callee in callees)
            return node.replaced(functions=tuple(self._add("silent", copy) for copy in copies))
        return node

    def _most_points(self, nodes: Sequence[ir.Node]) -> int | None:
        """Return an upper bound on the sync statements that these nodes run, or None if a loop contains one."""
        total = 0
        for node in filter(self._syncs, nodes):
            branches: list[Sequence[ir.Node]] = [()]
            match node:
                case ir.For(body=body) if any(map(self._syncs, body)):
                    return None
                case ir.If(then=then, other=other):
                    branches = [then, other]
                case ir.Call(functions=names):
                    branches = [self._program.functions[name].body for name in names]
            operands = [child for child in ir.children(node) if isinstance(child, ir.Expr)]
            counts = [self._most_points([*operands, *branch]) for branch in branches]
            if None in counts:
                return None
            total += isinstance(node, ir.Sync) + max(count or 0 for count in counts)
        return total

    def _syncs(self, node: ir.Node) -> bool:
        return any(isinstance(part, ir.Sync) or self._calls_syncing(part) for part in ir.walk(node))

    def _calls_syncing(self, node: ir.Node) -> bool:
        return isinstance(node, ir.Call) and not self._syncing.isdisjoint(node.functions)

    def _name(self, kind: str, function: ir.Function) -> str:
        """Return the name of a derived function, which still ends with that of the method."""
        return f"{kind}${self._step.name.replace('.', '$')}${function.name}"

    def _add(self, kind: str, function: ir.Function) -> str:
        name = self._name(kind, function)
        self.functions.setdefault(name, function.replaced(name=name))
        return name

    def _field(self, field: ir.Field) -> ir.Expr:
        return ir.ReadField(self._step.place, field.type, self._self, field.name)

    def _keep(self, value: ir.Expr) -> tuple[ir.Stmt, ir.Local]:
        """Return the assignment of a value to a new variable, and the variable."""
        variable = ir.Variable(value.place, f"value{next(self._numbers)}$cut", value.type)
        return _assign(variable, value), _read(variable)

    def _run(self, points: ir.Expr) -> ir.Call:
        """Return the call of the step's twin at the start of the step."""
        twin = self._twin(self._step)
        arguments = (*map(_read, self._step.parameters), points, *map(self._field, self._durable))
        return ir.Call(twin.place, twin.returns, (twin.name,), self._self, arguments)

    def _twin(self, function: ir.Function) -> ir.Function:
        if known := self.functions.get(self._name("until", function)):
            return known
        # A cut leaves no result. The tuple keeps that apart from a result of None.
        result = (ir.OptionalT(ir.TupleT((function.returns,))),) if _has_result(function.returns) else ()
        twin = function.replaced(
            owner=self._process.type,
            parameters=(*function.parameters, *self._carried),
            returns=ir.TupleT((*(variable.type for variable in self._carried), *result)),
        )
        ending = () if _always_returns(function.body) else (ir.Return(function.place, None),)
        body = self._block((*function.body, *ending), twin)
        return self.functions[self._add("until", twin.replaced(body=body))]

    def _leave(self, place: ir.Place, twin: ir.Function, value: ir.Expr | None = None) -> ir.Stmt:
        """Return from a twin. Without a value, its result is missing."""
        items: list[ir.Expr] = list(map(_read, self._carried))
        for optional in ir.parts(twin.returns)[len(items) :]:
            (box,) = ir.parts(optional)
            boxed = value and ir.MakeTuple(place, box, (_widened(value, *ir.parts(box)),))
            items.append(ir.Widen(place, optional, boxed) if boxed else ir.Literal(place, optional, None))
        return ir.Return(place, ir.MakeTuple(place, twin.returns, tuple(items)))

    def _leave_if_cut(self, place: ir.Place, twin: ir.Function) -> ir.Stmt:
        return ir.If(place, _equals(_read(self._carried[0]), 0), (self._leave(place, twin),), ())

    def _block(self, body: Sequence[ir.Stmt], twin: ir.Function) -> Block:
        return tuple(statement for stmt in body for statement in self._statement(stmt, twin))

    def _statement(self, stmt: ir.Stmt, twin: ir.Function) -> Iterator[ir.Stmt]:
        place, before = stmt.place, list[ir.Stmt]()
        stmt = self._operands(stmt, twin, before)
        yield from before
        match stmt:
            case ir.Sync():
                left, *on_disk = self._carried
                fewer = ir.Arithmetic(place, ir.Int(), ir.ArithmeticOp.SUBTRACT, _read(left), _number(place, 1))
                yield from (_assign(left, fewer), self._leave_if_cut(place, twin), stmt)
                yield from map(_assign, on_disk, map(self._field, self._durable), strict=False)
            case ir.Perform(call=call) if not isinstance(call, ir.Call) or self._process.epilogue in call.functions:
                pass
            case ir.If(then=then, other=other):
                yield stmt.replaced(then=self._block(then, twin), other=self._block(other, twin))
            case ir.For(body=body):
                yield stmt.replaced(body=self._block(body, twin))
            case ir.Return(value=value):
                if value is not None and not _has_result(value.type) and isinstance(value, ir.Call):
                    yield ir.Perform(place, value)
                    value = None
                yield self._leave(place, twin, value or ir.Literal(place, ir.NoneT(), None))
            case _:
                yield stmt

    def _operands[N: ir.Node](self, node: N, twin: ir.Function, before: list[ir.Stmt]) -> N:
        """Move the calls with sync points out of a node's operands, along with all that is evaluated earlier."""
        pending = sum(isinstance(operand, ir.Expr) and self._syncs(operand) for operand in ir.children(node))

        def change(child: ir.Node) -> ir.Node:
            nonlocal pending
            if not pending or not isinstance(child, ir.Expr) or isinstance(child, ir.Self | ir.Literal | ir.Local):
                return child
            pending -= self._syncs(child)
            value = self._expression(child, twin, before)
            if pending:
                statement, value = self._keep(value)
                before.append(statement)
            return value

        return ir.map_children(node, change)

    def _expression(self, expr: ir.Expr, twin: ir.Function, before: list[ir.Stmt]) -> ir.Expr:
        """Return an expression without sync points that has the same value after the statements added to `before`."""
        place = expr.place
        match expr:
            case _ if not self._syncs(expr):
                return expr
            case ir.Logic(op=op, items=[first, *others]):
                rest = expr.replaced(items=tuple(others)) if others[1:] else others[0]
                decided = ir.Literal(place, ir.Bool(), op is ir.LogicOp.OR)
                branches = (decided, rest) if op is ir.LogicOp.OR else (rest, decided)
                return self._expression(ir.Conditional(place, ir.Bool(), first, *branches), twin, before)
            case ir.Conditional(test=test, then=then, other=other):
                test = self._expression(test, twin, before)
                chosen = ir.Variable(place, f"value{next(self._numbers)}$cut", expr.type)
                blocks = (self._block([_assign(chosen, branch)], twin) for branch in (then, other))
                before.append(ir.If(place, test, *blocks))
                return _read(chosen)
        expr = self._operands(expr, twin, before)
        if not (isinstance(expr, ir.Call) and self._calls_syncing(expr)):
            return expr
        # The only process that a step can name is its own, so the call has one callee and the receiver is `self`.
        (original,) = map(self._program.functions.__getitem__, expr.functions)
        callee = self._twin(original)
        arguments = (*expr.arguments, *map(_read, self._carried))
        statement, outcome = self._keep(ir.Call(place, callee.returns, (callee.name,), self._self, arguments))
        items = _items(outcome)
        before += [statement, *map(_assign, self._carried, items, strict=False), self._leave_if_cut(place, twin)]
        if not _has_result(original.returns):
            return self._self if ir.owner_classes(expr.type) else ir.Literal(place, expr.type, None)
        return _widened(_items(ir.Unwrap(place, ir.parts(items[-1].type)[0], items[-1]))[0], expr.type)


def _has_result(type_: ir.Type) -> bool:
    return not isinstance(type_, ir.NoneT | ir.ProcessT)


def _always_returns(body: Block) -> bool:
    match body[-1:]:
        case [ir.If(then=then, other=other)]:
            return _always_returns(then) and _always_returns(other)
    return bool(body) and isinstance(body[-1], ir.Return)


def _sequence(place: ir.Place, body: Sequence[ir.Stmt]) -> ir.Stmt:
    return ir.If(place, ir.Literal(place, ir.Bool(), True), tuple(body), ())


def _number(place: ir.Place, value: int) -> ir.Expr:
    return ir.Literal(place, ir.Int(), value)


def _equals(value: ir.Expr, number: int) -> ir.Expr:
    return ir.Equal(value.place, ir.Bool(), value, _number(value.place, number))


def _widened(value: ir.Expr, type_: ir.Type) -> ir.Expr:
    return value if ir.plain(value.type) == ir.plain(type_) else ir.Widen(value.place, type_, value)


def _read(variable: ir.Variable) -> ir.Local:
    return ir.Local(variable.place, variable.type, variable.name)


def _assign(variable: ir.Variable, value: ir.Expr) -> ir.Stmt:
    return ir.Assign(value.place, (ir.ToLocal(value.place, variable.type, variable.name),), (value,))


def _store(field: ir.Field, value: ir.Expr) -> ir.Stmt:
    return ir.Assign(value.place, (ir.ToField(value.place, field.type, field.name),), (value,))


def _items(value: ir.Expr) -> list[ir.Expr]:
    return [ir.TupleItem(value.place, type_, value, index) for index, type_ in enumerate(ir.parts(value.type))]
