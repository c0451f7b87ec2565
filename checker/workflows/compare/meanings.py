"""Find the declarations that give the same code another meaning. A property that has not changed may then say less."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator
from enum import Enum

from ....models.language import Protocol
from ....models.language.enums import enum_members
from ....models.language.parameters import Derived, source_parameters
from ....models.language.records import is_signed
from ... import ir
from ...definitions.compiled import member_name
from ...definitions.events import EventKind
from ...definitions.monitors import list_monitored
from ...definitions.parts import NO_RENAMES, Renames, rename, split_name
from ...ir.callgraph import walk_reachable
from ...ir.type_bounds import walk_types
from .pair import Pair
from .weakening import Weakening


def list_changed_meanings(pair: Pair) -> Iterator[Weakening]:
    """Yield each such declaration."""
    old, new = pair.base.definitions.program, pair.candidate.definitions.program
    if old is None or new is None:
        return
    yield from _list_changed_rules(pair, old)
    yield from _list_changed_records(pair, old)
    numbers = dict(_list_numbers(new))
    for name, before in dict(_list_numbers(old)).items():
        own = pair.renames.get(name, name)
        if (now := numbers.get(own, before)) != before:
            yield Weakening(f"changed {'.'.join(split_name(own)[1])} from {before} to {now}", is_certain=False)
    unsigned = {
        record.cls.__name__ for record in pair.candidate.instance.shape.resolver.records if not is_signed(record.cls)
    }
    for record in pair.base.instance.shape.resolver.records if old.hears else ():
        if is_signed(record.cls) and (name := rename(pair.renames, "class", record.cls.__name__)) in unsigned:
            yield Weakening(f"{name} is no longer signed, so a process hears only what was sent to it")


def _list_numbers(program: ir.Program) -> Iterator[tuple[str, int]]:
    """Yield the members of each `IntEnum` with their numbers."""
    nodes = [node for node in ir.walk(*program.functions.values()) if isinstance(node, ir.Expr)]
    classes = {part.cls for part in walk_types({node.type for node in nodes}) if isinstance(part, ir.EnumT)}
    classes |= {type(node.value) for node in nodes if isinstance(node, ir.Literal) and isinstance(node.value, Enum)}
    for cls in sorted(classes, key=lambda cls: cls.__name__):
        if issubclass(cls, int):
            yield from ((member_name(member), member.value) for member in enum_members(cls))


def _list_changed_records(pair: Pair, program: ir.Program) -> Iterator[Weakening]:
    """Yield the claims that tell whole records apart, where those have gained or lost a field."""
    now = {record.cls.__name__: record.field_names for record in pair.candidate.instance.shape.resolver.records}
    for record in pair.base.instance.shape.resolver.records:
        name = rename(pair.renames, "class", record.cls.__name__)
        before = {rename(pair.renames, "item", record.cls.__name__, item) for item in record.field_names}
        if changed := sorted(before.symmetric_difference(now.get(name, before))):
            for claim, code in _list_claims(pair).items():
                compared = [type_ for node in walk_reachable(program, *code) for type_ in _list_compared(node)]
                if any(isinstance(part, ir.RecordT) and part.cls is record.cls for part in walk_types(compared)):
                    text = f"changed the fields of {name}, which {claim} compares as a whole"
                    yield Weakening(text, changed, is_certain=False, summary=", ".join(changed))


def _list_claims(pair: Pair) -> dict[str, list[ir.Node]]:
    """Return the code of each property of the base with its ghost writes, and that of the assertions."""
    code = pair.base.definitions.compiled
    assert code is not None
    claims = defaultdict[str, list[ir.Node]](list)
    for declared in (*code.program.properties, *code.program.temporal):
        claim = f"the property {declared.name}"
        claims[claim].append(code.program.functions[declared.function])
        ghosts = list_monitored(code.define([[declared.function]]))
        for step in code.steps:
            writes = [event for event in step.events if event.kind is EventKind.GHOST and ghosts & {*event.targets}]
            claims[claim] += step.slice(writes).own
    for step in code.steps:
        kinds = EventKind.ASSERTION, EventKind.PRECONDITION
        claims["an assertion"] += step.slice([event for event in step.events if event.kind in kinds]).own
    return claims


def _list_compared(node: ir.Node) -> list[ir.Type]:
    """Return the types whose equality or order decides the result of a node. `any` and `all` do not count items."""
    operands = [child for child in ir.children(node) if isinstance(child, ir.Expr)]
    match node:
        case ir.Equal() if any(map(_is_empty, operands)):
            return []
        case ir.Equal() | ir.Order() | ir.Sorted() | ir.Heard():
            return [operand.type for operand in operands]
        case ir.Contains(item=item) | ir.Count(item=item) | ir.MapItem(key=item):
            return [item.type]
        case ir.ExtremeOf():
            return [(node.key or node.body).type]
        case ir.Sum() | ir.SeqOf() | ir.OnlyOf():
            operands = [generator.iterable for generator in node.generators]
        case ir.SetOperation(op=ir.SetOp.UNION):
            return []
        case ir.Length() | ir.SetOperation() | ir.MapValues() | ir.MapPairs() | ir.ToSeq() | ir.For():
            pass
        case _:
            return []
    return [ir.parts(operand.type)[0] for operand in operands if isinstance(operand.type, ir.SetT | ir.MapT)]


def _is_empty(expr: ir.Expr) -> bool:
    if isinstance(expr, ir.Widen):
        return _is_empty(expr.value)
    if isinstance(expr, ir.Literal):
        return expr.value in (None, (), frozenset())
    return isinstance(expr, ir.MakeSeq | ir.MakeSet) and not expr.items


def _list_changed_rules(pair: Pair, program: ir.Program) -> Iterator[Weakening]:
    """Yield the derived parameters that code reads, and that keep their value only at the compared bounds."""
    old, new = pair.base.version.protocol, pair.candidate.version.protocol
    nodes = ir.walk(*program.functions.values())
    for name in sorted({node.name for node in nodes if isinstance(node, ir.Parameter)}):
        own = rename(pair.renames, "parameter", name)
        before, now = _spell_rule(old, name, pair.renames), _spell_rule(new, own, NO_RENAMES)
        if before != now and old.parameters[name] == new.parameters.get(own):
            yield Weakening(f"changed the rule of the derived parameter {own}", now, is_certain=False)


def _spell_rule(protocol: Protocol, name: str, renames: Renames) -> list[list[str]]:
    """Return the words of the rules from which a parameter is derived."""
    defaults = [protocol._defaults.get(source) for source in source_parameters(type(protocol), [name])]
    rules = [re.findall(r"\w+|\S", default.rule) for default in defaults if isinstance(default, Derived)]
    return sorted([rename(renames, "parameter", word) for word in rule] for rule in rules)
