"""Space-time diagrams: a column per process, time from top to bottom, messages as arrows.

This one renderer serves files, pages, the explorer and notebooks, with no layout tool or browser. It fades steps
outside the causal past only on request, because two leaders need not be causally related.
"""

from .diagram import draw_trace, export_svg

__all__ = ["draw_trace", "export_svg"]
