"""The numbering of the permutations that the kernels apply."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import cached_property
from itertools import chain, pairwise, permutations, product
from typing import Any

from .....models.language import Ref
from ....core import Symmetry
from ....core.symmetry.permutations import StatePermutation
from ....semantics import System


class Group:
    """All permutations of the orbits that are not exact. Number 0 is the identity.

    `spans` has the first process and the size of each process's orbit. That first process represents the orbit.
    """

    def __init__(self, system: System, symmetry: Symmetry) -> None:
        self._system = system
        self._members = [orbit.members for orbit in symmetry.orbits if not orbit.exact]
        self._orders = list(product(*(permutations(range(len(members))) for members in self._members)))
        self._renamings: dict[int, StatePermutation] = {}
        self.names = {orbit.name for orbit in symmetry.orbits}
        self.has_exact_orbits = len(self._members) < len(symmetry.orbits)
        clusters = {ref: members for members in self._members for ref in members if isinstance(ref, Ref)}
        self.spans = [(system.number(own[0]), len(own)) for own in (clusters.get(ref, (ref,)) for ref in system.refs)]
        self.swaps = [self._swap(number, first) for number, (first, _) in enumerate(self.spans)]
        """For each process, the permutation that exchanges it with its representative."""
        neighbours = pairwise(range(len(system.refs)))
        self.generators = [self._swap(one, other) for one, other in neighbours if self.spans[one] == self.spans[other]]

    @cached_property
    def symmetries(self) -> list[int]:
        """The swaps of neighbours in all orbits, which generate the group."""
        return [self._exchange(*pair) for members in self._members for pair in pairwise(members)]

    def __len__(self) -> int:
        return len(self._orders)

    def _swap(self, one: int, other: int) -> int:
        return self._exchange(self._system.refs[one], self._system.refs[other])

    def _exchange(self, one: Any, other: Any) -> int:
        images = {one: other, other: one}
        order = tuple(
            tuple(members.index(images.get(member, member)) for member in members) for members in self._members
        )
        return self._orders.index(order)

    def _images(self, number: int) -> Mapping[Any, Any]:
        pairs = zip(self._members, self._orders[number], strict=True)
        return {members[old]: members[new] for members, order in pairs for old, new in enumerate(order) if old != new}

    def renaming(self, number: int) -> StatePermutation:
        """Return a permutation in the form of the reference engine."""
        if number not in self._renamings:
            self._renamings[number] = StatePermutation(self._system, self._images(number))
        return self._renamings[number]

    def rows(self) -> Iterator[list[int]]:
        """Yield the rows of `cells.GROUP_TABLE`."""
        processes = range(len(self._system.refs))
        firsts = [self._system.number(members[0]) if isinstance(members[0], Ref) else None for members in self._members]
        for orders in self._orders:
            targets = list(processes)
            for first, order in zip(firsts, orders, strict=True):
                if first is not None:
                    targets[first : first + len(order)] = [first + new for new in order]
            yield [0, *targets, *sorted(processes, key=targets.__getitem__), *chain(*orders)]
