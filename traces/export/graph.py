"""Conversion of traces to networkx graphs: the state path and the happens-before graph."""

from __future__ import annotations

import hashlib
import itertools
import json
import re
from collections import defaultdict
from typing import TYPE_CHECKING, Any

from ..data import TraceData
from ..display.changes import diff_states
from ..display.encoded_values import format_assumed, format_encoded_message, format_encoded_step, format_faulty
from ..errors import Json
from ..explanation.message_flow import track_messages
from ..stored.document import choose_schema
from ..stored.files import encode_parameters
from ..stored.states import encode_envelope, without_generated
from .causality import list_program_edges, list_read_edges

if TYPE_CHECKING:
    import networkx

    Graph = networkx.MultiDiGraph[int]

ENVIRONMENT = "environment"
"""The actor of steps without a process: protocol-level actions and network faults."""

_STUTTER: dict[str, Any] = {
    "kind": "stutter",
    "action": "stutter",
    "process": None,
    "message": None,
    "arguments": {},
    "sent": [],
}


def build_state_path(trace: TraceData, flat: bool = False) -> Graph:
    """Return a graph with a node per state, numbered from 0, and an edge per step.

    Nodes have `step`, `fingerprint`, `label`, its copy `text`, `violates` (a property name) and `state`. Edges have
    `action`, `kind`, `actor`, `args`, `message`, `src`, `dst`, `sent` and `changed`.

    With `flat`, nested values become JSON text under keys such as `state_json`, and no value is None. A step that has
    them also has `heard`, `forged` and `crash`, as in a trace file. With a Byzantine fault, the graph attribute
    `faulty` names the faulty processes. With timers, nodes and edges have a `time`.

    A lasso has the graph attribute `loop`, the node to which its last edge returns. That edge has the kind `stutter` if
    the loop has no steps.
    """
    graph = _create_graph(trace, flat)
    # The last state of a loop is the node at which it started.
    nodes = [*range(trace.length), trace.length if trace.loop is None else trace.loop]
    for number in dict.fromkeys(nodes):
        graph.add_node(number, **_attributes(_describe_node(trace, trace.steps[number]), flat))
    for (source, before), (target, step) in itertools.pairwise(zip(nodes, trace.steps, strict=True)):
        graph.add_edge(source, target, **_attributes(_describe_edge(before, step) | _time(trace, step), flat))
    if trace.loop is not None:
        graph.nodes[trace.loop]["violates"] = _sanitise(trace.violated)
    if trace.loop == trace.length:
        stutter = _STUTTER | {name: trace.steps[-1][name] for name in ("number", "state")}
        graph.add_edge(
            trace.loop, trace.loop, **_attributes(_describe_edge(stutter, stutter) | _time(trace, stutter), flat)
        )
    return graph


def build_causality_graph(trace: TraceData) -> Graph:
    """Return the happens-before graph, with a node per step.

    `program` edges join consecutive events of a process or of the protocol, and `message` edges a send to a delivery.
    `heard` edges join a send to a step whose guard needs the message, and `read` edges a change of a field to an action
    of the protocol that reads it. A lost message has no edge, but is in `lost_json` of its send. The first state is not
    an event, so its messages have no edges. All attributes are scalars.

    Each faulty process is one node of the kind `faulty`, numbered -1, -2 and so on. It has a `forged` edge for each use
    of one of its messages.
    """
    graph = _create_graph(trace, True)
    for name, node in _number_faulty(trace).items():
        about = {"step": 0, "kind": "faulty", "action": "", "actor": name, "args": {}, "message": ""}
        graph.add_node(node, **_attributes({**about, **_label(format_faulty([name]))}, True), violates="")
    for step in trace.steps[1:]:
        number, event = step["number"], _describe_event(step) | _time(trace, step)
        graph.add_node(number, **_attributes(event, True), violates=_sanitise(_get_violation(trace, number)))
    graph.add_edges_from(list_program_edges(trace), kind="program")
    graph.add_edges_from(list_read_edges(trace), kind="read")
    _add_messages(graph, trace)
    return graph


def _number_faulty(trace: TraceData) -> dict[str, int]:
    return {name: -number for number, name in enumerate(trace.faulty, 1)}


