"""Translate `heard` and `sync`, and the questions about faults that properties can ask."""

from __future__ import annotations

import ast

from ....models.language import MessageSet, Process
from ....models.language.disks import disk_fields
from ... import ir
from .. import build
from ..declarations.static import resolve_static, unsupported_error
from ..erasure import NEVER_LOST
from ..scope import LocalScope
from .arguments import check_arguments, split_key
from .attributes import wrap_method
from .operators import lower_condition

_CANDIDATE = "message$"
_ASSEMBLED = (ir.MakeRecord, ir.MakeTuple, ir.MakeSeq, ir.MakeSet, ir.Widen, ir.Recast)


def lower_heard(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    """Translate `heard(self, m)`, `heard(self, M)` or `heard(self, M, where=f)`.

    Raises:
        ModelError: `heard-network`, `heard-argument`, `type-mismatch` or `wrong-arguments`.
    """
    scope.compiler.notes.hearing.add(scope.unit.name)
    where = check_arguments(scope, node, 2, 2, ("where",)).get("where")
    owner, protocol = _process(scope, node, "self"), scope.compiler.symbols.protocol
    if not isinstance(protocol.network, MessageSet):
        raise scope.error("heard-network", node, protocol=protocol.__name__, network=type(protocol.network).__name__)
    cls = resolve_static(scope, node.args[1])
    message = None if isinstance(cls, type) else scope.non_optional(node.args[1])
    type_ = message.type if message else scope.compiler.annotations.find(cls)
    records = ir.variants(type_) if type_ else ()
    is_pattern = where is not None and not (isinstance(where, ast.Constant) and where.value is None)
    if not records or not all(variant.is_message for variant in records) or (message and is_pattern):
        raise scope.error("heard-argument", node, actual=ast.unparse(node)[len(ast.unparse(node.func)) :])
    scope.compiler.notes.heard |= {
        (listener, record.cls) for listener in ir.owner_classes(owner.type) for record in records
    }
    place, senders = scope.place(node), ir.SetT(ir.RefT(_common_base(scope.compiler.symbols.processes)))
    if message is None:
        return ir.HeardWhere(place, senders, owner, *_pattern(scope, node, records[0], where if is_pattern else None))
    if not records[1:]:
        return _unless_none(scope, node.args[1], ir.Heard(place, senders, owner, message))
    if scope.has_effects(message):
        raise unsupported_error(
            scope, node, "hearing the result of a helper that has a side effect and several classes"
        )
    result: ir.Expr = ir.Heard(place, senders, owner, ir.Recast(message.place, records[-1], message))
    for record in records[-2::-1]:
        own = ir.Heard(place, senders, owner, ir.Recast(message.place, record, message))
        result = ir.Conditional(place, senders, ir.IsInstance(place, ir.Bool(), message, (record.cls,)), own, result)
    return result


def _unless_none(scope: LocalScope, written: ast.expr, query: ir.Heard) -> ir.Expr:
    """Make a query answer nobody if its message has None in a field that is not optional, as Python does.

    The query moves to a generated method, so that the values of all fields are still evaluated once and in order.
    """
    place = build.fresh(query.place)
    parameters: list[ir.Variable] = []
    arguments: list[ir.Expr] = []
    tests: list[ir.Expr] = []

    def with_parameters(value: ir.Expr) -> ir.Expr:
        if isinstance(value, ir.Literal):
            return value
        if isinstance(value, _ASSEMBLED):
            return ir.map_children(value, with_parameters)
        given = _optional_argument(scope, written, value) or value
        variable = ir.Local(value.place, given.type, f"field{len(parameters)}$")
        parameters.append(ir.Variable(value.place, variable.name, variable.type))
        arguments.append(given)
        if given is value:
            return variable
        tests.append(build.is_present(variable))
        return ir.Unwrap(value.place, value.type, variable)

    message = with_parameters(query.message)
    if not tests or not isinstance(query.owner, ir.Self):
        return query
    test = ir.Logic(place, ir.Bool(), ir.LogicOp.AND, tuple(tests)) if tests[1:] else tests[0]
    result = ir.Conditional(place, query.type, test, query.replaced(message=message), ir.MakeSet(place, query.type, ()))
    method = wrap_method(scope, "heard", query.owner.type, result, *parameters)
    return ir.Call(query.place, query.type, (method.name,), query.owner, tuple(arguments))


def _optional_argument(scope: LocalScope, written: ast.expr, value: ir.Expr) -> ir.Expr | None:
    """Return the optional that was unwrapped only to fit a field. A lookup in a dict unwraps too, but does fail."""
    if isinstance(value, ir.Unwrap):
        for node in ast.walk(written):
            if isinstance(node, ast.expr) and scope.place(node) == value.place:
                return value.value if isinstance(scope.expr(node).type, ir.OptionalT) else None
    return None


def _pattern(
    scope: LocalScope, node: ast.Call, record: ir.RecordT, where: ast.expr | None
) -> tuple[ir.Pattern, ir.Expr]:
    place = build.fresh(scope.place(where or node))
    if where is None:
        return ir.Pattern(place, record, _CANDIDATE), ir.Literal(place, ir.Bool(), True)
    (name, body), inner = split_key(scope, where, _CANDIDATE), scope.inner()
    inner.forget(name)
    inner.locals[name] = record
    return ir.Pattern(place, record, name), lower_condition(inner, body)


def _common_base(classes: tuple[type[Process], ...]) -> type[Process]:
    bases = (base for base in classes[0].__mro__ if issubclass(base, Process))
    return next(base for base in bases if all(issubclass(cls, base) for cls in classes))


def lower_sync(scope: LocalScope, node: ast.Call) -> ir.Stmt:
    """Translate `sync(self)`.

    Raises:
        ModelError: `sync-place` or `wrong-arguments`.
    """
    scope.compiler.notes.syncing.add(scope.unit.name)
    check_arguments(scope, node, 1, 1)
    process = scope.non_optional(node.args[0])
    if not isinstance(process.type, ir.ProcessT):
        raise scope.error("sync-place", node, function=scope.unit.function.__name__, role="not a method of a process")
    if scope.has_effects(process):
        raise scope.error("wrong-arguments", node, function="sync", wanted="self", actual=ast.unparse(node.args[0]))
    return ir.Sync(scope.place(node))


def lower_is_down(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    """Translate `is_down(process)`."""
    check_arguments(scope, node, 1, 1)
    return ir.IsDown(scope.place(node), ir.Bool(), _process(scope, node))


def lower_is_faulty(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    """Translate `is_faulty(process)`."""
    check_arguments(scope, node, 1, 1)
    return ir.IsFaulty(scope.place(node), ir.Bool(), _process(scope, node))


def lower_has_lost_writes(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    """Translate `has_lost_writes(process)` as a read of its ghost field, or as false if it has none."""
    check_arguments(scope, node, 1, 1)
    process, place = _process(scope, node), scope.place(node)
    scope.compiler.notes.lost_writes.append((scope.unit.name, place))
    protocol, is_asked = scope.compiler.symbols.protocol, scope.compiler.symbols.asks_lost_writes
    fields = {cls: disk_fields(protocol, cls, is_asked).lost_writes for cls in ir.owner_classes(process.type)}
    names = set(fields.values())
    if names == {None} and not scope.has_effects(process):
        return scope.mark(ir.Literal(place, ir.Bool(), False), NEVER_LOST)
    if len(names) == 1 and (name := names.pop()):
        return ir.ReadField(place, ir.Bool(), process, name)
    methods = []
    for cls, name in fields.items():
        own = ir.Self(place, ir.ProcessT((cls,)))
        value = ir.ReadField(place, ir.Bool(), own, name) if name else ir.Literal(place, ir.Bool(), False)
        methods.append(wrap_method(scope, "has_lost_writes", own.type, value).name)
    return ir.Call(place, ir.Bool(), tuple(methods), process, ())


def _process(scope: LocalScope, node: ast.Call, example: str = "self.servers[ref]") -> ir.Expr:
    """Translate the first argument of a call, which must be a process."""
    process = scope.non_optional(node.args[0])
    if not isinstance(process.type, ir.ProcessT):
        name = getattr(resolve_static(scope, node.func), "__name__", "")
        details = {"wanted": f"a process, such as {example}", "actual": ir.describe(process.type)}
        raise scope.error("type-mismatch", node.args[0], name=name, **details)
    return process
