"""Translate the methods of sets, sequences and maps that do not change them."""

from __future__ import annotations

import ast
from collections.abc import Callable, Mapping
from functools import partial
from types import MappingProxyType

from ... import ir
from .. import build
from ..aliasing.origins import Operation
from ..declarations.static import bound_to_dict, unsupported_error
from ..declarations.types import dict_type
from ..errors import suggest_name
from ..rewriting.generators import rename_variables
from ..scope import LocalScope, WideningNeeded
from . import dicts
from .arguments import check_arguments, check_not_starred
from .compare import as_key, check_comparable, check_positions
from .comprehensions import lower_generator
from .convert import convert
from .evaluation import deferred_parts, may_fail, with_callees
from .operators import combine_sets

_MUTATORS = frozenset(
    name
    for kind in (list, set, dict)
    for name in dir(kind)
    if not any(hasattr(kind, name) for kind in (tuple, frozenset, Mapping))
) - {"copy", "fromkeys"}
_SET_OPERATIONS: MappingProxyType[str, ir.SetOp] = MappingProxyType(
    {
        "union": ir.SetOp.UNION,
        "intersection": ir.SetOp.INTERSECTION,
        "difference": ir.SetOp.DIFFERENCE,
        "symmetric_difference": ir.SetOp.SYMMETRIC,
    }
)


def lower_collection_method(scope: LocalScope, node: ast.Call, owner: ir.Expr, name: str) -> ir.Expr:
    """Translate a method call on a collection.

    Raises:
        ModelError: `in-place` or `unknown-attribute`.
    """
    known: Mapping[str, Method] = _METHODS.get(type(owner.type), {})
    if name in known:
        if name in ("keys", "values", "items", "copy") and (node.args or node.keywords):
            details = {"wanted": "no arguments", "actual": str(len(node.args) + len(node.keywords))}
            raise scope.error("wrong-arguments", node, function=ast.unparse(node.func), **details)
        value = known[name](scope, node, owner)
        if name != "copy" and isinstance(value, ir.SetOperation | ir.Order):
            return scope.mark(value, "set method")
        return value
    if name in _MUTATORS and isinstance(owner.type, ir.TupleT):
        raise scope.error("in-place", node, type="tuple", advice="declare or create it as a list")
    if isinstance(owner.type, ir.SetT | ir.SeqT | ir.MapT):
        kind: type = dict
        if isinstance(owner.type, ir.SetT):
            kind = set
        elif isinstance(owner.type, ir.SeqT):
            kind = list
        if name == "popitem" and isinstance(owner.type, ir.MapT):
            advice = "choose a key with min, max or only, and pop it"
            raise scope.error(
                "order-dependent", node, iterable=ast.unparse(node.func).removesuffix(".popitem"), advice=advice
            )
        if name in _MUTATORS and hasattr(kind, name):
            raise unsupported_error(scope, node, "a change of a collection inside an expression")
        near = suggest_name(name, [*known, *sorted(_MUTATORS.intersection(dir(kind)))])
        raise scope.error("unknown-attribute", node.func, owner=ir.describe(owner.type), name=name, near=near)
    advice = "use in, len, |, &, - and + instead, or write a helper method"
    raise scope.error("unknown-call", node, name=ast.unparse(node.func), advice=advice)


def _argument(scope: LocalScope, node: ast.Call) -> ast.expr:
    check_not_starred(scope, node)
    if len(node.args) != 1 or node.keywords:
        details = {"wanted": "one argument", "actual": str(len(node.args) + len(node.keywords))}
        raise scope.error("wrong-arguments", node, function=ast.unparse(node.func), **details)
    return node.args[0]


def other_set(scope: LocalScope, node: ast.expr, owner: ir.Expr) -> ir.Expr:
    """Translate the argument of a set method, which may be any iterable."""
    if not isinstance(node, ast.GeneratorExp) and isinstance(
        (value := scope.non_optional(node, owner.type)).type, ir.SetT
    ):
        return value
    return scope.expr(build.call("frozenset", node, node), owner.type)


def note_early_stop(scope: LocalScope, given: ast.expr, other: ir.Expr) -> None:
    """Have the reference engine compute all of `other`, the argument of `intersection` or `issubset`, as the others do.

    CPython leaves a generator once it has seen every member of the receiver, which could hide a later failure.
    """
    if isinstance(given, ast.GeneratorExp) and may_fail(with_callees(scope.compiler.functions, other)):
        scope.compiler.notes.unfinished_generators.append(other.replaced(place=scope.place(given)))


def _other_set(scope: LocalScope, node: ast.Call, owner: ir.Expr, given: ast.expr) -> tuple[ir.Expr, ir.Type]:
    """Return an argument of a set method, and a type that holds both sets. Members that are None stay."""
    other = other_set(scope, given, owner)
    joined = ir.unite(owner.type, other.type)
    if isinstance(joined, ir.SetT):
        return other, joined
    return scope.as_type(other, owner.type, ast.unparse(node.func)), owner.type


