"""A change after which a pass may say less."""

from __future__ import annotations

from typing import NamedTuple


class Weakening(NamedTuple):
    """One such change.

    Attributes:
        text: A sentence about it, which begins in lower case.
        content: JSON data that differs for any other change with the same text.
        details: The state or the steps that show it.
        is_certain: False if it may say as much as before.
        is_step: Whether only the protocol has changed, so that `--accept-steps` accepts it.
        summary: One line about what a step no longer does. It depends on a search, so no acceptance does.
        former_text: The text by which earlier releases accepted it, if that was another.
    """

    text: str
    content: object = None
    details: tuple[str, ...] = ()
    is_certain: bool = True
    is_step: bool = False
    summary: str = ""
    former_text: str = ""

    @property
    def line(self) -> str:
        """The text with the summary."""
        return f"{self.text}: {self.summary}" if self.summary else self.text
