"""Translate unary, binary and boolean operators, and conditions."""

from __future__ import annotations

import ast
from types import MappingProxyType

from ... import ir
from .. import build
from ..declarations.static import resolve_static, unsupported_error
from ..scope import LocalScope
from . import dicts
from .convert import convert, dict_entries, to_integer
from .evaluation import may_fail, with_callees
from .truth import alternative_test, false_part, truth

ARITHMETIC: MappingProxyType[type[ast.operator], ir.ArithmeticOp] = MappingProxyType(
    {
        ast.Add: ir.ArithmeticOp.ADD,
        ast.Sub: ir.ArithmeticOp.SUBTRACT,
        ast.Mult: ir.ArithmeticOp.MULTIPLY,
        ast.FloorDiv: ir.ArithmeticOp.DIVIDE,
        ast.Mod: ir.ArithmeticOp.REMAINDER,
    }
)
SETS: MappingProxyType[type[ast.operator], ir.SetOp] = MappingProxyType(
    {
        ast.BitOr: ir.SetOp.UNION,
        ast.BitAnd: ir.SetOp.INTERSECTION,
        ast.Sub: ir.SetOp.DIFFERENCE,
        ast.BitXor: ir.SetOp.SYMMETRIC,
    }
)
ORDERS: MappingProxyType[type[ast.cmpop], ir.OrderOp] = MappingProxyType(
    {
        ast.Lt: ir.OrderOp.LESS,
        ast.LtE: ir.OrderOp.LESS_EQUAL,
        ast.Gt: ir.OrderOp.GREATER,
        ast.GtE: ir.OrderOp.GREATER_EQUAL,
    }
)
OPERATOR_SYMBOLS: MappingProxyType[type[ast.operator], str] = MappingProxyType(
    {
        **{k: v.value for k, v in ARITHMETIC.items()},
        **{k: v.value for k, v in SETS.items()},
        ast.Div: "/",
        ast.Pow: "**",
        ast.MatMult: "@",
        ast.LShift: "<<",
        ast.RShift: ">>",
    }
)

_COLLECTIONS = (ir.SeqT, ir.SetT, ir.MapT)


def lower_binary(scope: LocalScope, node: ast.BinOp, hint: ir.Type | None) -> ir.Expr:
    """Translate a binary operation such as `a + b`."""
    left = scope.non_optional(node.left, hint if isinstance(hint, _COLLECTIONS) else None)
    return combine(scope, node, left, node.op, node.right)


def combine(
    scope: LocalScope, node: ast.expr | ast.stmt, left: ir.Expr, op: ast.operator, operand: ast.expr
) -> ir.Expr:
    """Apply an operator to a translated left operand and an untranslated right one."""
    right = scope.non_optional(operand, left.type if isinstance(left.type, _COLLECTIONS) else None)
    if isinstance(op, ast.Div | ast.Pow):
        raise unsupported_error(scope, node, OPERATOR_SYMBOLS[type(op)])
    lowered = _apply_operator(scope, node, left, op, right)
    if lowered is None:
        details = {"left": ir.describe(left.type), "right": ir.describe(right.type)}
        raise scope.error(
            "no-operator", node, operator=OPERATOR_SYMBOLS[type(op)], advice=_suggest_wrapping(left, operand), **details
        )
    return lowered


def _suggest_wrapping(left: ir.Expr, operand: ast.expr) -> str:
    """Suggest wrapping a single item where a set or sequence is expected."""
    text = ast.unparse(operand)
    match left.type:
        case ir.SetT():
            return f"wrap it in a set: {{{text}}}"
        case ir.SeqT() | ir.TupleT():
            return f"wrap it in a tuple, ({text},), or in a list, [{text}]"
    return ""


