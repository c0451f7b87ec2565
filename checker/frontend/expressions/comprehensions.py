"""Translate collection displays, comprehensions and generator expressions."""

from __future__ import annotations

import ast
import copy
from collections.abc import Sequence
from functools import reduce

from ....models.language import Process
from ....models.language.records import is_named_tuple
from ... import ir
from .. import build
from ..aliasing.origins import Operation
from ..declarations.static import mentions_every, unsupported_error
from ..scope import LocalScope
from ..statements.variables import UNBOUND, Ambiguous
from . import dicts
from .convert import apply_hint, convert
from .operators import infer_narrowing, lower_condition
from .ordered import as_tuple
from .selections import free_clauses

Display = ast.Set | ast.Tuple | ast.List
Body = ast.GeneratorExp | ast.SetComp | ast.ListComp


def lower_iterable(scope: LocalScope, node: ast.expr) -> tuple[ir.Expr, ir.Type]:
    """Translate an iterable and return it with its item type.

    Raises:
        ModelError: `not-a-collection`.
    """
    value = (
        lower_generator(scope, node) if isinstance(node, ast.GeneratorExp | ast.ListComp) else scope.non_optional(node)
    )
    value = (
        dicts.view(scope, scope.place(node), value, "iteration")
        if isinstance(value.type, ir.DictT)
        else as_tuple(value)
    )
    item = ir.item_of(value.type)
    if item is None and isinstance(value.type, ir.TupleT) and not any(map(ir.variants, value.type.items)):
        item = ir.unite(*value.type.items)
    if item is None:
        raise scope.error("not-a-collection", node, actual=ir.describe(value.type))
    if isinstance(value.type, ir.TupleT):
        value = convert(value, ir.SeqT(item)) or value
    return value, item


def lower_loop_source(scope: LocalScope, node: ast.expr) -> tuple[ir.Expr, ir.Type]:
    """Translate the iterable of a loop. `list(members)` stays a set, whose members are known to differ."""
    value, item = lower_iterable(scope, node)
    meaning = scope.compiler.origins.meaning(value)
    if isinstance(meaning, Operation) and meaning.name == "listed":
        return scope.explain(ir.Widen(value.place, meaning.operands[0].type, meaning.operands[0]), meaning), item
    return value, item


def list_members(scope: LocalScope, value: ir.Expr) -> ir.Expr:
    """Rewrite the conversion of a set to a sequence as a comprehension, which every engine can store."""
    if not (isinstance(value, ir.ToSeq) and isinstance(value.value.type, ir.SetT)):
        return value
    clause, (member,) = build.each_item(value.place, value.value, "member$")
    return scope.explain(ir.SeqOf(value.place, value.type, member, (clause,)), Operation("listed", (value.value,)))


def lower_generator(scope: LocalScope, node: ast.GeneratorExp | ast.ListComp) -> ir.Expr:
    """Translate a generator expression or list comprehension to a sequence."""
    inner, generators = lower_clauses(scope, node.generators)
    body = inner.expr(node.elt)
    lowered = ir.SeqOf(scope.place(node), ir.SeqT(body.type), body, generators)
    return scope.mark(lowered, "a generator" if isinstance(node, ast.GeneratorExp) else "list")


def lower_clauses(
    scope: LocalScope, clauses: Sequence[ast.comprehension]
) -> tuple[LocalScope, tuple[ir.Generator, ...]]:
    """Translate the clauses of a comprehension. Return the scope of its body, and the generators."""
    inner = scope.inner()
    generators, clauses = [], [part for clause in clauses for part in _split_at_assignments(scope, clause)]
    for number, clause in enumerate(clauses):
        if clause.is_async:
            raise unsupported_error(scope, clause.iter, "await")
        source, item = lower_loop_source(inner, clause.iter)
        # The targets of later clauses already hide outer variables here.
        later = (node for later_clause in clauses[number + 1 :] for node in ast.walk(later_clause.target))
        inner.locals |= {node.id: Ambiguous((UNBOUND,)) for node in later if isinstance(node, ast.Name)}
        target = bind_pattern(inner, clause.target, item)
        tests = []
        for test in clause.ifs:
            tests.append(lower_condition(inner, test))
            inner = inner.narrow(infer_narrowing(inner, test, True), tests[-1])
        generators.append(ir.Generator(scope.place(clause.target), target, source, tuple(tests)))
    return inner, tuple(generators)


