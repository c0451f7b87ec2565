"""The graph type that the layout and export code reads."""

from __future__ import annotations

from typing import TYPE_CHECKING

import networkx

if TYPE_CHECKING:
    _Graph = networkx.MultiDiGraph[int]
else:
    _Graph = networkx.MultiDiGraph


class GraphData(_Graph):
    """States and transitions, without the rendering methods of `StateGraph`."""

    @property
    def model(self) -> str:
        """The name of the protocol."""
        return str(self.graph.get("model", ""))

    @property
    def is_merged(self) -> bool:
        """Whether the nodes are groups of states."""
        return "by" in self.graph
