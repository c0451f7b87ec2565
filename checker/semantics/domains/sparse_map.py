"""The stored form of a `dict`."""

from __future__ import annotations

from collections.abc import ItemsView, Iterator, Mapping, ValuesView
from typing import Any

from ....models.language import Map
from .base import Domain


class SparseMap(Map[Any, Any]):
    """A total map over the domain `index` that has None for each key but the `present` ones, and stores only those.

    It equals the `Map` with the same items. Listing its keys or items costs as much as `index` has values, so code that
    runs for every state reads `present`.
    """

    __slots__ = ("_ordered", "index")

    def __init__(self, index: Domain, present: Mapping[Any, Any]) -> None:
        super().__init__(present)
        self.index = index
        self._ordered: dict[Any, Any] | None = None

    @property
    def present(self) -> Mapping[Any, Any]:
        """The items whose value is not None, in no particular order."""
        return self._items

    @property
    def ordered(self) -> Mapping[Any, Any]:
        """The same in the order of their keys."""
        if self._ordered is None:
            order = self.index.member_key
            self._items = self._ordered = dict(sorted(self._items.items(), key=lambda entry: order(entry[0])))
        return self._ordered

    def _total(self) -> dict[Any, Any]:
        return dict.fromkeys(self.index.listed) | self._items

    def __getitem__(self, key: Any) -> Any:
        if key not in self:
            raise KeyError(key)
        return self._items.get(key)

    def __contains__(self, key: object) -> bool:
        return key in self._items or self.index.contains(key)

    def __iter__(self) -> Iterator[Any]:
        return iter(self._total())

    def __len__(self) -> int:
        return len(self._total())

    def values(self) -> ValuesView[Any]:
        return self._total().values()

    def items(self) -> ItemsView[Any, Any]:
        return self._total().items()

    def copy(self) -> Map[Any, Any]:
        return Map(self._total())

    def __or__(self, other: Mapping[Any, Any]) -> Map[Any, Any]:
        return self.copy() | other

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, SparseMap):
            return isinstance(other, Map) and self.copy() == other
        return self._items == other._items and (self.index is other.index or self.index.extent == other.index.extent)

    __hash__ = Map.__hash__

    def __repr__(self) -> str:
        return repr(self._items)

    def __reduce__(self) -> tuple[Any, ...]:
        return SparseMap, (self.index, self._items)  # without the cached hash, which holds only in this process


def present_entries(stored: Map[Any, Any]) -> Mapping[Any, Any]:
    """Return the entries of a stored dict. The solver and other code that knows no domains store a plain `Map`."""
    if isinstance(stored, SparseMap):
        return stored.present
    return {key: item for key, item in stored.items() if item is not None}