def _split_at_assignments(scope: LocalScope, clause: ast.comprehension) -> list[ast.comprehension]:
    """Rewrite `if (y := f(x)) > 0` as `for y in (f(x),) if y > 0`. The variable is then unknown afterwards."""
    pieces = [ast.comprehension(clause.target, clause.iter, [], clause.is_async)]
    tests = list(clause.ifs)
    while tests:
        test = first = tests.pop(0)
        if (
            isinstance(test, ast.BoolOp)
            and isinstance(test.op, ast.And)
            and any(isinstance(n, ast.NamedExpr) for n in ast.walk(test))
        ):
            tests[:0] = test.values
            continue
        while isinstance(first, ast.Compare | ast.BinOp | ast.UnaryOp | ast.Attribute):
            first = next(child for child in ast.iter_child_nodes(first) if isinstance(child, ast.expr))
        if isinstance(first, ast.NamedExpr) and _is_bound_once(scope, first.target.id):
            pieces.append(ast.comprehension(first.target, build.at(ast.Tuple([first.value], ast.Load()), first), [], 0))
            test = copy.deepcopy(test, {id(first): build.name(first.target.id, first)})
        pieces[-1].ifs.append(test)
    return pieces


def _is_bound_once(scope: LocalScope, name: str) -> bool:
    nodes = ast.walk(scope.unit.definition)
    count = sum(isinstance(node, ast.Name) and node.id == name and isinstance(node.ctx, ast.Store) for node in nodes)
    return count <= 1 and name not in scope.locals


def bind_pattern(scope: LocalScope, target: ast.expr, type_: ir.Type) -> ir.Pattern:
    """Translate a loop target and add its variables to the scope."""
    place = scope.place(target)
    match target:
        case ast.Name(id=name) if name != scope.self_name:
            scope.forget(name)
            scope.locals[name] = type_
            return ir.Pattern(place, scope.locals[name], name)
        case ast.Tuple(elts=targets) | ast.List(elts=targets):
            items = product_items(type_, len(targets))
            if items is None:
                wanted = f"a tuple of {len(targets)}"
                raise scope.error("type-mismatch", target, name="this", wanted=wanted, actual=ir.describe(type_))
            return ir.Pattern(
                place, type_, "", tuple(bind_pattern(scope, t, i) for t, i in zip(targets, items, strict=True))
            )
    raise scope.error("not-assignable", target, target=ast.unparse(target))


def product_items(type_: ir.Type, count: int) -> tuple[ir.Type, ...] | None:
    """Return the item types if the type unpacks into `count` values, otherwise None."""
    match type_:
        case ir.TupleT(items=items) if len(items) == count:
            return items
        case ir.RecordT(cls=cls, items=items) if len(items) == count and is_named_tuple(cls):
            return items
        case ir.SentT(message=message) if count == 3:
            return ir.RefT(Process), ir.RefT(Process), message
    return None


def set_comprehension(
    scope: LocalScope, node: ast.SetComp | ast.GeneratorExp | ast.ListComp, hint: ir.Type | None
) -> ir.Expr:
    """Translate `{body for ...}`."""
    inner, generators = lower_clauses(scope, node.generators)
    body = _as_item(inner, inner.expr(node.elt, _item_hint(hint, ir.SetT)), hint, ir.SetT)
    return ir.SetOf(scope.place(node), ir.SetT(body.type), body, free_clauses(scope, body, generators)[0])


def seq_comprehension(scope: LocalScope, node: Body, hint: ir.Type | None) -> ir.Expr:
    """Translate `tuple(body for ...)`."""
    inner, generators = lower_clauses(scope, node.generators)
    body = _as_item(inner, inner.expr(node.elt, _item_hint(hint, ir.SeqT)), hint, ir.SeqT)
    return ir.SeqOf(scope.place(node), ir.SeqT(body.type), body, generators)


def map_comprehension(scope: LocalScope, node: ast.DictComp, hint: ir.Type | None) -> ir.Expr:
    """Translate `{key: value for ...}`."""
    inner, generators = lower_clauses(scope, node.generators)
    wanted = None
    if isinstance(hint, ir.DictT) or (isinstance(hint, ir.MapT) and mentions_every(inner, node.value)):
        wanted = ir.map_item(hint)
    key, value = inner.expr(node.key), inner.expr(node.value, wanted)
    if isinstance(hint, ir.MapT):
        key, value = apply_hint(key, hint.key), apply_hint(value, ir.map_item(hint))
    return ir.MapOf(scope.place(node), ir.MapT(key.type, value.type), key, value, generators)


def _item_hint(hint: ir.Type | None, kind: type[ir.SetT] | type[ir.SeqT]) -> ir.Type | None:
    return hint.item if isinstance(hint, kind) else None


def _as_item(scope: LocalScope, body: ir.Expr, hint: ir.Type | None, kind: type[ir.SetT] | type[ir.SeqT]) -> ir.Expr:
    wanted = _item_hint(hint, kind)
    return apply_hint(body, wanted)


