"""The points at which generated code defers to the reference engine."""

from __future__ import annotations

from typing import NamedTuple

from .....models.language import Place

SITE = "FALLBACK_SITE"
"""The model's constant that locates the cell with the number of the last such point, counted from 1."""


class FallbackSite(NamedTuple):
    """A line of the model at which machine code falls back, with the cause and the `Room` that would avoid it.

    If a collection has overflowed, it had that many `slots`.
    """

    what: str
    place: Place | None = None
    needs: tuple[str, ...] = ()
    slots: int = 0
