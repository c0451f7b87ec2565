"""A change after which a pass may say less."""

from __future__ import annotations

from typing import NamedTuple


class Weakening(NamedTuple):
    """One such change.

    Attributes:
        text: A sentence about it, which begins in lower case.
        content: JSON data that differs for any other change with the same text.
        details: The state or the steps that show it.
        may_be_fix: Whether it changes the protocol too. It then does not count if the base has a bug.
    """

    text: str
    content: object = None
    details: tuple[str, ...] = ()
    may_be_fix: bool = False