def _apply_operator(
    scope: LocalScope, node: ast.expr | ast.stmt, left: ir.Expr, op: ast.operator, right: ir.Expr
) -> ir.Expr | None:
    place = scope.place(node)
    if isinstance(left, ir.Processes) or isinstance(right, ir.Processes):
        # A cluster is iterable but has no tuple operators.
        return None
    left, right = (
        convert(operand, ir.Int()) or operand if ir.is_int_enum(operand.type) else operand for operand in (left, right)
    )
    if type(op) in ARITHMETIC:
        left, right = (
            to_integer(operand) or operand if isinstance(operand.type, ir.Bool) else operand
            for operand in (left, right)
        )
    match left.type, right.type:
        case ir.Bool(), ir.Bool() if type(op) in SETS:
            return _combine_bools(scope, place, left, op, right)
        case (ir.Int(), ir.SeqT() | ir.TupleT()) if isinstance(op, ast.Mult):
            if scope.has_effects(left, right) and not isinstance(left, ir.Literal):
                raise scope.error("effect-out-of-order", node, helper="an operand", does="has a side effect")
            return _apply_operator(scope, node, right, op, left)
        case ir.Int(), ir.Int() if type(op) in ARITHMETIC:
            return ir.Arithmetic(place, ir.Int(), ARITHMETIC[type(op)], left, right)
        case ir.SetT(), ir.SetT() if type(op) in SETS:
            return combine_sets(scope, node, left, SETS[type(op)], right)
        case ir.MapT(), ir.MapT() if isinstance(op, ast.BitOr):
            return _update(scope, left, right, place)
        case (ir.SeqT() | ir.TupleT(), ir.Int()) if isinstance(op, ast.Mult):
            value = _as_sequence(left)
            return None if value is None else ir.Repeat(place, value.type, value, right)
        case (ir.SeqT() | ir.TupleT(), ir.SeqT() | ir.TupleT()) if isinstance(op, ast.Add):
            return _concat(left, right, place_of=place)
    return None


def _combine_bools(scope: LocalScope, place: ir.Place, left: ir.Expr, op: ast.operator, right: ir.Expr) -> ir.Expr:
    """Apply `|`, `&` or `^`, which evaluate both operands."""
    if isinstance(op, ast.BitXor):
        return ir.Not(place, ir.Bool(), ir.Equal(build.fresh(place), ir.Bool(), left, right))
    is_or = isinstance(op, ast.BitOr)
    if not (scope.has_effects(right) or may_fail(with_callees(scope.compiler.functions, right))):
        return ir.Logic(place, ir.Bool(), ir.LogicOp.OR if is_or else ir.LogicOp.AND, (left, right))
    counts = (to_integer(operand) or operand for operand in (left, right))
    total = ir.Arithmetic(build.fresh(place), ir.Int(), ir.ArithmeticOp.ADD, *counts)
    return ir.Order(place, ir.Bool(), ir.OrderOp.GREATER_EQUAL, total, build.integer(place, 1 if is_or else 2))


def _without_none(right: ir.Expr, item: ir.Type) -> ir.Expr:
    place, variable = right.place, ir.Local(right.place, ir.OptionalT(item), "item$")
    none = ir.Equal(place, ir.Bool(), variable, ir.Literal(place, variable.type, None))
    is_present = ir.Not(place, ir.Bool(), none)
    generator = ir.Generator(place, ir.Pattern(place, variable.type, variable.name), right, (is_present,))
    return ir.SetOf(place, ir.SetT(item), ir.Unwrap(place, item, variable), (generator,))


def combine_sets(scope: LocalScope, node: ast.expr | ast.stmt, left: ir.Expr, op: ir.SetOp, right: ir.Expr) -> ir.Expr:
    """Apply a set operator in a type that holds the members of both sides."""
    within = op in (ir.SetOp.DIFFERENCE, ir.SetOp.INTERSECTION)
    match left.type, right.type:
        case ir.SetT(item=item), ir.SetT(item=ir.OptionalT(item=other)) if within and not ir.fits(ir.NoneT(), item):
            right = _without_none(right, item if ir.fits(other, item) else other)
    joined = ir.unite(left.type, right.type)
    if joined is None:
        details = {"left": ir.describe(left.type), "right": ir.describe(right.type)}
        raise scope.error("no-common-type", node, **details)
    wide = [convert(side, joined) or side for side in (left, right)]
    return ir.SetOperation(scope.place(node), joined, op, *wide)


