"""Protocols on a `Fifo` that need different levels of the network."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    AtMost,
    Cluster,
    Crash,
    Fifo,
    Network,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    invariant,
    message,
    receive,
)

Number = Annotated[int, Range(0, "parcels")]


@message
class Parcel:
    number: Number


class Depot(Process):
    sent: Number = durable(0)

    @action
    def ship(self) -> None:
        self.sent += 1
        self.broadcast(Parcel(self.sent), to=Shop)


class Shop(Process):
    shelf: Annotated[list[Number], AtMost("parcels")] = durable([])

    @receive
    def on_parcel(self, m: Parcel) -> None:
        self.shelf.append(m.number)


class Delivery(Protocol):
    depots: Cluster[Depot] = cluster(1)
    shops: Cluster[Shop] = cluster(1)
    parcels: int = 2
    crashes: int = 1
    network: Network = Fifo()
    faults = (Crash(times="crashes", of=Shop),)

    def is_right(self, shelf: list[int], sent: int) -> bool:
        return all(number <= sent for number in shelf)

    @invariant
    def is_stocked(self) -> bool:
        return all(self.is_right(shop.shelf, depot.sent) for shop in self.shops for depot in self.depots)


class Counted(Delivery):
    def is_right(self, shelf: list[int], sent: int) -> bool:
        return len(shelf) <= sent


class Sorted(Delivery):
    def is_right(self, shelf: list[int], sent: int) -> bool:
        return all(number == index + 1 for index, number in enumerate(shelf))


class SortedLater(Delivery):
    """Order matters only once there are three parcels."""

    def is_right(self, shelf: list[int], sent: int) -> bool:
        return len(shelf) == 0 or shelf[0] != 3


class NeverThird(Delivery):
    parcels: int = 3

    def is_right(self, shelf: list[int], sent: int) -> bool:
        return 3 not in shelf
