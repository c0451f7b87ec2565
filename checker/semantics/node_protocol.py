"""The line protocol of external nodes: requests, replies, and the JSON form of fields and arguments."""

from __future__ import annotations

import json
import math
import string
from collections.abc import Mapping, Sequence
from operator import itemgetter
from types import MappingProxyType
from typing import Any, NamedTuple, NoReturn

from ...models.language import Map, ModelError, Ref
from ...models.language.external import MAX_WAIT, RESET, WAIT, Opaque, canonical_json
from . import domains as d
from .json_input import as_whole, describe_json_error
from .node_faults import FAULTS, MAX_CHANCES
from .opaque import OpaqueDomain

VERSIONS = (1, 2)

DISCONNECT = "disconnect"
"""The input that tells a node of a broken connection."""

MAX_SENT, MAX_UNSYNCED = 1000, 12
"""The most messages in a reply, and the most unsynced ones, of which a crash may send any subset."""

MAX_DEPTH = 32
"""The deepest nesting of a message body or an opaque field, which a trace file must be able to hold."""

MIN_SLOTS, SLOTS = 64, 2048
"""The number of live nodes that a program with `resume` keeps at least, and unless it asks for fewer."""

SHOWN_CHARACTERS = 300

NODE_ERROR = "node-error"

_REMARKS = ("warnings", "notes", "suspicions", "cleared")
_HINTS = frozenset(("timer", *_REMARKS, "chances"))

ONE_REPLY = 'write {"sent": [...], "fields": {...}, "hidden": ...} on one line for each request'


class Reply(NamedTuple):
    """A reply with a valid outline. `sent` has each receiver's number with a body, ordered by receiver.

    `hidden` is JSON text, or None if the node gave no state key. `unsynced` has the messages that left before the
    step's writes were durable. `timer` is the number of milliseconds to the next timer of a node with a clock.
    `warnings` and `notes` are for the user, and so are `suspicions`, unless some reply has `cleared` them. `chances`
    counts the places in the input at which each fault could have struck.
    """

    sent: tuple[tuple[int, str], ...]
    fields: dict[str, Any]
    hidden: str | None
    unsynced: tuple[tuple[int, str], ...]
    timer: int | None = None
    warnings: Sequence[str] = ()
    notes: Sequence[str] = ()
    suspicions: Sequence[str] = ()
    cleared: Sequence[str] = ()
    chances: Mapping[str, int] = MappingProxyType({})


class Offer(NamedTuple):
    """What a node opts in to in its reply to `start`.

    It can meet `faults`, and does not say whether it survives the `unclaimed` ones. `recovery` is the number of
    milliseconds after the last fault from which it answers, None if it does not say, or 0 if it need not.
    """

    inputs: frozenset[str]
    resumes: bool
    version: int
    slots: int
    faults: frozenset[str]
    unclaimed: frozenset[str]
    recovery: int | None


class BadReply(Exception):
    """A reply breaks the protocol. `error` adds the request."""

    def __init__(self, problem: str, instead: str = ONE_REPLY, code: str = "bad-reply") -> None:
        super().__init__(problem)
        self.instead = instead
        self.code = code

    def error(self, history: Sequence[str]) -> ModelError:
        """Return the error for the user."""
        if self.code == NODE_ERROR:  # the node has said what is wrong
            return ModelError(self.code, str(self), instead=self.instead)
        return ModelError(self.code, str(self), because=describe_request(format_request(history)), instead=self.instead)


def format_request(history: Sequence[str]) -> str:
    """Return the line that asks for the reply to the last of these inputs."""
    return f"[{','.join(history)}]"


def receive_line(source: int, body: str) -> str:
    """Return the input that delivers a message."""
    return f'{{"body":{body},"from":{source},"input":"receive"}}'


def wait_line(milliseconds: int) -> str:
    """Return the input that moves a node's clock."""
    return canonical_json({"input": WAIT, "milliseconds": milliseconds})


def describe_request(request: str) -> str:
    """Quote a request in full, so that the user can feed it to the node."""
    return f"the request was\n{request}"


def excerpt(text: bytes | str) -> str:
    """Return the start of a node's output in printable form."""
    shown = text[:SHOWN_CHARACTERS]
    shown = (shown.decode(errors="replace") if isinstance(shown, bytes) else shown).strip(string.whitespace)
    escaped = "".join(c if c.isprintable() else repr(c)[1:-1] for c in shown)
    return f"{escaped}..." if len(text) > SHOWN_CHARACTERS else escaped


def _reject_constant(name: str) -> NoReturn:
    raise ValueError(f"{name} is not JSON")


_decode = json.JSONDecoder(parse_constant=_reject_constant).decode
"""It keeps 1.0, because a message must reach its receiver as it was sent. `as_whole` converts what quorate reads."""


