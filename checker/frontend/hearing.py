"""Translate `heard` and `sync`, and the questions about faults that properties can ask."""

from __future__ import annotations

import ast
from collections.abc import Iterator

from ...models.language import MessageSet, Process
from ...models.language.disks import disk_fields
from .. import ir
from . import build
from .arguments import check_arguments, split_key
from .attributes import wrap_method
from .effects import Effect
from .erasure import NEVER_LOST
from .evaluation import may_fail, with_callees
from .operators import lower_condition
from .scope import LocalScope
from .static import resolve_static, unsupported_error

_CANDIDATE = "message$"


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
    if not records or not all(each.is_message for each in records) or (message and is_pattern):
        raise scope.error("heard-argument", node, actual=ast.unparse(node)[len(ast.unparse(node.func)) :])
    scope.compiler.notes.heard |= {(each, record.cls) for each in ir.owner_classes(owner.type) for record in records}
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
    """Make a query answer nobody if its message has None in a field that is not optional, as Python does."""
    values = [_given_value(scope, written, each) for each in _field_values(query.message)]
    tests = [build.is_present(given) for given, is_unwrapped in values if is_unwrapped]
    nodes = list(with_callees(scope.compiler.functions, *(given for given, _ in values)))
    if not tests or any(isinstance(each, Effect) and not isinstance(each, ir.Require | ir.Assert) for each in nodes):
        return query  # an effect cannot be repeated, so None remains a failure, which the reference engine decides
    place = build.fresh(query.place)
    if may_fail(nodes) or any(isinstance(each, ir.Require) for each in nodes):
        # Python evaluates every field, even after one that is None.
        evaluated = build.make_tuple(place, ir.Literal(place, ir.Bool(), True), *(given for given, _ in values))
        tests.insert(0, ir.TupleItem(place, ir.Bool(), evaluated, 0))
    test = ir.Logic(place, ir.Bool(), ir.LogicOp.AND, tuple(tests)) if tests[1:] else tests[0]
    return ir.Conditional(place, query.type, test, query, ir.MakeSet(place, query.type, ()))


def _field_values(value: ir.Expr) -> Iterator[ir.Expr]:
    """Yield the expressions that a message is assembled from, also inside nested records and displays."""
    inner = value
    while isinstance(inner, ir.Widen | ir.Recast):
        inner = inner.value
    if isinstance(inner, ir.MakeRecord | ir.MakeTuple | ir.MakeSeq | ir.MakeSet):
        for item in inner.items:
            yield from _field_values(item)
    else:
        yield inner


def _given_value(scope: LocalScope, written: ast.expr, value: ir.Expr) -> tuple[ir.Expr, bool]:
    """Return a field's value as Python has it, and whether only the type of the field made it lose its None."""
    if isinstance(value, ir.Unwrap):
        for node in ast.walk(written):
            if isinstance(node, ast.expr) and scope.place(node) == value.place:
                is_optional = isinstance(scope.expr(node).type, ir.OptionalT)
                return (value.value, True) if is_optional else (value, False)
    return value, False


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
    return next(base for base in bases if all(issubclass(each, base) for each in classes))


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
