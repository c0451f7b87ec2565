"""JSON encoding of model values.

Identities are written as `"servers[0]"`, symbols as `"Value[0]"`, enum members by name and records as objects. A union
member has a `type` and `fields`. Sets and maps follow the order of their domain.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import singledispatch
from typing import Any

from ...checker.semantics.domains import (
    BoolDomain,
    DictDomain,
    Domain,
    EnumDomain,
    IdentityDomain,
    IntDomain,
    MapDomain,
    NamedDomain,
    NoneDomain,
    OptionalDomain,
    RecordDomain,
    SequenceDomain,
    SetDomain,
    SymbolDomain,
    TupleDomain,
    UnionDomain,
)
from ...checker.semantics.opaque import HistoryDomain, OpaqueDomain
from ...models.language import Map
from ...models.language.external import Opaque
from ...models.language.timers import RunningTimer
from ..errors import Json, TraceError, as_array, as_object, join_pointer, make_mismatch_error
from .encoded import EncodedDict, EncodedDictPairs, EncodedPairs, EncodedRecord, EncodedSet, EncodedTuple


@singledispatch
def encode(domain: Domain, value: Any) -> Json:
    """Encode a value as JSON."""
    raise TypeError(f"no encoding for {domain}")


@singledispatch
def decode(domain: Domain, data: Json, at: str) -> Any:
    """Decode a value located at the JSON pointer `at`. Raises: `TraceError`."""
    raise TypeError(f"no encoding for {domain}")


@encode.register
def _(domain: BoolDomain, value: Any) -> Json:
    return bool(value)


@decode.register
def _(domain: BoolDomain, data: Json, at: str) -> Any:
    if isinstance(data, bool):
        return data
    raise make_mismatch_error(at, "true or false", data)


@encode.register
def _(domain: NoneDomain, value: Any) -> Json:
    return None


@decode.register
def _(domain: NoneDomain, data: Json, at: str) -> Any:
    if data is None:
        return None
    raise make_mismatch_error(at, "null", data)


@encode.register
def _(domain: OpaqueDomain, value: Any) -> Json:
    data: Json = value.load()
    return data


@decode.register
def _(domain: OpaqueDomain, data: Json, at: str) -> Any:
    try:
        return Opaque.of(data)
    except ValueError:
        raise make_mismatch_error(at, "numbers of a finite size", data) from None


@encode.register
def _(domain: HistoryDomain, value: Any) -> Json:
    return None


@encode.register
def _(domain: IntDomain, value: Any) -> Json:
    return int(value)


@decode.register
def _(domain: IntDomain, data: Json, at: str) -> Any:
    if type(data) is int and domain.lo <= data <= domain.hi:
        return data
    raise make_mismatch_error(at, str(domain), data)


@encode.register
def _(domain: EnumDomain, value: Any) -> Json:
    return str(value.name)


@decode.register
def _(domain: EnumDomain, data: Json, at: str) -> Any:
    return _decode_by_name(domain, lambda member: str(member.name), data, at)


@encode.register(IdentityDomain)
@encode.register(SymbolDomain)
def _(domain: Domain, value: Any) -> Json:
    return repr(value)


@decode.register(IdentityDomain)
@decode.register(SymbolDomain)
def _(domain: Domain, data: Json, at: str) -> Any:
    return _decode_by_name(domain, repr, data, at)


def _decode_by_name(domain: Domain, name: Callable[[Any], str], data: Json, at: str) -> Any:
    known = {name(value): value for value in domain.values()}
    if isinstance(data, str) and data in known:
        return known[data]
    raise make_mismatch_error(at, "one of " + ", ".join(known), data)


@encode.register
def _(domain: OptionalDomain, value: Any) -> Json:
    return None if value is None else encode(domain.item, value)


@decode.register
def _(domain: OptionalDomain, data: Json, at: str) -> Any:
    return None if data is None else decode(domain.item, data, at)


@encode.register
def _(domain: TupleDomain, value: Any) -> Json:
    return EncodedTuple(encode(d, v) for d, v in zip(domain.items, value, strict=True))


@decode.register
def _(domain: TupleDomain, data: Json, at: str) -> Any:
    items = as_array(data, at)
    if len(items) != len(domain.items):
        raise make_mismatch_error(at, f"{len(domain.items)} elements", data)
    return tuple(decode(d, v, join_pointer(at, i)) for i, (d, v) in enumerate(zip(domain.items, items, strict=True)))


@encode.register
def _(domain: RecordDomain, value: Any) -> Json:
    if domain.cls is RunningTimer:
        return repr(value)
    fields = encode_fields(get_record_fields(domain), [getattr(value, name) for name in domain.field_names])
    return EncodedRecord(fields, domain.cls.__name__)


@decode.register
def _(domain: RecordDomain, data: Json, at: str) -> Any:
    return domain.cls(*decode_fields(get_record_fields(domain), data, at, domain.cls))


@encode.register
def _(domain: UnionDomain, value: Any) -> Json:
    return {"type": type(value).__name__, "fields": encode(domain.of(value), value)}


@decode.register
def _(domain: UnionDomain, data: Json, at: str) -> Any:
    members = as_object(data, at)
    require_names(("type", "fields"), members, at)
    for item in domain.items:
        if item.cls.__name__ == members["type"]:
            return decode(item, members["fields"], join_pointer(at, "fields"))
    raise make_mismatch_error(join_pointer(at, "type"), str(domain), members["type"])


def get_record_fields(domain: RecordDomain) -> tuple[NamedDomain, ...]:
    """Return a record's fields with their domains."""
    return tuple(NamedDomain(name, item) for name, item in zip(domain.field_names, domain.items, strict=True))


