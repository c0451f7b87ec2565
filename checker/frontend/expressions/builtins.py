"""Translate calls of the built-in functions of Python and of the modelling language."""

from __future__ import annotations

import ast
import copy
import dataclasses
import itertools
import typing
from collections import Counter
from collections.abc import Callable
from types import MappingProxyType

from ....models.language import Map, Process, every, has_lost_writes, heard, is_down, is_faulty, only, present, rank
from ....models.language.records import is_named_tuple
from ....models.language.specifications.markers import copy_field, pair_outcome
from ....models.language.timers import Timer, outlasts
from ... import ir
from .. import build
from ..aliasing.origins import FieldCopy, Operation
from ..declarations.static import MISSING, resolve_static, unsupported_error
from ..declarations.types import dict_type
from ..rewriting.closures import lower_next
from ..rewriting.generators import flatten_generator
from ..scope import LocalScope
from ..timers.calls import lower_outlasts, lower_timer
from . import dicts
from .arguments import ITEM, MAX_ARGUMENTS, check_arguments, split_key
from .collections import copy_of
from .compare import check_comparable, check_order, check_positions
from .comprehensions import (
    list_members,
    lower_clauses,
    lower_iterable,
    seq_comprehension,
    set_comprehension,
)
from .convert import convert, dict_entries, to_integer
from .evaluation import deferred_parts, may_fail, with_callees
from .hearing import lower_has_lost_writes, lower_heard, lower_is_down, lower_is_faulty
from .iterators import as_generator, lower_map_or_filter, lower_pairwise, selecting
from .operators import lower_condition
from .ordered import needs_key, order_key
from .selections import combinations, free_clauses, permutations
from .sorting import lower_sorted
from .truth import truth
from .uniform import lower_every
from .unions import lower_isinstance

Builtin = Callable[[LocalScope, ast.Call, ir.Type | None], ir.Expr]

_ITERTOOLS = (itertools.pairwise, itertools.combinations, itertools.permutations)

Comprehension = tuple[ir.Expr, tuple[ir.Generator, ...]]
"""The body of a comprehension, and its generators."""


def _lower_items(scope: LocalScope, node: ast.expr) -> Comprehension:
    """Translate the iterable argument of `all`, `sum`, `max` and similar functions."""
    if isinstance(node, ast.GeneratorExp | ast.ListComp):
        inner, generators = lower_clauses(scope, node.generators)
        return inner.expr(node.elt), generators
    return _iterate(scope.place(node), *lower_iterable(scope, node))


def _iterate(place: ir.Place, source: ir.Expr, item: ir.Type, name: str = ITEM) -> Comprehension:
    return ir.Local(place, item, name), (ir.Generator(place, ir.Pattern(place, item, name), source, ()),)


