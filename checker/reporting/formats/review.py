"""The comparison of a configured check with its version at a Git revision."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import NamedTuple

from ....models.language import Place


class WeakeningReport(NamedTuple):
    """A weakening, and the state or steps that show it. Unless it `is_certain`, it may be a harmless change."""

    text: str
    line: str
    """The text, and what a changed step no longer does."""
    details: tuple[str, ...]
    is_certain: bool = True


@dataclass(frozen=True)
class ChangeReview:
    """The weakenings of one check. `notes` says what is proved, new or left out, and `place` is that of the check.

    `acceptance` is the table that a person has yet to add to the configuration, or empty. If there is one,
    `weakenings` has only those that it lists. Unless the check `is_compared`, the notes say why.
    """

    weakenings: tuple[WeakeningReport, ...]
    notes: tuple[str, ...]
    place: Place
    acceptance: str = ""
    is_compared: bool = True

    @property
    def is_weakened(self) -> bool:
        """Whether there is a weakening that no one has accepted."""
        return bool(self.acceptance)

    @property
    def label(self) -> str:
        """The word for a check that `is_weakened`."""
        return "weakened" if any(weakening.is_certain for weakening in self.weakenings) else "changed"

    def __str__(self) -> str:
        if not self.is_compared:
            return f"not compared: {'; '.join(self.notes)}"
        texts = "; ".join(weakening.text for weakening in self.weakenings)
        if not self.is_weakened:
            texts = f"accepted: {texts}" if texts else "no weakening"
        return "; ".join([texts, *self.notes])

    def explain(self) -> Iterator[str]:
        """Yield the states and steps that show the weakenings, and the way to accept them."""
        for weakening in self.weakenings:
            yield from (weakening.line, *(f"  {line}" for line in weakening.details), "")
        yield from ("If this is intended, add it to the configuration:", "", *self.acceptance.split("\n"))
