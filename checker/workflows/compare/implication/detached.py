"""Run a step with its monitors detached from the protocol, so that nothing in the protocol keeps them true.

    require(self.balance >= amount)    # decided on the protocol's own values
    self.balance -= amount             # the monitors then see any balance
    assert self.balance >= 0           # evaluated on the values that the monitors see

Each field, argument and local has two values. The protocol runs on the first, and so decides which monitors are
reached, however its tests are spelled. The monitors read the second, which is arbitrary at the start and after each
assignment of the protocol. Both versions get the same arbitrary values, from `Choices`.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from .....models.language import Ref
from .... import ir
from ....definitions.events import is_protocol_code
from ....engines.symbolic.code.frame import Effects, SymbolicFrame, unsupported_error
from ....engines.symbolic.code.scalars import per_process
from ....engines.symbolic.code.statements import EXPRESSIONS, STATEMENTS
from ....engines.symbolic.formulas import values as v
from ....engines.symbolic.formulas.algebra import equal, merge_values
from ....engines.symbolic.formulas.groups import slot_of
from ....engines.symbolic.formulas.logic import Formula, all_of, any_of, conj, disj, exists, implies, neg
from ....engines.symbolic.formulas.values import Value
from ....engines.symbolic.formulas.widening import widen_value
from ....engines.symbolic.system.symbolic_state import Fields, SymbolicState
from ....ir.type_bounds import walk_types
from ....ir.variables import variable_key
from .choices import Choices
from .code_roles import CodeRoles, is_copy, list_variables

SEEN, WRITES = "$seen", "$writes"
"""The ends of the keys for the value that monitors read, and for the number of assignments of a field so far."""


class Argument(NamedTuple):
    """The value that the protocol gets, and the one that the monitors see."""

    own: Value
    seen: Value


class _Encoded(ir.Expr):
    """An expression that has been evaluated."""

    value: Value


class _ItemBound(ir.Stmt):
    """The start of the body of a loop."""

    target: ir.Pattern
    is_protocol: bool


def join_states(
    own: SymbolicState, seen: SymbolicState, ghosts: Callable[[Ref[Any] | None], Collection[str]]
) -> SymbolicState:
    """Return a state with the protocol's fields of one state, and all that the monitors read of another."""

    def join(ref: Ref[Any] | None, own_fields: Fields, seen_fields: Fields) -> Fields:
        joined = dict(seen_fields)
        for name in own_fields.keys() - ghosts(ref):
            joined |= {name: own_fields[name], name + SEEN: seen_fields[name], name + WRITES: v.constant(0)}
        return joined

    processes = {ref: join(ref, fields, seen.processes[ref]) for ref, fields in own.processes.items()}
    return replace(own, shared=join(None, own.shared, seen.shared), processes=processes)