def _update(scope: LocalScope, left: ir.Expr, right: ir.Expr, place: ir.Place) -> ir.Expr:
    if isinstance(left.type, ir.DictT) or isinstance(right.type, ir.DictT):
        if not isinstance(left.type, ir.DictT) and isinstance(left, ir.MakeMap | ir.MapOf):
            left = scope.as_type(left, right.type, "the dict")
        type_ = dicts.map_type(left)
        scope.as_type(right, ir.DictT.of(type_.key, ir.map_item(type_)), "the dict")
        return ir.MapUpdate(place, type_, left, dict_entries(right, type_))
    entries = scope.as_type(right, left.type, "the map")
    return ir.MapUpdate(place, left.type, left, entries)


def _as_sequence(value: ir.Expr) -> ir.Expr | None:
    item = ir.item_of(value.type)
    return None if item is None else convert(value, ir.SeqT(item))


def _concat(left: ir.Expr, right: ir.Expr, place_of: ir.Place) -> ir.Expr | None:
    match left, right:
        case ir.MakeTuple(type=ir.TupleT(items=a)), ir.MakeTuple(type=ir.TupleT(items=b)):
            return ir.MakeTuple(place_of, ir.TupleT(a + b), left.items + right.items)
    first, second = ir.item_of(left.type), ir.item_of(right.type)
    item = first and second and ir.unite(first, second)
    if item is None:
        return None
    sides = [convert(side, ir.SeqT(item)) or side for side in (left, right)]
    return ir.Concat(place_of, ir.SeqT(item), *sides)


def lower_unary(scope: LocalScope, node: ast.UnaryOp, hint: ir.Type | None) -> ir.Expr:
    """Translate `not x`, `-x` or `+x`."""
    if isinstance(node.op, ast.Not):
        return ir.Not(scope.place(node), ir.Bool(), lower_condition(scope, node.operand))
    value = scope.non_optional(node.operand)
    value = to_integer(value) or scope.as_type(value, ir.Int(), "a unary operator")
    if isinstance(node.op, ast.UAdd):
        return value
    if isinstance(node.op, ast.Invert):
        raise unsupported_error(scope, node, "~")
    if isinstance(value, ir.Literal) and isinstance(value.value, int):
        return ir.Literal(scope.place(node), ir.Int(), -value.value)
    place = scope.place(node)
    return ir.Arithmetic(place, ir.Int(), ir.ArithmeticOp.SUBTRACT, ir.Literal(place, ir.Int(), 0), value)


def lower_boolean(scope: LocalScope, node: ast.BoolOp, hint: ir.Type | None) -> ir.Expr:
    """Translate `and` or `or` used as a value, which is that of the operand that decides."""
    conjunction, items = isinstance(node.op, ast.And), []
    tests: list[ir.Expr] = []
    for operand in node.values:
        items.append(scope.expr(operand, hint))
        if operand is not node.values[-1]:
            tests.append(_test_operand(scope, operand, items[-1]))
            scope = scope.narrow(infer_narrowing(scope, operand, conjunction), items[-1])
            if not conjunction and not isinstance(items[-1].type, ir.Bool | ir.NoneT):
                hint = hint or _unwrapped(items[-1]).type
    if all(isinstance(term.type, ir.Bool) for term in items):
        return ir.Logic(scope.place(node), ir.Bool(), ir.LogicOp.AND if conjunction else ir.LogicOp.OR, tuple(items))
    result = items[-1]
    for item, test in reversed(list(zip(items, tests, strict=False))):
        result = _choose(scope, node, test, item, result)
    if hint == ir.Bool() and result.type != hint and (conjunction or items[0].type == hint):
        raise _not_bool_error(scope, node, ir.describe(result.type))
    return result


