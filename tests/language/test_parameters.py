"""The parameters of a protocol."""

from __future__ import annotations

from typing import Annotated, Any

import pytest

from quorate.checker.semantics import System
from quorate.models.language import (
    AtMost,
    Cluster,
    ModelError,
    Process,
    Protocol,
    Range,
    cluster,
    durable,
    parameter,
    shared,
    volatile,
)

from .errors import raises_code


class Idle(Process):
    n: Annotated[int, Range(0, "terms")] = durable(0)


class Base(Protocol):
    """Two parameters and a cluster."""

    servers: Cluster[Idle] = cluster(3)
    terms: int = 2
    eager: bool = False
    share: Annotated[int, Range(1, 5)] = 2


class Derived(Base):
    """Overrides one default and adds a parameter."""

    terms: int = 4
    entries: int = 1


def test_defaults_and_given_values() -> None:
    assert Base(terms=5).parameters == {"servers": 3, "terms": 5, "eager": False, "share": 2}
    assert Base(terms=5).terms == 5


def test_a_derived_protocol_inherits_and_overrides() -> None:
    assert Derived().parameters == {"servers": 3, "terms": 4, "eager": False, "share": 2, "entries": 1}
    assert Base().parameters["terms"] == 2


@pytest.mark.parametrize(
    ("given", "code", "name", "hint"),
    [
        ({"term": 1}, "unknown-parameter", "term", "terms?"),
        (
            {"zzz": 1},
            "unknown-parameter",
            "zzz",
            "servers, terms, eager, share",
        ),
        (
            {"terms": -1},
            "parameter-domain",
            "terms=-1",
            "least 0",
        ),
        (
            {"servers": 0},
            "parameter-domain",
            "servers=0",
            "least 1",
        ),
        (
            {"share": 6},
            "parameter-domain",
            "share=6",
            "most 5",
        ),
        (
            {"eager": 1},
            "parameter-domain",
            "eager=1",
            "bool",
        ),
        (
            {"terms": "2"},
            "parameter-domain",
            "terms='2'",
            "int",
        ),
    ],
)
def test_invalid_parameter_is_a_model_error(given: dict[str, object], code: str, name: str, hint: str) -> None:
    with raises_code(code, "Base", name) as caught:
        Base(**given)
    assert str(caught.value).endswith(hint)


def test_field_cannot_use_a_reserved_name() -> None:
    with raises_code("reserved-name", "Hiding.sent"):
        type("Hiding", (Protocol,), {"sent": shared(False)})

    with raises_code("reserved-name", "Shy.peers"):
        type("Shy", (Process,), {"peers": durable(False)})


class Unbounded(Protocol):
    """Applies `AtMost` to a set."""

    top: int = 2
    some: Annotated[frozenset[bool], AtMost("top")] = shared(frozenset())


def test_misplaced_bound_is_rejected() -> None:
    with raises_code("misplaced-bound", "AtMost", "tuple[T, ...]", "frozenset"):
        System(Unbounded())


class Eager(Derived):
    """Other defaults, without annotations."""

    terms = 7
    eager = True


def test_a_default_can_be_replaced_without_an_annotation() -> None:
    assert Eager().parameters == {"servers": 3, "terms": 7, "eager": True, "share": 2, "entries": 1}
    assert (Eager().terms, Eager(terms=1).terms) == (7, 1)


def test_cluster_size_must_be_an_integer() -> None:
    with raises_code("cluster-size", "'nodes'"):
        cluster("nodes")  # type: ignore[arg-type]


def test_process_parameter_needs_a_valid_name() -> None:
    name: Any = 3
    with raises_code("parameter-name", "3"):
        parameter(name)
    with raises_code("reserved-name", "Shy.peers"):
        type("Shy", (Process,), {"peers": parameter("terms")})


def test_parameter_descriptor_is_rejected_on_a_protocol() -> None:
    with pytest.raises(ModelError) as caught:
        type("Odd", (Protocol,), {"terms": parameter("terms")})
    assert caught.value.code == "parameter-in-protocol"
    assert "terms: int = 2" in caught.value.instead


class Counting(Process):
    count: Annotated[int, Range(0, "most")] = volatile(0)
    seen: bool = volatile(False)


class Keeping(Counting):
    count: Annotated[int, Range(0, "most")] = durable(0)


class Noticing(Counting):
    seen: bool = durable(False)


class Both(Keeping, Noticing):
    pass


class Counted(Protocol):
    counters: Cluster[Counting] = cluster(1)
    most: int = 1
    least: int = 0


class More(Counted):
    most: int = 2


class Many(Counted):
    counters: Cluster[Counting] = cluster(3)
    least = 1


class ManyMore(More, Many):
    pass


def test_redeclarations_from_both_bases_are_inherited() -> None:
    assert {name: field.keeping.value for name, field in Both._declared.items()} == {
        "count": "durable",
        "seen": "durable",
    }
    assert ManyMore().parameters == {"counters": 3, "most": 2, "least": 1}
