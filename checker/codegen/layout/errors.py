"""Error raised when a model has no packed state layout."""

from __future__ import annotations

from ....models.language import ModelError, Place


class NoLayout(ModelError):
    """The model's state exceeds a size limit of the native engine. The reference engine has no such limits.

    `largest` names the largest part of a state. It is not in `what`, from which a user's name for the warning derives.
    """

    def __init__(self, what: str, because: str, place: Place | None = None, largest: str = "") -> None:
        self.largest = largest
        super().__init__("no-layout", what, place=place, because=because, instead="run it with --engine reference")
