"""Protocols on a `Fifo` that need different levels of the network."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    AtMost,
    Bag,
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
    require,
    retransmission,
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


@message
class Reminder:
    pass


@message
class Wake:
    pass


class Sender(Process):
    has_left: bool = durable(False)

    @retransmission
    def remind(self) -> None:
        require(not self.has_left)
        self.broadcast(Reminder(), to=Reader)

    @action
    def leave(self) -> None:
        require(not self.has_left)
        self.has_left = True
        self.broadcast(Wake(), to=Porter)


class Porter(Process):
    @receive
    def on_wake(self, m: Wake) -> None:
        self.broadcast(Wake(), to=Reader)


class Reader(Process):
    is_awake: bool = durable(False)
    reminders: Annotated[int, Range(0, 18)] = durable(0)

    @receive
    def on_wake(self, m: Wake) -> None:
        self.is_awake = True

    @receive
    def on_reminder(self, m: Reminder) -> None:
        require(self.is_awake)
        self.reminders = min(self.reminders + 1, 18)


class Backlog(Protocol):
    """Its violation needs 18 retransmissions in flight, which is more than a search of its own network allows."""

    senders: Cluster[Sender] = cluster(1)
    porters: Cluster[Porter] = cluster(1)
    readers: Cluster[Reader] = cluster(1)
    network: Network = Fifo()

    @invariant
    def is_calm(self) -> bool:
        return all(reader.reminders < 18 for reader in self.readers)


class BacklogInBag(Backlog):
    network: Network = Bag()
