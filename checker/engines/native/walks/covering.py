"""Choose, from the archive of steered walks, a few that together take every kind of step that it has seen.

A kind is a title with the fields that the step changes, so the append that overwrites a log differs from other appends.
Its first few occurrences in a walk count apart, which asks for a walk with a third election too.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ....semantics import State
from .cells import KINDS, MAX_REPEATS, NODE_COUNT, NODE_HEAD, NODE_MARK, NODE_PARENT, NODES_AT
from .search import RandomWalks


class CoveringWalks(RandomWalks):
    """A task for one family of walks on one thread. It leaves the states of the chosen ones in `paths`."""

    def __init__(self, paths: list[list[State]], *arguments: Any) -> None:
        super().__init__(*arguments)
        self._paths = paths
        self._archive = self._workers[0].archive.region

    def run(self) -> None:
        """Run the walks, and read the archive before its memory is freed."""
        super().run()
        self._paths[:] = map(self._read_path, choose_cover(self._collect_kinds()))

    def _collect_kinds(self) -> dict[int, int]:
        """Return the kinds on the way to each node, by its address, as a mask with a bit for each occurrence."""
        cells, size = self._archive.cells, NODE_HEAD + self._model.code.words
        masks: dict[int, int] = {}
        for node in range(cells[NODES_AT], cells[NODES_AT] + size * cells[NODE_COUNT], size):
            parent = cells[node + NODE_PARENT]
            if not parent:
                masks[node] = 0
                continue
            shift = cells[node + NODE_MARK] % KINDS * MAX_REPEATS
            occurrences = masks[parent] >> shift
            one_more = (occurrences << 1 | 1) % 2**MAX_REPEATS
            masks[node] = masks[parent] | one_more << shift
        return masks

    def _read_path(self, node: int) -> list[State]:
        code, path = self._model.code, list[State]()
        while node:
            path.append(code.decode(self._archive.read(node + NODE_HEAD, code.words)))
            node = self._archive.cells[node + NODE_PARENT]
        return path[::-1]


def choose_cover(masks: dict[int, int]) -> Iterator[int]:
    """Yield the key whose mask adds most bits, until none is missing. Of equal ones, it is the first."""
    while any(masks.values()):
        best = max(masks, key=lambda key: masks[key].bit_count())
        yield best
        covered = masks[best]
        masks = {key: mask & ~covered for key, mask in masks.items() if mask & ~covered}
