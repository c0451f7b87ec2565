"""The analysis of what each parameter limits."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker.frontend import compile_model
from quorate.checker.parameters.uses import ParameterUses, Use
from quorate.models.language import (
    Bag,
    Cluster,
    Map,
    Process,
    Protocol,
    Range,
    action,
    assume,
    cluster,
    constraint,
    derived,
    durable,
    every,
    fits,
    invariant,
    message,
    parameter,
    receive,
    require,
    shared,
)


@message
class Parcel:
    weight: Annotated[int, Range(0, "weights")]


class Depot(Process):
    stock: Annotated[int, Range(0, "shelves + floor")] = durable(0)
    bins: Map[Annotated[int, Range(0, "keys")], bool] = durable(every(False))
    labels: dict[Annotated[int, Range(0, "tags")], bool] = durable({})
    marks: dict[Annotated[int, Range(0, "stamps")], bool] = durable(every(False))
    quota: int = parameter("quota")
    laps: int = parameter("laps")
    refill: int = parameter("refill")

    def has_room(self) -> bool:
        return self.stock < self.quota

    @action
    def ship(self, count: Annotated[int, Range(0, "choices")]) -> None:
        require(self.has_room())
        self.broadcast(Parcel(count), to=Depot)

    @action
    def tidy(self) -> None:
        for _ in range(self.laps):
            self.stock = self.refill

    @receive
    def on_parcel(self, m: Parcel) -> None:
        self.stock += m.weight


class Depots(Protocol):
    depots: Cluster[Depot] = cluster(2)
    weights: int = 1
    shelves: int = 1
    floor: int = 1
    keys: int = 1
    tags: int = 1
    stamps: int = 1
    laps: int = 1
    refill: int = 1
    choices: int = 1
    trucks: int = 2
    crates: int = 1
    pallets: int = derived("crates + 1")
    quota: int = derived("2 * pallets")
    horizon: int = 2
    drift: int = 2
    promise: int = 2
    least: int = 0
    level: Annotated[int, Range("least", 3)] = shared(0)
    network = Bag(capacity="trucks")

    @fits
    def has_trucks(self) -> bool:
        return self.trucks > 0

    @constraint
    def is_small(self) -> bool:
        return all(depot.stock <= self.horizon for depot in self.depots)

    @assume
    def is_level(self) -> bool:
        return self.level <= self.drift

    @invariant
    def keeps_promise(self) -> bool:
        return all(depot.stock <= self.promise for depot in self.depots)


@pytest.fixture(scope="module")
def uses():
    return ParameterUses(compile_model(Depots))


def test_finds_each_kind_of_use(uses):
    assert {name: uses.of(name) for name in Depots().parameters} == {
        "depots": {Use.SIZE},
        "weights": {Use.MESSAGE},
        "shelves": {Use.FIELD},
        "floor": {Use.FIELD},
        "keys": {Use.MAP_KEY, Use.FIELD},
        "tags": {Use.FIELD},
        "stamps": {Use.MAP_KEY, Use.FIELD},
        "laps": {Use.LOOP},
        "refill": {Use.VALUE},
        "choices": {Use.ARGUMENT},
        "trucks": {Use.CAPACITY, Use.FITS},
        "crates": {Use.DERIVED, Use.GUARD},
        "pallets": {Use.DERIVED, Use.GUARD},
        "quota": {Use.GUARD},
        "horizon": {Use.CONSTRAINT},
        "drift": {Use.ASSUMPTION},
        "promise": {Use.PROPERTY},
        "least": {Use.LOWER_END},
    }


def test_attributes_a_use_in_a_helper_to_its_step(uses):
    assert uses.used_as([Use.GUARD, Use.ARGUMENT], ["Depot.ship"]) == {"choices", "quota", "pallets", "crates"}
    assert uses.limiting_steps(["Depot.on_parcel"]) == {"keys", "stamps", "least"}


def test_pruned_step_counts_for_each_parameter_of_its_bound(uses):
    assert uses.behind(["shelves"]) == {"shelves", "floor"}
    assert uses.behind(["is_small"]) == {"horizon"}


def test_bound_that_only_prunes_limits_nothing_until_it_does(uses):
    unlimiting = {"weights", "shelves", "floor", "tags", "trucks", "horizon"}
    assert set(Depots().parameters) - uses.limiting(()) == unlimiting
    assert "tags" in uses.limiting(["tags"])
