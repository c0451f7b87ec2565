"""Text formatting of JSON-encoded steps, messages and values."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ...models.language.external import RESET
from ...models.language.forwarding import FORWARDED
from ..errors import Json
from ..stored.encoded import EncodedPairs, EncodedRecord, EncodedSet, EncodedTuple
from .model_values import pluralise, printable


def format_encoded(value: Json) -> str:
    """Format an encoded value on one line, as `show` does for the value itself."""
    if isinstance(value, str):
        return printable(value) or '""'
    if isinstance(value, EncodedSet):
        return "{" + ", ".join(map(format_encoded, value)) + "}"
    if isinstance(value, EncodedPairs):
        return "{" + ", ".join(f"{format_encoded(key)}: {format_encoded(item)}" for key, item in value) + "}"
    if isinstance(value, EncodedRecord):
        return format_encoded_call(value.name, value)
    if isinstance(value, EncodedTuple):
        return "(" + ", ".join(map(format_encoded, value)) + ")"
    if isinstance(value, list):
        return "[" + ", ".join(map(format_encoded, value)) + "]"
    if isinstance(value, dict) and value.keys() == {"type", "fields"} and isinstance(value["fields"], dict):
        return format_encoded_call(format_encoded(value["type"]), value["fields"])
    if isinstance(value, dict):
        return "{" + ", ".join(f"{printable(name)}: {format_encoded(v)}" for name, v in value.items()) + "}"
    return str(value)


def format_encoded_call(name: str, arguments: Mapping[str, Json]) -> str:
    """Format an action or message: `Vote(term=1, granted=True)`."""
    return f"{name}({', '.join(f'{printable(n)}={format_encoded(v)}' for n, v in arguments.items())})"


def is_reset(message: Mapping[str, Any]) -> bool:
    """Return whether a message is the notice of a broken connection between external nodes."""
    return not message["fields"] and message["type"] == RESET.body.load()["type"]


def format_encoded_message(message: Mapping[str, Any]) -> str:
    """Format a message without its sender and receiver."""
    return "a reset" if is_reset(message) else format_encoded_call(message["type"], message["fields"])


def format_envelope(message: Mapping[str, Any]) -> str:
    """Format a message with its sender and receiver."""
    return f"{format_encoded_message(message)} from {message['src']} to {message['dst']}"


def format_assumed(names: Sequence[str]) -> str:
    """Describe the states that satisfy the assumed properties."""
    return f"any state that satisfies {', '.join(map(printable, names))}" if names else "any state"


def format_encoded_step(step: Mapping[str, Any]) -> str:
    """Format a step: `servers[1] receives Vote(term=1, granted=True) from servers[0]`."""
    if "crash" in step:
        return f"{format_whole_step(step)}, and {format_interruption(step['crash'])}"
    return (
        f"{format_whole_step(step)}; {format_faulty(step['faulty'])}" if "faulty" in step else format_whole_step(step)
    )


def format_faulty(names: Sequence[str]) -> str:
    """Name the faulty processes: `validators[0] is faulty`."""
    return f"{', '.join(map(printable, names)) or 'no process'} {'are' if len(names) > 1 else 'is'} faulty"


def list_fault_entries(faults: Sequence[Mapping[str, Json]]) -> dict[str, Json]:
    """Return the parts of the encoded fault states by name, such as `crash left`. A Byzantine fault has no budget."""
    entries: dict[str, Json] = {}
    for fault in faults:
        entries |= {f"{fault['kind']} {name}": value for name, value in fault.items() if name != "kind"}
    return {name: value for name, value in entries.items() if name != "byzantine left"}


def format_interruption(crash: Mapping[str, Any]) -> str:
    """Describe the crash that cuts a step short: `crashes before sync 1 completes`."""
    verb = "crashes for good" if crash["stays_down"] else "crashes"
    unsent = f", with {pluralise(len(crash['unsent']), 'message')} not yet sent" if crash.get("unsent") else ""
    if unsent and crash.get("at_end"):
        return f"{verb} after sync {crash['sync'] - 1}{unsent}{_format_restart(crash['arguments'])}"
    return f"{verb} before sync {crash['sync']} completes{unsent}{_format_restart(crash['arguments'])}"


def _format_restart(arguments: Mapping[str, Json], verb: str = " and restarts") -> str:
    return f"{verb} with {format_encoded_call('', arguments)[1:-1]}" if arguments else ""


def format_sender(step: Mapping[str, Any], message: Mapping[str, Any]) -> str:
    """Name the sender of a message that a step uses, and mark a forged one."""
    return f"{message['src']} (forged)" if message in step.get("forged", ()) else str(message["src"])


_DISK_FAULTS = {"lost_disk": "restarts without its disk", "restored_disk": "restarts from a backup of its disk"}


def format_whole_step(step: Mapping[str, Any]) -> str:
    """Format a step without the crash that may cut it short, and without the faulty processes."""
    process, message = step["process"], step["message"]
    match step["kind"]:
        case "initial":
            return format_encoded_call(step["action"], step["arguments"]) if step["arguments"] else "initial state"
        case "assumed":
            return "assumed state"
        case "receive" if is_reset(message):
            return f"{process} learns that its connection to {message['src']} broke"
        case "lose" if is_reset(message):
            return f"the connection between {message['src']} and {message['dst']} breaks"
        case "receive":
            return f"{process} receives {format_encoded_message(message)} from {format_sender(step, message)}"
        case "duplicate":
            received = format_encoded_message(message)
            return f"{process} receives {received} from {message['src']}, and a copy stays in flight"
        case "action" if step["action"] == FORWARDED and step.get("forged"):
            author, m = step["arguments"]["author"], step["arguments"]["m"]
            for heard in step.get("heard", ()):
                if heard["src"] == author and m in (
                    heard["fields"],
                    {"type": heard["type"], "fields": heard["fields"]},
                ):
                    relay = step["forged"][0]["src"]
                    return f"{process} receives {format_encoded_message(heard)} from {author}, forwarded by {relay}"
        case "lose":
            return f"the network loses {format_envelope(message)}"
        case "crash" if step["action"] in _DISK_FAULTS:
            return f"{process} {_DISK_FAULTS[step['action']]}{_format_restart(step['arguments'], ',')}"
        case "crash":
            return f"{process} crashes{_format_restart(step['arguments'])}"
        case "backup":
            return f"{process} has its disk backed up"
        case "partition":
            return f"the network partitions, isolating {format_encoded(step['arguments']['side'])}"
        case "heal":
            return "the network heals"
    called = format_encoded_call(step["action"], step["arguments"])
    return f"{process} {called}" if process else called
