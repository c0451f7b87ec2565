"""Evaluate IR expressions on plain Python values."""

from __future__ import annotations

import dataclasses
import operator
from collections.abc import Callable, Iterator, Sequence
from types import MappingProxyType
from typing import Any

from quorate.checker import ir
from quorate.checker.ir.features import heard_class
from quorate.models.language import Map, ModelError, Place, Sent, rank
from quorate.models.language.records import is_signed

from .frame import EvaluatorFrame, EvaluatorState, ProcessInState, fields_of


def _make_error(code: str, what: str, place: Place) -> ModelError:
    return ModelError(code, what, place=place)


def _operator(
    function: Callable[[Any, Any], Any],
) -> Callable[[EvaluatorFrame, Any], Any]:
    return lambda f, e: function(f.value(e.left), f.value(e.right))


_ARITHMETIC: MappingProxyType[ir.ArithmeticOp, Callable[[int, int], int]] = MappingProxyType(
    {
        ir.ArithmeticOp.ADD: operator.add,
        ir.ArithmeticOp.SUBTRACT: operator.sub,
        ir.ArithmeticOp.MULTIPLY: operator.mul,
        ir.ArithmeticOp.DIVIDE: operator.floordiv,
        ir.ArithmeticOp.REMAINDER: operator.mod,
    }
)
_ORDERS: MappingProxyType[ir.OrderOp, Callable[[Any, Any], bool]] = MappingProxyType(
    {
        ir.OrderOp.LESS: operator.lt,
        ir.OrderOp.LESS_EQUAL: operator.le,
        ir.OrderOp.GREATER: operator.gt,
        ir.OrderOp.GREATER_EQUAL: operator.ge,
    }
)
_SETS: MappingProxyType[ir.SetOp, Callable[[Any, Any], Any]] = MappingProxyType(
    {
        ir.SetOp.UNION: operator.or_,
        ir.SetOp.INTERSECTION: operator.and_,
        ir.SetOp.DIFFERENCE: operator.sub,
        ir.SetOp.SYMMETRIC: operator.xor,
    }
)


def _arithmetic(f: EvaluatorFrame, e: ir.Arithmetic) -> int:
    left, right = f.value(e.left), f.value(e.right)
    if right == 0 and e.op in (ir.ArithmeticOp.DIVIDE, ir.ArithmeticOp.REMAINDER):
        raise _make_error("division-by-zero", f"{left} {e.op.value} 0 has no value", e.place)
    return _ARITHMETIC[e.op](left, right)


def _logic(f: EvaluatorFrame, e: ir.Logic) -> bool:
    tests = (f.value(item) for item in e.items)
    return all(tests) if e.op is ir.LogicOp.AND else any(tests)


def _senders(f: EvaluatorFrame, e: ir.Heard | ir.HeardWhere, matches: Callable[[Any], bool]) -> frozenset[Any]:
    record, receiver = heard_class(e), f.value(e.owner).ref
    stored = (each for each in f.world.sent if type(each[2]) is record.cls and matches(each[2]))
    senders = frozenset(source for source, target, _ in stored if target == receiver or is_signed(record.cls))
    return (
        senders | f.world.faulty if f.world.faulty and any(map(matches, f.world.domain(record).values())) else senders
    )


def _matches(f: EvaluatorFrame, e: ir.HeardWhere, message: Any) -> bool:
    inner = f.inner()
    inner.bind(e.target, message)
    return bool(inner.value(e.condition))


def _unwrap(f: EvaluatorFrame, e: ir.Unwrap) -> Any:
    value = f.value(e.value)
    if value is None:
        raise _make_error("none-dereference", "this is None here, and its item is needed", e.place)
    return value


def _item(f: EvaluatorFrame, e: ir.SeqItem) -> Any:
    value, index = f.value(e.value), f.value(e.index)
    if not -len(value) <= index < len(value):
        raise _make_error("index-out-of-range", f"there is no item {index}: the length is {len(value)}", e.place)
    return value[index]


def _map_item(f: EvaluatorFrame, e: ir.MapItem) -> Any:
    value, key = f.value(e.value), f.value(e.key)
    if key not in value:
        raise _make_error("missing-key", f"the map has no key {key!r}", e.place)
    return value[key]


def _slice(f: EvaluatorFrame, e: ir.Slice) -> Any:
    value, lo, hi = f.value(e.value), e.lo and f.value(e.lo), e.hi and f.value(e.hi)
    return value[lo:hi]


def _record_item(f: EvaluatorFrame, e: ir.RecordItem) -> Any:
    return getattr(f.value(e.value), e.name)


def _replace(f: EvaluatorFrame, e: ir.Replace) -> Any:
    changes = dict(zip(e.names, f.all(e.items), strict=True))
    return dataclasses.replace(f.value(e.value), **changes)


def _make_record(f: EvaluatorFrame, e: ir.MakeRecord) -> Any:
    items = f.all(e.items)
    return _record_class(e.type)(*items)


def _record_class(type_: ir.Type) -> Callable[..., Any]:
    if not isinstance(type_, ir.RecordT):
        raise TypeError(f"{type_} is no record")
    return type_.cls


