"""Error raised when a model cannot be lowered."""

from __future__ import annotations

from ....models.language import ModelError, Place


class NotNative(ModelError):
    """The model uses a construct that only the reference engine supports."""

    def __init__(self, what: str, place: Place | None = None, remedy: str = "") -> None:
        super().__init__(
            "not-native",
            what,
            place=place,
            because="the native engine needs the size of every value at compile time",
            instead=f"{remedy}; or run it with --engine reference" if remedy else "run it with --engine reference",
        )
