"""Immutable base classes of IR nodes and types."""

from __future__ import annotations

from typing import Any, ClassVar, Self, dataclass_transform

from ...models.language import Place


@dataclass_transform(frozen_default=True)
class Frozen:
    """A lightweight replacement for a frozen dataclass.

    Defining a hundred real dataclasses would add 60 ms to every start.
    """

    __slots__ = ("__dict__", "__weakref__", "_hash")  # the dict has only fields; caches are slots, and are not pickled
    __match_args__: ClassVar[tuple[str, ...]] = ()
    _defaults: ClassVar[dict[str, Any]] = {}

    def __init_subclass__(cls) -> None:
        own = cls.__annotations__
        type.__setattr__(cls, "__match_args__", (*cls.__match_args__, *own))
        cls._defaults = cls._defaults | {name: vars(cls)[name] for name in own if name in vars(cls)}

    def __init__(self, *items: Any, **named: Any) -> None:
        own, names = self.__dict__, self.__match_args__
        own |= self._defaults
        own |= zip(names, items)  # noqa: B905 - the keyword would double the time of this call
        own |= named
        is_repeated = named and not named.keys().isdisjoint(names[: len(items)])
        if len(own) != len(names) or len(items) > len(names) or is_repeated:
            raise TypeError(f"{type(self).__name__} has the fields {', '.join(names)}")

    def replaced(self, **changes: Any) -> Self:
        """Return a copy with some fields replaced."""
        return type(self)(**vars(self) | changes)

    def __setattr__(self, name: str, value: object) -> None:
        raise AttributeError(f"{type(self).__name__} is immutable")

    def __eq__(self, other: object) -> bool:
        return self is other or (type(other) is type(self) and other.__dict__ == self.__dict__)

    def __hash__(self) -> int:
        known: int | None = getattr(self, "_hash", None)
        if known is None:  # the encoders look up each variable by its name and type
            known = hash((type(self), *map(self.__dict__.__getitem__, self.__match_args__)))
            object.__setattr__(self, "_hash", known)
        return known

    def __getstate__(self) -> dict[str, Any]:
        return self.__dict__

    def __repr__(self) -> str:
        return f"{type(self).__name__}({', '.join(f'{name}={value!r}' for name, value in vars(self).items())})"


class Node(Frozen):
    """An IR node with a source location."""

    __slots__ = ("_descendants",)  # the cache of `walk`

    place: Place
