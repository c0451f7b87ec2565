"""Tell whether two iterations of a loop can compute the same key.

    for node in self.waiting:
        self.post(Ping(term, node))    # each iteration has a key of its own, whose field `to` is the loop's item

Two keys differ if they hold all of the item in the same position. The position matters: `(a, b)` in one iteration may
equal `(b, a)` in another.

Taking two keys for equal refuses a model. Taking them for different hides an order, so every doubt means equal.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from ....models.language.records import is_named_tuple
from ... import ir

Slot = tuple[Hashable, ...]
"""A path into nested tuples and records, by index or field name. The empty path is the whole value."""


class Copy(NamedTuple):
    """The fact that a value has a `part` of the loop's item at a `slot`."""

    slot: Slot
    part: Slot


class Tag(NamedTuple):
    """The fact that a value has something at a `slot` that is the same in every iteration, such as a record's class."""

    slot: Slot
    label: object


Contents = tuple[Copy | Tag, ...]
"""All that is known about a value."""


@dataclass(frozen=True)
class KeyAnalysis:
    """Tracks which `parts` of the loop variable each local of a loop body or a helper contains."""

    functions: Mapping[str, ir.Function]
    parts: tuple[Slot, ...]
    locals: Mapping[str, Contents]

    @staticmethod
    def of_item(functions: Mapping[str, ir.Function], items: Sequence[ir.Pattern]) -> KeyAnalysis:
        """Return the analysis of a loop in which each of these patterns gets another value in every iteration."""
        parts = tuple(_list_parts(items[0].type)) if len(items) == 1 else ((),)
        whole = tuple(Copy(part, part) for part in parts)
        return KeyAnalysis(functions, parts, dict(pair for item in items for pair in _bind(item, whole)))

    def inside(self, body: Sequence[ir.Node]) -> KeyAnalysis:
        """Return the analysis of a block. A variable that it assigns holds what all of its values have in common."""
        values: dict[str, list[ir.Expr]] = {}
        bound: set[str] = set()
        for node in ir.walk(*body):
            if isinstance(node, ir.Pattern):
                bound.add(node.name)
            elif isinstance(node, ir.Assign):
                for target, value in zip(node.targets, node.values, strict=True):
                    if isinstance(target, ir.ToLocal):
                        values.setdefault(target.name, []).append(value)
        known = {name: held for name, held in self.locals.items() if name not in bound and name not in values}
        inner = replace(self, locals=known)
        for name, assigned in values.items():
            if name not in bound and name not in self.locals:
                known[name] = _find_common(map(inner.contents, assigned))
        return inner

    def without(self, names: Iterable[str]) -> KeyAnalysis:
        """Return the analysis in which nothing is known about these variables, not even after an assignment."""
        return replace(self, locals={**self.locals, **dict.fromkeys(names, ())})

    def in_callee(self, call: ir.Call, function: ir.Function) -> KeyAnalysis:
        """Return the analysis of the body of a helper."""
        pairs = zip(function.parameters, call.arguments, strict=True)
        passed = {parameter.name: self.contents(argument) for parameter, argument in pairs}
        return replace(self, locals=passed).inside(function.body)

    def contents(self, value: ir.Expr) -> Contents:
        """Return what is known about a value."""
        match value:
            case ir.Local(name=name):
                return self.locals.get(name, ())
            case ir.Widen(value=inner) | ir.Unwrap(value=inner) | ir.Recast(value=inner) | ir.Identity(owner=inner):
                return self.contents(inner)
            case ir.ProcessAt(ref=ref):
                return self.contents(ref)
            case ir.MakeTuple(items=items) | ir.MakeSeq(items=items):
                return self.combine(enumerate(items))
            case ir.MakeSet(items=[member]):
                return self.combine([(ir.MakeSet, member)])
            case ir.MakeRecord(type=ir.RecordT(cls=cls, names=names), items=items):
                fields = self.combine(zip(names, items, strict=True))
                return fields if is_named_tuple(cls) else (Tag((), cls), *fields)
            case ir.Replace(value=record, names=names, items=items):
                kept = (fact for fact in self.contents(record) if fact.slot and fact.slot[0] not in names)
                return *kept, *self.combine(zip(names, items, strict=True))
            case ir.TupleItem(value=whole, index=step) | ir.RecordItem(value=whole, name=step):
                return _select(self.contents(whole), step)
            case ir.Arithmetic(op=ir.ArithmeticOp.ADD | ir.ArithmeticOp.SUBTRACT, right=ir.Literal(value=offset)):
                return self.combine([((value.op, offset), value.left)])
            case ir.Conditional(then=then, other=other):
                return _find_common([self.contents(then), self.contents(other)])
            case ir.Call():
                return _find_common(self._list_results(value))
        return ()

    def combine(self, components: Iterable[tuple[Hashable, ir.Expr]]) -> Contents:
        """Return what is known about a value that has each of these expressions at its step."""
        return tuple(
            fact._replace(slot=(step, *fact.slot)) for step, value in components for fact in self.contents(value)
        )

    def _list_results(self, call: ir.Call) -> Iterator[Contents]:
        for function in map(self.functions.__getitem__, call.functions):
            if isinstance(function.returns, ir.OptionalT):  # it may end without a `return`
                yield ()
            inner = self.in_callee(call, function)
            for node in ir.walk(*function.body):
                if isinstance(node, ir.Return) and node.value is not None:
                    yield inner.contents(node.value)

    def are_apart(self, one: Contents, other: Contents) -> bool:
        """Return whether one value, in any iteration, differs from the other in every other iteration."""
        labels = {fact.slot: fact.label for fact in one if isinstance(fact, Tag)}
        if any(isinstance(fact, Tag) and labels.get(fact.slot, fact.label) != fact.label for fact in other):
            return True
        return {fact.part for fact in _find_common([one, other]) if isinstance(fact, Copy)} >= set(self.parts)

    def locate_item(self, value: ir.Expr) -> tuple[Slot, ...] | None:
        """Return a slot of a value for each part of the loop's item, or None if it lacks one."""
        slots = {fact.part: fact.slot for fact in reversed(self.contents(value)) if isinstance(fact, Copy)}
        if len(slots) < len(self.parts):
            return None
        return tuple(slots[part] for part in self.parts)

    def is_item(self, value: ir.Expr) -> bool:
        """Return whether a value is the one part of the loop's item."""
        return self.locate_item(value) == ((),)


def _list_parts(type_: ir.Type) -> Iterator[Slot]:
    """Yield the slots of the components that together determine a value."""
    components: list[tuple[Hashable, ir.Type]] = []
    if isinstance(type_, ir.TupleT):
        components += enumerate(type_.items)
    elif isinstance(type_, ir.RecordT):
        components += zip(type_.names, type_.items, strict=True)
    if not components:
        yield ()
    for step, component in components:
        yield from ((step, *slot) for slot in _list_parts(component))


def _bind(pattern: ir.Pattern, contents: Contents) -> Iterator[tuple[str, Contents]]:
    if pattern.name:
        yield pattern.name, contents
    steps = pattern.type.names if isinstance(pattern.type, ir.RecordT) else range(len(pattern.items))
    for step, item in zip(steps, pattern.items, strict=False):
        yield from _bind(item, _select(contents, step))


def _select(contents: Contents, step: Hashable) -> Contents:
    return tuple(fact._replace(slot=fact.slot[1:]) for fact in contents if fact.slot[:1] == (step,))


def _find_common(alternatives: Iterable[Contents]) -> Contents:
    first, *others = list(alternatives) or [()]
    return tuple(fact for fact in first if all(fact in other for other in others))
