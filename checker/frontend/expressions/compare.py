"""Translate equality, ordering and membership tests."""

from __future__ import annotations

import ast

from ... import ir
from ..declarations.static import mentions_every, resolve_static, unsupported_error
from ..errors import unsupported
from ..scope import LocalScope
from . import dicts
from .convert import convert
from .equality import content_of, content_type, may_be_equal
from .operators import ORDERS
from .ordered import as_tuple, is_ordered_record, order_key

_BY_IDENTITY = (ir.Bool, ir.EnumT, ir.RefT, ir.SymbolT, ir.NoneT)
_CACHED_INTS = range(-5, 257)


def lower_compare(scope: LocalScope, node: ast.Compare, hint: ir.Type | None) -> ir.Expr:
    """Translate `a == b`, `a < b <= c` or `a in b`."""
    sides = [node.left, *node.comparators]
    pairs = zip(sides, node.ops, sides[1:], strict=False)
    comparisons = tuple(_lower_pair(scope, node, left, op, right) for left, op, right in pairs)
    if len(comparisons) == 1:
        return comparisons[0]
    return ir.Logic(scope.place(node), ir.Bool(), ir.LogicOp.AND, comparisons)


def _lower_pair(scope: LocalScope, node: ast.Compare, left: ast.expr, op: ast.cmpop, right: ast.expr) -> ir.Expr:
    if isinstance(op, ast.In | ast.NotIn):
        return _negate_if(scope, node, _lower_membership(scope, node, left, right), isinstance(op, ast.NotIn))
    if type(op) in ORDERS:
        return _lower_order(scope, node, left, ORDERS[type(op)], right)
    one, other = resolve_static(scope, left), resolve_static(scope, right)
    if isinstance(one, type) and isinstance(other, type):  # a class that was passed to a helper
        return ir.Literal(scope.place(node), ir.Bool(), (one is other) == isinstance(op, ast.Is | ast.Eq))
    takes_keys = mentions_every(scope, left) and not mentions_every(scope, right)
    first = scope.expr(left, scope.trial().expr(right).type if takes_keys else None)
    second = scope.expr(right, first.type)
    if isinstance(op, ast.Is | ast.IsNot) and not _is_identity_equality(first, second):
        raise unsupported_error(scope, node, "`is` on this type")
    return _negate_if(scope, node, _lower_equal(scope, node, first, second), isinstance(op, ast.NotEq | ast.IsNot))


def _negate_if(scope: LocalScope, node: ast.expr, value: ir.Expr, negated: bool) -> ir.Expr:
    return ir.Not(scope.place(node), ir.Bool(), value) if negated else value


def _is_identity_equality(left: ir.Expr, right: ir.Expr) -> bool:
    """Return whether `is` means the same as `==`. A string or an `IntEnum` can equal another object."""
    one, other = (type_.item if isinstance(type_, ir.OptionalT) else type_ for type_ in (left.type, right.type))
    if ir.NoneT() not in (one, other) and (ir.strings(one) or (ir.is_int_enum(one) != ir.is_int_enum(other))):
        return False
    if _comparison_type(one, other) is None and may_be_equal(one, other):
        return False
    return _is_singleton(left) or _is_singleton(right) or _is_cached_int(left, right)


def _as_tuples(left: ir.Expr, right: ir.Expr) -> tuple[ir.Expr, ir.Expr]:
    """Convert a named tuple that is compared with a plain one."""
    is_mixed = isinstance(left.type, ir.TupleT) or isinstance(right.type, ir.TupleT)
    return (as_tuple(left), as_tuple(right)) if is_mixed else (left, right)


def _is_singleton(value: ir.Expr) -> bool:
    """Return whether equal values of this type are always the same object."""
    return isinstance(value.type.item if isinstance(value.type, ir.OptionalT) else value.type, _BY_IDENTITY)


