"""The public trace class."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from ..models.language import ModelError
from ..models.language.errors import suggest_names
from .data import TraceData
from .export import EXPORTERS
from .export.attempt import build_whole_causality_graph, build_whole_state_path
from .export.text import format_trace_title

if TYPE_CHECKING:
    import networkx


@dataclass(frozen=True)
class Trace(TraceData):
    """A run of a model, usually ending in a violation.

    Attributes:
        moments: The steps, starting with the initial state. A counterexample to induction starts with `ASSUMED`.
        violated: The property's name, or the source location of a failed assertion or model error.
        model: The model's command-line name, if any.
        assumes: For a counterexample to induction, the properties that hold in every state but the last.
        watched: Expressions over the protocol to show at each step, such as `max(s.term for s in self.servers)`.
        loop: For a temporal property, the step whose state equals the last one. Any steps after it repeat forever.
        recovery: For a stuck state, the conditions under which it cannot recover.
        definition: For a saved counterexample, digests of all that decided its property.
    """

    def __str__(self) -> str:
        return self.export("text").rstrip("\n")

    def __repr__(self) -> str:
        shown = " ".join(filter(None, (self.kind, self.violated)))
        return f"<trace of {type(self.system.protocol).__name__}: {shown}, length={self.length}>"

    def _repr_html_(self) -> str:
        from .export.canvas import embed_image, to_markup  # slow to import

        return to_markup(embed_image(self.export("svg"), format_trace_title(self)))

    def _repr_mimebundle_(self, **chosen: object) -> dict[str, str]:
        """Return the diagram for notebooks, with a plain-text fallback."""
        return {"text/html": self._repr_html_(), "text/plain": str(self)}

    def export(self, form: str) -> str:
        """Export the trace in a format such as `text`, `html`, `svg`, `mermaid` or the replayable `json`.

        Raises: `ModelError` for an unknown format, or for a history format if the protocol keeps no history.
        """
        if form not in EXPORTERS:
            raise ModelError(
                "unknown-format", f"there is no format {form}", instead=suggest_names(form, list(EXPORTERS))
            )
        return EXPORTERS[form](self)

    def to_networkx(self, flat: bool = False) -> networkx.MultiDiGraph[int]:
        """Return the state path as a graph whose nodes are step numbers and whose edges are steps.

        The last step of a lasso leads back to node `loop`, which closes a cycle.

        With `flat`, nested values become JSON text, such as `state_json`. The writers of networkx for GraphML, GEXF and
        GML need that.
        """
        return build_whole_state_path(self, flat)

    def causality(self) -> networkx.MultiDiGraph[int]:
        """Return the happens-before graph (Lamport, "Time, Clocks, and the Ordering of Events", 1978).

        Nodes are steps, and a path means that one happened before the other. Edges join consecutive events of a
        process, each send to its deliveries, and the change of a field to an action of the protocol that reads it. A
        lost message has no edge; its send lists it in `lost_json`.
        """
        return build_whole_causality_graph(self)
