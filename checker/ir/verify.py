"""The IR verifier. A failure indicates a compiler bug, never an error in the model."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from ...models.language import Fifo, Place, Process
from .. import ir
from .callgraph import entry_points
from .fits import fits, item_of, owner_classes, plain
from .walk import walk


class IllegalProgram(Exception):
    """A violation of a well-formedness `rule` at the source location `place`."""

    def __init__(self, rule: str, place: Place) -> None:
        super().__init__(f"{place}: {rule}")
        self.rule = rule
        self.place = place


class NodeRule(NamedTuple):
    """A well-formedness condition on the nodes of some classes."""

    description: str
    kind: type[ir.Node] | tuple[type[ir.Node], ...]
    holds: Callable[[Any], bool]


def verify(program: ir.Program) -> None:
    """Raise `IllegalProgram` if any node violates a rule."""
    for rule, place in find_violations(program):
        raise IllegalProgram(rule, place)


def find_violations(program: ir.Program) -> Iterator[tuple[str, Place]]:
    """Yield the description and location of each rule violation."""
    nodes = list(walk(program, *program.functions.values()))
    rules = {kind: [rule for rule in RULES if issubclass(kind, rule.kind)] for kind in set(map(type, nodes))}
    for node in nodes:
        yield from ((rule.description, node.place) for rule in rules[type(node)] if not rule.holds(node))
        yield from ((description, node.place) for description in _check_references(program, node))
    for function in program.functions.values():
        yield from _check_function(function)


def _is(expr: ir.Expr, *kinds: type[ir.Type]) -> bool:
    return isinstance(expr.type, kinds)


def _same(*exprs: ir.Expr) -> bool:
    return len({plain(expr.type) for expr in exprs}) <= 1


def _holds_items(expr: ir.Expr) -> bool:
    item = item_of(expr.type)
    items: tuple[ir.Expr, ...] = getattr(expr, "items", ())
    return item is not None and all(fits(value.type, item) for value in items)


def _record(e: ir.MakeRecord) -> bool:
    if not isinstance(e.type, ir.RecordT) or len(e.items) != len(e.type.items):
        return False
    return all(fits(item.type, wanted) for item, wanted in zip(e.items, e.type.items, strict=True))


def _replaces(e: ir.Replace) -> bool:
    if not isinstance(e.type, ir.RecordT) or e.type != e.value.type:
        return False
    wanted = [e.type.item(name) for name in e.names]
    return all(w is not None and fits(item.type, w) for w, item in zip(wanted, e.items, strict=True))


def _record_item(e: ir.RecordItem) -> bool:
    match e.value.type:
        case ir.RecordT():
            return e.value.type.item(e.name) == e.type
        case ir.UnionT(items=items):
            return all((field := item.item(e.name)) is not None and fits(field, e.type) for item in items)
        case ir.SentT(message=message):
            return e.name in ("sender", "to") or (e.name == "message" and e.type == message)
    return False


def _assigns(s: ir.Assign) -> bool:
    pairs = list(zip(s.targets, s.values, strict=False))
    return len(s.targets) == len(s.values) and all(fits(v.type, target.type) for target, v in pairs)


def _binds(pattern: ir.Pattern) -> bool:
    return bool(pattern.name) != bool(pattern.items)


def _unwraps(e: ir.Unwrap) -> bool:
    return isinstance(e.value.type, ir.OptionalT) and fits(e.value.type.item, e.type)


def _is_message_set(e: ir.Sent | ir.UnderWay) -> bool:
    return isinstance(e.type, ir.SetT) and isinstance(e.type.item, ir.SentT)


def _hears(e: ir.Heard | ir.HeardWhere) -> bool:
    record = e.message.type if isinstance(e, ir.Heard) else e.target.type
    is_message = isinstance(record, ir.RecordT) and record.is_message
    is_pattern = isinstance(e, ir.Heard) or _is(e.condition, ir.Bool)
    return is_message and is_pattern and _is(e.owner, ir.ProcessT) and plain(e.type) == ir.SetT(ir.RefT(Process))


def _is_set_predicate(function: ir.Function) -> bool:
    taken = [parameter.type for parameter in function.parameters]
    return len(taken) == 1 and isinstance(taken[0], ir.SetT) and isinstance(function.returns, ir.Bool)


_COLLECTIONS = (ir.SeqT, ir.SetT, ir.MapT, ir.BagT)
_PREDICATES = (ir.Not, ir.Logic, ir.Equal, ir.Order, ir.Contains, ir.Quantified, ir.Majority, ir.IsInstance)

RULES: tuple[NodeRule, ...] = (
    NodeRule("a predicate has type bool", _PREDICATES, lambda e: _is(e, ir.Bool)),
    NodeRule("a condition is a bool", (ir.Require, ir.Assert), lambda s: _is(s.condition, ir.Bool)),
    NodeRule("a test is a bool", (ir.If, ir.Conditional), lambda s: _is(s.test, ir.Bool)),
    NodeRule("a generator's conditions are bools", ir.Generator, lambda g: all(_is(c, ir.Bool) for c in g.conditions)),
    NodeRule("not takes a bool", ir.Not, lambda e: _is(e.value, ir.Bool)),
    NodeRule("and and or take bools", ir.Logic, lambda e: len(e.items) > 1 and all(_is(i, ir.Bool) for i in e.items)),
    NodeRule("all and any take bools", ir.Quantified, lambda e: _is(e.body, ir.Bool)),
    NodeRule(
        "arithmetic is on ints",
        ir.Arithmetic,
        lambda e: _is(e, ir.Int) and _is(e.left, ir.Int) and _is(e.right, ir.Int),
    ),
    NodeRule("abs takes and returns an int", ir.Absolute, lambda e: _is(e, ir.Int) and _is(e.value, ir.Int)),
    NodeRule("sum takes and returns ints", ir.Sum, lambda e: _is(e, ir.Int) and _is(e.body, ir.Int)),
    NodeRule("comparison operands have the same type", (ir.Equal, ir.Order), lambda e: _same(e.left, e.right)),
    NodeRule("both branches have the result type", ir.Conditional, lambda e: _same(e, e.then, e.other)),
    NodeRule("only an optional is unwrapped", ir.Unwrap, _unwraps),
    NodeRule(
        "casts and isinstance take records", (ir.Recast, ir.IsInstance), lambda e: bool(ir.variants(e.value.type))
    ),
    NodeRule("widening converts to a supertype", ir.Widen, lambda e: fits(e.value.type, e.type)),
    NodeRule("an index is an int", ir.SeqItem, lambda e: _is(e.value, ir.SeqT) and _is(e.index, ir.Int)),
    NodeRule(
        "tuple indexing takes a tuple and a non-negative index",
        ir.TupleItem,
        lambda e: _is(e.value, ir.TupleT, ir.SentT) and e.index >= 0,
    ),
    NodeRule("slicing takes a sequence", ir.Slice, lambda e: _is(e.value, ir.SeqT)),
    NodeRule(
        "concatenation takes sequences of the same type",
        ir.Concat,
        lambda e: _is(e, ir.SeqT) and _same(e, e.left, e.right),
    ),
    NodeRule(
        "set operators are on sets of one type",
        ir.SetOperation,
        lambda e: _is(e, ir.SetT) and _same(e, e.left, e.right),
    ),
    NodeRule(
        "a map is looked up by its key",
        ir.MapItem,
        lambda e: _is(e.value, ir.MapT) and fits(e.key.type, e.value.type.key),
    ),
    NodeRule(
        "a map is updated by entries of its type",
        ir.MapUpdate,
        lambda e: e.type == e.value.type and all(map(fits, ir.parts(e.entries.type), ir.parts(e.type), strict=False)),
    ),
    NodeRule("only a collection has members", ir.Contains, lambda e: _is(e.collection, *_COLLECTIONS)),
    NodeRule("count takes a sequence and returns an int", ir.Count, lambda e: _is(e, ir.Int) and _is(e.value, ir.SeqT)),
    NodeRule("only a collection has a length", ir.Length, lambda e: _is(e.value, *_COLLECTIONS)),
    NodeRule("only a collection is iterated over", (ir.For, ir.Generator), lambda s: _is(s.iterable, *_COLLECTIONS)),
    NodeRule("items have the item type of the collection", (ir.MakeSeq, ir.MakeSet), _holds_items),
    NodeRule("a record has a value for each field", ir.MakeRecord, _record),
    NodeRule("replacements match the fields of the record", ir.Replace, _replaces),
    NodeRule("a field access matches the record type", ir.RecordItem, _record_item),
    NodeRule("a domain or cluster is a sequence", (ir.Domain, ir.Processes), lambda e: _is(e, ir.SeqT)),
    NodeRule("a network query returns a set of sent messages", (ir.Sent, ir.UnderWay), _is_message_set),
    NodeRule("a quorum rule is a predicate on a set", ir.Function, lambda f: not f.quorum or _is_set_predicate(f)),
    NodeRule(
        "is_down is a predicate on a process", ir.IsDown, lambda e: _is(e, ir.Bool) and _is(e.process, ir.ProcessT)
    ),
    NodeRule(
        "is_faulty is a predicate on a process", ir.IsFaulty, lambda e: _is(e, ir.Bool) and _is(e.process, ir.ProcessT)
    ),
    NodeRule("a process hears the senders of a message", (ir.Heard, ir.HeardWhere), _hears),
    NodeRule("rank takes an identity and returns an int", ir.Rank, lambda e: _is(e, ir.Int) and _is(e.ref, ir.RefT)),
    NodeRule("an assigned value has the type of its target", ir.Assign, _assigns),
    NodeRule("a pattern is a name or has items", ir.Pattern, _binds),
    NodeRule("a message is sent to an identity", ir.Send, lambda s: _is(s.to, ir.RefT) and _is_message(s.message)),
    NodeRule(
        "a message is sent to a set of identities",
        ir.Broadcast,
        lambda s: _is(s.to, ir.SetT) and _is_message(s.message),
    ),
    NodeRule("disconnect takes an identity", ir.Disconnect, lambda s: _is(s.peer, ir.RefT)),
    NodeRule("a property has a name", ir.Property, lambda p: bool(p.name)),
    NodeRule("a default has the type of its field", ir.Field, lambda f: fits(f.default.type, f.type)),
)
"""Rules that can be checked on a single node."""


def _is_message(expr: ir.Expr) -> bool:
    return isinstance(expr.type, ir.RecordT) and expr.type.is_message


def _check_references(program: ir.Program, node: ir.Node) -> Iterator[str]:
    match node:
        case ir.Call():
            yield from _check_call(program, node)
        case ir.ReadField(owner=owner, name=name):
            if not all(name in _declared_fields(program, cls) for cls in owner_classes(owner.type)):
                yield "a field that is read is declared"
        case ir.Disconnect() if not isinstance(program.network, Fifo):
            yield "only a Fifo has connections"
        case ir.Parameter(name=name):
            if name not in {s.name for s in program.parameters} | {c.name for c in program.clusters}:
                yield "a parameter that is read is declared"
        case ir.Program():
            yield from (
                f"the function {name} exists" for name in entry_points(program) if name not in program.functions
            )


def _check_call(program: ir.Program, call: ir.Call) -> Iterator[str]:
    owners = len(owner_classes(call.owner.type)) if call.owner else 1
    if not call.functions or len(call.functions) not in (1, owners):
        yield "a call has one function for each class of its owner"
    for name in call.functions:
        function = program.functions.get(name)
        if function is None:
            yield "a function that is called exists"
        elif len(function.parameters) != len(call.arguments):
            yield "a call has an argument for each parameter"
        elif not all(fits(a.type, p.type) for a, p in zip(call.arguments, function.parameters, strict=True)):
            yield "an argument has the type of its parameter"
        elif not fits(function.returns, call.type):
            yield "a call has the type that its function returns"


def _declared_fields(program: ir.Program, cls: type) -> frozenset[str]:
    if cls is program.cls:
        return frozenset(field.name for field in program.shared)
    return frozenset(field.name for p in program.processes if cls in p.type.classes for field in p.fields)


def _check_function(function: ir.Function) -> Iterator[tuple[str, Place]]:
    nodes = list(walk(*function.body))
    bound = {parameter.name for parameter in function.parameters}
    bound |= {node.name for node in nodes if isinstance(node, ir.Pattern | ir.ToLocal)}
    for node in nodes:
        if isinstance(node, ir.Local) and node.name not in bound:
            yield "a local that is read is bound", node.place
        if isinstance(node, ir.ToField) and node.process is None and function.owner is None:
            yield "only a method assigns fields", node.place
        if isinstance(node, ir.Return) and node.value is not None and not fits(node.value.type, function.returns):
            yield "a returned value has the return type", node.place
