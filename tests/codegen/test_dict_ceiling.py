"""Code for a ceiling serves dicts whose keys have a lower bound than its layout."""

from typing import Annotated

import pytest

from quorate.models.language import (
    Bag,
    Cluster,
    Crash,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    every,
    invariant,
    message,
    receive,
    require,
    volatile,
)

from .ceilings import ceiling_of, check_neighbours

Slot = Annotated[int, Range(0, "slots")]


@message
class Put:
    slot: Slot


class Keeper(Process):
    held: dict[Slot, bool] = volatile({})
    nested: dict[bool, dict[Slot, bool]] = durable({})

    @action
    def grow(self) -> None:
        self.held[len(self.held)] = True

    @action
    def shift(self) -> None:
        self.held = {slot: not value for slot, value in self.held.items()}

    @action
    def offer(self, slot: Slot) -> None:
        require(slot in self.held and not self.nested)
        self.send(self.id, Put(slot))

    @receive
    def on_put(self, m: Put) -> None:
        self.nested[True] = {m.slot + 1: self.held.pop(m.slot, False)}


class Keepers(Protocol):
    nodes: Cluster[Keeper] = cluster(1)
    slots: int = 1
    network = Bag(capacity=1)
    faults = (Crash(times=1),)

    @action
    def idle(self) -> None:
        pass

    @invariant
    def fits(self) -> bool:
        return all(len(node.held) <= self.slots + 1 for node in self.nodes)


class FullKeeper(Keeper):
    held: dict[Slot, bool] = volatile(every(False))


class Full(Keepers):
    nodes: Cluster[FullKeeper] = cluster(1)


class CarelessKeeper(Keeper):
    def on_put(self, m: Put) -> None:
        self.held[0] = self.held[m.slot]


class Careless(Keepers):
    nodes: Cluster[CarelessKeeper] = cluster(1)


@pytest.mark.parametrize("model", [Keepers, Careless])
def test_the_keys_of_a_dict_are_a_run_time_bound(model):
    assert ceiling_of([model()]).rules.flexible == {"slots"}
    check_neighbours(model)


def test_a_dict_that_starts_with_every_key_gets_its_own_code():
    assert not ceiling_of([Full()]).rules.flexible
