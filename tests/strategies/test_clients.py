"""A history needs operations that overlap: a lone client is raised, and a pass without an overlap has a warning."""

from __future__ import annotations

from dataclasses import replace
from typing import Literal

import pytest

from quorate.checker import check, check_for
from quorate.checker.pipeline.checks import automatic
from quorate.checker.pipeline.reviews.hints import list_hints
from quorate.checker.strategies.bounds import adjust
from quorate.checker.strategies.bounds.frontier import build_scope
from quorate.checker.strategies.vacuity import histories
from quorate.invariants import ClientHistory, RecordedClient, linearizable, read_your_writes
from quorate.models.language import Cluster, action, cluster, durable, fits, invariant, require

from ..tiers import thin
from .plans import bounds_of


class Client(RecordedClient[Literal["v"]]):
    """A client that reads its own copy, and so misses the writes of others."""

    is_writing: bool = durable(False)
    copy: Literal["v"] | None = durable(None)

    @action
    def write(self) -> None:
        require(not self.is_writing)
        self.is_writing = True
        self.invoke("write", "v")

    @action
    def finish(self) -> None:
        require(self.is_writing)
        self.is_writing, self.copy = False, "v"
        self.respond()

    @action
    def read(self) -> None:
        require(not self.is_writing)
        self.invoke("read")
        self.respond(self.copy)


class Store(ClientHistory[Client]):
    clients: Cluster[Client] = cluster(1)
    invariants = (linearizable, read_your_writes)

    @invariant
    def has_few_writers(self) -> bool:
        return sum(client.is_writing for client in self.clients) <= self.operations


class TwoRoles(Store):
    readers: Cluster[Client] = cluster(1)


class Private(Store):
    @fits
    def has_one_client(self) -> bool:
        return len(self.clients) == 1


def test_only_a_lone_client_is_raised():
    lone, pair, private = (bounds_of(model()) for model in (Store, TwoRoles, Private))
    assert (adjust.widen(lone)["clients"], adjust.widen(private)["clients"], pair.clusters) == (3, 1, [])
    assert ("clients" in build_scope(lone).reasons, "clients" in build_scope(pair).reasons) == (False, True)


@pytest.mark.parametrize(("declared", "found", "hints"), [(1, 1, 0), (1, 3, 0), (2, 3, 0), (2, 4, 1), (3, 2, 1)])
def test_a_doubtful_size_has_a_hint(declared, found, hints):
    assert len(list(list_hints(bounds_of(Store(clients=declared)), Store(clients=found).parameters))) == hints


def test_a_hint_is_about_the_size_after_shrinking(monkeypatch):
    found = check(Store(clients=4), properties=["linearizable"], engine="reference", exactly=True)
    monkeypatch.setattr(automatic, "search_with_automatic_bounds", lambda *_, **__: replace(found, warnings=()))
    result = check_for(Store(clients=2), properties=["linearizable"])
    assert (result.parameters["clients"], result.warnings) == (2, ())


@thin("1-*")
@pytest.mark.parametrize(
    ("clients", "name", "walks", "is_warned"),
    [
        (1, "read_your_writes", 4, True),
        (1, "has_few_writers", 4, False),
        (2, "read_your_writes", 60, False),
        (2, "read_your_writes", 0, False),
    ],
)
def test_a_pass_warns_if_no_operations_overlap(clients, name, walks, is_warned, monkeypatch):
    monkeypatch.setattr(histories, "MORE_WALKS", walks)
    result = check(Store(clients=clients), properties=[name], exactly=True, engine="reference")
    warnings = [warning for warning in result.warnings if "overlap in any run" in warning and "clients=2" in warning]
    assert (result.verdict, len(warnings)) == ("holds", is_warned)