def lower_display(scope: LocalScope, node: ast.Set | ast.Tuple | ast.List, hint: ir.Type | None) -> ir.Expr:
    """Translate `(a, b)`, `[a, b]` or `{a, b}`, which may contain starred items."""
    if any(isinstance(item, ast.Starred) for item in node.elts):
        return _lower_starred(scope, node, hint)
    if isinstance(node, ast.Set):
        return make_set(scope, node, node.elts, hint)
    if isinstance(hint, ir.SeqT) or isinstance(node, ast.List):
        return _make_seq(scope, node, node.elts, hint)
    wanted = (
        hint.items if isinstance(hint, ir.TupleT) and len(hint.items) == len(node.elts) else [None] * len(node.elts)
    )
    values = [scope.expr(item, want) for item, want in zip(node.elts, wanted, strict=True)]
    items = tuple(map(apply_hint, values, wanted, strict=False))
    return ir.MakeTuple(scope.place(node), ir.TupleT(tuple(item.type for item in items)), items)


def _lower_items(
    scope: LocalScope, node: ast.expr, nodes: Sequence[ast.expr], hint: ir.Type | None
) -> tuple[ir.Type, list[ir.Expr]]:
    wanted = None if isinstance(hint, ir.Never) else hint
    values = [scope.expr(item, wanted) for item in nodes]
    if wanted is not None and all(ir.admits(wanted, value.type) for value in values):
        return wanted, [apply_hint(value, wanted) for value in values]
    item = ir.unite(*(value.type for value in values))
    if item is None:
        details = {"left": ir.describe(values[0].type), "right": ir.describe(values[-1].type)}
        raise scope.error("no-common-type", node, **details)
    return item, [convert(value, item) or value for value in values]


def make_set(scope: LocalScope, node: ast.expr, nodes: Sequence[ast.expr], hint: ir.Type | None) -> ir.Expr:
    """Build a set from item expressions."""
    item, values = _lower_items(scope, node, nodes, _item_hint(hint, ir.SetT))
    return ir.MakeSet(scope.place(node), ir.SetT(item), tuple(values))


def _make_seq(scope: LocalScope, node: ast.expr, nodes: Sequence[ast.expr], hint: ir.Type | None) -> ir.Expr:
    item, values = _lower_items(scope, node, nodes, _item_hint(hint, ir.SeqT))
    return ir.MakeSeq(scope.place(node), ir.SeqT(item), tuple(values))


def make_map(scope: LocalScope, node: ast.Dict, hint: ir.Type | None) -> ir.Expr:
    """Translate `{key: value}`."""
    nodes = [key for key in node.keys if key is not None]
    if len(nodes) < len(node.keys):
        parts = [
            build.call("dict", value, value) if key is None else build.at(ast.Dict([key], [value]), key)
            for key, value in zip(node.keys, node.values, strict=True)
        ]
        return scope.expr(reduce(lambda left, right: build.at(ast.BinOp(left, ast.BitOr(), right), node), parts), hint)
    wanted = (hint.key, ir.map_item(hint)) if isinstance(hint, ir.MapT) else (None, None)
    key, keys = _lower_items(scope, node, nodes, wanted[0])
    value, values = _lower_items(scope, node, node.values, wanted[1])
    return ir.MakeMap(scope.place(node), ir.MapT(key, value), tuple(keys), tuple(values))


def _lower_starred(scope: LocalScope, node: Display, hint: ir.Type | None) -> ir.Expr:
    lowered: ir.Expr | None = None
    for item in node.elts:
        part = _lower_part(scope, node, item, hint)
        lowered = part if lowered is None else _concatenate(scope, node, lowered, part)
    if lowered is None:
        raise AssertionError("a starred display cannot be empty")
    return lowered


def _lower_part(scope: LocalScope, node: Display, item: ast.expr, hint: ir.Type | None) -> ir.Expr:
    if isinstance(item, ast.Starred):
        value, of = lower_iterable(scope, item.value)
        kinds = (ir.SetT(of), ir.ToSet) if isinstance(node, ast.Set) else (ir.SeqT(of), ir.ToSeq)
        if isinstance(value.type, type(kinds[0])):
            return scope.mark(value, "copy")
        converted = kinds[1](value.place, kinds[0], value)
        return list_members(scope, converted) if isinstance(node, ast.List) else converted
    if isinstance(node, ast.Set):
        return make_set(scope, item, [item], hint)
    return _make_seq(scope, item, [item], hint)


def _concatenate(scope: LocalScope, node: Display, left: ir.Expr, right: ir.Expr) -> ir.Expr:
    joined = ir.unite(left.type, right.type)
    if joined is None:
        details = {"left": ir.describe(left.type), "right": ir.describe(right.type)}
        raise scope.error("no-common-type", node, **details)
    sides = [convert(side, joined) or side for side in (left, right)]
    if isinstance(node, ast.Set):
        return ir.SetOperation(scope.place(node), joined, ir.SetOp.UNION, *sides)
    return ir.Concat(scope.place(node), joined, *sides)
