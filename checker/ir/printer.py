"""Print the IR in a stable, Python-like format with explicit types and conversions."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from enum import Enum
from types import MappingProxyType
from typing import Any

from ...models.language.records import is_signed
from ...models.language.values import Symbol
from .. import ir
from .features import heard_class


def show(program: ir.Program) -> str:
    """Format a program, with a trailing newline."""
    return "\n".join(_program(program)) + "\n"


def show_expr(expr: ir.Expr) -> str:
    """Format an expression."""
    return EXPRESSIONS[type(expr)](expr)


def _program(program: ir.Program) -> Iterator[str]:
    yield f"protocol {program.name}"
    for setting in program.parameters:
        yield f"  parameter {setting.name}: {setting.type} = {_value(setting.default)}"
    for cluster in program.clusters:
        yield f"  cluster {cluster.name}: {cluster.process.classes[0].__name__} * {cluster.size}"
    yield f"  network {program.network!r}"
    for number, fault in enumerate(program.faults):
        conditions = (
            f" when {condition.function}" for condition in program.fault_conditions if condition.fault == number
        )
        yield f"  fault {_fault(fault)}{''.join(conditions)}"
    yield from _fields(program.shared)
    yield from _named("initial", program.initial)
    yield from _named("action", program.actions)
    yield from _named("history", program.histories)
    yield from _named("constraint", program.constraints)
    yield from _named("assume", tuple(assumption.function for assumption in program.assumptions))
    yield from _named("fits", program.rules)
    yield from (f"  invariant {_property(p)}" for p in program.invariants)
    yield from (f"  step invariant {_property(p)}" for p in program.step_invariants)
    yield from (f"  lemma {_property(p)}" for p in program.lemmas)
    yield from (f"  not symmetric {notice.name}: {notice.why}" for notice in program.notices)
    for process in program.processes:
        yield from ("", *_process(process))
    for name in sorted(program.functions):
        yield from ("", *_function(program.functions[name]))


def _fault(fault: object) -> str:
    text = repr(fault)
    of = getattr(fault, "of", None)
    return text.replace(repr(of), of.__name__) if isinstance(of, type) else text


def _named(kind: str, names: Sequence[str]) -> Iterator[str]:
    yield from (f"  {kind} {name}" for name in names)


def _property(prop: ir.Property) -> str:
    extra = [f"vacuous unless {prop.witness}"] if prop.witness else []
    if prop.between_crashes:
        extra.append("between crashes")
    return prop.name + (f" ({', '.join(extra)})" if extra else "")


def _process(process: ir.ProcessClass) -> Iterator[str]:
    yield f"process {process.name}"
    yield from _fields(process.fields)
    yield from _named("action", process.actions)
    for handler in process.handlers:
        yield f"  receive {'and keep ' if handler.keeps else ''}{handler.message}: {handler.function}"
    yield from _named("restart", [process.restart] if process.restart else [])


def _fields(fields: Sequence[ir.Field]) -> Iterator[str]:
    for field in fields:
        yield f"  {field.keeping.value} {field.name}: {field.type} = {show_expr(field.default)}"


def _function(function: ir.Function) -> Iterator[str]:
    parameters = ", ".join(f"{p.name}: {p.type}" for p in function.parameters)
    yield f"{'quorum ' if function.quorum else ''}def {function.name}({parameters}) -> {function.returns}"
    yield from _block(function.body, "  ")


def _block(body: Sequence[ir.Stmt], margin: str) -> Iterator[str]:
    if not body:
        yield f"{margin}pass"
    for stmt in body:
        yield from (margin + line for line in STATEMENTS[type(stmt)](stmt))


def _assign(s: ir.Assign) -> Iterator[str]:
    yield f"{', '.join(map(_target, s.targets))} = {', '.join(map(show_expr, s.values))}"


def _target(target: ir.Target) -> str:
    if isinstance(target, ir.ToLocal):
        return f"{target.name}: {target.type}"
    owner = "self" if target.process is None else show_expr(target.process)
    return f"{owner}.{target.name}"


def _if(s: ir.If) -> Iterator[str]:
    yield f"if {show_expr(s.test)}"
    yield from _block(s.then, "  ")
    if s.other:
        yield "else"
        yield from _block(s.other, "  ")


def _for(s: ir.For) -> Iterator[str]:
    keyword = "for each" if s.is_exhaustive else "for"
    yield f"{keyword} {_pattern(s.target)} in {show_expr(s.iterable)}"
    yield from _block(s.body, "  ")


def _line(text: Callable[[Any], str]) -> Callable[[Any], Iterator[str]]:
    return lambda stmt: iter((text(stmt),))


STATEMENTS: MappingProxyType[type[ir.Stmt], Callable[[Any], Iterator[str]]] = MappingProxyType(
    {
        ir.Assign: _assign,
        ir.If: _if,
        ir.For: _for,
        ir.Require: _line(lambda s: f"require {show_expr(s.condition)}"),
        ir.Assert: _line(lambda s: f"assert {show_expr(s.condition)}"),
        ir.Send: _line(lambda s: f"send {show_expr(s.message)} to {show_expr(s.to)}"),
        ir.Broadcast: _line(lambda s: f"send {show_expr(s.message)} to each of {show_expr(s.to)}"),
        ir.Disconnect: _line(lambda s: f"disconnect from {show_expr(s.peer)}"),
        ir.Sync: _line(lambda s: "sync"),
        ir.Interrupt: _line(lambda s: "interrupt"),
        ir.Perform: _line(lambda s: f"do {show_expr(s.call)}"),
        ir.Return: _line(lambda s: "return" if s.value is None else f"return {show_expr(s.value)}"),
        ir.Break: _line(lambda s: "break"),
        ir.Continue: _line(lambda s: "continue"),
    }
)
"""The formatter for each statement class."""


def _pattern(pattern: ir.Pattern) -> str:
    return f"({', '.join(map(_pattern, pattern.items))})" if pattern.items else pattern.name


def _value(value: object) -> str:
    if isinstance(value, Enum):
        return f"{type(value).__name__}.{value.name}"
    if isinstance(value, frozenset):
        return "{" + ", ".join(sorted(map(_value, value))) + "}"
    if isinstance(value, tuple):
        return f"({', '.join(map(_value, value))}{',' if len(value) == 1 else ''})"
    return f"{type(value).__name__}[{value.index}]" if isinstance(value, Symbol) else repr(value)


def _comma_separated(exprs: Sequence[ir.Expr]) -> str:
    return ", ".join(map(show_expr, exprs))


def _attribute(owner: ir.Expr, name: str) -> str:
    return f"{show_expr(owner)}.{name}"


def _infix(left: ir.Expr, operator: str, right: ir.Expr) -> str:
    return f"({show_expr(left)} {operator} {show_expr(right)})"


def _function_of(name: str) -> Callable[[Any], str]:
    return lambda e: f"{name}({show_expr(e.value)})"


def _comprehension(body: str, generators: Sequence[ir.Generator]) -> str:
    clauses = []
    for g in generators:
        tests = "".join(f" if {show_expr(test)}" for test in g.conditions)
        clauses.append(f"for {_pattern(g.target)} in {show_expr(g.iterable)}{tests}")
    return " ".join((body, *clauses))


def _slice(e: ir.Slice) -> str:
    lo, hi = ("" if end is None else show_expr(end) for end in (e.lo, e.hi))
    return f"{show_expr(e.value)}[{lo}:{hi}]"


def _selection(word: str, e: ir.ExtremeOf | ir.OnlyOf, key: ir.Expr | None = None) -> str:
    named = "".join(f", {name}={show_expr(given)}" for name, given in (("key", key), ("default", e.default)) if given)
    return f"{word}({_comprehension(show_expr(e.body), e.generators)}{named})"


def _heard(e: ir.Heard | ir.HeardWhere, wanted: str) -> str:
    return f"heard({show_expr(e.owner)}, {'signed ' if is_signed(heard_class(e).cls) else ''}{wanted})"


def _call(e: ir.Call) -> str:
    names = " | ".join(e.functions)
    arguments = ([] if e.owner is None else [show_expr(e.owner)]) + [show_expr(a) for a in e.arguments]
    return f"{names}({', '.join(arguments)})"


EXPRESSIONS: MappingProxyType[type[ir.Expr], Callable[[Any], str]] = MappingProxyType(
    {
        ir.Literal: lambda e: _value(e.value),
        ir.Local: lambda e: e.name,
        ir.Self: lambda e: "self",
        ir.ReadField: lambda e: _attribute(e.owner, e.name),
        ir.Parameter: lambda e: f"${e.name}" if e.owner is None else _attribute(e.owner, f"${e.name}"),
        ir.Identity: lambda e: _attribute(e.owner, "id"),
        ir.Members: lambda e: f"members({e.type})",
        ir.Peers: lambda e: _attribute(e.owner, "peers"),
        ir.Majority: lambda e: f"majority({show_expr(e.owner)}, {show_expr(e.members)})",
        ir.Processes: lambda e: _attribute(e.owner, "+".join(e.clusters)),
        ir.ProcessAt: lambda e: f"{show_expr(e.processes)}[{show_expr(e.ref)}]",
        ir.Domain: lambda e: f"domain({e.type.item})",
        ir.Sent: lambda e: _attribute(e.owner, f"sent({e.type.item.message})"),
        ir.UnderWay: lambda e: _attribute(e.owner, f"under_way({e.type.item.message})"),
        ir.UnderWayAfter: lambda e: _attribute(e.owner, f"under_way({e.type.item.message}, skip={e.skip})"),
        ir.Not: lambda e: f"(not {show_expr(e.value)})",
        ir.Logic: lambda e: "(" + f" {e.op.value} ".join(map(show_expr, e.items)) + ")",
        ir.Arithmetic: lambda e: _infix(e.left, e.op.value, e.right),
        ir.Absolute: _function_of("abs"),
        ir.Equal: lambda e: _infix(e.left, "==", e.right),
        ir.Order: lambda e: _infix(e.left, e.op.value, e.right),
        ir.Conditional: lambda e: f"({show_expr(e.then)} if {show_expr(e.test)} else {show_expr(e.other)})",
        ir.Recast: lambda e: f"recast({show_expr(e.value)}, {e.type})",
        ir.IsInstance: lambda e: f"isinstance({show_expr(e.value)}, ({', '.join(c.__name__ for c in e.classes)}))",
        ir.Unwrap: lambda e: f"{show_expr(e.value)}!",
        ir.Widen: lambda e: f"({show_expr(e.value)} as {e.type})",
        ir.IsDown: lambda e: f"is_down({show_expr(e.process)})",
        ir.IsFaulty: lambda e: f"is_faulty({show_expr(e.process)})",
        ir.Heard: lambda e: _heard(e, show_expr(e.message)),
        ir.HeardWhere: lambda e: _heard(e, f"{e.target.name}: {e.target.type} if {show_expr(e.condition)}"),
        ir.Rank: lambda e: f"rank({show_expr(e.ref)})",
        ir.Nth: lambda e: f"{e.type}.nth({show_expr(e.index)})",
        ir.MakeTuple: lambda e: f"({_comma_separated(e.items)}{',' if len(e.items) == 1 else ''})",
        ir.TupleItem: lambda e: f"{show_expr(e.value)}.{e.index}",
        ir.MakeRecord: lambda e: f"{e.type}({_comma_separated(e.items)})",
        ir.RecordItem: lambda e: _attribute(e.value, e.name),
        ir.Replace: lambda e: (
            f"replace({show_expr(e.value)}, "
            + ", ".join(f"{name}={show_expr(item)}" for name, item in zip(e.names, e.items, strict=True))
            + ")"
        ),
        ir.MakeSeq: lambda e: f"[{_comma_separated(e.items)}]",
        ir.MakeSet: lambda e: f"{{{_comma_separated(e.items)}}}",
        ir.MakeMap: lambda e: (
            "{" + ", ".join(f"{show_expr(k)}: {show_expr(v)}" for k, v in zip(e.keys, e.values, strict=True)) + "}"
        ),
        ir.Every: _function_of("every"),
        ir.Length: _function_of("len"),
        ir.Contains: lambda e: _infix(e.item, "in", e.collection),
        ir.Count: lambda e: f"count({show_expr(e.value)}, {show_expr(e.item)})",
        ir.SeqItem: lambda e: f"{show_expr(e.value)}[{show_expr(e.index)}]",
        ir.Slice: _slice,
        ir.Concat: lambda e: _infix(e.left, "++", e.right),
        ir.Repeat: lambda e: _infix(e.value, "**", e.times),
        ir.SetOperation: lambda e: _infix(e.left, e.op.value, e.right),
        ir.MapItem: lambda e: f"{show_expr(e.value)}[{show_expr(e.key)}]",
        ir.MapUpdate: lambda e: f"({show_expr(e.value)} with {show_expr(e.entries)})",
        ir.MapValues: _function_of("values"),
        ir.MapPairs: _function_of("pairs"),
        ir.Range: lambda e: f"range({show_expr(e.lo)}, {show_expr(e.hi)}, {show_expr(e.step)})",
        ir.Enumerate: lambda e: f"enumerate({show_expr(e.value)}, {show_expr(e.start)})",
        ir.Zip: lambda e: f"zip({_comma_separated(e.items)}{', strict' if e.strict else ''})",
        ir.Reversed: _function_of("reversed"),
        ir.Sorted: _function_of("sorted"),
        ir.ToSet: _function_of("set"),
        ir.ToSeq: _function_of("seq"),
        ir.Quantified: lambda e: f"{e.quantifier.value}({_comprehension(show_expr(e.body), e.generators)})",
        ir.Sum: lambda e: f"sum({_comprehension(show_expr(e.body), e.generators)})",
        ir.ExtremeOf: lambda e: _selection(e.extreme.value, e, e.key),
        ir.OnlyOf: lambda e: _selection("only", e),
        ir.SetOf: lambda e: f"{{{_comprehension(show_expr(e.body), e.generators)}}}",
        ir.SeqOf: lambda e: f"[{_comprehension(show_expr(e.body), e.generators)}]",
        ir.MapOf: lambda e: f"{{{_comprehension(f'{show_expr(e.key)}: {show_expr(e.value)}', e.generators)}}}",
        ir.Call: _call,
    }
)
"""The formatter for each expression class."""
