"""The points at which generated code defers to the reference engine."""

from __future__ import annotations

from typing import NamedTuple

from ......models.language import Place

SITE = "FALLBACK_SITE"
"""The model's constant that locates the cell with the number of the last such point, counted from 1."""


class FallbackSite(NamedTuple):
    """What exceeds the machine code at a line of the model, and the `needs` of `Room` that would prevent that."""

    what: str
    place: Place | None = None
    needs: tuple[str, ...] = ()
