"""The default log format: one JSON event per line, such as `{"looks": "servers[0]", "fields": {"term": 3}}`."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ..checker.semantics import Domain
from ..checker.semantics.domains import IntDomain, NamedDomain
from ..models.language import Ref
from ..models.language.errors import suggest_names
from ..traces.errors import Json, TraceError, abbreviate_json, as_object, join_pointer, make_mismatch_error
from ..traces.stored.values import decode, get_record_fields
from .events import DISK_FATES, BacksUp, Begins, Crashes, Looks, Observation, Receives, Saves, Sent, Size, Takes
from .signature import ProcessSignature, unknown_process_advice
from .unbounded import NO_BOUND, is_collection, unbounded

Members = dict[str, Json]


class JsonEventReader:
    """Decodes events that use the model's own names."""

    def __init__(self, signatures: Mapping[Ref[Any], ProcessSignature]) -> None:
        self._signatures = signatures
        self._processes: dict[str, Ref[Any]] = {repr(who): who for who in signatures}
        self._unbounded: dict[int, Domain] = {}
        self._decoders: dict[str, Callable[[Ref[Any], Members], Observation]] = {
            "begins": lambda who, line: Begins(who, self._state(who, line)),
            "looks": lambda who, line: Looks(who, self._state(who, line)),
            "takes": self._action,
            "receives": lambda who, line: Receives(who, *self._message(line, "from", who)),
            "sent": lambda who, line: Sent(who, *self._message(line, "to")),
            "saves": lambda who, line: Saves(who),
            "crashes": self._crash,
            "backs_up": lambda who, line: BacksUp(who),
        }

    def __call__(self, line: Json) -> list[Observation]:
        """Return the event on a line. Raises `TraceError` with a JSON pointer to the invalid member."""
        entry = as_object(line, "")
        kinds = [kind for kind in self._decoders if kind in entry]
        if len(kinds) != 1:
            raise make_mismatch_error("", f"an object with one of the members {', '.join(self._decoders)}", line)
        return [self._decoders[kinds[0]](self._process(entry, kinds[0]), entry)]

    def _process(self, line: Members, member: str) -> Ref[Any]:
        name = _member(line, member)
        if not isinstance(name, str) or name not in self._processes:
            known = ", ".join(map(str, self._processes))
            advice = unknown_process_advice(str(name), {who.cluster: None for who in self._signatures})
            raise TraceError(f"expected one of {known}, found {abbreviate_json(name)}", at=f"/{member}", instead=advice)
        return self._processes[name]

    def _state(self, who: Ref[Any], line: Members) -> dict[str, Any]:
        return self._values(self._signatures[who].shape.fields, line, "fields")

    def _action(self, who: Ref[Any], line: Members) -> Takes:
        actions = {method.name: method for method in self._signatures[who].shape.actions}
        action = _known_name(line, "action", actions)
        arguments = self._values(actions[action].parameters, line, "arguments") if "arguments" in line else {}
        return Takes(who, action, arguments)

    def _crash(self, who: Ref[Any], line: Members) -> Crashes:
        """Decode a crash. For a model that has no use for `restart` or `disk`, they are members like any other."""
        signature = self._signatures[who]
        parameters = signature.shape.restart_parameters
        restart = self._values(parameters, line, "restart") if parameters and "restart" in line else {}
        says_disk = "disk" in line and (signature.shape.disk.has_backup or line["disk"] in list(DISK_FATES))
        return Crashes(who, restart, _known_name(line, "disk", DISK_FATES) if says_disk else None)

    def _message(
        self, line: Members, other: str, receiver: Ref[Any] | None = None
    ) -> tuple[Ref[Any], type, dict[str, Any]]:
        peer = self._process(line, other)
        handlers = self._signatures[receiver or peer].handlers.values()
        messages = {handler.message.cls.__name__: handler.message for handler in handlers}
        message = messages[_known_name(line, "message", messages)]
        return peer, message.cls, self._values(get_record_fields(message), line, "fields")

    def _values(self, known: Iterable[NamedDomain], line: Members, member: str) -> dict[str, Any]:
        domains = {field.name: field.domain for field in known}
        at = f"/{member}"
        return {
            name: self._value(_lookup(domains, name, at), value, join_pointer(at, name))
            for name, value in as_object(_member(line, member), at).items()
        }

    def _value(self, bounded: Domain, value: Json, at: str) -> Any:
        if isinstance(value, dict) and value.keys() == {"size"} and is_collection(bounded):
            return Size(decode(IntDomain(0, NO_BOUND, None), value["size"], join_pointer(at, "size")))
        domain = self._unbounded.get(id(bounded))
        if domain is None:
            domain = self._unbounded[id(bounded)] = unbounded(bounded)
        return decode(domain, value, at)


def _member(line: Members, member: str) -> Json:
    if member not in line:
        raise TraceError(f"{member} is missing")
    return line[member]


def _known_name(line: Members, member: str, known: Mapping[str, object]) -> str:
    name = _member(line, member)
    _lookup(known, name, f"/{member}")
    return str(name)


def _lookup(known: Mapping[str, Any], name: Json, at: str) -> Any:
    if isinstance(name, str) and name in known:
        return known[name]
    raise TraceError(
        f"unknown name {abbreviate_json(name)}", at=at, instead=suggest_names(str(name)[:100], list(known))
    )
