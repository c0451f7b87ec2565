"""Named parameter presets."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from .errors import ModelError, place_of_attribute


class Figures(NamedTuple):
    """The statistics of an exhaustive search: distinct states, generated states, and depth in states."""

    distinct: int
    generated: int
    depth: int


@dataclass(frozen=True)
class Size:
    """A parameter preset for `--size`: `Size("small", {"terms": 2}, Figures(717, 1_523, 19))`.

    `figures` and `symmetric` are the state counts without and with symmetry reduction, or None if the size has not been
    explored exhaustively. The bundled protocols give the counts without their retransmissions.
    """

    name: str
    parameters: Mapping[str, int] = field(default_factory=dict)
    figures: Figures | None = None
    symmetric: Figures | None = None


Sizes = tuple[Size, ...]
"""The type of `Protocol.sizes`."""


def sizes_by_name(protocol: type[Any]) -> dict[str, Size]:
    """Return the `sizes` of a protocol class. Raise `ModelError` if they are anything else."""
    sizes = protocol.sizes
    if not isinstance(sizes, Iterable) or not all(isinstance(size, Size) for size in sizes):
        raise ModelError(
            "bad-setting",
            f"sizes must be a tuple of Size, got a {type(sizes).__name__}",
            place=place_of_attribute(protocol, "sizes"),
            instead='write sizes = (Size("small", {"terms": 2}),)',
        )
    return {size.name: size for size in sizes}
