"""Detection of processes that are interchangeable in a state."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from functools import lru_cache
from itertools import combinations
from typing import Any

from ....models.language import Ref
from ...core.symmetry.permutations import StatePermutation
from ...semantics import State, System


class ProcessSymmetry:
    """Symmetry classes of processes. Members of `asymmetric` clusters are never interchangeable."""

    def __init__(self, system: System, asymmetric: Collection[str]) -> None:
        self._system = system
        self._asymmetric = asymmetric
        self._swapped = lru_cache(None)(self._swap)

    def _swap(self, one: Ref[Any], other: Ref[Any]) -> StatePermutation:
        return StatePermutation(self._system, {one: other, other: one})

    def pick_representatives(self, state: State, refs: Iterable[Ref[Any]]) -> list[Ref[Any]]:
        """Return the first process of each symmetry class."""
        return list(dict.fromkeys(self._map_to_representatives(state, refs).values()))

    def list_subsets(self, state: State, refs: Sequence[Ref[Any]], count: int) -> Iterable[tuple[Ref[Any], ...]]:
        """Return the subsets of size `count`, up to symmetry."""
        first = self._map_to_representatives(state, refs)
        subsets: dict[tuple[int, ...], tuple[Ref[Any], ...]] = {}
        for chosen in combinations(refs, count):
            subsets.setdefault(tuple(sorted(refs.index(first[ref]) for ref in chosen)), chosen)
        return subsets.values()

    def _map_to_representatives(self, state: State, refs: Iterable[Ref[Any]]) -> dict[Ref[Any], Ref[Any]]:
        representatives: dict[Ref[Any], Ref[Any]] = {}
        for ref in refs:
            representatives[ref] = next(
                (
                    other
                    for other in dict.fromkeys(representatives.values())
                    if self._are_interchangeable(state, ref, other)
                ),
                ref,
            )
        return representatives

    def _are_interchangeable(self, state: State, one: Ref[Any], other: Ref[Any]) -> bool:
        if one.cluster != other.cluster or one.cluster in self._asymmetric:
            return False
        return self._swapped(one, other).of(state) == state
