"""Copy a map or dict of the protocol for a step only once the step reads it.

A model in the global style has dozens of them. Most steps read one or two, and end at a false guard.
"""

from __future__ import annotations

from collections.abc import Sequence
from inspect import getattr_static
from typing import Any

from ...models.language import Protocol
from ...models.language.fields import MapDeclaration
from .domains import NamedDomain
from .mutable import Converter
from .state import Locals


class LazyCopies:
    """The fields of a protocol object during a step. The object lacks those that the step has not used."""

    def __init__(self, protocol: Protocol, fields: Sequence[NamedDomain], converter: Converter) -> None:
        self._protocol = protocol
        self._converter = converter
        vars(protocol)["_copy_field"] = self._copy
        self._positions = {field.name: position for position, field in enumerate(fields)}
        declared = {name: getattr_static(type(protocol), name, None) for name in self._positions}
        self._lazy = [name for name in declared if isinstance(declared[name], MapDeclaration)]
        self._eager = [name for name in declared if name not in self._lazy]
        self._stored: Locals = ()

    def lend(self, stored: Locals) -> None:
        """Begin a step from these values."""
        self._stored = stored
        own = vars(self._protocol)
        for name in self._lazy:
            own.pop(name, None)
        for name in self._eager:
            self._copy(name)

    def _copy(self, name: str) -> Any:
        thaw, _ = self._converter.by_field[name]
        value = vars(self._protocol)[name] = thaw(self._stored[self._positions[name]])
        return value

    def collect(self) -> Locals:
        """Return the values that the step has left."""
        own, pairs = vars(self._protocol), zip(self._converter.by_field.items(), self._stored, strict=True)
        return tuple([freeze(own[name]) if name in own else old for (name, (_, freeze)), old in pairs])