def _parse_object(line: bytes) -> dict[str, Any]:
    try:
        data = _decode(line.decode())
    except (ValueError, RecursionError) as error:
        if line.lstrip().startswith(b"{"):
            problem = str(error)
            if isinstance(error, json.JSONDecodeError):
                problem = f"column {error.colno}: {describe_json_error(error)}"
            raise BadReply(f"the node's reply is not valid JSON ({problem}): {excerpt(line)}") from None
        data = None
    if type(data) is dict and "fields" not in data and type(data.get("error")) is str:
        lines = "\n    ".join(map(excerpt, data["error"].splitlines()))
        raise BadReply(lines, excerpt(str(data.get("instead", ""))), NODE_ERROR)
    if type(data) is not dict or ("sent" not in data and "fields" not in data):
        problem = f"the node wrote a line that is not a reply: {excerpt(line) or '(an empty line)'}"
        raise BadReply(problem, f"send logs to standard error, and {ONE_REPLY}", "stray-output")
    return data


def parse_reply(line: bytes, nodes: int, *, is_fifo: bool = False) -> Reply:
    """Parse a reply in a system of this many nodes, whose connections may keep their order. Raises: `BadReply`."""
    data = _parse_object(line)
    fields, listed, hidden = data.get("fields"), data.get("sent", False), data.get("hidden")
    if type(fields) is not dict or (type(listed) is not list and listed is not None):
        raise BadReply(f"the node's reply needs an array `sent` and an object `fields`: {excerpt(line)}")
    try:
        sent = [_parse_message(message, nodes) for message in listed or ()]
        key = None
        if "hidden" in data:
            key = f"'{hidden}" if type(hidden) is str else canonical_json(hidden)
    except ValueError:
        raise BadReply(f"the node's reply has a number that is too large: {excerpt(line)}") from None
    hints = _parse_hints(data) if not _HINTS.isdisjoint(data) else ()
    if not sent:
        return Reply((), fields, key, (), *hints)
    marked = [at for at, ((_, is_synced), _) in enumerate(sent) if not is_synced]
    if len(sent) > MAX_SENT or len(marked) > MAX_UNSYNCED:
        problem = f"one input sent more than {MAX_SENT} messages, or more than {MAX_UNSYNCED} unsynced ones"
        raise BadReply(problem, "report only the messages of the last input", "oversized-reply")
    if is_fifo and marked:  # what is ahead of an unsynced message has left before the write too
        last = {sent[at][0][0]: at for at in marked}
        sent = [((to, at > last.get(to, -1)), message) for at, ((to, _), message) in enumerate(sent)]
    sent.sort(key=itemgetter(0))
    unsynced = tuple([message for (_, is_synced), message in sent if not is_synced])
    return Reply(tuple([message for _, message in sent]), fields, key, unsynced, *hints)


def _parse_hints(data: dict[str, Any]) -> tuple[Any, ...]:
    """Return the members from `timer` on. Other types are ignored, since older nodes may use these names."""
    timer = None
    if isinstance(data.get("timer"), int | float):
        timer = math.ceil(max(1, min(data["timer"], MAX_WAIT)))
    chances = {}
    if type(data.get("chances")) is dict:
        for fault, given in data["chances"].items():
            count = as_whole(given)
            if fault in FAULTS and type(count) is int and count > 0:
                chances[fault] = min(count, MAX_CHANCES)
    return timer, *(_list_texts(data.get(name)) for name in _REMARKS), chances


def _list_texts(given: Any) -> list[str]:
    return [text for text in given if type(text) is str] if type(given) is list else []


def _parse_message(data: Any, nodes: int) -> tuple[tuple[int, bool], tuple[int, str]]:
    """Return a sort key, which is the receiver and whether it waited for the disk, and the message."""
    if type(data) is not dict or "to" not in data or "body" not in data:
        problem = f"the node sent a message without `to` and `body`: {excerpt(json.dumps(data))}"
        raise BadReply(problem, 'write each message as {"to": 1, "body": ...}')
    to = as_whole(data["to"])
    if type(to) is not int or not 0 <= to < nodes:
        problem = f"the node sent a message to {excerpt(json.dumps(to))}, but the nodes are 0 to {nodes - 1}"
        raise BadReply(problem, "convert your IDs to node numbers, which start at 0", "unknown-receiver")
    unsynced, body = data.get("unsynced", False), _as_text(data["body"])
    if type(unsynced) is not bool:
        raise BadReply(f"`unsynced` is {excerpt(json.dumps(unsynced))} in the node's reply", "write true or false")
    if body == RESET.body:
        raise BadReply(f"the node sent {body}, which stands for a broken connection", "rename that type")
    return (to, not unsynced), (to, body)


def _as_text(value: Any) -> str:
    text = canonical_json(value)
    if text.count("[") + text.count("{") > MAX_DEPTH and _depth(value) > MAX_DEPTH:
        raise BadReply(f"a value in the node's reply is nested deeper than {MAX_DEPTH} levels", "flatten it")
    if "\\ud" in text and not _is_unicode(json.dumps(value, ensure_ascii=False)):
        raise BadReply(f"the node's reply has an unpaired surrogate: {excerpt(text)}", "encode bytes in base64")
    return text


def _is_unicode(text: str) -> bool:
    return text.encode(errors="replace").decode() == text


