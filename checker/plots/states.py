"""The public state graph class."""

from __future__ import annotations

from collections.abc import Callable
from typing import cast

from ...models.language import ModelError
from ...models.language.errors import suggest_names
from ...traces.export.canvas import add, embed_image, to_markup
from . import diagram, exports, merging
from .base import GraphData


class StateGraph(GraphData):
    """A state space as a `networkx.MultiDiGraph`, which notebooks display as a diagram.

    Nodes have the attributes `initial` and `violates` (property names). Edges have `action` and `violates` (step
    invariant names).
    """

    def merged(self, *fields: str, count: bool = False) -> StateGraph:
        """Merge states with equal values in `fields`: `graph.merged("role", "term")`.

        A field is a process field (`role`, `servers.role`, `servers[0].role`), a protocol field, or `network`. With
        `count`, only the number of processes with each value matters. With no arguments, no states are merged.

        Each node has a `label`, its number of `states`, and in `violates` the number of violating states per property.
        Two nodes have one edge per action, with its number of `steps`.

        Raises: `ModelError` for an unknown field or an already merged graph.
        """
        if self.is_merged:
            raise ModelError("merged", "this graph is already merged", instead="call merged() on the original graph")
        return cast(StateGraph, merging.merge_states(self, fields, count))

    def labelled(self) -> StateGraph:
        """Return the same graph with the labels that `merged` adds."""
        return cast(StateGraph, merging.with_labels(self))

    def export(self, form: str) -> str:
        """Export the graph as `svg`, `dot` or `graphml`.

        Raises: `ModelError` for an unknown format, or if the graph is too large for `svg`.
        """
        if form not in EXPORTERS:
            raise ModelError(
                "unknown-format", f"there is no format {form}", instead=suggest_names(form, list(EXPORTERS))
            )
        return EXPORTERS[form](self)

    def _repr_mimebundle_(self, **chosen: object) -> dict[str, str]:
        """Return a summary for notebooks, with a diagram if the graph is small enough."""
        text = f"{self.model}: {len(self):,} states, {self.number_of_edges():,} steps"
        try:
            shown = embed_image(self.export("svg"), text)
        except ModelError as too_many:
            shown = add(None, "pre", str(too_many))
        return {"text/html": to_markup(shown), "text/plain": text}

    def _repr_html_(self) -> str:
        return self._repr_mimebundle_()["text/html"]


EXPORTERS: dict[str, Callable[[StateGraph], str]] = {
    "svg": diagram.render_graph_svg,
    "dot": exports.export_graph_dot,
    "graphml": exports.export_graph_graphml,
}
