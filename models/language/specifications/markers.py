"""Marks in generated code that tell the alias analysis of the front end what the user's code would share."""

from __future__ import annotations

from ..errors import JOINER

OUTCOME = f"outcome{JOINER}"
"""The prefix of a variable that holds the state after a call, only until the next lines have taken it apart."""


def copy_field[T](field: str, original: T, copy: T) -> T:
    """Return the copy that a function changes in place of a field. In the user's code, the two are one object."""
    return copy


def pair_outcome[T](outcome: T) -> T:
    """Return the pair of a state and a result. In the user's code, no tuple holds both."""
    return outcome
