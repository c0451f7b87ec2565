"""Layered graph layout with crossing reduction.

Follows Sugiyama, Tagawa and Toda, "Methods for Visual Understanding of Hierarchical System Structures" (1981). Edge
labels occupy their own layers between the nodes, so nothing overlaps them.
"""

from __future__ import annotations

from bisect import bisect_right, insort
from collections.abc import Sequence
from dataclasses import dataclass, field
from itertools import pairwise
from typing import NamedTuple

SWEEPS = 24
"""Number of ordering passes. The order rarely changes after half of them."""

ITEM_GAP = 12.0

LAYER_GAP = 30.0


class Box(NamedTuple):
    """Width and height in pixels."""

    width: float
    height: float


class Arrow(NamedTuple):
    """An edge between two different nodes, with the size of its label."""

    start: int
    end: int
    label: Box


@dataclass
class LayoutItem:
    """A node, label or edge bend in a layer. Bends have an empty `box`.

    `x` is the centre, `y` the top edge, and `row` the vertical extent of the layer.
    """

    layer: int
    box: Box
    x: float = 0.0
    y: float = 0.0
    row: tuple[float, float] = (0.0, 0.0)
    before: list[int] = field(default_factory=list)
    after: list[int] = field(default_factory=list)


class LayeredLayout:
    """Positions for nodes in the layers `ranks`. An edge may descend by at most one rank.

    `items` holds the nodes in order, then the labels and bends. For each edge, `routes` lists its items including both
    ends, and `labels` identifies its label. `width` and `height` give the overall size.
    """

    def __init__(self, boxes: Sequence[Box], ranks: Sequence[int], arrows: Sequence[Arrow]) -> None:
        self.items = [LayoutItem(2 * rank, box) for rank, box in zip(ranks, boxes, strict=True)]
        self.labels: list[int] = []
        self.routes = [self._route(arrow) for arrow in arrows]
        self._layers: list[list[int]] = [[] for _ in range(1 + max((item.layer for item in self.items), default=0))]
        for number, item in enumerate(self.items):
            self._layers[item.layer].append(number)
        self._minimise_crossings()
        self._place()

    def _route(self, arrow: Arrow) -> list[int]:
        start, end = self.items[arrow.start].layer, self.items[arrow.end].layer
        step = 1 if start <= end else -1
        between = [self._add(layer) for layer in range(start + step, end, step)] or [self._add(start + 1)]
        self.labels.append(between[0])
        self.items[between[0]].box = arrow.label
        route = [arrow.start, *between, arrow.end]
        for one, other in pairwise(route):
            self._connect(one, other)
        return route

    def _add(self, layer: int) -> int:
        self.items.append(LayoutItem(layer, Box(4.0, 0.0)))
        return len(self.items) - 1

    def _connect(self, one: int, other: int) -> None:
        first, second = sorted((one, other), key=lambda number: self.items[number].layer)
        self.items[first].after.append(second)
        self.items[second].before.append(first)

    def _minimise_crossings(self) -> None:
        best, fewest = [*map(list, self._layers)], self._crossings()
        for sweep in range(SWEEPS):
            forward = sweep % 2 == 0
            layers = self._layers if forward else self._layers[::-1]
            for layer in layers:
                self._sort(layer, forward)
            crossings = self._crossings()
            if crossings < fewest:
                best, fewest = [*map(list, self._layers)], crossings
        self._layers = best

    def _sort(self, layer: list[int], forward: bool) -> None:
        """Sort a layer by the barycentre of each item's neighbours in the previously sorted layer."""
        places = self._places()
        means = {}
        for number in layer:
            near = self.items[number].before if forward else self.items[number].after
            means[number] = sum(places[n] for n in near) / len(near) if near else places[number]
        layer.sort(key=means.__getitem__)

    def _places(self) -> dict[int, float]:
        return {n: (place + 0.5) / len(layer) for layer in self._layers for place, n in enumerate(layer)}

    def _crossings(self) -> int:
        places = self._places()
        return sum(self._crossings_after(layer, places) for layer in self._layers)

    def _crossings_after(self, layer: list[int], places: dict[int, float]) -> int:
        seen: list[float] = []
        crossings = 0
        for number in layer:
            ends = [places[n] for n in self.items[number].after]
            crossings += sum(len(seen) - bisect_right(seen, end) for end in ends)
            for end in ends:
                insort(seen, end)
        return crossings

    def _place(self) -> None:
        for layer in self._layers:
            self._spread(layer, [0.0] * len(layer))
        for sweep in range(SWEEPS):
            layers = self._layers if sweep % 2 else self._layers[::-1]
            for layer in layers:
                self._spread(layer, [self._compute_barycentre(number) for number in layer])
        first = min(item.x - item.box.width / 2 for item in self.items)
        for item in self.items:
            item.x -= first
        self.width = max(item.x + item.box.width / 2 for item in self.items)
        self.height = self._stack_layers()

    def _compute_barycentre(self, number: int) -> float:
        item = self.items[number]
        near = [self.items[n].x for n in (*item.before, *item.after)]
        return sum(near) / len(near) if near else item.x

    def _spread(self, layer: list[int], wanted: list[float]) -> None:
        """Place items as close to `wanted` as their order and widths allow.

        Overlapping items are pooled into a block at its least-squares position.
        """
        widths = [self.items[number].box.width + ITEM_GAP for number in layer]
        offsets = [sum(widths[:place]) + width / 2 for place, width in enumerate(widths)]
        blocks: list[tuple[float, int]] = []
        for place, offset in zip(wanted, offsets, strict=True):
            start, size = place - offset, 1
            while blocks and blocks[-1][0] > start:
                other, more = blocks.pop()
                start, size = (start * size + other * more) / (size + more), size + more
            blocks.append((start, size))
        starts = [start for start, size in blocks for _ in range(size)]
        for number, start, offset in zip(layer, starts, offsets, strict=True):
            self.items[number].x = start + offset

    def _stack_layers(self) -> float:
        """Assign y coordinates and return the total height."""
        top = 0.0
        for layer in self._layers:
            height = max(self.items[number].box.height for number in layer)
            for number in layer:
                item = self.items[number]
                item.row = top, top + height
                item.y = top + (height - item.box.height) / 2
            top += height + LAYER_GAP
        return top - LAYER_GAP
