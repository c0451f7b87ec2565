"""Translate Python's truth test for each type of value."""

from __future__ import annotations

import ast

from ....models.language.records import is_named_tuple
from ... import ir
from .. import build
from ..scope import LocalScope
from . import dicts
from .convert import convert
from .evaluation import may_fail


def truth(scope: LocalScope, node: ast.expr, value: ir.Expr) -> ir.Expr:
    """Return `bool(value)`, where `value` is the translation of `node`.

    Raises:
        ModelError: `not-bool` or `optional-misuse`.
    """
    if isinstance(value.type, ir.NoneT) and isinstance(value, ir.Call):
        raise scope.error("optional-misuse", node, call=ast.unparse(node))
    if isinstance(value.type, ir.OptionalT) and not _is_always_true(value.type.item) and scope.has_effects(value):
        return _test_once(scope, node, value)
    return _test(scope, node, value)


def alternative_test(value: ir.Expr, test: ir.Expr) -> ir.Expr:
    """Return the truth test of `value` in `value or default`, given its usual `test`.

    It is equivalent, but has the form that the digests in stored checkpoints were computed from.
    """
    place = build.fresh(value.place)
    if ir.is_int_enum(value.type):
        return _differs(convert(value, ir.Int()) or value, 0)
    if not isinstance(value.type, ir.OptionalT) or isinstance(test, ir.Call):
        return test
    item = ir.Unwrap(place, value.type.item, value)
    if isinstance(item.type, ir.Bool):
        is_true: ir.Expr = ir.Not(place, ir.Bool(), ir.Not(place, ir.Bool(), item))
    elif ir.is_int_enum(item.type):
        is_true = alternative_test(item, test)
    elif _is_always_true(item.type):
        is_true = ir.Literal(place, ir.Bool(), True)
    else:
        return test
    return ir.Logic(place, ir.Bool(), ir.LogicOp.AND, (build.is_present(value), is_true))


def _test(scope: LocalScope, node: ast.expr, value: ir.Expr) -> ir.Expr:
    place = build.fresh(value.place)
    match value.type:
        case ir.Bool():
            return value
        case ir.OptionalT(item=item) if _is_always_true(item):
            return build.is_present(value)
        case ir.OptionalT(item=item):
            tests = build.is_present(value), _test(scope, node, ir.Unwrap(place, item, value))
            return ir.Logic(place, ir.Bool(), ir.LogicOp.AND, tests)
        case ir.SeqT() | ir.SetT() | ir.MapT() | ir.BagT():
            is_dict = isinstance(value.type, ir.DictT)
            length = dicts.size(scope, value.place, value) if is_dict else ir.Length(value.place, ir.Int(), value)
            return ir.Order(value.place, ir.Bool(), ir.OrderOp.GREATER, length, ir.Literal(value.place, ir.Int(), 0))
        case ir.Int():
            return _differs(value, 0)
        case _ if _is_always_true(value.type):
            return _regardless(value, True)
        case ir.EnumT(cls=cls) if len(false := {member for member in cls.__members__.values() if not member}) == 1:
            return _differs(value, *false)
        case ir.NoneT() | ir.Never() | ir.TupleT():
            return _regardless(value, False)
        case ir.RecordT(cls=cls) if is_named_tuple(cls):
            return _regardless(value, False)
    advice = f"compare {ast.unparse(node)} with a value"
    raise scope.error("not-bool", node, actual=ir.describe(value.type), advice=advice)


def _is_always_true(type_: ir.Type) -> bool:
    """Return whether no value of a type is false. The declarations reject a `__bool__` or `__len__` of the model."""
    match type_:
        case ir.EnumT(cls=cls):
            return all(cls.__members__.values())
        case ir.TupleT(items=items):
            return bool(items)
        case ir.RecordT(cls=cls, items=items) if is_named_tuple(cls):
            return bool(items)
        case ir.RecordT(cls=cls) | ir.SymbolT(cls=cls):
            return not any(name in vars(base) for base in cls.__mro__ for name in ("__bool__", "__len__"))
        case ir.UnionT(items=records):
            return all(map(_is_always_true, records))
    return isinstance(type_, ir.RefT | ir.ProcessT | ir.ProtocolT | ir.SentT)


def false_part(value: ir.Expr) -> ir.Expr | None:
    """Return what remains of a value that has tested false, or None if it cannot."""
    if isinstance(value.type, ir.OptionalT) and _is_always_true(value.type.item):
        return ir.Literal(build.fresh(value.place), ir.NoneT(), None)
    return None if _is_always_true(value.type) else value


def _differs(value: ir.Expr, constant: object) -> ir.Expr:
    place = build.fresh(value.place)
    other = ir.Literal(place, ir.plain(value.type), constant)
    return ir.Not(place, ir.Bool(), ir.Equal(place, ir.Bool(), value, other))


def _regardless(value: ir.Expr, outcome: bool) -> ir.Expr:
    """Return a known outcome, after evaluating the value if that may fail or have a side effect."""
    known = ir.Literal(build.fresh(value.place), ir.Bool(), outcome)
    if not may_fail(ir.walk(value)) and not any(isinstance(node, ir.Call) for node in ir.walk(value)):
        return known
    return ir.TupleItem(known.place, ir.Bool(), build.make_tuple(known.place, known, value), 0)


def _test_once(scope: LocalScope, node: ast.expr, value: ir.Expr) -> ir.Expr:
    """Test an optional in a generated function, since its test reads it twice."""
    place = build.fresh(value.place)
    body = (ir.Return(place, _test(scope, node, ir.Local(place, value.type, "value"))),)
    parameters = (ir.Variable(place, "value", value.type),)
    function = scope.compiler.add_generated(ir.Function(place, "bool", None, parameters, ir.Bool(), body))
    return ir.Call(place, ir.Bool(), (function.name,), None, (value,))