def _set_operation(scope: LocalScope, node: ast.Call, owner: ir.Expr) -> ir.Expr:
    assert isinstance(node.func, ast.Attribute)
    op = _SET_OPERATIONS[node.func.attr]
    is_variadic = op is not ir.SetOp.SYMMETRIC and node.args and not node.keywords
    arguments = node.args if is_variadic else [_argument(scope, node)]
    for given in arguments:
        own = op
        if isinstance(given, ast.Starred) and is_variadic:
            lacking = node.func.value if op is ir.SetOp.INTERSECTION else None
            given, own = _members_of_all(given, lacking), ir.SetOp.DIFFERENCE if lacking else op
        other, _ = _other_set(scope, node, owner, given)
        if op is ir.SetOp.INTERSECTION:
            note_early_stop(scope, given, other)
        owner = scope.mark(combine_sets(scope, node, owner, own, other), "set method")
    return owner


def _members_of_all(sets: ast.Starred, lacking: ast.expr | None) -> ast.expr:
    """Return the union of several collections or, with `lacking`, the members of that set which one of them lacks."""
    collection, member = (build.name(build.temporary(sets, purpose), sets) for purpose in ("collection", "member"))
    members = (
        collection if lacking is None else ast.Call(ast.Attribute(lacking, "difference", ast.Load()), [collection], [])
    )
    clauses = [ast.comprehension(collection, sets.value, [], 0), ast.comprehension(member, members, [], 0)]
    return build.at(ast.SetComp(member, clauses), sets)


def _as_quantifier(scope: LocalScope, node: ast.Call, owner: ir.Expr, test: ast.cmpop) -> ir.Expr | None:
    """Translate a method that stops at the deciding item to `all`, if a later item could fail."""
    given, functions = _argument(scope, node), scope.compiler.functions
    if not (isinstance(given, ast.GeneratorExp) and isinstance(node.func, ast.Attribute)):
        return None
    items = lower_generator(scope, given)
    is_nested = isinstance(given.generators[0].iter, ast.GeneratorExp)  # its items are computed one by one too
    if not may_fail(with_callees(functions, *([items] if is_nested else deferred_parts(items)))):
        return None
    if scope.has_effects(owner):
        raise unsupported_error(scope, node, "a generator before an operand with a side effect")
    tests = rename_variables(given)
    tests.elt = build.compare(tests.elt, test, node.func.value, given)
    # Python evaluates the set once, even if there are no items.
    parts = build.make_tuple(scope.place(node), owner, scope.expr(build.call("all", node, tests)))
    return ir.TupleItem(scope.place(node), ir.Bool(), parts, 1)


def _inclusion(op: ir.OrderOp, scope: LocalScope, node: ast.Call, owner: ir.Expr) -> ir.Expr:
    if op is ir.OrderOp.GREATER_EQUAL and (lazy := _as_quantifier(scope, node, owner, ast.In())):
        return lazy
    given = _argument(scope, node)
    other, joined = _other_set(scope, node, owner, given)
    if op is ir.OrderOp.LESS_EQUAL:
        note_early_stop(scope, given, other)
    return ir.Order(scope.place(node), ir.Bool(), op, *(convert(side, joined) or side for side in (owner, other)))


def _disjoint(scope: LocalScope, node: ast.Call, owner: ir.Expr) -> ir.Expr:
    if lazy := _as_quantifier(scope, node, owner, ast.NotIn()):
        return lazy
    place = scope.place(node)
    other, _ = _other_set(scope, node, owner, _argument(scope, node))
    common = combine_sets(scope, node, owner, ir.SetOp.INTERSECTION, other)
    return ir.Equal(place, ir.Bool(), ir.Length(place, ir.Int(), common), ir.Literal(place, ir.Int(), 0))


def _values(scope: LocalScope, node: ast.Call, owner: ir.Expr) -> ir.Expr:
    _, value = ir.parts(owner.type)
    return ir.MapValues(scope.place(node), ir.BagT(value), owner)


def _items(scope: LocalScope, node: ast.Call, owner: ir.Expr) -> ir.Expr:
    return ir.MapPairs(scope.place(node), ir.BagT(ir.TupleT(ir.parts(owner.type))), owner)


def _keys(scope: LocalScope, node: ast.Call, owner: ir.Expr) -> ir.Expr:
    key, _ = ir.parts(owner.type)
    return scope.mark(ir.ToSet(scope.place(node), ir.SetT(key), owner), "keys")


def _count(scope: LocalScope, node: ast.Call, owner: ir.Expr) -> ir.Expr:
    if isinstance(node.func, ast.Attribute):
        check_positions(scope, node.func.value, owner)
    item = ir.item_of(owner.type) or ir.Never()
    sought, name = scope.expr(_argument(scope, node), item), ast.unparse(node.func)
    item = ir.unite(sought.type, item) or item
    check_comparable(scope, node, item)
    value = scope.as_type(owner, ir.SeqT(item), name)
    return ir.Count(scope.place(node), ir.Int(), value, scope.as_type(sought, item, name))