def _processes(f: EvaluatorFrame, e: ir.Processes) -> Any:
    world: EvaluatorState = f.value(e.owner)
    return tuple(ProcessInState(world, ref) for cluster in e.clusters for ref in world.cluster(cluster))


def _process_at(f: EvaluatorFrame, e: ir.ProcessAt) -> Any:
    processes, ref = f.value(e.processes), f.value(e.ref)
    for process in processes:
        if process.ref == ref:
            return process
    raise _make_error("missing-key", f"{ref!r} is not in this cluster", e.place)


def _peers(f: EvaluatorFrame, e: ir.Peers) -> Any:
    actor: ProcessInState = f.value(e.owner)
    return frozenset(actor.world.cluster(actor.ref.cluster)) - {actor.ref}


def _majority(f: EvaluatorFrame, e: ir.Majority) -> bool:
    actor, members = f.value(e.owner), f.value(e.members)
    return 2 * len(members) > len(actor.world.cluster(next(iter(members), actor.ref).cluster))


def _members(f: EvaluatorFrame, e: ir.Members) -> Any:
    item = ir.item_of(e.type)
    return frozenset(f.world.domain(item or ir.Never()).values())


def _domain(f: EvaluatorFrame, e: ir.Domain) -> Any:
    return tuple(f.world.domain(ir.item_of(e.type) or ir.Never()).values())


def _sent(f: EvaluatorFrame, e: ir.Sent) -> Any:
    world: EvaluatorState = f.value(e.owner)
    return _of_class(e.type, world.sent)


def _under_way(f: EvaluatorFrame, e: ir.UnderWay) -> Any:
    world: EvaluatorState = f.value(e.owner)
    return _of_class(e.type, world.under_way)


def _under_way_after(f: EvaluatorFrame, e: ir.UnderWayAfter) -> Any:
    world: EvaluatorState = f.value(e.owner)
    return _of_class(e.type, frozenset(each for queue in world.queues for each in queue[e.skip :]))


def _of_class(type_: ir.Type, messages: frozenset[Any]) -> Any:
    item = ir.item_of(type_)
    classes = [each.cls for each in ir.variants(item.message)] if isinstance(item, ir.SentT) else []
    return frozenset(Sent(*each) for each in messages if type(each[2]) in classes)


def _call(f: EvaluatorFrame, e: ir.Call) -> Any:
    owner: Any = None if e.owner is None else f.value(e.owner)
    arguments = f.all(e.arguments)
    if len(e.functions) == 1 or e.owner is None or not isinstance(e.owner.type, ir.ProcessT):
        return f.call(e.functions[0], owner, arguments)
    (cls,) = owner.world.class_of(owner.ref).type.classes
    return f.call(e.functions[e.owner.type.classes.index(cls)], owner, arguments)


def _zip(f: EvaluatorFrame, e: ir.Zip) -> Any:
    items = f.all(e.items)
    if e.strict and len(set(map(len, items))) > 1:
        raise _make_error("unequal-lengths", f"zip gets lengths {', '.join(str(len(i)) for i in items)}", e.place)
    return tuple(zip(*items, strict=False))


def _make_map(f: EvaluatorFrame, e: ir.MakeMap) -> Any:
    keys = f.all(e.keys)
    return Map(dict(zip(keys, f.all(e.values), strict=True)))


def _iterate(f: EvaluatorFrame, generators: Sequence[ir.Generator]) -> Iterator[EvaluatorFrame]:
    """Yield the same frame once per iteration, with the loop variables rebound."""
    yield from _bind_generators(f.inner(), generators)


def _bind_generators(f: EvaluatorFrame, generators: Sequence[ir.Generator]) -> Iterator[EvaluatorFrame]:
    if not generators:
        yield f
        return
    first, *rest = generators
    for value in f.value(first.iterable):
        f.bind(first.target, value)
        if all(f.value(test) for test in first.conditions):
            yield from _bind_generators(f, rest)


def _bodies(f: EvaluatorFrame, e: Any) -> Iterator[Any]:
    return (inner.value(e.body) for inner in _iterate(f, e.generators))


def _quantified(f: EvaluatorFrame, e: ir.Quantified) -> bool:
    return all(_bodies(f, e)) if e.quantifier is ir.Quantifier.ALL else any(_bodies(f, e))


def _extreme(f: EvaluatorFrame, e: ir.ExtremeOf) -> Any:
    default = None if e.default is None else f.value(e.default)
    found = [(inner.value(e.key or e.body), inner.value(e.body)) for inner in _iterate(f, e.generators)]
    if not found and e.default is None:
        raise _make_error("empty-extreme", f"{e.extreme.value} of nothing has no value", e.place)
    if not found:
        return default
    return (min if e.extreme is ir.Extreme.LEAST else max)(found, key=operator.itemgetter(0))[1]


def _only(f: EvaluatorFrame, e: ir.OnlyOf) -> Any:
    default = [] if e.default is None else [f.value(e.default)]
    found = list(_bodies(f, e)) or default
    if len(found) != 1:
        raise _make_error("not-only-one", f"there are {len(found)} items", e.place)
    return found[0]


