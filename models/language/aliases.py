"""The choice between the variants of a shared invariant."""

from collections.abc import Callable
from types import FunctionType
from typing import Any

PROPERTY_ADAPTERS: dict[Callable[..., bool], Callable[[type], Callable[..., bool] | None]] = {}
"""For a shared invariant, a function that returns the variant that suits a protocol class, or None to omit it."""


def adapt_properties(cls: Any) -> None:
    """Replace the shared invariants and lemmas of a protocol class by the variants that suit its interface."""
    for kind in ("invariants", "lemmas"):
        listed = getattr(cls, kind)
        if isinstance(listed, tuple) and all(isinstance(function, FunctionType) for function in listed):
            variants = [
                PROPERTY_ADAPTERS[function](cls) if function in PROPERTY_ADAPTERS else function for function in listed
            ]
            if variants != list(listed):
                setattr(cls, kind, tuple(filter(None, variants)))
