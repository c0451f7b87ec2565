"""The comparison of a configured check with its version at a Git revision."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import NamedTuple

from ....models.language import Place
from ....traces.show import pluralise


class WeakeningReport(NamedTuple):
    """A weakening, the state or steps that show it, and the table with which a person accepts it."""

    text: str
    details: tuple[str, ...]
    acceptance: str
    is_accepted: bool


@dataclass(frozen=True)
class ChangeReview:
    """The weakenings of one check. `notes` says what was excused or left out, and `place` is that of the check."""

    revision: str
    weakenings: tuple[WeakeningReport, ...]
    notes: tuple[str, ...]
    place: Place

    @property
    def open(self) -> list[WeakeningReport]:
        """The weakenings that no one has accepted."""
        return [weakening for weakening in self.weakenings if not weakening.is_accepted]

    def __str__(self) -> str:
        if self.open:
            return "; ".join(weakening.text for weakening in self.open)
        accepted = [f"accepted: {weakening.text}" for weakening in self.weakenings]
        return "; ".join([*(accepted or ["no weakening"]), *self.notes])

    def explain(self) -> Iterator[str]:
        """Yield the lines that show each open weakening, and how to accept them."""
        for weakening in self.open:
            yield weakening.text
            yield from (f"  {line}" for line in weakening.details)
        count = pluralise(len(self.open), "weakening")
        yield from ("", f"To accept {count}, add this to the configuration:")
        for weakening in self.open:
            yield from ("", *weakening.acceptance.split("\n"))
