"""Suggestions for unknown names."""

from __future__ import annotations

from ...models.language.errors import suggest_names


def did_you_mean(name: str, known: list[str], otherwise: str = "") -> str:
    """Suggest close matches among `known`, or return `otherwise` if there are none."""
    suggestion = suggest_names(name, known)
    return suggestion if suggestion.startswith("did you mean") else otherwise
