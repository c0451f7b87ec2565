"""The abstract values of the monotonicity analysis: the ways in which more messages can change a value."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from enum import Flag
from functools import reduce
from operator import or_

from .. import ir


class Monotonicity(Flag):
    """The direction of change of a value. Booleans are ordered false to true, numbers by size and sets by inclusion.

    A sequence goes up by gaining items anywhere. Values of other types are `SAME` or `ANY`. The `|` operator joins two
    directions.
    """

    SAME = 0
    UP = 1
    DOWN = 2
    ANY = 3

    def invert(self) -> Monotonicity:
        """Return the opposite direction."""
        return {Monotonicity.UP: Monotonicity.DOWN, Monotonicity.DOWN: Monotonicity.UP}.get(self, self)


SAME, UP, DOWN, ANY = Monotonicity.SAME, Monotonicity.UP, Monotonicity.DOWN, Monotonicity.ANY


@dataclass(frozen=True)
class Trend:
    """The change of a value, or of whether some code runs. It is false if nothing changes."""

    direction: Monotonicity = SAME
    items: Monotonicity = SAME
    """The change of each item of a sequence or tuple, or each value of a map, that both runs have."""
    clusters: frozenset[str] = frozenset()
    """The clusters whose members the messages can add to the value."""
    cause: ir.Node | None = field(default=None, compare=False)
    """The node to which an error should point."""

    def __bool__(self) -> bool:
        return bool(self.direction or self.items)

    def __or__(self, other: Trend) -> Trend:
        worse = max((self, other), key=lambda trend: (trend.direction | trend.items).value)
        return Trend(
            self.direction | other.direction, self.items | other.items, self.clusters | other.clusters, worse.cause
        )

    def rises(self) -> bool:
        """Return whether the value never goes down."""
        return DOWN not in self.direction and not self.items

    def times(self, effect: Monotonicity, cause: ir.Node | None = None) -> Trend:
        """Return the change of a value that moves in the direction `effect` when this one goes up."""
        own = ANY if self.items else self.direction
        direction = (own if UP in effect else SAME) | (own.invert() if DOWN in effect else SAME)
        is_blamed = cause is not None and own is UP and direction is not UP
        return Trend(direction, SAME, self.clusters, cause if is_blamed else self.cause)

    def outline(self) -> Trend:
        """Return the change of which items a collection has, whatever their values."""
        return replace(self, items=SAME)

    def item(self) -> Trend:
        """Return the change of an item of a collection."""
        return Trend(self.items, ANY if self.items is ANY else SAME, self.clusters, self.cause)

    def as_item(self) -> Trend:
        """Return the change of a collection whose items change like this value."""
        return Trend(SAME, ANY if self.items else self.direction, self.clusters, self.cause)


CONSTANT = Trend()


def join(trends: Iterable[Trend]) -> Trend:
    """Return the trend that covers all of these."""
    return reduce(or_, trends, CONSTANT)
