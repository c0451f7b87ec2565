"""The second level of the unbounded network, on which a delivery removes its message."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, replace


@dataclass(frozen=True)
class Consumption:
    """The message `classes` that a delivery removes, by name.

    A spurious counterexample has repeated those that are `needed`. `reason` describes it, for the case that the
    protocol's own network has to be searched after all.
    """

    classes: frozenset[str]
    needed: frozenset[str]
    reason: str

    def restricted_to(self, classes: Iterable[str]) -> Consumption | None:
        """Return this level with fewer classes, or None if it would then allow the same counterexample."""
        kept = self.classes.intersection(classes)
        if self.needed.isdisjoint(kept):
            return None
        return replace(self, classes=kept, needed=self.needed & kept)