def _depth(value: Any) -> int:
    depth, level = 0, [value]
    while level := [container for container in level if type(container) in (list, dict)]:
        depth, level = (
            depth + 1,
            [part for container in level for part in (container.values() if type(container) is dict else container)],
        )
    return depth


def parse_offer(line: bytes, optional: Sequence[str]) -> Offer:
    """Parse the opt-ins in the reply to `start`, given the inputs that are `optional`. Raises: `BadReply`."""
    data = _parse_object(line)
    version, inputs, resumes = data.get("version", 1), data.get("inputs") or [], data.get("resume", False)
    if version is True or version not in VERSIONS:
        problem = f"the node speaks version {excerpt(json.dumps(version))} of the line protocol, not 1 or 2"
        raise BadReply(problem, 'update quorate, or reply with "version": 2', "node-version")
    if type(inputs) is not list or any(given not in optional for given in inputs):
        advice = f"list only inputs from {json.dumps(optional)}"
        raise BadReply(f"the node opts in to unknown inputs: {excerpt(json.dumps(inputs))}", advice)
    if type(resumes) is not bool:
        raise BadReply(f"`resume` is {excerpt(json.dumps(resumes))} in the node's reply", "write true or false")
    slots = as_whole(data.get("slots"))
    slots = max(MIN_SLOTS, min(slots, SLOTS)) if type(slots) is int else SLOTS
    faults = frozenset(_list_texts(data.get("faults"))).intersection(FAULTS)
    unclaimed = faults.intersection(_list_texts(data.get("unclaimed")))
    recovery = None
    if data.get("recovery") is False:
        recovery = 0
    elif type(as_whole(data.get("recovery"))) is int and data["recovery"] > 0:
        recovery = min(int(data["recovery"]), MAX_WAIT)
    return Offer(frozenset(inputs), resumes, int(version), slots, faults, unclaimed, recovery)


def from_json(domain: d.Domain, data: Any, refs: Sequence[Ref[Any]]) -> Any:
    """Convert a reported value to its stored form, without checking bounds.

    Raises: `OutOfDomainError` if it has the wrong shape, `BadReply`.
    """
    if type(domain) in (d.IntDomain, d.IdentityDomain, d.SymbolDomain):
        data = as_whole(data)
    match domain:
        case d.IntDomain() if type(data) is int:
            return data
        case OpaqueDomain():
            return Opaque(_as_text(data))
        case d.RecordDomain() if type(data) is dict and all(name in data for name in domain.field_names):
            parts = zip(domain.field_names, domain.items, strict=True)
            return domain.cls(*[from_json(item, data[name], refs) for name, item in parts])
        case d.BoolDomain() if type(data) is bool:
            return data
        case d.OptionalDomain() | d.NoneDomain() if data is None:
            return None
        case d.OptionalDomain():
            return from_json(domain.item, data, refs)
        case d.IdentityDomain() if type(data) is int and 0 <= data < len(refs):
            return refs[data]
        case d.SequenceDomain() | d.SetDomain() if type(data) is list or data is None:  # Go writes a nil slice as null
            items = [from_json(domain.item, part, refs) for part in data or ()]
            return frozenset(items) if isinstance(domain, d.SetDomain) else tuple(items)
        case d.TupleDomain() if type(data) is list and len(data) == len(domain.items):
            return tuple(from_json(item, part, refs) for item, part in zip(domain.items, data, strict=True))
        case d.EnumDomain() if type(data) is str and data in domain.cls.__members__:
            return domain.cls[data]
        case d.SymbolDomain() if type(data) is int and 0 <= data < domain.size:
            return domain.cls.nth(data)
        case d.DictDomain() if type(data) is list or data is None:
            pairs = (from_json(d.TupleDomain((domain.index, domain.value)), part, refs) for part in data or ())
            return domain.store({key: domain.box(item) for key, item in pairs})
        case d.MapDomain() if type(data) is list and len(data) == len(domain.keys):
            return Map({key: from_json(domain.item, part, refs) for key, part in zip(domain.keys, data, strict=True)})
        case d.UnionDomain() if type(data) is dict:
            for item in domain.items:
                if item.cls.__name__ == data.get("type"):
                    return from_json(item, data, refs)
    raise d.OutOfDomainError(data, domain)


def describe_json(domain: d.Domain, refs: Sequence[Ref[Any]]) -> str:
    """Describe the JSON that `from_json` accepts for a domain."""
    match domain:
        case d.IdentityDomain():
            return f"one of the node numbers {', '.join(str(refs.index(ref)) for ref in domain.refs)}"
        case d.BoolDomain():
            return "true or false"
        case d.IntDomain():
            return f"an integer from {domain.lo}" + (" up" if domain.bound else f" to {domain.hi}")
        case d.RecordDomain():
            return f"an object with the members {', '.join(domain.field_names)}"
        case d.EnumDomain():
            return f"one of the strings {', '.join(domain.cls.__members__)}"
        case d.OptionalDomain():
            return f"null or {describe_json(domain.item, refs)}"
        case d.SequenceDomain() | d.SetDomain() | d.TupleDomain() | d.MapDomain():
            return f"an array for {domain}"
    return str(domain)
