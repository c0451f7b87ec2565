"""Reject constants that combine members of a `Flag` without being a member themselves."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator
from enum import Flag

from ....models.language import Map, ModelError
from ....models.language.enums import enum_members
from ... import ir
from ..errors import unsupported


def check_flags(program: ir.Program) -> Iterator[ModelError]:
    """Report each constant that has a value of a `Flag` which is not in its domain."""
    fields = [*program.shared, *(field for process in program.processes for field in process.fields)]
    for node in ir.walk(*fields, *program.parameters, *program.functions.values()):
        if isinstance(node, ir.Literal | ir.ParameterOf):
            for flag in _unnamed_flags(node.value if isinstance(node, ir.Literal) else node.default):
                name = type(flag).__name__
                reason = f"the values of {name} are its named members"
                advice = f"give it a name in {name}, or use a set of the members of an Enum"
                yield unsupported(node.place, f"the unnamed flag {name}({flag.value})", reason, advice)


def _unnamed_flags(value: object) -> Iterator[Flag]:
    if isinstance(value, Flag) and value not in enum_members(type(value)):
        yield value
    elif isinstance(value, tuple | frozenset | Map):
        items = value.items() if isinstance(value, Map) else value
        for item in items:
            yield from _unnamed_flags(item)
    elif dataclasses.is_dataclass(value):
        for field in dataclasses.fields(value):
            yield from _unnamed_flags(getattr(value, field.name))
