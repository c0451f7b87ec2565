"""The warnings of a result, as lines for a terminal and as JSON."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

import click

from ...models.language.diagnostics import Diagnostic
from ...traces.display.model_values import format_source_path


def format_warning(warning: Diagnostic) -> str:
    """Return `warning: TEXT [CODE:SUBJECT]`. An accepted one has the label `accepted`, and no colour."""
    label = warning.label if warning.is_accepted else click.style(warning.label, fg="yellow")
    return f"{label}: {warning.named}"


def format_warnings(warnings: Iterable[Diagnostic]) -> str:
    """Return a line for each warning."""
    return "\n".join(map(format_warning, warnings))


def warnings_as_data(warnings: Iterable[Diagnostic]) -> dict[str, list[Any]]:
    """Return the members `warnings`, with the texts, and `diagnostics`, with the same and their codes."""
    listed = list(warnings)
    return {"warnings": list(map(str, listed)), "diagnostics": list(map(_describe, listed))}


def _describe(warning: Diagnostic) -> dict[str, Any]:
    place = warning.place
    return {
        "code": warning.code.value,
        "subject": warning.subject or None,
        "name": warning.name,
        "file": place and format_source_path(place.file),
        "line": place and place.line,
        "text": str(warning),
        "accepted": warning.is_accepted,
    }
