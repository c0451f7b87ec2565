"""A set and a dict that 0.7.0 stored densely. Stored files depend on this model: do not change its meaning."""

from typing import Annotated

from quorate.models.language import Protocol, Range, action, invariant, require, shared

Parcel = Annotated[int, Range(0, 599)]


class Parcels(Protocol):
    most: int = 5

    waiting: frozenset[Parcel] = shared(frozenset())
    delivered: dict[Annotated[int, Range(0, 199)], bool] = shared({})

    @action
    def post(self) -> None:
        self.waiting |= {100 * (len(self.waiting) + len(self.delivered))}
        require(len(self.waiting) + len(self.delivered) <= 5)

    @action
    def deliver(self, parcel: Parcel, is_late: bool) -> None:
        require(parcel in self.waiting)
        self.waiting -= {parcel}
        self.delivered[parcel // 3] = is_late

    @invariant
    def few_deliveries(self) -> bool:
        return len(self.delivered) <= self.most
