"""The declarations that give meaning to code which is not compiled, and which its source does not show.

`a == b` depends on the fields of a record, `a < b` on their order, and `level >= 2` on the numbers of an enum. Such
code has no types, so every class that it can reach counts.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator
from enum import Enum

from ...models.language import Protocol
from ...models.language.enums import enum_members
from ...models.language.parameters import Derived, source_parameters
from ...models.language.records import is_record_like, record_fields
from ..semantics.shape import Shape
from .compiled import ValueEncoder, member_name
from .declarations import list_classes, list_fields
from .parts import Part, Role, make_form, make_name


def list_meanings(shape: Shape, attributes: Collection[str], mentioned: Collection[type]) -> Iterator[Part]:
    """Yield a part for each declaration behind some attributes and classes. One that only a change has is harmless."""
    domains = [field.domain for _, field, _ in list_fields(shape) if field.name in attributes]
    domains += [record for record in shape.resolver.records if record.cls in mentioned]
    for cls in dict.fromkeys([*mentioned, *list_classes(domains)]):
        if is_record_like(cls):
            items = [make_name("item", cls.__name__, name) for name in record_fields(cls)]
            yield _make_part(make_name("class", cls.__name__), make_form("fields", *items))
        elif issubclass(cls, Enum) and (issubclass(cls, int | str) or "value" in attributes):
            for member in enum_members(cls):
                yield _make_part(member_name(member), make_form(ValueEncoder().value(member.value)))
    for name in shape.protocol.parameters:
        if name in attributes:
            yield _make_part(make_name("parameter", name), _make_rule_form(shape.protocol, name))


def _make_part(name: str, form: str) -> Part:
    return Part(Role.SETTING, "", make_form("meaning", name), form)


def list_rules(protocol: Protocol, name: str) -> Iterable[list[str]]:
    """Return the words of each rule from which a parameter is derived."""
    defaults = [protocol._defaults.get(source) for source in source_parameters(type(protocol), [name])]
    return sorted(re.findall(r"\w+|\S", default.rule) for default in defaults if isinstance(default, Derived))


def _make_rule_form(protocol: Protocol, name: str) -> str:
    encoder = ValueEncoder()
    words = [word for rule in list_rules(protocol, name) for word in rule]
    return encoder.finish(
        [encoder.refer(make_name("parameter", word)) if word in protocol.parameters else word for word in words]
    )