def _choose(scope: LocalScope, node: ast.BoolOp, test: ir.Expr, first: ir.Expr, rest: ir.Expr) -> ir.Expr:
    """Return `first and rest` or `first or rest`, given the truth test of `first`."""
    place = scope.place(node)
    if isinstance(node.op, ast.And):
        sides = rest, false_part(first) or rest
    else:
        sides = rest if isinstance(first.type, ir.NoneT) else _unwrapped(first), rest
        test = alternative_test(first, test)
    joined = ir.unite(*(side.type for side in sides))
    if joined is None and ir.Bool() in (_unwrapped(side).type for side in sides):
        raise _not_bool_error(scope, node, " or ".join(ir.describe(side.type) for side in (first, rest)))
    if joined is None:
        raise scope.error("no-common-type", node, left=ir.describe(first.type), right=ir.describe(rest.type))
    return ir.Conditional(place, joined, test, *(convert(side, joined) or side for side in sides))


def _unwrapped(value: ir.Expr) -> ir.Expr:
    if not isinstance(value.type, ir.OptionalT):
        return value
    return ir.Unwrap(value.place, value.type.item, value)


def _not_bool_error(scope: LocalScope, node: ast.BoolOp, actual: str) -> Exception:
    advice = f"write bool({ast.unparse(node)}), because the operator returns one of its operands"
    return scope.error("not-bool", node, actual=actual, advice=advice)


def lower_condition(scope: LocalScope, node: ast.expr) -> ir.Expr:
    """Translate an expression of which only the truth value is used."""
    if not isinstance(node, ast.BoolOp):
        return _test_operand(scope, node, scope.expr(node))
    conjunction, items = isinstance(node.op, ast.And), []
    for value in node.values:
        items.append(lower_condition(scope, value))
        scope = scope.narrow(infer_narrowing(scope, value, conjunction), items[-1])
    return ir.Logic(scope.place(node), ir.Bool(), ir.LogicOp.AND if conjunction else ir.LogicOp.OR, tuple(items))


def _test_operand(scope: LocalScope, node: ast.expr, value: ir.Expr) -> ir.Expr:
    if isinstance(value.type, ir.OptionalT):
        scope.tested.add(node)
    return truth(scope, node, value)


def infer_narrowing(scope: LocalScope, test: ast.expr, outcome: bool) -> frozenset[str]:
    """Return the narrowing facts that hold when `test` has this outcome. See `LocalScope`."""
    match test:
        case ast.Call(func=function, args=[value, classes]) if resolve_static(scope, function) is isinstance:
            fact = ast.Compare(value, [ast.In() if outcome else ast.NotIn()], [classes])
            return frozenset(map(ast.unparse, (fact, value) if outcome else (fact,)))
        case ast.Call(func=function, args=[value]) if resolve_static(scope, function) is bool:
            return infer_narrowing(scope, value, outcome)
        case ast.Name() | ast.Attribute() | ast.Subscript() | ast.Call() if outcome and test in scope.tested:
            return frozenset((ast.unparse(test),))
        case ast.UnaryOp(op=ast.Not(), operand=operand):
            return infer_narrowing(scope, operand, not outcome)
        case ast.BoolOp(op=op, values=values) if isinstance(op, ast.And) == outcome:
            return frozenset(text for value in values for text in infer_narrowing(scope, value, outcome))
        case ast.Compare(left=left, ops=[op], comparators=[ast.Constant(value=None)]):
            if isinstance(op, ast.IsNot | ast.NotEq if outcome else ast.Is | ast.Eq):
                return frozenset((ast.unparse(left),))
    return frozenset()


def lower_conditional(scope: LocalScope, node: ast.IfExp, hint: ir.Type | None) -> ir.Expr:
    """Translate `then if test else other`."""
    test = lower_condition(scope, node.test)
    then = scope.narrow(infer_narrowing(scope, node.test, True), test).expr(node.body, hint)
    other = scope.narrow(infer_narrowing(scope, node.test, False), test).expr(node.orelse, hint or then.type)
    joined = ir.unite(then.type, other.type)
    if joined is None:
        details = {"left": ir.describe(then.type), "right": ir.describe(other.type)}
        raise scope.error("no-common-type", node, **details)
    sides = [convert(side, joined) or side for side in (then, other)]
    return ir.Conditional(scope.place(node), joined, test, *sides)
