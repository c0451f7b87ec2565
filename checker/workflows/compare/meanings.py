"""Find the declarations that give the same code another meaning. A property that has not changed may then say less."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from contextlib import suppress
from enum import Enum
from typing import NamedTuple

from ....models.language import ModelError, Protocol
from ....models.language.enums import enum_members
from ....models.language.errors import as_written
from ....models.language.records import is_signed
from ....models.language.recovery import recovery_goals
from ... import ir
from ...definitions.compiled import member_name, source_name
from ...definitions.events import EventKind
from ...definitions.meanings import list_rules
from ...definitions.monitors import CompiledCode, list_monitored
from ...definitions.parts import NO_RENAMES, Part, Renames, rename, split_name
from ...ir.callgraph import walk_reachable
from ...ir.type_bounds import walk_types
from .goals import compile_goal
from .pair import Pair
from .side import Side
from .weakening import Weakening


class _Claim(NamedTuple):
    """The code that decides a property or a premise, and the program that has its callees."""

    title: str
    program: ir.Program
    code: Sequence[ir.Node]


def list_changed_meanings(pair: Pair, *, with_goals: bool) -> Iterator[Weakening]:
    """Yield each such declaration.

    Recovery goals take time to compile. They are only needed if their digests, which cover all declarations that they
    can reach, have changed.
    """
    old, new = pair.base.definitions.program, pair.candidate.definitions.program
    if old is None or new is None:
        return
    old_goals, new_goals = (list(_list_goals(side)) if with_goals else [] for side in (pair.base, pair.candidate))
    old_nodes, new_nodes = _list_nodes(old, old_goals), _list_nodes(new, new_goals)
    yield from _list_changed_rules(pair, old_nodes)
    yield from _list_changed_records(pair, old_goals)
    numbers = dict(_list_numbers(new_nodes))
    for name, before in dict(_list_numbers(old_nodes)).items():
        own = pair.renames.get(name, name)
        if (now := numbers.get(own, before)) != before:
            yield Weakening(f"changed {'.'.join(split_name(own)[1])} from {before} to {now}", is_certain=False)
    unsigned = {
        record.cls.__name__ for record in pair.candidate.instance.shape.resolver.records if not is_signed(record.cls)
    }
    for record in pair.base.instance.shape.resolver.records if old.hears else ():
        if is_signed(record.cls) and (name := rename(pair.renames, "class", record.cls.__name__)) in unsigned:
            yield Weakening(f"{name} is no longer signed, so a process hears only what was sent to it")


def _list_goals(side: Side) -> Iterator[_Claim]:
    """Yield the goals that compile. Any other has no proof once its digests change."""
    protocol = side.definitions.shape.protocol
    for goal in recovery_goals(type(protocol)):
        with suppress(ModelError):
            with side.version.imported.activate():
                code, functions = compile_goal(protocol, goal)
            predicates = [code.program.functions[name] for name in functions]
            yield _Claim(f"the recovery goal {goal.name}", code.program, predicates)


def _list_nodes(program: ir.Program, goals: Sequence[_Claim]) -> list[ir.Expr]:
    nodes = list(ir.walk(*program.functions.values()))
    for goal in goals:
        nodes += walk_reachable(goal.program, *goal.code)
    return [node for node in nodes if isinstance(node, ir.Expr)]


def _list_numbers(nodes: Sequence[ir.Expr]) -> Iterator[tuple[str, int]]:
    """Yield the members of each `IntEnum` with their numbers."""
    classes = {part.cls for part in walk_types({node.type for node in nodes}) if isinstance(part, ir.EnumT)}
    classes |= {type(node.value) for node in nodes if isinstance(node, ir.Literal) and isinstance(node.value, Enum)}
    for cls in sorted(classes, key=lambda cls: cls.__name__):
        if issubclass(cls, int):
            yield from ((member_name(member), member.value) for member in enum_members(cls))


def _list_changed_records(pair: Pair, goals: Sequence[_Claim]) -> Iterator[Weakening]:
    """Yield the claims that tell whole records apart, where those have gained or lost a field."""
    now = {record.cls.__name__: record.field_names for record in pair.candidate.instance.shape.resolver.records}
    for record in pair.base.instance.shape.resolver.records:
        name = rename(pair.renames, "class", record.cls.__name__)
        before = {rename(pair.renames, "item", record.cls.__name__, item) for item in record.field_names}
        if changed := sorted(before.symmetric_difference(now.get(name, before))):
            claims = (*_list_claims(pair), *goals)
            for title in dict.fromkeys(claim.title for claim in claims if _compares_whole(claim, record.cls)):
                text = f"changed the fields of {name}, which {title} compares as a whole"
                yield Weakening(text, changed, is_certain=False, summary=", ".join(changed))


def _compares_whole(claim: _Claim, record: type) -> bool:
    compared = [type_ for node in walk_reachable(claim.program, *claim.code) for type_ in _list_compared(node)]
    return any(isinstance(part, ir.RecordT) and part.cls is record for part in walk_types(compared))


def _list_claims(pair: Pair) -> Iterator[_Claim]:
    """Yield the properties, assertions and premises of the base, and the monitors of its goals."""
    code = pair.base.definitions.compiled
    assert code is not None
    program = code.program
    functions = defaultdict[str, list[str]](list)
    for declared in (*program.properties, *program.temporal):
        functions[f"the property {declared.name}"].append(declared.function)
    for declared in program.properties:
        functions[f"the property {declared.name}"] += filter(None, [declared.witness])
    premises = {
        "assumption": [assumption.function for assumption in program.assumptions],
        "constraint": program.constraints,
        "fault condition": [condition.function for condition in program.fault_conditions],
    }
    for kind, names in premises.items():
        for name in names:
            functions[f"the {kind} {as_written(source_name(name))}"].append(name)
    for title, names in functions.items():
        predicates = [program.functions[name] for name in names]
        yield _Claim(title, program, [*predicates, *_list_ghost_writes(code, code.define([names]))])
    for goal in recovery_goals(program.cls):
        parts = pair.base.definitions.get(("recovery goal", goal.name)).parts
        yield _Claim(f"the recovery goal {goal.name}", program, list(_list_ghost_writes(code, parts)))
    assertions: list[ir.Node] = []
    for step in code.steps:
        kinds = EventKind.ASSERTION, EventKind.PRECONDITION
        assertions += step.slice([event for event in step.events if event.kind in kinds]).own
    yield _Claim("an assertion", program, assertions)


def _list_ghost_writes(code: CompiledCode, parts: Sequence[Part]) -> Iterator[ir.Node]:
    """Yield the code that decides the ghosts of a definition."""
    ghosts = list_monitored(parts)
    for step in code.steps:
        writes = [event for event in step.events if event.kind is EventKind.GHOST and ghosts & {*event.targets}]
        yield from step.slice(writes).own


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


def _list_changed_rules(pair: Pair, nodes: Sequence[ir.Expr]) -> Iterator[Weakening]:
    """Yield the derived parameters that code reads, and that keep their value only at the compared bounds."""
    old, new = pair.base.version.protocol, pair.candidate.version.protocol
    for name in sorted({node.name for node in nodes if isinstance(node, ir.Parameter)}):
        own = rename(pair.renames, "parameter", name)
        before, now = _spell_rule(old, name, pair.renames), _spell_rule(new, own, NO_RENAMES)
        if before != now and old.parameters[name] == new.parameters.get(own):
            yield Weakening(f"changed the rule of the derived parameter {own}", now, is_certain=False)


def _spell_rule(protocol: Protocol, name: str, renames: Renames) -> list[list[str]]:
    """Return the words of the rules from which a parameter is derived."""
    return sorted([rename(renames, "parameter", word) for word in rule] for rule in list_rules(protocol, name))