def _is_cached_int(left: ir.Expr, right: ir.Expr) -> bool:
    """Return whether an optional int is compared within the range for which CPython keeps one object per value."""
    match left.type:
        case ir.OptionalT(item=ir.Int(lo=lo, hi=hi)):
            ends = (right.value,) if isinstance(right, ir.Literal) else (lo, hi)
            return all(isinstance(end, str) or end in _CACHED_INTS for end in ends)
    return False


def _lower_equal(scope: LocalScope, node: ast.expr, left: ir.Expr, right: ir.Expr) -> ir.Expr:
    sides, joined = _align(scope, node, left, right)
    if ir.NoneT() not in (left.type, right.type):  # a test for None compares no process
        check_comparable(scope, node, joined)
    return ir.Equal(scope.place(node), ir.Bool(), *sides)


def _align(scope: LocalScope, node: ast.expr, left: ir.Expr, right: ir.Expr) -> tuple[list[ir.Expr], ir.Type]:
    """Convert the operands of a comparison to one type, and return them with it."""
    left, right = _as_tuples(left, right)
    joined = _comparison_type(left.type, right.type)
    if joined is None:
        joined = _common_content(scope, node, left.type, right.type)
        left, right = content_of(left), content_of(right)
    return [convert(side, joined) or side for side in (left, right)], joined


def _common_content(scope: LocalScope, node: ast.expr, one: ir.Type, other: ir.Type) -> ir.Type:
    """Return the type in which the contents of two values are compared. Raise `ModelError` if there is none."""
    joined = _comparison_type(content_type(one), content_type(other))
    if joined is not None:
        return joined
    left, right = ir.describe(one), ir.describe(other)
    if may_be_equal(one, other):
        reason, advice = "no type has the values of both", "compare values of the same type"
        raise unsupported(scope.place(node), f"comparing {left} with {right}", reason, advice)
    raise scope.error("never-equal", node, left=left, right=right)


def _comparison_type(a: ir.Type, b: ir.Type) -> ir.Type | None:
    """Return the type in which two values are compared, or None if they can never be equal."""
    overlap = set(ir.variants(a)) & set(ir.variants(b)) or _strings_in(a) & _strings_in(b)
    related = overlap or any(
        ir.admits(x, y.item if isinstance(y, ir.OptionalT) else y) or ir.admits(x, y) for x, y in ((a, b), (b, a))
    )
    return ir.unite(a, b) if related else ir.join(a, b)


def _strings_in(type_: ir.Type) -> frozenset[str]:
    return ir.strings(type_).union(*map(_strings_in, ir.parts(type_)))


def check_comparable(scope: LocalScope, node: ast.expr, type_: ir.Type) -> None:
    """Raise `compared-processes` if the type contains a process or protocol."""
    if isinstance(type_, ir.ProcessT | ir.ProtocolT):
        raise scope.error("compared-processes", node)
    for part in ir.parts(type_):
        check_comparable(scope, node, part)


def _lower_membership(scope: LocalScope, node: ast.Compare, left: ast.expr, right: ast.expr) -> ir.Expr:
    item = scope.expr(left)
    collection = scope.non_optional(right, ir.SeqT(item.type) if isinstance(right, ast.Tuple) else None)
    if isinstance(collection.type, ir.DictT):
        return dicts.contains(scope, collection, as_key(scope, item, collection))
    is_enum_class = scope.compiler.origins.get(collection) == "an Enum class"
    if is_enum_class and isinstance(collection, ir.Literal):
        collection = ir.Domain(collection.place, collection.type)  # `in` also finds the flags that iteration omits
    collection = as_tuple(collection)
    inside = ir.item_of(collection.type)
    if isinstance(collection.type, ir.TupleT):
        inside = inside or ir.unite(*collection.type.items)
    if inside is None:
        raise scope.error("not-a-collection", right, actual=ir.describe(collection.type))
    joined = _comparison_type(item.type, inside)
    if isinstance(collection.type, ir.TupleT):
        collection = convert(collection, ir.SeqT(inside)) or collection
    if joined is None:
        joined = _common_content(scope, node, item.type, inside)
        if is_enum_class or isinstance(collection.type, ir.MapT):  # for a class, the Python versions differ
            scope.as_type(item, inside, "the operand of in")
        item, collection, inside = content_of(item), content_of(collection), content_type(inside)
    check_comparable(scope, node, joined)
    if not ir.fits(inside, joined):
        wider = ir.SeqT(joined) if isinstance(collection.type, ir.SeqT) else ir.SetT(joined)
        collection = scope.as_type(collection, wider, "in")
    return ir.Contains(scope.place(node), ir.Bool(), convert(item, joined) or item, collection)


