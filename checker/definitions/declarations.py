"""The names that a model declares, as parts from which their renames can be inferred."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from enum import Enum

from ...models.language.enums import enum_members
from ..semantics import domains as d
from ..semantics.shape import MethodShape, Shape
from .compiled import ValueEncoder, member_name
from .parts import Part, Role, make_form, make_name


def list_fields(shape: Shape) -> Iterator[tuple[str, d.NamedDomain, object]]:
    """Yield each field with its cluster, which is empty for one of the protocol, and its default."""
    owners = {"": (shape.fields, shape.initial)}
    owners |= {cluster: (process.fields, process.initial) for cluster, process in shape.shapes.items()}
    for cluster, (fields, defaults) in owners.items():
        for field, default in zip(fields, defaults, strict=True):
            yield cluster, field, default


def list_choices(shape: Shape) -> Iterator[tuple[str, MethodShape]]:
    """Yield the methods whose arguments a search chooses, each with its cluster."""
    for method in (*shape.initials, *shape.actions):
        yield "", method
    for cluster, process in shape.shapes.items():
        for method in process.actions:
            yield cluster, method
        if process.restart:
            yield cluster, MethodShape(process.restart, process.restart_parameters)


def walk_domain(domain: d.Domain) -> Iterator[d.Domain]:
    """Yield a domain and its parts. A record is a declaration of its own, so its fields are left out."""
    yield domain
    if not isinstance(domain, d.RecordDomain):
        for part in domain.parts:
            yield from walk_domain(part)


def list_stored_classes(shape: Shape) -> list[type]:
    """Return the classes of the records, messages, enums and symbols that fields can hold."""
    return list_classes(field.domain for _, field, _ in list_fields(shape))


def list_classes(roots: Iterable[d.Domain]) -> list[type]:
    """Return the classes that occur in the values of some domains."""
    domains = list(roots)
    for domain in domains:  # grows while it is read
        domains += domain.parts
    return list(
        dict.fromkeys(
            domain.cls for domain in domains if isinstance(domain, d.RecordDomain | d.EnumDomain | d.SymbolDomain)
        )
    )


def list_declarations(shape: Shape) -> Iterator[Part]:
    """Yield a part for each declared name. It has enough of the declaration to tell most from each other."""
    for form in _list_forms(shape):
        yield Part(Role.CONTEXT, "", form)


def _list_forms(shape: Shape) -> Iterator[str]:
    protocol = shape.protocol
    for name, value in protocol.parameters.items():
        yield make_form([name in protocol._clusters, type(value) is int], make_name("parameter", name))
    domains = []
    for cluster, field, default in list_fields(shape):
        encoder = ValueEncoder()
        names = [encoder.refer(name) for name in (make_name("field", cluster, field.name), *_owner(cluster))]
        is_scalar = isinstance(default, int | Enum)  # others depend on the bounds
        yield encoder.finish(names, _kinds(field.domain), encoder.value(default if is_scalar else None))
        domains.append(field.domain)
    for record in shape.resolver.records:
        cls = make_name("class", record.cls.__name__)
        yield make_form("record", cls)
        for name, domain in zip(record.field_names, record.items, strict=True):
            yield make_form(_kinds(domain), make_name("item", record.cls.__name__, name), cls)
        domains += record.items
    for cluster, process in shape.shapes.items():
        for message, handler in process.handlers.items():
            step = make_name("step", cluster, handler.name)
            yield make_form("handler", step, make_name("class", message.__name__), *_owner(cluster))
    for cluster, method in list_choices(shape):
        step = make_name("step", cluster, method.name)
        yield make_form("action", step, *_owner(cluster))
        for argument in method.parameters:
            yield make_form(_kinds(argument.domain), make_name("argument", cluster, method.name, argument.name), step)
            domains.append(argument.domain)
    yield from _list_values(domains, protocol.parameters.values())


def _list_values(domains: Iterable[d.Domain], parameters: Iterable[object]) -> Iterator[str]:
    parts = [part for domain in domains for part in walk_domain(domain)]
    enums = [part.cls for part in parts if isinstance(part, d.EnumDomain)]
    enums += [type(value) for value in parameters if isinstance(value, Enum)]
    for cls in dict.fromkeys(enums):
        yield make_form("enum", make_name("class", cls.__name__))
        for member in enum_members(cls):
            yield make_form("member", member_name(member))
    for part in parts:
        if isinstance(part, d.SymbolDomain):
            yield make_form("symbol", make_name("class", part.cls.__name__))


def _owner(cluster: str) -> list[str]:
    return [make_name("parameter", cluster)] if cluster else []


def _kinds(domain: d.Domain) -> list[str]:
    return [type(part).__name__ for part in walk_domain(domain)]
