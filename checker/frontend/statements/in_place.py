"""Translate in-place changes of lists, sets, dicts and maps to assignments of the whole field or variable.

The operands have no side effects here (see `hoisting`), so they may be evaluated twice and in any order. The alias
analysis checks that the collection is mutable and has no other name.
"""

from __future__ import annotations

import ast
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from types import MappingProxyType

from ... import ir
from .. import build
from ..aliasing.origins import Change, Operation
from ..declarations.static import unsupported_error
from ..declarations.types import dict_type
from ..expressions import dicts
from ..expressions.arguments import check_arguments
from ..expressions.attributes import slice_bounds
from ..expressions.collections import find_index, note_early_stop, other_set
from ..expressions.comprehensions import list_members, lower_iterable
from ..expressions.convert import convert, dict_entries, empty_dict
from ..expressions.evaluation import deferred_parts, with_callees
from ..expressions.operators import combine, combine_sets
from ..expressions.sorting import lower_sorted
from ..scope import LocalScope
from .locations import (
    Block,
    Location,
    admit,
    commit,
    locate,
    locate_item,
    map_key,
    require_dict,
    splice,
    unbounded_type,
)

_LIST, _SET, _DICT, _MAP = ("list",), ("set",), ("dict",), ("dict", "Map")


def lower_item_assignment(scope: LocalScope, node: ast.Assign | ast.AugAssign, target: ast.Subscript) -> Block:
    """Translate `x[i] = value`, `x[i] += value` or `x[i:j] = values`."""
    outer, place = locate(scope, target.value), scope.place(target)
    text, index = ast.unparse(target.value), ast.unparse(target.slice)
    if isinstance(target.slice, ast.Slice):
        if isinstance(node, ast.AugAssign):
            raise unsupported_error(scope, node, "an augmented assignment to a slice")
        return _replace_slice(scope, node, outer, target.slice, node.value)
    item = locate_item(scope, outer, target.slice, place)
    if isinstance(node, ast.AugAssign):
        old = item.value
        if isinstance(old.type, ir.OptionalT):
            old = ir.Unwrap(old.place, old.type.item, old)
        value = scope.mark(combine(scope, node, old, node.op, node.value), "in place")
    else:
        value = scope.expr(node.value, item.value.type)
    admit(scope, item, value.type)
    value = scope.as_type(value, item.value.type, ast.unparse(target))
    is_map = isinstance(outer.value.type, ir.MapT)
    example = "" if is_map else f"{text} = {text}[:{index}] + (...,) + {text}[{index} + 1:]"
    change = Change(
        (), _MAP if is_map else _LIST, stored=(value,), key=(*item.indices, value)[len(outer.indices)], example=example
    )
    located = Location(item.root, outer.path, item.indices, item.value, item.rebuild, item.retype)
    return (*(() if is_map else (build.evaluate(item.value),)), *commit(scope, node, located, value, change))


def _replace_slice(
    scope: LocalScope, node: ast.stmt, outer: Location, bounds: ast.Slice, source: ast.expr | None
) -> Block:
    whole, place = outer.value, scope.place(node)
    if not isinstance(whole.type, ir.SeqT) or bounds.step is not None:
        advice = "only a list can be changed by slices, and a slice cannot have a step"
        raise scope.error("no-index", node, actual=ir.describe(whole.type), advice=advice)
    lo, hi = slice_bounds(scope, place, whole, bounds)
    added = [_as_items(scope, outer, source)] if source else []
    change = Change((), _LIST, tuple(filter(None, (lo, hi))), merged=tuple(added))
    start, type_ = lo or build.integer(place, 0), ir.SeqT(whole.type.item)
    if hi is None:
        head = ir.Slice(build.fresh(place), type_, whole, None, start)
        return commit(scope, node, outer, ir.Concat(head.place, type_, head, *added) if added else head, change)
    count = build.length(ir.Slice(build.fresh(place), type_, whole, lo, hi))
    return commit(scope, node, outer, splice(place, whole, start, count, added[0] if added else []), change)


def _as_items(scope: LocalScope, location: Location, node: ast.expr) -> ir.Expr:
    """Translate an iterable whose items go into a list."""
    wanted = unbounded_type(location.value)
    value, item = (scope.expr(node, wanted), None) if isinstance(node, ast.List) else lower_iterable(scope, node)
    if item is not None and not (isinstance(value.type, ir.SeqT) and not isinstance(value, ir.Processes)):
        value = list_members(scope, ir.ToSeq(scope.place(node), ir.SeqT(item), value))
    admit(scope, location, value.type)
    return scope.as_type(value, wanted, "the list")


