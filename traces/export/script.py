"""Export of a trace as a script that a test harness runs against a real system."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

from ...checker.semantics.timers.timing import declared_only
from ...models.language import ModelError
from ..data import TraceData
from ..display.encoded_values import format_encoded_step
from ..explanation.message_flow import TrackedMessage, track_messages
from ..stored.document import is_extended
from ..stored.files import encode_parameters
from ..stored.states import encode_envelope

SCHEMA = "quorate.script/1"
"""The name and version of the format; `traces/schema/script-1.json` describes a line."""

EXTENDED_SCHEMA = "quorate.script/2"
"""The format of a script whose trace needs version 2 of the trace format."""

_STEP_KEYS = ("number", "kind", "action", "process", "arguments")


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
    numbered = dict(enumerate(track_messages(trace), 1))
    for step in trace.steps[1:]:
        number = step["number"]
        lost = [at for at, flight in numbered.items() if flight.lost == number]
        taken = lost if step["kind"] == "lose" else [at for at, flight in numbered.items() if number in flight.received]
        used = [
            (_encode_message(trace, at, flight), flight) for at, flight in numbered.items() if number in flight.used
        ]
        extended = {
            "forged": [message for message, flight in used if flight.forged],
            "heard": [message for message, flight in used if number in flight.heard],
            "crash": step.get("crash"),
        }
        yield {
            **{name: step[name] for name in _STEP_KEYS},
            "text": format_encoded_step(step),
            "message": _encode_message(trace, taken[0], numbered[taken[0]]) if taken else None,
            **{name: value for name, value in extended.items() if value},
            "sent": [_encode_message(trace, at, flight) for at, flight in numbered.items() if flight.sent == number],
            "lost": lost,
            "state": _process_fields(step["state"]).get(step["process"]),
        }


def _process_fields(state: dict[str, Any] | None) -> dict[str, Any]:
    return {name: declared_only(fields) for name, fields in state["processes"].items()} if state else {}


def _encode_message(trace: TraceData, number: int, flight: TrackedMessage) -> dict[str, Any]:
    return {"id": number, **encode_envelope(trace.system, flight.envelope)}
