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
        is_certain: False if the solver could not tell whether it says less.
        former_content: The content by which release 0.6.0 accepted it, if that was another.
    """

    text: str
    content: object = None
    details: tuple[str, ...] = ()
    may_be_fix: bool = False
    is_certain: bool = True
    former_content: object = None