def lower_delete(scope: LocalScope, node: ast.stmt, target: ast.expr) -> Block:
    """Translate `del x[i]` or `del x[i:j]`."""
    if not isinstance(target, ast.Subscript):
        raise unsupported_error(scope, node, "del of a variable or field")
    outer = locate(scope, target.value)
    if isinstance(target.slice, ast.Slice):
        return _replace_slice(scope, node, outer, target.slice, None)
    removal = _MethodCall(scope, node, build.at(ast.Call(target.value, [target.slice], []), target), outer, "")
    if not isinstance(outer.value.type, ir.SeqT | ir.MapT):
        raise scope.error("no-index", target, actual=ir.describe(outer.value.type), advice="")
    return (_pop_key if isinstance(outer.value.type, ir.MapT) else _pop_index)(removal)


@dataclass(frozen=True)
class _MethodCall:
    """A call of a method that changes its receiver. `result` is the variable that receives its value, if any."""

    scope: LocalScope
    statement: ast.stmt
    node: ast.Call
    location: Location
    result: str

    @property
    def whole(self) -> ir.Expr:
        return self.location.value

    @property
    def place(self) -> ir.Place:
        return self.scope.place(self.node)

    def arguments(self, least: int, most: int) -> list[ast.expr]:
        check_arguments(self.scope, self.node, least, most)
        return self.node.args

    def item(self, node: ast.expr) -> ir.Expr:
        """Translate a value that goes into the list or set."""
        (wanted,) = ir.parts(self.whole.type)
        value = self.scope.expr(node, None if wanted == ir.Never() else wanted)
        admit(
            self.scope,
            self.location,
            ir.SetT(value.type) if isinstance(self.whole.type, ir.SetT) else ir.SeqT(value.type),
        )
        return self.scope.as_type(value, wanted, ast.unparse(self.node.func))

    def lazy_arguments(self) -> tuple[ir.Expr, ...]:
        """Translate the arguments as they are, without the conversion that hides an iterator."""
        return tuple(
            lower_iterable(self.scope, argument)[0] for argument in self.node.args if not isinstance(argument, ast.Dict)
        )

    def commit(self, new: ir.Expr, change: Change, taken: ir.Expr | None = None) -> Block:
        name = self.node.func.attr if isinstance(self.node.func, ast.Attribute) else ""
        target = ast.unparse(self.node.func).removesuffix(f".{name}")
        example = _EXAMPLES.get((change.kinds[0], name), "").format(target, *map(ast.unparse, self.node.args))
        new = self.scope.as_type(new, self.whole.type, target)
        change = change._replace(example=example, taken=self.result if taken else "")
        before = (build.evaluate(taken),) if taken and not self.result else ()
        return before + commit(self.scope, self.statement, self.location, new, change, taken if self.result else None)


_EXAMPLES = {
    ("set", "add"): "{0} |= {{{1}}}",
    ("set", "discard"): "{0} -= {{{1}}}",
    ("set", "remove"): "{0} -= {{{1}}}",
    ("list", "append"): "{0} += ({1},)",
    ("list", "extend"): "{0} += {1}",
    ("list", "sort"): "{0} = tuple(sorted({0}))",
    ("dict", "update"): "{0} |= ...",
}


def lower_method(scope: LocalScope, statement: ast.stmt, node: ast.Call, result: str = "") -> Block | None:
    """Translate a call of a method that changes a collection. Return None for any other call."""
    if not isinstance(node.func, ast.Attribute) or not is_mutator(scope, node):
        return None
    type_ = scope.non_optional(node.func.value).type
    translate = next((own.get(node.func.attr) for kind, own in _METHODS.items() if isinstance(type_, kind)), None)
    if translate is None:
        return None
    return translate(_MethodCall(scope, statement, node, locate(scope, node.func.value), result))


def is_mutator(scope: LocalScope, node: ast.AST) -> bool:
    """Return whether a node may call a method that changes a collection, judging only by its syntax."""
    match node:
        case ast.Call(func=ast.Attribute(value=ast.Name(id=name))) if (
            name == scope.self_name or name not in scope.locals
        ):
            return False
        case ast.Call(func=ast.Attribute(value=ast.Call(func=ast.Name(id="super")))):
            return False
        case ast.Call(func=ast.Attribute(attr=name)):
            return name in MUTATORS
    return False


