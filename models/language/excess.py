"""A variant of a protocol whose fields, messages and network have room beyond some parameters.

    in_use: Annotated[int, Range(0, "permits")]                     # as written
    in_use: Annotated[int, Range(0, "permits_excess + permits")]    # in the variant

Its code still reads the same `permits`. So it has the protocol's steps, and also those that the type prunes. The excess
is an ordinary bound of the search, which every engine can search within and automatic bounds can raise.
"""

from __future__ import annotations

import typing
from dataclasses import dataclass, replace
from types import UnionType
from typing import Annotated, Any

from .arithmetic import names_in
from .domains import AtMost, Bound, Range
from .networks import MessageSet
from .protocol import Extension, Protocol, source_class
from .values import Map, Ref

NETWORK = "network"
"""The name that stands for a literal capacity."""


def name_excess(model: type[Protocol], name: str) -> str:
    """Return the name of the parameter that adds room beyond another."""
    excess = f"{name}_excess"
    while hasattr(source_class(model), excess):
        excess += "_"
    return excess


@dataclass(frozen=True)
class Excess(Extension):
    """The room beyond some parameters.

    Attributes:
        parameters: The name of each parameter, with that of its excess.
        enumerated: The records whose values a search lists. More values would add steps, so they get no room.
        has_full_dicts: Whether a dict may be given all its keys, so that those get none either.
        keys: The parameters beyond which a `Map` has keys too. That changes its length, which code may read as a limit.
    """

    parameters: tuple[tuple[str, str], ...] = ()
    enumerated: tuple[str, ...] = ()
    has_full_dicts: bool = False
    keys: tuple[str, ...] = ()

    def members(self, cls: type[Protocol]) -> dict[str, object]:
        added = {name: excess for name, excess in self.parameters if excess not in cls._parameter_names}
        members: dict[str, object] = dict.fromkeys(added.values(), 0)
        members |= {"__annotations__": dict.fromkeys(added.values(), int), "_quorate_excess": self}
        network = cls.network
        if not isinstance(network, MessageSet) and network.capacity is not None:
            for name in names_in(network.capacity) or [NETWORK]:
                if name in added:
                    members["network"] = replace(network, capacity=f"{added[name]} + ({network.capacity})")
        return members

    def widen(self, hint: Any, owner: type) -> Any:
        """Return the annotation that a field of a process, protocol or record has in the variant."""
        if not self.parameters or owner.__name__ in self.enumerated:
            return hint
        origin: Any = typing.get_origin(hint)
        written = typing.get_args(hint)
        if not written or origin is Ref:
            return hint
        if origin is Annotated:
            return Annotated[self.widen(written[0], owner), *map(self._widen_bound, written[1:])]
        arguments = [self.widen(argument, owner) for argument in written]
        if origin is Map or (origin is dict and self.has_full_dicts):
            with_keys = tuple(pair for pair in self.parameters if pair[0] in self.keys)
            arguments[0] = replace(self, parameters=with_keys).widen(written[0], owner)
        generic: Any = typing.Union if origin is UnionType else origin
        return generic[tuple(arguments)]

    def _widen_bound(self, bound: object) -> object:
        # A pruned step counts for the least nested name of its bound, which has to be the excess.
        higher, lower = "{excess} + ({end})", "0 + ({end}) - {excess}"
        if isinstance(bound, Range):
            return Range(self._move(bound.lo, lower), self._move(bound.hi, higher))
        if isinstance(bound, AtMost):
            return AtMost(self._move(bound.length, higher))
        return bound

    def _move(self, end: Bound, template: str) -> Bound:
        for name, excess in self.parameters:
            if name in names_in(end):
                return template.format(excess=excess, end=end)
        return end


def excess_of(model: type[Protocol]) -> Excess:
    """Return the room that a protocol has. One that is no variant has none."""
    return getattr(model, "_quorate_excess", Excess())
