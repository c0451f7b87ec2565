"""Properties and history methods see lists, dicts and maps as they do in a check."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.logs import Takes
from quorate.models.language import (
    AtMost,
    Cluster,
    Map,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    every,
    ghost,
    history,
    invariant,
)

from .helpers import outcome

Small = Annotated[int, Range(0, 3)]


class Shelf(Process):
    stock: dict[Small, bool] = durable({})

    @action
    def put(self, place: Small) -> None:
        self.stock[place] = True


class Shop(Protocol):
    shelves: Cluster[Shelf] = cluster(1)
    steps: Map[Ref[Shelf], Small] = ghost(every(0))
    lengths: Annotated[list[Small], AtMost(3)] = ghost([])

    @history
    def note(self, before: Shop) -> None:
        for shelf, earlier in zip(self.shelves, before.shelves, strict=True):
            if shelf.stock != earlier.stock:
                self.steps[shelf.id] += 1
                self.lengths.append(len(shelf.stock))


@pytest.mark.parametrize(
    "holds",
    [
        lambda p: all(len(shelf.stock) != 2 for shelf in p.shelves),
        lambda p: all(count < 2 for count in p.steps.values()),
        lambda p: p.lengths != [1, 2],
    ],
    ids=["dict", "map", "list"],
)
def test_a_violation_is_found(holds):
    protocol = type("Watched", (Shop,), {"watched": invariant(holds)})()
    log = [Takes(Ref("shelves", 0), "put", {"place": place}) for place in range(3)]
    assert outcome(protocol, log) == ("property", 2)