def _append(call: _MethodCall) -> Block:
    item = call.item(*call.arguments(1, 1))
    type_ = unbounded_type(call.whole)
    new = ir.Concat(call.place, type_, call.whole, ir.MakeSeq(call.place, type_, (item,)))
    return call.commit(new, Change((), _LIST, stored=(item,)))


def _extend(call: _MethodCall) -> Block:
    items = _as_items(call.scope, call.location, *call.arguments(1, 1))
    new = ir.Concat(call.place, unbounded_type(call.whole), call.whole, items)
    is_converted = isinstance(items, ir.ToSeq) or call.scope.compiler.origins.meaning(items) is not None
    return call.commit(new, Change((), _LIST, merged=(items,), lazy=call.lazy_arguments() if is_converted else ()))


def _insert(call: _MethodCall) -> Block:
    position, value = call.arguments(2, 2)
    index, item = call.scope.of(position, ir.Int(), "an index"), call.item(value)
    return call.commit(splice(call.place, call.whole, index, 0, [item]), Change((), _LIST, (index,), (item,)))


def _pop_index(call: _MethodCall) -> Block:
    given, (item,) = call.arguments(0, 1), ir.parts(call.whole.type)
    index = call.scope.of(given[0], ir.Int(), "an index") if given else build.integer(call.place, -1)
    new = splice(call.place, call.whole, index, 1, [])
    if isinstance(index, ir.Literal) and index.value in (0, -1):
        ends = (None, index) if index.value else (build.integer(call.place, 1), None)
        new = ir.Slice(call.place, new.type, call.whole, *ends)
    return call.commit(new, Change((), _LIST, (index,)), ir.SeqItem(call.place, item, call.whole, index))


def _remove_item(call: _MethodCall) -> Block:
    call.arguments(1, 1)
    index = find_index(call.scope, call.node, call.whole)
    return call.commit(splice(call.place, call.whole, index, 1, []), Change((), _LIST, (index,)))


def _reverse(call: _MethodCall) -> Block:
    call.arguments(0, 0)
    return call.commit(ir.Reversed(call.place, unbounded_type(call.whole), call.whole), Change((), _LIST))


def _sort(call: _MethodCall) -> Block:
    new = lower_sorted(
        call.scope, call.node, call.whole, check_arguments(call.scope, call.node, 0, 0, ("key", "reverse"))
    )
    meaning = call.scope.compiler.origins.meaning(new)
    keys = meaning.operands[1:] if isinstance(meaning, Operation) else ()
    parts = with_callees(call.scope.compiler.functions, *(part for key in keys for part in deferred_parts(key)))
    changed = {part.name for part in ir.walk(call.whole) if isinstance(part, ir.Local | ir.ReadField)}
    if any(isinstance(part, ir.Local | ir.ReadField) and part.name in changed for part in parts):
        raise unsupported_error(call.scope, call.node, "a sort key that reads the list")
    return call.commit(new, Change((), _LIST, (new,), lazy=keys))


def _clear(call: _MethodCall) -> Block:
    call.arguments(0, 0)
    type_ = call.whole.type
    checks = () if isinstance(call.whole, ir.Local | ir.ReadField) else (build.evaluate(call.whole),)
    if isinstance(type_, ir.MapT):
        require_dict(call.scope, call.location, ir.Never(), ir.Never())
        new = empty_dict(call.place, _dict_type(call)) if type_.key != ir.Never() else call.whole
        return checks + call.commit(new, Change((), _DICT))
    make, kinds = (ir.MakeSet, _SET) if isinstance(type_, ir.SetT) else (ir.MakeSeq, _LIST)
    return checks + call.commit(make(call.place, type_, ()), Change((), kinds))


def _add(call: _MethodCall) -> Block:
    item = call.item(*call.arguments(1, 1))
    members = ir.MakeSet(call.place, call.whole.type, (item,))
    new = ir.SetOperation(call.place, call.whole.type, ir.SetOp.UNION, call.whole, members)
    return call.commit(new, Change((), _SET, stored=(item,)))


def _discard(call: _MethodCall) -> Block:
    (node,) = call.arguments(1, 1)
    test = call.scope.expr(build.compare(node, ast.In(), _receiver(call), call.node))
    members = call.scope.expr(build.at(ast.Set([node]), node), call.whole.type)
    new = combine_sets(call.scope, call.node, call.whole, ir.SetOp.DIFFERENCE, members)
    admit(call.scope, call.location, new.type)
    is_strict = ast.unparse(call.node.func).endswith(".remove")
    return (*((build.fail_unless(test),) if is_strict else ()), *call.commit(new, Change((), _SET, (members,))))


