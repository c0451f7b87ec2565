"""Error raised when a model has no packed state layout."""

from __future__ import annotations

from ....models.language import ModelError


class NoLayout(ModelError):
    """The model's state exceeds a size limit of the native engine. The reference engine has no such limits."""

    def __init__(self, what: str, because: str) -> None:
        super().__init__("no-layout", what, because=because, instead="run it with --engine reference")