def find_index(scope: LocalScope, node: ast.Call, owner: ir.Expr) -> ir.Expr:
    """Translate `owner.index(x, start, stop)`, which fails if there is no such item."""
    check_arguments(scope, node, 1, 3)
    count, place = _count(scope, build.at(ast.Call(node.func, node.args[:1], []), node), owner), scope.place(node)
    assert isinstance(count, ir.Count)
    pairs = ir.SeqT(ir.TupleT((ir.Int(), *ir.parts(count.value.type))))
    numbered = ir.Enumerate(build.fresh(place), pairs, count.value, build.integer(place, 0))
    clause, (index, item) = build.each_item(place, numbered, "position$", "candidate$")
    bounds = [scope.of(argument, ir.Int(), "an index") for argument in node.args[1:]]
    within = (
        ir.Order(build.fresh(place), ir.Bool(), op, index, _from_start(bound, count.value))
        for op, bound in zip((ir.OrderOp.GREATER_EQUAL, ir.OrderOp.LESS), bounds, strict=False)
    )
    clause = clause.replaced(conditions=(ir.Equal(build.fresh(place), ir.Bool(), item, count.item), *within))
    first = ir.ExtremeOf(place, ir.Int(), ir.Extreme.LEAST, index, (clause,), None)
    return scope.explain(first, Operation("index", (count.value, count.item, *bounds)))


def _from_start(index: ir.Expr, sequence: ir.Expr) -> ir.Expr:
    """Return the position that an index stands for, which counts from the end if it is negative."""
    place = build.fresh(index.place)
    is_negative = ir.Order(place, ir.Bool(), ir.OrderOp.LESS, index, build.integer(place, 0))
    from_end = ir.Arithmetic(place, ir.Int(), ir.ArithmeticOp.ADD, index, build.length(sequence))
    return ir.Conditional(place, ir.Int(), is_negative, from_end, index)


def _copy(scope: LocalScope, node: ast.Call, owner: ir.Expr) -> ir.Expr:
    return copy_of(scope, node, owner, "copy")


def copy_of(scope: LocalScope, node: ast.expr, value: ir.Expr, operation: str) -> ir.Expr:
    """Return a value as a node of its own, which stands for a copy."""
    return scope.explain(ir.Widen(scope.place(node), value.type, value), Operation(operation, (value,)))


def lower_lookup_key(scope: LocalScope, node: ast.expr, owner: ir.Expr) -> ir.Expr:
    """Translate a key that a map need not have."""
    return as_key(scope, scope.expr(node, dicts.map_type(owner).key), owner)


def _get(scope: LocalScope, node: ast.Call, owner: ir.Expr) -> ir.Expr:
    if not 1 <= len(node.args) <= 2 or node.keywords:
        details = {"wanted": "a key and an optional default", "actual": str(len(node.args) + len(node.keywords))}
        raise scope.error("wrong-arguments", node, function=ast.unparse(node.func), **details)
    type_ = dicts.map_type(owner)
    if not isinstance(type_, ir.DictT):
        partial_type = dict_type(ir.unite(type_.key, scope.expr(node.args[0]).type) or type_.key, type_.value)
        if isinstance(owner, ir.Local) and bound_to_dict(scope, owner.name):
            raise WideningNeeded(owner.name, partial_type)
        if isinstance(owner, ir.MakeMap | ir.MapOf):
            owner, type_ = scope.as_type(owner, partial_type, "get"), partial_type
    key, item = lower_lookup_key(scope, node.args[0], owner), ir.map_item(type_)
    default = scope.expr(node.args[1] if node.args[1:] else build.at(ast.Constant(None), node), item)
    joined = item if ir.admits(item, default.type) else ir.unite(item, default.type)
    if joined is None:
        raise scope.error("no-common-type", node, left=ir.describe(item), right=ir.describe(default.type))
    return dicts.get(scope, scope.place(node), owner, key, default, ir.Int() if isinstance(joined, ir.Int) else joined)


def _dict_view(name: str, scope: LocalScope, node: ast.Call, owner: ir.Expr) -> ir.Expr:
    return dicts.view(scope, scope.place(node), owner, name)


Method = Callable[[LocalScope, ast.Call, ir.Expr], ir.Expr]

_METHODS: MappingProxyType[type[ir.Type], MappingProxyType[str, Method]] = MappingProxyType(
    {
        ir.SetT: MappingProxyType(
            {
                **dict.fromkeys(_SET_OPERATIONS, _set_operation),
                "issubset": partial(_inclusion, ir.OrderOp.LESS_EQUAL),
                "issuperset": partial(_inclusion, ir.OrderOp.GREATER_EQUAL),
                "isdisjoint": _disjoint,
                "copy": _copy,
            }
        ),
        ir.MapT: MappingProxyType({"values": _values, "items": _items, "keys": _keys, "get": _get, "copy": _copy}),
        ir.DictT: MappingProxyType(
            {**{name: partial(_dict_view, name) for name in ("values", "items", "keys")}, "get": _get, "copy": _copy}
        ),
        ir.SeqT: MappingProxyType({"count": _count, "index": find_index, "copy": _copy}),
        ir.TupleT: MappingProxyType({"count": _count, "index": find_index}),
    }
)
