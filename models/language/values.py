"""Value types of the modelling language: process identities, symbols and total maps."""

from __future__ import annotations

import dataclasses
import inspect
from collections.abc import ItemsView, Iterable, Iterator, Mapping, ValuesView
from typing import Any, ClassVar, cast, final, overload

from .errors import ModelError


@final
class Ref[P]:
    """The identity of a process of class `P`. It supports only equality comparison.

    Identities are interned, and unordered so that processes are interchangeable. Use `rank` to break ties.
    """

    __slots__ = ("cluster", "index")
    _known: ClassVar[dict[tuple[str, int], Ref[Any]]] = {}

    cluster: str
    index: int

    def __new__(cls, cluster: str, index: int) -> Ref[P]:
        known = Ref._known.get((cluster, index))
        if known is None:
            known = Ref._known[cluster, index] = object.__new__(cls)
            known.cluster, known.index = cluster, index
        return known

    def __repr__(self) -> str:
        return f"{self.cluster}[{self.index}]"

    def __reduce__(self) -> tuple[type[Ref[P]], tuple[str, int]]:
        return Ref, (self.cluster, self.index)


def rank(process: Ref[Any]) -> int:
    """Return the zero-based index of a process in its cluster. This disables symmetry reduction for the cluster.

    Use it if the protocol orders processes, for example to assign ballots in turn or to break ties.
    """
    return process.index


class Symbol:
    """The base class of interchangeable constants, such as proposed values. They support only equality comparison.

    `class Value(Symbol, size="values")` takes its number of members from the parameter `values`. The size may also be
    an `int`; omitting it raises `TypeError`.
    """

    __slots__ = ("index",)
    size: ClassVar[int | str]
    _known: ClassVar[dict[int, Symbol]]

    index: int

    def __init_subclass__(cls, *, size: int | str) -> None:
        cls.size = size
        cls._known = {}

    @classmethod
    def nth[S: Symbol](cls: type[S], index: int) -> S:
        """Return the member with this zero-based index."""
        known = cls._known.get(index)
        if known is None:
            known = cls._known[index] = object.__new__(cls)
            known.index = index
        return cast(S, known)

    def __repr__(self) -> str:
        return f"{type(self).__name__}[{self.index}]"

    def __reduce__(self) -> tuple[Any, tuple[int]]:
        return type(self).nth, (self.index,)


class Map[K, V](Mapping[K, V]):
    """A total map over a finite domain: unlike a `dict`, it has a value for every key.

    `m[k] = v` changes it, and `m | {k: v}` returns an updated copy. A key outside the domain is a model error.
    """

    __slots__ = ("_hash", "_items")

    def __init__(self, items: Mapping[K, V]) -> None:
        self._items = dict(items)
        self._hash: int | None = None

    def __getitem__(self, key: K) -> V:
        return self._items[key]

    def __setitem__(self, key: K, value: V) -> None:
        # Only a step's own copy is ever changed; see `semantics.mutable`.
        self._items[key] = value
        self._hash = None

    def copy(self) -> Map[K, V]:
        """Return a shallow copy."""
        return Map(self._items)

    def __iter__(self) -> Iterator[K]:
        return iter(self._items)

    def __len__(self) -> int:
        return len(self._items)

    # The inherited versions of these three call `__getitem__` for every key.
    def __contains__(self, key: object) -> bool:
        return key in self._items

    def values(self) -> ValuesView[V]:
        return self._items.values()

    def items(self) -> ItemsView[K, V]:
        return self._items.items()

    def __or__(self, other: Mapping[K, V]) -> Map[K, V]:
        return Map({**self._items, **other})

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, Map):
            return other == self if isinstance(other, MapDefault) else False
        return self._items == other._items

    def __hash__(self) -> int:
        if self._hash is None:
            # Without None, so that the stored form of a dict, which omits it, can have the same hash.
            self._hash = hash(frozenset([pair for pair in self._items.items() if pair[1] is not None]))
        return self._hash

    def __repr__(self) -> str:
        return f"Map({self._items!r})"


class MapDefault:
    """A placeholder created by `every`, expanded to a map once the key domain is known."""

    def __init__(self, value: object) -> None:
        self.value = value

    def __repr__(self) -> str:
        return f"every({self.value!r})"

    def __eq__(self, other: object) -> bool:
        if isinstance(other, Map | dict):
            _refuse_in_a_running_model()
        return self is other

    def __hash__(self) -> int:
        _refuse_in_a_running_model()
        return id(self)


def _refuse_in_a_running_model() -> None:
    """In code that is not compiled, nothing gives `every(...)` its keys. It would silently differ from every map."""
    if find_running_model() is not None:
        raise ModelError(
            "unknown-call",
            "every(...) has no keys in code that is not compiled, such as a recovery goal",
            instead="test the values: all(value == ... for value in table.values())",
        )


def has_every(value: object) -> bool:
    """Return whether a constant is an `every(...)`, or a tuple or record with one inside."""
    parts: Iterable[object] = ()
    if isinstance(value, tuple):
        parts = value
    elif dataclasses.is_dataclass(value) and not isinstance(value, type):
        parts = (getattr(value, field.name) for field in dataclasses.fields(value))
    return isinstance(value, MapDefault) or any(map(has_every, parts))


def find_running_model() -> Any:
    """Return the process or protocol that the innermost running step or property was given, or None.

    A plain function has no other way to the bounds of the search that calls it.
    """
    frame = inspect.currentframe()
    while frame is not None:
        code = frame.f_code
        first = frame.f_locals.get(code.co_varnames[0]) if code.co_argcount else None
        if hasattr(type(first), "_filled_domain") or "_filled_domain" in getattr(first, "__dict__", ()):
            return first
        frame = frame.f_back
    return None


def every[V](value: V) -> Map[Any, V]:
    """Return a map that has `value` for every key of the expected type: `volatile(every(1))`, `Poll(every(False))`."""
    return cast(Map[Any, V], MapDefault(value))


_NO_DEFAULT = object()


@overload
def only[V](items: Iterable[V], /) -> V: ...
@overload
def only[V, D](items: Iterable[V], /, *, default: D) -> V | D: ...
def only(items: Iterable[object], /, *, default: object = _NO_DEFAULT) -> object:
    """Return the single item of an iterable: `only(vote for vote in self.votes if vote.ballot == highest)`.

    The result does not depend on order, so it preserves symmetry. Equal items count separately unless you pass a set.

    Raises: `ModelError` if there are several items, or none and no `default`.
    """
    members = tuple(items)
    if len(members) > 1 or (not members and default is _NO_DEFAULT):
        several = "narrow the condition, or make the choice a parameter of an @action: the checker tries each"
        raise ModelError(
            "not-only-one",
            f"only(...) finds {len(members) or 'no'} items",
            because="it requires exactly one",
            instead=several if members else "guard the step, or write only(..., default=None)",
        )
    return members[0] if members else default