def matches_domain(domain: Domain, data: Json) -> bool:
    """Return whether JSON is valid for a domain, ignoring added or removed record fields."""
    match domain, data:
        case RecordDomain(), dict():
            return all(
                matches_domain(field.domain, data[field.name])
                for field in get_record_fields(domain)
                if field.name in data
            )
        case UnionDomain(), {"type": name, "fields": fields}:
            return any(item.cls.__name__ == name and matches_domain(item, fields) for item in domain.items)
        case OptionalDomain(), _:
            return data is None or matches_domain(domain.item, data)
        case ((SequenceDomain() | SetDomain()), list()):
            return all(matches_domain(domain.item, item) for item in data)
    try:
        decode(domain, data, "")
    except TraceError:
        return False
    return True


def encode_fields(fields: Iterable[NamedDomain], values: Iterable[Any]) -> dict[str, Json]:
    """Encode values by field name, in declaration order."""
    return {f.name: encode(f.domain, v) for f, v in zip(fields, values, strict=True) if _is_recorded(f)}


def _is_recorded(field: NamedDomain) -> bool:
    return type(field.domain) is not HistoryDomain


_FIRST_NAMES = {
    "quorate.models.raft.check_quorum.CheckQuorumServer": ("heard", "hears_leader"),
    "quorate.models.raft.lease.LeaseServer": ("heard", "leaders_heard"),
    "quorate.models.raft.reads.Confirm": ("number", "context"),
    "quorate.models.raft.reads.Confirmed": ("number", "context"),
}
"""For a bundled class, the name of a field in the traces of the first release, and its name now."""


def _with_current_names(members: dict[str, Json], owner: type) -> dict[str, Json]:
    for base in owner.__mro__:
        old, new = _FIRST_NAMES.get(f"{base.__module__}.{base.__qualname__}", ("", ""))
        if old and new not in members:
            members = {new if name == old else name: value for name, value in members.items()}
    return members


def decode_fields(fields: Iterable[NamedDomain], data: Json, at: str, owner: type = object) -> tuple[Any, ...]:
    """Decode exactly these fields of the class `owner`. Raises `TraceError`."""
    fields = tuple(fields)
    members = _with_current_names(as_object(data, at), owner)
    require_names([f.name for f in fields if _is_recorded(f)], members, at)
    return tuple(
        decode(f.domain, members[f.name], join_pointer(at, f.name)) if _is_recorded(f) else None for f in fields
    )


