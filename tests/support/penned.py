"""A tiny model with a constraint."""

from __future__ import annotations

from quorate.models.language import constraint

from ..zoo.properties import Walk


class Penned(Walk):
    """Every step leads out of the constraint."""

    @constraint
    def home(self) -> bool:
        return self.at == 0
