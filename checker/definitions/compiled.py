"""Forms of compiled code. Constants are evaluated there, and comments and positions are gone."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import fields, is_dataclass
from enum import Enum

from ...models.language import Process, Protocol, Ref, Symbol
from ...models.language.arithmetic import names_in
from ...models.language.enums import enum_members
from ...models.language.literals import StringLiteral
from .. import ir
from ..ir.frozen import Frozen
from .parts import FormBuilder, make_name

_IGNORED = ("place", "type", "most")

_DEFINED_BY_TYPE = (ir.Members, ir.Sent, ir.UnderWay, ir.MakeRecord, ir.Nth)
"""Expressions whose operand is a class. Other types are inferred, and change when a record gains a field."""

QUORUM_RULE = "is_quorum"


def source_name(function: str) -> str:
    """Strip the class and the specialisation from the name of an IR function."""
    plain = re.sub(r"^(\w+)\[\w+\]\.", r"\1.", function)  # the copy of a handler for one class of message
    return plain.partition("[")[0].partition("@")[0].rpartition(".")[2]


def member_name(member: Enum) -> str:
    """Return the name of an enum member. The class of a string changes with every other string that it allows."""
    return make_name("member", "" if isinstance(member, StringLiteral) else type(member).__name__, member.name)


def owners_of(program: ir.Program, owner: ir.Type | None) -> list[str]:
    """Return the clusters of a process type. The protocol, and the owner of a plain function, have an empty name."""
    if not isinstance(owner, ir.ProcessT):
        return [""]
    return [cluster.name for cluster in program.clusters if cluster.process.classes[0] in owner.classes]


def field_names(program: ir.Program, owner: ir.Type | None, field: str) -> list[str]:
    """Return the names of a field in each cluster of its owner."""
    return [make_name("field", cluster, field) for cluster in owners_of(program, owner)]


def function_names(program: ir.Program, function: ir.Function) -> list[str]:
    """Return the names of a function in each cluster of its owner. An override has those of its base."""
    return [make_name("function", owner, source_name(function.name)) for owner in owners_of(program, function.owner)]


def list_uses(program: ir.Program, nodes: Iterable[ir.Node]) -> Iterator[str]:
    """Yield the names of the functions that these nodes call, and of the parameters that they read."""
    for node in nodes:
        if isinstance(node, ir.Parameter):
            yield make_name("parameter", node.name)
        elif isinstance(node, ir.Majority):
            yield from (make_name("function", owner, QUORUM_RULE) for owner in owners_of(program, node.owner.type))
        elif isinstance(node, ir.Call):
            for callee in node.functions:
                yield from function_names(program, program.functions[callee])


def local_name(program: ir.Program, function: ir.Function, variable: str) -> str:
    """Return the name of a local variable, which all overrides of a method share."""
    return make_name("local", *owners_of(program, function.owner), source_name(function.name), variable)


def is_generated(variable: str) -> bool:
    """Return whether the compiler has named a local variable, which it does by its position."""
    return "$" in variable or variable.startswith("_t_")


class ValueEncoder(FormBuilder):
    """Builder of a form that contains values."""

    def value(self, value: object) -> object:
        """Return the data for a constant."""
        if isinstance(value, Enum):
            return self.refer(member_name(value))
        if isinstance(value, Symbol):
            return self.refer(make_name("class", type(value).__name__)), value.index
        if isinstance(value, Ref):
            return self.refer(make_name("parameter", value.cluster)), value.index
        if isinstance(value, Mapping):
            return "map", [self.value(item) for item in sorted(value.items(), key=_order_of)]
        if isinstance(value, set | frozenset):
            return "set", [self.value(item) for item in sorted(value, key=_order_of)]
        if isinstance(value, tuple | list):
            return [self.value(item) for item in value]
        if is_dataclass(value) and not isinstance(value, type):
            items = [self.value(getattr(value, field.name)) for field in fields(value)]
            return self.refer(make_name("class", type(value).__name__)), items
        return repr(value)


def _order_of(value: object) -> str:
    """Return a sort key that is the same in every process. That of an enum member survives its rename."""
    if isinstance(value, Enum):
        return f"{list(enum_members(type(value))).index(value):06}"
    if isinstance(value, tuple):
        return repr([_order_of(item) for item in value])
    if isinstance(value, set | frozenset):
        return repr(sorted(map(_order_of, value)))
    if is_dataclass(value) and not isinstance(value, type):
        return repr([_order_of(getattr(value, field.name)) for field in fields(value)])
    return repr(value)


class CodeEncoder(ValueEncoder):
    """Builder of one form of compiled code.

    The locals of a whole function are numbered. A form of a single statement has them by name instead, since other
    forms assign them: `names_locals` is then set.
    """

    def __init__(self, program: ir.Program, function: ir.Function | None, *, names_locals: bool = False) -> None:
        super().__init__()
        self._program, self._function, self._names_locals = program, function, names_locals
        self._numbers: dict[str, int] = {}

    def code(self, node: object) -> object:
        """Return the data for a node, a type, or a tuple of them."""
        match node:
            case tuple():
                return [self.code(item) for item in node]
            case ir.Local() | ir.ToLocal() | ir.Variable() | ir.Pattern(items=()):
                return self._local(node.name)
            case ir.Literal():
                return "constant", self.value(node.value)
            case ir.Parameter():
                return self.refer(make_name("parameter", node.name))
            case ir.Assert():
                return "assert", self.code(node.condition)
            case ir.Call() | ir.Majority():
                arguments = node.arguments if isinstance(node, ir.Call) else (node.members,)
                return "call", self._refer_all(list_uses(self._program, [node])), self.code((node.owner, arguments))
            case ir.ReadField():
                names = field_names(self._program, node.owner.type, node.name)
                return "read", self._refer_all(names), self.code(node.owner)
            case ir.ToField():
                assert self._function is not None
                owner = node.process.type if node.process else self._function.owner
                return "write", self._refer_all(field_names(self._program, owner, node.name)), self.code(node.process)
            case ir.RecordItem():
                return "item", self._items(node.value.type, node.name), self.code(node.value)
            case ir.Replace():
                items = [self._items(node.value.type, name) for name in node.names]
                return "replace", items, self.code((node.value, node.items))
            case ir.Processes():
                clusters = [make_name("parameter", cluster) for cluster in node.clusters]
                return "processes", self._refer_all(clusters), self.code(node.owner)
            case ir.RecordT() | ir.SymbolT():
                return self.code(node.cls)
            case ir.EnumT():
                return self.value(frozenset(enum_members(node.cls)))
            case ir.Int():
                return "int"
            case Frozen():
                return self._node(node)
            case type() if issubclass(node, Process | Protocol):
                own = [cluster for cluster in self._program.clusters if issubclass(cluster.process.classes[0], node)]
                return self._refer_all(make_name("parameter", cluster.name) for cluster in own)
            case type():
                return self.refer(make_name("class", node.__name__))
            case Enum():
                return node.name
        return repr(node)

    def _node(self, node: Frozen) -> object:
        operands = [vars(node)[name] for name in node.__match_args__ if name not in _IGNORED]
        if isinstance(node, _DEFINED_BY_TYPE):
            operands.append(node.type)
        domain = self.domain(node.type) if isinstance(node, ir.Domain) else None
        return type(node).__name__, self.code(tuple(operands)), domain

    def domain(self, type_: ir.Type) -> object:
        """Return the data for a type whose values a property ranges over, so that its bounds count."""
        bounds: tuple[ir.Bound, ...] = ()
        if isinstance(type_, ir.Int):
            bounds = type_.lo, type_.hi
        elif isinstance(type_, ir.SeqT):
            bounds = (type_.most,)
        own = [self._bound(bound) for bound in bounds]
        return self.code(type_), own, [self.domain(part) for part in ir.parts(type_)]

    def _bound(self, bound: ir.Bound) -> object:
        words = re.findall(r"\w+|\S", str(bound))
        return [self.refer(make_name("parameter", word)) if word in names_in(bound or 0) else word for word in words]

    def _local(self, variable: str) -> object:
        if self._function and self._names_locals and not is_generated(variable):
            return self.refer(local_name(self._program, self._function, variable))
        return "local", self._numbers.setdefault(variable, len(self._numbers))

    def _items(self, record: ir.Type, item: str) -> object:
        if isinstance(record, ir.SentT):
            return item
        return self._refer_all(make_name("item", variant.cls.__name__, item) for variant in ir.variants(record))

    def _refer_all(self, names: Iterable[str]) -> object:
        return [self.refer(name) for name in dict.fromkeys(names)]


def function_form(program: ir.Program, function: ir.Function) -> str:
    """Return the form of a function's parameters and body."""
    encoder = CodeEncoder(program, function)
    return encoder.finish(encoder.code((function.parameters, function.body)))
