"""The domains that give `every(...)` its keys, as `language/filling.py` describes."""

from __future__ import annotations

from ...models.language import Place
from .domains import Domain
from .shape import Shape


class FilledDomains:
    """The domains of the fillings of one model, each resolved on first use."""

    def __init__(self, shape: Shape) -> None:
        self._shape = shape
        self._known: dict[Place, Domain | None] = {}

    def find(self, place: Place) -> Domain | None:
        """Return the domain of the expression at a place, or None if the model has no filling there."""
        if place not in self._known:
            hint = dict(self._shape.facts.fillings).get(place)
            self._known[place] = None if hint is None else self._shape.resolver.domain(hint)
        return self._known[place]
