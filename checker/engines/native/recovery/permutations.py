"""The permutations of processes under which a complete search merges points."""

from __future__ import annotations

import itertools
import math
from collections.abc import Iterable, Iterator
from typing import Any

from .....models.language import Ref
from ....core.symmetry.orbits import orbits_of
from ....semantics import System
from . import cells
from .encoding import Encoding
from .kernels import symmetry
from .workspace import Workspace

MAX_TRIED = 5040
MAX_GROUP = 240
"""The permutations that a search applies to each point. Any subset of a group is sound, but merges less."""


class Permutations:
    """The permutations of a system's symmetric clusters, as lists in a workspace."""

    def __init__(self, system: System, asymmetric: Iterable[str], workspace: Workspace, encoding: Encoding) -> None:
        self._system, self._asymmetric = system, asymmetric
        self._workspace, self._encoding = workspace, encoding
        self._renamings: dict[int, dict[Any, Any]] = {}

    def find_stabiliser(self, point: int) -> list[int]:
        """Return those that leave the point at an offset unchanged, and so map its future to itself."""
        workspace, found = self._workspace, []
        for renaming in self._list_renamings():
            numbers = [self._system.number(renaming.get(ref, ref)) for ref in self._system.refs]
            permutation = self._encoding.list_of([*numbers, len(numbers)])
            self._renamings[permutation] = renaming
            is_fixed = workspace.call(symmetry.is_fixed_by, workspace.address(point), permutation)
            if is_fixed and not workspace.c[cells.STOPPED]:
                found.append(permutation)
        return found[:MAX_GROUP]

    def _list_renamings(self) -> Iterator[dict[Any, Any]]:
        clusters, count = [], 1
        for orbit in orbits_of(self._system, self._asymmetric)[0]:
            if isinstance(orbit.members[0], Ref) and count * math.factorial(len(orbit.members)) <= MAX_TRIED:
                clusters.append(orbit.members)
                count *= math.factorial(len(orbit.members))
        members = list(itertools.chain(*clusters))
        for orders in itertools.product(*map(itertools.permutations, clusters)):
            pairs = zip(members, itertools.chain(*orders), strict=True)
            if renaming := {old: new for old, new in pairs if old != new}:
                yield renaming

    def rename(self, permutation: int, entry: int) -> int:
        """Return the image of a record or a content."""
        encoding, renaming, c = self._encoding, self._renamings[permutation], self._workspace.c
        if c[entry] & (1 << cells.TAG_BITS) - 1 == cells.CONTENT:
            message = encoding.decode_content(entry)
            return encoding.content(self._system.shape.resolver.record(type(message)).rename(message, renaming))
        owner = encoding.owner(entry)
        pairs = zip(encoding.declarations[owner], encoding.fields(entry), strict=True)
        fields = tuple(field.domain.rename(value, renaming) for field, value in pairs)
        return encoding.record(c[permutation + 1 + owner], fields)
