"""Translate `sorted` and `list.sort`."""

from __future__ import annotations

import ast
from contextlib import suppress

from ....models.language import ModelError
from ... import ir
from .. import build
from ..aliasing.origins import Operation
from ..iteration_order.analysis import source_text
from ..iteration_order.ties import may_tie
from ..scope import LocalScope
from .arguments import split_key
from .compare import check_order
from .ordered import sort_by_key, sort_items


def lower_sorted(scope: LocalScope, node: ast.Call, items: ir.Expr, keywords: dict[str, ast.expr]) -> ir.Expr:
    """Translate `sorted(items, **keywords)`."""
    item, place = ir.item_of(items.type) or ir.Never(), scope.place(node)
    backwards = keywords.get("reverse", ast.Constant(False))
    if not (isinstance(backwards, ast.Constant) and isinstance(backwards.value, bool)):
        details = {"wanted": "reverse=True or reverse=False", "actual": f"reverse={ast.unparse(backwards)}"}
        raise scope.error("wrong-arguments", node, function="sorted", **details)
    if "key" not in keywords:
        check_order(scope, node, item)
        return scope.explain(sort_items(place, items, backwards.value), Operation("sorted", (items,)))
    (name, body), inner = split_key(scope, keywords["key"]), scope.inner()
    inner.forget(name)
    inner.locals[name] = item
    key = inner.expr(body)
    check_order(scope, node, key.type)
    items = _in_some_order(scope, node, items, ir.Pattern(place, item, name), key)
    keys = ir.SeqOf(scope.place(node), ir.SeqT(key.type), key, (build.each_item(place, items, name)[0],))
    return scope.explain(
        sort_by_key(place, items, name, key, backwards.value), Operation("sorted by key", (items, keys))
    )


def _in_some_order(scope: LocalScope, node: ast.Call, items: ir.Expr, variable: ir.Pattern, key: ir.Expr) -> ir.Expr:
    """Return the items to sort as a sequence. Any order will do for a set whose members have distinct keys."""
    place, type_, symbols = scope.place(node), ir.SeqT(variable.type), scope.compiler.symbols
    if isinstance(items.type, ir.SeqT):
        return items
    if not may_tie(
        key, variable, lambda ranked: set(symbols.clusters_of((ranked.cls,)) if isinstance(ranked, ir.RefT) else ())
    ):
        if isinstance(variable.type, ir.RefT) and isinstance(items.type, ir.SetT):
            has_others = len(symbols.clusters_of((variable.type.cls,))) < len(symbols.clusters)
            return _in_domain_order(place, items, type_, has_others)
        with suppress(ModelError):
            check_order(scope, node, variable.type)
            return scope.explain(sort_items(place, items, False), Operation("sorted", (items,)))
    if isinstance(items.type, ir.SetT):
        advice = "sort by a key without ties, such as (KEY, x), because items with equal keys keep their order"
        raise scope.error("order-dependent", node, iterable=source_text(items), advice=advice)
    return ir.ToSeq(place, type_, items)


def _in_domain_order(place: ir.Place, items: ir.Expr, type_: ir.SeqT, has_others: bool) -> ir.Expr:
    """List a set of identities. With `has_others`, fail for a member of a class that the set's type does not name."""
    clause, (member,) = build.each_item(place, ir.Domain(build.fresh(place), type_), "member$")
    test: ir.Expr = ir.Contains(build.fresh(place), ir.Bool(), member, items)
    if has_others:
        listed = ir.Sum(build.fresh(place), ir.Int(), build.integer(place, 1), (clause.replaced(conditions=(test,)),))
        is_complete = ir.Equal(build.fresh(place), ir.Bool(), listed, build.length(items))
        test = ir.Conditional(build.fresh(place), ir.Bool(), is_complete, test, build.failure(place, ir.Bool()))
    return ir.SeqOf(place, type_, member, (clause.replaced(conditions=(test,)),))
