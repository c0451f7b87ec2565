"""Export of traces as self-contained HTML pages that work offline.

A page admits only its own script.
"""

from .document import render_document
from .page import build_viewer, export_html, render_trace_page

__all__ = ["build_viewer", "export_html", "render_document", "render_trace_page"]
