"""JSON values that remember which kind of model value they encode, so that they print as that kind."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..errors import Json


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


class EncodedTuple(list[Json]):
    """The items of a tuple of fixed length."""


def in_form_of(plain: Json, example: Json) -> Json:
    """Return a value from a file as the same kind of value as another of its field, so that both print alike."""
    if isinstance(example, EncodedRecord) and isinstance(plain, dict):
        fields = {name: in_form_of(item, example.get(name)) for name, item in plain.items()}
        return EncodedRecord(fields, example.name)
    if isinstance(example, dict) and isinstance(plain, dict):
        return {name: in_form_of(item, example.get(name)) for name, item in plain.items()}
    if isinstance(example, EncodedTuple) and isinstance(plain, list) and len(plain) == len(example):
        return EncodedTuple(map(in_form_of, plain, example, strict=False))
    if isinstance(example, list) and isinstance(plain, list) and not isinstance(example, EncodedPairs):
        items = [in_form_of(item, example[0] if example else None) for item in plain]
        return EncodedSet(items) if isinstance(example, EncodedSet) else items
    return plain
