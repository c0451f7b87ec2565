"""HTML output for notebooks. All model text is escaped."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from ...models.language.diagnostics import Diagnostic
from ...traces import Trace
from ...traces.display.model_values import printable
from ...traces.export.canvas import Element, add, embed_image, to_markup

_NO_MATH = "tex2jax_ignore mathjax_ignore"
"""Classes that stop notebooks from rendering text between dollar signs as a formula."""

_CELL_STYLE = "text-align:left;font-family:monospace"
"""Override for the default right alignment of notebook tables."""


def render_verdict(verdict: str, reason: str, details: Iterable[str], properties: Mapping[str, str]) -> str:
    """Return HTML for a verdict, with the properties grouped by their own verdicts."""
    whole = add(None, "div", class_=_NO_MATH)
    add(add(whole, "p"), "strong", verdict.upper()).tail = f" {printable(reason)}"
    whole.extend(map(_paragraph, details))
    table = add(whole, "table")
    for group in sorted(set(properties.values()), reverse=True):
        row = add(table, "tr")
        add(row, "td", group, style=_CELL_STYLE)
        add(row, "td", ", ".join(name for name, outcome in properties.items() if outcome == group), style=_CELL_STYLE)
    return to_markup(whole)


def render_counterexample(name: str, trace: Trace | None) -> str:
    """Return HTML for the trace that violates a property."""
    if trace is None:
        return to_markup(_paragraph(f"{name}: the search stopped before the trace was reconstructed"))
    return to_markup(_paragraph(f"counterexample to {name}")) + trace._repr_html_()


def render_plot(svg: str) -> str:
    """Return HTML for a progress plot."""
    return to_markup(embed_image(svg, "states, frontier and new states per second by depth"))


def render_warning(warning: Diagnostic) -> str:
    """Return HTML for a warning."""
    return to_markup(_paragraph(f"{warning.label}: {warning.named}"))


def _paragraph(text: str) -> Element:
    return add(None, "p", text, class_=_NO_MATH)
