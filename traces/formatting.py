"""Text formatting of JSON-encoded steps, messages and values."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from .errors import Json
from .show import printable


def format_encoded(value: Json) -> str:
    """Format an encoded value on one line."""
    if isinstance(value, str):
        return printable(value) or '""'
    if isinstance(value, list):
        return "[" + ", ".join(map(format_encoded, value)) + "]"
    if isinstance(value, dict) and value.keys() == {"type", "fields"} and isinstance(value["fields"], dict):
        return format_encoded_call(format_encoded(value["type"]), value["fields"])
    if isinstance(value, dict):
        return "{" + ", ".join(f"{name}: {format_encoded(v)}" for name, v in value.items()) + "}"
    return str(value)


def format_encoded_call(name: str, arguments: Mapping[str, Json]) -> str:
    """Format an action or message: `Vote(term=1, granted=True)`."""
    return f"{name}({', '.join(f'{n}={format_encoded(v)}' for n, v in arguments.items())})"


def format_encoded_message(message: Mapping[str, Any]) -> str:
    """Format a message without its sender and receiver."""
    return format_encoded_call(message["type"], message["fields"])


def format_envelope(message: Mapping[str, Any]) -> str:
    """Format a message with its sender and receiver."""
    return f"{format_encoded_message(message)} from {message['src']} to {message['dst']}"


def format_assumed(names: Sequence[str]) -> str:
    """Describe the states that satisfy the assumed properties."""
    return f"any state that satisfies {', '.join(map(printable, names))}" if names else "any state"


def format_encoded_step(step: Mapping[str, Any]) -> str:
    """Format a step: `servers[1] receives Vote(term=1, granted=True) from servers[0]`."""
    process, message = step["process"], step["message"]
    match step["kind"]:
        case "initial":
            return format_encoded_call(step["action"], step["arguments"]) if step["arguments"] else "initial state"
        case "assumed":
            return "assumed state"
        case "receive":
            return f"{process} receives {format_encoded_message(message)} from {message['src']}"
        case "duplicate":
            received = format_encoded_message(message)
            return f"{process} receives {received} from {message['src']}, and a copy stays in flight"
        case "lose":
            return f"the network loses {format_envelope(message)}"
        case "crash":
            return f"{process} {'crashes' if step['action'] == 'crash' else 'restarts without its disk'}"
        case "partition":
            return f"the network partitions, isolating {format_encoded(step['arguments']['side'])}"
        case "heal":
            return "the network heals"
    called = format_encoded_call(step["action"], step["arguments"])
    return f"{process} {called}" if process else called
