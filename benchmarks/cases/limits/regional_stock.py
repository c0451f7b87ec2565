"""Each shop sells from its own copy of the stock, so the warehouse ships more than it has."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Bag,
    Cluster,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    invariant,
    message,
    parameter,
    receive,
    require,
)

Units = Annotated[int, Range(0, "stock")]


@message
class Order:
    number: Units


class Shop(Process):
    stock: int = parameter("stock")
    sold: Units = durable(0)

    @action
    def sell(self) -> None:
        require(self.sold < self.stock)
        self.sold += 1
        self.broadcast(Order(self.sold), to=Warehouse)


class Warehouse(Process):
    shipped: Units = durable(0)

    @receive
    def ship(self, m: Order) -> None:
        self.shipped += 1


class Retail(Protocol):
    shops: Cluster[Shop] = cluster(2)
    warehouses: Cluster[Warehouse] = cluster(1)
    stock: int = 2
    network = Bag()

    @invariant
    def ships_only_its_stock(self) -> bool:
        return all(warehouse.shipped <= self.stock for warehouse in self.warehouses)
