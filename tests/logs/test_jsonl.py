"""The default JSON log format and its schema."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from jsonschema import Draft202012Validator

import quorate.logs
from quorate.checker.loading import bundled
from quorate.checker.semantics import System
from quorate.checker.semantics.domains import NamedDomain
from quorate.logs import BacksUp, Begins, Crashes, Looks, Observation, Receives, Saves, Sent, Size, Takes
from quorate.logs.jsonl import JsonEventReader
from quorate.logs.validator import LogValidator
from quorate.traces import TraceError
from quorate.traces.stored.values import encode, get_record_fields

from ..support.logged_models import MODELS
from ..tiers import thin
from .generation import random_walk, safe_prefix, walk_events
from .toys import FIRST, SPEAKER, Talk, Tell

SCHEMA = Path(quorate.logs.__file__).parent / "schema" / "log-1.json"
SCHEMA_VALIDATOR = Draft202012Validator(json.loads(SCHEMA.read_text()))

EXAMPLES: list[tuple[dict[str, Any], Observation]] = [
    ({"begins": "speakers[0]", "fields": {"times": 3}}, Begins(SPEAKER, {"times": 3})),
    ({"looks": "listeners[0]", "fields": {"heard": None}, "at": 12.5}, Looks(FIRST, {"heard": None})),
    ({"takes": "speakers[0]", "action": "doubt"}, Takes(SPEAKER, "doubt")),
    (
        {"takes": "speakers[0]", "action": "tell", "arguments": {"to": "listeners[0]"}},
        Takes(SPEAKER, "tell", {"to": FIRST}),
    ),
    (
        {"receives": "listeners[0]", "from": "speakers[0]", "message": "Tell", "fields": {"time": 7000}},
        Receives(FIRST, SPEAKER, Tell, {"time": 7000}),
    ),
    (
        {"sent": "speakers[0]", "to": "listeners[0]", "message": "Tell", "fields": {}},
        Sent(SPEAKER, FIRST, Tell, {}),
    ),
    ({"saves": "speakers[0]"}, Saves(SPEAKER)),
    ({"crashes": "speakers[0]"}, Crashes(SPEAKER)),
]


@pytest.mark.parametrize(("line", "event"), EXAMPLES, ids=[next(iter(line)) for line, _ in EXAMPLES])
def test_reader_and_schema_agree(line: dict[str, Any], event: Observation) -> None:
    read = JsonEventReader(LogValidator(Talk()).signatures)
    SCHEMA_VALIDATOR.validate(line)
    assert read(line) == [event]
    for name in SCHEMA_VALIDATOR.schema["$defs"][next(iter(line))]["required"]:  # type: ignore[index]
        incomplete = {key: value for key, value in line.items() if key != name}
        assert not SCHEMA_VALIDATOR.is_valid(incomplete)
        with pytest.raises(TraceError):
            read(incomplete)


def test_line_with_two_events_is_an_error() -> None:
    line = {"takes": "speakers[0]", "action": "doubt", "looks": "speakers[0]"}
    assert not SCHEMA_VALIDATOR.is_valid(line)
    with pytest.raises(TraceError):
        JsonEventReader(LogValidator(Talk()).signatures)(line)


def test_size_can_replace_a_sequence() -> None:
    raft = next(each for each in bundled.everything() if each.name == "raft").model()
    (event,) = JsonEventReader(LogValidator(raft).signatures)(
        {"looks": "servers[0]", "fields": {"log": {"size": 4000}}}
    )
    assert isinstance(event, Looks)
    assert event.fields == {"log": Size(4000)}


@thin(sample=8)
@pytest.mark.parametrize("name", [each.name for each in MODELS])
def test_random_walk_round_trips(name: str) -> None:
    found = next(each for each in bundled.everything() if each.name == name)
    system = System(found.model(**found.parameters))
    validator = LogValidator(system.protocol)
    read = JsonEventReader(validator.signatures)
    lines = list(to_json(system, list(walk_events(system, safe_prefix(system, random_walk(system, 30, 1))))))
    for line in lines:
        SCHEMA_VALIDATOR.validate(line)
        assert all(map(validator.validate, read(json.loads(json.dumps(line)))))


def to_json(system: System, events: list[Observation]) -> Iterator[dict[str, Any]]:
    """Encode events as JSON objects."""
    for event in events:
        shape = system.shape.shapes[event.who.cluster]
        match event:
            case Looks(who, fields):
                yield {"looks": repr(who), "fields": encode_values(shape.fields, fields)}
            case Takes(who, action, arguments):
                parameters = next(method.parameters for method in shape.actions if method.name == action)
                yield {"takes": repr(who), "action": action, "arguments": encode_values(parameters, arguments)}
            case Receives(who, source, message, fields):
                named = get_record_fields(shape.handlers[message].message)
                about = {"message": message.__name__, "fields": encode_values(named, fields)}
                yield {"receives": repr(who), "from": repr(source), **about}
            case Sent(who, target, message, fields):
                named = get_record_fields(system.shape.shapes[target.cluster].accepts[message])
                yield {
                    "sent": repr(who),
                    "to": repr(target),
                    "message": message.__name__,
                    "fields": encode_values(named, fields),
                }
            case Crashes(who, restart, disk):
                arguments = encode_values(shape.restart_parameters, restart) if restart else {}
                yield {"crashes": repr(who), "restart": arguments, **({"disk": disk} if disk else {})}
            case BacksUp(who):
                yield {"backs_up": repr(who)}


def encode_values(named: tuple[NamedDomain, ...], values: Any) -> dict[str, Any]:
    return {each.name: encode(each.domain, values[each.name]) for each in named}
