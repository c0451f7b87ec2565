"""The graphs of a stuck trace, which go on with its attempt to recover.

Step `+2` of the attempt after a trace of 6 steps is node 8. Its nodes and edges have the attribute `attempt`.
"""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING, Any

from ..data import TraceData
from ..display.encoded_values import format_encoded_message
from ..explanation.message_flow import track_messages
from ..stored.states import encode_envelope
from .causality import list_program_edges
from .graph import build_causality_graph, build_state_path

if TYPE_CHECKING:
    from .graph import Graph


def build_whole_state_path(trace: TraceData, flat: bool = False) -> Graph:
    """Return `build_state_path`, with any attempt to recover."""
    graph = build_state_path(trace, flat)
    if trace.attempt:
        _append(graph, build_state_path(trace.attempt, flat), trace.length)
    return graph


def build_whole_causality_graph(trace: TraceData) -> Graph:
    """Return `build_causality_graph`, with any attempt to recover."""
    graph = build_causality_graph(trace)
    if trace.attempt is None:
        return graph
    _append(graph, build_causality_graph(trace.attempt), trace.length)
    whole = replace(trace, moments=(*trace.moments, *trace.attempt.moments[1:]))
    joins = [(cause, effect) for cause, effect in list_program_edges(whole) if cause <= trace.length < effect]
    graph.add_edges_from(joins, kind="program", attempt=True)
    _add_earlier_messages(graph, trace, trace.attempt)
    return graph


def _append(graph: Graph, attempt: Graph, length: int) -> None:
    """Add the steps of an attempt. Its first state is the last of the trace, and a faulty process is in both."""

    def shift(number: int) -> int:
        return number if number < 0 else length + number

    for number, attributes in attempt.nodes(data=True):
        if number > 0:
            graph.add_node(shift(number), **(_mark(attributes) | {"step": shift(number)}))
    for source, target, attributes in attempt.edges(data=True):
        graph.add_edge(shift(source), shift(target), **_mark(attributes))


def _mark(attributes: dict[str, Any]) -> dict[str, Any]:
    labels: dict[str, Any] = {name: f"+{attributes[name]}" for name in ("label", "text") if name in attributes}
    return {**attributes, **labels, "attempt": True}


def _add_earlier_messages(graph: Graph, trace: TraceData, attempt: TraceData) -> None:
    """Join each message that is still in flight after the trace to the steps of the attempt that use it."""
    waiting = [flight for flight in track_messages(trace) if flight.sent and flight.lost is None and not flight.merged]
    waiting = [flight for flight in waiting if not flight.received or trace.system.stays(flight.envelope)]
    for flight in track_messages(attempt):
        sent = next((earlier for earlier in waiting if earlier.envelope == flight.envelope), None)
        if flight.sent or sent is None:
            continue
        waiting.remove(sent)
        message = encode_envelope(trace.system, flight.envelope)
        ends = {"message": format_encoded_message(message), "src": message["src"], "dst": message["dst"]}
        for used in flight.used:
            kind = "message" if used in flight.received else "heard"
            graph.add_edge(sent.sent, trace.length + used, kind=kind, **ends, attempt=True)
