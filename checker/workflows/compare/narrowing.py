"""Words for two values of a field, narrowed to the first item in which they differ."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterator
from textwrap import shorten
from typing import Any

from ....models.language import Map
from ....models.language.records import is_record_like, record_fields
from ....traces.display.model_values import show
from ...semantics.domains.sparse_map import SparseMap
from .encoding import encode_value

MAX_VALUE_WIDTH = 100

Encode = Callable[[Any], Hashable]


def describe_difference(
    path: str, old: Any, new: Any, encode_old: Encode = encode_value, encode_new: Encode = encode_value
) -> str:
    """Return words such as `writer[a].term = 2 instead of 1`. Equal values of both versions have equal encodings."""
    before = {key: (label, item) for key, label, item in _list_items(old, encode_old)}
    now = {key: (label, item) for key, label, item in _list_items(new, encode_new)}
    for key in [*before, *now]:
        (old_label, old_item), (new_label, new_item) = before.get(key, ("", None)), now.get(key, ("", None))
        is_known = isinstance(old, Map) or (key in before and key in now)  # a record may have gained a field
        if is_known and encode_old(old_item) != encode_new(new_item):
            return describe_difference(path + (new_label or old_label), old_item, new_item, encode_old, encode_new)
    if isinstance(old, frozenset) and isinstance(new, frozenset):
        kept = set(map(encode_old, old)) & set(map(encode_new, new))
        lost = sorted(show_briefly(member) for member in old if encode_old(member) not in kept)
        added = sorted(show_briefly(member) for member in new if encode_new(member) not in kept)
        if lost or added:
            return f"{path} without {lost[0]}" if lost else f"{path} with {added[0]} too"
    return f"{path} = {show_briefly(new)} instead of {show_briefly(old)}"


def show_briefly(value: object) -> str:
    """Format a value for a line about a step."""
    return shorten(show(value), MAX_VALUE_WIDTH, placeholder=" ...")


def _list_items(value: Any, encode: Encode) -> Iterator[tuple[Hashable, str, Any]]:
    """Yield the key, the label and the value of each item of a map or a record."""
    if isinstance(value, Map):
        for key, item in (value.ordered if isinstance(value, SparseMap) else value).items():
            yield encode(key), f"[{show_briefly(key)}]", item
    elif is_record_like(type(value)):
        for name in record_fields(type(value)):
            yield name, f".{name}", getattr(value, name)
