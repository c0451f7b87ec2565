"""JSON encoding of values in every domain."""

from __future__ import annotations

import json
from dataclasses import make_dataclass
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.checker.semantics.domains import (
    BoolDomain,
    Domain,
    EnumDomain,
    IdentityDomain,
    IntDomain,
    MapDomain,
    NoneDomain,
    OptionalDomain,
    RecordDomain,
    SequenceDomain,
    SetDomain,
    SymbolDomain,
    TupleDomain,
)
from quorate.models.language import Map, Ref
from quorate.traces import TraceError
from quorate.traces.stored.values import decode, encode

from .toys import Hostile, Role, Value

REFS: tuple[Ref[Any], ...] = tuple(Ref("servers", i) for i in range(3))


def record_of(parts: list[Domain]) -> Domain:
    cls = make_dataclass("Drawn", [f"f{i}" for i in range(len(parts))], frozen=True)
    return RecordDomain(cls, tuple(parts))


ATOMS: st.SearchStrategy[Domain] = st.sampled_from(
    [
        BoolDomain(),
        NoneDomain(),
        IntDomain(-2, 3, None),
        EnumDomain(Role),
        EnumDomain(Hostile),
        IdentityDomain(REFS),
        SymbolDomain(Value, 2),
    ]
)


def composed(inner: st.SearchStrategy[Domain]) -> st.SearchStrategy[Domain]:
    some = st.lists(inner, min_size=1, max_size=3)
    solid = inner.filter(lambda d: not isinstance(d, OptionalDomain | NoneDomain))
    return st.one_of(
        solid.map(OptionalDomain),
        some.map(lambda parts: TupleDomain(tuple(parts))),
        some.map(record_of),
        inner.map(lambda d: SequenceDomain(d, 3, "entries")),
        inner.map(SetDomain),
        st.builds(MapDomain, ATOMS | st.just(TupleDomain((BoolDomain(), BoolDomain()))), inner),
    )


DOMAINS = st.recursive(ATOMS, composed, max_leaves=5)


def value_of(domain: Domain) -> st.SearchStrategy[Any]:
    match domain:
        case OptionalDomain(item):
            return st.none() | value_of(item)
        case TupleDomain(items):
            return st.tuples(*map(value_of, items))
        case RecordDomain(cls, items):
            return st.tuples(*map(value_of, items)).map(lambda parts: cls(*parts))
        case SequenceDomain(item, most, _):
            return st.lists(value_of(item), max_size=most).map(tuple)
        case SetDomain(item):
            return st.frozensets(value_of(item), max_size=3)
        case MapDomain(_, item):
            some = st.tuples(*[value_of(item)] * len(domain.keys))
            return some.map(lambda values: Map(dict(zip(domain.keys, values, strict=True))))
    return st.sampled_from(list(domain.values()))


@given(st.data())
def test_values_round_trip(data: st.DataObject) -> None:
    domain = data.draw(DOMAINS)
    value = data.draw(value_of(domain))
    text = json.dumps(encode(domain, value))
    assert decode(domain, json.loads(text), "") == value


@given(st.data())
def test_encoding_is_injective(data: st.DataObject) -> None:
    domain = data.draw(DOMAINS)
    one, other = data.draw(value_of(domain)), data.draw(value_of(domain))
    assert (json.dumps(encode(domain, one)) == json.dumps(encode(domain, other))) == (one == other)


JSON = st.recursive(
    st.none() | st.booleans() | st.integers(-3, 9) | st.sampled_from(["servers[0]", "Value[1]", "LEADER", "x"]),
    lambda inner: st.lists(inner, max_size=3) | st.dictionaries(st.sampled_from(["f0", "f1", "0"]), inner, max_size=3),
    max_leaves=6,
)


@given(DOMAINS, JSON)
def test_invalid_json_is_rejected_with_its_pointer(domain: Domain, data: Any) -> None:
    places = []
    try:
        value = decode(domain, data, "/here")
    except TraceError as error:
        places.append(error.at)
    else:
        domain.check(value)
        assert decode(domain, encode(domain, value), "") == value
    assert all(place.startswith("/here") for place in places)


@pytest.mark.parametrize(
    ("domain", "value", "text"),
    [
        (EnumDomain(Role), Role.LEADER, '"LEADER"'),
        (SymbolDomain(Value, 2), Value.nth(1), '"Value[1]"'),
        (SetDomain(IdentityDomain(REFS)), frozenset(REFS[::-1]), '["servers[0]", "servers[1]", "servers[2]"]'),
        (MapDomain(IntDomain(0, 1, None), BoolDomain()), Map({1: True, 0: False}), '{"0": false, "1": true}'),
        (
            MapDomain(TupleDomain((BoolDomain(),)), NoneDomain()),
            Map({(True,): None, (False,): None}),
            "[[[false], null], [[true], null]]",
        ),
        (OptionalDomain(IntDomain(0, 1, None)), None, "null"),
    ],
)
def test_encoding_uses_model_names(domain: Domain, value: Any, text: str) -> None:
    assert json.dumps(encode(domain, value)) == text


@pytest.mark.parametrize(
    ("domain", "data", "message"),
    [
        (IntDomain(0, 2, "terms"), 3, "at /x: expected an int from 0 to 2, found 3"),
        (IntDomain(0, 2, "terms"), True, "at /x: expected an int from 0 to 2, found true"),
        (BoolDomain(), 1, "at /x: expected true or false, found 1"),
        (EnumDomain(Role), "KING", 'at /x: expected one of FOLLOWER, CANDIDATE, LEADER, found "KING"'),
        (SetDomain(BoolDomain()), [True, True], "at /x: expected a set, each member once, found [true, true]"),
        (SetDomain(BoolDomain()), [True, 5], "at /x/1: expected true or false, found 5"),
        (MapDomain(BoolDomain(), BoolDomain()), {"true": True}, "at /x: false is missing"),
        (SequenceDomain(BoolDomain(), 1, "n"), [True, True], "at /x: expected at most 1 elements, found [true, true]"),
    ],
)
def test_a_value_outside_its_domain_is_named(domain: Domain, data: Any, message: str) -> None:
    with pytest.raises(TraceError) as caught:
        decode(domain, data, "/x")
    assert caught.value.what == message