class DetachedRun:
    """One version of a step. The `free` locals of the protocol may have any value for the monitors.

    Attributes:
        is_enabled: The guards of the protocol. The run continues after one that fails.
        alarm: An assertion fails, whatever the guards of the protocol say.
        guarded_alarm: An assertion fails, and the guards before it hold.
    """

    def __init__(self, roles: CodeRoles, choices: Choices, seen: SymbolicState, free: Collection[str]) -> None:
        self._roles, self._choices, self._seen, self._free = roles, choices, seen, free
        self.effects = Effects()
        self.is_enabled: Formula = True
        self.alarm: Formula = False
        self.guarded_alarm: Formula = False
        self._own_expressions = {**EXPRESSIONS, ir.Call: self._call_as_protocol, _Encoded: _read_encoded}
        self._seen_expressions = {**EXPRESSIONS, ir.ReadField: _read_seen}
        self._statements: Mapping[type[ir.Stmt], Callable[[SymbolicFrame, Any], None]] = {
            **STATEMENTS,
            ir.Assign: self._assign,
            ir.Assert: self._assert,
            ir.Require: self._require,
            ir.If: self._if,
            ir.For: self._for,
            _ItemBound: self._see_item,
        }

    def run(
        self, state: SymbolicState, ref: Ref[Any] | None, function: ir.Function, arguments: Sequence[Argument]
    ) -> None:
        """Run a function on a state from `join_states`, whose fields it assigns."""
        owner = state if ref is None else v.SymProcess(state, v.constant(ref))
        fields = state.shared if ref is None else state.processes[ref]
        frame = SymbolicFrame(self._own_expressions, self._statements, state, owner, self.effects, fields)
        self._inline(frame, function, owner, arguments)

    @property
    def sends(self) -> Formula:
        """The condition that the step sends a message."""
        return any_of(exists(send.variables, send.guard) for send in self.effects.sends)

    def _inline(self, f: SymbolicFrame, function: ir.Function, owner: Any, arguments: Sequence[Argument]) -> Value:
        given: dict[str, Value] = {}
        for parameter, argument in zip(function.parameters, arguments, strict=False):
            key = variable_key(parameter.name, parameter.type)
            given |= {key: argument.own, key + SEEN: argument.seen}
        frame = replace(f, expressions=self._own_expressions, statements=self._statements, owner=owner, locals=given)
        frame.result = None
        frame.returned = frame.broken = frame.continued = False
        frame.block(function.body)
        return frame.result

    def _see(self, f: SymbolicFrame, expr: ir.Expr, *, is_monitor: bool = True) -> Value:
        """Evaluate an expression on the values that the monitors see. Only that of a monitor can fail."""
        if self._roles.changes_state(expr):
            return f.value(expr)
        seen = {key: f.locals.get(key + SEEN, value) for key, value in f.locals.items() if not key.endswith(SEEN)}
        statements = {**STATEMENTS, ir.Assert: self._raise_alarm} if is_monitor else STATEMENTS
        effects = f.effects if is_monitor else replace(f.effects)
        state = replace(f.state, network=self._seen.network, sent=self._seen.sent)
        frame = replace(f, expressions=self._seen_expressions, statements=statements, state=state, effects=effects)
        return replace(frame, locals=seen).value(expr)

    def _call_as_protocol(self, f: SymbolicFrame, call: ir.Call) -> Value:
        program = f.context.code
        callees = [program.functions[name] for name in call.functions]
        if len(callees) > 1 or not (self._roles.changes_state(*callees) or self._roles.has_monitor(*callees)):
            operands = [_Encoded(each.place, each.type, f.value(each)) for each in call.arguments]
            plain = replace(f, expressions={**EXPRESSIONS, _Encoded: _read_encoded}, statements=STATEMENTS)
            return EXPRESSIONS[ir.Call](plain, call.replaced(arguments=tuple(operands)))
        (callee,) = callees
        owner = None if call.owner is None else f.value(call.owner)
        is_protocol = is_protocol_code(program, callee)
        arguments = []
        for parameter, argument in zip(callee.parameters, call.arguments, strict=True):
            own = f.value(argument)
            arguments.append(Argument(own, self._see_local(f, parameter.name, argument, own, is_protocol=is_protocol)))
        return self._inline(f, callee, owner, arguments)

    def _see_local(self, f: SymbolicFrame, name: str, expr: ir.Expr, own: Value, *, is_protocol: bool) -> Value:
        """Return the value that the monitors see in a local, given the protocol's."""
        if name not in self._roles.watched:
            return own
        if self._roles.changes_state(expr) or (is_protocol and name in self._free and not is_copy(expr)):
            return self._replace(f, name, expr.type, own)
        return self._see(f, expr, is_monitor=not is_protocol)

    def _replace(self, f: SymbolicFrame, name: str, type_: ir.Type, own: Value) -> Value:
        if own is None or any(isinstance(part, ir.ProcessT | ir.ProtocolT) for part in walk_types([type_])):
            return own
        if f.variables:
            raise unsupported_error(None, "an assertion or ghost write reads an item of an unbounded collection")
        return self._choices.replace(name, type_, own)

    def _see_next_write(self, f: SymbolicFrame, field: str) -> Value:
        counts = f.fields[field + WRITES].of
        return merge_values((self._choices.written(field, count), guard) for count, guard in counts.items())

    def _assign(self, f: SymbolicFrame, statement: ir.Assign) -> None:
        values, seen_locals = [], {}
        for target, expr in zip(statement.targets, statement.values, strict=True):
            is_ghost = isinstance(target, ir.ToField) and target.name + SEEN not in f.fields
            value = self._see(f, expr) if is_ghost else f.value(expr)
            values.append(_Encoded(expr.place, expr.type, value))
            if isinstance(target, ir.ToLocal):
                seen_locals[variable_key(target.name, target.type) + SEEN] = self._see_assigned(f, target, expr, value)
        STATEMENTS[ir.Assign](f, statement.replaced(values=tuple(values)))
        f.locals.update(seen_locals)
        for target in statement.targets:
            if isinstance(target, ir.ToField) and target.name + SEEN in f.fields:
                f.fields[target.name + SEEN] = self._see_next_write(f, target.name)
                counts = f.fields[target.name + WRITES].of
                f.fields[target.name + WRITES] = v.Cases({count + 1: guard for count, guard in counts.items()})

    def _see_assigned(self, f: SymbolicFrame, local: ir.ToLocal, expr: ir.Expr, own: Value) -> Value:
        is_free = local.name in self._roles.watched and local.name in self._free and not is_copy(expr)
        if is_free and (field := self._roles.find_stored_field(local)):
            return self._see_next_write(f, field)
        seen = self._see_local(f, local.name, expr, own, is_protocol=self._roles.is_protocol(expr))
        return widen_value(seen, expr.type, local.type)

    def _assert(self, f: SymbolicFrame, statement: ir.Assert) -> None:
        holds = _Encoded(statement.place, ir.Bool(), self._see(f, statement.condition))
        self._raise_alarm(f, statement.replaced(condition=holds))

    def _raise_alarm(self, f: SymbolicFrame, statement: ir.Assert) -> None:
        holds = f.value(statement.condition)
        fails = exists(f.variables, conj(f.effects.enabled, *f.path, neg(holds)))
        self.alarm = disj(self.alarm, fails)
        self.guarded_alarm = disj(self.guarded_alarm, conj(self.is_enabled, fails))

    def _require(self, f: SymbolicFrame, statement: ir.Require) -> None:
        if f.variables:
            raise unsupported_error(statement.place, "cannot unroll a loop over an unbounded collection")
        if self._roles.has_effects:
            holds = f.value(statement.condition)
            self.is_enabled = conj(self.is_enabled, implies(all_of(f.path), holds))
        else:  # the guard decides nothing but the monitor
            holds = self._see(f, statement.condition)
            f.effects.enabled = conj(f.effects.enabled, implies(all_of(f.path), holds))

    def _if(self, f: SymbolicFrame, statement: ir.If) -> None:
        if self._roles.is_protocol(statement.test):
            test = f.value(statement.test)
            if self._is_dead_monitor(f, statement.then, test):
                test = disj(test, self._choices.enters_dead_code)
            elif self._is_dead_monitor(f, statement.other, neg(test)):
                test = conj(test, neg(self._choices.enters_dead_code))
        else:
            test = self._see(f, statement.test)
        STATEMENTS[ir.If](f, statement.replaced(test=_Encoded(statement.place, ir.Bool(), test)))

    def _is_dead_monitor(self, f: SymbolicFrame, block: Sequence[ir.Stmt], test: Formula) -> bool:
        """Return whether a branch is a monitor that the protocol's tests never reach, as in `else: assert False`."""
        return self._roles.is_only_monitor(block) and self._choices.is_impossible(conj(*f.path, test))

    def _for(self, f: SymbolicFrame, loop: ir.For) -> None:
        is_protocol = self._roles.is_protocol(loop.iterable)
        items = f.value(loop.iterable) if is_protocol else self._see(f, loop.iterable)
        iterable = _Encoded(loop.place, loop.iterable.type, items)
        body = (_ItemBound(loop.place, loop.target, is_protocol), *loop.body)
        STATEMENTS[ir.For](f, loop.replaced(iterable=iterable, body=body, is_exhaustive=False))

    def _see_item(self, f: SymbolicFrame, start: _ItemBound) -> None:
        for variable in list_variables(start.target):
            key = variable_key(variable.name, variable.type)
            seen = f.locals[key]
            if start.is_protocol and variable.name in self._roles.watched:
                seen = self._replace(f, variable.name, variable.type, seen)
            f.locals[key + SEEN] = seen


def is_written(fields: Fields, name: str) -> Formula:
    """Encode that a run has assigned a field of the protocol."""
    return neg(equal(fields[name + WRITES], v.constant(0)))


def _read_encoded(f: SymbolicFrame, expr: _Encoded) -> Value:
    return expr.value


def _read_seen(f: SymbolicFrame, read: ir.ReadField) -> Value:
    def select(fields: Fields) -> Value:
        return fields.get(read.name + SEEN, fields[read.name])

    owner = f.value(read.owner)
    if isinstance(owner, SymbolicState):
        return select(owner.shared)
    return per_process(owner, lambda actor: select(actor.state.processes[slot_of(actor)]))
