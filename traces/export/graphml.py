"""GraphML, for graph tools and for `networkx.read_graphml`."""

from __future__ import annotations

import io
from typing import TYPE_CHECKING

from ..data import TraceData
from .attempt import build_whole_causality_graph, build_whole_state_path

if TYPE_CHECKING:
    import networkx


def export_graphml(trace: TraceData) -> str:
    """Export the state path, with a node per state and an edge per step."""
    return serialise_graphml(build_whole_state_path(trace, flat=True))


def export_events_graphml(trace: TraceData) -> str:
    """Export the happens-before graph."""
    return serialise_graphml(build_whole_causality_graph(trace))


def serialise_graphml(graph: networkx.MultiDiGraph[int]) -> str:
    """Serialise a graph whose attributes are strings, numbers and bools."""
    from networkx.readwrite.graphml import write_graphml_xml

    file = io.BytesIO()
    write_graphml_xml(graph, file)
    return file.getvalue().decode() + "\n"
