"""Operations on a `dict`, expressed on the map that represents it. See `ir.DictT`."""

from __future__ import annotations

from ... import ir
from .. import build
from ..aliasing.origins import Operation
from ..scope import LocalScope
from .convert import convert, dict_entry, present_items
from .evaluation import may_fail, with_callees


def map_type(value: ir.Expr) -> ir.MapT:
    """Return the type of an expression that is known to be a map or dict."""
    assert isinstance(value.type, ir.MapT)
    return value.type


def _stored(value: ir.Expr, key: ir.Expr) -> ir.Expr:
    return ir.MapItem(build.fresh(key.place), map_type(value).value, value, key)


def _unbox(type_: ir.DictT, stored: ir.Expr) -> ir.Expr:
    unwrapped = ir.Unwrap(build.fresh(stored.place), type_.stored, stored)
    return ir.TupleItem(unwrapped.place, type_.item, unwrapped, 0) if type_.boxed else unwrapped


def _has(value: ir.Expr, key: ir.Expr) -> ir.Expr:
    place, type_ = build.fresh(key.place), map_type(value)
    if isinstance(key.type, ir.OptionalT) and not ir.fits(key.type, type_.key):
        # This is false, but evaluates the map, which may fail even if the key is None.
        never = ir.Order(place, ir.Bool(), ir.OrderOp.LESS, build.length(value), build.integer(place, 0))
        is_present = _has(value, ir.Unwrap(place, key.type.item, key))
        return ir.Conditional(place, ir.Bool(), build.is_present(key), is_present, never)
    is_key = ir.Contains(place, ir.Bool(), key, value)
    if not isinstance(type_, ir.DictT):
        return is_key
    return ir.Logic(place, ir.Bool(), ir.LogicOp.AND, (is_key, build.is_present(_stored(value, key))))


def lookup(scope: LocalScope, place: ir.Place, value: ir.Expr, key: ir.Expr) -> ir.Expr:
    """Return `value[key]`."""
    type_ = map_type(value)
    if not isinstance(type_, ir.DictT):
        return ir.MapItem(place, type_.value, value, key)
    return scope.explain(_unbox(type_, _stored(value, key)).replaced(place=place), Operation("lookup", (value, key)))


def contains(scope: LocalScope, value: ir.Expr, key: ir.Expr) -> ir.Expr:
    """Return `key in value`. The key may be None even if the keys of the map cannot."""
    return scope.explain(_has(value, key), Operation("has", (value, key)))


def get(scope: LocalScope, place: ir.Place, value: ir.Expr, key: ir.Expr, default: ir.Expr, type_: ir.Type) -> ir.Expr:
    """Return `value.get(key, default)` as a value of a type that admits both."""
    stored = lookup(scope, build.fresh(place), value, convert(key, map_type(value).key) or key)
    result: ir.Expr = ir.Conditional(
        place, type_, _has(value, key), convert(stored, type_) or stored, convert(default, type_) or default
    )
    if may_fail(with_callees(scope.compiler.functions, default)) or scope.has_effects(default):
        result = ir.TupleItem(place, type_, build.make_tuple(place, result, default), 0)  # Python always evaluates it
    return scope.explain(result, Operation("lookup", (value, key, default)))


def view(scope: LocalScope, place: ir.Place, value: ir.Expr, name: str) -> ir.Expr:
    """Return the "keys", "values" or "items" of a dict, or the keys that its "iteration" yields."""
    clause, key, item = present_items(build.fresh(place), value)
    keys: ir.Expr = ir.SetOf(place, ir.SetT(key.type), key, (clause,))
    if name in ("values", "items"):
        body = item if name == "values" else build.make_tuple(place, key, item)
        keys = ir.SeqOf(place, ir.BagT(body.type), body, (clause,))
    return scope.explain(keys, Operation(name, (value,)))


def size(scope: LocalScope, place: ir.Place, value: ir.Expr) -> ir.Expr:
    """Return `len(value)`."""
    clause, _, _ = present_items(build.fresh(place), value)
    return scope.explain(ir.Sum(place, ir.Int(), build.integer(place, 1), (clause,)), Operation("size", (value,)))


def with_entry(place: ir.Place, value: ir.Expr, key: ir.Expr, item: ir.Expr | None) -> ir.Expr:
    """Return a map with one value replaced, or a dict without the key if there is no `item`."""
    type_, place = map_type(value), build.fresh(place)
    stored = ir.Literal(place, type_.value, None) if item is None else dict_entry(type_, item)
    return ir.MapUpdate(place, type_, value, ir.MakeMap(place, ir.MapT(type_.key, type_.value), (key,), (stored,)))
