"""Translate `every(item)` inside a value, as a comprehension over the keys of the expected type.

CPython must take the same keys, so each one is noted for `language.filling`.

A type is expected in a field or a part of one, in a field of a record or message or its default, in an annotated
variable, parameter or result, and in a comparison with a map. It is also expected in an item of one of these, as in
`(term, every(0))` and `every(every(0))`.
"""

from __future__ import annotations

import ast

from ....models.language.values import has_every
from ... import ir
from .. import build
from ..aliasing.objects import PLAIN
from ..aliasing.origins import Operation
from ..declarations.constants import DefaultTranslator
from ..declarations.static import lower_global
from ..declarations.types import is_finite
from ..errors import unknown_keys
from ..scope import LocalScope, NotedFilling
from .arguments import check_arguments
from .convert import dict_entry, empty_dict
from .evaluation import may_fail, with_callees


def lower_every(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    """Translate a call of `every`."""
    check_arguments(scope, node, 1, 1)
    wanted = hint.item if isinstance(hint, ir.OptionalT) else hint
    if not isinstance(wanted, ir.MapT):
        problem = "no map is expected here" if wanted is None else f"{ir.describe(wanted)} is expected here"
        raise unknown_keys(scope.place(node), problem)
    if not is_finite(wanted.key):
        raise unknown_keys(scope.place(node), f"the keys of {ir.describe(wanted)} have no bounds")
    item = scope.of(node.args[0], ir.map_item(wanted), "every")
    if _has_process(item.type):
        raise scope.error("compared-processes", node)
    copied = scope.explain(ir.Widen(build.fresh(item.place), item.type, item), Operation("deep copy", (item,)))
    place = scope.place(node)
    filled = _fill(scope, place, wanted, dict_entry(wanted, copied))
    keys_only = ir.DictT.of(wanted.key, ir.Bool()) if isinstance(wanted, ir.DictT) else ir.MapT(wanted.key, ir.Bool())
    _note(scope, place, keys_only, filled)
    if may_fail(with_callees(scope.compiler.functions, item)):  # Python evaluates it even if there are no keys
        return ir.TupleItem(build.fresh(place), wanted, build.make_tuple(place, item, filled), 1)
    return filled


def lower_named_constant(scope: LocalScope, node: ast.expr, value: object, hint: ir.Type | None) -> ir.Expr:
    """Translate a constant of a module or class, which may have an `every(...)` in it."""
    if not has_every(value):
        return lower_global(scope, node, value, hint)
    wanted = scope.compiler.annotations.find(type(value)) or hint
    if isinstance(wanted, ir.OptionalT):
        wanted = wanted.item
    if wanted is None or not is_finite(wanted):
        raise unknown_keys(scope.place(node), f"{ast.unparse(node)} has no expected type with bounds")
    filled = _translate_constant(scope, node, value, wanted)
    _note(scope, scope.place(node), wanted, filled)
    return filled


def lower_uniform_default(scope: LocalScope, node: ast.Call, record: ir.RecordT, name: str, value: object) -> ir.Expr:
    """Translate the default of a field, for which `has_every` holds, in a call that constructs a record."""
    filled = _translate_constant(scope, node, value, record.item(name) or ir.Never())
    _note(scope, scope.place(node), record, filled)
    return filled


def _translate_constant(scope: LocalScope, node: ast.expr, value: object, wanted: ir.Type) -> ir.Expr:
    def expand(part: ir.Node) -> ir.Node:
        part = ir.map_children(part, expand)
        if isinstance(part, ir.Every) and isinstance(part.type, ir.MapT):
            return _fill(scope, scope.place(node), part.type, part.value)
        return part

    compiler = scope.compiler
    translator = DefaultTranslator(scope.place(node), ast.unparse(node), compiler.symbols, compiler.annotations)
    expanded = expand(translator.lower(value, wanted, PLAIN))
    assert isinstance(expanded, ir.Expr)
    return expanded


def _fill(scope: LocalScope, place: ir.Place, type_: ir.MapT, stored: ir.Expr) -> ir.Expr:
    """Return the map or dict that stores a value for each key of its type."""
    clause, (key,) = build.each_item(place, ir.Domain(build.fresh(place), ir.SeqT(type_.key)), "every$")
    entries = ir.MapOf(place, ir.MapT(type_.key, type_.value), key, stored, (clause,))
    if isinstance(type_, ir.DictT):
        return scope.mark(ir.MapUpdate(place, type_, empty_dict(place, type_), entries), "dict")
    return scope.mark(entries, "Map")


def _note(scope: LocalScope, place: ir.Place, type_: ir.Type, filled: ir.Expr) -> None:
    entries = next(part for part in ir.walk(filled) if isinstance(part, ir.MapOf) and part.place == place)
    scope.compiler.notes.fillings.append(NotedFilling(place, type_, entries.generators[0].iterable.type))


def _has_process(type_: ir.Type) -> bool:
    return isinstance(type_, ir.ProcessT | ir.ProtocolT) or any(map(_has_process, ir.parts(type_)))