def _map_of(f: EvaluatorFrame, e: ir.MapOf) -> Any:
    return Map({inner.value(e.key): inner.value(e.value) for inner in _iterate(f, e.generators)})


def _parameter(f: EvaluatorFrame, e: ir.Parameter) -> Any:
    if e.owner is not None:
        f.value(e.owner)
    return f.world.parameters[e.name]


EXPRESSIONS: MappingProxyType[type[ir.Expr], Callable[[EvaluatorFrame, Any], Any]] = MappingProxyType(
    {
        ir.Literal: lambda f, e: e.value,
        ir.Local: lambda f, e: f.locals[e.name],
        ir.Self: lambda f, e: f.owner,
        ir.ReadField: lambda f, e: fields_of(f.value(e.owner))[e.name],
        ir.Parameter: _parameter,
        ir.Identity: lambda f, e: f.value(e.owner).ref,
        ir.Members: _members,
        ir.Peers: _peers,
        ir.Majority: _majority,
        ir.Processes: _processes,
        ir.ProcessAt: _process_at,
        ir.Domain: _domain,
        ir.Sent: _sent,
        ir.UnderWay: _under_way,
        ir.UnderWayAfter: _under_way_after,
        ir.Not: lambda f, e: not f.value(e.value),
        ir.Logic: _logic,
        ir.Arithmetic: _arithmetic,
        ir.Absolute: lambda f, e: abs(f.value(e.value)),
        ir.Equal: _operator(operator.eq),
        ir.Order: lambda f, e: _ORDERS[e.op](f.value(e.left), f.value(e.right)),
        ir.Conditional: lambda f, e: f.value(e.then) if f.value(e.test) else f.value(e.other),
        ir.Unwrap: _unwrap,
        ir.Widen: lambda f, e: f.value(e.value),
        ir.Recast: lambda f, e: f.value(e.value),
        ir.IsInstance: lambda f, e: type(f.value(e.value)) in e.classes,
        ir.IsDown: lambda f, e: f.value(e.process).ref in f.world.down,
        ir.IsFaulty: lambda f, e: f.value(e.process).ref in f.world.faulty,
        ir.Heard: lambda f, e: _senders(f, e, f.value(e.message).__eq__),
        ir.HeardWhere: lambda f, e: _senders(f, e, lambda message: _matches(f, e, message)),
        ir.Rank: lambda f, e: rank(f.value(e.ref)),
        ir.Nth: lambda f, e: e.type.cls.nth(f.value(e.index)),
        ir.MakeTuple: lambda f, e: f.all(e.items),
        ir.TupleItem: lambda f, e: f.value(e.value)[e.index],
        ir.MakeRecord: _make_record,
        ir.RecordItem: _record_item,
        ir.Replace: _replace,
        ir.MakeSeq: lambda f, e: f.all(e.items),
        ir.MakeSet: lambda f, e: frozenset(f.all(e.items)),
        ir.MakeMap: _make_map,
        ir.Every: lambda f, e: Map(dict.fromkeys(f.world.domain(ir.parts(e.type)[0]).values(), f.value(e.value))),
        ir.Length: lambda f, e: len(f.value(e.value)),
        ir.Contains: lambda f, e: f.value(e.item) in f.value(e.collection),
        ir.Count: lambda f, e: f.value(e.value).count(f.value(e.item)),
        ir.SeqItem: _item,
        ir.Slice: _slice,
        ir.Concat: lambda f, e: f.value(e.left) + f.value(e.right),
        ir.Repeat: lambda f, e: f.value(e.value) * f.value(e.times),
        ir.SetOperation: lambda f, e: _SETS[e.op](f.value(e.left), f.value(e.right)),
        ir.MapItem: _map_item,
        ir.MapUpdate: lambda f, e: f.value(e.value) | f.value(e.entries),
        ir.MapValues: lambda f, e: tuple(f.value(e.value).values()),
        ir.MapPairs: lambda f, e: tuple(f.value(e.value).items()),
        ir.Range: lambda f, e: tuple(range(f.value(e.lo), f.value(e.hi), f.value(e.step))),
        ir.Enumerate: lambda f, e: tuple(enumerate(f.value(e.value), f.value(e.start))),
        ir.Zip: _zip,
        ir.Reversed: lambda f, e: f.value(e.value)[::-1],
        ir.Sorted: lambda f, e: tuple(sorted(f.value(e.value))),
        ir.ToSet: lambda f, e: frozenset(f.value(e.value)),
        ir.ToSeq: lambda f, e: tuple(f.value(e.value)),
        ir.Quantified: _quantified,
        ir.Sum: lambda f, e: sum(_bodies(f, e)),
        ir.ExtremeOf: _extreme,
        ir.OnlyOf: _only,
        ir.SetOf: lambda f, e: frozenset(_bodies(f, e)),
        ir.SeqOf: lambda f, e: tuple(_bodies(f, e)),
        ir.MapOf: _map_of,
        ir.Call: _call,
    }
)