def as_key(scope: LocalScope, key: ir.Expr, collection: ir.Expr) -> ir.Expr:
    """Convert a key that is looked up in a map. It may be None even if the keys of the map cannot."""
    wanted = dicts.map_type(collection).key
    if isinstance(key.type, ir.OptionalT) and not isinstance(wanted, ir.OptionalT):
        wanted = ir.OptionalT(wanted)
    return scope.as_type(key, wanted, "the key of the map")


def _lower_order(scope: LocalScope, node: ast.Compare, left: ast.expr, op: ir.OrderOp, right: ast.expr) -> ir.Expr:
    first = scope.non_optional(left)
    sides, joined = _align(scope, node, first, scope.non_optional(right, first.type))
    if not isinstance(joined, ir.SetT):
        check_order(scope, node, joined)
    return ir.Order(scope.place(node), ir.Bool(), op, *map(order_key, sides))


def check_order(scope: LocalScope, node: ast.expr, type_: ir.Type) -> None:
    """Raise `no-order` unless the type is totally ordered."""
    match type_:
        case ir.Int() | ir.Bool() | ir.Never():
            return
        case ir.EnumT() if ir.is_int_enum(type_):
            return
        case ir.TupleT(items=items) | ir.RecordT(items=items) if not ir.variants(type_) or is_ordered_record(type_):
            for item in items:
                check_order(scope, node, item)
        case ir.SeqT(item=item):
            check_order(scope, node, item)
        case ir.RefT(cls=cls):
            raise scope.error("no-order", node, **_explain_unordered_refs(scope, type_))
        case ir.SymbolT(cls=cls):
            reason = f"the members of {cls.__name__} are interchangeable"
            advice = "compare with ==, or keep them in a set"
            raise scope.error("no-order", node, values=f"the members of {cls.__name__}", reason=reason, advice=advice)
        case ir.EnumT(cls=cls):
            details = {
                "reason": "enum members support only equality",
                "advice": "compare with is, or derive the class from IntEnum",
            }
            raise scope.error("no-order", node, values=f"the members of {cls.__name__}", **details)
        case _:
            details = {
                "reason": "only integers, and tuples and ordered records of them, are ordered",
                "advice": "compare individual fields, or use @dataclass(frozen=True, order=True)",
            }
            raise scope.error("no-order", node, values=f"values of type {ir.describe(type_)}", **details)


def check_positions(scope: LocalScope, node: ast.expr, value: ir.Expr) -> None:
    """Raise `no-order` if the value is a cluster, whose processes have no positions."""
    if isinstance(value, ir.Processes):
        text = ast.unparse(node)
        reason = "the processes of a cluster are interchangeable; you can iterate over them or index by identity"
        advice = f"filter with a condition, or write tuple({text}) if positions matter"
        raise scope.error("no-order", node, values=f"the processes of {text}", reason=reason, advice=advice)


def _explain_unordered_refs(scope: LocalScope, type_: ir.RefT) -> dict[str, str]:
    sizes = [
        scope.compiler.symbols.protocol._clusters[name] for name in scope.compiler.symbols.clusters_of((type_.cls,))
    ]
    size = max(sizes, default=1)
    permutations = 1
    for n in range(2, size + 1):
        permutations *= n
    kind = type_.cls.__name__.lower()
    return {
        "values": f"{kind} identities",
        "reason": f"identities are interchangeable: symmetry reduction visits one of the {permutations} "
        f"permutations of {size} {type_.cls.__name__} processes",
        "advice": "compare with ==, keep the identities in a set, or compare rank(...), which disables symmetry",
    }
