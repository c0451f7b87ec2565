"""The ways in which code can learn the value of a parameter.

    self.count <= self.slots          # by its name
    self.count <= len(self.cells)     # as the number of keys of a `Map` over it
    for slot in self.cells: ...       # by listing those keys, or `self.domain(Slot)`

Indexing a map reveals nothing, and neither does an argument of a step: a higher value has the same steps, and more.
A missed read hides the steps that the parameter prunes, whereas an extra one only costs a search.
"""

from __future__ import annotations

from collections.abc import Iterable

from ..ir.expressions import (
    Contains,
    Domain,
    Enumerate,
    Equal,
    Every,
    Expr,
    Generator,
    Length,
    Literal,
    MapPairs,
    MapValues,
    Parameter,
    ReadField,
    Reversed,
    Sorted,
    ToSeq,
    ToSet,
    Zip,
)
from ..ir.fits import parts
from ..ir.frozen import Node
from ..ir.program import Program
from ..ir.statements import For
from ..ir.type_bounds import bounds_of, names_in_bounds, walk_types
from ..ir.types import DictT, MapT, SymbolT, Type
from ..ir.walk import children, walk

_LISTING = (For, Generator, MapValues, MapPairs, ToSet, ToSeq, Sorted, Reversed, Enumerate, Zip)
"""The nodes that go through all keys of a map that is their operand."""


class ParameterReads:
    """The parameters that each node of a program reads itself, without its operands."""

    def __init__(self, program: Program) -> None:
        nodes = walk(*program.functions.values(), *program.processes, *program.shared)
        full_dicts = [node.type for node in nodes if isinstance(node, Every) and _fills_dict(node)]
        self.full_keys = frozenset(parts(type_)[0] for type_ in full_dicts)
        """The types of the keys of the dicts that `every` may give all their keys."""

    def as_number(self, nodes: Iterable[Node]) -> set[str]:
        """Return the parameters that some nodes read by name, or as the length of a map."""
        names = set[str]()
        for node in nodes:
            if isinstance(node, Parameter):
                names.add(node.name)
            elif isinstance(node, Length):
                names |= _list_range_bounds(self._list_key_types([node.value]))
        return names

    def as_listing(self, nodes: Iterable[Node]) -> set[str]:
        """Return the parameters that decide which values some nodes go through."""
        types = []
        for node in nodes:
            if isinstance(node, Domain):
                types.append(node.type)
            elif isinstance(node, Contains):
                types += self._list_key_types([node.collection])
            elif isinstance(node, _LISTING) or _compares_other_maps(node):
                types += self._list_key_types(children(node))
        return _list_range_bounds(types) | list_symbol_counts(walk_types(types))

    def as_capacity(self, nodes: Iterable[Node]) -> set[str]:
        """Return the parameters behind the maps that some nodes ask for their length, or whether they have a key."""
        maps = []
        for node in nodes:
            if isinstance(node, Length):
                maps.append(node.value)
            elif isinstance(node, Contains):
                maps.append(node.collection)
        return _list_range_bounds(self._list_key_types(maps))

    def in_any_way(self, nodes: Iterable[Node]) -> set[str]:
        """Return the parameters that some nodes read as a number or by a listing."""
        nodes = list(nodes)
        return self.as_number(nodes) | self.as_listing(nodes)

    def _list_key_types(self, operands: Iterable[Node]) -> list[Type]:
        """Return the type of the keys of each operand that is a map with all its keys."""
        types = (operand.type for operand in operands if isinstance(operand, Expr))
        maps = [type_ for type_ in types if isinstance(type_, MapT)]
        return [map_.key for map_ in maps if not isinstance(map_, DictT) or map_.key in self.full_keys]


def list_symbol_counts(types: Iterable[Type]) -> set[str]:
    """Return the parameters that give the sizes of the classes of symbols among some types."""
    return names_in_bounds(type_.cls.size for type_ in types if isinstance(type_, SymbolT))


def _compares_other_maps(node: Node) -> bool:
    """Return whether a test of equality can say something of all keys, as `self.used == self.full` does.

    Comparing a field with itself, in another process or after a step, is taken to ask only whether it has changed.
    """
    if not isinstance(node, Equal):
        return False
    left, right = node.left, node.right
    return not (isinstance(left, ReadField) and isinstance(right, ReadField) and left.name == right.name)


def _list_range_bounds(types: Iterable[Type]) -> set[str]:
    return names_in_bounds(end for type_ in walk_types(types) for end in bounds_of(type_))


def _fills_dict(every: Every) -> bool:
    is_empty = isinstance(every.value, Literal) and every.value.value is None
    return isinstance(every.type, DictT) and not is_empty
