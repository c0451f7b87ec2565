"""One-line descriptions of events, values and state changes."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import fields
from typing import Any

from ..checker.semantics.state import Locals
from ..models.language import Map
from ..traces.display.model_values import show
from .events import BacksUp, Begins, Crashes, Looks, Observation, Receives, Saves, Sent, Size, Takes
from .messages import Packet

MAX_WIDTH = 120
"""Maximum number of characters shown for a value."""


def format_value(value: Any) -> str:
    """Format a value. A long collection is summarised by its size."""
    if type(value) is Size:
        return f"{value.members} members"
    text = show(value)
    if len(text) <= MAX_WIDTH:
        return text
    return f"{len(value)} members" if isinstance(value, tuple | frozenset | Map) else f"{text[:MAX_WIDTH]}..."


def format_fields(values: Mapping[str, Any]) -> str:
    """Format values as `name=value` pairs."""
    return ", ".join(f"{name}={format_value(value)}" for name, value in values.items())


def format_message(message: Any) -> str:
    """Format a message with its fields."""
    return f"{type(message).__name__}({format_fields({f.name: getattr(message, f.name) for f in fields(message)})})"


def format_call(method: str, arguments: Iterable[Any]) -> str:
    """Format a method call."""
    return f"{method}({', '.join(map(format_value, arguments))})"


def format_event(event: Observation) -> str:
    """Describe an event."""
    match event:
        case Looks(who, values):
            return f"{who!r} has {format_fields(values)}"
        case Begins(who, values):
            return f"{who!r} begins with {format_fields(values)}"
        case Takes(who, action, arguments):
            return f"{who!r} {action}({format_fields(arguments)})"
        case Receives(who, source, message, values):
            return f"{who!r} receives {message.__name__}({format_fields(values)}) from {source!r}"
        case Sent(who, target, message, values):
            return f"{who!r} has sent {message.__name__}({format_fields(values)}) to {target!r}"
        case Saves(who):
            return f"{who!r} saves"
        case Crashes(who, restart, disk):
            details = format_fields(restart), f"disk {disk}" if disk else ""
            return f"{who!r} crashes ({', '.join(filter(None, details))})".removesuffix(" ()")
        case BacksUp(who):
            return f"{who!r} has its disk backed up"


def format_sends(sent: Sequence[Packet]) -> list[str]:
    """Describe the sends of a step, with one line per distinct message."""
    messages = dict.fromkeys(packet.message for packet in sent)
    receivers = ((m, ", ".join(repr(p.target) for p in sent if p.message == m)) for m in messages)
    return [f"sends {format_message(message)} to {to}" for message, to in receivers]


def format_changes(names: Sequence[str], before: Locals, after: Locals) -> Iterator[str]:
    """Describe each field that differs between two states of a process."""
    for name, old, new in zip(names, before, after, strict=True):
        if old != new:
            yield f"{name} {format_value(old)} -> {format_value(new)}"