def _quantified(quantifier: ir.Quantifier) -> Builtin:
    def lower(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
        check_arguments(scope, node, 1, 1)
        if isinstance(node.args[0], ast.GeneratorExp | ast.ListComp):
            inner, generators = lower_clauses(scope, node.args[0].generators)
            body = lower_condition(inner, node.args[0].elt)
        else:
            body, generators = _lower_items(scope, node.args[0])
            if body.type == ir.OptionalT(ir.Bool()):
                body = ir.Equal(body.place, ir.Bool(), body, ir.Literal(body.place, body.type, True))
            body = truth(scope, node.args[0], body)
        generators, _ = free_clauses(scope, body, generators)
        lowered = ir.Quantified(scope.place(node), ir.Bool(), quantifier, body, generators)
        flat = flatten_generator(node.args[0]) if isinstance(node.args[0], ast.GeneratorExp) else None
        if flat and may_fail(with_callees(scope.compiler.functions, *(generator.iterable for generator in generators))):
            # Python stops an inner generator at the deciding item, before a later one can fail.
            return lower(scope, ast.copy_location(ast.Call(node.func, [flat], []), node), hint)
        is_list = isinstance(node.args[0], ast.ListComp)
        if is_list and may_fail(with_callees(scope.compiler.functions, *deferred_parts(lowered))):
            # Python builds the whole list first, so an item after the deciding one can still fail.
            true = ir.Logic(body.place, body.type, ir.LogicOp.OR, (body, ir.Literal(body.place, body.type, True)))
            every = scope.mark(
                ir.Quantified(scope.place(node), lowered.type, ir.Quantifier.ALL, true, generators), "twice"
            )
            return ir.Logic(lowered.place, lowered.type, ir.LogicOp.AND, (every, lowered))
        return lowered

    return lower


def _sum(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    keywords = check_arguments(scope, node, 1, 2, ("start",) if len(node.args) < 2 else ())
    body, generators = _lower_items(scope, node.args[0])
    number = to_integer(body) or scope.as_type(body, ir.Int(), "sum")
    generators, repeats = free_clauses(scope, number, generators)
    total: ir.Expr = ir.Sum(scope.place(node), ir.Int(), number, generators)
    if repeats > 1:
        total = ir.Arithmetic(total.place, ir.Int(), ir.ArithmeticOp.DIVIDE, total, build.integer(total.place, repeats))
    for start in (*node.args[1:], *keywords.values()):
        total = ir.Arithmetic(scope.place(node), ir.Int(), ir.ArithmeticOp.ADD, total, scope.of(start, ir.Int(), "sum"))
    return total


def _only(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    keywords = check_arguments(scope, node, 1, 1, ("default",))
    body, generators = _lower_items(scope, node.args[0])
    type_, body, default = _join_default(scope, body, keywords.get("default"))
    return ir.OnlyOf(scope.place(node), type_, body, generators, default)


def _join_default(scope: LocalScope, body: ir.Expr, given: ast.expr | None) -> tuple[ir.Type, ir.Expr, ir.Expr | None]:
    """Return the common type of an item and the default, and both converted to it."""
    default = None if given is None else scope.expr(given, body.type)
    joined = None if default is None else ir.join(body.type, default.type)
    joined = joined or (default and not ir.variants(body.type) and ir.unite(body.type, default.type)) or None
    if joined is None or default is None:
        return body.type, body, default and scope.as_type(default, body.type, "default")
    return joined, convert(body, joined) or body, convert(default, joined) or default


def _extreme(extreme: ir.Extreme) -> Builtin:
    def lower(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
        keywords = check_arguments(
            scope, node, 1, MAX_ARGUMENTS, ("key",) if len(node.args) > 1 else ("key", "default")
        )
        body, generators, key = _by_key(scope, node, keywords["key"]) if "key" in keywords else _by_value(scope, node)
        check_order(scope, node, (key or body).type)
        if key is None and needs_key(body.type):
            items = ir.SeqOf(scope.place(node), ir.SeqT(body.type), body, generators)
            is_direct = isinstance(body, ir.Local) and body.name == ITEM
            if not is_direct:
                body, generators = _iterate(scope.place(node), items, body.type)
            key = body
        key = key and order_key(key)
        if not key:
            generators = free_clauses(scope, body, generators)[0]
        type_, body, default = _join_default(scope, body, keywords.get("default"))
        return ir.ExtremeOf(scope.place(node), type_, extreme, body, generators, default, key)

    return lower


ExtremeOperands = tuple[ir.Expr, tuple[ir.Generator, ...], ir.Expr | None]
"""The operands of `min` or `max`: the item, its generators and an optional key."""


def _by_value(scope: LocalScope, node: ast.Call) -> ExtremeOperands:
    if len(node.args) > 1:
        body, generators = _iterate(scope.place(node), *_pack_arguments(scope, node, scope.non_optional))
    else:
        body, generators = _lower_items(scope, node.args[0])
    if isinstance(body.type, ir.OptionalT):
        body = ir.Unwrap(body.place, body.type.item, body)
    return body, generators, None


def _by_key(scope: LocalScope, node: ast.Call, key: ast.expr) -> ExtremeOperands:
    source, item = (
        _pack_arguments(scope, node, scope.expr) if len(node.args) > 1 else lower_iterable(scope, node.args[0])
    )
    (name, key_body), inner, place = split_key(scope, key), scope.inner(), scope.place(node)
    inner.forget(name)
    inner.locals[name] = item
    return *_iterate(place, source, item, name), inner.expr(key_body)


def _pack_arguments(scope: LocalScope, node: ast.Call, lower: Callable[[ast.expr], ir.Expr]) -> tuple[ir.Expr, ir.Type]:
    """Return the arguments of a call as a sequence, and its item type."""
    values = [lower(argument) for argument in node.args]
    item = ir.join_all([value.type for value in values])
    item = item or (None if ir.variants(values[0].type) else ir.unite(*(value.type for value in values)))
    if item is None:
        details = {"left": ir.describe(values[0].type), "right": ir.describe(values[-1].type)}
        raise scope.error("no-common-type", node, **details)
    items = tuple(convert(value, item) or value for value in values)
    return scope.mark(ir.MakeSeq(scope.place(node), ir.SeqT(item), items), "arguments"), item


def _len(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    check_arguments(scope, node, 1, 1)
    value, _ = lower_iterable(scope, node.args[0])
    if isinstance(meaning := scope.compiler.origins.meaning(value), Operation) and meaning.name == "iteration":
        return dicts.size(scope, scope.place(node), *meaning.operands)
    return ir.Length(scope.place(node), ir.Int(), value)


def _abs(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    check_arguments(scope, node, 1, 1)
    return ir.Absolute(scope.place(node), ir.Int(), scope.of(node.args[0], ir.Int(), "abs"))


def _range(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    check_arguments(scope, node, 1, 3)
    place = scope.place(node)
    given = [scope.of(argument, ir.Int(), "range") for argument in node.args]
    zero, one = ir.Literal(place, ir.Int(), 0), ir.Literal(place, ir.Int(), 1)
    lo, hi, *rest = [zero, *given] if len(given) == 1 else given
    return ir.Range(place, ir.SeqT(ir.Int()), lo, hi, rest[0] if rest else one)


def _frozenset(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    check_arguments(scope, node, 0, 1)
    if not node.args:
        return ir.MakeSet(scope.place(node), hint if isinstance(hint, ir.SetT) else ir.SetT(ir.Never()), ())
    argument = node.args[0]
    if isinstance(argument, ast.GeneratorExp | ast.ListComp | ast.SetComp):
        return set_comprehension(scope, argument, hint)
    if isinstance(argument, ast.Set):
        return scope.mark(scope.expr(argument, hint), "copy")
    value, item = lower_iterable(scope, argument)
    if isinstance(value.type, ir.SetT):
        return scope.mark(value, "copy")
    return ir.ToSet(scope.place(node), ir.SetT(item), value)


def _tuple(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    check_arguments(scope, node, 0, 1)
    if not node.args:
        return ir.MakeSeq(scope.place(node), hint if isinstance(hint, ir.SeqT) else ir.SeqT(ir.Never()), ())
    argument = node.args[0]
    if isinstance(argument, ast.GeneratorExp | ast.ListComp):
        return seq_comprehension(scope, argument, hint)
    value, item = lower_iterable(scope, argument)
    is_one = isinstance(value.type, ir.SeqT) and not isinstance(value, ir.Processes)
    return scope.mark(value, "copy") if is_one else ir.ToSeq(scope.place(node), ir.SeqT(item), value)


def _set(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    return scope.mark(_frozenset(scope, node, hint), "set")


def _list(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    return scope.mark(list_members(scope, _tuple(scope, node, hint)), "list")


def _dict(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    check_arguments(scope, node, 0, 1)
    if not node.args:
        return scope.expr(build.at(ast.Dict([], []), node), hint)
    (source,) = node.args
    value = None if isinstance(source, ast.GeneratorExp) else scope.non_optional(source, hint)
    if value is not None and isinstance(value.type, ir.MapT):
        return scope.mark(value, "dict")
    if isinstance(source, ast.GeneratorExp) and isinstance(source.elt, ast.Tuple) and len(source.elt.elts) == 2:
        return scope.expr(build.at(ast.DictComp(source.elt.elts[0], source.elt.elts[1], source.generators), node), hint)
    key, item = (build.name(build.temporary(node, purpose), node) for purpose in ("key", "item"))
    clause = ast.comprehension(ast.Tuple([key, item], ast.Store()), source, [], 0)
    return scope.expr(build.at(ast.DictComp(key, item, [clause]), node), hint)


def _fromkeys(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    check_arguments(scope, node, 1, 2)
    keys, _ = lower_iterable(scope, node.args[0])
    wanted = ir.map_item(hint) if isinstance(hint, ir.MapT) else None
    item = scope.expr(node.args[1] if node.args[1:] else build.at(ast.Constant(None), node), wanted)
    if may_fail(with_callees(scope.compiler.functions, item)) or _has_collection(item.type):
        raise unsupported_error(scope, node, "dict.fromkeys with this value")
    clause, (key,) = build.each_item(scope.place(node), keys, "member$")
    made = ir.MapOf(scope.place(node), ir.MapT(key.type, item.type), key, item, (clause,))
    return scope.mark(made, "dict")


def _has_collection(type_: ir.Type) -> bool:
    return isinstance(type_, ir.SeqT | ir.SetT | ir.MapT) or any(map(_has_collection, ir.parts(type_)))


def _sorted(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    keywords = check_arguments(scope, node, 1, 1, ("key", "reverse"))
    return lower_sorted(scope, node, lower_iterable(scope, node.args[0])[0], keywords)


def _counts(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    """Translate `Counter(items)` to a dict. `containers` has checked that its uses allow that."""
    if ast.unparse(node.func) != f"{build.BUILTIN_PREFIX}Counter":
        raise unsupported_error(scope, node, "this use of a Counter")
    check_arguments(scope, node, 1, 1)
    (given,), place = node.args, scope.place(node)
    if not isinstance(given, ast.GeneratorExp) and isinstance(scope.expr(given).type, ir.MapT | ir.OptionalT):
        raise unsupported_error(scope, node, "a Counter of a dict or an optional")
    source, item = lower_iterable(scope, given)
    keys, (key,) = build.each_item(place, ir.ToSet(build.fresh(place), ir.SetT(item), source), "counted$")
    clause, (other,) = build.each_item(place, source, "candidate$")
    clause = clause.replaced(conditions=(ir.Equal(build.fresh(place), ir.Bool(), other, key),))
    count = scope.mark(ir.Sum(build.fresh(place), ir.Int(), build.integer(place, 1), (clause,)), "twice")
    counts = ir.MapOf(place, ir.MapT(item, ir.Int()), key, count, (keys,))
    return scope.mark(scope.as_type(counts, dict_type(item, ir.Int()), "Counter"), "dict")


def _reversed(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    check_arguments(scope, node, 1, 1)
    value, item = lower_iterable(scope, node.args[0])
    check_positions(scope, node.args[0], value)
    sequence = scope.as_type(value, ir.SeqT(item), "reversed")
    return ir.Reversed(scope.place(node), ir.SeqT(item), sequence)


def _enumerate(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    keywords = check_arguments(scope, node, 1, 2, ("start",) if len(node.args) < 2 else ())
    value, item = lower_iterable(scope, node.args[0])
    given = node.args[1] if len(node.args) == 2 else keywords.get("start")
    place = scope.place(node)
    start = ir.Literal(place, ir.Int(), 0) if given is None else scope.of(given, ir.Int(), "enumerate")
    return ir.Enumerate(place, ir.SeqT(ir.TupleT((ir.Int(), item))), value, start)


def _zip(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    keywords = check_arguments(scope, node, 1, MAX_ARGUMENTS, ("strict",))
    sources = [lower_iterable(scope, argument) for argument in node.args]
    given = keywords.get("strict")
    item = ir.TupleT(tuple(item for _, item in sources))
    lowered = ir.Zip(scope.place(node), ir.SeqT(item), tuple(value for value, _ in sources), False)
    if given is None:
        return lowered
    strict = scope.expr(given)
    if isinstance(strict, ir.Literal):
        return lowered.replaced(strict=bool(strict.value))
    if scope.compiler.written_fields(strict):
        raise scope.error("wrong-arguments", given, function="strict", wanted="a condition", actual="a side effect")
    return ir.Conditional(
        lowered.place, lowered.type, lower_condition(scope, given), lowered.replaced(strict=True), lowered
    )


def _bool(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    check_arguments(scope, node, 1, 1)
    return lower_condition(scope, node.args[0])


def _int(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    check_arguments(scope, node, 1, 1)
    value = scope.non_optional(node.args[0])
    return to_integer(value) or scope.as_type(value, ir.Int(), "int")


def _map(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    check_arguments(scope, node, 1, 1)
    value = scope.expr(node.args[0], hint)
    if isinstance(value.type, ir.DictT):
        value = dict_entries(value, ir.MapT(value.type.key, value.type.item))
    value = scope.mark(value, "Map")
    if isinstance(value.type, ir.MapT):
        return value
    return scope.as_type(value, hint or ir.MapT(ir.Int(), ir.Int()), "Map")


def _rank(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    check_arguments(scope, node, 1, 1)
    return ir.Rank(scope.place(node), ir.Int(), scope.of(node.args[0], ir.RefT(Process), "rank"))


def _replace(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    lowered = lower_replace(scope, node)
    if any(is_named_tuple(variant.cls) for variant in ir.variants(lowered.type)):
        raise scope.error("unknown-call", node, name="replace of a named tuple", advice="use its method _replace(...)")
    return lowered


def lower_replace(scope: LocalScope, node: ast.Call) -> ir.Expr:
    """Translate `replace(record, field=value)`."""
    if len(node.args) != 1:
        check_arguments(scope, node, 1, 1)
    value = scope.non_optional(node.args[0])
    if not isinstance(value.type, ir.RecordT):
        details = {"wanted": "a record", "actual": ir.describe(value.type)}
        raise scope.error("type-mismatch", node.args[0], name="replace", **details)
    names = tuple(keyword.arg or "**" for keyword in node.keywords)
    unexpected = next((name for name in names if name not in (value.type.names)), None)
    if unexpected is not None:
        wanted, given = f"the fields {', '.join(value.type.names)}", unexpected
        raise scope.error("wrong-arguments", node, function="replace", wanted=wanted, actual=given)
    items = tuple(_field(scope, value.type, keyword) for keyword in node.keywords)
    return ir.Replace(scope.place(node), value.type, value, names, items)


def _field(scope: LocalScope, type_: ir.RecordT, keyword: ast.keyword) -> ir.Expr:
    name = keyword.arg or ""
    return scope.of(keyword.value, type_.item(name) or ir.Never(), f"{name} of {type_}")


def _present(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    """Translate `present(x)` as a call of a generated helper with a guard, so that all checks on guards apply."""
    check_arguments(scope, node, 1, 1)
    value = scope.expr(node.args[0])
    if isinstance(value.type, ir.NoneT):
        raise scope.error("type-mismatch", node, name="present", wanted="an optional value", actual="None")
    if not isinstance(value.type, ir.OptionalT):
        return value
    guard = scope.compiler.add_generated(_build_none_guard(scope.place(node), value.type))
    return ir.Call(guard.place, guard.returns, (guard.name,), None, (value,))


def _build_none_guard(place: ir.Place, type_: ir.OptionalT) -> ir.Function:
    value = ir.Local(place, type_, "value")
    is_present = ir.Not(place, ir.Bool(), ir.Equal(place, ir.Bool(), value, ir.Literal(place, type_, None)))
    body = ir.Require(place, is_present), ir.Return(place, ir.Unwrap(place, type_.item, value))
    return ir.Function(place, "present", None, (ir.Variable(place, value.name, type_),), type_.item, body)


def _next(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    check_arguments(scope, node, 1, 2)
    source = as_generator(scope, node.args[0]) or node.args[0]
    if isinstance(source, ast.Call) and resolve_static(scope, source.func) in _ITERTOOLS:
        source = build.call("iter", source, source)
    return lower_next(scope, build.at(ast.Call(node.func, [source, *node.args[1:]], []), node))


def _divmod(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    check_arguments(scope, node, 2, 2)
    left, right = (scope.of(argument, ir.Int(), "divmod") for argument in node.args)
    operators = ir.ArithmeticOp.DIVIDE, ir.ArithmeticOp.REMAINDER
    return build.make_tuple(
        scope.place(node), *(ir.Arithmetic(scope.place(node), ir.Int(), op, left, right) for op in operators)
    )


def _deepcopy(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    check_arguments(scope, node, 1, 1)
    value = scope.expr(node.args[0], hint)
    check_comparable(scope, node, value.type)
    return copy_of(scope, node, value, "deep copy")


def _copy_field(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    field, original, copied = node.args
    value = scope.expr(copied, hint)
    return scope.explain(value, FieldCopy(ast.literal_eval(field), scope.expr(original), value))


def _pair_outcome(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    pair = scope.expr(node.args[0], hint)
    assert isinstance(pair, ir.MakeTuple)
    return scope.explain(pair, Operation("outcome", pair.items))


def _isinstance(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    check_arguments(scope, node, 2, 2)
    return lower_isinstance(scope, node)


def _cast(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    check_arguments(scope, node, 2, 2)
    for name in ast.walk(node.args[0]):
        if isinstance(name, ast.Name) and resolve_static(scope, name) is MISSING:
            details = {"wanted": "a type that exists at run time, or one in quotes", "actual": name.id}
            raise scope.error("wrong-arguments", name, function="cast", **details)
    return scope.expr(node.args[1], hint)


BUILTINS: MappingProxyType[object, Builtin] = MappingProxyType(
    {
        all: _quantified(ir.Quantifier.ALL),
        any: _quantified(ir.Quantifier.ANY),
        sum: _sum,
        max: _extreme(ir.Extreme.GREATEST),
        min: _extreme(ir.Extreme.LEAST),
        len: _len,
        abs: _abs,
        range: _range,
        frozenset: _frozenset,
        tuple: _tuple,
        set: _set,
        dict: _dict,
        dict.fromkeys: _fromkeys,
        map: lower_map_or_filter,
        filter: lower_map_or_filter,
        itertools.pairwise: lower_pairwise,
        itertools.combinations: selecting(combinations, "combination"),
        itertools.permutations: selecting(permutations, "permutation"),
        Counter: _counts,
        next: _next,
        divmod: _divmod,
        copy.deepcopy: _deepcopy,
        copy_field: _copy_field,
        pair_outcome: _pair_outcome,
        list: _list,
        sorted: _sorted,
        reversed: _reversed,
        enumerate: _enumerate,
        zip: _zip,
        bool: _bool,
        int: _int,
        isinstance: _isinstance,
        Map: _map,
        every: lower_every,
        rank: _rank,
        is_down: lower_is_down,
        is_faulty: lower_is_faulty,
        has_lost_writes: lower_has_lost_writes,
        heard: lower_heard,
        Timer: lower_timer,
        outlasts: lower_outlasts,
        only: _only,
        present: _present,
        dataclasses.replace: _replace,
        typing.cast: _cast,
    }
)