def _add_messages(graph: Graph, trace: TraceData) -> None:
    losses = defaultdict[int, list[Json]](list)
    for flight in track_messages(trace):
        if flight.sent == 0 and not flight.forged:
            # Messages in the first state have no send event.
            continue
        message = encode_envelope(trace.system, flight.envelope)
        ends = {"message": format_encoded_message(message), "src": message["src"], "dst": message["dst"]}
        start = _number_faulty(trace)[message["src"]] if flight.forged else flight.sent
        received = set(flight.received)
        for used in flight.used:
            if flight.forged:
                kind = "forged"
            elif used in received:
                kind = "message"
            else:
                kind = "heard"
            graph.add_edge(start, used, **_attributes({"kind": kind, **ends}, True))
        if flight.lost is not None:
            losses[flight.sent].append({**ends, "step": flight.lost})
    for sent, lost in losses.items():
        graph.nodes[sent].update(_flatten({"lost": lost}))


def _create_graph(trace: TraceData, flat: bool) -> Graph:
    import networkx

    about: dict[str, Json] = {
        "schema": choose_schema(trace.steps),
        "model": trace.name,
        "params": encode_parameters(trace.system),
        "property": trace.violated,
        "kind": trace.kind,
        "assumes": list(trace.assumes),
        **({} if trace.loop is None else {"loop": trace.loop}),
        **({"faulty": trace.steps[0]["faulty"]} if "faulty" in trace.steps[0] else {}),
    }
    return networkx.MultiDiGraph(**_attributes(about, flat))


def _get_violation(trace: TraceData, number: int) -> str:
    return trace.violated or trace.kind if number == trace.length and trace.kind != "run" else ""


def _describe_node(trace: TraceData, step: dict[str, Any]) -> dict[str, Json]:
    number, state = step["number"], step["state"]
    return {
        "step": number,
        "fingerprint": fingerprint(state),
        **_label(f"{number}: {_format_label(trace, step)}"),
        "violates": _get_violation(trace, number),
        "state": without_generated(state) if state else {},
        **_time(trace, step),
    }


def _label(text: str) -> dict[str, str]:
    # Graph viewers show `label`. GML reserves that name, so `networkx.write_gml` keeps only `text`.
    return {"label": text, "text": text}


def _time(trace: TraceData, step: dict[str, Any]) -> dict[str, Any]:
    return {"time": float(trace.times[step["number"]])} if trace.times else {}


def _format_label(trace: TraceData, step: dict[str, Any]) -> str:
    return format_assumed(trace.assumes) if trace.from_anywhere and step["number"] == 0 else format_encoded_step(step)


def fingerprint(state: Json) -> str:
    """Return a machine-independent hash of a state, as 16 hex digits."""
    return hashlib.sha256(json.dumps(state, sort_keys=True).encode()).hexdigest()[:16]


def _describe_event(step: dict[str, Any]) -> dict[str, Any]:
    return {
        "step": step["number"],
        "kind": step["kind"],
        "action": step["action"],
        "actor": step["process"] or ENVIRONMENT,
        "args": step["arguments"],
        "message": format_encoded_message(step["message"]) if step["message"] else "",
        **_label(f"{step['number']}: {format_encoded_step(step)}"),
        **{name: step[name] for name in ("heard", "forged", "crash") if name in step},
    }


def _describe_edge(before: dict[str, Any], step: dict[str, Any]) -> dict[str, Json]:
    message = step["message"] or {"src": "", "dst": ""}
    changes = [change.path for change in diff_states(before["state"], step["state"])]
    event = {name: value for name, value in _describe_event(step).items() if name != "step"}
    return {**event, "src": message["src"], "dst": message["dst"], "sent": step["sent"], "changed": changes}


def _attributes(attributes: dict[str, Json], flat: bool) -> dict[str, Any]:
    return _flatten(attributes) if flat else attributes


def _flatten(attributes: dict[str, Json]) -> dict[str, Any]:
    nested = {name for name, value in attributes.items() if isinstance(value, dict | list)}
    return {
        f"{name}_json" if name in nested else name: json.dumps(value) if name in nested else _sanitise(value)
        for name, value in attributes.items()
    }


_ILLEGAL = re.compile("[\x00-\x08\x0b\x0c\x0e-\x1f\ud800-\udfff\ufffe\uffff]")


def _sanitise(value: Json) -> Json:
    # XML cannot represent these characters. JSON text already escapes them.
    return _ILLEGAL.sub("\N{REPLACEMENT CHARACTER}", value) if isinstance(value, str) else value