def _receiver(call: _MethodCall) -> ast.expr:
    return call.node.func.value if isinstance(call.node.func, ast.Attribute) else call.node.func


def _set_update(op: ir.SetOp) -> Callable[[_MethodCall], Block]:
    def lower(call: _MethodCall) -> Block:
        others, new = [], call.whole
        for node in call.arguments(1, 1 if op is ir.SetOp.SYMMETRIC else 8):
            others.append(other_set(call.scope, node, call.whole))
            if op is ir.SetOp.INTERSECTION:
                note_early_stop(call.scope, node, others[-1])
            new = combine_sets(call.scope, call.node, new, op, others[-1])
        admit(call.scope, call.location, new.type)
        return call.commit(new, Change((), _SET, merged=tuple(others), lazy=call.lazy_arguments()))

    return lower


def _pop_any(call: _MethodCall) -> Block:
    advice = "choose an item with min, max or only, or as a parameter of an @action, and then remove it"
    raise call.scope.error("order-dependent", call.node, iterable=ast.unparse(_receiver(call)), advice=advice)


def _dict_type(call: _MethodCall) -> ir.DictT:
    if not isinstance(call.whole.type, ir.DictT):
        advice = "declare it as a dict[K, V], which may lack keys"
        raise call.scope.error("in-place", call.node, type="Map, except for its values,", advice=advice)
    return call.whole.type


def _pop_key(call: _MethodCall) -> Block:
    scope, (node, *rest) = call.scope, call.arguments(1, 2)
    key = map_key(scope, call.location, node)
    _dict_type(call)
    new = dicts.with_entry(call.place, call.whole, key, None)
    if not rest:
        return call.commit(new, Change((), _DICT, (key,)), dicts.lookup(scope, call.place, call.whole, key))
    if call.result or isinstance(key, ir.Unwrap):
        # With a default, the removal may not happen.
        source, receiver = call.statement, _receiver(call)
        removal = build.at(ast.Call(call.node.func, [node], []), call.node)
        when_present = (
            build.assign(call.result, removal, source) if call.result else build.at(ast.Expr(removal), source)
        )
        other = [build.assign(call.result, rest[0], source)] if call.result else []
        branches = build.at(ast.If(build.compare(node, ast.In(), receiver, call.node), [when_present], other), source)
        return (*_evaluated(scope, rest[0]), *scope.block([branches]))
    return (*_evaluated(scope, rest[0]), *call.commit(new, Change((), _DICT, (key,))))


def _evaluated(scope: LocalScope, node: ast.expr) -> Block:
    return scope.block([build.at(build.Evaluate(node), node)])


def _update(call: _MethodCall) -> Block:
    scope, (node,) = call.scope, call.arguments(1, 1)
    other = scope.expr(build.call("dict", node, node))
    given = dicts.map_type(other)
    require_dict(scope, call.location, given.key, ir.map_item(given))
    type_ = dicts.map_type(call.whole)
    if convert(other, dict_type(type_.key, ir.map_item(type_))) is None:
        scope.as_type(other, type_, ast.unparse(call.node.func))
    new = ir.MapUpdate(call.place, type_, call.whole, dict_entries(other, type_))
    return call.commit(new, Change((), _DICT, merged=(other,), lazy=call.lazy_arguments()))


_METHODS: Mapping[type[ir.Type], Mapping[str, Callable[[_MethodCall], Block]]] = MappingProxyType(
    {
        ir.SeqT: {
            "append": _append,
            "extend": _extend,
            "insert": _insert,
            "pop": _pop_index,
            "remove": _remove_item,
            "reverse": _reverse,
            "sort": _sort,
            "clear": _clear,
        },
        ir.SetT: {
            "add": _add,
            "discard": _discard,
            "remove": _discard,
            "update": _set_update(ir.SetOp.UNION),
            "intersection_update": _set_update(ir.SetOp.INTERSECTION),
            "difference_update": _set_update(ir.SetOp.DIFFERENCE),
            "symmetric_difference_update": _set_update(ir.SetOp.SYMMETRIC),
            "pop": _pop_any,
            "clear": _clear,
        },
        ir.MapT: {"pop": _pop_key, "popitem": _pop_any, "update": _update, "clear": _clear},
    }
)

MUTATORS = frozenset(("setdefault", *(name for own in _METHODS.values() for name in own)))
"""The names of the methods that change a collection."""
