"""Export of a trace as a script that a test harness runs against a real system."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

from ...checker.semantics.timers.timing import declared_only
from ...models.language import ModelError
from ..data import TraceData
from ..display.encoded_values import format_encoded_step
from ..explanation.message_flow import track_messages
from ..stored.document import is_extended
from ..stored.files import encode_parameters
from ..stored.states import encode_envelope

SCHEMA = "quorate.script/1"
"""The name and version of the format; `traces/schema/script-1.json` describes a line."""

EXTENDED_SCHEMA = "quorate.script/2"
"""The format of a script whose trace needs version 2 of the trace format."""

_STEP_KEYS = ("number", "kind", "action", "process", "arguments")


@dataclass
class _MessageEvents:
    """The messages of one step, each with its id."""

    sent: list[dict[str, Any]] = field(default_factory=list)
    received: list[dict[str, Any]] = field(default_factory=list)
    lost: list[dict[str, Any]] = field(default_factory=list)
    heard: list[dict[str, Any]] = field(default_factory=list)
    forged: list[dict[str, Any]] = field(default_factory=list)


def export_script(trace: TraceData) -> str:
    """Export JSON lines: a header with the initial process states, then one line per step.

    A message keeps its id from sending to delivery.

    Raises: `ModelError` for a counterexample to induction, whose first state may be unreachable.
    """
    if trace.from_anywhere:
        raise ModelError(
            "no-script",
            "a counterexample to induction cannot be exported as a script",
            because="its first state is assumed, and no step would take a real system there",
            instead="export it as text, or any other format",
        )
    return "".join(f"{json.dumps(line)}\n" for line in (_encode_header(trace), *_encode_steps(trace)))


def _encode_header(trace: TraceData) -> dict[str, Any]:
    state = trace.steps[0]["state"]
    return {
        "schema": EXTENDED_SCHEMA if is_extended(trace.steps) else SCHEMA,
        "model": trace.name,
        "parameters": encode_parameters(trace.system),
        "kind": trace.kind,
        "violated": trace.violated,
        "length": trace.length,
        **({} if trace.loop is None else {"loop": trace.loop}),
        **({"faulty": trace.steps[0]["faulty"]} if "faulty" in trace.steps[0] else {}),
        "processes": _process_fields(state),
    }


def _encode_steps(trace: TraceData) -> Iterator[dict[str, Any]]:
    events = defaultdict[int, _MessageEvents](_MessageEvents)
    for identity, flight in enumerate(track_messages(trace), 1):
        message = {"id": identity, **encode_envelope(trace.system, flight.envelope)}
        events[flight.sent].sent.append(message)
        if flight.lost is not None:
            events[flight.lost].lost.append(message)
        for number in flight.received:
            events[number].received.append(message)
        for number in dict.fromkeys(flight.heard):
            events[number].heard.append(message)
        if flight.forged:
            for number in flight.used:
                events[number].forged.append(message)
    for step in trace.steps[1:]:
        own = events[step["number"]]
        taken = own.lost if step["kind"] == "lose" else own.received
        extended = {"forged": own.forged, "heard": own.heard, "crash": step.get("crash")}
        yield {
            **{name: step[name] for name in _STEP_KEYS},
            "text": format_encoded_step(step),
            "message": taken[0] if taken else None,
            **{name: value for name, value in extended.items() if value},
            "sent": own.sent,
            "lost": [message["id"] for message in own.lost],
            "state": _process_fields(step["state"]).get(step["process"]),
        }


def _process_fields(state: dict[str, Any] | None) -> dict[str, Any]:
    return {name: declared_only(fields) for name, fields in state["processes"].items()} if state else {}