def require_names(names: Iterable[str], found: dict[str, Json], at: str) -> None:
    """Raise `TraceError` unless these are exactly the members of an object."""
    names = tuple(names)
    missing = [name for name in names if name not in found]
    if missing:
        raise TraceError(f"{missing[0]} is missing", at=at)
    extra = [name for name in found if name not in names]
    if extra:
        raise TraceError(f"the model has no {extra[0]} here; it has {', '.join(names) or 'nothing'}", at=at)


@encode.register
def _(domain: SequenceDomain, value: Any) -> Json:
    return [encode(domain.item, v) for v in value]


@decode.register
def _(domain: SequenceDomain, data: Json, at: str) -> Any:
    items = as_array(data, at)
    if len(items) > domain.most:
        raise make_mismatch_error(at, f"at most {domain.most} elements", data)
    return tuple(decode(domain.item, v, join_pointer(at, i)) for i, v in enumerate(items))


@encode.register
def _(domain: SetDomain, value: Any) -> Json:
    return EncodedSet(encode(domain.item, v) for v in sorted(value, key=domain.item.key))


@decode.register
def _(domain: SetDomain, data: Json, at: str) -> Any:
    items = as_array(data, at)
    members = frozenset(decode(domain.item, v, join_pointer(at, i)) for i, v in enumerate(items))
    if len(members) != len(items):
        raise make_mismatch_error(at, "a set, each member once", data)
    return members


@encode.register
def _(domain: MapDomain, value: Any) -> Json:
    if isinstance(domain.index, _KEY_DOMAINS):
        return {_encode_key(domain.index, k): encode(domain.item, value[k]) for k in domain.keys}
    return EncodedPairs([encode(domain.index, k), encode(domain.item, value[k])] for k in domain.keys)


@decode.register
def _(domain: MapDomain, data: Json, at: str) -> Any:
    if not isinstance(domain.index, _KEY_DOMAINS):
        return _decode_pairs(domain, data, at)
    keys = tuple(NamedDomain(_encode_key(domain.index, k), domain.item) for k in domain.keys)
    return Map(dict(zip(domain.keys, decode_fields(keys, data, at), strict=True)))


@encode.register
def _(domain: DictDomain, value: Any) -> Json:
    present = [(k, encode(domain.value, domain.unbox(item))) for k, item in domain.entries(value).items()]
    if isinstance(domain.index, _KEY_DOMAINS):
        return EncodedDict((_encode_key(domain.index, k), item) for k, item in present)
    return EncodedDictPairs([encode(domain.index, k), item] for k, item in present)


@decode.register
def _(domain: DictDomain, data: Json, at: str) -> Any:
    if isinstance(domain.index, _KEY_DOMAINS):
        entries, keys = as_object(data, at), {_encode_key(domain.index, k): k for k in domain.keys}
        if not entries.keys() <= keys.keys():
            raise make_mismatch_error(at, str(domain), data)
        pairs = [(keys[name], decode(domain.value, item, join_pointer(at, name))) for name, item in entries.items()]
    else:
        pair = TupleDomain((domain.index, domain.value))
        pairs = [decode(pair, p, join_pointer(at, i)) for i, p in enumerate(as_array(data, at))]
    return domain.store({k: domain.box(item) for k, item in pairs})


_KEY_DOMAINS = (IdentityDomain, SymbolDomain, EnumDomain, IntDomain, BoolDomain)
"""Domains whose values can be JSON object keys."""


def _encode_key(domain: Domain, value: Any) -> str:
    data = encode(domain, value)
    return data if isinstance(data, str) else str(data).lower()


def _decode_pairs(domain: MapDomain, data: Json, at: str) -> Any:
    pair = TupleDomain((domain.index, domain.item))
    pairs = [decode(pair, p, join_pointer(at, i)) for i, p in enumerate(as_array(data, at))]
    if [k for k, _ in pairs] != list(domain.keys):
        raise make_mismatch_error(at, f"all {len(domain.keys)} keys of the map, in order", data)
    return Map(dict(pairs))
