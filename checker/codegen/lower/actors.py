"""The actors of a state and their fields, for the kernels that steer random walks.

The actors are the processes, and then the members that `ir.actors` finds. Each has a number from 1. A map from servers
to records thus gives each server a field for each item of the record, and walks see the same in both spellings.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from typing import Any, NamedTuple

from ....models.language.arithmetic import evaluate_bound
from ... import ir
from ...ir.actors import Group, find_actors
from ...ir.fits import parts
from ..interfaces.packed_steps import MAX_SECTION
from ..layout.bitsets import BitSet
from ..layout.reps import ArrayRep, MapRep, OptionalRep, ProductRep, Rep, Scalar, UnionRep
from ..layout.state import StateLayout


class ActorField(NamedTuple):
    """A field of each of the `actors`, whose copies begin at cell `first` and lie `stride` cells apart.

    A shared field that belongs to nobody has the one actor 0. `owner` is a cluster, or "" for a shared field. In `rep`,
    a member is of the kind "identity", as a process is.
    """

    owner: str
    name: str
    rep: Rep
    first: int
    stride: int
    actors: tuple[int, ...]
    flag: int | None = None
    """For an item of an optional record, the distance from the cell that tells whether the record is present."""

    @property
    def starts(self) -> list[int]:
        """The first cell of each copy."""
        return [self.first + position * self.stride for position in range(len(self.actors))]

    @property
    def cells(self) -> list[int]:
        """The cells of all copies."""
        return [start + offset for start in self.starts for offset in range(self.rep.cells)]


def process_actor(index: int) -> int:
    """Return the number of the process with this index. Those beyond the last number share it."""
    return min(index + 1, MAX_SECTION)


class ActorLayout:
    """The `count` actors of a layout, and all `fields` except the mailboxes. `members` has the values of each group."""

    def __init__(self, program: ir.Program, layout: StateLayout) -> None:
        self.found = find_actors(program)
        self._layout = layout
        self.members = {group: self._list_members(group) for group in self.found.groups}
        self._firsts: dict[Group, int] = {}
        self.count = len(layout.system.refs)
        for group, members in self.members.items():
            self._firsts[group] = self.count
            self.count += len(members)
        self.fields = [*self._list_process_fields(), *self._list_shared_fields(program)]

    def number(self, group: Group, cell: int) -> int:
        """Return the number of the member whose cell has this value."""
        return process_actor(self._firsts[group] + cell - self.members[group].start)

    def _list_members(self, group: Group) -> range:
        if isinstance(group, ir.SymbolT):
            return range(self._evaluate(group.cls.size))
        return range(self._evaluate(group.lo), self._evaluate(group.hi) + 1)

    def _evaluate(self, bound: ir.Bound) -> int:
        assert bound is not None
        return bound if isinstance(bound, int) else evaluate_bound(bound, self._layout.system.protocol.parameters)

    def _list_process_fields(self) -> Iterator[ActorField]:
        layout = self._layout
        for cluster, (first, size) in layout.clusters.items():
            actors = tuple(map(process_actor, range(first, first + size)))
            base = layout.base(first) if size else 0
            for name, (offset, rep) in layout.records[cluster].fields.items():
                yield ActorField(cluster, name, rep, base + offset, layout.stride(cluster), actors)

    def _list_shared_fields(self, program: ir.Program) -> Iterator[ActorField]:
        types = {field.name: field.type for field in program.shared}
        for name, (offset, rep) in self._layout.records[""].fields.items():
            if name in self.found.mailboxes:
                continue
            whole = ActorField("", name, rep, self._layout.shared + offset, rep.cells, (0,))
            if name in self.found.owned and isinstance(rep, MapRep | ArrayRep):
                yield from self._divide(whole, self.found.owned[name], parts(types[name])[-1])
            else:
                yield whole._replace(rep=self._mark_members(types[name], rep))

    def _divide(self, whole: ActorField, group: Group, part_type: ir.Type) -> Iterator[ActorField]:
        """Yield the fields that each member has within a map or a list."""
        if isinstance(whole.rep, MapRep):
            keys: list[Any] = [whole.rep.key.flatten(key)[0] for key in whole.rep.stored.keys]
            rep, first = whole.rep.value, whole.first
        else:
            assert isinstance(whole.rep, ArrayRep)
            keys = [*self.members[group]][: whole.rep.most]
            rep, first = whole.rep.item, whole.first + 1
        actors = tuple(self.number(group, key) for key in keys)
        rep = self._mark_members(part_type, rep)
        field = whole._replace(rep=rep, first=first, stride=rep.cells, actors=actors)
        if isinstance(rep, OptionalRep) and type(rep.item) is ProductRep:  # the entry of a dict
            yield field._replace(rep=Scalar(0, 1, "bool"))
            field = field._replace(rep=rep.item, first=first + 1, flag=1)
        if type(field.rep) is not ProductRep:
            yield field
            return
        for number, item in enumerate(field.rep.items):
            offset = field.rep.offset(number)
            yield field._replace(rep=item, first=field.first + offset, flag=field.flag and field.flag + offset)

    def _mark_members(self, type_: ir.Type, rep: Rep) -> Rep:
        """Return a representation with the same cells, in which each member is of the kind "identity"."""
        if not self.members:
            return rep
        inner = parts(type_)
        match rep:
            case Scalar() if type_ in self.members:
                return replace(rep, kind="identity")
            case OptionalRep() | ArrayRep() | BitSet() if inner:
                return replace(rep, item=self._mark_members(inner[0], rep.item))
            case MapRep() if len(inner) == 2:
                key, value = map(self._mark_members, inner, rep.parts, strict=False)
                return replace(rep, key=key, value=value)
            case ProductRep() if not isinstance(rep, UnionRep) and len(inner) == len(rep.items):
                return rep.of(map(self._mark_members, inner, rep.items, strict=False))
        return rep
