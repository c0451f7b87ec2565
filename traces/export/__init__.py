"""Trace exporters for terminals, documents, graph tools and other checkers."""

from __future__ import annotations

from collections.abc import Callable

from ..data import TraceData
from ..stored.files import write
from .dot import export_dot
from .graphml import export_events_graphml, export_graphml
from .history import export_history_edn, export_history_json
from .itf import export_itf
from .mermaid import export_mermaid
from .script import export_script
from .text import export_tests, export_text


def export_html(trace: TraceData) -> str:
    """Export a self-contained page with the diagram and each step's state changes."""
    from .page import page  # slow to import

    return page.export_html(trace)


def export_svg(trace: TraceData) -> str:
    """Export the diagram as a standalone SVG."""
    from . import picture  # slow to import

    return picture.export_svg(trace)


EXPORTERS: dict[str, Callable[[TraceData], str]] = {
    "json": write,
    "itf": export_itf,
    "text": export_text,
    "tests": export_tests,
    "html": export_html,
    "svg": export_svg,
    "mermaid": export_mermaid,
    "dot": export_dot,
    "graphml": export_graphml,
    "graphml-events": export_events_graphml,
    "history-json": export_history_json,
    "history-edn": export_history_edn,
    "script": export_script,
}
"""Exporters by format name. Only `json` can be read back and replayed."""

__all__ = [
    "EXPORTERS",
    "export_dot",
    "export_events_graphml",
    "export_graphml",
    "export_history_edn",
    "export_history_json",
    "export_html",
    "export_itf",
    "export_mermaid",
    "export_script",
    "export_svg",
    "export_tests",
    "export_text",
]
