"""JSON values that remember which kind of model value they encode, so that they print as that kind."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .errors import Json


class EncodedSet(list[Json]):
    """The members of a set. A change to it can be shown as a difference."""


class EncodedDict(dict[str, Json]):
    """The entries of a dict, which unlike those of a `Map` may come and go."""


class EncodedPairs(list[Any]):
    """The entries of a `Map` whose keys cannot be those of a JSON object, as pairs."""


class EncodedDictPairs(EncodedPairs):
    """The entries of a dict with such keys."""


class EncodedRecord(dict[str, Json]):
    """The fields of a record, and the name of its class."""

    def __init__(self, fields: Mapping[str, Json], name: str = "") -> None:
        super().__init__(fields)
        self.name = name
